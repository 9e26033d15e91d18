/**
 * The plan of every check: audit, search, audit, conclude, explain. The command, `check`, `expectHolds`, the lab and
 * the pages differ only in the limits and the abilities that they pass.
 */
import type { VariableAudit, VariableFindings } from '../engine/audit/variable-audit.ts';
import { savedClocksOf, watchSavedClocks } from '../engine/functions/saved-clock.ts';
import type { ProcessTable } from '../engine/system/process-table.ts';
import { isRealDate, latestTimeIn } from '../protocol/clock-time.ts';
import { hasTrait } from '../protocol/property-scopes.ts';
import type { Model } from '../protocol/model.ts';
import { auditOutcome } from './audit-outcome.ts';
import { conclude } from './conclude.ts';
import { explainCheck, type ExplainedCheck, type Shown } from './explain.ts';
import { skippingHardHistories } from './hard-histories.ts';
import { heapTest } from './memory.ts';
import { unknownCoverage } from '../searches/outcome.ts';
import { perform, wait, type Waiting } from './maybe-async.ts';
import type { AsyncCheckOptions } from '../searches/options.ts';
import { withBoundOfBudgets, type CheckResult, type CheckOutcome, type Search } from './result.ts';

/** The parts of a check that its caller supplies, because they differ between the command, the API and the lab. */
export interface Abilities {
  /**
   * The search to run, usually `chooseSearch(options)`. The lab loads fewer searches, and the command shows their
   * progress.
   */
  readonly search: Search;
  /** Whether other processes take part in the search, so that it can't start again after an error. */
  readonly isShared?: boolean;
  /** Watches for changes to variables outside the charts during the search. That needs Node. */
  readonly variables?: VariableAudit | undefined;
  /**
   * Returns another model to check if the result shows that this model lacks something. Undefined if the result stands.
   */
  readonly revise?: ((result: CheckResult) => Model | undefined) | undefined;
  /** Called with the result before its traces and coverage are explained, which can take as long as the search. */
  readonly onConcluded?: ((result: CheckResult) => unknown) | undefined;
}

/** A result, and the same result with everything that a report needs. */
export interface FinishedPlan {
  readonly result: CheckResult;
  readonly explained: ExplainedCheck;
}

/**
 * Runs a whole check.
 *
 * @param shown - What the caller will show. The plan explains no more than that.
 * @returns A promise only if an ability or `options.pause` has returned one.
 * @throws SpecError for an error in a chart or a property.
 */
export function runPlan(
  model: Model,
  options: AsyncCheckOptions,
  abilities: Abilities,
  shown: Shown,
): FinishedPlan | Promise<FinishedPlan> {
  function* stages(): Waiting<FinishedPlan> {
    const result = yield* decide(model, options, abilities);
    yield* wait(abilities.onConcluded?.(result));
    return { result, explained: explainCheck(result, shown) };
  }
  return perform(stages());
}

/** Runs a check like {@link runPlan}, but doesn't explain the result. For a caller that may never show it. */
export function runCheck(
  model: Model,
  options: AsyncCheckOptions,
  abilities: Abilities,
): CheckResult | Promise<CheckResult> {
  return perform(decide(model, options, abilities));
}

function* decide(
  model: Model,
  options: AsyncCheckOptions,
  abilities: Abilities,
): Waiting<CheckResult> {
  const { isShortOfMemory = heapTest() } = options;
  const search = () => abilities.search(model, { ...options, isShortOfMemory });
  let searched;
  try {
    searched = yield* watchingVariables(model, abilities, search);
  } catch (error) {
    // No second search with a checkpoint: a later check that resumes it would trust the hard histories that were
    // skipped.
    if (options.checkpoint !== undefined || abilities.isShared === true) throw error;
    return yield* decide(skippingHardHistories(model, error), options, abilities);
  }
  const { outcome, variables } = searched;
  // A result keeps the whole search in memory for its coverage. If memory is full, that leaves none for the next check.
  const isFull =
    outcome.ending === 'bytesMax' && (options.bytesMax ?? options.isShortOfMemory) === undefined;
  const kept = isFull ? { ...outcome, measureCoverage: unknownCoverage } : outcome;
  const result = conclude(kept, auditOutcome(outcome, options, variables), options);
  if (needsRightClock(result) && (variables !== undefined || mayReadClock(outcome))) {
    const again = yield* searchForSavedClock(model, { ...options, isShortOfMemory }, abilities);
    // The repeated search was interrupted, so the steps that it hasn't reached may still call a saved clock.
    if (again?.ending === 'interrupted')
      return conclude(again, auditOutcome(again, options), options);
  }
  const revised = abilities.revise?.(result);
  if (revised === undefined) return withBoundOfBudgets(result);
  return yield* decide(revised, options, { ...abilities, variables: undefined });
}

/**
 * Whether a verdict could be wrong because the code reads a clock that stands still. A violated invariant is real
 * anyway.
 */
function needsRightClock({ verdict, properties, model }: CheckResult): boolean {
  const isRefuted = properties.some(
    (one) =>
      one.verdict === 'violated' &&
      one.expected !== 'violated' &&
      hasTrait(model.properties[one.name], 'isAssertion'),
  );
  return verdict !== 'unknown' && !isRefuted && model.protocol.machine === undefined;
}

/**
 * Searches again if the code of a model can reach a saved clock, such as `const now = Date.now`, which the model's time
 * doesn't control. A call of that clock then throws. Returns undefined if there is no such clock.
 */
function* searchForSavedClock(
  model: Model,
  options: AsyncCheckOptions,
  { search }: Abilities,
): Waiting<CheckOutcome | undefined> {
  const clocks = savedClocksOf(model);
  if (clocks.length === 0) return undefined;
  const { checkpoint, restore, workers, ...alone } = options;
  const end = watchSavedClocks(clocks);
  try {
    return yield* wait(search(model, alone));
  } finally {
    end();
  }
}

/** The number of local states of each process that are scanned for a real date. */
const datedLocalsMax = 200;

/**
 * Whether a model is timed, or has stored a real date. Other models skip the look for a saved clock, which takes longer
 * than a small check.
 */
function mayReadClock({ model, knownSteps }: CheckOutcome): boolean {
  const hasRealDate = (table: ProcessTable) =>
    Array.from({ length: Math.min(table.localCount, datedLocalsMax) }).some((_, local) =>
      latestTimeIn(table.local(local).state.snapshot.context, isRealDate),
    );
  const tables = knownSteps.flatMap((known) => known.tables.processes);
  return model.time.timeouts === 'timed' || tables.some(hasRealDate);
}

/**
 * Runs a search or random walks, and compares the variables outside the charts before and after, to find those that
 * steps have changed.
 */
export function* watchingVariables<
  Found extends Pick<CheckOutcome, 'model' | 'distinctStates' | 'ending' | 'knownSteps'>,
>(
  model: Model,
  abilities: Pick<Abilities, 'variables'>,
  search: () => Found | Promise<Found>,
): Waiting<{ readonly outcome: Found; readonly variables: VariableFindings | undefined }> {
  const watch = abilities.variables?.begin(model);
  try {
    const outcome = yield* wait(search());
    const stateSlots = outcome.knownSteps[0]?.tables;
    return { outcome, variables: yield* wait(watch?.end({ ...outcome, stateSlots })) };
  } finally {
    watch?.close();
  }
}
