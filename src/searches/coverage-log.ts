/**
 * The parts of a spec that coverage counts: a log of them, and the parts that a single step
 * exercises.
 */
import { isMessageFault } from '../protocol/faults.ts';
import type { ProcessDeclaration } from '../protocol/process-declarations.ts';
import { guardText } from '../engine/statechart/chart-outline.ts';
import { hasActors, nodesOf, stateText, vocabularyOf } from '../engine/statechart/chart.ts';
import type { LocalState } from '../engine/statechart/local-state.ts';
import type { LocalStep } from '../engine/statechart/local-step.ts';
import { partsOf } from '../engine/statechart/parts.ts';
import { isOwnType } from '../engine/xstate.ts';
import type { Action } from '../engine/system/action.ts';
import type { KnownMove, System } from '../engine/system/system.ts';

/** A part of a spec, and whether the check exercised it. */
export interface CoverageItem {
  /** The kind of part. */
  readonly kind: CoverageKind;
  /** The role that the part belongs to. Null for network faults and premises. */
  readonly role: string | null;
  /**
   * The path of a state, the position of a transition such as `prepared.on.commit[1]`, the property
   * of a premise, or the name of anything else.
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
  /**
   * A transition is exercised if it is taken. Each guarded alternative is a transition of its own.
   */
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
  /**
   * An observation that a monitor listens to is exercised if a process makes it. The role is the
   * monitor's name.
   */
  | 'observation'
  /**
   * A property's premise, or the condition of a `reachable` property, is exercised if it is ever
   * true.
   */
  | 'premise';

/** A part of the spec that a step exercises. */
export interface CoverageMark {
  readonly kind: CoverageKind;
  readonly role: string | null;
  readonly name: string;
  /** The state in which a message is received. */
  readonly state?: string;
  /**
   * Whether the receiver's state has a transition for the message. A final state counts as having
   * one.
   */
  readonly isHandled?: boolean;
  /**
   * The type of the event that a timer or an actor sends in this step, so that it isn't mistaken
   * for a message.
   */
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
   * The keys of the parts of the spec that only turned up in the search's steps, and weren't known
   * from the charts. They are listed last, sorted by name.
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

  /**
   * Removes an event type from the messages if it comes from a timer and was never delivered as a
   * message.
   */
  #removeTimerEvent(role: string | null, name: string): void {
    const key = partKey({ kind: 'message', role, name });
    if (this.#entries.get(key)?.exercised === false) this.#entries.delete(key);
  }

  /**
   * Whether the log already has a part as exercised. For a message, that includes the state in
   * which it is received.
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
   * All parts of the spec: the declared ones in their order, and then the others by name. These are
   * sorted, because a search that resumes from a checkpoint finds them in another order.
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

/**
 * The parts of the spec that a computed step exercises: the action `id`, taken while `slot` has
 * `value`.
 */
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
    // An event that is a stimulus of any process of the role isn't listed as a message of that
    // role.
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
    // In a chart with actors, a transition's event may come from one of them. Note the event's
    // type, so that the coverage doesn't list it as a message between processes.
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
