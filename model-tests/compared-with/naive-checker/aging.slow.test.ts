import {
  checkSync,
  defineProtocol,
  replayTrace,
  role,
  send,
  strong,
  traceFromJson,
  traceToJson,
  weak,
  type CheckResult,
  type Protocol,
} from '#faultline';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { withProperties } from '../../../src/protocol/protocol.ts';
import type { View } from '../../../src/protocol/view.ts';
import { checkWithoutZones } from '../../support/without-zones.ts';
import { verdictOrOffer } from '../../support/established.ts';

// For a longer run: `AGING_SEED=$RANDOM AGING_RUNS=500 npm run test:slow -- naive-checker/aging`.
const seed = Number(process.env.AGING_SEED ?? 1);
const numRuns = Number(process.env.AGING_RUNS ?? 40);
const statesMax = 60_000;
const tick = 1000;
const horizon = 14;

/** The ways to store a time. The charts compute in milliseconds. */
const formats = {
  ms: { write: (ms: number): unknown => ms, read: Number },
  seconds: {
    write: (ms: number): unknown => Math.floor(ms / 1000),
    read: (value: unknown) => 1000 * Number(value),
  },
  iso: {
    write: (ms: number): unknown => new Date(ms).toISOString(),
    read: (value: unknown) => Date.parse(value as string),
  },
};

/** What a step can read. A time that was never set is 0. */
const source = fc.constantFrom('now', 'a', 'b', 'told');
type Source = 'now' | 'a' | 'b' | 'told';

const ticks = fc.constantFrom(0, 0, 0, 1, 2, 3, -1, -2);
const term = fc.record({ source, ticks });
const comparison = fc.record({
  left: source,
  right: source,
  ticks,
  is: fc.constantFrom('<', '>=', '>=', '='),
});
const move = fc.record({
  guard: fc.option(comparison, { freq: 2 }),
  stores: fc.option(fc.record({ key: fc.constantFrom('a', 'b'), term }), { freq: 3 }),
  tells: fc.option(term, { freq: 2 }),
  to: fc.nat(3),
});
const state = fc.record({
  go: fc.option(move, { freq: 3 }),
  news: fc.option(move, { freq: 3 }),
  timer: fc.option(move, { freq: 2 }),
});
const chart = fc.array(state, { minLength: 3, maxLength: 3 });

const agingSketch = fc.record({
  charts: fc.tuple(chart, chart),
  format: fc.constantFrom(...(Object.keys(formats) as (keyof typeof formats)[])),
  network: fc.constantFrom(
    { order: 'unordered' },
    { order: 'fifo' },
    { order: 'set', loss: { max: 'unbounded' } },
  ),
  delayMax: fc.constantFrom(0, 1, undefined),
  faults: fc.constantFrom(
    {},
    {},
    { crash: { max: 1, restart: true, roles: ['p'] } },
    { pause: { max: 1 } },
    { drift: { ticks: 1, roles: ['q'] } },
  ),
  age: fc.nat(4),
});

type Sketch = typeof agingSketch extends fc.Arbitrary<infer One> ? One : never;
type Move = NonNullable<Sketch['charts'][0][number]['go']>;
type Given = { context: Record<string, unknown>; event: Record<string, unknown> };

/** `unread` drops all guards on times, and `none` also drops the times. */
type Times = 'read' | 'unread' | 'none';

/** @param resends - Lets the charts send any number of messages, which then have no times. */
function protocolOf(sketch: Sketch, times: Times = 'read', resends = false): Protocol {
  const { write, read } = formats[sketch.format];
  const msOf = (value: unknown) => (value === undefined || value === 0 ? 0 : read(value));
  const valueOf = (from: Source, { context, event }: Given) =>
    from === 'now' ? Date.now() : msOf(from === 'told' ? event.told : context[from]);
  const written = ({ source: from, ticks: added }: NonNullable<Move['tells']>, given: Given) => {
    const ms = times === 'none' ? 0 : valueOf(from, given);
    return ms === 0 ? 0 : write(ms + (times === 'read' ? added * tick : 0));
  };
  const transition = ({ guard, stores, tells, to }: Move, other: string) => ({
    target: `s${to}`,
    reenter: true,
    guard: (given: Given) => {
      if (tells !== null && given.context.sent === 2) return false;
      if (guard === null || times !== 'read') return true;
      const difference =
        valueOf(guard.left, given) - valueOf(guard.right, given) - guard.ticks * tick;
      return { '<': difference < 0, '>=': difference >= 0, '=': difference === 0 }[guard.is];
    },
    actions: [
      ...(tells === null
        ? []
        : [
            send(other, ((given: Given) => ({
              type: 'news',
              told: resends ? 0 : written(tells, given),
            })) as never),
            assign({ sent: ({ context }: Given) => Number(context.sent) + Number(!resends) }),
          ]),
      ...(stores === null
        ? []
        : [assign({ [stores.key]: (given: Given) => written(stores.term, given) })]),
    ],
  });
  const roleOf = (states: Sketch['charts'][0], other: string) => {
    const described = states.map(({ go, news, timer }, at) => [
      `s${at}`,
      {
        on: { go: go ? transition(go, other) : [], news: news ? transition(news, other) : [] },
        after: timer ? { [(1 + (at % 2)) * tick]: transition(timer, other) } : {},
      },
    ]);
    const machine = createMachine({
      context: ({ input }: { input?: { recovered?: object } }) => ({
        a: 0,
        b: 0,
        sent: 0,
        ...input?.recovered,
      }),
      initial: 's0',
      states: { ...Object.fromEntries(described), s3: {} },
    } as never);
    return role(machine, { stimuli: ['go'], durable: ['a', 'sent'] } as never);
  };
  const isDone = (view: View) => view.process('p').matches('s3');
  const timeOf = (view: View, id: string, key: string) => msOf(view.process(id).context[key]);
  const fairness = [
    weak('deliver'),
    weak('timeout'),
    weak('stimulus'),
    weak('restart'),
    weak('resume'),
    strong('tick'),
  ];
  return defineProtocol({
    id: 'aging',
    roles: () => ({ p: roleOf(sketch.charts[0], 'q'), q: roleOf(sketch.charts[1], 'p') }),
    network: sketch.network,
    faults: sketch.faults,
    time: {
      timeouts: 'timed',
      tick,
      ...(sketch.delayMax !== undefined && { delayMax: sketch.delayMax }),
    },
    properties: ({ invariant, stepInvariant, eventually, alwaysEventually, deadlockFree }) => ({
      ...(times === 'read' && {
        apart: invariant(
          'not both end',
          (view) => !isDone(view) || !view.process('q').matches('s3'),
        ),
        calm: invariant(
          'q is never in s2 alone',
          (view) => !view.process('q').matches('s2') || !view.process('p').matches('s0'),
        ),
        fresh: invariant('p has a fresh time in s1', (view) => {
          const own = view.process('p');
          return (
            !own.matches('s1') ||
            timeOf(view, 'p', 'a') === 0 ||
            own.now - timeOf(view, 'p', 'a') < sketch.age * tick
          );
        }),
        near: invariant(
          'q has no time long after that of p',
          (view) =>
            timeOf(view, 'p', 'a') === 0 ||
            timeOf(view, 'q', 'a') - timeOf(view, 'p', 'a') <= sketch.age * tick,
        ),
        rises: stepInvariant(
          'the time of q never falls',
          (before, after) => timeOf(after, 'q', 'a') >= timeOf(before, 'q', 'a'),
        ),
        hurries: stepInvariant(
          'no time passes in s2',
          (before, after) => !before.process('p').matches('s2') || before.now === after.now,
        ),
      }),
      ends: eventually('p ends', isDone, { fairness }),
      returns: alwaysEventually('q returns or ends', (view) => !view.process('q').matches('s1'), {
        fairness: [...fairness, strong('deliver')],
      }),
      stops: deadlockFree('p stops at its end', { ends: isDone }),
    }),
  });
}

const options = { keepGoing: true, statesMax };

/**
 * Checks with aging. Only zones could confirm a deadlock or a cycle that rests on samples, so here
 * it counts as found.
 */
function withAges(protocol: Protocol): CheckResult {
  const result = checkWithoutZones(protocol, options);
  const properties = result.properties.map((one) =>
    one.unconfirmed ? { ...one, verdict: 'violated' as const, trace: one.unconfirmed.trace } : one,
  );
  return { ...result, properties };
}

const hasAged = ({ aging }: CheckResult) => aging !== undefined && aging.why === undefined;
const sketches = await fc.sample(agingSketch, { seed, numRuns });

describe('On random protocols that store, send, compare and subtract times', () => {
  it('aging finds the violations of a long horizon, and no others', async () => {
    const seen: string[] = [];
    for (const sketch of sketches) {
      const protocol = protocolOf(sketch);
      const aged = withAges(protocol);
      seen.push(hasAged(aged) ? 'aged' : (aged.aging?.why ?? 'no clocks'));
      expect.soft(seen.at(-1), JSON.stringify(sketch)).not.toMatch(/error|date itself/);
      if (!hasAged(aged)) continue;
      const bounded = checkSync(protocol, { ...options, time: { horizon } });
      for (const [at, { name, kind, verdict, trace }] of aged.properties.entries()) {
        const other = bounded.properties[at]!;
        const about = `${name} in ${JSON.stringify(sketch)}`;
        seen.push(`${name} ${verdictOrOffer(aged.properties[at]!)}`);
        if (other.verdict === 'violated') expect.soft(verdict, about).toBe('violated');
        if (trace === undefined) continue;
        const file = await traceFromJson(
          JSON.stringify(traceToJson(trace, { spec: 'aging', property: aged.properties[at] })),
        );
        expect.soft(replayTrace(protocol, file).cycle?.start, about).toBe(trace.cycle?.start);
        const isInReach =
          trace.model.time.tick === tick &&
          trace.steps.filter(({ action }) => action.kind === 'tick').length <= horizon;
        if (!kind.endsWith('nvariant') || !isInReach || !bounded.isExplored) continue;
        expect
          .soft([other.verdict, other.trace?.steps.length], about)
          .toEqual(['violated', trace.steps.length]);
      }
    }
    expect(seen.filter((one) => one === 'aged').length).toBeGreaterThan(numRuns / 2);
    for (const name of ['apart', 'fresh', 'rises', 'ends', 'stops'])
      expect(seen).toEqual(expect.arrayContaining([`${name} offered`, `${name} violated`]));
  });

  const resending = sketches.map((sketch): Sketch => ({
    ...sketch,
    network: { order: 'unordered' },
    delayMax: undefined,
  }));

  it('covering with ages finds the violations of a search in real time, and no others', () => {
    const seen = new Set<string>();
    for (const sketch of resending) {
      const protocol = withProperties(protocolOf(sketch, 'read', true), [
        'apart',
        'calm',
        'fresh',
        'near',
      ]);
      const aged = checkWithoutZones(protocol, {
        keepGoing: true,
        statesMax: 3000,
      });
      if (!hasAged(aged) || aged.covering === undefined) continue;
      const real = checkSync(protocol, { ...options, search: 'breadth-first', time: { horizon } });
      for (const [at, property] of aged.properties.entries()) {
        const { trace } = property;
        seen.add(verdictOrOffer(property));
        if (trace === undefined)
          expect.soft(real.properties[at]!.verdict, JSON.stringify(sketch)).not.toBe('violated');
        else replayTrace(protocol, traceToJson(trace, { spec: 'aging', property }));
      }
    }
    expect([...seen]).toEqual(expect.arrayContaining(['offered', 'violated']));
  });

  it(
    'times that nothing reads hide no violation where messages pile up',
    { timeout: 3_000_000 },
    () => {
      const violatedIn = ({ properties }: CheckResult) =>
        properties.map(({ verdict }) => verdict === 'violated');
      let count = 0;
      // Each of these takes seconds.
      for (const sketch of resending.slice(0, numRuns / 4)) {
        const unstamped = checkSync(protocolOf(sketch, 'none', true), options);
        if (unstamped.covering === undefined) continue;
        const protocol = protocolOf(sketch, 'unread', true);
        const stamped = withAges(protocol);
        expect.soft(violatedIn(stamped), JSON.stringify(sketch)).toEqual(violatedIn(unstamped));
        for (const property of stamped.properties.filter(({ trace }) => trace?.cycle)) {
          const file = traceToJson(property.trace!, { spec: 'aging', property });
          expect.soft(replayTrace(protocol, file).cycle, JSON.stringify(sketch)).toBeDefined();
        }
        count += 1;
      }
      expect(count).toBeGreaterThan(numRuns / 40);
    },
  );

  it('times that nothing reads change no verdict on liveness or deadlocks', () => {
    let count = 0;
    // A set would merge the messages that differ only in their times.
    for (const sketch of sketches.filter(({ network }) => network.order !== 'set')) {
      const stamped = withAges(protocolOf(sketch, 'unread'));
      if (!hasAged(stamped)) continue;
      // Aging tests samples of times, so it only offers a bound.
      const verdictsOf = ({ properties }: CheckResult) =>
        properties.map((one) => verdictOrOffer(one).replace(/offered|holds in bounds/, 'holds'));
      expect
        .soft(verdictsOf(stamped), JSON.stringify(sketch))
        .toEqual(verdictsOf(checkSync(protocolOf(sketch, 'none'), options)));
      count += 1;
    }
    expect(count).toBeGreaterThan(numRuns / 4);
  });
});

const ids = ['p', 'q', 'r'] as const;
const id = fc.constantFrom(...ids);
const threshold = fc.record({
  kind: fc.constant('gap' as const),
  /** Null for the present. */
  later: fc.option(id, { freq: 2 }),
  earlier: id,
  ticks: fc.integer({ min: 2, max: 3 }),
});
const operand = fc.oneof(
  threshold,
  fc.record({ kind: fc.constant('done' as const), id }),
  fc.record({ kind: fc.constant('count' as const), count: fc.nat(2) }),
  fc.record({ kind: fc.constant('in flight' as const) }),
);
const conditionSketch = fc.record({
  operands: fc.tuple(threshold, operand, operand),
  order: fc.constantFrom('unordered', 'fifo'),
  /** The process that forgets its time after a tick, so that some conditions are never true. */
  forgetful: fc.option(id, { freq: 2 }),
});

type Operand = typeof operand extends fc.Arbitrary<infer One> ? One : never;
type ConditionSketch = typeof conditionSketch extends fc.Arbitrary<infer One> ? One : never;
type Fields = Partial<Parameters<typeof defineProtocol>[0]>;

function isTrue(one: Operand, view: View): boolean {
  const timeOf = (process: string) => view.process(process).context.at as number;
  switch (one.kind) {
    case 'gap': {
      const later = one.later === null ? view.now : timeOf(one.later);
      return timeOf(one.earlier) > 0 && later - timeOf(one.earlier) >= one.ticks * tick;
    }
    case 'done':
      return view.process(one.id).matches('done');
    case 'count':
      return view.processes.filter((process) => process.matches('done')).length === one.count;
    case 'in flight':
      return view.inFlight('news').length > 0;
  }
}

/**
 * Three processes store a time each. No step reads a time, so only the property can ask for exact
 * ages.
 */
function stampsWith({ order, forgetful }: ConditionSketch, fields: Fields): Protocol {
  const roleOf = (own: string) => {
    const entry = own === 'q' ? send('p', { type: 'news' } as never) : [];
    const states = {
      idle: { on: { go: { target: 'busy', actions: assign({ at: () => Date.now() }) } } },
      busy:
        own === forgetful
          ? { after: { [tick]: { target: 'done', actions: assign({ at: 0 }) } } }
          : { on: { go: 'done' } },
      done: { entry },
    };
    const machine = createMachine({ context: { at: 0 }, initial: 'idle', states } as never);
    return role(machine, { stimuli: ['go'] } as never);
  };
  return defineProtocol({
    id: 'stamps',
    roles: () => Object.fromEntries(ids.map((own) => [own, roleOf(own)])),
    network: { order },
    time: { timeouts: 'timed', tick },
    ...fields,
  } as never);
}

/**
 * The places where a spec can test a condition. Each has a trace if, and only if, the condition can
 * become true.
 */
const uses: Record<string, (isMet: (view: View) => boolean) => Fields> = {
  'an invariant': (isMet) => ({
    properties: ({ invariant }) => ({ tested: invariant('never', (view) => !isMet(view)) }),
  }),
  'a goal': (isMet) => ({ properties: ({ reachable }) => ({ tested: reachable('once', isMet) }) }),
  'a step invariant': (isMet) => ({
    properties: ({ stepInvariant }) => ({
      tested: stepInvariant('never', (_, after) => !isMet(after)),
    }),
  }),
  'a premise': (isMet) => ({
    properties: ({ leadsTo }) => ({
      tested: leadsTo('never', { whenever: isMet, eventually: () => false }),
    }),
  }),
};

describe('On random conditions with thresholds on the times of several processes', async () => {
  const conditions = await fc.sample(conditionSketch, { seed, numRuns: Math.ceil(numRuns / 2) });
  const orders = ['012', '021', '102', '120', '201', '210'];

  it('aging agrees with a long horizon in every order of the operands', () => {
    const seen = new Set<boolean>();
    for (const [index, sketch] of conditions.entries()) {
      const inOrder = (order: string) => (view: View) =>
        [...order].every((at) => isTrue(sketch.operands[Number(at)]!, view));
      const goal = stampsWith(sketch, uses['a goal']!(inOrder('012')));
      // Three thresholds of up to three ticks fit into the horizon.
      const isReached = checkSync(goal, { time: { horizon: 9 } }).verdict !== 'unknown';
      seen.add(isReached);
      for (const [at, order] of orders.entries()) {
        const [name, use] = Object.entries(uses)[(index + at) % 4]!;
        const aged = withAges(stampsWith(sketch, use(inOrder(order))));
        expect
          .soft(
            [hasAged(aged), aged.properties[0]!.trace !== undefined],
            `${name}, ${order}, ${JSON.stringify(sketch)}`,
          )
          .toEqual([true, isReached]);
      }
    }
    expect(seen.size).toBe(2);
  });
});
