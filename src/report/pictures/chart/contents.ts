import type { OutlineArrow } from '../../../engine/statechart/chart-outline.ts';
import { around, baseline, textWidth, type Box, type Point } from '../geometry.ts';
import { onOneLine } from '../../text-layout.ts';
import {
  arrowLines,
  descriptionLines,
  faces,
  happeningLines,
  isContainer,
  joinedLines,
  lineWidth,
  nameLines,
  textWidthMax,
  type DrawnState,
  type Line,
  type Notes,
} from './labels.ts';

/** A line of text with its position, in units of the picture. */
export interface PlacedLine extends Line {
  /** The horizontal position at which the line starts. */
  readonly x: number;
  /** The vertical position of the baseline. */
  readonly y: number;
  /** The width of the line. */
  readonly width: number;
}

/** A tag of a state, with its position. */
export interface PlacedTag {
  /** The name of the tag. */
  readonly text: string;
  /** The frame around the name. */
  readonly box: Box;
}

/** The height of a line of text, or of a row of tags. */
const lineHeight = 17;

const tagPadding = 6;
const tagGap = 5;

/** Positions lines of text below each other, starting at `top`. */
function placedLines(lines: readonly Line[], x: number, top: number): readonly PlacedLine[] {
  return lines.map((line, index) => ({
    ...line,
    x,
    y: top + index * lineHeight + baseline(lineHeight, faces[line.runs[0]?.face ?? 'plain']),
    width: lineWidth(line),
  }));
}

/** Tags in rows of at most a width; a tag that is wider has a row of its own. */
function placedTags(
  tags: readonly string[],
  { x, y, width: widthMax }: Omit<Box, 'height'>,
): readonly PlacedTag[] {
  const placed: PlacedTag[] = [];
  let left = x;
  let top = y;
  for (const text of tags.map(onOneLine)) {
    const width = textWidth(text, faces.tag) + 2 * tagPadding;
    if (left > x && left + width > x + widthMax) {
      left = x;
      top += lineHeight + 3;
    }
    placed.push({ text, box: { x: left, y: top, width, height: lineHeight } });
    left += width + tagGap;
  }
  return placed;
}

/** Where the text of a tag begins. */
export function tagText({ box }: PlacedTag): { readonly x: number; readonly y: number } {
  return { x: box.x + tagPadding, y: box.y + baseline(lineHeight, faces.tag) };
}

/**
 * The text and tags in a box, positioned relative to its upper left corner, and their total size.
 */
export interface Content {
  /** The width that the content needs. */
  readonly width: number;
  /** The height that the content needs. */
  readonly height: number;
  /** The lines of text, from top to bottom. */
  readonly lines: readonly PlacedLine[];
  /** The tags of a state. */
  readonly tags: readonly PlacedTag[];
  /** The vertical positions of the horizontal lines that divide the box. */
  readonly rules: readonly number[];
}

const padding = { x: 14, y: 8 };

/** A state with a name and one more line is as high as one with only a name. */
const stateHeightMin = 50;

/** The distance between the two outlines of a final state. */
export const rimWidth = 5;
const gap = 5;

/** The indent of the continuation lines of a transition that is written inside a state. */
const indent = 14;

/**
 * The text and tags to draw in a state, or above its children.
 *
 * @param all - The arrows of the chart.
 */
export function stateContent(
  state: DrawnState,
  all: readonly OutlineArrow[],
  notes: Notes,
): Content {
  const heading = below(isContainer(state) ? padding.y + 5 : padding.y, nameLines(state));
  const tags = placedTags(state.tags, { ...padding, y: heading.bottom + 2, width: textWidthMax });
  const tagsBottom = Math.max(heading.bottom, ...tags.map(({ box }) => box.y + box.height + 2));
  const note = notes.get(state.path);
  const notedLines: readonly Line[] =
    note === undefined ? [] : [{ runs: [{ text: note, face: 'note' }] }];
  const said = below(tagsBottom, [...descriptionLines(state), ...notedLines]);
  const happenings = happeningLines(state, all, notes);
  // One or two lines go directly below the state's name. More lines, or a transition, form a
  // separate list.
  const isList = happenings.length > 2 || happenings.some(({ arrow }) => arrow !== undefined);
  const rule = said.bottom + gap;
  const last = below(isList ? rule + gap : said.bottom, happenings);
  const listed = last.lines.map((line, index) => {
    const goesOn = line.arrow !== undefined && line.arrow === last.lines[index - 1]?.arrow;
    return goesOn ? { ...line, x: line.x + indent } : line;
  });
  const lines = [...heading.lines, ...said.lines, ...listed];
  const isCentered = !isContainer(state) && !isList;
  // The round ends of a final state need room.
  const rim = state.kind === 'final' ? rimWidth : 0;
  const width = Math.max(widthAround(lines, tags), 68) + 4 * rim;
  const used = last.bottom + (isCentered ? padding.y : padding.y + 4);
  const height =
    2 * Math.ceil(Math.max(used, isCentered && !state.lists ? stateHeightMin : 0) / 2 + rim);
  const tagsShift = isCentered ? (width - widthAround([], tags)) / 2 : 2 * rim;
  const content = {
    width,
    height,
    lines: lines.map((line) => {
      return { ...line, x: isCentered ? (width - line.width) / 2 : line.x + 2 * rim };
    }),
    tags: tags.map(({ text, box }) => ({ text, box: { ...box, x: box.x + tagsShift } })),
    rules: isList ? [rule] : [],
  };
  return contentAt(content, { x: 0, y: (height - used) / 2 });
}

/** The content of a square box without text. */
export function emptyContent(size: number): Content {
  return { width: size, height: size, lines: [], tags: [], rules: [] };
}

/**
 * The text of an arrow's label.
 *
 * @param isListed - Whether the label is one of many beside a line. It then uses fewer lines of
 *   text.
 */
export function arrowContent(
  arrow: OutlineArrow,
  all: readonly OutlineArrow[],
  notes: Notes,
  isListed: boolean,
): Content {
  const narrow = arrowLines(arrow, all, notes, true);
  const { lines, bottom } = below(3, isListed ? joinedLines(narrow, textWidthMax + 40) : narrow, 4);
  return { width: widthAround(lines, [], 4), height: bottom + 4, lines, tags: [], rules: [] };
}

/**
 * Positions the text of a label.
 *
 * @param align - From 0 for flush left to 1 for flush right.
 * @param gap - The room below its first line.
 */
export function labelAt(label: Content, corner: Point, align: number, gap: number): Content {
  const lines = label.lines.map((line, index) => ({
    ...line,
    x: line.x + align * (label.width - 2 * line.x - line.width),
    y: line.y + (index === 0 ? 0 : gap),
  }));
  return contentAt({ ...label, lines, height: label.height + gap }, corner);
}

/** Moves the content of a box so that the box's upper left corner is at a point. */
export function contentAt({ lines, tags, rules, ...size }: Content, { x, y }: Point): Content {
  return {
    ...size,
    lines: lines.map((line) => ({ ...line, x: line.x + x, y: line.y + y })),
    tags: tags.map(({ text, box }) => ({ text, box: { ...box, x: box.x + x, y: box.y + y } })),
    rules: rules.map((rule) => rule + y),
  };
}

function below(top: number, lines: readonly Line[], x = padding.x) {
  return { lines: placedLines(lines, x, top), bottom: top + lines.length * lineHeight };
}

function widthAround(
  lines: readonly PlacedLine[],
  tags: readonly PlacedTag[],
  margin = padding.x,
): number {
  const boxes = [
    ...lines.map(({ x, width }) => ({ x, y: 0, width, height: 0 })),
    ...tags.map(({ box }) => box),
  ];
  const { x, width } = around(boxes);
  return Math.ceil(x + width + margin);
}
