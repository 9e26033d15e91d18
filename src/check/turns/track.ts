import type { ConfirmedGrowth, LongRun } from '../../coverage/long-run.ts';
import { newInference, type Inference } from '../../engine/system/live-messages.ts';
import type { FaultlineError } from '../../errors.ts';
import type { Model } from '../../protocol/model.ts';
import type { AsyncCheckOptions } from '../check.ts';
import { isCutShort, type EarlyEnding, type SearchOutcome } from '../search.ts';
import type { SearchAttempt, Standing } from '../searches/attempt.ts';
import { Reached } from '../searches/reached.ts';
import type { TurnLoop } from './loop.ts';
import type { AttemptRow } from './attempts.ts';
import { Evidence, type SearchName } from './evidence.ts';
import type { TimeNotes, Timing } from './timings.ts';

/** A row of the table that has entered a track. */
export interface Entrant {
  readonly row: AttemptRow;
  readonly track: TimeTrack;
  /** Undefined once it has left, which frees its memory. */
  attempt: SearchAttempt | undefined;
  /** How far it had come after its last turn. */
  standing: Standing;
  /** Its work so far, with its local steps. */
  work: number;
  /** Its work when it had last completed a bound on runs. */
  workAtBound?: number;
  /** Its part of the next turns. 0 during its trial, which it doesn't pay for. */
  share: number;
  /** The work that its share has earned, and that it hasn't done. The entrant with the most is next. */
  credit: number;
  /** Whether it has given its memory to a more promising entrant. It starts again if all others fail. */
  isPostponed?: boolean;
  /** Why it doesn't suit the model, if an error has shown that. */
  refusal?: string;
}

/** The attempts that treat time in the same way, and so search the same model. The rows of both tables read it. */
export class TimeTrack {
  readonly check: TurnLoop;
  readonly timing: Timing;
  readonly model: Model;
  readonly options: AsyncCheckOptions;
  readonly notes: TimeNotes;
  readonly evidence: Evidence;
  /** What all its attempts learn about obsolete messages. */
  readonly inference: Inference;
  /** It is shared by all tracks with the same tick. */
  readonly reached: Reached;
  /** In the order in which they have entered. */
  readonly entrants: Entrant[] = [];
  /** The work of all entrants, also before the model had to change. */
  work = 0;
  /** The part of that work to which the caller's limit on work applies. */
  limitedWork = 0;
  /** The work at which an entrant could last prove something, and at which one last stored single states. */
  readonly workAtLast = { prover: 0, explicit: 0 };
  /** Whether other attempts may join the first one. */
  isShared = false;
  /** Looks for growth, once the track has taken a while. */
  longRun: LongRun | undefined;
  /** An error in the spec that another attempt has met. The first attempt may stop at a violation before it gets there. */
  error: FaultlineError | undefined;
  /** The last limit of the caller that has ended one of its attempts. */
  limit: EarlyEnding | undefined;
  isOpen = true;
  /** What it has found, once it is closed. Undefined if an error has ended it. */
  outcome: SearchOutcome | undefined;

  constructor(
    check: TurnLoop,
    { timing, model, options, notes }: Pick<TimeTrack, 'timing' | 'model' | 'options' | 'notes'>,
  ) {
    this.check = check;
    this.reached = timing.name === 'half tick' ? new Reached(model) : check.reached;
    this.timing = timing;
    this.model = model;
    this.options = options;
    this.notes = notes;
    this.evidence = new Evidence(model);
    this.inference = newInference(model.processes.length);
  }

  /** What keeps growing, as far as the long run knows. */
  get growth(): ConfirmedGrowth | undefined {
    return this.longRun?.growth;
  }

  get first(): Entrant {
    return this.entrants[0]!;
  }

  get running(): readonly Entrant[] {
    return this.entrants.filter(({ attempt }) => attempt !== undefined);
  }

  /** The entrant of a row, while it runs. */
  entrant(name: SearchName): Entrant | undefined {
    return this.entrants.find(({ row, attempt }) => row.name === name && attempt !== undefined);
  }

  /** A proved lower bound on the number of reachable states. */
  get statesMin(): number {
    return Math.max(...this.entrants.map(({ standing }) => standing.statesMin ?? 0));
  }

  /** The outcome, if the attempts have decided every property or stopped at a violation. */
  get decided(): SearchOutcome | undefined {
    const { outcome, notes } = this;
    return outcome && !isCutShort(outcome.ending) && notes.why === undefined ? outcome : undefined;
  }

  /** The limit of the caller that has kept it from a decision, if one has. */
  get cutBy(): EarlyEnding | undefined {
    return this.decided === undefined ? this.limit : undefined;
  }
}
