// Finds things that the scheduler holds up although they would have happened in a normal run, and
// words the notes about them.
import type { HeldConnection } from './connection.ts';
import { httpProtocol } from './wire/http.ts';
import { streamedRequest, timeoutOfDriver } from './wire/wire-notes.ts';
import type { VirtualTime } from './timers.ts';
import { earlyCall, type SearchNote } from './notes.ts';

/**
 * Notes on HTTP requests that are only partly written. The scheduler holds a request until it is
 * complete, so the server hasn't seen its start.
 */
export function unsentParts(connections: readonly HeldConnection[]): readonly SearchNote[] {
  return connections.flatMap(({ protocol, partWriter: task, socket }) =>
    protocol === httpProtocol && task?.state === 'running' && task.host.isRunning
      ? streamedRequest(task.name, socket.remotePort)
      : [],
  );
}

/**
 * Notes on requests that the test sent before its tasks and didn't await. Blocking reads are
 * exempt, because they only react to the tasks.
 */
export function earlyRequests(connections: readonly HeldConnection[]): readonly SearchNote[] {
  return connections
    .flatMap(({ queue }) => queue)
    .filter(
      ({ wire, origin }) =>
        wire.kind === 'step' &&
        wire.waitsFor !== 'data' &&
        origin.task === undefined &&
        origin.isOutside === false,
    )
    .map(({ wire }) => earlyCall(wire.label));
}

/** Notes on tasks that have waited for a full pool for longer than their drivers allow. */
export function overdueCheckouts(time: VirtualTime): readonly SearchNote[] {
  return time.overdue
    .filter(({ isCheckout, task }) => isCheckout && task.state === 'running')
    .map(({ task, node }) => timeoutOfDriver(task.name, node.delayMs));
}

/** Notes on blocked requests that their drivers would have timed out by now. */
export function overdueRequests(
  connections: readonly HeldConnection[],
  time: VirtualTime,
): readonly SearchNote[] {
  return connections.flatMap(({ queue: [first] }) => {
    if (first?.state !== 'sent' || first.step?.wasBlocked !== true) return [];
    const { task, madeAt, label } = first.step;
    const timer = time.overdue.find((one) => one.task === task && one.setAt === madeAt);
    return timer === undefined ? [] : timeoutOfDriver(`"${label}"`, timer.node.delayMs);
  });
}
