import { signal } from '@preact/signals';
import type { ComponentType } from 'preact';
import { useEffect } from 'preact/hooks';
import type { OpenProtocol } from '../state/lab.ts';
import { drawStateGraph, isDrawn } from '../state/layout.ts';
import { notices, problemOf } from '../state/page.ts';
import { Pane } from './pane.tsx';

/** The component that draws the graph, loaded on demand. */
const body = signal<ComponentType<{ readonly shown: OpenProtocol }> | undefined>(undefined);

/** The graph of the states, around the selected one or complete. */
export function GraphPane({ shown }: { readonly shown: OpenProtocol }) {
  const isWanted = isDrawn.value;
  const Body = body.value;
  useEffect(() => {
    if (isWanted && body.value === undefined) void load();
  }, [isWanted]);
  return (
    <Pane id="graph" title="State graph" keyName="G">
      {isWanted ? (
        Body !== undefined && <Body shown={shown} />
      ) : (
        <p class="buttons">
          <button type="button" onClick={() => drawStateGraph(true)}>
            Draw the graph
          </button>
          <span class="quiet">Shows the next states, or all reachable states.</span>
        </p>
      )}
    </Pane>
  );
}

async function load(): Promise<void> {
  try {
    const { GraphBody } = await import('./graph-body.tsx');
    body.value = GraphBody;
  } catch (error) {
    notices.value = [problemOf(error)];
  }
}
