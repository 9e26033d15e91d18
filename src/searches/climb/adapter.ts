/**
 * The climb as a search that takes turns with the others. The climb takes short random runs from
 * the states in which a number, such as the length of a log, was highest so far.
 *
 * Proves: only what a trace shows, which is a violation or a witness. A number that keeps growing,
 * or a long run that never reaches a liveness goal, is evidence, not proof. If the climb finds
 * nothing, a violation may still lie beyond the bound.
 * Rests on: the replay of each trace through XState. The evidence rests on limits of work, which is
 * counted and not timed.
 */
import { Climb } from './climb.ts';
import type { ClimbFinding } from './checked-runs.ts';
import { finish, type Pausable } from '../../engine/explore/pausable.ts';
import { longRunSteps, SpecError, verifyTrace } from '../../engine/verdict/trace.ts';
import type { CheckProgress, PropertyResult } from '../../engine/verdict/verdict.ts';
import { budgetFor, listBudgets } from '../../protocol/budgets.ts';
import type { ConfirmedGrowth } from '../growth.ts';
import type { Model } from '../../protocol/model.ts';
import { showsWitness } from '../../protocol/property-scopes.ts';
import type { SearchOutcome } from '../outcome.ts';
import { shortenRounds } from '../walks/shorten.ts';
import type { Reached } from '../reached.ts';
import {
  noProgress,
  type EarlyTrace,
  type SlicedSearch,
  type SearchStatus,
} from '../sliced-search.ts';
import type { ModelFact } from '../model-facts.ts';
import { workOf } from '../work.ts';
import type { Ledger, LedgerEntry } from '../ledger-entry.ts';
import { isLiveness } from '../../protocol/property.ts';

/**
 * The questions that the climb, a search of random runs, asks the check while it runs. The answers
 * change as the other searches make progress.
 */
interface ClimbContext {
  /** The properties that are still undecided. */
  readonly open: () => readonly string[];
  /**
   * The results of liveness properties for which a bounded search ended while a run still waited
   * for the goal. The list only grows.
   */
  readonly waits: () => readonly PropertyResult[];
  /**
   * Whether this search should report its counterexamples now. The answer is no while, for example,
   * another search may soon find a shorter counterexample.
   */
  readonly isReporting: () => boolean;
  /**
   * Whether the check has already run for a long time. If so, this search also tries to raise
   * numbers that rise only once in hundreds of steps, such as a count of finished jobs.
   */
  readonly isLate: () => boolean;
  /**
   * Whether the check's verdicts hold only within a bound. If so, what this search has seen beyond
   * that bound, such as an apparent livelock, goes into the verdicts.
   */
  readonly isJudging: () => boolean;
}

/**
 * Runs the climb (random runs that try to raise numbers) in slices, and reports its counterexamples
 * and witnesses once they are shortened and replayed.
 */
export class ClimbSearch implements SlicedSearch {
  work = 0;
  isAtMilestone = false;
  isInSlice = false;
  readonly localSteps = 0;
  readonly #climb: Climb;
  readonly #rest: Pausable<never>;
  readonly #traces: EarlyTrace[] = [];
  readonly #context: ClimbContext;
  readonly #followed = new Set<PropertyResult>();
  #hadRisen = false;

  constructor(climb: Climb, reached: Reached, context: ClimbContext) {
    this.#climb = climb;
    this.#context = context;
    this.#rest = this.#follow(reached);
  }

  advance(): boolean {
    if (!this.isInSlice) this.#hadRisen = this.#climb.risen !== undefined;
    this.isInSlice = this.#rest.next().value === 'in slice';
    this.isAtMilestone = !this.#hadRisen && this.#climb.risen !== undefined;
    return true;
  }

  *#follow(reached: Reached): Pausable<never> {
    const climb = this.#climb;
    const { open, waits, isReporting, isLate } = this.#context;
    const { findings, system } = climb.runs;
    for (;;) {
      const { work } = climb;
      const fresh = [...new Set(waits())].filter((one) => !this.#followed.has(one));
      for (const one of fresh) this.#followed.add(one);
      climb.addSuspects(fresh);
      if (isLate()) climb.admitSlowGrowth();
      climb.advance(workOf.slice);
      this.work += Math.max(workOf.slice, climb.work - work);
      reached.addSteps(system.stateSlots);
      const due = dueFindings(climb);
      for (const finding of due.length > 0 && isReporting() ? due : []) {
        const { about: name, trace: traceOf } = finding;
        if (typeof name !== 'string') throw new SpecError(name, yield* traceOf());
        if (open().includes(name)) {
          const trace = yield* shortenRounds(yield* traceOf(), name, (steps) => {
            this.work += steps;
          });
          this.#traces.push({ name, trace, isShortest: false });
        }
        findings.splice(findings.indexOf(finding), 1);
      }
      yield;
    }
  }

  progress(): CheckProgress {
    const { stepCount, system } = this.#climb.runs;
    return { ...noProgress, generated: stepCount, bytes: system.bytes };
  }

  status(): SearchStatus {
    return {
      states: this.#climb.runs.stepCount,
      hasFinding: dueFindings(this.#climb).length > 0,
      hasVerdicts: true,
    };
  }

  facts(): readonly ModelFact[] {
    const climb = this.#climb;
    const { growth, risen } = climb;
    const facts: ModelFact[] = [
      {
        kind: 'trend',
        highest: climb.reach,
        isRising: climb.isRising,
        isFlat: climb.isFlat,
        isFinal: climb.isDone,
      },
      { kind: 'followed waits', count: this.#followed.size },
    ];
    if (growth !== undefined && !this.#mayEndAtBudget(growth))
      facts.push({ kind: 'growth', growth });
    if (risen !== undefined) facts.push({ kind: 'likely growth', growth: risen });
    return facts;
  }

  /**
   * Whether a growing value may yet stop at a budget: every stimulus and timer that raises the
   * value has a budget, and the value hasn't exceeded the highest of these budgets.
   */
  #mayEndAtBudget({ sources, most }: ConfirmedGrowth): boolean {
    const { budgets } = this.#climb.runs.system.stateSlots.model;
    const isAhead = (max: number) => max >= Math.abs(most);
    if (!listBudgets(budgets).some(({ max }) => isAhead(max))) return false;
    const limits = sources().map((one) => budgetFor(budgets, one));
    return limits.some(isAhead) && !limits.includes(Infinity);
  }

  newTraces(): readonly EarlyTrace[] {
    return this.#traces.splice(0);
  }

  /**
   * Returns undefined, because the climb proves nothing. If the check ends early, this method
   * queues the traces found so far for `newTraces` to return, without shortening them. After an
   * interrupt, it skips long traces, which are slow to build.
   */
  outcome(ending?: SearchOutcome['ending']): undefined {
    const open = ending === undefined || ending === 'stopped' ? [] : this.#context.open();
    for (const { about: name, end, trace: traceOf } of dueFindings(this.#climb)) {
      if (typeof name !== 'string' || !open.includes(name)) continue;
      if (ending === 'interrupted' && end.length > longRunSteps) continue;
      const trace = finish(traceOf());
      verifyTrace(trace);
      this.#traces.push({ name, trace, isShortest: false });
    }
    return undefined;
  }

  lastEntries(): Ledger {
    return this.#context.isJudging() ? entriesOfClimb(this.#climb) : [];
  }
}

/**
 * The findings to report now. Witnesses wait until the end, because another search may find shorter
 * ones.
 */
function dueFindings({ runs, isDone }: Climb): readonly ClimbFinding[] {
  const { properties } = runs.system.stateSlots.model;
  return runs.findings.filter(
    ({ about }) => isDone || typeof about !== 'string' || !showsWitness(properties[about]!.kind),
  );
}

/**
 * Creates the climb for a check with the user's `eventsMax`. This climb only continues the runs
 * that were still waiting for a liveness goal when they reached that bound. Returns undefined if
 * there are no such runs.
 */
export function climbForWaits(
  model: Model,
  eventsMax: number,
  properties: readonly PropertyResult[],
): Climb | undefined {
  const waiting = properties.filter(({ cutOff }) => cutOff?.suspects !== undefined);
  if (waiting.length === 0) return undefined;
  // Remove the model's time limit (the horizon). Time stops there, so a run couldn't go on long
  // enough to show a livelock.
  const { horizon, ...time } = model.time;
  const asked = Object.fromEntries(waiting.map(({ name }) => [name, model.properties[name]!]));
  return new Climb(
    {
      ...model,
      time,
      properties: asked,
      ...(horizon !== undefined && { clocks: {} }),
    },
    { only: 'livelocks', eventsMax },
  );
}

/**
 * The ledger entries of a climb: a suspicion for each apparent livelock, and the highest value that
 * any number reached.
 */
export function entriesOfClimb(climb: Climb): Ledger {
  const { properties } = climb.runs.system.stateSlots.model;
  const livelocks = Object.entries(properties).flatMap(([property, one]): LedgerEntry | [] => {
    const cutOff = isLiveness(one) ? climb.livelockOf(property) : undefined;
    if (cutOff === undefined) return [];
    const why = cutOff.livelock!.mayEnd
      ? "a long, fair run hasn't reached the goal yet, although it may be counting down to it"
      : "a long, fair run doesn't reach the goal, which looks like a livelock, unless it is an even longer job";
    return { kind: 'suspicion', property, by: 'climb', within: {}, notes: { why, cutOff } };
  });
  // The zone search may suspect a bug that needs a very high counter. The result mentions that
  // suspicion unless these random runs have raised a counter as high. If a run has left the
  // constraint or the user's bound, the model may never allow such a value. So report `Infinity` as
  // the highest value, which drops these suspicions.
  const reached = climb.reach.map((one) => Math.abs(one.most));
  const most = climb.runs.hasLeftBounds ? Infinity : Math.max(0, ...reached);
  return [...livelocks, { kind: 'fact', fact: { kind: 'climbed', most } }];
}
