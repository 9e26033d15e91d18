import type { LookIcon, ProcessLook } from '../../protocol/looks.ts';
import { baseline, fitted, overlaps, textWidth, type Box, type Point } from '../geometry.ts';
import type { StateLooks } from '../../traces/simulation/step.ts';
import { element, numberText, textElement, type StyleRules, type SvgElement } from '../svg.ts';
import { onOneLine } from '../text-layout.ts';

/** The icons as outlines in a square of 24 units. */
const outlines: Readonly<Record<LookIcon, string>> = {
  crown: 'M4 18L1.5 6.5L7.5 10.5L12 3L16.5 10.5L22.5 6.5L20 18zM4 19.5h16v2.5h-16z',
  padlock:
    'M7 10V7.5a5 5 0 0 1 10 0V10h2v11.5h-14V10zM9.5 10h5V7.5a2.5 2.5 0 0 0 -5 0zM11 14v4h2v-4z',
  check: 'M9.3 19.5L2.5 12.7L5.2 10L9.3 14.1L18.8 4.6L21.5 7.3z',
  phone:
    'M7 1.5h10a2 2 0 0 1 2 2v17a2 2 0 0 1 -2 2h-10a2 2 0 0 1 -2 -2v-17a2 2 0 0 1 2 -2zM7.5 4.5v12.5h9v-12.5zM11 18.5v2h2v-2z',
  printer: 'M6 2h12v5h-12zM2 8h20v10h-4v4h-12v-4h-4zM8 14v6h8v-6z',
  ticket: 'M2 6h20v4a2 2 0 0 0 0 4v4h-20v-4a2 2 0 0 0 0 -4zM8 8v8h1.5v-8z',
  cross: 'M5.5 3L12 9.5L18.5 3L21 5.5L14.5 12L21 18.5L18.5 21L12 14.5L5.5 21L3 18.5L9.5 12L3 5.5z',
};

const badgeFace = { size: 13, bold: true };
const badgeHeight = 19;
const dot = { radius: 5.5, gap: 14, drop: 11 };
const cell = { height: 17, drop: 3, gap: 2, padding: 4, face: { size: 12, bold: true } };
const sheet = { width: 52, height: 58, name: { size: 14, bold: true } };

/** The fields of messages that say to which processes they belong, as in "the leader of term 2". */
const messageNumbers = ['term', 'ballot', 'epoch', 'fence'];

/** The number of the color of a message, from 1 to 8. Undefined if colors of this protocol don't stand for numbers. */
export function messageColor(
  message: Readonly<Record<string, unknown>>,
  looks: StateLooks | undefined,
): number | undefined {
  const isNumbered = Object.values(looks?.processes ?? {}).some(({ color }) => Number(color) > 0);
  const number = messageNumbers
    .map((field) => message[field])
    .find((one) => typeof one === 'number');
  return isNumbered && typeof number === 'number' ? colorOf({ color: number }, 0) : undefined;
}

/** The number of the color of a process, from 1 to 8. */
export function colorOf(look: ProcessLook | undefined, place: number): number {
  return typeof look?.color !== 'number' ? (place % 8) + 1 : ((look.color + 7) % 8) + 1;
}

/** The colors of processes, which override those of their places. */
export const lookRules: StyleRules = {
  '.badge rect': 'stroke: var(--surface); stroke-width: 1.5',
  '.badge text, .solid text, .solid .icon': 'fill: var(--surface)',
  '.icon': 'fill-rule: evenodd',
  '.solid .box': 'stroke-width: 4',
  '.dot': 'stroke-width: 2',
  '.dot.empty': 'fill: var(--surface)',
  '.process .entry rect':
    'fill: var(--surface); stroke: var(--entry); stroke-width: 1.5; stroke-dasharray: 3 2',
  '.process .entry text': 'fill: var(--ink)',
  '.process .committed rect': 'fill: var(--entry); stroke-dasharray: none',
  '.process .committed text': 'fill: var(--surface)',
  '.resource path': 'fill: var(--surface); stroke: var(--ink); stroke-width: 2',
  '.resource line': 'stroke-width: 5; stroke-linecap: round',
  ...Object.fromEntries(
    [1, 2, 3, 4, 5, 6, 7, 8].flatMap((color) => [
      [
        `.color-${color} .badge rect, .color-${color}.solid .box, .color-${color} .dot.full`,
        `fill: var(--process-${color})`,
      ],
      [
        `.envelope.color-${color} rect, .envelope.color-${color} path:not(.around)`,
        `stroke: var(--process-${color})`,
      ],
      [`.traveler.color-${color} rect`, `fill: var(--process-${color})`],
      [
        `.color-${color} .dot, .color-${color} .box, .resource .color-${color}`,
        `stroke: var(--process-${color})`,
      ],
    ]),
  ),
};

/** What a look adds to the box of a process: its badge, its icon, its dots and its log. */
export function lookElements(
  { badge, icon, dots, log = [] }: ProcessLook,
  { x, y, width, height }: Box,
  timers: number,
): readonly SvgElement[] {
  const dotsWidth = (dots?.of ?? 0) * dot.gap;
  // The log stays where it is, so the dots make way.
  const dotsLeft = log.length === 0 ? x + 10 : x + width - dotsWidth;
  return [
    ...logElements(log, { x: x + 4, y: y + height + cell.drop }, width - 12 - dotsWidth),
    ...(icon === undefined
      ? []
      : [
          element('path', {
            class: 'icon',
            d: outlines[icon],
            transform: `translate(${numberText(x + 8)} ${numberText(y + (height - 30) / 2)}) scale(1.25)`,
          }),
        ]),
    // The timers have the right half of the upper edge.
    ...(typeof badge !== 'string' ? [] : [badgeElement(badge, { x, y }, width - 18 - timers * 23)]),
    ...Array.from({ length: dots?.of ?? 0 }, (_, index) =>
      element('circle', {
        class: `dot ${index < (dots?.filled ?? 0) ? 'full' : 'empty'}`,
        cx: dotsLeft + index * dot.gap,
        cy: y + height + dot.drop,
        r: dot.radius,
      }),
    ),
  ];
}

/** The entries of a log. If they don't fit, the first ones are only counted. */
function logElements(
  log: NonNullable<ProcessLook['log']>,
  { x, y }: Point,
  room: number,
): readonly SvgElement[] {
  const { height, gap, padding, face } = cell;
  const cells = log.map(({ text, color, isCommitted }) => ({
    text: fitted(onOneLine(text), room / 2, face),
    kind: isCommitted ? 'entry committed' : 'entry',
    color: `var(--process-${colorOf({ color }, 0)})`,
  }));
  const widthOf = ({ text }: { readonly text: string }) => textWidth(text, face) + 2 * padding;
  let shown = cells;
  for (let left = 2; left <= cells.length; left += 1) {
    if (shown.reduce((sum, one) => sum + widthOf(one) + gap, 0) <= room) break;
    shown = [{ text: `+${left}`, kind: 'entry', color: 'none' }, ...cells.slice(left)];
  }
  let end = x;
  return shown.map((one) => {
    const [left, width] = [end, widthOf(one)];
    end += width + gap;
    return element('g', { class: one.kind, style: `--entry: ${one.color}` }, [
      element('rect', { x: left, y, width, height, rx: 3 }),
      textElement(one.text, { x: left + padding, y: y + baseline(height, face), ...face }),
    ]);
  });
}

function badgeElement(badge: string, { x, y }: Point, room: number): SvgElement {
  const text = fitted(onOneLine(badge), room, badgeFace);
  const width = textWidth(text, badgeFace) + 12;
  const top = y - badgeHeight + 6;
  return element('g', { class: 'badge' }, [
    element('rect', { x: x + 4, y: top, width, height: badgeHeight, rx: badgeHeight / 2 }),
    textElement(text, { x: x + 10, y: top + baseline(badgeHeight, badgeFace), ...badgeFace }),
  ]);
}

/** The look in words, for a description of the picture. */
export function lookSays({ badge, dots, log = [] }: ProcessLook): string {
  const entries = log.map(({ text, isCommitted }) => (isCommitted ? `${text} (committed)` : text));
  const said = [
    typeof badge === 'string' ? badge : undefined,
    dots && `${dots.filled} of ${dots.of} ${dots.says}`,
    entries.length === 0 ? undefined : `has ${entries.join(' ')}`,
  ];
  return said.flatMap((one) => (one === undefined ? [] : `, ${onOneLine(one)}`)).join('');
}

/** The first corner of a picture that has room for a client and a reply of two lines; undefined if none has. */
export function clientCorner(
  picture: Pick<Box, 'width' | 'height'>,
  taken: readonly Box[],
): Box | undefined {
  const [width, height, margin] = [104, 92, 4];
  const corners = [margin, picture.height - height - margin].flatMap((y) =>
    [margin, picture.width - width - margin].map((x) => ({ x, y, width, height })),
  );
  return corners.find((corner) => !taken.some((box) => overlaps(corner, box)));
}

/** A shared resource with its position. */
export interface PlacedResource extends Box {
  readonly name: string;
  /** Whether a process stores it. Then only the lines to it are drawn. */
  readonly isStored: boolean;
  /** The users, with the color and the center of each. */
  readonly usedBy: readonly { readonly id: string; readonly color: number; readonly at: Point }[];
}

/** Places a shared resource around a point. */
export function placedResource(
  resource: Pick<PlacedResource, 'name' | 'usedBy' | 'isStored'>,
  center: Point,
): PlacedResource {
  const { width, height } = sheet;
  return { ...resource, x: center.x - width / 2, y: center.y - height / 2, width, height };
}

/** Draws a shared resource as a sheet of paper, with a line to each user. */
export function resourceElement(resource: PlacedResource): SvgElement {
  const { name, usedBy, isStored, x, y, width, height } = resource;
  const middle = { x: x + width / 2, y: y + height / 2 };
  const text = fitted(onOneLine(name), width - 6, sheet.name);
  return element('g', { class: 'resource' }, [
    element('title', {}, [resourceSays(resource)]),
    ...usedBy.map(({ color, at }) =>
      element('line', { class: `color-${color}`, x1: at.x, y1: at.y, x2: middle.x, y2: middle.y }),
    ),
    ...(isStored
      ? []
      : [
          element('path', {
            d: `M${numberText(x)} ${numberText(y)}h${width - 12}l12 12v${height - 12}h${-width}zM${numberText(x + width - 12)} ${numberText(y)}v12h12`,
          }),
          textElement(text, { x: middle.x, y: middle.y + 8, anchor: 'middle', ...sheet.name }),
        ]),
  ]);
}

/** A resource and its users, in words. */
export function resourceSays({ name, usedBy }: PlacedResource): string {
  const users = usedBy.map(({ id }) => id);
  return `The ${name} is ${users.length === 0 ? 'not in use' : `used by ${users.join(' and ')}`}`;
}
