import { earlyCall } from './notes.ts';
import type { Schedule } from './schedule.ts';
import { currentCallSite } from './call-sites.ts';
import { callingTask, runIn, type Access } from './task.ts';
import type { ClientWrapper } from './wrap.ts';

/** What a test gets to run its code with: tasks that run at the same time, and steps for clients that have no socket. */
export interface World {
  /**
   * Runs a task, such as a request, at the same time as the others.
   *
   * @param name - Names its lane in the diagram of a failure.
   * @returns Its result. Undefined if it was killed. The last task's result waits for the work that the tasks left behind.
   */
  run<Value>(
    name: string,
    task: () => PromiseLike<Value>,
    options?: RunTaskOptions,
  ): Promise<Value | undefined>;
  /**
   * The same client, with its asynchronous calls as steps: the schedule decides when each takes effect, and when its
   * caller continues. So do the calls of clients that it returns or passes to a callback.
   *
   * It is for clients in memory, such as PGlite and fakes. A client that uses a socket stays as it is: its requests are steps.
   */
  wrap<Client>(client: Client): Client;
  /** The same for code that imports its client: until the search ends, the calls of this very object are steps. */
  intercept(client: object): void;

  /** Starts a task that {@link World.finish} waits for. */
  start(name: string, task: () => Promise<unknown>): void;
  /**
   * An operation as a step.
   *
   * @param label - Names it in the diagram of a failure.
   */
  call<Value>(label: string, operation: () => Value): Promise<Value>;
  /** A store that several tasks share, such as a table of a database. */
  store<Value>(name?: string): Store<Value>;
  /** A queue of messages. */
  queue<Message>(name?: string): Queue<Message>;
  /** A timer. It may fire before or after any other operation. */
  sleep(ms: number): Promise<void>;
  /** Resolves when every started task has ended. Rejects with the error of the first one that fails. */
  finish(): Promise<void>;
}

/** The options of {@link World.run}. */
export interface RunTaskOptions {
  /** Whether the task begins again after it was killed, as a supervised process does. Default: false. */
  readonly restart?: boolean;
}

/** Made by {@link World.store}. */
export interface Store<Value> {
  get(key: string): Promise<Value | undefined>;
  set(key: string, value: Value): Promise<void>;
  delete(key: string): Promise<boolean>;
  /** All entries at the moment, for the assertions of a test. */
  readonly entries: ReadonlyMap<string, Value>;
}

/** Made by {@link World.queue}. */
export interface Queue<Message> {
  send(message: Message): Promise<void>;
  /** Waits for the next message. */
  receive(): Promise<Message>;
}

/** The {@link World} of one schedule. */
export class ScheduledWorld implements World {
  /** Whether the test makes steps of its own, so that traffic which can't be scheduled may be intended. */
  hasOwnSteps = false;
  readonly #schedule: Schedule;
  readonly #clients: ClientWrapper;
  readonly #started = new Map<string, () => Promise<unknown>>();

  constructor(schedule: Schedule, clients: ClientWrapper) {
    this.#schedule = schedule;
    this.#clients = clients;
  }

  // Properties, so that a test can take them apart: `({ run, wrap }) => …`.
  readonly run: World['run'] = async (name, task, { restart = false } = {}) => {
    for (const call of this.#clients.earlyCalls) this.#schedule.note(earlyCall(call.name));
    return this.#schedule.run(name, task, { restarts: restart, place: currentCallSite() });
  };

  readonly wrap: World['wrap'] = (client) => {
    this.hasOwnSteps = true;
    return this.#clients.wrap(client);
  };

  readonly intercept: World['intercept'] = (client) => {
    this.hasOwnSteps = true;
    this.#clients.intercept(client);
  };

  readonly start: World['start'] = (name, task) => {
    if (this.#started.has(name)) throw new Error(`Two tasks have the name "${name}". Rename one.`);
    this.#started.set(name, task);
  };

  readonly call: World['call'] = (label, operation) => this.#step({ label, operation });

  readonly store: World['store'] = <Value>(name = 'store'): Store<Value> => {
    const entries = new Map<string, Value>();
    const access = (key: string, isRead = false) => ({ target: `${name} ${key}`, isRead });
    const store: Store<Value> = {
      entries,
      get: (key) =>
        this.#step({
          label: `${name}.get ${key}`,
          operation: () => entries.get(key),
          access: access(key, true),
        }),
      set: (key, value) => {
        const operation = () => void entries.set(key, value);
        return this.#step({ label: `${name}.set ${key}`, operation, access: access(key) });
      },
      delete: (key) => {
        const operation = () => entries.delete(key);
        return this.#step({ label: `${name}.delete ${key}`, operation, access: access(key) });
      },
    };
    return store;
  };

  readonly queue: World['queue'] = <Message>(name = 'queue'): Queue<Message> => {
    const messages: Message[] = [];
    const queue: Queue<Message> = {
      send: (message) => {
        const operation = () => void messages.push(message);
        return this.#step({ label: `${name}.send`, operation });
      },
      receive: () => {
        const operation = () => messages.shift() as Message;
        const isEnabled = () => messages.length > 0;
        return this.#step({ label: `${name}.receive`, operation, isEnabled });
      },
    };
    return queue;
  };

  readonly sleep: World['sleep'] = (ms) =>
    this.#step({ label: `sleep ${ms}`, operation: () => undefined });

  readonly finish: World['finish'] = async () => {
    const started = [...this.#started];
    this.#started.clear();
    const how = { restarts: false, place: currentCallSite() };
    await Promise.all(started.map(([name, task]) => this.#schedule.run(name, task, how)));
  };

  /** Lets a task make an operation as a step. In the test itself, it happens at once. */
  async #step<Value>({ operation, ...call }: OwnOperation<Value>): Promise<Value> {
    this.hasOwnSteps = true;
    const task = callingTask();
    if (task === undefined) return operation();
    const begin = () => runIn({ task, client: { timerCount: 0 } }, operation);
    const access = call.access ?? { target: '', isRead: false };
    return task.call({ ...call, access, place: currentCallSite(), begin }) as Promise<Value>;
  }
}

interface OwnOperation<Value> {
  readonly label: string;
  readonly operation: () => Value;
  readonly access?: Access;
  readonly isEnabled?: () => boolean;
}
