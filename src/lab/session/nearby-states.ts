import { hasTrait } from '../../protocol/property-scopes.ts';
import type { CustomView, GraphPath } from '../../report/state-graph/merge-states.ts';
import { changeTexts } from '../../report/step-text.ts';
import { glyphsFor } from '../../report/text-layout.ts';
import { stateText } from '../../engine/statechart/chart.ts';
import { canonical } from '../../protocol/plain-data.ts';
import { eventText, fullLabelOf } from '../../engine/system/action.ts';
import type { StateRecord } from '../../engine/system/view.ts';
import type { Enabled, ModelStepper } from '../../traces/simulation/stepper.ts';
import type { GraphEdge, GraphState, StateGraph } from '../../traces/simulation/state-graph.ts';
import { changesBetween } from '../../engine/verdict/trace.ts';
import { begin, branchOf, select, selectedNode, type Run } from '../../traces/simulation/run.ts';
import { follow } from '../../traces/simulation/script.ts';

/** The number of earlier states to show. */
const stemMax = 2;
/** More states would not be readable. The picture says if some are missing. */
const statesMax = 300;

/** The states around the selected one: the last steps before it, and the next ones. */
export interface NearbyStates {
  readonly graph: StateGraph;
  readonly way: GraphPath;
  /** The number of the selected state. */
  readonly here: number;
  /** The node of the session where the graph starts. */
  readonly root: number;
  /** The depth of that node. */
  readonly depthMin: number;
}

/** A state that was found. */
interface Met {
  readonly id: number;
  readonly slots: Int32Array;
}

/**
 * Explores a few steps from the selected state, and adds the last steps before it.
 *
 * Cost: one expansion per state, except at the greatest distance. Results are cached with the stepper.
 *
 * @param steps - The distance to explore, at least 1.
 */
export function nearbyStates(session: Run, steps: number): NearbyStates {
  const known = new Map<string, Met>();
  const meet = (slots: Int32Array): Met => {
    const key = keyOf(slots);
    const met = known.get(key) ?? { id: known.size, slots };
    known.set(key, met);
    return met;
  };
  const node = selectedNode(session);
  const { stepper } = node;
  const stem = node.path.slice(-1 - stemMax);
  const past = stem.map(({ slots }) => meet(slots));
  const here = past.at(-1) as Met;
  const expanded = new Set<Met>(past);
  let layer: readonly Met[] = [here];
  for (let step = 1; step <= steps; step += 1) {
    const count = known.size;
    for (const met of layer) {
      expanded.add(met);
      for (const { slots } of expand(stepper, met.slots)) {
        if (known.size < statesMax) meet(slots);
      }
    }
    layer = [...known.values()].slice(count);
  }
  const edges = [...expanded].flatMap(({ id, slots }) =>
    expand(stepper, slots).flatMap(({ action, slots: next }): readonly GraphEdge[] => {
      const to = known.get(keyOf(next))?.id;
      return to === undefined ? [] : [{ from: id, to, label: fullLabelOf(action) }];
    }),
  );
  const states = [...known.values()].map((met) => stateOf(stepper, met, expanded.has(met)));
  return {
    graph: { model: stepper.model, states, edges, complete: false },
    way: wayOf(session, stem.length, (slots) => known.get(keyOf(slots))?.id),
    here: here.id,
    root: (stem[0] as { id: number }).id,
    depthMin: node.depth - (stem.length - 1),
  };
}

/**
 * Labels each next state with its differences from the selected one. The selected state and earlier ones show their
 * chart states instead, since differences would read backwards.
 *
 * @param hereId - The number of the selected state. Earlier states have lower numbers.
 */
export function differences(here: StateRecord, hereId: number): CustomView {
  return {
    same: 'they are equal',
    keyOf: ({ id }) => String(id),
    linesOf: ({ id, record }) => (id < hereId ? chartLines(record) : differenceLines(here, record)),
  };
}

function differenceLines(here: StateRecord, there: StateRecord): readonly string[] {
  const changes = changesBetween(here, there);
  const gone = changes.flatMap((change) =>
    change.kind === 'gone'
      ? [`no ${eventText({ ...change.message })} to ${change.message.to}`]
      : [],
  );
  const lines = [...changeTexts(changes, glyphsFor(true)), ...gone];
  return lines.length > 0 ? lines : chartLines(there);
}

function chartLines({ processes }: StateRecord): readonly string[] {
  return processes.map(({ id, state }) => `${id}: ${stateText(state)}`);
}

function stateOf(stepper: ModelStepper, { id, slots }: Met, isExpanded: boolean): GraphState {
  const { faults } = stepper.view(slots);
  const violates = stepper
    .judge([slots])
    .filter(({ property, is }) => is === false && hasTrait(property, 'isViolatedByState'))
    .map(({ name }) => name);
  const record = stepper.record(slots);
  const isInitial = stepper.starts.some((start) => keyOf(start) === keyOf(slots));
  return {
    id,
    record,
    violates,
    faults,
    label: chartLines(record).join('\n'),
    initial: isInitial,
    ...(!isExpanded && { isFrontier: true as const }),
  };
}

/** The part of the branch that is in the graph. */
function wayOf(
  session: Run,
  stemLength: number,
  idOf: (slots: Int32Array) => number | undefined,
): GraphPath {
  const start = selectedNode(session).depth - (stemLength - 1);
  const ids = branchOf(session)
    .slice(start)
    .map(({ slots }) => idOf(slots));
  const cycle = session.cycles.get(session.tip);
  return wayAlong(ids, cycle && Math.max(0, cycle.start - start));
}

/** The longest start of a path that is in the graph. Missing states are undefined. */
function wayAlong(ids: readonly (number | undefined)[], cycleStart: number | undefined): GraphPath {
  const end = ids.indexOf(undefined);
  const states = (end < 0 ? ids : ids.slice(0, end)) as readonly number[];
  return cycleStart === undefined || end >= 0 ? { states } : { states, cycleStart };
}

/** Expansions are cached while the model is open. */
const memory = new WeakMap<ModelStepper, Map<string, readonly Enabled[]>>();

function expand(stepper: ModelStepper, slots: Int32Array): readonly Enabled[] {
  const own = memory.get(stepper) ?? new Map<string, readonly Enabled[]>();
  memory.set(stepper, own);
  const key = keyOf(slots);
  const found = own.get(key) ?? enabledOrNone(stepper, slots);
  own.set(key, found);
  return found;
}

function enabledOrNone(stepper: ModelStepper, slots: Int32Array): readonly Enabled[] {
  try {
    return stepper.enabled(slots);
  } catch {
    // The spec throws an error here. The page reports it when this state is selected.
    return [];
  }
}

/** The same key for equal states: trailing zeros are slots that were not used yet. */
function keyOf(slots: Int32Array): string {
  let count = slots.length;
  while (count > 0 && slots[count - 1] === 0) count -= 1;
  return slots.subarray(0, count).join();
}

/** Where a graph starts in a session. */
export interface PathPrefix {
  /** The node of the session; undefined if the graph starts in the initial states. */
  readonly root: number | undefined;
  /** The number of the state from which steps are counted. */
  readonly from: number | undefined;
}

/**
 * A shortest path to a state.
 *
 * @param from - The first state; undefined for any initial state.
 * @returns undefined if there is no path.
 */
export function arrivalTo(
  { states, edges }: StateGraph,
  to: number,
  from: number | undefined,
): readonly GraphEdge[] | undefined {
  const edgesFrom = new Map<number, GraphEdge[]>();
  for (const edge of edges) edgesFrom.set(edge.from, [...(edgesFrom.get(edge.from) ?? []), edge]);
  const starts =
    from === undefined ? states.filter(({ initial }) => initial).map(({ id }) => id) : [from];
  const arrivals = new Map<number, GraphEdge | undefined>(starts.map((id) => [id, undefined]));
  // A map iterates in insertion order, so this is breadth-first.
  for (const id of arrivals.keys()) {
    if (id === to) break;
    for (const edge of edgesFrom.get(id) ?? []) {
      if (!arrivals.has(edge.to)) arrivals.set(edge.to, edge);
    }
  }
  if (!arrivals.has(to)) return undefined;
  const way: GraphEdge[] = [];
  for (let edge = arrivals.get(to); edge !== undefined; edge = arrivals.get(edge.from)) {
    way.push(edge);
  }
  return way.reverse();
}

/**
 * Moves the session to a state of the graph, and keeps all branches.
 *
 * @returns undefined if there is no path.
 */
export function jumpedTo(
  session: Run,
  graph: StateGraph,
  to: number,
  { root, from }: PathPrefix,
): Run | undefined {
  const way = arrivalTo(graph, to, from);
  if (way === undefined) return undefined;
  const textOf = (id: number) => text((graph.states[id] as { record: StateRecord }).record);
  const start =
    root === undefined ? startIn(session, textOf(way[0]?.from ?? to)) : select(session, root);
  const followed = follow(start, {
    steps: way.map(({ label, to: next }) => (one) => {
      return (
        [one.label, fullLabelOf(one.action)].includes(label) && text(one.state) === textOf(next)
      );
    }),
  });
  return followed.steps === way.length ? followed.session : undefined;
}

/** Selects the matching initial state, in the same tree if possible. */
function startIn(session: Run, wanted: string): Run {
  const { stepper } = selectedNode(session);
  const initial = stepper.starts.findIndex((slots) => text(stepper.record(slots)) === wanted);
  const isSame = session.nodes[0]?.choice === initial;
  return isSame ? select(session, 0) : begin(stepper, Math.max(0, initial));
}

function text(record: StateRecord): string {
  return canonical(record, 'a state');
}
