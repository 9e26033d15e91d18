import {
  apart,
  around,
  between,
  fitted,
  isInside,
  overlaps,
  textWidth,
  wrapped,
  type Box,
  type Face,
  type Point,
} from '../geometry.ts';
import { element, numberText, type SvgElement } from '../svg.ts';
import { iconPaths, type IconName } from '../theme.ts';
import type { Hue } from './process-look.ts';

/** A width and a height. */
export type Dimensions = Pick<Box, 'width' | 'height'>;

/** A part of the picture with its upper left corner at the origin. */
export interface Piece extends Dimensions {
  /** The CSS classes of the piece's SVG group. */
  readonly kind: string;
  readonly content: readonly SvgElement[];
}

/** The fonts of the network picture. */
export const typefaces = {
  small: { size: 13 },
  strong: { size: 13, bold: true },
  name: { size: 15, bold: true },
  code: { size: 13, isMono: true },
  value: { size: 16, isMono: true },
} as const;

/** System fonts are a little wider than Helvetica, whose widths are known. */
const widening = 1.04;

/** The width of a text in the picture. */
export function spanOf(text: string, face: Face): number {
  return Math.ceil(textWidth(text, face) * (face.isMono === true ? 1 : widening));
}

/** A text that is cut off at a width. */
export function cutTo(text: string, width: number, face: Face): string {
  return spanOf(text, face) <= width ? text : fitted(text, width / widening, face);
}

/**
 * A line of text, centered vertically on a point. It is as wide as {@link spanOf} says in every
 * font.
 *
 * @param kind - Its classes: `mid` or `end` for the anchor, and one for its color.
 */
export function textAt(text: string, { x, y }: Point, face: Face, kind = ''): SvgElement {
  const kinds = [kind, face.bold === true ? 'b' : '', face.isMono === true ? 'm' : ''];
  // Don't stretch very short texts to their computed width, because the distortion would show.
  const isFixed = text.length > 3 && face.isMono !== true;
  const attributes = {
    x,
    y: Math.round(y + 0.35 * face.size),
    class: kinds.filter(Boolean).join(' ') || undefined,
    'font-size': face.size,
    ...(isFixed && { textLength: spanOf(text, face), lengthAdjust: 'spacingAndGlyphs' }),
  };
  return element('text', attributes, [text]);
}

/** An icon around a point. */
export function iconAt(name: IconName, { x, y }: Point, size: number, kind = ''): SvgElement {
  const transform = `${moveTo({ x: x - size / 2, y: y - size / 2 })} scale(${numberText(size / 24)})`;
  const paths = iconPaths(name).map((path) => element('path', path));
  return element('g', { class: `icon ${kind}`.trim(), transform }, paths);
}

/** The attribute `transform` that moves the origin to a point. */
export function moveTo(point: Point): string {
  return `translate(${pathPoint(point)})`;
}

/** Formats a point for the `d` attribute of a path, rounded to whole units. */
export function pathPoint({ x, y }: Point): string {
  return `${numberText(Math.round(x))} ${numberText(Math.round(y))}`;
}

/** A piece with its upper left corner at a point. */
export function pieceAt({ kind, content }: Piece, corner: Point): SvgElement {
  return element('g', { class: kind || undefined, transform: moveTo(corner) }, content);
}

/** A line of text as a piece. It stays readable where it crosses a line. */
export function textPiece(text: string, face: Face, kind = ''): Piece {
  const content = [textAt(text, { x: 0, y: 8 }, face, `clear ${kind}`.trim())];
  return { kind: '', width: spanOf(text, face), height: 16, content };
}

/** A text in lines of at most a width, which are about equally long. */
export function linesIn(text: string, width: number, face: Face): readonly string[] {
  const [lines = [], ...narrower] = [1, 0.85, 0.7].map((part) =>
    wrapped(text, (part * width) / widening, face),
  );
  const isAsGood = (other: readonly string[]) =>
    other.length === lines.length && other.join(' ') === lines.join(' ');
  return narrower.findLast(isAsGood) ?? lines;
}

/** The label of a line or a message, in centered lines. */
export function labelPiece(text: string, widthMax: number): Piece {
  const face = typefaces.small;
  const lines = linesIn(text, widthMax, face);
  const width = Math.max(0, ...lines.map((line) => spanOf(line, face)));
  const content = lines.map((line, at) =>
    textAt(line, { x: width / 2, y: 8 + 16 * at }, face, 'clear mid soft'),
  );
  return { kind: '', width, height: 16 * lines.length, content };
}

/** A badge: a pill in a hue. */
export function badgePiece(whole: string, hue: Hue, widthMax: number): Piece {
  const text = cutTo(whole, widthMax - 18, typefaces.strong);
  const width = spanOf(text, typefaces.strong) + 18;
  const height = 21;
  const content = [
    element('rect', { class: `f${hue}`, width, height, rx: height / 2 }),
    textAt(text, { x: width / 2, y: height / 2 }, typefaces.strong, 'mid on'),
  ];
  return { kind: 'badge', width, height, content };
}

/**
 * A label on a solid background, in at most three lines.
 *
 * @param kind - The CSS class. `frozen`, `kept` and `harm` have their own colors; others use the
 *   text color.
 */
export function tagPiece(whole: string, widthMax: number, kind = '', icon?: IconName): Piece {
  const indent = icon === undefined ? 10 : 28;
  const face = typefaces.strong;
  const room = widthMax - indent - 10;
  const all = linesIn(whole, room, face);
  const lines = all.length > 3 ? [cutTo(whole, room, face)] : all;
  const width = indent + Math.max(0, ...lines.map((line) => spanOf(line, face))) + 10;
  const height = 10 + 16 * lines.length;
  const content = [
    element('rect', { width, height, rx: 7 }),
    ...(icon === undefined ? [] : [iconAt(icon, { x: 15, y: 13 }, 16, 'inverse')]),
    ...lines.map((line, at) => textAt(line, { x: indent, y: 13 + 16 * at }, face, 'inverse')),
  ];
  return { kind: `says ${kind}`.trim(), width, height, content };
}

/** The center of a box. */
export function centerOf({ x, y, width, height }: Box): Point {
  return { x: x + width / 2, y: y + height / 2 };
}

/** The box of a size around a point. */
export function boxAround({ x, y }: Point, { width, height }: Dimensions): Box {
  return { x: x - width / 2, y: y - height / 2, width, height };
}

/** The drawing area of a picture, and the boxes in it that are already occupied. */
export interface Surface extends Dimensions {
  readonly taken: Box[];
  /** Links and message routes, which labels must avoid. */
  readonly lines?: (readonly Point[])[];
}

/**
 * Reserves the first of the boxes that is inside the picture and free. Undefined if there is no
 * such box.
 */
export function takeFree(
  surface: Surface,
  places: readonly Box[],
  isGood = (_place: Box) => true,
): Box | undefined {
  const plate = { x: 4, y: 4, width: surface.width - 8, height: surface.height - 8 };
  const free = places.find(
    (place) =>
      isInside(place, plate) && !surface.taken.some((box) => overlaps(box, place)) && isGood(place),
  );
  if (free !== undefined) surface.taken.push(free);
  return free;
}

/** Whether a line through some points crosses one of some boxes. */
export function crosses(line: readonly Point[], boxes: readonly Box[]): boolean {
  return line.slice(1).some((to, index) => {
    const from = line[index] as Point;
    const count = Math.ceil(apart(from, to) / 12);
    return Array.from({ length: count }, (_, at) => between(from, to, at / count)).some((point) =>
      boxes.some((box) => overlaps(box, boxAround(point, { width: 8, height: 8 }))),
    );
  });
}

/**
 * Places the first of the labels that has at most three lines and finds a free place away from the
 * given lines. Undefined if no label does.
 */
export function takeClear(
  surface: Surface,
  labels: readonly Piece[],
  lines: readonly (readonly Point[])[],
  placesOf: (label: Piece) => readonly Box[],
) {
  for (const piece of labels.filter(({ height }) => height < 60)) {
    const isClear = (place: Box) => !lines.some((line) => crosses(line, [place]));
    const place = takeFree(surface, placesOf(piece), isClear);
    if (place !== undefined) return { piece, place };
  }
  return undefined;
}

/** Reserves the free place that is nearest to the wanted box. Undefined if the picture is full. */
export function takeNearest(surface: Surface, wanted: Box): Box | undefined {
  const steps = (room: number) =>
    Array.from({ length: Math.max(0, (room - 2) / 6) }, (_, at) => 4 + 6 * at);
  const places = steps(surface.width - wanted.width)
    .flatMap((x) => steps(surface.height - wanted.height).map((y) => ({ ...wanted, x, y })))
    .map((place) => ({ place, far: apart(place, wanted) }))
    .sort((one, other) => one.far - other.far)
    .map(({ place }) => place);
  return takeFree(surface, places);
}

/**
 * Places the first of the pieces that has room beside a shape and its notes. If none has, a piece
 * takes the nearest free place. Returns undefined if the picture is full.
 *
 * @param pieces - The same text, in ever more lines.
 */
export function takeBeside(surface: Surface, boxes: readonly Box[], pieces: readonly Piece[]) {
  const box = around(boxes);
  const shape = boxes[0] ?? box;
  // A tag at a corner could seem to belong to a neighbor, so only places along the sides are tried.
  const placesOf = (piece: Piece) =>
    [6, 18, 34].flatMap((gap) => {
      const places = placesBeside(box, piece, gap, surface).slice(0, 4);
      const xs = [shape.x + shape.width - piece.width, shape.x];
      const ys = [shape.y + shape.height - piece.height, shape.y];
      return [
        ...places,
        ...places.slice(2).flatMap((place) => ys.map((y) => ({ ...place, y }))),
        ...(piece.width > 2 * shape.width ? places.slice(0, 2) : []).flatMap((place) =>
          xs.map((x) => ({ ...place, x })),
        ),
      ];
    });
  const beside =
    takeClear(surface, pieces, surface.lines ?? [], placesOf) ??
    takeClear(surface, pieces, [], placesOf);
  if (beside !== undefined) return beside;
  for (const piece of pieces.toReversed()) {
    const place = takeNearest(surface, boxAround(centerOf(box), piece));
    if (place !== undefined) return { piece, place };
  }
  return undefined;
}

/** A tag for {@link takeBeside}: in one line, and in narrower forms. */
export function tagPieces(text: string, kind = '', icon?: IconName): readonly Piece[] {
  const widths = [320, 170, 136, 112];
  const isWhole = (piece: Piece, at: number) => at === 0 || piece.height > 26;
  return widths.map((width) => tagPiece(text, width, kind, icon)).filter(isWhole);
}

/**
 * The places above, below and beside a box, and then at its corners. Those towards the middle of
 * the picture come first.
 */
export function placesBeside(
  box: Box,
  size: Dimensions,
  gap: number,
  plate: Dimensions,
): readonly Box[] {
  const { x, y } = centerOf(box);
  const right = (x <= plate.width / 2 ? 1 : -1) * ((box.width + size.width) / 2 + gap);
  const down = (y < plate.height / 2 ? 1 : -1) * ((box.height + size.height) / 2 + gap);
  const offsets = [
    [0, down],
    [0, -down],
    [right, 0],
    [-right, 0],
    ...[0.8, -0.8].flatMap((across) => [1, -1].map((up) => [across * right, up * down])),
  ];
  return offsets.map(([dx = 0, dy = 0]) => boxAround({ x: x + dx, y: y + dy }, size));
}

/** Moves a box as little as necessary to lie inside the picture. */
export function keptOn(plate: Dimensions, box: Box): Box {
  const within = (at: number, size: number, room: number) =>
    Math.max(4, Math.min(room - size - 4, at));
  return {
    ...box,
    x: within(box.x, box.width, plate.width),
    y: within(box.y, box.height, plate.height),
  };
}
