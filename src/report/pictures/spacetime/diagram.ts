import { fitted, textWidth, wrapped, type Box, type Face, type Point } from '../geometry.ts';
import type { Mark } from '../../step-words.ts';
import { onOneLine } from '../../text-layout.ts';

/** A text in one or more lines, with its box. */
export interface Label extends Box, Required<Omit<Face, 'isMono'>> {
  readonly lines: readonly string[];
  /** The alignment of the lines in the box. */
  readonly align: 'left' | 'middle' | 'right';
}

/** A change, in a small box on the lane of its process. */
export interface Chip extends Box {
  readonly kind:
    'state' | 'read' | 'observation' | 'memory' | 'look' | 'context' | 'monitor' | 'timer';
  readonly text: string;
  /** The full text. `text` may be shortened. */
  readonly full: string;
  /** Present if the chip is an entry of a log. The note stands above the text. */
  readonly entry?: { readonly note: string; readonly hue: number; readonly isSettled: boolean };
}

/** A note below a step's sentence: what the step should have done, or the damage that it does. */
export interface Remark {
  readonly kind: 'mistake' | 'harm';
  readonly label: Label;
}

/** A part of a lane in which its process is up, down or paused. */
export interface Stretch {
  readonly is: 'up' | 'down' | 'paused';
  readonly top: number;
  readonly bottom: number;
}

/** A line beside a lane while a timer of its process runs. */
export interface TimerLine {
  readonly process: string;
  readonly timer: string;
  readonly x: number;
  readonly top: number;
  readonly bottom: number;
  /** Whether the timer is set at the start of the line, or was already running. */
  readonly begins: 'set' | 'before';
  /** Why the line ends. `goesOn`: the timer is still running. */
  readonly ends: 'fires' | 'stopped' | 'crash' | 'goesOn';
  readonly says: string;
}

/** The vertical line that stands for one process. */
export interface Lane {
  readonly process: string;
  readonly x: number;
  readonly name: Label;
  /** The state of the process at the start of the lane. */
  readonly state: Chip;
  /** The timers that run at the start of the lane. */
  readonly timers: Chip | undefined;
  /** The state of the process at the end of the lane. */
  readonly final: Chip | undefined;
  /** In an illustration, the data and the log of the process at the end of the trace. */
  readonly data?: readonly Chip[] | undefined;
  readonly stretches: readonly Stretch[];
}

/** A step with its position: on a lane, on an arrow, or across all lanes. */
export interface Happening extends Point {
  /** The number of the step, from 1. */
  readonly step: number;
  /** The index of the lane. Undefined for steps on an arrow or across all lanes. */
  readonly lane: number | undefined;
  readonly mark: Mark;
  readonly label: Label;
  readonly chips: readonly Chip[];
  /**
   * The notes below the step's sentence, on a mutation's mistake or on the damage done. Only
   * illustrations have them.
   */
  readonly remarks?: readonly Remark[];
  /** A description of the step in one line, for a tooltip. */
  readonly says: string;
}

/** The arrow of a message or of a duplicate. */
export interface MessageArrow {
  /** The points of the arrow, from top to bottom. */
  readonly way: readonly Point[];
  readonly sentIn: number;
  /** The step in which it ends. Undefined if the message is still in flight at the end. */
  readonly endsIn: number | undefined;
  readonly end: 'received' | 'lost' | 'inFlight';
  /** The index of the sender's lane. */
  readonly sender: number;
  /** Whether it is a duplicate, which starts on another arrow. */
  readonly isCopy: boolean;
  /** The message, if no step at the end of the arrow names it. */
  readonly label: Label | undefined;
  readonly says: string;
}

/** The row of one step. */
export interface StepRow {
  /** The number of the step. Undefined after the last step. */
  readonly step: number | undefined;
  /** The last step, if several are drawn as one event. */
  readonly until?: number | undefined;
  readonly top: number;
  /** The vertical position of the step. */
  readonly y: number;
  readonly bottom: number;
  readonly isInCycle: boolean;
  /** Whether this step violates or witnesses the property. */
  readonly isShown: boolean;
  /** Present if the correct protocol would first have acted differently in this step. */
  readonly isMistake?: true;
}

/** A partition: a strip between two neighboring lanes, or around one that can reach both sides. */
export interface Cut extends Box {
  /** A text that names the separated processes. */
  readonly says: string;
}

/** A part of a trace with a cycle: the steps before the cycle, or the cycle itself. */
export interface Band extends Box {
  readonly kind: 'stem' | 'cycle';
  readonly label: Label;
  /** For a cycle, the line from its end back to its start, beside the step numbers. */
  readonly back: readonly Point[];
}

/** A line of the heading: the protocol, the model, the property or a note. */
export interface Heading {
  readonly kind: 'title' | 'model' | 'violated' | 'witnessed' | 'note';
  /** Present in the note on the mistake of a mutation. */
  readonly isMistake?: true;
  readonly label: Label;
}

/** The complete layout of a space-time diagram. */
export interface Spacetime {
  readonly width: number;
  readonly height: number;
  readonly heading: readonly Heading[];
  readonly lanes: readonly Lane[];
  /** The distance between lanes. */
  readonly gap: number;
  /** The vertical extent of the lanes. */
  readonly body: { readonly top: number; readonly bottom: number };
  /**
   * Whether this is one page of several. Arrows and lines that extend beyond `body` are then cut
   * off.
   */
  readonly isPage?: true;
  /** Whether the trace shows that something can happen, and no violation. */
  readonly isWitness?: true;
  /** Whether the labels of the steps are sentences in a column beside the lanes. */
  readonly isIllustration?: true;
  readonly rows: readonly StepRow[];
  readonly happenings: readonly Happening[];
  readonly arrows: readonly MessageArrow[];
  readonly timers: readonly TimerLine[];
  readonly cuts: readonly Cut[];
  /** The bands around the stem and the cycle. Empty for a trace without a cycle. */
  readonly bands: readonly Band[];
  /** The explanations of the symbols used. */
  readonly legend: readonly { readonly mark: Mark; readonly at: Point; readonly label: Label }[];
  /** The right edge of the step numbers. */
  readonly numbersRight: number;
}

/** The default font size of labels. */
export const fontSize = 12;

/** The maximum size of a label. */
export interface LabelLimits extends Partial<Omit<Face, 'isMono'>> {
  readonly widthMax: number;
  /** The maximum number of lines. Longer text is cut. */
  readonly linesMax: number;
}

/** The position of a label. */
export interface LabelPosition extends Point {
  readonly align: Label['align'];
  /** Whether `y` is the top, the bottom or the middle of the label. */
  readonly at: 'top' | 'bottom' | 'middle';
}

/** A text that is divided into lines, without a position. */
export type MeasuredLabel = Omit<Label, 'x' | 'y' | 'align'>;

/** Makes a label from a text. */
export function placeLabel(text: string, placing: LabelPosition & LabelLimits): Label {
  return positionLabel(measureLabel(text, placing), placing);
}

/** Divides a text into lines that fit. */
export function measureLabel(
  text: string,
  { widthMax, linesMax, size = fontSize, bold = false }: LabelLimits,
): MeasuredLabel {
  // JSON has no spaces at which lines could break.
  const spaced = onOneLine(text).replace(/,(?=["[{])|(?<!\d),(?=\d)/g, ', ');
  const lines = linesWithin(spaced, { widthMax, linesMax, size, bold });
  const width = Math.ceil(Math.max(...lines.map((line) => textWidth(line, { size, bold }))));
  return { width, height: lines.length * lineHeight(size), lines, size, bold };
}

/** Positions a measured text. */
export function positionLabel(text: MeasuredLabel, { x, y, align, at }: LabelPosition): Label {
  const { width, height } = text;
  const left = x - { left: 0, middle: width / 2, right: width }[align];
  const top = y - { top: 0, middle: height / 2, bottom: height }[at];
  return { ...text, x: left, y: top, align };
}

/** The height of a line. */
export function lineHeight(size: number): number {
  return Math.round(size * 1.17);
}

function linesWithin(
  text: string,
  { widthMax, linesMax, ...face }: Required<LabelLimits>,
): readonly string[] {
  const lines = wrapped(text, widthMax, face);
  if (lines.length <= linesMax) return lines;
  const rest = lines.slice(linesMax - 1).join(' ');
  return [...lines.slice(0, linesMax - 1), fitted(rest, widthMax, face)];
}

/** Moves a shape with everything in it. */
export function movedBy<Shape>(shape: Shape, by: Point): Shape {
  if (typeof shape !== 'object' || shape === null) return shape;
  if (Array.isArray(shape)) return shape.map((one: unknown) => movedBy(one, by)) as Shape;
  const distances: Readonly<Record<string, number>> = { ...by, top: by.y, bottom: by.y };
  const moved = Object.entries(shape).map(([key, value]: [string, unknown]) => {
    return [key, typeof value === 'number' ? value + (distances[key] ?? 0) : movedBy(value, by)];
  });
  return Object.fromEntries(moved) as Shape;
}
