/**
 * Decides whether a counterexample that ends in a cycle, a deadlock or a trap is independent of
 * time. Such a violation is a claim about all later moments, and a search in ticks has only tried
 * some of them. But if no code reads the clock from there on, all moments are alike.
 */
import type { Model } from '../../protocol/model.ts';
import type { DeadlockFree, AlwaysReachable, StatePredicate } from '../../protocol/property.ts';
import type { View } from '../../protocol/view.ts';
import { compileStatePredicate } from '../system/predicate.ts';
import { stateRecord } from '../system/state-record.ts';
import { initialStates, jsonKey, packedState, stepsFrom } from '../system/steps.ts';
import { System } from '../system/system.ts';
import { livenessTermsOf, type FairProperty } from './property-kinds.ts';
import { readsTime } from './time.ts';
import { retraceActions, type Trace } from './trace.ts';

/** A property whose counterexample claims that something never happens. */
export type EndlessProperty = FairProperty | DeadlockFree | AlwaysReachable;

/** Which code reads the time at the end of a counterexample. */
export interface TimeReaders {
  /** Whether a step reads the clock, or a stored time changes in each round of a cycle. */
  readonly steps: boolean;
  readonly property: boolean;
}

/**
 * The maximum number of states to examine after a deadlock or in a trap. With more, some step is
 * assumed to read the clock.
 */
const laterStatesMax = 2000;

/**
 * Finds out what reads the time in the cycle of a trace, or in the states that can follow its last
 * state.
 */
export function timeReadersAfter(
  trace: Trace,
  name: string,
  property: EndlessProperty,
): TimeReaders {
  const { horizon: _, ...time } = trace.model.time;
  const model: Model = { ...trace.model, time, clocks: {} };
  const system = new System(model);
  const path = [
    initialStates(system)[trace.initial]!,
    ...retraceActions(system, trace).map(({ slots }) => slots),
  ];
  const states = trace.cycle ? path.slice(trace.cycle.start) : statesAfter(system, path.at(-1)!);
  const changesData =
    trace.cycle !== undefined && dataOf(system, states[0]!) !== dataOf(system, states.at(-1)!);
  const steps =
    changesData || states.length > laterStatesMax || states.some((one) => readsClock(system, one));
  for (const predicate of predicatesOf(model, property)) {
    const test = compileStatePredicate(system, name, predicate);
    for (const slots of trace.cycle ? path : states) test(packedState(system, slots), 0);
  }
  return { steps, property: readsTime(system, name) };
}

/**
 * The states that can follow a state, up to the first one in which a step reads the clock. States
 * that differ only in the current time are listed once.
 */
function statesAfter(system: System, first: Int32Array): readonly Int32Array[] {
  const keyOf = (slots: Int32Array) => jsonKey({ ...stateRecord(system, slots), now: 0 });
  const states = new Map([[keyOf(first), first]]);
  for (const state of states.values()) {
    if (states.size > laterStatesMax || readsClock(system, state)) break;
    for (const { slots } of stepsFrom(system, state)) {
      const key = keyOf(slots);
      if (!states.has(key)) states.set(key, slots);
    }
  }
  return [...states.values()];
}

/** Whether a step from a state reads the clock, even if only in a guard that is false. */
function readsClock(system: System, slots: Int32Array): boolean {
  const { stateSlots } = system;
  // Expand the state first, because the tables only know about steps that have been tried.
  stepsFrom(system, slots);
  return stateSlots.processes.some((table, slot) =>
    table.hasClockRead(stateSlots.pair(slot, slots[slot]!).local),
  );
}

function dataOf(system: System, slots: Int32Array): string {
  const { processes, monitors, messages } = stateRecord(system, slots);
  // Ignore duplicates, because each round of a cycle may add copies of a message.
  const kinds = [...new Set(messages.map(jsonKey))].sort();
  return jsonKey([processes.map(({ context }) => context), monitors, kinds]);
}

function predicatesOf(model: Model, property: EndlessProperty): readonly StatePredicate<View>[] {
  if (property.kind === 'deadlockFree') return [property.ends];
  if (property.kind === 'alwaysReachable') return [property.holds];
  return livenessTermsOf(model, property).predicates;
}
