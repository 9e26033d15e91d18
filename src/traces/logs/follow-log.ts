import type { Model } from '../../protocol/model.ts';
import type { ProcessId } from '../../protocol/role.ts';
import type { Action, EventData } from '../../engine/system/action.ts';
import { replaced, type ReferenceState } from '../../engine/reference/reference-state.ts';
import { withOpaqueTexts } from './allowed-sends.ts';
import {
  isSameEvent,
  processIn,
  type Explanation,
  type FollowedStep,
  type Path,
  type UncheckedFields,
} from './explanation.ts';
import { EventExplainer } from './explain-event.ts';
import type { LoggedEvent, OptionalKind } from './logged-event.ts';

/** Why no behavior of the protocol explains an event. */
export interface Unexplained {
  readonly event: LoggedEvent;
  /** The problem, as a sentence. */
  readonly why: string;
  /** The actions that the process could have taken instead. */
  readonly allowed: readonly string[];
  /** Whether the event is the receipt of a message that no process has sent so far. */
  readonly isEarly: boolean;
  /**
   * Present if a limit has ended the search for an explanation. It says what an explanation beyond
   * that limit would have to assume.
   */
  readonly limit?: string;
}

/**
 * The maximum number of steps between two events of a process that are assumed to be missing in a
 * log.
 */
const unloggedMax = 10;
/**
 * The limit on assumed unlogged steps when earlier events are explained again. Compare
 * {@link unloggedMax}.
 */
const unloggedAgainMax = 3;
/** The maximum number of explanations that are followed at the same time. */
const explanationsMax = 64;
/**
 * The maximum number of events by which an event may be moved earlier, because logs of different
 * machines aren't ordered exactly.
 */
const movedMax = 32;
/** The number of recent events whose explanation can still be revised. */
const reconsideredMax = 256;

/** Options for the search for explanations that assume steps which are missing in the log. */
interface MissingSearch {
  readonly isLast: boolean;
  readonly isGood: (explanation: Explanation) => boolean;
  readonly processes: readonly ProcessId[] | undefined;
}

/** The options of {@link LogFollower}. */
export interface FollowOptions {
  /** The kinds of events that the log leaves out. Default: none. */
  readonly unlogged?: Iterable<OptionalKind>;
  /** Processes without any event in the log: all their steps are assumed. Default: none. */
  readonly silent?: Iterable<ProcessId>;
  /**
   * Whether processes must send exactly what their charts send, even if the protocol declares
   * `logs`. Default: false.
   */
  readonly isExact?: boolean;
  /**
   * Whether to keep all actions, for {@link LogFollower.path}. The memory then grows with the log.
   */
  readonly keepsPath?: boolean;
  /**
   * Called with each step in order, once later events no longer change it: up to 256 events later.
   * {@link LogFollower.end} passes on the last ones.
   */
  readonly onStep?: ((step: FollowedStep) => void) | undefined;
}

/**
 * Follows the events of a run in the model, one by one, and evaluates the safety properties in
 * every state on the way.
 *
 * It takes the steps of {@link Reference}, which `check` explores too. An event is first explained
 * without a fault. If a later one then has no explanation, the last events are explained again with
 * everything that the model allows: faults, other inputs, and steps that are missing in the log.
 *
 * Cost: one step of a chart for each event of a complete log. The memory doesn't grow with the log.
 */
export class LogFollower {
  readonly model: Model;
  readonly #steps: EventExplainer;
  /** The properties that the last event has violated. */
  #violations: readonly string[] = [];
  readonly #reported = new Set<string>();
  readonly #keepsPath: boolean;
  readonly #opaque: readonly string[];
  readonly #onStep: ((step: FollowedStep) => void) | undefined;
  /** The number of events whose steps `onStep` has received. */
  #settled = 0;
  #explanations: readonly Explanation[];
  /** Whether a limit has ended the last search for missing steps. */
  #isCutOff = false;
  /** The last events, each with the explanations before it. */
  #recent: { readonly event: LoggedEvent; readonly explanations: readonly Explanation[] }[] = [];
  /** The last record of each process, and how many of its events were taken. */
  readonly #records = new Map<ProcessId, { readonly record: number; readonly count: number }>();

  /**
   * @param model - Made by {@link modelForLogs}.
   */
  constructor(
    model: Model,
    { unlogged = [], silent = [], keepsPath = false, isExact = false, onStep }: FollowOptions = {},
  ) {
    this.model = model;
    this.#keepsPath = keepsPath;
    this.#onStep = onStep;
    const isKept = keepsPath || onStep !== undefined;
    this.#steps = new EventExplainer(model, { unlogged, silent, keepsPath: isKept, isExact });
    this.#opaque = this.#steps.model === model ? [] : (model.protocol.logs?.opaque ?? []);
    this.#explanations = [this.#steps.first];
    this.#noteViolations();
  }

  /** The state after the events so far, in the explanation with the fewest missing steps. */
  get state(): ReferenceState {
    return this.#best.state;
  }

  /** Whether a chart or a property has read the clock so far. @internal */
  get readsClock(): boolean {
    return this.#steps.readsClock;
  }

  /** All actions so far, if `keepsPath` is set. */
  get path(): readonly Action[] {
    return actionsOf(this.steps);
  }

  /** All steps so far with their states, if `keepsPath` is set. @internal */
  get steps(): readonly FollowedStep[] {
    const parts: (readonly FollowedStep[])[] = [];
    for (let part = this.#best.path; part !== undefined; part = part.before) parts.push(part.steps);
    return parts.reverse().flat();
  }

  /** The initial state that the explanation starts with, by its index among those of the model. */
  get initial(): number {
    const inputs = this.#best.inputs.join();
    return Math.max(
      0,
      this.model.starts.findIndex((choices) => choices.join() === inputs),
    );
  }

  /**
   * If a limit has ended the last search for another explanation: what an explanation beyond that
   * limit would have to assume.
   */
  get limit(): string | undefined {
    return this.#isCutOff ? 'the log leaves out more steps than were tried' : undefined;
  }

  get #best(): Explanation {
    return this.#explanations[0] as Explanation;
  }

  /**
   * Takes the next event.
   *
   * @param waits - Whether the event can be taken later: if it receives a message that was not sent
   *   yet (`message`), or also if it would violate a property now (`violation`). Then no unlikely
   *   explanation is searched for.
   * @returns The actions that explain it, or why none do. Then the follower stays in its state.
   */
  take(event: LoggedEvent, waits?: 'message' | 'violation'): readonly Action[] | Unexplained {
    const read = withOpaqueTexts(event, this.#opaque);
    const taken = this.#take(read, waits);
    if (!isExplained(taken)) return taken.event === read ? { ...taken, event } : taken;
    this.#settle(reconsideredMax);
    this.#noteViolations();
    return taken;
  }

  /** The fields of the messages so far that log rules have not compared. @internal */
  get uncheckedFields(): UncheckedFields {
    return this.#best.uncheckedFields;
  }

  /**
   * Whether a received message could also be a later, equal message that its sender hasn't logged
   * yet. @internal
   */
  isAmbiguous(event: LoggedEvent): boolean {
    return this.#steps.isAmbiguous(this.#best, withOpaqueTexts(event, this.#opaque));
  }

  #take(
    event: LoggedEvent,
    waits: 'message' | 'violation' | undefined,
  ): readonly Action[] | Unexplained {
    const { process: id } = event;
    if (!this.model.processes.some((process) => process.id === id)) {
      const names = this.model.processes.map((process) => process.id).join(', ');
      return {
        event,
        why: `There is no process "${id}" in the protocol: it has ${names}.`,
        allowed: [],
        isEarly: false,
      };
    }
    if (event.kind === 'started') {
      const missed = this.missedBy(event);
      if (missed.length > 0) return this.#takeMissed(event, missed);
    }
    const found = this.#explanations.flatMap((one) => this.#steps.next(one, event) ?? []);
    const isBad = found.length > 0 && !found.some((one) => this.#isGood(one));
    if (isBad && waits === 'violation' && this.#takeEarlier(event)) return [];
    const isWaiting =
      found.length === 0
        ? waits !== undefined && this.#isEarly(event)
        : (isBad && waits === 'violation') ||
          (waits !== undefined && this.#steps.isOwed(this.#best, event));
    if (isWaiting) return { event, why: 'It came too early.', allowed: [], isEarly: true };
    const next = this.#withoutViolation(found.length > 0 ? found : this.#reconsider(event), event);
    if (next.length === 0) return this.#unexplained(event);
    this.#noteRecord(event);
    if (this.#recent.length >= 2 * reconsideredMax) {
      this.#recent = this.#recent.slice(-reconsideredMax);
    }
    this.#recent.push({ event, explanations: this.#explanations });
    this.#explanations = next;
    return actionsOf(this.#best.steps);
  }

  /**
   * Whether an event is the receipt of a message whose sending may still appear later in the log.
   */
  #isEarly(event: LoggedEvent): boolean {
    if (event.kind !== 'received') return false;
    const { from } = event.message as EventData & { readonly from?: unknown };
    if (this.#steps.isHidden(String(from), 'sent')) return false;
    const isRepeated =
      this.model.network.duplication !== undefined &&
      this.#recent.some(
        (one) =>
          one.event.kind === 'received' &&
          one.event.process === event.process &&
          isSameEvent(one.event.message, event.message),
      );
    return (
      !isRepeated &&
      this.#steps.network.deliveryOf(this.#best.state, event.message, event.process) === undefined
    );
  }

  /**
   * Looks for another explanation of the log if every explanation in `found` violates a property
   * that held before.
   */
  #withoutViolation(found: readonly Explanation[], event: LoggedEvent): readonly Explanation[] {
    const isGood = (one: Explanation) => this.#isGood(one);
    if (found.length === 0 || found.some(isGood)) return found;
    // Try missing steps of all processes: the property may hold only because another process's
    // timer has fired, as when a lease ends.
    const processes = this.model.processes.map(({ id }) => id);
    const others = this.#reconsider(event, isGood, processes);
    return others.length > 0 ? others : found;
  }

  /**
   * Tries to explain an event without a violation by moving it before the latest events of other
   * processes. Returns whether that worked.
   */
  #takeEarlier(event: LoggedEvent): boolean {
    const { length } = this.#recent;
    for (let at = length - 1; at >= Math.max(0, length - movedMax); at -= 1) {
      const later = this.#recent.slice(at);
      if (later[0]?.event.process === event.process) return false;
      let explanations = later[0]?.explanations ?? [];
      const moved: typeof later = [];
      for (const one of [event, ...later.map((each) => each.event)]) {
        moved.push({ event: one, explanations });
        explanations = explanations.flatMap((each) => this.#steps.next(each, one) ?? []);
        if (one === event && explanations.length === 0) return false;
      }
      if (!explanations.some((one) => this.#isGood(one))) continue;
      this.#recent = [...this.#recent.slice(0, at), ...moved];
      this.#explanations = explanations;
      this.#noteRecord(event);
      return true;
    }
    return false;
  }

  /** Whether an explanation of the log violates no property that held before the current event. */
  #isGood({ violated }: Explanation): boolean {
    return violated.every((name) => this.#best.violated.includes(name));
  }

  /** Passes the last steps to `onStep`. Call it after the last event. */
  end(): void {
    this.#settle(0);
  }

  /** Passes the steps of all events but the last `eventsLeft` to `onStep`, and forgets them. */
  #settle(eventsLeft: number): void {
    const onStep = this.#onStep;
    if (onStep === undefined) return;
    const until = (this.#best.path?.events ?? 0) - eventsLeft;
    // Steps are passed on in batches, because reaching them means walking back through all later
    // events.
    if (until < this.#settled + eventsLeft) return;
    const settled: Path[] = [];
    for (let part = this.#best.path; part && part.events > this.#settled; part = part.before) {
      if (part.events <= until) settled.push(part);
    }
    for (const { steps } of settled.reverse()) steps.forEach(onStep);
    this.#settled = Math.max(this.#settled, until);
    if (this.#keepsPath) return;
    for (let { path } of this.#explanations) {
      while (path !== undefined && path.events > until) path = path.before;
      if (path !== undefined) path.before = undefined;
    }
  }

  /**
   * The names of the safety properties violated by the steps of the last event, or by earlier steps
   * that were revised to explain it. An explanation without a violation is preferred if one is
   * found.
   */
  violations(): readonly string[] {
    return this.#violations;
  }

  #noteViolations(): void {
    const [first, ...others] = this.#explanations.map(({ violated, violatedNow }) => {
      return violated.filter((name) => violatedNow.includes(name) || !this.#reported.has(name));
    });
    this.#violations = (first ?? []).filter((name) => others.every((one) => one.includes(name)));
    for (const name of this.#violations) this.#reported.add(name);
  }

  /** The steps that a process had stored before it crashed and that are missing in the log. */
  missedBy({
    process,
    stored = [],
  }: LoggedEvent & { readonly kind: 'started' }): readonly LoggedEvent[] {
    const last = this.#records.get(process);
    const record = stored[0]?.record ?? 0;
    if (last === undefined || record > last.record) return stored;
    return record === last.record ? stored.slice(last.count) : [];
  }

  #noteRecord({ process, record }: LoggedEvent): void {
    if (record === undefined) return;
    const last = this.#records.get(process);
    this.#records.set(process, { record, count: last?.record === record ? last.count + 1 : 1 });
  }

  /**
   * Takes the missing steps of a process as if it had not crashed yet, then the crash and the
   * start.
   */
  #takeMissed(
    { stored: _, ...start }: LoggedEvent & { readonly kind: 'started' },
    missed: readonly LoggedEvent[],
  ): readonly Action[] | Unexplained {
    const { process: id } = start;
    const explanations = this.#explanations;
    const recent = this.#recent;
    const record = this.#records.get(id);
    this.#explanations = this.#explanations.map((one) => {
      const running = one.beforeCrash.get(id);
      if (running === undefined) return one;
      const processes = replaced(one.state.processes, processIn(one.state, id), running);
      return { ...one, state: { ...one.state, processes } };
    });
    const actions: Action[] = [];
    for (const event of [...missed, { kind: 'crashed', process: id } as const, start]) {
      const taken = this.#take(event, undefined);
      if (!isExplained(taken)) {
        // Restore the follower's state, because the `started` event may be tried again once a
        // message that it needs has been sent.
        this.#explanations = explanations;
        this.#recent = recent;
        if (record === undefined) this.#records.delete(id);
        else this.#records.set(id, record);
        return taken;
      }
      actions.push(...taken);
    }
    return actions;
  }

  /**
   * Explains the last events again with steps that are missing in the log. It goes back as few
   * events as possible.
   *
   * @param isGood - Whether an explanation is wanted. Default: any.
   * @param processes - The processes whose missing steps are tried. Default: those that can make an
   *   event possible.
   */
  #reconsider(
    event: LoggedEvent,
    isGood: (explanation: Explanation) => boolean = () => true,
    processes?: readonly ProcessId[],
  ): readonly Explanation[] {
    const { length } = this.#recent;
    this.#isCutOff = false;
    for (let back = 0; ; back = Math.min(length, Math.max(1, 2 * back))) {
      const recent = back === 0 ? [] : this.#recent.slice(-back);
      const events = [...recent.map((each) => each.event), event];
      let found = recent[0]?.explanations ?? this.#explanations;
      for (const at of events.keys()) {
        const isLast = back === 0;
        found = this.#explainWithMissing(found, events.slice(at), { isLast, isGood, processes });
        if (found.length === 0) break;
      }
      if (found.length > 0 || back === length) return found;
    }
  }

  /**
   * The explanations of an event with up to a few missing steps before it, and with faults.
   *
   * @param events - The event, and those that follow.
   * @param search - `isLast`: whether only the last event is explained. Then the explanations with
   *   the fewest missing steps are enough.
   */
  #explainWithMissing(
    explanations: readonly Explanation[],
    events: readonly LoggedEvent[],
    { isLast, isGood, processes: given }: MissingSearch,
  ): readonly Explanation[] {
    const event = events[0] as LoggedEvent;
    const found = new Map<string, Explanation>();
    const seen = new Set<string>();
    const processes = given ?? this.#processesBefore(event);
    let open = explanations;
    for (let steps = 0; steps <= (isLast ? unloggedMax : unloggedAgainMax); steps += 1) {
      for (const one of open) {
        for (const next of this.#steps.allNext(one, events).filter(isGood)) {
          const key = this.#steps.keyOf(next);
          if (!found.has(key)) found.set(key, next);
        }
      }
      if (isLast && found.size > 0) break;
      open = open
        .flatMap((one) => processes.flatMap((id) => this.#steps.missingSteps(one, id)))
        .filter(isGood)
        .filter((one) => {
          const key = this.#steps.keyOf(one);
          const isNew = !seen.has(key);
          seen.add(key);
          return isNew;
        });
      this.#isCutOff ||= open.length > explanationsMax;
      open = open.slice(0, explanationsMax);
      if (open.length === 0) break;
    }
    this.#isCutOff ||= open.length > 0 || found.size > explanationsMax;
    return [...found.values()]
      .sort(
        (one, other) =>
          one.violated.length - other.violated.length || one.unlogged - other.unlogged,
      )
      .slice(0, explanationsMax);
  }

  /**
   * The processes whose missing steps can make an event possible: its own, and a sender that
   * doesn't log what it sends.
   */
  #processesBefore(event: LoggedEvent): readonly ProcessId[] {
    if (event.kind !== 'received') return [event.process];
    const from = String((event.message as { readonly from?: unknown }).from);
    const isKnown = this.model.processes.some(({ id }) => id === from);
    return isKnown && this.#steps.isHidden(from, 'sent') ? [event.process, from] : [event.process];
  }

  #unexplained(event: LoggedEvent): Unexplained {
    const { process: id } = event;
    const next = this.#steps.explain(this.#best, event);
    const why = typeof next === 'string' ? next : 'No behavior explains it.';
    const isEmission = event.kind === 'sent' || event.kind === 'observed';
    const allowed = isEmission ? [] : this.#steps.allowed(this.#best, id);
    const isEarly =
      event.kind === 'received' &&
      this.#steps.network.deliveryOf(this.#best.state, event.message, id) === undefined;
    const isForgotten = isEarly && this.#steps.network.forgottenFor.has(id);
    const limit = isForgotten
      ? `the message is one of the oldest to ${id}, which were assumed to be lost`
      : this.limit;
    return { event, why, allowed, isEarly, ...(limit !== undefined && { limit }) };
  }
}

function actionsOf(steps: readonly FollowedStep[]): readonly Action[] {
  return steps.map(({ action }) => action);
}

/** Whether a {@link LogFollower} has explained an event. */
export function isExplained(taken: readonly Action[] | Unexplained): taken is readonly Action[] {
  return Array.isArray(taken);
}
