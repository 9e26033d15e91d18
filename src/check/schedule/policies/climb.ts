/**
 * The policy of the climb, which raises numbers and lengths in random runs. It tells the other policies whether the
 * model keeps growing, and finds bugs behind high thresholds. No limit that Faultline has chosen passes before the climb
 * has ended. See ADR 33.
 */
import type { PropertyResult } from '../../../engine/verdict/verdict.ts';
import { hasClocks } from '../../../protocol/model.ts';
import { ClimbSearch, climbForWaits } from '../../../searches/climb/adapter.ts';
import { Climb } from '../../../searches/climb/climb.ts';
import type { CheckLedger } from '../check-ledger.ts';
import { furtherVariant } from '../create-variants.ts';
import { levelsOf, workAtEnd } from '../estimates.ts';
import { mayHaveCeiling, needsBound } from '../infinite-models.ts';
import { needsHelp, wantsAnyCounterexample } from '../needs-help.ts';
import {
  isAwaitedProver,
  mayProve,
  shares,
  type ScheduledSearch,
  type SearchPolicy,
} from '../search-policy.ts';
import type { Variant } from '../variant.ts';
import { workLimits } from '../work-limits.ts';

/** The weights of a climb that the check doesn't wait for: while a value rises fast, and once nothing seems to grow. */
const weights = { rising: 4, idle: 0.0025 };
/** A model is narrow if the levels of its first search have fewer states than this on average. Its runs are then cheap. */
const narrowLevelStates = 100;

/** The climb runs beside the provers, with a share that depends on the signs of growth. */
export const climbPolicy: SearchPolicy = {
  name: 'climb',
  proves: 'nothing',
  decides: () => true,
  dueOn: (ledger, earlier) => {
    const { model, readsClock } = ledger;
    const last = earlier.at(-1)?.variant;
    // The climb only starts again if the code has read the clock since.
    if (last !== undefined && (hasClocks(last.model) || !readsClock)) return [];
    if (isNeedless(ledger) || !isDue(ledger)) return [];
    const withoutHorizon = readsClock ? { ...model, clocks: {} } : model;
    return [furtherVariant(ledger, 'endless', withoutHorizon, last)];
  },
  start: (variant) => {
    const { ledger, options } = variant;
    const climb = climbOf(variant);
    if (climb === undefined) return 'the bound has cut off no wait';
    return new ClimbSearch(climb, ledger.reached, {
      open: () => ledger.unproved,
      waits: () => cutOffWaitsIn(ledger),
      isReporting: () => wantsFindings(ledger),
      isLate: () => ledger.work() > workLimits.long,
      isJudging: () => hasChosenLimit(ledger) || options.eventsMax !== undefined,
    });
  },
  share: (search) => {
    const { ledger } = search.variant;
    if (isNeedless(ledger)) return shares.full;
    // The climb has a counterexample to shorten and hand over.
    if (search.status.hasFinding === true && wantsFindings(ledger)) return shares.full;
    // The result rests on a limit, and can't pass before the climb has looked beyond it.
    const hasLimit = hasChosenLimit(ledger) || ledger.options.eventsMax !== undefined;
    if (hasLimit && hasWorkLeft(search)) return shares.full;
    return { weight: weightInBackground(search), isAwaited: false };
  },
  // After a proof by zones, the plain search still needs to know whether it can finish for its counts.
  ends: ({ variant: { ledger } }) =>
    isNeedless(ledger) && !(ledger.knows('all runs covered') && mayHaveCeiling(ledger)),
};

function isDue(ledger: CheckLedger): boolean {
  const { readsClock, primary, options, searches } = ledger;
  const { start, urgentStart } = workLimits.climb;
  const isProving = searches.some(mayProve);
  const mayRunBeside = readsClock ? options.eventsMax === undefined : primary.allowsHelpers;
  // The user's bound may have cut off runs that were still waiting for a liveness goal. Once no prover is left, the
  // climb continues those runs to look for a livelock.
  if (!mayRunBeside) return !isProving && searches.some(({ outcome }) => outcome?.bound);
  // The result can't pass without the climb.
  if (hasChosenLimit(ledger)) return true;
  const mayBeInfinite = readsClock || ledger.knows('possible growth') || needsHelp(primary);
  const startWork = readsClock || isUrgent(ledger) ? urgentStart : start;
  return isProving && mayBeInfinite && ledger.work() >= startWork;
}

/** The climb for a variant. Undefined if the user has set a bound, and that bound has cut off no run that waits for a liveness goal. */
function climbOf({ model, options, ledger }: Variant): Climb | undefined {
  const { eventsMax, mutant, depthMax } = options;
  if (eventsMax !== undefined) return climbForWaits(model, eventsMax, cutOffWaitsIn(ledger));
  const first = ledger.searches[0]!;
  const isOnlyForGrowth = (mutant ?? depthMax ?? ledger.settings.hasChosenBudgets) !== undefined;
  return new Climb(model, {
    only: isOnlyForGrowth ? 'growth' : undefined,
    isNarrow: !hasClocks(model) && first.status.states < narrowLevelStates * levelsOf(first).length,
  });
}

/** Whether the climb has yet to finish its random runs, or to continue a run that a bound has cut off before its liveness goal. */
function hasWorkLeft(search: ScheduledSearch): boolean {
  const { ledger } = search.variant;
  const trend = search.fact('trend');
  const isDone = trend?.isFinal === true || (trend?.isFlat === true && !ledger.knows('growth'));
  const followedCount = search.fact('followed waits')?.count ?? 0;
  return !isDone || followedCount < cutOffWaitsIn(ledger).length;
}

/** The weight of a climb that no verdict waits for. In a finite model, all its work is wasted. */
function weightInBackground(search: ScheduledSearch): number {
  const { ledger } = search.variant;
  const trend = search.fact('trend');
  // The climb will soon know whether the model is infinite, which would end the other searches.
  if (trend?.isRising === true)
    return search.knows('likely growth') ? shares.full.weight : weights.rising;
  // Nothing suggests that the climb will find more.
  if (trend?.isFinal === true || (trend?.isFlat === true && !ledger.knows('possible growth')))
    return weights.idle;
  // Other searches wait for a first answer.
  if (search.work < workLimits.climb.firstLook && isUrgent(ledger)) return shares.full.weight;
  return shares.background.weight;
}

/** Whether the verdicts are final, and no search waits to hear whether the model keeps growing. */
function isNeedless(ledger: CheckLedger): boolean {
  return ledger.isFinal && !waitsForCounts(ledger);
}

/** Whether a refuted check only waits for the counts of the plain search, and the climb has yet to tell whether that search can end. */
function waitsForCounts(ledger: CheckLedger): boolean {
  const { first, wantsPlainResult, timing } = ledger.primary;
  if (!ledger.isFinal || ledger.violations.length === 0 || ledger.knows('growth')) return false;
  const isAwaited = first?.state === 'running' && first.share?.isAwaited === true;
  return isAwaited && wantsPlainResult && timing === 'declared';
}

/**
 * Whether the climb should start early, because zones wait for its answer: a value has begun to rise, no constraint
 * limits it, and the model reads the clock or the caller needs no counts.
 */
function isUrgent(ledger: CheckLedger): boolean {
  const { wantsPlainResult, first } = ledger.primary;
  if (!ledger.knows('possible growth') || ledger.model.protocol.constraint) return false;
  return ledger.readsClock || (!wantsPlainResult && workAtEnd(first!) > workLimits.climb.start);
}

/** Whether the climb should hand over its counterexamples now. It holds them back while a prover may soon find a shorter one. */
function wantsFindings(ledger: CheckLedger): boolean {
  // A counterexample of the climb may lie beyond the user's depth.
  if (ledger.options.depthMax !== undefined) return false;
  if (waitsForCounts(ledger)) return false;
  const isProving = ledger.searches.some(isAwaitedProver);
  return !isProving || wantsAnyCounterexample(ledger) || hasChosenLimit(ledger);
}

/** Whether the best result to expect ends at budgets, a bound on runs or a horizon that Faultline has chosen. */
function hasChosenLimit(ledger: CheckLedger): boolean {
  const { eventsMax, depthMax, mutant } = ledger.options;
  const aged = ledger.last('aging');
  // The limit is the user's, or that of an outer check.
  if ((eventsMax ?? depthMax ?? mutant ?? ledger.settings.hasChosenBudgets) !== undefined)
    return false;
  if (ledger.passesInBudgets) return true;
  const variant = aged ?? ledger.primary;
  if (variant.isDecided) return false;
  const hasAgingFailed = aged?.first !== undefined && aged.running.length === 0;
  const hasBound = ledger.searches.some(({ outcome }) => outcome?.bound);
  return hasAgingFailed || hasBound || needsBound(variant);
}

/** The results of the properties for which a bound has cut off runs that still wait for the goal. */
function cutOffWaitsIn({ searches }: CheckLedger): readonly PropertyResult[] {
  return searches
    .flatMap(({ outcome }) => outcome?.properties ?? [])
    .filter(({ cutOff }) => cutOff?.suspects !== undefined);
}
