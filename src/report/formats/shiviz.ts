import type { TraceExplanation, TraceProperty } from '../../traces/simulation/explain-trace.ts';
import { readSentence } from '../text/trace-text.ts';
import { reasonsOf, type Reasons } from '../reasons.ts';
import { stateText } from '../../engine/statechart/chart.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import { stepsOf, type TakenStep } from '../../traces/simulation/step.ts';
import type { TrackedMessage } from '../../traces/simulation/traffic.ts';
import { onOneLine } from '../text-layout.ts';
import { describeStep } from '../step-description.ts';

/**
 * For each process, the number of its events that happened before or at this event. Zeros are
 * omitted.
 */
export type VectorClock = Readonly<Record<string, number>>;

/** The regular expression with which ShiViz parses events, on the first line of the log. */
const parser = String.raw`(?<host>\S*) (?<clock>{.*})\n(?<event>.*)`;

/** Writes a trace and its explanation as a ShiViz log. The public `shivizLog` calls it. */
export function wordShiviz(
  trace: Trace,
  property: TraceProperty | undefined,
  explanation: TraceExplanation,
): string {
  const reasons = reasonsOf(explanation);
  const events = causalEvents(trace);
  const clocks = vectorClocks(events);
  const steps = stepsOf(trace);
  const lines = events.flatMap((event, index) => [
    `${event.process} ${JSON.stringify(clocks[index])}`,
    eventText(event.process, steps[event.step - 1], trace.start, reasons),
  ]);
  const read = readSentence(trace, property, explanation);
  if (read !== '') lines.push(`${lines.pop()!}. ${read}`);
  // ShiViz reads the second line as the separator between executions. It is empty, because the log
  // has one execution.
  return [parser, '', ...lines, ''].join('\n');
}

/**
 * Computes the vector clock of each event. One event happened before another exactly if its clock
 * is smaller.
 *
 * Source: Fidge, "Timestamps in Message-Passing Systems That Preserve the Partial Ordering", 1988.
 */
export function vectorClocks(events: readonly CausalEvent[]): readonly VectorClock[] {
  const clocks: VectorClock[] = [];
  const last = new Map<string, VectorClock>();
  for (const { process, sentBy } of events) {
    const heard = sentBy === undefined ? {} : (clocks[sentBy] as VectorClock);
    const merged = new Map(Object.entries(last.get(process) ?? {}));
    for (const [other, count] of Object.entries(heard)) {
      merged.set(other, Math.max(merged.get(other) ?? 0, count));
    }
    merged.set(process, (merged.get(process) ?? 0) + 1);
    const clock: VectorClock = Object.fromEntries(merged);
    clocks.push(clock);
    last.set(process, clock);
  }
  return clocks;
}

function eventText(
  process: string,
  step: TakenStep | undefined,
  start: Trace['start'],
  reasons: Reasons,
): string {
  if (step === undefined) {
    const record = start.processes.find(({ id }) => id === process);
    return `start [${onOneLine(stateText(record?.state))}]`;
  }
  const { label, effects } = describeStep(step, { detail: 'log', reasons });
  return [step.depth, label, ...effects.map(({ text }) => text)].join(' ');
}

/** An event of one process: its start, or a step of the trace. */
export interface CausalEvent {
  readonly process: string;
  /** The number of the step, from 1; 0 for the start of a process. */
  readonly step: number;
  /** For a delivery, the index of the event that sent the message. */
  readonly sentBy: number | undefined;
}

/**
 * Returns the events of a trace: the start of each process, then the steps.
 *
 * Losses and duplications are events of the receiver without a sending event. Only in a `set`
 * network does a duplicate have one, because it is delivered immediately.
 */
export function causalEvents(trace: Trace): readonly CausalEvent[] {
  const { start } = trace;
  const events: CausalEvent[] = start.processes.map(({ id }) => {
    return { process: id, step: 0, sentBy: undefined };
  });
  const eventOf = new Map<number, number>();
  const sendOf = ({ copyOf, envelope, sentIn }: TrackedMessage): number | undefined => {
    if (copyOf !== undefined) return sendOf(copyOf);
    if (sentIn > 0) return eventOf.get(sentIn);
    return start.processes.findIndex(({ id }) => id === envelope.from);
  };
  for (const { depth: step, taken, traffic } of stepsOf(trace)) {
    // Ticks and partitions are not events of a single process.
    if (!('process' in taken.action)) continue;
    eventOf.set(step, events.length);
    const sentBy = traffic.received && sendOf(traffic.received);
    events.push({ process: taken.action.process, step, sentBy });
  }
  return events;
}
