import { initialStates, jsonKey, stepFor, successorsOf, type SystemStep } from '../system/steps.ts';
import { FaultlineError } from '../../base/errors.ts';
import type { BreadthFirst } from '../explore/breadth-first.ts';
import { finish, mapInSlices, type Pausable } from '../explore/pausable.ts';
import { sameSlots, slotsAt, Successors } from '../explore/transition-system.ts';
import { withTimeTexts } from '../../protocol/clock-time.ts';
import type { Model } from '../../protocol/model.ts';
import type { Envelope } from '../../protocol/role.ts';
import type { View } from '../../protocol/view.ts';
import { canonical, isSameData, compareTexts } from '../../protocol/plain-data.ts';
import { splitTimes, withoutTimes } from '../../protocol/stored-times.ts';
import { commandText, queueIndex, serverTraits } from '../../protocol/server.ts';
import { isTimerCalled, labelOf, type Action, type EventData } from '../system/action.ts';
import { Reference } from '../reference/reference.ts';
import { whyMessagesHinder } from '../system/unbounded-messages.ts';
import type { System } from '../system/system.ts';
import {
  stateRecord,
  type MonitorRecord,
  type ProcessRecord,
  type StateRecord,
} from '../system/state-record.ts';
import { withoutBudgets } from '../../protocol/budgets.ts';

/** An action and its effects. */
export interface TraceStep {
  /** What happens in the step. */
  readonly action: Action;
  /** The action on one line: `deliver voteYes participant2 → coordinator`. */
  readonly label: string;
  /** The action as a sentence, if the protocol declares one for it: `server1 times out`. */
  readonly says?: string;
  /**
   * The action's message, if it goes to or comes from a ready-made server: `range waiters: 3 keys`.
   */
  readonly command?: string;
  /** The differences between the states before and after the step. */
  readonly changes: readonly Change[];
  /** The state after the step. */
  readonly state: StateRecord;
}

/** The infinite end of a counterexample to a liveness property. */
export interface TraceCycle {
  /**
   * The number of steps before the cycle. The remaining steps form the cycle and repeat forever. If
   * there are none, nothing more happens. Each round may leave further copies of some messages in
   * flight.
   */
  readonly start: number;
  /** Why the cycle satisfies all fairness assumptions, in short phrases. */
  readonly fairBecause: readonly string[];
  /**
   * Present if the search with symbolic times and counters has found the cycle. The cycle's rounds
   * may then differ in their times, or also in their ids.
   */
  readonly shift?: 'times' | 'ids';
  /**
   * Present if the trace is from a random run with live processes, and its liveness properties were
   * judged at this last step although the run might continue.
   */
  readonly isCalmEnd?: true;
}

/** A sequence of steps from an initial state. */
export interface Trace {
  readonly model: Model;
  /** The index of the initial state in the model. */
  readonly initial: number;
  /** The initial state. */
  readonly start: StateRecord;
  readonly steps: readonly TraceStep[];
  /** The cycle at the end, if a liveness property is violated. */
  readonly cycle?: TraceCycle;
  /** Present if the trace is from live processes, whose steps no transition system can replay. */
  readonly recording?: TraceRecording;
}

/** The data that a run with live processes has recorded, because it can't be computed later. */
export interface TraceRecording {
  /** The initial state, and the state after each step. */
  readonly states: readonly {
    readonly view: View;
    /** The messages of the step that were lost as soon as they were sent. */
    readonly cutOff: readonly Envelope[];
    readonly observations: readonly EventData[];
    readonly violated: readonly string[];
  }[];
  /** Paragraphs on uncaught errors and on assumptions. The lines of a stack are indented. */
  readonly notes: readonly string[];
  /** The options or the command that repeat the run. */
  readonly repeat: string;
}

/**
 * A run with more steps than this takes about a second to replay. It only counts as a result if the
 * replay finishes before a signal or a time limit ends the search.
 */
export const longRunSteps = 3000;

/**
 * Why a property is undecided if the search ends before its long counterexample or witness has been
 * replayed.
 */
export const notReplayed = { why: 'the search ended while it was replaying a long run' } as const;

/**
 * Rebuilds a trace from the slots of its states.
 *
 * @param actions - The actions of the steps. By default, any actions that connect the states.
 */
export function traceAlong(...given: Parameters<typeof traceInSlices>): Trace {
  return finish(traceInSlices(...given));
}

/** {@link traceAlong} with pauses. @hidden */
export function* traceInSlices(
  model: Model,
  system: System,
  path: readonly Int32Array[],
  actions: readonly Action[] = [],
): Pausable<Trace> {
  const starts = initialStates(system);
  const first = system.numberedStart(path[0] as Int32Array);
  const initial = starts.findIndex((slots) => sameSlots(slots, first));
  const sink = new Successors();
  const taken = yield* mapInSlices(
    path.slice(1),
    (after, at) => actions[at] ?? actionBetween(system, path[at]!, after, sink),
  );
  const states = yield* mapInSlices(path, (slots) => stateRecord(system, slots));
  const steps = yield* mapInSlices(taken, (action, at) => stepAt(model, states, action, at));
  return { model: withoutBudgets(model), initial, start: states[0]!, steps };
}

/** The steps of a trace through these states. */
export function stepsThrough(
  model: Model,
  states: readonly StateRecord[],
  actions: readonly Action[],
): Pick<Trace, 'start' | 'steps'> {
  const steps = states.slice(1).map((_, at) => stepAt(model, states, actions[at]!, at));
  return { start: states[0]!, steps };
}

function stepAt(
  model: Model,
  states: readonly StateRecord[],
  action: Action,
  at: number,
): TraceStep {
  const state = states[at + 1]!;
  const changes = wordedChanges(model, states[at]!, state);
  return { action, ...textsOf(model, action, () => changes), changes, state };
}

/**
 * The texts that describe an action: its label, the protocol's sentence for it, and its command if
 * it involves a ready-made server.
 *
 * @param changes - Returns the changes of the step. Only called for a request to a ready-made
 * server.
 */
export function textsOf(
  model: Model,
  action: Action,
  changes: () => readonly Change[],
): Pick<TraceStep, 'label' | 'says' | 'command'> {
  const says = saysOf(model, action);
  const command = 'from' in action ? commandIn(model, action, changes) : undefined;
  return {
    label: labelOf(action),
    ...(says !== undefined && { says }),
    ...(command !== undefined && { command }),
  };
}

function commandIn(
  model: Model,
  {
    kind,
    message,
    received = message,
    from,
    process: to,
  }: Extract<Action, { readonly from: string }>,
  changes: () => readonly Change[],
): string | undefined {
  const isExecuted = kind === 'deliver' && serverTraits(model, to) !== undefined;
  const replies = (isExecuted ? changes() : []).flatMap((change) =>
    change.kind === 'sent' && change.message.to === from ? change.message : [],
  );
  return commandText(model, { ...received, from, to }, replies);
}

/**
 * Like {@link changesBetween}, but adds the descriptions that ready-made servers give for their
 * data and their messages.
 */
export function wordedChanges(
  model: Model,
  before: StateRecord,
  after: StateRecord,
): readonly Change[] {
  return changesBetween(before, after).map((change) => {
    if (change.kind === 'sent') {
      const command = commandText(model, change.message);
      return command === undefined ? change : { ...change, command };
    }
    if (change.kind !== 'process' || !change.field.startsWith('context.')) return change;
    const texts = serverTraits(model, change.process)?.changeTexts?.(
      change.field.slice('context.'.length),
      change.before as never,
      change.after as never,
    );
    return texts === undefined ? change : { ...change, texts: texts.map(withTimeTexts) };
  });
}

/** A change as trace files store it: without the descriptions that {@link wordedChanges} adds. */
export function withoutWords(change: Change): Change {
  if (change.kind === 'sent') return { kind: change.kind, message: change.message };
  if (change.kind !== 'process') return change;
  const { texts: _, ...data } = change;
  return data;
}

/** The sentence of the protocol for an action, if it has one. */
export function saysOf({ protocol, processes }: Model, action: Action): string | undefined {
  const event = handledEvent(action);
  if (event === undefined || !('process' in action)) return undefined;
  const { process } = action;
  const { role = '', server } = processes.find(({ id }) => id === process) ?? {};
  const own = [protocol.sentences[role], server?.sentences].flatMap((all) =>
    Object.entries(all ?? {}),
  );
  const [, sentence] = own.find(([name]) => isTimerCalled(event.type, name)) ?? [];
  try {
    return sentence && onlyText(sentence({ process, event } as never));
  } catch {
    // If the protocol's function for the sentence throws, the step is still shown, without a
    // sentence.
    return undefined;
  }
}

function onlyText(value: unknown): string | undefined {
  return typeof value === 'string' ? withTimeTexts(value) : undefined;
}

/** The message, the event or the name of the timer that starts a step of a process. */
export function handledEvent(action: Action): EventData | undefined {
  switch (action.kind) {
    case 'deliver':
      return { ...(action.received ?? action.message), from: action.from };
    case 'stimulus':
      return action.event;
    case 'timeout':
      return { type: action.timer };
    default:
      return undefined;
  }
}

/**
 * Replays the actions of a trace in a system.
 *
 * @param trace - A trace that a search has found or that has been replayed before, so that each
 * step is enabled.
 * @returns The steps, each with the state before it.
 */
export function retraceActions(...given: Parameters<typeof retraceInSlices>) {
  return finish(retraceInSlices(...given));
}

/** {@link retraceActions} with pauses. @hidden */
export function retraceInSlices(
  system: System,
  {
    initial,
    steps,
  }: { readonly initial: number; readonly steps: readonly Pick<TraceStep, 'action'>[] },
): Pausable<readonly (SystemStep & { readonly before: Int32Array })[]> {
  let here = initialStates(system)[initial]!;
  return mapInSlices(steps, ({ action }) => {
    const step = { ...stepFor(system, here, action)!, before: here };
    here = step.slots;
    return step;
  });
}

/** The slots of a stored state. */
export function storedSlots(store: BreadthFirst['store'], index: number): Int32Array {
  return slotsAt(store.layout, store.segmentOf(index), store.offsetOf(index));
}

/** The states on a shortest path to a stored state. */
export function storedPath(search: BreadthFirst, index: number): Int32Array[] {
  return search.pathTo(index).map((state) => storedSlots(search.store, state));
}

function actionBetween(
  system: System,
  before: Int32Array,
  after: Int32Array,
  sink: Successors,
): Action {
  const step = successorsOf(system, before, sink).find(({ slots }) => sameSlots(slots, after));
  if (step !== undefined) return step.action;
  throw new FaultlineError(
    'FL901',
    'A stored state is not a successor of its parent.',
    'please report this.',
  );
}

/** A difference between two states. */
export type Change =
  | {
      /**
       * A field of a process changed: its chart state, its clock, whether it is up, or a context
       * value.
       */
      readonly kind: 'process';
      /** The name of the process. */
      readonly process: string;
      /** The field that changed. A key of the context is written as `context.key`. */
      readonly field:
        'state' | 'alive' | 'timers' | 'ticks' | 'paused' | 'ahead' | `context.${string}`;
      /** The value before the step. */
      readonly before: unknown;
      /** The value after the step. */
      readonly after: unknown;
      /**
       * How a ready-made server describes this change of its context. Trace files and JSON leave it
       * out.
       */
      readonly texts?: readonly string[];
    }
  | {
      /** A message was sent, or is no longer in flight. */
      readonly kind: 'sent' | 'gone';
      /** The message, with its sender and receiver. */
      readonly message: Envelope;
      /** How a ready-made server describes the message. */
      readonly command?: string;
    }
  | {
      /** A monitor changed its state. */
      readonly kind: 'monitor';
      /** The name of the monitor. */
      readonly monitor: string;
      /** The monitor's state before the step. */
      readonly before: unknown;
      /** The monitor's state after the step. */
      readonly after: unknown;
    };

/**
 * The differences between two states: processes in order, removed messages, sent messages,
 * monitors.
 */
export function changesBetween(before: StateRecord, after: StateRecord): readonly Change[] {
  const processes = after.processes.flatMap((process, index) =>
    processChanges(before.processes[index] as ProcessRecord, process),
  );
  const gone = withoutEach(before.messages, after.messages);
  const sent = withoutEach(after.messages, before.messages);
  return [
    ...processes,
    ...gone.map((message): Change => ({ kind: 'gone', message })),
    ...sent.map((message): Change => ({ kind: 'sent', message })),
    ...monitorChanges(before.monitors ?? [], after.monitors ?? []),
  ];
}

function monitorChanges(
  before: readonly MonitorRecord[],
  after: readonly MonitorRecord[],
): readonly Change[] {
  return after.flatMap(({ id, state }, index): Change[] => {
    const was = before[index]?.state;
    if (isSameData(was, state)) return [];
    return [{ kind: 'monitor', monitor: id, before: was, after: state }];
  });
}

function processChanges(before: ProcessRecord, after: ProcessRecord): Change[] {
  const process = after.id;
  const keys = [...new Set([...Object.keys(before.context), ...Object.keys(after.context)])];
  const fields = [
    { field: 'alive', before: before.alive, after: after.alive },
    { field: 'state', before: before.state, after: after.state },
    ...keys.map((key) => ({
      field: `context.${key}` as const,
      before: before.context[key],
      after: after.context[key],
    })),
    { field: 'timers', before: before.timers, after: after.timers },
    { field: 'ticks', before: before.ticks, after: after.ticks },
    { field: 'paused', before: before.paused, after: after.paused },
    { field: 'ahead', before: before.ahead, after: after.ahead },
  ] as const;
  return fields
    .filter((field) => !isSameData(field.before, field.after))
    .map((field): Change => ({ kind: 'process', process, ...field }));
}

/**
 * The multiset difference of two lists of messages: `all` without one occurrence of each message in
 * `taken`.
 */
export function withoutEach<Message>(
  all: readonly Message[],
  taken: readonly Message[],
): readonly Message[] {
  const left = [...taken];
  return all.filter((message) => {
    const at = left.findIndex((one) => isSameData(one, message));
    if (at < 0) return true;
    left.splice(at, 1);
    return false;
  });
}

/**
 * Replays a trace with XState's public `transition` function and compares every state. This is
 * independent of the tables that the search used. A trace in which the clocks stand still and
 * timestamps move is skipped until it has been converted to real time: see `inRealTime`.
 *
 * @throws FaultlineError `FL402` if an action isn't enabled or leads to a different state, or if a
 * cycle doesn't return to its first state, apart from messages that pile up, times that have
 * passed, and its `shift`.
 */
export function verifyTrace(trace: Trace): void {
  finish(verifyInSlices(trace));
}

/**
 * The long traces that have been verified. Later calls skip them, because these calls may not be
 * able to pause.
 */
const verified = new WeakSet<Trace>();

/** {@link verifyTrace} with pauses. @internal */
export function* verifyInSlices(trace: Trace): Pausable<void> {
  const { model, initial, start, steps } = trace;
  if (model.clocks?.ages !== undefined || verified.has(trace)) return;
  const reference = new Reference(model);
  let state = reference.start(initial);
  const requireSame = (expected: StateRecord, what: string): void => {
    if (recordKey(expected, model) !== recordKey(reference.record(state), model)) {
      throw otherState(what);
    }
  };
  requireSame(start, 'The initial state');
  yield* mapInSlices(steps, (step, index) => {
    state = reference.apply(state, step.action);
    requireSame(step.state, `Action ${index + 1} ("${labelOf(step.action)}")`);
  });
  requireClosedCycle(trace);
  if (steps.length > longRunSteps) verified.add(trace);
}

function requireClosedCycle(trace: Trace): void {
  const { model, steps, cycle } = trace;
  if (cycle === undefined) return;
  const first = stateAfter(trace, cycle.start);
  const last = stateAfter(trace, steps.length)!;
  const messages = withoutEach(last.messages, copiesAddedPerRound(trace));
  const keyOf = cycle.shift ? outlineKey : model.clocks === undefined ? recordKey : timelessKey;
  if (first === undefined || keyOf(first, model) !== keyOf({ ...last, messages }, model))
    throw otherState('The cycle');
}

/** A text that is the same for states that differ only in their times. */
export function timelessKey(record: StateRecord, model: Model): string {
  return recordKey(withoutTimes(record), model);
}

/** A text that is the same for states that differ only in their messages and contexts. */
export function outlineKey({ processes, monitors = [], partition }: StateRecord): string {
  return jsonKey([[...processes, ...monitors].map((one) => ({ ...one, context: {} })), partition]);
}

function stateAfter({ start, steps }: Trace, stepCount: number): StateRecord | undefined {
  return stepCount === 0 ? start : steps[stepCount - 1]?.state;
}

/**
 * The messages of which each round of a trace's cycle adds another copy. Only unordered messages
 * that are in flight throughout the cycle count.
 */
export function copiesAddedPerRound(trace: Trace): readonly Envelope[] {
  const { model, steps, cycle } = trace;
  const first = cycle && stateAfter(trace, cycle.start);
  if (first === undefined || whyMessagesHinder(model) !== undefined) return [];
  const states = [first, ...steps.slice(cycle!.start).map(({ state }) => state)];
  return withoutEach(states.at(-1)!.messages, first.messages).filter(
    (added) =>
      // If clocks advance, a message with timestamps isn't a copy: it has other timestamps in the
      // next round.
      (model.clocks === undefined || splitTimes(added).times.length === 0) &&
      queueIndex(model, added) === undefined &&
      states.every(({ messages }) => messages.some((one) => isSameData(one, added))),
  );
}

/**
 * A text key for comparing states. Unordered messages are compared as a multiset, and each queue in
 * order. The order of the channels doesn't matter.
 */
function recordKey(record: StateRecord, model: Model): string {
  const { now = 0, processes, messages, due = [], monitors = [], partition = '' } = record;
  const texts = messages.map((message, at) => {
    const text = canonical([message, due[at] ?? null], 'a message');
    const queue = queueIndex(model, message);
    return { text, key: queue === undefined ? text : `${message.from} ${message.to} ${queue}` };
  });
  const sorted = texts.sort((left, right) => compareTexts(left.key, right.key));
  return canonical(
    [now, processes, sorted.map(({ text }) => text), monitors, partition],
    'a state',
    'any',
  );
}

function otherState(what: string): FaultlineError {
  return new FaultlineError(
    'FL402',
    `${what} leads to a different state when the trace is replayed.`,
    'the usual cause is a guard or an effect that reads outside state: pass the value in through the message or the context.',
  );
}

/** An error in a spec, with the trace to the state in which it occurred. */
export class SpecError extends FaultlineError {
  readonly trace: Trace;

  constructor(error: FaultlineError, trace: Trace) {
    super(error.code, error.problem, error.fix, { cause: error });
    this.trace = trace;
  }
}
