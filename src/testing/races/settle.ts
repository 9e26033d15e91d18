import { realTime, type Activity } from './activity.ts';
import type { HeldConnection } from './connection.ts';
import type { Sockets } from './sockets.ts';

/** How long real work or a request may take. Databases need a second to find a deadlock. */
const answerMaxMs = 10_000;
/**
 * How long to wait before asking a server whether it is blocking a request. The wait starts at
 * `first` and doubles up to `max`.
 */
const askAfterMs = { first: 2, max: 100 };
/** How often to poll real work, because some work ends without an event. */
const pollMs = 5;

/**
 * Resolves when nothing will happen unless the scheduler lets it: the event loop is idle, no real
 * work is running, and each request is answered or blocked. Elapsed time only decides when to ask a
 * server whether a request is blocked, not what the answer is.
 *
 * @throws Error if something doesn't end.
 */
export async function settle(activity: Activity, sockets: Sockets): Promise<void> {
  const begunAt = realTime();
  let waitMs = askAfterMs.first;
  let hasWaited = false;
  for (;;) {
    await activity.quietTurn();
    const work = activity.pendingWork();
    const { waiting } = sockets;
    const waitedMs = realTime() - begunAt;
    if (work === undefined) {
      const mayBeBlocked = hasWaited || waiting.every(({ queue }) => queue[0]?.isLate);
      if (waiting.length === 0 || (mayBeBlocked && (await sockets.areBlocked(waiting, waitedMs)))) {
        if (sockets.collectNotifications()) continue;
        break;
      }
      // An answer may have come while the server was asked.
      if (mayBeBlocked && sockets.waiting.length < waiting.length) continue;
    }
    if (waitedMs > answerMaxMs) throw noAnswer(work, waiting);
    hasWaited = !(await activity.wait(work === undefined ? waitMs : pollMs));
    if (hasWaited && work === undefined) waitMs = Math.min(askAfterMs.max, 2 * waitMs);
  }
  // A request that is still blocked gets its reply in a separate step, because other steps may come
  // first.
  for (const { isBusy, queue } of sockets.all) if (isBusy && queue[0]) queue[0].isLate = true;
}

function noAnswer(work: string | undefined, waiting: readonly HeldConnection[]): Error {
  const name = work ?? `"${waiting[0]?.queue[0]?.wire.label ?? 'a request'}"`;
  return new Error(`After ${answerMaxMs / 1000} seconds, the tasks still wait for ${name}.`);
}
