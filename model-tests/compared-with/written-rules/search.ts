import type { Sketch } from './sketch.ts';
import { Guide, type State, type Step } from './steps.ts';

/** A state with its steps. States outside the limit of a sketch have none. */
export interface Node {
  readonly state: State;
  readonly seen: string;
  readonly depth: number;
  readonly isInside: boolean;
  readonly steps: readonly (Omit<Step, 'to'> & { readonly to: string })[];
}

/** Every state within the limit of a sketch, by its key. */
export type Graph = ReadonlyMap<string, Node>;

/** What `view` tells a property about a state, as text. */
export function observationOf({ processes, order }: Sketch, guide: Guide, state: State): string {
  const seen = state.processes.map((process, at) => {
    const { is, count, hasRecovered, timers } = process;
    if (is === 'down') return 'down';
    const running = timers.map(({ name, left }) => `${name}${Math.max(0, left)}`).toSorted();
    const flags = `${is === 'paused' ? 'z' : ''}${guide.isDone(process, at) ? 'f' : ''}`;
    return `${process.at}.${count}${hasRecovered ? 'r' : ''}${flags}[${running.join(' ')}]`;
  });
  const messages = state.messages.map(({ from, to, type }) => `p${from}>p${to}${type}`);
  const blocked = processes.flatMap((_, from) =>
    processes.flatMap((__, to) => (state.cut?.includes(`${from}>${to}`) ? [`${from}>${to}`] : [])),
  );
  return [seen.join(' '), sorted(messages, order), blocked.join(' ')].join(' | ');
}

/**
 * Messages as text, in an order that doesn't matter; in a `fifo` network, the order in each queue
 * does.
 */
export function sorted(messages: readonly string[], order: Sketch['order']): string {
  const queue = (message: string) => message.slice(0, -1);
  return messages
    .toSorted((one, other) => {
      const [a, b] = order === 'fifo' ? [queue(one), queue(other)] : [one, other];
      return a < b ? -1 : Number(a > b);
    })
    .join(' ');
}

/** Explores a protocol breadth first. Returns undefined if it has more states than `statesMax`. */
export function explore(sketch: Sketch, statesMax: number): Graph | undefined {
  const guide = new Guide(sketch);
  const graph = new Map<string, Node>();
  let level = guide.initial().map((state) => ({ key: guide.keyOf(state), state }));
  for (let depth = 0; level.length > 0; depth++) {
    const next: typeof level = [];
    for (const { key, state } of level) {
      if (graph.has(key)) continue;
      if (graph.size === statesMax) return undefined;
      const isInside = state.messages.length <= sketch.messagesMax;
      const steps = (isInside ? guide.steps(state) : []).map((step) => {
        const to = guide.keyOf(step.to);
        if (!graph.has(to)) next.push({ key: to, state: step.to });
        return { ...step, to };
      });
      const seen = observationOf(sketch, guide, state);
      graph.set(key, { state, seen, depth, isInside, steps });
    }
    level = next;
  }
  return graph;
}

/** The deadlocked states that are nearest to the start, by key. */
export function nearestDeadlocks(sketch: Sketch, graph: Graph): readonly string[] {
  const guide = new Guide(sketch);
  const isDeadlocked = ({ state }: Node) => !canContinue(guide, state);
  const first = [...graph.values()].find(isDeadlocked);
  return [...graph]
    .filter(([, node]) => node.depth === first?.depth && isDeadlocked(node))
    .map(([key]) => key);
}

/** The fewest faults on a shortest path to each state. */
export function fewestFaults(graph: Graph): ReadonlyMap<string, number> {
  const fewest = new Map<string, number>();
  for (const [key, { depth, steps }] of graph) {
    const before = fewest.get(key) ?? 0;
    for (const { label, to } of steps) {
      if (graph.get(to)!.depth !== depth + 1) continue;
      const count = before + Number(faults.test(label) || label === 'tick, drifting');
      fewest.set(to, Math.min(count, fewest.get(to) ?? Infinity));
    }
  }
  return fewest;
}

export const faults = /^(drop|duplicate|reorder|crash|amnesia|pause|partition)/;
export const repairs = /^(restart|resume|heal)/;

/** Whether a chart can take a step or a timer comes closer, perhaps only after repairs. */
function canContinue(guide: Guide, state: State): boolean {
  const steps = guide.steps(state).filter(({ label }) => !faults.test(label));
  return steps.some(({ label, to }) => {
    if (repairs.test(label)) return canContinue(guide, to);
    return !label.startsWith('tick') || isCloser(state, to);
  });
}

function isCloser(before: State, after: State): boolean {
  const left = ({ processes, messages }: State) =>
    JSON.stringify([processes.map(({ timers }) => timers), messages]);
  return left(before) !== left(after);
}
