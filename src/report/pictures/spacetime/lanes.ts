import { withTimeTexts } from '../../../protocol/clock-time.ts';
import { serverTraits } from '../../../protocol/server.ts';
import { fitting, unquoted } from '../../value-text.ts';
import { stateText } from '../../../engine/statechart/chart.ts';
import type { Action } from '../../../engine/system/action.ts';
import type { ProcessRecord } from '../../../engine/system/state-record.ts';
import type { Trace } from '../../../engine/verdict/trace.ts';
import { stepsOf, type TakenStep } from '../../../traces/simulation/step.ts';
import { begunIn } from '../../../traces/simulation/traffic.ts';
import { fitted, textWidth } from '../geometry.ts';
import { onOneLine } from '../../text-layout.ts';
import {
  placeLabel,
  fontSize,
  measureLabel,
  type Chip,
  type Lane,
  type MeasuredLabel,
  type LabelLimits,
  type Remark,
  type Stretch,
  type TimerLine,
} from './diagram.ts';
import { reasonsOf } from '../../reasons.ts';
import type { DrawnCells } from '../network/process-look.ts';
import { describeStep, isReason, timersText, type StepEffectText } from '../../step-description.ts';
import { hasFineTicks } from '../../../engine/system/time/tick-length.ts';
import { readableLabel } from '../../step-words.ts';

/**
 * The height of a chip, which is a small box with a change on a lane, and the distance to the next
 * one.
 */
export const chipSizes = { height: 18, pitch: 20, padding: 6 };
/** The free space between chips or names of neighboring lanes. */
const beside = 16;
const gapMin = 96;
const gapMax = 230;
/** The total width of the lanes above which texts are shortened. */
const lanesWidthMax = 1000;
const nameFace = { size: 13, bold: true };
const face = { size: fontSize };

/** Computes the distance between lanes from the width of their texts. */
export function laneDistance({ start }: Trace, texts: readonly StepTexts[]): number {
  const names = start.processes.map(({ id }) => textWidth(onOneLine(id), nameFace));
  const states = start.processes.map((process) => textWidth(laneStateText(process), face));
  const widest = texts.reduce(
    (widthMax, one) => Math.max(widthMax, one.width),
    Math.max(...names, ...states),
  );
  const needed = widest + 2 * chipSizes.padding + beside;
  const count = start.processes.length;
  const room = Math.max(gapMin, lanesWidthMax / count);
  return Math.ceil(Math.max(gapMin, Math.min(needed, gapMax, room)));
}

/** A chip without a position. */
export type ChipShape = Omit<Chip, 'x' | 'y'>;

/** Makes a chip, and shortens its text to the width of the lane. */
export function fitChip({ kind, full }: Pick<Chip, 'kind' | 'full'>, gap: number): ChipShape {
  const room = gap - beside - 2 * chipSizes.padding;
  const text = fitted(full, room, face);
  const width = Math.ceil(textWidth(text, face)) + 2 * chipSizes.padding;
  return { kind, text, full, width, height: chipSizes.height };
}

/** Centers a chip on a lane. */
export function placeChip(
  chip: ChipShape,
  { x, top }: { readonly x: number; readonly top: number },
): Chip {
  return { ...chip, x: x - chip.width / 2, y: top };
}

/**
 * Centers chips of equal height on x = 0, from y = 0 down. They share a row as long as it stays
 * within a width.
 */
export function chipsInRows(chips: readonly ChipShape[], widthMax = 0): readonly Chip[] {
  const rows: ChipShape[][] = [];
  for (const chip of chips) {
    const last = rows.at(-1);
    if (last !== undefined && rowWidth([...last, chip]) <= widthMax) last.push(chip);
    else rows.push([chip]);
  }
  return rows.flatMap((row, index) =>
    row.map((chip, at) => ({
      ...chip,
      x: rowWidth(row) / 2 - rowWidth(row.slice(at)),
      y: index * (chip.height + betweenChips),
    })),
  );
}

const betweenChips = chipSizes.pitch - chipSizes.height;

function rowWidth(row: readonly ChipShape[]): number {
  return row.reduce((sum, { width }) => sum + width + betweenChips, -betweenChips);
}

/** The y position at which a further row could follow some chips. */
export function chipsHeight(chips: readonly Chip[]): number {
  return Math.max(0, ...chips.map(({ y, height }) => y + height + betweenChips));
}

/** The maximum number of log entries to draw. A longer log is shown without its first entries. */
const entriesMax = 12;

/** The entries of a log as rows of boxes, centered on x = 0. */
export function logChips(items: DrawnCells['items'], gap: number): readonly Chip[] {
  const height = items.some(({ note }) => note !== '') ? 30 : chipSizes.height;
  const boxes = items.map(({ text, note, hue, isSettled }): ChipShape => {
    const [own, noted] = [text, note].map((full) => fitChip({ kind: 'look', full }, gap - beside));
    const width = Math.max(24, own!.width, noted!.width);
    return { ...own!, width, height, entry: { note: noted!.text, hue, isSettled } };
  });
  const cut = { ...fitChip({ kind: 'look', full: '…' }, gap), height };
  return chipsInRows(
    boxes.length > entriesMax ? [cut, ...boxes.slice(1 - entriesMax)] : boxes,
    gap - chipSizes.padding,
  );
}

/** The head of a lane: the name of the process, its state and its timers. */
export function laneHead(
  process: ProcessRecord,
  { x, top, gap }: { readonly x: number; readonly top: number; readonly gap: number },
  illustrated?: { readonly name: string; readonly state: string },
): Pick<Lane, 'process' | 'x' | 'name' | 'state' | 'timers'> {
  const placing = { align: 'middle', at: 'top', widthMax: gap - beside, linesMax: 1 } as const;
  const timers = illustrated === undefined ? timersText(process.timers) : '';
  return {
    process: process.id,
    x,
    name: placeLabel(illustrated?.name ?? process.id, { ...placing, x, y: top, ...nameFace }),
    state: placeChip(
      fitChip({ kind: 'state', full: illustrated?.state ?? laneStateText(process) }, gap),
      {
        x,
        top: top + 20,
      },
    ),
    timers:
      timers === ''
        ? undefined
        : placeChip(fitChip({ kind: 'timer', full: timers }, gap), {
            x,
            top: top + 20 + chipSizes.pitch,
          }),
  };
}

/**
 * Divides the lane of a process into the parts in which it is up, down or paused.
 *
 * @param index - The index of the process.
 * @param heights - The top of the lane, the position of each step, and the bottom of the lane.
 */
export function laneStretches(
  trace: Trace,
  index: number,
  heights: readonly number[],
): readonly Stretch[] {
  const stretches: Stretch[] = [];
  let is = conditionOf(trace.start.processes[index] as ProcessRecord);
  let top = heights[0] as number;
  const end = (at: number, next: Stretch['is']) => {
    const bottom = heights[at] as number;
    stretches.push({ is, top, bottom });
    [is, top] = [next, bottom];
  };
  for (const { depth, state } of stepsOf(trace)) {
    const next = conditionOf(state.processes[index] as ProcessRecord);
    if (next !== is) end(depth, next);
  }
  end(heights.length - 1, is);
  return stretches;
}

function conditionOf({ alive, paused }: ProcessRecord): Stretch['is'] {
  if (!alive) return 'down';
  return paused === true ? 'paused' : 'up';
}

/** The texts of a step. */
export interface StepTexts {
  readonly step: TakenStep;
  readonly label: string;
  readonly chips: readonly ChipText[];
  /** A description of the step in one line, for a tooltip. */
  readonly says: string;
  /** The width of the widest text. */
  readonly width: number;
}

/** A chip before it is measured. */
export type ChipText = Pick<Chip, 'kind' | 'full'>;

const chipsMax = 5;

/**
 * Returns the label of a step, and the changes of its process and of the monitors.
 *
 * @param ticks - The number of ticks so far, including this step.
 */
export function textsOfStep(step: TakenStep, ticks: number, reasons = reasonsOf()): StepTexts {
  const { action } = step.taken;
  const { label, effects } = describeStep(step, { detail: 'chips', reasons });
  const texts = {
    step,
    label:
      action.kind === 'tick' && action.ms === undefined && !hasFineTicks(step.model)
        ? `tick ${ticks}`
        : label,
    chips: chipsOf(effects),
    says: onOneLine(withTimeTexts(readableLabel(step.taken))),
  };
  return withWidth(texts);
}

function withWidth(texts: Omit<StepTexts, 'width'>): StepTexts {
  const widthOfText = (text: string) => textWidth(text, { size: fontSize });
  const chips = texts.chips.map(({ full }) => widthOfText(full));
  return { ...texts, width: Math.max(...chips, Math.min(widthOfText(texts.label), 160) + 8) };
}

/**
 * The chips for the most important effects of a step, and one that counts the others. A timer has a
 * chip of its own.
 */
export function chipsOf(effects: readonly StepEffectText[]): readonly ChipText[] {
  const chipOf = ({ kind, text }: StepEffectText) => ({ kind: kind as Chip['kind'], full: text });
  const changes = effects.filter(({ kind }) => kind !== 'timer');
  const timers = effects.filter(({ kind }) => kind === 'timer').map(chipOf);
  const countMax = chipsMax + changes.filter(isReason).length;
  if (changes.length <= countMax) return [...changes.map(chipOf), ...timers];
  const kept = fitting(changes, countMax - 1, (texts) => texts.length);
  const more = {
    kind: 'context',
    full: `and ${changes.length - kept.length} more changes`,
  } as const;
  return [...changes.filter((change) => kept.includes(change)).map(chipOf), more, ...timers];
}

/** The state of a process, for a chip at an end of its lane. */
export function laneStateText({ state, paused }: ProcessRecord): string {
  return onOneLine(paused === true ? `${stateText(state)}, paused` : stateText(state));
}

/** The measured label and chips of a step. */
export interface StepShapes extends Pick<StepTexts, 'says'> {
  readonly label: MeasuredLabel;
  /** The chips, positioned so that the step's lane is at x = 0 and the first chip at y = 0. */
  readonly chips: readonly Chip[];
  readonly remarks?: readonly { readonly kind: Remark['kind']; readonly label: MeasuredLabel }[];
}

/**
 * Wraps and shortens the texts of a step to the space between lanes.
 *
 * @param gap - The distance between lanes.
 */
export function stepShapes({ says, label, step, chips }: StepTexts, gap: number): StepShapes {
  const room = roomOf(step, gap);
  // The name of a message stays on one line, even between close lanes.
  const nameWidth = Math.ceil(textWidth(/^[^ (]*\(?/.exec(label)![0], face));
  return {
    says,
    label: measureLabel(label, {
      widthMax: Math.max(room.widthMax, Math.min(nameWidth, gapMax)),
      linesMax: chips.some((chip) => isReason(chip) || chip.kind === 'state')
        ? reasonLinesMax
        : room.linesMax,
    }),
    chips: chipsInRows(
      chips.flatMap((chip) =>
        isReason(chip) || chip.kind === 'monitor' ? wholeChips(chip, gap) : fitChip(chip, gap),
      ),
    ),
  };
}

const reasonLinesMax = 10;

/**
 * The chips for a text that must not be cut, such as a reason for the verdict. They may reach the
 * neighboring lanes, and a long text takes several.
 */
export function wholeChips({ kind, full }: ChipText, gap: number): readonly ChipShape[] {
  const widthMax = 2 * (gap - beside - chipSizes.padding);
  return measureLabel(unquoted(full), { widthMax, linesMax: reasonLinesMax }).lines.map((line) => ({
    ...fitChip({ kind, full: line }, 2 * gap),
    full,
  }));
}

/** The maximum size of the label of a step. */
function roomOf({ taken: { action, state } }: TakenStep, gap: number): LabelLimits {
  if ('process' in action) return { widthMax: gap - 24, linesMax: action.kind === 'crash' ? 4 : 3 };
  return { widthMax: Math.max(160, gap * (state.processes.length - 1) - 40), linesMax: 2 };
}

/** The distances of timer lines from their lane. */
const besideLane = [6, -6, 9, -9];

/** The positions of lanes and steps. `heights` is as for {@link laneStretches}. */
export interface TimerPlaces {
  readonly lanes: ReadonlyMap<string, number>;
  readonly heights: readonly number[];
}

/** Returns a line for each run of a timer, from its start until it fires or is stopped. */
export function timerLines(trace: Trace, { lanes, heights }: TimerPlaces): readonly TimerLine[] {
  return trace.start.processes.flatMap(({ id }, index) =>
    [...runsAt(trace, index)].flatMap(([timer, runs], order) => {
      const x = (lanes.get(id) as number) + (besideLane[order % besideLane.length] as number);
      return runs.map(({ from, to, ends }): TimerLine => ({
        process: id,
        timer,
        x,
        ends,
        top: heights[from] as number,
        bottom: heights[to] as number,
        begins: from === 0 ? 'before' : 'set',
        says: timerRunText({ id, timer, from, to, ends }),
      }));
    }),
  );
}

/** One run of a timer, between two steps. `from` is 0 if it was running initially. */
interface TimerRun {
  readonly from: number;
  readonly to: number;
  readonly ends: TimerLine['ends'];
}

/** The runs of the timers of a process, by name, in the order in which they are first started. */
function runsAt(trace: Trace, index: number): ReadonlyMap<string, readonly TimerRun[]> {
  const runs = new Map<string, TimerRun[]>();
  const since = new Map<string, number>();
  const set = (timer: string, step: number) => {
    since.set(timer, step);
    if (!runs.has(timer)) runs.set(timer, []);
  };
  const end = (timer: string, to: number, ends: TimerRun['ends']) => {
    runs.get(timer)?.push({ from: since.get(timer) as number, to, ends });
    since.delete(timer);
  };
  const steps = stepsOf(trace);
  let before = trace.start.processes[index] as ProcessRecord;
  for (const timer of before.timers) set(timer, 0);
  for (const { depth, taken, state } of steps) {
    const record = state.processes[index] as ProcessRecord;
    if (!record.alive && serverTraits(trace.model, record.id)?.storesTimers === true) continue;
    for (const timer of [...since.keys()]) {
      const fires = isFiring(taken.action, record.id, timer);
      const isSame = record.timers.includes(timer) && !fires;
      if (isSame && !isRestarted(before, record, timer)) continue;
      const stopped = record.alive ? 'stopped' : 'crash';
      end(timer, depth, fires ? 'fires' : stopped);
    }
    for (const timer of record.timers) if (!since.has(timer)) set(timer, depth);
    before = record;
  }
  for (const timer of [...since.keys()]) end(timer, steps.length + 1, 'goesOn');
  return runs;
}

function isFiring(action: Action, process: string, timer: string): boolean {
  const begun = begunIn(action);
  return begun.kind === 'timeout' && begun.process === process && begun.timer === timer;
}

/** Whether a running timer was restarted, which only timed models show. */
function isRestarted(before: ProcessRecord, { ticks }: ProcessRecord, timer: string): boolean {
  const was = before.ticks?.[timer];
  const is = ticks?.[timer];
  return was !== undefined && is !== undefined && is > was;
}

function timerRunText({
  id,
  timer,
  from,
  to,
  ends,
}: TimerRun & { readonly id: string; readonly timer: string }) {
  const begins = from === 0 ? 'runs from the start' : `set in step ${from}`;
  const end = { fires: 'fires', stopped: 'stopped', crash: 'lost in the crash', goesOn: '' }[ends];
  const until = ends === 'goesOn' ? 'still running at the end' : `${end} in step ${to}`;
  return `timer ${timer} at ${id}: ${begins}, ${until}`;
}
