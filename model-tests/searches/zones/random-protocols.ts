/**
 * Random protocols in which the processes `p` and `q` store, send and compare either times or
 * counters.
 */
import { defineProtocol, monitor, role, type Protocol } from '#faultline';
import { assign, createMachine, enqueueActions } from 'xstate';
import { redis } from '../../../specs/servers/redis/role.ts';
import { table } from '../../../specs/servers/table/role.ts';
import type { Faults, Network, Time } from '../../../src/protocol/faults.ts';
import type { View } from '../../../src/protocol/view.ts';
import { Random } from '../../../src/base/random.ts';
import { comparisons, knowsId, rememberId, type Memory } from './user-helpers.ts';

/** The milliseconds up to which states are compared. */
export const comparedMs = 4;

/**
 * The ids of a bounded protocol. Zones would keep a number with a limit of up to 16 as an ordinary
 * number.
 */
const idMin = 17;
const idMax = 20;

const crash = { max: 1, roles: ['p'], restart: true };
const partition = { max: 1, roles: ['p', 'q'] };

/** The networks and faults of the random protocols. */
export const zoneEnvironments = {
  unordered: {},
  fifo: { network: { order: 'fifo' } },
  set: { network: { order: 'set' } },
  loss: { network: { order: 'unordered', loss: { max: 1 } } },
  duplication: { network: { order: 'unordered', duplication: { max: 1 } } },
  'duplication in a set': { network: { order: 'set', duplication: { max: 1 } } },
  reordering: { network: { order: 'fifo', reordering: { max: 1 } } },
  crash: { faults: { crash: { ...crash, restart: false } } },
  restart: { faults: { crash } },
  amnesia: { faults: { crash: { ...crash, amnesia: 1 } } },
  cutsBroadcast: { faults: { crash: { ...crash, cutsBroadcast: true } } },
  pause: { faults: { pause: { max: 1, roles: ['p'] } } },
  'pause with fifo': { network: { order: 'fifo' }, faults: { pause: { max: 1, roles: ['q'] } } },
  partition: { faults: { partition } },
  'dropping partition': { faults: { partition: { ...partition, messages: 'dropped' } } },
} satisfies Record<string, { network?: Network; faults?: Faults }>;

const memories = {
  text: () => '',
  list: () => [],
  Set: () => new Set(),
  Map: () => new Map(),
} satisfies Record<string, () => Memory>;

/** The kind of numbers that a protocol works with. */
type NumberKind = 'time' | 'counter';

/** A random protocol as plain data. */
export type ZoneSketch = ReturnType<typeof drawZoneSketch>;

/** Draws a protocol. In one of 20, `p` begins with a remainder. */
export function drawZoneSketch(kind: NumberKind, seed: number) {
  const random = new Random(seed);
  const pick = pickerOf(random);
  const keysOf = <All extends object>(all: All) => Object.keys(all) as (keyof All)[];
  const maybe = <One>(chance: number, one: One) => (random.fraction() < chance ? one : undefined);
  const isTimed = kind === 'time';
  const hasObservations = pick(true, false, false, false);
  const test = () => ({
    is: pick(...keysOf(comparisons).filter((name) => name !== 'remainder')),
    gap: pick(-1, 0, 1, 1, 2, 2, 3),
  });
  const move = (...received: 'told'[]) => {
    const source = () => pick('latest', 'latest', 'kept', ...received, ...received, ...received);
    const term = () => ({ source: source(), plus: pick(0, 0, 0, 1, 2) });
    return {
      guard: maybe(0.45, { ...test(), one: pick('latest', ...received) }),
      stores: maybe(0.4, term()),
      sends: maybe(0.5, term()),
      remembers: maybe(isTimed ? 0 : 0.2, source()),
      counts: !isTimed && pick(true, false),
      emits: hasObservations && pick(true, false),
      to: pick(0, 1, 2, 2, undefined),
    };
  };
  const state = (activity: number) => ({
    go: maybe(0.4 * activity, move()),
    news: maybe(0.8, move('told')),
    first: maybe(0.6 * activity, move()),
    second: maybe(0.3 * activity, move()),
  });
  const chart = (...activities: number[]) => ({
    states: activities.map(state),
    delays: [pick(1, 2, 3), isTimed ? pick<number | 'until'>(2, 3, 'until') : 2] as const,
    startsUnset: isTimed && pick(true, false, false),
  });
  const time: Time = isTimed
    ? { timeouts: 'timed', tick: 1, ...maybe(0.75, { delayMax: pick(0, 1, 2) }) }
    : { timeouts: pick('nondeterministic', 'accurate') };
  return {
    kind,
    seed,
    time,
    hasRemainder: seed % 20 === 0,
    hasSessions: false,
    creditsMax: 2,
    environment: pick(...keysOf(zoneEnvironments)),
    peer: pick('chart', 'chart', 'chart', 'chart', 'table', 'redis'),
    memory: isTimed ? 'text' : pick(...keysOf(memories)),
    p: chart(0.7, 1, 0.3),
    q: chart(0.2, 0.5, 0),
    // Without these moves, many protocols would stop at once, or never count.
    opening: { ...move(), guard: undefined, counts: !isTimed, to: 1 as const },
    closing: maybe(isTimed ? 0.15 : 1, { ...move(), guard: undefined, to: 0 as const }),
    tests: { age: test(), pair: test(), goal: test(), step: test(), monitor: test() },
  };
}

/** A function that returns one of its arguments at random. */
export function pickerOf(random: Random) {
  return <const One>(...all: One[]) => all[Math.floor(random.fraction() * all.length)]!;
}

type Move = NonNullable<ZoneSketch['p']['states'][number]['go']>;
type Term = NonNullable<Move['stores']>;

interface Given {
  /** Sending takes a credit, and receiving restores one, so messages don't pile up. */
  readonly context: { kept: number; id: number; memory: Memory; credits: number };
  readonly event: {
    type: string;
    told?: number;
    value?: unknown;
    fields?: { told: number } | null;
  };
}

/**
 * Zones have no horizon. This chart knows the start time, and stops time with an endless series of
 * timeouts.
 */
const stopwatch = createMachine({
  context: () => ({ start: Date.now() }),
  initial: 'running',
  states: {
    running: { after: { [comparedMs]: 'stopped' } },
    stopped: { after: { 0: { target: 'stopped', reenter: true } } },
  },
});

/**
 * Builds a protocol. A bounded one stops its time or its counters, so that exact zones come to an
 * end.
 */
export function zoneProtocol(sketch: ZoneSketch, extent: 'bounded' | 'unbounded'): Protocol {
  const { kind, peer, tests } = sketch;
  const isTimed = kind === 'time';
  const isBounded = extent === 'bounded';
  const peers = {
    chart: () => zoneRole(sketch, 'q', isBounded),
    table: () => table({ row: { told: 0 } }),
    redis: () => redis(),
  };
  const passes = ({ is, gap }: typeof tests.age, one: number, other: number) =>
    comparisons[is](one, other, gap);
  const kept = (view: View, id = 'p') => (view.process(id).context.kept ?? 0) as number;
  const latest = (view: View) => (isTimed ? view.now : (view.process('p').context.id as number));
  const isIn = (view: View, state: string) => view.process('p').matches(state);
  const noted = [
    {
      guard: ({ context, event }: Given) =>
        context.kept !== 0 && passes(tests.monitor, event.told!, context.kept),
      target: 'violated',
    },
    { actions: assign({ kept: ({ event }: Given) => event.told! }) },
  ];
  const watcher = createMachine({
    context: { kept: 0 },
    initial: 'watching',
    states: { watching: { on: { noted } }, violated: { tags: 'violation' } },
  } as never);
  return defineProtocol({
    id: 'random',
    roles: () => ({
      p: zoneRole(sketch, 'p', isBounded),
      q: peers[peer](),
      ...(isTimed && isBounded && { stopwatch: role(stopwatch) }),
    }),
    ...zoneEnvironments[sketch.environment],
    time: sketch.time,
    monitors: { monitor: monitor('no two observations in a row pass the test', watcher) },
    properties: ({ invariant, stepInvariant, reachable, deadlockFree }) => ({
      trivial: invariant('keeps each search going until its end', () => true),
      ...(!isBounded && {
        age: invariant(
          'the number of p fails the test in s1',
          (view) => !isIn(view, 's1') || !passes(tests.age, latest(view), kept(view)),
        ),
        pair: invariant(
          'the numbers of p and q fail the test outside s0',
          (view) => isIn(view, 's0') || !passes(tests.pair, kept(view), kept(view, 'q')),
        ),
        goal: reachable(
          'the number of p passes the test in s2',
          (view) => isIn(view, 's2') && passes(tests.goal, latest(view), kept(view)),
        ),
        step: stepInvariant(
          'each step from s1 fails the test',
          (before, after) =>
            !isIn(before, 's1') || !passes(tests.step, latest(after), kept(before)),
        ),
        deadlock: deadlockFree('p stops only in s1', { ends: (view) => isIn(view, 's1') }),
      }),
    }),
  });
}

/** Builds one process. Its delays, and the constants that it uses with times, are whole ticks. */
export function zoneRole(sketch: ZoneSketch, id: 'p' | 'q', isBounded: boolean) {
  const { kind, peer, creditsMax } = sketch;
  const { states, delays, startsUnset } = sketch[id];
  const { tick = 1 } = sketch.time;
  const other = id === 'p' ? 'q' : 'p';
  const first = () => (kind === 'time' ? Date.now() : isBounded ? idMin : 0);
  const transitions = (move: Move | undefined, creditsGained = 0) => {
    if (move === undefined) return [];
    const params = { ...move, kind, peer, other, isBounded, creditsGained, creditsMax, tick };
    const target = move.to !== undefined && { target: `s${move.to}`, reenter: true };
    return { ...target, guard: { type: 'isEnabled', params }, actions: { type: 'act', params } };
  };
  const remainder = { is: 'remainder', one: 'latest', gap: 0 } as never;
  const opening = { ...sketch.opening, guard: sketch.hasRemainder ? remainder : undefined };
  const given = id === 'p' ? [opening, sketch.closing] : [];
  const type = { chart: 'news', table: 'changed', redis: 'reply' }[peer];
  const nodes = states.map((state, at) => ({
    on: { go: transitions(given[at] ?? state.go), [type]: transitions(state.news, 1) },
    after: {
      ...((state.first !== undefined || at === 1) && {
        first: state.first ? transitions(state.first) : 's2',
      }),
      ...(state.second && { second: transitions(state.second) }),
    },
  }));
  const until = ({ context }: Given) => {
    const ms = Math.max(0, context.kept + 2 * tick - Date.now());
    // Timers with equal delays fire in order. If one delay is computed, zones allow both orders.
    return ms === delays[0] * tick ? ms + tick : ms;
  };
  const second = delays[1] === 'until' ? until : delays[1] * tick;
  const machine = createMachine(
    {
      context: ({ input }: { input?: { recovered?: object } }) => ({
        kept: startsUnset ? 0 : first(),
        id: kind === 'time' ? 0 : first(),
        memory: memories[sketch.memory](),
        credits: id === 'p' ? creditsMax : 0,
        ...input?.recovered,
      }),
      initial: 's0',
      states: Object.fromEntries(nodes.map((node, at) => [`s${at}`, node])),
    } as never,
    {
      guards: { isEnabled },
      actions: { act },
      delays: { first: delays[0] * tick, second },
    } as never,
  );
  return role(machine, {
    stimuli: ['go'],
    durable: ['id', 'credits', ...(sketch.seed % 4 === 0 ? [] : ['kept'])],
    awaits: { first: () => [other] },
    ...(sketch.hasSessions && id === 'p' && { failures: ['first'], suspectsPaused: true }),
  } as never);
}

/**
 * The parameters of a transition. All transitions share their functions, because zones compile each
 * closure anew.
 */
interface Step extends Move, Pick<ZoneSketch, 'kind' | 'peer' | 'creditsMax'> {
  readonly tick: number;
  readonly other: string;
  readonly isBounded: boolean;
  readonly creditsGained: number;
}

function read({ context, event }: Given, step: Step, source: Term['source'], plus = 0): number {
  const latest = step.kind === 'time' ? Date.now() : context.id;
  const told = event.told ?? event.fields?.told ?? Number(event.value ?? 0);
  const value = { latest, told, kept: context.kept }[source];
  if (plus === 0) return value;
  // A time of 0 is unset. The limit leaves finitely many states at each moment.
  if (step.kind === 'time')
    return value && Math.min(value + plus * step.tick, latest + 2 * step.tick);
  return step.isBounded ? Math.min(value + plus, idMax) : value + plus;
}

function isEnabled(given: Given, step: Step): boolean {
  const { memory, kept } = given.context;
  const { guard, kind } = step;
  if (guard === undefined) return true;
  const one = read(given, step, guard.one);
  const isKnown = kind === 'counter' && knowsId(memory, one);
  return (
    isKnown !== comparisons[guard.is](one, kept, guard.gap * (kind === 'time' ? step.tick : 1))
  );
}

function messageTo({ peer, other: to }: Step, told: number) {
  if (peer === 'chart') return { to, type: 'news', told };
  if (peer === 'redis') return { to, type: 'command', args: ['SET', 'key', told, 'GET', 'PX', 2] };
  const where = { told: { lt: told } };
  return { to, type: 'update', row: 'row', set: { told }, where, returning: true };
}

const act = enqueueActions(({ context, event, enqueue }, step: Step) => {
  const given = { context, event } as Given;
  const { stores, sends, remembers } = step;
  const credits = given.context.credits + step.creditsGained - (sends ? 1 : 0);
  if (sends && credits >= 0)
    enqueue.emit(messageTo(step, read(given, step, sends.source, sends.plus)));
  enqueue.assign({
    credits: Math.max(0, Math.min(step.creditsMax, credits)),
    ...(stores && { kept: read(given, step, stores.source, stores.plus) }),
    ...(step.counts && step.other === 'q' && { id: read(given, step, 'latest', 1) }),
    ...(remembers && { memory: rememberId(given.context.memory, read(given, step, remembers)) }),
  });
  if (step.emits) enqueue.emit({ type: 'noted', told: read(given, step, 'latest') } as never);
});
