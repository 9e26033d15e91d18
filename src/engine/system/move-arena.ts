/** The moves of a slot, their effects on other slots, and their encoding for the search kernel. */
import { MOVES, SOURCE_MASK } from '../explore/kernel/fields.ts';
import { KernelMemory } from '../explore/kernel/memory.ts';
import type { Operator, SlotTables } from './slot-tables.ts';

const noActions: readonly number[] = [];

/** The effect of a move on another slot: an operator, applied to that slot's value. */
export interface Effect {
  readonly slot: number;
  readonly operator: number;
  /**
   * How an effect on a process splits into independent parts. Undefined for other slots, and if the
   * changes of the local state and of the inbox depend on each other.
   */
  readonly parts?: EffectParts | undefined;
}

/**
 * How an effect on a process divides into independent effects on its local state and on the
 * messages from each sender. The symbolic search is much faster if it can keep these apart.
 */
export type EffectParts =
  /** The effect reads and changes only the local state. */
  | { readonly kind: 'local' }
  /**
   * The effect reads and changes only the messages from one sender. `apply` takes an inbox that
   * holds just these messages.
   */
  | { readonly kind: 'messages'; readonly sender: number; readonly apply: Operator }
  /**
   * The effect changes the local state as it would with an empty inbox, and changes the messages
   * from each sender with `apply`.
   */
  | { readonly kind: 'both'; readonly apply: Operator }
  /**
   * The effect is equivalent to whichever of these mutually exclusive lists of effects is enabled.
   */
  | { readonly kind: 'either'; readonly alternatives: () => readonly (readonly Effect[])[] };

/** Marks an effect that reads and changes only the local state of a process, not its inbox. */
export const onlyLocal: EffectParts = { kind: 'local' };

/** A move of one slot: its new value, the number of its action, and its effects on other slots. */
export interface Move {
  readonly own: number;
  readonly action: number;
  readonly effects: readonly Effect[];
}

/**
 * Stores all moves in one array of integers.
 *
 * A run holds the moves of one slot value. `kernel/fields.ts` has the layout of a run, a move and
 * an effect. The actions of its stuttering steps follow its end.
 */
export class Arena {
  /** The encoded moves. The array is replaced when it grows. */
  cells: Int32Array;
  #used = 0;
  readonly #memory: KernelMemory;
  readonly #isProgress: (action: number) => boolean;

  /** @param isProgress - Whether an action makes progress. By default, all do. */
  constructor(memory = new KernelMemory(), isProgress: (action: number) => boolean = () => true) {
    this.#memory = memory;
    this.#isProgress = isProgress;
    this.cells = memory.allocate(1024);
    memory.point(MOVES, this.cells);
  }

  /**
   * Stores the moves of one slot value, and returns their position.
   *
   * @param slot - The slot that the moves belong to.
   * @param stutters - The actions of steps that change nothing. They are counted but not explored.
   * @param hashChange - How a new value of the slot changes the hash.
   */
  add(
    slot: number,
    moves: readonly Move[],
    stutters: readonly number[],
    hashChange: (own: number) => number,
  ): number {
    const start = this.#used;
    let end = start + runLength;
    for (const { effects } of moves) end += moveLength + 2 * effects.length;
    this.#reserve(end + stutters.length);
    const { cells } = this;
    cells[start] = end;
    cells[start + 1] = moves.length;
    cells[start + 2] = stutters.length;
    let touches = 0;
    let at = start + runLength;
    for (const { own, action, effects } of moves) {
      const progress = Number(this.#isProgress(action));
      const bits = bitsOf(slot, effects);
      cells[at] = own;
      cells[at + 1] = action;
      cells[at + 2] = 2 * effects.length + progress;
      cells[at + 3] = hashChange(own);
      cells[at + 4] = bits;
      // An effect can disable its move. So for a move with effects, set all bits, which makes the
      // search examine that move individually.
      touches |= progress | (effects.length > 0 ? allBits : bits);
      at += moveLength;
      for (const { slot, operator } of effects) {
        cells[at] = slot;
        cells[at + 1] = operator;
        at += 2;
      }
    }
    cells[start + 3] = touches;
    for (const action of stutters) cells[at++] = action;
    this.#used = at;
    return start;
  }

  /** Decodes the moves at a position of the arena, without the stuttering steps. */
  moves(run: number): readonly Move[] {
    const { cells } = this;
    const end = cells[run] as number;
    const found: Move[] = [];
    for (let at = run + runLength; at < end; at += moveLength + 2 * effectCount(cells, at)) {
      const effects = Array.from({ length: effectCount(cells, at) }, (_, index) => {
        const effect = at + moveLength + 2 * index;
        return { slot: cells[effect] as number, operator: cells[effect + 1] as number };
      });
      found.push({ own: cells[at] as number, action: cells[at + 1] as number, effects });
    }
    return found;
  }

  /**
   * Whether one of the moves at a position makes progress and is known to be enabled in a state.
   * Uses only results that are already stored.
   */
  hasProgress(run: number, slots: Int32Array, tables: SlotTables): boolean {
    const { cells } = this;
    for (let at = run + runLength; at < cells[run]!;) {
      const end = at + moveLength + 2 * effectCount(cells, at);
      // If a move changes one slot twice, its second effect reads the result of the first, and not
      // the value in `slots`.
      const isPlain = cells[at + 4] !== allBits;
      let isEnabled = (cells[at + 2]! & 1) === 1;
      for (at += moveLength; at < end; at += 2)
        isEnabled &&=
          tables.isTotal[cells[at + 1]!]! ||
          (isPlain && tables.known(cells[at + 1]!, slots[cells[at]!] ?? 0) >= 0);
      if (isEnabled) return true;
    }
    return false;
  }

  /** The actions of the stuttering steps that are stored with the moves at a position. */
  stutters(run: number): readonly number[] {
    const { cells } = this;
    const count = cells[run + 2]!;
    if (count === 0) return noActions;
    const actions: number[] = [];
    for (let at = 0; at < count; at += 1) actions.push(cells[cells[run]! + at]!);
    return actions;
  }

  #reserve(end: number): void {
    if (end <= this.cells.length) return;
    const larger = this.#memory.allocate(Math.max(2 * this.cells.length, end));
    larger.set(this.cells);
    this.#memory.free(this.cells);
    this.cells = larger;
    this.#memory.point(MOVES, larger);
  }
}

/** The number of integers in the header of a list of moves. */
export const runLength = 4;
/** The number of integers in the header of a move, before its effects. */
export const moveLength = 5;

const allBits = ~SOURCE_MASK;

/**
 * A bit mask of the slots that a move reads or changes, so that the search can tell whether two
 * moves are independent. Two slots can share a bit. A move that changes one slot twice has all
 * bits, because its second effect depends on the first.
 */
function bitsOf(own: number, effects: readonly Effect[]): number {
  let bits = bitOf(own);
  for (let at = 0; at < effects.length; at += 1) {
    const { slot } = effects[at]!;
    for (let other = 0; other < at; other += 1) if (effects[other]!.slot === slot) return allBits;
    if (slot === own) return allBits;
    bits |= bitOf(slot);
  }
  return bits;
}

function bitOf(slot: number): number {
  return 1 << (8 + (slot % 24));
}

/** The number of effects of the move at a position of an {@link Arena}. */
export function effectCount(cells: Int32Array, move: number): number {
  return cells[move + 2]! >> 1;
}
