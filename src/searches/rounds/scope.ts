/** The models that the search by rounds can check. */
import { hasSessions } from '../../engine/system/sessions.ts';
import type { Model } from '../../protocol/model.ts';

/**
 * Why the search by rounds can't check a model, as a clause. It needs several processes, whose steps
 * depend only on the local state and the message.
 */
export function whyNoRounds({ time, processes, protocol }: Model): string | undefined {
  if (time.timeouts === 'timed') return 'it only checks untimed models';
  if (protocol.machine !== undefined || processes.length < 2) return 'it needs several processes';
  if (processes.some((one) => one.server !== undefined || hasSessions(one)))
    return "it can't check ready-made servers or sessions";
  return undefined;
}
