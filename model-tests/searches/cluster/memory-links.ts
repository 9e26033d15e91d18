import type { Frame, Note, ShardLink } from '#faultline/internal';
import { onTestFinished } from 'vitest';

/**
 * A broker in memory. It keeps everything that was sent, and delivers it after a pseudorandom time.
 * Like a server after a long outage, it stores some messages twice.
 */
export class MemoryBroker {
  readonly shardCount: number;
  readonly #notes: string[] = [];
  readonly #frames: Frame[][];
  #links = 0;
  #state: number;
  #isOver = false;

  constructor(shardCount: number, seed: number) {
    this.shardCount = shardCount;
    this.#frames = Array.from({ length: shardCount }, () => []);
    this.#state = seed;
    // A process whose partner has failed would poll forever, during all later tests.
    onTestFinished(() => void (this.#isOver = true));
  }

  /**
   * @param notesMax - After this many notes, the process is dead: nothing that it sends arrives.
   */
  connect(shard: number, notesMax = Infinity): ShardLink {
    this.#links += 1;
    let notesRead = 0;
    let framesRead = 0;
    let sent = 0;
    const isDead = () => sent >= notesMax;
    return {
      shard,
      shardCount: this.shardCount,
      run: `run ${this.#links}`,
      tell: (note) => {
        sent += 1;
        if (!isDead()) store(this.#notes, JSON.stringify(note));
      },
      send: (to, frame) => {
        sent += 1;
        if (!isDead()) store(this.#frames[to]!, { ...frame, words: frame.words.slice() });
      },
      nextNote: () => {
        const text = this.#notes[notesRead];
        if (text === undefined || this.#isLate()) return undefined;
        notesRead += 1;
        return JSON.parse(text) as Note;
      },
      nextFrame: () => {
        const frame = this.#frames[shard]![framesRead];
        if (frame === undefined || this.#isLate()) return undefined;
        framesRead += 1;
        return frame;
      },
      arrival: async () => {
        if (this.#isOver) throw new Error('The test has ended.');
        if (isDead()) throw new Killed();
        await new Promise((resolve) => {
          setImmediate(resolve);
        });
      },
    };
  }

  #isLate(): boolean {
    this.#state = (Math.imul(this.#state, 0x41c64e6d) + 12345) >>> 0;
    return this.#state >>> 30 === 0;
  }
}

/** Adds a message, and sometimes another copy of the one before. */
function store<Message>(messages: Message[], message: Message): void {
  messages.push(message);
  if (messages.length % 3 === 2) messages.push(messages.at(-2)!);
}

/** The error of a process that a test has killed. */
export class Killed extends Error {}
