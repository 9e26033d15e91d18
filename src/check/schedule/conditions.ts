/**
 * What each phrase in the table of searches means. A condition reads only the user's options and
 * the facts that the searches have reported, so it is cheap, and doesn't care which search has
 * found out a fact.
 */
import { hasLeftConstraint } from '../../engine/system/time/horizon.ts';
import { isCoverable, whyMessagesHinder } from '../../engine/system/unbounded-messages.ts';
import { whyModelNotices } from '../../engine/verdict/obsolete-reduction.ts';
import { SpecError } from '../../engine/verdict/trace.ts';
import type { Model } from '../../protocol/model.ts';
import { isLiveness } from '../../protocol/property.ts';
import type { CompletedBudgets } from '../../searches/model-facts.ts';
import { whyNoRounds } from '../../searches/rounds/scope.ts';
import { isZoneProperty } from '../../searches/zones/scope.ts';
import { hasManyTicks } from '../ledger.ts';
import { missesMoments } from '../outcome-entries.ts';
import type { CheckState } from './check-state.ts';
import { decidesAllOpen, hasUnboundedCopies, workAtEnd, workToDepth } from './estimates.ts';
import {
  growthIn,
  hasManyRounds,
  hasProver,
  isCutByStates,
  isInfinite,
  mayChooseBound,
  needsBound,
} from './prospects.ts';
import { mayProve } from './scheduled-search.ts';
import { searchTable, workLimits, type Allowance, type RowId, type SearchRow } from './table.ts';
import type { Variant } from './variant.ts';

/** A bound of this many timeouts and stimuli, or steps, is wide: few bugs need longer runs. */
const wideBound = { events: 12, steps: 48 };

const conditions = {
  // The model and the options.
  'it is a single machine': ({ model }) => model.protocol.machine !== undefined,
  'there are several processes': ({ model }) => model.processes.length > 1,
  'a role is symmetric': ({ model }) => hasSymmetricProcesses(model),
  'processes send messages': ({ model, first }) =>
    model.processes.length > 1 || !first!.knows('no messages'),
  'untimed processes of your own send messages': ({ model, first }) =>
    whyNoRounds(model) === undefined && first!.work > 0 && !first!.knows('no messages'),
  'one message can block another': ({ model }) => whyMessagesHinder(model) !== undefined,
  'obsolete messages hold nothing up': ({ model }) => whyModelNotices(model) === undefined,
  'ignored messages are errors': ({ options }) => options.ignored === 'error',
  'you set `statesMax`': ({ options }) => options.statesMax !== undefined,
  'you set `roundsMax`': ({ options }) => options.roundsMax !== undefined,
  'the check is of a mutant or of one budget, or runs in the lab': ({
    check: { options, settings, starts },
  }) => (options.mutant ?? settings.hasChosenBudgets) !== undefined || starts?.zones === undefined,
  'only liveness within budgets is left': (variant) =>
    hasBudgetedLiveness(variant.model) && !variant.hasOpen((property) => !isLiveness(property)),
  'your bounds may cut off runs': ({ check }) => {
    if (check.model.time.horizon !== undefined) return check.doubtfulAtHorizon.length === 0;
    // With a clock, aging needs the durations that zones collect, even if zones can prove nothing.
    return !check.readsClock && check.oddDelay === undefined && mayCutOffRuns(check);
  },

  // Size and growth.
  'the plain search is slow': isSlow,
  'a prover is slow, a number rises or the code reads the clock': ({ check }) =>
    mayBeInfinite(check),
  'the states are infinite': isInfinite,
  'a counter keeps rising': ({ check }) =>
    check.fact('likely growth')?.growth.isOfMessages === false &&
    check.options.mutant === undefined &&
    mayAddProver(check),
  'data keeps growing': (variant) => mayChooseBound(variant) && !growthIn(variant)!.isOfMessages,
  'messages pile up': (variant) =>
    variant.first!.knows('unbounded messages') ||
    growthIn(variant)?.isOfMessages === true ||
    hasUnboundedCopies(variant),
  'messages that matter pile up': (variant) => isInfinite(variant) && hasUnboundedCopies(variant),
  'no message is obsolete': ({ searches }) =>
    searches.some((search) => search.knows('no obsolete messages')),
  'a finite model has exceeded `statesMax`': (variant) =>
    variant.limit === 'statesMax' && !hasUnboundedCopies(variant),

  // Time.
  'the code reads the clock': ({ check }) => check.readsClock,
  'a delay has many ticks': ({ check }) => {
    const { reached, primary } = check;
    const isCostly = reached.hasLongWait && (isSlow(primary) || isInfinite(primary));
    return mayAddProver(check) && (isCostly || reached.waitsLong);
  },
  'a delay fits no tick': ({ check }) => check.oddDelay !== undefined,
  'a result in ticks may miss runs between ticks or beyond your horizon': ({ check }) => {
    if (check.model.time.horizon !== undefined) return check.doubtfulAtHorizon.length > 0;
    if (check.oddDelay !== undefined) return true;
    const hasResult = check.primary.isOver || (check.isCoveredInBudgets && !hasProver(check.main));
    return hasResult && missesMomentsForZones(check.model);
  },
  'ticks have covered all runs': ({ check }) =>
    check.hasAllStates &&
    check.model.time.horizon === undefined &&
    !missesMomentsForZones(check.model),
  'a delay has far too many ticks': ({ check }) =>
    check.reached.waitsLong && !check.knows('no proof by zones'),
  'a search in ticks may finish': ({ check }) =>
    check.primary.timing === 'declared' &&
    !check.primary.isOver &&
    !check.knows('likely growth') &&
    check.settings.prefersZones !== true,
  'a search within your `roundsMax` may finish': ({ check: { options, primary } }) =>
    options.roundsMax !== undefined &&
    primary.running.some((search) => search.row.stores === 'rounds' && decidesAllOpen(search)),
  'all states in ticks are visited, and zones can prove nothing': ({ check }) =>
    check.hasAllStates && check.knows('no proof by zones'),
  'zones have decided the model with a lower budget': ({ check }) =>
    check.settings.prefersZones === true,
  'aging is slow or has given up': ({ check }) => {
    const aged = check.last('aging');
    if (aged === undefined || !hasProver(aged)) return true;
    return check.options.eventsMax === undefined && aged.work >= workLimits.attempt;
  },
  // Within the user's `eventsMax`, no run reaches the horizon. The search up to the horizon then
  // covers that bound exactly, whereas aging relies on samples.
  'all time is covered': ({ check }) =>
    check.options.eventsMax === undefined
      ? check.isDecidedByAging || (check.outlastsHorizon && check.isCoveredAtAllMoments)
      : check.last('aging')?.isViolated === true,
  'all provers have ended, and none has covered every millisecond': ({ check }) =>
    !check.variants.some(hasProver) && !check.isCoveredInBudgets && !check.isCoveredAtAllMoments,
  'a step has another result half a tick later': ({ check }) =>
    check.variants.some(({ tellsHalfTicks }) => tellsHalfTicks) &&
    check.gridsOf('finer grid')[0]?.isDecided !== true,

  // The results so far.
  'only deadlocks and liveness are left': (variant) => {
    // A complete proof of safety shows which local states a bound on copies leaves out.
    const isProving = variant.running.some(({ row }) => row.stores === 'any number of copies');
    const waits = isProving && variant.work < workLimits.offer && variant.hasOpen(isCoverable);
    return !waits && variant.hasOpen((property) => !isCoverable(property));
  },
  'something keeps growing, and no prover in ticks can finish': needsBound,
  'something keeps growing, and nothing proves the model without budgets': ({ check }) =>
    needsBudgets(check),
  'only a bound can be offered': ({ check }) =>
    restsOnChosenBound(check) ||
    (!check.variants.some(hasProver) && check.searches.some(({ outcome }) => outcome?.bound)),
  'budgets may be offered': ({ check }) => check.triesBudgets || check.isCoveredInBudgets,
  'budgets above 1 are complete': ({ check }) => widenedBudgets(check) !== undefined,
  'some transition is only taken beyond the budgets': ({ check }) =>
    widenedBudgets(check)?.reached().isSupersetOf(check.reached.transitions) === false,
  // In a timed model, each tick counts toward a bound on runs, so budgets cover far more.
  'a wide bound is complete': ({ check }) => {
    if (check.model.time.timeouts === 'timed' && check.isCoveredInBudgets) return true;
    if (check.coveredScopes !== undefined) return true;
    const { bound, outcome } = check.fact('completed bound') ?? {};
    const isWide = bound && bound.max >= wideBound[bound.counts === 'steps' ? 'steps' : 'events'];
    return isWide === true && outcome!.properties.every(({ verdict }) => verdict !== 'unknown');
  },
  'a shorter trace is near': isShorterTraceNear,
  'the trace has many ticks': ({ check: { violations, model, error } }) =>
    error === undefined &&
    violations.length > 0 &&
    violations.every(
      ({ property, trace, by }) =>
        by !== 'zones' && isZoneProperty(model.properties[property]!) && hasManyTicks(trace!),
    ),
} satisfies Record<string, (variant: Variant) => boolean>;

/** A phrase that the table of searches may use. */
export type SearchCondition = keyof typeof conditions;

/** A row of the table of searches. Its type makes the compiler reject an undefined phrase. */
export function rowOf(id: RowId): SearchRow<SearchCondition> {
  return searchTable[id];
}

/** Whether a condition holds for a variant. Of a list of conditions, one must hold. */
export function holds(
  condition: SearchCondition | readonly SearchCondition[],
  variant: Variant,
): boolean {
  return [condition].flat().some((one) => conditions[one](variant));
}

/** The work that an allowance gives a search on a variant now. */
export function workIn(
  { cases = [], usually }: Allowance<SearchCondition>,
  variant: Variant,
): number {
  return workLimits[cases.find(([condition]) => holds(condition, variant))?.[1] ?? usually];
}

/**
 * Whether the plain search has had its first look at the model, and isn't expected to end soon. A
 * limit that ends it during that look leaves no room for the tables of other searches, either.
 */
export function isSlow(variant: Variant): boolean {
  const { first, isPrimary, allowsHelpers, work } = variant;
  if (first === undefined || !isPrimary || !allowsHelpers || work < workLimits.look) return false;
  return first.state !== 'running' || isInfinite(variant) || workAtEnd(first) >= workLimits.attempt;
}

/** Whether random runs beside the provers should find out if something keeps growing. */
function mayBeInfinite(check: CheckState): boolean {
  const { primary, options, model } = check;
  if (check.work() < workLimits.turn || !check.variants.some(hasProver)) return false;
  if (check.readsClock) return options.eventsMax === undefined;
  if (isSlow(primary) || isInfinite(primary)) return true;
  // A constraint usually stops a rising value.
  const isRising = check.knows('possible growth') && model.protocol.constraint === undefined;
  return isRising && primary.allowsHelpers && workAtEnd(primary.first!) > workLimits.look;
}

/** Whether the options allow a further prover, and the searches in ticks have no proof for it. */
function mayAddProver({ primary, hasAllStates, unproved, model }: CheckState): boolean {
  const hasOpen = unproved.some((name) => isZoneProperty(model.properties[name]!));
  return primary.allowsHelpers && !hasAllStates && hasOpen;
}

/**
 * Whether a user's bound may cut off runs. Zones would look beyond that bound, so they prove
 * nothing until the searches in ticks have ended without meeting it.
 */
export function mayCutOffRuns(check: CheckState): boolean {
  const { model, options, settings, primary } = check;
  const limitsLength = (options.eventsMax ?? options.depthMax) !== undefined;
  if (settings.prefersZones === true || !(model.protocol.constraint ?? limitsLength)) return false;
  const { searches, outcomes, hasUncutRuns } = check.last('aging') ?? primary;
  if (searches.some(mayProve) || outcomes.some((one) => one.constrainedStates > 0)) return true;
  if (outcomes.length === 0 && hasLeftConstraint(primary.model)) return true;
  return limitsLength && !hasUncutRuns;
}

/** Whether no proof is expected, so that the best result is budgets to offer to the user. */
function needsBudgets(check: CheckState): boolean {
  const { primary, main, options } = check;
  const variants = [primary, main];
  // A mutant has the budgets of its original. And `statesMax` asks for `unknown`, not for a smaller
  // model.
  if (options.mutant !== undefined || variants.some(isCutByStates)) return false;
  if (check.hasAllRuns || check.isDecidedByAging) return false;
  // Budgets that allow so many rounds would be far too costly.
  if (primary.isOver && hasManyRounds(primary)) return false;
  // A result for a limited number of copies covers any number of retries, which budgets don't.
  if (primary.timing === 'declared' && primary.isDecided) return false;
  if (variants.some(needsBound)) return true;
  if (!check.knows('growing list') || !primary.allowsHelpers) return false;
  return check.oddDelay !== undefined || !(variants.some(hasProver) || primary.isDecided);
}

/** Whether the best result to expect ends at budgets, a bound or a horizon that the check chose. */
export function restsOnChosenBound(check: CheckState): boolean {
  const { eventsMax, depthMax, mutant } = check.options;
  if ((eventsMax ?? depthMax ?? mutant ?? check.settings.hasChosenBudgets) !== undefined)
    return false;
  if (check.isCoveredInBudgets || check.primary.hasChosenRounds) return true;
  const aged = check.last('aging');
  const variant = aged ?? check.primary;
  if (variant.isDecided) return false;
  const lacksAllTime = check.readsClock && (aged === undefined || !hasProver(aged));
  return (
    lacksAllTime || check.searches.some(({ outcome }) => outcome?.bound) || needsBound(variant)
  );
}

/**
 * Whether the first search of a variant can soon reach an error or a violation that another search
 * has found, perhaps by a longer trace.
 */
function isShorterTraceNear({ check, first }: Variant): boolean {
  const { error, violations, reached, model, options } = check;
  if (first === undefined) return false;
  const isNear = (stepCount: number) =>
    first.work < workLimits.look || workToDepth(first, stepCount + 1) < workLimits.shorten;
  if (error !== undefined) return isNear(error instanceof SpecError ? error.trace.steps.length : 0);
  const shortest = violations.flatMap(({ property, isShortest }) => (isShortest ? property : []));
  if (violations.every(({ property }) => shortest.includes(property))) return false;
  // A trace of zones skips a delay in one step, so its length says nothing about its depth in ticks.
  if (violations.some(({ by }) => by === 'zones'))
    return !reached.hasRealDurations && first.work < workLimits.brief;
  // A breadth-first search only stops at the depth of a violation if that is one of safety.
  const stepCounts = violations.map(({ property, trace }) =>
    options.keepGoing === true || isLiveness(model.properties[property]!)
      ? Infinity
      : trace!.steps.length,
  );
  return isNear(Math.min(...stepCounts));
}

/** The budgets that decide all properties, if they are above 1. Many bugs need two jobs. */
function widenedBudgets(check: CheckState): CompletedBudgets | undefined {
  const completed = check.fact('completed budgets');
  return completed?.coversAll === true && completed.max > 1 ? completed : undefined;
}

function missesMomentsForZones(model: Model): boolean {
  return missesMoments(model, Object.values(model.properties).filter(isZoneProperty));
}

function hasSymmetricProcesses({ protocol, parameters, processes }: Model): boolean {
  const roles = protocol.rolesFor(parameters);
  return processes.some(({ role, index }) => index > 0 && roles[role]!.symmetric);
}

/**
 * Whether a model has both budgets and a liveness property. The symbolic search can't decide such a
 * property, because it misses the cycles that pass through a step with a budget.
 */
export function hasBudgetedLiveness({ budgets, properties }: Model): boolean {
  return budgets !== undefined && Object.values(properties).some(isLiveness);
}
