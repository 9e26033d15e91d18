/** How the searches of a portfolio share the work. Everything here is counted, and nothing is timed. */
import { isCoverable } from '../../engine/system/pile-up.ts';
import type { Member, Portfolio } from './portfolio.ts';

/** A search that is behind keeps a small share, because it may still overtake. */
export const shares = { favorite: 1, walks: 0.25, rest: 0.05 };
/** The work in which a new search shows what it can do. */
const trialWork = 200_000;
/** A search that has done this much work has taken long. */
export const longWork = 15_000_000;
/** With more states, the plain search takes minutes and gigabytes. */
const plainStatesMax = 50_000_000;
/** The symbolic search is ahead if it finds this many times the states for the same work. Its last states cost most. */
const symbolicLead = 8;

/** Whether a search is the likeliest to decide the open properties of a model whose data doesn't grow. */
export function isAhead(member: Member): boolean {
  const { portfolio, kind } = member;
  const [symbolic, covering] = [portfolio.member('symbolic'), portfolio.member('covering')];
  if (symbolic?.standing.hasVerdicts === true) return member === symbolic;
  if (favorsCovering(portfolio)) return member === covering || kind.name === 'bounded';
  const leader = leaderOf(portfolio);
  if (!symbolic || !leadsBy(symbolicLead, symbolic))
    return member === (leader ?? symbolic ?? covering);
  // The states of a reduced search stand for an unknown number of others, so it keeps its share.
  return member === symbolic || (member === leader && leader !== portfolio.first);
}

/** A search gets a trial if it could decide all open properties for all states. That of the symbolic one lasts longer while it leads. */
export function isOnTrial(member: Member): boolean {
  const { kind, work, portfolio } = member;
  const trials = kind.name === 'symbolic' && leadsBy(2, member) ? symbolicLead : 1;
  if (work >= trials * trialWork || member === portfolio.first || kind.proves !== 'all states')
    return false;
  if (pilesUp(portfolio)) return kind.name === 'covering';
  return !portfolio.needs((property) => !kind.decides(property));
}

/** Whether a search has more states than the plain one, and some times as many for the same work. */
function leadsBy(factor: number, { standing, work, portfolio: { first } }: Member): boolean {
  return standing.states > first.standing.states * Math.max(1, (factor * work) / first.work);
}

/** Each state of the covering search costs as much as thirty of the plain search, so it waits until that one can't finish. */
function favorsCovering(portfolio: Portfolio): boolean {
  const covering = portfolio.member('covering');
  if (pilesUp(portfolio)) return (covering ?? portfolio.member('bounded')) !== undefined;
  const suits = covering?.standing.hasRepeats === true && !needsEveryState(portfolio);
  // In a finite model, it may have as many controls as the others have states.
  return (
    suits &&
    portfolio.statesMin > plainStatesMax &&
    covering.work < Math.max(longWork, portfolio.work / 4)
  );
}

/** The best breadth-first search among those that can decide all open properties. */
function leaderOf(portfolio: Portfolio): Member | undefined {
  return deepestOf(
    portfolio.running.filter(({ kind }) => !portfolio.needs((one) => !kind.decides(one))),
  );
}

/** The breadth-first search that gets deepest for the same work. */
export function deepestOf(members: readonly Member[]): Member | undefined {
  const [first, ...others] = members.filter(({ kind }) => kind.stateCost !== undefined);
  return (
    first &&
    others.reduce((best, other) => {
      const [bestStates, otherStates] = statesAtSameDepth(best, other);
      return otherStates * other.kind.stateCost! < bestStates * best.kind.stateCost! ? other : best;
    }, first)
  );
}

/** Whether a search would reach a limit as another one has, because it has about as many states up to the same depth. */
export function isDoomed(member: Member): boolean {
  return member.portfolio.members.some((other) => {
    const [states, otherStates] = statesAtSameDepth(member, other);
    return other.standing.limit !== undefined && otherStates > 0 && states > 0.9 * otherStates;
  });
}

/** The states of two searches up to the greatest depth that both have reached. 0 if one has no levels. */
function statesAtSameDepth(...members: readonly [Member, Member]): readonly [number, number] {
  const [one = [], other = []] = members.map(({ standing }) => standing.statesBefore);
  const depth = Math.min(one.length, other.length) - 1;
  return [one[depth] ?? 0, other[depth] ?? 0];
}

/** Whether a property is open that the covering search can't decide. */
export function needsEveryState(portfolio: Portfolio): boolean {
  return portfolio.needs((property) => !isCoverable(property));
}

/** Whether messages that matter pile up, so that no search can visit every state. */
export function pilesUp({ model, members, first, growth }: Portfolio): boolean {
  if (model.network.order !== 'unordered') return false;
  // Copies with a timestamp all differ, so only the climb shows their pile.
  if (model.clocks?.ages !== undefined && growth?.isOfMessages === true) return true;
  const standingOf = (name: string) => members.find(({ kind }) => kind.name === name)?.standing;
  // The search without obsolete messages may be finite although the plain one is not.
  const reduced = standingOf('reduced');
  const smallest = reduced && !reduced.isRedundant ? reduced : first.standing;
  return smallest.hasRepeats === true || standingOf('covering')?.hasRepeats === true;
}

/** The work that a breadth-first search will have done at its end, if the trend of its levels holds. */
export function workAtEnd({ search, work }: Member): number {
  const { distinct, remaining } = search!.progress();
  return work * (1 + (remaining?.max ?? Infinity) / distinct);
}

/** Whether a search that doesn't store single states is ahead, or the levels of the leader promise an end. */
export function isEndInSight({ running, work }: Portfolio): boolean {
  return running
    .filter(isAhead)
    .some((member) =>
      member.kind.stateCost === undefined
        ? member.standing.hasVerdicts === true || work < 2 * longWork
        : workAtEnd(member) < 10 * Math.max(member.work, longWork),
    );
}
