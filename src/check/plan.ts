/**
 * The stages of every check: test the spec for mistakes, search, test what the search has seen for
 * more mistakes, derive the verdicts, and explain them. `faultline check`, the functions `check`
 * and `expectHolds`, the lab and the generated pages differ only in the limits and the `Abilities`
 * that they pass.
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
import { isCutShort, unknownCoverage } from '../searches/outcome.ts';
import { perform, wait, type Waiting } from './maybe-async.ts';
import type { AsyncCheckOptions } from '../searches/options.ts';
import type { CheckResult, CheckOutcome, Search } from './result.ts';

/**
 * The parts of a check that its caller supplies, because they differ between the command line, the
 * library and the lab.
 */
export interface Abilities {
  /**
   * The search to run, usually `searchAsChosen`. The lab passes one that loads fewer searches, and
   * `faultline check` one that shows their progress.
   */
  readonly search: Search;
  /**
   * Whether the search is spread over a cluster of operating-system processes, so that it can't
   * start again after an error.
   */
  readonly isShared?: boolean;
  /** Watches for changes to variables outside the charts during the search. That needs Node. */
  readonly variables?: VariableAudit | undefined;
  /**
   * Returns another model to check if the result shows that this model lacks something, such as an
   * example of what an actor returns. Undefined if the result stands.
   */
  readonly revise?: ((result: CheckResult) => Model | undefined) | undefined;
  /**
   * Called with the result before its traces and coverage are explained, which can take as long as
   * the search.
   */
  readonly onConcluded?: ((result: CheckResult) => unknown) | undefined;
}

/** The result of a check, and its explained form, which has everything that a report needs. */
export interface FinishedPlan {
  readonly result: CheckResult;
  readonly explained: ExplainedCheck;
}

/**
 * Runs a whole check.
 *
 * @param shown - What the caller will show. Only that much of the result is explained.
 * @returns A promise only if a function in `abilities` or `options.pause` has returned one.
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

/**
 * Runs a check like {@link runPlan}, but doesn't explain the result. Use it if the result may never
 * be shown.
 */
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
    // If a history is too hard for a `linearizable` monitor, repeat the search and skip such
    // histories. Don't do so with a checkpoint: a later check that resumes from it would take the
    // skipped histories for checked.
    if (options.checkpoint !== undefined || abilities.isShared === true) throw error;
    return yield* decide(skippingHardHistories(model, error), options, abilities);
  }
  const { outcome, variables } = searched;
  // If memory has run out, leave the coverage out of the result. To compute coverage later, the
  // result would have to keep all states, leaving no memory for the next check.
  const isFull =
    outcome.ending === 'bytesMax' && (options.bytesMax ?? options.isShortOfMemory) === undefined;
  const kept = isFull ? { ...outcome, measureCoverage: unknownCoverage } : outcome;
  const result = conclude(kept, auditOutcome(outcome, options, variables), options);
  if (needsRightClock(result) && (variables !== undefined || mayReadClock(outcome))) {
    const again = yield* searchForSavedClock(model, { ...options, isShortOfMemory }, abilities);
    // `again` is a second search, which watches for calls of the computer's real clock. If it was
    // cut short, a step that it hasn't reached may still make such a call, so the first search's
    // result can't be trusted.
    if (again !== undefined && isCutShort(again.ending) && again.ending !== outcome.ending)
      return conclude(again, auditOutcome(again, options), options);
  }
  const revised = abilities.revise?.(result);
  if (revised === undefined) return result;
  return yield* decide(revised, options, { ...abilities, variables: undefined });
}

/**
 * Whether a verdict could be wrong if the model's code reads the computer's clock, which ignores
 * the model's time. A violated invariant is real anyway.
 */
function needsRightClock({ verdict, offer, properties, model }: CheckResult): boolean {
  const isRefuted = properties.some(
    (one) =>
      one.verdict === 'violated' &&
      one.expected !== 'violated' &&
      hasTrait(model.properties[one.name], 'isAssertion'),
  );
  const isOpen = verdict === 'unknown' && offer === undefined;
  return !isOpen && !isRefuted && model.protocol.machine === undefined;
}

/**
 * Searches again if the code of a model can reach a reference to the real clock, such as
 * `const now = Date.now`, which the model's time doesn't control. That search throws if a step or a
 * property calls the reference. Returns undefined if there is no such reference.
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

/**
 * How many local states of each process are scanned for a timestamp that comes from the computer's
 * clock.
 */
const datedLocalsMax = 200;

/**
 * Whether a model is likely to read the computer's clock: it is timed, or a context holds a
 * timestamp from that clock. For other models, the check may skip scanning the code for references
 * like `const now = Date.now`, because that scan takes longer than a small check.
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
 * Runs a search or random walks, and compares the variables outside the charts before and after, to
 * find those that steps have changed.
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
