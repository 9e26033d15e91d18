import * as xstate from 'xstate';
import type { AnyActorScope, AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import { memoize } from '../../base/maps.ts';
import { ValueTable } from '../../protocol/values/value-table.ts';
import { readyToExplore } from '../statechart/chart.ts';
import { frozenState, type LocalState } from '../statechart/local-state.ts';
import {
  aloneOrWithActors,
  inputAfterWrite,
  stepInput,
  type StepInput,
} from '../statechart/compute-step.ts';
import { restingStep, stepOf, stillStep, type LocalStep } from '../statechart/local-step.ts';
import type { Trigger } from '../statechart/trigger.ts';
import { PassedParts, reportParts } from '../statechart/parts.ts';
import { environmentOf } from '../statechart/environment.ts';
import { receivedEvent } from '../statechart/received-event.ts';
import { atTime } from '../../protocol/without-clock.ts';
import type { Executable } from '../statechart/repeated-step.ts';
import { attempt, ClockRead, selfOf } from '../statechart/sandbox.ts';
import { startType, transitionsIn } from '../xstate.ts';
import { strictPolicy } from '../../protocol/policy.ts';
import type { DeclaredEnvironment } from '../statechart/environment.ts';

/**
 * The process that takes a step, with its environment. By default, it has the id of its chart and
 * the strict policy.
 */
type StepRunner = Partial<DeclaredEnvironment> & { readonly id?: string };

/**
 * Computes the first step of a chart with XState's public `initialTransition`. It is slow but
 * independent of `stepperOf`, so tests compare the two. Steps that need several actors are computed
 * in the same way by both.
 *
 * @throws FaultlineError `FL2xx` when the chart does something that a role may not do.
 */
export function publicStart(
  chart: AnyStateMachine,
  input: unknown,
  { id: process = chart.id, policy = strictPolicy(), actors, stimuli }: StepRunner = {},
): LocalStep {
  const copy = copyOf(chart, process);
  const { machine, initialMachine } = copy;
  const place = { chart: machine, policy, from: undefined, event: { type: startType } };
  const given = stepInput(undefined, { kind: 'start', input });
  const values = tableOfChart(chart.config);
  const runner = { machine, process, surroundings: { actors, stimuli, policy }, values };
  return aloneOrWithActors(runner, given, () => {
    const [snapshot, executed] = attempt(place, () =>
      xstate.initialTransition(initialMachine, input as never),
    );
    return frozenStep(
      place,
      {
        snapshot: snapshot as AnyMachineSnapshot,
        executed: copy.effectsIn(executed),
        parts: copy.parts,
      },
      values,
    );
  });
}

/**
 * All copies of a chart share one `ValueTable`, so that the keys of all their states are
 * comparable.
 */
const tableOfChart = memoize((_config: object) => new ValueTable());

/**
 * Takes a step without a clock, and repeats it at the time `now` if it turns out to read the clock.
 * If `now` is undefined, reading the clock is an error.
 */
export function stepReading(
  now: number | undefined,
  take: () => LocalStep,
): { readonly step: LocalStep; readonly readsClock: boolean } {
  try {
    return { step: take(), readsClock: false };
  } catch (error) {
    if (now === undefined || !(error instanceof ClockRead)) throw error;
    return { step: atTime(now, take), readsClock: true };
  }
}

/** Computes a step with XState's public `transition`. See {@link publicStart}. */
export function publicStep(
  chart: AnyStateMachine,
  state: LocalState,
  trigger: Trigger,
  declared: StepRunner = {},
): LocalStep {
  const finalStep = restingStep(state);
  if (finalStep !== undefined) return finalStep;
  const { id: process = chart.id } = declared;
  const surroundings = environmentOf(declared);
  const { policy } = surroundings;
  const given = stepInput(
    state,
    trigger.kind === 'event'
      ? { ...trigger, event: receivedEvent(surroundings, state, trigger.event), isLive: true }
      : trigger,
  );
  const { event, isFromOutside } = given;
  const from = given.from!;
  const copy = copyOf(chart, process);
  const { machine, stepMachine } = copy;
  const place = { chart: machine, policy, from, event };
  const stepAlone = ({ copies }: StepInput): LocalStep => {
    const { snapshot: kept } = from;
    const read = copies?.read({ context: kept.context as unknown, event }) ?? { event };
    const before =
      copies === undefined ? kept : Object.assign({ ...kept }, read, { event: undefined });
    const { hasActed, result } = attempt(place, () => ({
      hasActed: before.can(read.event),
      result: xstate.transition(stepMachine, before as never, read.event as never),
    }));
    const snapshot = result[0] as AnyMachineSnapshot;
    const executed = copy.effectsIn(result[1]);
    const parts = { all: copy.parts.all, hasActed };
    // XState returns the identical snapshot when the chart has no transition.
    const isUnchanged = isFromOutside && snapshot === kept && executed.length === 0;
    return isUnchanged
      ? stillStep(from, parts)
      : frozenStep(place, { snapshot, executed, parts }, state.values);
  };
  const runner = { machine, process, surroundings, values: state.values };
  return aloneOrWithActors(runner, given, () => {
    try {
      return stepAlone(given);
    } catch (error) {
      return stepAlone(inputAfterWrite(policy, given, error));
    }
  });
}

interface Copy {
  readonly machine: AnyStateMachine;
  /** The chart as this process runs it, only for use with `initialTransition`. */
  readonly initialMachine: AnyStateMachine;
  /** The chart as this process runs it, only for use with `transition`. */
  readonly stepMachine: AnyStateMachine;
  /** The states and transitions that the last step has visited. */
  readonly parts: PassedParts;
  /** The effects of a step, without the marker actions that report its states and transitions. */
  effectsIn(executed: readonly Executable[]): readonly Executable[];
}

/** For each chart, one copy per process: making a copy is slow. */
const copiesOf = memoize((_: AnyStateMachine) => new Map<string, Copy>());

function copyOf(chart: AnyStateMachine, process: string): Copy {
  return copiesOf(chart).getOrInsertComputed(process, () => makeCopy(chart, process));
}

function makeCopy(chart: AnyStateMachine, process: string): Copy {
  const machine = readyToExplore(chart);
  reportParts(machine);
  const self = selfOf(machine, process);
  let parts = new PassedParts();
  const scopeIn = (scope: AnyActorScope, snapshot?: AnyMachineSnapshot): AnyActorScope => {
    const passed = new PassedParts();
    parts = passed;
    const own = self.in(snapshot, (event) => {
      passed.take(transitionsIn(event));
    });
    return { ...scope, self: own, system: own.system };
  };
  const initialMachine = Object.create(machine, {
    getInitialSnapshot: {
      value: (scope: AnyActorScope, input: unknown) =>
        machine.getInitialSnapshot(scopeIn(scope), input),
    },
  }) as typeof machine;
  // On each step, `transition` creates an actor and an initial snapshot that it never reads.
  const none = { status: 'stopped', output: undefined, error: undefined };
  const stepMachine = Object.create(machine, {
    getInitialSnapshot: { value: () => none },
    transition: {
      value: (snapshot: AnyMachineSnapshot, event: EventObject, scope: AnyActorScope) =>
        machine.transition(snapshot, event, scopeIn(scope, snapshot)),
    },
  }) as typeof machine;
  return {
    machine,
    initialMachine,
    stepMachine,
    get parts() {
      return parts;
    },
    effectsIn: (executed) =>
      executed.flatMap((effect) => (parts.pass(effect) ? [] : [{ ...effect, state: parts.state }])),
  };
}

function frozenStep(...given: Parameters<typeof stepOf>): LocalStep {
  const step = stepOf(...given);
  frozenState(step.next);
  return step;
}
