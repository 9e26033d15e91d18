/** The models that the search by rounds can check. */
import { hasSessions } from '../../engine/system/sessions.ts';
import type { Model } from '../../protocol/model.ts';

/** Whether the steps of a model depend only on the local state and the message. */
export function suitsRounds({ time, processes, protocol }: Model): boolean {
  return (
    time.timeouts !== 'timed' &&
    protocol.machine === undefined &&
    processes.length > 1 &&
    processes.every((one) => one.server === undefined && !hasSessions(one))
  );
}
