import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { causality, localRuns, type Causes } from '../../report/pictures/causality.ts';
import { compactDiagram, compactPicture } from '../../report/pictures/spacetime/compact.ts';
import { pictureElement } from '../../report/pictures/svg.ts';
import { branchOf, selectedNode } from '../../traces/simulation/run.ts';
import { currentTrace } from '../commands/export.ts';
import { goTo, swapWithBefore } from '../commands/steps.ts';
import { lanesOf } from '../session/lanes.ts';
import { swapped } from '../session/swap.ts';
import type { OpenProtocol } from '../state/lab.ts';
import { arrangement, isCollapsed, isPrinted, maximizedPane } from '../state/layout.ts';
import { DeferredRender } from './deferred-render.tsx';
import { shownMistake } from './mistake.ts';
import { Pane } from './pane.tsx';
import { FittedPicture, PictureView, drawnNumberAt } from './picture.tsx';
import { LaneHeads } from './spacetime-lanes.tsx';
import { looksAt } from './words.tsx';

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
            <FittedPicture>{(width) => <Diagram shown={drawn} width={width} />}</FittedPicture>
          )}
        </DeferredRender>
      )}
    </Pane>
  );
}

/** A long diagram is drawn in parts of this height, near the visible one. */
const partHeight = 400;

function Diagram({ shown, width }: { readonly shown: OpenProtocol; readonly width: number }) {
  const trace = currentTrace(shown);
  const node = selectedNode(shown.session);
  const causes = useMemo(() => causality(trace), [trace]);
  const runs = useMemo(() => localRuns(trace), [trace]);
  // Don't collapse the group of local steps that contains the selected step.
  const open = isCollapsed.value
    ? runs.find(({ from, until }) => from <= node.depth && node.depth <= until)
    : 'all';
  const ids = trace.start.processes.map(({ id }) => id);
  const lanes = lanesOf(ids, arrangement.value);
  const mistake = shownMistake(shown);
  const diagram = useMemo(() => {
    const closed = open === 'all' ? [] : runs.filter((run) => run !== open);
    return compactDiagram(trace, { width, shown: lanes.shown, runs: closed, mistake });
  }, [trace, arrangement.value, open, width, mistake?.step]);
  const [part, setPart] = useState(0);
  const picture = useMemo(() => {
    const top = isPrinted.value ? 0 : (part - 1) * partHeight;
    const bottom = isPrinted.value ? Infinity : (part + 2) * partHeight + innerHeight;
    const drawn = compactPicture(diagram, { top, bottom, looksAt });
    return pictureElement(drawn, { id: 'lab-spacetime' });
  }, [diagram, part, isPrinted.value]);
  const holder = useRef<HTMLDivElement>(null);
  const look = () => setPart(Math.floor((holder.current?.scrollTop ?? 0) / partHeight));
  const [pointed, point] = useState<number | undefined>(undefined);
  // The step under the pointer takes precedence.
  const step = pointed ?? node.depth;
  useLayoutEffect(() => markCauses(holder.current, step, causes[step - 1]), [picture, step]);
  useLayoutEffect(() => {
    keepInSight(holder.current, diagram.rows[node.depth - 1]?.y ?? 0);
    look();
  }, [diagram, node]);
  return (
    <>
      <LaneHeads {...{ ids, lanes, diagram, node }} />
      <div
        ref={holder}
        class="picture"
        tabIndex={0}
        role="group"
        aria-label="Space-time diagram of the branch; the tab Steps lists the same steps"
        onScroll={look}
        onPointerMove={({ target }) => point(drawnNumberAt(target, 'step'))}
        onPointerLeave={() => point(undefined)}
        onClick={({ target }) => goTo({ step: drawnNumberAt(target, 'step') ?? node.depth })}
      >
        <PictureView picture={picture} />
      </div>
      <p class="buttons quiet">
        <span class="causes grow">{causesText(step, causes[step - 1])}</span>
        <SwapButton shown={shown} step={node.depth} />
        {runs.length > 0 && (
          <button
            type="button"
            class="small"
            aria-pressed={isCollapsed.value}
            onClick={() => (isCollapsed.value = !isCollapsed.value)}
          >
            Collapse local steps
          </button>
        )}
      </p>
    </>
  );
}

/**
 * Highlights a step, and fades those that are concurrent with it, without rendering the diagram
 * again.
 */
function markCauses(holder: Element | null, step: number, causes: Causes | undefined): void {
  const related = new Set([...(causes?.past ?? []), ...(causes?.future ?? [])]);
  for (const drawn of holder?.querySelectorAll<SVGElement>('[data-step]') ?? []) {
    const own = Number(drawn.dataset.step);
    const other = step > 0 && !related.has(own) ? 'concurrent' : own < step ? 'past' : 'future';
    const mark = own === step ? 'itself' : other;
    // Setting an attribute, even to the same value, makes the browser recompute styles.
    if (mark !== drawn.dataset.cause) drawn.dataset.cause = mark;
  }
}

/** Scrolls the diagram, but not the page, to a height. */
function keepInSight(holder: HTMLElement | null, y: number): void {
  if (holder === null) return;
  const least = y + 40 - holder.clientHeight;
  holder.scrollTop = Math.min(Math.max(holder.scrollTop, least), y - 40);
}

/** The causal past and future of a step, in words. */
function causesText(step: number, causes: Causes | undefined): string {
  if (causes === undefined) return 'Point at a step to see what it depends on.';
  const { past, future } = causes;
  const needed = future.length === 0 ? '' : `, and leads to ${numbersText(future)}`;
  return `Step ${step} depends on ${numbersText(past) || 'no earlier step'}${needed}.`;
}

/** Formats ascending numbers as ranges: `1-3, 5`. */
function numbersText(numbers: readonly number[]): string {
  const firsts = numbers.filter((number, index) => numbers[index - 1] !== number - 1);
  const lasts = numbers.filter((number, index) => numbers[index + 1] !== number + 1);
  return firsts.map((from, at) => (from === lasts[at] ? from : `${from}-${lasts[at]}`)).join(', ');
}

/**
 * Swaps the selected step with the one before it. If that is not possible, the maximized pane says
 * why.
 */
function SwapButton({ shown, step }: { readonly shown: OpenProtocol; readonly step: number }) {
  const { session } = shown;
  const swap = useMemo(() => (step < 2 ? undefined : swapped(session, step)), [session, step]);
  if (swap === undefined) return null;
  return swap.kind === 'possible' ? (
    <button type="button" class="small swap" onClick={() => swapWithBefore(step)}>
      Swap steps {step - 1} and {step}
    </button>
  ) : (
    <span class={maximizedPane.value === 'spacetime' ? 'swap' : 'swap unseen'}>
      Step {step} cannot be moved before step {step - 1}: {swap.because}.
    </span>
  );
}
