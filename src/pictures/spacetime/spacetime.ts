import type { Action } from '../../engine/system/action.ts';
import { isMessageFault } from '../../protocol/faults.ts';
import type { TraceProperty } from '../../traces/files/trace-file.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import { endOf, stepsOf } from '../../traces/simulation/step.ts';
import { messageLifetimes, type MessageLifetime } from '../causality.ts';
import type { Box, Point } from '../geometry.ts';
import { explainTrace } from '../../traces/simulation/explain-trace.ts';
import { foldsOf, runsByStep } from '../../report/idle-rounds.ts';
import { reasonsOf } from '../../report/reasons.ts';
import { clockTexts, inputTexts } from '../../report/step-text.ts';
import { readSentence } from '../../report/text/trace-text.ts';
import { actionStyles } from '../../report/step-words.ts';
import {
  messageArrows,
  arrowDirection,
  pointAtHeight,
  planDiagram,
  cutOffHeight,
  layOutRows,
  markDepth,
  type Grid,
  type LifetimeArrows,
  type DiagramPlan,
} from './arrows.ts';
import {
  measureLabel,
  movedBy,
  positionLabel,
  type Chip,
  type Happening,
  type Label,
  type Lane,
  type MessageArrow,
  type StepRow,
  type Spacetime,
} from './diagram.ts';
import type { Mark } from '../../report/step-words.ts';
import {
  cycleBands,
  partitionCuts,
  diagramFoot,
  diagramHeading,
  headBounds,
  pictureMargin,
} from './frame.ts';
import { illustrateLane } from './illustration.ts';
import {
  placeChip,
  fitChip,
  chipSizes,
  laneDistance,
  laneHead,
  stepShapes,
  laneStateText,
  laneStretches,
  textsOfStep,
  timerLines,
  type StepShapes,
} from './lanes.ts';

const widthMin = 480;

/**
 * Lays out a trace as a space-time diagram: a lane for each process, time running down, a row for each step, and an
 * arrow for each message.
 *
 * @param property - The property that the trace violates or witnesses, for the heading.
 * @param isIllustration - See `PagesOptions`.
 *
 * Source: Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System", 1978, fig. 1.
 */
export function spacetime(
  trace: Trace,
  property?: TraceProperty,
  isIllustration = false,
): Spacetime {
  const { tick = 1 } = trace.model.time;
  let ticks = 0;
  const steps = stepsOf(trace);
  const explanation = explainTrace(trace, property);
  const reasons = reasonsOf(explanation);
  const texts = steps.map((step) => {
    const { action } = step.taken;
    if (action.kind === 'tick') ticks += (action.ms ?? tick) / tick;
    return textsOfStep(step, ticks, isIllustration, reasons);
  });
  const lifetimes = messageLifetimes(trace);
  const gap = laneDistance(trace, texts, isIllustration);
  const runAt = runsByStep(foldsOf(trace, reasons));
  const shapes = texts.map((one) => {
    const says = runAt.get(one.step.depth)?.text;
    if (says === undefined) return stepShapes(one, gap);
    return { says, label: measureLabel(says, { widthMax: 360, linesMax: 6 }), chips: [] };
  });
  const notes = [
    readSentence(trace, property, explanation),
    [...inputTexts(trace), ...clockTexts(trace), ...reasons.observedIn(0)].join('; '),
  ];
  return framed(
    planDiagram({ trace, steps, property, shapes, lifetimes, gap, runAt, notes, isIllustration }),
  );
}

/** Adds the heading, the step numbers and the legend to the lanes. */
function framed(plan: DiagramPlan): Spacetime {
  const { trace, gap } = plan;
  const numbersRight = pictureMargin + (trace.cycle === undefined ? 0 : 20) + numbersWidth(trace);
  // The width of texts beyond the outer lanes is known only after placing them.
  const body = bodyOf(plan);
  const sides = sidesOf(body);
  const first = numbersRight + 12 - sides.left;
  const width = Math.max(widthMin, Math.ceil(first + sides.right + pictureMargin));
  const heading = diagramHeading(plan, width);
  const top = headBounds(heading, trace.start.processes, plan.isIllustration).bottom;
  const placed = movedBy(body, { x: first, y: top });
  return {
    ...placed,
    width,
    heading,
    ...(heading.some(({ kind }) => kind === 'witnessed') && { isWitness: true as const }),
    gap,
    numbersRight,
    ...diagramFoot(placed, { bottom: placed.body.bottom, width }),
    bands: cycleBands({ plan, rows: placed.rows, top }, { numbersRight, width }),
  };
}

function numbersWidth({ steps }: Trace): number {
  return Math.max(20, 6 + 7 * String(steps.length).length);
}

/** Lays out the lanes, with the first one at x = 0 and the top at y = 0. */
function bodyOf(plan: DiagramPlan): Body {
  const { trace, gap } = plan;
  const rows = layOutRows(plan, 0);
  const lanes = new Map(trace.start.processes.map(({ id }, index) => [id, index * gap]));
  const grid: Grid = { plan, lanes, rows, top: 0 };
  const lifetimes = messageArrows(grid);
  const bottom = (rows.at(-1)?.bottom ?? 0) + 6;
  const heights = heightsOf(grid, bottom);
  const folds = rows.filter(({ until }) => until !== undefined);
  const isFolded = (from: number, to: number) =>
    folds.some((row) => row.y <= from && to <= row.bottom);
  return {
    body: { top: 0, bottom },
    rows: rows.filter((row) => row.bottom > row.top),
    lanes: lanesOf(grid, heights),
    happenings: happeningsOf(grid, lifetimes),
    arrows: lifetimes
      .flatMap(({ arrows }) => arrows)
      .filter(({ way }) => !isFolded(way[0]!.y, way.at(-1)!.y)),
    timers:
      plan.isIllustration === true
        ? []
        : timerLines(trace, { lanes, heights }).filter((line) => !isFolded(line.top, line.bottom)),
    cuts: partitionCuts(grid, bottom),
  };
}

/** The top of the lanes, the position of each step, and the bottom of the lanes. */
function heightsOf({ rows, top }: Grid, bottom: number): readonly number[] {
  return [top, ...rows.filter(({ step }) => step !== undefined).map(({ y }) => y), bottom];
}

function lanesOf({ plan, lanes }: Grid, heights: readonly number[]): readonly Lane[] {
  const { trace, gap, isIllustration } = plan;
  const head = headBounds([], trace.start.processes, isIllustration);
  const end = trace.steps.at(-1)?.state ?? trace.start;
  const bottom = heights.at(-1) as number;
  const { path } = endOf(trace);
  return trace.start.processes.map((process, index) => {
    const x = lanes.get(process.id) as number;
    const [first, last] = isIllustration
      ? [0, -1].map((at) => illustrateLane(path.at(at)!, index))
      : [];
    const state = last?.state ?? laneStateText(end.processes[index] as typeof process);
    const chips = [last?.summary ?? state, state].map((full) =>
      fitChip({ kind: 'state', full }, gap),
    );
    const final = chips.find(({ text, full }) => text === full) ?? chips[1]!;
    return {
      ...laneHead(process, { x, top: head.top - head.bottom, gap }, first),
      final: trace.steps.length === 0 ? undefined : placeChip(final, { x, top: bottom }),
      stretches: laneStretches(trace, index, heights),
    };
  });
}

/** The horizontal extent of the lanes with everything on them. */
function sidesOf({ lanes, happenings, arrows }: Body) {
  let [left, right] = [Infinity, -Infinity];
  const reach = (one: Pick<Box, 'x' | 'width'> | undefined) => {
    if (one === undefined) return;
    left = Math.min(left, one.x);
    right = Math.max(right, one.x + one.width);
  };
  for (const { name, state, timers, final } of lanes) [name, state, timers, final].forEach(reach);
  for (const { label, chips } of happenings) [label, ...chips].forEach(reach);
  for (const { label, way } of arrows) {
    reach(label);
    for (const { x } of way) reach({ x, width: 0 });
  }
  return { left, right };
}

/** The distance from the center of a symbol to its text. */
const besideMark = 9;

/** Places all steps. */
function happeningsOf(grid: Grid, lifetimes: readonly LifetimeArrows[]): readonly Happening[] {
  const { steps, runAt } = grid.plan;
  return steps.flatMap(({ taken: { action }, depth }) => {
    const fold = runAt.get(depth);
    if (fold === undefined) return happening(grid, lifetimes, action, depth);
    // A fold lies across all lanes, like a tick.
    return fold.from === depth ? happening(grid, lifetimes, { kind: 'tick' }, depth) : [];
  });
}

function happening(
  grid: Grid,
  lifetimes: readonly LifetimeArrows[],
  action: Action,
  step: number,
): Happening {
  const { y } = grid.rows[step - 1] as StepRow;
  const shapes = grid.plan.shapes[step - 1] as StepShapes;
  const arrow = arrowOfStep(lifetimes, action, step);
  const place = placeOfStep(grid, action, arrow, y);
  const lane =
    arrow === undefined && 'process' in action ? laneOf(grid, action.process) : undefined;
  return {
    step,
    lane,
    mark: markOf(action, arrow !== undefined),
    ...place,
    label: labelAt(grid, shapes, { action, ...place }),
    chips: chipsAt(grid, shapes, { step, ...place }),
    says: `${step} ${shapes.says}`,
  };
}

function markOf({ kind }: Action, isOnArrow: boolean): Mark {
  return kind === 'duplicate' && !isOnArrow ? 'received' : actionStyles[kind].mark;
}

/** The arrow on which a loss, duplication or reordering is drawn. */
export function arrowOfStep(lifetimes: readonly LifetimeArrows[], { kind }: Action, step: number) {
  if (!isMessageFault(kind)) return undefined;
  if (kind === 'duplicate') {
    const copy = lifetimes.find(
      ({ lifetime }) => lifetime.copyOf !== undefined && lifetime.sentIn === step,
    );
    return copy && lifetimes[copy.lifetime.copyOf as number]?.arrows.at(-1);
  }
  const isMeant = ({ lostIn, overtookIn }: MessageLifetime) =>
    ({ drop: lostIn === step, reorder: overtookIn.includes(step) })[kind];
  return lifetimes.find(({ lifetime }) => isMeant(lifetime))?.arrows.at(-1);
}

/** The position of a step: on its arrow, on its lane, or in the middle of all lanes. */
export function placeOfStep(
  { lanes }: Grid,
  action: Action,
  arrow: MessageArrow | undefined,
  y: number,
): Point {
  if (arrow !== undefined) return pointAtHeight(arrow.way, y);
  if ('process' in action) return { x: lanes.get(action.process) as number, y };
  const all = [...lanes.values()].filter((x) => x >= 0);
  return { x: (Math.min(...all) + Math.max(...all)) / 2, y };
}

function laneOf({ lanes }: Grid, process: string): number {
  return [...lanes.keys()].indexOf(process);
}

/** Places the label of a step opposite to the incoming arrow, and above the outgoing ones. */
function labelAt(
  grid: Grid,
  { label }: StepShapes,
  { action, x, y }: Point & { readonly action: Action },
): Label {
  if (!('process' in action)) return positionLabel(label, { x, y, align: 'middle', at: 'middle' });
  const comesFromRight =
    'from' in action &&
    (action.from === action.process ||
      arrowDirection(grid, { type: '', from: action.from, to: action.process }) < 0);
  return positionLabel(label, {
    x: x + (comesFromRight ? -besideMark : besideMark),
    y: y - 1,
    align: comesFromRight ? 'right' : 'left',
    at: 'bottom',
  });
}

function chipsAt(
  { plan }: Grid,
  { chips }: StepShapes,
  { step, x, y }: Point & { readonly step: number },
): readonly Chip[] {
  const first = y + markDepth + cutOffHeight(plan, step);
  return chips.map((chip, index) => placeChip(chip, { x, top: first + index * chipSizes.pitch }));
}

/** The lanes of a diagram with everything on them. */
type Body = Pick<
  Spacetime,
  'lanes' | 'rows' | 'happenings' | 'arrows' | 'timers' | 'cuts' | 'body'
>;
