import { useMemo, useState } from 'preact/hooks';
import { runsByStep, runText, type Causes, type LocalRun } from '../../report/causality.ts';
import type { Spacetime } from '../../report/spacetime/diagram.ts';
import { actionSentence } from '../../report/step-words.ts';
import { goTo, swapWithBefore } from '../commands/steps.ts';
import { swapped } from '../session/swap.ts';
import type { OpenProtocol } from '../state/lab.ts';
import { OnDemand, ListPartTools, useListPart } from './deferred-render.tsx';
import { useRoving } from './pane.tsx';
import { branchOf } from '../../traces/simulation/run.ts';

interface StepListProps {
  readonly shown: OpenProtocol;
  /** The causes of each step. */
  readonly causes: readonly Causes[];
  /** The processes with hidden lanes, whose steps are left out. */
  readonly hidden: readonly string[];
  /** The collapsed runs of local steps. */
  readonly closed: readonly LocalRun[];
}

/** The steps of the diagram, as a list. */
export function StepList(props: StepListProps) {
  return (
    <OnDemand class="step-list" summary="The steps as a list">
      {() => <StepRows {...props} />}
    </OnDemand>
  );
}

function StepRows({ shown: { session }, causes, hidden, closed }: StepListProps) {
  const runAt = runsByStep(closed);
  const branch = branchOf(session);
  const roving = useRoving<HTMLOListElement>();
  const rows = branch.filter(({ taken, depth }) => {
    if (taken === undefined || (runAt.get(depth)?.from ?? depth) < depth) return false;
    return !('process' in taken.action && hidden.includes(taken.action.process));
  });
  const part = useListPart(
    rows.length,
    rows.findIndex(({ id }) => id === session.selected),
  );
  return (
    <>
      {hidden.length > 0 && (
        <p class="quiet">
          Steps of {hidden.join(', ')} are not listed, because their lanes are hidden.
        </p>
      )}
      <ListPartTools part={part} label="the list of steps" />
      <ol {...roving}>
        {rows.slice(part.from, part.to).map(
          ({ id, depth, taken }) =>
            taken !== undefined && (
              <li key={id}>
                <button
                  type="button"
                  aria-current={id === session.selected ? 'step' : undefined}
                  onClick={() => goTo({ step: depth })}
                >
                  {runSays(runAt.get(depth), causes) ??
                    `${depth}. ${actionSentence(taken)}: ${causesText(causes[depth - 1])}`}
                </button>
              </li>
            ),
        )}
      </ol>
    </>
  );
}

/** Describes a collapsed run, with the past of its first step and the future of its last one. */
function runSays(run: LocalRun | undefined, causes: readonly Causes[]): string | undefined {
  if (run === undefined) return undefined;
  const { process, from, until } = run;
  const { past = [] } = causes[from - 1] ?? {};
  const { future = [] } = causes[until - 1] ?? {};
  return `${from}-${until}. A run of ${runText(run)} at ${process}: ${causesText({ past, future })}`;
}

interface CausesTextProps {
  /** The step to describe; 0 for none. */
  readonly step: number;
  readonly causes: Causes | undefined;
}

/** Describes the causal past and future of a step. */
export function CausesText({ step, causes }: CausesTextProps) {
  return (
    <p class="causes">
      {causes === undefined
        ? 'Select a step, or point at it, to see its causal past and future.'
        : `Step ${step}: ${causesText(causes)}.`}{' '}
      <span class="cause-key" data-cause="past">
        past
      </span>{' '}
      <span class="cause-key" data-cause="future">
        future
      </span>
    </p>
  );
}

/** Swaps the selected step with the one before it, or explains why this is not possible. */
export function SwapButton({
  shown,
  step,
}: {
  readonly shown: OpenProtocol;
  readonly step: number;
}) {
  const { model, session } = shown;
  const swap = useMemo(
    () => (step < 2 ? undefined : swapped(session, step)),
    [model, session, step],
  );
  if (swap === undefined) return null;
  return (
    <p class="swap">
      {swap.kind === 'possible' ? (
        <button type="button" onClick={() => swapWithBefore(step)}>
          ⇅ Swap steps {step - 1} and {step}
        </button>
      ) : (
        <span class="quiet">{refusalText(step, swap.because)}</span>
      )}
    </p>
  );
}

/** The causal past and future of a step, in words. */
function causesText(causes: Causes | undefined): string {
  return causes === undefined ? '' : `${pastText(causes)}, ${futureText(causes)}`;
}

function pastText({ past }: Causes): string {
  return past.length === 0 ? 'depends on no earlier step' : `depends on ${numbersText(past)}`;
}

function futureText({ future }: Causes): string {
  return future.length === 0 ? 'no later step depends on it' : `needed by ${numbersText(future)}`;
}

/** Formats numbers as ranges: `1-3, 5`. */
function numbersText(numbers: readonly number[]): string {
  const ranges: { from: number; to: number }[] = [];
  for (const number of numbers) {
    const last = ranges.at(-1);
    if (last?.to === number - 1) last.to = number;
    else ranges.push({ from: number, to: number });
  }
  return ranges.map(({ from, to }) => (from === to ? `${from}` : `${from}-${to}`)).join(', ');
}

/** A dragged step, and the step under the pointer. */
interface Drag {
  readonly from: number;
  readonly over: number;
}

/**
 * Swaps neighboring steps by dragging.
 *
 * @returns The handlers, and a description of the result; undefined while nothing is dragged.
 */
export function useStepDrag(shown: OpenProtocol, { rows, height }: Spacetime) {
  const [drag, setDrag] = useState<Drag | undefined>(undefined);
  const later = drag === undefined ? 0 : Math.max(drag.from, drag.over);
  const isNear = drag !== undefined && Math.abs(drag.from - drag.over) === 1;
  const swap = isNear ? swapped(shown.session, later) : undefined;
  /** The step under the pointer; for a collapsed run, the end nearer to the dragged step. */
  const rowAt = ({ clientY, currentTarget }: PointerEvent): number | undefined => {
    const svg = currentTarget instanceof Element ? currentTarget.querySelector('svg') : null;
    const box = svg?.getBoundingClientRect();
    if (box === undefined) return undefined;
    const shownHeight = svg?.viewBox.baseVal.height ?? height;
    const y = ((clientY - box.top) / box.height) * shownHeight;
    const { step, until = step } = rows.find(({ top, bottom }) => y >= top && y < bottom) ?? {};
    return until !== undefined && drag !== undefined && drag.from > until ? until : step;
  };
  return {
    says: drag && drag.from !== drag.over ? wordsOf(drag, later, swap) : undefined,
    begin: (step: number | undefined, { pointerType, button }: PointerEvent) => {
      // Touch scrolls, and can use the button instead.
      if (step !== undefined && pointerType !== 'touch' && button === 0)
        setDrag({ from: step, over: step });
    },
    move: (event: PointerEvent) => {
      const over = drag && rowAt(event);
      if (drag !== undefined && over !== undefined && over !== drag.over)
        setDrag({ ...drag, over });
    },
    end: () => {
      if (swap?.kind === 'possible') swapWithBefore(later);
      setDrag(undefined);
    },
    cancel: () => setDrag(undefined),
  };
}

function wordsOf(
  { from }: Drag,
  later: number,
  swap: ReturnType<typeof swapped> | undefined,
): string {
  if (swap === undefined) return `Step ${from} can only be swapped with its neighbors.`;
  return swap.kind === 'possible'
    ? `Release to swap steps ${later - 1} and ${later}.`
    : refusalText(later, swap.because);
}

/** Explains why two steps cannot be swapped. */
function refusalText(step: number, because: string): string {
  return `Step ${step} cannot be moved before step ${step - 1}: ${because}.`;
}
