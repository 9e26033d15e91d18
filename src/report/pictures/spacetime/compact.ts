import { runsByStep } from '../../idle-rounds.ts';
import type { Trace } from '../../../engine/verdict/trace.ts';
import {
  endOf,
  stepsOf,
  valueRanges,
  type StateLooks,
  type Step,
  type TakenStep,
} from '../../../traces/simulation/step.ts';
import { messageLifetimes, runText, type LocalRun } from '../causality.ts';
import { fitted, textWidth, type Point } from '../geometry.ts';
import { drawingOf, drawnMessage } from '../network/process-look.ts';
import { actionStyles, actionText, eventOf, withNames } from '../../step-words.ts';
import { briefSentence } from '../../step-description.ts';
import { element, type Picture, type StyleRules, type SvgElement } from '../svg.ts';
import { fonts } from '../theme.ts';
import {
  layOutRows,
  messageArrows,
  planDiagram,
  type Grid,
  type LifetimeArrows,
} from './arrows.ts';
import { fontSize, type StepRow } from './diagram.ts';
import { partitionCuts } from './frame.ts';
import { arrowElement, markElement } from './shapes.ts';
import { arrowOfStep, placeOfStep } from './spacetime.ts';
import { messagesIn } from '../../../traces/simulation/traffic.ts';
import type { Mistake } from '../../../traces/simulation/mistake.ts';

/** How to lay out a compact diagram. */
export interface CompactOptions {
  /** The width to fill, in pixels. */
  readonly width: number;
  /**
   * The processes that have a lane, from left to right. The messages of others come from beyond the
   * left edge.
   */
  readonly shown: readonly string[];
  /** The runs of local steps to draw as one event each. */
  readonly runs: readonly LocalRun[];
  /** The mistake to mark. */
  readonly mistake?: Mistake | undefined;
}

/** The layout of a space-time diagram that fits any width. */
export interface CompactDiagram extends Grid {
  readonly width: number;
  readonly height: number;
  /**
   * The right edge of the lanes and their labels. If there is room beyond it, each step has its
   * sentence there.
   */
  readonly right: number;
  readonly lifetimes: readonly LifetimeArrows[];
}

/** The width of the step numbers. */
const numbersWidth = 26;
/** The minimum width of a diagram that shows a sentence for each step. */
const sentencesFrom = 800;
/** Every step has one line of text. */
const oneLine = { width: 0, height: 11, lines: [], size: fontSize, bold: false };

/**
 * Lays out a trace as a space-time diagram for a pane: the lanes share its width, and each step has
 * one short label. The names of the lanes are left to the page, which keeps them in view.
 */
export function compactDiagram(
  trace: Trace,
  { width, shown, runs, mistake }: CompactOptions,
): CompactDiagram {
  const steps = stepsOf(trace);
  const right = width < sentencesFrom ? width : Math.min(width / 2, 240 * shown.length);
  const gap = (right - numbersWidth) / shown.length;
  const hidden = trace.start.processes.filter(({ id }) => !shown.includes(id));
  const lanes = new Map([
    ...hidden.map(({ id }) => [id, -gap] as const),
    ...shown.map((id, place) => [id, numbersWidth + (place + 0.5) * gap] as const),
  ]);
  const plan = planDiagram({
    trace,
    steps,
    property: undefined,
    shapes: steps.map(() => ({ label: oneLine, chips: [], says: '' })),
    lifetimes: messageLifetimes(trace),
    gap,
    runAt: runsByStep(runs),
    mistake,
  });
  const rows = layOutRows(plan, 8);
  const grid = { plan, lanes, rows, top: 0 };
  const height = (rows.at(-1)?.bottom ?? 0) + 6;
  return { ...grid, width, height, right, lifetimes: messageArrows(grid) };
}

/** Which part of a compact diagram to draw, and with which names and hues. */
export interface CompactPart {
  readonly top: number;
  readonly bottom: number;
  readonly looksAt: (step: Step) => StateLooks;
}

/**
 * Draws the part of a diagram between two heights, in its place. Processes and messages look as in
 * the network picture.
 */
export function compactPicture(diagram: CompactDiagram, part: CompactPart): Picture {
  const { plan, width, height } = diagram;
  const isSeen = (top = 0, bottom = 0) => top <= part.bottom && bottom >= part.top;
  const { path } = endOf(plan.trace);
  const rows = diagram.rows.filter(({ top, bottom }) => bottom > top && isSeen(top, bottom));
  const steps = rows.flatMap(({ step = 0 }) => plan.steps[step - 1] ?? []);
  // A lane shows the state before the first step that is drawn, too.
  const states = [steps[0]?.before ?? (path.at(-1) as Step), ...steps].map((step) => ({
    step,
    things: drawingOf(step, part.looksAt(step)).things,
  }));
  const arrows = diagram.lifetimes.flatMap(({ lifetime: { message, sentIn }, arrows: own }) =>
    own
      .filter(({ way }) => isSeen(way[0]?.y, way.at(-1)?.y))
      .map((arrow) => {
        const sender = path[sentIn] as Step;
        const { hue, label } = drawnMessage(sender, message, part.looksAt(sender));
        const kind = `${arrow.end} hue-${hue}`;
        return arrowElement(arrow, { kind, says: label, headLength: 6, isOpenInFlight: false });
      }),
  );
  return {
    kind: 'compact-spacetime',
    title: plan.trace.model.protocol.title,
    description: 'A lane for each process, with time running down and an arrow for each message.',
    width,
    height,
    rules: compactRules,
    content: [
      ...cycleElements(diagram),
      ...partitionCuts(diagram, height).map(({ x, y, width: wide, height: high, says }) =>
        element('g', { class: 'cut' }, [
          element('title', {}, [withNames(says, part.looksAt(path[0] as Step))]),
          element('rect', { x: x + wide / 2 - 2, y, width: 4, height: high, rx: 2 }),
        ]),
      ),
      ...[...diagram.lanes].flatMap(([id, x]) => (x < 0 ? [] : laneElements(diagram, id, states))),
      ...arrows,
      ...states.slice(1).flatMap((state) => stepElements(diagram, state, part)),
    ],
  };
}

/** A step with the processes after it. */
interface DrawnState {
  readonly step: Step;
  readonly things: ReturnType<typeof drawingOf>['things'];
}

/** Draws a lane, whose style changes where its process crashes, pauses or changes its color. */
function laneElements(
  { lanes, rows, height }: CompactDiagram,
  id: string,
  states: readonly DrawnState[],
): readonly SvgElement[] {
  const kinds = states.map(({ things }) => {
    const { isUp = true, isFrozen = false, hue = 0 } = things.find((one) => one.id === id) ?? {};
    return isUp && !isFrozen ? `hue-${hue}` : isUp ? 'frozen' : 'down';
  });
  const yOf = (index: number) => rows[(states[index]?.step.depth ?? Infinity) - 1]?.y;
  const x = lanes.get(id);
  return valueRanges(kinds, (one, other) => one === other).map(({ from, to, value }) => {
    const y1 = yOf(from) ?? 0;
    const y2 = yOf(to + 1) ?? height;
    return element('line', { class: `lane ${value}`, x1: x, x2: x, y1, y2 });
  });
}

/** The steps that repeat forever are in a frame. */
function cycleElements({ plan, rows, width }: CompactDiagram): readonly SvgElement[] {
  const repeated = rows.filter(({ isInCycle }) => isInCycle);
  const first = repeated[0];
  const last = repeated.at(-1);
  if (first === undefined || last === undefined) return [];
  const isEmpty = plan.trace.cycle?.start === plan.steps.length;
  const box = { x: 0.5, y: first.top + 2, width: width - 1, height: last.bottom - first.top };
  return [
    element('rect', { class: 'cycle', ...box, rx: 8 }),
    element('text', { class: 'label forever', x: 8, y: first.top + 17 }, [
      isEmpty ? 'Nothing more happens' : 'Repeats forever',
    ]),
  ];
}

function stepElements(
  diagram: CompactDiagram,
  { step: node, things }: DrawnState,
  { looksAt }: CompactPart,
): readonly SvgElement[] {
  const { plan, rows, width, right } = diagram;
  const step = node as TakenStep;
  const { action } = step.taken;
  const { y, until, isMistake } = rows[step.depth - 1] as StepRow;
  const arrow = arrowOfStep(diagram.lifetimes, action, step.depth);
  const { x } = placeOfStep(diagram, action, arrow, y);
  // What happens to a message is shown even if its arrow comes from a hidden lane.
  if (x < 0 && arrow === undefined) return [];
  const place = { x: Math.max(x, numbersWidth + 8), y };
  const looks = looksAt(step);
  const run = plan.runAt.get(step.depth);
  const mark = run === undefined ? actionStyles[action.kind].mark : 'local';
  const thing = things.find(({ id }) => 'process' in action && id === action.process);
  const sentence = briefSentence(step.taken, looksAt(step.before), looks).replaceAll('`', '');
  const label = run === undefined ? labelOf(step, looks) : { text: runText(run), isCode: false };
  const line = { y: y + 4 };
  return [
    element('g', { class: `event hue-${thing?.hue ?? 0}`, 'data-step': step.depth }, [
      element('title', {}, [sentence]),
      element('rect', {
        class: isMistake ? 'row mistaken' : 'row',
        x: 0,
        y: y - 12,
        width,
        height: 24,
        rx: 6,
      }),
      element('text', { class: 'number', x: 4, ...line }, [
        until === undefined ? String(step.depth) : `${step.depth}-${until}`,
      ]),
      mark === 'everywhere'
        ? element('line', { class: 'across', x1: numbersWidth + 8, x2: right - 8, y1: y, y2: y })
        : markElement(mark, place),
      labelElement(diagram, step, { ...label, ...place }),
      ...(right === width || run !== undefined
        ? []
        : [
            element('text', { x: right + 16, ...line }, [
              fitted(sentence, (width - right - 24) / widening, { size: fontSize }),
            ]),
          ]),
    ]),
  ];
}

interface ShortLabel {
  readonly text: string;
  /** Whether it is a name in the spec, such as the type of a message. */
  readonly isCode: boolean;
}

function labelOf({ taken }: TakenStep, looks: StateLooks): ShortLabel {
  const { action, says } = taken;
  const { word } = actionStyles[action.kind];
  if ('amnesia' in action) return { text: 'loses its disk', isCode: false };
  if (word !== undefined) return { text: word, isCode: false };
  const type = taken.command ?? eventOf(action)?.type;
  if (type !== undefined && (says === undefined || action.kind === 'deliver')) {
    return { text: type, isCode: true };
  }
  return { text: withNames(actionText(taken), looks), isCode: false };
}

/** The system's font may be this much wider than Helvetica, in which texts are measured. */
const widening = 1.14;

/**
 * Places a label opposite to the arrows of its step if it fits there, or else where there is more
 * room.
 */
function labelElement(
  { lanes, right }: CompactDiagram,
  { taken: { action, changes } }: TakenStep,
  { text, isCode, x, y }: ShortLabel & Point,
): SvgElement {
  const kind = `label${isCode ? ' code' : ''}`;
  if (!('process' in action)) {
    return element('text', { class: `${kind} soft`, x, y: y + 4, 'text-anchor': 'middle' }, [text]);
  }
  const face = { size: fontSize, isMono: isCode };
  const scale = isCode ? 1 : widening;
  const toLeft = x - 10 - numbersWidth;
  const toRight = right - x - 10;
  const sent = messagesIn(changes, 'sent').map(({ to }) => to);
  const peer = 'from' in action ? action.from : sent[0];
  const prefersLeft = peer !== undefined && (lanes.get(peer) as number) >= x;
  const fits = textWidth(text, face) * scale <= (prefersLeft ? toLeft : toRight);
  const isLeft = fits ? prefersLeft : toLeft > toRight;
  const place = isLeft ? { x: x - 10, 'text-anchor': 'end' } : { x: x + 10 };
  // Arrows leave downward.
  const isCrossed = sent.some((to) => (lanes.get(to) as number) < x === isLeft);
  return element('text', { class: kind, y: isCrossed ? y - 2 : y + 4, ...place }, [
    fitted(text, (isLeft ? toLeft : toRight) / scale, face),
  ]);
}

/** The styles. A page can set `data-cause` on a step: `itself`, or `concurrent` with that step. */
const compactRules: StyleRules = {
  text: `font: ${fontSize}px ${fonts.sans}; white-space: pre; fill: var(--ink)`,
  '.backdrop': 'fill: none',
  '.hue-0': 'color: var(--line)',
  ...Object.fromEntries(
    [1, 2, 3, 4, 5, 6].map((hue) => [`.hue-${hue}`, `color: var(--process-${hue})`]),
  ),
  '.lane': 'stroke: currentColor; stroke-width: 2; opacity: 0.45',
  '.lane.down': 'stroke: var(--bad); stroke-dasharray: 2 4; opacity: 1',
  '.lane.frozen': 'stroke: var(--process-7); stroke-width: 9; stroke-linecap: round; opacity: 0.3',
  '.cut rect': 'fill: var(--bad)',
  '.cycle': 'fill: none; stroke: var(--ink); stroke-dasharray: 4 3',
  '.arrow polyline': 'fill: none; stroke: currentColor; stroke-width: 1.25',
  '.arrow polygon': 'fill: currentColor',
  '.arrow.inFlight': 'opacity: 0.6',
  '.arrow.inFlight polyline': 'stroke-dasharray: 3 3',
  '.row': 'fill: var(--ink); fill-opacity: 0',
  '.row.mistaken': 'fill: var(--warn); fill-opacity: 0.12; stroke: var(--warn)',
  '.across': 'stroke: var(--grid)',
  '.number, .soft': 'fill: var(--muted)',
  '.label':
    'paint-order: stroke; stroke: var(--surface); stroke-width: 5px; stroke-linejoin: round',
  '.code': `font-family: ${fonts.mono}`,
  '.forever': 'font-weight: 600',
  '.mark': 'fill: currentColor; stroke: var(--surface); stroke-width: 1.5',
  '.mark.local': 'fill: var(--surface); stroke: currentColor; stroke-width: 2',
  '.mark.crash, .mark.lost, .mark.forked, .mark.overtakes':
    'fill: none; stroke: var(--bad); stroke-width: 2; stroke-linecap: round',
  '.mark.pause': 'fill: none; stroke: var(--process-7); stroke-width: 3',
  '[data-cause=itself] .row': 'fill-opacity: 0.07',
  '[data-cause=itself] text': 'fill: var(--ink); font-weight: 600',
  '[data-cause=itself] .label': 'stroke: var(--panel)',
  '[data-cause=concurrent] text': 'fill: var(--muted)',
  '[data-cause=concurrent] .mark': 'opacity: 0.35',
};
