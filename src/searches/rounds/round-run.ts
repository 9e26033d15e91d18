/**
 * Applies the search by rounds to a model: starts it again when it has learned something, and turns
 * its alarms into replayed counterexamples.
 */
import { FaultlineError } from '../../base/errors.ts';
import type { Pausable } from '../../engine/explore/pausable.ts';
import { System } from '../../engine/system/system.ts';
import { verifyTrace, type Trace } from '../../engine/verdict/trace.ts';
import type { Model } from '../../protocol/model.ts';
import { shortenInSlices } from '../walks/shorten.ts';
import { pathsTo } from './alarm-paths.ts';
import { Claims } from './claims.ts';
import { LocalBounds } from './local-bounds.ts';
import { LocalSteps } from './local-steps.ts';
import { AlarmRuns } from './alarm-runs.ts';
import { findRoundFields, roundIn, type RoundFields } from './round-fields.ts';
import { RoundSearch, type RoundModel } from './round-search.ts';

/** The options of a {@link RoundRun}. */
export interface RoundOptions {
  /** Only covers the runs in which no process gets beyond this round. */
  readonly roundsMax?: number | undefined;
  /** The fields that count rounds. By default, the search finds them. */
  readonly fields?: RoundFields;
  /** By default, the search only does without unions after an alarm that has no run. */
  readonly hasUnions?: false | undefined;
}

/** The rounds in which no open property has an alarm. */
interface Completed {
  /** The highest of them. */
  readonly max: number;
  /** How many there are. */
  readonly count: number;
}

/** How many paths to the alarms of a property are tried at a time. */
const pathsMax = 20;
/** Other properties wait this many expansions, a few seconds, for a round without unions. */
const retryExpansionsMax = 1_000_000;
const falseAlarm = 'it can neither rule out nor show a violation';

/** Decides properties round by round, in slices. See `whyNoRounds` for the models that it can check. */
export class RoundRun {
  readonly system: System;
  readonly steps: LocalSteps;
  readonly claims: Claims;
  /** The counterexamples by property, each replayed through the reference interpreter. */
  readonly traces = new Map<string, Trace>();
  fields: RoundFields = new Map();
  bounds: LocalBounds | undefined;
  search: RoundSearch | undefined;
  completed: Completed = { max: -Infinity, count: 0 };
  /** Whether all rounds within the user's bounds are completed. */
  isComplete = false;
  isShortening = false;
  /** Why the search has given up a property, as a clause. */
  obstacle: string | undefined;
  /** The number of steps that shortening has replayed. */
  replayedCount = 0;
  readonly #options: RoundOptions;
  readonly #earlier = { expansions: 0, moves: 0 };
  readonly #work: Pausable<void>;
  /** The properties whose alarms may come from unions. */
  readonly #retried = new Set<string>();

  constructor(model: Model, options: RoundOptions = {}) {
    this.#options = options;
    this.system = new System(model);
    const { stateSlots } = this.system;
    // Without a channel, nothing would record that a property reads the messages in flight.
    if (model.network.order === 'fifo') stateSlots.channelFrom(0, 1, 0);
    this.steps = new LocalSteps(stateSlots);
    this.claims = new Claims(this.system, this.steps);
    this.#work = this.#run();
  }

  /** The counts of all attempts so far. */
  get effort(): { readonly expansions: number; readonly moves: number } {
    return {
      expansions: this.#earlier.expansions + (this.search?.expansionCount ?? 0),
      moves: this.#earlier.moves + (this.search?.moveCount ?? 0),
    };
  }

  /** The number of nodes in all rounds of the current attempt. */
  get nodeCount(): number {
    return this.search?.rounds.reduce((sum, { table }) => sum + table.count, 0) ?? 0;
  }

  /** Works for some milliseconds, and returns whether there is more to do. */
  advance(): boolean {
    try {
      return this.#work.next().done !== true;
    } catch (error) {
      if (!(error instanceof FaultlineError)) throw error;
      // No real run may get to this error. If one does, another search reports it with a trace.
      this.#giveUp('a step that it has tried ends in an error');
      return false;
    }
  }

  *#run(): Pausable<void> {
    const { steps, claims } = this;
    const { processes } = steps.stateSlots.model;
    const fields = (this.fields = this.#options.fields ?? findRoundFields(steps));
    if (fields.size === 0) this.#giveUp('it has found no number that counts rounds');
    const rounds: number[] = [];
    const pathOf = (local: number) => fields.get(processes[steps.processOf(local)]!.role);
    const model: RoundModel = {
      steps,
      claims,
      bounds: (this.bounds = new LocalBounds(this.system, steps)),
      roundOf: (local) => {
        while (rounds.length <= local) rounds.push(NaN);
        if (Number.isNaN(rounds[local]))
          rounds[local] = roundIn(steps.stateOf(local).snapshot.context, pathOf(local));
        return rounds[local]!;
      },
      roundsMax: this.#options.roundsMax ?? Infinity,
      lasting: { messages: new Set(), observations: new Set() },
    };
    const first = Math.max(...new Set(steps.starts().flat().map(model.roundOf)));
    if (first > model.roundsMax) this.#giveUp(`a process already starts in round ${first}`);
    while (claims.open.size > 0 && !this.isComplete) {
      Object.assign(this.#earlier, this.effort);
      this.search = new RoundSearch(model, this.#hasUnions);
      yield* this.#attempt(this.search, model);
    }
  }

  #giveUp(obstacle: string, names: Iterable<string> = [...this.claims.open]): void {
    for (const name of names) if (this.claims.open.delete(name)) this.obstacle ??= obstacle;
  }

  get #hasUnions(): boolean {
    return this.#options.hasUnions ?? this.claims.open.isDisjointFrom(this.#retried);
  }

  /** Gives up the retried properties if a round without unions holds up the others. */
  #limitRetry(expansionCount: number): void {
    if (expansionCount > retryExpansionsMax && !this.claims.open.isSubsetOf(this.#retried))
      this.#giveUp(falseAlarm, this.#retried);
  }

  *#attempt(search: RoundSearch, model: RoundModel): Pausable<void> {
    const { open } = this.claims;
    do {
      // The first alarm may be false, so later ones are tried whenever the effort has doubled.
      let confirmAt = 0;
      const expansionsBefore = search.expansionCount;
      for (const round = search.finishRound(); round.next().done !== true;) {
        yield;
        this.#limitRetry(search.expansionCount - expansionsBefore);
        if (search.hasUnions !== this.#hasUnions) return;
        if (search.alarms.size === 0 || search.expansionCount < confirmAt) continue;
        if (!search.isOutdated) yield* this.#confirmAlarms(search, model);
        if (open.size === 0) return;
        confirmAt = 2 * search.expansionCount;
      }
      if (search.isOutdated) return;
      yield* this.#confirmAlarms(search, model);
      const max = search.current.moves.round;
      const round = Number.isFinite(max) ? ` in round ${max}` : '';
      if (search.hasUnions) for (const name of search.alarms.keys()) this.#retried.add(name);
      else this.#giveUp(`${falseAlarm}${round}`, search.alarms.keys());
      if (open.size === 0 || search.isOutdated || search.hasUnions !== this.#hasUnions) return;
      this.claims.askAgain();
      if (max > this.completed.max) this.completed = { max, count: search.rounds.length - 1 };
      yield;
    } while (yield* search.beginNextRound());
    this.isComplete = true;
  }

  *#confirmAlarms(search: RoundSearch, model: RoundModel): Pausable<void> {
    for (const [name, alarms] of [...search.alarms]) {
      const runs = new AlarmRuns(this.system, model, name);
      let pathCount = 0;
      for (const path of pathsTo(search, [...alarms])) {
        yield;
        const trace = path && runs.traceAlong(path);
        if (trace !== undefined) {
          yield* this.#addTrace(name, trace);
          search.alarms.delete(name);
        }
        if (path !== undefined) pathCount += 1;
        if (trace !== undefined || pathCount === pathsMax) break;
      }
    }
  }

  *#addTrace(name: string, found: Trace): Pausable<void> {
    verifyTrace(found);
    this.isShortening = true;
    const trace = yield* shortenInSlices(
      found,
      name,
      (count) => void (this.replayedCount += count),
    );
    this.isShortening = false;
    this.traces.set(name, trace);
    this.claims.open.delete(name);
  }
}
