import { FaultlineError } from '../../base/errors.ts';
import { BreadthFirst, type Limits } from '../../engine/explore/breadth-first.ts';
import type { StateTest } from '../../engine/explore/checks.ts';
import type { ShardLink } from './shard-log.ts';
import type { StateStore } from '../../engine/explore/state-store.ts';
import {
  expandSlots,
  slotsAt,
  Successors,
  type TransitionSystem,
} from '../../engine/explore/transition-system.ts';

/** Returns the index of the shard that stores and expands a state. */
export type OwnerOf = (slots: Int32Array) => number;

/**
 * To compare ways of dividing the states among shards, the steps of this many recently stored
 * states are sampled.
 */
const sampleMax = 1000;

/**
 * The inputs from which `ownersFor` divides the states among shards. They must be the same for all
 * processes.
 */
export interface OwnerOptions {
  readonly system: TransitionSystem;
  readonly link: Pick<ShardLink, 'shardCount'>;
  readonly limits: Pick<Limits, 'depthMax'>;
  readonly constraint?: StateTest | undefined;
  /**
   * The number of states that every process of the cluster explores on its own, to decide how to
   * divide the states. Only tests change it.
   */
  readonly sampledStates?: number | undefined;
}

/**
 * The number of states that every process of the cluster first explores on its own, to compute the
 * common local steps and to decide how to divide the states among the shards.
 */
const sampledStates = 50_000;

/**
 * Chooses how to divide the states among shards. Every process explores the same first states, so
 * all make the same choice.
 */
export function ownersFor(options: OwnerOptions): OwnerOf {
  const { system, link, constraint } = options;
  const sample = new BreadthFirst({
    system,
    checks: [],
    limits: {
      statesMax: options.sampledStates ?? sampledStates,
      depthMax: options.limits.depthMax,
      bytesMax: Infinity,
    },
    constraint,
  });
  try {
    sample.advance(Infinity);
    return chooseOwners(system, sample.store, link.shardCount);
  } catch (error) {
    const isAboutAll = error instanceof FaultlineError && ['FL401', 'FL405'].includes(error.code);
    if (isAboutAll || !(error instanceof FaultlineError)) throw error;
    // The spec has thrown an error. Put all states into one shard: the real search will meet the
    // error again, with a shortest path to it.
    return () => 0;
  }
}

/**
 * Divides states among shards by a few entries (slots) of the state array, such as the local states
 * of two of the protocol's processes. A step that changes none of them stays in its shard, so few
 * states have to be sent.
 *
 * The slots are chosen by measurement: one after the other, as long as the sum of two costs
 * decreases. These are the share of steps that leave their shard, and how much the largest shard
 * exceeds the mean.
 *
 * Cost: one expansion for each measured state. All processes must call it with equal stores.
 *
 * @param store - States that have been expanded, or whose expansions can be computed.
 */
function chooseOwners(system: TransitionSystem, store: StateStore, shardCount: number): OwnerOf {
  const steps = sampleSteps(system, store);
  const slotCount = steps[0]?.from.length ?? 0;
  let chosen: readonly number[] = [];
  let cost = Infinity;
  for (;;) {
    const candidates = Array.from({ length: slotCount }, (_, slot) => [...chosen, slot])
      .filter((slots) => new Set(slots).size === slots.length)
      .map((slots) => ({ slots, cost: costOf(ownerBy(slots, shardCount), steps, shardCount) }));
    const best = candidates.reduce((least, one) => (one.cost < least.cost ? one : least), {
      slots: chosen,
      cost,
    });
    if (best.slots === chosen) return ownerBy(chosen, shardCount);
    chosen = best.slots;
    cost = best.cost;
  }
}

interface SampleStep {
  readonly from: Int32Array;
  readonly to: readonly Int32Array[];
}

function sampleSteps(system: TransitionSystem, store: StateStore): readonly SampleStep[] {
  const sink = new Successors();
  const steps: SampleStep[] = [];
  for (let index = Math.max(0, store.count - sampleMax); index < store.count; index += 1) {
    const from = slotsAt(store.layout, store.segmentOf(index), store.offsetOf(index));
    expandSlots(system, from, sink);
    system.represent?.(sink, 0);
    const { layout } = system;
    const to = Array.from({ length: sink.count }, (_, item) =>
      slotsAt(layout, sink.words, item * layout.wordCount),
    );
    steps.push({ from, to });
  }
  return steps;
}

function ownerBy(chosen: readonly number[], shardCount: number): OwnerOf {
  return (slots) => {
    let hash = 0;
    for (const slot of chosen) hash = Math.imul(hash ^ slots[slot]!, 0x9e3779b1) + slot;
    hash = Math.imul(hash ^ (hash >>> 15), 0x85ebca6b);
    return ((hash ^ (hash >>> 13)) >>> 0) % shardCount;
  };
}

function costOf(ownerOf: OwnerOf, steps: readonly SampleStep[], shardCount: number): number {
  const sizes = new Array<number>(shardCount).fill(0);
  let taken = 0;
  let left = 0;
  for (const { from, to } of steps) {
    const owner = ownerOf(from);
    sizes[owner]! += 1;
    taken += to.length;
    left += to.filter((next) => ownerOf(next) !== owner).length;
  }
  const excess = (Math.max(...sizes) * shardCount) / Math.max(1, steps.length) - 1;
  return left / Math.max(1, taken) + excess;
}
