import { absent, PairMap } from '../../engine/explore/pair-map.ts';
import { none, unit, type Diagrams } from './diagrams.ts';
import type { Encoding } from './encoding.ts';
import type { SymbolicMove } from './move.ts';
import type { Variable } from './variables.ts';

/**
 * Discovers the moves (transition rules) that sets of states enable. A chart is only run on a local
 * state and a message that occur together in one state, so it computes the same steps as in the
 * plain search.
 *
 * A delivery depends on two diagram variables, a channel and its receiver. It is discovered at the
 * one that is higher in the diagram, by looking up the values of the other one in the nodes below.
 */
export class Learner {
  /** All moves (transition rules) found so far, including those that change nothing. */
  readonly moves: SymbolicMove[] = [];
  /**
   * How often moves were computed: once for each value of a diagram variable, and once for each
   * delivery of a message to a process's local state.
   */
  learnedCount = 0;
  /**
   * The total number of messages in all contents of channels seen so far, for the estimate of
   * memory.
   */
  messageCount = 0;
  readonly #diagrams: Diagrams;
  readonly #encoding: Encoding;
  /**
   * For each diagram variable and each of its values, whether the steps that start from that value
   * alone, such as timeouts, have been computed.
   */
  readonly #hasOwnMoves: readonly boolean[][];
  readonly #offered: readonly (readonly number[])[][];
  /**
   * For each process, the pairs of a value of its diagram variable and a message for which the
   * delivery has been computed.
   */
  readonly #hasDeliveries: readonly PairMap[];
  /**
   * For each process, the position of the last diagram variable that holds messages to it, or -1 if
   * it receives none.
   */
  readonly #lastChannels: readonly number[];
  readonly #keys: Readonly<Record<'items' | 'ofValue' | 'ofItem' | 'all', number>>;

  constructor(diagrams: Diagrams, encoding: Encoding) {
    const { variables, slots } = encoding;
    this.#diagrams = diagrams;
    this.#encoding = encoding;
    this.#hasOwnMoves = variables.map(() => []);
    this.#offered = variables.map(() => []);
    this.#hasDeliveries = slots.processes.map(() => new PairMap());
    this.#lastChannels = slots.processes.map(
      (_, process) => encoding.channelsTo(process).at(-1)?.level ?? -1,
    );
    const key = diagrams.newKeys(4);
    this.#keys = { items: key, ofValue: key + 1, ofItem: key + 2, all: key + 3 };
  }

  /**
   * Computes the moves (transition rules) that the states of a set enable, and adds the new ones to
   * `moves`.
   */
  learnAll(set: number, level = 0): void {
    const diagrams = this.#diagrams;
    if (set === none || set === unit || diagrams.cached(this.#keys.all, set, 0) >= 0) return;
    diagrams.forEach(set, (value, child) => {
      this.learnAll(child, level + 1);
      this.learn(level, value, child);
    });
    diagrams.store(this.#keys.all, set, 0, unit);
  }

  /**
   * Computes the moves (transition rules) for one edge of a diagram, which gives the variable at
   * `level` this `value`: those that depend on the value alone, and the deliveries that combine it
   * with a variable further down.
   */
  learn(level: number, value: number, child: number): void {
    const variable = this.#encoding.variables[level]!;
    if (this.#hasOwnMoves[level]![value] !== true) {
      this.#hasOwnMoves[level]![value] = true;
      this.messageCount += this.#encoding.messageCount(variable, value);
      this.#add(this.#encoding.ownMoves(variable, value));
    }
    if (variable.to >= 0) this.#learnAtChannel(variable, value, child);
    else if (variable.kind === 'process') this.#learnAtProcess(variable, value, child);
  }

  #learnAtProcess(process: Variable, value: number, child: number): void {
    const diagrams = this.#diagrams;
    const items = this.#itemsTo(process.slot, child, process.level + 1);
    if (items === none || diagrams.cached(this.#keys.ofValue, items, value) >= 0) return;
    diagrams.forEach(items, (item) => this.#learnDelivery(process, value, item));
    diagrams.store(this.#keys.ofValue, items, value, unit);
  }

  #learnAtChannel(channel: Variable, value: number, child: number): void {
    const diagrams = this.#diagrams;
    const process = this.#encoding.variableOf(channel.to);
    if (process.level < channel.level) return;
    for (const item of this.#offeredBy(channel, value)) {
      const values = diagrams.valuesAt(child, process.level - channel.level - 1);
      if (diagrams.cached(this.#keys.ofItem, values, item) >= 0) continue;
      diagrams.forEach(values, (one) => this.#learnDelivery(process, one, item));
      diagrams.store(this.#keys.ofItem, values, item, unit);
    }
  }

  #learnDelivery(process: Variable, value: number, item: number): void {
    const known = this.#hasDeliveries[process.slot]!;
    if (known.get(value, item) !== absent) return;
    known.set(value, item, 0);
    this.#add(this.#encoding.deliveries(process, value, item));
  }

  /**
   * The ids of the in-flight messages that a process can receive from the channels in a diagram
   * node and its descendants. The result is a diagram with a single variable, whose values are
   * these ids.
   */
  #itemsTo(process: number, node: number, level: number): number {
    if (level > this.#lastChannels[process]!) return none;
    const diagrams = this.#diagrams;
    let items = diagrams.cached(this.#keys.items, node, process);
    if (items >= 0) return items;
    items = none;
    const variable = this.#encoding.variables[level]!;
    diagrams.forEach(node, (value, child) => {
      items = diagrams.union(items, this.#itemsTo(process, child, level + 1));
      if (variable.to !== process) return;
      const base = diagrams.begin();
      for (const item of this.#offeredBy(variable, value)) diagrams.push(item, unit);
      items = diagrams.union(items, diagrams.make(base));
    });
    return diagrams.store(this.#keys.items, node, process, items);
  }

  #offeredBy(channel: Variable, value: number): readonly number[] {
    const byValue = this.#offered[channel.level]!;
    byValue[value] ??= this.#encoding.offered(channel, value);
    return byValue[value];
  }

  #add(moves: readonly SymbolicMove[]): void {
    this.learnedCount += 1;
    for (const move of moves) this.moves.push(move);
  }
}
