// What a search says about a test: the notes of its result, and the errors for a test that can't
// work.

/** An error for a test whose setup can't work, as opposed to a race that the test has found. */
export class SetupError extends Error {}

/** Thrown when the search runs out of time in the middle of a schedule. */
export class TimeOver extends Error {
  /** What the schedule was waiting for, as a sentence. */
  progress = '';
  /** How long the schedule had been running. */
  durationMs = 0;
}

/** The note for a search in which PGlite runs a transaction. */
export const oneConnection: SearchNote = {
  topic: 'PGlite',
  kind: 'remark',
  scope: 'on the one connection of PGlite',
  text: 'PGlite has one connection: transactions ran one after another. Races between concurrent transactions, which PostgreSQL allows, were not tried.',
};

/** The note for requests of two tasks that were queued on the same connection. */
export function sharedConnection(protocol: string): SearchNote {
  return {
    topic: `shared ${protocol}`,
    kind: 'remark',
    scope: `for tasks that share a ${protocol} connection`,
    text: `The tasks share a ${protocol} connection, which keeps the order of their requests, as in one process. To test several processes, give each task its own client.`,
  };
}

/**
 * The note for a task that waited in memory, as for a full pool, while there were fewer connections
 * than tasks.
 */
export function fewConnections(protocol: string, count: number, waiter: string): SearchNote {
  const connections =
    count === 1 ? `one ${protocol} connection` : `${count} ${protocol} connections`;
  return {
    topic: `shared ${protocol}`,
    kind: 'remark',
    scope: `for tasks that share ${connections}`,
    caption: `The tasks share ${connections}. A request that has waited for a full pool may be drawn in the lane of the task that freed the connection.`,
    text: `The tasks share ${connections}, and ${waiter} waits in memory, as for a full pool or a mutex. Several processes would allow more orders: to test them, give each task its own pool and its own locks.`,
  };
}

/**
 * The note for requests that could overlap in an HTTP server of another process. If all are reads,
 * they can't race, so the search stays complete.
 */
export function otherProcess(port: number | undefined, onlyReads: boolean): SearchNote {
  const server = `the HTTP server ${port === undefined ? 'on a pipe' : `on port ${port}`}`;
  const ignore =
    port === undefined ? '' : `, or pass { ignorePorts: [${port}] } if it has no races`;
  return {
    topic: 'other process',
    why: `${server} is in another process`,
    scope: `with each request to ${server} as one step`,
    kind: onlyReads ? 'remark' : 'gap',
    text: `Requests to ${server} overlap only in free runs, by chance, because it runs in another process. To schedule what its handlers do, start it in the test's process${ignore}.`,
  };
}

/** The note for a request of `node:http` that a mock answered. */
export function mockedRequest(task: string, label: string): SearchNote {
  return {
    topic: 'mock',
    why: `a mock answers "${label}"`,
    kind: 'gap',
    text: `A mock answers "${label}" of ${task} without a connection, so that request is not a step. Let a server in this process answer it, or make it a step with call(label, operation).`,
  };
}

/**
 * The note for a task that calls a mock of `fetch` through a saved reference, not through the
 * global variable.
 */
export function savedMock(task: string): SearchNote {
  return {
    topic: 'saved mock',
    why: 'the calls of a mocked fetch were not scheduled',
    kind: 'gap',
    text: `${task} calls a mock of fetch that was saved before the tasks began, so those calls are not steps. Create the client inside a task, or give it wrap(fetch).`,
  };
}

/** The note for a request from background code that no task started, such as a poller. */
export function outsideTraffic(label: string): SearchNote {
  return {
    topic: 'outside',
    why: `code that no task started sends "${label}"`,
    kind: 'gap',
    text: `"${label}" comes from code that no task started, such as a poller, so the search could not choose when it happens. Start that code inside a task, and stop it before the task returns.`,
  };
}

/** The note for a long loop that had to yield to other tasks as if it were polling. */
export function longLoop(task: string): SearchNote {
  return {
    topic: 'loop',
    why: `a long loop of ${task} was treated as polling`,
    kind: 'gap',
    text: `A loop of ${task} with hundreds of steps was treated as polling. The search therefore left out the schedules in which the loop ends before the other tasks continue. Shorten the loop for the test, or add a sleep if it really polls.`,
  };
}

/**
 * The note for a search that had enough time for its schedules, but not for its runs with
 * overlapping requests.
 */
export function fewFreeRuns(count: number, fix: string): SearchNote {
  return {
    topic: 'free runs',
    why: `time ran out before there were enough free runs. To try more, ${fix}`,
    kind: 'gap',
    text: `Races inside a server show only in free runs, and there was time for ${count}.`,
  };
}

/** The note for a request that is always slow, in a test whose tasks use the clock. */
export function slowRequest(label: string, ms: number): SearchNote {
  return {
    topic: 'slow',
    why: `the tasks' clock stood still during "${label}"`,
    kind: 'gap',
    text: `"${label}" takes at least ${Math.floor(ms)} ms, but only free runs let that time pass for the tasks. Make the request quick, and let the time pass with { pauses: [${Math.floor(ms)}] }.`,
  };
}

/** The note for a driver that throws when its connection breaks. */
export function uncaughtReset(protocol: string): SearchNote {
  return {
    topic: 'uncaught',
    kind: 'remark',
    text: `When a ${protocol} connection broke, its client had no listener for 'error'. The search ignored that exception, which would end a real process.`,
  };
}

/** The note for a socket that speaks a protocol that the scheduler doesn't know. */
export function unknownProtocol(
  task: string | undefined,
  port: number | undefined,
  protocol = 'an unknown protocol',
): SearchNote {
  const where = port === undefined ? 'a pipe' : `port ${port}`;
  const ignore =
    port === undefined ? '' : `, or pass { ignorePorts: [${port}] } if its order doesn't matter`;
  return {
    topic: where,
    why: `the traffic to ${where} was not scheduled`,
    kind: task === undefined || port === undefined ? 'gap' : 'traffic',
    text: `${task ?? 'Code outside of the tasks'} talks to ${where} in ${protocol}, so those requests are not steps. Pass their client through wrap(client)${ignore}.`,
  };
}

/**
 * The note for a task that uses something that the scheduler can't control, such as a child process
 * or HTTP/2.
 */
export function unscheduledTraffic(task: string, kind: string): SearchNote {
  const isRefused = kind === 'HTTP/2' || kind === 'worker thread';
  const name = kind === 'addon' ? 'a native addon' : kind;
  const what = /process|thread/.test(kind) ? `starts a ${kind}` : `uses ${name}`;
  return {
    topic: kind,
    why: `${task} ${what}`,
    kind: isRefused ? 'traffic' : 'gap',
    text: `${task} ${what}, which can't be scheduled. Make it a step with wrap(client) or call(label, operation).`,
  };
}

/** The note for a task that changes files, since file operations aren't steps. */
export function unscheduledFiles(task: string): SearchNote {
  return {
    topic: 'files',
    why: 'file operations were not scheduled',
    kind: 'gap',
    text: `${task} changes files, and file operations are not steps. To schedule them, intercept the object that the code calls: fs, fs.promises, or a copy such as graceful-fs.`,
  };
}

/** The note for a task that accesses shared data synchronously, as with `node:sqlite`. */
export function synchronousCall(task: string, what: string): SearchNote {
  return {
    topic: `synchronous ${what}`,
    why: `the synchronous calls of ${what} were not scheduled`,
    kind: 'gap',
    text: `${task} calls ${what} synchronously, so no other task ran between these calls, although another process could. Make each call a step with await call(label, operation).`,
  };
}

/**
 * The note for a task that reads the real clock through a saved function, and so misses skipped
 * time.
 */
export function earlyClock(task: string): SearchNote {
  return {
    topic: 'early clock',
    why: `${task} reads the real clock`,
    kind: 'gap',
    text: `${task} calls a clock, such as Date.now, that was saved before faultline/testing was imported, so it misses sleeps and pauses. Import faultline/testing first, or save () => Date.now() instead.`,
  };
}

/**
 * The note for a wrapped function whose callback doesn't follow Node's convention of one call with
 * `(error, result)`.
 */
export function unscheduledCallback(name: string): SearchNote {
  return {
    topic: 'callback',
    why: `"${name}" was not scheduled`,
    kind: 'gap',
    text: `"${name}" of a wrapped client reports to a callback, and is not a step. Wrap a version that returns a promise.`,
  };
}

/** The note for a request or a wrapped call that is still in flight when a task starts. */
export function earlyCall(name: string): SearchNote {
  return {
    topic: 'early',
    why: `"${name}" was not scheduled`,
    kind: 'gap',
    text: `"${name}" started before the tasks and was not awaited, so it is not a step. Start it inside a task, or await it.`,
  };
}

/** The note for a Map or a Set that was passed to `wrap`. */
export const wrappedData: SearchNote = {
  topic: 'data',
  why: 'a wrapped Map or Set has no steps',
  kind: 'gap',
  text: 'The methods of a wrapped Map or Set are synchronous, so they are not steps, and the clients in it are not wrapped. Wrap each of these clients, or an object with asynchronous methods.',
};

/**
 * The note for a task that repeatedly continues while the process seems idle, so it waits for
 * something that the hooks can't see.
 */
export function unseenWork(task: string): SearchNote {
  return {
    topic: 'unseen',
    why: `${task} waits for something that is not a step`,
    kind: 'gap',
    text: `${task} waits for something that is not a step, such as a worker thread or a timer that was set outside of the tasks. Start it inside a task, or pass its client through wrap(client).`,
  };
}

/** The note for background work that a task started and that never ends. */
export function endlessLeftover(task: string): SearchNote {
  return {
    topic: 'leftover',
    why: `the work that ${task} leaves behind doesn't end`,
    kind: 'gap',
    text: `${task} leaves work behind that doesn't end, so only its beginning was scheduled. Stop its loops before the task returns.`,
  };
}

/**
 * The note for a request that was assumed to be blocked, because the server couldn't be asked about
 * its locks.
 */
export function assumedBlocked(protocol: string, label: string): SearchNote {
  const privilege = protocol === 'MySQL' ? ' Grant the PROCESS privilege to its user.' : '';
  return {
    topic: 'blocked',
    why: 'a wait for a lock was assumed',
    kind: 'gap',
    text: `The server couldn't be asked whether "${label}" waits for a lock, so that was assumed after half a second.${privilege}`,
  };
}

/** The note for a test in which the same choices led to different steps. */
export const notRepeatable: SearchNote = {
  topic: 'repeatable',
  why: "the test doesn't repeat its steps",
  kind: 'gap',
  text: "The same choices didn't always lead to the same steps, so some orders may be missing. Reset the data and caches for each schedule, and seed random delays.",
};

/** The error for a test whose tasks made no request or call that could be scheduled. */
export function noSteps(notes: readonly SearchNote[]): Error {
  const lines = [
    'The tasks made no step, so every schedule was the same.',
    ...notes.map(({ text }) => text),
    '  Fix: let them use a real server, or pass an in-memory client through wrap(client), or call intercept(client) if they import it. A call that starts before the tasks, as in a constructor, is not a step: start it inside a task.',
  ];
  return new SetupError(lines.join('\n'));
}

/** The error for a test that ends while some of its tasks are still running. */
export function notAwaited(names: readonly string[]): Error {
  return new SetupError(
    `The test has ended, but these tasks still run: ${names.join(', ')}.\n  Fix: await what run(…) returns.`,
  );
}

/** The error for a transaction that is begun on a pool instead of on one connection. */
export function poolTransaction(): Error {
  return new SetupError(
    'A transaction is begun through a pool, but each query of a pool may use another connection: the transaction and its locks protect nothing.\n  Fix: take one connection for all of its queries: const client = await pool.connect().',
  );
}

/** The error for a live task that received the exception meant for a killed task. */
export function killedTheWrongTask(task: string): Error {
  return new SetupError(
    `${task} got the error that was meant for a killed task: the two tasks share a queue in memory, such as the queue of a full pool. A kill simulates the crash of a whole process, so tasks must not share such a queue.\n  Fix: give the pool a connection for each task, and create queues inside the tasks.`,
  );
}

/** The error for a version of Node that lacks the internals that the hooks need. */
export function unsupportedNode(missing: readonly string[]): Error {
  return new SetupError(
    `expectEveryInterleaving needs internals that Node ${process.versions.node} lacks: ${missing.join(', ')}.\n  Fix: run the test with Node 26.`,
  );
}

/** A line in a search's result about something that could have hidden a race. */
export interface SearchNote {
  readonly topic: string;
  readonly text: string;
  /**
   * The reason that completes the sentence "not complete, because …". A note of the kind `remark`
   * has none.
   */
  readonly why?: string;
  /**
   * A phrase that is appended to "complete, …" to limit the claim, such as "on the one connection
   * of PGlite".
   */
  readonly scope?: string;
  /**
   * For a `remark`: the text to show below the diagram of a failure. Notes of other kinds show
   * their `text` there.
   */
  readonly caption?: string;
  /**
   * A `remark` only informs. A `gap` makes the search incomplete. `traffic` that can't be scheduled
   * is a gap in a test that wraps clients, and an error in other tests.
   */
  readonly kind: 'remark' | 'gap' | 'traffic';
}
