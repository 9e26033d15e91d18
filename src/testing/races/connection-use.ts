import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import type { HeldConnection, Server } from './connection.ts';
import { fewConnections, otherProcess, type SearchNote } from './notes.ts';
import { actingTask, type Candidate, type ScheduleAction, type Situation } from './choices.ts';

/** The channel on which Node's HTTP servers announce a request. */
const servedChannel = 'http.server.request.start';

interface ServerUse {
  readonly protocol: string;
  /** The names of the tasks that have sent a request to this server. */
  readonly users: Set<string>;
  /** The most connections that one schedule has used. */
  connectionsMax: number;
}

/**
 * Watches how tasks use connections, and reports the interleavings that a search couldn't try, for
 * example because a pool was too small.
 */
export class ConnectionUse {
  readonly #uses = new Map<Server, ServerUse>();
  /**
   * For each task that has waited for something in memory, such as a full pool: the most tasks that
   * were running at that time.
   */
  readonly #waiters = new Map<string, number>();
  /** The ports of the HTTP servers in this process. Undefined stands for pipes. */
  readonly #ownPorts = new Set<number | undefined>();
  /**
   * The ports of the HTTP servers that could have handled two requests at once. Each maps to
   * whether all those requests were reads.
   */
  readonly #contested = new Map<number | undefined, boolean>();

  constructor() {
    subscribe(servedChannel, this.#onServed);
  }

  close(): void {
    unsubscribe(servedChannel, this.#onServed);
  }

  get notes(): readonly SearchNote[] {
    const pools = [...this.#uses.values()].flatMap(({ protocol, users, connectionsMax }) => {
      const waiter = [...users].find(
        (user) => Math.min(users.size, this.#waiters.get(user) ?? 0) > connectionsMax,
      );
      return waiter === undefined ? [] : fewConnections(protocol, connectionsMax, waiter);
    });
    const remote = [...this.#contested].filter(([port]) => !this.#ownPorts.has(port));
    const [port, onlyReads] = remote.find(([, reads]) => !reads) ?? remote[0] ?? [];
    return onlyReads === undefined ? pools : [...pools, otherProcess(port, onlyReads)];
  }

  /**
   * Records which tasks wait in memory and which requests compete, at a point where all tasks wait
   * for the scheduler.
   */
  noteChoice({ tasks, connections, timers }: Situation, candidates: readonly Candidate[]): void {
    if (connections.length === 0) return;
    const running = tasks.filter(({ state }) => state === 'running');
    for (const task of running) {
      const isAtStep =
        task.calls.length > 0 ||
        candidates.some(({ action }) => actingTask(action) === task) ||
        connections.some(({ queue }) => queue.some(({ step }) => step?.task === task)) ||
        timers.some((timer) => timer.task === task && timer.owner === 'user');
      if (isAtStep) continue;
      this.#waiters.set(task.name, Math.max(running.length, this.#waiters.get(task.name) ?? 0));
    }
    this.#findCompetingRequests(candidates);
  }

  /** Counts the connections that a schedule has used. */
  noteActions(actions: readonly ScheduleAction[]): void {
    const used = new Set<HeldConnection>();
    for (const action of actions) {
      if (action.kind !== 'send') continue;
      const { connection, operation } = action;
      const { server, protocol } = connection;
      if (protocol.name === 'HTTP') continue;
      const use = this.#uses.get(server) ?? {
        protocol: protocol.name,
        users: new Set(),
        connectionsMax: 0,
      };
      this.#uses.set(server, use);
      use.users.add(operation.task.name);
      if (used.has(connection)) continue;
      used.add(connection);
      const count = [...used].filter((other) => other.server === server).length;
      use.connectionsMax = Math.max(use.connectionsMax, count);
    }
  }

  #findCompetingRequests(candidates: readonly Candidate[]): void {
    const sends = candidates.flatMap(({ action }) =>
      action.kind === 'send' && action.connection.protocol.name === 'HTTP' ? action : [],
    );
    for (const { connection, operation } of sends) {
      const hasCompetitor = sends.some(
        (other) => other.connection !== connection && other.connection.server === connection.server,
      );
      if (!hasCompetitor) continue;
      const port = connection.socket.remotePort;
      const isRead = operation.access?.isRead === true;
      this.#contested.set(port, isRead && (this.#contested.get(port) ?? true));
    }
  }

  readonly #onServed = (message: unknown): void => {
    this.#ownPorts.add((message as { socket: Socket }).socket.localPort);
  };
}
