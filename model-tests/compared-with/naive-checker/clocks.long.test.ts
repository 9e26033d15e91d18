import {
  broadcast,
  checkSync,
  defineProtocol,
  modelOf,
  processIds,
  role,
  type Protocol,
} from '#faultline';
import { Reference, type ReferenceState } from '#faultline/internal';
import * as fc from 'fast-check';
import { beforeAll, describe, expect, it } from 'vitest';
import { assign, createMachine, type AnyEventObject, type MachineContext } from 'xstate';
import { contradictions, modes, plainCheck } from './modes.ts';

// For a longer run: `CLOCKS_SEED=$RANDOM CLOCKS_RUNS=500 npm run test:long --
// naive-checker/clocks`.
const seed = Number(process.env.CLOCKS_SEED ?? 1);
const numRuns = Number(process.env.CLOCKS_RUNS ?? 24);
const statesMax = 600;

type Given = { context: MachineContext; event: AnyEventObject };

const guards = {
  always: () => true,
  before: ({ context }: Given) => Date.now() < context.until,
  after: ({ context }: Given) => new Date().getTime() >= context.until,
  told: ({ event }: Given) => Date.now() > (event.until ?? 0),
};

const actions = {
  none: [],
  stamp: assign({ until: () => Date.now() + 10 }),
  copy: assign({ until: ({ event }: Given) => (event.until ?? 0) as number }),
  tell: broadcast(processIds('peer', 2), (({ context }: Given) => ({
    type: 'news',
    until: context.until,
  })) as never),
};

const keysOf = <Key extends string>(record: Record<Key, unknown>) =>
  fc.constantFrom(...(Object.keys(record) as Key[]));

const move = fc.option(
  fc.record({ guard: keysOf(guards), action: keysOf(actions), steps: fc.constantFrom(0, 1, 1) }),
  { freq: 3 },
);

const clockSketch = fc.record({
  states: fc.array(fc.record({ go: move, news: move, timer: move }), {
    minLength: 2,
    maxLength: 2,
  }),
  count: fc.constantFrom(1, 1, 2),
  stampsAtStart: fc.boolean(),
  isTimerFailure: fc.constantFrom(false, false, true),
  horizon: fc.constantFrom(1, 2, 3),
  network: fc.constantFrom(
    { order: 'set' },
    { order: 'fifo' },
    { order: 'set', ignored: 'deferred' },
    { order: 'set', delivery: 'keeps' },
  ),
  isDelayLimited: fc.boolean(),
  faults: fc.constantFrom(
    {},
    { crash: { max: 1, restart: true, amnesia: 1 } },
    { pause: { max: 1 } },
    { drift: { ticks: 1, processes: ['peer1'] } },
    { drift: { ticks: 1, max: 1 }, crash: { max: 1, restart: true, cutsBroadcast: true } },
  ),
});

type ClockSketch = typeof clockSketch extends fc.Arbitrary<infer Sketch> ? Sketch : never;

function protocolOf(sketch: ClockSketch): Protocol {
  const { count, horizon, network, faults, stampsAtStart } = sketch;
  const states = sketch.states.map(({ go, news, timer }, at) => {
    const to = (one: typeof go) =>
      one === null
        ? []
        : {
            guard: guards[one.guard],
            // Only a step forward sends, so the queues stay short.
            actions: one.action === 'tell' && one.steps === 0 ? [] : actions[one.action],
            ...(one.steps === 1 && { target: `s${at + 1}` }),
          };
    return [
      `s${at}`,
      { on: { go: to(go), news: to(news) }, after: timer ? { 10: to(timer) } : {} },
    ];
  });
  const chart = createMachine({
    context: ({ input }: { input?: { recovered?: object } }) => ({ until: 0, ...input?.recovered }),
    entry: stampsAtStart ? actions.stamp : [],
    initial: 's0',
    on: { go: [], news: [] },
    states: { ...Object.fromEntries(states), s2: {} },
  } as never);
  const mayLimit = sketch.isDelayLimited && Object.keys(network).length === 1;
  return defineProtocol({
    id: 'clocks',
    roles: () => ({
      peer: role(chart, {
        count: 2,
        symmetric: count === 2,
        durable: ['until'],
        ...(sketch.isTimerFailure &&
          sketch.states.some(({ timer }) => timer) && { failures: ['10'] }),
        stimuli: ({ index }: { index: number }) => (index < count ? ['go'] : []),
      } as never),
    }),
    network,
    faults,
    time: { timeouts: 'timed', tick: 10, horizon, ...(mayLimit && { delayMax: 1 }) },
    properties: ({ invariant, deadlockFree, eventually }) => ({
      early: invariant('no peer ends before its deadline', (view) =>
        view.processes.every((one) => !one.matches('s2') || one.now >= one.context.until),
      ),
      ends: deadlockFree('a peer ends', { ends: (view) => view.processes[0]!.matches('s2') }),
      moves: eventually('a peer moves', (view) => !view.processes[0]!.matches('s0')),
    }),
  });
}

/** The counts of a textbook search over the reference semantics. */
function referenceCounts(protocol: Protocol) {
  const model = modelOf(protocol);
  const reference = new Reference(model);
  const seen = new Set<string>();
  const counts = { generatedStates: 0, constrainedStates: 0 };
  const open: ReferenceState[] = [];
  const add = (state: ReferenceState) => {
    const key = reference.key(state);
    counts.generatedStates += 1;
    if (state.time! > model.time.horizon!) counts.constrainedStates += 1;
    else if (seen.size < seen.add(key).size) open.push(state);
  };
  reference.starts().forEach(add);
  for (const state of open) for (const next of reference.successors(state)) add(next.state);
  return { ...counts, distinctStates: seen.size };
}

async function searchedSample() {
  return (await fc.sample(clockSketch, { seed, numRuns })).flatMap((sketch) => {
    const protocol = protocolOf(sketch);
    const plain = plainCheck(protocol, statesMax);
    return plain === undefined ? [] : { sketch: JSON.stringify(sketch), protocol, plain };
  });
}

describe('On random protocols that read the clock', () => {
  let sample: Awaited<ReturnType<typeof searchedSample>>;
  beforeAll(async () => void (sample = await searchedSample()));

  it('the search finds the states of the reference semantics', () => {
    for (const { sketch, protocol } of sample) {
      const { distinctStates, generatedStates, constrainedStates } = checkSync(protocol, {
        keepGoing: true,
      });
      const found = { distinctStates, generatedStates, constrainedStates };
      expect.soft(found, sketch).toEqual(referenceCounts(protocol));
    }
    expect(sample.length).toBeGreaterThan(numRuns / 2);
    const verdicts = sample.flatMap(({ plain }) =>
      plain.properties.map(({ name, verdict }) => `${name} ${verdict}`),
    );
    for (const name of ['early', 'ends', 'moves']) {
      expect(verdicts).toEqual(
        expect.arrayContaining([`${name} violated`, `${name} holds in bounds`]),
      );
    }
  });

  it.each(['symbolic', 'symmetry', 'cluster', 'walk'])(
    '%s never contradicts the plain search',
    async (name) => {
      for (const { sketch, protocol, plain } of sample) {
        const found = await contradictions(modes[name]!, protocol, plain).catch(
          (error: unknown) => [String(error)],
        );
        expect.soft(found ?? [], sketch).toEqual([]);
      }
    },
  );
});
