/**
 * The policy of the climb, which raises numbers and lengths in random runs. It tells the other
 * policies whether the model keeps growing, and finds bugs behind high thresholds. If Faultline has
 * chosen budgets, a bound or a horizon, the check doesn't end until the climb has looked beyond
 * them. See ADR 33.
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

/**
 * The weight of the climb's share of the work while the check doesn't wait for the climb: `rising`
 * while a value rises fast, and `idle` once nothing seems to grow.
 */
const weights = { rising: 4, idle: 0.0025 };
/**
 * A model counts as narrow if its first search has found fewer states per depth than this, on
 * average. The climb's runs are cheap in such a model.
 */
const narrowLevelStates = 100;

/**
 * The climb (random runs that try to raise numbers) runs beside the searches that can give a proof.
 * The more signs of growth it finds, the larger its share of the work.
 */
export const climbPolicy: SearchPolicy = {
  name: 'climb',
  proves: 'nothing',
  decides: () => true,
  dueOn: (ledger, earlier) => {
    const { model, readsClock } = ledger;
    const last = earlier.at(-1)?.variant;
    // The climb only starts a second time if the code has turned out to read the clock since the
    // first climb started. This rule changes the schedule of
    // `check specs/examples/growing/jobs.ts`.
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
    // After the verdicts are final, the climb only runs to tell the plain search whether a rising
    // value has a maximum. It gets a full share, because the plain search waits for that answer.
    // This rule changes the schedule of
    // `check model-tests/designs/thresholds/lock-escalation.js --fixed`.
    if (isNeedless(ledger)) return shares.full;
    // If the climb has a counterexample that the check wants, it gets a full share to shorten it
    // and hand it over. This rule changes the schedule of
    // `check model-tests/designs/thresholds/order-saga.js`.
    if (search.status.hasFinding === true && wantsFindings(ledger)) return shares.full;
    // If the verdicts hold only within budgets, a bound on runs or a time limit, the check waits
    // until random runs (the climb) have looked for bugs beyond that limit.
    const hasLimit = hasChosenLimit(ledger) || ledger.options.eventsMax !== undefined;
    // This rule changes the schedule of `check model-tests/designs/growing/election.ts`.
    if (hasLimit && hasWorkLeft(search)) return shares.full;
    return { weight: weightInBackground(search), isAwaited: false };
  },
  // The climb ends once the verdicts are final. But after a proof by zones, it goes on while a
  // rising value may have a maximum: the plain search needs to know whether it can finish counting
  // the states.
  ends: ({ variant: { ledger } }) =>
    isNeedless(ledger) && !(ledger.knows('all runs covered') && mayHaveCeiling(ledger)),
};

function isDue(ledger: CheckLedger): boolean {
  const { readsClock, primary, options, searches } = ledger;
  const { start, urgentStart } = workLimits.climb;
  const isProving = searches.some(mayProve);
  const mayRunBeside = readsClock ? options.eventsMax === undefined : primary.allowsHelpers;
  // The user's bound may have cut off runs that were still waiting for a liveness goal. Once no
  // prover is left, the climb continues those runs to look for a livelock. This rule changes the
  // schedule in `model-tests/searches/bounds/designs.long.test.ts`.
  if (!mayRunBeside) return !isProving && searches.some(({ outcome }) => outcome?.bound);
  // If the result will rest on a limit that Faultline has chosen, the climb starts at once: the
  // check can't end without it. This rule changes the schedule in
  // `model-tests/searches/zones/combined.long.test.ts`.
  if (hasChosenLimit(ledger)) return true;
  const mayBeInfinite = readsClock || ledger.knows('possible growth') || needsHelp(primary);
  const startWork = readsClock || isUrgent(ledger) ? urgentStart : start;
  return isProving && mayBeInfinite && ledger.work() >= startWork;
}

/**
 * Creates the climb, the search that raises numbers in random runs. If the user has set a bound,
 * the climb only continues the runs that the bound has cut off before a liveness goal, and is
 * undefined if there are none.
 */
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

/**
 * Whether the climb has yet to finish its random runs, or to continue a run that a bound has cut
 * off before its liveness goal.
 */
function hasWorkLeft(search: ScheduledSearch): boolean {
  const { ledger } = search.variant;
  const trend = search.fact('trend');
  const isDone = trend?.isFinal === true || (trend?.isFlat === true && !ledger.knows('growth'));
  const followedCount = search.fact('followed waits')?.count ?? 0;
  return !isDone || followedCount < cutOffWaitsIn(ledger).length;
}

/**
 * The weight of the climb's share while no verdict waits for it. It is usually low, because in a
 * finite model all the climb's work is wasted.
 */
function weightInBackground(search: ScheduledSearch): number {
  const { ledger } = search.variant;
  const trend = search.fact('trend');
  // While a value is high and rising, the climb gets much of the work: it will soon know whether
  // the model is infinite, which would end the other searches. This rule changes the schedule of
  // `check model-tests/designs/growing/election.ts`.
  if (trend?.isRising === true)
    return search.knows('likely growth') ? shares.full.weight : weights.rising;
  // If the climb has done its planned runs, or no value rises, it gets almost no work.
  if (trend?.isFinal === true || (trend?.isFlat === true && !ledger.knows('possible growth')))
    return weights.idle;
  // If other searches need to know whether the model is infinite, the climb, whose random runs find
  // that out, gets a full share of the work for its first runs. This rule changes the schedule of
  // `check model-tests/designs/growing/election.ts`.
  if (search.work < workLimits.climb.firstLook && isUrgent(ledger)) return shares.full.weight;
  return shares.background.weight;
}

/** Whether the verdicts are final, and no search waits to hear whether the model keeps growing. */
function isNeedless(ledger: CheckLedger): boolean {
  return ledger.isFinal && !waitsForCounts(ledger);
}

/**
 * Whether a check that has found a violation only waits for the plain search to count its states,
 * and the climb has yet to tell whether that search can end.
 */
function waitsForCounts(ledger: CheckLedger): boolean {
  const { first, wantsPlainResult, timing } = ledger.primary;
  if (!ledger.isFinal || ledger.violations.length === 0 || ledger.knows('growth')) return false;
  const isAwaited = first?.state === 'running' && first.share?.isAwaited === true;
  return isAwaited && wantsPlainResult && timing === 'declared';
}

/**
 * Whether the climb should start early, because the zone search waits to hear whether a value keeps
 * growing. That is so if a value has begun to rise, the protocol has no constraint, and the model
 * reads the clock, or is large and the caller doesn't need the plain search's result.
 */
function isUrgent(ledger: CheckLedger): boolean {
  const { wantsPlainResult, first } = ledger.primary;
  if (!ledger.knows('possible growth') || ledger.model.protocol.constraint) return false;
  return ledger.readsClock || (!wantsPlainResult && workAtEnd(first!) > workLimits.climb.start);
}

/**
 * Whether the climb should hand over its counterexamples now. It holds them back while a prover may
 * soon find a shorter one.
 */
function wantsFindings(ledger: CheckLedger): boolean {
  // With the user's `depthMax`, the climb reports no counterexample, because that run may be longer
  // than the user allows.
  if (ledger.options.depthMax !== undefined) return false;
  // If a violation is known and the check only waits for the number of states, another
  // counterexample adds nothing. This rule changes the schedule in
  // `model-tests/searches/turns/every-caller.slow.test.ts`.
  if (waitsForCounts(ledger)) return false;
  const isProving = ledger.searches.some(isAwaitedProver);
  return !isProving || wantsAnyCounterexample(ledger) || hasChosenLimit(ledger);
}

/**
 * Whether the best result to expect ends at budgets, a bound on runs or a horizon that Faultline
 * has chosen.
 */
function hasChosenLimit(ledger: CheckLedger): boolean {
  const { eventsMax, depthMax, mutant } = ledger.options;
  const aged = ledger.last('aging');
  // This check chooses no budgets or bound of its own if the user has set a bound, if the model is
  // a mutant, or if an outer check has already chosen the budgets.
  if ((eventsMax ?? depthMax ?? mutant ?? ledger.settings.hasChosenBudgets) !== undefined)
    return false;
  if (ledger.isCoveredInBudgets) return true;
  const variant = aged ?? ledger.primary;
  if (variant.isDecided) return false;
  const hasAgingFailed = aged?.first !== undefined && aged.running.length === 0;
  const hasBound = ledger.searches.some(({ outcome }) => outcome?.bound);
  return hasAgingFailed || hasBound || needsBound(variant);
}

/**
 * The results of the liveness properties for which a bound has cut off runs before they reached the
 * goal.
 */
function cutOffWaitsIn({ searches }: CheckLedger): readonly PropertyResult[] {
  return searches
    .flatMap(({ outcome }) => outcome?.properties ?? [])
    .filter(({ cutOff }) => cutOff?.suspects !== undefined);
}
