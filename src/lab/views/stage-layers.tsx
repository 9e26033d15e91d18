import { useLayoutEffect, useRef } from 'preact/hooks';
import type { Envelope } from '../../protocol/role.ts';
import type { Point } from '../../report/geometry.ts';
import {
  dotElements,
  flightElement,
  placeDot,
  pointOn,
  wayOf,
  wireElement,
} from '../../report/network/message-dots.ts';
import type { InFlightPicture } from '../../report/network/network-picture.ts';
import { channelText } from '../../report/network/network-step.ts';
import { drawnMessage } from '../../report/network/process-look.ts';
import { svgLine, type SvgElement } from '../../report/svg.ts';
import type { Step } from '../../traces/simulation/step.ts';
import { bounced, countdowns } from '../commands/pass-time.ts';
import { beat } from '../commands/player.ts';

interface LayerProps {
  readonly picture: InFlightPicture;
}

/** What moves while time passes between two steps: rings and bars run down, and heartbeats travel or bounce. */
export function PassingLayer({ picture }: LayerProps) {
  const layer = useRef<SVGSVGElement>(null);
  const { timers, repeats = [] } = countdowns.value ?? {};
  useLayoutEffect(() => {
    // When time stands still, the rings stay as they are.
    if (timers === undefined) return;
    const things = layer.current?.parentElement?.querySelectorAll<SVGElement>('[data-thing]');
    for (const thing of things ?? []) {
      const left = timers.get(thing.dataset.thing ?? '');
      if (left === undefined) continue;
      for (const drain of thing.querySelectorAll<SVGElement>('.untimed')) {
        drain.style.setProperty('--over', String(1 - left));
      }
    }
  });
  return (
    <svg
      ref={layer}
      class="layer faultline-in-flight"
      aria-hidden="true"
      viewBox={`0 0 ${picture.width} ${picture.height}`}
    >
      {repeats.map(({ left, ...message }) => (
        <Heartbeat key={channelText(message)} {...{ picture, message, left }} />
      ))}
      {timers !== undefined &&
        bounced.value.map(({ id, message }) => <Bounce key={id} {...{ picture, message }} />)}
    </svg>
  );
}

interface MessageProps extends LayerProps {
  readonly message: Envelope;
}

/** A message that is sent again and changes no state. */
function Heartbeat({ picture, message, left }: MessageProps & { readonly left: number }) {
  const way = wayOf(picture, message);
  if (way === undefined) return null;
  const drawn = drawnMessage(picture.step, message, picture.looks);
  const { tail, dot } = dotElements(drawn, {
    x: way.start.x - way.end.x,
    y: way.start.y - way.end.y,
  });
  const { x, y }: Point = pointOn(way, 0.96 - 0.88 * left);
  return (
    <g class="heartbeat">
      <g {...markup([wireElement(way, drawn.hue)])} />
      <g style={{ transform: `translate(${x}px, ${y}px)` }} {...markup([tail, ...dot])} />
    </g>
  );
}

/** The same on a way that is blocked. It is drawn once, so that its motion goes on while the picture changes. */
function Bounce({ picture, message }: MessageProps) {
  const drawn = useRef<readonly SvgElement[]>(undefined);
  const way = wayOf(picture, message);
  if (way?.isBlocked !== true) return null;
  const surface = { ...picture.layout, taken: picture.things.flatMap(({ boxes }) => boxes) };
  const own = drawnMessage(picture.step, message, picture.looks);
  const dot = { ...own, ...placeDot(way, surface), text: '', messages: [] };
  drawn.current ??= [wireElement(way, own.hue), flightElement(dot, surface, { from: way.start })];
  return <g class="bounce" {...markup(drawn.current)} />;
}

/** The renderer escapes all texts. */
function markup(elements: readonly SvgElement[]) {
  return { dangerouslySetInnerHTML: { __html: elements.map(svgLine).join('') } };
}

/** The last reply to the client, who is no process. */
export function ClientReply({ node }: { readonly node: Step }) {
  const text = lastReply(beat.value === 'cause' ? (node.before ?? node) : node);
  return text === undefined ? null : <p class="client">To the client: {text}</p>;
}

function lastReply(last: Step): string | undefined {
  for (let step: Step = last; step.before !== undefined; step = step.before) {
    const action = step.taken?.action;
    if (action === undefined || !('process' in action)) continue;
    const [text, before] = [step, step.before].map(
      ({ looks }) => looks.processes[action.process]?.client?.reply,
    );
    if (text !== undefined && text !== before) return text;
  }
  return undefined;
}
