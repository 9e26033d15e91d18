import type { AnyActor, AnyMachineSnapshot, EventObject } from 'xstate';
import type { FaultlineError } from '../base/errors.ts';
import type { Classes } from './plain-data.ts';
import { LentObjects } from './stimulus-objects.ts';
import { withClocksReplaced, withoutClock, type Outcome } from './without-clock.ts';

/**
 * What happens when the chart of a process does something that a model can't represent exactly,
 * such as reading the clock. The engine asks the policy and treats all processes alike.
 *
 * A policy also keeps what the steps have shown about the chart. Each model makes its own policies,
 * so a check never changes a later one.
 *
 * @hidden
 */
export interface ProcessPolicy {
  /**
   * Runs the chart's code for one step, and decides what that code gets from the clock, random
   * numbers and globals.
   */
  run<Value>(step: () => Value): Outcome<Value>;
  /**
   * Runs a function that takes many steps, so that setup such as replacing the clock is done only
   * once.
   */
  runSteps(steps: () => void): void;
  /** Evaluates a guard. */
  guardResult(call: GuardCall): unknown;
  /**
   * Called when a step changes its data in place. If this method doesn't throw, the step is
   * computed again on writable copies.
   */
  onWrite(error: FaultlineError, event: EventObject): void;
  /**
   * Called when a step fails. If this method doesn't throw, the search records the error and goes
   * on without the step.
   */
  onError(error: FaultlineError): void;
  /** The error to report when the chart fails to start. */
  startError(error: FaultlineError): FaultlineError;
  /**
   * The events that a running child machine gets from outside the process, given those that its
   * role declares.
   */
  childEvents(child: AnyMachineSnapshot, declared: readonly EventObject[]): readonly EventObject[];
  /**
   * Returns a constant to use for a value that differs between two computations of the same step.
   * If this function is missing, such a difference is an error.
   */
  readonly steadyValue?: (one: unknown, other: unknown) => unknown;
  /**
   * Returns a stub for an actor that the process doesn't run, such as its parent. If this function
   * is missing, using such an actor is an error.
   */
  readonly outsideActor?: (id: string) => AnyActor;
  /** If present, the context may hold functions and objects of classes. */
  readonly classes?: Classes;
  /** Whether the events that the chart emits become messages and observations. */
  readonly emissions: 'delivered' | 'dropped';
  /**
   * Can change an event that the chart emits, or drop it by returning undefined. It also gets the
   * event that the step handles, and the context before the step.
   */
  readonly asSent?: (
    event: EventObject,
    cause: EventObject,
    context: unknown,
  ) => EventObject | undefined;
  /**
   * Tracks the user's own objects that the chart receives in stimuli, to detect writes to them. If
   * this is missing, the chart gets copies, which suits generated payloads.
   */
  readonly lent?: LentObjects;
  /**
   * Whether a plain function that could send events to an actor is an error, or is assumed to send
   * none. A check never calls plain functions.
   */
  readonly unseenSends: 'refused' | 'assumed';
  /**
   * Whether the verdict lists the events that an actor of the environment may send, and that the
   * check leaves out.
   */
  readonly listsOmittedEvents: boolean;
  /**
   * Whether misspelled names in the role's options, and keys of XState 4 in the chart, are errors.
   */
  readonly checksNames: boolean;
  readonly comparison: ComparisonEffort;
  /**
   * The configurations of the charts that have read their own snapshot: see `ignoresEntryOrder`.
   */
  readonly snapshotReaders: Set<object>;
  /**
   * The configurations of the charts for which a stored state has left out the order in which its
   * states or actors were entered.
   */
  readonly orderOmitters: Set<object>;
  /** The ids that were generated for actors without one, such as `x:1`. */
  readonly madeUpIds: Set<string>;
}

/**
 * How much effort goes into testing that merged states, which have equal data but may differ in key
 * order or object identity, behave alike: see `MergedForms`.
 */
interface ComparisonEffort {
  /**
   * How many steps may be compared in addition to the basic allowance, which is one for each step
   * that the search has taken.
   */
  readonly extraStepsMax: number;
  /**
   * Whether all stimuli of a state are compared at once. That is faster, but may overshoot the
   * number of steps.
   */
  readonly joinsStimuli: boolean;
  /**
   * Whether to skip the comparison if an analysis of the chart's code shows that it can't read the
   * order of keys.
   */
  readonly usesProof: boolean;
}

/** A guard that XState evaluates. @hidden */
export interface GuardCall {
  readonly name: string;
  readonly guard: (...given: unknown[]) => unknown;
  readonly given: readonly [
    seen: { readonly context?: unknown; readonly event?: Readonly<Record<string, unknown>> },
    ...others: unknown[],
  ];
}

/**
 * Makes the default policy of roles and monitors: anything that a model can't represent, such as
 * reading the real clock, ends the check with an error. @internal
 */
export function strictPolicy(): ProcessPolicy {
  return {
    run: withoutClock,
    runSteps: withClocksReplaced,
    guardResult: ownResult,
    onWrite: refuse,
    onError: refuse,
    startError: unchanged,
    childEvents: noEvents,
    emissions: 'delivered',
    lent: new LentObjects(),
    unseenSends: 'refused',
    listsOmittedEvents: true,
    checksNames: true,
    comparison: { extraStepsMax: 150_000, joinsStimuli: true, usesProof: true },
    snapshotReaders: new Set(),
    orderOmitters: new Set(),
    madeUpIds: new Set(),
  };
}

/** Calls a guard and returns its result unchanged. @internal */
export function ownResult({ guard, given }: GuardCall): unknown {
  return guard(...given);
}

function refuse(error: FaultlineError): never {
  throw error;
}

const unchanged = (error: FaultlineError) => error;

const noEvents = () => [];
