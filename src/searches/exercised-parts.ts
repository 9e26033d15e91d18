/**
 * Measures which states, transitions, messages and faults of a spec a search has exercised, so that
 * a result can name the parts about which its verdict says nothing.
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
  isInScope,
  limitOf,
  repairOf,
} from '../protocol/faults.ts';
import type { Model } from '../protocol/model.ts';
import type { ProcessDeclaration } from '../protocol/process-declarations.ts';
import { showsWitness } from '../protocol/property-scopes.ts';
import type { Property } from '../protocol/property.ts';
import { matchesType } from '../engine/statechart/chart.ts';
import { timerNamesIn } from '../engine/statechart/names.ts';
import { isTimerCalled } from '../engine/system/action.ts';
import { compileStatePredicate } from '../engine/system/predicate.ts';
import { packedState } from '../engine/system/steps.ts';
import { System } from '../engine/system/system.ts';
import { retraceActions, type Trace } from '../engine/verdict/trace.ts';
import { premisesOf, type Premise } from '../engine/verdict/property-kinds.ts';
import type { PropertyResult, SearchResult } from '../engine/verdict/verdict.ts';
import {
  CoverageLog,
  declareParts,
  marksOf,
  partKey,
  partMarks,
  type CoverageItem,
  type CoverageMark,
} from './coverage-log.ts';
import { markMoves } from './exercised-moves.ts';

/** The parts of a spec that a check exercised. Verdicts say nothing about unexercised parts. */
export interface SpecCoverage {
  /** Whether every reachable state was explored. */
  readonly complete: boolean;
  /**
   * The parts of the spec: roles, states, transitions, messages, stimuli, timers, faults, durable
   * keys, observations and premises, in this order.
   */
  readonly items: readonly CoverageItem[];
  /**
   * The roles whose `stimuli` function never returned an event, or reads a key that no state has.
   * Absent if there are none.
   */
  readonly unoffered?: readonly UnofferedStimuli[];
}

/** The check whose coverage {@link specCoverage} measures. */
export interface CheckedFor {
  /** Whether every reachable state was explored. */
  readonly complete: boolean;
  /** The results of the check's properties. */
  readonly results: readonly PropertyResult[];
  /**
   * Called with each state before a premise is evaluated there, so that the caller knows the state
   * if the premise throws.
   */
  readonly onState: (state: number) => void;
  /**
   * The symmetry reduction, if the search has used one. Each stored state then stands for its
   * permutations, which all exercise the same parts of each role.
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
        // With symmetry, a premise may have too many permutations to test, so it is unknown whether
        // it is ever true. That only happens for a liveness property, which symmetry leaves
        // undecided anyway.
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
  /**
   * Whether the premise of a property is true in some state of the search. Undefined if that is
   * unknown.
   */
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
 * The keys of the parts that a trace exercises with its steps, and of the premises that are true in
 * one of its states.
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
        // A premise that throws on this trace is skipped: the check may have decided its property
        // before it got to these states.
        if (error instanceof FaultlineError) return [];
        throw error;
      }
    }),
  );
}

/** After an interrupt, coverage is only measured if the search has at most this many states. */
const interruptedStatesMax = 100_000;

/**
 * Whether measuring coverage is too costly for a report, since it may expand all states again. That
 * is so if the search has ended at its limit on memory, or if the user has interrupted a large
 * search.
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
 * Adds the roles, the parts of their charts and the faults to the log, and marks the parts that
 * processes exercise as they start.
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

/**
 * Adds the timers and durable keys that the spec names, but that aren't visible in the role's
 * chart. The chart may create them while it runs. Otherwise they stay unexercised, which reveals a
 * misspelled name.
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
 * Adds the observations that monitors listen to, and marks those that some process makes. The
 * others may be misspelled.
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
 * Adds the premise of each property and the condition of each `reachable` property, and marks those
 * that are true in some state.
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
