import { endOf } from '../../../traces/simulation/step.ts';
import type { Trace } from '../../../engine/verdict/trace.ts';
import type { ProcessRecord } from '../../../engine/system/state-record.ts';
import { movedBy, placeLabel, type Heading, type Spacetime, type StepRow } from './diagram.ts';
import { diagramFoot, headExtent, pictureMargin, traceTitle } from './frame.ts';
import { drawingOf } from '../network/process-look.ts';
import { laneHead } from './lanes.ts';
import { spacetime } from './spacetime.ts';
import type { TraceProperty } from '../../../traces/simulation/explain-trace.ts';

/** How to show a trace. */
export interface PagesOptions {
  /** The property that the trace violates or witnesses, for the heading. */
  readonly property?: TraceProperty | undefined;
  /**
   * The maximum number of steps per page, at least 1. The default is 30, or 50 for an illustration.
   * That keeps the names of the processes within two screens.
   */
  readonly stepsPerPage?: number | undefined;
  /**
   * Whether to draw for readers who don't know the code: with a sentence for each step, and with
   * the names and data that the protocol's `looks` show, instead of every field and timer. Minor
   * steps are folded. False by default.
   */
  readonly isIllustration?: boolean | undefined;
}

/**
 * Lays out a trace as space-time diagrams. Only long traces need more than one.
 *
 * Every page is a part of the same drawing, below the names and states of the processes. What leads
 * to another page, such as an arrow, reaches beyond `body`, where {@link spacetimeSvg} cuts it off.
 *
 * @returns At least one page.
 */
export function spacetimePages(trace: Trace, options: PagesOptions = {}): readonly Spacetime[] {
  const { property, isIllustration = false, stepsPerPage = isIllustration ? 50 : 30 } = options;
  const whole = spacetime(trace, property, isIllustration);
  const count = Math.ceil(whole.happenings.length / stepsPerPage);
  if (count <= 1) return [whole];
  // All pages have about the same length.
  const length = Math.ceil(whole.happenings.length / count);
  return Array.from({ length: count }, (_, index) => {
    const until = index + 1 === count ? whole.rows.length : (index + 1) * length;
    const rows = whole.rows.slice(index * length, until);
    return pageOf(whole, { trace, rows, number: index + 1, count, isIllustration });
  });
}

interface Page {
  readonly trace: Trace;
  readonly rows: readonly StepRow[];
  /** The page number, counted from 1. */
  readonly number: number;
  readonly count: number;
  readonly isIllustration: boolean;
}

function pageOf(whole: Spacetime, page: Page): Spacetime {
  const { trace, rows, number, count, isIllustration } = page;
  const heading = pageHeading(whole, `${traceTitle(trace)} (page ${number} of ${count})`, number);
  const before = (rows[0]?.step ?? 1) - 1;
  const state = trace.steps[before - 1]?.state ?? trace.start;
  const head = headExtent(heading, state.processes, isIllustration);
  const part = partWith(whole, rows);
  const moved = movedBy(part, { x: 0, y: head.bottom - part.body.top });
  const { body, width, gap } = moved;
  const lanes = moved.lanes.map((lane) =>
    number === count ? lane : { ...lane, final: undefined, data: undefined },
  );
  return {
    ...moved,
    ...diagramFoot({ ...moved, lanes }, { bottom: body.bottom, width }),
    isPage: true,
    heading,
    lanes: lanes.map((lane, index) => ({
      ...lane,
      ...laneHead(
        state.processes[index] as ProcessRecord,
        { x: lane.x, top: head.top, gap },
        isIllustration ? drawingOf(endOf(trace).path[before]!).things[index] : undefined,
      ),
    })),
  };
}

/** The whole heading on the first page, and the title on the others. */
function pageHeading(
  { heading, width }: Spacetime,
  title: string,
  number: number,
): readonly Heading[] {
  const [first, ...others] = heading as [Heading, ...Heading[]];
  const { x, y, size, bold } = first.label;
  const placing = {
    x,
    y,
    align: 'left',
    at: 'top',
    widthMax: width - 2 * pictureMargin,
    linesMax: 1,
    size,
    bold,
  } as const;
  return [{ ...first, label: placeLabel(title, placing) }, ...(number === 1 ? others : [])];
}

/** The space below the last step of a page. */
const belowLast = 6;

/** The part of a diagram with some of its rows, in its original place. */
function partWith(diagram: Spacetime, rows: readonly StepRow[]): Spacetime {
  const top = rows[0]?.top ?? 0;
  const bottom = (rows.at(-1)?.bottom ?? 0) + belowLast;
  const steps = new Set(rows.map(({ step }) => step));
  const isSeen = (from = 0, to = 0) => from < bottom && to > top;
  return {
    ...diagram,
    rows,
    body: { top, bottom },
    happenings: diagram.happenings.filter(({ step }) => steps.has(step)),
    arrows: diagram.arrows.filter(({ way }) => isSeen(way[0]?.y, way.at(-1)?.y)),
    timers: diagram.timers.filter((timer) => isSeen(timer.top, timer.bottom)),
    cuts: diagram.cuts.filter(({ y, height }) => isSeen(y, y + height)),
    bands: diagram.bands.filter(({ y, height }) => isSeen(y, y + height - belowLast)),
  };
}
