import type { ProcessView } from '../../protocol/view.ts';
import { processView } from './chart-views.ts';
import type { Seen } from './questions.ts';

/** More views are dropped all together. */
const viewsMax = 2 ** 13;

/**
 * The views of processes that a property has read, by local state. A property that runs in most states of a system meets the
 * same few local states again and again. Their views have reported their questions, and know their answers.
 */
export class KeptViews {
  readonly ask: Seen['ask'];
  /** By twice the slot, plus the side. */
  #views: Map<number, ProcessView>[] = [];
  #count = 0;
  #generation = 0;

  constructor(ask: Seen['ask']) {
    this.ask = ask;
  }

  /** See `Seen.processView`. */
  readonly processView = (seen: Seen, slot: number): ProcessView => {
    const { stateSlots, side, slots } = seen;
    // The local states of a single process don't come back.
    if (stateSlots.processes.length === 1) return processView(seen, slot);
    const { generation } = stateSlots.propertyValues;
    if (generation !== this.#generation || this.#count === viewsMax) {
      [this.#views, this.#count, this.#generation] = [[], 0, generation];
    }
    const views = (this.#views[2 * slot + side] ??= new Map());
    const local = stateSlots.partsOf(slot).locals.table[slots[slot]!]!;
    let view = views.get(local);
    if (view === undefined) {
      views.set(local, (view = processView({ ...seen, ask: this.ask }, slot)));
      this.#count += 1;
    }
    return view;
  };
}
