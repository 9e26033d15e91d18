import { ValueTable } from '../../protocol/values/value-table.ts';

/**
 * What the searches of a check have learned about the messages to one process. A message is live in
 * a state of its receiver if it has an effect there, or in a state that can follow, like a live
 * variable in a compiler.
 *
 * States and messages are identified by their keys, because each search numbers them differently.
 * An error here costs time, but never changes a verdict: `ObsoleteMessages` verifies every message
 * that it drops.
 *
 * Cost: one bit for each state of the chart and message.
 */
export class LiveMessages {
  readonly #states = new Map<number, ChartState>();
  readonly #bits = new Map<string, bigint>();

  /** Whether a message is known to be live in a state. */
  has(state: number, message: string): boolean {
    return (this.#state(state).live & this.#bit(message)) !== 0n;
  }

  /** Records that a message is live in a state, and therefore in all states that lead to it. */
  add(state: number, message: string): void {
    spread(this.#state(state), this.#bit(message));
  }

  /** Notes that one state can follow another. */
  addStep(from: number, to: number): void {
    const before = this.#state(from);
    const after = this.#state(to);
    if (before === after || after.earlier.has(before)) return;
    after.earlier.add(before);
    spread(before, after.live);
  }

  #state(key: number): ChartState {
    return this.#states.getOrInsertComputed(key, () => ({ live: 0n, earlier: new Set() }));
  }

  #bit(key: string): bigint {
    return this.#bits.getOrInsertComputed(key, () => 1n << BigInt(this.#bits.size));
  }
}

interface ChartState {
  /** A bit for each live message. */
  live: bigint;
  /** The predecessors of this state. */
  readonly earlier: Set<ChartState>;
}

/** Marks messages as live in a state and in all states that lead to it. */
function spread(start: ChartState, messages: bigint): void {
  const open = [start];
  for (let state = open.pop(); state !== undefined; state = open.pop()) {
    if ((state.live & messages) === messages) continue;
    state.live |= messages;
    for (const earlier of state.earlier) open.push(earlier);
  }
}

/**
 * What a check has learned about which messages are obsolete. All of its searches share this object
 * and add to it.
 */
export interface Inference {
  /** For each process, the messages that are known to be live. */
  readonly live: readonly LiveMessages[];
  /** The types of messages that a property or the constraint reads. They are never dropped. */
  readonly keptTypes: Set<string>;
  /**
   * The table that numbers values. All searches share it, so that a state has the same key in each.
   */
  readonly values: ValueTable;
}

/** Creates an empty {@link Inference} for this many processes. */
export function newInference(processCount: number): Inference {
  return {
    live: Array.from({ length: processCount }, () => new LiveMessages()),
    keptTypes: new Set(),
    values: new ValueTable(),
  };
}
