import type { Action } from '../../../engine/system/action.ts';
import { isMessageFault } from '../../../protocol/faults.ts';
import type { Trace } from '../../../engine/verdict/trace.ts';
import { endOf, stepsOf } from '../../../traces/simulation/step.ts';
import { messageLifetimes, type MessageLifetime } from '../causality.ts';
import type { Box, Point } from '../geometry.ts';
import {
  explainTrace,
  type TraceExplanation,
  type TraceProperty,
} from '../../../traces/simulation/explain-trace.ts';
import { foldsOf, runsByStep } from '../../idle-rounds.ts';
import { reasonsOf } from '../../reasons.ts';
import { clockTexts, inputTexts } from '../../step-text.ts';
import { readSentence } from '../../text/trace-text.ts';
import { actionStyles } from '../../step-words.ts';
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
  lineHeight,
  measureLabel,
  movedBy,
  positionLabel,
  type Chip,
  type Happening,
  type Label,
  type Lane,
  type MeasuredLabel,
  type MessageArrow,
  type StepRow,
  type Spacetime,
} from './diagram.ts';
import type { Mark } from '../../step-words.ts';
import {
  cycleBands,
  partitionCuts,
  diagramFoot,
  diagramHeading,
  headExtent,
  pictureMargin,
} from './frame.ts';
import { drawingOf } from '../network/process-look.ts';
import { captionLimits, illustratedTexts, laneData, type DiagramTexts } from './illustration.ts';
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
 * Lays out a trace as a space-time diagram: a lane for each process, time running down, a row for
 * each step, and an arrow for each message.
 *
 * @param property - The property that the trace violates or witnesses, for the heading.
 * @param isIllustration - See `PagesOptions`.
 *
 * Source: Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System", 1978,
 * fig. 1.
 */
export function spacetime(
  trace: Trace,
  property?: TraceProperty,
  isIllustration = false,
): Spacetime {
  const explanation = explainTrace(trace, property);
  const texts = (isIllustration ? illustratedTexts : detailedTexts)(trace, property, explanation);
  const runAt = runsByStep(texts.folds);
  const room = isIllustration ? captionLimits : { widthMax: 360, linesMax: 6 };
  const shapes = texts.shapes.map((own, index): StepShapes => {
    const fold = runAt.get(index + 1);
    if (fold?.from !== index + 1) return own;
    const remarks = texts.shapes.slice(index, fold.until).flatMap((one) => one.remarks ?? []);
    return { says: fold.text, label: measureLabel(fold.text, room), chips: [], remarks };
  });
  const start = [
    ...inputTexts(trace),
    ...clockTexts(trace),
    ...reasonsOf(explanation).observedIn(0),
  ];
  return framed(
    planDiagram({
      trace,
      steps: stepsOf(trace),
      property,
      shapes,
      lifetimes: messageLifetimes(trace),
      gap: texts.gap,
      runAt,
      notes: [...texts.notes, start.join('; ')],
      mistake: explanation.mistake,
      isIllustration,
    }),
  );
}

/**
 * The texts of a detailed diagram, which uses the names from the code and shows every field and
 * timer.
 */
function detailedTexts(
  trace: Trace,
  property: TraceProperty | undefined,
  explanation: TraceExplanation,
): DiagramTexts {
  const { tick = 1 } = trace.model.time;
  let ticks = 0;
  const reasons = reasonsOf(explanation);
  const texts = stepsOf(trace).map((step) => {
    const { action } = step.taken;
    if (action.kind === 'tick') ticks += (action.ms ?? tick) / tick;
    return textsOfStep(step, ticks, reasons);
  });
  const gap = laneDistance(trace, texts);
  return {
    gap,
    shapes: texts.map((one) => stepShapes(one, gap)),
    folds: foldsOf(trace, reasons),
    notes: [readSentence(trace, property, explanation)],
  };
}

/** Adds the heading, the step numbers and the legend to the lanes. */
function framed(plan: DiagramPlan): Spacetime {
  const { trace, gap } = plan;
  const numbersRight = pictureMargin + (trace.cycle === undefined ? 0 : 20) + numbersWidth(trace);
  // The width of texts beyond the outer lanes is known only after placing them.
  const body = plan.isIllustration ? withCaptions(bodyOf(plan), plan) : bodyOf(plan);
  const sides = sidesOf(body);
  const first = numbersRight + 12 - sides.left;
  const width = Math.max(widthMin, Math.ceil(first + sides.right + pictureMargin));
  const heading = diagramHeading(plan, width);
  const top = headExtent(heading, trace.start.processes, plan.isIllustration).bottom;
  const placed = movedBy(body, { x: first, y: top });
  return {
    ...placed,
    width,
    heading,
    ...(heading.some(({ kind }) => kind === 'witnessed') && { isWitness: true as const }),
    ...(plan.isIllustration && { isIllustration: true as const }),
    gap,
    numbersRight,
    ...diagramFoot(placed, { bottom: placed.body.bottom, width }),
    bands: cycleBands({ plan, rows: placed.rows, top }, { numbersRight, width }),
  };
}

/** Moves the labels of the steps into a column to the left of the lanes, and adds their remarks. */
function withCaptions(body: Body, { shapes }: DiagramPlan): Body {
  const remarksOf = ({ step }: Happening) => shapes[step - 1]!.remarks ?? [];
  const width = body.happenings
    .flatMap((one) => [one, ...remarksOf(one)])
    .reduce((widest, { label }) => Math.max(widest, label.width), 0);
  const x = sidesOf(body, false).left - 12 - width;
  const happenings = body.happenings.map((one) => {
    let y = one.y - lineHeight(one.label.size) / 2;
    const next = (label: MeasuredLabel) =>
      positionLabel(label, { x, y: (y += label.height), align: 'left', at: 'bottom' });
    return {
      ...one,
      label: next(one.label),
      remarks: remarksOf(one).map(({ kind, label }) => ({ kind, label: next(label) })),
    };
  });
  return { ...body, happenings };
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
  const head = headExtent([], trace.start.processes, isIllustration);
  const end = trace.steps.at(-1)?.state ?? trace.start;
  const bottom = heights.at(-1) as number;
  const { path } = endOf(trace);
  return trace.start.processes.map((process, index) => {
    const x = lanes.get(process.id) as number;
    const [first, last] = isIllustration
      ? [0, -1].map((at) => drawingOf(path.at(at)!).things[index])
      : [];
    const state = last?.state ?? laneStateText(end.processes[index] as typeof process);
    const final = fitChip({ kind: 'state', full: state }, gap);
    const y = bottom + (state === '' ? 0 : chipSizes.pitch);
    return {
      ...laneHead(process, { x, top: head.top - head.bottom, gap }, first),
      final: trace.steps.length === 0 ? undefined : placeChip(final, { x, top: bottom }),
      ...(isIllustration && { data: movedBy(laneData(path.at(-1)!, index, gap), { x, y }) }),
      stretches: laneStretches(trace, index, heights),
    };
  });
}

/** The horizontal extent of the lanes with everything on them. */
function sidesOf({ lanes, happenings, arrows }: Body, hasLabels = true) {
  let left = Infinity;
  let right = -Infinity;
  const reach = (one: Pick<Box, 'x' | 'width'> | undefined) => {
    if (one === undefined) return;
    left = Math.min(left, one.x);
    right = Math.max(right, one.x + one.width);
  };
  for (const { name, state, timers, final, data = [] } of lanes)
    [name, state, timers, final, ...data].forEach(reach);
  for (const { label, chips } of happenings)
    [hasLabels ? label : undefined, ...chips].forEach(reach);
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
  return movedBy(chips, { x, y: y + markDepth + cutOffHeight(plan, step) });
}

/** The lanes of a diagram with everything on them. */
type Body = Pick<
  Spacetime,
  'lanes' | 'rows' | 'happenings' | 'arrows' | 'timers' | 'cuts' | 'body'
>;
