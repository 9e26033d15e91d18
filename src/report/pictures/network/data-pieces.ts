import type { Box, Point } from '../geometry.ts';
import { element, numberText, type SvgElement } from '../svg.ts';
import { cutTo, iconAt, spanOf, textAt, typefaces, type Piece } from './pieces.ts';
import type { DrawnBar, DrawnCells, DrawnValue, Hue } from './process-look.ts';

/** A bar with its label and its amount below. */
export function barPiece(bar: DrawnBar, width: number): Piece {
  const { label, left, text } = bar;
  const amount = cutTo(text, width, typefaces.strong);
  // In a narrow bar, the amount has a line of its own.
  const isTight = spanOf(label, typefaces.small) + spanOf(amount, typefaces.strong) + 6 > width;
  const end = isTight ? { x: 0, y: 39 } : { x: width, y: 23 };
  const kind = `clear${isTight ? '' : ' end'}${left === 0 ? ' bad' : ''}`;
  const content = [
    ...(left === 0
      ? [element('rect', { class: 'spent dashed', width, height: 10, rx: 5 })]
      : drainElements(bar, `M5 5H${width - 5}`, 8)),
    textAt(cutTo(label, width, typefaces.small), { x: 0, y: 23 }, typefaces.small, 'soft clear'),
    ...(amount === '' ? [] : [textAt(amount, end, typefaces.strong, kind)]),
  ];
  return { kind: 'gauge', width, height: isTight && amount !== '' ? 47 : 31, content };
}

/**
 * Draws a countdown as a bar or ring along a path. The lab animates those with the class `untimed`
 * while simulated time passes.
 */
export function drainElements(bar: DrawnBar, d: string, width: number): readonly SvgElement[] {
  const { hue, left, text } = bar;
  const stroke = (kind: string, own: number) =>
    element('path', {
      class: `drain ${kind}${text === '' ? ' untimed' : ''}`,
      d,
      pathLength: 1,
      'stroke-width': own,
      'stroke-dashoffset': numberText(1 - left),
    });
  return [
    element('path', { class: 'groove', d, 'stroke-width': width + 1 }),
    ...(left === 0 ? [] : [stroke(`s${hue}`, width + 2), stroke(`t${hue}`, width)]),
  ];
}

/** The lower end of a cell, from which a line leads to its owner. */
export interface OwnedCell extends Point {
  readonly owner: string;
  readonly hue: Hue;
  readonly isSettled: boolean;
}

type Cell = DrawnCells['items'][number];

/**
 * Draws a cell, such as a log entry: solid if it is settled, or else dashed. An entry that it has
 * overwritten is shown struck out.
 */
export function cellElement(cell: Cell, box: Box, size: number): SvgElement {
  const { hue, isSettled } = cell;
  const face = { size, bold: true };
  const small = typefaces.small;
  const slip = Math.min(slipWidth(cell), box.width / 2);
  const left = box.x + slip;
  const room = box.width - slip;
  const fits = spanOf(cell.text, face) + spanOf(cell.note, small) + 6 <= room;
  const note = fits ? cell.note : '';
  const text = cutTo(cell.text, room - 3, face);
  const ink = isSettled ? ' on' : '';
  const y = box.y + box.height / 2;
  // The text and its note are centered together, in a font of any width.
  const joint = left + (room + spanOf(text, face) - spanOf(note, small)) / 2;
  const kind = isSettled ? `f${hue} s${hue}` : `w${hue} s${hue} dashed`;
  return element('g', { class: isSettled ? 'entry committed' : 'entry' }, [
    element('rect', { class: kind, ...box, rx: Math.min(8, box.height / 4) }),
    ...(slip === 0 ? [] : [slipElement(cell.replaces, { x: box.x - 3, y }, slip + 3)]),
    ...(note === ''
      ? [textAt(text, { x: left + room / 2, y }, face, `mid${ink}`)]
      : [
          textAt(text, { x: joint - 1, y: y - 1 }, face, `end${ink}`),
          textAt(note, { x: joint + 1, y: y + size / 4 }, small, ink.trim()),
        ]),
  ]);
}

function slipWidth({ replaces }: Cell): number {
  return replaces === '' ? 0 : spanOf(replaces, typefaces.name) + 8;
}

function slipElement(text: string, { x, y }: Point, width: number): SvgElement {
  const face = typefaces.name;
  return element('g', { class: 'replaced' }, [
    element('rect', { class: 'spent', x, y: y - 11, width, height: 22, rx: 5 }),
    textAt(cutTo(text, width, face), { x: x + width / 2, y: y - 1 }, face, 'mid'),
    element('path', { class: 'strike', d: `M${x + 2} ${y + 6}l${width - 4} -12` }),
  ]);
}

const cellSizes = {
  votes: { width: 14, height: 14, gap: 3, padding: 8 },
  log: { width: 22, height: 22, gap: 3, padding: 8 },
  queue: { width: 84, height: 30, gap: 28, padding: 22 },
  /** The cell size for a queue that has its own row in a large picture. */
  wide: { width: 104, height: 34, gap: 44, padding: 22 },
  /** The cell size for the log inside a group of replicas. */
  large: { width: 42, height: 32, gap: 5, padding: 22 },
} as const;

/** A row of cells. If they don't fit, the first ones are only counted. */
export function cellsPiece(
  { kind, label, items }: DrawnCells,
  widthMax: number,
  size: keyof typeof cellSizes = kind,
): Piece & { readonly owned: readonly OwnedCell[] } {
  const { gap, padding, ...least } = cellSizes[size];
  const texts = items.map(
    (cell) =>
      slipWidth(cell) +
      spanOf(cell.text + cell.note, least.height > 30 ? typefaces.name : typefaces.strong),
  );
  const hasText = texts.some((width) => width > 0);
  const width = Math.min(
    widthMax / Math.min(2, items.length),
    Math.max(least.width, Math.max(...texts) + padding),
  );
  const height = Math.max(least.height, hasText ? 22 : 0);
  const room = Math.max(2, Math.floor((widthMax + gap) / (width + gap)));
  const first = items.length > room ? items.length - room + 1 : 0;
  const boxOf = (index: number): Box => {
    return { x: (index - first + Math.sign(first)) * (width + gap), y: 0, width, height };
  };
  const cells = items.map((cell, index) => ({ cell, box: boxOf(index) })).slice(first);
  const row = boxOf(items.length).x - gap;
  const count = kind === 'votes' ? cutTo(label, widthMax, typefaces.small) : '';
  const span = spanOf(count, typefaces.small);
  const isBelow = count !== '' && row + 6 + span > Math.min(widthMax, 150);
  const whole = isBelow ? Math.max(row, span) : row + (count === '' ? 0 : 6 + span);
  const indent = isBelow ? (whole - row) / 2 : 0;
  const countAt = isBelow
    ? { x: (whole - span) / 2, y: height + 11 }
    : { x: row + 6, y: height / 2 };
  const content = [
    ...(first === 0
      ? []
      : [textAt(`+${first}`, { x: width / 2, y: height / 2 }, typefaces.small, 'mid soft')]),
    ...cells.flatMap(({ cell, box }) => [
      cellElement(cell, { ...box, x: box.x + indent }, height > 30 ? 15 : 13),
      ...(cell.watches === undefined || cell.watches < first
        ? []
        : [watchElement(box, boxOf(cell.watches), gap)]),
    ]),
    ...(count === '' ? [] : [textAt(count, countAt, typefaces.small, 'soft clear')]),
  ];
  const owned = cells.flatMap(({ cell: { owner, hue, isSettled }, box }) =>
    owner === undefined ? [] : { owner, hue, isSettled, x: box.x + indent + width / 2, y: height },
  );
  return { kind: '', width: whole, height: height + (isBelow ? 19 : 0), content, owned };
}

/**
 * Draws an arrow from a queue's cell to the cell that it watches: straight to a neighbor, and
 * otherwise above the cells in between.
 */
function watchElement(from: Box, to: Box, gap: number): SvgElement {
  const way = Math.sign(to.x - from.x);
  const start = from.x + from.width / 2;
  const end = to.x + to.width / 2;
  const d =
    Math.abs(end - start) <= from.width + gap + 1
      ? `M${start + way * (from.width / 2 + 3)} ${from.height / 2}h${way * (gap - 6)}m${-5 * way} -4l${5 * way} 4l${-5 * way} 4`
      : `M${start} 0v-9H${end}v8m-4-4l4 4l4-4`;
  return element('path', { class: 'tie s0', d });
}

/** The maximum number of lines of data in a shape. Further lines are only counted. */
const valuesMax = 5;

/** How lines of data are set in a shape. */
interface ValueStyle {
  /** The width of each line. By default, each line is as wide as its text. */
  readonly width?: number | undefined;
  /** The CSS class of a text that has no background of its own. */
  readonly ink?: string;
  readonly isLeft?: boolean;
}

/** Lines of data, each in the hue of its writer. */
export function valuePieces(
  values: readonly DrawnValue[],
  widthMax: number,
  style: ValueStyle = {},
): readonly Piece[] {
  const hidden = values.length > valuesMax ? values.length - valuesMax + 1 : 0;
  const more = { text: `+${hidden}`, note: '', hue: 0, icon: undefined, isLost: false };
  const shown = hidden === 0 ? values : [more, ...values.slice(hidden)];
  return shown.map((value) => valuePiece(value, widthMax, style));
}

function valuePiece(value: DrawnValue, widthMax: number, style: ValueStyle): Piece {
  const { hue, icon, isLost } = value;
  const height = 26;
  const indent = icon === undefined ? 8 : 27;
  const noteFace = isLost ? typefaces.strong : typefaces.small;
  const { text, note, face, needed } = valueTexts(value, widthMax - indent - 8);
  const { width = indent + needed + 8, isLeft = false } = style;
  const ink = isLost ? '' : hue === 0 ? (style.ink ?? 'clear') : 'on';
  const left = isLeft || note !== '' ? 0 : (width - indent - needed - 8) / 2;
  const ground = isLost ? 'spent dashed' : `f${hue}${style.ink === 'on' ? ` s${hue}` : ''}`;
  const y = height / 2;
  const strike = { class: 'strike', d: `M${left + indent - 3} ${y + 1}h${spanOf(text, face) + 6}` };
  const content = [
    ...(hue === 0 && !isLost ? [] : [element('rect', { class: ground, width, height, rx: 6 })]),
    ...(icon === undefined
      ? []
      : [iconAt(icon, { x: left + 15, y }, 15, ink.replace('clear', ''))]),
    textAt(text, { x: left + indent, y }, face, ink),
    ...(isLost ? [element('path', { ...strike, pathLength: 1 })] : []),
    ...(note === ''
      ? []
      : [textAt(note, { x: width - 8, y }, noteFace, `end ${isLost ? 'bad' : ink}`.trim())]),
  ];
  return { kind: isLost ? 'datum lost' : 'datum', width, height, content };
}

/**
 * Shortens a value to fit: first the font gets smaller, then the note is dropped, and then the end
 * is cut off.
 */
function valueTexts({ text, note }: DrawnValue, room: number) {
  const noted = note === '' ? 0 : spanOf(note, typefaces.strong) + 10;
  const face = spanOf(text, typefaces.value) + noted <= room ? typefaces.value : typefaces.code;
  const hasNote = spanOf(text, face) + noted <= room;
  const cut = cutTo(text, room, face);
  const needed = spanOf(cut, face) + (hasNote ? noted : 0);
  return { text: cut, note: hasNote ? note : '', face, needed };
}
