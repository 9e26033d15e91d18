/**
 * The policy of the plain search, with which every check begins. Users' scripts rely on its numbers
 * of states and its shortest traces, so every caller is taken to want its result, unless it passes
 * `search: 'auto'`. If its result is wanted, the plain search goes on after other searches have
 * decided the verdicts, as long as it can finish.
 */
import type { FaultlineError } from '../../../base/errors.ts';
import { SpecError } from '../../../engine/verdict/trace.ts';
import type { Model } from '../../../protocol/model.ts';
import { isLiveness } from '../../../protocol/property.ts';
import type { AidedOptions } from '../../../searches/options.ts';
import { unknownCoverage } from '../../../searches/outcome.ts';
import { ExplicitSearch } from '../../../searches/plain/adapter.ts';
import { CheapestSearch } from '../../../searches/plain/cheapest.ts';
import { finishedSearch, type SlicedSearch } from '../../../searches/sliced-search.ts';
import { withAids } from '../../aids.ts';
import { failedStart } from '../../machine/findings.ts';
import { isFailedStart } from '../../machine/thrown-errors.ts';
import type { CheckLedger } from '../check-ledger.ts';
import { bytesMaxOf, canVisitAll, isEndInSight, isHalfDone, levelsOf } from '../estimates.ts';
import {
  givesUp,
  hasHadItsWork,
  hasTooManyTicks,
  isSettled,
  mayGiveUpEarly,
} from '../giving-up.ts';
import { growthIn, mayHaveCeiling, needsBound } from '../infinite-models.ts';
import { isLate, needsHelp, seemsInfinite, seemsTooLarge } from '../needs-help.ts';
import { shareOfProver } from '../provers.ts';
import { shares, type ScheduledSearch, type SearchPolicy } from '../search-policy.ts';
import type { Variant } from '../variant.ts';
import { workLimits } from '../work-limits.ts';

/**
 * The search that stops the clock at a time limit (the horizon) lets the search for all time
 * (aging) go first, but for at most this fraction of the caller's time, such as a test's timeout.
 */
const agingTimeFraction = 0.2;
/**
 * Once the caller has used this fraction of its time, the plain search stops trying to finish a
 * model that other searches have decided, and the check takes their result.
 */
const giveUpTimeFraction = 0.7;
/** In a model that seems too large, the plain search gives up at this much memory: 512 MiB. */
const tooLargeBytes = 2 ** 29;

/**
 * The plain search on the variant that the options describe. With the user's `eventsMax`, it visits
 * the cheapest states first.
 */
export const plainPolicy: SearchPolicy = {
  name: 'plain',
  proves: 'all states',
  decides: () => true,
  stateCost: 1,
  nameOn: ({ options }) => (options.eventsMax === undefined ? 'plain' : 'cheapest'),
  dueOn: (ledger) => (waitsForAging(ledger) ? [] : [ledger.primary]),
  start: ({ model, options }) =>
    options.eventsMax === undefined
      ? startExplicit(model, withAids(options))
      : new CheapestSearch(model, withAids(options)),
  share: (search) => {
    // If the plain search goes on after the verdicts, the check waits for its counts or its shorter
    // trace. This rule changes the schedule of `check model-tests/designs/growing/election.ts`.
    if (isSettled(search.variant)) return shares.full;
    const share = shareOfProver(search);
    return mayFindMutation(search) ? { ...share, isAwaited: true } : share;
  },
  ends: (search) => {
    const { variant } = search;
    if (isSettled(variant)) return !goesOnAfterVerdicts(search);
    return givesUp(variant);
  },
  givesUpOn: (variant) => {
    if (variant.timing === 'declared') return hasHadItsWork(variant, () => Infinity);
    return isHorizonUseless(variant) || hasHadItsWork(variant, workMaxUpToHorizon);
  },
  // The plain search ends its turn as soon as it finds that messages are unbounded, so that helpers
  // can start at once.
  endsTurn: (search, sliced) =>
    search.variant.searches.length === 1 &&
    sliced.run?.isEndless() === true &&
    !search.knows('unbounded messages'),
  keepsMemory: ({ name, variant }) => name === 'plain' && variant.wantsPlainResult,
  // If another search takes its memory, the plain search reports the states that it has found so
  // far. The result needs a number of states, even if the check ends before the plain search starts
  // again.
  evict: ({ name }, sliced) =>
    name === 'plain' ? { outcome: sliced.outcome('bytesMax'), state: 'postponed' } : undefined,
};

/**
 * Starts the plain search that the options describe. A machine that throws an error when it starts
 * has no states.
 */
function startExplicit(model: Model, options: AidedOptions): SlicedSearch {
  try {
    return new ExplicitSearch(model, options);
  } catch (error) {
    if (!isFailedStart(error, model)) throw error;
    const failed = failedStart(model, error);
    return finishedSearch({ ...failed, knownSteps: [], measureCoverage: unknownCoverage });
  }
}

/**
 * Whether the search that stops the clock at a time limit (the horizon) must wait, because the
 * search for all time (aging) has only just begun, or has made it needless.
 */
function waitsForAging(ledger: CheckLedger): boolean {
  const { agesFirst, eventsMax, timeUsed } = ledger.options;
  const aged = ledger.last('aging');
  if (!ledger.readsClock || aged?.whyUnsearchable !== undefined) return false;
  if (aged?.first === undefined) return !ledger.isFinal;
  // With the user's `eventsMax`, no run reaches the time limit (the horizon), so this search covers
  // that bound exactly, whereas the aging search relies on samples. But only the aging search finds
  // cycles in which time passes. So wait until it has ended, and don't start if it has found a
  // violation or the verdicts are final.
  if (eventsMax !== undefined) return aged.running.length > 0 || ledger.isFinal || aged.isViolated;
  // If aging has decided the model and the caller reports aging's number of states, as
  // `faultline check` does, the search up to the horizon never starts. This rule changes the
  // schedule in `model-tests/searches/turns/every-caller.slow.test.ts`.
  if (agesFirst === true && ledger.isDecidedByAging) return true;
  const isEarly =
    aged.work < workLimits.clocks.agingBeforeHorizon && (timeUsed?.() ?? 0) <= agingTimeFraction;
  return isEarly && aged.running.length > 0 && !ledger.isFinal;
}

/**
 * Whether the plain search should go on to the user's `statesMax` to find the bug of a mutation.
 * That is so if the model keeps growing, and only a bound on runs has been completed.
 */
function mayFindMutation({ variant }: ScheduledSearch): boolean {
  const { model, options, settings } = variant.ledger;
  const hasRoom = options.statesMax !== undefined && !settings.workMax;
  const hasBound = variant.ledger.knows('completed bound');
  return model.mutation !== undefined && hasRoom && hasBound && needsBound(variant);
}

/**
 * Whether the search up to the default horizon can add nothing to what other searches have found.
 */
function isHorizonUseless(variant: Variant): boolean {
  const { ledger, running } = variant;
  if (ledger.options.eventsMax !== undefined) return false;
  // If aging has decided the model for all time, and the caller reports aging's number of states,
  // the horizon adds nothing. This rule changes the schedule in
  // `model-tests/searches/turns/giving-up.slow.test.ts`.
  if (ledger.options.agesFirst === true && ledger.isDecidedByAging) return true;
  if (!ledger.outlastsHorizon || !mayGiveUpEarly(variant) || running.some(isHalfDone)) return false;
  // Some delay is longer than the time limit (the horizon), so the search up to that limit can show
  // little. It is useless if another search, such as the zone search, has already covered every
  // moment.
  return ledger.coveredScopes?.every(({ grid }) => grid === undefined) === true;
}

/** The work after which the searches up to the default horizon give up. */
function workMaxUpToHorizon(variant: Variant): number {
  const { ledger } = variant;
  const { likely, unlikely } = workLimits.clocks;
  const { checkpoint, workers, statesMax, eventsMax } = ledger.options;
  const growth = growthIn(variant);
  if (eventsMax !== undefined) return Infinity;
  // If the search for all time (aging) has decided the model, the search up to the time limit only
  // counts states, so its work is limited. The work is unlimited if the caller has set
  // `checkpoint`, `workers` or `statesMax`, and so wants that count.
  if (ledger.last('aging')?.isDecided === true)
    return (checkpoint ?? workers ?? statesMax) === undefined ? likely : Infinity;
  // If an option has asked for this search and no other, the search never gives up.
  if (!variant.allowsHelpers) return Infinity;
  // If a delay outlasts the default horizon, the search up to that horizon can show little, so it
  // gives up early.
  if (ledger.outlastsHorizon) return unlikely;
  // If a delay has far too many ticks, or a process's data keeps growing, the search up to the
  // horizon gives up early. This rule changes the schedule of
  // `check model-tests/designs/durations/tikv-lease-ticks.js --fixed`.
  if (hasTooManyTicks(ledger) || growth?.isOfMessages === false) return unlikely;
  // If nothing keeps growing and no delay has many ticks, the search never gives up: no other
  // search would do better.
  if (growth === undefined && !ledger.reached.hasLongWait) return Infinity;
  return isEndInSight(variant) ? likely : workLimits.long;
}

/**
 * Whether the plain search goes on although no verdict needs it any more, to count all states or to
 * find a shortest trace.
 */
function goesOnAfterVerdicts(search: ScheduledSearch): boolean {
  const { variant, work } = search;
  const { ledger, timing } = variant;
  const { agesFirst, checkpoint } = ledger.options;
  const { prefersZones, hasChosenBudgets } = ledger.settings;
  const isProved = ledger.knows('all runs covered');
  // After a proof by zones, the plain search of a mutant or of a check with chosen budgets ends,
  // because its number of states is never reported. This rule changes the schedule in
  // `model-tests/searches/zones/growing-lists.long.test.ts`.
  if (isProved && (prefersZones === true || hasChosenBudgets === true)) return false;
  if (ledger.error !== undefined) return maySoonReachError(search, ledger.error);
  const isOvertaken = ledger.isFinal && !variant.isOver;
  const isNamed = variant.isPrimary && (!variant.allowsHelpers || checkpoint !== undefined);
  // If an option such as `search: 'breadth-first'` or `checkpoint` has asked for the plain search,
  // it goes on after other searches have decided the verdicts, until it gives up.
  if (isOvertaken && isNamed && (timing === 'declared' || !agesFirst)) return !givesUp(variant);
  // For a model that reads the clock and that other searches have decided, `goesOnWithClocks` says
  // whether the plain search goes on. This rule changes the schedule of
  // `check specs/examples/leader-election.ts`.
  if (isOvertaken && timing !== 'declared') return goesOnWithClocks(search);
  // If zones have proved a model that the plain search probably can't finish, the plain search
  // ends. This rule changes the schedule of `check model-tests/designs/growing/sync.ts --fixed`.
  if (isProved && !mayBeFinite(search)) return false;
  // If the caller wants the plain search's result, as the library and `--json` do, it goes on while
  // it may deliver one. This rule changes the schedule in
  // `model-tests/searches/turns/together.long.test.ts`.
  if (variant.wantsPlainResult) return mayGiveWantedResult(search);
  // After a proof by zones, the plain search gets some more seconds, so that the result can show
  // the exact number of states. This rule changes the schedule of
  // `check model-tests/designs/thresholds/lock-escalation.js --fixed`.
  if (isProved) return work < workLimits.long || isHalfDone(search);
  return maySoonShortenTrace(search);
}

/**
 * Whether the plain search can soon get as deep as an error that another search has met. It then
 * reports the error with a shortest trace, unless it first stops at a violation.
 */
function maySoonReachError(search: ScheduledSearch, error: FaultlineError): boolean {
  const { alone, towardError } = workLimits.plain;
  const depth = error instanceof SpecError ? error.trace.steps.length + 1 : 0;
  return search.work < alone || search.work * growthToDepth(search, depth) < towardError;
}

/**
 * Whether the plain search of a model that reads the clock goes on after other searches have
 * decided that model.
 */
function goesOnWithClocks(search: ScheduledSearch): boolean {
  const { variant, work } = search;
  const { ledger, isPrimary } = variant;
  const { agesFirst, endsAtProof } = ledger.options;
  const { forCounts, forCountsInTest } = workLimits.plain;
  // A caller with `agesFirst`, such as `faultline check`, doesn't report the states up to a
  // horizon. So only aging goes on, and only while it may soon find a shorter trace. This rule
  // changes the schedule of `check specs/examples/growing/jobs.ts`.
  if (agesFirst) return !isPrimary && maySoonShortenTrace(search);
  // Once zones have proved the model, the search with aging only goes on briefly, to count its
  // states. In a test, so does the search up to the horizon. Both end at once if counters or a very
  // long delay make the states too many. This rule changes the schedule in
  // `model-tests/searches/zones/zones.long.test.ts`.
  if (ledger.knows('all runs covered') && (endsAtProof || !isPrimary)) {
    const isHuge = ledger.fact('comparisons')?.hasCounters === true || ledger.reached.waitsLong;
    return !isHuge && work < (endsAtProof ? forCountsInTest : forCounts);
  }
  // If the search for all time (aging) has finished, the search up to a time limit is likely to
  // finish, too, so it goes on until it has used up its work.
  if (ledger.isDecidedByAging) return !givesUp(variant);
  return work < forCounts;
}

/**
 * Whether the plain search may finish a model that zones have proved: no value rises forever, and
 * no delay of many ticks multiplies the states.
 */
function mayBeFinite({ variant }: ScheduledSearch): boolean {
  const { ledger } = variant;
  // If a value seems to keep growing, the model is only finite if that value has a maximum.
  // This rule changes the schedule of `check model-tests/designs/growing/sync.ts --fixed`.
  if (ledger.knows('likely growth')) return mayHaveCeiling(ledger);
  return !ledger.reached.hasLongWait || (variant.wantsPlainResult && !needsHelp(variant));
}

/** Whether the plain search can soon replace a counterexample that may not be a shortest one. */
function maySoonShortenTrace(search: ScheduledSearch): boolean {
  const { violations, reached } = search.variant.ledger;
  const { alone, towardShorterTrace } = workLimits.plain;
  const shortest = violations.flatMap(({ property, isShortest }) => (isShortest ? property : []));
  // If no property is violated, or each violated one has a shortest counterexample, there is
  // nothing to shorten. This rule changes the schedule of
  // `check specs/examples/growing/jobs.ts --fixed`.
  if (violations.every(({ property }) => shortest.includes(property))) return false;
  const isEarly = search.work < alone;
  // If zones have found a counterexample, the plain search only tries briefly to replace it. Such a
  // trace skips a delay in one step, so its length says nothing about the depth in ticks. It is
  // also easier to read than many ticks. This rule changes the schedule of
  // `check specs/examples/growing/jobs.ts`.
  if (violations.some(({ by }) => by === 'zones')) return isEarly && !reached.hasRealDurations;
  return isEarly || search.work * (growthToViolation(search) ?? Infinity) < towardShorterTrace;
}

/**
 * Whether the plain search may still visit all states or reach a known violation, for a caller that
 * wants its result.
 */
function mayGiveWantedResult(search: ScheduledSearch): boolean {
  const { variant, work, progress } = search;
  const { ledger } = variant;
  const factor = growthToViolation(search);
  const isRefuted = ledger.violations.length > 0;
  // If most of the caller's time is used, the plain search ends: going on could lose the verdicts
  // to the caller's timeout. This rule changes the schedule in
  // `src/testing/check-deadline.long.test.ts`.
  if (isLate(search, giveUpTimeFraction)) return false;
  const isTooLarge = factor === undefined ? seemsTooLarge(search) : seemsInfinite(search);
  // If the model seems too large and the search already takes much memory, it ends: it would fill
  // the memory in vain.
  if (isTooLarge && progress.bytes > tooLargeBytes) return false;
  // If the model is infinite, the plain search can only end at a violation, so it goes on only if a
  // known one is near. This rule changes the schedule in
  // `model-tests/specs/mutations.slow.test.ts`.
  if (needsBound(variant) && (isRefuted || !mayHaveCeiling(ledger)))
    return work * (factor ?? Infinity) < workLimits.long || work < workLimits.plain.alone;
  // If a delay of very many ticks multiplies the states, and the plain search already needs help,
  // it ends: it would take minutes to repeat what zones have found. This rule changes the schedule
  // in `model-tests/searches/turns/giving-up.slow.test.ts`.
  if (!variant.isOver && ledger.reached.waitsLong && needsHelp(variant)) return false;
  const mayFinish = canVisitAll(search);
  if (mayFinish && !(growthIn(variant) && isRefuted)) return true;
  // If the plain search wouldn't stop at any known violation, it could only find another by luck,
  // so its work is limited. This rule changes the schedule in
  // `model-tests/searches/turns/together.long.test.ts`.
  if (factor === undefined) return mayFinish && work < workLimits.long;
  return work < workLimits.long || progress.bytes * factor < bytesMaxOf(variant);
}

/**
 * The factor by which the states of the plain search will grow until it reaches a known violation.
 * Undefined if it wouldn't stop there.
 */
function growthToViolation(search: ScheduledSearch): number | undefined {
  const { ledger } = search.variant;
  const depths = ledger.violations.flatMap(({ property, trace }) =>
    ledger.options.keepGoing === true || isLiveness(ledger.model.properties[property]!)
      ? []
      : trace!.steps.length + 1,
  );
  return depths.length === 0 ? undefined : growthToDepth(search, Math.min(...depths));
}

/**
 * The factor by which the states of a breadth-first search will grow until it reaches `depth`, if
 * they keep growing by the same factor per depth as they last did.
 */
function growthToDepth(search: ScheduledSearch, depth: number): number {
  const levels = levelsOf(search);
  const perLevel = Math.max(1, levels.at(-1) ?? 1) / Math.max(1, levels.at(-2) ?? 1);
  return perLevel ** Math.max(0, depth - levels.length);
}
