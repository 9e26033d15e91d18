/**
 * Measures which states, transitions, messages and faults of a spec a search has exercised, so that a result can name
 * the parts about which its verdict says nothing.
 */
import { FaultlineError } from '../base/errors.ts';
import { keysBeside } from '../engine/audit/absent-keys.ts';
import { contextsIn } from '../engine/audit/found-values.ts';
import { findUnofferedStimuli, type UnofferedStimuli } from '../engine/audit/unoffered-stimuli.ts';
import type { BreadthFirst } from '../engine/explore/breadth-first.ts';
import type { StateTest } from '../engine/explore/checks.ts';
import type { CanonicalForm } from '../engine/verdict/search-result.ts';
import type { StateStore } from '../engine/explore/state-store.ts';
import {
  allFaultKinds,
  budgetOf,
  faultKinds,
  isMessageFault,
  isInScope,
  limitOf,
  repairOf,
} from '../protocol/faults.ts';
import type { Model } from '../protocol/model.ts';
import type { ProcessDeclaration } from '../protocol/process-declarations.ts';
import { showsWitness } from '../protocol/property-scopes.ts';
import type { Property } from '../protocol/property.ts';
import { guardText } from '../engine/statechart/chart-outline.ts';
import {
  hasActors,
  matchesType,
  nodesOf,
  stateText,
  vocabularyOf,
} from '../engine/statechart/chart.ts';
import type { LocalState } from '../engine/statechart/local-state.ts';
import type { LocalStep } from '../engine/statechart/local-step.ts';
import { timerNamesIn } from '../engine/statechart/names.ts';
import { partsOf } from '../engine/statechart/parts.ts';
import { areSameItems } from '../protocol/plain-data.ts';
import { absent, PairMap } from '../engine/explore/pair-map.ts';
import { isOwnType, placesIn } from '../engine/xstate.ts';
import { isTimerCalled, type Action } from '../engine/system/action.ts';
import { compileStatePredicate } from '../engine/system/predicate.ts';
import { packedState } from '../engine/system/steps.ts';
import { knownMoves, type KnownMove, System } from '../engine/system/system.ts';
import { retraceActions, type Trace } from '../engine/verdict/trace.ts';
import { premisesOf, type Premise } from '../engine/verdict/property-kinds.ts';
import { expandedAgain, type Explored } from '../engine/explore/explored.ts';
import type { PropertyResult, SearchResult } from '../engine/verdict/verdict.ts';

/** The parts of a spec that a check exercised. Verdicts say nothing about unexercised parts. */
export interface SpecCoverage {
  /** Whether every reachable state was explored. */
  readonly complete: boolean;
  /**
   * The parts of the spec: roles, states, transitions, messages, stimuli, timers, faults, durable keys, observations
   * and premises, in this order.
   */
  readonly items: readonly CoverageItem[];
  /**
   * The roles whose `stimuli` function never returned an event, or reads a key that no state has. Absent if there are
   * none.
   */
  readonly unoffered?: readonly UnofferedStimuli[];
}

/** A part of a spec, and whether the check exercised it. */
export interface CoverageItem {
  /** The kind of part. */
  readonly kind: CoverageKind;
  /** The role that the part belongs to. Null for network faults and premises. */
  readonly role: string | null;
  /**
   * The path of a state, the position of a transition such as `prepared.on.commit[1]`, the property of a
   * premise, or the name of anything else.
   */
  readonly name: string;
  /** Whether any explored run uses the part. */
  readonly exercised: boolean;
  /** The name of a transition's guard. */
  readonly guard?: string;
  /** The states in which a message was received, including those that ignore it. */
  readonly states?: readonly string[];
  /** The states in which a message was received and never handled. Final states are left out. */
  readonly ignoredIn?: readonly string[];
}

/** The kinds of parts that a check can exercise. */
export type CoverageKind =
  /** A role is exercised if a process has it. */
  | 'role'
  /** A state is exercised if a chart enters it. */
  | 'state'
  /** A transition is exercised if it is taken. Each guarded alternative is a transition of its own. */
  | 'transition'
  /** A type of message is exercised if such a message is delivered to the role. */
  | 'message'
  | 'stimulus'
  /** A timer is exercised if it fires. */
  | 'timer'
  /** A declared fault is exercised if it occurs. */
  | 'fault'
  /** A durable key that the initial context lacks. It is exercised if the chart ever sets it. */
  | 'durable'
  /** An observation that a monitor listens to is exercised if a process makes it. The role is the monitor's name. */
  | 'observation'
  /** A property's premise, or the condition of a `reachable` property, is exercised if it is ever true. */
  | 'premise';

/** The check whose coverage {@link specCoverage} measures. */
export interface CheckedFor {
  /** Whether every reachable state was explored. */
  readonly complete: boolean;
  /** The results of the check's properties. */
  readonly results: readonly PropertyResult[];
  /**
   * Called with each state before a premise is evaluated there, so that the caller knows the state if the premise
   * throws.
   */
  readonly onState: (state: number) => void;
  /**
   * The symmetry reduction, if the search has used one. Each stored state then stands for its permutations, which all
   * exercise the same parts of each role.
   */
  readonly canonicalForm?: CanonicalForm | undefined;
}

/** Measures which parts of the spec a search has exercised. The search need not be complete. */
export function specCoverage(
  system: System,
  search: BreadthFirst,
  { complete, results, onState, canonicalForm }: CheckedFor,
): SpecCoverage {
  return coverageOfSearch(system, {
    complete,
    results,
    markMoves: (log) => markMoves(system, search, log),
    isEver: (name, holds) => {
      const make = () =>
        ({ kind: 'state', finds: compileStatePredicate(system, name, holds) }) as const;
      const { finds } = canonicalForm?.everywhere(name, make) ?? make();
      try {
        return isEver(search.store, finds as StateTest, onState);
      } catch (error) {
        // With symmetry, a premise may have too many permutations to test, so it is unknown whether it is ever true.
        // That only happens for a liveness property, which symmetry leaves undecided anyway.
        if (error instanceof FaultlineError && error.code === 'FL404') return undefined;
        throw error;
      }
    },
  });
}

/** What `coverageOfSearch` needs to know about the states and steps of a search. */
interface Covered extends Omit<CheckedFor, 'onState'> {
  /** Marks in `log` the parts of the spec that the steps of the search exercise. */
  readonly markMoves: (log: CoverageLog) => void;
  /** Whether the premise of a property is true in some state of the search. Undefined if that is unknown. */
  readonly isEver: (name: string, holds: Premise['holds']) => boolean | undefined;
}

/** Like {@link specCoverage}, for any kind of search. */
export function coverageOfSearch(system: System, covered: Covered): SpecCoverage {
  const log = new CoverageLog();
  markNames(system, log);
  markStarts(system, log);
  covered.markMoves(log);
  markObservations(system, log);
  markPremises(system, covered, log);
  const unoffered = findUnofferedStimuli(system.stateSlots);
  return {
    complete: covered.complete,
    items: sorted(log.items()),
    ...(unoffered.length > 0 && { unoffered }),
  };
}

/**
 * The keys of the parts that a trace exercises with its steps, and of the premises that are true in one of its states.
 */
export function partsOnTrace(trace: Trace): ReadonlySet<string> {
  const system = new System(trace.model);
  const { stateSlots } = system;
  const steps = retraceActions(system, trace);
  const marks = steps.flatMap(({ id, action, before }) => {
    const slot = system.processOf(id);
    if (slot === undefined) return marksOf(action, undefined, undefined, undefined);
    const table = stateSlots.processes[slot]!;
    const { state } = table.local(stateSlots.pair(slot, before[slot]!).local);
    return marksOf(action, table.declaration, state, system.stepIn(id, before));
  });
  const premises = premisesIn(
    system,
    steps.map(({ slots }) => packedState(system, slots)),
  );
  return new Set([...marks, ...premises].map(partKey));
}

function premisesIn(system: System, states: readonly Int32Array[]): readonly CoverageMark[] {
  return Object.entries(system.stateSlots.model.properties).flatMap(([name, property]) =>
    premisesOf(property).flatMap(({ part, holds }) => {
      const test = compileStatePredicate(system, name, holds);
      try {
        const isTrue = states.some((words) => test(words, 0));
        return isTrue ? ({ kind: 'premise', role: null, name: `${name}${part}` } as const) : [];
      } catch (error) {
        // A premise that throws on this trace is skipped: the check may have decided its property before it got to
        // these states.
        if (error instanceof FaultlineError) return [];
        throw error;
      }
    }),
  );
}

/** After an interrupt, coverage is only measured if the search has at most this many states. */
const interruptedStatesMax = 100_000;

/**
 * Whether measuring coverage is too costly for a report, since it may expand all states again. That is so if the search
 * has ended at its limit on memory, or if the user has interrupted a large search.
 */
export function isCoverageCostly({
  ending,
  distinctStates,
}: Pick<SearchResult, 'ending' | 'distinctStates'>): boolean {
  return (
    ending === 'bytesMax' || (ending === 'interrupted' && distinctStates > interruptedStatesMax)
  );
}

const order: readonly CoverageItem['kind'][] = [
  ...(['role', 'state', 'transition', 'message', 'stimulus', 'timer', 'fault'] as const),
  ...(['durable', 'observation', 'premise'] as const),
];

function sorted(items: readonly CoverageItem[]): readonly CoverageItem[] {
  return order.flatMap((kind) => items.filter((item) => item.kind === kind));
}

/**
 * Marks the parts of the spec that the steps of a search have exercised. Most follow from the search's tables of
 * computed steps. Others, such as faults with a limited budget, need a second look at the states.
 *
 * Cost: one pass over the tables. If some parts remain open, one expansion of each state until all are found.
 */
function markMoves(system: System, search: BreadthFirst, log: CoverageLog): void {
  const open = markCertain(system, log, search);
  if (open.length > 0) markTaken(search, log, open);
}

/**
 * Adds the roles, the parts of their charts and the faults to the log, and marks the parts that processes exercise as
 * they start.
 */
function markStarts(system: System, log: CoverageLog): void {
  const { model, processes } = system.stateSlots;
  declareRoles(model, log);
  declareParts(system, log);
  declareFaults(model, log);
  for (const start of model.starts) {
    for (const [index, process] of processes.entries()) {
      const { step } = process.start(start[index] as number);
      partMarks(process.declaration, step).forEach((mark) => log.mark(mark));
    }
  }
}

function declareRoles({ protocol, parameters, processes }: Model, log: CoverageLog): void {
  for (const role of Object.keys(protocol.rolesFor(parameters))) {
    const item = { kind: 'role', role, name: role } as const;
    log.declare(item);
    if (processes.some((process) => process.role === role)) log.mark(item);
  }
}

function declareFaults(model: Model, log: CoverageLog): void {
  const declare = (name: string | undefined, role: string | null) => {
    if (name !== undefined) log.declare({ kind: 'fault', role, name });
  };
  for (const kind of allFaultKinds) {
    const budget = budgetOf(model, kind);
    if (budget === undefined || limitOf(budget) === 0) continue;
    const affected = model.processes.filter((process) => isInScope(budget, process));
    const roles = new Set(affected.map(({ role }) => role));
    for (const role of faultKinds[kind].target === 'process' ? roles : [null]) {
      declare(kind, role);
      declare(repairOf(model, kind), role);
    }
  }
  if (model.time.timeouts === 'timed') declare('tick', null);
}

/** As the value of an `UncertainMove`, this means that the step counts as taken if its action occurs in any state. */
const anyValue = -1;

/** A step that the search has computed but may never have taken, and the parts of the spec that it would exercise. */
interface UncertainMove {
  readonly move: KnownMove;
  readonly marks: readonly CoverageMark[];
}

/**
 * For each slot (a part of the state, such as one process) and each of its values: 1 if a state that the search has
 * expanded has that value.
 */
function expandedValues(system: System, { store, expandedCount }: Explored): readonly Uint8Array[] {
  const { slotCount, wordOf, shiftOf, maskOf } = store.layout;
  const values = Array.from(
    { length: slotCount },
    (_, slot) => new Uint8Array(system.valueCount(slot)),
  );
  for (let state = 0; state < expandedCount; state += 1) {
    const words = store.segmentOf(state);
    const offset = store.offsetOf(state);
    for (let slot = 0; slot < slotCount; slot += 1)
      values[slot]![(words[offset + wordOf[slot]!]! >>> shiftOf[slot]!) & maskOf[slot]!] = 1;
  }
  return values;
}

/**
 * Marks the parts of the spec that the search has certainly exercised. Returns the steps that the search has computed
 * but may never have taken, such as those beyond a bound.
 */
function markCertain(
  system: System,
  log: CoverageLog,
  search: BreadthFirst,
): readonly UncertainMove[] {
  // The search's tables also have steps that it never took: those of unexpanded states, and those that would exceed a
  // bound. Such steps must not count as exercised.
  const { hasProbedBorder, explored, cheapest } = search;
  const expanded = hasProbedBorder ? expandedValues(system, explored) : undefined;
  const raised = cheapest && expandedValues(system, { ...explored, expandedCount: cheapest.start });
  const exercises = new Exercises(system);
  const processCount = system.stateSlots.processes.length;
  const listed = new Set<number>();
  const uncertain = knownMoves(
    system,
    (slot, value, id, isCertain) => {
      if (expanded?.[slot]?.[value] === 0) return false;
      if (cheapest?.isCounted(id) === true && raised![slot]?.[value] !== 1) return false;
      // A step of the network or the environment exercises the same parts in every state. So list its action only once,
      // because a channel can have a million values.
      if (slot >= processCount && !isCertain) {
        if (listed.has(id)) return false;
        listed.add(id);
      }
      const exercise = exercises.of(slot, value, id);
      if (isCertain && !exercise.isMarked) {
        exercise.isMarked = true;
        exercise.marks.forEach((mark) => log.mark(mark));
      }
      return !exercise.isMarked;
    },
    expanded === undefined,
  );
  for (const exercise of exercises.all) exercise.isMarked ||= isSettled(exercise, log);
  return uncertain.flatMap((move) => {
    const { marks, isMarked } = exercises.of(move.slot, move.value, move.id);
    return isMarked
      ? []
      : [{ move: move.slot < processCount ? move : { ...move, value: anyValue }, marks }];
  });
}

/** The parts of the spec that a group of similar steps exercises, and whether they are already marked as exercised. */
interface Exercise {
  readonly marks: readonly CoverageMark[];
  /** The state of the process before the first step of this group. `step` is that local step. */
  readonly state: LocalState | undefined;
  readonly step: LocalStep | undefined;
  isMarked: boolean;
}

/**
 * Groups the computed steps by the parts of the spec that they exercise, because millions of steps exercise the same
 * few parts.
 */
class Exercises {
  readonly all: Exercise[] = [];
  readonly #system: System;
  /** For each action, the indices in `all` of the latest groups of steps with that action. */
  readonly #ofAction: number[][] = [];
  /**
   * Caches the group of a step, as its index in `all`, by local state and action. The same step occurs with many
   * different inboxes.
   */
  readonly #known = new PairMap();

  constructor(system: System) {
    this.#system = system;
  }

  of(slot: number, value: number, id: number): Exercise {
    const { stateSlots } = this.#system;
    const process = stateSlots.processes[slot];
    if (process === undefined) return this.all[this.#indexOf({ slot, value, id })]!;
    const { locals, inboxes } = stateSlots.partsOf(slot);
    const local = locals.table[value]!;
    let index = this.#known.get(local, id);
    if (index === absent) {
      // A stimulus exercises the same parts in every local state. So don't read the state, which may have to be rebuilt
      // from its stored form.
      const isStimulus = this.#system.action(id).kind === 'stimulus';
      const state = isStimulus ? undefined : process.local(local).state;
      index = this.#indexOf({ slot, value, id }, state, this.#system.stepOf(id, value));
      if (inboxes.table[value] !== 0) this.#known.set(local, id, index);
    }
    return this.all[index]!;
  }

  #indexOf(
    move: Pick<KnownMove, 'slot' | 'value' | 'id'>,
    state?: LocalState,
    step?: LocalStep,
  ): number {
    this.#ofAction[move.id] ??= [];
    const indices = this.#ofAction[move.id]!;
    const known = indices.find((index) => {
      const other = this.all[index]!;
      return step?.visited === other.step?.visited && lookAlike(state, other.state);
    });
    if (known !== undefined) return known;
    // Forget the oldest group of this action: a chart with many states has too many different steps to compare with
    // all.
    if (indices.length === comparedMax) indices.shift();
    indices.push(this.all.length);
    return this.all.push({ marks: marksIn(this.#system, move), state, step, isMarked: false }) - 1;
  }
}

/**
 * To measure coverage faster, steps that exercise the same parts of the spec are put into one group. To find its group,
 * a new step is compared with at most this many earlier groups that have the same action.
 */
const comparedMax = 16;

/**
 * Whether two local states have the same status, active states and timers, which is all that {@link marksOf} reads of
 * them.
 */
function lookAlike(one: LocalState | undefined, other: LocalState | undefined): boolean {
  if (one === undefined || other === undefined) return one === other;
  return (
    one.snapshot.status === other.snapshot.status &&
    areSameItems(placesIn(one.snapshot).active, placesIn(other.snapshot).active) &&
    one.timers.length === other.timers.length &&
    one.timers.every(
      ({ id, event }, at) =>
        id === other.timers[at]!.id && event.type === other.timers[at]!.event.type,
    )
  );
}

function isSettled({ marks }: Pick<UncertainMove, 'marks'>, log: CoverageLog): boolean {
  return marks.every((mark) => log.has(mark));
}

/**
 * Expands the search's states again, to find out which of the `open` steps the search has really taken, and not just
 * computed. Stops once all parts of the spec that these steps would exercise are marked.
 */
function markTaken(search: BreadthFirst, log: CoverageLog, open: readonly UncertainMove[]): void {
  const waiting = byAction(open);
  // For each open step, the list of parts of the spec that it would exercise, until all of them are marked. Many steps
  // share one list, so this set stays small.
  let unsettled = new Set(open.map(({ marks }) => marks));
  const { cheapest, explored } = search;
  for (const { state, slots, steps } of expandedAgain(explored)) {
    for (const action of steps.actions.subarray(0, steps.count)) {
      if (cheapest?.isCounted(action) === true && state >= cheapest.start) continue;
      for (const { slot, byValue } of waiting.get(action) ?? []) {
        const met = byValue.get(slots[slot] as number) ?? byValue.get(anyValue);
        if (met === undefined || !unsettled.has(met.marks)) continue;
        met.marks.forEach((mark) => log.mark(mark));
        unsettled = new Set([...unsettled].filter((marks) => !isSettled({ marks }, log)));
      }
    }
    if (unsettled.size === 0) return;
  }
}

/**
 * The steps of one action that the search has computed but may never have taken. Each is keyed by the value that one
 * part of the state (`slot`), such as the acting process, has before the step.
 */
interface MovePlaces {
  readonly slot: number;
  readonly byValue: Map<number, UncertainMove>;
}

function byAction(open: readonly UncertainMove[]): ReadonlyMap<number, readonly MovePlaces[]> {
  const found = new Map<number, MovePlaces[]>();
  for (const one of open) {
    const { id, slot, value } = one.move;
    const places = found.get(id) ?? [];
    found.set(id, places);
    const same = places.find((place) => place.slot === slot);
    if (same === undefined) places.push({ slot, byValue: new Map([[value, one]]) });
    else same.byValue.set(value, one);
  }
  return found;
}

/**
 * Adds the timers and durable keys that the spec names, but that aren't visible in the role's chart. The chart may
 * create them while it runs. Otherwise they stay unexercised, which reveals a misspelled name.
 */
function markNames(system: System, log: CoverageLog): void {
  const { processes, model } = system.stateSlots;
  const fair = Object.values(model.properties).flatMap((property) =>
    'fairness' in property ? property.fairness.map(({ of }) => of) : [],
  );
  const hasTimer = (chart: ProcessDeclaration['chart'], name: string) =>
    timerNamesIn(chart).known.some((timer) => isTimerCalled(timer, name));
  for (const [slot, process] of processes.entries()) {
    const { id, role, chart, awaits, durable, policy } = process.declaration;
    if (!policy.checksNames) continue;
    const assumed = fair.flatMap((of) => {
      if (of.kind !== 'timeout' || of.timer === undefined) return [];
      const { timer } = of;
      const isElsewhere = processes.some((other) => hasTimer(other.declaration.chart, timer));
      return of.process === id || (of.process === undefined && !isElsewhere) ? [timer] : [];
    });
    for (const name of [...Object.keys(awaits), ...assumed]) {
      if (!hasTimer(chart, name)) log.declare({ kind: 'timer', role, name });
    }
    const first = process.start(0).step.next.snapshot.context as object;
    for (const name of durable.filter((key) => !Object.hasOwn(first, key))) {
      const item = { kind: 'durable', role, name } as const;
      log.declare(item);
      if (keysBeside(contextsIn(system.stateSlots, slot), [name]) === undefined) log.mark(item);
    }
  }
}

/**
 * Adds the observations that monitors listen to, and marks those that some process makes. The others may be misspelled.
 */
function markObservations(system: System, log: CoverageLog): void {
  for (const { declaration, observedTypes } of system.stateSlots.monitors) {
    for (const name of declaration.chart.events as readonly string[]) {
      const item = { kind: 'observation', role: declaration.id, name } as const;
      log.declare(item);
      if (observedTypes.some((type) => matchesType(name, type))) log.mark(item);
    }
  }
}

/**
 * Adds the premise of each property and the condition of each `reachable` property, and marks those that are true in
 * some state.
 *
 * Cost: one evaluation per state until a premise is true.
 */
function markPremises(system: System, covered: Covered, log: CoverageLog): void {
  const { properties } = system.stateSlots.model.protocol;
  for (const { name, kind, trace } of covered.results) {
    if (showsWitness(kind)) {
      const item = { kind: 'premise', role: null, name } as const;
      log.declare(item);
      if (trace !== undefined) log.mark(item);
    }
    for (const { part, holds } of premisesOf(properties[name] as Property)) {
      const item = { kind: 'premise', role: null, name: `${name}${part}` } as const;
      const isTrue = covered.isEver(name, holds);
      if (isTrue !== undefined) log.declare(item);
      if (isTrue === true) log.mark(item);
    }
  }
}

function isEver(
  store: StateStore,
  test: (words: Int32Array, offset: number) => boolean,
  onState: (state: number) => void,
): boolean {
  for (let state = 0; state < store.count; state += 1) {
    onState(state);
    if (test(store.segmentOf(state), store.offsetOf(state))) return true;
  }
  return false;
}

/** A part of the spec that a step exercises. */
export interface CoverageMark {
  readonly kind: CoverageKind;
  readonly role: string | null;
  readonly name: string;
  /** The state in which a message is received. */
  readonly state?: string;
  /** Whether the receiver's state has a transition for the message. A final state counts as having one. */
  readonly isHandled?: boolean;
  /** The type of the event that a timer or an actor sends in this step, so that it isn't mistaken for a message. */
  readonly event?: string;
}

interface Entry {
  readonly item: Omit<CoverageItem, 'exercised' | 'states'>;
  /** For each state in which a message was received, whether that state ever handled it. */
  readonly states: Map<string, boolean>;
  exercised: boolean;
}

/** The parts of a spec, with those that have been exercised. */
export class CoverageLog {
  readonly #entries = new Map<string, Entry>();
  /**
   * The keys of the parts of the spec that only turned up in the search's steps, and weren't known from the charts.
   * They are listed last, sorted by name.
   */
  readonly #discovered = new Set<string>();

  /** Adds a part of the spec to the log, as not yet exercised. */
  declare(item: Omit<CoverageItem, 'exercised' | 'states'>): void {
    const key = partKey(item);
    if (this.#entries.has(key)) return;
    this.#entries.set(key, { item, states: new Map(), exercised: false });
  }

  /** Marks a part as exercised. */
  mark(mark: CoverageMark): void {
    const key = partKey(mark);
    if (!this.#entries.has(key)) this.#discovered.add(key);
    this.declare({ kind: mark.kind, role: mark.role, name: mark.name });
    const entry = this.#entries.get(key) as Entry;
    entry.exercised = true;
    const { state, isHandled = false } = mark;
    if (state !== undefined) {
      entry.states.set(state, isHandled || entry.states.get(state) === true);
    }
    if (mark.event !== undefined) this.#removeTimerEvent(mark.role, mark.event);
    if (mark.kind === 'timer') this.#markPatterns(mark);
  }

  /** Marks the declared timer patterns, such as `retry*`, that match a timer that has fired. */
  #markPatterns({ role, name }: CoverageMark): void {
    for (let length = 0; length <= name.length; length += 1) {
      const pattern = `${name.slice(0, length)}*`;
      const entry = this.#entries.get(partKey({ kind: 'timer', role, name: pattern }));
      if (entry !== undefined) entry.exercised = true;
    }
  }

  /** Removes an event type from the messages if it comes from a timer and was never delivered as a message. */
  #removeTimerEvent(role: string | null, name: string): void {
    const key = partKey({ kind: 'message', role, name });
    if (this.#entries.get(key)?.exercised === false) this.#entries.delete(key);
  }

  /**
   * Whether the log already has a part as exercised. For a message, that includes the state in which it is received.
   */
  has(mark: CoverageMark): boolean {
    const entry = this.#entries.get(partKey(mark));
    if (entry?.exercised !== true) return false;
    if (mark.state === undefined) return true;
    return (
      entry.states.has(mark.state) &&
      (mark.isHandled !== true || entry.states.get(mark.state) === true)
    );
  }

  /**
   * All parts of the spec: the declared ones in their order, and then the others by name. These are sorted, because a
   * search that resumes from a checkpoint finds them in another order.
   */
  items(): readonly CoverageItem[] {
    const declared = [...this.#entries.keys()].filter((key) => !this.#discovered.has(key));
    const entries = [...declared, ...[...this.#discovered].sort()].map((key) =>
      this.#entries.get(key)!,
    );
    return entries.map(({ item, exercised, states }) => ({
      ...item,
      exercised,
      ...(item.kind === 'message' && {
        states: [...states.keys()].sort(),
        ignoredIn: [...states].flatMap(([state, isHandled]) => (isHandled ? [] : [state])).sort(),
      }),
    }));
  }
}

/** A string that identifies a part of the spec, for use as a key in maps and sets. */
export function partKey({
  kind,
  role,
  name,
}: Pick<CoverageMark, 'kind' | 'role' | 'name'>): string {
  return JSON.stringify([kind, role, name]);
}

/** The parts of the spec that a computed step exercises: the action `id`, taken while `slot` has `value`. */
export function marksIn(
  system: System,
  { slot, value, id }: Pick<KnownMove, 'slot' | 'value' | 'id'>,
): readonly CoverageMark[] {
  // There is no process if the slot belongs to the network or the environment.
  const process = system.stateSlots.processes[slot];
  const state = process?.local(system.stateSlots.pair(slot, value).local).state;
  const step = process && system.stepOf(id, value);
  return marksOf(system.action(id), process?.declaration, state, step);
}

/** Declares the parts of the charts, and the messages that each role can receive. */
export function declareParts({ stateSlots }: System, log: CoverageLog): void {
  for (const { role, chart } of stateSlots.model.processes) {
    for (const { kind, name, transition } of partsOf(chart)) {
      const guard: unknown = transition?.guard;
      log.declare({ kind, role, name, ...(guard !== undefined && { guard: guardText(guard) }) });
    }
    // An event that is a stimulus of any process of the role isn't listed as a message of that role.
    const alike = stateSlots.processes.filter(({ declaration }) => declaration.role === role);
    const given = new Set(alike.flatMap(({ stimuli }) => stimuli.map(({ event }) => event.type)));
    for (const name of given) log.declare({ kind: 'stimulus', role, name });
    const vocabulary = vocabularyOf(chart);
    const nodes = nodesOf(chart);
    for (const { eventType } of nodes.flatMap(({ after }) => after)) {
      const name = vocabulary.timerName({ id: String(eventType) });
      log.declare({ kind: 'timer', role, name });
    }
    const types = nodes.flatMap(({ transitions }) => [...transitions.keys()]);
    for (const name of new Set(types)) {
      const isMessage = !isOwnType(name) && !name.endsWith('*') && !given.has(name);
      if (isMessage) log.declare({ kind: 'message', role, name });
    }
  }
}

/** The states and transitions that a step of a process exercises. */
export function partMarks(
  { role, chart }: ProcessDeclaration,
  step: LocalStep | undefined,
): readonly CoverageMark[] {
  const isOpen = hasActors(chart);
  return [...new Set(step?.visited)].map(({ kind, name }) => {
    // In a chart with actors, a transition's event may come from one of them. Note the event's type, so that the
    // coverage doesn't list it as a message between processes.
    const event = isOpen ? /(?:^|\.)on\.(.+?)(?:\[\d+\])?$/.exec(name)?.[1] : undefined;
    return { kind, role, name, ...(event !== undefined && { event }) };
  });
}

/**
 * The parts of the spec that an action exercises.
 *
 * @param process - The process that acts. Undefined for actions of the environment.
 * @param state - Its state before the action.
 * @param step - The step that it takes, if any.
 */
export function marksOf(
  action: Action,
  process: ProcessDeclaration | undefined,
  state: LocalState | undefined,
  step: LocalStep | undefined,
): readonly CoverageMark[] {
  const fault = { kind: 'fault', role: null, name: action.kind } as const;
  if (process === undefined || state === undefined || isMessageFault(action.kind)) return [fault];
  const { role } = process;
  const parts = partMarks(process, step);
  switch (action.kind) {
    case 'deliver': {
      const { status } = state.snapshot;
      const isHandled = parts.length > 0 || status !== 'active';
      const name = action.message.type;
      return [
        { kind: 'message', role, name, state: stateText(state.snapshot.value), isHandled },
        ...parts,
      ];
    }
    case 'stimulus':
      return [{ kind: 'stimulus', role, name: action.event.type }, ...parts];
    case 'timeout': {
      const vocabulary = vocabularyOf(process.chart);
      const timer = state.timers.find((one) => vocabulary.timerName(one) === action.timer);
      const event = timer && { event: timer.event.type };
      return [{ kind: 'timer', role, name: action.timer, ...event }, ...parts];
    }
    case 'answer':
      return parts;
    default: {
      const name = action.kind === 'restart' && action.amnesia ? 'amnesia' : action.kind;
      return [{ ...fault, role, name }, ...parts];
    }
  }
}
