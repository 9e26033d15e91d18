import { around, withMargin, wrapped, type Box, type Face, type Point } from '../geometry.ts';
import { element, type SvgElement } from '../svg.ts';
import { barPiece, cellsPiece, drainElements, valuePieces, type OwnedCell } from './data-pieces.ts';
import {
  badgePiece,
  boxAround,
  cutTo,
  iconAt,
  moveTo,
  pieceAt,
  spanOf,
  tagPiece,
  textAt,
  textPiece,
  typefaces,
  type Dimensions,
  type Piece,
} from './pieces.ts';
import { thingSays, type DrawnThing } from './process-look.ts';

/**
 * Where the notes of a disc are: its state, its badge and its data. Other shapes have theirs below.
 */
export type NoteSide = 'left' | 'right' | 'above' | 'below';

/** The space that a layout gives to a process or resource. */
export interface Slot {
  readonly side: NoteSide;
  readonly widthMax: number;
  /** Whether the picture is narrow, as on a phone. */
  readonly isCompact: boolean;
  readonly isOnRing: boolean;
  /** Whether it needs room for loops around its shape. */
  readonly hasLoops?: boolean;
  /**
   * The minimum size of the shape, so that peers look alike and no shape changes its size during a
   * run.
   */
  readonly size?: Dimensions;
}

/** A process or resource to draw, with its mark for a violation and its timers. */
export interface ShownThing extends DrawnThing {
  /** Whether it is part of a violation. */
  readonly isMarked: boolean;
  /** The running timers, such as `retry: 3 ticks`. Only for a role without declared `looks`. */
  readonly timers: string;
}

/** The drawing of a process or resource, with the center of its shape at the origin. */
export interface Figure {
  readonly shape: Box;
  /**
   * The boxes of the shape, including its surroundings such as a ring, and of each of its notes.
   */
  readonly boxes: readonly Box[];
  readonly owned: readonly OwnedCell[];
  readonly content: readonly SvgElement[];
}

interface Body {
  readonly box: Box;
  readonly content: readonly SvgElement[];
}

const origin = { x: 0, y: 0 };

/**
 * Draws a process or a resource: its shape, fill, badge, bar, cells and values, and the signs of a
 * crash or pause.
 */
export function figureOf(thing: ShownThing, slot: Slot): Figure {
  const { shape, isUp, isFilled, isFrozen, isMarked, harm } = thing;
  const body = (thing.leader === undefined ? (shape === 'disc' ? discBody : boxBody) : groupBody)(
    thing,
    slot,
  );
  const rim = isFrozen ? 10 : 3;
  const outer = withMargin(body.box, rim);
  const { above, beside } = notesOf(thing, slot);
  const side = shape === 'disc' ? slot.side : 'below';
  const gap = isFrozen && side === 'below' ? 16 : slot.hasLoops === true ? 18 : 5;
  const notes =
    side === 'above'
      ? stacked([...above, ...beside], outer, side, gap)
      : [...stacked(above, outer, 'above', 3), ...stacked(beside, outer, side, gap)];
  const kinds = [
    thing.role === undefined ? 'resource' : 'process',
    ...(isUp ? (isFilled ? ['solid'] : []) : ['down']),
    ...(isFrozen ? ['paused'] : []),
    ...(harm === '' ? [] : ['harmed']),
  ];
  return {
    shape: body.box,
    boxes: [outer, ...notes.map(({ box }) => box)],
    owned: notes.flatMap(({ piece, box }) =>
      (piece.owned ?? []).map((cell) => ({ ...cell, x: cell.x + box.x, y: cell.y + box.y })),
    ),
    content: [
      element('g', { class: kinds.join(' ') }, [
        element('title', {}, [shownThingSays(thing)]),
        // Emit this group even when it is empty, so that the shape keeps its DOM element and its
        // fill animates.
        element('g', {}, isFrozen ? [frostElement(outer)] : []),
        ...body.content,
        ...(isMarked ? [markElement(body.box, shape === 'disc')] : []),
      ]),
      ...notes.map(({ piece, box }) => pieceAt(piece, box)),
    ],
  };
}

/** The sign of a violation, at the upper right of a shape. */
function markElement({ x, y, width }: Box, isRound: boolean): SvgElement {
  const inset = isRound ? width * 0.14 : 4;
  return element(
    'g',
    { class: 'mark', transform: moveTo({ x: x + width - inset, y: y + inset }) },
    [element('circle', { r: 12 }), textAt('!', origin, typefaces.name, 'mid inverse')],
  );
}

/** Describes a process or resource for screen readers. */
export function shownThingSays(thing: ShownThing): string {
  const timers = thing.timers === '' ? '' : `; timer ${thing.timers}`;
  return `${thingSays(thing)}${timers}${thing.isMarked ? '; part of a violation' : ''}`;
}

type Note = Piece & { readonly owned?: readonly OwnedCell[] };

function notesOf(thing: ShownThing, slot: Slot) {
  const { shape, badge, bar, cells, values, timers, isFrozen, isUp } = thing;
  const isDisc = shape === 'disc';
  const widthMax = Math.min(slot.widthMax, 200);
  const badges = badge === undefined ? [] : [badgePiece(badge.text, badge.hue, widthMax)];
  const isBent = isDisc && bar?.isRing === true;
  const barWidth = Math.min(widthMax, 140);
  const beside: readonly Note[] = [
    ...(isDisc ? [...discWords(thing, slot), ...badges] : []),
    ...(isDisc || thing.leader !== undefined ? valuePieces(values, widthMax) : []),
    ...(bar === undefined || isBent || hasBarInside(thing) ? [] : [barPiece(bar, barWidth)]),
    ...cells.flatMap((row) =>
      row.items.length === 0 || (row.kind === 'log' && thing.leader !== undefined)
        ? []
        : cellsPiece(
            row,
            isDisc && row.kind === 'votes' ? 116 : slot.widthMax,
            row.kind === 'queue' && slot.widthMax > 500 ? 'wide' : row.kind,
          ),
    ),
    ...(timers === '' || !isUp ? [] : [timerPiece(timers, widthMax)]),
  ];
  const frozen = isFrozen ? [tagPiece('frozen', 100, 'frozen', 'snow')] : [];
  return {
    above: isDisc || shape === 'sheet' ? frozen : sideBySide([...frozen, ...badges]),
    beside,
  };
}

/**
 * Whether the bar goes inside the shape. It does for an uncolored `drum` (a cylinder), so that the
 * space below stays free for lines.
 */
function hasBarInside({ shape, hue, isFilled, bar }: DrawnThing): boolean {
  return bar !== undefined && shape === 'drum' && hue === 0 && !isFilled;
}

function sideBySide(pieces: readonly Piece[]): readonly Piece[] {
  const [one, other] = pieces;
  if (one === undefined || other === undefined) return pieces;
  const corner = { x: one.width + 6, y: (one.height - other.height) / 2 };
  const content = [pieceAt(one, origin), pieceAt(other, corner)];
  return [{ kind: '', width: corner.x + other.width, height: one.height, content }];
}

function timerPiece(timers: string, widthMax: number): Piece {
  const text = cutTo(timers, widthMax - 20, typefaces.small);
  const content = [
    iconAt('clock', { x: 8, y: 8 }, 15, 'soft'),
    textAt(text, { x: 19, y: 8 }, typefaces.small, 'soft clear'),
  ];
  return { kind: 'timer', width: 19 + spanOf(text, typefaces.small), height: 16, content };
}

/** Places pieces below each other, on one side of a box. */
function stacked(pieces: readonly Note[], box: Box, side: NoteSide, gap: number) {
  const height = pieces.reduce((sum, piece) => sum + piece.height + 4, -4);
  const tops = { above: box.y - gap - height, below: box.y + box.height + gap };
  let y = side === 'left' || side === 'right' ? -height / 2 : tops[side];
  return pieces.map((piece) => {
    const { width, height } = piece;
    const lefts = { left: box.x - 10 - width, right: box.x + box.width + 10 };
    const own = { x: side === 'left' || side === 'right' ? lefts[side] : -width / 2, y };
    y += height + 4;
    return { piece, box: { ...own, width, height } };
  });
}

/** The classes of a shape. */
function shapeKind({ hue, isUp, isFilled, isFrozen }: DrawnThing): string {
  if (!isUp) return 'shape w0 s0 dashed';
  if (isFrozen) return `shape w${hue} iced`;
  return `shape ${isFilled ? 'f' : 'w'}${hue} s${hue}`;
}

/** The class of the text on a shape. */
function inkOf({ isUp, isFilled, isFrozen }: DrawnThing): string {
  return !isUp ? 'soft' : isFilled && !isFrozen ? 'on' : '';
}

function stateOf({ isUp, state }: DrawnThing): string {
  return isUp ? state : 'crashed';
}

function signOf(thing: DrawnThing, at: Point, size: number): readonly SvgElement[] {
  if (!thing.isUp) return [iconAt('power', at, size, 'bad')];
  return thing.icon === undefined ? [] : [iconAt(thing.icon, at, size, inkOf(thing))];
}

function hasSign({ isUp, icon }: DrawnThing): boolean {
  return !isUp || icon !== undefined;
}

/** The radius of a disc, and its name: the whole one if it fits, or else one like `S1`. */
function discName({ name }: DrawnThing, { isCompact, widthMax }: Slot) {
  const usual = isCompact ? 31 : 38;
  const largest = Math.min(isCompact ? 36 : 44, widthMax / 2);
  const size = [18, 15].find((one) => spanOf(name, { size: one, bold: true }) <= 2 * usual - 18);
  const radius = Math.max(usual, Math.ceil(spanOf(name, typefaces.strong) / 2) + 9);
  if (size !== undefined) return { text: name, size, radius: usual };
  if (radius <= largest) return { text: name, size: 13, radius };
  const text = `${([...name][0] ?? '').toUpperCase()}${/\d{0,2}$/.exec(name)?.[0] ?? ''}`;
  return { text, size: isCompact ? 15 : 18, radius: usual };
}

/** The texts that go beside a disc because they don't fit inside: the state, and a long name. */
function discWords(thing: DrawnThing, slot: Slot): readonly Piece[] {
  const { name, isFilled, isUp, badge } = thing;
  const isStrong = isFilled && isUp;
  const face = isStrong ? typefaces[slot.isCompact ? 'strong' : 'name'] : typefaces.small;
  // On a phone, a ring has no room for the state's name, so only the fill and the badge show the
  // state.
  const isLeftOut = slot.isCompact && slot.isOnRing && badge !== undefined;
  const room = Math.min(slot.widthMax, 150);
  const whole = nameIn(name, room, typefaces.strong);
  return [
    ...(discName(thing, slot).text === name ? [] : [textPiece(whole, typefaces.strong)]),
    ...linesOf(isLeftOut ? '' : stateOf(thing), room).map((line) =>
      textPiece(line, face, isStrong ? '' : 'soft'),
    ),
  ];
}

/** A name that fits a width. Its number stays, since it tells peers apart. */
function nameIn(name: string, width: number, face: Face): string {
  if (spanOf(name, face) <= width) return name;
  const number = /\d{0,3}$/.exec(name)?.[0] ?? '';
  return (
    cutTo(name.slice(0, name.length - number.length), width - spanOf(number, face), face) + number
  );
}

/** A state in at most two lines. */
function linesOf(state: string, room: number): readonly string[] {
  if (state === '') return [];
  // The name of a nested state can break after its dots.
  const [first = '', ...rest] = wrapped(state.replaceAll('.', '. '), room / 1.05, typefaces.small);
  const lines = rest.length === 0 ? [first] : [first, rest.join(' ')];
  const joined = (line: string) => (state.includes('. ') ? line : line.replaceAll('. ', '.'));
  return lines.map((line) => cutTo(joined(line).replaceAll('  ', ' '), room, typefaces.small));
}

function discBody(thing: DrawnThing, slot: Slot): Body {
  const { hue, bar, isUp, isFilled, isFrozen } = thing;
  const { text, size, radius } = discName(thing, slot);
  const isSolid = isFilled && isUp && !isFrozen;
  const ring = bar?.isRing === true && isUp ? bar : undefined;
  const r = isSolid && ring !== undefined ? radius + 5 : radius;
  const circle = `M0 ${-r}a${r} ${r} 0 0 1 0 ${2 * r}a${r} ${r} 0 0 1 0 ${-2 * r}`;
  const halo = isSolid ? [element('circle', { class: `aura s${hue}`, r: radius + 5 })] : [];
  const isInset = ring !== undefined && !isSolid;
  const kind = `${shapeKind(thing)}${isInset ? ' bare' : ''}`;
  const y = hasSign(thing) ? radius * 0.28 : 0;
  return {
    box: boxAround(origin, { width: 2 * radius + 6, height: 2 * radius + 6 }),
    content: [
      ...(slot.isOnRing ? [element('circle', { class: 'clearing', r: radius + 8 })] : []),
      element('circle', { class: kind, r: isInset ? radius - 6 : radius }),
      element(
        'g',
        { class: ring && 'ring' },
        ring === undefined ? halo : drainElements(ring, circle, 4),
      ),
      ...signOf(thing, { x: 0, y: -radius * 0.34 }, radius * 0.68),
      textAt(text, { x: 0, y }, { size, bold: true }, `mid ${inkOf(thing)}`.trim()),
    ],
  };
}

/**
 * The least size of each shape with its content inside, and the space above and below that content.
 */
const boxes = {
  tile: { width: 140, height: 64, top: 12, bottom: 12 },
  drum: { width: 108, height: 68, top: 31, bottom: 15 },
  sheet: { width: 156, height: 96, top: 12, bottom: 10 },
};

/**
 * Whether a `drum` shape (a cylinder) can omit the name of its state, because it shows a value and
 * a bar with the time left.
 */
function isStateImplied({ shape, isUp, bar, values }: DrawnThing): boolean {
  return shape === 'drum' && isUp && bar !== undefined && values.length > 0;
}

/**
 * The pieces inside a shape below its values: the badge of a `sheet` shape, or the bar of a `drum`
 * shape.
 */
function insetsOf(thing: DrawnThing, width: number): readonly Piece[] {
  const { shape, badge, bar } = thing;
  if (shape === 'sheet' && badge !== undefined) return [badgePiece(badge.text, badge.hue, width)];
  return bar !== undefined && hasBarInside(thing) ? [barPiece(bar, width)] : [];
}

/** Draws the shape `tile`, `drum` or `sheet`, with the name, state and values inside. */
function boxBody(thing: DrawnThing, { widthMax: slotWidth, isCompact, size }: Slot): Body {
  const shape = thing.shape === 'disc' ? 'tile' : thing.shape;
  const least = boxes[shape];
  const widthMax = Math.min(slotWidth, 250);
  const padding = widthMax < 130 ? 6 : 10;
  const indent = hasSign(thing) ? (widthMax < 130 ? 22 : 30) : 0;
  const room = widthMax - 2 * padding - indent;
  const face = spanOf(thing.name, typefaces.name) <= room ? typefaces.name : typefaces.strong;
  const name = nameIn(thing.name, room, face);
  const lines = linesOf(isStateImplied(thing) ? '' : stateOf(thing), room);
  const words = Math.max(spanOf(name, face), ...lines.map((line) => spanOf(line, typefaces.small)));
  const ink = inkOf(thing);
  const valuesIn = (width?: number) =>
    valuePieces(thing.values, widthMax - 2 * padding, { width, ink, isLeft: shape === 'sheet' });
  const needed =
    Math.max(
      words + indent + 8,
      hasBarInside(thing) ? 124 : 0,
      ...valuesIn().map((one) => one.width),
    ) +
    2 * padding;
  const width =
    2 * Math.ceil(Math.min(widthMax, Math.max(least.width, size?.width ?? 0, needed)) / 2);
  const values = [...valuesIn(width - 2 * padding), ...insetsOf(thing, width - 2 * padding)];
  const head = 20 + 17 * lines.length;
  const inner = values.reduce((sum, one) => sum + one.height + 3, values.length ? head + 2 : head);
  const whole = least.top + inner + least.bottom;
  const lower = isCompact ? 8 : 0;
  const height =
    2 * Math.ceil(Math.max(least.height - lower, size?.height ?? 0, whole - lower) / 2);
  const box = boxAround(origin, { width, height });
  const top = box.y + least.top + (shape === 'sheet' ? 0 : (height - whole) / 2);
  const isLeft = shape === 'sheet' || indent > 0;
  const left = shape === 'sheet' ? box.x + padding + 8 : -(words + indent) / 2 - 2;
  const [x, kind] = isLeft ? [left + indent, ink] : [0, `mid ${ink}`.trim()];
  return {
    box,
    content: [
      ...outlineElements(thing, box),
      ...signOf(thing, { x: left + indent / 2 - 3, y: top + head / 2 }, indent - 6),
      textAt(name, { x, y: top + 10 }, face, kind),
      ...lines.map((line, at) => textAt(line, { x, y: top + 28 + 17 * at }, typefaces.small, kind)),
      element(
        'g',
        {},
        values.map((piece, at) =>
          pieceAt(piece, { x: box.x + padding, y: top + head + 5 + at * 29 }),
        ),
      ),
    ],
  };
}

/**
 * Draws a process that stands for a group of replicas, as three discs around their log. A crash
 * marks only the leader's disc, because the group survives it.
 */
function groupBody(thing: DrawnThing, { widthMax, size }: Slot): Body {
  const { hue, isUp, leader = 0, cells } = thing;
  const room = Math.min(widthMax, 280) - 20;
  const log = cells.find(({ kind, items }) => kind === 'log' && items.length > 0);
  const small = (text: string) =>
    textPiece(cutTo(text, room, typefaces.small), typefaces.small, 'soft');
  const rows = [
    textPiece(nameIn(thing.name, room, typefaces.name), typefaces.name),
    small(isUp ? thing.state : 'leader crashed'),
    log === undefined ? small('empty log') : cellsPiece(log, room, 'large'),
    ...(log === undefined || log.label === 'log' ? [] : [small(log.label)]),
  ];
  const width =
    Math.min(room, Math.max(196, (size?.width ?? 0) - 20, ...rows.map((one) => one.width))) + 20;
  const box = boxAround(origin, { width, height: 164 });
  const pitch = Math.min(62, (width - 48) / 2);
  const replicas = [0, 1, 2].map((index) => {
    const at = { x: (index - 1) * pitch, y: -8 };
    const leads = leader > 0 && leader % 3 === index;
    const kind = !leads
      ? `${hue === 0 ? 'f' : 'w'}${hue} s${hue}`
      : isUp
        ? `f${hue || 1} s${hue || 1}`
        : 'w0 s0 dashed';
    return element('g', {}, [
      element('circle', { class: `shape ${kind}`, cx: at.x, cy: at.y, r: 19 }),
      ...(leads ? [isUp ? iconAt('crown', at, 22, 'on') : iconAt('power', at, 20, 'bad')] : []),
    ]);
  });
  const content = [
    element('rect', { class: `shape w0 s${hue}`, ...box, rx: 24 }),
    element('path', { class: `seam s${hue}`, d: `M${-pitch} -8H${pitch}` }),
    ...replicas,
    ...rows.map((row, at) =>
      pieceAt(row, { x: -row.width / 2, y: ([-63, -44, 36, 65][at] ?? 0) - row.height / 2 }),
    ),
  ];
  return { box, content };
}

function outlineElements(thing: DrawnThing, box: Box): readonly SvgElement[] {
  const { x, y, width, height } = box;
  const kind = shapeKind(thing);
  const seam = (d: string) =>
    element('path', { class: thing.isUp ? `seam s${thing.hue}` : 'seam s0 dashed', d });
  if (thing.shape === 'drum') {
    const rim = `M${x} ${y + 12}`;
    const arc = `a${width / 2} 12 0 0`;
    const d = `${rim}${arc} 1 ${width} 0v${height - 24}${arc} 1 ${-width} 0z`;
    return [element('path', { class: kind, d }), seam(`${rim}${arc} 0 ${width} 0`)];
  }
  if (thing.shape === 'sheet') {
    const fold = `${x + width - 22} ${y}`;
    const d = `M${fold}l22 22v${height - 28}q0 6-6 6h${12 - width}q-6 0-6-6v${12 - height}q0-6 6-6z`;
    return [element('path', { class: kind, d }), seam(`M${fold}v17q0 5 5 5h17`)];
  }
  const glint = `M${x + width - 24} ${y + height - 7}l17-17m-7 17l7-7`;
  return [
    element('rect', { class: kind, ...box, rx: 13 }),
    ...(thing.isFrozen ? [element('path', { class: 'glint', d: glint })] : []),
  ];
}

/** Draws the block of ice with icicles that marks a paused process. */
function frostElement({ x, y, width, height }: Box): SvgElement {
  const bottom = y + height;
  const icicles = [
    [0.85, 9],
    [0.7, 14],
    [0.3, 7],
    [0.16, 12],
  ].map(([part = 0, length = 0]) => {
    const tip = Math.round(x + part * width);
    return `H${tip + 5}L${tip} ${bottom + length}L${tip - 5} ${bottom}`;
  });
  const d = `M${x + 9} ${y}h${width - 18}l9 9v${height - 18}l-9 9${icicles.join('')}H${x + 9}l-9-9V${y + 9}z`;
  return element('path', { class: 'frost', d });
}

/** The space that a figure takes. */
export function reachOf({ boxes: all }: Figure): Box {
  return around(all);
}
