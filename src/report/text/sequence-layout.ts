/** Where the lanes of a sequence chart are. */
import type { Envelope } from '../../protocol/role.ts';
import { stateText } from '../../engine/statechart/chart.ts';
import { serverTraits } from '../../protocol/server.ts';
import { eventText, type Action } from '../../engine/system/action.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import { stepsOf, type TakenStep } from '../../traces/simulation/step.ts';
import { actionText } from '../step-words.ts';
import { onOneLine, shortened, widthOf, type Glyphs } from '../text-layout.ts';

/** The vertical line that stands for one process. */
interface Lane {
  readonly id: string;
  /** The name above the lane, shortened if necessary. */
  readonly name: string;
  /** The column of the line. */
  readonly at: number;
  /**
   * Whether the state of the process's chart is left out, which a built-in server model can ask
   * for.
   */
  readonly hidesState?: boolean;
}

/** The layout of a sequence chart. */
export interface SequenceLayout {
  readonly lanes: readonly Lane[];
  /** The number of columns between lanes. */
  readonly gap: number;
  /** The number of columns for step numbers. */
  readonly numberWidth: number;
  /** The total number of columns. */
  readonly columns: number;
}

/** The fewest columns between two lanes. */
export const gapMin = 12;
/** The most columns between two lanes. */
export const gapMax = 32;
/** The columns of an arrow in addition to its text: two spaces, a tail and a head. */
const arrowExtra = 6;
/** The distance from the receiver's lane to the end of an arrow that does not reach it. */
export const shortfall = 3;

/**
 * Spaces the lanes of a sequence chart evenly, and no further apart than the texts need.
 *
 * Every process has a lane. If they do not fit, only those that take a step have one.
 *
 * @param drawn - The steps that are not omitted.
 * @returns Undefined if the chart does not fit the columns.
 */
export function sequenceLayout(
  trace: Trace,
  drawn: readonly TakenStep[],
  columns: number,
  glyphs: Glyphs,
): SequenceLayout | undefined {
  const steps = stepsOf(trace);
  const numberWidth = String(steps.length).length + 3;
  const room = (count: number) => Math.floor((columns - numberWidth) / count);
  const all = trace.start.processes.map(({ id }) => id);
  const involved = all.filter((id) => steps.some(({ taken }) => isAbout(taken.action, id)));
  const shown = room(all.length) >= gapMin ? all : involved;
  if (shown.length === 0 || room(shown.length) < gapMin) return undefined;
  const gap = Math.max(
    gapMin,
    Math.min(wantedGap(trace, drawn, shown), room(shown.length), gapMax),
  );
  const lanes = shown.map((id, index) => ({
    id,
    name: shortened(onOneLine(id), gap - 2, glyphs.cut),
    at: numberWidth + Math.floor(gap / 2) + index * gap,
    hidesState: serverTraits(trace.model, id)?.hidesState === true,
  }));
  const isClear = new Set(lanes.map(({ name }) => name)).size === lanes.length;
  return isClear ? { lanes, gap, numberWidth, columns } : undefined;
}

/** Finds the lane of a process, which must exist. */
export function laneOf({ lanes }: SequenceLayout, id: string): Lane {
  return lanes.find((lane) => lane.id === id) as Lane;
}

/** The text of a message that a partition drops. */
export function cutOffText(message: Envelope): string {
  return `${onOneLine(eventText({ ...message }))} cut off`;
}

function isAbout(action: Action, id: string): boolean {
  if (!('process' in action)) return false;
  return action.process === id || ('from' in action && action.from === id);
}

function wantedGap(trace: Trace, steps: readonly TakenStep[], shown: readonly string[]): number {
  const { start } = trace;
  const states = [start, ...steps.map(({ state }) => state)].flatMap(({ processes }) =>
    processes.filter(({ id }) => shown.includes(id)).map(({ state }) => stateText(state)),
  );
  const boxes = [...shown, ...states.map((state) => `[${state}]`)].map((text) => widthOf(text) + 2);
  const actions = steps.map(({ taken }) => {
    const { action } = taken;
    // Steps of all processes use the full width, and the texts of crashes are wrapped.
    if (!('process' in action) || action.kind === 'crash') return gapMin;
    const width = widthOf(actionText(taken));
    if (!('from' in action) || action.from === action.process) return width + 4;
    const span = Math.abs(shown.indexOf(action.from) - shown.indexOf(action.process));
    const needed = width + arrowExtra + (action.kind === 'deliver' ? 0 : shortfall);
    return Math.ceil(needed / span);
  });
  const cutOff = steps
    .flatMap((step) => step.cutOff)
    .map((message) => {
      const span = Math.abs(shown.indexOf(message.from) - shown.indexOf(message.to));
      return Math.ceil((widthOf(cutOffText(message)) + arrowExtra + shortfall) / span);
    });
  return Math.max(...boxes, ...actions, ...cutOff);
}
