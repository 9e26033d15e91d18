// What a schedule that has come to rest keeps from happening, although it would have happened in a bare run.
import type { HeldConnection } from './connection.ts';
import { httpProtocol } from './wire/http.ts';
import { streamedRequest, timeoutOfDriver } from './wire/wire-notes.ts';
import type { VirtualTime } from './timers.ts';
import { earlyCall, type SearchNote } from './notes.ts';

/** Names the requests whose start no server has got, because their end is still to be written. */
export function unsentParts(connections: readonly HeldConnection[]): readonly SearchNote[] {
  return connections.flatMap(({ protocol, partWriter: task, socket }) =>
    protocol === httpProtocol && task?.state === 'running' && task.host.isRunning
      ? streamedRequest(task.name, socket.remotePort)
      : [],
  );
}

/** Names the requests that the test has sent without awaiting them. One that waits for data only reacts to the tasks. */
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

/** Names the tasks that have waited for a full pool for longer than their drivers allow. */
export function overdueCheckouts(time: VirtualTime): readonly SearchNote[] {
  return time.overdue
    .filter(({ isCheckout, task }) => isCheckout && task.state === 'running')
    .map(({ task, node }) => timeoutOfDriver(task.name, node.delayMs));
}

/** Names the blocked requests that their drivers would have given up by now. */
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
