import type { Host } from './host.ts';

/** The bug that can be planted in a {@link LamportProcess} or a {@link VectorProcess}. */
export type ClockBug = 'ignores the timestamp of a message';

interface Input {
  readonly self: string;
  readonly processes: readonly string[];
  /** How many actions the process may start on its own. */
  readonly rounds: number;
}

type LamportEvent =
  | { readonly type: 'want' }
  | { readonly type: 'exit' }
  | {
      readonly type: 'request' | 'acknowledgement' | 'release';
      readonly from: string;
      readonly clock: number;
    };

/** A process of Lamport's mutual exclusion as a plain class. */
export class LamportProcess {
  readonly fields: { clock: number; rounds: number };
  readonly #self: string;
  readonly #peers: readonly string[];
  readonly #host: Host;
  readonly #bug: ClockBug | undefined;
  /** The timestamp of each process's open request. */
  readonly #requests = new Map<string, number>();
  readonly #acknowledged = new Set<string>();

  constructor({ self, processes, rounds }: Input, host: Host, bug?: ClockBug) {
    this.fields = { clock: 0, rounds };
    this.#self = self;
    this.#peers = processes.filter((id) => id !== self);
    this.#host = host;
    this.#bug = bug;
  }

  receive(event: LamportEvent): void {
    if (event.type === 'want') return this.#request();
    if (event.type === 'exit') return this.#release();
    const { type, from, clock } = event;
    const seen = this.#bug === 'ignores the timestamp of a message' ? 0 : clock;
    this.fields.clock = Math.max(this.fields.clock, seen) + 1;
    if (type === 'acknowledgement') this.#acknowledged.add(from);
    if (type === 'release') this.#requests.delete(from);
    if (type === 'request') {
      this.#requests.set(from, clock);
      this.#host.send({ type: 'acknowledgement', to: from, clock: this.fields.clock });
    }
  }

  #request(): void {
    if (this.fields.rounds === 0 || this.#requests.has(this.#self)) return;
    this.fields.rounds -= 1;
    this.#broadcast('request');
    this.#requests.set(this.#self, this.fields.clock);
  }

  #release(): void {
    const [first] = [...this.#requests].sort(
      ([id, clock], [otherId, otherClock]) => clock - otherClock || id.localeCompare(otherId),
    );
    if (first?.[0] !== this.#self || this.#acknowledged.size < this.#peers.length) return;
    this.#requests.delete(this.#self);
    this.#acknowledged.clear();
    this.#broadcast('release');
  }

  #broadcast(type: string): void {
    this.fields.clock += 1;
    for (const to of this.#peers) this.#host.send({ type, to, clock: this.fields.clock });
  }
}

type VectorEvent =
  | { readonly type: 'act' }
  | { readonly type: 'send'; readonly to: string }
  | { readonly type: 'message'; readonly clock: Readonly<Record<string, number>> };

interface VectorData {
  readonly clock: Record<string, number>;
  rounds: number;
}

/** A process with a vector clock as a plain class. */
export class VectorProcess {
  readonly fields: VectorData;
  readonly #self: string;
  readonly #host: Host<VectorData>;
  readonly #bug: ClockBug | undefined;

  constructor({ self, processes, rounds }: Input, host: Host<VectorData>, bug?: ClockBug) {
    const clock = Object.fromEntries(processes.map((id) => [id, 0]));
    this.fields = host.disk ?? { clock, rounds };
    this.#self = self;
    this.#host = host;
    this.#bug = bug;
  }

  receive(event: VectorEvent): void {
    const { clock } = this.fields;
    if (event.type !== 'message') {
      if (this.fields.rounds === 0) return;
      this.fields.rounds -= 1;
    } else if (this.#bug !== 'ignores the timestamp of a message') {
      for (const [id, count] of Object.entries(event.clock))
        clock[id] = Math.max(clock[id]!, count);
    }
    clock[this.#self]! += 1;
    this.#host.save(this.fields);
    if (event.type === 'send') {
      this.#host.send({ type: 'message', to: event.to, clock: { ...clock } });
    }
  }
}
