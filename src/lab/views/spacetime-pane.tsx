import type { RefObject } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { causality, localRuns, type Causes, type LocalRun } from '../../report/causality.ts';
import type { StepRow, Spacetime } from '../../report/spacetime/diagram.ts';
import { diagramBetween } from '../../report/spacetime/pages.ts';
import { spacetime } from '../../report/spacetime/spacetime.ts';
import { diagramPicture, spacetimeSvg } from '../../report/spacetime/svg.ts';
import { pictureElement, svgText, type Picture, type SvgElement } from '../../report/svg.ts';
import { currentTrace } from '../commands/export.ts';
import { goTo } from '../commands/steps.ts';
import { withLaneOrder, withProcessColors, lanesOf, type Lanes } from '../session/lanes.ts';
import { offendingIn } from '../session/violations.ts';
import { offendersAt, type OpenProtocol } from '../state/lab.ts';
import { arrangement, isCollapsed, isPrinted } from '../state/layout.ts';
import { DeferredRender, useVisibleParts } from './deferred-render.tsx';
import { Pane } from './pane.tsx';
import { PictureView, FittedPicture, SavePicture } from './picture.tsx';
import { LaneHeads, LaneTools, Minimap, stepsWithoutMap, widthOfMap } from './spacetime-lanes.tsx';
import { CausesText, StepList, SwapButton, useStepDrag } from './step-list.tsx';
import { branchOf, selectedNode } from '../../traces/simulation/run.ts';

/** The smallest scale, at which letters are 11 pixels high. Wider diagrams scroll. */
const smallest = 11 / 12;

/** The branch as a space-time diagram, with the causal past and future of a step. */
export function SpacetimePane({ shown }: { readonly shown: OpenProtocol }) {
  const isEmpty = branchOf(shown.session).length === 1;
  return (
    <Pane id="spacetime" title="Space-time diagram" keyName="T">
      {isEmpty ? (
        <p class="quiet">The diagram starts with the first step.</p>
      ) : (
        <DeferredRender value={shown}>
          {(drawn) => (
            <FittedPicture>{(width) => <Diagram shown={drawn} room={width} />}</FittedPicture>
          )}
        </DeferredRender>
      )}
    </Pane>
  );
}

/** Lays out the diagram for the reader's arrangement of lanes. */
function useDiagram(shown: OpenProtocol, room: number) {
  const arranged = arrangement.value;
  const trace = currentTrace(shown);
  const causes = useMemo(() => causality(trace), [trace]);
  const runs = useMemo(() => localRuns(trace), [trace]);
  const { depth } = selectedNode(shown.session);
  // The run with the selected step is expanded.
  const open = isCollapsed.value
    ? runs.find(({ from, until }) => from <= depth && depth <= until)
    : 'all';
  const closed = useMemo(
    () => (open === 'all' ? [] : runs.filter((run) => run !== open)),
    [runs, open],
  );
  return useMemo(() => {
    const ids = trace.start.processes.map(({ id }) => id);
    const lanes = lanesOf(ids, arranged);
    const ordered = withLaneOrder(trace, lanes);
    const diagram = spacetime(ordered, undefined, closed, room);
    const border = borderOf(diagram, lanes);
    return { causes, ids, lanes, ordered, diagram, border, runs, closed };
  }, [trace, arranged, closed, room]);
}

/** The height grows in steps of this size, because each change makes the browser lay out the whole picture. */
const growth = 1200;

/** Renders the part of the diagram near the viewport. */
function useDrawing(
  { ids, lanes, diagram, border }: ReturnType<typeof useDiagram>,
  seen: ReturnType<typeof useSeenPart>['seen'],
) {
  return useMemo(() => {
    const part = seen === undefined ? diagram : diagramBetween(diagram, seen.top, seen.bottom);
    const shown = cropped(diagramPicture(part), diagram, border);
    const { width, height } = shown;
    const tall = { ...shown, height: Math.ceil(height / growth) * growth };
    return {
      picture: pictureElement(tall, { id: 'lab-spacetime' }),
      ratio: `${width} / ${height}`,
      numbers: { part, shown, height: tall.height },
      textOf: (one: SvgElement) => withProcessColors(svgText(one), ids, lanes),
    };
  }, [diagram, seen?.top, seen?.bottom]);
}

function Diagram({ shown, room }: { readonly shown: OpenProtocol; readonly room: number }) {
  const free = room - (branchOf(shown.session).length > stepsWithoutMap ? widthOfMap : 0);
  const placed = useDiagram(shown, free);
  const { causes, ids, lanes, ordered, diagram, border, runs, closed } = placed;
  const holder = useRef<HTMLDivElement>(null);
  const { seen, look } = useSeenPart(holder);
  const { numbers, ...drawing } = useDrawing(placed, seen);
  const [chosen, choose] = useState('');
  const drag = useStepDrag(shown, diagram);
  const { pointed, ...operating } = usePointing(drag);
  const node = selectedNode(shown.session);
  const selected = node.depth;
  const offending = offendingIn(offendersAt(node));
  // The step under the pointer takes precedence.
  const step = pointed ?? selected;
  const width = border ?? diagram.width;
  useMarks(holder, { ...placed, ...drawing, look }, { step, selected });
  return (
    <>
      <CausesText step={step} causes={causes[step - 1]} />
      {drag.says === undefined ? (
        <SwapButton shown={shown} step={selected} />
      ) : (
        <p class="swap">{drag.says}</p>
      )}
      <LaneTools {...{ ids, lanes, chosen }} />
      <CollapseButton runs={runs} />
      <div class="spacetime">
        <div
          ref={holder}
          class={`picture${drag.says === undefined ? '' : ' dragging'}`}
          tabIndex={0}
          role="group"
          aria-label="Space-time diagram of the branch; the steps as a list are below it"
          {...operating}
        >
          <div style={`width: min(${width}px, max(100%, ${smallest * width}px))`}>
            <LaneHeads
              {...{ ids, lanes, width, chosen, choose, offending }}
              drawn={diagram.lanes}
            />
            <div class="beside-numbers">
              {/* What was cut off at one border is not at another. */}
              <PictureView key={border} {...drawing} />
              {smallest * width > free && <StepNumbers {...numbers} />}
            </div>
          </div>
        </div>
        {diagram.happenings.length > stepsWithoutMap && (
          <Minimap {...{ diagram, ids, width, selected, holder }} />
        )}
      </div>
      <StepList shown={shown} causes={causes} hidden={lanes.hidden} closed={closed} />
      <SavePicture
        name={`${shown.entry.name}-space-time`}
        draw={(theme) => withProcessColors(spacetimeSvg(ordered, { theme }), ids, lanes)}
      />
    </>
  );
}

/** Handles pointer input on steps. */
function usePointing(drag: ReturnType<typeof useStepDrag>) {
  const [pointed, point] = useState<number | undefined>(undefined);
  return {
    pointed,
    onPointerOver: ({ target }: PointerEvent) => point(stepAt(target)),
    onPointerLeave: () => {
      point(undefined);
      drag.cancel();
    },
    onPointerDown: (event: PointerEvent) => drag.begin(stepAt(event.target), event),
    onPointerMove: drag.move,
    onPointerUp: drag.end,
    onClick: ({ target }: MouseEvent) => {
      const clicked = stepAt(target);
      if (clicked !== undefined) goTo({ step: clicked });
    },
  };
}

interface Marked extends ReturnType<typeof useDiagram> {
  readonly picture: SvgElement;
  readonly look: () => void;
}

/** Updates the highlights without rendering the diagram again. */
function useMarks(
  holder: RefObject<HTMLElement | null>,
  { picture, diagram, border, causes, look }: Marked,
  { step, selected }: { readonly step: number; readonly selected: number },
): void {
  useLayoutEffect(() => {
    if (holder.current) leaveOutCut(holder.current, border);
  }, [picture, border]);
  useLayoutEffect(() => {
    if (holder.current) markCauses(holder.current, step, causes[step - 1]);
  }, [picture, step]);
  useLayoutEffect(() => {
    const row = diagram.rows.find((one) => one.step === selected) ?? { top: 0, bottom: 0 };
    if (holder.current === null) return;
    keepInSight(holder.current, row);
    const lane = diagram.happenings.find((one) => one.step === selected)?.lane;
    if (lane !== undefined) keepLaneInSight(holder.current, lane, diagram);
    // Render the new part before it becomes visible.
    look();
  }, [diagram, selected]);
}

/** Highlights the causal past and future of a step. */
function markCauses(holder: Element, step: number, causes: Causes | undefined): void {
  const marks = new Map<number, string>([
    ...(causes?.past ?? []).map((number) => [number, 'past'] as const),
    ...(causes?.future ?? []).map((number) => [number, 'future'] as const),
    [step, 'itself'],
  ]);
  for (const drawn of holder.querySelectorAll<SVGElement>('[data-step]')) {
    const mark = marks.get(Number(drawn.dataset.step));
    // Setting an attribute, even to the same value, makes the browser recompute styles.
    if (mark === drawn.dataset.cause) continue;
    if (mark === undefined) delete drawn.dataset.cause;
    else drawn.dataset.cause = mark;
  }
}

/** Scrolls the diagram, but not the page, to a step. */
function keepInSight(holder: HTMLElement, { top, bottom }: Pick<StepRow, 'top' | 'bottom'>): void {
  const heads = holder.querySelector('.lane-heads')?.clientHeight ?? 0;
  const scale = scaleOf(holder);
  const above = top * scale;
  const below = bottom * scale + heads - holder.clientHeight;
  if (above < holder.scrollTop) holder.scrollTop = above - 8;
  else if (below > holder.scrollTop) holder.scrollTop = below + 8;
}

/** Scrolls the diagram sideways to a lane and its labels. */
function keepLaneInSight(holder: HTMLElement, lane: number, diagram: Spacetime): void {
  const { lanes, gap, numbersRight } = diagram;
  const scale = scaleOf(holder);
  const x = (lanes[lane]?.x ?? 0) * scale;
  const [left, right] = [x - (gap / 2 + numbersRight) * scale, x + gap * scale];
  if (left < holder.scrollLeft) holder.scrollLeft = left;
  else if (right > holder.scrollLeft + holder.clientWidth)
    holder.scrollLeft = right - holder.clientWidth;
}

/** The step under the pointer; undefined if there is none. */
function stepAt(target: EventTarget | null): number | undefined {
  const drawn = target instanceof Element ? target.closest<SVGElement>('[data-step]') : null;
  return drawn === null ? undefined : Number(drawn.dataset.step);
}

/** Collapses or expands runs of local steps. */
function CollapseButton({ runs }: { readonly runs: readonly LocalRun[] }) {
  if (runs.length === 0) return null;
  return (
    <p class="buttons">
      <button
        type="button"
        aria-pressed={isCollapsed.value}
        onClick={() => (isCollapsed.value = !isCollapsed.value)}
      >
        Collapse local steps
      </button>
      {isCollapsed.value && (
        <span class="quiet">
          Consecutive steps of one process that neither send nor receive are shown as one event.
          Click it to expand it.
        </span>
      )}
    </p>
  );
}

interface StepNumbersProps {
  /** The rendered part of the diagram. */
  readonly part: Spacetime;
  /** The visible size of the diagram. */
  readonly shown: Pick<Picture, 'width' | 'height'>;
  /** The height of the whole picture. */
  readonly height: number;
}

const nothing = { cuts: [], lanes: [], timers: [], arrows: [], happenings: [] } as const;

/** The step numbers, which stay visible during horizontal scrolling. */
function StepNumbers({ part, shown, height }: StepNumbersProps) {
  const { numbersRight: width, body } = part;
  const picture = useMemo(() => {
    const numbers = diagramPicture({ ...part, ...nothing, heading: [], legend: [] });
    return pictureElement({ ...numbers, width, height }, { id: 'lab-step-numbers' });
  }, [part, height]);
  // The heading and the legend have no step numbers.
  const cut = [body.top, shown.height - body.bottom].map((y) => `${(100 * y) / shown.height}%`);
  const style = `width: ${(100 * width) / shown.width}%; clip-path: inset(${cut.join(' 0 ')})`;
  return (
    <div class="step-numbers" aria-hidden="true" style={style}>
      <PictureView picture={picture} ratio={`${width} / ${shown.height}`} />
    </div>
  );
}

/** The space before the next lane. */
const beforeNext = 12;

/**
 * The right border of the visible lanes. Hidden lanes are beyond it.
 *
 * @returns undefined if no lane is hidden.
 */
function borderOf({ lanes, gap }: Spacetime, { shown, hidden }: Lanes): number | undefined {
  const last = lanes[shown.length - 1];
  return hidden.length === 0 || last === undefined ? undefined : last.x + gap - beforeNext;
}

/** Crops the picture to the visible lanes, without the legend. */
function cropped(
  picture: Picture,
  { legend, height }: Spacetime,
  border: number | undefined,
): Picture {
  if (border === undefined) return picture;
  const bottom = Math.round((legend[0]?.at.y ?? height) - 16);
  return { ...picture, width: Math.round(border), height: bottom };
}

/** Hides labels that the border would cut. Lines may cross it. */
function leaveOutCut(holder: Element, border: number | undefined): void {
  if (border === undefined) return;
  for (const part of holder.querySelectorAll<SVGGraphicsElement>(
    '.step, .chip, .name, .pill, .halo',
  )) {
    if (part.matches('.step:has(.across)')) continue;
    const { x, width } = part.getBBox();
    if (x + width > border) part.style.display = 'none';
  }
}

/** The height of a part that is rendered at once, in units of the picture. */
const partHeight = 200;

/**
 * The part of the diagram to render: the visible one, with a margin above and below.
 *
 * @returns The part, undefined when printing; and a function that updates it.
 */
function useSeenPart(holder: RefObject<HTMLElement | null>) {
  const [{ first, last }, look] = useVisibleParts(holder, (scrolled) => {
    const partAt = (y: number) => Math.floor(y / scaleOf(scrolled) / partHeight);
    const { scrollTop, clientHeight } = scrolled;
    return { first: partAt(scrollTop), last: partAt(scrollTop + clientHeight) };
  });
  const seen = { top: (first - 1) * partHeight, bottom: (last + 2) * partHeight };
  return { look, seen: isPrinted.value ? undefined : seen };
}

/** The scale of the diagram, which depends on the width of the pane. */
function scaleOf(holder: HTMLElement): number {
  const drawn = holder.querySelector<SVGSVGElement>('.drawn svg');
  return drawn === null ? 1 : drawn.clientHeight / drawn.viewBox.baseVal.height;
}
