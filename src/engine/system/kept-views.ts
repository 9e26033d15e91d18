import { setKey } from '../../protocol/values/copies.ts';
import { Trait } from '../../protocol/values/tuples.ts';
import type { ProcessView } from '../../protocol/view.ts';
import { contextQuestion, contextView, lastingProcessView, processView } from './chart-views.ts';
import type { SlotQuestion } from './decision-tree.ts';
import { answered, question, type Seen } from './questions.ts';

/** The cache of views is cleared when it reaches this size. */
const viewsMax = 2 ** 13;

interface KeptView {
  readonly view: ProcessView;
  /**
   * Whether the view contains a record whose order of keys a property could read without that read
   * being recorded.
   */
  readonly hasOrder: boolean;
}

/**
 * Caches the views of processes that a property has read, by local state. A property that runs in
 * most global states sees the same few local states again and again. A cached view has already
 * reported its reads, and has their values.
 *
 * A proxy takes ten times as long to read as a plain record. So when a local state recurs, its
 * context becomes a plain record, and the keys that the property is known to read are reported up
 * front.
 */
export class KeptViews {
  readonly ask: Seen['ask'];
  readonly #asked: ReadonlyMap<string, SlotQuestion>;
  /**
   * The cached views, indexed by `2 * slot + side` and then by local state. Null for a local state
   * that has occurred only once.
   */
  #views: Map<number, KeptView | null>[] = [];
  #count = 0;
  #generation = 0;

  /** @param asked - Everything that the property has read so far, by key. */
  constructor(ask: Seen['ask'], asked: ReadonlyMap<string, SlotQuestion>) {
    this.ask = ask;
    this.#asked = asked;
  }

  /** See `Seen.processView`. */
  readonly processView = (seen: Seen, slot: number): ProcessView => {
    const { stateSlots, side, slots } = seen;
    const { propertyValues } = stateSlots;
    // With a single process, each local state occurs only once, so caching gains nothing.
    if (stateSlots.processes.length === 1) return processView(seen, slot);
    if (propertyValues.generation !== this.#generation || this.#count === viewsMax) {
      [this.#views, this.#count, this.#generation] = [[], 0, propertyValues.generation];
    }
    const views = (this.#views[2 * slot + side] ??= new Map());
    const local = stateSlots.partsOf(slot).locals.table[slots[slot]!]!;
    let kept = views.get(local);
    if (kept === undefined) {
      views.set(local, null);
      this.#count += 1;
      return processView(seen, slot);
    }
    if (kept === null) views.set(local, (kept = this.#keep({ ...seen, ask: this.ask }, slot)));
    propertyValues.hasOrder ||= kept.hasOrder;
    return kept.view;
  };

  #keep(seen: Seen, slot: number): KeptView {
    const { tuples } = seen.stateSlots.values;
    const reader = contextView(seen, slot);
    const number = usualContext(seen, slot);
    if (number === undefined)
      return { view: lastingProcessView(seen, slot, reader), hasOrder: false };
    const [keys, ...fields] = tuples.partsOf(number);
    const context: Record<string, unknown> = {};
    let hasOrder = tuples.has(keys!, Trait.keyOrder);
    for (const [at, field] of fields.entries()) {
      const key = tuples.simpleValue(tuples.partOf(keys!, at)) as string;
      const { asked, numberFor } = contextQuestion(seen, slot, key);
      // Sets, Maps and constants stay behind getters, because the checks of order and identity must
      // know which evaluations read them.
      if (
        this.#asked.has(asked[0].key) &&
        !tuples.has(numberFor(seen.slots[slot]!), Trait.entryOrder | Trait.constant)
      ) {
        setKey(context, key, reader[key]);
        hasOrder ||= tuples.has(field, Trait.keyOrder);
      } else Object.defineProperty(context, key, { get: () => reader[key], enumerable: true });
    }
    return { view: lastingProcessView(seen, slot, Object.freeze(context)), hasOrder };
  }
}

/**
 * The number of a process's context, or undefined if its keys differ from those of the chart's
 * first context. A plain record can't report that a property lists its keys or reads a missing key.
 * So this function records a read of whether the keys are the usual ones.
 */
function usualContext(seen: Seen, slot: number): number | undefined {
  const { stateSlots } = seen;
  const { tuples } = stateSlots.values;
  const table = stateSlots.processes[slot]!;
  const { locals } = stateSlots.partsOf(slot);
  const contextAt = (value: number) =>
    stateSlots.contextOf(table, table.locals.chartStateOf(locals.table[value]!));
  const asked = question(stateSlots, slot, 'usual keys', () => {
    const first = stateSlots.contextOf(table, 0);
    const isUsual = (context: number | undefined) =>
      context !== undefined &&
      first !== undefined &&
      tuples.partOf(context, 0) === tuples.partOf(first, 0);
    return { numberFor: (value) => tuples.simple(isUsual(contextAt(value))), parts: locals };
  });
  return answered(seen, asked) === true ? contextAt(seen.slots[slot]!) : undefined;
}
