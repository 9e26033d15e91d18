import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit } from 'xstate';
import { checkJson, checkText, walkText } from '../api/reports.ts';
import { protocolOfMachine } from './machine/protocol-of-machine.ts';
import { linearizable } from '../protocol/linearizable.ts';
import { modelOf } from '../protocol/model.ts';
import { propertiesFor } from '../protocol/property.ts';
import { defineProtocol } from '../protocol/protocol.ts';
import { role } from '../protocol/role.ts';
import { formatCheck } from '../report/formats/check-json.ts';
import { plainPalette } from '../report/text-layout.ts';
import { checkSummary } from '../report/text/check-summary.ts';
import { wordCheck } from '../report/text/check-text.ts';
import { summaryOf } from '../report/worded.fixture.ts';
import { only } from './schedule/some-searches.fixture.ts';
import { runSchedule } from './schedule/schedule.ts';
import { check, checkSync, searchAtOnce } from './check.ts';
import { checkFaultLevels } from './fault-levels.ts';
import { runCheck, runPlan, type Abilities, type FinishedPlan } from './plan.ts';
import { walkSync } from './run-walks.ts';

const layout = { columns: 80, unicode: true, palette: plainPalette, seconds: 0 };
const about = { spec: 'counter', seconds: 0 };

/**
 * A counter with a wrong history, a violated invariant and a false premise. It counts the calls of
 * its functions.
 */
function countedProtocol() {
  const calls = { count: 0 };
  const counted = <Value>(value: Value) => ((calls.count += 1), value);
  const chart = createMachine({
    context: { total: 0 },
    on: {
      add: {
        guard: ({ context }) => counted(context.total < 2),
        actions: [assign({ total: ({ context }) => context.total + 1 }), emit({ type: 'added' })],
      },
    },
  });
  const adder = {
    initial: 0,
    invoke: (state: number) => counted({ state: state + 1, answer: state }),
  };
  const protocol = defineProtocol({
    id: 'counter',
    roles: () => ({ counter: role(chart, { stimuli: ['add'] }) }),
    monitors: {
      atomic: linearizable('it counts', adder, {
        added: () => counted({ client: 'counter', call: 'add', answer: 0 }),
      }),
    },
    properties: ({ invariant, leadsTo }) => ({
      small: invariant('it is small', (view) => counted(view.process('counter').context.total < 2)),
      back: leadsTo('it comes back', {
        whenever: (view) => counted(view.process('counter').context.total > 5),
        eventually: (view) => counted(view.process('counter').context.total === 0),
      }),
    }),
  });
  return { protocol, calls };
}

describe('The plan', () => {
  const options = { keepGoing: true };

  it('audits, searches, audits and concludes, in this order', () => {
    const stages: string[] = [];
    const abilities: Abilities = {
      variables: {
        begin: () => {
          stages.push('audit before');
          return {
            end: () => (
              stages.push('audit after'),
              { assumed: ['a write'], unseen: [], unsteadyFiles: [] }
            ),
            close: () => stages.push('close'),
          };
        },
      },
      search: (...given) => (stages.push('search'), searchAtOnce(...given)),
      onConcluded: ({ verdict, assumed }) => stages.push(`${verdict}, with ${assumed.join()}`),
    };
    void runPlan(modelOf(countedProtocol().protocol), options, abilities, {});
    expect(stages).toEqual([
      'audit before',
      'search',
      'audit after',
      'close',
      'violated, with a write',
    ]);
  });

  it.each([
    [
      'at once',
      () => {
        throw new Error('no search');
      },
    ],
    ['later', () => Promise.reject(new Error('no search'))],
  ])('ends its watch on the variables if the search fails %s', async (_, search) => {
    let isOpen = true;
    const watch = { end: () => expect.unreachable(), close: () => (isOpen = false) };
    const model = modelOf(countedProtocol().protocol);
    const failing = async () =>
      runPlan(model, {}, { search, variables: { begin: () => watch } }, {});
    await expect(failing).rejects.toThrow('no search');
    expect(isOpen).toBe(false);
  });

  it.each([
    [
      'the summary',
      { traces: 'worst', coverage: 'unexplained' },
      checkSummary,
      'How small is violated',
    ],
    [
      'the text',
      { traces: 'violations', coverage: 'unexercised' },
      wordCheck,
      'The property read: counter total=2',
    ],
    ['the text', { traces: 'violations' }, wordCheck, 'No order of the calls explains'],
    ['the text', {}, wordCheck, 'The premise of back is never true'],
    [
      'JSON',
      { traces: 'files', coverage: 'all' },
      (result: FinishedPlan['explained']) => JSON.stringify(formatCheck(result, about)),
      '"history"',
    ],
  ] as const)('leaves nothing to compute for %s with %j', (_, shown, print, text) => {
    const { protocol, calls } = countedProtocol();
    const { explained } = runPlan(
      modelOf(protocol),
      options,
      { search: searchAtOnce },
      shown,
    ) as FinishedPlan;
    const before = calls.count;
    expect(print(explained, layout).replaceAll('\n', ' ')).toContain(text);
    expect(calls.count).toBe(before);
  });

  it('computes the coverage of `check` only when it is read', async () => {
    const { protocol, calls } = countedProtocol();
    const result = await check(protocol, options);
    const before = calls.count;
    expect(result.coverage.complete).toBe(true);
    expect(calls.count).toBeGreaterThan(before);
  });

  it('lets `check` be aborted after its call has returned', async () => {
    const signal = { aborted: false };
    const pending = check(countedProtocol().protocol, { ...options, signal });
    signal.aborted = true;
    expect((await pending).ending).toBe('interrupted');
  });
});

describe('A violation', () => {
  it('comes with a real date that may have caused it, in the summary and after walks', () => {
    const chart = createMachine({
      context: { since: Date.parse('2027-03-01') },
      initial: 'early',
      states: {
        early: {
          on: { go: { guard: ({ context }) => Date.now() < context.since, target: 'late' } },
        },
        late: {},
      },
    });
    const protocol = defineProtocol({
      id: 'dated',
      time: { timeouts: 'timed', tick: 1000 },
      roles: () => ({ node: role(chart, { stimuli: ['go'] }) }),
      properties: ({ invariant }) => ({
        early: invariant('it is early', (view) => view.process('node').matches('early')),
      }),
    });
    const wide = { ...layout, columns: 200 };
    expect(summaryOf(checkSync(protocol), wide)).toContain('is a real date');
    expect(walkText(walkSync(protocol), wide)).toContain('is a real date');
  });

  it('by an ignored message stays one if the searches then run out of memory', () => {
    const sender = createMachine({ entry: emit({ type: 'hello', to: 'deaf' }) });
    const deaf = createMachine({ initial: 'off', states: { off: {}, on: { on: { hello: {} } } } });
    const counter = createMachine({
      context: { total: 0 },
      on: { add: { actions: assign({ total: ({ context }) => context.total + 1 }) } },
    });
    const protocol = defineProtocol({
      id: 'ignoring',
      roles: () => ({
        sender: role(sender),
        deaf: role(deaf),
        counter: role(counter, { count: 3, stimuli: ['add'] }),
      }),
    });
    const options = { ignored: 'error', bytesMax: 4e6 } as const;
    const search: Abilities['search'] = (model) =>
      runSchedule(
        model,
        { ...options, search: 'auto' },
        { scale: 1e-4, ...only(['plain', 'walks']) },
      );
    expect(runCheck(modelOf(protocol), options, { search })).toMatchObject({
      verdict: 'violated',
      ending: 'bytesMax',
      searches: [{ name: 'plain' }, { name: 'walks' }],
    });
  });
});

describe('The verdict', () => {
  const { invariant, reachable } = propertiesFor();
  const endless = createMachine({
    context: { total: 0 },
    on: { add: { actions: assign({ total: ({ context }) => context.total + 1 }) } },
  });

  it.each([
    [
      'an invariant',
      invariant(
        'it is small',
        ({ processes }) => (processes[0]!.context as { total: number }).total < 3,
      ),
      'violated',
    ],
    [
      'a goal beyond the limit',
      reachable(
        'it is large',
        ({ processes }) => (processes[0]!.context as { total: number }).total > 99,
      ),
      'no violation found',
    ],
  ])('on a machine at its limit of states, with %s', (_, rule, verdict) => {
    const protocol = { ...protocolOfMachine(endless), properties: { rule } };
    expect(checkSync(protocol, { keepGoing: true, statesMax: 10 })).toMatchObject({
      ending: 'statesMax',
      verdict,
    });
  });

  it('on fault levels has the same doubts in text and in JSON as that of a check', async () => {
    const chart = createMachine({ entry: function track() {}, on: { go: {} } });
    const protocol = defineProtocol({
      id: 'levels',
      roles: () => ({ node: role(chart, { stimuli: ['go'] }) }),
      faults: { crash: { max: 1 } },
      properties: (make) => ({
        down: make.reachable('it is down', (view) => !view.process('node').alive),
        few: make.invariant('few crashes', (view) => view.faults.crashes < 2),
      }),
    });
    const { verdict, last } = await checkFaultLevels(protocol, { faultsMax: 0 });
    expect([verdict, last!.verdict]).toEqual(['holds in bounds', 'holds in bounds']);
    const text = 'these do nothing to the protocol: track';
    expect(JSON.stringify(checkJson(last!, about).doubts)).toContain(text);
    expect(checkText(last!, { ...layout, columns: 200 })).toContain(text);
  });
});
