import { widthOfCharacter, wrap } from '../text-layout.ts';

/** A place in a picture; x grows to the right, y downwards. */
export interface Point {
  /** The distance from the left edge. */
  readonly x: number;
  /** The distance from the top edge. */
  readonly y: number;
}

/** A rectangle by its upper left corner. */
export interface Box extends Point {
  /** The extent to the right of `x`. */
  readonly width: number;
  /** The extent below `y`. */
  readonly height: number;
}

/** Whether two rectangles have more than an edge in common. */
export function overlaps(left: Box, right: Box): boolean {
  return (
    left.x < right.x + right.width &&
    right.x < left.x + left.width &&
    left.y < right.y + right.height &&
    right.y < left.y + left.height
  );
}

/** Whether the first rectangle lies within the second; their edges may touch. */
export function isInside(inner: Box, outer: Box): boolean {
  return (
    inner.x >= outer.x &&
    inner.y >= outer.y &&
    inner.x + inner.width <= outer.x + outer.width &&
    inner.y + inner.height <= outer.y + outer.height
  );
}

/** The bounding box of some rectangles. Without any, an empty rectangle at the origin. */
export function around(boxes: readonly Box[]): Box {
  if (boxes.length === 0) return { x: 0, y: 0, width: 0, height: 0 };
  const x = smallest(boxes.map((box) => box.x));
  const y = smallest(boxes.map((box) => box.y));
  return {
    x,
    y,
    width: largest(boxes.map((box) => box.x + box.width)) - x,
    height: largest(boxes.map((box) => box.y + box.height)) - y,
  };
}

/**
 * Returns the largest number, or -Infinity if there is none.
 *
 * `Math.max(...numbers)` overflows the stack at about 120,000 numbers.
 */
export function largest(numbers: Iterable<number>): number {
  let found = -Infinity;
  for (const number of numbers) if (number > found) found = number;
  return found;
}

/** Returns the smallest number, or Infinity if there is none. */
export function smallest(numbers: Iterable<number>): number {
  let found = Infinity;
  for (const number of numbers) if (number < found) found = number;
  return found;
}

/** A rectangle that is larger by a margin on every side. */
export function withMargin({ x, y, width, height }: Box, margin: number): Box {
  return {
    x: x - margin,
    y: y - margin,
    width: width + 2 * margin,
    height: height + 2 * margin,
  };
}

/**
 * The font stack of every picture. All but the last font have the letter widths of Helvetica. With
 * any other font, `textElement` narrows the letters to the width that {@link textWidth} computes.
 */
export const fontFamily = "Helvetica, Arial, 'Liberation Sans', Arimo, 'Nimbus Sans', sans-serif";

/** The font of a text. */
export interface Face {
  /** The font size, in units of the picture. */
  readonly size: number;
  readonly bold?: boolean;
  /** Whether all letters are equally wide, as in code. */
  readonly isMono?: boolean;
}

/**
 * The width of a text in units of the picture, without kerning.
 *
 * Accents don't change a letter's width. Other non-ASCII characters count as an average letter or,
 * if they are full-width, as a square.
 *
 * Source: Adobe Systems, "Font Metrics for PDF Core 14 Fonts", Helvetica.afm and
 * Helvetica-Bold.afm.
 */
export function textWidth(text: string, { size, bold = false, isMono = false }: Face): number {
  if (isMono) return [...text].reduce((sum, one) => sum + widthOfCharacter(one) * 0.6 * size, 0);
  const widths = bold ? boldWidths : regularWidths;
  let thousandths = 0;
  for (let at = 0; at < text.length; at += 1) {
    const code = text.charCodeAt(at);
    const known = widths[code - 0x20];
    if (known !== undefined) thousandths += known;
    else {
      // Most texts are ASCII, for which this is three times as fast.
      const character = String.fromCodePoint(text.codePointAt(at) as number);
      thousandths += widthOf(character, widths);
      at += character.length - 1;
    }
  }
  return (thousandths * size) / 1000;
}

/**
 * How far below the top of its line the baseline of a text is, when the line is `lineHeight` high.
 */
export function baseline(lineHeight: number, { size }: Face): number {
  // Center the capital letters, whose height is 0.718 of the font size.
  return (lineHeight + 0.718 * size) / 2;
}

/** Cuts a text to a width, with `…` in place of its end. */
export function fitted(text: string, width: number, face: Face): string {
  if (textWidth(text, face) <= width) return text;
  let head = '';
  for (const character of text) {
    if (textWidth(`${head}${character}…`, face) > width) break;
    head += character;
  }
  return `${head}…`;
}

/** A text in lines that fit a width. See {@link wrap}. */
export function wrapped(text: string, width: number, face: Face): readonly string[] {
  return wrap(text, width, (part) => textWidth(part, face));
}

type Widths = readonly number[];

function widthOf(character: string, widths: Widths): number {
  const known = widthIn(widths, character) ?? others[character];
  if (known !== undefined) return known;
  const columns = widthOfCharacter(character);
  return columns === 1 ? (widthIn(widths, character.normalize('NFD')) ?? 600) : columns * 500;
}

function widthIn(widths: Widths, character: string): number | undefined {
  return widths[(character.codePointAt(0) as number) - 0x20];
}

const others: Readonly<Record<string, number>> = {
  '\u00a0': 278,
  '·': 278,
  '×': 584,
  '–': 556,
  '—': 1000,
  '’': 222,
  '…': 1000,
  // Helvetica lacks these characters, so their widths come from other fonts.
  '→': 1000,
  '⇒': 1000,
  '✕': 838,
};

/**
 * The widths of the ASCII characters from the space to the tilde, in thousandths of the font size.
 */
const regularWidths: Widths = [
  278, 278, 355, 556, 556, 889, 667, 191, 333, 333, 389, 584, 278, 333, 278, 278, 556, 556, 556,
  556, 556, 556, 556, 556, 556, 556, 278, 278, 584, 584, 584, 556, 1015, 667, 667, 722, 722, 667,
  611, 778, 722, 278, 500, 667, 556, 833, 722, 778, 667, 778, 722, 667, 611, 722, 667, 944, 667,
  667, 611, 278, 278, 278, 469, 556, 333, 556, 556, 500, 556, 556, 278, 556, 556, 222, 222, 500,
  222, 833, 556, 556, 556, 556, 333, 500, 278, 556, 500, 722, 500, 500, 500, 334, 260, 334, 584,
];

const boldWidths: Widths = [
  278, 333, 474, 556, 556, 889, 722, 238, 333, 333, 389, 584, 278, 333, 278, 278, 556, 556, 556,
  556, 556, 556, 556, 556, 556, 556, 333, 333, 584, 584, 584, 611, 975, 722, 722, 722, 722, 667,
  611, 778, 722, 278, 556, 722, 611, 833, 722, 778, 667, 778, 722, 667, 611, 722, 667, 944, 667,
  667, 611, 333, 278, 333, 584, 556, 333, 556, 611, 556, 611, 556, 333, 611, 611, 278, 278, 556,
  278, 889, 611, 611, 611, 611, 389, 556, 333, 611, 556, 778, 556, 556, 500, 389, 280, 389, 584,
];

/** The distance between two points. */
export function apart(from: Point, to: Point): number {
  return Math.hypot(to.x - from.x, to.y - from.y);
}

/** The point at a fraction of the way from one point to another. */
export function between(from: Point, to: Point, part: number): Point {
  return { x: from.x + (to.x - from.x) * part, y: from.y + (to.y - from.y) * part };
}

/**
 * The point reached by going the distance `ahead` from `from` toward `to`, and then the distance
 * `aside` to the right.
 */
export function toward(from: Point, to: Point, ahead: number, aside = 0): Point {
  const far = apart(from, to);
  const [x, y] = far === 0 ? [1, 0] : [(to.x - from.x) / far, (to.y - from.y) / far];
  return { x: from.x + x * ahead - y * aside, y: from.y + y * ahead + x * aside };
}
