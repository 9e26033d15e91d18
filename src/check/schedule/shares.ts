/**
 * Applies the table of searches: whether a search starts, and which share of the work it gets until
 * it ends. These rules read a search's row, and never its name.
 */
import { showsWitness } from '../../protocol/property-scopes.ts';
import type { Property } from '../../protocol/property.ts';
import type { CheckState } from './check-state.ts';
import { holds, isSlow, restsOnChosenBound, rowOf, workIn } from './conditions.ts';
import {
  decidesAllOpen,
  hasUnboundedCopies,
  isAhead,
  isEndInSight,
  isFarAhead,
  isHalfDone,
  hasOutlastedOthers,
  willReachLimit,
} from './estimates.ts';
import { canFinish, hasProver, isCutByStates, isInfinite, needsBound } from './prospects.ts';
import { mayProve, type ScheduledSearch, type WorkShare } from './scheduled-search.ts';
import { workLimits, type RowId } from './table.ts';
import type { Variant } from './variant.ts';

/** The shares of the work that a running search can have. */
const shares = {
  /** A new prover gets nearly all the work, to show how fast it is. */
  trial: { weight: 40, isAwaited: true, isTrial: true },
  /** The search has found a trace, which would be lost if the check ended before it is shortened. */
  finding: { weight: 40, isAwaited: true },
  /** The prover is far faster than the others for such a model, but can't be compared with them. */
  leading: { weight: 10, isAwaited: true },
  /** The search will most likely give the result. */
  full: { weight: 1, isAwaited: true },
  /** The prover is behind, but may still overtake the others. */
  behind: { weight: 0.05, isAwaited: true },
  /** Random runs will soon know whether the model is infinite, which would end the provers. */
  eager: { weight: 2, isAwaited: false },
  /** No prover is likely to finish, so a bug is the only result to hope for. */
  hunting: { weight: 0.25, isAwaited: false },
  /** The search may find a bug, but the result doesn't need it. */
  background: { weight: 0.05, isAwaited: false },
  /** Random runs have seen nothing grow, but a very slow growth may show in a long check. */
  idle: { weight: 0.0025, isAwaited: false },
  /** The search keeps its states, so that it can report them or go on later. */
  paused: { weight: 0, isAwaited: false },
} satisfies Record<string, WorkShare>;

/**
 * A check with a bound that was expected to fit into its work may take this many times that work,
 * so that it isn't stopped just before its end.
 */
const overrunFactor = 1.3;
/** A round is expected to take at most this many times the work of all earlier ones. */
const roundGrowthMax = 30;
/** If limits have ended all provers, random runs get this fraction of the work done so far. */
const lastResortFraction = 0.1;

/**
 * Whether the search of a row should start now.
 *
 * @param variant - The variant that it would join, or the main one if it needs one of its own.
 */
export function isDue(id: RowId, variant: Variant): boolean {
  const { check } = variant;
  const row = rowOf(id);
  const isNamed = id === 'horizon' && check.hasNamedSearch;
  const isBlocked = () => !isNamed && holds(row.unless ?? [], variant);
  // A plain search starts even if it gets no work, because the result needs a number of states.
  if (row.phase === 'look' && row.proves !== 'nothing')
    return hasNeeds(id, variant) && !isBlocked();
  if (check.oddDelay !== undefined && row.needsNoTick !== true) return false;
  if (check.isFinal && !holds(row.shortensIf ?? [], variant)) return false;
  const isAtWork = ({ state, share, row: { phase } }: ScheduledSearch) =>
    state === 'running' && share?.isAwaited && phase === 'bound';
  if (row.phase !== 'look' && check.hasTrial) return false;
  if (row.phase === 'bound' && check.searches.some(isAtWork)) return false;
  return hasNeeds(id, variant) && !isBlocked();
}

function hasNeeds(id: RowId, variant: Variant): boolean {
  return rowOf(id).needs.every((need) => holds(need, variant));
}

/** Whether the search of a row has something to add to the other searches of a variant. */
export function isUsefulOn(id: RowId, variant: Variant): boolean {
  if (variant.isOver || exceedsCallersWork(variant)) return false;
  if (variant.timing === 'horizon' && holds(rowOf('horizon').unless!, variant)) return false;
  return !variant.isExplored || variant.hasOpen(rowOf(id).decides ?? (() => true));
}

/** The share of the work that a running search gets now. Undefined if the search ends. */
export function shareOf(search: ScheduledSearch): WorkShare | undefined {
  const { variant, id } = search;
  const { check } = variant;
  const row = rowOf(id);
  const isFirst = search === variant.first;
  const isNamed = isFirst && variant.isPrimary && check.hasNamedSearch;
  if (check.oddDelay !== undefined && row.needsNoTick !== true) return undefined;
  if (check.isFinal || variant.isOver)
    return isNamed && check.error === undefined ? shareOfNamed(search) : shareOfShortening(search);
  if (search.status.hasFinding === true && variant.timing !== 'endless') return shares.finding;
  if (!isNamed && holds(row.unless ?? [], variant)) return undefined;
  if (isFirst ? isOutOfWork(search) : !isUsefulOn(id, variant)) return undefined;
  return shareOfUndecided(search);
}

function shareOfUndecided(search: ScheduledSearch): WorkShare | undefined {
  const { variant, row } = search;
  if (variant.timing === 'endless') return shareOfClimb(search);
  if (variant.timing === 'zones') return shareOfZones(search);
  if (row.stores === 'rounds') return shareOfRounds(search);
  if (row.proves === 'nothing') return shareOfWalks(search);
  return row.phase === 'bound' && !variant.isFurtherGrid
    ? shareOfBounding(search)
    : shareOfProver(search);
}

function shareOfShortening(search: ScheduledSearch): WorkShare | undefined {
  const { variant, id } = search;
  if (!holds(rowOf(id).shortensIf ?? [], variant)) return undefined;
  return variant.timing === 'zones' ? shareOfZones(search) : shares.full;
}

/**
 * A search that an option has named goes on after others have decided the verdicts, because its
 * counts are what the user has asked for. Up to a horizon, its work is then limited.
 */
function shareOfNamed(search: ScheduledSearch): WorkShare | undefined {
  const { variant, work } = search;
  const hasWorkLeft = variant.timing === 'declared' || work < workLimits.prove;
  return hasWorkLeft || isHalfDone(search) ? shares.full : undefined;
}

/** A prover in ticks gets a trial, and then most of the work if it is ahead of the others. */
function shareOfProver(search: ScheduledSearch): WorkShare | undefined {
  const { variant, id } = search;
  if (isOnTrial(search)) return shares.trial;
  if (search !== variant.first) {
    const isFutile = holds(rowOf(id).until ?? [], variant);
    if (isFutile || willReachLimit(search) || hasOutlastedOthers(search)) return undefined;
  }
  if (variant.isFurtherGrid && !hasGridWorkLeft(variant)) return undefined;
  if (!variant.isFurtherGrid && !canFinish(variant))
    return needsBound(variant) ? shares.background : undefined;
  return isAhead(search) ? shares.full : shares.behind;
}

/**
 * Whether a prover is in its trial. It gets none if it can't decide all open properties, or stores
 * each of ever more messages. The trial of a prover that is far ahead lasts until `look`.
 */
function isOnTrial(search: ScheduledSearch): boolean {
  const { variant, id } = search;
  const { trial, stores } = rowOf(id);
  if (trial === undefined) return false;
  if (search === variant.first) return variant.work < workIn(trial, variant);
  if (search.work >= (isFarAhead(search) ? workLimits.look : workIn(trial, variant))) return false;
  return hasUnboundedCopies(variant) ? stores === 'any number of copies' : decidesAllOpen(search);
}

/**
 * The progress of zones can't be compared with that of other provers, so they get a long trial, and
 * then run in the background. With several properties, the check waits for that work for each one, as
 * separate checks would, unless ticks have already decided them.
 */
function shareOfZones(search: ScheduledSearch): WorkShare | undefined {
  const { variant, work, status, id } = search;
  const { check } = variant;
  const { trial, decides } = rowOf(id);
  const usual = workIn(trial!, variant);
  const canProve = !search.knows('no proof by zones');
  const isPromising = status.isPromising === true && (canProve || !check.hasAllStates);
  if (work < (isPromising ? workLimits.promising : usual)) return shares.trial;
  const openCount = variant.open.filter((name) => decides!(check.model.properties[name]!)).length;
  const isNeeded = canProve && !check.isFinal && !check.hasAllStates;
  if (isNeeded && work < openCount * usual) return shares.full;
  return shares.background;
}

/**
 * The search by rounds leads as long as each round ends soon, compared with the earlier ones. It adds
 * behavior, so a round can be endless even in a finite model.
 */
function shareOfRounds(search: ScheduledSearch): WorkShare | undefined {
  const { variant, id, status } = search;
  if (search.work < workIn(rowOf(id).trial!, variant)) return shares.trial;
  const { ownWork = 0 } = status;
  const { work: workBefore, count } = search.fact('completed rounds') ?? { work: 0, count: 0 };
  const isWithin = (work: number) => ownWork < work + roundGrowthMax * workBefore;
  const isNeeded = (property: Property) => !showsWitness(property.kind);
  const suffices = !variant.hasOpen((one) => isNeeded(one) && !search.decides(one));
  const hasRivals = variant.running.some((one) => one !== search && mayProve(one));
  // A number whose first rise takes so long is probably no round, such as a logical clock.
  if (count < 2 && hasRivals && !needsBound(variant))
    return suffices && ownWork < workLimits.brief ? shares.full : shares.behind;
  if (suffices && isWithin(workLimits.look))
    return hasOtherHope(variant) ? shares.full : shares.leading;
  if (needsBound(variant)) {
    const isAsked = variant.options.roundsMax !== undefined;
    return isWithin(isAsked ? workLimits.prove : workLimits.attempt) ? shares.full : undefined;
  }
  if (hasOutlastedOthers(search)) return undefined;
  const hasMoreHope = suffices || !hasRivals;
  return hasMoreHope && isWithin(workLimits.offer) ? shares.full : shares.behind;
}

/** Whether another prover is about to end, or random runs are about to show growth. */
function hasOtherHope({ running, check }: Variant): boolean {
  return running.some(isHalfDone) || check.fact('trend')?.isRising === true;
}

/** A search within a bound raises that bound as long as the next one is expected to fit its work. */
function shareOfBounding({ variant, id, status }: ScheduledSearch): WorkShare {
  const { ownWork = 0, workAtNextBound = 0 } = status;
  const work = rowOf(id).work!;
  const workMax = Math.min(workIn(work, variant), variant.check.settings.workMax ?? Infinity);
  // Each case of the allowance has a bound to offer. Before that, even a costly bound is tried.
  const hasOffer = work.cases!.some(([condition]) => holds(condition, variant));
  const hasWorkLeft = hasOffer
    ? workAtNextBound < workMax && ownWork < overrunFactor * workMax
    : ownWork < workMax;
  if (!hasWorkLeft || !hasNeeds(id, variant)) return shares.paused;
  return isCutByStates(variant) ? shares.background : shares.full;
}

/** The check waits for random walks only if the result rests on a bound, or no prover is left. */
function shareOfWalks({ variant, id, status, work }: ScheduledSearch): WorkShare | undefined {
  if (needsBound(variant) && !isCutByStates(variant))
    return (status.ownWork ?? 0) < workIn(rowOf(id).work!, variant) ? shares.full : shares.paused;
  if (!variant.searches.some(mayProve))
    return work < lastResortFraction * variant.work ? shares.full : undefined;
  return isEndInSight(variant) ? shares.background : shares.hunting;
}

/**
 * The check waits for the climb only if the result rests on a bound. Otherwise, its share depends
 * on the signs of growth, because all its work is wasted in a finite model.
 */
function shareOfClimb(search: ScheduledSearch): WorkShare {
  const { check } = search.variant;
  const { isRising, isFinal, isFlat } = search.fact('trend') ?? {};
  if (search.status.hasFinding === true && wantsLongTraces(check)) return shares.finding;
  const isDone = isFinal === true || (isFlat === true && !check.knows('growth'));
  const hasWaitsLeft = (search.fact('followed waits')?.count ?? 0) < check.cutOffWaits.length;
  const isBounded = restsOnChosenBound(check) || check.options.eventsMax !== undefined;
  if (isBounded && (!isDone || hasWaitsLeft)) return shares.full;
  const isSuspected = check.knows('possible growth');
  if (isRising === true) return shares.eager;
  if (isFinal === true || (isFlat === true && !isSuspected)) return shares.idle;
  const isUrgent = isSuspected && check.model.protocol.constraint === undefined;
  return isUrgent && search.work < workLimits.trial ? shares.eager : shares.background;
}

/**
 * Whether the long counterexamples of random runs are welcome. They aren't while the first look
 * may find a shortest one, or if they may be longer than the user's `depthMax`.
 */
export function wantsLongTraces(check: CheckState): boolean {
  if (check.options.depthMax !== undefined) return false;
  const isLooking = check.work() < workLimits.look && check.variants.some(hasProver);
  return !isLooking || restsOnChosenBound(check);
}

/** Whether the grids of a variant's direction, such as all finer ones, are within their work. */
function hasGridWorkLeft(variant: Variant): boolean {
  const { check, first } = variant;
  return check.costOfGrids(variant.timing) < workIn(rowOf(first!.id).work!, variant);
}

/**
 * Whether the first search of a variant has used up the caller's `workMax`. If the caller also sets
 * `statesMax`, that limit ends the first search of a finite model instead.
 */
function isOutOfWork({ variant }: ScheduledSearch): boolean {
  const endsByStates = variant.options.statesMax !== undefined && !isInfinite(variant);
  return !endsByStates && exceedsCallersWork(variant);
}

/** Whether a variant that needs more than its first search has used up the caller's `workMax`. */
export function exceedsCallersWork(variant: Variant): boolean {
  const { first, check, options, isPrimary } = variant;
  const hasOwnLimit = options.statesMax !== undefined || !isPrimary;
  const exemptWork = hasOwnLimit && !first?.knows('unbounded messages') ? (first?.work ?? 0) : 0;
  if (variant.work - exemptWork < (check.settings.workMax ?? Infinity)) return false;
  return variant.searches.length > 1 || isSlow(variant) || isInfinite(variant);
}
