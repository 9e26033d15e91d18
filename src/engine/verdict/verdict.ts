/**
 * The verdicts, and the options and results that all searches share. For a whole check,
 * `check/ledger.ts` decides the verdict on each property.
 */
import { showsWitness } from '../../protocol/property-scopes.ts';
import type { Ending, Progress } from '../explore/breadth-first.ts';
import type { CostOrder } from '../explore/cheapest-first.ts';
import type { Workers } from '../explore/workers.ts';
import type { StoreShape } from '../explore/state-store.ts';
import { declaredOf, appliesTo, type Model } from '../../protocol/model.ts';
import type { Property, PropertyKind } from '../../protocol/property.ts';
import type { Action } from '../system/action.ts';
import type { Wait } from '../system/time/clock-reads.ts';
import type { Comparison } from '../system/forms/merging.ts';
import type { Checkpoint } from './checkpoint.ts';
import type { ObsoleteUse } from './obsolete-reduction.ts';
import type { RunBound } from './run-bound.ts';
import type { Trace } from './trace.ts';
import type { Budgets } from '../../protocol/budgets.ts';

/**
 * The verdict on a property or a whole check.
 *
 * - `holds`: a search has covered all runs.
 * - `holds in bounds`: a search has covered the runs within the bounds that you have declared.
 * - `violated`: there is a counterexample or, for `reachable`, no witness.
 * - `no violation found`: random walks, or the test of a single machine, found no counterexample.
 *   There may still be one.
 * - `unknown`: the search stopped early, only covered a bound that you haven't declared, or your
 *   bound cut off the behaviors that a liveness property needs.
 */
export type Verdict = 'holds' | 'holds in bounds' | 'violated' | 'no violation found' | 'unknown';

/** The runs that a search has covered. Each field is a limit, so an empty scope covers all runs. */
export interface Scope {
  /** Present if steps only happened at evenly spaced moments. */
  readonly grid?: {
    /** The milliseconds between two moments. */
    readonly tickMs: number;
    /** The last moment, in milliseconds after the start. */
    readonly untilMs?: number;
    /**
     * Present if there is no last moment. The code was then only tested with a sample of dates, and
     * waits longer than this many milliseconds were only sampled.
     */
    readonly sampledAfterMs?: number;
  };
  /**
   * The most times that a process may take a stimulus or timer in a run, by role and then by
   * stimulus or timer.
   */
  readonly budgets?: Budgets;
  /** The most timeouts and stimuli in a run. A timed model counts ticks instead of timeouts. */
  readonly events?: number;
  /** The most steps in a run. */
  readonly depth?: number;
  /** The most copies of each message in flight. */
  readonly copies?: number;
  /** The highest term, ballot or epoch that a process reaches. */
  readonly rounds?: number;
  /** The most faults in a run, if the model allows more. */
  readonly faults?: number;
  /** Present if the protocol's `constraint` has cut off some runs. */
  readonly constraint?: true;
}

/** The part of a search result that verdicts depend on. */
export interface Completeness {
  /** Whether every state within the bounds was visited. */
  readonly complete: boolean;
  /** Whether a constraint or a maximum depth excluded states. */
  readonly bounded: boolean;
}

/** The result for one property. */
export interface PropertyResult {
  /** The name of the property. */
  readonly name: string;
  /** The name of the function that declares the property, such as `invariant`. */
  readonly kind: PropertyKind;
  /** The property as a sentence. */
  readonly says: string;
  readonly source: string | undefined;
  /** The verdict on this property. */
  readonly verdict: Verdict;
  /** The outcome that the protocol declares. A mutation must violate its property. */
  readonly expected: 'holds' | 'violated';
  /**
   * The counterexample, or the witness of a `reachable` property. It is a shortest one, except for
   * counterexamples that end in a cycle, which are only short.
   */
  readonly trace: Trace | undefined;
  /**
   * The runs that were covered. Present if none of them is a counterexample or a witness. If the
   * verdict is `unknown`, the scope has limits that you haven't declared.
   */
  readonly scope?: Scope;
  /** Why the verdict is `unknown` although the search is complete. */
  readonly why?: string;
  /**
   * Present if only behaviors with at most this many copies of each message in flight were checked.
   */
  readonly copiesMax?: number;
  /**
   * Present if the bounds of the search cut off behaviors that were waiting for the goal of a
   * liveness property.
   */
  readonly cutOff?: CutOff;
  /**
   * Present if the verdict is `unknown` because the property is violated at the moments that were
   * tried, but may hold at others. `trace` is the violating run. It is undefined for a goal that
   * wasn't reached.
   */
  readonly unconfirmed?: { readonly trace: Trace | undefined };
  /**
   * The names that the property or its monitor asks for and that occur in no state. Present only if
   * there are some, after a complete check.
   */
  readonly missing?: readonly AbsentName[];
  /**
   * The values that an invariant reads. Present only after a complete check, and only if none of
   * them ever changes.
   */
  readonly constants?: readonly ConstantValue[];
}

/** A name that a property or its monitor depends on, and that never occurs. */
export interface AbsentName {
  /**
   * For a property: a `key` that no context has, or a type of `message` that no process sends. For
   * a monitor: an `observation` that no process makes, a `field` that it reads but that never
   * exists, a `tag` that no property reads, or any `answer` in the history of `linearizable`.
   */
  readonly kind: 'key' | 'message' | 'observation' | 'field' | 'tag' | 'answer';
  /** The name. For a key or field inside a value, its path: `rows.item.stok`, `log[].trem`. */
  readonly name: string;
  /**
   * For a key, the roles and monitors from which the property reads it. For a monitor's name, that
   * monitor. Empty for a message.
   */
  readonly of: readonly string[];
  /**
   * The most similar name that does occur. Null if there is none, or if a chart has the name and
   * never uses it.
   */
  readonly nearest: string | null;
  /**
   * The type of the observations that lack a field. Missing for a field of the monitor's context.
   */
  readonly observation?: string;
  /** The argument of a sequential object's `invoke` that lacks a field. */
  readonly argument?: 'state' | 'call';
  /**
   * Present if the key is a field of a message, or if the missing observation is really a type of
   * message. Monitors don't receive messages.
   */
  readonly isMessage?: true;
}

/** A value of a context that is the same in every state. */
export interface ConstantValue {
  /** The name of the process or monitor whose context holds the value. */
  readonly of: string;
  /** The key in the context, or null if the value is the whole context. */
  readonly key: string | null;
  /** The value as JSON. */
  readonly value: unknown;
}

/**
 * The behaviors that the bounds of a search cut off while they wait for the goal of a liveness
 * property. They may hide a livelock, because one in which a counter grows exceeds any bounds.
 */
export interface CutOff {
  /**
   * A shortest path to a waiting state from which the goal can no longer be reached within the
   * bounds. Undefined if it always can. With a bound on runs, the beginning of a fair run that
   * doesn't reach the goal.
   */
  readonly trace: Trace | undefined;
  /**
   * The fewest steps from the end of `trace` to a state outside the bounds. If they are many, the
   * bounds probably aren't why the goal is unreachable.
   */
  readonly stepsToBounds: number | undefined;
  /** Present if the trace ends with one round of a wait that seems endless. */
  readonly livelock?: Livelock;
  /**
   * With a bound on runs: paths to some states that can only reach the goal beyond that bound. The
   * climb, a heuristic search for long runs, continues from these states. @internal
   */
  readonly suspects?: readonly ActionPath[];
}

/**
 * A fair run that was still waiting for its goal when the search stopped extending it. No state
 * repeats in the run, so it isn't proved endless.
 */
export interface Livelock {
  /** The number of steps before the round that the trace shows. */
  readonly start: number;
  /** The number of steps in the whole run. */
  readonly steps: number;
  /**
   * Whether the wait may still end, as for a long job: a number was counting down, or a timer is
   * longer than the whole wait.
   */
  readonly mayEnd: boolean;
  /** The numbers that keep changing, such as `term of node`, with their last values. */
  readonly rising: readonly {
    /** The name of the number. */
    readonly what: string;
    /** The number's value at the end of the run. */
    readonly most: number;
  }[];
}

/** The actions of a run, from the initial state with an index. @internal */
export interface ActionPath {
  readonly initial: number;
  readonly actions: readonly Action[];
}

/** The verdict on a property, given whether the search found a counterexample or witness. */
export function verdictOn(property: Property, found: boolean, coverage: Completeness): Verdict {
  if (found) return showsWitness(property.kind) ? 'holds' : 'violated';
  if (!coverage.complete) return 'unknown';
  if (showsWitness(property.kind)) return coverage.bounded ? 'unknown' : 'violated';
  return coverage.bounded ? 'holds in bounds' : 'holds';
}

/**
 * The expected result for a property. A mutation must violate the property that it names. @internal
 */
export function expectedOf(model: Model, name: string): PropertyResult['expected'] {
  const { protocol, mutation } = model;
  const isBroken = mutation !== undefined && protocol.mutations[mutation]?.violates === name;
  return isBroken ? 'violated' : (declaredOf(model)[name] ?? 'holds');
}

/**
 * Whether the search can stop at a violation of this property. A mutation needs the violation that
 * it names, if that property applies to the model. Otherwise any unexpected violation is enough.
 *
 * @internal
 */
export function endsSearch(model: Model, name: string): boolean {
  const { protocol, mutation } = model;
  const property = protocol.properties[name];
  if (property !== undefined && showsWitness(property.kind)) return false;
  const aimed = protocol.mutations[mutation ?? '']?.violates;
  if (aimed !== undefined && appliesTo(model, aimed)) return aimed === name;
  return expectedOf(model, name) === 'holds';
}

/**
 * The most important violation. That is the one that the mutation targets, or else an unexpected
 * one, or else any. Violations with a counterexample are preferred.
 *
 * @internal
 */
export function worstViolation<Property extends PropertyResult>({
  properties,
  model,
}: {
  readonly model: Model;
  readonly properties: readonly Property[];
}): Property | undefined {
  const violated = properties.filter(({ verdict }) => verdict === 'violated');
  const declared = declaredOf(model);
  const unexpected = violated.filter(({ name }) => declared[name] === undefined);
  const aimed = model.protocol.mutations[model.mutation ?? '']?.violates;
  const meant = unexpected.find(({ name, trace }) => name === aimed && trace !== undefined);
  if (meant !== undefined) return meant;
  return unexpected.find(({ trace }) => trace !== undefined) ?? unexpected[0] ?? violated[0];
}

/** What a search has found. A check adds the verdict on the whole: see `CheckResult`. */
export interface SearchResult {
  readonly model: Model;
  readonly properties: readonly PropertyResult[];
  /** The number of distinct states found. */
  readonly distinctStates: number;
  /**
   * The number of enabled actions in all expanded states, including those that change nothing. TLC
   * counts the same way.
   */
  readonly generatedStates: number;
  /**
   * The number of states on the longest of all shortest paths, including the initial state, as in
   * TLC.
   */
  readonly depth: number;
  /** The number of states found but not expanded. Zero unless the search stopped early. */
  readonly frontier: number;
  /** The number of expanded states without enabled actions. */
  readonly endStates: number;
  /** How often the search reached a state outside the constraint. */
  readonly constrainedStates: number;
  /**
   * The memory for the stored states and for checking liveness properties, in bytes. Node itself
   * needs about 100 MiB more.
   */
  readonly bytes: number;
  /** The number of local steps that XState computed. */
  readonly localSteps: number;
  /**
   * The plain functions that the charts use as actions, such as `track`. They were not called: the
   * verdict assumes that they do nothing to the protocol.
   */
  readonly assumed: readonly string[];
  /**
   * The invoked promises and observables whose failure was not explored: their role declares no
   * error, and their chart has no `onError`.
   */
  readonly unfailing: readonly string[];
  /**
   * States with equal data are merged, although the order of keys may differ, for example. This is
   * how many steps and evaluations of properties were compared to verify that merging makes no
   * difference. If `made` is lower than `needed`, the verdict assumes that the rest agree. Set
   * `compareAll` to compare all of them.
   */
  readonly merging: Comparison;
  /**
   * The order in which states are explored: `depth-first` if you ask for it or for `--low-memory`,
   * and otherwise `breadth-first`, even if another search decides. The `decided` lists of
   * `searches` name the search behind each verdict.
   */
  readonly search: SearchOrder;
  /** The number of permutations that symmetry reduction used, or 1 without symmetry. */
  readonly symmetry: number;
  /**
   * Whether obsolete messages were dropped. Present only if a role declares some, or if they were
   * inferred.
   */
  readonly obsolete?: ObsoleteUse;
  /**
   * The bound up to which all runs were checked. Present only if there are longer runs: see
   * `eventsMax`.
   */
  readonly bound?: RunBound | undefined;
  /**
   * The longest wait of any process, and any unusual timestamps. Present only if the model reads
   * the clock.
   */
  readonly waits?: Waits;
  /**
   * The result of the search over unbounded time, in which the clocks stand still and stored
   * timestamps move into the past. Present only if the model reads the clock and declares no
   * `horizon`.
   */
  readonly aging?: AgingResult;
  /**
   * `shortest`: no other path to a violation or witness has fewer steps. `as found`: several
   * searches took turns, and a shorter path may exist.
   */
  readonly traces: 'shortest' | 'as found';
  /**
   * Why the check ended: it is `complete`, has `stopped` at a violation, or has reached `bytesMax`
   * or `statesMax`. A check that gives up by itself also reports `statesMax`. After a signal or a
   * time limit, it is `interrupted`.
   */
  readonly ending: Ending | 'interrupted';
  /**
   * Whether every state within the bounds was visited. This can be true although some liveness
   * properties are undecided.
   */
  readonly isExplored: boolean;
  /** Whether a constraint, a limit on ticks or a maximum depth has excluded states. */
  readonly isBounded: boolean;
  /**
   * Present if the states were found as decision diagrams. Then `generatedStates`, `depth` and
   * `frontier` are unknown and 0, and `constrainedStates` counts the distinct states outside the
   * constraint.
   */
  readonly symbolic?: SymbolicResult;
  /**
   * Present if the covering search was used. Each of `distinctStates` then also stands for the
   * states with fewer messages in flight.
   */
  readonly covering?: CoveringResult | undefined;
  /**
   * Present if the zone search has run. If no other search has finished, `distinctStates` counts
   * zones, and `depth` is 0.
   */
  readonly zones?: ZonesResult | undefined;
  /**
   * Present if the search by rounds has decided a property. If no other search has finished,
   * `distinctStates` counts its nodes, and `depth` is 0.
   */
  readonly rounds?: RoundsResult | undefined;
}

/** What the search by rounds has covered. A round is a term, a ballot or an epoch. */
export interface RoundsResult {
  /** For each role with rounds, the field of its context that counts them. */
  readonly fields: Readonly<Record<string, string>>;
  /** The highest round that the search has completed. */
  readonly max: number;
  /** The properties that have no counterexample in these rounds. */
  readonly proved: readonly string[];
  /** Whether processes can crash. These properties then survive any number of crashes. */
  readonly hasAnyCrashes: boolean;
}

/**
 * What the search over zones has found. A zone stands for many states that differ only in their
 * times and counters.
 */
export interface ZonesResult {
  /** The number of zones. */
  readonly count: number;
  /**
   * The properties that have no counterexample or witness, at any millisecond and for any values of
   * the counters.
   */
  readonly proved: readonly string[];
  /** The names of the fields that the zone search treats as counters. */
  readonly counters: readonly string[];
  /**
   * Why the zone search has left a property undecided, as a clause. If the user's code is the
   * reason, it names the line.
   */
  readonly why?: string;
}

/** What only a covering search reports. */
export interface CoveringResult {
  /** The number of states that differ in more than their unordered messages. */
  readonly controls: number;
  /**
   * Whether the proof lets every delivered message stay in flight. The properties then survive any
   * duplication, too.
   */
  readonly keepsMessages: boolean;
}

/**
 * The result of *aging*: a search over unbounded time, in which the clocks stand still and stored
 * timestamps move into the past.
 */
export interface AgingResult {
  /**
   * The verdict for unbounded time. This search only samples long waits, so the verdict is `holds`
   * only if the search with symbolic time has proved every property.
   */
  readonly verdict: Verdict;
  /** The number of distinct states that the search over unbounded time has found. */
  readonly states: number;
  /** Ages up to this many milliseconds were exact. */
  readonly exactAgeMs: number;
  /**
   * Timestamps older than `exactAgeMs` kept their order, and the gaps between them were exact up to
   * this many milliseconds.
   */
  readonly exactGapMs: number;
  /** Why the search over unbounded time has given up, if it has. */
  readonly why?: string;
  /**
   * If the search over unbounded time has given up, the highest number of ticks that was searched
   * instead.
   */
  readonly horizon?: number;
}

/**
 * The longest wait in a model with clocks, and any timestamps that the search can't represent well.
 */
export interface Waits {
  /**
   * The longest timer, lifetime or wait of a guard. If it exceeds the model's limit on ticks, the
   * search never sees it end.
   */
  readonly longest: Wait | undefined;
  /** A stored or sent time that lies between two ticks, so that no clock ever shows it. */
  readonly between: Wait | undefined;
  /** A date of the real clock in the data of a process, which is years after the start. */
  readonly realDate: Wait | undefined;
}

/** What only a symbolic search reports. */
export interface SymbolicResult {
  /**
   * The number of distinct states in decimal digits, exact also beyond 2^53. A lower bound unless
   * all were found.
   */
  readonly states: string;
  /** The number of nodes of the diagrams at the end. */
  readonly nodes: number;
  /**
   * The properties that read so much of the state that their function ran 10,000 times or more,
   * most expensive first.
   */
  readonly costly: readonly {
    /** The name of the property. */
    readonly property: string;
    /** How often the property's function ran. */
    readonly runs: number;
  }[];
}

/** The progress of a symbolic search. */
export interface SymbolicProgress {
  /** What the search is looking for or deciding. */
  readonly task: 'states' | 'deadlocks' | 'property' | 'merging';
  /** The name of the property, during the task `property`. */
  readonly property: string | undefined;
  /** For a liveness property, the round of the search for fair cycles, counted from 1. */
  readonly round?: number | undefined;
  readonly nodes: number;
  readonly localSteps: number;
}

/**
 * How a check stores visited states. `depth-first` stores them without their parents: this needs
 * about 80% of the memory, and the check has to search for the path to each counterexample again.
 * The results are the same: despite its name, it visits the states in breadth-first order, too.
 */
export type SearchOrder = 'breadth-first' | 'depth-first';

/** The options of a search for states. */
export interface SearchOptions {
  /**
   * Called regularly during slow work. If it returns true, the search pauses: see `SliceOptions`.
   * @hidden
   */
  readonly isPauseDue?: (() => boolean) | undefined;
  /** Stops with `unknown` after this many distinct states. */
  readonly statesMax?: number | undefined;
  /** The maximum number of states on a path, including the initial state. */
  readonly depthMax?: number | undefined;
  /** Stops with `unknown` when the stored states need this many bytes. */
  readonly bytesMax?: number | undefined;
  /** Continues after an unexpected violation until every property is decided. False by default. */
  readonly keepGoing?: boolean | undefined;
  /**
   * `breadth-first` by default. `depth-first` needs less memory, but can't use several threads or
   * save checkpoints.
   */
  readonly search?: SearchOrder | undefined;
  /**
   * Compares all merged states, however long it takes: see {@link SearchResult.merging}. False by
   * default.
   */
  readonly compareAll?: boolean | undefined;
  /**
   * Saves the progress of a breadth-first search without symmetry, and continues from it. The
   * result is that of an uninterrupted check.
   */
  readonly checkpoint?: Checkpoint | undefined;
  /** Segment sizes of the state store, for tests. */
  readonly shape?: StoreShape | undefined;
  /**
   * The threads of a breadth-first search without symmetry. The result is the same for any
   * number. By default, one thread searches.
   */
  readonly workers?: Workers | undefined;
  /** Visits the cheapest states first, up to a bound. @hidden */
  readonly order?: (Pick<RunBound, 'counts'> & Pick<CostOrder, 'isEnough'>) | undefined;
  /** Limits the copies of each message in flight. @hidden */
  readonly copies?: CopyBound | undefined;
  /** The number of successors in a batch. The search can only stop between batches. */
  readonly batchMin?: number | undefined;
}

/**
 * A bound on the copies of each message in flight. Every trace that a search finds within it is
 * still a real trace of the protocol.
 */
export interface CopyBound {
  readonly max: number;
  /**
   * What happens to a state with more copies: it is `cut off`, as by a constraint, or its surplus
   * copies are `lost`.
   */
  readonly beyond: 'cut off' | 'lost';
}

/** The progress of a running check. */
export interface CheckProgress extends Progress {
  /** The liveness property that is being checked. Undefined during the search for states. */
  readonly liveness: string | undefined;
  /**
   * The name of the search that is currently running. The counts belong to that search, but `bytes`
   * covers all searches.
   */
  readonly search?: string | undefined;
  /** The bound on runs that this search is working on, if it has one. */
  readonly bound?: number | undefined;
  /** The term, ballot or epoch that the search by rounds is working on. */
  readonly round?: number | undefined;
  /** The budget for stimuli and timers that the check is trying, if it has chosen one. */
  readonly budget?: number | undefined;
  /** A description of how the running search treats time. @internal */
  readonly timing?: string | undefined;
  /** The comparison of merged states, while it is in progress. */
  readonly comparing?: Comparison | undefined;
  /**
   * Present during a symbolic search. Then `distinct` is a lower bound, and the other counts are 0.
   */
  readonly symbolic?: SymbolicProgress | undefined;
}
