/**
 * The search by rounds: explores one term, ballot or epoch after the other, and forgets each once
 * it has ended. See `docs/how-it-works/14-rounds.md`.
 *
 * Proves: that no run within the completed rounds, the constraint and the budgets violates an
 * invariant, a step invariant or a property of pairs. That covers any number of the faults that the
 * model allows, and any loss, duplication and order of messages.
 * Rests on: each step depending only on its local state and its message, and each property only on
 * what it reads. The search only adds behavior, so each counterexample is replayed.
 */
import { MergedForms } from '../../engine/system/forms/merged-forms.ts';
import { resultOf } from '../../engine/verdict/search-result.ts';
import type { CheckProgress, RoundsResult, Scope } from '../../engine/verdict/verdict.ts';
import { budgetsFrom, noteExceeded } from '../../protocol/budgets.ts';
import { canFail } from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import type { ModelFact } from '../model-facts.ts';
import type { AsyncCheckOptions } from '../options.ts';
import { knownStepsOf, once, type SearchOutcome } from '../outcome.ts';
import {
  askingOnly,
  type EarlyTrace,
  type SearchStatus,
  type SlicedSearch,
} from '../sliced-search.ts';
import { ownWorkOf, workOf, workOfTables } from '../work.ts';
import { RoundCoverage } from './round-coverage.ts';
import { RoundRun } from './round-run.ts';

/** The work of each operation. See `workOf` for the unit. */
const workPer = { expansion: 2, move: 0.3, evaluation: 2, watchedStep: 20, replayedStep: 10 };

const usualObstacle =
  'it only decides properties of pairs, and invariants and step invariants about local states';

/** The search by rounds, in slices. */
export class RoundsSearch implements SlicedSearch {
  work = 0;
  readonly #run: RoundRun;
  readonly #coverage: RoundCoverage;
  readonly #model: Model;
  readonly #options: AsyncCheckOptions;
  readonly #isEnough: () => boolean;
  readonly #told = new Set<string>();
  /** The number of completed rounds, and the work at the end of the last one. */
  #milestone = { count: 0, work: 0 };
  #hasEndedEarly = false;

  /** @param isEnough - Whether to end now, and offer the completed rounds as a bound. */
  constructor(model: Model, options: AsyncCheckOptions, isEnough: () => boolean) {
    this.#model = model;
    this.#options = options;
    this.#isEnough = isEnough;
    this.#run = new RoundRun(model, { roundsMax: options.roundsMax });
    this.#coverage = new RoundCoverage(this.#run);
  }

  get localSteps(): number {
    return this.#run.system.localSteps;
  }

  advance(): boolean {
    const run = this.#run;
    this.#hasEndedEarly = !run.isShortening && run.search?.alarms.size === 0 && this.#isEnough();
    if (this.#hasEndedEarly) return false;
    const hasMore = run.advance();
    const { expansions, moves } = run.effort;
    const counted =
      workOfTables(run.system) +
      expansions * workPer.expansion +
      moves * workPer.move +
      run.claims.evaluationCount * workPer.evaluation +
      run.steps.watchedCount * workPer.watchedStep +
      run.replayedCount * workPer.replayedStep;
    this.work = Math.max(counted, this.work + workOf.emptySlice);
    const { count } = run.completed;
    if (count > this.#milestone.count) this.#milestone = { count, work: ownWorkOf(this) };
    return hasMore && !this.#isFull;
  }

  get #isFull(): boolean {
    return !this.#run.isComplete && this.progress().bytes > (this.#options.bytesMax ?? Infinity);
  }

  status(): SearchStatus {
    const run = this.#run;
    const { open } = run.claims;
    const givenUp = Object.keys(this.#model.properties).filter((name) => !open.has(name));
    const isMissed = this.#options.roundsMax !== undefined && givenUp.length > 0;
    return {
      states: run.nodeCount,
      unsuited: isMissed ? (run.obstacle ?? usualObstacle) : undefined,
      ownWork: ownWorkOf(this),
      hasFinding: run.isShortening,
      limit: this.#isFull ? 'bytesMax' : undefined,
      givenUp,
      completed: run.completed.count > 0 && open.size > 0 ? this.#result() : undefined,
    };
  }

  facts(): readonly ModelFact[] {
    return [{ kind: 'completed rounds', ...this.#milestone }];
  }

  newTraces(): readonly EarlyTrace[] {
    const found = [...this.#run.traces].filter(([name]) => !this.#told.has(name));
    for (const [name] of found) this.#told.add(name);
    return found.map(([name, trace]) => ({ name, trace, isShortest: trace.steps.length === 0 }));
  }

  progress(): CheckProgress {
    const { search, system, nodeCount, effort } = this.#run;
    const ofRounds = search?.rounds.reduce((sum, { bytes }) => sum + bytes, search.sets.bytes) ?? 0;
    const round = search?.current.moves.round;
    return {
      distinct: nodeCount,
      generated: effort.moves,
      frontier: 0,
      depth: 0,
      bytes: system.bytes + ofRounds,
      liveness: undefined,
      round: Number.isFinite(round) ? round : undefined,
    };
  }

  /** The outcome for the properties without an alarm. Undefined unless the search has finished. */
  outcome(): SearchOutcome | undefined {
    const { system, claims, isComplete } = this.#run;
    if (!(isComplete || this.#hasEndedEarly) || claims.open.size === 0) return undefined;
    const scope = this.#scope();
    const cutCount = Object.keys(scope).length === 0 ? 0 : 1;
    const progress = () => this.progress();
    const result = resultOf({
      model: askingOnly(this.#model, [...claims.open]),
      system,
      forms: new MergedForms(system.stateSlots),
      form: undefined,
      search: { ending: 'complete', constrained: cutCount, stuck: 0, depthCut: false, progress },
      ending: 'complete',
      traceAbout: () => undefined,
      undecided: () => undefined,
    });
    const found = {
      ...result,
      model: this.#model,
      properties: result.properties.map((one) => ({ ...one, scope })),
      constrainedStates: this.#run.bounds!.constrainedCount + this.#run.bounds!.exceeded.size,
      rounds: this.#result(),
    };
    return {
      ...found,
      growth: [],
      knownSteps: knownStepsOf(found, system.stateSlots),
      measureCoverage: once(this.#coverage.measuring(found.properties)),
    };
  }

  #scope(): Scope {
    const { bounds, search, completed } = this.#run;
    const exceeded = [...bounds!.exceeded.values()];
    for (const budget of exceeded) noteExceeded(this.#model.budgets!, budget);
    const declared = search!.hasLaterRounds ? this.#options.roundsMax : undefined;
    const rounds = this.#hasEndedEarly ? completed.max : declared;
    return {
      ...(exceeded.length > 0 && { budgets: budgetsFrom(exceeded) }),
      ...(rounds !== undefined && { rounds }),
      ...(bounds!.hasConstrained && { constraint: true }),
    };
  }

  #result(): RoundsResult {
    const { fields, completed, claims } = this.#run;
    const model = this.#model;
    return {
      fields: Object.fromEntries([...fields].map(([role, path]) => [role, path.join('.')])),
      max: Math.max(completed.max, 0),
      proved: [...claims.open],
      hasAnyCrashes:
        model.faults.total !== 0 && model.processes.every((one) => canFail(model, 'crash', one)),
    };
  }
}
