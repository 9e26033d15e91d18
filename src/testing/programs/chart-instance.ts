import { vocabularyOf } from '../../engine/statechart/chart.ts';
import type { Stepper } from '../../engine/statechart/chart-stepper.ts';
import type { LocalState } from '../../engine/statechart/local-state.ts';
import type { LocalStep } from '../../engine/statechart/local-step.ts';
import { stimuliIn } from '../../engine/statechart/stimuli.ts';
import type { Trigger } from '../../engine/statechart/trigger.ts';
import type { EventData } from '../../engine/system/action.ts';
import { awaitingName } from '../../engine/system/declared-names.ts';
import {
  isFailureTimer,
  isOrphan,
  isUncertainTimer,
  type SessionTimer,
} from '../../engine/system/failures.ts';
import {
  commitsFirst,
  storesTimers,
  withStoredTimers,
} from '../../engine/system/server-restarts.ts';
import {
  hasSessions,
  hasUncertainSessions,
  laterSessionsOf,
  needsMarks,
  orphansAfter,
  type Sessions,
} from '../../engine/system/sessions.ts';
import { sessionsIn } from '../../engine/system/session-lives.ts';
import type { TimerChanges } from '../../engine/system/time/clock.ts';
import { heartbeatsOf, withRenewal } from '../../engine/system/time/heartbeats.ts';
import { markOf } from '../../protocol/late-requests.ts';
import { mixBits } from '../../base/random.ts';
import { memoize } from '../../base/maps.ts';
import { startTime } from '../../protocol/clock-time.ts';
import type { Model } from '../../protocol/model.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { transportedCopy } from '../../protocol/values/copies.ts';
import { durablePart, emptyDisk, restartInput, type ProcessId } from '../../protocol/role.ts';
import type {
  Disk,
  Instance,
  InstanceEffect,
  InstanceInput,
  InstanceOutput,
  RunningTimer,
} from './instance.ts';
import { findMessageType, packetEvent } from './messages.ts';

type Context = Readonly<Record<string, unknown>>;

/** The names of a chart's states, tags and timers. */
export const chartWords = memoize((chart: ProcessDeclaration['chart']) => vocabularyOf(chart));

/** What a chart needs to take part in a live run. */
export interface ChartSetup {
  readonly model: Model;
  readonly declaration: ProcessDeclaration;
  readonly stepper: Stepper;
  readonly input: unknown;
  readonly disk: Disk;
  /** The timers that were running before a crash. */
  readonly timers?: readonly RunningTimer[] | undefined;
  readonly watch: (other: ProcessId) => WatchedProcess;
  /** The random seed that decides when sessions expire. */
  readonly seed: number;
}

/** What the sessions of a chart need to know about another process. */
interface WatchedProcess {
  /** How often the process has started. */
  readonly starts: number;
  /** Whether the process's heartbeats reach this chart. */
  readonly isHeard: boolean;
  /** False if the process has restarted and has sent nothing to this chart since. */
  readonly isKnown: boolean;
}

interface ChartTimer extends RunningTimer {
  readonly id: string;
  /**
   * For a session's timer: the incarnation of each client whose heartbeats renew the session. The
   * first start is 1, and 0 means any earlier incarnation.
   */
  readonly incarnations?: Readonly<Record<ProcessId, number>>;
  /** Whether the session may instead belong to an earlier incarnation, and so may expire. */
  readonly isUncertain?: boolean;
  /** For the timer of a session, when it would be due without further heartbeats. */
  readonly unrenewedMs?: number;
}

/** The key of a chart's durable context on its disk. */
const durableKey = 'context';

/** A process that runs as a chart in a live run, from one start to the next crash. */
export class ChartInstance implements Instance {
  readonly #setup: ChartSetup;
  readonly #isTimed: boolean;
  #random: number;
  #state: LocalState | undefined;
  #durable: Context | undefined;
  /** The running timers, in the order in which they were started. */
  #timers: readonly ChartTimer[] = [];

  constructor(setup: ChartSetup) {
    this.#setup = setup;
    this.#random = setup.seed;
    this.#isTimed = setup.model.time.timeouts === 'timed';
    this.#durable = setup.disk.get(durableKey) as Context | undefined;
    if (storesTimers(setup.declaration)) this.#timers = (setup.timers ?? []) as ChartTimer[];
  }

  step(input: InstanceInput, clockMs: number): InstanceOutput {
    const { declaration, stepper } = this.#setup;
    const clock = this.#isTimed && { now: startTime + clockMs };
    const take = (trigger: Trigger) => stepper.step(this.#state, { ...trigger, ...clock });
    const step = input.kind === 'refresh' ? undefined : take(this.#makeTrigger(input));
    const before = this.#state;
    const state = (this.#state = step?.next ?? this.#state!);
    const request = input.kind === 'deliver' ? packetEvent(input.packet) : undefined;
    const changes =
      input.kind === 'start'
        ? withStoredTimers(
            step!,
            this.#timers.map(({ id }) => id),
          )
        : step && withRenewal(this.#setup.model, declaration, step, request);
    const timers = changes === undefined ? this.#timers : this.#timersAfter(changes, clockMs);
    const sessions =
      step === undefined
        ? timers
        : this.#withIncarnations(timers, step, input, { state: before, ...clock });
    this.#timers = sessions.map((timer) => this.#withHeartbeats(timer, clockMs));
    const stimuli = stimuliIn(declaration, state.snapshot) as readonly EventData[];
    return {
      effects: step === undefined ? [] : this.#listEffects(step, input),
      context: state.snapshot.context as Context,
      timers: this.#timers.filter((timer, at) => !this.#isTimed || this.#isNext(timer, at)),
      stimuli: stimuli.filter((event) => take({ kind: 'event', event }).taken),
      answers: state.answers.filter((answer) => take({ kind: 'answer', answer }).taken),
      isVolatile:
        (this.#isTimed && stimuli.length + state.answers.length > 0) ||
        this.#timers.some(({ incarnations }) => incarnations !== undefined),
      chart: { state, timers: this.#timers },
    };
  }

  stop(): void {
    this.#timers = [];
  }

  #makeTrigger(input: Exclude<InstanceInput, { readonly kind: 'refresh' }>): Trigger {
    switch (input.kind) {
      case 'start': {
        const recovered = this.#durable ? transportedCopy(this.#durable) : emptyDisk;
        return { kind: 'start', input: restartInput(this.#setup.input, recovered) };
      }
      case 'deliver': {
        const { packet, from } = input;
        const type = findMessageType(packet.body) ?? packet.type;
        return { kind: 'event', event: transportedCopy({ ...packetEvent(packet), type, from }) };
      }
      case 'timeout':
        return { kind: 'timer', id: (input.timer as ChartTimer).id };
      case 'stimulus':
        return { kind: 'event', event: input.event };
      case 'answer':
        return input;
    }
  }

  #listEffects({ emissions, next }: LocalStep, input: InstanceInput): readonly InstanceEffect[] {
    const reply = this.#findReply(emissions, input);
    const last = next.snapshot.context as Context;
    const isAtomic = commitsFirst(this.#setup.declaration);
    const emitted = emissions.flatMap(({ event, context }): InstanceEffect[] => {
      const { to, from: _from, ...body } = event as EventData & { readonly to?: ProcessId };
      const { type } = body;
      const written = this.#write(isAtomic ? last : context);
      if (!('to' in event)) return [...written, { kind: 'observe', event: body }];
      const packet =
        event === reply?.event
          ? ({ kind: 'reply', type, body, id: reply.id } as const)
          : ({ kind: 'message', type, body } as const);
      return [...written, { kind: 'send', to: String(to), packet }];
    });
    return [...emitted, ...this.#write(last)];
  }

  /**
   * Finds the reply to a request: the first message back to its sender. Streamed events, such as
   * those of a watch, only count if there is no other message.
   */
  #findReply(emissions: LocalStep['emissions'], input: InstanceInput) {
    if (input.kind !== 'deliver' || input.packet.kind !== 'request') return undefined;
    const streamed = this.#setup.declaration.server?.streams?.flat() ?? [];
    const back = emissions.filter(({ event }) => (event as EventData).to === input.from);
    const reply = back.find(({ event }) => !streamed.includes(event.type)) ?? back[0];
    return reply && { event: reply.event, id: input.packet.id };
  }

  #write(context: Context): readonly InstanceEffect[] {
    const { durable } = this.#setup.declaration;
    const before = this.#durable;
    if (before !== undefined && durable.every((key) => before[key] === context[key])) return [];
    this.#durable = durablePart(context, durable);
    return [{ kind: 'write', key: durableKey, value: this.#durable }];
  }

  #timersAfter({ next, timersBefore, timersStarted }: TimerChanges, clockMs: number): ChartTimer[] {
    const words = chartWords(this.#setup.declaration.chart);
    // A timer that keeps running may have a different id after the step.
    const kept = this.#timers.flatMap((timer) => {
      const same = next.timers[timersBefore.indexOf(timer.id)];
      return same === undefined ? [] : { ...timer, id: same.id, name: words.timerName(same) };
    });
    const started = timersStarted
      .flatMap((id) => next.timers.filter((timer) => timer.id === id))
      .map(({ id, delay }) => {
        return { id, name: words.timerName({ id }), delayMs: delay, dueMs: clockMs + delay };
      });
    return [...kept, ...started];
  }

  /**
   * Adds to each session timer the incarnations of the clients whose heartbeats renew it. See
   * `sessions.ts`.
   */
  #withIncarnations(
    timers: readonly ChartTimer[],
    step: LocalStep,
    input: InstanceInput,
    { state, ...clock }: { readonly state: LocalState | undefined; readonly now?: number },
  ) {
    const { declaration, stepper, watch } = this.#setup;
    if (!hasSessions(declaration)) return timers;
    const earlier = input.kind === 'start' ? (this.#setup.timers ?? []) : this.#timers;
    const before = this.#sessionsOf(earlier as readonly ChartTimer[], state);
    const message =
      input.kind === 'deliver'
        ? {
            ...packetEvent(input.packet),
            from: input.from,
            ...(input.isFromEarlierLife === true && markOf(input.from)),
          }
        : undefined;
    const take = (other: Trigger) =>
      stepper.once(other.kind === 'start' ? undefined : state, { ...other, ...clock });
    const orphans = orphansAfter(declaration, before, step, message && { message, take });
    const sessions = sessionsIn(declaration, step.next);
    return timers.map(({ incarnations: _incarnations, ...timer }): ChartTimer => {
      const incarnations = sessions
        .filter(({ id }) => id === timer.id)
        .map((one) => [one.client, isOrphan(orphans, one) ? 0 : watch(one.client).starts]);
      if (incarnations.length === 0) return timer;
      const isUncertain = isUncertainTimer(orphans, timer.id);
      return { ...timer, incarnations: Object.fromEntries(incarnations) as never, isUncertain };
    });
  }

  /** The sessions among some timers, in the form that searches use. */
  #sessionsOf(timers: readonly ChartTimer[], state: LocalState | undefined): Sessions {
    const { declaration, model, watch } = this.#setup;
    const all = timers.flatMap(({ id, incarnations = {}, isUncertain }) =>
      Object.entries(incarnations).map(([client, life]) => ({ id, client, life, isUncertain })),
    );
    const orphans = all.flatMap(({ id, client, life, isUncertain }): SessionTimer[] => {
      if (life !== watch(client).starts) return [{ id, client }];
      return isUncertain === true ? [{ id, client, isUncertain }] : [];
    });
    const later = model.processes.flatMap(({ id }) => {
      const { starts, isKnown } = watch(id);
      if (!isKnown) return needsMarks(declaration) ? laterSessionsOf(id) : [];
      return starts > 1 && hasUncertainSessions(declaration) ? laterSessionsOf(id, true) : [];
    });
    const sessions = all.map(({ id, client }) => ({ id, client }));
    return { all: sessions, orphans: [...orphans, ...later], state };
  }

  /**
   * Updates a timer that the role lists in `failures`: heartbeats postpone its expiry.
   * `heartbeats.ts` does the same for searches, in ticks.
   */
  #withHeartbeats(timer: ChartTimer, clockMs: number): ChartTimer {
    const { declaration, model, watch } = this.#setup;
    if (!isFailureTimer(declaration, timer.name)) return timer;
    if (awaitingName(declaration, timer.name) === undefined) return { ...timer, isFailure: true };
    const incarnations = Object.entries(timer.incarnations ?? {});
    const isRenewing = ([client, incarnation]: readonly [ProcessId, number]) =>
      watch(client).isHeard && watch(client).starts === incarnation;
    const isFailure = incarnations.length === 0 || incarnations.some(isRenewing);
    if (isFailure === timer.isFailure) return timer;
    const { delayMs, dueMs, unrenewedMs = dueMs } = timer;
    if (!this.#isTimed) return { ...timer, isFailure, dueMs: clockMs + delayMs };
    const { areInTime, least, most, resumption } = heartbeatsOf(model, declaration, delayMs, 1);
    const isNew = timer.isFailure === undefined;
    if (isFailure) {
      const isInTime = areInTime && timer.isUncertain !== true;
      const isRenewed = isInTime && (isNew || dueMs > clockMs + resumption);
      return { ...timer, isFailure, unrenewedMs: dueMs, dueMs: isRenewed ? Infinity : dueMs };
    }
    if (isNew) return { ...timer, isFailure };
    const earliestMs = Math.max(unrenewedMs, clockMs + (dueMs === Infinity ? least : 0));
    const latestMs = clockMs + Math.min(most, 2 * delayMs);
    // Try the earliest, middle and latest expiry, because bugs tend to show at the extremes.
    const ends = [earliestMs, Math.ceil((earliestMs + latestMs) / 2), latestMs];
    this.#random = mixBits(this.#random + 1);
    return { ...timer, isFailure, dueMs: ends[(this.#random >>> 0) % ends.length]! };
  }

  /**
   * Whether a timer may fire next. Timers fire in the order of their deadlines, and equal timers in
   * the order in which they were started.
   */
  #isNext({ dueMs, delayMs, isFailure }: ChartTimer, index: number): boolean {
    if (isFailure === true) return dueMs < Infinity;
    const isBefore = (other: ChartTimer, at: number) =>
      other.dueMs < dueMs || (other.dueMs === dueMs && other.delayMs === delayMs && at < index);
    return !this.#timers.some((other, at) => other.isFailure !== true && isBefore(other, at));
  }
}
