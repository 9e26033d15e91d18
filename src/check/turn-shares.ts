import type { SearchName } from './contenders.ts';
import { searchModes, type SearchMode } from './search-modes.ts';

/** How far a search has come. All of it is counted, and nothing is timed. */
export interface Standing {
  readonly name: SearchName;
  /** Its work so far, in about microseconds. */
  readonly work: number;
  /** The number of states that it has found. */
  readonly states: number;
  /** Of an explicit search: for each depth, the number of states before it. */
  readonly statesBefore?: readonly number[];
  /** Of the symbolic search: whether it has all states, and is deciding properties. */
  readonly isExplored?: boolean;
  /** Of the covering search: whether processes repeat messages. That is what it is best at. */
  readonly hasRepeats?: boolean;
}

/** What the shares depend on, besides the searches that are running. */
export interface TurnState {
  /** The work of all searches so far. */
  readonly work: number;
  /** A lower bound on the number of reachable states. */
  readonly statesMin: number;
  /** Whether a liveness property is undecided. */
  readonly needsLiveness: boolean;
  /** Whether a property is undecided that the covering search can't decide. */
  readonly needsEveryState: boolean;
  /** Whether a property about deadlocks is undecided. */
  readonly needsDeadlocks: boolean;
  /** Whether messages that matter pile up, so that no search can visit every state. */
  readonly isEndless: boolean;
}

/** The work of a search's first turn, which shows what it can do, and the mode that says what it decides. */
export const entries = {
  plain: { trial: 0, mode: 'plain' },
  symbolic: { trial: 600_000, mode: 'symbolic' },
  reduced: { trial: 300_000, mode: 'plain' },
  symmetric: { trial: 250_000, mode: 'symmetry' },
  covering: { trial: 300_000, mode: undefined },
  bounded: { trial: 0, mode: 'plain' },
  walks: { trial: 0, mode: undefined },
} as const satisfies Record<SearchName, { trial: number; mode: SearchMode | undefined }>;

/** Whether a search still has its first turn. That of the symbolic one is longer while it has far more states than the plain one. */
export function isOnTrial(
  search: Standing,
  standings: readonly Standing[],
  race: TurnState,
  scale = 1,
): boolean {
  if (race.isEndless && search.name !== 'covering') return false;
  // Another search has to visit every state in any case.
  if (search.name === 'covering' && race.needsEveryState && !race.isEndless) return false;
  const plain = standings.find(({ name }) => name === 'plain');
  const isFaster =
    search.name === 'symbolic' &&
    search.states > Math.max(2 * (plain?.states ?? Infinity), leadStatesMin);
  return search.work < scale * entries[search.name].trial * (isFaster ? 3 : 1);
}

/** Whether a search can prove liveness properties. */
export function provesLiveness(name: SearchName): boolean {
  const { mode } = entries[name];
  return mode !== undefined && searchModes[mode].decidesLiveness;
}

/** The cost of a state, relative to the plain search. An inference needs several rounds, and symmetry sorts each state. */
const stateCosts: Partial<Record<SearchName, number>> = { plain: 1, reduced: 2, symmetric: 7 };

/** With more states, the plain search takes minutes and gigabytes. */
const plainStatesMax = 50_000_000;

/** With fewer states, a lead of the symbolic search means little: the plain one is still slow while it fills its tables. */
const leadStatesMin = 1_000_000;

/** The symbolic search is ahead if it finds this many times the states for the same work. Its last states cost most. */
const symbolicLead = 8;

/** After this much work, the favorite may not be one. The others get three times their share, and random walks begin. */
export const longRaceWork = 15_000_000;

/**
 * The share of the next turns for each search, relative to 1 for a favorite.
 *
 * The explicit searches visit the same behaviors level by level, so the one with the fewest states up to a depth is ahead of
 * the others. The symbolic search has no levels, and is judged by the states that it has found. A search that is behind
 * keeps a small share, because it may still overtake.
 */
export function turnShares(standings: readonly Standing[], race: TurnState): readonly number[] {
  const explicit = standings.filter(({ statesBefore }) => statesBefore !== undefined);
  const isHopeless = ({ name }: Standing) => name === 'plain' && race.statesMin > plainStatesMax;
  const ahead = bestOf(explicit, isHopeless);
  const able = explicit.filter(({ name }) => !race.needsLiveness || provesLiveness(name));
  const leader = bestOf(able, isHopeless);
  const symbolic = standings.find(({ name }) => name === 'symbolic');
  const patience = race.work < longRaceWork ? 1 : 3;
  const canFinish = symbolic !== undefined || explicit.some((one) => !isHopeless(one));
  const covering = standings.find(({ name }) => name === 'covering');
  const isCoveringUseful = covering?.hasRepeats === true && !race.needsEveryState;
  // Each of its states costs as much as thirty of the plain search, so it waits until that one is hopeless.
  const isCoveringFavored = isCoveringUseful && race.statesMin > plainStatesMax;
  // In a finite model, it may have as many controls as the others have states.
  const isOutrun = race.isEndless
    ? standings.some(({ name }) => name === 'covering' || name === 'bounded')
    : isCoveringFavored && covering.work < longRaceWork;
  // A deadlock may be near the start, and yet need more copies than a bound allows.
  const isBehind =
    isOutrun && !(race.needsDeadlocks && standings.some(({ name }) => name === 'bounded'));
  const ofExplicit = isBehind ? 0.15 : symbolic?.isExplored === true ? 0.25 : 1;
  const isCoveringDue = isCoveringUseful && race.work >= longRaceWork;
  const ofCovering = isCoveringDue ? 0.3 : (race.needsEveryState ? 0.01 : 0.02) * patience;
  return standings.map((standing) => {
    if (standing.name === 'walks') return canFinish ? 0.1 : 0.5;
    if (standing.name === 'bounded') return 1;
    if (standing === covering) return isOutrun ? 1 : ofCovering;
    if (standing === symbolic && !isAhead(symbolic, leader, race)) return 0.05 * patience;
    if (standing === symbolic) return isOutrun && symbolic.isExplored !== true ? 0.2 : 1;
    // It can only find bugs.
    if (standing === leader && isHopeless(standing)) return symbolic ? 0.3 * ofExplicit : 1;
    if (standing === leader) return ofExplicit;
    // It leaves liveness to the leader, but finds the other bugs sooner.
    return standing === ahead ? 0.5 * ofExplicit : 0.015 * patience;
  });
}

/** The explicit search that gets deepest for the same work. */
export function bestOf<One extends Levels>(
  searches: readonly One[],
  isHopeless: (search: One) => boolean = () => false,
): One | undefined {
  return searches.reduce<One | undefined>((best, other) => {
    if (best === undefined) return other;
    const [bestStates, otherStates] = statesAtSameDepth(best, other);
    // Any reduction is better than a search that can't finish.
    if (isHopeless(best) && otherStates < bestStates) return other;
    const isCheaper = otherStates * stateCosts[other.name]! < bestStates * stateCosts[best.name]!;
    return isCheaper ? other : best;
  }, undefined);
}

/** Whether an explicit search has about as many states as another up to the same depth, or more. */
export function isNoSmaller(search: Levels, other: Levels): boolean {
  const [states, otherStates] = statesAtSameDepth(search, other);
  return otherStates > 0 && states > 0.9 * otherStates;
}

type Levels = Pick<Standing, 'name' | 'statesBefore'>;

/** The states of two searches up to the greatest depth that both have reached. 0 if one has no levels. */
function statesAtSameDepth(
  { statesBefore: one = [] }: Levels,
  { statesBefore: other = [] }: Levels,
): readonly [number, number] {
  const depth = Math.min(one.length, other.length) - 1;
  return [one[depth] ?? 0, other[depth] ?? 0];
}

function isAhead(symbolic: Standing, leader: Standing | undefined, race: TurnState): boolean {
  if (leader === undefined || symbolic.isExplored === true) return true;
  if (race.statesMin > plainStatesMax) return true;
  const isFaster = symbolic.states * leader.work > symbolicLead * leader.states * symbolic.work;
  // The states of a reduced search stand for an unknown number of others.
  return isFaster && leader.name === 'plain' && symbolic.states > leadStatesMin;
}
