// The notes that a search adds to its result when it can't make a server behave as a schedule
// requires.
import { brief } from './wire-protocol.ts';
import type { SearchNote } from '../notes.ts';

/**
 * The note for a request that may read its server's clock after the tasks' clock has jumped ahead.
 *
 * @param advice - What depends on the clock, or how to avoid that, in whole sentences.
 */
export function readsServerClock(
  label: string,
  advice = 'Pass the time as a parameter: new Date().',
): SearchNote {
  return {
    topic: `clock ${withoutValues(label)}`,
    why: `the server's clock stayed behind for "${brief(label, 80)}"`,
    kind: 'gap',
    text: `"${label}" may depend on the server's clock, which the search can't advance during the simulated sleeps and pauses of the tasks. ${advice}`,
  };
}

/**
 * The note for a request to an arbitrary server in another process, after the tasks' clock has
 * jumped ahead.
 */
export function foreignClock(label: string, port: number | undefined): SearchNote {
  const ignore =
    port === undefined
      ? ''
      : ` If neither its time nor its order matters, pass { ignorePorts: [${port}] }.`;
  return readsServerClock(
    label,
    `Only a server in the test's process has the tasks' clock.${ignore}`,
  );
}

/** A label without the parts that differ from one schedule to the next. */
export function withoutValues(label: string): string {
  return label.replace(/'[^']*'|[\w-]*\d[\w-]*|\[.*/g, '');
}

/**
 * The note for a blocked request whose timeout is unknown, or expired by only one of the server's
 * clock and the tasks' clock.
 */
export function timeoutOnServerClock(label: string): SearchNote {
  return {
    topic: 'timeout',
    why: "a server's timeout didn't follow the tasks' clock",
    kind: 'gap',
    text: `"${label}" waits with a timeout that runs on the server's clock, so the timeout didn't expire during the simulated time of the tasks.`,
  };
}

/**
 * The note for a transaction that, by the tasks' clock, was idle for longer than its server allows.
 */
export function idleTransaction(label: string, timeoutMs: number): SearchNote {
  return {
    topic: 'idle transaction',
    why: "a server's timeout didn't follow the tasks' clock",
    kind: 'gap',
    text: `Before "${label}", a transaction was idle for longer than its timeout of ${timeoutMs} ms. This timeout runs on the server's clock, so the simulated time of the tasks didn't end the session.`,
  };
}

/** The note for a request or a task that was blocked for longer than its driver's timeout. */
export function timeoutOfDriver(waiter: string, delayMs: number): SearchNote {
  return {
    topic: 'driver timeout',
    why: "a driver's timeout didn't follow the tasks' clock",
    kind: 'gap',
    text: `${waiter} was blocked for longer than a timeout of ${delayMs} ms that its driver has set. Only timeouts of up to a second follow the tasks' clock, so shorten this timeout for the test.`,
  };
}

/**
 * The note for a task that has written part of an HTTP request, and waits for something before it
 * writes the rest.
 */
export function streamedRequest(task: string, port: number | undefined): SearchNote {
  const ignore =
    port === undefined ? '' : `, or pass { ignorePorts: [${port}] } if its order doesn't matter`;
  return {
    topic: 'streamed request',
    why: 'the body of a request is streamed',
    kind: 'gap',
    text: `${task} streams the body of an HTTP request, but the server gets a request only when it is whole. Send the body at once${ignore}.`,
  };
}

/** The note for a request whose commit can't be delayed without changing what the request does. */
export function noLateCommit(label: string, reason: string): SearchNote {
  return {
    topic: 'late commit',
    why: 'a commit could not be delayed',
    kind: 'gap',
    text: `No other task ran between "${label}" and its commit, because ${reason}.`,
  };
}

/** The note for a Redis key whose lifetime can't be shortened without breaking a WATCH. */
export function unagedKey(key: string): SearchNote {
  return {
    topic: 'watched key',
    why: "a key's lifetime didn't follow the tasks' clock",
    kind: 'gap',
    text: `The lifetime of "${key}" didn't follow the sleeps and pauses of the tasks, because shortening it would have broken a WATCH.`,
  };
}

/**
 * The note for a Redis notification that the scheduler may have caused by shortening a key's
 * lifetime.
 */
export function noticedAging(label: string): SearchNote {
  return {
    topic: 'aging',
    why: 'a client saw keys age',
    kind: 'gap',
    text: `"${label}" may have been caused by the search rather than by your code. To simulate sleeps and pauses, the search shortens the lifetimes of keys.`,
  };
}

/** The note for a request that fits more than one wire protocol. */
export function ambiguousRequest(names: readonly string[]): SearchNote {
  return {
    topic: 'ambiguous',
    why: 'a request was not scheduled',
    kind: 'gap',
    text: `The first request on a connection could be ${names.join(' or ')}, so it was sent without being scheduled, and the server's answer revealed the protocol. Use the connection once before the tasks start.`,
  };
}

/**
 * The note for an HTTP response that another process streams, so that its parts can't be scheduled.
 */
export function foreignStream(task: string): SearchNote {
  return {
    topic: 'stream',
    why: 'another process streams a response',
    kind: 'gap',
    text: `${task} reads a response that another process streams, so its parts arrive by the real clock.`,
  };
}
