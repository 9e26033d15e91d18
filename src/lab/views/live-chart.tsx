import { signal } from '@preact/signals';
import { useEffect, useMemo, useRef } from 'preact/hooks';
import { namesOfArrow } from '../../report/pictures/chart/brief.ts';
import type { ChartLayout } from '../../report/pictures/chart/layout.ts';
import { chartPicture } from '../../report/pictures/chart/picture.ts';
import {
  element,
  pictureElement,
  pictureText,
  type SvgElement,
} from '../../report/pictures/svg.ts';
import type { ChartOutline } from '../../engine/statechart/chart-outline.ts';
import { answerQuestion, askedProcess } from '../commands/lesson.ts';
import { goTo } from '../commands/steps.ts';
import { guardSurroundings, stepsEntering } from '../session/charts.ts';
import { checking, offendersAt, type OpenProtocol } from '../state/lab.ts';
import { announcement } from '../state/page.ts';
import { PictureView, SavePicture, scrollTo } from './picture.tsx';
import type { ChartNow } from '../../traces/simulation/chart-now.ts';
import { branchOf, selectedNode } from '../../traces/simulation/run.ts';

/** The chart of a process in the selected step. */
export interface ChartProps {
  readonly chart: ChartNow;
  readonly shown: OpenProtocol;
}

interface DrawingProps extends ChartProps {
  readonly layout: ChartLayout;
  /** Receives the name of a clicked transition that is possible. */
  readonly take: (arrow: string) => void;
}

/** The picture of a chart, scrolled to the current state or to the last one before a crash. */
export function ChartDrawing({ chart, shown, layout, take }: DrawingProps) {
  const { id, active, lost, ways } = chart;
  const holder = useRef<HTMLDivElement>(null);
  const never = untakenIn(chart);
  const offends = offendersAt(selectedNode(shown.session)).has(`${id} state`);
  const picture = useMemo(
    () => pictureNow({ chart, shown }, layout, new Set(never), offends),
    [chart, layout, never, offends],
  );
  const svg = useMemo(() => pictureElement(picture, { id: `chart-${id}` }), [picture]);
  useEffect(() => {
    const boxes = holder.current?.querySelectorAll('.state:is(.active, .lost) > .box') ?? [];
    const last = [...boxes].at(-1);
    if (last !== undefined) scrollTo(holder.current as Element, last, 0.25);
  }, [layout, [...active, ...lost].join()]);
  const choosePart = ({ target }: Event) => {
    if (askedProcess.value === id && answeredBy(chart, target)) return;
    const path = partAt(target, 'data-state');
    const possible = namesOfArrow(partAt(target, 'data-arrow') ?? '').find((one) => ways.has(one));
    if (possible !== undefined) take(possible);
    else if (path !== undefined) inspectState({ id, path });
  };
  const label = `Picture of the chart of ${id}. The same chart is below as a list`;
  return (
    <>
      <div
        ref={holder}
        class="picture"
        tabIndex={0}
        role="group"
        aria-label={label}
        onClick={choosePart}
      >
        <PictureView picture={svg} />
      </div>
      <SavePicture
        name={`${shown.entry.name}-${id}`}
        draw={(theme) => pictureText(picture, { theme })}
      />
    </>
  );
}

/** The names of the transitions that are never taken; undefined until a complete check. */
export function untakenIn({ role }: ChartNow): readonly string[] | undefined {
  const known = checking.value;
  return known.kind === 'done' ? known.checked.untaken[role] : undefined;
}

/** Draws a chart with its marks. The tooltip of a transition has the result of its guard. */
function pictureNow(
  { chart, shown }: ChartProps,
  layout: ChartLayout,
  never: ReadonlySet<string>,
  offends: boolean,
) {
  const { id, outline, taken, visited, ways } = chart;
  // The root is always active, so marking it adds nothing.
  const inside = (paths: ReadonlySet<string>) => new Set([...paths].filter((path) => path !== ''));
  const active = inside(chart.active);
  const lost = inside(chart.lost);
  const offending = new Set([...active].filter((path) => offends && canRest(outline, path)));
  const classes = { lost, visited: inside(visited), can: ways, offends: offending };
  const picture = chartPicture(layout, { active, taken, never, classes });
  const { guardOf } = guardSurroundings(selectedNode(shown.session));
  const titled = (part: SvgElement) => {
    const arrow = outline.arrows.find(({ name }) => name === part.attributes['data-arrow']);
    if (arrow === undefined) return part;
    const now = chart.active.has(arrow.source) ? guardOf(id, arrow)?.text : undefined;
    const title = never.has(arrow.name) ? 'never taken in this model' : now;
    if (title === undefined) return part;
    return { ...part, children: [...part.children, element('title', {}, [title])] };
  };
  return { ...picture, content: picture.content.map(titled) };
}

/** Answers a lesson's question if the click was on a possible state. */
function answeredBy({ outline }: ChartNow, target: EventTarget | null): boolean {
  const path = partAt(target, 'data-state');
  if (path === undefined || !canRest(outline, path)) return false;
  answerQuestion(path);
  return true;
}

/** Whether a state has no states inside it. */
function canRest({ states }: ChartOutline, path: string): boolean {
  const kind = states.find((one) => one.path === path)?.kind;
  return kind === 'atomic' || kind === 'final';
}

/** The name of the clicked part; undefined if there is none. */
function partAt(
  target: EventTarget | null,
  attribute: 'data-arrow' | 'data-state',
): string | undefined {
  const part = target instanceof Element ? target.closest(`[${attribute}]`) : null;
  return part?.getAttribute(attribute) ?? undefined;
}

/** A state of a process's chart. */
interface InspectedState {
  /** The id of the process. */
  readonly id: string;
  readonly path: string;
}

/** The state whose details are open; undefined if there is none. */
const inspected = signal<InspectedState | undefined>(undefined);

/** Opens the details of a state, or closes them if they are open. */
export function inspectState({ id, path }: InspectedState): void {
  const isOpen = inspected.value?.id === id && inspected.value.path === path;
  inspected.value = isOpen ? undefined : { id, path };
  if (!isOpen) announcement.value = `About ${nameOf(path)} of ${id}: see below the picture.`;
}

/** The details of a state: its description, its actions and when it was entered. */
export function StateDetails({ chart, shown }: ChartProps) {
  const { id, outline, active } = chart;
  const state = outline.states.find(
    ({ path }) => id === inspected.value?.id && path === inspected.value.path,
  );
  if (state === undefined) return null;
  const { path, kind, description, tags, entry, exit } = state;
  const { session } = shown;
  return (
    <section class="box-details" aria-label={`${nameOf(path)} of ${id}`}>
      <p>
        <strong>{nameOf(path)}</strong>{' '}
        <span class="quiet">
          {kind}, {active.has(path) ? 'active now' : 'not active now'}
          {tags.length > 0 && `, tagged ${tags.join(', ')}`}
        </span>
      </p>
      {description !== null && <p>{description}</p>}
      <p>{effectsText('On entry', entry)}</p>
      <p>{effectsText('On exit', exit)}</p>
      <Entries steps={stepsEntering(branchOf(session), { id, path })} />
      <button type="button" class="small" onClick={() => (inspected.value = undefined)}>
        Close
      </button>
    </section>
  );
}

function Entries({ steps }: { readonly steps: readonly number[] }) {
  if (steps.length === 0) return <p>No step of this branch enters it.</p>;
  return (
    <p class="buttons">
      Entered{' '}
      {steps.map((step) => (
        <button type="button" class="small" key={step} onClick={() => goTo({ step })}>
          {step === 0 ? 'in the initial state' : `in step ${step}`}
        </button>
      ))}
    </p>
  );
}

/** The name of a state. The root has an empty path. */
function nameOf(path: string): string {
  return path === '' ? 'the whole chart' : path;
}

function effectsText(when: string, effects: readonly string[]): string {
  return effects.length === 0 ? `${when}: nothing.` : `${when}: ${effects.join('; ')}.`;
}
