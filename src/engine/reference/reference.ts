/**
 * The reference interpreter: a slow and plain second definition of what a protocol means. It
 * replays each counterexample, so that a bug in the fast search can't produce a wrong one. The zone
 * search also uses it to take steps.
 */
import { FaultlineError, inStep } from '../../base/errors.ts';
import { faultKindsOn, limitOf, partitionsOf, type FaultKindOn } from '../../protocol/faults.ts';
import { hasClocks, type Model } from '../../protocol/model.ts';
import { emptyDisk } from '../../protocol/role.ts';
import { hears } from '../statechart/chart.ts';
import { canonical } from '../../protocol/plain-data.ts';
import { deadClientOf, deliversDuplicate, networkBetween } from '../../protocol/server.ts';
import { candidateLosses, lostInCrash } from './reference-crashes.ts';
import { failingTimers } from './reference-failures.ts';
import { withHeartbeats } from './reference-heartbeats.ts';
import { publicStart } from './public-step.ts';
import type { Emission, LocalStep } from '../statechart/local-step.ts';
import type { LocalState } from '../statechart/local-state.ts';
import { stimuliIn } from '../statechart/stimuli.ts';
import { labelOf, type Action } from '../system/action.ts';
import { choicesFrom, resultsInAnyOrder } from '../system/any-order.ts';
import { allStartOffsets, startDrift } from '../system/time/clock.ts';
import { monitorStart } from '../system/monitor-table.ts';
import { spendDrift } from './reference-budgets.ts';
import { queueFor, ordersFrom, networkFault } from './reference-network.ts';
import { referenceRecord, StateKeys, TimerNames } from './reference-records.ts';
import {
  awake,
  offsetsWithin,
  type ReferenceMessage,
  type ReferenceProcess,
  type ReferenceState,
} from './reference-state.ts';
import {
  chartStep,
  emitAll,
  startedStep,
  type Emitted,
  type StartedStep,
} from './reference-steps.ts';
import type { StateRecord } from '../system/state-record.ts';
import { afterCut, cutsDuring, firstStepsOf, type StepCut } from './reference-cuts.ts';
import { crashOrPause, healed, partitioned } from './reference-faults.ts';
import { afterTicks, tickActions } from './reference-ticks.ts';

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

  /** @param loggedNow - The time on the clocks in the initial states, when following a log. */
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

  /**
   * The initial states for a choice of inputs: the processes take their first steps in any order.
   */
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
      inFlight: [],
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

  /**
   * The states after these first steps, in any order. Empty if the crashes that interrupt them
   * aren't allowed.
   */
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
      const next = cut ? afterCut(this.#model, started, cut) : emitAll(this.#model, started);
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
    // Reset which processes the accurate timers suspect of having failed. The first steps have no
    // order, so no timer was already waiting when a process crashed in one of them.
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
      ...tickActions(this.#model),
    ]);
  }

  /**
   * The actions of a process that could be enabled, or those of the network if `process` is null.
   * {@link stepsAmong} adds their variants. A server's stimulus about a dead client counts as an
   * action of that client, because it depends on the client's state. @internal
   */
  candidatesOf(state: ReferenceState, process: string | null): readonly Action[] {
    if (process === null) return networkActions(this.#model);
    const all = candidatesOf(this.#model, this.#names, {
      ...state,
      processes: state.processes.filter(
        ({ declaration: { id, server } }) => id === process || server?.deadClientStimulus,
      ),
      inFlight: state.inFlight.filter(({ to }) => to === process),
    });
    return all.filter((action) => actorOf(this.#model, action) === process);
  }

  /**
   * The steps for those of `actions` that are enabled, including variants with other orders of
   * `anyOrder` lists and with interrupting crashes. @internal
   */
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

  /**
   * The variants of an action. A delivery has one for each order of its `anyOrder` list that gives
   * a different step. Any other action has only itself.
   */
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
        return afterCut(model, this.#started(state, action.during.action), action.during);
      case 'pause':
      case 'resume':
        return crashOrPause(model, state, action);
      case 'partition':
        return partitioned(model, state, action);
      case 'heal':
        return healed(model, state);
      case 'tick': {
        const later = afterTicks(model, state, action);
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
  // Clocks drift while time passes: see `tickActions`.
  drift: () => [],
};

function candidatesOf(model: Model, names: TimerNames, state: ReferenceState): readonly Action[] {
  const byNetwork = state.inFlight.flatMap((queued) => choicesOf(model, state, queued));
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

function actorOf({ processes }: Model, action: Action): string | undefined {
  if (action.kind !== 'stimulus') return 'process' in action ? action.process : undefined;
  const declaration = processes.find(({ id }) => id === action.process)!;
  return deadClientOf(declaration, action.event) ?? action.process;
}

function networkActions({ faults: { partition }, processes }: Model): readonly Action[] {
  const partitions = partition === undefined ? [] : partitionsOf(partition, processes);
  return [...partitions.map((each): Action => ({ kind: 'partition', ...each })), { kind: 'heal' }];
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
