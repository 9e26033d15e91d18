import type { HeldConnection, PendingRequest } from './connection.ts';
import type { Loop } from './polling.ts';
import type { ScheduleFormat } from './schedule-format.ts';
import type { TaskOperation, PendingCall, Task } from './task.ts';
import type { TaskTimer } from './timers.ts';

/** What may go wrong in a schedule, and how often. */
export interface Failures {
  readonly kills: number;
  readonly lostReplies: number;
  readonly redeliveries: number;
  /** The durations of the pauses, in milliseconds. Each pause happens at most once. */
  readonly pauses: readonly number[];
}

/**
 * How a request is scheduled: normally, with its reply or commit delayed, with its task killed, or
 * with its reply lost.
 */
export type ChoiceVariant = 'plain' | 'lateReply' | 'lateCommit' | 'kill' | 'loseReply';

/** What a choice of the schedule does. */
export type ScheduleAction =
  | {
      readonly kind: 'begin' | 'return' | 'kill' | 'loseReply' | 'redeliver';
      readonly operation: PendingCall;
    }
  | {
      readonly kind: 'send' | 'commit' | 'reply';
      readonly operation: TaskOperation;
      readonly connection: HeldConnection;
      readonly request: PendingRequest;
      readonly variant: ChoiceVariant;
    }
  | {
      readonly kind: 'notify';
      readonly operation: TaskOperation;
      readonly connection: HeldConnection;
    }
  | { readonly kind: 'pause'; readonly operation: TaskOperation; readonly ms: number }
  | { readonly kind: 'fire'; readonly timer: TaskTimer };

/** An action that the scheduler can choose next, with its cost. */
export interface Candidate {
  readonly action: ScheduleAction;
  /**
   * How many preemptions this choice costs. A preemption switches away from a task that could
   * continue.
   */
  readonly preemptions: number;
  readonly isFailure: boolean;
  /**
   * True for a late reply or commit that no other step could overtake. It still gets an index, so
   * that indices stay stable although connections differ between schedules.
   */
  readonly isRedundant?: boolean;
  /**
   * If set, this candidate only decides that its task keeps running this loop, instead of yielding
   * to the other tasks.
   */
  readonly loop?: Loop;
}

/** One choice in a schedule: the candidates, and the index of the chosen candidate. */
export interface Decision {
  readonly candidates: readonly Candidate[];
  readonly taken: number;
}

/** The state of a schedule between two steps. */
export interface Situation {
  /** The tasks whose steps are scheduled, in the order in which they started. */
  readonly tasks: readonly Task[];
  readonly connections: readonly HeldConnection[];
  /** The timers that may fire, the next one first. */
  readonly timers: readonly TaskTimer[];
  readonly now: number;
  /**
   * How much earlier than its deadline a timer may fire, which simulates that the other tasks are
   * slow.
   */
  readonly earlyMaxMs: number;
  /** The task that took the last step. */
  readonly last: Task | undefined;
  /** Whether the last step's reply or commit is being delayed, so that the other tasks go first. */
  readonly isLastLate: boolean;
  /** The failures that may still be injected. */
  readonly failures: Failures;
  /** Whether a task may run a second time, like a redelivered webhook. */
  readonly mayRedeliver: (task: Task) => boolean;
  /** How many preemptions it costs to delay a reply or a commit. */
  readonly lateCost: number;
  readonly format: ScheduleFormat;
}

type Step = Exclude<ScheduleAction, { kind: 'fire' }>;

/** The label of each task's first step, which does nothing. */
export const startLabel = '(start)';

/**
 * Lists the actions that can happen next. The first candidate continues the task that took the last
 * step, unless that task is blocked or only polling.
 */
export function listCandidates(situation: Situation): readonly Candidate[] {
  const { tasks, last, isLastLate, format } = situation;
  const yields = (task: Task) =>
    format.pollersYield && (task.isPolling || (task === last && isLastLate));
  const rank = (task: Task) => (yields(task) ? 1 + task.steppedAt : task === last ? -1 : 0);
  const lanes: { readonly task: Task; readonly steps: readonly Step[] }[] = [];
  for (const task of tasks) {
    const steps = stepsOf(task, situation.connections);
    if (steps.length > 0) lanes.push({ task, steps });
  }
  lanes.sort((one, other) => rank(one.task) - rank(other.task));
  const leader = lanes[0]?.task;
  const continues = leader !== undefined && rank(leader) < 0;
  const steps = lanes.flatMap((lane) => {
    const isFree = lane.task === leader || (!continues && !yields(lane.task));
    return taskCandidates(lane.steps, isFree, lane.task === last && isLastLate);
  });
  const isStalled = leader === undefined || yields(leader);
  const timers = timerCandidates(situation, {
    continues,
    isStalled,
    canGoOn: leader !== undefined,
  });
  // If every task is blocked or polling, timers come first.
  const timersAt = isStalled ? 0 : steps.length;
  const ownCount = continues ? (lanes[0]?.steps.length ?? 0) : 0;
  const candidates = steps.toSpliced(
    format.timersFollowOwnSteps ? ownCount : timersAt,
    0,
    ...timers,
  );
  const lastsStep = lanes.find(({ task }) => task === last)?.steps[0];
  return [
    ...candidates,
    ...lateCandidates(steps, candidates.length, situation),
    ...failureCandidates(steps, situation),
    ...loopCandidates(lastsStep, candidates),
  ];
}

/**
 * The candidates of one task. A task's concurrent operations seldom depend on each other, so
 * reordering them costs a preemption. Only its first operation is free, and the first that would
 * overtake a late reply.
 * @param isFree - Whether the task may continue without a preemption.
 * @param isLate - Whether the reply or commit of the task's last request was just delayed.
 */
function taskCandidates(
  steps: readonly Step[],
  isFree: boolean,
  isLate: boolean,
): readonly Candidate[] {
  const overtaking = steps.find(({ kind }) => kind !== 'reply');
  const mayOvertake = isFree || (isLate && steps[0]?.kind === 'reply');
  return steps.map((action, index) => {
    const isPlain = (isFree && index === 0) || (mayOvertake && action === overtaking);
    return candidate(action, isPlain ? 0 : 1);
  });
}

/**
 * The candidate that lets the last task continue its loop, if the task had to yield because the
 * loop looked like polling.
 */
function loopCandidates(
  step: Step | undefined,
  [first]: readonly Candidate[],
): readonly Candidate[] {
  if (step === undefined || step === first?.action) return [];
  const { loop } = step.operation.task.loops;
  return loop?.state === 'yields' ? [{ ...candidate(step, 0), loop }] : [];
}

/**
 * Whether the only possible request may wake a listener, a blocked request or an HTTP handler,
 * which could then overtake the request's reply.
 */
function mayWakeOthers([first]: readonly Candidate[], situation: Situation): boolean {
  if (first?.action.kind !== 'send') return false;
  const { protocol } = first.action.connection;
  return situation.connections.some(
    (other) =>
      other.session.isListening === true ||
      other.isBusy ||
      (protocol.name === 'HTTP' && other.protocol !== protocol),
  );
}

function candidate(action: ScheduleAction, preemptions: number, isFailure = false): Candidate {
  return { action, preemptions, isFailure };
}

/** The calls and requests of a task that can move on. */
function stepsOf(task: Task, connections: readonly HeldConnection[]): readonly Step[] {
  const steps: Step[] = [];
  for (const operation of task.calls) {
    const { state, call } = operation;
    if (state === 'answered') steps.push({ kind: 'return', operation });
    if (state === 'made' && (call.isEnabled?.() ?? true)) steps.push({ kind: 'begin', operation });
  }
  if (connections.length === 0) return steps;
  const traffic: (Step & { readonly madeAt: number })[] = [];
  for (const connection of connections) {
    const { ready: request, notifications } = connection;
    const operation = notifications[0]?.step ?? request?.step;
    if (operation?.task !== task) continue;
    const { madeAt } = operation;
    if (notifications.length > 0 || request === undefined) {
      traffic.push({ kind: 'notify', operation, connection, madeAt });
      continue;
    }
    const { state } = request;
    const kind = state === 'queued' ? 'send' : state === 'uncommitted' ? 'commit' : 'reply';
    traffic.push({ kind, operation, connection, request, variant: 'plain', madeAt });
  }
  // Sort by creation time, not by connection: a pool assigns connections differently in each
  // schedule.
  traffic.sort((a, b) => a.madeAt - b.madeAt || a.operation.label.localeCompare(b.operation.label));
  return [...steps, ...traffic];
}

/**
 * The timers that may fire: those that are due, or else the next timer, if all tasks are blocked or
 * the timer is near enough to fire early.
 */
function timerCandidates(
  situation: Situation,
  { continues, isStalled, canGoOn }: Record<'continues' | 'isStalled' | 'canGoOn', boolean>,
): readonly Candidate[] {
  const { timers, now } = situation;
  const fire = (timer: TaskTimer, cost: number) => candidate({ kind: 'fire', timer }, cost);
  const due = timers.filter(({ dueAt }) => dueAt <= now);
  if (due.length > 0) return due.map((timer) => fire(timer, continues ? 1 : 0));
  const [next] = timers;
  if (next === undefined) return [];
  if (!canGoOn) return [fire(next, 0)];
  // A polling task may be waiting for a task that sleeps, so wake the sleeper at no cost.
  const isAwaited = isStalled && !situation.isLastLate && !next.task.isPolling;
  if (isAwaited && next.owner !== 'driver') return [fire(next, 0)];
  return isSoon(next, situation) ? [fire(next, isStalled ? 0 : 1)] : [];
}

/** Whether a timer may fire while other tasks can still take steps. */
function isSoon({ dueAt, owner, node }: TaskTimer, { now, earlyMaxMs }: Situation): boolean {
  const mayBeEarly = owner === 'user' || (owner === 'library' && node.hasRef);
  return mayBeEarly && dueAt - now <= earlyMaxMs;
}

/**
 * The variants of each request with a late reply or a late commit. They cost `lateCost`
 * preemptions, so they add to the number of schedules instead of multiplying it.
 */
function lateCandidates(
  steps: readonly Candidate[],
  candidateCount: number,
  situation: Situation,
): readonly Candidate[] {
  const { connections, timers, lateCost, format } = situation;
  if (connections.length === 0) return [];
  const hasChoice = candidateCount > 1 || timers.some((timer) => isSoon(timer, situation));
  if (!hasChoice && !format.numbersLoneVariants) return [];
  const isRedundant = !hasChoice && !mayWakeOthers(steps, situation);
  return steps.flatMap(({ action, preemptions }) => {
    if (action.kind !== 'send') return [];
    const { session } = action.connection;
    const commits = action.request.wire.mayCommitLate === true && session.isInTransaction === false;
    const variants: ChoiceVariant[] = commits ? ['lateCommit', 'lateReply'] : ['lateReply'];
    return variants.map((variant) => ({
      ...candidate({ ...action, variant }, preemptions + lateCost),
      isRedundant,
    }));
  });
}

function failureCandidates(
  steps: readonly Candidate[],
  situation: Situation,
): readonly Candidate[] {
  const { kills, lostReplies, redeliveries, pauses } = situation.failures;
  if (kills + lostReplies + redeliveries + pauses.length === 0) return [];
  const candidates = steps.flatMap(({ action, preemptions }): Candidate[] => {
    if (action.kind !== 'send' && action.kind !== 'return') return [];
    const { task, label } = action.operation;
    if (action.kind === 'return' && label === startLabel) {
      const repeats = redeliveries > 0 && situation.mayRedeliver(task);
      return repeats ? [candidate({ ...action, kind: 'redeliver' }, 0, true)] : [];
    }
    const failureKinds: ('kill' | 'loseReply')[] = [];
    if (kills > 0) failureKinds.push('kill');
    if (lostReplies > 0 && !(action.kind === 'return' && action.operation.hasFailed)) {
      failureKinds.push('loseReply');
    }
    return failureKinds.map((failureKind) =>
      action.kind === 'send'
        ? candidate({ ...action, variant: failureKind }, preemptions, true)
        : candidate({ kind: failureKind, operation: action.operation as PendingCall }, 0, true),
    );
  });
  const first = steps[0]?.action;
  if (first === undefined || first.kind === 'fire') return candidates;
  const { operation } = first;
  return [
    ...candidates,
    ...pauses.map((ms) => candidate({ kind: 'pause', operation, ms }, 0, true)),
  ];
}

/** The task that takes an action. */
export function actingTask(action: ScheduleAction): Task {
  return action.kind === 'fire' ? action.timer.task : action.operation.task;
}
