/**
 * From alarms to paths through the nodes. A node has the messages and observations of all paths to
 * it, so this searches again without these unions. It only visits nodes that can reach an alarm,
 * the nearest first.
 */
import type { Pausable } from '../../engine/explore/pausable.ts';
import { limitOf } from '../../protocol/faults.ts';
import { awakePlace, type RoundMove } from './round-moves.ts';
import type { RoundNodes } from './round-nodes.ts';
import type { Alarm, RoundSearch, Waypoint } from './round-search.ts';

/** A path from an initial state to a violation. */
export interface AlarmPath {
  /** The local states of all processes at the start. */
  readonly start: readonly number[];
  readonly waypoints: readonly Waypoint[];
}

/** The search for paths gives up after this many states. */
const statesMax = 200_000;
/** A crash counts as this many steps, because the model may allow only a few. */
const crashDistance = 20;
const unreachable = 2 ** 30;

/** A node with the sets of one path to it. */
interface PathState {
  readonly roundIndex: number;
  readonly node: number;
  readonly sets: Int32Array;
  readonly crashCount: number;
  readonly previous?: PathState;
  readonly move?: RoundMove;
}

/** Lists paths to the alarms of the current round. It yields undefined to pause. */
export function* pathsTo(
  search: RoundSearch,
  alarms: readonly Alarm[],
): Generator<AlarmPath | undefined> {
  const { rounds, steps } = search;
  const distances = yield* distancesTo(search, alarms);
  const distanceOf = ({ roundIndex, node, move }: PathState) =>
    (distances[roundIndex]![node] ?? unreachable) + (move?.isCrash === true ? crashDistance : 0);
  const { crash, total = Infinity } = steps.stateSlots.model.faults;
  const crashesMax = Math.min(limitOf(crash), total);
  const alarmsByNode = Map.groupBy(alarms, ({ node }) => node);
  const starts = [...new Map(steps.starts().map((start) => [start.join(), start])).values()];
  const empty = new Int32Array(steps.processCount + 1);
  const stack = starts.map((_, node): PathState => ({
    roundIndex: 0,
    node,
    sets: empty,
    crashCount: 0,
  }));
  const visited = new Map<string, number>();
  while (stack.length > 0 && visited.size < statesMax) {
    const state = stack.pop()!;
    const { roundIndex, node, crashCount } = state;
    const round = rounds[roundIndex]!;
    const sets = state.sets.slice();
    round.saturate(round.placesOf(node), sets);
    const key = `${roundIndex} ${node} ${sets.join()}`;
    if ((visited.get(key) ?? Infinity) <= crashCount) continue;
    visited.set(key, crashCount);
    search.expansionCount += 1;
    if (visited.size % 200 === 0) yield;
    for (const alarm of round === search.current ? (alarmsByNode.get(node) ?? []) : [])
      if (alarm.isShownBy?.(sets.at(-1)!) !== false) yield pathOf(state, starts, alarm);
    const next = successorsOf(search, state, sets).filter(
      (one) => distanceOf(one) < unreachable && one.crashCount <= crashesMax,
    );
    stack.push(...next.sort((one, other) => distanceOf(other) - distanceOf(one)));
  }
}

function successorsOf(search: RoundSearch, previous: PathState, sets: Int32Array): PathState[] {
  const { roundIndex, node, crashCount } = previous;
  const round = search.rounds[roundIndex]!;
  const found: PathState[] = [];
  forEachMove(round, node, sets, (move, target) =>
    found.push({
      roundIndex,
      node: target,
      sets: sets.map((set, at) => search.sets.union(set, move.adds[at]!)),
      crashCount: crashCount + Number(move.isCrash),
      previous,
      move,
    }),
  );
  if (round === search.current) return found;
  const exit = { node: round.exits.at(node), sets: search.lastingOf(sets), crashCount, previous };
  return [...found, { ...exit, roundIndex: roundIndex + 1 }];
}

/** Calls `visit` with each move from a node that leads to a known node. */
function forEachMove(
  round: RoundNodes,
  node: number,
  sets: Int32Array,
  visit: (move: RoundMove, target: number) => void,
): void {
  const places = round.placesOf(node);
  for (const [process, place] of places.entries()) {
    for (const move of round.moves.movesIn(round.moves.listOf(place, sets[process]!))) {
      places[process] = awakePlace(move.to);
      const target = round.find(places, sets, move.adds);
      if (target >= 0) visit(move, target);
    }
    places[process] = place;
  }
}

/**
 * For each round and node, about the fewest moves to an alarm. Most moves lead to a later node, so
 * a few backward passes find these without a list of edges.
 */
function* distancesTo(
  search: RoundSearch,
  alarms: readonly Alarm[],
): Pausable<Int32Array[], undefined> {
  const all: Int32Array[] = [];
  for (const round of search.rounds.toReversed()) {
    const later = all[0];
    const distances = Int32Array.from({ length: round.table.count }, (_, node) =>
      later === undefined ? unreachable : later[round.exits.at(node)]!,
    );
    if (later === undefined) for (const { node } of alarms) distances[node] = 0;
    for (let hasReachedMore = true; hasReachedMore;) {
      hasReachedMore = false;
      for (let node = distances.length - 1; node >= 0; node -= 1) {
        if (node >= round.expandedCount) continue;
        const before = distances[node]!;
        forEachMove(round, node, round.setsOf(node), ({ isCrash }, target) => {
          const distance = distances[target]! + (isCrash ? crashDistance : 1);
          distances[node] = Math.min(distances[node]!, distance);
        });
        hasReachedMore ||= before === unreachable && distances[node]! < unreachable;
        if ((search.expansionCount += 1) % 2000 === 0) yield;
      }
    }
    all.unshift(distances);
  }
  return all;
}

function pathOf(end: PathState, starts: readonly (readonly number[])[], alarm: Alarm): AlarmPath {
  const waypoints: Waypoint[] = [...alarm.lastSteps];
  let state = end;
  for (; state.previous !== undefined; state = state.previous)
    if (state.move !== undefined) waypoints.unshift(state.move);
  return { start: starts[state.node]!, waypoints };
}
