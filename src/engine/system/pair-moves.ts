import { InboxMoves } from './environment-moves.ts';
import { ProcessMoves } from './process-moves.ts';
import type { ProcessSteps } from './process-steps.ts';
import type { Effect, Move } from './move-arena.ts';
import type { Pair, StateSlots } from './state-slots.ts';

/**
 * A move of a process from one local state, in a form that doesn't depend on the rest of its inbox.
 */
interface LocalMove {
  /** The next local state. */
  readonly next: number;
  /**
   * Whether the move leaves the inbox unchanged, removes its message, or adds a copy of its
   * message.
   */
  readonly inbox: 'stays' | 'loses' | 'gains';
  readonly action: number;
  readonly effects: readonly Effect[];
}

/** The cache key for the moves of a process that need no message. */
const noItem = -1;

/**
 * Finds the moves of a process and its inbox.
 *
 * Most local states occur with many inboxes. So the moves for each message, and the moves that need
 * no message, are computed once per local state. For each further inbox, only the resulting slot
 * values are looked up.
 */
export class PairMoves {
  readonly #stateSlots: StateSlots;
  readonly #inbox: InboxMoves;
  readonly #process: ProcessMoves;
  /** For each process and local state, the cached moves for each message. */
  readonly #known: readonly Map<number, readonly LocalMove[]>[][];

  constructor(steps: ProcessSteps) {
    this.#stateSlots = steps.stateSlots;
    this.#inbox = new InboxMoves(steps);
    this.#process = new ProcessMoves(steps);
    this.#known = steps.stateSlots.processes.map(() => []);
  }

  /**
   * The moves of the process at `index` when its slot has this value: first those for each message
   * in its inbox, then those that need no message.
   */
  moves(index: number, value: number): readonly Move[] {
    const { messageTable, inboxes } = this.#stateSlots;
    const pair = this.#stateSlots.pair(index, value);
    const found: Move[] = [];
    let last = -1;
    for (const item of inboxes.items(pair.inbox)) {
      // Copies of a message are adjacent in the inbox. Only the copy that is due first gets moves.
      const message = messageTable.messageOf(item);
      if (message !== last) this.#addMoves(found, index, pair, item);
      last = message;
    }
    this.#addMoves(found, index, pair, noItem);
    return found;
  }

  #addMoves(found: Move[], index: number, pair: Pair, item: number): void {
    // Don't cache moves for the empty inbox. A process that gets no messages has each local state
    // only once.
    if (pair.inbox === 0) {
      for (const move of this.#find(index, pair, item))
        found.push(this.#reduced(index, pair, move));
      return;
    }
    const ofProcess = this.#known[index] as Map<number, readonly LocalMove[]>[];
    const ofLocal = (ofProcess[pair.local] ??= new Map());
    const known = ofLocal.get(item);
    if (known === undefined) {
      const moves = this.#find(index, pair, item);
      for (const move of moves) found.push(this.#reduced(index, pair, move));
      // An accurate timeout depends on the whole inbox, so its moves can't be cached by local
      // state.
      const { time, network } = this.#stateSlots.model;
      const isOfMany = item === noItem || network.delivery === 'keeps';
      if (isOfMany && time.timeouts === 'accurate') return;
      ofLocal.set(
        item,
        moves.map((move) => this.#withoutInbox(index, pair, move)),
      );
      return;
    }
    for (const { next, inbox, action, effects } of known) {
      const after = inbox === 'stays' ? pair.inbox : this.#inboxAfter(inbox, pair.inbox, item);
      found.push({ own: this.#stateSlots.reducedValue(index, next, after), action, effects });
    }
  }

  /**
   * Removes obsolete messages and surplus copies from the inbox that a move leads to, if the search
   * drops them.
   */
  #reduced(index: number, before: Pair, move: Move): Move {
    const { obsolete, inboxes } = this.#stateSlots;
    if (obsolete === undefined && inboxes.copiesMax === Infinity) return move;
    const { local, inbox } = this.#stateSlots.pair(index, move.own);
    obsolete?.noteChange(index, before.local, local, move.action);
    return { ...move, own: this.#stateSlots.reducedValue(index, local, inbox) };
  }

  #find(index: number, pair: Pair, item: number): readonly Move[] {
    return item === noItem
      ? this.#process.moves(index, pair)
      : this.#inbox.moves(index, pair, item);
  }

  #withoutInbox(index: number, before: Pair, { own, action, effects }: Move): LocalMove {
    const { local: next, inbox } = this.#stateSlots.pair(index, own);
    const sizeOf = (of: number) => this.#stateSlots.inboxes.items(of).length;
    const change = sizeOf(inbox) - sizeOf(before.inbox);
    return {
      next,
      inbox: change === 0 ? 'stays' : change < 0 ? 'loses' : 'gains',
      action,
      effects,
    };
  }

  #inboxAfter(change: 'loses' | 'gains', inbox: number, item: number): number {
    const { inboxes } = this.#stateSlots;
    return change === 'loses' ? inboxes.remove(inbox, item) : inboxes.add(inbox, item);
  }
}
