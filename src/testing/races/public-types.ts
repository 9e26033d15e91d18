// The public types of `expectEveryInterleaving`. This file imports nothing, so that it compiles
// without Node's types.

/**
 * What a test gets to run its code with: tasks that run at the same time, and steps for clients
 * that have no socket.
 */
export interface World {
  /**
   * Runs a task, such as a request, at the same time as the others.
   *
   * @param name - Names its lane in the diagram of a failure.
   * @returns Its result. Undefined if it was killed. The last task's result waits for the work that
   *   the tasks left behind.
   */
  run<Value>(
    name: string,
    task: () => PromiseLike<Value>,
    options?: RunTaskOptions,
  ): Promise<Value | undefined>;
  /**
   * The same client, with its asynchronous calls as steps: the schedule decides when each takes
   * effect, and when its caller continues. So do the calls of clients that it returns or passes to
   * a callback.
   *
   * It is for clients in memory, such as PGlite and fakes. A client that uses a socket stays as it
   * is: its requests are steps.
   */
  wrap<Client>(client: Client): Client;
  /**
   * Like {@link World.wrap}, for code that imports its client: it patches the object in place, so
   * that its calls are steps until the search ends.
   */
  intercept(client: object): void;
  /**
   * Says what a kill does to a fake, such as ending a session or rolling back a transaction. Call
   * it in a method of the fake: `effect` then runs if the task that has called this method is
   * killed. Without it, a kill leaves a fake as it is.
   *
   * @returns A function that cancels the effect, such as when the transaction commits.
   */
  onKill(effect: () => void | Promise<void>): () => void;

  /** Starts a task that {@link World.finish} waits for. */
  start(name: string, task: () => Promise<unknown>): void;
  /**
   * Runs any operation as a step, so that the schedule decides when it happens.
   * @param label - Names the step in the diagram of a failure.
   */
  call<Value>(label: string, operation: () => Value): Promise<Value>;
  /** A store that several tasks share, such as a table of a database. */
  store<Value>(name?: string): Store<Value>;
  /** A queue of messages. */
  queue<Message>(name?: string): Queue<Message>;
  /** A timer. It may fire before or after any other operation. */
  sleep(ms: number): Promise<void>;
  /**
   * Resolves when every started task has ended. Rejects with the error of the first one that fails.
   */
  finish(): Promise<void>;
}

/** The options of {@link World.run}. */
export interface RunTaskOptions {
  /**
   * Whether the task begins again after it was killed, as a supervised process does. Default:
   * false.
   */
  readonly restart?: boolean;
}

/** An in-memory key-value store whose operations are steps. Made by {@link World.store}. */
export interface Store<Value> {
  get(key: string): Promise<Value | undefined>;
  set(key: string, value: Value): Promise<void>;
  delete(key: string): Promise<boolean>;
  /** All entries at the moment, for the assertions of a test. */
  readonly entries: ReadonlyMap<string, Value>;
}

/** An in-memory message queue whose operations are steps. Made by {@link World.queue}. */
export interface Queue<Message> {
  send(message: Message): Promise<void>;
  /** Waits for the next message. */
  receive(): Promise<Message>;
}

/** What {@link expectEveryInterleaving} has tried. */
export interface InterleavingResult {
  /** The number of schedules. */
  readonly schedules: number;
  /**
   * Whether the search ran every schedule with up to `preemptionsMax` preemptions and the given
   * failures, and no operation went unscheduled.
   */
  readonly isComplete: boolean;
  /** What ended the search. */
  readonly endedBy: 'all schedules' | 'time' | 'schedulesMax';
  /**
   * A line for each thing that could have hidden a race, and a last one that says whether the
   * search was complete.
   */
  readonly text: string;
}
