import type {
  ExploredSteps,
  MessageCount,
  StateCount,
} from '../../check/coverage/explored-steps.ts';
import {
  baseline,
  fitted,
  textWidth,
  wrapped,
  type Box,
  type Face,
  type Point,
} from './geometry.ts';
import {
  arrowHead,
  element,
  pointsText,
  roundedPath,
  textElement,
  type Picture,
  type StyleRules,
  type SvgElement,
} from './svg.ts';
import { grouped, mermaidStateText, onOneLine } from '../text-layout.ts';

const rules: StyleRules = {
  '.box': 'fill: var(--panel); stroke: var(--line); stroke-width: 1.5',
  '.lane': 'stroke: var(--line); stroke-dasharray: 2 4',
  '.line': 'fill: none; stroke: var(--accent); stroke-width: 1.75',
  '.head': 'fill: var(--accent)',
  '.small': 'fill: var(--muted)',
};

/** Draws the message flow of a protocol in its layout. */
export function flowPicture(layout: FlowLayout): Picture {
  const { title, caption, width, height, lanes, rows } = layout;
  const ways = rows.map(({ type, from, to }) => `${from} sends ${type} to ${to}`);
  return {
    kind: 'flow',
    title,
    description: `${ways.length === 0 ? 'No message is sent' : ways.join('; ')}. ${caption}`,
    width,
    height,
    rules,
    content: [
      ...lanes.map(laneElement),
      ...rows.map(rowElement),
      textElement(caption, { x: 14, y: height - 12, kind: 'small', ...flowFaces.small }),
    ],
  };
}

function laneElement({ role, box, x, bottom }: FlowLane): SvgElement {
  const y = box.y + baseline(box.height, flowFaces.role);
  return element('g', { class: 'role-lane', 'data-role': role }, [
    element('line', { class: 'lane', x1: x, x2: x, y1: box.y + box.height, y2: bottom }),
    element('rect', { class: 'box', ...box, rx: 8 }),
    textElement(role, { x, y, anchor: 'middle', ...flowFaces.role }),
  ]);
}

function rowElement({ type, points, label, size, states }: FlowRow): SvgElement {
  const [before, tip] = points.slice(-2);
  const head = before && tip ? pointsText(arrowHead(before, tip, 9)) : '';
  return element('g', { class: 'message', 'data-message': type }, [
    element('path', { class: 'line', d: roundedPath(points, 6) }),
    element('polygon', { class: 'head', points: head }),
    textElement(label.text, { ...label, ...flowFaces.type }),
    ...[...(size.text === '' ? [] : [size]), ...states].map((text) =>
      textElement(text.text, { ...text, kind: 'small', ...flowFaces.small }),
    ),
  ]);
}

/**
 * The message flow between roles, with the positions of all parts: plain data, ready to be drawn.
 */
export interface FlowLayout {
  /** The title of the picture. */
  readonly title: string;
  /** The sentences below the picture. They say which states were searched for messages. */
  readonly caption: string;
  /** The width of the picture. */
  readonly width: number;
  /** The height of the picture. */
  readonly height: number;
  /** The roles, from left to right. */
  readonly lanes: readonly FlowLane[];
  /** The messages, from top to bottom. Their order says nothing about time. */
  readonly rows: readonly FlowRow[];
}

/** A role: a box, and a line below it. */
export interface FlowLane {
  /** The name of the role. */
  readonly role: string;
  /** The frame around the name. */
  readonly box: Box;
  /** The horizontal position of the line. */
  readonly x: number;
  /** The vertical position at which the line ends. */
  readonly bottom: number;
}

/** One type of message between two roles. */
export interface FlowRow {
  /** The type of the message. */
  readonly type: string;
  /** The role that sends the message. */
  readonly from: string;
  /** The role that receives the message. */
  readonly to: string;
  /** The corners of the arrow, from the lane of the sender to that of the receiver. */
  readonly points: readonly Point[];
  /** The label of the arrow. */
  readonly label: FlowText;
  /**
   * The name of the protocol size at which the message was found, if the picture is of another
   * size.
   */
  readonly size: FlowText;
  /** The states in which it is sent and received, beside the lanes. */
  readonly states: readonly FlowText[];
}

/** A line of text with its position. */
export interface FlowText {
  /** The words of the line. */
  readonly text: string;
  /** The horizontal position of the anchor. */
  readonly x: number;
  /** The position of the baseline. */
  readonly y: number;
  /** The part of the text that stands at `x`. */
  readonly anchor: 'start' | 'middle' | 'end';
  /** The width of the text. */
  readonly width: number;
}

/** The fonts of a message flow. */
export const flowFaces = {
  role: { size: 13, bold: true },
  type: { size: 13, bold: true },
  small: { size: 11 },
} as const satisfies Readonly<Record<string, Face>>;

const margin = 14;
const laneGap = 400;
const boxHeight = 30;
const lineHeight = 14;
/** The width of the state names beside a lane. */
const statesWidth = 180;
const statesMax = 6;

/**
 * Lays out the message flow of a protocol: a lane for each role, and a row for each type of message
 * between two roles. The rows are in the order in which a search finds the messages, not in the
 * order of time.
 */
export function flowLayout({
  model,
  messages,
  complete,
  distinctStates,
}: ExploredSteps): FlowLayout {
  const roles = [...new Set(model.processes.map(({ role }) => role))];
  // Only messages from a role to itself have text on the outer side of a lane.
  const hasOwn = messages.some(({ from, to }) => from === to);
  const first = margin + Math.max(...roles.map(boxWidth), hasOwn ? 2 * statesWidth : 0) / 2;
  const xOf = (role: string) => first + roles.indexOf(role) * laneGap;
  const rows: FlowRow[] = [];
  let top = margin + boxHeight + 22;
  for (const message of messages) {
    const { row, height } = rowOf(message, xOf, top);
    rows.push(row);
    top += height;
  }
  const size = model.size === undefined ? '' : `, size ${model.size}`;
  const states = `${complete ? 'all' : 'the first'} ${grouped(distinctStates)} states`;
  const lastLane = first + Math.max(0, roles.length - 1) * laneGap;
  const caption = `The messages between ${states} (${model.protocol.id}${size}). The order of the rows says nothing about time.`;
  const captionWidth = textWidth(caption, flowFaces.small) + 2 * margin;
  return {
    title: `Message flow of ${model.protocol.title}`,
    caption,
    width: Math.ceil(Math.max(lastLane + first, captionWidth)),
    height: top + 34,
    lanes: roles.map((role) => {
      const width = boxWidth(role);
      const x = xOf(role);
      const box = { x: x - width / 2, y: margin, width, height: boxHeight };
      return { role, box, x, bottom: top };
    }),
    rows,
  };
}

function boxWidth(role: string): number {
  return Math.ceil(textWidth(role, flowFaces.role)) + 28;
}

function rowOf(
  message: MessageCount,
  xOf: (role: string) => number,
  top: number,
): { readonly row: FlowRow; readonly height: number } {
  const { type, from, to, size } = message;
  const start = xOf(from);
  const end = xOf(to);
  const y = top + 34;
  const isOwn = start === end;
  const direction = end < start ? -1 : 1;
  const points = isOwn
    ? [start, start + ownWidth, start + ownWidth, start].map((x, index) => ({
        x,
        y: index < 2 ? y : y + ownHeight,
      }))
    : [
        { x: start, y },
        { x: end, y },
      ];
  // The text is next to the sender, so that it does not cross another lane.
  const middle = isOwn ? start + 12 : start + (direction * laneGap) / 2;
  const anchor = isOwn ? 'start' : 'middle';
  const below = y + 14;
  const sent = statesAt('sent in', message.sentIn, below, beside(start, isOwn ? -1 : direction));
  const received = isOwn
    ? statesAt('received in', message.receivedIn, below + ownHeight, beside(start, 1))
    : statesAt('received in', message.receivedIn, below, beside(end, -direction));
  const lines = Math.max(sent.length, received.length + (isOwn ? ownHeight / lineHeight : 0));
  const name = fitted(onOneLine(type), laneGap - 24, flowFaces.type);
  return {
    row: {
      type,
      from,
      to,
      points,
      label: placed(name, flowFaces.type, { x: middle, y: y - 19, anchor }),
      size: placed(size === undefined ? '' : `in ${size}`, flowFaces.small, {
        x: middle,
        y: y - 6,
        anchor,
      }),
      states: [...sent, ...received],
    },
    height: 34 + lines * lineHeight + 18,
  };
}

const ownWidth = 46;
const ownHeight = 28;

/** The position of a text on one side of a lane. */
function beside(x: number, side: number): Pick<FlowText, 'x' | 'anchor'> {
  return { x: x + side * 8, anchor: side < 0 ? 'end' : 'start' };
}

function statesAt(
  what: string,
  counts: readonly StateCount[],
  y: number,
  place: Pick<FlowText, 'x' | 'anchor'>,
): readonly FlowText[] {
  const shown = counts.slice(0, statesMax).map(({ state }) => state || 'its only state');
  const more = counts.length - shown.length;
  const list = [...shown, ...(more > 0 ? [`${more} more`] : [])].join(', ');
  const text = counts.length === 0 ? `never ${what.replace(' in', '')}` : `${what} ${list}`;
  return wrapped(onOneLine(text), statesWidth, flowFaces.small).map((line, index) =>
    placed(line, flowFaces.small, { ...place, y: y + index * lineHeight }),
  );
}

function placed(text: string, face: Face, place: Omit<FlowText, 'text' | 'width'>): FlowText {
  return { text, ...place, width: textWidth(text, face) };
}

/**
 * Draws the message flow of a protocol as a Mermaid flowchart, which GitHub displays. Each arrow
 * lists the types of messages between two roles. The text ends with a line break.
 *
 * Source: Mermaid 11, "Flowcharts".
 */
export function flowMermaid({ model, messages }: ExploredSteps): string {
  const roles = [...new Set(model.processes.map(({ role }) => role))];
  const ways = new Map<string, string[]>();
  for (const { type, from, to } of messages) {
    const ends = `${roles.indexOf(from)} ${roles.indexOf(to)}`;
    ways.set(ends, [...(ways.get(ends) ?? []), type]);
  }
  const lines = [
    ...roles.map((role, index) => `r${index}["${mermaidStateText([role], 40)}"]`),
    ...[...ways].map(([ends, types]) => {
      const [from, to] = ends.split(' ');
      return `r${from} -- "${mermaidStateText(types, 40)}" --> r${to}`;
    }),
  ];
  return ['flowchart LR', ...lines.map((line) => `  ${line}`), ''].join('\n');
}
