import type { LocalState } from '../../engine/statechart/local-state.ts';
import type { LocalStep } from '../../engine/statechart/local-step.ts';
import { fullLabelOf, type Action, type EventData } from '../../engine/system/action.ts';
import { awaitingName } from '../../engine/system/declared-names.ts';
import { memoize } from '../../base/maps.ts';
import { isInherent } from '../../protocol/chosen-faults.ts';
import { startTime } from '../../protocol/clock-time.ts';
import { budgetOf, canFail, limitOf } from '../../protocol/faults.ts';
import { hasClocks, type Model } from '../../protocol/model.ts';
import { isAlike } from '../../protocol/plain-data.ts';
import { transportedCopy } from '../../protocol/values/copies.ts';
import { isCollection, isPlain, membersOf } from '../../protocol/values/object-kinds.ts';
import { isObject } from '../../protocol/records.ts';
import type { ProcessId } from '../../protocol/role.ts';
import { networkBetween } from '../../protocol/server.ts';
import { describeUnseenCrash } from './driven-process.ts';
import { describeCrash, expectedStepOf, type Cause, type ExpectedStep } from './local-steps.ts';
import { findRestarts, type StandaloneChart } from './standalone-chart.ts';

/** An action of a {@link RelaxedRun}. A restart includes the crash before it. */
export type RelaxedAction =
  RelaxedMessage | Extract<Action, { readonly kind: 'timeout' | 'stimulus' | 'restart' | 'tick' }>;

/** The action that delivers a sent message, either for the first time or as a duplicate. */
interface RelaxedMessage {
  readonly kind: 'deliver' | 'duplicate';
  readonly process: ProcessId;
  readonly from: ProcessId;
  readonly message: EventData;
  /** Identifies the message by its sender, receiver and content. */
  readonly key: string;
  readonly isOrdered: boolean;
  readonly sentMs: number;
}

/** One process of a {@link RelaxedRun}. */
export interface RelaxedProcess {
  readonly id: ProcessId;
  readonly chart: StandaloneChart;
  readonly input: unknown;
  /** The process's current state. Undefined if its chart threw an error when it started. */
  state: LocalState | undefined;
  /** The running timers, in the order in which they were started. */
  timers: readonly { readonly id: string; readonly name: string; readonly dueMs: number }[];
  /**
   * The distinct messages that the process has received and that may arrive again as duplicates,
   * newest last.
   */
  readonly received: RelaxedMessage[];
  readonly history: TakenStep[];
}

interface TakenStep {
  /** The number of actions in the run, up to and including this step. */
  readonly actionCount: number;
  readonly cause: Cause;
  readonly now: number | undefined;
  /** The chart's step. Undefined for a crash. */
  readonly step: LocalStep | undefined;
}

/**
 * The source of local walks: a run of the charts without the model's budgets, bounds and
 * properties. Any message can be late, and a message on an unordered link can arrive again at any
 * time.
 *
 * A process still gets only messages that its peers have sent, in order where the network keeps it.
 * With timed timeouts, timers fire in the order of their deadlines. Correct code may rely on all of
 * this.
 *
 * Cost: one step of a chart per action. A transition system computes all possible steps in each
 * state, which takes about twenty times as long for five Raft servers.
 */
export class RelaxedRun {
  readonly model: Model;
  readonly processes: ReadonlyMap<ProcessId, RelaxedProcess>;
  readonly actions: RelaxedAction[] = [];
  /**
   * Descriptions of the faults in this run that the model doesn't allow, such as "a duplicated
   * message".
   */
  readonly undeclared = new Set<string>();
  readonly isTimed: boolean;
  readonly #inFlight: RelaxedMessage[] = [];
  readonly #faults: { readonly kind: string; readonly id: ProcessId }[] = [];
  #ms = 0;

  /** @param initial - An index into the model's `starts`. */
  constructor(model: Model, charts: readonly StandaloneChart[], initial: number) {
    this.model = model;
    this.isTimed = model.time.timeouts === 'timed';
    this.processes = new Map(
      charts.map((chart, slot) => {
        const { id, inputs } = chart.declaration;
        const input = inputs[model.starts[initial]![slot]!];
        return [id, { id, chart, input, state: undefined, timers: [], received: [], history: [] }];
      }),
    );
    for (const process of this.processes.values()) {
      const cause = { kind: 'start', input: process.input } as const;
      const step = process.chart.takeCached(undefined, cause, this.#dateAt(0), process.input);
      if (step !== undefined) this.#apply(process, cause, step);
    }
  }

  /** The messages that can arrive next for the first time. */
  listArrivals(): readonly RelaxedMessage[] {
    const queues = new Set<string>();
    return this.#inFlight.filter(
      ({ isOrdered, from, process }) =>
        !isOrdered || queues.size < queues.add(`${from} ${process}`).size,
    );
  }

  /** The timers that can fire next. */
  listTimeouts(): readonly RelaxedAction[] {
    const nextMs = this.isTimed ? this.#findNextDeadline() : undefined;
    const actions: RelaxedAction[] = [];
    for (const { id: process, timers } of this.processes.values()) {
      const next = timers.find(({ dueMs }) => dueMs === nextMs);
      for (const timer of timers) {
        if (!this.isTimed || timer === next)
          actions.push({ kind: 'timeout', process, timer: timer.name });
      }
    }
    return actions;
  }

  #findNextDeadline(): number {
    let nextMs = Infinity;
    for (const { timers } of this.processes.values()) {
      for (const { dueMs } of timers) nextMs = Math.min(nextMs, dueMs);
    }
    return nextMs;
  }

  /**
   * Takes an action of another run, if it is possible here. A message may have another payload now,
   * such as a lower term.
   */
  retake(action: RelaxedAction): void {
    const found = this.#findLike(action);
    if (found !== undefined) this.take(found);
  }

  #findLike(action: RelaxedAction): RelaxedAction | undefined {
    if (action.kind === 'tick' || action.kind === 'restart') return action;
    if (action.kind === 'timeout')
      return this.listTimeouts().find((other) => isAlike(other, action));
    const { id, chart, state, received } = this.processes.get(action.process)!;
    if (action.kind === 'stimulus') {
      return state && chart.listStimuli(state).some((event) => isAlike(event, action.event))
        ? action
        : undefined;
    }
    // A first delivery is simpler than a duplicate.
    const similar = [
      ...(action.kind === 'duplicate' ? received : []),
      ...this.listArrivals(),
    ].filter(
      ({ process, from, message }) =>
        process === id && from === action.from && message.type === action.message.type,
    );
    const found = similar.findLast(({ key }) => key === action.key) ?? similar.at(-1);
    return found && received.includes(found) ? { ...found, kind: 'duplicate' } : found;
  }

  /** Takes a possible action. Returns the step of the chart, or undefined if there is none. */
  take(action: RelaxedAction): LocalStep | undefined {
    if (action.kind === 'tick') return this.#tick(action);
    const process = this.processes.get(action.process)!;
    if (process.state === undefined) return undefined;
    const ms = action.kind === 'timeout' && this.isTimed ? this.#findNextDeadline() : this.#ms;
    const { cause, key } = describeCause(process, action);
    const step = process.chart.takeCached(process.state, cause, this.#dateAt(ms), key);
    if (step === undefined || (step.taken && this.model.protocol.constraint && hasOutgrown(step)))
      return undefined;
    if ('from' in action && !step.taken && this.#defers(action)) return undefined;
    this.actions.push(action);
    this.#passTime(ms);
    this.#noteUndeclared(process, action);
    if (action.kind === 'deliver') this.#remove(process, action);
    if (action.kind === 'restart') this.#record(process, { kind: 'crash' }, undefined);
    this.#apply(process, cause, step);
    return step;
  }

  #defers({ from, process: to }: Pick<RelaxedMessage, 'from' | 'process'>): boolean {
    return networkBetween(this.model, { from, to }).ignored === 'deferred';
  }

  #tick(action: RelaxedAction): undefined {
    const ms = this.#ms + (this.model.time.tick ?? 1);
    if (ms > this.#findNextDeadline()) return;
    this.actions.push(action);
    this.#passTime(ms);
  }

  #passTime(ms: number): void {
    const { tick = 1, delayMax = Infinity } = this.model.time;
    this.#ms = ms;
    if (ms - (this.#inFlight[0]?.sentMs ?? ms) > tick * delayMax) {
      this.undeclared.add('a message that takes longer than "delayMax"');
    }
  }

  #dateAt(ms: number): number | undefined {
    return hasClocks(this.model) ? startTime + ms : undefined;
  }

  #noteUndeclared({ id, chart: { declaration } }: RelaxedProcess, action: RelaxedAction): void {
    const { model } = this;
    const count = (kind: 'crash' | 'duplicate', one: string, many: string) => {
      if (isInherent(model, kind)) return;
      const budget = budgetOf(model, kind);
      const total = this.#faults.push({ kind, id });
      const alike = this.#faults.filter((fault) => fault.kind === kind);
      const isOver =
        total > (model.faults.total ?? Infinity) ||
        alike.length > limitOf(budget) ||
        alike.filter((fault) => fault.id === id).length > (budget?.maxEach ?? Infinity);
      if (!canFail(model, kind, declaration)) this.undeclared.add(one);
      else if (isOver) this.undeclared.add(`more ${many} than it allows`);
    };
    if (action.kind === 'restart') count('crash', `a crash and a restart of ${id}`, 'crashes');
    if (action.kind === 'duplicate')
      count('duplicate', 'a duplicated message', 'duplicated messages');
    const isAccurate = action.kind === 'timeout' && model.time.timeouts === 'accurate';
    if (isAccurate && awaitingName(declaration, action.timer) !== undefined) {
      this.undeclared.add('a timeout for a process that is only slow');
    }
  }

  #remove({ received }: RelaxedProcess, delivered: RelaxedMessage): void {
    this.#inFlight.splice(this.#inFlight.indexOf(delivered), 1);
    // Only unordered links duplicate messages, and a message from a process to itself crosses no
    // link.
    if (delivered.isOrdered || delivered.from === delivered.process) return;
    if (!received.some(({ key }) => key === delivered.key)) received.push(delivered);
  }

  #record({ history }: RelaxedProcess, cause: Cause, step: LocalStep | undefined): void {
    history.push({ actionCount: this.actions.length, cause, now: this.#dateAt(this.#ms), step });
  }

  #apply(process: RelaxedProcess, cause: Cause, step: LocalStep): void {
    const { next, emissions, timersBefore, timersStarted } = step;
    this.#record(process, cause, step);
    if (!step.taken && cause.kind === 'receive') return;
    process.state = next;
    // A timer that keeps running may have a different id after the step.
    const kept = process.timers.map(
      ({ id, dueMs }) => [next.timers[timersBefore.indexOf(id)], dueMs] as const,
    );
    const started = timersStarted.map(
      (id) => [next.timers.find((timer) => timer.id === id)] as const,
    );
    process.timers = [...kept, ...started].flatMap(([timer, dueMs]) =>
      timer === undefined
        ? []
        : {
            id: timer.id,
            name: process.chart.vocabulary.timerName(timer),
            dueMs: dueMs ?? this.#ms + timer.delay,
          },
    );
    for (const { event } of emissions) if ('to' in event) this.#send(process.id, event);
  }

  #send(from: ProcessId, event: EventData): void {
    const { to, message, json } = readEmitted(event);
    if (typeof to !== 'string' || !this.processes.has(to)) return;
    const { order } = networkBetween(this.model, { from, to });
    const sent = {
      kind: 'deliver',
      process: to,
      from,
      message,
      key: from + json,
      isOrdered: order === 'fifo',
      sentMs: this.#ms,
    } as const;
    if (order !== 'set' || !this.#inFlight.some(({ key }) => key === sent.key))
      this.#inFlight.push(sent);
  }

  /** The local walk of a process: its own steps, one for each entry of its history. */
  listSteps({ id, chart, history }: RelaxedProcess): readonly ExpectedStep[] {
    const mayCrash = findRestarts(this.model, chart.declaration) === 'declared';
    return history.map(({ actionCount, cause, now, step }) => {
      if (step === undefined)
        return mayCrash ? describeCrash(`crash ${id}`, now) : describeUnseenCrash(id);
      const label = actionCount === 0 ? `start ${id}` : fullLabelOf(this.actions[actionCount - 1]!);
      return expectedStepOf(chart, { label, cause, now }, step);
    });
  }
}

/**
 * Limits for a step of a walk: the number of values in its data, and the longest delay that Node
 * supports. Walks ignore the protocol's constraint, so data could otherwise double in every step.
 */
const valuesMax = 2000;
const delayMaxMs = 2 ** 31 - 1;

const hasOutgrown = memoize(({ next, emissions }: LocalStep): boolean => {
  let left = valuesMax;
  const isTooMuch = (value: unknown): boolean => {
    left -= typeof value === 'string' ? 1 + value.length / 8 : 1;
    if (
      left < 0 ||
      (typeof value === 'number' &&
        Number.isFinite(value) &&
        Math.abs(value) > Number.MAX_SAFE_INTEGER)
    )
      return true;
    return (
      isObject(value) &&
      (isCollection(value) || Array.isArray(value) || isPlain(value)) &&
      membersOf(value).some(isTooMuch)
    );
  };
  return (
    next.timers.some(({ delay }) => delay > delayMaxMs) ||
    isTooMuch([next.snapshot.context, emissions.map(({ event }) => event)])
  );
});

/**
 * Splits an emitted event into receiver, message and JSON. Memoized, because cached steps emit the
 * same objects again.
 */
const readEmitted = memoize((event: EventData) => {
  const { to, from: _, ...message } = transportedCopy(event);
  return { to, message, json: JSON.stringify(event) };
});

/** The cause of a step, with a key for `StandaloneChart.takeCached`. */
function describeCause(
  { chart, input, state }: RelaxedProcess,
  action: Exclude<RelaxedAction, { readonly kind: 'tick' }>,
): { readonly cause: Cause; readonly key: unknown } {
  switch (action.kind) {
    case 'restart':
      return {
        cause: chart.describeRestart(input, state!.snapshot.context),
        key: chart.declaration.inputs.indexOf(input),
      };
    case 'timeout':
      return { cause: { kind: 'fire', timer: action.timer }, key: action.timer };
    case 'stimulus':
      return { cause: { kind: 'receive', event: action.event }, key: action.event };
    case 'deliver':
    case 'duplicate':
      return {
        cause: { kind: 'receive', event: { ...action.message, from: action.from } },
        key: action.key,
      };
  }
}
