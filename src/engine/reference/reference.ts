/**
 * The reference interpreter: a slow and plain second definition of what a protocol means. It replays each
 * counterexample, so that a bug in the fast search can't produce a wrong one. Zones take their steps with it, too.
 */
import { FaultlineError, inStep } from '../../base/errors.ts';
import {
  canFail,
  faultKindsOn,
  limitOf,
  partitionsOf,
  separates,
  subsetsOf,
  type FaultKindOn,
  type Partition,
} from '../../protocol/faults.ts';
import { hasClocks, type Model } from '../../protocol/model.ts';
import { durablePart, emptyDisk, restartInput } from '../../protocol/role.ts';
import { hears } from '../statechart/chart.ts';
import { canonical } from '../../protocol/plain-data.ts';
import { transportedCopy } from '../../protocol/values/copies.ts';
import {
  isConnection,
  deliversDuplicate,
  networkBetween,
  queueIndex,
} from '../../protocol/server.ts';
import { candidateLosses, lostInCrash, withResends } from './reference-crashes.ts';
import { failingTimers, orphansAfterStep, sessionsAt } from './reference-failures.ts';
import { ticksOfUnordered, unorderedTimers, withHeartbeats } from './reference-heartbeats.ts';
import { isClosing, lifetimesIn, stillOverdue, timersWhileDown } from './reference-servers.ts';
import { orphansAfterCrash, sortedSessions } from '../system/sessions.ts';
import { commitsFirst, cutsSteps, storesTimers, writesTimer } from '../system/server-restarts.ts';
import { publicStart } from './public-step.ts';
import type { Emission, LocalStep } from '../statechart/local-step.ts';
import type { LocalState } from '../statechart/local-state.ts';
import { stimuliIn } from '../statechart/stimuli.ts';
import { cutText, labelOf, partitionText, type Action, type CutStep } from '../system/action.ts';
import { choicesFrom, resultsInAnyOrder } from '../system/any-order.ts';
import { allStartOffsets, startDrift } from '../system/time/clock.ts';
import { monitorStart } from '../system/monitor-table.ts';
import {
  afterStep,
  awake,
  chartStep,
  queueFor,
  diskText,
  emitAll,
  ordersFrom,
  pass,
  isCut,
  isDeliverable,
  isSpared,
  networkFault,
  offsetsWithin,
  referenceRecord,
  replaced,
  spendBudget,
  spendDrift,
  suspecting,
  withLoss,
  startedStep,
  StateKeys,
  TimerNames,
  timersAfter,
  type Context,
  type Emitted,
  type ReferenceMessage,
  type ReferenceProcess,
  type ReferenceState,
  type StartedStep,
} from './reference-steps.ts';
import type { StateRecord } from '../system/state-record.ts';

/**
 * A second, simple implementation of a model's semantics, used to verify results of the fast search
 * before they are shown.
 *
 * It has no tables or integers. It applies one action at a time and takes each local step with
 * XState's public `transition`.
 */
export class Reference {
  readonly #model: Model;
  readonly #names: TimerNames;
  readonly #keys: StateKeys;
  readonly #startTime: Pick<ReferenceState, 'time' | 'loggedNow'>;

  /** @param loggedNow - The time of the initial states, if they explain a log. */
  constructor(model: Model, loggedNow?: number) {
    this.#startTime = hasClocks(model)
      ? { time: 0 }
      : { ...(loggedNow !== undefined && { loggedNow }) };
    this.#model = model;
    this.#names = new TimerNames(model);
    this.#keys = new StateKeys(model);
  }

  /** The initial states. */
  starts(): readonly ReferenceState[] {
    const offsets = allStartOffsets(this.#model);
    const known = new Map<string, LocalStep>();
    const starts = this.#model.starts.map((choices) =>
      offsets.flatMap((each) => this.#startStates(choices, each, known)),
    );
    return [
      ...starts.map(([first]) => first as ReferenceState),
      ...starts.flatMap(([, ...more]) => more),
    ];
  }

  /** The initial state with this index. */
  start(initial: number): ReferenceState {
    const choices = this.#model.starts[initial];
    const states = choices === undefined ? this.starts() : this.#startStates(choices);
    return states[choices === undefined ? initial : 0] as ReferenceState;
  }

  /** The initial states for a choice of inputs: the processes take their first steps in any order. */
  #startStates(
    chosen: readonly number[],
    ahead: readonly number[] = [],
    known = new Map<string, LocalStep>(),
  ): readonly ReferenceState[] {
    const model = this.#model;
    const offsetsOf = (index: number) =>
      hasClocks(model) ? [ahead[index] ?? 0] : offsetsWithin(model);
    const steps = model.processes.map((declaration, index) => {
      const start = { kind: 'start', input: declaration.inputs[chosen[index] ?? 0] } as const;
      const process = { declaration, offsets: offsetsOf(index) };
      const key = `${index} ${chosen[index]} ${ahead[index]}`;
      return known.getOrInsertComputed(
        key,
        () => chartStep(model, this.#startTime, process, start).step,
      );
    });
    const empty: ReferenceState = {
      ...this.#startTime,
      processes: this.#model.processes.map((declaration, index) => {
        const { next } = steps[index] as LocalStep;
        return {
          declaration,
          state: next,
          wake: undefined,
          paused: false,
          input: chosen[index] ?? 0,
          ticks: {},
          order: [],
          suspects: {},
          orphans: [],
          offsets: offsetsOf(index),
        };
      }),
      letters: [],
      used: {},
      partition: undefined,
      monitors: this.#model.monitors.map(({ id, chart, input }) =>
        monitorStart(id, publicStart(chart, input)),
      ),
    };
    const charged = startDrift(model, ahead).reduce(
      (state, ticks, index) =>
        ticks === 0 ? state : spendDrift(model, state, model.processes[index]!.id, ticks)!,
      empty,
    );
    const firstSteps = empty.processes.map((process, index) =>
      firstStepsOf(this.#model, { state: charged, process, step: steps[index] as LocalStep }),
    );
    return choicesFrom(firstSteps, limitOf(this.#model.faults.crash)).flatMap((cuts) =>
      this.#statesAfter(charged, steps, cuts),
    );
  }

  /** The states after these first steps, in any order. Empty if the crashes that cut them aren't allowed. */
  #statesAfter(
    empty: ReferenceState,
    steps: readonly LocalStep[],
    cuts: readonly (StepCut | undefined)[],
  ): readonly ReferenceState[] {
    let isAllowed = true;
    const after = (state: ReferenceState, index: number): ReferenceState => {
      const process = state.processes[index] as ReferenceProcess;
      const started = { state, process, step: steps[index] as LocalStep, durable: emptyDisk };
      const cut = cuts[index];
      const next = cut ? cutOff(this.#model, started, cut) : emitAll(this.#model, started);
      if (next === undefined) {
        isAllowed = false;
        return state;
      }
      // The first steps of the other processes don't undo a monitor's violation.
      const monitors = next.monitors.map((heard, at) => {
        const before = state.monitors[at] as LocalState;
        return before.snapshot.hasTag('violation') ? before : heard;
      });
      return { ...next, monitors };
    };
    const isHeard = ({ event }: Emission) =>
      !('to' in event) && this.#model.monitors.some(({ chart }) => hears(chart, event.type));
    const indices = [...steps.keys()];
    const announcing = indices.filter((index) => steps[index]?.emissions.some(isHeard));
    const silent = indices.filter((index) => !announcing.includes(index)).reduce(after, empty);
    const found = resultsInAnyOrder(silent, announcing, after, (state) => this.key(state));
    // The first steps have no order, so no wait has begun before a crash in them.
    const begun = found.map((state) => ({
      ...state,
      processes: state.processes.map((process) => ({ ...process, suspects: {} })),
    }));
    return isAllowed ? begun : [];
  }

  /**
   * The state after an action.
   *
   * @throws FaultlineError `FL402` when the action is not enabled.
   */
  apply(state: ReferenceState, action: Action): ReferenceState {
    const next = this.#after(state, action);
    if (next !== undefined) return next;
    throw new FaultlineError(
      'FL402',
      `The action "${labelOf(action)}" is not enabled here.`,
      'make guards and actions depend only on the context and the event. If the trace is from a file, check the current spec again to get a new trace.',
    );
  }

  /**
   * Every enabled action and the state after it.
   *
   * Cost: tries every action that could be enabled.
   */
  successors(state: ReferenceState): readonly ReferenceStep[] {
    return this.stepsAmong(state, [
      ...candidatesOf(this.#model, this.#names, state),
      ...networkActions(this.#model),
      ...ticksOf(this.#model),
    ]);
  }

  /** The actions of a process, or with null of the network, that could be enabled. {@link stepsAmong} adds their variants. @internal */
  candidatesOf(state: ReferenceState, process: string | null): readonly Action[] {
    if (process === null) return networkActions(this.#model);
    return candidatesOf(this.#model, this.#names, {
      ...state,
      processes: state.processes.filter(({ declaration }) => declaration.id === process),
      letters: state.letters.filter(({ to }) => to === process),
    });
  }

  /** The enabled ones among some actions, also with other orders of their lists and with crashes that interrupt them. @internal */
  stepsAmong(state: ReferenceState, actions: readonly Action[]): readonly ReferenceStep[] {
    const started = (action: Action) => this.#started(state, action);
    const all =
      this.#model.faults.crash?.cutsBroadcast === true
        ? [...actions, ...actions.flatMap((action) => cutsDuring(this.#model, action, started))]
        : actions;
    const steps: ReferenceStep[] = [];
    for (const action of all) {
      for (const variant of this.#inAllOrders(state, action)) {
        const next = this.#after(state, variant);
        if (next !== undefined) steps.push({ action: variant, state: next });
      }
    }
    return steps;
  }

  /** An action, or a delivery with each order of its list that gives the receiver's step another result. */
  #inAllOrders(state: ReferenceState, action: Action): readonly Action[] {
    if (!('from' in action)) return [action];
    const [, ...others] = ordersFrom(this.#model, action.from, action.message);
    if (others.length === 0) return [action];
    const variants = [action, ...others.map((received) => ({ ...action, received }))];
    const results = new Set<string>();
    return variants.filter((variant) => {
      const step = this.#started(state, variant)?.step;
      if (step === undefined) return variant === action;
      const events = step.emissions.map(({ event }) => event);
      const result = canonical([step.next.key, events, step.timersStarted], 'a step');
      return results.size < results.add(result).size;
    });
  }

  /** Whether an enabled action is one of the `failures` of its role in a state. */
  isFailure(state: ReferenceState, action: Action): boolean {
    if (action.kind !== 'stimulus' && action.kind !== 'timeout') return false;
    const process = awake(state, action.process)!;
    if (action.kind === 'stimulus') {
      return process.declaration.failures?.includes(action.event.type) === true;
    }
    const timer = process.state.timers.find(
      (one) => this.#names.nameOf(process, one) === action.timer,
    );
    return failingTimers(state, process).includes(timer!.id);
  }

  /** A text key for a state: equal exactly for equal states. */
  key(state: ReferenceState): string {
    return this.#keys.of(state);
  }

  /** The state as plain data, in the format of `stateRecord`. */
  record(state: ReferenceState): StateRecord {
    return referenceRecord(this.#model, this.#names, state);
  }

  /**
   * The state after an action; undefined when the action is not enabled. The functions below follow
   * the same convention.
   */
  #after(state: ReferenceState, action: Action): ReferenceState | undefined {
    try {
      const next = this.#effectOf(state, action);
      return next && withHeartbeats(this.#model, state, action, next);
    } catch (error) {
      throw inStep(error, labelOf(action));
    }
  }

  #effectOf(state: ReferenceState, action: Action): ReferenceState | undefined {
    const model = this.#model;
    switch (action.kind) {
      case 'deliver':
      case 'timeout':
      case 'stimulus':
      case 'answer':
      case 'restart':
        return this.#done(this.#started(state, action));
      case 'drop':
        return (action.inCrash ? lostInCrash : networkFault)(model, state, action);
      case 'reorder':
        return networkFault(model, state, action);
      case 'duplicate':
        // A set cannot hold a message twice, so a duplicate is a delivery that leaves the message
        // in flight.
        return deliversDuplicate(model, action)
          ? this.#done(this.#started(state, action))
          : networkFault(model, state, action);
      case 'crash':
        if (action.during === undefined) return crashOrPause(model, state, action);
        return cutOff(model, this.#started(state, action.during.action), action.during);
      case 'pause':
      case 'resume':
        return crashOrPause(model, state, action);
      case 'partition':
        return partitioned(model, state, action);
      case 'heal':
        return healed(model, state);
      case 'tick': {
        const later = tickLater(model, state, action);
        return later !== undefined && this.key(later) !== this.key(state) ? later : undefined;
      }
    }
  }

  #started(state: ReferenceState, action: Action): StartedStep | undefined {
    return startedStep(this.#model, this.#names, state, action);
  }

  #done(started: Emitted | undefined): ReferenceState | undefined {
    return started && emitAll(this.#model, started);
  }
}

/** An action, and the state after it. */
interface ReferenceStep {
  readonly action: Action;
  readonly state: ReferenceState;
}

/** The clocks that drift during a tick: see `Action`. */
type Drift = Readonly<Record<string, 1 | -1>>;

/** How a crash interrupts a step. */
type StepCut = Omit<CutStep, 'action'>;

/** The whole first step (undefined), and every way in which a crash can interrupt it. */
function firstStepsOf(
  model: Model,
  started: Emitted,
): readonly [undefined, ...(StepCut | undefined)[]] {
  const mayBeCut =
    cutsSteps(model, started.process.declaration) &&
    canFail(model, 'crash', started.process.declaration) &&
    started.step.emissions.length > 0;
  if (!mayBeCut) return [undefined];
  const cuts = cutsOf(model, { ...started, durable: emptyDisk });
  return [undefined, ...cuts.sort((one, other) => (cutText(one) < cutText(other) ? -1 : 1))];
}

/** The actions for each kind of process fault, including the repair. */
const processFaults: Readonly<
  Record<FaultKindOn<'process'>, (process: string) => readonly Action[]>
> = {
  crash: (process) => [
    { kind: 'crash', process },
    { kind: 'restart', process },
  ],
  amnesia: (process) => [{ kind: 'restart', process, amnesia: true }],
  pause: (process) => [
    { kind: 'pause', process },
    { kind: 'resume', process },
  ],
  // Clocks drift while time passes: see `ticksOf`.
  drift: () => [],
};

function candidatesOf(model: Model, names: TimerNames, state: ReferenceState): readonly Action[] {
  const byNetwork = state.letters.flatMap((queued) => choicesOf(model, state, queued));
  const byProcess = state.processes.flatMap((process): Action[] => {
    const { id } = process.declaration;
    const stimuli =
      process.wake === undefined ? stimuliIn(process.declaration, process.state.snapshot) : [];
    return [
      ...process.state.timers.map((timer): Action => {
        return { kind: 'timeout', process: id, timer: names.nameOf(process, timer) };
      }),
      ...stimuli.map((event): Action => ({ kind: 'stimulus', process: id, event })),
      ...process.state.answers.map((answer): Action => ({
        kind: 'answer',
        process: id,
        ...answer,
      })),
      ...faultKindsOn('process').flatMap((kind) => processFaults[kind](id)),
    ];
  });
  return [...byNetwork, ...byProcess];
}

function networkActions({ faults: { partition }, processes }: Model): readonly Action[] {
  const partitions = partition === undefined ? [] : partitionsOf(partition, processes);
  return [...partitions.map((each): Action => ({ kind: 'partition', ...each })), { kind: 'heal' }];
}

function cutsDuring(
  model: Model,
  action: Action,
  started: (action: Action) => StartedStep | undefined,
): readonly Action[] {
  // Only in a set does a duplicate start a step.
  const isCopied = action.kind === 'duplicate' && !deliversDuplicate(model, action);
  if (!isStep(action) || isCopied) return [];
  if ('from' in action && isClosing(model, { ...action, to: action.process })) return [];
  const step = started(action);
  if (step === undefined) return [];
  const { id: process } = step.process.declaration;
  return cutsOf(model, step).map((cut) => ({ kind: 'crash', process, during: { action, ...cut } }));
}

function isStep(action: Action): action is CutStep['action'] {
  return ['deliver', 'duplicate', 'timeout', 'stimulus', 'answer', 'restart'].includes(action.kind);
}

/**
 * The actions on a message in flight. Equal messages count as one choice, except in a fifo queue,
 * where their positions matter.
 */
function choicesOf(
  model: Model,
  state: ReferenceState,
  queued: ReferenceMessage,
): readonly Action[] {
  const { from, to, message, key } = queued;
  const channel = queueFor(model, state, queued);
  const at = channel.indexOf(queued);
  const subject = { process: to, from, message };
  const isFirst = channel.findIndex((other) => other.key === key) === at;
  if (!isFirst && networkBetween(model, queued).order !== 'fifo') return [];
  const placed = isFirst ? subject : { ...subject, place: at + 1 };
  const kinds = isFirst
    ? (['deliver', ...faultKindsOn('message')] as const)
    : faultKindsOn('message');
  return [
    ...kinds.map((kind): Action => ({ kind, ...placed })),
    ...candidateLosses(model, queued).map((inCrash): Action => ({
      kind: 'drop',
      ...placed,
      inCrash,
    })),
  ];
}

/** The state after a process crashes between two steps, pauses or resumes. */
function crashOrPause(
  model: Model,
  state: ReferenceState,
  { kind, process: id }: Action & { readonly kind: 'crash' | 'pause' | 'resume' },
): ReferenceState | undefined {
  const process = state.processes.find(({ declaration }) => declaration.id === id);
  if (process === undefined || process.wake !== undefined) return undefined;
  if (kind === 'crash') {
    const down = crashed(model, state, [process], process.state.snapshot.context as Context);
    return down && withResends(model, down, process);
  }
  if (process.paused !== (kind === 'resume')) return undefined;
  const changed = { ...process, paused: kind === 'pause' };
  const next = { ...state, processes: replaced(state.processes, process, changed) };
  if (kind === 'resume') return next;
  return isSpared(model, 'pause', id) ? undefined : spendBudget(model, next, 'pause', id);
}

/**
 * The state after a process crashes with the context `written`; undefined when this crash is not
 * allowed.
 *
 * @param process - The process, and if the crash interrupts a step, also the process as it would be after that step.
 */
function crashed(
  model: Model,
  state: ReferenceState,
  [process, stepped = process]: readonly [ReferenceProcess, ReferenceProcess?],
  written: Context,
): ReferenceState | undefined {
  const { id, durable } = process.declaration;
  const { atOnce = Infinity } = model.faults.crash ?? {};
  const down = state.processes.filter((other) => other !== process && other.wake !== undefined);
  if (isSpared(model, 'crash', id) || down.length >= atOnce) return undefined;
  const used = spendBudget(model, state, 'crash', id);
  if (used === undefined) return undefined;
  // A real process reads its durable context from disk, so it gets new objects.
  const isEmpty = written === emptyDisk && durable.length > 0;
  const recovered = isEmpty ? emptyDisk : transportedCopy(durablePart(written, durable));
  const whileDown = stateWhileDown(model, state, process, recovered);
  const timers = timersWhileDown(model, process, whileDown);
  const orphans = [process, stepped].flatMap((one) =>
    one.orphans.length === 0 ? [] : orphansAfterCrash(one.declaration, sessionsAt(one), whileDown),
  );
  const downProcess = {
    ...process,
    state: whileDown,
    wake: { recovered },
    paused: false,
    ...timers,
    ...stillOverdue(process, timers.ticks),
    limits: {},
    resumed: {},
    suspects: {},
    orphans: sortedSessions(orphans),
  };
  const next = { ...used, processes: replaced(used.processes, process, downProcess) };
  // If the process can't restart, timers see that it is down, and needn't suspect it.
  if (model.faults.crash?.restart !== true) return next;
  return model.processes.reduce((before, other) => suspecting(model, before, other.id, id), next);
}

/** The state in which a process would restart now. That step has not run yet, so the durable context is still unchanged. */
export function stateWhileDown(
  model: Model,
  state: ReferenceState,
  process: ReferenceProcess,
  recovered: Context,
): LocalState {
  const input = restartInput(process.declaration.inputs[process.input], recovered);
  const { next } = chartStep(model, state, process, { kind: 'start', input }).step;
  const context = { ...(next.snapshot.context as object), ...recovered };
  return { ...next, snapshot: { ...next.snapshot, context } };
}

/** The state after a partition begins. */
function partitioned(
  model: Model,
  state: ReferenceState,
  { groups, oneWay }: Action & { readonly kind: 'partition' },
): ReferenceState | undefined {
  const { partition: fault } = model.faults;
  const partition: Partition = { groups, oneWay };
  if (fault === undefined || state.partition !== undefined) return undefined;
  const declared = partitionsOf(fault, model.processes).map(partitionText);
  if (!declared.includes(partitionText(partition))) return undefined;
  const isKept = (one: ReferenceMessage) =>
    fault.messages !== 'dropped' ||
    !separates(partition, one.from, one.to) ||
    isClosing(model, one);
  const parted = { ...state, partition, letters: state.letters.filter(isKept) };
  const next = state.letters
    .filter((letter) => !isKept(letter))
    .reduce(
      (before, { from, to }) => withLoss(model, before, from, to),
      withLossesAcross(model, parted, partition),
    );
  return fault.max === 0 ? undefined : spendBudget(model, next, 'partition', 'all');
}

/** The state after the partition heals. */
function healed(model: Model, state: ReferenceState): ReferenceState | undefined {
  const { partition: fault } = model.faults;
  if (state.partition === undefined || fault?.heal === false) return undefined;
  return { ...withLossesAcross(model, state, state.partition), partition: undefined };
}

/** A partition that drops messages makes each process suspect those whose messages don't reach it. */
function withLossesAcross(
  model: Model,
  state: ReferenceState,
  partition: Partition,
): ReferenceState {
  if (model.faults.partition?.messages !== 'dropped') return state;
  const ids = model.processes.map(({ id }) => id);
  const pairs = ids.flatMap((one) => ids.map((other) => [one, other] as const));
  return pairs
    .filter(([one, other]) => separates(partition, one, other))
    .reduce((before, [one, other]) => suspecting(model, before, other, one), state);
}

/** Every way in which the clocks can move during a tick. */
function ticksOf(model: Model): readonly Action[] {
  const drifting = model.processes.filter((process) => canFail(model, 'drift', process));
  return drifting
    .reduce<readonly Drift[]>(
      (drifts, { id }) =>
        drifts.flatMap((drift) => [drift, { ...drift, [id]: 1 }, { ...drift, [id]: -1 }]),
      [{}],
    )
    .map((drift) => ({
      kind: 'tick',
      ...(Object.keys(drift).length > 0 && { drift }),
    }));
}

/** The ticks that are left for each timer and message that time has to wait for. */
function deadlinesIn(model: Model, state: ReferenceState): readonly number[] {
  const ofTimers = state.processes.flatMap((process) => {
    if (awake(state, process.declaration.id) === undefined) return [];
    const unordered = unorderedTimers(model, state, process);
    return Object.entries(process.ticks).flatMap(([id, left]) =>
      unordered.includes(id) ? (process.limits?.[id] ?? []) : left,
    );
  });
  const deliverable = state.letters.filter(
    (one) => one.due < Infinity && isDeliverable(state, one),
  );
  return [...ofTimers, ...deliverable.map(({ due }) => due)];
}

/**
 * The state after one tick or a stretch of ticks; undefined if a timer or a message is due earlier, because that comes first,
 * or if a clock can't drift like this.
 */
function tickLater(
  model: Model,
  state: ReferenceState,
  { drift = {}, ms }: Action & { readonly kind: 'tick' },
): ReferenceState | undefined {
  const { timeouts, tick = 1 } = model.time;
  const count = (ms ?? tick) / tick;
  if (timeouts !== 'timed' || !Number.isInteger(count) || count < 1) return undefined;
  if (deadlinesIn(model, state).some((left) => left < count)) return undefined;
  const isAtHorizon = state.time !== undefined && state.time === model.time.horizon;
  if (isAtHorizon && !state.processes.some((one) => waitsForTime(model, state, one)))
    return undefined;
  const later = state.time === undefined ? state : { ...state, time: state.time + count };
  const processes = state.processes.map((process) =>
    withClockLater(model, later, process, { count, drift: drift[process.declaration.id] ?? 0 }),
  );
  if (processes.includes(undefined)) return undefined;
  return Object.keys(drift).reduce<ReferenceState | undefined>(
    (before, id) => before && spendDrift(model, before, id, 1),
    {
      ...later,
      processes: processes as readonly ReferenceProcess[],
      letters: state.letters.map((queued) => ({ ...queued, due: Math.max(0, queued.due - count) })),
    },
  );
}

/** Whether a process at the horizon has a timer, has depended on its clock, or ignores something only for now. */
function waitsForTime(model: Model, state: ReferenceState, process: ReferenceProcess): boolean {
  const { declaration, ticks, isWatched } = process;
  const unordered = unorderedTimers(model, state, process);
  const holdsUp = (left = Infinity) =>
    left < Infinity && (left > 0 || awake(state, declaration.id) !== undefined);
  const isRunning = ([id, left]: readonly [string, number]) =>
    unordered.includes(id)
      ? ticksOfUnordered(model, process, id, left - 1) !== left || holdsUp(process.limits?.[id])
      : holdsUp(left);
  if (Object.entries(ticks).some(isRunning) || isWatched === true) return true;
  if (awake(state, declaration.id) === undefined) return false;
  const mayWait = model.network.delivery === 'keeps' || model.network.ignored === 'deferred';
  const messages = state.letters
    .filter(
      ({ from, to }) =>
        mayWait &&
        to === declaration.id &&
        !isConnection(model, { from, to }) &&
        !isCut(state, from, to),
    )
    .map(({ from, message }) => ({ ...message, from }));
  const events = [...stimuliIn(declaration, process.state.snapshot), ...messages];
  return [
    ...events.map((event) => ({ kind: 'event', event }) as const),
    ...process.state.answers.map((answer) => ({ kind: 'answer', answer }) as const),
  ].some((trigger) => {
    const { step, dependsOnTime } = chartStep(model, state, process, trigger);
    return !step.taken && dependsOnTime;
  });
}

/**
 * The process after its clock has moved by `count` + `drift` ticks while `count` ticks passed; undefined if the clock would be too
 * far off whatever its offset was, or if it drifts and no timer notices.
 */
function withClockLater(
  model: Model,
  later: ReferenceState,
  process: ReferenceProcess,
  { count, drift }: { readonly count: number; readonly drift: number },
): ReferenceProcess | undefined {
  const isNoticed = later.time !== undefined || Object.keys(process.ticks).length > 0;
  const [least, most] = isNoticed ? [drift, drift] : [-count, count];
  const offsets = offsetsWithin(model).filter(
    (offset) => offset >= process.offsets[0]! + least && offset <= process.offsets.at(-1)! + most,
  );
  if (offsets.length === 0 || (drift !== 0 && !isNoticed)) return undefined;
  if (drift !== 0 && !canFail(model, 'drift', process.declaration)) return undefined;
  const unordered = unorderedTimers(model, later, process);
  const ticks = Object.entries(process.ticks).map(([id, before]) => {
    const left = before - count - drift;
    return [
      id,
      unordered.includes(id) ? ticksOfUnordered(model, process, id, left) : left,
    ] as const;
  });
  const limits = Object.entries(process.limits ?? {}).map(
    ([id, limit]) => [id, Math.max(0, limit - count - drift)] as const,
  );
  const left = Object.fromEntries(ticks);
  const isMissed =
    awake(later, process.declaration.id) === undefined &&
    lifetimesIn(process, left).some(([, rest]) => rest < 0);
  const next = {
    ...process,
    offsets,
    ticks: left,
    limits: Object.fromEntries(limits),
    isWatched: false,
    ...(isMissed && { isOverdue: true }),
  };
  if (later.time === undefined || process.wake === undefined) return next;
  return { ...next, state: stateWhileDown(model, later, next, process.wake.recovered) };
}

/** One effect of a step: a change of the durable context, or an emission. */
type StepEffect =
  | { readonly kind: 'write'; readonly written: Context }
  | {
      readonly kind: 'emission';
      readonly emission: Emission;
      /** Its position among the messages of the step, counted from 1; 0 for an observation. */
      readonly message: number;
      /** Whether it is an observation that a monitor handles. */
      readonly isHeard: boolean;
    };

/** The state after a crash in the middle of a step. */
function cutOff(
  model: Model,
  started: StartedStep | undefined,
  cut: StepCut,
): ReferenceState | undefined {
  if (started === undefined || !cutsSteps(model, started.process.declaration)) return undefined;
  const stepEffects = effectsOf(model, started);
  const done = shortestWith(stepEffects, cut);
  if (done === undefined || isWhole(stepEffects, done, cut)) return undefined;
  const { state, process } = started;
  const { id } = process.declaration;
  const hasNewTimers = storesTimers(process.declaration) && cut.writes > 0;
  const timers = hasNewTimers && timersAfter(model, process, started.step);
  const runningProcess = { ...process, ...timers, wake: undefined };
  const up = { ...state, processes: replaced(state.processes, process, runningProcess) };
  const written = done.reduce(
    (before, effect) => (effect.kind === 'write' ? effect.written : before),
    started.durable,
  );
  const { step, message: handled } = started;
  const stepped = {
    ...process,
    state: step.next,
    orphans: orphansAfterStep(process, step, handled),
  };
  const down = crashed(model, up, [runningProcess, stepped], written);
  if (down === undefined) return undefined;
  const passed = [down];
  for (const effect of done) {
    if (effect.kind === 'write') continue;
    const { emission, message } = effect;
    const isLost = message > 0 && !cut.sent.includes(message);
    if (!isLost) pass(model, passed, id, emission.event);
  }
  return afterStep(passed);
}

/** Every crash that can interrupt this step. */
function cutsOf(model: Model, started: StartedStep): StepCut[] {
  const stepEffects = effectsOf(model, started);
  const cuts = new Map<string, StepCut>();
  for (let length = 0; length <= stepEffects.length; length += 1) {
    const done = stepEffects.slice(0, length);
    const heard = heardIn(done);
    const writes = writesIn(done);
    for (const sent of subsetsOf(messagesIn(done))) {
      if (!isInOrder(model, started.process.declaration.id, stepEffects, sent)) continue;
      const fewest = heardIn(shortestWith(stepEffects, { sent, writes }) ?? []);
      const isMore = heard.length > fewest.length;
      const cut = { sent, writes, ...(isMore && { heard }) };
      cuts.set(`${sent.join()} ${writes} ${isMore ? heard.length : ''}`, cut);
    }
  }
  return [...cuts.values()].filter((cut) => {
    const done = shortestWith(stepEffects, cut);
    return done !== undefined && !isWhole(stepEffects, done, cut);
  });
}

/** Whether no queue gets a message without those before it. */
function isInOrder(
  model: Model,
  from: string,
  stepEffects: readonly StepEffect[],
  sent: readonly number[],
): boolean {
  const missed = new Set<unknown>();
  return stepEffects.every((effect) => {
    if (effect.kind === 'write' || effect.message === 0) return true;
    const { type, to } = effect.emission.event as { readonly type: string; readonly to: string };
    const index = queueIndex(model, { type, from, to });
    if (index === undefined) return true;
    if (!sent.includes(effect.message)) missed.add(`${to} ${index}`);
    return !sent.includes(effect.message) || !missed.has(`${to} ${index}`);
  });
}

/** The shortest prefix of a step that contains the given messages, writes and observations. */
function shortestWith(
  stepEffects: readonly StepEffect[],
  { sent, writes, heard }: Omit<CutStep, 'action'>,
): readonly StepEffect[] | undefined {
  for (let length = 0; length <= stepEffects.length; length += 1) {
    const done = stepEffects.slice(0, length);
    const emitted = messagesIn(done);
    const areSent = sent.every((message) => emitted.includes(message));
    const isHeard = heard === undefined || heardIn(done).join() === heard.join();
    if (writesIn(done) === writes && areSent && isHeard) return done;
  }
  return undefined;
}

/** Whether the interrupted step is in fact complete. Such a crash counts as one after the step. */
function isWhole(
  stepEffects: readonly StepEffect[],
  done: readonly StepEffect[],
  { sent }: StepCut,
): boolean {
  const missing = stepEffects.slice(done.length);
  return (
    sent.length === messagesIn(stepEffects).length &&
    writesIn(missing) === 0 &&
    heardIn(missing).length === 0
  );
}

function writesIn(stepEffects: readonly StepEffect[]): number {
  return stepEffects.filter(({ kind }) => kind === 'write').length;
}

/** The types of the observations that monitors handle. */
function heardIn(stepEffects: readonly StepEffect[]): readonly string[] {
  return stepEffects.flatMap((effect) =>
    effect.kind === 'emission' && effect.isHeard ? [effect.emission.event.type] : [],
  );
}

function messagesIn(stepEffects: readonly StepEffect[]): readonly number[] {
  return stepEffects.flatMap((effect) =>
    effect.kind === 'emission' && effect.message > 0 ? [effect.message] : [],
  );
}

function effectsOf(
  { monitors }: Model,
  { process, step, durable: before }: StartedStep,
): readonly StepEffect[] {
  const { durable } = process.declaration;
  const textOf = (context: Context) =>
    diskText(
      context === emptyDisk && durable.length > 0 ? emptyDisk : durablePart(context, durable),
    );
  let written: Context | undefined = before;
  let messages = 0;
  const writing = (context: Context): StepEffect[] => {
    if (written !== undefined && textOf(context) === textOf(written)) return [];
    written = context;
    return [{ kind: 'write', written }];
  };
  const last = step.next.snapshot.context as Context;
  const isAtomic = commitsFirst(process.declaration);
  if (isAtomic && writesTimer(process.declaration, step)) written = undefined;
  const first = isAtomic ? writing(last) : [];
  const emitting = step.emissions.flatMap((emission): StepEffect[] => {
    const isMessage = 'to' in emission.event;
    if (isMessage) messages += 1;
    const message = isMessage ? messages : 0;
    const { type } = emission.event;
    const isHeard = !isMessage && monitors.some(({ chart }) => hears(chart, type));
    return [
      ...writing(isAtomic ? last : emission.context),
      { kind: 'emission', emission, message, isHeard },
    ];
  });
  return [...first, ...emitting, ...writing(last)];
}
