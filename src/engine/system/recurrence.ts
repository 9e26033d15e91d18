import { strongComponents, type Edges } from '../explore/liveness/strong-components.ts';
import { finish } from '../explore/pausable.ts';
import { effectCount, moveLength, runLength, type Arena } from './move-arena.ts';
import type { SlotTables } from './slot-tables.ts';
import type { Recurrence } from '../explore/transition-system.ts';

/** The moves of a slot value. */
export interface KnownRun {
  readonly slot: number;
  readonly value: number;
  /** The position of these moves in the `Arena`. */
  readonly run: number;
}

/** The tables that a search has filled. */
export interface KnownTables {
  readonly tables: SlotTables;
  readonly arena: Arena;
  readonly runs: Iterable<KnownRun>;
  readonly actionCount: number;
}

/**
 * Finds the steps that may be on a cycle of the state graph, using only the tables of moves.
 *
 * A cycle returns every slot to its value. So each change of a slot must lie on a cycle in the
 * graph of that slot's values, and moves with any other change are removed. That also removes their
 * changes of other slots, which may break more cycles. This repeats until nothing changes.
 *
 * Cost: one pass over the tables per round. Few rounds are needed.
 */
export function recurrenceIn(known: KnownTables): Recurrence {
  const { tables, actionCount } = known;
  const changes = new Changes(known);
  let components = changes.components();
  while (changes.removeOthers(components)) components = changes.components();
  const { memory } = tables;
  const actions = memory.allocate(actionCount);
  for (const { action } of changes.moves) actions[action] = 1;
  const shared = memory.allocate(components.length, false);
  shared.set(components);
  return { actions, components: shared };
}

/**
 * A move as a change of its own slot from one value to another, and the operators that it applies
 * to other slots.
 */
interface KnownMove {
  readonly action: number;
  readonly from: number;
  readonly to: number;
  readonly effects: readonly OperatorSteps[];
}

/**
 * The known results of an operator, as a flat list of pairs: a slot value, then the value that it
 * becomes.
 */
interface OperatorSteps {
  readonly steps: Int32Array;
  /** The last round in which some move used the operator. */
  usedIn: number;
}

/**
 * The graph of the changes of slot values that may be on cycles. Its nodes are the values of all
 * slots, numbered consecutively.
 */
class Changes {
  moves: KnownMove[] = [];
  readonly #valueCount: number;
  #round = 0;

  constructor({ tables, arena: { cells }, runs }: KnownTables) {
    this.#valueCount = tables.zobrist.length;
    const operators = new Map<number, OperatorSteps>();
    for (const { slot, value, run } of runs) {
      const base = tables.slotBase[slot]!;
      for (let at = run + runLength; at < cells[run]!;) {
        const effects: OperatorSteps[] = [];
        const end = at + moveLength + 2 * effectCount(cells, at);
        for (let effect = at + moveLength; effect < end; effect += 2) {
          const operator = cells[effect + 1]!;
          let found = operators.get(operator);
          if (found === undefined) {
            const start = tables.slotBase[cells[effect]!]!;
            found = { steps: tables.results(operator).map((each) => start + each), usedIn: 0 };
            operators.set(operator, found);
          }
          effects.push(found);
        }
        this.moves.push({
          action: cells[at + 1]!,
          from: base + value,
          to: base + cells[at]!,
          effects,
        });
        at = end;
      }
    }
  }

  /** For each slot value, the number of the strongly connected component of its slot's changes. */
  components(): Int32Array {
    return finish(strongComponents(this.#edges()));
  }

  /**
   * Removes the moves that change a slot value to one in another strongly connected component.
   * Returns whether it has removed any.
   */
  removeOthers(components: Int32Array): boolean {
    const { length } = this.moves;
    const canRecur = new Map<OperatorSteps, boolean>();
    const mayRecur = (operator: OperatorSteps): boolean => {
      let isPossible = canRecur.get(operator);
      if (isPossible !== undefined) return isPossible;
      const { steps } = operator;
      let at = 0;
      while (at < steps.length && components[steps[at]!] !== components[steps[at + 1]!]) at += 2;
      isPossible = at < steps.length;
      canRecur.set(operator, isPossible);
      return isPossible;
    };
    this.moves = this.moves.filter(
      ({ from, to, effects }) => components[from] === components[to] && effects.every(mayRecur),
    );
    return this.moves.length < length;
  }

  #edges(): Edges {
    this.#round += 1;
    const used: OperatorSteps[] = [];
    const offsets = new Int32Array(this.#valueCount + 1);
    for (const { from, effects } of this.moves) {
      offsets[from + 1]! += 1;
      for (const operator of effects) {
        if (operator.usedIn === this.#round) continue;
        operator.usedIn = this.#round;
        used.push(operator);
      }
    }
    for (const { steps } of used) {
      for (let at = 0; at < steps.length; at += 2) offsets[steps[at]! + 1]! += 1;
    }
    for (let value = 0; value < this.#valueCount; value += 1)
      offsets[value + 1]! += offsets[value]!;
    const targets = new Int32Array(offsets[this.#valueCount]!);
    const free = offsets.slice();
    for (const { from, to } of this.moves) targets[free[from]!++] = to;
    for (const { steps } of used) {
      for (let at = 0; at < steps.length; at += 2) targets[free[steps[at]!]!++] = steps[at + 1]!;
    }
    return { offsets, targets };
  }
}
