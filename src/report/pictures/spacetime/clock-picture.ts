import { apart, toward, type Point } from '../geometry.ts';
import { networkColors } from '../network/network-style.ts';
import {
  arrowHead,
  element,
  pointsText,
  roundedPath,
  type Picture,
  type StyleRules,
  type SvgElement,
} from '../svg.ts';
import { fonts } from '../theme.ts';
import { clockLabel, type ClockEvent, type ClockMessage, type ClockRun } from './clock-events.ts';

/** The space for a diagram of clocks. */
export interface ClockRoom {
  /** In pixels. */
  readonly width: number;
  /** In pixels. Where time runs downward, the events may need more. */
  readonly height?: number;
  /**
   * The number of steps to leave room for, so that events keep their places while a story goes on.
   */
  readonly steps?: number;
}

/**
 * Draws a space-time diagram with a clock at every event, and shades the past and the future of the
 * picked one. Time runs to the right, or downward if the events need more width than there is.
 *
 * Source: Mattern, "Virtual Time and Global States of Distributed Systems", 1989, for the cones of
 * past and future.
 */
export function clockPicture(run: ClockRun, room: ClockRoom): Picture {
  const frame = frameOf(run, room);
  return {
    kind: 'clocks',
    title: 'Space-time diagram',
    description: descriptionOf(run),
    width: room.width,
    height: frame.height,
    rules,
    colors: networkColors,
    hasLinks: true,
    content: [
      element('g', { class: 'regions' }, regions(run, frame)),
      element(
        'g',
        {},
        run.lanes.map((name, index) => laneElement(name, index, frame)),
      ),
      element(
        'g',
        {},
        run.messages.map((message) => messageElement(message, frame)),
      ),
      element(
        'g',
        { role: run.events.length > 0 ? 'radiogroup' : undefined, class: 'events' },
        run.events.map((event) => eventElement(event, run, frame)),
      ),
    ],
  };
}

/**
 * The layout, in two coordinates that don't depend on the direction of time: along the lanes, and
 * across them.
 */
interface Frame {
  readonly isUpright: boolean;
  readonly height: number;
  /** The size of the picture along the lanes. */
  readonly length: number;
  /** The size of the picture across the lanes. */
  readonly breadth: number;
  /** The least distance between two events of a lane. */
  readonly pace: number;
  /** The font size of a clock. */
  readonly clockSize: number;
  /** The distance between two lanes. */
  readonly gap: number;
  /** Where the lanes begin, after their names. */
  readonly start: number;
  readonly along: (step: number) => number;
  readonly across: (lane: number) => number;
  readonly point: (along: number, across: number) => Point;
}

/** With less room between two events of a lane, their clocks would touch. */
const spacingMin = 54;

/** The time between two consecutive events that are on different lanes and causally unrelated. */
const lag = 0.3;

/**
 * The time of each event, by its step. It is one unit after the previous event of its lane and
 * after the sending of its message. Concurrent events are closer than that, but keep the order of
 * the run.
 */
function timesOf({ events, messages }: ClockRun): ReadonlyMap<number, number> {
  const times = new Map<number, number>();
  const timeOf = (event: ClockEvent | undefined) => times.get(event?.step ?? 0) ?? 0;
  for (const [index, event] of events.entries()) {
    const onLane = events.slice(0, index).findLast(({ lane }) => lane === event.lane);
    const sending = messages.find(({ to }) => to === event)?.from;
    const causes = Math.max(timeOf(onLane), timeOf(sending));
    times.set(event.step, Math.max(causes + 1, timeOf(events[index - 1]) + lag));
  }
  return times;
}

function frameOf(run: ClockRun, { width, height = 440, steps = 0 }: ClockRoom): Frame {
  const { lanes } = run;
  const times = timesOf(run);
  // The estimate assumes that every second step is concurrent with the step before it.
  const duration = Math.max((steps * (1 + lag)) / 2, ...times.values(), 3.5);
  const head = Math.max(...lanes.map(headWidth));
  const isUpright = (width - head - 64) / duration < spacingMin || width < 520;
  const start = isUpright ? 60 : head + 24;
  const length = isUpright ? Math.max(height, start + duration * 36 + 40) : width;
  const breadth = isUpright ? width : height;
  const pace = (length - start - 40) / duration;
  const gap = breadth / (lanes.length + (isUpright ? 0.85 : 1));
  return {
    isUpright,
    height: isUpright ? length : height,
    length,
    breadth,
    pace,
    clockSize: isUpright ? 13 : Math.max(12, Math.min(17, Math.floor(pace / 5.6))),
    gap,
    start,
    along: (step) => start + ((times.get(step) ?? 0) - 0.25) * pace,
    across: (lane) => breadth / 2 + (lane - (lanes.length - 1) / 2) * gap,
    point: (along, across) => (isUpright ? { x: across, y: along } : { x: along, y: across }),
  };
}

function headWidth(name: string): number {
  return Math.max(42, name.length * 9 + 28);
}

function descriptionOf({ lanes, events, picked, isShaded }: ClockRun): string {
  const whole = `${lanes.join(', ')}. Events: ${events.length}.`;
  if (picked === undefined || !isShaded) return whole;
  const count = (wanted: string) => events.filter(({ relation }) => relation === wanted).length;
  const name = `${clockLabel(picked.clock)} at ${lanes[picked.lane]}`;
  return `${whole} In the past of ${name}: ${count('past')}. In its future: ${count('future')}. Concurrent: ${count('concurrent')}.`;
}

/** Draws the hatched background, the cones of the past and the future, and their names. */
function regions(run: ClockRun, frame: Frame): readonly SvgElement[] {
  const { picked } = run;
  if (picked === undefined || !run.isShaded) return [];
  const { x: width, y: height } = frame.point(frame.length, frame.breadth);
  const stripes = Array.from(
    { length: Math.ceil((width + height) / 10) },
    (_, index) => `M${index * 10} 0l${-height} ${height}`,
  );
  const past = edgesOf(run, picked, frame, -1);
  const future = edgesOf(run, picked, frame, 1);
  return [
    element('path', { class: 'hatch', d: stripes.join('') }),
    element('path', { class: 'cone past', d: conePath(past, picked, frame, -1) }),
    element('path', { class: 'cone future', d: conePath(future, picked, frame, 1) }),
    ...regionNames(past, future, picked, frame),
  ];
}

/** -1 for the past, 1 for the future. */
type Direction = -1 | 1;

/** A place along the lanes that is outside the picture. */
function beyond({ length }: Frame, direction: Direction): number {
  return direction < 0 ? -40 : length + 40;
}

/**
 * Where a cone ends on each lane: just beyond its last event there, or outside the picture if it
 * has none.
 */
function edgesOf(run: ClockRun, picked: ClockEvent, frame: Frame, direction: Direction) {
  return run.lanes.map((_, index) => {
    // On its own lane, the cone extends one lane distance from the picked event.
    if (index === picked.lane) return frame.along(picked.step) + direction * frame.gap;
    const inside = run.events.filter(
      ({ lane, relation }) => lane === index && relation === (direction < 0 ? 'past' : 'future'),
    );
    const nearest = inside.at(direction < 0 ? -1 : 0);
    if (nearest === undefined) return beyond(frame, direction);
    return frame.along(nearest.step) - direction * Math.min(0.5 * frame.pace, 64);
  });
}

/**
 * The outline of a cone. It has its tip at the picked event, and changes from one edge to the next
 * between two lanes.
 */
function conePath(
  edges: readonly number[],
  picked: ClockEvent,
  frame: Frame,
  direction: Direction,
): string {
  const { across, point, gap, breadth } = frame;
  const tip = frame.along(picked.step);
  const slant = (frame.isUpright ? 0.3 : 1.1) * gap;
  const side = (way: Direction): readonly Point[] => {
    const points = [point(tip, across(picked.lane))];
    let edge = tip;
    for (let lane = picked.lane + way; lane in edges; lane += way) {
      const next = edges[lane] as number;
      const between = across(lane - way / 2);
      if (lane - way !== picked.lane) points.push(point(edge, between), point(next, between));
      else if (Math.abs(next - tip) <= 1.5 * slant)
        points.push(point(next, across(lane - way / 8)));
      else points.push(point(tip + direction * slant, between), point(next, between));
      edge = next;
    }
    const border = way < 0 ? -40 : breadth + 40;
    // On an outer lane, the cone opens toward the border.
    if (points.length === 1) edge += direction * 1.5 * slant;
    return [...points, point(edge, border), point(beyond(frame, direction), border)];
  };
  // Both sides start at the tip, which stays sharp.
  const back = roundedPath(side(1).toReversed(), 22).replace('M', 'L');
  return `${roundedPath(side(-1), 22)} ${back}Z`;
}

/** Names each region at the border of the picture where it is widest. */
function regionNames(
  past: readonly number[],
  future: readonly number[],
  picked: ClockEvent,
  frame: Frame,
) {
  const { length, breadth, isUpright, point } = frame;
  const clamped = (along: number) => Math.min(Math.max(along, 0), length);
  const borders = [0, past.length - 1].map((lane) => {
    const [from, to] = [past, future].map((edges) => clamped(edges.at(lane) ?? 0)) as [
      number,
      number,
    ];
    return { lane, isFirst: lane === 0, cuts: [0, from, to, length] };
  });
  return ['Past', 'Concurrent', 'Future'].flatMap((name, index) => {
    const [widest] = borders
      // The name of the concurrent region can't go on the picked event's lane, where that event's
      // clock is.
      .filter(({ lane }) => index !== 1 || lane !== picked.lane)
      .map(({ isFirst, cuts }) => ({ isFirst, from: cuts[index] ?? 0, to: cuts[index + 1] ?? 0 }))
      .sort((one, other) => other.to - other.from - (one.to - one.from));
    if (widest === undefined || widest.to - widest.from < (isUpright ? 40 : name.length * 9 + 30)) {
      return [];
    }
    const { isFirst, from, to } = widest;
    const margin = isUpright ? 16 : 24;
    const along = [margin, (from + to) / 2, length - margin][index] as number;
    const inset = isUpright ? (index === 1 ? 9 : 12) : 28;
    const { x, y } = point(along, isFirst ? inset : breadth - inset);
    // Between the border and the clocks, there is only room for a word that runs along the lanes.
    const isTurned = isUpright && index === 1;
    const anchor = isUpright ? (isFirst ? 'start' : 'end') : index === 0 ? 'start' : 'end';
    const attributes = {
      class: isUpright ? 'region small' : 'region',
      x,
      y,
      'text-anchor': index === 1 ? 'middle' : anchor,
      transform: isTurned ? `rotate(${isFirst ? -90 : 90} ${x} ${y})` : undefined,
    };
    return [element('text', attributes, [name])];
  });
}

function laneElement(name: string, lane: number, frame: Frame): SvgElement {
  const { point, start, length, isUpright } = frame;
  const across = frame.across(lane);
  const from = point(start, across);
  const to = point(length - (isUpright ? 30 : 20), across);
  const [width, height] = isUpright
    ? [Math.min(headWidth(name), frame.gap - 4), 38]
    : [headWidth(name), 42];
  const head = point(start - (isUpright ? height : width) / 2, across);
  const box = { x: head.x - width / 2, y: head.y - height / 2, width, height, rx: height / 2 };
  const time = isUpright
    ? { x: to.x, y: to.y + 14, 'text-anchor': 'middle' }
    : { x: to.x, y: to.y - 16, 'text-anchor': 'end' };
  return element('g', { class: 'lane' }, [
    element('polyline', { points: pointsText([from, to]) }),
    element('polygon', { points: pointsText(arrowHead(from, to, 10)) }),
    element('rect', box),
    element('text', { ...head, class: 'name' }, [name]),
    ...(lane === 1 ? [element('text', { ...time, class: 'note' }, ['time'])] : []),
  ]);
}

/** An arrow between two events. A message in flight is dashed, and ends before its lane. */
function messageElement({ from, to, lane }: ClockMessage, frame: Frame): SvgElement {
  const start = centerOf(from, frame);
  const short = lane - Math.sign(lane - from.lane) * 0.35;
  const end = to
    ? centerOf(to, frame)
    : frame.point(frame.along(from.step) + frame.pace / 2, frame.across(short));
  const at = (distance: number) => toward(start, end, distance);
  const clearance = (event: ClockEvent | undefined) => (event?.relation === 'picked' ? 23 : 15);
  const tip = apart(start, end) - clearance(to);
  return element('g', { class: to ? 'message' : 'message in-flight' }, [
    element('polyline', { points: pointsText([at(clearance(from)), at(tip - 6)]) }),
    element('polygon', { points: pointsText(arrowHead(start, at(tip), 10)) }),
  ]);
}

function centerOf({ step, lane }: ClockEvent, { point, along, across }: Frame): Point {
  return point(along(step), across(lane));
}

function eventElement(event: ClockEvent, run: ClockRun, frame: Frame): SvgElement {
  const { step, lane, clock, note } = event;
  const { x, y } = centerOf(event, frame);
  const isPicked = event.relation === 'picked';
  const isChosen = isPicked || event === run.compared;
  const relation = isPicked || run.isShaded ? event.relation : undefined;
  const said = [`${run.lanes[lane]}: ${clockLabel(clock)}`, note, isPicked ? undefined : relation];
  return element(
    'g',
    {
      class: `event ${relation ?? 'plain'}`,
      transform: `translate(${Math.round(x)} ${Math.round(y)})`,
      'data-event': step,
      role: 'radio',
      'aria-checked': String(isPicked),
      'aria-label': said.filter((part) => part !== undefined).join(', '),
      tabindex: isPicked ? 0 : -1,
    },
    [
      element('circle', { class: 'target', r: 24 }),
      ...(isChosen ? [element('circle', { class: 'ring', r: frame.isUpright ? 16 : 19 })] : []),
      relation === 'future'
        ? element('path', { class: 'dot', d: 'M0-13L13 0 0 13-13 0z' })
        : element('circle', { class: 'dot', r: isPicked && !frame.isUpright ? 12 : 10 }),
      ...labelOf(event, sideOf(event, run), frame, isChosen),
    ],
  );
}

/**
 * The side of its lane on which an event's clock stands: away from its message, or else toward the
 * nearer border.
 */
function sideOf(event: ClockEvent, { lanes, messages }: ClockRun): Direction {
  if (event.lane === 0) return -1;
  if (event.lane === lanes.length - 1) return 1;
  const own = messages.find(({ from, to }) => from === event || to === event);
  const other = own?.from === event ? own.lane : own?.from.lane;
  return other !== undefined && other < event.lane ? 1 : -1;
}

/** The clock with its own process's number in bold, and the note beyond it. */
function labelOf(
  { clock, lane, note }: ClockEvent,
  side: Direction,
  { isUpright, point, clockSize: size }: Frame,
  isSolid: boolean,
): readonly SvgElement[] {
  const width = clockLabel(clock).length * size * 0.61 + (isUpright ? 8 : 22);
  const height = size + (isUpright ? 11 : 16);
  const clearance = isUpright ? (isSolid ? 19 : 12) : isSolid ? 30 : 13;
  const center = point(0, side * (clearance + (isUpright ? width : height) / 2));
  const numbers = clock.flatMap((number, index) => [
    ...(index > 0 ? [','] : []),
    element('tspan', { class: index === lane || clock.length === 1 ? 'own' : undefined }, [
      `${number}`,
    ]),
  ]);
  const box = { x: center.x - width / 2, y: center.y - height / 2, width, height, rx: 7 };
  const pointer = arrowHead(center, point(0, side * (clearance - 7)), 12);
  const notePlace = isUpright
    ? { x: side * (clearance + 4), y: height / 2 + 7, 'text-anchor': side < 0 ? 'end' : 'start' }
    : { x: 0, y: center.y + side * (height / 2 + (isSolid ? 12 : 4)), 'text-anchor': 'middle' };
  return [
    ...(isSolid ? [element('rect', { ...box, class: 'solid' })] : []),
    ...(isSolid && !isUpright
      ? [element('polygon', { class: 'solid', points: pointsText(pointer) })]
      : []),
    element(
      'text',
      { ...center, class: isSolid ? 'clock inverse' : 'clock', 'font-size': size },
      clock.length > 1 ? ['[', ...numbers, ']'] : numbers,
    ),
    ...(note === undefined ? [] : [element('text', { ...notePlace, class: 'note' }, [note])]),
  ];
}

const rules: StyleRules = {
  '.backdrop': 'fill: var(--plate)',
  text: `font-family: ${fonts.sans}; fill: var(--ink)`,
  'g text': 'dominant-baseline: central',
  // This rule is for the bold text of a slide that contains the diagram.
  '.b': 'font-weight: 650',
  '.soft': 'fill: var(--ink-2)',
  '.hatch': 'stroke: var(--edge); opacity: 0.2',
  '.cone.past': 'fill: var(--hue-1-wash); stroke: var(--hue-1-line)',
  '.cone.future': 'fill: var(--hue-2-wash); stroke: var(--hue-2-line)',
  '.past .dot': 'fill: var(--hue-1); stroke: var(--hue-1-line)',
  '.future .dot': 'fill: var(--hue-2); stroke: var(--hue-2-line)',
  '.concurrent .dot, .plain .dot': 'fill: var(--plate); stroke: var(--ink-2)',
  '.picked .dot': 'fill: var(--ink)',
  '.region, .name': 'font-size: 15px; font-weight: 650',
  '.region.small': 'font-size: 13px',
  '.name, .clock': 'text-anchor: middle',
  '.note': 'font-size: 13px; fill: var(--ink-2)',
  '.lane polyline, .lane rect': 'fill: var(--plate); stroke: var(--edge); stroke-width: 1.5',
  '.lane polygon': 'fill: var(--edge)',
  '.message polyline': 'stroke: var(--ink); stroke-width: 2',
  '.message polygon, .solid': 'fill: var(--ink)',
  '.in-flight polyline': 'stroke-dasharray: 4 5',
  '.event': 'cursor: pointer; outline: none',
  '.target': 'fill: transparent',
  '.event:hover .target': 'fill: var(--edge); opacity: 0.2',
  '.event:focus-visible .target':
    'stroke: var(--ink); stroke-width: 2; opacity: 1; fill: transparent',
  '.dot': 'stroke-width: 1.75',
  '.ring': 'fill: var(--plate); stroke: var(--ink); stroke-width: 2',
  '.clock': `font-family: ${fonts.mono}`,
  '.clock.inverse': 'fill: var(--plate)',
  '.own': 'font-weight: 800',
};
