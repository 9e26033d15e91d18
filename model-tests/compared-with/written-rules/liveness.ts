import { repairs, type Graph } from './search.ts';
import type { Sketch } from './sketch.ts';

type Edge = { readonly from: string } & Steps[number];
type Steps = NonNullable<ReturnType<Graph['get']>>['steps'];

/**
 * Whether a behavior never reaches the goal of a sketch, under the fairness that
 * docs/guide/properties.md describes: each message that can be delivered from some point on is
 * delivered, each timer that can fire and isn't started anew fires, and time goes on.
 */
export function canMissGoal({ goal, timeouts }: Sketch, graph: Graph): boolean {
  const open = new Set<string>();
  const reach = (keys: readonly string[]): void => {
    for (const key of keys) {
      const { state, isInside, steps } = graph.get(key)!;
      const { is, at } = state.processes[goal.process]!;
      if (open.has(key) || !isInside || (is !== 'down' && at === goal.at)) continue;
      open.add(key);
      reach(steps.map(({ to }) => to));
    }
  };
  reach([...graph].filter(([, { depth }]) => depth === 0).map(([key]) => key));
  const edges = [...open].flatMap((from) =>
    graph
      .get(from)!
      .steps.filter(({ to }) => open.has(to))
      .map((step) => ({ ...step, from })),
  );
  return hasFairBehavior(graph, [...open], edges, timeouts === 'timed');
}

/**
 * Whether a fair behavior stays in these states and takes only these steps. It may also end, and
 * stay in one state.
 */
function hasFairBehavior(
  graph: Graph,
  keys: readonly string[],
  edges: readonly Edge[],
  isTimed: boolean,
): boolean {
  return componentsOf(keys, edges).some((component) => {
    const inside = edges.filter(({ from, to }) => component.has(from) && component.has(to));
    const states = [...component];
    const stepsOf = (key: string) => graph.get(key)!.steps;
    if (isTimed && !inside.some(isTick)) {
      // A tick that is possible again and again happens.
      const still = states.filter((key) => !stepsOf(key).some(isTick));
      if (still.length < states.length) return hasFairBehavior(graph, still, inside, isTimed);
      // Failures, repairs and stimuli don't go on forever at one instant.
      const charts = inside.filter(({ label }) => /^(deliver|timeout)/.test(label));
      if (charts.length < inside.length) return hasFairBehavior(graph, states, charts, isTimed);
    }
    const isFair = ({ label }: { readonly label: string }) => /^(deliver|timeout)/.test(label);
    return stepsOf(states[0]!)
      .filter(isFair)
      .every(({ label }) => {
        const isAlwaysEnabled = states.every((key) =>
          stepsOf(key).some((step) => step.label === label),
        );
        return (
          !isAlwaysEnabled || inside.some((edge) => edge.label === label || restarts(edge, label))
        );
      });
  });
}

function isTick({ label }: { readonly label: string }): boolean {
  return label.startsWith('tick');
}

/** Whether a step starts this timer anew. */
function restarts({ label, enters }: Edge, timeout: string): boolean {
  const [kind, name, process] = timeout.split(' ');
  const isWhole = name === 'whole' && !repairs.test(label) && !label.startsWith('amnesia');
  return kind === 'timeout' && process === `p${enters}` && !isWhole;
}

/** The strongly connected components of a graph (Tarjan 1972). */
function componentsOf(
  keys: readonly string[],
  edges: readonly Edge[],
): readonly ReadonlySet<string>[] {
  const next = new Map<string, string[]>(keys.map((key) => [key, []]));
  for (const { from, to } of edges) next.get(from)?.push(to);
  const order = new Map<string, number>();
  const stack: string[] = [];
  const components: ReadonlySet<string>[] = [];
  const visit = (key: string): number => {
    const own = order.size;
    order.set(key, own);
    stack.push(key);
    let lowest = own;
    for (const to of next.get(key)!) {
      if (!next.has(to)) continue;
      if (!order.has(to)) lowest = Math.min(lowest, visit(to));
      else if (stack.includes(to)) lowest = Math.min(lowest, order.get(to)!);
    }
    if (lowest === own) components.push(new Set(stack.splice(stack.indexOf(key))));
    return lowest;
  };
  for (const key of keys) if (!order.has(key)) visit(key);
  return components;
}
