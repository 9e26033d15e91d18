import {
  heldBackFrom,
  type Frame,
  type HeldBack,
  type ShardLink,
  type ShardLog,
} from './shard-log.ts';
import type { SharedTables } from './shared-tables.ts';

/** The number of integers in a full frame, unless the link carries less. */
const frameLengthMax = 2 ** 17;

/** Sends states to the shards that own them, in batches called frames, and receives the states that this shard owns. */
export class ShardFrames {
  readonly #link: ShardLink;
  readonly #log: ShardLog;
  readonly #round: number;
  readonly #tables: SharedTables;
  /** The states to send, by shard. */
  readonly #outgoing: { words: Int32Array; length: number }[];
  /** The number of frames sent in this level, by shard. */
  #sent: number[];
  /**
   * For each sending process, the sequence numbers of the frames received in this level. They reveal duplicates,
   * because a server can store a frame twice.
   */
  readonly #received = new Map<string, Set<number>>();
  readonly #lengthMax: number;
  readonly #held: HeldBack;
  #level = 0;

  /** @param round - The number of earlier searches over the same link. */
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

  /** Queues a packed state for the shard that owns it, together with `parent`, the hash of its predecessor. */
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

  /** Sends all states of the level, and tells the others how many frames there were. */
  endLevel(): void {
    this.sendAll();
    const level = this.#level;
    if (this.#isNew) this.#log.tell({ kind: 'sent', level, frames: this.#sent });
  }

  /**
   * Sends all queued states to the shards that own them.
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
   * Whether the states of this level still have to be sent. False if this process replaces one that had already sent
   * them.
   */
  get #isNew(): boolean {
    return this.#log.noteOf('sent', this.#level) === undefined;
  }

  /** Whether all states that the other shards have sent in this level were received. */
  get areComplete(): boolean {
    const { shard } = this.#link;
    return this.#outgoing.every((_, from) => {
      if (from === shard) return true;
      const sent = this.#log.noteOf('sent', this.#level, from);
      return sent?.frames[shard] === (this.#received.get(sent?.run ?? '')?.size ?? 0);
    });
  }

  /**
   * Reads the next frame of states. A frame of a later level, or one that needs tables not yet computed here, is kept
   * for later.
   *
   * @param store - Called with each state, packed as they are now, and the hash of the state before it.
   * @returns Whether a frame was read.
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
