import { toldRun } from '../../../traces/simulation/told-run.ts';
import type { Partition } from '../../../protocol/faults.ts';
import { partitionText, stretchMs } from '../../../engine/system/action.ts';
import type { ProcessRecord } from '../../../engine/system/state-record.ts';
import type { Trace } from '../../../engine/verdict/trace.ts';
import { showsWitness } from '../../../protocol/property-scopes.ts';
import { textWidth, type Box, type Point } from '../geometry.ts';
import { changedFaultTexts, chosenParametersText } from '../../text/model-text.ts';
import { cycleText, fairnessTexts } from '../../step-text.ts';
import { counted } from '../../text-layout.ts';
import { outcomeText } from '../../text/trace-text.ts';
import { partitionStrips, type Grid, type DiagramPlan } from './arrows.ts';
import {
  fontSize,
  lineHeight,
  placeLabel,
  type Band,
  type Cut,
  type Heading,
  type StepRow,
  type Spacetime,
  type TimerLine,
} from './diagram.ts';
import type { Mark } from '../../step-words.ts';
import { chipSizes, chipsHeight } from './lanes.ts';
import { withDeclaredTick } from '../../../engine/system/time/tick-length.ts';
import { correctionText, mistakeTitle } from '../../mistake-text.ts';

/** The margin around a picture. */
export const pictureMargin = 16;
/** The distance from the top of the process names to the top of the lanes. */
const headHeight = 46;

/**
 * Returns the vertical extent of the lane heads, below a heading.
 *
 * @param processes - The processes at the start of the lanes. Running timers need a chip, except in
 *   an illustration.
 */
export function headExtent(
  heading: readonly Heading[],
  processes: readonly ProcessRecord[],
  isIllustration = false,
): { readonly top: number; readonly bottom: number } {
  const top = headingBottom(heading) + 12;
  const hasTimers = !isIllustration && processes.some(({ timers }) => timers.length > 0);
  return { top, bottom: top + headHeight + (hasTimers ? chipSizes.pitch : 0) };
}

/** Places the legend below the lanes, and returns the total height. */
export function diagramFoot(
  { happenings, timers, lanes }: Pick<Spacetime, 'happenings' | 'timers' | 'lanes'>,
  { bottom, width }: { readonly bottom: number; readonly width: number },
): Pick<Spacetime, 'legend' | 'height'> {
  const marks = new Set(happenings.map(({ mark }) => mark));
  if (timers.length > 0) marks.add('timerSet');
  const isStopped = ({ ends, bottom: end }: TimerLine) => ends === 'stopped' && end <= bottom;
  if (timers.some(isStopped)) marks.add('timerStopped');
  const dataBottom = chipsHeight(lanes.flatMap(({ data = [] }) => data));
  const y = Math.max(bottom + chipSizes.height, dataBottom) + pictureMargin;
  // Steps that are drawn across all lanes have their own labels, so the legend leaves out their
  // symbols.
  const used = (Object.keys(meanings) as Mark[]).filter(
    (mark) => marks.has(mark) && mark !== 'everywhere',
  );
  const legend = placeLegend(
    used.map((mark) => ({ mark, says: meanings[mark] })),
    {
      y: y + lineHeight(fontSize) / 2,
      width,
      signCenter: 6,
      signWidth: 18,
      gap: 18,
      rowHeight: 18,
    },
  );
  const last = legend.at(-1)?.label;
  return { legend, height: last === undefined ? y : last.y + last.height + pictureMargin };
}

/** Lays out the heading: the protocol, the model, the property and notes. */
export function diagramHeading(plan: DiagramPlan, width: number): readonly Heading[] {
  const { trace, property } = plan;
  const { model, steps, cycle } = trace;
  const isWitness = showsWitness(property?.kind);
  // If the trace has stretches of time, its tick is an internal choice, so the heading shows the
  // declared tick.
  const hasStretch = trace.steps.some(({ action }) => stretchMs(action) !== undefined);
  const described = hasStretch ? withDeclaredTick(model) : model;
  return placeHeading(
    [
      { kind: 'title', text: traceTitle(trace) },
      { kind: 'model', text: chosenParametersText(model) },
      { kind: 'model', text: changedFaultTexts(described).join(' ').replace(/\.$/, '') },
      { kind: 'note', isMistake: true, text: mistakeHeading(plan) },
      ...(property === undefined
        ? []
        : [
            {
              kind: isWitness ? ('witnessed' as const) : ('violated' as const),
              text: outcomeText(
                property,
                toldRun(trace, property.name)?.violatedAt ?? steps.length,
                cycle,
              ),
            },
          ]),
      ...(cycle === undefined || property !== undefined
        ? []
        : [{ kind: 'note' as const, text: cycleText(cycle, steps.length) }]),
      ...(cycle === undefined ? [] : fairnessTexts(cycle)).map((text) => ({
        kind: 'note' as const,
        text,
      })),
      ...(plan.notes ?? []).map((text) => ({ kind: 'note' as const, text })),
      { kind: 'note', text: messagesNote(plan) },
    ],
    width,
  );
}

/**
 * The line of the heading about a mutation's mistake. An illustration leaves out the correction,
 * which is beside the step.
 */
function mistakeHeading({ mistake, trace: { model }, isIllustration }: DiagramPlan): string {
  const bug = model.protocol.mutations[model.mutation ?? '']?.says;
  if (mistake === undefined) return bug === undefined ? '' : `the bug: ${bug}`;
  const text = `the bug: ${bug}. First ${mistakeTitle(mistake)}`;
  if (isIllustration && mistake.step > 0) return text;
  return `${text}: ${correctionText(mistake, model, { isPictured: isIllustration })}`;
}

function messagesNote({
  old: { length: count },
  atEnd,
  lifetimes,
  isIllustration,
}: DiagramPlan): string {
  if (isIllustration && lifetimes.length > 0) {
    const dashed =
      count + atEnd.length > 0 ? " A dashed line is a message that hasn't arrived." : '';
    return `Each message is described in the step where it arrives.${dashed}`;
  }
  if (count === 0) return '';
  const what = `${counted(count, 'message was', 'messages were')} sent but not received`;
  return `${what}: ${count === 1 ? 'a short dashed line stands for it' : 'short dashed lines stand for them'}.`;
}

/** A line of a heading without a position. */
export interface HeadingText extends Omit<Heading, 'label'> {
  /** The text of the line. A line with an empty text is omitted. */
  readonly text: string;
}

/** The fonts of the heading. */
const headingFaces = {
  title: { size: 15, bold: true },
  model: { size: 12 },
  violated: { size: 13 },
  witnessed: { size: 13 },
  note: { size: 12 },
};

/** Places the lines of a heading below each other, with space for symbols. */
export function placeHeading(texts: readonly HeadingText[], width: number): readonly Heading[] {
  const lines: Heading[] = [];
  for (const { text, ...line } of texts) {
    // The mistake stands out as much as the violation.
    const kind = line.isMistake ? 'violated' : line.kind;
    if (text === '') continue;
    const last = lines.at(-1)?.label;
    const y = last === undefined ? pictureMargin : last.y + last.height + 5;
    const x = pictureMargin + (kind === 'violated' || kind === 'witnessed' ? 16 : 0);
    const room = { widthMax: width - x - pictureMargin, linesMax: 6, ...headingFaces[kind] };
    // A parameter and its value stay on one line.
    const whole = kind === 'model' ? text.replaceAll(' = ', '\u00a0=\u00a0') : text;
    lines.push({ ...line, label: placeLabel(whole, { x, y, align: 'left', at: 'top', ...room }) });
  }
  return lines;
}

/** The lower edge of a heading. */
export function headingBottom(heading: readonly Heading[]): number {
  const last = heading.at(-1)?.label;
  return last === undefined ? 0 : last.y + last.height;
}

/** The title of a picture of a trace or of a state graph. */
export function traceTitle({ model }: Pick<Trace, 'model'>): string {
  return `${model.protocol.title}${model.mutation === undefined ? '' : `, broken by ${model.mutation}`}`;
}

/** The meaning of each symbol, in the order of the legend. */
const meanings: Readonly<Record<Mark, string>> = {
  received: 'receives a message',
  local: 'acts on its own',
  timer: 'timer fires',
  timerSet: 'timer runs',
  timerStopped: 'timer stopped',
  lost: 'message lost',
  forked: 'message duplicated',
  overtakes: 'message overtakes',
  crash: 'crash',
  restart: 'restart',
  pause: 'pause',
  resume: 'resume',
  everywhere: 'happens to all',
};

/** The measures of a legend, in pixels. */
interface LegendSizes {
  /** The middle of the first row. */
  readonly y: number;
  /** The width of the picture. */
  readonly width: number;
  /** From the left edge of an entry to the center of its symbol, and to its text. */
  readonly signCenter: number;
  readonly signWidth: number;
  /** The space between two entries of a row. */
  readonly gap: number;
  readonly rowHeight: number;
}

/** Places symbols with their meanings in rows. */
export function placeLegend<Entry extends { readonly says: string }>(
  entries: readonly Entry[],
  { y, width, signCenter, signWidth, gap, rowHeight }: LegendSizes,
) {
  const room = {
    align: 'left',
    at: 'middle',
    widthMax: width - 2 * pictureMargin - signWidth,
    linesMax: 1,
  } as const;
  let left = pictureMargin;
  let middle = y;
  return entries.map(({ says, ...entry }) => {
    const needed = signWidth + textWidth(says, { size: fontSize });
    if (left > pictureMargin && left + needed > width - pictureMargin) {
      [left, middle] = [pictureMargin, middle + rowHeight];
    }
    const label = placeLabel(says, { x: left + signWidth, y: middle, ...room });
    const at = { x: left + signCenter, y: middle };
    left += needed + gap;
    return { ...entry, at, label };
  });
}

/** Returns the strips of all partitions, for as long as they last. */
export function partitionCuts({ plan, lanes, rows }: Grid, bottom: number): readonly Cut[] {
  const cuts: Cut[] = [];
  let open: { readonly partition: Partition; readonly from: number } | undefined;
  const close = (until: number) => {
    if (open === undefined) return;
    const { partition, from } = open;
    const says = `${partitionText(partition)} from step ${rows.findIndex(({ y }) => y === from) + 1}`;
    for (const { x, width, bridge } of partitionStrips([...lanes], partition)) {
      const reaches = bridge === undefined ? '' : `, ${bridge} reaches both sides`;
      cuts.push({ x, width, y: from, height: until - from, says: `${says}${reaches}` });
    }
    open = undefined;
  };
  for (const [index, { partition }] of plan.steps.entries()) {
    if (partition === open?.partition) continue;
    const { y } = rows[index] as StepRow;
    close(y);
    if (partition !== undefined) open = { partition, from: y };
  }
  close(bottom);
  return cuts;
}

/** Returns the bands around the steps before the cycle and around the cycle. */
export function cycleBands(
  { plan, rows, top }: Pick<Grid, 'plan' | 'rows' | 'top'>,
  frame: { readonly numbersRight: number; readonly width: number },
): readonly Band[] {
  const { cycle, steps } = plan.trace;
  if (cycle === undefined) return [];
  const stem = rows.filter(({ step = Infinity }) => step <= cycle.start);
  const repeated = rows.filter(({ isInCycle }) => isInCycle);
  const { numbersRight, width } = frame;
  const bandOf = (
    kind: Band['kind'],
    of: readonly StepRow[],
    text: string,
    back: readonly Point[],
  ): Band => {
    const box: Box = {
      x: pictureMargin / 2,
      y: of[0]?.top ?? top,
      width: width - pictureMargin,
      height: (of.at(-1)?.bottom ?? top) - (of[0]?.top ?? top),
    };
    const label = placeLabel(text, {
      x: box.x + 8,
      y: box.y + 3,
      align: 'left',
      at: 'top',
      widthMax: width - 2 * pictureMargin,
      linesMax: 1,
    });
    return { kind, ...box, label, back };
  };
  const x = pictureMargin + 4;
  const firstY = repeated[0]?.y ?? top;
  const lastY = repeated.at(-1)?.y ?? top;
  // A cycle without steps has a single row, so the line leads from below it to above it.
  const [from, to] = firstY === lastY ? [lastY + 5, firstY - 5] : [lastY, firstY];
  const back = [
    { x: numbersRight - 21, y: from },
    { x, y: from },
    { x, y: to },
    { x: numbersRight - 21, y: to },
  ];
  const says =
    cycle.start === steps.length ? 'forever: nothing happens' : 'forever: these steps repeat';
  return [
    ...(stem.length === 0 ? [] : [bandOf('stem', stem, 'once: the steps before the cycle', [])]),
    bandOf('cycle', repeated, says, back),
  ];
}
