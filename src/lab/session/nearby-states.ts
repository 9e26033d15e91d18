import { hasTrait } from '../../protocol/property-scopes.ts';
import type { CustomView, GraphPath } from '../../report/pictures/state-graph/merge-states.ts';
import { changeTexts } from '../../report/step-description.ts';
import { glyphsFor } from '../../report/text-layout.ts';
import { stateText } from '../../engine/statechart/chart.ts';
import { canonical } from '../../protocol/plain-data.ts';
import { fullLabelOf } from '../../engine/system/action.ts';
import type { StateRecord } from '../../engine/system/state-record.ts';
import type { Enabled, ModelStepper } from '../../traces/simulation/stepper.ts';
import type { GraphEdge, GraphState, StateGraph } from '../../traces/simulation/state-graph.ts';
import { changesBetween } from '../../engine/verdict/trace.ts';
import { begin, branchOf, select, selectedNode, type Run } from '../../traces/simulation/run.ts';
import { follow } from '../../traces/simulation/script.ts';
import { pathTo, searchGraph } from '../../engine/explore/graph-search.ts';
import { finish } from '../../engine/explore/pausable.ts';
import { slotKey } from '../../engine/system/steps.ts';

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

/**
 * Explores a few steps from the selected state, and adds the last steps before it.
 *
 * Cost: one expansion per state, except at the greatest distance. Results are cached with the
 * stepper.
 *
 * @param steps - The distance to explore, at least 1.
 */
export function nearbyStates(session: Run, steps: number): NearbyStates {
  const node = selectedNode(session);
  const { stepper } = node;
  const stem = node.path.slice(-1 - stemMax);
  const hereKey = slotKey(node.slots);
  const past = new Set(stem.map(({ slots }) => slotKey(slots)));
  const { nodes } = finish(
    searchGraph({
      starts: stem.map(({ slots }) => ({
        slots,
        stepsLeft: slotKey(slots) === hereKey ? steps : 0,
      })),
      successors: ({ slots, stepsLeft }) =>
        (stepsLeft > 0 ? expand(stepper, slots) : []).map((next) => ({
          slots: next.slots,
          stepsLeft: stepsLeft - 1,
        })),
      key: ({ slots }) => slotKey(slots),
      isKept: (_, count) => count < statesMax,
    }),
  );
  const ids = new Map(nodes.map(({ slots }, id) => [slotKey(slots), id]));
  const isExpanded = (id: number) => id < past.size || nodes[id]!.stepsLeft > 0;
  const edges = nodes.flatMap(({ slots }, id) =>
    (isExpanded(id) ? expand(stepper, slots) : []).flatMap(
      ({ action, slots: next }): readonly GraphEdge[] => {
        const to = ids.get(slotKey(next));
        return to === undefined ? [] : [{ from: id, to, label: fullLabelOf(action) }];
      },
    ),
  );
  const states = nodes.map(({ slots }, id) => stateOf(stepper, id, slots, isExpanded(id)));
  return {
    graph: { model: stepper.model, states, edges, complete: false },
    way: wayOf(session, stem.length, (slots) => ids.get(slotKey(slots))),
    here: ids.get(hereKey)!,
    root: (stem[0] as { id: number }).id,
    depthMin: node.depth - (stem.length - 1),
  };
}

/**
 * Labels each next state with its differences from the selected one. The selected state and earlier
 * ones show their chart states instead, since differences would read backwards.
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
  const lines = changeTexts(changesBetween(here, there), glyphsFor(true), 'no');
  return lines.length > 0 ? lines : chartLines(there);
}

function chartLines({ processes }: StateRecord): readonly string[] {
  return processes.map(({ id, state }) => `${id}: ${stateText(state)}`);
}

function stateOf(
  stepper: ModelStepper,
  id: number,
  slots: Int32Array,
  isExpanded: boolean,
): GraphState {
  const { faults } = stepper.view(slots);
  const violates = stepper
    .judge([slots])
    .filter(({ property, is }) => is === false && hasTrait(property, 'isViolatedByState'))
    .map(({ name }) => name);
  const record = stepper.record(slots);
  const isInitial = stepper.starts.some((start) => slotKey(start) === slotKey(slots));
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
  const own = memory.getOrInsertComputed(stepper, () => new Map<string, readonly Enabled[]>());
  return own.getOrInsertComputed(slotKey(slots), () => enabledOrNone(stepper, slots));
}

function enabledOrNone(stepper: ModelStepper, slots: Int32Array): readonly Enabled[] {
  try {
    return stepper.enabled(slots);
  } catch {
    // The spec throws an error here. The page reports it when this state is selected.
    return [];
  }
}

/** Where a graph starts in a session. */
export interface PathPrefix {
  /** The node of the session; undefined if the graph starts in the initial states. */
  readonly root: number | undefined;
  /** The number of the state from which steps are counted. */
  readonly from: number | undefined;
}

/** The end of a path in a graph. */
interface Arrival {
  readonly id: number;
  readonly edge?: GraphEdge;
  readonly before?: Arrival;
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
  const edgesFrom = Map.groupBy(edges, (edge) => edge.from);
  const starts =
    from === undefined ? states.filter(({ initial }) => initial).map(({ id }) => id) : [from];
  const { goal } = finish(
    searchGraph<Arrival>({
      starts: starts.map((id) => ({ id })),
      successors: (before) =>
        (edgesFrom.get(before.id) ?? []).map((edge) => ({ id: edge.to, edge, before })),
      key: ({ id }) => id,
      isGoal: ({ id }) => id === to,
    }),
  );
  return goal && pathTo(goal).flatMap(({ edge }) => edge ?? []);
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
