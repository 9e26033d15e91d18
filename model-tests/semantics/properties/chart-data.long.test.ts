import {
  anyTraceFromJson,
  checkSync,
  defineProtocol,
  replayTrace,
  role,
  traceFromJson,
  traceItf,
  traceToJson,
  type Protocol,
} from '#faultline';
import { describe, expect, it } from 'vitest';
import {
  assign,
  createMachine,
  emit,
  fromPromise,
  fromTransition,
  sendTo,
  setup,
  spawnChild,
  type AnyActorRef,
  type AnyStateMachine,
} from 'xstate';

/**
 * One process with this chart, which must never be in the state `bad`, and one that ignores all
 * messages.
 */
function neverBad(chart: AnyStateMachine, options: object = { stimuli: ['go'] }): Protocol {
  return defineProtocol({
    id: 'data',
    network: { order: 'set' },
    roles: () => ({ node: role(chart, options), other: role(createMachine({})) }),
    properties: ({ invariant }) => ({
      good: invariant('never bad', (view) => !view.processes[0]!.matches('bad')),
    }),
  });
}

/** A chart that goes to `bad` with this transition. */
function withTransition(good: object, rest: object = {}): AnyStateMachine {
  return createMachine({ initial: 'good', states: { good, bad: {} }, ...rest } as never);
}

describe('A chart with actors', () => {
  const child = createMachine({});
  const isFirst = ({ sessionId }: { readonly sessionId: string }) => sessionId === 'x:0';
  const ownId = { actions: assign({ isFirst: ({ self }) => isFirst(self) }) };
  const childId = {
    guard: ({ context }: { context: { ref: AnyActorRef } }) => isFirst(context.ref),
    target: 'bad',
  };
  const spawning = ({ spawn }: { spawn: (logic: unknown) => unknown }) => ({ ref: spawn(child) });
  const poke = { on: { go: { actions: sendTo('child', { type: 'go' }) } } };
  const reducer = fromTransition((_, __, scope) => isFirst(scope), false);

  it.each([
    ['its own', withTransition({ on: { go: ownId } }, { invoke: { src: child } })],
    ["a child's", withTransition({ on: { go: childId } }, { context: spawning })],
    [
      "a child machine's own",
      withTransition(poke, { invoke: { id: 'child', src: withTransition({ on: { go: ownId } }) } }),
    ],
    ["a reducer's own", withTransition(poke, { invoke: { id: 'child', src: reducer } })],
  ])('is refused if it reads %s session id', (_, chart) => {
    expect(() => checkSync(neverBad(chart))).toThrow(/FL214.*reads sessionId/);
  });

  const sending = (key: (context: { ref: AnyActorRef; kept: string }) => string) =>
    withTransition(
      {
        on: {
          go: {
            actions: emit(({ context }) => ({
              type: 'hit',
              key: key(context as never),
              to: 'other',
            })),
          },
        },
      },
      {
        entry: spawnChild(child),
        context: (given: never) => ({ ...spawning(given), kept: 'max:1' }),
      },
    );

  it.each([() => 'index:1', ({ kept }: { kept: string }) => kept, () => 'x:70'])(
    'may send a text that only resembles a made-up id',
    (key) => {
      expect(checkSync(neverBad(sending(key))).verdict).toBe('holds');
    },
  );

  it('must not send a made-up id', () => {
    const chart = sending(({ ref }) => `job-${ref.id}`);
    expect(() => checkSync(neverBad(chart))).toThrow(/FL214.*emits the generated actor id "x:1"/);
  });
});

describe('Data that JSON lacks', () => {
  const taking = (wanted: (value: never) => boolean, values: readonly unknown[]) =>
    neverBad(
      withTransition({
        on: {
          go: [
            {
              guard: ({ event }: { event: { value: never } }) => wanted(event.value),
              target: 'bad',
            },
            {},
          ],
        },
      }),
      { stimuli: values.map((value) => ({ type: 'go', value })) },
    );
  const answering = setup({
    actors: { quote: fromPromise(async () => ({ wei: 0n })) },
  }).createMachine({
    context: { wei: 0n },
    initial: 'good',
    states: {
      good: {
        invoke: {
          src: 'quote',
          onDone: { target: 'bad', actions: assign({ wei: ({ event }) => event.output.wei }) },
        },
      },
      bad: {},
    },
  });
  const ofSets = taking((value: Set<number>) => value.has(2), [new Set([2]), new Set([1])]);

  it.each([
    ['stimulus go(value=7n) at node', taking((value) => value === 7n, [6n, 7n])],
    [
      'stimulus go(value={"Set":[2]}) at node',
      taking((value: Set<number>) => value.has(2), [new Set([1]), new Set([2])]),
    ],
    [
      'quote answers {"wei":"5n"} at node',
      neverBad(answering, { actors: { quote: { done: [{ wei: 5n }] } } }),
    ],
  ])('is shown, saved and replayed: %s', async (label, protocol) => {
    const [property] = checkSync(protocol).properties;
    const trace = property!.trace!;
    expect(trace.steps.map((step) => step.label)).toEqual([label]);
    for (const write of [traceToJson, traceItf]) {
      const file = await anyTraceFromJson(JSON.stringify(write(trace, { spec: 'data', property })));
      expect(replayTrace(protocol, file as never).steps).toEqual(trace.steps);
    }
  });

  it('is replayed from a file that has {} for a Set', async () => {
    const [property] = checkSync(ofSets).properties;
    const text = JSON.stringify(traceToJson(property!.trace!, { spec: 'data', property }));
    const old = text.replaceAll(/\{\\?"Set\\?":\[2\]\}/g, '{}');
    expect(old).not.toContain('Set');
    expect(replayTrace(ofSets, await traceFromJson(old)).steps).toHaveLength(1);
  });
});
