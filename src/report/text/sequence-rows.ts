/** Draws names, states, arrows and texts on the lanes of a sequence chart. */
import type { ProcessRecord, StateRecord } from '../../engine/system/state-record.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import type { TakenStep } from '../../traces/simulation/step.ts';
import type { StepTextOptions } from '../step-text.ts';
import { fittedStateText, type FittedMessage, type PropertyFocus } from './fitted-text.ts';
import {
  Row,
  shortened,
  truncated,
  widthOf,
  wrap,
  type Glyphs,
  type Tint,
} from '../text-layout.ts';
import type { Reasons } from '../reasons.ts';
import { shortfall, type SequenceLayout } from './sequence-layout.ts';

/** The data needed to draw a row of a sequence chart. */
export interface SequenceCanvas
  extends
    SequenceLayout,
    Pick<StepTextOptions, 'isBrief' | 'showsFields' | 'stepRowsMax' | 'isPictured'> {
  readonly glyphs: Glyphs;
  readonly focus?: PropertyFocus | undefined;
  readonly reasons?: Reasons;
  readonly cycle?: Trace['cycle'];
}

/** A text on a lane or an arrow. */
export interface SequenceText {
  readonly text: string;
  readonly tint: Tint | undefined;
  /** The columns that it may take, even where lanes are closer together. */
  readonly widthMin?: number;
  /** Shortens the text to a width. By default, its end is cut off. */
  readonly fitted?: (width: number) => FittedMessage;
}

/** An arrow between two columns. If `reaches` is false, it ends before the second. */
export interface Arrow {
  readonly from: number;
  readonly to: number;
  readonly reaches: boolean;
  readonly line: string;
  readonly end: string;
}

/** In a brief chart, the rows that the text of a message may have above its arrow. */
const briefRowsMax = 2;

/** The names of the processes above their lanes. */
export function nameRow({ lanes }: SequenceCanvas): Row {
  const row = new Row();
  for (const { name, at } of lanes) row.put(centered(at, name), name, 'strong');
  return row;
}

/** The final states of all processes, after the last step. */
export function lastStatesRow(chart: SequenceCanvas, { state, path }: TakenStep): Row {
  return statesRow(
    chart,
    state,
    'strong',
    path.map((step) => step.state),
  );
}

/** The states of all processes in brackets. Charts without states are omitted. */
export function statesRow(
  { lanes, gap, glyphs, focus, reasons, isPictured }: SequenceCanvas,
  { processes }: StateRecord,
  tint: Tint,
  earlier: readonly StateRecord[] = [],
): Row {
  const row = new Row();
  for (const { id, at, hidesState } of lanes) {
    if (hidesState === true) continue;
    const process = processes.find((candidate) => candidate.id === id) as ProcessRecord;
    const before = earlier.map((record) => record.processes[processes.indexOf(process)]?.state);
    const isRead = (region: string) => focus?.hasRegion(id, region) === true;
    const depth = Math.max(0, earlier.length - 1);
    const look = isPictured && process.alive ? reasons?.lookStateOf(id, depth) : undefined;
    const words = fittedStateText(
      look ?? process.state,
      { earlier: before, isRead },
      gap - 3,
      glyphs.cut,
    );
    if (words === '') continue;
    const text = `[${words}]`;
    row.put(centered(at, text), text, process.alive ? tint : 'bad');
  }
  return row;
}

/** Draws an arrow with its text on it or, if it is too short, above or beside it. */
export function arrowRows(
  chart: SequenceCanvas,
  state: StateRecord,
  arrow: Arrow,
  { fitted, ...whole }: SequenceText,
): readonly Row[] {
  const { glyphs, lanes } = chart;
  const { text, tint } = whole;
  const way = Math.sign(arrow.to - arrow.from);
  const end = arrow.to - way * (arrow.reaches ? 1 : shortfall);
  const row = laneRow(chart, state);
  const left = Math.min(arrow.from, end);
  const right = Math.max(arrow.from, end);
  row.put(left, arrow.line.repeat(right - left + 1), tint);
  for (const { at } of lanes) if (at > left && at < right) row.put(at, glyphs.crossing, tint);
  row.put(arrow.from, way > 0 ? glyphs.leavesRight : glyphs.leavesLeft, 'dim');
  row.put(end, arrow.end, tint);
  const middle = Math.round((left + right) / 2);
  const room = right - left - 5;
  const fit = (width: number) =>
    fitted?.(width) ?? { text: shortened(text, width, glyphs.cut), isTelling: true };
  const short = fit(room);
  const above =
    widthOf(text) <= room
      ? []
      : rowsAbove(chart, state, middle, { ...whole, isTelling: short.isTelling });
  if (above.length > 0) return [...above, row];
  const before = left - chart.numberWidth - 3;
  const after = chart.columns - right - 4;
  const name = text.split(fitted ? '(' : /[ (]/)[0]!;
  if (short.text.startsWith(name) || Math.max(before, after) <= room) {
    row.put(centered(middle, ` ${short.text} `), ` ${short.text} `, tint);
  } else {
    const label = ` ${fit(Math.max(before, after)).text} `;
    row.put(after >= before ? right + 2 : left - 1 - widthOf(label), label, tint);
  }
  return [row];
}

/**
 * The text of a message above its arrow. No rows if the text doesn't fit there and its short form
 * on the arrow says enough.
 */
function rowsAbove(
  chart: SequenceCanvas,
  state: StateRecord,
  middle: number,
  { isTelling, ...text }: SequenceText & Pick<FittedMessage, 'isTelling'>,
): readonly Row[] {
  const { isBrief = false, showsFields = false, stepRowsMax, columns } = chart;
  if (showsFields) return textRows(chart, state, middle, { ...text, widthMin: columns });
  if (stepRowsMax !== undefined)
    return joinedRows(chart, state, middle, stepRowsMax > 2 ? [text] : []);
  const rows = textRows(chart, state, middle, text);
  if (!isBrief || rows.length <= briefRowsMax) return rows;
  const wide = textRows(chart, state, middle, { ...text, widthMin: columns });
  return isTelling || wide.length > briefRowsMax ? [] : wide;
}

/** Draws a step of all processes as a text on a line across the lanes. */
export function everywhereRows(
  chart: SequenceCanvas,
  state: StateRecord,
  { text, tint }: SequenceText,
): readonly Row[] {
  const { lanes, glyphs } = chart;
  const left = lanes[0]?.at ?? 0;
  const right = lanes.at(-1)?.at ?? 0;
  const middle = Math.round((left + right) / 2);
  const row = laneRow(chart, state);
  row.put(left, glyphs.everywhere.repeat(right - left + 1), tint);
  if (widthOf(text) + 5 > right - left) {
    const widthMin = chart.isPictured ? chart.columns : 0;
    return [row, ...textRows(chart, state, middle, { text, tint, widthMin })];
  }
  row.put(centered(middle, ` ${text} `), ` ${text} `, tint);
  return [row];
}

/**
 * Draws a step of one process as a symbol on its lane with a text beside it, to the right if it
 * fits.
 */
export function eventRows(
  chart: SequenceCanvas,
  state: StateRecord,
  sign: string,
  { at, text, tint }: SequenceText & { readonly at: number },
): readonly Row[] {
  const { gap, columns, lanes, numberWidth } = chart;
  const longest = Math.max(...text.split(' ').map(widthOf));
  // The text may cover other lanes, but must stay within the chart.
  const space = { right: columns - at - 2, left: at - 1 - numberWidth };
  const isLast = lanes.at(-1)?.at === at;
  const roomRight = isLast ? space.right : gap - 3;
  const roomLeft = lanes[0]?.at === at ? space.left : gap - 3;
  const toRight = longest <= roomRight || roomRight >= roomLeft;
  const room = Math.max(toRight ? roomRight : roomLeft, longest);
  const wrapped = wrap(text, Math.min(room, toRight ? space.right : space.left));
  const isOneRow = chart.isPictured && widthOf(text) <= Math.max(space.left, space.right);
  if (wrapped.length > 1 && (chart.stepRowsMax !== undefined || isOneRow)) {
    const isRight = widthOf(text) <= space.right || space.right >= space.left;
    const line = truncated(text, isRight ? space.right : space.left, chart.glyphs.cut);
    return [eventRow(isRight, line, 0)];
  }
  return wrapped.map((line, index) => eventRow(toRight, line, index));

  function eventRow(isRight: boolean, line: string, index: number): Row {
    const row = laneRow(chart, state);
    if (index === 0) row.put(at, sign, tint);
    row.put(isRight ? at + 2 : at - 1 - widthOf(line), line, tint);
    return row;
  }
}

/** Centers a text on a column, in as many rows as it needs. */
export function textRows(
  chart: SequenceCanvas,
  state: StateRecord,
  middle: number,
  { text, tint, widthMin = 0 }: SequenceText,
): readonly Row[] {
  const { gap, numberWidth, columns } = chart;
  // Text is wrapped to stay between the lanes. A single long word may cover them.
  const longest = Math.max(...text.split(' ').map(widthOf));
  const width = Math.min(Math.max(gap - 2, longest, widthMin), columns - numberWidth);
  return wrap(text, width).map((line) => {
    const row = laneRow(chart, state);
    const at = Math.min(centered(middle, line), columns - widthOf(line));
    row.put(Math.max(numberWidth, at), line, tint);
    return row;
  });
}

/** Centers texts on a column in one row, or none without texts. They may cover other lanes. */
export function joinedRows(
  chart: SequenceCanvas,
  state: StateRecord,
  middle: number,
  texts: readonly SequenceText[],
): readonly Row[] {
  if (texts.length === 0) return [];
  const { columns, numberWidth, glyphs } = chart;
  const all = texts.map(({ text }) => text).join('; ');
  const text = ` ${truncated(all, columns - numberWidth - 2, glyphs.cut)} `;
  const at = Math.min(centered(middle, text), columns - widthOf(text));
  const row = laneRow(chart, state);
  row.put(Math.max(numberWidth, at), text, texts[0]?.tint);
  return [row];
}

function laneRow({ lanes, glyphs }: SequenceCanvas, { processes }: StateRecord): Row {
  const row = new Row();
  for (const { id, at } of lanes) {
    const process = processes.find((candidate) => candidate.id === id);
    const isUp = process?.alive === true && process.paused !== true;
    row.put(at, isUp ? glyphs.lane : glyphs.downLane, 'dim');
  }
  return row;
}

function centered(middle: number, text: string): number {
  return middle - Math.floor(widthOf(text) / 2);
}
