import { getOrMake } from '../maps.ts';
import { FaultlineError } from '../errors.ts';
import {
  modelOf,
  unsteady,
  type Model,
  type ModelChoices,
  type ProcessDeclaration,
} from '../protocol/model.ts';
import type { Protocol } from '../protocol/protocol.ts';
import { answerText, type Answer } from '../engine/statechart/answer.ts';
import { noticeAllWrites } from '../engine/statechart/chart.ts';
import { moduleHidesWrites } from '../engine/functions/side-effects.ts';
import { startType } from '../engine/xstate.ts';
import type { LocalState } from '../engine/statechart/local-state.ts';
import { stepperOf, type TakeStep } from '../engine/statechart/chart-stepper.ts';
import type { LocalStep } from '../engine/statechart/local-step.ts';
import { stimuliIn } from '../engine/statechart/stimuli.ts';
import type { Trigger } from '../engine/statechart/trigger.ts';
import { canonical } from '../protocol/plain-data.ts';
import type { EventData } from '../engine/system/action.ts';
import type { MonitorTable } from '../engine/system/monitor-table.ts';
import type { ProcessState } from '../engine/system/process-states.ts';
import type { ProcessTable } from '../engine/system/process-table.ts';
import { ValueTable } from '../protocol/values/value-table.ts';
import { knownMoves, type KnownMove } from '../engine/system/system.ts';
import { CheckRun, type CheckResult } from '../check/check.ts';
import {
  globalValues,
  readModuleVariables,
  readOuterState,
  restoreGlobals,
  writtenBetween,
  type OuterState,
  type OuterValues,
} from './outer-state.ts';
import { writesText } from '../engine/functions/outer-variables.ts';
import { sourceText } from '../engine/functions/function-source.ts';
import { machineStatesMax } from '../machine/findings.ts';
import { withDefaultHorizon } from '../engine/system/horizon.ts';
import type { VariableAudit, VariableWatch } from '../audit/variable-audit.ts';
import { watchLoadedScripts } from './loaded-scripts.ts';
import { startTime } from '../protocol/clock-time.ts';

/** The maximum number of states to explore after a check, to find the step that depends on a variable. */
const statesMax = 100_000;

/** About this many steps are taken between the steps of other processes. That covers every pair in a small model. */
const interleavedMax = 400;

/**
 * The number of states to explore before a check. It covers a small model completely. A single machine has no processes
 * that could share a variable, and its check should take a few seconds.
 */
function statesToCompare({ machine }: Protocol): number {
  return machine === undefined ? 200 : Math.min(50, Math.ceil(machineStatesMax(machine) / 40));
}

/** A spec file whose charts must not depend on variables of its modules. */
export interface WatchedFile {
  /** As the user typed it. */
  readonly path: string;
  readonly protocol: Protocol;
  /** Reloads all modules of the spec, and returns the same protocol from them. */
  readonly freshCopy: () => Promise<Protocol>;
  /** Any function at the top level of the spec. By default, errors don't name the variables. */
  readonly scope?: (() => unknown) | undefined;
  /** The code of its modules. By default, the variables of closures aren't looked for. */
  readonly code?: string | undefined;
}

/** Watches the variables outside the charts. With a file that it can load again, it also rejects charts that depend on them. */
export class SharedVariables implements VariableAudit {
  readonly #modules: ModuleState | undefined;

  constructor(file?: WatchedFile) {
    this.#modules = file && new ModuleState(file);
  }

  /** Compares the first steps with those of fresh copies. */
  async requireNone(): Promise<void> {
    await this.#modules?.requireNone();
  }

  begin(model: Model): VariableWatch {
    return this.#modules?.begin(model) ?? watchLoadedScripts(model);
  }
}

/**
 * Rejects a protocol whose charts depend on module variables or on `globalThis`. In production, each process has its own
 * variables. In a check, all processes share them, and they aren't part of any state.
 *
 * All processes and monitors take their steps again in two fresh copies of the modules, in opposite orders.
 * The results are the same if a chart depends only on its context and the event.
 */
export class ModuleState {
  readonly #spec: WatchedFile;
  readonly #globals = globalValues();
  readonly #variables: OuterValues;
  /** The variables that the functions of a search have changed or can change. */
  #written: readonly string[] = [];
  /** The roles whose inputs have another random number in each copy of the modules. */
  readonly #randomInputs = new Set<string>();
  /** What these variables were before any step, for the default choices. */
  readonly #loaded: OuterState | undefined;
  /** The first steps of each process. */
  #first: readonly (readonly Followed[])[] = [];

  constructor(spec: WatchedFile) {
    this.#spec = spec;
    this.#variables = readModuleVariables(spec.scope);
    this.#loaded = this.#outerState({});
    // A chart's own code doesn't show that a helper swallows the error of a write. A single machine may write.
    if (spec.protocol.machine === undefined && moduleHidesWrites(spec.code ?? ''))
      noticeAllWrites();
  }

  /**
   * Compares the first steps.
   *
   * @throws FaultlineError `FL214`.
   *
   * Cost: a search of at most 200 states, and loading the spec twice more: 50 to 300 ms.
   */
  async requireNone(): Promise<void> {
    this.#first = await this.#compare({}, statesToCompare(this.#spec.protocol));
  }

  begin({ parameters, mutation, network, faults, time }: Model): VariableWatch {
    const choices = { parameters, mutation, network, faults, time };
    const before = this.#outerState(choices);
    // The first steps may have filled a cache.
    const first = before && this.#loaded && writtenBetween(this.#loaded, this.#outerState({})!);
    const end: VariableWatch['end'] = async (result) => {
      const late = before && writtenBetween(before, readOuterState(result.model, this.#isUsers));
      this.#written = [...(first ?? []), ...(late ?? [])];
      await this.requireNoneAfter(choices, result);
      const random = [...this.#randomInputs].map(
        (role) => `the random numbers in the input of role "${role}"`,
      );
      return {
        assumed: [...this.#written.map(writesText), ...random],
        unseen: [],
        unsteadyFiles: [],
      };
    };
    return { end, close: () => undefined };
  }

  /**
   * Compares the steps of a search, if a variable has changed since the spec was loaded, and otherwise the first steps. Does nothing if the search was
   * interrupted or ran out of memory.
   *
   * @param choices - Those of the search.
   * @param result - Its result.
   * @throws FaultlineError `FL214`.
   *
   * Cost: a few milliseconds if no variable has changed, and otherwise up to twice the search.
   */
  async requireNoneAfter(
    choices: ModelChoices,
    {
      ending,
      distinctStates,
    }: Partial<Pick<CheckResult, 'ending'>> & Pick<CheckResult, 'distinctStates'>,
  ): Promise<void> {
    // A search that has filled the memory leaves none for a comparison.
    if (ending === 'interrupted' || ending === 'bytesMax') return;
    if (this.#changed().length > 0) {
      await this.#compare(choices, Math.min(statesMax, distinctStates));
    } else if (this.#spec.protocol.machine === undefined) {
      // Private fields can't be read, and a helper may write to its argument.
      const other = this.#first.flatMap(allOf).find(isDifferentNow);
      if (other !== undefined) throw this.#dependsOn([], other.step, 'after the check');
    }
  }

  #changed(): readonly string[] {
    const ofModules = writtenBetween(this.#variables, readModuleVariables(this.#spec.scope));
    return [...new Set([...ofModules, ...this.#written])];
  }

  readonly #isUsers = (code: object) => this.#spec.code!.includes(sourceText(code));

  /** Undefined for a single machine, which may write, and for choices that the check will reject. */
  #outerState(choices: ModelChoices): OuterState | undefined {
    const { protocol, code } = this.#spec;
    if (code === undefined || protocol.machine !== undefined) return undefined;
    let model: Model;
    try {
      model = modelOf(protocol, choices);
    } catch {
      return undefined;
    }
    return readOuterState(model, this.#isUsers);
  }

  async #compare(choices: ModelChoices, states: number): Promise<readonly (readonly Followed[])[]> {
    const { protocol, freshCopy } = this.#spec;
    const explored = exploredSteps(protocol, choices, states);
    if (explored === undefined) return [];
    const { model, steps } = explored;
    const processes = [...steps.keys()];
    const followed = steps.map((ofProcess) => follow(model, ofProcess));
    const globals = globalValues();
    const changed = this.#changed();
    for (const some of [processes.toReversed(), ...(processes.length > 1 ? [processes] : [])]) {
      restoreGlobals(this.#globals);
      const again = await freshCopy().catch((error: unknown) => {
        // Some packages, such as Firebase, can't be started twice. A machine can be checked without the comparison.
        if (protocol.machine === undefined) throw error;
      });
      if (again === undefined) break;
      const copy = modelOf(again, choices);
      if (protocol.machine === undefined) this.#requireSameInputs(model, copy);
      for (const process of some) {
        const step = different(copy, process, followed[process]!);
        // A machine may get a random first context when its file is loaded. The check then covers only that one.
        if (
          protocol.machine !== undefined &&
          changed.length === 0 &&
          step?.trigger?.kind === 'start'
        ) {
          protocol.machine.trial.fixedSources.add('the code of the first context');
          continue;
        }
        const when = `in a fresh copy of "${this.#spec.path}"`;
        if (step !== undefined) throw this.#dependsOn(changed, step, when);
      }
    }
    restoreGlobals(globals);
    this.#requireSameBetween(followed.map(allOf));
    return followed;
  }

  /** Takes steps of the others after each step of a process: a later step may undo what it has written. */
  #requireSameBetween(steps: readonly (readonly Followed[])[]): void {
    const all = steps.flat();
    const share = Math.ceil(interleavedMax / all.length);
    let start = 0;
    for (const own of steps) {
      const others = all.toSpliced(start, own.length);
      start += own.length;
      let next = 0;
      for (const { step, repeat } of own.slice(0, interleavedMax)) {
        repeat();
        for (let count = Math.min(share, others.length); count > 0; count -= 1) {
          const other = others[next++ % others.length]!;
          if (!isDifferentNow(other)) continue;
          const when = `after ${step.process} has handled "${step.event.type}"`;
          throw this.#dependsOn(this.#changed(), other.step, when);
        }
      }
    }
  }

  #requireSameInputs(model: Model, copy: Model): void {
    const differing = (steady: (text: string) => string) => {
      const textOf = ({ inputs }: ProcessDeclaration) =>
        steady(canonical(inputs, 'an input', 'any'));
      return model.processes.filter((one, at) => textOf(one) !== textOf(copy.processes[at]!));
    };
    // A random fraction may be just an id, but a guard may also compare it.
    for (const { role } of differing((text) => text.match(randomFractions)?.join() ?? ''))
      this.#randomInputs.add(role);
    const [other] = differing((text) => text.replaceAll(timesAndIds, '#'));
    if (other === undefined) return;
    const source = `a value that is new each time that "${this.#spec.path}" is loaded`;
    throw unsteady(`The input of role "${other.role}"`, source);
  }

  #dependsOn(
    changed: readonly string[],
    { process, from, event, trigger }: TakenStep,
    when: string,
  ): FaultlineError {
    const state = from && JSON.stringify(from.snapshot.value).replaceAll('"', '');
    const onEvent = trigger === undefined ? '' : ` on event "${event.type}"`;
    const place = from === undefined ? 'starting' : `in state "${state}"${onEvent}`;
    const subject = trigger === undefined ? 'The function "stimuli"' : 'The chart';
    const names = changed.map((name) => `"${name}"`).join(' or ');
    return new FaultlineError(
      'FL214',
      `${subject} of ${process}, ${place}, depends on ${names === '' ? 'a variable' : `the variable ${names}`} of a module: ${when} it does something else.`,
      'keep the value in the context; what another process knows has to arrive in a message.',
    );
  }
}

/** A step of a process in the explored states. */
interface TakenStep {
  readonly process: string;
  /** Undefined for the start or a restart. */
  readonly from: LocalState | undefined;
  /** The event that the chart receives, or the input of a start. */
  readonly event: EventData;
  /** Undefined for a call of the role's function `stimuli`. */
  readonly trigger: Trigger | undefined;
}

/** The steps of one process: those that start it, and those from each of its states, by its key and the action. */
interface StepsOfProcess {
  readonly index: number;
  readonly starts: readonly TakenStep[];
  /** Those to try in each state, besides. */
  readonly stimuli: readonly TakenStep[];
  readonly from: ReadonlyMap<number, ReadonlyMap<number, TakenStep>>;
  /** The table in which the keys are numbers. */
  readonly values: ValueTable;
}

/** The first states of a model, and the steps between them. Undefined if the check itself will find an error. */
function exploredSteps(
  protocol: Protocol,
  choices: ModelChoices,
  states: number,
): { readonly model: Model; readonly steps: readonly StepsOfProcess[] } | undefined {
  try {
    return withDefaultHorizon(modelOf(protocol, choices), (model) => {
      // The steps of a machine can be slow, and each is taken several times here.
      const most = protocol.machine === undefined ? states : 4 * statesToCompare(protocol);
      const limits = { statesMax: Math.min(states, most) };
      const run = new CheckRun({ ...model, properties: {} }, limits);
      const heard = run.system.stateSlots.monitors.map((table, at) =>
        stepsOfMonitor(table, model.processes.length + at),
      );
      // At the limit, the steps are a sample, and stay one if merged states are compared. That can take ten times as long.
      while (run.advance(states) && run.search.ending !== 'statesMax');
      return { model, steps: [...stepsOf(run, model), ...heard] };
    });
  } catch (error) {
    // A constraint with a memory would behave differently the second time.
    if (error instanceof FaultlineError && error.code === 'FL302') throw error;
    return undefined;
  }
}

function stepsOf({ system }: CheckRun, model: Model): readonly StepsOfProcess[] {
  const { stateSlots } = system;
  const found = model.processes.map(({ id, inputs, stimuli }, index) => ({
    index,
    // A guard may have kept a stimulus from being a step. A single machine has too many of them.
    stimuli:
      model.protocol.machine !== undefined
        ? []
        : stimuli.map((event) => receiving(id, undefined, event)),
    starts: inputs.map((input) => startWith(id, input)),
    from: new Map<number, Map<number, TakenStep>>(),
    values: stateSlots.processes[index]!.states.values,
  }));
  for (const [slot, table] of stateSlots.processes.entries()) {
    const { runs, slotBase } = stateSlots.tables;
    for (let value = 0; value < system.valueCount(slot); value += 1) {
      const { local } = stateSlots.pair(slot, value);
      const { alive, paused, state } = table.local(local);
      if (!alive || paused || runs[slotBase[slot]! + value]! < 0) continue;
      found[slot]!.from.set(state.key, choicesIn(table, local));
    }
  }
  for (const { slot, value, id: number, action } of knownMoves(system)) {
    const table = stateSlots.processes[slot];
    if (table === undefined) continue;
    const local = table.local(stateSlots.pair(slot, value).local);
    const { id, inputs } = table.declaration;
    const { starts, from } = found[slot]!;
    if (action.kind === 'restart' && action.amnesia !== true) {
      const { recovered } = local.wake!;
      starts.push(startWith(id, { ...(inputs[0] as object), recovered }));
    }
    const isTried =
      action.kind === 'stimulus' && system.stateSlots.model.protocol.machine === undefined;
    const step = local.alive && !isTried ? stepOn(id, table, local, action) : undefined;
    if (step === undefined) continue;
    const { key } = local.state;
    const ofState = from.get(key) ?? new Map<number, TakenStep>();
    from.set(key, ofState.set(number, step));
  }
  return found;
}

/** The call of a role's function `stimuli` in a local state, and the steps on its result. No action has a negative number. */
function choicesIn(table: ProcessTable, local: number): Map<number, TakenStep> {
  const { id, chooseStimuli } = table.declaration;
  if (chooseStimuli === undefined) return new Map();
  const { state } = table.local(local);
  const call = { process: id, from: state, event: { type: 'stimuli' }, trigger: undefined };
  const steps = table.stimuliIn(local).map(({ event }) => receiving(id, state, event));
  return new Map([call, ...steps].map((step, index) => [-1 - index, step]));
}

/** Collects the steps that a monitor takes from now on. Monitors are numbered after the processes. */
function stepsOfMonitor(table: MonitorTable, index: number): StepsOfProcess {
  const from = new Map<number, Map<number, TakenStep>>();
  table.onStep = ({ state: value, event }) => {
    const state = table.state(value);
    const steps = getOrMake(from, state.key, () => new Map<number, TakenStep>());
    steps.set(steps.size, receiving(table.owner, state, event));
  };
  const starts = [startWith(table.owner, table.declaration.input)];
  return { index, starts, stimuli: [], from, values: table.states.values };
}

function startWith(process: string, input: unknown): TakenStep {
  const event = { type: startType };
  return { process, from: undefined, event, trigger: { kind: 'start', input } };
}

function receiving(process: string, from: LocalState | undefined, event: EventData): TakenStep {
  return { process, from, event, trigger: { kind: 'event', event } };
}

function stepOn(
  process: string,
  { vocabulary }: Pick<ProcessTable, 'vocabulary'>,
  { state }: ProcessState,
  action: KnownMove['action'],
): TakenStep | undefined {
  switch (action.kind) {
    case 'deliver':
      return receiving(process, state, {
        ...(action.received ?? action.message),
        from: action.from,
      });
    case 'stimulus':
      return receiving(process, state, action.event);
    case 'timeout': {
      const timer = state.timers.find((one) => vocabulary.timerName(one) === action.timer);
      if (timer === undefined) return undefined;
      const { event, id } = timer;
      return { process, from: state, event, trigger: { kind: 'timer', id } };
    }
    case 'answer': {
      const { actor, outcome } = action;
      const answer: Answer = {
        actor,
        outcome,
        ...('value' in action && { value: action.value }),
      };
      const event = { type: answerText(answer) };
      return { process, from: state, event, trigger: { kind: 'answer', answer } };
    }
    default:
      return undefined;
  }
}

/** A step in the program that is checked, and those that follow if it is the first to reach its state. */
interface Followed {
  readonly step: TakenStep;
  readonly result: string;
  /** Takes it again, and returns the result. */
  readonly repeat: () => string;
  readonly then: readonly Followed[];
}

/** These steps and all that follow, each after those that lead to it. */
function allOf(first: readonly Followed[]): readonly Followed[] {
  const all = [...first];
  for (const { then } of all) all.push(...then);
  return all;
}

function isDifferentNow({ repeat, result }: Followed): boolean {
  return repeat() !== result;
}

/** Takes all steps of a process, each once. */
function follow(
  model: Model,
  { index, starts, stimuli, from, values }: StepsOfProcess,
): readonly Followed[] {
  const steps = stepsIn(model, index, values);
  const reached = new Set<number>();
  const first: Followed[] = [];
  const waiting = starts.map((step) => ({
    step,
    state: undefined as LocalState | undefined,
    to: first,
  }));
  for (const { step, state, to } of waiting) {
    const { result, next } = taken(steps, step, state);
    const then: Followed[] = [];
    to.push({ step, result, repeat: () => taken(steps, step, state).result, then });
    if (next === undefined || reached.has(next.key)) continue;
    reached.add(next.key);
    const known = from.get(next.key);
    // States that the search hasn't expanded have no steps.
    if (known === undefined) continue;
    for (const later of [...known.values(), ...stimuli]) {
      const { process, event, trigger } = later;
      waiting.push({ step: { process, from: next, event, trigger }, state: next, to: then });
    }
  }
  return first;
}

/** Takes the same steps in another copy of the modules, the last one first. Returns one with another result. */
function different(
  model: Model,
  index: number,
  followed: readonly Followed[],
): TakenStep | undefined {
  const steps = stepsIn(model, index);
  const waiting = followed.map((one) => ({ one, state: undefined as LocalState | undefined }));
  for (let last = waiting.pop(); last !== undefined; last = waiting.pop()) {
    const { one, state } = last;
    const { result, next } = taken(steps, one.step, state);
    if (result !== one.result) return one.step;
    for (const later of one.then) waiting.push({ one: later, state: next });
  }
  return undefined;
}

/** Repeats what a process or a monitor does in one copy of the modules. */
interface Repeater {
  readonly take: TakeStep;
  /** Undefined for a monitor. */
  readonly declaration?: ProcessDeclaration;
}

function stepsIn(model: Model, index: number, values = new ValueTable()): Repeater {
  const declaration = model.processes[index];
  if (declaration === undefined) {
    return {
      take: stepperOf(model.monitors[index - model.processes.length]!.chart, { values }).once,
    };
  }
  const { once, step } = stepperOf(declaration.chart, { values }).as(declaration.id, declaration);
  if (model.time.timeouts === 'timed' && model.protocol.machine === undefined) {
    // One time stands for all.
    return { take: (from, trigger) => once(from, { ...trigger, now: startTime }), declaration };
  }
  // Only compared steps have constants instead of what a single machine generates anew.
  return { take: model.protocol.machine === undefined ? once : step, declaration };
}

function taken({ take, declaration }: Repeater, step: TakenStep, from: LocalState | undefined) {
  try {
    if (step.trigger === undefined) {
      return { result: steadyText(stimuliIn(declaration!, from!.snapshot)), next: undefined };
    }
    const local = take(from, step.trigger);
    return { result: resultText(local), next: local.next };
  } catch (error) {
    return { result: String(error), next: undefined };
  }
}

function resultText({ next, emissions, taken: isTaken }: LocalStep): string {
  let state = stateTexts.get(next);
  if (state === undefined) stateTexts.set(next, (state = steadyText(dataOf(next))));
  const events = emissions.length === 0 ? '' : steadyText(emissions.map(({ event }) => event));
  return `${isTaken}${events}${state}`;
}

/** Most steps stay in their state. Not by form: states of one form may list their actors in different orders. */
const stateTexts = new WeakMap<LocalState, string>();

function dataOf({ snapshot, actors, timers }: LocalState): readonly unknown[] {
  const { value, context, status } = snapshot as unknown as Readonly<
    Record<'value' | 'context' | 'status', unknown>
  >;
  const ofActors = actors?.actors.map(({ id, isRunning, machineSnapshot, data }) => {
    return [id, isRunning, machineSnapshot?.value as unknown, data];
  });
  return [value, context, status, timers, ofActors];
}

function steadyText(data: unknown): string {
  return canonical(data, 'a step', 'any')
    .replaceAll(timesAndIds, '#')
    .replaceAll(randomFractions, '#');
}

const randomFractions = /\b0\.\d{9,}/g;

/** Matches times and random ids. A context may contain some, or a random number, from when its module was loaded. */
const timesAndIds =
  /\b(?:\d{12,}|[\da-f]{8}-(?:[\da-f]{4}-){3}[\da-f]{12}|\d{4}-\d\d-\d\dT[\d:.]+Z)|(?<=")[\w-]{21}(?=")/g;
