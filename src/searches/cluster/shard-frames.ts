import {
  heldBackFrom,
  type Frame,
  type HeldBack,
  type ShardLink,
  type ShardLog,
} from './shard-log.ts';
import type { SharedTables } from './shared-tables.ts';

/**
 * The most integers in one batch of states (a *frame*) that is sent to another process, unless the
 * connection has a lower limit.
 */
const frameLengthMax = 2 ** 17;

/**
 * Each process of a cluster stores one share of the states, its *shard*. This class sends the other
 * states to their shards, in batches called *frames*, and receives the states of this shard.
 */
export class ShardFrames {
  readonly #link: ShardLink;
  readonly #log: ShardLog;
  readonly #round: number;
  readonly #tables: SharedTables;
  /** For each shard, the packed states that are waiting to be sent to it. */
  readonly #outgoing: { words: Int32Array; length: number }[];
  /**
   * For each shard, how many batches of states were sent to it at the current depth of the search.
   */
  #sent: number[];
  /**
   * For each sending process, the sequence numbers of the batches of states received at the current
   * depth of the search. They reveal duplicates, because the server that relays the batches can
   * store one twice.
   */
  readonly #received = new Map<string, Set<number>>();
  readonly #lengthMax: number;
  readonly #held: HeldBack;
  #level = 0;

  /** @param round - How often the search has been restarted over the same connection. */
  constructor(link: ShardLink, log: ShardLog, round: number, tables: SharedTables) {
    this.#link = link;
    this.#held = heldBackFrom(link);
    this.#log = log;
    this.#round = round;
    this.#tables = tables;
    this.#lengthMax = Math.min(frameLengthMax, link.frameLengthMax ?? Infinity);
    const shards = Array.from({ length: link.shardCount });
    this.#outgoing = shards.map(() => ({ words: new Int32Array(1024), length: 0 }));
    this.#sent = shards.map(() => 0);
  }

  beginLevel(level: number): void {
    this.#level = level;
    this.#sent = this.#sent.map(() => 0);
    this.#received.clear();
  }

  /**
   * Queues a packed state for the shard that stores it, together with `parent`, the hash of its
   * predecessor.
   */
  add(shard: number, words: Int32Array, offset: number, parent: number): void {
    const { wordCount } = this.#tables.layout;
    const outgoing = this.#outgoing[shard]!;
    if (outgoing.length + wordCount + 1 > outgoing.words.length) {
      const longer = new Int32Array(2 * outgoing.words.length);
      longer.set(outgoing.words);
      outgoing.words = longer;
    }
    for (let word = 0; word < wordCount; word += 1) {
      outgoing.words[outgoing.length + word] = words[offset + word]!;
    }
    outgoing.words[outgoing.length + wordCount] = parent;
    outgoing.length += wordCount + 1;
    if (outgoing.length + wordCount >= this.#lengthMax) this.#send(shard, this.#tables.position);
  }

  /**
   * Sends the remaining states of the current depth of the search, and tells the other processes
   * how many batches to expect.
   */
  endLevel(): void {
    this.sendAll();
    const level = this.#level;
    if (this.#isNew) this.#log.tell({ kind: 'sent', level, frames: this.#sent });
  }

  /**
   * Sends all queued states to the shards that store them.
   *
   * @param position - The `SharedTables.position` at which the states were packed.
   */
  sendAll(position = this.#tables.position): void {
    for (const shard of this.#outgoing.keys()) this.#send(shard, position);
  }

  #send(to: number, position: number): void {
    const outgoing = this.#outgoing[to]!;
    if (outgoing.length > 0 && this.#isNew) {
      const { shard, run } = this.#link;
      const words = outgoing.words.slice(0, outgoing.length);
      const round = this.#round;
      const level = this.#level;
      const number = this.#sent[to]!;
      this.#link.send(to, { shard, run, round, level, number, position, words });
      this.#sent[to]! += 1;
    }
    outgoing.length = 0;
  }

  /**
   * Whether the states of the current depth still have to be sent. False if this process replaces a
   * failed one that had already sent them.
   */
  get #isNew(): boolean {
    return this.#log.noteOf('sent', this.#level) === undefined;
  }

  /**
   * Whether this process has received all states of the current depth that the other shards have
   * sent to it.
   */
  get areComplete(): boolean {
    const { shard } = this.#link;
    return this.#outgoing.every((_, from) => {
      if (from === shard) return true;
      const sent = this.#log.noteOf('sent', this.#level, from);
      return sent?.frames[shard] === (this.#received.get(sent?.run ?? '')?.size ?? 0);
    });
  }

  /**
   * Reads the next batch of states from another process. A batch is kept for later if it belongs to
   * a greater depth, or refers to local states that this process hasn't computed yet.
   *
   * @param store - Called with each state, packed in the current layout, and the hash of its
   *   predecessor.
   * @returns Whether a batch was read.
   */
  read(store: (state: Int32Array, parent: number) => void): boolean {
    this.#held.frame ??= this.#link.nextFrame();
    const { frame } = this.#held;
    if (frame === undefined) return false;
    const isLater =
      frame.round > this.#round || (frame.round === this.#round && frame.level > this.#level);
    if (isLater) return false;
    const isCurrent = frame.round === this.#round && frame.level === this.#level;
    if (isCurrent && frame.position > this.#tables.position) return false;
    this.#held.frame = undefined;
    if (!isCurrent) return true;
    this.#unpack(frame, store);
    const received = this.#received.get(frame.run) ?? new Set();
    this.#received.set(frame.run, received.add(frame.number));
    return true;
  }

  #unpack({ position, words }: Frame, store: (state: Int32Array, parent: number) => void): void {
    const { layout } = this.#tables;
    const packed = this.#tables.layoutAt(position);
    const state = new Int32Array(layout.wordCount);
    const slots = new Int32Array(layout.slotCount);
    for (let at = 0; at < words.length; at += packed.wordCount + 1) {
      if (packed === layout) state.set(words.subarray(at, at + layout.wordCount));
      else {
        packed.unpack(words, at, slots);
        layout.pack(slots, state, 0);
      }
      store(state, words[at + packed.wordCount]!);
    }
  }
}
