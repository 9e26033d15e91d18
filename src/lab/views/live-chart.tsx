import { signal } from '@preact/signals';
import type { RefObject } from 'preact';
import { useEffect, useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { namesOfArrow } from '../../report/chart/brief.ts';
import type { ChartLayout } from '../../report/chart/layout.ts';
import { chartPicture } from '../../report/chart/picture.ts';
import { around } from '../../report/geometry.ts';
import { element, pictureText, type SvgElement } from '../../report/svg.ts';
import type { ChartOutline, OutlineArrow } from '../../engine/statechart/chart-outline.ts';
import { answerQuestion, askedProcess } from '../commands/lesson.ts';
import { goTo } from '../commands/steps.ts';
import { stepsEntering } from '../session/charts.ts';
import type { OpenProtocol } from '../state/lab.ts';
import { isGuided } from '../state/layout.ts';
import { announcement } from '../state/page.ts';
import { scrollTo } from './picture.tsx';
import type { ChartNow } from '../../traces/simulation/chart-now.ts';
import { branchOf } from '../../traces/simulation/run.ts';

/** A chart with its layout. */
export interface LiveChartProps {
  readonly chart: ChartNow;
  readonly layout: ChartLayout;
  /** Receives the name of a clicked transition that is possible. */
  readonly take: (arrow: string) => void;
  /** The current result of a transition's guard; undefined without one. */
  readonly tooltip: (arrow: OutlineArrow) => string | undefined;
  /** The transitions that are never taken. */
  readonly never: ReadonlySet<string>;
  /** Whether a violated property reads the current state. */
  readonly offends: boolean;
  /** The markers of the processes that share the chart; empty for one process. */
  readonly chips: string;
  /** Receives the id of a process whose marker was clicked. */
  readonly choose: (id: string) => void;
}

/** Whether charts are scaled to the width of the pane. */
export const areChartsFitted = signal(false);

/** The picture of a chart. It is rendered once; only its highlights change. */
export function ChartDrawing(props: LiveChartProps) {
  const { chart, layout, take, chips, choose } = props;
  const { id, active, lost, ways } = chart;
  const holder = useRef<HTMLDivElement>(null);
  const svg = useMemo(() => {
    const picture = chartPicture(layout, {});
    const content = [...picture.content, ...innerArrows(layout)];
    return pictureText({ ...picture, content }, { id: `chart-${id}` });
  }, [layout, id]);
  useLayoutEffect(() => {
    if (holder.current !== null) showMarks(holder.current, props);
  }, [svg, marksText(props)]);
  useLayoutEffect(() => {
    if (holder.current !== null) showChips(holder.current, chips);
  }, [svg, chips]);
  useSight(holder, [svg, ...active, ...lost]);
  const choosePart = (target: EventTarget | null) => {
    const chip = partAt(target, 'data-chip');
    if (chip !== undefined) return choose(chip);
    if (askedProcess.value === id && answeredBy(chart, target)) return;
    const arrow = partAt(target, 'data-arrow');
    const path = partAt(target, 'data-state');
    const possible = namesOfArrow(arrow ?? '').find((name) => ways.has(name));
    if (possible !== undefined) take(possible);
    else if (arrow === undefined && path !== undefined) inspectState({ id, path });
  };
  return (
    <div
      ref={holder}
      class="picture"
      data-fitted={areChartsFitted.value || isGuided.value}
      tabIndex={0}
      role="group"
      aria-label={`Picture of the chart of ${id}. ↑ and ↓ move between states, Enter shows details. The same chart is below as a list`}
      onClick={({ target }) => choosePart(target)}
      onPointerOver={({ target }) => showTitle(target, props)}
      onKeyDown={(event) => {
        const { key, currentTarget } = event;
        const reached = moveAmongBoxes(currentTarget, key);
        const chosen = key === 'Enter' ? boxAtKeys(currentTarget) : undefined;
        if (reached !== undefined) announcement.value = nameOf(partAt(reached, 'data-state') ?? '');
        else if (chosen !== undefined) choosePart(chosen);
        else return;
        event.preventDefault();
      }}
      // Faultline generates this SVG and escapes its labels.
      dangerouslySetInnerHTML={{ __html: svg }}
    />
  );
}

type Marks = Pick<LiveChartProps, 'chart' | 'never' | 'offends'>;

/** A key that changes only with the highlights. */
function marksText({ chart, never, offends }: Marks): string {
  const { active, lost, taken, visited, ways } = chart;
  const marked = [active, lost, taken, visited, ways.keys(), never].map((names) =>
    [...names].join(),
  );
  return [...marked, offends].join(' ');
}

function showMarks(picture: HTMLElement, { chart, never, offends }: Marks): void {
  const { outline, active, lost, taken, visited, ways } = chart;
  for (const part of picture.querySelectorAll('[data-state]')) {
    const path = part.getAttribute('data-state') ?? '';
    // The root is always active, so marking it adds nothing.
    part.classList.toggle('active', path !== '' && active.has(path));
    part.classList.toggle('lost', path !== '' && lost.has(path));
    part.classList.toggle('visited', visited.has(path));
    part.classList.toggle('offends', offends && active.has(path) && canRest(outline, path));
  }
  for (const part of picture.querySelectorAll('[data-arrow]')) {
    const names = namesOfArrow(part.getAttribute('data-arrow') ?? '');
    part.classList.toggle(
      'taken',
      names.some((name) => taken.has(name)),
    );
    part.classList.toggle(
      'can',
      names.some((name) => ways.has(name)),
    );
    part.classList.toggle(
      'never',
      names.every((name) => never.has(name)),
    );
  }
}

/** Shows the result of a guard as a tooltip. */
function showTitle(
  target: EventTarget | null,
  { chart, tooltip, never }: Pick<LiveChartProps, 'chart' | 'tooltip' | 'never'>,
): void {
  const part = target instanceof Element ? target.closest('[data-arrow]') : null;
  const name = part?.getAttribute('data-arrow');
  const arrow = chart.outline.arrows.find((one) => one.name === name);
  if (part === null || arrow === undefined) return;
  const now = chart.active.has(arrow.source) ? tooltip(arrow) : undefined;
  setTitle(part, never.has(arrow.name) ? 'never taken in this model' : now);
}

/** Scrolls to the current state of the process, or to the last one before a crash. */
function useSight(holder: RefObject<HTMLDivElement | null>, changing: readonly string[]): void {
  useEffect(() => {
    const boxes = holder.current?.querySelectorAll('.state:is(.active, .lost) > .box') ?? [];
    const last = [...boxes].at(-1);
    if (last !== undefined) scrollTo(holder.current as Element, last, 0.25);
  }, [changing.join(' '), areChartsFitted.value]);
}

/** Replaces the markers of the processes. */
function showChips(holder: Element, chips: string): void {
  holder.querySelector('.chips')?.remove();
  if (chips === '') return;
  const layer = document.createElementNS('http://www.w3.org/2000/svg', 'g');
  layer.setAttribute('class', 'chips');
  layer.innerHTML = chips;
  holder.querySelector('svg')?.append(layer);
}

/** Sets the tooltip of a part. */
function setTitle(part: Element, text: string | undefined): void {
  const known = [...part.children].find(({ localName }) => localName === 'title');
  if (text === undefined) {
    known?.remove();
    return;
  }
  const title = known ?? document.createElementNS('http://www.w3.org/2000/svg', 'title');
  title.textContent = text;
  if (known === undefined) part.prepend(title);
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
  attribute: 'data-arrow' | 'data-state' | 'data-chip',
): string | undefined {
  const part = target instanceof Element ? target.closest(`[${attribute}]`) : null;
  return part?.getAttribute(attribute) ?? undefined;
}

/** A state of a process's chart. */
export interface InspectedState {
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
export function StateDetails({
  chart,
  shown,
}: {
  readonly chart: ChartNow;
  readonly shown: OpenProtocol;
}) {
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

/** The class of the state that the keyboard has reached. */
const here = 'at-keys';

/** The state that the keyboard has reached; undefined if there is none. */
function boxAtKeys(holder: Element): Element | undefined {
  return holder.querySelector(`[data-state].${here}`) ?? undefined;
}

/**
 * Moves between states with the up and down keys.
 *
 * @returns The new state; undefined for other keys.
 */
function moveAmongBoxes(holder: Element, key: string): Element | undefined {
  const by = { ArrowDown: 1, ArrowUp: -1 }[key];
  if (by === undefined) return undefined;
  const boxes = [...holder.querySelectorAll('[data-state]')];
  const from = boxes.findIndex((box) => box.classList.contains(here));
  const to = boxes[Math.min(Math.max(from + by, 0), boxes.length - 1)];
  for (const box of boxes) box.classList.toggle(here, box === to);
  return to;
}

/** Clickable frames around internal transitions, which are lines inside a state. */
function innerArrows({ states }: ChartLayout): readonly SvgElement[] {
  return states.flatMap(({ content: { lines } }) => {
    const names = new Set(lines.flatMap(({ arrow }) => arrow ?? []));
    return [...names].map((name) => {
      const own = lines.filter(({ arrow }) => arrow === name);
      // The baseline of a line is 12 units below its top.
      const frame = around(
        own.map(({ x, y, width }) => ({ x: x - 3, y: y - 12, width: width + 6, height: 15 })),
      );
      return element('g', { class: 'inner-arrow', 'data-arrow': name }, [
        element('rect', { ...frame, rx: 4 }),
      ]);
    });
  });
}
