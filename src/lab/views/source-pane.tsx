import { signal } from '@preact/signals';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { mutationChanges } from '../session/faults.ts';
import { writtenArrows } from '../session/written-arrows.ts';
import { arrowAt, loadTexts, sourceIdOf, texts, type ChartSource } from '../state/chart-files.ts';
import type { OpenProtocol } from '../state/lab.ts';
import { notices, problemOf } from '../state/page.ts';
import { OnDemand } from './deferred-render.tsx';
import { Pane } from './pane.tsx';
import type { Model } from '../../protocol/model.ts';
import type { ChartNow } from '../../traces/simulation/chart-now.ts';
import { selectedNode } from '../../traces/simulation/run.ts';

/** The source code of the charts, rendered on demand. */
export function SourcePane({ shown }: { readonly shown: OpenProtocol }) {
  return (
    <Pane id="source" title="Source">
      <OnDemand summary="Source code of the statecharts">
        {() => <SourceText shown={shown} />}
      </OnDemand>
    </Pane>
  );
}

/** The id of the selected chart; by default the first one. */
const chosen = signal('');

/**
 * The source file of a chart. The last transition is highlighted, and pointing at a line highlights
 * its transition.
 */
function SourceText({ shown }: { readonly shown: OpenProtocol }) {
  const spec = shown.entry.name;
  useEffect(() => {
    loadTexts(spec).catch((error: unknown) => (notices.value = [problemOf(error)]));
  }, [shown.entry]);
  const known = texts.value.get(spec);
  const text = known?.find(({ id }) => id === chosen.value) ?? known?.[0];
  if (known === undefined) return null;
  if (text === undefined) return <p class="quiet">The source of this protocol is not available.</p>;
  return (
    <>
      <p class="buttons" role="group" aria-label="Chart">
        {known.map(({ id }) => (
          <button
            type="button"
            key={id}
            aria-pressed={id === text.id}
            onClick={() => (chosen.value = id)}
          >
            {id}
          </button>
        ))}
        <span class="quiet">{text.file}</span>
      </p>
      <Lines text={text} model={shown.model} charts={chartsOf(shown, text.id)} />
    </>
  );
}

interface LinesProps {
  readonly text: ChartSource;
  readonly model: Model;
  /** The processes with this chart. */
  readonly charts: readonly ChartNow[];
}

function Lines({ text, model, charts }: LinesProps) {
  const holder = useRef<HTMLOListElement>(null);
  const role = charts[0]?.role ?? '';
  const written = useMemo(() => writtenArrows(model, role), [model, role]);
  const inSource = (name: string) => (written === undefined ? name : written.get(name));
  /** The name of a transition of the source in the chart that runs; undefined if it doesn't run. */
  const inChart = (name: string | undefined) =>
    written === undefined ? name : written.entries().find(([, own]) => own === name)?.[0];
  const [pointedInChart, point] = usePointedArrow(charts.map(({ id }) => id));
  const pointed = pointedInChart && inSource(pointedInChart);
  const taken = new Set(charts.flatMap((chart) => [...chart.taken].map(inSource)));
  const names = Object.keys(text.arrows);
  const first = names.find((name) => taken.has(name)) ?? names.find((name) => !inChart(name));
  const wanted = text.arrows[pointed ?? first ?? '']?.[0];
  useEffect(() => {
    const line = holder.current?.children[(wanted ?? 0) - 1];
    if (!(line instanceof HTMLElement) || holder.current === null) return;
    // Scroll the text, not the page.
    holder.current.scrollTop = line.offsetTop - holder.current.offsetTop - 40;
  }, [wanted, text]);
  return (
    <>
      {written !== undefined && <MutationNote {...{ model, charts, written }} />}
      <ol class="source" ref={holder} tabIndex={0} aria-label={`Text of ${text.file}`}>
        {text.lines.map((html, index) => {
          const arrow = arrowAt(text, index + 1);
          const isTaken = arrow !== undefined && taken.has(arrow);
          const isChanged = arrow !== undefined && inChart(arrow) === undefined;
          const isPointed = arrow !== undefined && arrow === pointed;
          return (
            <li
              key={index}
              class={`${isTaken ? 'taken' : ''}${isPointed ? ' pointed' : ''}${isChanged ? ' changed' : ''}`}
              aria-current={isTaken ? 'step' : undefined}
              onPointerEnter={() => point(inChart(arrow))}
              onPointerLeave={() => point(undefined)}
            >
              {/* Faultline itself has marked it, and the text in it is escaped. */}
              <code dangerouslySetInnerHTML={{ __html: html }} />
            </li>
          );
        })}
      </ol>
    </>
  );
}

interface MutationNoteProps extends Omit<LinesProps, 'text'> {
  readonly written: ReadonlyMap<string, string>;
}

/** Says how the chart that runs differs from its source, and whether the last step was affected. */
function MutationNote({ model, charts, written }: MutationNoteProps) {
  const changes = useMemo(() => mutationChanges(model), [model]);
  const prefix = `${charts[0]?.role}: `;
  const own = changes.flatMap((one) => (one.startsWith(prefix) ? one.slice(prefix.length) : []));
  const isAffected = charts.some(({ outline, taken }) =>
    outline.arrows.some(({ name }) => taken.has(name) && !written.has(name)),
  );
  return (
    <p class="warn" id="source-changes">
      This is the source of the correct chart, and the chart that runs differs: {own.join('; ')}. A
      transition that is struck out doesn’t run as written.
      {isAffected && ' The last step took a changed transition.'}
    </p>
  );
}

function chartsOf({ session }: OpenProtocol, id: string): readonly ChartNow[] {
  return selectedNode(session).charts.filter((chart) => sourceIdOf(chart) === id);
}

/**
 * Links the transitions in the picture and in the source code.
 *
 * @param processes - The processes with this chart.
 * @returns The transition under the pointer, and a function to set it.
 */
function usePointedArrow(
  processes: readonly string[],
): readonly [string | undefined, (arrow: string | undefined) => void] {
  const [pointed, point] = useState<string | undefined>(undefined);
  const ids = processes.join(' ');
  useEffect(() => {
    const look = ({ target }: Event) => {
      if (!(target instanceof Element)) return;
      const chart = target.closest<HTMLElement>('[data-chart]')?.dataset.chart;
      if (chart === undefined || !ids.split(' ').includes(chart)) return;
      point(target.closest('[data-arrow]')?.getAttribute('data-arrow') ?? undefined);
    };
    document.addEventListener('pointerover', look);
    return () => document.removeEventListener('pointerover', look);
  }, [ids]);
  useEffect(() => {
    const drawn = [...document.querySelectorAll('[data-chart] [data-arrow]')].filter((arrow) => {
      const chart = arrow.closest<HTMLElement>('[data-chart]')?.dataset.chart ?? '';
      return arrow.getAttribute('data-arrow') === pointed && ids.split(' ').includes(chart);
    });
    for (const arrow of drawn) arrow.classList.add('pointed');
    return () => {
      for (const arrow of drawn) arrow.classList.remove('pointed');
    };
  }, [pointed, ids]);
  return [pointed, point];
}
