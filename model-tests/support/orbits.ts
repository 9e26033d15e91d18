import type { CheckRun } from '#faultline';
import { Exchanges, storedSlots } from '#faultline/internal';

/**
 * Counts the classes of states that differ only by a permutation of symmetric processes, by taking
 * every image of every state of a search without symmetry.
 *
 * @param queues - The paths of lists in which the order of processes matters.
 */
export function orbitCount(
  { system, search: { store } }: CheckRun,
  queues?: ReadonlySet<string>,
): number {
  const exchanges = new Exchanges(system.stateSlots, queues);
  exchanges.addChannels();
  // A channel that a state doesn't use yet is 0.
  const textOf = (slots: Int32Array) => slots.join().replace(/(,0)+$/, '');
  const open = Array.from({ length: store.count }, (_, state) => storedSlots(store, state));
  const left = new Set(open.map(textOf));
  let count = 0;
  for (const start of open) {
    if (!left.delete(textOf(start))) continue;
    count += 1;
    const images = [start];
    for (let state = images.pop(); state !== undefined; state = images.pop()) {
      for (const exchange of exchanges.ofNeighbors) {
        const image = exchange.of(state);
        if (left.delete(textOf(image))) images.push(image);
      }
    }
  }
  return count;
}
