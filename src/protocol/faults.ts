/**
 * What a protocol can declare about its environment: the network, the faults and the passing of
 * time.
 */
import type { Keys } from '../base/errors.ts';
import type { ProcessId } from './role.ts';
import type { CountedFaults, FaultCounts } from './view.ts';

/** Which processes a fault can affect. Without roles or processes, it can affect all of them. */
export interface FaultScope {
  /** The processes of these roles. */
  readonly roles?: readonly string[];
  /** These processes, in addition to those of `roles`. */
  readonly processes?: readonly ProcessId[];
}

/** How often a fault can occur, and at which processes. A message fault counts at the receiver. */
export interface Budget extends FaultScope {
  /** The maximum in one behavior, over all processes. */
  readonly max: number | 'unbounded';
  /** The maximum at each process. No separate limit by default. */
  readonly maxEach?: number;
}

/**
 * What the network does with messages in flight.
 *
 * - `unordered`: a multiset. Any message can be delivered next.
 * - `fifo`: one queue for each ordered pair of processes.
 * - `set`: sending a message that is already in flight has no effect.
 * - `connections`: like `fifo`, but a crash, partition or loss breaks the connection between two
 *   processes and discards its in-flight messages. Each end then gets `disconnected`, and later
 *   `connected`. Only `expectNoViolation` and `faultline walk` support it.
 */
export interface Network {
  /**
   * Which message can arrive next: any (`unordered`), or the oldest from each sender (`fifo`). A
   * `set` is unordered, and merges equal messages. `connections` are like `fifo`, but can break.
   */
  readonly order: 'unordered' | 'fifo' | 'set' | 'connections';
  /**
   * Whether delivery removes a message. `consumes` (the default) removes it. `keeps`, for `set`
   * only, leaves it in flight forever, as in Lamport's specifications. A message is then delivered
   * only when the receiver's chart has a transition for it.
   */
  readonly delivery?: 'consumes' | 'keeps';
  /**
   * What happens to a message for which the receiver's current state has no transition. `consumed`
   * (the default): it is delivered and ignored. `deferred`: it stays in flight until the chart has
   * a transition for it. Not available in a `fifo` network.
   *
   * Source: Desai, Gupta, Jackson, Qadeer, Rajamani & Zufferey, "P: safe asynchronous event-driven
   * programming", PLDI 2013 (deferred events).
   */
  readonly ignored?: 'consumed' | 'deferred';
  /** How many messages can be lost. None by default. */
  readonly loss?: Budget;
  /** How many extra deliveries can occur. None by default. */
  readonly duplication?: Budget;
  /**
   * In a `fifo` network, how many messages can overtake all messages ahead of them. None by
   * default.
   */
  readonly reordering?: Budget;
}

/** Which processes can crash, how often, and whether they restart. */
export interface CrashFault extends Budget {
  /** How many processes can be down at the same time. No limit by default. */
  readonly atOnce?: number;
  /** Whether a crashed process can restart with its durable data. False by default. */
  readonly restart?: boolean;
  /**
   * How many restarts can lose the durable data as well, as after a disk failure. None by default.
   */
  readonly amnesia?: number | 'unbounded';
  /**
   * Whether a process can crash during a step. The durable data is then as the step has written it
   * so far, any subset of the messages sent so far has left (in a `fifo` network, none without
   * those before it), and monitors have observed the events emitted so far. False by default: a
   * process crashes only between steps.
   */
  readonly cutsBroadcast?: boolean;
  /**
   * Whether these processes have no disk, and learn that they have restarted in another way, such
   * as from their new connection. `amnesia` then has no further effect, and `input.recovered` is
   * still defined after such a restart. False by default.
   */
  readonly diskless?: boolean;
}

/**
 * A process stops for a while: it receives nothing, does nothing, and its timers don't fire. The
 * other processes, the network and time continue.
 */
export type PauseFault = Budget;

/**
 * How a partition splits the network.
 *
 * - `isolated`: one process is cut off from all others.
 * - `halves`: two groups, equal in size or differing by one, are cut off from each other.
 * - `oneWay`: one process can't send to the others, or can't receive from them.
 * - `bridge`: two halves are cut off from each other, and one process can reach both.
 */
export type PartitionShape = 'isolated' | 'halves' | 'oneWay' | 'bridge';

/**
 * Network partitions, one at a time. The scope names the processes that can be separated. All other
 * processes can always communicate.
 */
export interface PartitionFault extends FaultScope {
  /** The maximum number of partitions in one behavior. */
  readonly max: number | 'unbounded';
  /**
   * The allowed shapes, by default `isolated` and `halves`. A list of groups is a shape of its own:
   * two processes in these groups can reach each other if they share a group.
   */
  readonly shapes?: readonly (PartitionShape | readonly (readonly ProcessId[])[])[];
  /**
   * What happens to messages across the cut. `held` (the default): they are delivered after the
   * partition heals. `dropped`: messages in flight are lost, and so are messages sent during the
   * partition.
   */
  readonly messages?: 'held' | 'dropped';
  /** Whether a partition can heal. True by default. */
  readonly heal?: boolean;
  /**
   * Whether every liveness property assumes that a partition eventually heals. False by default: it
   * may last forever.
   */
  readonly mustHeal?: boolean;
}

/**
 * Clocks that run fast or slow, so that timers fire early or late. With each tick of time, a clock
 * moves by one tick, or by none or two if it drifts. A timer can be off by twice `ticks`: the clock
 * may be behind when the timer starts and ahead when it fires. Needs `timed` timeouts.
 */
export interface DriftFault extends FaultScope {
  /** How many ticks a clock can be ahead of or behind real time. */
  readonly ticks: number;
  /**
   * The maximum number of one-tick errors, over all clocks. If the model reads the clock, each tick
   * that a clock is off at the start counts. Otherwise, errors count only while a timer runs.
   * `unbounded` by default.
   */
  readonly max?: number | 'unbounded';
}

/** The faults that a check allows, in addition to those of the network. */
export interface Faults {
  /** Lets processes crash. */
  readonly crash?: CrashFault;
  /** Lets processes pause, and continue later. */
  readonly pause?: PauseFault;
  /** Lets the network split. */
  readonly partition?: PartitionFault;
  /** Lets clocks drift. Needs `timed` timeouts. */
  readonly drift?: DriftFault;
  /** The maximum number of faults of all kinds, including network faults. Repairs don't count. */
  readonly total?: number;
}

/** When timers fire, and whether time passes. */
export interface Time {
  /**
   * - `nondeterministic` (the default): a running timer can fire at any moment.
   * - `accurate`: a timer whose role declares which processes it `awaits` fires only if none of
   *   them can answer any more, and no message from any of them to the waiting process is on its
   *   way.
   * - `timed`: time passes in ticks. A timer fires when its delay has passed, before the next tick.
   */
  readonly timeouts: 'nondeterministic' | 'accurate' | 'timed';
  /** How many units of the charts' delays make one tick, 1 by default. Needs `timed` timeouts. */
  readonly tick?: number;
  /**
   * The maximum delivery time in ticks. A message is delivered before more time passes, unless its
   * receiver is down, paused or cut off. No limit by default. Needs `timed` timeouts.
   */
  readonly delayMax?: number;
  /**
   * The number of ticks to explore in a model that reads the clock. With this limit, the time is
   * part of the state, and a verdict holds only up to the limit. By default, a check covers all
   * time if it can, and otherwise suggests a limit. Needs `timed` timeouts.
   */
  readonly horizon?: number;
}

/** An unordered network that neither loses nor duplicates messages. */
export const reliable: Network = { order: 'unordered' };

/** Timers that can fire at any moment. */
export const untimed: Time = { timeouts: 'nondeterministic' };

/** The kinds of faults. See {@link faultKinds}. */
export type FaultKind =
  'drop' | 'duplicate' | 'reorder' | 'crash' | 'amnesia' | 'pause' | 'partition' | 'drift';

/** The part of a declaration that allows faults. */
export interface AllowedFaults {
  readonly network: Network;
  readonly faults: Faults;
}

type FaultKindEntry = FaultColumns &
  (
    | {
        readonly target: 'message';
        /**
         * The networks in which the fault can occur: those with `fifo` order, or those whose
         * delivery `consumes` messages.
         */
        readonly needs: 'fifo' | 'consumes';
      }
    | {
        readonly target: 'process';
        /** Whether the affected process receives nothing until the repair. */
        readonly stopsProcess: boolean;
        /**
         * Whether the fault is a variant of a repair or of a tick, as amnesia is of a restart. Such
         * a fault can end a deadlock.
         */
        readonly mayEndDeadlock: boolean;
      }
    | { readonly target: 'network' }
  );

interface FaultColumns {
  /** Where a protocol declares the fault. */
  readonly path: `network.${keyof Network}` | `faults.${keyof Faults | 'crash.amnesia'}`;
  /** Returns the budget. Undefined means that the fault can't occur. */
  readonly budget: (declared: AllowedFaults) => Budget | undefined;
  /** The keys that the fault's declaration can have. */
  readonly keys: object;
  /** The kind of action by which the fault occurs. */
  readonly action: string;
  /** The fault's counter in `view.faults`. */
  readonly counter: keyof FaultCounts;
  /** The action that repairs the fault, and whether the declaration allows that. */
  readonly repair?: {
    readonly action: string;
    /**
     * The title of the repair's button in the lab, and why the repair may be impossible at the
     * moment.
     */
    readonly title: string;
    readonly whyNot: string;
    readonly isAllowed: (declared: AllowedFaults) => boolean;
  };
  /** The letter of the fault's budget in links. Without a letter, links can't change the budget. */
  readonly linkLetter?: string;
  /** The names of one occurrence and of several. */
  readonly noun: readonly [one: string, many: string];
  /**
   * The lab's title for causing the fault, and why that may be impossible at the moment. Missing
   * for a fault that is no step of its own.
   */
  readonly cause?: { readonly title: string; readonly whyNot: string };
}

const scopeKeys: Keys<FaultScope> = { roles: true, processes: true };
const budgetKeys: Keys<Budget> = { ...scopeKeys, max: true, maxEach: true };
const crashKeys: Keys<CrashFault> = {
  ...budgetKeys,
  atOnce: true,
  restart: true,
  amnesia: true,
  cutsBroadcast: true,
  diskless: true,
};
const partitionKeys: Keys<PartitionFault> = {
  ...scopeKeys,
  max: true,
  shapes: true,
  messages: true,
  heal: true,
  mustHeal: true,
};
const driftKeys: Keys<DriftFault> = { ...scopeKeys, ticks: true, max: true };

/**
 * Everything that differs between kinds of faults, except their steps and their command-line
 * options. To add a kind, add it to {@link FaultKind}: the compiler then reports each place that
 * needs a decision.
 */
export const faultKinds = {
  drop: {
    path: 'network.loss',
    budget: ({ network }) => network.loss,
    keys: budgetKeys,
    action: 'drop',
    counter: 'drops',
    target: 'message',
    needs: 'consumes',
    linkLetter: 'l',
    noun: ['dropped message', 'dropped messages'],
    cause: { title: 'Drop a message', whyNot: 'no message is in flight' },
  },
  duplicate: {
    path: 'network.duplication',
    budget: ({ network }) => network.duplication,
    keys: budgetKeys,
    action: 'duplicate',
    counter: 'duplicates',
    target: 'message',
    needs: 'consumes',
    linkLetter: 'u',
    noun: ['duplicated message', 'duplicated messages'],
    cause: { title: 'Duplicate a message', whyNot: 'no message is in flight' },
  },
  reorder: {
    path: 'network.reordering',
    budget: ({ network }) => network.reordering,
    keys: budgetKeys,
    action: 'reorder',
    counter: 'reorders',
    target: 'message',
    needs: 'fifo',
    linkLetter: 'o',
    noun: ['reordered message', 'reordered messages'],
    cause: { title: 'Reorder a message', whyNot: 'no message is queued behind another' },
  },
  crash: {
    path: 'faults.crash',
    budget: ({ faults }) => faults.crash,
    keys: crashKeys,
    action: 'crash',
    counter: 'crashes',
    target: 'process',
    stopsProcess: true,
    mayEndDeadlock: false,
    repair: {
      action: 'restart',
      title: 'Restart',
      whyNot: 'no process is down',
      isAllowed: ({ faults }) => faults.crash?.restart === true,
    },
    linkLetter: 'c',
    noun: ['crash', 'crashes'],
    cause: { title: 'Crash', whyNot: 'every process that may crash is down' },
  },
  amnesia: {
    path: 'faults.crash.amnesia',
    budget: ({ faults }) => amnesiaBudget(faults.crash),
    keys: budgetKeys,
    action: 'restart',
    counter: 'amnesias',
    target: 'process',
    stopsProcess: false,
    mayEndDeadlock: true,
    noun: ['loss of durable data', 'losses of durable data'],
  },
  pause: {
    path: 'faults.pause',
    budget: ({ faults }) => faults.pause,
    keys: budgetKeys,
    action: 'pause',
    counter: 'pauses',
    target: 'process',
    stopsProcess: true,
    mayEndDeadlock: false,
    repair: {
      action: 'resume',
      title: 'Wake',
      whyNot: 'no process is frozen',
      isAllowed: () => true,
    },
    linkLetter: 'z',
    noun: ['pause', 'pauses'],
    cause: { title: 'Freeze', whyNot: 'every process that may freeze is frozen' },
  },
  partition: {
    path: 'faults.partition',
    budget: ({ faults }) => faults.partition,
    keys: partitionKeys,
    action: 'partition',
    counter: 'partitions',
    target: 'network',
    repair: {
      action: 'heal',
      title: 'Heal the network',
      whyNot: 'the network is not partitioned',
      isAllowed: ({ faults }) => faults.partition?.heal !== false,
    },
    linkLetter: 'p',
    noun: ['partition', 'partitions'],
    cause: { title: 'Partition', whyNot: 'the network is already partitioned' },
  },
  drift: {
    path: 'faults.drift',
    budget: ({ faults }) => driftBudget(faults.drift),
    keys: driftKeys,
    action: 'tick',
    counter: 'drifts',
    target: 'process',
    stopsProcess: false,
    mayEndDeadlock: true,
    noun: ['clock error', 'clock errors'],
  },
} as const satisfies Readonly<Record<FaultKind, FaultKindEntry>>;

type FaultTable = typeof faultKinds;

/** What a fault affects. */
export type FaultTarget = FaultTable[FaultKind]['target'];

/** The kinds of faults that affect a message, a process or the network. */
export type FaultKindOn<Target extends FaultTarget> = {
  [Kind in FaultKind]: FaultTable[Kind]['target'] extends Target ? Kind : never;
}[FaultKind];

/** All kinds of faults, in the order of {@link faultKinds}. */
export const allFaultKinds = Object.keys(faultKinds) as readonly FaultKind[];

/** The kinds of faults with this target, in the order of {@link faultKinds}. */
export function faultKindsOn<Target extends FaultTarget>(
  target: Target,
): readonly FaultKindOn<Target>[] {
  return allFaultKinds.filter(
    (kind): kind is FaultKindOn<Target> => faultKinds[kind].target === target,
  );
}

/**
 * Whether a kind of action drops, duplicates or reorders a message. These actions are named like
 * their faults.
 */
export function isMessageFault(kind: string): kind is FaultKindOn<'message'> {
  return Object.hasOwn(faultKinds, kind) && faultKinds[kind as FaultKind].target === 'message';
}

/** The key under `network` that declares a fault of messages. */
export function networkKeyOf(kind: FaultKindOn<'message'>) {
  return faultKinds[kind].path.slice('network.'.length) as KeysUnder<'network'>;
}

/** The kinds of actions that repair faults. */
export type RepairKind = Extract<FaultTable[FaultKind], { repair: object }>['repair']['action'];

/** The action that repairs a fault, if it has one and the declaration allows it. */
export function repairOf(declared: AllowedFaults, kind: FaultKind): string | undefined {
  const { repair }: FaultKindEntry = faultKinds[kind];
  return repair?.isAllowed(declared) === true ? repair.action : undefined;
}

/** The budget of a fault. Undefined means that the fault can't occur. */
export function budgetOf(declared: AllowedFaults, kind: FaultKind): Budget | undefined {
  return faultKinds[kind].budget(declared);
}

/** Whether a fault can ever affect a process. Ignores how much of the budget is spent. */
export function canFail(
  declared: AllowedFaults,
  kind: FaultKind,
  process: { readonly id: ProcessId; readonly role: string },
): boolean {
  const budget = budgetOf(declared, kind);
  return budget !== undefined && limitOf(budget) > 0 && isInScope(budget, process);
}

/**
 * The highest `time.horizon` that a model can declare, in ticks. Random walks are cheap enough to
 * use it as their default.
 */
export const horizonMax = 10_000;

/** The maximum of a budget as a number: 0 without a budget, Infinity for `unbounded`. */
export function limitOf(budget: Budget | undefined): number {
  if (budget === undefined) return 0;
  return budget.max === 'unbounded' ? Infinity : budget.max;
}

/** Removes the faults with `max: 0`, which only declare the processes that they would affect. */
export function withoutUnused(faults: Faults): Faults {
  return Object.fromEntries(
    Object.entries(faults).filter(([, fault]) => (fault as Partial<Budget> | undefined)?.max !== 0),
  );
}

/**
 * Whether states count the faults of a kind. Faults without a limit aren't counted, because that
 * would make the state space infinite.
 */
export function isCounted(declared: AllowedFaults, kind: FaultKind): boolean {
  const budget = budgetOf(declared, kind);
  const isLimited = budget?.maxEach !== undefined || declared.faults.total !== undefined;
  return isLimited || limitOf(budget) < Infinity;
}

/** The counters in `view.faults`, each with the number that `countOf` returns for its kind. */
export function faultCounts(countOf: (kind: FaultKind) => number): FaultCounts {
  return byCounter(countOf);
}

/** Which counters in `view.faults` properties can read. */
export function countedFaults(declared: AllowedFaults): CountedFaults {
  return byCounter((kind) => isCounted(declared, kind));
}

function byCounter<Value>(
  valueOf: (kind: FaultKind) => Value,
): Record<FaultTable[FaultKind]['counter'], Value> {
  const values = allFaultKinds.map((kind) => [faultKinds[kind].counter, valueOf(kind)] as const);
  return Object.fromEntries(values) as Record<FaultTable[FaultKind]['counter'], Value>;
}

/**
 * The budget of amnesia. It has the scope of crashes, because only a process that can crash can
 * lose its durable data.
 */
function amnesiaBudget(crash: CrashFault | undefined): Budget | undefined {
  if (crash?.amnesia === undefined) return undefined;
  const { amnesia: max, roles, processes } = crash;
  return { max, ...(roles && { roles }), ...(processes && { processes }) };
}

function driftBudget(drift: DriftFault | undefined): Budget | undefined {
  return drift && { ...drift, max: drift.ticks === 0 ? 0 : (drift.max ?? 'unbounded') };
}

type KeysUnder<
  Part extends string,
  Path = FaultTable[FaultKind]['path'],
> = Path extends `${Part}.${infer Key}`
  ? Key extends `${infer Parent}.${string}`
    ? Parent
    : Key
  : never;

/** The keys under `network` or `faults` that declare a fault. */
function keysUnder<Part extends 'network' | 'faults'>(
  part: Part,
): Readonly<Record<KeysUnder<Part>, true>> {
  const paths = allFaultKinds.map((kind) => faultKinds[kind].path.split('.'));
  const keys = paths.filter(([first]) => first === part).map(([, key]) => [key, true] as const);
  return Object.fromEntries(keys) as Record<KeysUnder<Part>, true>;
}

/**
 * The keys that a network can have. The compiler reports a fault that isn't in {@link faultKinds}.
 */
export const networkKeys: Keys<Network> = {
  order: true,
  delivery: true,
  ignored: true,
  ...keysUnder('network'),
};

/** The keys that a record of faults can have. */
export const faultsKeys: Keys<Faults> = { ...keysUnder('faults'), total: true };

/** The keys that a declaration of time can have. */
export const timeKeys: Keys<Time> = { timeouts: true, tick: true, delayMax: true, horizon: true };

/**
 * Whether a fault can affect a process.
 *
 * @internal
 */
export function isInScope(
  { roles, processes }: FaultScope,
  process: { readonly id: ProcessId; readonly role: string },
): boolean {
  if (roles === undefined && processes === undefined) return true;
  return roles?.includes(process.role) === true || processes?.includes(process.id) === true;
}

/**
 * One way to split the network.
 *
 * Two processes that are both in groups can reach each other if they share a group. A `oneWay`
 * partition has two groups: messages from the first to the second are blocked, and all others pass.
 */
export interface Partition {
  /**
   * The groups of processes. Two processes in these groups can reach each other if they share a
   * group.
   */
  readonly groups: readonly (readonly ProcessId[])[];
  /** Whether only the messages from the first group to the second are blocked. */
  readonly oneWay: boolean;
}

/** Whether a partition blocks messages from one process to another. */
export function separates({ groups, oneWay }: Partition, from: ProcessId, to: ProcessId): boolean {
  if (from === to) return false;
  const [first = [], second = []] = groups;
  if (oneWay) return first.includes(from) && second.includes(to);
  const [some, others] = [from, to].map((id) => groups.filter((group) => group.includes(id)));
  if (some === undefined || others === undefined) return false;
  return some.length > 0 && others.length > 0 && !some.some((group) => others.includes(group));
}

/**
 * Every partition that a fault allows. Partitions that block the same messages are listed once.
 *
 * Source of the shapes: Jepsen's nemesis (partition-halves, partition-random-node, bridge).
 */
export function partitionsOf(
  fault: PartitionFault,
  processes: readonly { readonly id: ProcessId; readonly role: string }[],
): readonly Partition[] {
  const { shapes = ['halves', 'isolated'] } = fault;
  const ids = processes.filter((process) => isInScope(fault, process)).map(({ id }) => id);
  const all = shapes.flatMap((shape) =>
    typeof shape === 'string' ? partitionsOfShape(shape, ids) : [{ groups: shape, oneWay: false }],
  );
  const known = new Set<string>();
  return all.filter((partition) => {
    const relation = processes.flatMap(({ id: from }) =>
      processes.map(({ id: to }) => Number(separates(partition, from, to))),
    );
    const key = relation.join('');
    if (known.has(key) || !relation.includes(1)) return false;
    known.add(key);
    return true;
  });
}

function partitionsOfShape(shape: PartitionShape, ids: readonly ProcessId[]): readonly Partition[] {
  switch (shape) {
    case 'isolated':
      return ids.map((id) => ({ groups: [[id], without(ids, id)], oneWay: false }));
    case 'halves':
      return halvesOf(ids).map((groups) => ({ groups, oneWay: false }));
    case 'oneWay':
      return ids.flatMap((id) => [
        { groups: [[id], without(ids, id)], oneWay: true },
        { groups: [without(ids, id), [id]], oneWay: true },
      ]);
    case 'bridge':
      return ids.flatMap((bridge) =>
        halvesOf(without(ids, bridge)).map((halves) => ({
          groups: halves.map((half) => ids.filter((id) => id === bridge || half.includes(id))),
          oneWay: false,
        })),
      );
  }
}

/**
 * Every split into two groups whose sizes differ by at most one. The first group has the first
 * process.
 */
function halvesOf(ids: readonly ProcessId[]): readonly (readonly (readonly ProcessId[])[])[] {
  const smaller = Math.floor(ids.length / 2);
  const sizes = new Set([smaller, ids.length - smaller]);
  return subsetsOf(ids)
    .filter((group) => sizes.has(group.length) && group[0] === ids[0])
    .map((group) => [group, ids.filter((id) => !group.includes(id))]);
}

/** Every subset of a list, each in the order of the list. */
export function subsetsOf<Item>(items: readonly Item[]): readonly (readonly Item[])[] {
  return items.reduceRight<readonly (readonly Item[])[]>(
    (rest, item) => [...rest.map((part) => [item, ...part]), ...rest],
    [[]],
  );
}

function without(ids: readonly ProcessId[], left: ProcessId): readonly ProcessId[] {
  return ids.filter((id) => id !== left);
}
