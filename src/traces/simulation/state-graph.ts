import { Successors } from '../../engine/explore/transition-system.ts';
import { modelOf, type Model, type ModelChoices } from '../../protocol/model.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import type { FaultCounts } from '../../protocol/view.ts';
import { stateText } from '../../engine/statechart/chart.ts';
import { eventText, fullLabelOf, labelOf, type Action } from '../../engine/system/action.ts';
import { faultsOf } from '../../engine/system/view.ts';
import {
  stateRecord,
  type ProcessRecord,
  type StateRecord,
} from '../../engine/system/state-record.ts';
import { judges } from '../../engine/refinement.ts';
import { SearchRun } from '../../engine/verdict/search-run.ts';
import { testPathEnd } from '../../engine/verdict/property-kinds.ts';
import { stepsFrom } from '../../engine/system/steps.ts';
import { storedSlots } from '../../engine/verdict/trace.ts';
import { withProbedHorizon } from '../../engine/system/time/clock-probe.ts';

/** A state of a state graph. */
export interface GraphState {
  /** The index of the state. States near the initial states come first. */
  readonly id: number;
  /**
   * A short description: a line for each process with the context values that vary between states,
   * and a line for each message in flight.
   */
  readonly label: string;
  /** Whether this is an initial state. */
  readonly initial: boolean;
  readonly record: StateRecord;
  /** The faults that have occurred so far. Missing if there are none. */
  readonly faults?: FaultCounts;
  /**
   * The `invariant` and `deadlockFree` properties that the state violates. Present only with
   * `judge`.
   */
  readonly violates?: readonly string[];
  /** Present if the state wasn't expanded, so its transitions are missing. */
  readonly isFrontier?: true;
}

/** A transition of a state graph. */
export interface GraphEdge {
  /** The number of the state before the transition. */
  readonly from: number;
  /** The number of the state after it. */
  readonly to: number;
  /** The label of the action: `deliver voteYes participant2 → coordinator`. */
  readonly label: string;
}

/** The states of a model and the transitions between them. */
export interface StateGraph {
  /** The explored model. */
  readonly model: Model;
  readonly states: readonly GraphState[];
  /** All enabled actions of the expanded states, including those that change nothing. */
  readonly edges: readonly GraphEdge[];
  /** Whether all reachable states and transitions are included. */
  readonly complete: boolean;
}

/** The options of a state graph. */
export interface GraphOptions extends ModelChoices {
  /** The maximum number of states, 10 000 by default. */
  readonly statesMax?: number | undefined;
  /** Whether to check which properties each state violates. False by default. */
  readonly judge?: boolean | undefined;
}

const statesPerSlice = 10_000;

/**
 * Builds the state graph of a protocol: all reachable states and the transitions between them.
 * States outside the constraint are excluded.
 *
 * @throws FaultlineError for an invalid option (`FL1xx`). SpecError for an error in a chart.
 *
 * @example
 * const graph = stateGraph(twoPhaseCommit, { size: 'tiny' });
 */
export function stateGraph(protocol: Protocol, options: GraphOptions = {}): StateGraph {
  const model = withProbedHorizon(modelOf(protocol, options));
  const run = searchedRun(model, options.statesMax ?? 10_000);
  return graphFound(run, model, options.judge === true);
}

/** Searches for all states of a model. */
export function searchedRun(model: Model, statesMax: number): SearchRun {
  const run = graphRun(model, statesMax);
  while (run.advance(statesPerSlice));
  return run;
}

/** A search for the states of a model that can be run in parts. */
export function graphRun(model: Model, statesMax: number): SearchRun {
  // Properties don't affect the graph, so they aren't checked during the search.
  return new SearchRun({ ...model, properties: {} }, { statesMax }, judges);
}

/**
 * Builds the graph from a finished search.
 *
 * @param judge - Whether to check which properties each state violates.
 */
export function graphFound(run: SearchRun, model: Model, judge: boolean): StateGraph {
  for (;;) {
    const graph = graphNow(run, model, judge);
    // Evaluating the properties may show that merged states differ after all. The search then has
    // to start again.
    if (!run.restartIfRefuted()) return graph;
    while (run.advance(statesPerSlice));
  }
}

function graphNow(run: SearchRun, model: Model, judge: boolean): StateGraph {
  const slots = Array.from({ length: run.search.store.count }, (_, index) =>
    storedSlots(run.search.store, index),
  );
  const records = slots.map((state) => stateRecord(run.system, state));
  const label = labeller(records);
  const violates = judge ? judgeOf(run, model) : undefined;
  const { distinct, frontier } = run.progress();
  return {
    model,
    states: records.map((record, id) => ({
      id,
      label: label(record),
      initial: run.search.store.parentOf(id) < 0,
      record,
      ...failed(run, slots[id] as Int32Array),
      ...(violates && { violates: violates(slots[id] as Int32Array) }),
      ...(id >= distinct - frontier && { isFrontier: true as const }),
    })),
    edges: edgesOf(run, slots),
    complete: run.search.ending === 'complete' && run.search.constrained === 0,
  };
}

function failed(
  { system: { stateSlots } }: SearchRun,
  slots: Int32Array,
): Pick<GraphState, 'faults'> {
  const faults = faultsOf({ stateSlots, slots, side: 0, ask: () => undefined });
  return Object.values(faults).some((count) => count > 0) ? { faults } : {};
}

/** Finds the properties that a state violates, whatever path leads to it. */
function judgeOf(run: SearchRun, { properties }: Model): (slots: Int32Array) => readonly string[] {
  const tests = Object.entries(properties)
    .filter(([, property]) => hasTrait(property, 'isViolatedByState'))
    .map(([name, property]) => [name, testPathEnd(run.system, name, property, judges)] as const);
  return (slots) => tests.filter(([, shows]) => shows([slots])).map(([name]) => name);
}

function edgesOf(run: SearchRun, slots: readonly Int32Array[]): readonly GraphEdge[] {
  const { system, search } = run;
  const { distinct, frontier } = run.progress();
  // If the search stopped in the middle of expanding a state, that state is the parent of the last
  // state found. Count it as expanded too.
  const lastParent = search.store.parentOf(slots.length - 1);
  const ids = new Map(slots.map((state, id) => [state.join(), id]));
  const sink = new Successors();
  const expanded = slots.slice(0, Math.max(distinct - frontier, lastParent + 1));
  const edges = expanded.flatMap((state, from) =>
    stepsFrom(system, state, sink).flatMap((next) => {
      const to = ids.get(next.slots.join());
      return to === undefined ? [] : [{ from, to, action: next.action }];
    }),
  );
  const labels = labelDistinctly(new Set(edges.map(({ action }) => action)));
  return edges.map(({ from, to, action }) => ({ from, to, label: labels.get(action)! }));
}

/** Labels actions as traces do. Stimuli that would share a label get their `from` and `to`. */
function labelDistinctly(actions: ReadonlySet<Action>): ReadonlyMap<Action, string> {
  const meanings = new Map<string, Set<string>>();
  for (const action of actions) {
    meanings.getOrInsertComputed(labelOf(action), () => new Set<string>()).add(fullLabelOf(action));
  }
  return new Map(
    [...actions].map((action) => {
      const label = labelOf(action);
      return [action, meanings.get(label)!.size === 1 ? label : fullLabelOf(action)];
    }),
  );
}

/** Makes short descriptions of states, without the values that are the same in all of them. */
function labeller(records: readonly StateRecord[]): (record: StateRecord) => string {
  const varying = (records[0]?.processes ?? []).map((_, index) =>
    varyingKeys(records.map(({ processes }) => processes[index] as ProcessRecord)),
  );
  return ({ processes, messages }) =>
    [
      ...processes.map((process, index) => processText(process, varying[index] as Set<string>)),
      ...messages.map((message) => `${eventText({ ...message })} ${message.from} → ${message.to}`),
    ].join('\n');
}

function varyingKeys(records: readonly ProcessRecord[]): Set<string> {
  const first = new Map<string, string>();
  const varying = new Set<string>();
  for (const { context } of records) {
    for (const [key, value] of Object.entries(context)) {
      const text = JSON.stringify(value);
      if (first.get(key) === undefined) first.set(key, text);
      else if (first.get(key) !== text) varying.add(key);
    }
  }
  return varying;
}

function processText({ id, state, context }: ProcessRecord, keys: Set<string>): string {
  const known = Object.entries(context)
    .filter(([key]) => keys.has(key))
    .map(([key, value]) => `${key}=${typeof value === 'string' ? value : JSON.stringify(value)}`);
  // A chart without states has an empty text.
  const words = [stateText(state), ...known].filter((word) => word !== '');
  return words.length === 0 ? id : `${id}: ${words.join(' ')}`;
}
