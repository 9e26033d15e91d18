import type { Trace } from '../../engine/verdict/trace.ts';
import { isMessageFault } from '../../protocol/faults.ts';
import type { Envelope } from '../../protocol/role.ts';
import { endOf, stepsOf } from '../../traces/simulation/step.ts';
import type { TrackedMessage } from '../../traces/simulation/traffic.ts';
import type { Action } from '../../engine/system/action.ts';

/** The causes and effects of a step: step numbers, counted from 1. */
export interface Causes {
  /** The steps that happened before it, in trace order. */
  readonly past: readonly number[];
  /** The steps that happened after it, in trace order. */
  readonly future: readonly number[];
}

/**
 * Computes the happened-before relation of a trace. A step happens after the previous step of the
 * same process, after the step that sent the message it receives, and after everything before
 * those. Two concurrent steps cannot cause each other.
 *
 * A loss, duplication or reordering happens after the message was sent, and before a copy is
 * delivered. It is not a step of the receiver. A tick is a step of every process.
 *
 * Cost: linear in the number of steps, plus the same for each `past` or `future` that is read.
 * Source: Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System", 1978, "The
 * partial ordering".
 *
 * @returns The causes and effects of each step, in trace order.
 */
export function causality(trace: Trace): readonly Causes[] {
  const reasons = directCauses(trace);
  return reasons.map((_, index) => ({
    get past() {
      return pastOf(reasons, index + 1);
    },
    get future() {
      return futureOf(reasons, index + 1);
    },
  }));
}

type Reasons = readonly ReadonlySet<number>[];

function pastOf(reasons: Reasons, step: number): readonly number[] {
  const past = new Set(reasons[step - 1]);
  for (let at = step - 1; at > 0; at -= 1) {
    if (past.has(at)) for (const before of reasons[at - 1] ?? []) past.add(before);
  }
  return [...past].sort((left, right) => left - right);
}

function futureOf(reasons: Reasons, step: number): readonly number[] {
  const reached = new Set([step]);
  for (let at = step + 1; at <= reasons.length; at += 1) {
    if ([...(reasons[at - 1] ?? [])].some((before) => reached.has(before))) reached.add(at);
  }
  return [...reached].slice(1);
}

/** The direct causes of each step: the steps that happened immediately before it, by number. */
export function directCauses(trace: Trace): Reasons {
  const last = new Map(trace.start.processes.map(({ id }) => [id, 0]));
  return stepsOf(trace).map(({ depth, taken, traffic }) => {
    const { received, overtaking, lost, sent } = traffic;
    const originals = sent.map(({ copyOf }) => copyOf);
    const messages = [received, overtaking, ...lost, ...originals];
    const reasons = messages.flatMap((message) => message?.sentIn ?? []);
    for (const process of participantsOf(taken.action, last.keys())) {
      reasons.push(last.get(process) ?? 0);
      last.set(process, depth);
    }
    return new Set(reasons.filter((reason) => reason > 0 && reason < depth));
  });
}

/** The processes that take part in an action. */
function participantsOf(action: Action, all: Iterable<string>): readonly string[] {
  if (action.kind === 'tick') return [...all];
  return 'process' in action && !isMessageFault(action.kind) ? [action.process] : [];
}

/** The lifetime of one message, from sending to delivery or loss. States do not record this. */
export interface MessageLifetime {
  readonly message: Envelope;
  /** The step that sent or duplicated it, counted from 1; 0 if it was in flight initially. */
  readonly sentIn: number;
  /** For a duplicate, the index of the original message. */
  readonly copyOf: number | undefined;
  /** The steps that delivered it: several if the network keeps delivered messages. */
  readonly receivedIn: readonly number[];
  /** The step that lost it. If a partition drops it on sending, that is the step that sent it. */
  readonly lostIn: number | undefined;
  /** The steps in which it overtook earlier messages in its queue. */
  readonly overtookIn: readonly number[];
  /** Whether it is still in flight at the end of the trace. */
  readonly isInFlight: boolean;
}

/** Collects what the steps of a trace do to each message, in sending order. */
export function messageLifetimes(trace: Trace): readonly MessageLifetime[] {
  const end = endOf(trace);
  const left = new Set(end.traffic.inFlight);
  const found = new Map<TrackedMessage, ReturnType<typeof begun>>();
  const indices = new Map<TrackedMessage, number>();
  const begun = (message: TrackedMessage) => ({
    message: message.envelope,
    sentIn: message.sentIn,
    copyOf: message.copyOf && indices.get(message.copyOf),
    receivedIn: [] as number[],
    lostIn: undefined as number | undefined,
    overtookIn: [] as number[],
    isInFlight: left.has(message),
  });
  for (const { depth, traffic } of end.path) {
    for (const message of traffic.sent) {
      indices.set(message, found.size);
      found.set(message, begun(message));
    }
    if (traffic.received) found.get(traffic.received)?.receivedIn.push(depth);
    if (traffic.overtaking) found.get(traffic.overtaking)?.overtookIn.push(depth);
    for (const message of traffic.lost) Object.assign(found.get(message) ?? {}, { lostIn: depth });
  }
  return [...found.values()];
}

/** Two or more consecutive steps of one process that neither send nor receive a message. */
export interface LocalRun {
  readonly process: string;
  /** The number of the first step. */
  readonly from: number;
  /** The number of the last step. */
  readonly until: number;
}

/** The label of a run that is drawn as one event. */
export function runText({ from, until }: Pick<LocalRun, 'from' | 'until'>): string {
  return `${until - from + 1} steps`;
}

/**
 * Finds the runs of local steps in a trace. Faults and the steps of a cycle are never part of a
 * run, so that they stay visible.
 */
export function localRuns(trace: Trace): readonly LocalRun[] {
  const runs: LocalRun[] = [];
  for (const { depth: step, taken, traffic } of stepsOf(trace).slice(0, trace.cycle?.start)) {
    const { action } = taken;
    if (action.kind !== 'stimulus' && action.kind !== 'timeout') continue;
    if (traffic.sent.length > 0) continue;
    const { process } = action;
    const last = runs.at(-1);
    const goesOn = last?.until === step - 1 && last.process === process;
    const from = goesOn ? last.from : step;
    if (goesOn) runs.pop();
    runs.push({ process, from, until: step });
  }
  return runs.filter(({ from, until }) => until > from);
}
