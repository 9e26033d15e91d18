import { signal } from '@preact/signals';
import { useEffect, useRef, useState } from 'preact/hooks';
import { arrowAt, loadTexts, sourceIdOf, texts, type ChartSource } from '../state/chart-files.ts';
import type { OpenProtocol } from '../state/lab.ts';
import { notices, problemOf } from '../state/page.ts';
import { OnDemand } from './deferred-render.tsx';
import { Pane } from './pane.tsx';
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
      <Lines text={text} charts={chartsOf(shown, text.id)} />
    </>
  );
}

interface LinesProps {
  readonly text: ChartSource;
  /** The processes with this chart. */
  readonly charts: readonly ChartNow[];
}

function Lines({ text, charts }: LinesProps) {
  const holder = useRef<HTMLOListElement>(null);
  const [pointed, point] = usePointedArrow(charts.map(({ id }) => id));
  const taken = new Set(charts.flatMap((chart) => [...chart.taken]));
  const first = Object.keys(text.arrows).find((name) => taken.has(name));
  const wanted = text.arrows[pointed ?? first ?? '']?.[0];
  useEffect(() => {
    const line = holder.current?.children[(wanted ?? 0) - 1];
    if (!(line instanceof HTMLElement) || holder.current === null) return;
    // Scroll the text, not the page.
    holder.current.scrollTop = line.offsetTop - holder.current.offsetTop - 40;
  }, [wanted, text]);
  return (
    <ol class="source" ref={holder} tabIndex={0} aria-label={`Text of ${text.file}`}>
      {text.lines.map((html, index) => {
        const arrow = arrowAt(text, index + 1);
        const isTaken = arrow !== undefined && taken.has(arrow);
        const isPointed = arrow !== undefined && arrow === pointed;
        return (
          <li
            key={index}
            class={`${isTaken ? 'taken' : ''}${isPointed ? ' pointed' : ''}`}
            aria-current={isTaken ? 'step' : undefined}
            onPointerEnter={() => point(arrow)}
            onPointerLeave={() => point(undefined)}
          >
            {/* Faultline itself has marked it, and the text in it is escaped. */}
            <code dangerouslySetInnerHTML={{ __html: html }} />
          </li>
        );
      })}
    </ol>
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
