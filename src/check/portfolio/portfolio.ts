import type { Climb, ConfirmedGrowth } from '../../climb/climb.ts';
import { newInference, type Inference } from '../../engine/system/live-messages.ts';
import type { FaultlineError } from '../../errors.ts';
import type { Model } from '../../protocol/model.ts';
import type { AsyncCheckOptions } from '../check.ts';
import { isCutShort, type EarlyEnding, type SearchOutcome } from '../search.ts';
import type { SlicedSearch, Standing } from '../searches/sliced-search.ts';
import { Reached } from '../searches/reached.ts';
import type { Scheduler } from './scheduler.ts';
import type { SearchKind } from './search-kinds.ts';
import { Evidence, type SearchName } from './evidence.ts';
import type { TimeNotes, Timing } from './timings.ts';

/** A search in a portfolio, with its account of work. */
export interface Member {
  readonly kind: SearchKind;
  readonly portfolio: Portfolio;
  /** Undefined once it has left, which frees its memory. */
  search?: SlicedSearch | undefined;
  /** How far it had come after its last turn. */
  standing: Standing;
  /** Its work so far, with its local steps. */
  work: number;
  /** Its part of the next turns. 0 during its trial, which it doesn't pay for. */
  share: number;
  /** The work that its share has earned, and that it hasn't done. The member with the most is next. */
  credit: number;
  /** Whether it has given its memory to a more promising member. It starts again if all others fail. */
  isPostponed?: boolean;
  /** Why it doesn't suit the model, if an error has shown that. */
  refusal?: string;
}

/** The searches that treat time in the same way, and so search the same model. */
export class Portfolio {
  readonly check: Scheduler;
  readonly timing: Timing;
  readonly model: Model;
  readonly options: AsyncCheckOptions;
  readonly notes: TimeNotes;
  readonly evidence: Evidence;
  /** What all its searches learn about obsolete messages. */
  readonly inference: Inference;
  /** It is shared by all portfolios with the same tick. */
  readonly reached: Reached;
  /** In the order in which they have entered. */
  readonly members: Member[] = [];
  /** The work of all members, also before the model had to change. */
  work = 0;
  /** The part of that work to which the caller's limit on work applies. */
  limitedWork = 0;
  /** The work at which a member could last prove something, and at which one last stored single states. */
  readonly workAtLast = { prover: 0, explicit: 0 };
  /** Whether other searches may join the first one. */
  isShared = false;
  /** Looks for growth, once the portfolio has taken a while. */
  climb: Climb | undefined;
  /** An error in the spec that another search has met. The plain search may stop at a violation before it gets there. */
  error: FaultlineError | undefined;
  /** The last limit of the caller that has ended one of its searches. */
  limit: EarlyEnding | undefined;
  isOpen = true;
  /** What it has found, once it is closed. Undefined if an error has ended it. */
  outcome: SearchOutcome | undefined;

  constructor(
    check: Scheduler,
    { timing, model, options, notes }: Pick<Portfolio, 'timing' | 'model' | 'options' | 'notes'>,
  ) {
    this.check = check;
    this.reached = timing.name === 'half tick' ? new Reached() : check.reached;
    this.timing = timing;
    this.model = model;
    this.options = options;
    this.notes = notes;
    this.evidence = new Evidence(model);
    this.inference = newInference(model.processes.length);
  }

  /** What keeps growing, as far as the climb knows. */
  get growth(): ConfirmedGrowth | undefined {
    return this.climb?.growth;
  }

  get first(): Member {
    return this.members[0]!;
  }

  get running(): readonly Member[] {
    return this.members.filter(({ search }) => search !== undefined);
  }

  /** The member of a kind, while it runs. */
  member(name: SearchName): Member | undefined {
    return this.members.find(({ kind, search }) => kind.name === name && search !== undefined);
  }

  /** A proved lower bound on the number of reachable states. */
  get statesMin(): number {
    return Math.max(...this.members.map(({ standing }) => standing.statesMin ?? 0));
  }

  /** The outcome, if the searches have decided every property or stopped at a violation. */
  get decided(): SearchOutcome | undefined {
    const { outcome, notes } = this;
    return outcome && !isCutShort(outcome.ending) && notes.why === undefined ? outcome : undefined;
  }

  /** The limit of the caller that has kept it from a decision, if one has. */
  get cutBy(): EarlyEnding | undefined {
    return this.decided === undefined ? this.limit : undefined;
  }
}
