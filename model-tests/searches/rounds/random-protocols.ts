/** Random protocols whose rounds rise and fall arbitrarily, and their comparison. */
import {
  checkSync,
  defineProtocol,
  modelOf,
  pairwise,
  propertiesFor,
  role,
  type Protocol,
} from 'faultline';
import { createMachine, enqueueActions } from 'xstate';
import { Random } from '../../../src/base/random.ts';
import { RoundRun } from '../../../src/searches/rounds/round-run.ts';

/** What a protocol has besides timers and messages. The seeds take turns. */
export const features = [
  'nothing',
  'crashes',
  'crashes within steps',
  'lost disks',
  'budgets',
  'a symmetric role',
  'a constraint that compares processes',
  'a local constraint',
  'a fifo network',
] as const;

export type Feature = (typeof features)[number];

const { invariant, stepInvariant } = propertiesFor();

const types = ['m0', 'm1', 'm2'];
const colors = [0, 1, 2];

/** `at` is a row of the table, and `round` and `color` follow from it. A crash resets `mark`. */
interface Context {
  readonly peers: readonly string[];
  readonly at: number;
  readonly round: number;
  readonly color: number;
  readonly mark: number;
}

type Process = { readonly context: Context; readonly alive: boolean };
type View = { readonly processes: readonly Process[] };
type Seen = { readonly type: string; readonly id: number };

function times<Item>(count: number, make: (index: number) => Item): Item[] {
  return Array.from({ length: count }, (_, index) => make(index));
}

/** A chart that looks up each step in a random table. */
function randomChart(below: (count: number) => number, peerCount: number, sendsFirst: boolean) {
  const rows = times(4 + below(4), (at) => ({
    at,
    round: at === 0 ? 0 : below(4),
    color: at === 0 ? 0 : below(colors.length),
  }));
  const randomSend = () => ({ type: types[below(3)]!, peer: below(peerCount) });
  // Where a process can return to any row, a crash within a step rarely shows anything new.
  const rowAfter = (at: number) => rows[sendsFirst ? at + 1 + below(2) : below(rows.length)];
  const randomStep = (at: number, isIdle: boolean) =>
    isIdle
      ? undefined
      : {
          before: times(Number(sendsFirst || below(3) === 0), randomSend),
          row: below(4) === 0 ? undefined : rowAfter(at),
          mark: below(6) === 0 ? 1 : undefined,
          after: times(Number(below(sendsFirst ? 8 : 2) === 1), randomSend),
          observes: times(Number(below(5) === 0), () => ({ type: `o${below(2)}`, id: below(2) })),
        };
  const actionsFor = (idleChance: number) => {
    const table = rows.map(({ at }) => {
      const usual = randomStep(at, below(10) < idleChance);
      return [usual, below(3) === 0 ? randomStep(at, false) : usual];
    });
    return enqueueActions(({ context, enqueue }) => {
      const { at, mark, peers } = context as Context;
      const step = table[at]![mark];
      if (step === undefined) return;
      const send = ({ type, peer }: ReturnType<typeof randomSend>) =>
        enqueue.emit({ type, to: peers[peer] } as never);
      step.before.forEach(send);
      enqueue.assign({ ...step.row, mark: step.mark ?? mark });
      step.after.forEach(send);
      for (const observation of step.observes) enqueue.emit(observation);
    });
  };
  return createMachine({
    context: ({ input }) => {
      const { peers, recovered } = input as Pick<Context, 'peers'> & { recovered?: object };
      return { ...rows[0], mark: 0, peers, ...recovered };
    },
    initial: 'running',
    states: {
      running: {
        on: {
          poke: { actions: actionsFor(6) },
          ...Object.fromEntries(types.map((type) => [type, { actions: actionsFor(6) }])),
        },
        after: { 1000: { target: 'running', reenter: true, actions: actionsFor(4) } },
      },
    },
  });
}

/** Properties that are each violated by one combination of colors, or of observations. */
function claimsFor(count: number, isSymmetric: boolean) {
  const colorsIn = ({ processes }: View) => processes.map(({ context }) => context.color);
  const textOf = (some: number[]) => (isSymmetric ? some.toSorted() : some).join('');
  const tuples = times(3 ** count, (at) => [...at.toString(3).padStart(count, '0')].map(Number));
  const invariants = [...new Set(tuples.map(textOf))].map((text) => [
    `not${text}`,
    invariant(`never ${text}`, (view) => textOf(colorsIn(view as never)) !== text),
  ]);
  const stepInvariants = colors.map((color) => [
    `leaves${color}`,
    stepInvariant(`no process leaves ${color} beside the next color`, (before, after) => {
      const one = colorsIn(before as never);
      const other = colorsIn(after as never);
      const hasLeft = one.some((own, at) => own === color && other[at] !== color);
      return !hasLeft || !one.includes((color + 1) % 3);
    }),
  ]);
  const pairs = times(4, (at) => [
    `pair${at}`,
    pairwise(
      `no pair ${at}`,
      ['o0', 'o1'],
      (one: Seen, other: Seen) => 2 * one.id + other.id !== at,
    ),
  ]);
  return {
    properties: Object.fromEntries([...invariants, ...stepInvariants]),
    monitors: Object.fromEntries(pairs),
  };
}

function surroundingsFor(feature: Feature, roleNames: readonly string[]) {
  const crash = { max: 2, restart: true };
  const roundsIn = ({ processes }: View) => processes.map(({ context }) => context.round);
  const byFeature: Partial<Record<Feature, object>> = {
    crashes: { faults: { crash } },
    'crashes within steps': { faults: { crash: { ...crash, max: 1, cutsBroadcast: true } } },
    'lost disks': { faults: { crash: { ...crash, amnesia: 1 } } },
    budgets: {
      budgets: Object.fromEntries(roleNames.map((name) => [name, { poke: 1, 1000: 2 }])),
    },
    'a constraint that compares processes': {
      constraint: (view: View) => Math.max(...roundsIn(view)) - Math.min(...roundsIn(view)) < 2,
    },
    'a local constraint': { constraint: (view: View) => roundsIn(view).every((one) => one < 3) },
    'a fifo network': { network: { order: 'fifo' } },
  };
  return { network: { order: 'set', delivery: 'keeps' }, ...byFeature[feature] };
}

/** The protocol for a seed. */
export function randomProtocol(seed: number): Protocol {
  const random = new Random(seed);
  const below = (count: number) => random.next() % count;
  const feature = features[seed % features.length]!;
  const isSymmetric = feature === 'a symmetric role';
  const count = isSymmetric || /crashes|disks/.test(feature) ? 2 : 2 + below(2);
  const ids = times(count, (index) => `p${index + 1}`);
  const options = { stimuli: ['poke'], durable: ['at', 'round', 'color'] };
  const input = ({ id }: { readonly id: string }) => ({ peers: ids.filter((one) => one !== id) });
  const newRole = (more = {}) =>
    role(randomChart(below, count - 1, feature === 'crashes within steps'), {
      ...options,
      input,
      ...more,
    } as never);
  const roles = isSymmetric
    ? { p: newRole({ count, symmetric: true }) }
    : Object.fromEntries(ids.map((id) => [id, newRole()]));
  return defineProtocol({
    id: `random-${seed}`,
    roles: () => roles,
    ...claimsFor(count, isSymmetric),
    ...surroundingsFor(feature, Object.keys(roles)),
  } as never);
}

const violations = new Map<number, ReadonlySet<string>>();

/** The properties that the plain search violates. */
export function violatedFor(seed: number): ReadonlySet<string> {
  return violations.getOrInsertComputed(seed, () => {
    const options = { search: 'breadth-first', statesMax: 5000, keepGoing: true } as const;
    const { properties } = checkSync(randomProtocol(seed), options);
    return new Set(properties.flatMap(({ name, verdict }) => (verdict === 'violated' ? name : [])));
  });
}

/** What the search by rounds proves, and for which properties it has a counterexample. */
export function byRounds(seed: number, hasUnions?: false) {
  const model = modelOf(randomProtocol(seed));
  const fields = new Map(model.processes.map(({ role: name }) => [name, ['round']]));
  const run = new RoundRun(model, { fields, hasUnions });
  // A few protocols are far larger than the others.
  while (run.advance() && run.effort.expansions < 30_000);
  return { proved: new Set(run.isComplete ? run.claims.open : []), found: run.traces };
}

/** The properties that the search by rounds proves, although the plain search violates them. */
export function wrongProofsFor(seed: number): readonly string[] {
  return [...byRounds(seed).proved.intersection(violatedFor(seed))];
}
