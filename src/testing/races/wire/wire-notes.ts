// What a search says where it can't make a server behave as a schedule needs.
import { brief } from './wire-protocol.ts';
import type { SearchNote } from '../notes.ts';

/**
 * Said if a request isn't known to be independent of its server's clock, after the tasks' clock has jumped.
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

/** The same for a server of which nothing is known. */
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

/** Said if the timeout of a blocked request expired for only one of the server and the tasks, or is unknown. */
export function timeoutOnServerClock(label: string): SearchNote {
  return {
    topic: 'timeout',
    why: "a server's timeout didn't follow the tasks' clock",
    kind: 'gap',
    text: `"${label}" waits with a timeout that runs on the server's clock, so the timeout didn't expire during the simulated time of the tasks.`,
  };
}

/** Said if a transaction was idle for the tasks for longer than its server allows. */
export function idleTransaction(label: string, timeoutMs: number): SearchNote {
  return {
    topic: 'idle transaction',
    why: "a server's timeout didn't follow the tasks' clock",
    kind: 'gap',
    text: `Before "${label}", a transaction was idle for longer than its timeout of ${timeoutMs} ms. This timeout runs on the server's clock, so the simulated time of the tasks didn't end the session.`,
  };
}

/** Said if a request or a task was blocked for longer than a timer that its driver has set for it. */
export function timeoutOfDriver(waiter: string, delayMs: number): SearchNote {
  return {
    topic: 'driver timeout',
    why: "a driver's timeout didn't follow the tasks' clock",
    kind: 'gap',
    text: `${waiter} was blocked for longer than a timeout of ${delayMs} ms that its driver has set. Only timeouts of up to a second follow the tasks' clock, so shorten this timeout for the test.`,
  };
}

/** Said if a task has written a part of an HTTP request, and waits for something before it writes the rest. */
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

/** Said if delaying a commit would change what a request does. */
export function noLateCommit(label: string, reason: string): SearchNote {
  return {
    topic: 'late commit',
    why: 'a commit could not be delayed',
    kind: 'gap',
    text: `No other task ran between "${label}" and its commit, because ${reason}.`,
  };
}

/** Said if the lifetime of a key can't be shortened without a client noticing. */
export function unagedKey(key: string): SearchNote {
  return {
    topic: 'watched key',
    why: "a key's lifetime didn't follow the tasks' clock",
    kind: 'gap',
    text: `The lifetime of "${key}" didn't follow the sleeps and pauses of the tasks, because shortening it would have broken a WATCH.`,
  };
}

/** Said if a client may have been told of a lifetime that the scheduler has shortened. */
export function noticedAging(label: string): SearchNote {
  return {
    topic: 'aging',
    why: 'a client saw keys age',
    kind: 'gap',
    text: `"${label}" may have been caused by the search rather than by your code. To simulate sleeps and pauses, the search shortens the lifetimes of keys.`,
  };
}

/** Said if a request fits two protocols. */
export function ambiguousRequest(names: readonly string[]): SearchNote {
  return {
    topic: 'ambiguous',
    why: 'a request was not scheduled',
    kind: 'gap',
    text: `The first request on a connection could be ${names.join(' or ')}, so it was sent without being scheduled, and the server's answer revealed the protocol. Use the connection once before the tasks start.`,
  };
}

/** Said if the rest of a response comes when another process decides. */
export function foreignStream(task: string): SearchNote {
  return {
    topic: 'stream',
    why: 'another process streams a response',
    kind: 'gap',
    text: `${task} reads a response that another process streams, so its parts arrive by the real clock.`,
  };
}
