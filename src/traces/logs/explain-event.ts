import type { FollowOptions } from './follow-log.ts';
import { FaultlineError } from '../../base/errors.ts';
import type { Model } from '../../protocol/model.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import { withLogRules } from '../../protocol/log-rules.ts';
import { nonceType, type ProcessId } from '../../protocol/role.ts';
import { nodesOf } from '../../engine/statechart/chart.ts';
import { jsonData } from '../../protocol/plain-data.ts';
import { stimuliIn } from '../../engine/statechart/stimuli.ts';
import { labelOf, type Action, type EventData } from '../../engine/system/action.ts';
import { jsonKey } from '../../engine/system/steps.ts';
import { startedStep } from '../../engine/reference/reference-steps.ts';
import { messageKey } from '../../engine/reference/reference-network.ts';
import type { ReferenceMessage, ReferenceProcess } from '../../engine/reference/reference-state.ts';
import {
  asRulesSee,
  sendByChart,
  sendByRules,
  withoutUnsent,
  withReceipt,
} from './allowed-sends.ts';
import type { LoggedEvent, OptionalKind } from './logged-event.ts';
import {
  atTimeOf,
  emissionText,
  isSameEvent,
  processIn,
  type Explanation,
  type FollowedStep,
} from './explanation.ts';
import { LogNetwork } from './log-network.ts';
import { emissionsOf, isChartStep, LogStepper } from './log-stepper.ts';

/**
 * Finds the steps of a model that explain the next event of a log, given a behavior that explains
 * the earlier events.
 *
 * It takes the steps of the reference interpreter, which `check` explores too.
 */
export class EventExplainer {
  readonly model: Model;
  /** The explanation of the empty log, from which all others start. */
  readonly first: Explanation;
  readonly network: LogNetwork;
  readonly #stepper: LogStepper;
  readonly #unlogged: ReadonlySet<OptionalKind | 'answer'>;
  readonly #silent: ReadonlySet<ProcessId>;
  readonly #keepsPath: boolean;

  constructor(
    given: Model,
    { unlogged, silent, keepsPath, isExact }: Required<Omit<FollowOptions, 'onStep'>>,
  ) {
    // Logs don't contain the answers of the actors that a chart invokes.
    const hasActors = given.processes.some(({ chart }) => {
      return nodesOf(chart).some(({ invoke }) => invoke.length > 0);
    });
    this.#unlogged = new Set([...unlogged, ...(hasActors ? (['answer'] as const) : [])]);
    this.#silent = new Set(silent);
    this.#keepsPath = keepsPath;
    const model = isExact ? given : withLogRules(given, (id) => !this.isHidden(id, 'sent'));
    this.model = model;
    this.network = new LogNetwork(model, this.#unlogged);
    this.#stepper = new LogStepper(model, this.network);
    this.first = this.#stepper.first;
  }

  /** The actions that a process can take. */
  allowed({ state }: Explanation, id: ProcessId): readonly string[] {
    const labels = this.#stepper.reference.successors(state).flatMap(({ action }) => {
      return 'process' in action && action.process === id ? [labelOf(action)] : [];
    });
    return [...new Set(labels)];
  }

  /** Whether the log omits a process's events of this kind. */
  isHidden(id: ProcessId, kind: OptionalKind | 'answer'): boolean {
    return this.#unlogged.has(kind) || this.#silent.has(id);
  }

  /** Whether a chart or a property has read the clock so far. */
  get readsClock(): boolean {
    return this.#stepper.needsTimes;
  }

  keyOf({ state, owed, violated, receipts }: Explanation): string {
    const requests = [...receipts.values()].map((all): unknown => all.at(-1)?.request);
    return `${this.#stepper.reference.key(state)} ${JSON.stringify([[...owed], violated, requests])}`;
  }

  /** The explanation after each step that a process can take and that the log leaves out. */
  missingSteps(given: Explanation, id: ProcessId): readonly Explanation[] {
    const explanation = this.#beforeStep(given, id);
    const { state, missing, unlogged } = explanation;
    const process = processIn(state, id);
    if (process.wake !== undefined || this.#unsettled(explanation, id).length > 0) return [];
    const stimuli = stimuliIn(process.declaration, process.state.snapshot);
    const isHidden = (kind: OptionalKind) => this.isHidden(id, kind);
    const timers = [
      ...new Set(process.state.timers.map((timer) => this.#stepper.names.nameOf(process, timer))),
    ];
    const candidates: readonly (readonly Action[])[] = [
      ...(isHidden('timer')
        ? timers.map((timer): Action[] => [{ kind: 'timeout', process: id, timer }])
        : []),
      ...(isHidden('stimulus')
        ? stimuli.map((event): Action[] => [{ kind: 'stimulus', process: id, event }])
        : []),
      ...process.state.answers.map((answer): Action[] => [
        { kind: 'answer', process: id, ...answer },
      ]),
      ...(isHidden('received')
        ? state.inFlight
            .filter((one) => !explanation.unsent.includes(one))
            .filter((one, index, all) => one.to === id && isFirst(one, index, all))
            .map((one) => this.network.deliveryByKey(state, one) ?? [])
        : []),
    ];
    return candidates.flatMap((actions) => {
      const next = this.#stepper.after(explanation, actions);
      if (next === undefined || actions.length === 0) return [];
      const judged = this.#stepper.judged(explanation, next.steps);
      return [{ ...next, ...judged, missing: [...missing, ...next.steps], unlogged: unlogged + 1 }];
    });
  }

  /** The simplest explanation after an event; undefined if there is none. */
  next(explanation: Explanation, event: LoggedEvent): Explanation | undefined {
    const next = this.explain(explanation, event);
    return typeof next === 'string' ? undefined : this.#withPath(explanation, next);
  }

  /** All explanations after an event, also with faults and other inputs. */
  allNext(explanation: Explanation, events: readonly LoggedEvent[]): readonly Explanation[] {
    const event = events[0] as LoggedEvent;
    const { inputs } = processIn(explanation.state, event.process).declaration;
    const others = inputs.flatMap(
      (_, choice) => this.#stepper.withInput(explanation, event.process, choice) ?? [],
    );
    return [explanation, ...others].flatMap((given) => {
      const one = atTimeOf(event, given);
      const simplest = this.explain(one, event);
      const all = [
        ...(typeof simplest === 'string' ? [] : [simplest]),
        ...this.#withFaults(one, event),
        ...this.#cutShort(one, events),
        ...(typeof simplest === 'string' ? [] : this.#ignoring(one, events)),
      ];
      return all.map((next) => this.#withPath(one, next));
    });
  }

  /** Adds the steps since the last event to the path. */
  #withPath(explanation: Explanation, next: Explanation): Explanation {
    const steps = [...explanation.missing, ...next.steps];
    const before = explanation.path;
    const path = this.#keepsPath ? { steps, events: (before?.events ?? 0) + 1, before } : undefined;
    return { ...next, ...this.#stepper.judged(explanation, next.steps), steps, missing: [], path };
  }

  /**
   * Further explanations of an event, each with a fault that the simplest explanation doesn't need,
   * such as a duplicated message.
   */
  #withFaults(explanation: Explanation, event: LoggedEvent): readonly Explanation[] {
    const { process: id } = event;
    const { loss, duplication } = this.model.network;
    const ways: (readonly Action[])[] = [];
    if (event.kind === 'received' && this.network.networkFor(event.message, id).order === 'fifo') {
      const way = this.network.deliveryOf(explanation.state, event.message, id) ?? [];
      const delivery = way.at(-1);
      if (delivery?.kind === 'deliver' && duplication !== undefined) {
        ways.push([...way.slice(0, -1), { ...delivery, kind: 'duplicate' }, delivery]);
      }
      if (way[0]?.kind === 'reorder' && loss !== undefined) {
        ways.push(this.network.deliveryOf(explanation.state, event.message, id, true) ?? []);
      }
    }
    if (event.kind === 'started' && this.model.faults.crash?.amnesia !== undefined) {
      const isUp = processIn(explanation.state, id).wake === undefined;
      const crash: readonly Action[] = isUp ? [{ kind: 'crash', process: id }] : [];
      if (!isUp || explanation.started.has(id)) {
        ways.push([...crash, { kind: 'restart', process: id, amnesia: true }]);
      }
    }
    return ways.flatMap((way) => {
      const next = this.#stepper.after(explanation, way);
      return next === undefined ? [] : [{ ...next, unlogged: explanation.unlogged + 1 }];
    });
  }

  /**
   * The explanation in which a process with log rules treats a message as lost. Either the rules
   * allow that, or the process crashes next, perhaps before it has stored anything.
   */
  #ignoring(
    explanation: Explanation,
    [event, ...later]: readonly LoggedEvent[],
  ): readonly Explanation[] {
    if (event?.kind !== 'received') return [];
    const process = processIn(explanation.state, event.process);
    const { id, logRules } = process.declaration;
    if (logRules === undefined) return [];
    const nextKind = later.find((one) => one.process === id)?.kind;
    const crashesNext = nextKind === 'started' || nextKind === 'crashed';
    if (!crashesNext && logRules.ignores?.(event.message, asRulesSee(process)) !== true) return [];
    const next = this.#beforeStep(explanation, id);
    const { state, unlogged } = next;
    const isKept = this.network.networkFor(event.message, id).delivery === 'keeps';
    const delivered =
      this.#stepper.after(next, this.network.deliveryOf(state, event.message, id) ?? []) ?? next;
    const inFlight = state.inFlight.filter((one) => isKept || one.to !== id);
    if (!isKept) inFlight.push(...delivered.state.inFlight.filter((one) => one.to === id));
    return [
      { ...next, state: { ...state, inFlight }, before: state, steps: [], unlogged: unlogged + 1 },
    ];
  }

  /**
   * Whether the log rules of a process apply now. They are suspended after an unlogged timeout or
   * stimulus was assumed, until the log shows the messages of that step. Otherwise, any number of
   * elections could be assumed without evidence in the log.
   */
  #hasRules({ state, missing, owed }: Explanation, id: ProcessId): boolean {
    const { declaration, wake } = processIn(state, id);
    if (declaration.logRules === undefined || wake !== undefined) return false;
    const last = missing.findLast(({ action }) => 'process' in action && action.process === id);
    if (last === undefined || last.action.kind === 'deliver') return true;
    return !(owed.get(id) ?? []).some((one) => 'to' in one);
  }

  /**
   * Prepares an explanation for the next step of a process. With log rules, any message that its
   * chart has emitted but that isn't logged by now counts as never sent.
   */
  #beforeStep(explanation: Explanation, id: ProcessId): Explanation {
    return this.#hasRules(explanation, id) ? withoutUnsent(explanation, id) : explanation;
  }

  /**
   * The explanations in which the process crashes while it handles an event. The log then shows its
   * next start.
   */
  #cutShort(
    explanation: Explanation,
    [event, ...later]: readonly LoggedEvent[],
  ): readonly Explanation[] {
    if (event === undefined || this.model.faults.crash?.cutsBroadcast !== true) return [];
    const { process: id } = event;
    const next = later.find(
      ({ process, kind }) => process === id && kind !== 'sent' && kind !== 'observed',
    );
    if (next?.kind !== 'started' && next?.kind !== 'crashed') return [];
    const whole = this.explain(explanation, event);
    const last = typeof whole === 'string' ? undefined : whole.steps.at(-1);
    if (typeof whole === 'string' || last === undefined || !isChartStep(last.action)) return [];
    const step = startedStep(this.model, this.#stepper.names, last.before, last.action);
    const running = processIn(last.before, id);
    return this.#stepper.reference.successors(last.before).flatMap(({ action, state }) => {
      if (action.kind !== 'crash' || action.process !== id || action.during === undefined)
        return [];
      if (step === undefined || labelOf(action.during.action) !== labelOf(last.action)) return [];
      const { sent } = action.during;
      let position = 0;
      const emitted = emissionsOf(step.step).filter((one) => {
        if (!('to' in one)) return true;
        position += 1;
        return sent.includes(position);
      });
      const steps = [...whole.steps.slice(0, -1), { action, before: last.before, after: state }];
      return [
        {
          ...whole,
          state: this.network.pruned(state),
          owed: new Map([...whole.owed, [id, emitted]]),
          beforeCrash: new Map([...whole.beforeCrash, [id, running]]),
          steps,
          unlogged: explanation.unlogged + 1,
        },
      ];
    });
  }

  /** The explanation after an event; or why there is none, as a sentence. */
  explain(explanation: Explanation, event: LoggedEvent): Explanation | string {
    const next = this.#explainNow(atTimeOf(event, explanation), event);
    const isStep = ['started', 'timer', 'stimulus', 'received'].includes(event.kind);
    if (!this.#stepper.needsTimes || !isStep || typeof event.now === 'number') return next;
    throw new FaultlineError(
      'FL206',
      `The protocol reads the clock, and an event "${event.kind}" of ${event.process} in the log has no time.`,
      'add "now": Date.now() to each event of the kinds started, received, stimulus and timer.',
    );
  }

  #explainNow(given: Explanation, event: LoggedEvent): Explanation | string {
    const { process: id } = event;
    const isStep = ['timer', 'stimulus', 'received'].includes(event.kind);
    const explanation = isStep ? this.#beforeStep(given, id) : given;
    const { state } = explanation;
    const process = processIn(state, id);
    const [owed] = isStep ? this.#unsettled(explanation, id) : [];
    if (owed !== undefined) {
      return `${id} did not emit ${emissionText(owed)} before this, although its chart does.`;
    }
    switch (event.kind) {
      case 'sent':
        return this.#emittedOrImplied(explanation, process, event.message);
      case 'observed':
        return this.#emittedOrImplied(explanation, process, event.event);
      case 'started':
        return this.#started(explanation, id);
      case 'crashed':
        return this.#crashed(explanation, id);
      case 'timer':
        return (
          this.#stepper.after(explanation, [
            { kind: 'timeout', process: id, timer: event.timer },
          ]) ?? `The timer "${event.timer}" of ${id} does not run.`
        );
      case 'stimulus':
        return this.#stimulated(explanation, process, event.event);
      case 'received': {
        const { type, from } = event.message;
        const steps = this.network.deliveryOf(state, event.message, id);
        if (steps === undefined) {
          return `${id} receives "${type}" from ${String(from)}, which did not send it.`;
        }
        const received = this.#stepper.after(explanation, steps);
        if (received !== undefined) {
          this.network.noteRepeatable(received.state, event.message, id);
          return received;
        }
        // In a network that keeps messages, ignoring one changes nothing, so the model has no
        // action for it.
        const request = {
          ...(this.network.sentByRules(state, event.message, id) ?? event.message),
          from,
        };
        const isIgnored =
          this.network.networkFor(event.message, id).delivery === 'keeps' &&
          process.wake === undefined &&
          !this.#stepper.handles(state, process, request);
        if (!isIgnored) return `${id} can't receive "${type}" now.`;
        return withReceipt({ ...explanation, before: state, steps: [] }, process, request);
      }
    }
  }

  #stimulated(
    explanation: Explanation,
    process: ReferenceProcess,
    logged: EventData,
  ): Explanation | string {
    const { id, chooseStimuli, logRules } = process.declaration;
    const event = process.wake === undefined ? declaredAs(process, logged) : undefined;
    // Without a transition for it, a chart ignores an event, and the model has no action for it.
    if (event === undefined || !this.#stepper.handles(explanation.state, process, event))
      return { ...explanation, before: explanation.state, steps: [] };
    // With log rules, the model accepts any event as a stimulus, so check here that the role
    // declares its type.
    const isPossible =
      logRules === undefined ||
      event.type === nonceType ||
      stimuliIn(process.declaration, process.state.snapshot).some(
        ({ type }) => type === event.type,
      );
    return (
      (isPossible
        ? this.#stepper.after(explanation, [{ kind: 'stimulus', process: id, event }])
        : undefined) ??
      `${id} handles ${JSON.stringify(logged)}, which the protocol does not declare as a stimulus${chooseStimuli === undefined ? '' : ' in this state'}.`
    );
  }

  #started(explanation: Explanation, id: ProcessId): Explanation | string {
    const { state, started, owed, inputs } = explanation;
    const process = processIn(state, id);
    const { wake } = process;
    const now = { ...explanation, started: new Set([...started, id]) };
    if (!started.has(id) && wake === undefined) {
      // Don't assume unlogged steps before a process's start if they send messages that the log
      // should have shown.
      if (explanation.missing.length > 0 && this.#unsettled(explanation, id).length > 0) {
        return `${id} can't act before it starts.`;
      }
      const choice = inputs[state.processes.indexOf(process)] ?? 0;
      const { step, readsClock } = this.#stepper.startOf(state, process, choice);
      this.#stepper.needsTimes ||= readsClock;
      // The start time of the process is only known now, so redo its first step if that reads the
      // clock.
      const next =
        (readsClock ? this.#stepper.withStart(state, process, step) : undefined) ?? state;
      const first = new Map([...owed, [id, emissionsOf(step)]]);
      return { ...now, state: next, before: state, steps: [], owed: first };
    }
    // A process can't log its own crash: a second start implies it.
    const crash: readonly Action[] = wake === undefined ? [{ kind: 'crash', process: id }] : [];
    const restarted = this.#stepper.after(now, [...crash, { kind: 'restart', process: id }]);
    return restarted ?? `${id} can't restart.`;
  }

  #crashed(explanation: Explanation, id: ProcessId): Explanation | string {
    const process = processIn(explanation.state, id);
    // The process crashed again before it could log its restart.
    if (process.wake !== undefined) {
      return { ...explanation, before: explanation.state, steps: [] };
    }
    const beforeCrash = new Map([...explanation.beforeCrash, [id, process]]);
    const crashed = this.#stepper.after({ ...explanation, beforeCrash }, [
      { kind: 'crash', process: id },
    ]);
    return crashed ?? `${id} can't crash in this protocol.`;
  }

  /**
   * Explains a logged message or observation, if necessary by first taking the unlogged steps that
   * it implies.
   */
  #emittedOrImplied(
    explanation: Explanation,
    process: ReferenceProcess,
    data: EventData,
  ): Explanation | string {
    const { id, logRules } = process.declaration;
    const direct = this.#emitted(explanation, id, data);
    if (typeof direct !== 'string' || !this.#hasRules(explanation, id)) return direct;
    const isLogged = (kind: OptionalKind) => !this.isHidden(id, kind);
    const steps: FollowedStep[] = [];
    let current = explanation;
    for (const cause of logRules?.implies?.(data, asRulesSee(process), isLogged) ?? []) {
      const action: Action =
        typeof cause === 'string'
          ? { kind: 'timeout', process: id, timer: cause }
          : { kind: 'stimulus', process: id, event: cause };
      const next = this.#stepper.after(withoutUnsent(current, id), [action]);
      if (next === undefined) return direct;
      steps.push(...next.steps);
      current = next;
    }
    const implied = steps.length === 0 ? direct : this.#emitted(current, id, data);
    return typeof implied === 'string' ? direct : { ...implied, before: explanation.state, steps };
  }

  /** Explains a message by the log rules of its sender. Returns their reason if they refuse it. */
  #allowedByRules(explanation: Explanation, id: ProcessId, data: EventData): Explanation | string {
    if (!this.#hasRules(explanation, id)) return '';
    const { state } = explanation;
    const process = processIn(state, id);
    // The log may omit the receipt of a request that the chart ignores. No step is assumed for such
    // a request, but the log rules may still allow a reply to it.
    const informed = (this.isHidden(id, 'received') ? state.inFlight : [])
      .filter(({ from, to }) => from === data.to && to === id)
      .map(({ from, message }) => ({ ...message, from }))
      .filter((request) => !this.#stepper.handles(state, process, request))
      .reduce((before, request) => withReceipt(before, process, request), explanation);
    const next = sendByRules(this.model, informed, process, data);
    if (typeof next === 'string') return next;
    return { ...next, state: this.network.pruned(next.state), before: state, steps: [] };
  }

  /** Compares an emission with those of the chart's last step, and then with the log rules. */
  #emitted(explanation: Explanation, id: ProcessId, data: EventData): Explanation | string {
    const owed = explanation.owed.get(id) ?? [];
    const at = owed.findIndex((one) => isSameEvent(one, data));
    if (at < 0) {
      const allowed = this.#allowedByRules(explanation, id, data);
      if (typeof allowed !== 'string') return allowed;
      if (allowed !== '') return `${id} may not send ${emissionText(data)} here. ${allowed}`;
      // Show the fields of the messages in the error only if type and receiver match.
      const isAlike = owed.some((one) => emissionText(one) === emissionText(data));
      const textOf = (one: EventData) => emissionText(one, isAlike);
      const logged = this.#unsettled(explanation, id);
      const expected = logged.length === 0 ? 'nothing' : logged.map(textOf).join(', ');
      return `${id} emits ${textOf(data)}, and its chart emits ${expected} here.`;
    }
    const left = new Map([...explanation.owed, [id, owed.filter((_, index) => index !== at)]]);
    const next = { ...explanation, before: explanation.state, owed: left, steps: [] };
    const { logRules } = processIn(explanation.state, id).declaration;
    return logRules !== undefined && 'to' in data ? sendByChart(this.model, next, id, data) : next;
  }

  /**
   * Whether an event receives a message that lacks a field, so that its meaning depends on when it
   * was sent.
   */
  isAmbiguous({ state }: Explanation, event: LoggedEvent): boolean {
    if (event.kind !== 'received') return false;
    const understood = this.network.sentByRules(state, event.message, event.process);
    if (
      understood === undefined ||
      Object.keys(understood).every((field) => field in event.message)
    )
      return false;
    return this.#stepper.handles(state, processIn(state, event.process), {
      ...understood,
      from: event.message.from,
    });
  }

  /** Whether an event is the receipt of a message that its sender hasn't logged yet. */
  isOwed({ owed, state, unsent }: Explanation, event: LoggedEvent): boolean {
    if (event.kind !== 'received') return false;
    const { from, ...message } = event.message;
    const sender = String(from);
    if (this.isHidden(sender, 'sent')) return false;
    if (this.network.sentByRules(state, event.message, event.process) !== undefined) {
      const key = messageKey(sender, event.process, message);
      return state.inFlight.every((one) => one.key !== key || unsent.includes(one));
    }
    return (owed.get(sender) ?? []).some((one) =>
      isSameEvent(one, { ...message, to: event.process }),
    );
  }

  /**
   * The messages and observations that a process's chart has emitted, and that the log should show
   * but hasn't yet.
   */
  #unsettled({ owed }: Explanation, id: ProcessId): readonly EventData[] {
    return (owed.get(id) ?? []).filter((event) => {
      return !this.isHidden(id, 'to' in event ? 'sent' : 'observed');
    });
  }
}

/** Whether no equal message comes before this one. */
function isFirst(
  { key }: ReferenceMessage,
  index: number,
  all: readonly ReferenceMessage[],
): boolean {
  return all.findIndex((one) => one.key === key) === index;
}

/**
 * A logged stimulus as its role declares it, with the data that JSON doesn't keep, such as a Set.
 */
function declaredAs({ declaration, state }: ReferenceProcess, logged: EventData): EventData {
  const lossy = stimuliIn(declaration, state.snapshot).filter(
    (stimulus) => stimulus.type === logged.type && jsonData(stimulus) !== stimulus,
  );
  return lossy.find((stimulus) => jsonKey(stimulus) === jsonKey(logged)) ?? logged;
}

/** Whether the steps of a log are checked against a property. */
export function isCheckedInLogs(property: Model['properties'][string]): boolean {
  return hasTrait(property, 'isAssertion');
}
