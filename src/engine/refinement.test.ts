import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit, setup } from 'xstate';
import { integer } from '../protocol/parameters.ts';
import type { AbstractState } from '../protocol/property.ts';
import { defineProtocol } from '../protocol/protocol.ts';
import { monitor } from '../protocol/monitor.ts';
import { role, type Received, type Sent } from '../protocol/role.ts';
import { send } from '../protocol/send.ts';
import { checkSync } from '../check/check.ts';
import { replayTrace, traceFromJson } from '../traces/files/replay.ts';
import { traceToJson } from '../traces/files/trace-file.ts';
import { abstractTrace } from './refinement.ts';
import { shortenTrace } from '../searches/walks/shorten.ts';
import { walkSync } from '../check/run-walks.ts';
import type { CheckResult } from '../check/result.ts';

const dial = setup({
  types: {
    input: {} as { readonly hours: number; readonly minutes: number; readonly from?: number },
    context: {} as {
      readonly hours: number;
      readonly minutes: number;
      readonly hour: number;
      readonly minute: number;
    },
    events: {} as { type: 'tick' },
  },
  actions: {
    tick: assign(({ context: { hours, minutes, hour, minute } }) => ({
      minute: (minute + 1) % minutes,
      hour: minute + 1 < minutes ? hour : (hour + 1) % hours,
    })),
  },
}).createMachine({
  id: 'dial',
  context: ({ input: { hours, minutes, from = 0 } }) => ({ hours, minutes, hour: from, minute: 0 }),
  on: { tick: { actions: 'tick' } },
});

const parameters = { hours: integer({ min: 1, max: 500_000, default: 3 }) };
const stimuli = [{ type: 'tick' as const }];

/** A clock that shows hours. */
const hourClock = defineProtocol({
  id: 'hour-clock',
  title: 'Hour clock',
  parameters,
  roles: ({ hours }) => ({ clock: role(dial, { input: { hours, minutes: 1 }, stimuli }) }),
});

type Mapping = (shown: { readonly hour: number; readonly minute: number }) => AbstractState;

const showing = (context: Readonly<Record<string, unknown>>): AbstractState => ({
  processes: { clock: { state: {}, context } },
});

/** A clock that shows hours and minutes, with two minutes per hour. */
const minuteClock = (
  mapping: Mapping,
  { from = 0, abstractHours }: { from?: number; abstractHours?: number } = {},
) =>
  defineProtocol({
    id: 'minute-clock',
    title: 'Minute clock',
    parameters,
    roles: ({ hours }) => ({
      dial: role(dial, { input: { hours, minutes: 2, from }, stimuli }),
      idle: role(dial, { input: { hours: 2, minutes: 1 }, stimuli }),
    }),
    properties: ({ refines }) => ({
      refined: refines(
        'it shows hours too',
        hourClock,
        (view) => mapping(view.process('dial').context),
        {
          parameters: ({ hours }) => ({ hours: abstractHours ?? hours }),
          source: 'Lamport',
        },
      ),
    }),
  });

const right: Mapping = ({ hour }) => showing({ hour });

function found({ properties }: CheckResult) {
  const [refined] = properties;
  return [refined?.verdict, refined?.trace?.steps.map(({ label }) => label)];
}

const tick = 'stimulus tick at dial';

describe('a refinement', () => {
  it('holds when every step is an abstract step or a stutter', () => {
    const result = checkSync(minuteClock(right));
    expect(found(result)).toEqual(['holds', undefined]);
    expect(result.properties[0]).toMatchObject({ kind: 'refines', source: 'Lamport' });
    // Three hours of two minutes, each with the abstract clock.
    expect(result.distinctStates).toBe(3 * 2 * 2);
  });

  it("is violated by a step the abstract protocol doesn't have", () => {
    // The last hour is followed by the one before it.
    const mapping: Mapping = ({ hour }) => showing({ hour: hour === 2 ? 0 : hour });
    expect(found(checkSync(minuteClock(mapping)))).toEqual(['violated', [tick, tick, tick, tick]]);
  });

  it("is violated at the start when the initial state isn't an abstract initial state", () => {
    expect(found(checkSync(minuteClock(right, { from: 1 })))).toEqual(['violated', []]);
  });

  it('is violated when no reachable abstract state matches', () => {
    expect(found(checkSync(minuteClock(right, { abstractHours: 1 })))).toEqual([
      'violated',
      [tick, tick],
    ]);
    const nowhere: Mapping = () => showing({ hour: 99 });
    expect(found(checkSync(minuteClock(nowhere)))).toEqual(['violated', []]);
  });

  it('refuses a description that matches several abstract states', () => {
    const vague: Mapping = () => ({ processes: { clock: { state: {} } } });
    expect(() => checkSync(minuteClock(vague))).toThrow(
      /^\[FL307\] .* fits 3 states of "Hour clock"/,
    );
  });

  it.each<[Mapping, RegExp]>([
    [
      () => ({ processes: { watch: 'on' } }),
      /^\[FL301\] .* the process "watch".*\n {2}Fix: use clock/,
    ],
    [() => ({ processes: { clock: 'on' } }), /^\[FL301\] .* chart "dial" is in state "on"/],
    [
      () => {
        throw new Error('broken');
      },
      /^\[FL302\] The property "refined" threw an error: broken/,
    ],
  ])('refuses an invalid mapping: %s', (mapping, message) => {
    expect(() => checkSync(minuteClock(mapping))).toThrow(message);
  });

  it('refuses an abstract protocol that is too large to explore', () => {
    const manyClocks = defineProtocol({
      id: 'many-clocks',
      title: 'Three clocks with 47 hours each',
      roles: () => ({ clock: role(dial, { count: 3, input: { hours: 47, minutes: 1 }, stimuli }) }),
    });
    const oneClock = defineProtocol({
      id: 'one-clock',
      title: 'One clock',
      roles: () => ({ clock: role(dial, { input: { hours: 2, minutes: 1 }, stimuli }) }),
      properties: ({ refines }) => ({
        refined: refines('it shows three', manyClocks, () => ({ processes: {} })),
      }),
    });
    expect(() => checkSync(oneClock)).toThrow(
      '[FL308] The abstract protocol "many-clocks" has more than 100000 states.',
    );
  });
});

describe('a counterexample to a refinement', () => {
  const protocol = minuteClock(({ hour }) => showing({ hour: hour === 2 ? 0 : hour }));
  const [refined] = checkSync(protocol).properties;
  const trace = refined?.trace;
  if (refined === undefined || trace === undefined) throw new Error('There is a counterexample.');

  it('pairs each step with its abstract step and lists the abstract steps possible at the violation', () => {
    const seen = abstractTrace(trace, 'refined');
    expect(seen).toMatchObject({
      protocol: 'Hour clock',
      isStart: true,
      allowed: ['stimulus tick at clock'],
    });
    expect(seen?.steps.map(({ kind, label }) => [kind, label])).toEqual([
      ['stutters', null],
      ['steps', 'stimulus tick at clock'],
      ['stutters', null],
      ['breaks', null],
    ]);
    expect(seen?.steps[3]?.changes).toEqual([
      { kind: 'process', process: 'clock', field: 'context.hour', before: 1, after: 0 },
    ]);
    expect(seen?.steps[3]?.state?.processes[0]?.context).toMatchObject({ hour: 0 });
  });

  it('replays from its file with both levels', async () => {
    const file = traceToJson(trace, { spec: 'clock', property: refined });
    const read = await traceFromJson(JSON.stringify(file));
    expect(read.abstract).toEqual(abstractTrace(trace, 'refined'));
    expect(replayTrace(protocol, read).steps).toEqual(trace.steps);
    const cut = { ...read, steps: read.steps.slice(0, 2) };
    expect(() => replayTrace(protocol, cut)).toThrow('is not violated after step 2');
  });

  it('is found by random walks too, and shortened', () => {
    const [walked] = walkSync(protocol, { seed: 5, walks: 20 }).properties;
    expect(walked?.trace?.steps.map(({ label }) => label)).toEqual([tick, tick, tick, tick]);
    const longer = {
      ...trace,
      steps: [
        { action: { kind: 'stimulus', process: 'idle', event: { type: 'tick' } } as const },
        ...trace.steps,
      ],
    };
    expect(shortenTrace(longer, 'refined').steps).toHaveLength(4);
  });

  it('says so when the violation is in the initial state', () => {
    const [early] = checkSync(minuteClock(right, { from: 1 })).properties;
    const seen = early?.trace && abstractTrace(early.trace, 'refined');
    expect(seen).toMatchObject({ isStart: false, steps: [], allowed: [] });
    expect(seen?.start?.processes[0]?.context).toMatchObject({ hour: 1 });
    const [lost] = checkSync(minuteClock(() => showing({ hour: 99 }))).properties;
    expect(lost?.trace && abstractTrace(lost.trace, 'refined')).toMatchObject({ start: null });
    expect(lost?.trace && abstractTrace(lost.trace, 'other')).toBeUndefined();
  });
});

const sender = setup({
  types: { events: {} as { type: 'go' }, emitted: {} as Sent<{ type: 'job' }> },
  actions: { post: send('receiver', { type: 'job' }) },
}).createMachine({
  id: 'sender',
  initial: 'ready',
  states: { ready: { on: { go: { target: 'done', actions: 'post' } } }, done: {} },
});

const receiver = setup({ types: { events: {} as Received<{ type: 'job' }> } }).createMachine({
  id: 'receiver',
  initial: 'idle',
  states: { idle: { on: { job: 'busy' } }, busy: {} },
});

const post = defineProtocol({
  id: 'post',
  title: 'Post',
  roles: () => ({ sender: role(sender, { stimuli: [{ type: 'go' }] }), receiver: role(receiver) }),
  faults: { crash: { max: 1, roles: ['receiver'] } },
});

describe('the description of an abstract state', () => {
  it.each(['unordered', 'fifo'] as const)(
    'can name messages and crashed or partitioned processes: %s',
    (order) => {
      const same = defineProtocol({
        id: 'same',
        title: 'The same',
        roles: () => ({
          sender: role(sender, { stimuli: [{ type: 'go' }] }),
          receiver: role(receiver),
        }),
        network: { order },
        faults: { crash: { max: 1, roles: ['receiver'] } },
        properties: ({ refines }) => ({
          self: refines('it refines itself', post, (view) => ({
            processes: {
              sender: view.process('sender').matches('ready') ? 'ready' : 'done',
              receiver: {
                state: view.process('receiver').alive
                  ? view.process('receiver').matches('idle')
                    ? 'idle'
                    : 'busy'
                  : null,
              },
            },
            messages: view.messages,
          })),
        }),
      });
      expect(found(checkSync(same))).toEqual(['holds', undefined]);
    },
  );
});

type Says = 'yes' | 'no' | undefined;

interface Mood {
  readonly self: string;
  readonly mood: number;
}

/** Doesn't distinguish `yes` from `no` until it receives a question. */
const judge = createMachine({
  id: 'judge',
  initial: 'idle',
  states: {
    idle: { on: { yes: 'heard', no: 'heard', asked: 'open' } },
    open: { on: { yes: 'guilty', no: 'free' } },
    heard: {},
    guilty: {},
    free: {},
    never: { tags: 'violation' },
  },
});

const asker = createMachine({ id: 'asker', on: { ask: { actions: emit({ type: 'asked' }) } } });

/**
 * Two processes that start in the same mood, change it one by one, and send messages that depend on
 * it.
 */
function witnesses(says: (witness: Mood) => Says) {
  const saying = (word: Says) => ({
    guard: ({ context }: { readonly context: Mood }) => says(context) === word,
    actions: emit({ type: word as string }),
  });
  const witness = createMachine({
    id: 'witness',
    context: ({ input }: { readonly input: Mood }) => input,
    on: {
      speak: [saying('yes'), saying('no')],
      turn: { actions: assign({ mood: ({ context }) => (context.mood + 1) % 4 }) },
    },
  });
  return defineProtocol({
    id: 'witnesses',
    title: 'Two witnesses',
    roles: () => ({
      witness: role(witness, {
        count: 2,
        symmetric: true,
        stimuli: [{ type: 'speak' }, { type: 'turn' }],
        inputs: ({ id }) => [0, 1, 2, 3].map((mood) => ({ self: id, mood })),
      }),
      asker: role(asker, { stimuli: [{ type: 'ask' }] }),
    }),
    initially: ({ witness1, witness2 }) => witness1?.mood === witness2?.mood,
    monitors: { judge: monitor('never', judge) },
  });
}

describe('Processes declared interchangeable', () => {
  it.each<[string, (witness: Mood) => Says]>([
    [
      'one can do more in a state in which the other can do less',
      ({ self, mood }) => ((self === 'witness1') === (mood === 1) ? 'yes' : undefined),
    ],
    [
      'it does not show at first what they do differently',
      ({ self, mood }) => {
        const isYes = mood === 0 || (mood === 2 && self === 'witness1');
        return isYes ? 'yes' : mood === 3 ? undefined : 'no';
      },
    ],
  ])('are refused if %s', (_, says) => {
    expect(() => checkSync(witnesses(says), { symmetry: true })).toThrow(
      expect.objectContaining({ code: 'FL404' }),
    );
  });

  it('are accepted if they are symmetric', () => {
    const alike = witnesses(({ mood }) => (mood === 1 ? 'yes' : 'no'));
    const [plain, reduced] = [false, true].map((symmetry) => checkSync(alike, { symmetry }));
    expect(reduced?.distinctStates).toBeLessThan(plain?.distinctStates ?? 0);
  });
});
