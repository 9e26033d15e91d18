/** The attempts for a model without an end: all short runs up to a bound, and random runs beyond it. See ADRs 31 and 33. */
import { Climb } from '../../searches/climb/climb.ts';
import { horizonFor } from '../../engine/system/time/horizon.ts';
import { horizonMax } from '../../protocol/faults.ts';
import { hasClocks } from '../../protocol/model.ts';
import { showsWitness } from '../../protocol/property-scopes.ts';
import { leastBound } from '../ledger.ts';
import { ClimbSearch, climbForWaits } from '../../searches/climb/adapter.ts';
import { CheapestSearch } from '../../searches/plain/cheapest.ts';
import { WalkSearch } from '../../searches/walks/adapter.ts';
import {
  claims,
  longWork,
  mayProve,
  type Account,
  type Attempt,
  type CheckLedger,
  type Variant,
} from './accounts.ts';
import {
  choosesBound,
  helpedVariants,
  isCutByStates,
  isFavored,
  isOutOfReach,
  isSettled,
  mayShare,
  needsBound,
  needsHelp,
  outlastsHorizon,
  passesInBudgets,
  triesBudgets,
} from './outlook.ts';
import { mayHaveCeiling } from './plain.ts';
import { isEndInSight, workAtEnd } from './race.ts';
import { furtherVariant } from './variants.ts';
import { withAids } from '../aids.ts';

/**
 * The work that `cheapest` gets for raising its bound. The key describes the completed bound: far above the lowest one
 * that passes, high enough to pass, too low, or nearly high enough.
 */
const raisingWork = { ample: 500_000, passing: 3_000_000, short: 5_000_000, near: 20_000_000 };
/** A bound is ample at this multiple of the lowest bound that passes. */
const ampleFactor = 3;
/** No bound is tried that seems to have more states than this. They take about 500 MiB. */
const statesMax = 8_000_000;
/**
 * The climb starts once the check has done the work `start`, so that a small model does without it. If the climb is
 * urgent, it starts at `urgentStart`, and has a full share for the work `firstLook`.
 */
const climbWork = { start: 600_000, urgentStart: 100_000, firstLook: 150_000 };
/**
 * Random runs look for bugs once the check has done this much work. The long walks beyond a default horizon get this
 * much work.
 */
const samplingWork = 2_000_000;
/**
 * The shares of random runs that the check doesn't wait for: of a climb whose value is rising, of walks while no other
 * search has an end in sight, and of a climb that has found no growth.
 */
const sideShares = { rising: 4, high: 0.25, low: 0.0025 };

/**
 * Checks all runs with at most k timeouts and stimuli, and raises k. It finds bugs that need more work than the budgets
 * allow, and is the fallback of an untimed model in which no budgets pass.
 */
export const cheapestAttempt: Attempt = {
  name: 'cheapest',
  proves: 'within a bound',
  decides: () => true,
  dropsObsolete: true,
  dueOn: (ledger) =>
    helpedVariants(ledger).filter(
      (one) =>
        !triesBudgets(ledger) && (needsBound(one) || (choosesBound(one) && isSampled(ledger))),
    ),
  claim: (own) => {
    const { variant, standing } = own;
    if (isSettled(variant) || isOutOfReach(variant)) return undefined;
    if (standing.hasFinding === true) return claims.favorite;
    const isTimed = variant.model.time.timeouts === 'timed';
    if (hasLookedForBugs(own) || (!isTimed && hasFinalBound(own))) return claims.resting;
    return endsAtBound(variant) ? claims.favorite : claims.beside;
  },
  start: (variant) => {
    const { model, options, ledger } = variant;
    // In a timed model, each tick would count, so a bound could end all runs before a wait is over.
    const mayPass = () =>
      model.time.timeouts !== 'timed' && endsAtBound(variant) && !passesInBudgets(ledger);
    return new CheapestSearch(model, withAids({ ...options, workers: undefined }), mayPass);
  },
};

/** Whether the check will end with budgets or a bound that Faultline has chosen, or without a result. */
function endsAtBound(variant: Variant): boolean {
  return needsBound(variant) && !isCutByStates(variant);
}

/** Whether a search whose bound won't be the result has had its work. */
function hasLookedForBugs({ variant: { ledger }, standing: { ownWork = 0 } }: Account): boolean {
  const isBudgeted = passesInBudgets(ledger);
  if (ledger.model.time.timeouts !== 'timed') return isBudgeted && ownWork >= raisingWork.short;
  return ownWork >= raisingWork[isBudgeted || ledger.passingScopes ? 'ample' : 'passing'];
}

/** Whether the bound on runs is as high as it will get. A test's timeout has no say, because a lower bound could hide a bug. */
function hasFinalBound({ variant, standing }: Account): boolean {
  const { ledger, open } = variant;
  const { completed, ownWork: work = 0 } = standing;
  const hasOther = ledger.passingScopes !== undefined;
  if (completed === undefined) return work >= raisingWork[hasOther ? 'ample' : 'short'];
  if (ledger.fact('hasOnlyLivelocks') === true && work >= raisingWork.passing) return true;
  const { bound, factor, outcome } = completed;
  const least = leastBound(bound.counts);
  const states = Math.max(standing.states, bound.states * factor);
  const exceeds = (max: number) => completed.work * factor >= max || work >= 1.3 * max;
  const isOpen = outcome.properties.some(
    ({ name, verdict }) => verdict === 'unknown' && open.includes(name),
  );
  if ((bound.max < least || isOpen) && !hasOther) {
    const isNear = Math.max(bound.max + 1, 1.2 * bound.max) >= least && states < statesMax;
    // A bound whose states are all found isn't given up, because only its verdicts are missing.
    const isFar = bound.max * ampleFactor < least && standing.isPromising !== true;
    const isHopeless = isFar && work >= raisingWork.passing;
    return isHopeless || (work >= raisingWork.short && (!isNear || exceeds(raisingWork.near)));
  }
  if (ledger.settings.workMax && states >= (ledger.options.statesMax ?? Infinity)) return true;
  return exceeds(raisingWork[hasOther || bound.max >= ampleFactor * least ? 'ample' : 'passing']);
}

/**
 * Whether the check has done enough work for random runs to look for bugs. They start much later if the caller waits
 * for the plain search of a single process: that caller gains little from an earlier counterexample, and the runs would
 * have to compute each of their steps.
 */
function isSampled(ledger: CheckLedger): boolean {
  const canWait = isFavored(ledger.ticks) && ledger.model.processes.length === 1;
  return ledger.work() >= (canWait ? 10 * longWork : samplingWork);
}

/** Whether a refuted check only waits for the counts of the plain search, and the climb has yet to tell whether that search can end. */
function isCounting(ledger: CheckLedger): boolean {
  const { first, isAsked, timing } = ledger.ticks;
  if (!ledger.isFinal || ledger.violations.length === 0 || ledger.fact('growth')) return false;
  const isAwaited = first?.state === 'running' && first.claim?.isAwaited === true;
  return isAwaited && isAsked && timing === 'declared';
}

function isOver(ledger: CheckLedger): boolean {
  return ledger.isFinal && !isCounting(ledger);
}

/**
 * The climb looks for growth beside the other searches. No limit that Faultline has chosen passes before the climb has
 * ended.
 */
export const climbAttempt: Attempt = {
  name: 'climb',
  proves: 'nothing',
  decides: () => true,
  dueOn: (ledger, own) => {
    const { model, options } = ledger;
    const last = own.at(-1)?.variant;
    const readsClock = ledger.readsClock;
    if (isOver(ledger) || (last && hasClocks(last.model) >= readsClock)) return [];
    const mayClimb = readsClock ? options.eventsMax === undefined : mayShare(ledger.ticks);
    const isBusy = ledger.accounts.some(mayProve);
    const isWorth = readsClock || ledger.fact('mayGrow') === true || needsHelp(ledger.ticks);
    const start = readsClock || isUrgent(ledger) ? climbWork.urgentStart : climbWork.start;
    const isDue = mayClimb
      ? hasChosenLimit(ledger) || (isBusy && isWorth && ledger.work() >= start)
      : !isBusy && ledger.accounts.some(({ outcome }) => outcome?.bound);
    const timeless = readsClock ? { ...model, clocks: {} } : model;
    return isDue ? [furtherVariant(ledger, 'endless', timeless, last)] : [];
  },
  claim: ({ standing, work, variant: { ledger } }) => {
    if (isOver(ledger))
      return ledger.fact('isProved') && mayHaveCeiling(ledger) ? claims.favorite : undefined;
    const { hasFinding, isDone, isFlat, isRising, followedWaits = 0 } = standing;
    if (hasFinding === true && isReporting(ledger)) return claims.favorite;
    const isWanted = hasChosenLimit(ledger) || ledger.options.eventsMax !== undefined;
    const isBusy = !(isDone === true || (isFlat === true && !ledger.fact('growth')));
    if (isWanted && (isBusy || followedWaits < waitsIn(ledger).length)) return claims.favorite;
    // In a finite model, all work of the climb is wasted, so its share depends on the signs of growth.
    const hasSign = ledger.fact('mayGrow') === true;
    const { share: usual } =
      claims[work < climbWork.firstLook && isUrgent(ledger) ? 'favorite' : 'beside'];
    const rising = standing.risen ? claims.favorite.share : sideShares.rising;
    const share = isRising ? rising : isDone || (isFlat && !hasSign) ? sideShares.low : usual;
    return { share, isAwaited: false };
  },
  start: ({ model, options, ledger }) => {
    const { states, statesBefore: levels = [] } = ledger.accounts[0]!.standing;
    const { eventsMax, mutant, depthMax } = options;
    const isForGrowth = (mutant ?? depthMax ?? ledger.settings.hasChosenBudgets) !== undefined;
    const climb =
      eventsMax === undefined
        ? new Climb(model, {
            only: isForGrowth ? 'growth' : undefined,
            isNarrow: !hasClocks(model) && states < 100 * levels.length,
          })
        : climbForWaits(model, eventsMax, waitsIn(ledger));
    if (climb === undefined) return 'the bound has cut off no wait';
    return new ClimbSearch(climb, ledger.reached, {
      open: () => ledger.unproved,
      waits: () => waitsIn(ledger),
      isReporting: () => isReporting(ledger),
      isLate: () => ledger.work() > longWork,
      isJudging: () => hasChosenLimit(ledger) || eventsMax !== undefined,
    });
  },
};

/**
 * Whether the climb should start early: a value has begun to rise, no constraint limits it, and the model reads the
 * clock or the caller needs no counts. Zones wait for the climb's answer.
 */
function isUrgent(ledger: CheckLedger): boolean {
  const { isAsked, first } = ledger.ticks;
  if (ledger.fact('mayGrow') === undefined || ledger.model.protocol.constraint) return false;
  return ledger.readsClock || (!isAsked && workAtEnd(first!) > climbWork.start);
}

/**
 * Whether the climb should hand over its counterexamples now. It holds them back while another search may soon find a
 * shorter one. With `depthMax`, they never count, because they may lie beyond that depth.
 */
function isReporting(ledger: CheckLedger): boolean {
  if (ledger.options.depthMax !== undefined || isCounting(ledger)) return false;
  const isSearching = ledger.accounts.some((one) => mayProve(one) && one.claim?.isAwaited);
  return !isSearching || isSampled(ledger) || hasChosenLimit(ledger);
}

/** Whether the best result to expect ends at budgets, a bound on runs or a horizon that Faultline has chosen. */
function hasChosenLimit(ledger: CheckLedger): boolean {
  const { eventsMax, depthMax, mutant } = ledger.options;
  const aged = ledger.last('aging');
  if ((eventsMax ?? depthMax ?? mutant ?? ledger.settings.hasChosenBudgets) !== undefined)
    return false;
  if (passesInBudgets(ledger)) return true;
  const variant = aged ?? ledger.ticks;
  if (variant.isDecided) return false;
  const hasEnded = aged?.first !== undefined && aged.running.length === 0;
  const hasBound = ledger.accounts.some(({ outcome }) => outcome?.bound);
  return hasEnded || hasBound || needsBound(variant);
}

/** The results of the properties for which a bound has cut off runs that still wait for the goal. */
function waitsIn({ accounts }: CheckLedger) {
  return accounts
    .flatMap(({ outcome }) => outcome?.properties ?? [])
    .filter(({ cutOff }) => cutOff?.suspects !== undefined);
}

/** Random walks, because many bugs in the order of events lie just beyond a low bound. */
export const walksAttempt: Attempt = {
  name: 'walks',
  proves: 'nothing',
  decides: () => true,
  dueOn: (ledger) =>
    helpedVariants(ledger).filter(
      (one) => one.isTicks && (one.running.length === 0 || needsBound(one) || isSampled(ledger)),
    ),
  claim: ({ variant, standing, work }) => {
    const { ledger } = variant;
    if (isSettled(variant) || isOutOfReach(variant)) return undefined;
    if (standing.hasFinding === true) return claims.favorite;
    if (endsAtBound(variant)) {
      const { bound } = ledger.fact('completed') ?? {};
      const hasBudgets = triesBudgets(ledger) || passesInBudgets(ledger);
      const isLow = !hasBudgets && (!bound || bound.max < 2 * leastBound(bound.counts));
      const isEnough = (standing.ownWork ?? 0) >= raisingWork[isLow ? 'passing' : 'ample'];
      return isEnough ? claims.resting : claims.favorite;
    }
    // If limits have ended all other searches, walks add a tenth to the time.
    if (!variant.accounts.some(mayProve))
      return work < variant.work / 10 ? claims.favorite : undefined;
    const hasHope = isFavored(variant) || isEndInSight(variant);
    return hasHope ? claims.beside : { share: sideShares.high, isAwaited: false };
  },
  start: (variant) => {
    const { ledger } = variant;
    // At first, walks leave the witnesses to the searches that find shorter ones.
    const isWalked = (name: string) =>
      ledger.work() >= longWork || !showsWitness(ledger.model.properties[name]!.kind);
    const open = () => variant.open.filter(isWalked);
    return new WalkSearch(variant.model, open, ledger.reached);
  },
};

/** Random walks up to a horizon that outlasts the longest wait. That horizon is too long for a complete search. */
export const longWalksAttempt: Attempt = {
  ...walksAttempt,
  dueOn: (ledger, own) => {
    const { model, reached, options } = ledger;
    const ticks = ledger.ticks;
    if (own.length > 0 || !outlastsHorizon(ledger) || options.mutant !== undefined) return [];
    if (!ticks.first || !mayShare(ticks) || ledger.hasLeader || ledger.isFinal) return [];
    const horizon = Math.min(Math.ceil(horizonFor(model, reached.longestWait!.ticks)), horizonMax);
    return [furtherVariant(ledger, 'sampled', { ...model, time: { ...model.time, horizon } })];
  },
  claim: ({ variant, standing, work }) => {
    const { ledger } = variant;
    if (ledger.isFinal || variant.isOver || ledger.last('aging')!.isDecided) return undefined;
    if (standing.hasFinding === true) return claims.lead;
    if (triesBudgets(ledger)) return claims.beside;
    return work < (passesInBudgets(ledger) ? raisingWork.ample : samplingWork)
      ? claims.favorite
      : undefined;
  },
};
