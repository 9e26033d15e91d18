/**
 * Estimates whether a search will finish, and which of the searches that can give a proof (provers)
 * is ahead. The estimates use counts and never the clock, so a busy computer makes the same
 * choices.
 */
import { isCoverable } from '../../engine/system/unbounded-messages.ts';
import { mayProve, type ScheduledSearch } from './scheduled-search.ts';
import type { Variant } from './variant.ts';
import { workLimits } from './table.ts';

/**
 * A model with more states than this is too large for the plain search, which would take minutes
 * and gigabytes.
 */
const plainStatesMax = 50_000_000;
/**
 * The symbolic search is ahead if it finds this many times the states of the plain search for the
 * same work. The factor is high, because its last states cost most.
 */
const symbolicLeadFactor = 8;
/** The symbolic search gets a longer trial if it finds this many times the states for its work. */
const symbolicTrialFactor = 2;
/** A symbolic search that has all states stays ahead for this fraction of the plain search's work. */
const symbolicFraction = 0.25;
/**
 * In a finite model, a covering search that has done more than `workLimits.promising` is only favored
 * while its work is less than this fraction of all work on its variant.
 */
const coveringFraction = 0.25;
/**
 * Two searches count as equally large if one has this fraction of the other's states up to the same
 * depth.
 */
const sameSizeFraction = 0.9;
/**
 * A search counts as likely to finish if it is expected to need less than this many times its work
 * so far, or this many times `workLimits.offer` if that is more.
 */
const hopefulFactor = 10;

/**
 * Whether a search is the likeliest of its variant to decide the open properties. It assumes that
 * no process's data keeps growing.
 */
export function isAhead(search: ScheduledSearch): boolean {
  const { variant, row } = search;
  const { running } = variant;
  const symbolic = running.find(
    (one) => one.row.stores === 'sets of states' && decidesAllOpen(one),
  );
  // If the symbolic search has found all states, it only has to decide the properties. That is
  // usually quick, but can cost more than the whole plain search if they read most of a state.
  if (symbolic?.status.hasVerdicts === true)
    return search === (isPlainCheaper(symbolic) ? variant.first : symbolic);
  // If there are too many messages in flight to store each copy, only the covering or the bounded
  // search is likely to give the result.
  if (favorsCovering(variant)) return row.stores === 'any number of copies';
  const deepest = deepestOf(running.filter(decidesAllOpen));
  // A search that has left out some properties is the only hope for the others, if no search for all
  // of them can finish.
  if (search.model !== variant.model && (deepest?.knows('unbounded messages') ?? true)) return true;
  // If the symbolic search is far faster than the plain search, the symbolic search is ahead. The
  // deepest search that merges states, as by symmetry, also counts as ahead: each of its states
  // stands for an unknown number of others, so its speed can't be compared.
  if (symbolic !== undefined && leadsBy(symbolicLeadFactor, symbolic))
    return search === symbolic || (search === deepest && mergesStates(search));
  return search === (deepest ?? symbolic ?? search);
}

/**
 * Whether the plain search should finish the work of a symbolic search that has found all states.
 * Their number shows how much the plain search needs.
 */
function isPlainCheaper({ status, work, variant: { first } }: ScheduledSearch): boolean {
  const plainWork = (first!.work * status.states) / first!.status.states;
  const mayFinish = first!.state === 'running' && plainWork < workLimits.promising;
  return mayFinish && work > symbolicFraction * plainWork;
}

/**
 * Whether a state of a breadth-first search stands for many. The plain search only drops the
 * messages that roles declare obsolete, which may save little, so that counts for one attempt.
 */
function mergesStates(search: ScheduledSearch): boolean {
  const { first, model } = search.variant;
  const dropsMessages = model.processes.some(({ obsolete }) => obsolete !== undefined);
  return search !== first || (dropsMessages && search.work < workLimits.attempt);
}

/** Whether a search can decide all the properties that its variant has yet to decide. */
export function decidesAllOpen(search: ScheduledSearch): boolean {
  return !search.variant.hasOpen((property) => !search.decides(property));
}

/** Whether a search that stores sets of states finds these much faster than the plain search. */
export function isFarAhead(search: ScheduledSearch): boolean {
  return search.row.stores === 'sets of states' && leadsBy(symbolicTrialFactor, search);
}

/**
 * Whether a search has more states than the first search of its variant, and `factor` times as many
 * for the same work.
 */
function leadsBy(factor: number, { status, work, variant: { first } }: ScheduledSearch): boolean {
  return status.states > first!.status.states * Math.max(1, (factor * work) / first!.work);
}

/**
 * Whether the searches for models with ever more messages in flight (`covering` and `bounded`)
 * should get most of the work. A state costs them thirty times as much as it costs the plain
 * search, so they are only favored once the plain search can't finish.
 */
function favorsCovering(variant: Variant): boolean {
  const covering = variant.running.find(({ row }) => row.stores === 'any number of copies');
  if (covering === undefined) return false;
  if (hasUnboundedCopies(variant)) return true;
  // In a finite model, the covering search may have as many states as the other searches. So it is
  // only favored for a while, and only if it can decide all open properties of a model that is too
  // large for the plain search.
  return (
    covering.knows('unbounded messages') &&
    !variant.hasOpen((property) => !isCoverable(property)) &&
    statesMinOf(variant) > plainStatesMax &&
    covering.work < Math.max(workLimits.promising, coveringFraction * variant.work)
  );
}

/** A proved lower bound on the number of states of a variant. */
function statesMinOf({ searches }: Variant): number {
  return Math.max(...searches.map((search) => search.fact('states at least')?.count ?? 0));
}

/**
 * Whether ever more messages that are not obsolete can be in flight, so that no search can store
 * every state.
 */
export function hasUnboundedCopies({ model, searches, check }: Variant): boolean {
  // Copies of a message can only be counted if the network keeps no order.
  if (model.network.order !== 'unordered') return false;
  // If stored times age, trust the random runs (the climb) when they have seen ever more messages
  // in flight. Messages with timestamps all differ, so no other search would notice a loop that
  // adds copies of one message.
  if (model.clocks?.ages !== undefined && check.fact('growth')?.growth.isOfMessages === true)
    return true;
  // Prefer the search that drops obsolete messages as the judge of whether messages pile up. The
  // plain search keeps such messages, and so may see endless growth that dropping them removes.
  const reduced = searches.find(({ row }) => row.stateCost && row.dropsObsolete);
  const smallest = reduced && !reduced.knows('no obsolete messages') ? reduced : searches[0]!;
  const covering = searches.filter(({ row }) => row.stores === 'any number of copies');
  return [smallest, ...covering].some((search) => search.knows('unbounded messages'));
}

/** Of some searches, the breadth-first search that gets deepest for the same work. */
export function deepestOf(searches: readonly ScheduledSearch[]): ScheduledSearch | undefined {
  const [first, ...others] = searches.filter(({ row }) => row.stateCost !== undefined);
  return others.reduce((best, other) => {
    const [bestStates, states] = statesAtSameDepth(best!, other);
    return states * other.row.stateCost! < bestStates * best!.row.stateCost! ? other : best;
  }, first);
}

/**
 * Whether a search will probably run into a limit, such as `statesMax`, that has already ended
 * another search. That is assumed if it has about as many states as the other search up to the same
 * depth, or more.
 */
export function willReachLimit(search: ScheduledSearch): boolean {
  return search.variant.searches.some((other) => {
    const [states, otherStates] = statesAtSameDepth(search, other);
    return other.limit !== undefined && otherStates > 0 && states > sameSizeFraction * otherStates;
  });
}

/**
 * The states of two searches up to the greatest depth that both have reached. 0 if one of them
 * isn't breadth-first.
 */
function statesAtSameDepth(one: ScheduledSearch, other: ScheduledSearch): [number, number] {
  const levels = levelsOf(one);
  const otherLevels = levelsOf(other);
  const depth = Math.min(levels.length, otherLevels.length) - 1;
  return [levels[depth] ?? 0, otherLevels[depth] ?? 0];
}

/**
 * For each depth that a breadth-first search has reached, the number of states before that depth.
 * Empty for other searches.
 */
export function levelsOf(search: ScheduledSearch): readonly number[] {
  return search.fact('levels')?.statesBefore ?? [];
}

/**
 * An estimate of the total work of a breadth-first search at its end, from how its number of states
 * per depth develops.
 */
export function workAtEnd({ progress: { distinct, remaining }, work }: ScheduledSearch): number {
  return work * (1 + (remaining?.max ?? Infinity) / distinct);
}

/**
 * Whether a search is breadth-first, and has done at least half of the work that it is expected to
 * need.
 */
export function isHalfDone(search: ScheduledSearch): boolean {
  if (search.row.stateCost === undefined) return false;
  return search.status.hasVerdicts === true || workAtEnd(search) < 2 * search.work;
}

/**
 * Whether the most promising prover of a variant will probably finish. A breadth-first search is
 * judged by how its number of states per depth develops. Any other search is likely to finish if it
 * has verdicts, or hasn't run for long.
 */
export function isEndInSight(variant: Variant): boolean {
  const ahead = variant.running.filter((one) => one.row.proves !== 'nothing' && isAhead(one));
  return ahead.some((search) =>
    search.row.stateCost === undefined
      ? search.status.hasVerdicts === true || variant.work < workLimits.prove
      : workAtEnd(search) < hopefulFactor * Math.max(search.work, workLimits.offer),
  );
}

/**
 * Whether a prover should give up, because all searches that store single states have ended and it
 * has done many times their work. With little memory, it could otherwise take arbitrarily long.
 */
export function hasOutlastedOthers({ variant, work }: ScheduledSearch): boolean {
  const explicit = variant.searches.filter(({ row }) => row.stateCost);
  const theirWork = explicit.reduce((sum, search) => sum + search.work, 0);
  return !explicit.some(mayProve) && work > hopefulFactor * Math.max(theirWork, workLimits.offer);
}

/**
 * The work that a breadth-first search will have done when it reaches `depth`, if its states keep
 * growing by the same factor per depth as they last did.
 */
export function workToDepth(search: ScheduledSearch, depth: number): number {
  if (depth === Infinity) return Infinity;
  const levels = levelsOf(search);
  const perLevel = Math.max(1, levels.at(-1) ?? 1) / Math.max(1, levels.at(-2) ?? 1);
  return search.work * perLevel ** Math.max(0, depth - levels.length);
}

/**
 * The least work that a breadth-first search will have done when a delay has passed. Each tick adds
 * a depth, with at least as many states as the last one.
 */
export function workToOutlastDelay(search: ScheduledSearch, ticks: number): number {
  const levels = levelsOf(search);
  const statesPerTick = (levels.at(-1) ?? 0) - (levels.at(-2) ?? 0);
  const statesLeft = Math.max(0, ticks - levels.length) * statesPerTick;
  return search.work * (1 + statesLeft / Math.max(1, search.status.states));
}
