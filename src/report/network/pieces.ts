import { around, fitted, isInside, overlaps, textWidth } from '../geometry.ts';
import type { Box, Face, Point } from '../geometry.ts';
import { element, numberText, type SvgElement } from '../svg.ts';
import { iconPaths, type IconName } from '../theme.ts';
import type { Hue } from './process-look.ts';

/** A width and a height. */
export type Dimensions = Pick<Box, 'width' | 'height'>;

/** A part of the picture with its upper left corner at the origin. */
export interface Piece extends Dimensions {
  /** The classes of its group. */
  readonly kind: string;
  readonly content: readonly SvgElement[];
}

/** The type of the picture. */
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
 * A line of text, centered vertically on a point. It is as wide as {@link spanOf} says in every font.
 *
 * @param kind - Its classes: `mid` or `end` for the anchor, and one for its color.
 */
export function textAt(text: string, { x, y }: Point, face: Face, kind = ''): SvgElement {
  const kinds = [kind, face.bold === true ? 'b' : '', face.isMono === true ? 'm' : ''];
  // Stretching would show in a single letter or number.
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

/** A point as the attribute `d` of a path has it, in whole units. */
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

/** A badge: a pill in a hue. */
export function badgePiece(whole: string, hue: Hue, widthMax: number): Piece {
  const text = cutTo(whole, widthMax - 18, typefaces.strong);
  const [width, height] = [spanOf(text, typefaces.strong) + 18, 21];
  const content = [
    element('rect', { class: `f${hue}`, width, height, rx: height / 2 }),
    textAt(text, { x: width / 2, y: height / 2 }, typefaces.strong, 'mid on'),
  ];
  return { kind: 'badge', width, height, content };
}

/**
 * A label on a solid ground.
 *
 * @param kind - `frozen`, `kept` and `harm` have colors; others are ink.
 */
export function tagPiece(whole: string, widthMax: number, kind = '', icon?: IconName): Piece {
  const indent = icon === undefined ? 10 : 28;
  const text = cutTo(whole, widthMax - indent - 10, typefaces.strong);
  const [width, height] = [indent + spanOf(text, typefaces.strong) + 10, 26];
  const content = [
    element('rect', { width, height, rx: 7 }),
    ...(icon === undefined ? [] : [iconAt(icon, { x: 15, y: 13 }, 16, 'inverse')]),
    textAt(text, { x: indent, y: 13 }, typefaces.strong, 'inverse'),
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

/** The point at a part of the way from one point to another. */
export function between(from: Point, to: Point, part: number): Point {
  return { x: from.x + (to.x - from.x) * part, y: from.y + (to.y - from.y) * part };
}

/** The distance between two points. */
export function apart(from: Point, to: Point): number {
  return Math.hypot(to.x - from.x, to.y - from.y);
}

/** The point that lies `ahead` of a point in the direction of another, and `aside` to the right of that way. */
export function toward(from: Point, to: Point, ahead: number, aside = 0): Point {
  const far = apart(from, to);
  const [x, y] = far === 0 ? [1, 0] : [(to.x - from.x) / far, (to.y - from.y) / far];
  return { x: from.x + x * ahead - y * aside, y: from.y + y * ahead + x * aside };
}

/** The plate, and what already lies on it. */
export interface Surface extends Dimensions {
  readonly taken: Box[];
}

/** Takes the first of some places that is on the plate and free; undefined if none is. */
export function takeFree(surface: Surface, places: readonly Box[]): Box | undefined {
  const plate = { x: 4, y: 4, width: surface.width - 8, height: surface.height - 8 };
  const free = places.find(
    (place) => isInside(place, plate) && !surface.taken.some((box) => overlaps(box, place)),
  );
  if (free !== undefined) surface.taken.push(free);
  return free;
}

/** Takes a free place beside a box or, if there is none, the one on the plate that covers the least. */
export function takeBeside(surface: Surface, box: Box, size: Dimensions): Box {
  const places = [6, 20, 36, 60, 90].flatMap((gap) => placesBeside(box, size, gap, surface));
  const covered = (place: Box) =>
    surface.taken.reduce((sum, one) => {
      const both = around([one, place]);
      const [width, height] = [
        one.width + place.width - both.width,
        one.height + place.height - both.height,
      ];
      return sum + Math.max(0, width) * Math.max(0, height);
    }, 0);
  const [best = box] = places
    .map((place) => keptOn(surface, place))
    .sort((one, other) => covered(one) - covered(other));
  surface.taken.push(best);
  return best;
}

/** The places around a box, those towards the middle of the plate first. */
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

/** A box, moved as little as necessary to lie on the plate. */
export function keptOn(plate: Dimensions, box: Box): Box {
  const within = (at: number, size: number, room: number) =>
    Math.max(4, Math.min(room - size - 4, at));
  return {
    ...box,
    x: within(box.x, box.width, plate.width),
    y: within(box.y, box.height, plate.height),
  };
}
