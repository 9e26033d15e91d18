import { drawInFlight, titled } from '../../report/pictures/network/network-drawing.ts';
import { inFlightPicture, isBlocked } from '../../report/pictures/network/network-picture.ts';
import type { Beat } from '../../report/pictures/network/network-step.ts';
import { channelText, envelopeOf } from '../../report/step-words.ts';
import { pictureText, type Theme } from '../../report/pictures/svg.ts';
import type { Envelope } from '../../protocol/role.ts';
import { isConnection } from '../../protocol/server.ts';
import type { Step } from '../../traces/simulation/step.ts';
import { trafficKey } from '../../traces/simulation/traffic.ts';
import type { Action } from '../../engine/system/action.ts';
import { briefSentence } from '../../report/step-description.ts';

/**
 * The indices of the messages in flight that were delivered before. A network with
 * `delivery: 'keeps'` can deliver them again, but an audience needs to see what is on its way.
 */
export function deliveredMessages({ path, model, state }: Step): ReadonlySet<number> {
  if (model.network.delivery !== 'keeps') return new Set();
  const delivered = new Set(path.flatMap(({ taken }) => deliveredBy(taken?.action) ?? []));
  return new Set(
    state.messages.flatMap((one, at) =>
      delivered.has(channelText(one)) && !isConnection(model, one) ? at : [],
    ),
  );
}

function deliveredBy(action: Action | undefined): string | undefined {
  if (action?.kind !== 'deliver') return undefined;
  return channelText(envelopeOf(action));
}

/**
 * The indices of the messages that no longer matter, in a network that keeps delivered messages:
 * those that their receiver ignores, unless they are new. A message that a failure blocks is judged
 * by the last state in which it could arrive.
 *
 * @param isIdleShown - Whether a message that changes nothing, but was never delivered, is still of
 *   interest.
 */
export function spentMessages(
  step: Step,
  isIdleShown: (message: Envelope, isNew: boolean) => boolean,
): ReadonlySet<number> {
  const isKept = step.model.network.delivery === 'keeps';
  const delivered = deliveredMessages(step);
  const { inFlight } = step.traffic;
  const { path } = step;
  const isSpent = (message: Envelope, index: number) => {
    const key = trafficKey(message);
    const sentIn = inFlight.findLast((one) => one.key === key)?.sentIn ?? 0;
    const last = path.slice(sentIn).findLast((one) => canArrive(one, message));
    if (last === undefined) return false;
    const text = channelText(message);
    const delivery = last.enabled.find(({ action }) => deliveredBy(action) === text);
    if (delivery?.isIdle === false) return false;
    if (delivered.has(index)) return true;
    const isNew = last.depth === sentIn;
    return delivery === undefined ? isKept && !isNew : !isIdleShown(message, isNew);
  };
  return new Set(step.state.messages.flatMap((one, index) => (isSpent(one, index) ? index : [])));
}

function canArrive(step: Step, message: Envelope): boolean {
  const isFrozen = step.state.processes.some(({ id, paused }) => id === message.to && paused);
  return !isFrozen && !isBlocked(step, message);
}

/**
 * A step, as sentences for an audience. Empty for an initial state.
 *
 * @param beat - The phase of the step's animation. In the phase `cause`, the caption leaves out the
 *   effects, as the picture does.
 */
export function captionOf(step: Step, beat?: Beat): string {
  const whole = step.isTaken() ? briefSentence(step, step.before.looks, step.looks) : '';
  return beat === 'cause' ? whole.replace(/(?<=\.) .*/, '') : whole;
}

interface StillOptions {
  readonly title: string;
  /** The violated properties to point out. */
  readonly violated: readonly string[];
  readonly theme?: Theme;
}

/**
 * Draws the state after a step as an SVG document, with its processes and the marks of any
 * violation.
 */
export function stillPicture(
  step: Step,
  { title, violated, theme = 'auto' }: StillOptions,
): string {
  const picture = inFlightPicture(step, { violated, logs: 'grid', run: step.path.slice(-50) });
  return pictureText(titled(drawInFlight(picture, title)), { theme });
}
