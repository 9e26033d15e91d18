/**
 * Records what the clients of a real server see in a script, and decides whether the model has such
 * a run.
 */
import { defineProtocol, modelOf, role, send, type Protocol } from 'faultline';
import {
  Reference,
  type Action,
  type EventData,
  type ReferenceState,
  type Role,
} from '#faultline/internal';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { createMachine } from 'xstate';
import { Relay, type Held } from './relay.ts';

export const clients = ['client1', 'client2'] as const;

type ClientId = (typeof clients)[number];

/** A real server with a common client library, and its role. */
export interface Subject {
  readonly port: number;
  /** The role, in the state in which {@link reset} leaves the server. */
  readonly role: Role;
  /**
   * Whether the library keeps the order of concurrent calls. Otherwise, a client waits for each
   * reply.
   */
  readonly pipelines: boolean;
  readonly reset: () => Promise<void>;
  readonly kill: () => Promise<void>;
  readonly start: () => Promise<void>;
  /**
   * Makes a client with the library's default options. It reports each message in the form of
   * {@link shown}.
   */
  readonly connect: (port: number, report: Reports) => Promise<LibraryClient>;
  /** The part of one of the role's messages that a client can see. */
  readonly shown: (message: EventData) => unknown;
}

/** How a client adds to the history. */
export interface Reports {
  readonly sends: (request: EventData) => void;
  readonly gets: (message: unknown) => void;
}

/** One life of a client. */
export interface LibraryClient {
  /** Performs one of the subject's operations. It rejects if the library gives up. */
  readonly perform: (operation: string) => Promise<void>;
  /** Resolves if the server answers. The history doesn't show this request. */
  readonly ping: () => Promise<unknown>;
  readonly close: () => unknown;
}

/** An operation of a client. */
export type Call = readonly [client: ClientId, operation: string];

/**
 * A step of a script. In a crash, some calls are in flight, and others follow while the server is
 * down.
 */
export type ScriptStep =
  | { readonly kind: 'call'; readonly call: Call }
  | { readonly kind: 'client crash'; readonly call: Call }
  /** The network holds the call of a client that dies, until its next life has made another. */
  | { readonly kind: 'late call'; readonly call: Call; readonly next: string }
  | {
      readonly kind: 'server crash';
      /** For each client, what the network holds back before the crash. */
      readonly held: readonly Held[];
      readonly before: readonly Call[];
      readonly during: readonly Call[];
      /** A client that crashes too, while the server is down. */
      readonly victim: ClientId | null;
    };

/** An event of a history. */
export type Happening =
  | { readonly kind: 'sends'; readonly process: ClientId; readonly request: EventData }
  | { readonly kind: 'gets'; readonly process: ClientId; readonly message: unknown }
  | { readonly kind: 'crash' | 'restart'; readonly process: ClientId | 'server' };

interface Life {
  readonly relay: Relay;
  readonly client: LibraryClient;
  readonly pending: Set<Promise<unknown>>;
  readonly reports: { isHeard: boolean };
}

/**
 * Runs a script. Each client ends with the operation `read`, whose reply comes after all earlier
 * ones.
 */
export async function historyOf(subject: Subject, script: readonly ScriptStep[]) {
  await subject.reset();
  const run = new ScriptRun(subject);
  try {
    for (const id of clients) await run.startClient(id);
    for (const step of script) await run.take(step);
    for (const id of clients) await run.take({ kind: 'call', call: [id, 'read'] });
  } finally {
    await run.end();
  }
  return run.history;
}

class ScriptRun {
  readonly history: Happening[] = [];
  readonly #subject: Subject;
  readonly #lives = new Map<ClientId, Life>();

  constructor(subject: Subject) {
    this.#subject = subject;
  }

  async take(step: ScriptStep): Promise<void> {
    if (step.kind === 'server crash') return this.#crashServer(step);
    if (step.kind === 'late call') return this.#callLate(step);
    const [id] = step.call;
    this.#begin(step.call);
    // The server executes the request of a client that dies, but nobody reads the reply.
    if (step.kind === 'client crash') this.#silence(id);
    await Promise.all(this.#lives.get(id)!.pending);
    if (step.kind === 'client crash') await this.#restartClient(id);
  }

  async #callLate({ call, next }: ScriptStep & { kind: 'late call' }) {
    const [id] = call;
    const { relay } = this.#lives.get(id)!;
    relay.hold('requests');
    await relay.catching(() => this.#begin(call));
    this.#silence(id);
    const release = relay.linger();
    await this.#restartClient(id);
    await this.take({ kind: 'call', call: [id, next] });
    await release();
  }

  async #crashServer({ held, before, during, victim }: ScriptStep & { kind: 'server crash' }) {
    clients.forEach((id, at) => this.#lives.get(id)!.relay.hold(held[at]!));
    for (const call of before) {
      const { relay, pending } = this.#lives.get(call[0])!;
      const caught = relay.catching(() => this.#begin(call));
      await Promise.race([caught, Promise.all(pending)]);
    }
    await this.#subject.kill();
    this.history.push({ kind: 'crash', process: 'server' });
    for (const { relay } of this.#lives.values()) relay.close();
    for (const call of during) this.#begin(call);
    if (victim !== null) {
      this.#silence(victim);
      await this.#stopClient(victim);
    }
    this.history.push({ kind: 'restart', process: 'server' });
    await this.#subject.start();
    for (const { relay } of this.#lives.values()) await relay.listen();
    for (const { pending, client } of this.#lives.values()) {
      await Promise.all(pending);
      while (
        !(await client.ping().then(
          () => true,
          () => false,
        ))
      )
        await sleep(50);
    }
    if (victim !== null) await this.#restartClient(victim);
  }

  #begin([id, operation]: Call): void {
    const { client, pending } = this.#lives.get(id)!;
    if (pending.size > 0 && !this.#subject.pipelines) return;
    const call = client
      .perform(operation)
      .catch(() => 'The library has given up, so the client gets no reply.')
      .finally(() => pending.delete(call));
    pending.add(call);
  }

  #silence(process: ClientId): void {
    this.#lives.get(process)!.reports.isHeard = false;
    this.history.push({ kind: 'crash', process });
  }

  async startClient(process: ClientId): Promise<void> {
    const relay = await Relay.open(this.#subject.port);
    const reports = { isHeard: true };
    const note = (happening: Happening) => void (reports.isHeard && this.history.push(happening));
    const client = await this.#subject.connect(relay.port, {
      sends: (request) => note({ kind: 'sends', process, request }),
      gets: (message) => note({ kind: 'gets', process, message }),
    });
    this.#lives.set(process, { relay, client, pending: new Set(), reports });
  }

  async #stopClient(id: ClientId): Promise<void> {
    const life = this.#lives.get(id);
    if (life === undefined) return;
    this.#lives.delete(id);
    life.reports.isHeard = false;
    // The library can't say goodbye, as after `kill -9`.
    life.relay.close();
    await life.client.close();
  }

  async #restartClient(process: ClientId): Promise<void> {
    await this.#stopClient(process);
    this.history.push({ kind: 'restart', process });
    await this.startClient(process);
  }

  async end(): Promise<void> {
    for (const id of clients) await this.#stopClient(id);
  }
}

/** A protocol whose clients can send the requests of a history at any time. */
export function protocolFor(server: Role, history: readonly Happening[]): Protocol {
  const requests = history.flatMap((one) => (one.kind === 'sends' ? one.request : []));
  const texts = new Set(requests.map((request) => JSON.stringify(request)));
  const stimuli = [...texts].map((text) => ({ type: 'ask', request: JSON.parse(text) as object }));
  const ask = send('server', ({ event }) => (event as EventData).request as EventData);
  const client = createMachine({ on: { ask: { actions: ask } } } as never);
  return defineProtocol({
    id: 'crashes',
    roles: () => ({ server, client: role(client, { count: clients.length, stimuli } as never) }),
    faults: { crash: { max: 'unbounded', restart: true } },
  });
}

/** How many events of a history some run of a protocol shows, in their order. */
export function explainedCount(
  protocol: Protocol,
  history: readonly Happening[],
  shown: Subject['shown'],
): number {
  const reference = new Reference(modelOf(protocol));
  const stepsAt = (state: ReferenceState, process: string, isWanted: (action: Action) => boolean) =>
    reference
      .stepsAmong(state, reference.candidatesOf(state, process).filter(isWanted))
      .map((step) => step.state);
  /**
   * Adds the states after steps that no client sees: the server executes a request or saves, or a
   * message is lost or overtaken.
   */
  const withHiddenSteps = (found: readonly ReferenceState[]) => {
    const all = new Map(found.map((state) => [reference.key(state), state]));
    for (const state of all.values()) {
      for (const process of ['server', ...clients]) {
        const isHidden = ({ kind, ...action }: Action) =>
          ('event' in action && action.event.type === 'save') ||
          kind === 'drop' ||
          (process === 'server' && ['deliver', 'reorder'].includes(kind));
        for (const next of stepsAt(state, process, isHidden)) all.set(reference.key(next), next);
      }
    }
    return [...all.values()];
  };
  const isAction = (happening: Happening, action: Action) => {
    if (happening.kind === 'sends')
      return (
        action.kind === 'stimulus' && isDeepStrictEqual(action.event.request, happening.request)
      );
    if (happening.kind === 'gets')
      return (
        action.kind === 'deliver' && isDeepStrictEqual(shown(action.message), happening.message)
      );
    return action.kind === happening.kind;
  };
  let states = reference.starts();
  for (const [count, happening] of history.entries()) {
    states = withHiddenSteps(states).flatMap((state) =>
      stepsAt(state, happening.process, (action) => isAction(happening, action)),
    );
    if (states.length === 0) return count;
  }
  return history.length;
}
