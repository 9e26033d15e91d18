import { useLayoutEffect, useRef } from 'preact/hooks';
import type { Envelope } from '../../protocol/role.ts';
import {
  dotElements,
  flightElement,
  labelBeside,
  placeDot,
  pointOn,
  wayOf,
  wireElement,
} from '../../report/pictures/network/message-dots.ts';
import type { InFlightPicture } from '../../report/pictures/network/network-picture.ts';
import { channelText } from '../../report/step-words.ts';
import { drawnMessage } from '../../report/pictures/network/process-look.ts';
import { boxAround, pieceAt, type Surface } from '../../report/pictures/network/pieces.ts';
import type { SvgElement } from '../../report/pictures/svg.ts';
import { bounced, countdowns } from '../commands/pass-time.ts';
import { isFigure } from '../state/layout.ts';
import { svgMarkup } from './picture.tsx';

interface LayerProps {
  readonly picture: InFlightPicture;
}

/**
 * The animations between two steps while simulated time passes: timers count down as rings and
 * bars, and heartbeats travel or bounce off a blocked route.
 */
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
  const surface = { ...picture.layout, taken: [...picture.taken] };
  return (
    <svg
      ref={layer}
      class="layer faultline-in-flight"
      aria-hidden="true"
      viewBox={`0 0 ${picture.width} ${picture.height}`}
    >
      {repeats.map(({ left, ...message }) => (
        <Heartbeat key={channelText(message)} {...{ picture, message, left, surface }} />
      ))}
      {timers !== undefined &&
        bounced.value.map(({ id, message }) => <Bounce key={id} {...{ picture, message }} />)}
    </svg>
  );
}

interface MessageProps extends LayerProps {
  readonly message: Envelope;
}

interface HeartbeatProps extends MessageProps {
  readonly left: number;
  readonly surface: Surface;
}

/**
 * A message that is sent again and changes no state. Its label stays beside the middle of its way,
 * if there is room.
 */
function Heartbeat({ picture, message, left, surface }: HeartbeatProps) {
  const way = wayOf(picture, message);
  if (way === undefined) return null;
  const drawn = drawnMessage(picture.step, message, picture.looks);
  const { tail, dot } = dotElements(drawn, {
    x: way.start.x - way.end.x,
    y: way.start.y - way.end.y,
  });
  const { x, y } = pointOn(way, 0.96 - 0.88 * left);
  const middle = boxAround(pointOn(way, 0.5), { width: 26, height: 26 });
  const placed = { ...drawn, ...middle, way, behind: way.start, text: message.type, messages: [] };
  const label = isFigure ? undefined : labelBeside(placed, surface);
  const words = label === undefined ? [] : [pieceAt(label.piece, label.place)];
  return (
    <g class="heartbeat">
      <g {...svgMarkup([wireElement(way, drawn.hue), ...words])} />
      <g style={{ transform: `translate(${x}px, ${y}px)` }} {...svgMarkup([tail, ...dot])} />
    </g>
  );
}

/**
 * A repeated message whose route is blocked. It is drawn only once, so that its animation continues
 * while the picture changes.
 */
function Bounce({ picture, message }: MessageProps) {
  const drawn = useRef<readonly SvgElement[]>(undefined);
  const way = wayOf(picture, message);
  if (way?.isBlocked !== true) return null;
  const surface = { ...picture.layout, taken: picture.things.flatMap(({ boxes }) => boxes) };
  const own = drawnMessage(picture.step, message, picture.looks);
  const dot = { ...own, ...placeDot(way, surface), text: '', messages: [] };
  drawn.current ??= [wireElement(way, own.hue), flightElement(dot, surface, { from: way.start })];
  return <g class="bounce" {...svgMarkup(drawn.current)} />;
}
