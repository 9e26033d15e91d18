import type { Random } from '../../base/random.ts';
import { actionType } from '../../engine/system/action.ts';
import { weighKind } from '../walks/weights.ts';
import type { ZoneEdge, ZoneGraph } from './zone-graph.ts';
import type { ZoneNode } from './zone-store.ts';

/**
 * At random, each walk through the zones gives each type of action a weight from this range. The
 * higher the weight, the more often the walk picks that type.
 */
const kindWeights = { from: 1, to: 8 };

/**
 * A random walk picks a fault this many times less often than another action, so that the protocol
 * gets far between faults.
 */
const faultRarity = 40;

interface ZoneWalkOptions {
  readonly stepsMax: number;
  readonly random: Random;
  /** Whether the search now represents states differently than the graph, which ends the walk. */
  readonly isStale: () => boolean;
  /** Gets each error that the model's code throws in a step. It may throw to end the walk. */
  readonly onError: (error: Error) => void;
}

/** Yields the nodes of a random walk through exact zones, from `root`. */
export function* walkZones(
  graph: ZoneGraph,
  root: ZoneNode,
  { stepsMax, random, isStale, onError }: ZoneWalkOptions,
): Generator<ZoneNode, void> {
  // Each walk gives the kinds of steps different weights, so that it can build up a long series
  // of similar steps.
  const weights = new Map<string, number>();
  const weightOf = ({ effect: { action, role } }: ZoneEdge) =>
    weights.getOrInsertComputed(
      typeof action === 'number' ? '' : actionType(action),
      () => weighKind(kindWeights, random.fraction()) / (role === 'fault' ? faultRarity : 1),
    );
  let node = root;
  for (let count = 0; count < stepsMax; count += 1) {
    let next = node;
    let best = Infinity;
    const { edges, errors } = graph.expand(node.discrete, node.zone);
    if (isStale()) return;
    for (const { error } of errors) onError(error!);
    const offers = edges.flatMap((edge, via) =>
      graph.zonesAfter(edge).map((zone) => ({ edge, via, zone })),
    );
    for (const { edge, via, zone } of offers) {
      const draw = -Math.log(random.fraction()) / weightOf(edge);
      if (draw < best) {
        next = { discrete: edge.target, zone, parent: node, via, merged: [] };
        best = draw;
      }
    }
    if (isStale()) return;
    node = next;
    yield node;
  }
}
