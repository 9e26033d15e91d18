/**
 * What the schedule knows about a search: its policy, which is fixed, and a record of what it has
 * done so far. Each policy has a file in `policies/`. `docs/how-it-works/12-choosing-searches.md`
 * gives an overview.
 */
import type { CheckProgress } from '../../engine/verdict/verdict.ts';
import type { Property } from '../../protocol/property.ts';
import type { Ledger } from '../../searches/ledger-entry.ts';
import type { FactOf, ModelFact } from '../../searches/model-facts.ts';
import type { EarlyEnding, SearchName, SearchOutcome } from '../../searches/outcome.ts';
import { noProgress, type SearchStatus, type SlicedSearch } from '../../searches/sliced-search.ts';
import type { CheckLedger } from './check-ledger.ts';
import type { Variant } from './variant.ts';

/**
 * One row of the table of searches: what a search can decide, when it is due, its share of the
 * work, and when it ends.
 */
export interface SearchPolicy {
  /**
   * The search's name in results. `budgets` is no search of its own: it lets the others check the
   * model with budgets.
   */
  readonly name: SearchName | 'budgets';
  /** What the search has proved if it ends without a counterexample. */
  readonly proves: 'all states' | 'within a bound' | 'nothing';
  readonly decides: (property: Property) => boolean;
  /** What one item that the search stores stands for. Undefined if an item is a single state. */
  readonly stores?: 'sets of states' | 'any number of copies';
  /**
   * The cost of a state, relative to the plain search. Only the breadth-first searches that try to
   * visit all states have a cost, because only their progress can be compared depth by depth.
   */
  readonly stateCost?: number;
  /**
   * Whether the search drops obsolete messages. Its trace to a deadlock must still deliver them, so
   * that trace may not be the shortest.
   */
  readonly dropsObsolete?: true;
  /**
   * Whether the search can go on after a chart has used a delay that isn't a multiple of the tick.
   */
  readonly needsNoTick?: true;
  /**
   * Whether an option such as `symbolic` has asked for this search. No other search then joins it.
   */
  readonly runsAlone?: true;
  /**
   * Gives the search's name in results, if that name depends on the variant. By default, it is
   * `name`.
   */
  readonly nameOn?: ((variant: Variant) => SearchName) | undefined;

  /**
   * The variants on which the search should run now. It starts at most once on each variant.
   *
   * @param earlier - The searches that this policy has started so far.
   */
  readonly dueOn: (ledger: CheckLedger, earlier: readonly ScheduledSearch[]) => readonly Variant[];
  /**
   * Starts the search on a variant, just before its first turn. Returns a reason instead if it
   * doesn't suit the model.
   */
  readonly start: (variant: Variant) => SlicedSearch | string;
  /**
   * The share of the next turns that a running search gets. The schedule asks after every turn,
   * unless `ends` is true.
   */
  readonly share: (search: ScheduledSearch) => WorkShare;
  /** Whether a running search should be stopped, although it hasn't finished. */
  readonly ends: (search: ScheduledSearch) => boolean;
  /**
   * Whether all searches of a variant should give up. Only the policy of the variant's first search
   * is asked.
   */
  readonly givesUpOn?: (variant: Variant) => boolean;
  /**
   * Whether the search should hand back its turn after this slice, although the turn has work left.
   */
  readonly endsTurn?: (search: ScheduledSearch, sliced: SlicedSearch) => boolean;

  /**
   * Whether this search keeps its memory even though another search needs it. That other search has
   * found all its states, and only has to decide the properties. The schedule only asks the search
   * that can give a proof and has the highest share of the work.
   */
  readonly keepsMemory?: (search: ScheduledSearch) => boolean;
  /**
   * Stops the search because others need its memory. By default, the search reports nothing and is
   * postponed.
   */
  readonly evict?: (search: ScheduledSearch, sliced: SlicedSearch) => Eviction | undefined;
}

/** What a search reports when it loses its memory, and whether it may start again later. */
interface Eviction {
  readonly outcome: SearchOutcome | undefined;
  readonly state: 'postponed' | 'abandoned';
}

/** How much of the work a running search gets. */
export interface WorkShare {
  /** The running searches get work in proportion to their weights. */
  readonly weight: number;
  /** Whether the check waits for this search. The check ends once it waits for no search. */
  readonly isAwaited: boolean;
}

/** The shares of the work that most policies choose from. */
export const shares = {
  /**
   * The share of a search that gets nearly all the work. While a search has it, no helper and no
   * check with budgets starts.
   */
  lead: { weight: 40, isAwaited: true },
  /** The share of the search that will most likely give the result. */
  full: { weight: 1, isAwaited: true },
  /** The share of a search that is behind the others, but may still overtake them. */
  trailing: { weight: 0.05, isAwaited: true },
  /** The share of a search that may find something, but isn't needed for the result. */
  background: { weight: 0.05, isAwaited: false },
  /**
   * The share of a search that gets no work for now. It keeps its states, so that it can report
   * them or go on later.
   */
  paused: { weight: 0, isAwaited: false },
} satisfies Record<string, WorkShare>;

/**
 * The record of one search on one variant: its share, its work and its findings. It remains after
 * the search has ended.
 */
export class ScheduledSearch {
  readonly policy: SearchPolicy;
  readonly name: SearchPolicy['name'];
  readonly variant: Variant;
  /**
   * A `postponed` search has given its memory to a more promising one, and starts again if all
   * others fail. An `abandoned` search was stopped before it had finished.
   */
  state: 'running' | 'postponed' | 'finished' | 'abandoned' = 'running';
  /**
   * The share of the work that the search's policy has last given it. Undefined if the policy ends
   * the search.
   */
  share: WorkShare | undefined;
  /** The work that the search has done in all its turns. `workOf` defines the unit. */
  work = 0;
  status: SearchStatus = { states: 0 };
  progress: CheckProgress = noProgress;
  /** What the search knew about the model after its last turn. */
  facts: readonly ModelFact[] = [];
  /** The counterexamples, scopes and suspicions that the search has contributed to the verdicts. */
  entries: Ledger = [];
  outcome: SearchOutcome | undefined;
  /** The caller's limit that has ended the search, such as `statesMax`. */
  limit: EarlyEnding | undefined;
  /** Why the search doesn't suit the model, if an error has shown that. */
  refusal: string | undefined;

  constructor(policy: SearchPolicy, variant: Variant) {
    this.policy = policy;
    this.name = policy.nameOn?.(variant) ?? policy.name;
    this.variant = variant;
  }

  /** The fact of one kind that this search has found out, if any. */
  fact<Kind extends ModelFact['kind']>(kind: Kind): FactOf<Kind> | undefined {
    return this.facts.find((fact): fact is FactOf<Kind> => fact.kind === kind);
  }

  /** Whether this search has found out a fact of one kind. */
  knows(kind: ModelFact['kind']): boolean {
    return this.fact(kind) !== undefined;
  }

  /** Lets a postponed search begin again from the initial states. */
  restart(): void {
    this.state = 'running';
    this.work = 0;
    this.status = { states: 0 };
    this.facts = [];
  }
}

/**
 * Whether a search may still give a proof: it is of a kind that can, and it is running or may start
 * again.
 */
export function mayProve({ policy, state }: ScheduledSearch): boolean {
  return policy.proves !== 'nothing' && (state === 'running' || state === 'postponed');
}

/**
 * Whether a search is a running or postponed prover, and the check can't end before it has ended.
 */
export function isAwaitedProver(search: ScheduledSearch): boolean {
  return mayProve(search) && search.share?.isAwaited === true;
}

/** Whether a search takes random runs that the check doesn't wait for. */
export function isBackgroundSampling({ policy, share }: ScheduledSearch): boolean {
  return policy.proves === 'nothing' && share?.isAwaited !== true;
}

/** The entries that some searches have contributed to the verdicts. */
export function entriesOfSearches(searches: readonly ScheduledSearch[]): Ledger {
  return searches.flatMap(({ entries }) => entries);
}
