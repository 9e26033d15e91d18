import type { PartTaken } from '../../traces/simulation/stepper.ts';
import { expandedAgain } from '../../engine/explore/explored.ts';
import { modelOf, type Model, type ModelChoices } from '../../protocol/model.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import { stateText } from '../../engine/statechart/chart.ts';
import { canonical } from '../../protocol/plain-data.ts';
import type { SentMessage } from '../../engine/statechart/local-state.ts';
import type { LocalStep } from '../../engine/statechart/local-step.ts';
import type { TestedGuard } from '../../engine/statechart/tested-guards.ts';
import type { Action } from '../../engine/system/action.ts';
import type { ProcessTable } from '../../engine/system/process-table.ts';
import { System } from '../../engine/system/system.ts';
import type { SearchRun } from '../../engine/verdict/search-run.ts';
import { CoverageLog, declareParts, partKey, partMarks } from '../../searches/coverage-log.ts';
import { searchedRun } from '../../traces/simulation/state-graph.ts';
import { retraceActions, type Trace } from '../../engine/verdict/trace.ts';
import { withProbedHorizon } from '../../engine/system/time/clock-probe.ts';

/**
 * How often each part of the charts was exercised, and which messages were sent between which
 * roles.
 */
export interface ExploredSteps {
  readonly model: Model;
  /** Whether every reachable state was explored. */
  readonly complete: boolean;
  /**
   * Whether the search has visited all states that the constraint allows. Unlike `complete`, this
   * can be true if the constraint has cut off further states.
   */
  readonly isExplored?: boolean;
  readonly distinctStates: number;
  /** The number of states at each distance from an initial state, starting at 0. */
  readonly layers: readonly number[];
  /** The states and transitions of each role in document order, including unexercised ones. */
  readonly parts: readonly PartCount[];
  /** The messages sent, by type, sender and receiver, in the order of the search. */
  readonly messages: readonly MessageCount[];
  /**
   * The distinct contents of the messages that were sent, by message type. See
   * {@link messageFields}.
   */
  readonly contents: Readonly<Record<string, readonly MessageContent[]>>;
  /**
   * The distinct steps of the roles without their data, in the order of the search. Results from an
   * older cache lack them.
   */
  readonly roleSteps?: readonly RoleStep[];
}

/**
 * One complete step of a role's chart, from one stable state to the next, without the data of the
 * process.
 */
export interface RoleStep {
  readonly role: string;
  /**
   * What causes the step. `receipt` is the delivery of a message, and `local` is a stimulus, a
   * timeout or an actor's answer.
   */
  readonly cause: 'start' | 'restart' | 'receipt' | 'local';
  /**
   * The name of the step's cause: the type of the message or stimulus, the answer of an actor, a
   * timer such as `voteTimeout` or `after ttl`, `start` or `restart`.
   */
  readonly trigger: string;
  /**
   * `from` and `to` are the paths of the active states before and after the step, separated by
   * commas. For a start, they are equal.
   */
  readonly from: string;
  readonly to: string;
  /** The types of the messages that the step sends. Observations aren't messages. */
  readonly sent: readonly string[];
  /**
   * The transitions that the step takes, in order, by their positions such as
   * `prepared.on.commit[1]`.
   */
  readonly transitions: readonly string[];
  /** The guards that the step tests, in order. Empty for a start. */
  readonly guards: readonly TestedGuard[];
}

/** The options of {@link exploredSteps}. */
export interface ExploredStepsOptions extends ModelChoices {
  /** The maximum number of states to explore, 1 000 000 by default. */
  readonly statesMax?: number | undefined;
}

/**
 * Counts the effects of the steps between all reachable states. A local step that occurs in two
 * states counts twice.
 *
 * @throws FaultlineError for an invalid option (`FL1xx`). SpecError for an error in a chart.
 *
 * Cost: a check without properties, and one more expansion of each state.
 *
 * @example
 * const { messages } = exploredSteps(twoPhaseCommit, { size: 'tiny' });
 */
export function exploredSteps(
  protocol: Protocol,
  options: ExploredStepsOptions = {},
): ExploredSteps {
  const model = withProbedHorizon(modelOf(protocol, options));
  return { ...exploredStepsOf(searchedRun(model, options.statesMax ?? 1_000_000)), model };
}

/**
 * Counts the steps that a check has already found.
 *
 * Cost: one more expansion of each state.
 *
 * @internal
 */
export function exploredStepsOf(run: SearchRun): ExploredSteps {
  const counts = new StepCounts(run.system);
  for (const choices of run.model.starts) counts.addStart(choices);
  for (const { slots, steps } of expandedAgain(run.search.explored)) {
    for (const id of steps.actions.subarray(0, steps.count)) counts.add(slots, id);
    for (const id of run.system.stutterNumbers(slots)) counts.add(slots, id);
  }
  return {
    model: run.model,
    complete: run.search.ending === 'complete' && run.search.constrained === 0,
    isExplored: run.search.ending === 'complete',
    distinctStates: run.search.progress().distinct,
    layers: layersOf(run),
    parts: counts.parts(),
    messages: counts.messages(),
    contents: counts.contents(),
    roleSteps: counts.roleSteps(),
  };
}

/** Counts the stored states at each distance from an initial state. */
function layersOf({ search: { store } }: SearchRun): readonly number[] {
  const depths = new Int32Array(store.count);
  const layers: number[] = [];
  for (let state = 0; state < store.count; state += 1) {
    const parent = store.parentOf(state);
    const depth = parent < 0 ? 0 : (depths[parent] as number) + 1;
    depths[state] = depth;
    layers[depth] = (layers[depth] ?? 0) + 1;
  }
  return layers;
}

/** How often a part of a chart was exercised. */
export interface PartCount {
  readonly role: string;
  readonly kind: 'state' | 'transition';
  /** The path of a state, or the position of a transition such as `prepared.on.commit[1]`. */
  readonly name: string;
  /** How often the state was entered, or the transition was taken. */
  readonly count: number;
  /**
   * The name of the protocol size that the count comes from. Only set by `mergedSteps`, if that
   * size isn't the first one.
   */
  readonly size?: string | undefined;
}

/** How often a type of message was sent from one role to another. */
export interface MessageCount {
  readonly type: string;
  /** The roles of the sender and the receiver. */
  readonly from: string;
  readonly to: string;
  /** The states of the sender's chart whose actions send the message, with how often each did. */
  readonly sentIn: readonly StateCount[];
  /**
   * The states in which the receiver got the message, including those that ignore it, with how
   * often each did.
   */
  readonly receivedIn: readonly StateCount[];
  /**
   * The name of the protocol size that the counts come from. Only set by `mergedSteps`, if that
   * size isn't the first one.
   */
  readonly size?: string | undefined;
}

/** The fields of a message without its type, sender and receiver. */
export type MessageContent = Readonly<Record<string, unknown>>;

/** How often a message was sent or received in one state of a chart. */
export interface StateCount {
  readonly state: string;
  readonly count: number;
}

/** The effects of a local step, computed once for all global states in which it occurs. */
interface StepSummary {
  readonly parts: readonly string[];
  /**
   * The messages that the step sends, as keys of type, sender and receiver, each with the state
   * whose action sends it.
   */
  readonly sent: readonly (readonly [message: string, state: string])[];
  readonly received: readonly string[];
  readonly state: string;
  /** How often the search has taken this local step, summed over all global states. */
  count: number;
}

interface Flow {
  readonly sentIn: Map<string, number>;
  readonly receivedIn: Map<string, number>;
}

/**
 * Counts how often the steps of a search exercise each state and transition, and send or receive
 * each type of message.
 */
class StepCounts {
  readonly #system: System;
  readonly #roles: ReadonlyMap<string, string>;
  /**
   * The summary of each local step, by the id of its action and then by the local state of the
   * acting process.
   */
  readonly #summaries = new Map<number, Map<number, StepSummary>>();
  /** The summaries of all distinct local steps, in the order in which the search met them. */
  readonly #steps: StepSummary[] = [];
  /** The contents of messages, by type. */
  readonly #contents = new Map<string, Map<string, MessageContent>>();

  readonly #roleSteps = new Map<string, RoleStep>();

  constructor(system: System) {
    const { processes } = system.stateSlots;
    this.#system = system;
    this.#roles = new Map(processes.map(({ declaration: { id, role } }) => [id, role]));
  }

  /** Counts the first step of each process in an initial state. */
  addStart(choices: readonly number[]): void {
    for (const [slot, process] of this.#system.stateSlots.processes.entries()) {
      const choice = choices[slot] as number;
      const { step } = process.start(choice);
      this.#summaryOf(process, step, stateText(step.next.snapshot.value)).count = 1;
    }
  }

  /**
   * Counts one step of the search, given the id of its action and the state before it (`slots`).
   */
  add(slots: Int32Array, id: number): void {
    const slot = this.#system.processOf(id);
    if (slot === undefined) return;
    const value = slots[slot] as number;
    const { local } = this.#system.stateSlots.pair(slot, value);
    const summaries = this.#summaries.getOrInsertComputed(id, () => new Map<number, StepSummary>());
    summaries.getOrInsertComputed(local, () => {
      const process = this.#system.stateSlots.processes[slot] as ProcessTable;
      const action = this.#system.action(id);
      const step = this.#system.stepIn(id, slots) as LocalStep;
      const before = stateText(process.local(local).state.snapshot.value);
      const state = action.kind === 'restart' ? 'down' : before;
      const guards = causeOf(action) ? this.#system.guardsTestedIn(id, slots) : [];
      return this.#summaryOf(process, step, state, { action, guards });
    }).count += 1;
  }

  /** Every state and transition of the charts, with how often the counted steps exercised it. */
  parts(): readonly PartCount[] {
    const counts = new Map<string, number>();
    for (const { parts, count } of this.#steps) parts.forEach((part) => add(counts, part, count));
    const log = new CoverageLog();
    declareParts(this.#system, log);
    return log.items().flatMap(({ kind, role, name }) => {
      if (role === null || (kind !== 'state' && kind !== 'transition')) return [];
      return [{ role, kind, name, count: counts.get(partKey({ kind, role, name })) ?? 0 }];
    });
  }

  /**
   * The messages that the counted steps sent, grouped by type and by the roles of sender and
   * receiver.
   */
  messages(): readonly MessageCount[] {
    const flows = new Map<string, Flow>();
    const flowOf = (key: string) =>
      flows.getOrInsertComputed(key, (): Flow => ({ sentIn: new Map(), receivedIn: new Map() }));
    for (const { sent, received, state, count } of this.#steps) {
      for (const [key, sender] of sent) add(flowOf(key).sentIn, sender, count);
      for (const key of received) add(flowOf(key).receivedIn, state, count);
    }
    return [...flows].map(([key, { sentIn, receivedIn }]) => {
      const [type, from, to] = JSON.parse(key) as [string, string, string];
      return { type, from, to, sentIn: counted(sentIn), receivedIn: counted(receivedIn) };
    });
  }

  /** The distinct contents of the messages, by type. */
  contents(): Readonly<Record<string, readonly MessageContent[]>> {
    return Object.fromEntries(
      [...this.#contents].map(([type, contents]) => [type, [...contents.values()]]),
    );
  }

  roleSteps(): readonly RoleStep[] {
    return [...this.#roleSteps.values()];
  }

  /**
   * Creates and records the summary of a local step that occurs for the first time. Its count
   * starts at 0.
   */
  #summaryOf(
    { declaration }: ProcessTable,
    step: LocalStep,
    state: string,
    { action, guards = [] }: { action?: Action; guards?: readonly TestedGuard[] } = {},
  ): StepSummary {
    const { role } = declaration;
    const summary = {
      parts: partMarks(declaration, step).map(partKey),
      sent: this.#sentIn(role, step, state),
      received: action && 'message' in action ? [this.#receivedKey(role, action)] : [],
      state,
      count: 0,
    };
    this.#steps.push(summary);
    const cause = causeOf(action);
    if (cause !== undefined) {
      const roleStep = { role, ...cause, from: state, ...effectsOf(step), guards };
      this.#roleSteps.set(JSON.stringify(roleStep), roleStep);
    }
    return summary;
  }

  /**
   * Lists the messages that a step sends, each with the state whose action sends it. A message that
   * names no such state is attributed to `before`, the state before the step.
   */
  #sentIn(role: string, { emissions }: LocalStep, before: string): StepSummary['sent'] {
    return emissions.flatMap(({ event, state = before }) => {
      if (!('to' in event)) return [];
      const { type, to, ...content } = event as SentMessage;
      const receiver = this.#roles.get(to);
      const contents = this.#contents.getOrInsertComputed(
        type,
        () => new Map<string, MessageContent>(),
      );
      contents.set(canonical(content, 'a message'), content);
      return receiver === undefined ? [] : [[JSON.stringify([type, role, receiver]), state]];
    });
  }

  #receivedKey(
    role: string,
    { message, from }: Extract<Action, { readonly message: unknown }>,
  ): string {
    return JSON.stringify([message.type, this.#roles.get(from) ?? from, role]);
  }
}

/**
 * The cause of a role's step, such as a message or a timeout. Undefined for other actions, such as
 * a crash that cuts a step short: the complete step is counted through its own action.
 */
function causeOf(action: Action | undefined): Pick<RoleStep, 'cause' | 'trigger'> | undefined {
  if (action === undefined) return { cause: 'start', trigger: 'start' };
  if (action.kind === 'restart') return { cause: 'restart', trigger: 'restart' };
  if ('message' in action) return { cause: 'receipt', trigger: action.message.type };
  if (action.kind === 'stimulus') return { cause: 'local', trigger: action.event.type };
  if (action.kind === 'answer')
    return { cause: 'local', trigger: `${action.actor} ${action.outcome}` };
  if (action.kind !== 'timeout') return undefined;
  // A timer's name starts with its delay, which the name of its state may follow. Keep only the
  // delay.
  const name = /^\w[\w.]*/.exec(action.timer)?.[0] ?? 'timeout';
  return { cause: 'local', trigger: /timeout$/i.test(name) ? name : `after ${name}` };
}

function effectsOf({
  next,
  emissions,
  visited,
}: LocalStep): Pick<RoleStep, 'to' | 'sent' | 'transitions'> {
  const messages = emissions.filter(({ event }) => 'to' in event);
  return {
    to: stateText(next.snapshot.value),
    sent: [...new Set(messages.map(({ event }) => event.type))],
    transitions: visited.filter(({ kind }) => kind === 'transition').map(({ name }) => name),
  };
}

function add(counts: Map<string, number>, key: string, count: number): void {
  counts.set(key, (counts.get(key) ?? 0) + count);
}

/** Turns counts by state into a list, the highest count first. */
function counted(counts: ReadonlyMap<string, number>): readonly StateCount[] {
  return [...counts]
    .map(([state, count]) => ({ state, count }))
    .sort((left, right) => right.count - left.count || (left.state < right.state ? -1 : 1));
}

/**
 * Merges the explored steps of several sizes of a protocol. Each part and each message has the
 * counts of the first size in which it occurs. If that isn't the first size in the list, the entry
 * names it. The number of states and `complete` are those of the first size.
 *
 * @returns Undefined for an empty list.
 */
export function mergedSteps(all: readonly ExploredSteps[]): ExploredSteps | undefined {
  const [first] = all;
  if (first === undefined) return undefined;
  const processes = new Map<string, ExploredSteps['model']['processes'][number]>();
  for (const process of all.flatMap(({ model }) => model.processes)) {
    if (!processes.has(process.id)) processes.set(process.id, process);
  }
  return {
    ...first,
    model: { ...first.model, processes: [...processes.values()] },
    parts: firstOfEach(all, ({ parts }) => parts, {
      keyOf: ({ role, kind, name }) => [role, kind, name],
      happens: ({ count }) => count > 0,
    }),
    messages: firstOfEach(all, ({ messages }) => messages, {
      keyOf: ({ type, from, to }) => [type, from, to],
      happens: ({ receivedIn }) => receivedIn.length > 0,
    }),
    contents: mergedContents(all),
  };
}

interface Choice<Item> {
  /**
   * A key that is equal for the same part or message in the results of different sizes of a
   * protocol.
   */
  readonly keyOf: (item: Item) => readonly string[];
  readonly happens: (item: Item) => boolean;
}

function firstOfEach<Item extends object>(
  all: readonly ExploredSteps[],
  itemsOf: (steps: ExploredSteps) => readonly Item[],
  { keyOf, happens }: Choice<Item>,
): readonly Item[] {
  const found = new Map<string, Item>();
  for (const [index, steps] of all.entries()) {
    for (const item of itemsOf(steps)) {
      const key = JSON.stringify(keyOf(item));
      const before = found.get(key);
      if (before !== undefined && (happens(before) || !happens(item))) continue;
      found.set(key, index === 0 ? item : { ...item, size: steps.model.size });
    }
  }
  return [...found.values()];
}

function mergedContents(all: readonly ExploredSteps[]): ExploredSteps['contents'] {
  const types = new Set(all.flatMap(({ contents }) => Object.keys(contents)));
  return Object.fromEntries(
    [...types].map((type) => [type, all.flatMap(({ contents }) => contents[type] ?? [])]),
  );
}

/** A state that a process enters in a trace, or a transition that it takes. */
export interface PartAlong extends PartTaken {
  /**
   * The number of the step, from 1. 0 for the first step of each process, before the trace starts.
   */
  readonly step: number;
}

/**
 * The states that each process enters along a trace and the transitions that it takes, in order.
 *
 * @param trace - A trace that was found or replayed, so that each step is enabled.
 *
 * Cost: one expansion of each state in the trace.
 */
export function partsAlong(trace: Trace): readonly PartAlong[] {
  const system = new System(trace.model);
  const { processes } = system.stateSlots;
  const parts: PartAlong[] = [];
  const add = (index: number, step: number, taken: LocalStep) => {
    const process = processes[index]!.declaration.id;
    for (const { kind, name } of new Set(taken.visited)) parts.push({ process, step, kind, name });
  };
  const starts = trace.model.starts[trace.initial] ?? [];
  for (const [index, process] of processes.entries()) {
    add(index, 0, process.start(starts[index] ?? 0).step);
  }
  for (const [index, { id, before }] of retraceActions(system, trace).entries()) {
    const taken = system.stepIn(id, before);
    if (taken !== undefined) add(system.processOf(id)!, index + 1, taken);
  }
  return parts;
}
