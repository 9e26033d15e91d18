import { growthUntil } from '../coverage/growth.ts';
import { isCoverable } from '../engine/covering/covering-run.ts';
import { newInference, type Inference } from '../engine/system/live-messages.ts';
import { SharedSteps } from '../engine/system/shared-steps.ts';
import { needsAllMessages } from '../engine/verdict/obsolete-reduction.ts';
import type { CheckProgress } from '../engine/verdict/verdict.ts';
import type { Model } from '../protocol/model.ts';
import { hasTrait } from '../protocol/property-scopes.ts';
import { isLiveness } from '../protocol/property.ts';
import { BoundedContender } from './bounded-contender.ts';
import type { CheckRun } from './check-run.ts';
import type { AsyncCheckOptions } from './check.ts';
import {
  ExplicitContender,
  isRefusal,
  SymbolicContender,
  WalkContender,
  type SearchName,
} from './contenders.ts';
import {
  askingOnly,
  CoveringContender,
  whyNotCovering,
  withDeadlocksOf,
} from './covering-contender.ts';
import { searchInSlices } from './search-in-time.ts';
import { Decisions, type SearchReport } from './decisions.ts';
import { unknownCoverage, type SearchOutcome, type SlicedSearch } from './search.ts';
import {
  bestOf,
  entries,
  isNoSmaller,
  isOnTrial,
  longRaceWork,
  provesLiveness,
  turnShares,
  type Standing,
  type TurnState,
} from './turn-shares.ts';
import { workOf } from './work.ts';

/** What only Faultline itself tells searches that take turns. */
export interface TurnSettings {
  /** Ends the check as `statesMax` does, after this much work: about microseconds. A covering search that is ahead gets twice as much. */
  readonly workMax?: number | undefined;
  /** For tests: multiplies the work of all turns, so that small models need several searches, too. */
  readonly scale?: number | undefined;
  /** For tests: the searches that may take part. Without the plain one, that waits after its first turn. */
  readonly only?: readonly SearchName[] | undefined;
}

/** The plain search begins alone, for about a second. It gets up to three if the model is small, or its end is in sight. */
const firstTurn = { work: 1_000_000, workMax: 3_000_000, states: 100_000 };
/** The work of a later turn. Shorter ones would lose time to the processor's caches. */
const turnWork = 100_000;
/** Several searches may use this share of the memory together. The rest is for a table that doubles. */
const sharedBytesShare = 0.7;

/** Lets searches take turns until every property is decided. */
export function searchInTurns(
  model: Model,
  options: AsyncCheckOptions,
  settings?: TurnSettings,
): SearchOutcome | Promise<SearchOutcome> {
  return searchInSlices(model, options, (timed) => new AutoCheck(timed, options, settings));
}

/** One of the searches that take turns. */
type Contender =
  ExplicitContender | SymbolicContender | CoveringContender | BoundedContender | WalkContender;

/** A search that takes turns now. */
interface Runner {
  readonly contender: Contender;
  /** Its work so far, with the local steps that it has asked for. */
  work: number;
  /** The work that its share has earned and it has not done. The runner with the most is next. */
  credit: number;
  share: number;
}

/**
 * A check in which several searches take turns, because nothing in a spec tells which one wins. They share their local steps
 * and one limit on memory. Each property is decided by the first search that can.
 *
 * Turns are counted in work and never timed, so the result doesn't depend on the load of the machine. `turnShares` divides them.
 */
export class AutoCheck implements SlicedSearch {
  readonly #model: Model;
  readonly #options: AsyncCheckOptions;
  readonly #settings: TurnSettings;
  readonly #steps: SharedSteps;
  readonly #inference: Inference;
  readonly #decisions: Decisions;
  #runners: Runner[] = [];
  #current: Runner;
  /** The searches that have had to free their memory for a more promising one. They start again if that one fails. */
  #waiting: Standing[] = [];
  /** What the searches that have left the race had reached. */
  readonly #left = new Map<SearchName, Pick<SearchReport, 'states' | 'refusal' | 'unsuited'>>();
  /** The searches that have entered the race at some time, or were found not to suit it. */
  readonly #tried = new Set<SearchName>();
  /** Whether messages that matter pile up, so that no search can visit every state. */
  #isEndless = false;
  /** The outcome of the search that has come furthest among those that have ended. */
  #best: SearchOutcome | undefined;
  /** The outcome of the bounded search, until it becomes a part of `#best`. */
  #bounded: SearchOutcome | undefined;
  #isFirstTurn = true;
  #work = 0;
  #workBeforeTurn = 0;
  /** The work and the local steps that are part of `#work` already. */
  #charged = { own: 0, steps: 0 };
  #limit: { readonly work: number; readonly ending: 'statesMax' | 'bytesMax' };
  #statesMin = 0;
  #ending: SearchOutcome['ending'] | undefined;

  constructor(model: Model, options: AsyncCheckOptions, settings: TurnSettings = {}) {
    this.#model = model;
    this.#options = options;
    this.#settings = settings;
    this.#limit = { work: settings.workMax ?? Infinity, ending: 'statesMax' };
    this.#inference = newInference(model.processes.length);
    this.#decisions = new Decisions(model);
    // With one process, the plain search has hardly any rivals, and its own table has each step.
    this.#steps = new SharedSteps(model.processes, model.processes.length > 1 ? undefined : 0);
    try {
      this.#enter('plain');
    } catch (error) {
      this.close();
      throw error;
    }
    this.#current = this.#runners[0]!;
  }

  /**
   * Works for some milliseconds.
   *
   * @returns Whether there is more to do.
   * @throws SpecError for an error in a chart or a property.
   */
  advance(): boolean {
    if (this.#ending !== undefined) return false;
    const { contender } = this.#current;
    try {
      const hasMore = contender.advance();
      if (contender.isInSlice) return true;
      this.#charge();
      if (contender.isFinishing) this.#freeMemory(this.#current);
      if (!hasMore && contender.name !== 'walks') this.#finish(contender);
      else if (this.#isFirstTurn && contender.name === 'plain' && this.#startsCovering(contender))
        return true;
      else if (!this.#isTurnOver()) return true;
      else this.#endTurn();
    } catch (error) {
      if (contender.name === 'plain' || !isRefusal(error)) throw error;
      this.#leave(contender, error.problem);
    }
    if (this.#isFirstTurn && this.#ending === undefined) this.#give(this.#runners[0]!);
    else this.#ending ??= this.#beginTurn();
    return this.#ending === undefined;
  }

  /**
   * Interrupts the first turn for the trial of the covering search, if the plain one can't finish. Unless that proves
   * everything, the first turn goes on: it finds the shortest counterexamples.
   */
  #startsCovering(plain: ExplicitContender): boolean {
    if (this.#tried.has('covering') || !plain.run.isEndless()) return false;
    this.#takeTraces(plain);
    this.#enter('covering');
    this.#give(this.#runners.at(-1)!);
    return true;
  }

  /** Ends the check early, with some properties undecided. */
  stop(ending: 'statesMax' | 'bytesMax'): void {
    this.#ending ??= ending;
  }

  /** Frees the local steps, and ends the threads. */
  close(): void {
    for (const { contender } of this.#runners) endThreads(contender);
    this.#steps.release();
  }

  #scaled(work: number): number {
    return work * (this.#settings.scale ?? 1);
  }

  /** Adds the last slice to the work of its search. */
  #charge(): void {
    const { computed, reused, ignored } = this.#steps;
    // An ignored step takes little time unless it is kept for other searches.
    const cheap = this.#model.processes.length > 1 ? 0 : ignored;
    const steps = (computed - cheap) * workOf.computedStep + (reused + cheap) * workOf.reusedStep;
    const own = this.#current.contender.work;
    const work = own - this.#charged.own + steps - this.#charged.steps;
    this.#charged = { own, steps };
    this.#current.work += work;
    this.#work += work;
  }

  #isTurnOver(): boolean {
    const { contender, work } = this.#current;
    if (contender.isFinishing) return false;
    if (!this.#isFirstTurn) return this.#work - this.#workBeforeTurn >= this.#scaled(turnWork);
    if (contender.name === 'covering') return work >= this.#scaled(entries.covering.trial);
    // Without an end, all that the plain search can do in its first turn is to improve a counterexample.
    if (this.#tried.has('covering') && !this.#decisions.hasLongCounterexample) return true;
    if (work < this.#scaled(firstTurn.work)) return false;
    const workMax = this.#scaled(firstTurn.workMax);
    const { distinct, remaining } = (contender as ExplicitContender).progress();
    const isEndInSight = (work / distinct) * (distinct + (remaining?.max ?? Infinity)) < workMax;
    return work >= workMax || (distinct >= firstTurn.states && !isEndInSight);
  }

  #takeTraces(contender: Contender): void {
    for (const trace of contender.endTurn()) this.#decisions.addTrace(trace, contender.name);
  }

  #endTurn(): void {
    const runner = this.#current;
    const { contender } = runner;
    this.#takeTraces(contender);
    if (contender.name === 'symbolic')
      this.#statesMin = Math.max(this.#statesMin, statesOf(contender));
    if (contender instanceof ExplicitContender && contender.isRedundant) this.#leave(contender);
    if (this.#isFirstTurn && contender.name === 'plain') {
      this.#isFirstTurn = false;
      for (const name of this.#rivals()) this.#enter(name);
      if (this.#settings.only?.includes('plain') === false) this.#postpone(contender);
    }
    // Neither the first turn nor a trial is paid for with later turns.
    if (runner.share === 0 || !this.#runners.includes(runner)) return;
    const done = this.#work - this.#workBeforeTurn;
    const total = this.#runners.reduce((sum, { share }) => sum + share, 0);
    for (const other of this.#runners) other.credit += (done * other.share) / total;
    runner.credit -= done;
  }

  /** The searches that could do better than the plain one. */
  #rivals(): readonly SearchName[] {
    const { protocol, parameters, processes } = this.#model;
    const roles = protocol.rolesFor(parameters);
    // To find ignored messages, a search must visit every state with all of its messages.
    const mayReduce = this.#options.ignored !== 'error';
    const hasMessages =
      processes.length > 1 || this.explicit?.run.system.stateSlots.messageTable.isEmpty !== true;
    const suits = {
      covering: hasMessages && !this.#tried.has('covering'),
      // Diagrams decide nothing before they have all states.
      symbolic: processes.length > 1 && this.explicit?.run.isEndless() !== true,
      reduced: mayReduce && hasMessages && needsAllMessages(this.#model) === undefined,
      symmetric:
        mayReduce && processes.some(({ role, index }) => index > 0 && roles[role]!.symmetric),
    };
    return (['covering', 'symbolic', 'reduced', 'symmetric'] as const).filter(
      (name) => suits[name],
    );
  }

  #enter(name: SearchName): void {
    this.#tried.add(name);
    if (name !== 'plain' && this.#settings.only?.includes(name) === false) return;
    const unsuited = name === 'covering' && whyNotCovering(this.#model, this.#options);
    if (unsuited) {
      this.#left.set(name, { states: 0, unsuited });
      return;
    }
    try {
      const contender = this.#newContender(name);
      this.#runners.push({ contender, work: 0, credit: 0, share: 0 });
    } catch (error) {
      if (name === 'plain' || !isRefusal(error)) throw error;
      this.#left.set(name, { states: 0, refusal: error.problem });
    }
  }

  #newContender(name: SearchName): Contender {
    const [model, { scale }] = [this.#model, this.#settings];
    if (name === 'plain') return new ExplicitContender(name, model, this.#options);
    // Only the plain search gets the threads.
    const options = { ...this.#options, workers: undefined };
    if (name === 'walks') return new WalkContender(model);
    if (name === 'symbolic') return new SymbolicContender(model, options);
    if (name === 'covering') return new CoveringContender(model, options, this.#decisions, scale);
    const inferring = { ...options, inference: this.#inference };
    if (name !== 'bounded') return new ExplicitContender(name, model, inferring);
    const covered = this.#best?.covering && this.#best;
    return new BoundedContender(
      askingOnly(model, this.#openFor('every state')),
      { ...inferring, covered },
      scale,
    );
  }

  /** The undecided properties that covering can decide, or the others. */
  #openFor(what: 'covering' | 'every state'): readonly string[] {
    const { properties } = this.#model;
    return this.#decisions.open.filter(
      (name) => isCoverable(properties[name]!) === (what === 'covering'),
    );
  }

  /** Takes a search out of the race, which frees its memory. */
  #leave(contender: Contender, refusal?: string): void {
    endThreads(contender);
    this.#runners = this.#runners.filter((runner) => runner.contender !== contender);
    this.#left.set(contender.name, { ...reportOf(contender), ...(refusal && { refusal }) });
  }

  /** Takes the outcome of a search that has ended by itself. */
  #finish(contender: Exclude<Contender, WalkContender>): void {
    if (contender.name === 'covering' || contender.name === 'bounded') {
      this.#finishWithCopies(contender);
      return;
    }
    const outcome = contender.outcome();
    const { ending, isExplored } = outcome;
    this.#decisions.addOutcome(outcome, contender.name);
    this.#leave(contender);
    if (ending === 'bytesMax') this.#dismissLargerThan(standingOf({ contender, work: 0 }));
    const isDecided =
      ending === 'stopped' || (ending === 'complete' && this.#decisions.open.length === 0);
    // A limit that the first turn reaches leaves no room for the tables of other searches.
    if (isDecided || this.#isFirstTurn) {
      this.#best = outcome;
      this.#ending = ending;
    } else if (isExplored || (contender.name !== 'symbolic' && this.#best?.isExplored !== true)) {
      // Until it is computed, the coverage keeps all states in memory.
      const isNeeded = ending === 'complete' || this.#options.ignored === 'error';
      const measureCoverage = isNeeded ? outcome.measureCoverage : unknownCoverage;
      measureCoverage();
      const knownSteps = isExplored ? outcome.knownSteps : [];
      this.#best = { ...outcome, knownSteps, measureCoverage, run: undefined };
    }
  }

  /** Takes the outcome of a search that decides only some of the properties, if it has one. */
  #finishWithCopies(contender: CoveringContender | BoundedContender): void {
    this.#notePileUp();
    this.#takeTraces(contender);
    this.#leave(contender);
    const outcome = contender.outcome();
    if (outcome === undefined) return;
    this.#decisions.addOutcome(outcome, contender.name);
    if (contender.name === 'bounded') this.#bounded = outcome;
    else
      this.#best = this.#best?.isExplored === true ? withDeadlocksOf(outcome, this.#best) : outcome;
    this.#adoptBounded();
    if (this.#decisions.open.length === 0 && !this.#decisions.hasLongCounterexample)
      this.#isFirstTurn = false;
  }

  /** The bounded search has explored the model only if no property is left for which its bound is too little. */
  #adoptBounded(): void {
    const [best, bounded] = [this.#best, this.#bounded];
    if (
      bounded === undefined ||
      (best?.covering === undefined && this.#openFor('covering').length > 0)
    )
      return;
    this.#best = best?.covering === undefined ? bounded : withDeadlocksOf(best, bounded);
    this.#bounded = undefined;
  }

  /** Finds out whether any search that keeps all copies can still finish. */
  #notePileUp(): void {
    const contenders = this.#runners.map(({ contender }) => contender);
    const isOrdered = this.#model.network.order !== 'unordered';
    const able = contenders.filter((one) => one.name === 'plain' || one.name === 'reduced');
    // The search without obsolete messages may be finite although the plain one is not.
    const areEndless =
      !this.#isFirstTurn &&
      able.length > 0 &&
      able.every((one) => (one as ExplicitContender).run.isEndless());
    this.#isEndless ||=
      areEndless ||
      (!isOrdered && contenders.some((one) => one.name === 'covering' && one.hasRepeats));
  }

  /** Dismisses the searches that would run out of memory as this one has, and no later. */
  #dismissLargerThan(exhausted: Standing): void {
    for (const runner of this.#runners) {
      if (isNoSmaller(standingOf(runner), exhausted)) this.#leave(runner.contender);
    }
    this.#waiting = this.#waiting.filter((other) => !isNoSmaller(other, exhausted));
  }

  /** How the check ends if it has all the verdicts that it needs. */
  get #endingByVerdicts(): SearchOutcome['ending'] | undefined {
    if (this.#options.keepGoing !== true && this.#decisions.hasFinalViolation) return 'stopped';
    return this.#best?.ending === 'complete' && this.#decisions.open.length === 0
      ? 'complete'
      : undefined;
  }

  /** Chooses the next search. Returns the ending of the check instead, if it is over. */
  #beginTurn(): SearchOutcome['ending'] | undefined {
    this.#adoptBounded();
    const ending = this.#endingByVerdicts;
    if (ending !== undefined) return ending;
    this.#updateRunners();
    // The covering search is likely to finish if it has most of the turns.
    const isCovering = this.#runners.some(
      ({ contender, share }) => contender.name === 'covering' && share >= 1,
    );
    if (this.#work >= this.#limit.work * (isCovering ? 2 : 1) || this.#runners.length === 0) {
      return this.#runners.length === 0 ? 'bytesMax' : this.#limit.ending;
    }
    const standings = this.#runners.map(standingOf);
    const race: TurnState = {
      work: this.#work / (this.#settings.scale ?? 1),
      statesMin: this.#statesMin,
      needsLiveness: this.#decisions.open.some((name) => isLiveness(this.#model.properties[name]!)),
      needsEveryState: this.#openFor('every state').length > 0,
      needsDeadlocks: this.#decisions.open.some((name) =>
        hasTrait(this.#model.properties[name], 'readsDeadlocks'),
      ),
      isEndless: this.#isEndless,
    };
    const trials = standings.map((one) => isOnTrial(one, standings, race, this.#settings.scale));
    const onTrial = this.#runners[trials.indexOf(true)];
    const shares = turnShares(standings, race);
    for (const [at, runner] of this.#runners.entries()) {
      runner.share = trials[at] === true ? 0 : shares[at]!;
    }
    this.#freeMemory();
    const claim = ({ credit, share }: Runner) => credit + share * this.#scaled(turnWork);
    const richest = this.#runners.reduce((one, other) => (claim(other) > claim(one) ? other : one));
    this.#give(onTrial !== undefined && this.#runners.includes(onTrial) ? onTrial : richest);
    return undefined;
  }

  /** Gives the turn to a search. */
  #give(runner: Runner): void {
    const { contender } = (this.#current = runner);
    if (contender.name === 'symbolic') {
      for (const { name, trace } of this.#decisions.shortestTraces)
        contender.run.adopt(name, trace);
    }
    this.#charged = { ...this.#charged, own: contender.work };
    this.#workBeforeTurn = this.#work;
  }

  /** Lets searches leave that can't decide anything, and others enter whose time has come. */
  #updateRunners(): void {
    const { open } = this.#decisions;
    const isOnlyLiveness =
      this.#best?.isExplored === true &&
      open.every((name) => isLiveness(this.#model.properties[name]!));
    this.#notePileUp();
    const isUseful = (name: SearchName) =>
      !(name === 'symbolic' && this.#isEndless) &&
      (name === 'walks' || !isOnlyLiveness || provesLiveness(name));
    for (const { contender } of this.#runners)
      if (!isUseful(contender.name)) this.#leave(contender);
    if (this.#isBoundDue) this.#enter('bounded');
    if (this.#exhaustive.length === 0) {
      for (const { name } of this.#waiting.splice(0)) if (isUseful(name)) this.#enter(name);
    }
    const isWalking = this.#runners.length > this.#exhaustive.length;
    const isLost = this.#exhaustive.length === 0;
    if (!isWalking && (isLost || this.#work >= this.#scaled(longRaceWork))) this.#enter('walks');
    if (this.explicit !== undefined || this.#waiting.length > 0) return;
    // Walks never end, and diagrams in little memory may take arbitrarily long.
    const work = isLost ? 1.1 * this.#work : 10 * Math.max(this.#work, longRaceWork);
    if (work < this.#limit.work) this.#limit = { work, ending: 'bytesMax' };
  }

  /** Whether only the piles of messages keep some properties undecided. Safety comes first, unless it takes long. */
  get #isBoundDue(): boolean {
    if (!this.#isEndless || this.#tried.has('bounded')) return false;
    if (whyNotCovering(this.#model, this.#options) !== undefined) return false;
    const isCovering = this.#runners.some(({ contender }) => contender.name === 'covering');
    const waits =
      isCovering && this.#openFor('covering').length > 0 && this.#work < this.#scaled(longRaceWork);
    return !waits && this.#openFor('every state').length > 0;
  }

  get #exhaustive(): readonly Runner[] {
    return this.#runners.filter(({ contender }) => contender.name !== 'walks');
  }

  /** Lets the least promising searches wait, until the others fit into the memory. */
  #freeMemory(kept?: Runner): void {
    const bytesMax = sharedBytesShare * (this.#options.bytesMax ?? Infinity);
    const byShare = this.#exhaustive.toSorted((one, other) => one.share - other.share);
    for (const { contender } of byShare.filter((runner) => runner !== (kept ?? byShare.at(-1)))) {
      if (this.#bytes <= bytesMax) return;
      this.#postpone(contender);
    }
  }

  #postpone(contender: Contender): void {
    this.#leave(contender);
    this.#waiting.push(standingOf({ contender, work: 0 }));
  }

  get #bytes(): number {
    return this.#runners.reduce(
      (sum, { contender }) => sum + (contender.name === 'walks' ? 0 : contender.progress().bytes),
      0,
    );
  }

  /** The explicit search that is ahead. Undefined if none is running. */
  get explicit(): ExplicitContender | undefined {
    const contenders = this.#runners.map(({ contender }) => contender);
    return bestOf(contenders.filter((contender) => contender instanceof ExplicitContender));
  }

  get explicitRun(): CheckRun | undefined {
    return this.explicit?.run;
  }

  /** The search that is closest to a result. */
  get #favorite(): ExplicitContender | SymbolicContender | undefined {
    const { contender } = this.#current;
    const isRunning = this.#runners.includes(this.#current);
    if (isRunning && contender instanceof ExplicitContender && contender.isFinishing)
      return contender;
    const symbolic = this.#runners.find((runner) => runner.contender.name === 'symbolic');
    if (symbolic === undefined) return this.explicit;
    // It may have found all states, and decided properties, before it gets a share.
    const isAhead = symbolic.share >= 1 || standingOf(symbolic).isExplored === true;
    return isAhead || this.explicit === undefined
      ? (symbolic.contender as SymbolicContender)
      : this.explicit;
  }

  /** The progress of the search that is closest to a result, with the memory of all. */
  progress(): CheckProgress {
    if (this.#isFirstTurn) return this.#favorite!.progress();
    const withCopies = this.#runners.find(
      ({ contender: { name }, share }) => (name === 'covering' || name === 'bounded') && share >= 1,
    );
    const favorite = (withCopies?.contender as CoveringContender | undefined) ?? this.#favorite;
    const walked = statesOf(this.#current.contender);
    const none = {
      distinct: 0,
      generated: walked,
      frontier: 0,
      depth: 0,
      bytes: 0,
      liveness: undefined,
    };
    return {
      ...(favorite?.progress() ?? none),
      bytes: this.#bytes,
      search: favorite?.name ?? 'walks',
    };
  }

  outcome(): SearchOutcome {
    // A check that ends early keeps the counterexamples of the bounds so far.
    const bounded = this.#runners.find(({ contender }) => contender.name === 'bounded')?.contender;
    if (bounded?.name === 'bounded') this.#finishWithCopies(bounded);
    const isRefuted = bounded !== undefined && this.#endingByVerdicts === 'stopped';
    const ending = isRefuted ? 'stopped' : (this.#ending ?? 'interrupted');
    const main = this.#mainOutcome(ending);
    if (this.#isFirstTurn && main.covering === undefined) return main;
    const reached = new Map(this.#left);
    for (const { contender } of this.#runners) {
      reached.set(contender.name, reportOf(contender));
    }
    const searches = (Object.keys(entries) as SearchName[])
      .map((name) => ({ name, states: 0, ...reached.get(name) }))
      .filter(({ states, refusal, unsuited }) => states > 0 || (refusal ?? unsuited) !== undefined);
    return this.#decisions.outcomeWith(main, ending, searches);
  }

  /** The outcome of the search that has come furthest. */
  #mainOutcome(ending: SearchOutcome['ending']): SearchOutcome {
    const best = this.#best;
    if (best?.ending === ending && (this.#isFirstTurn || ending !== 'bytesMax')) return best;
    const favorite = this.#favorite;
    if (best?.covering !== undefined && favorite?.isFinishing !== true) {
      const tables = this.explicit?.run.system.stateSlots;
      return { ...best, growth: tables === undefined ? [] : growthUntil(ending, tables) };
    }
    const hasAllStates =
      favorite?.name === 'symbolic' ? favorite.run.space !== undefined : favorite?.isFinishing;
    const unexplored = best?.isExplored === true ? undefined : this.explicit;
    const running =
      hasAllStates === true ? favorite : (unexplored ?? (best ? undefined : favorite));
    if (running === undefined) return best!;
    const outcome = running.outcome(ending);
    this.#decisions.addOutcome(outcome, running.name);
    return outcome;
  }
}

function statesOf(contender: Contender): number {
  return contender.name === 'walks' ? contender.steps : contender.progress().distinct;
}

function reportOf(contender: Contender): Pick<SearchReport, 'states' | 'unsuited'> {
  const unsuited = contender.name === 'covering' ? contender.unsuited : undefined;
  return { states: statesOf(contender), ...(unsuited !== undefined && { unsuited }) };
}

function standingOf({ contender, work }: Pick<Runner, 'contender' | 'work'>): Standing {
  return {
    name: contender.name,
    work,
    states: statesOf(contender),
    ...(contender instanceof ExplicitContender && { statesBefore: contender.statesBefore }),
    ...(contender.name === 'covering' && { hasRepeats: contender.hasRepeats }),
    ...(contender.name === 'symbolic' && { isExplored: contender.run.space !== undefined }),
  };
}

function endThreads(contender: Contender): void {
  if (contender instanceof ExplicitContender) contender.run.close();
}
