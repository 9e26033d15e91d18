import { looksInLesson } from '../../../traces/lessons/lesson-looks.ts';
import type { EventLook, Lesson, Stage } from '../../../traces/lessons/lesson.ts';
import type { Step } from '../../../traces/simulation/step.ts';
import { causality } from '../causality.ts';

/**
 * A run as events on one lane for each process, with the logical clock of each event as a lesson or
 * the protocol declares it.
 */
export interface ClockRun {
  /** The names of the processes. */
  readonly lanes: readonly string[];
  readonly events: readonly ClockEvent[];
  readonly messages: readonly ClockMessage[];
  /** The event that the others are compared with. Undefined if there is no event yet. */
  readonly picked: ClockEvent | undefined;
  /** Whether the picture shades the causal past and future of the picked event. */
  readonly isShaded: boolean;
  /** A second event that the reader has chosen. */
  readonly compared?: ClockEvent | undefined;
}

/** How an event relates to the picked one. */
export type CausalRelation = 'past' | 'concurrent' | 'future' | 'picked';

/** A step of one process. */
export interface ClockEvent extends EventLook {
  /** The number of its step, from 1. */
  readonly step: number;
  /** The index of its lane. */
  readonly lane: number;
  readonly relation: CausalRelation;
}

/** A message that has arrived or is in flight. */
export interface ClockMessage {
  readonly from: ClockEvent;
  /** The index of the receiver's lane. */
  readonly lane: number;
  /** Undefined while it is in flight. */
  readonly to: ClockEvent | undefined;
}

/**
 * Lists the events up to a step. Their relations come from the messages of the run, never from the
 * clocks, so they are right even if the clocks are not.
 *
 * @param picked - The number of a step. Unless it is one of the events, the latest event is picked.
 *   With 0, nothing is shaded.
 * @param stage - The stage of the lesson, which may have a diagram of its own.
 */
export function clockRun(
  end: Step,
  lesson: Pick<Lesson, 'looks' | 'diagram'>,
  picked: number | undefined,
  stage?: Stage,
): ClockRun {
  const diagram = (stage?.kind === 'do' ? stage.diagram : undefined) ?? lesson.diagram;
  const ids = end.state.processes.map(({ id }) => id);
  const steps = end.path.flatMap((step) => {
    const action = step.taken?.action;
    const isEvent =
      action?.kind === 'stimulus' || action?.kind === 'deliver' || action?.kind === 'timeout';
    return isEvent ? [{ step, process: action.process }] : [];
  });
  const chosen = steps.find(({ step }) => step.depth === picked) ?? steps.at(-1);
  const relationOf = relationsTo(end, chosen?.step.depth ?? 0);
  const events = steps.map(({ step, process }) => ({
    ...(diagram?.(step.view, process) ?? { clock: step.looks.processes[process]?.clock ?? [] }),
    step: step.depth,
    lane: ids.indexOf(process),
    relation: relationOf(step.depth),
  }));
  const messages = [
    ...steps.map(({ step }, index) => ({ message: step.traffic.received, to: events[index] })),
    ...end.traffic.inFlight.map((message) => ({ message, to: undefined })),
  ].flatMap(({ message, to }) => {
    const from = events.find(({ step }) => step === message?.sentIn);
    return from && message ? [{ from, lane: ids.indexOf(message.envelope.to), to }] : [];
  });
  const { processes } = looksInLesson(lesson, end);
  return {
    lanes: ids.map((id) => processes[id]?.name ?? id),
    events,
    messages,
    picked: events.find(({ relation }) => relation === 'picked'),
    isShaded: picked !== 0,
  };
}

function relationsTo(end: Step, picked: number): (step: number) => CausalRelation {
  const { past = [], future = [] } = causality(end.traceWith(undefined))[picked - 1] ?? {};
  return (step) => {
    if (step === picked) return 'picked';
    if (past.includes(step)) return 'past';
    return future.includes(step) ? 'future' : 'concurrent';
  };
}

/** A clock as the diagram writes it: `[2,2,0]`, or `3` for a Lamport clock. */
export function clockLabel(clock: readonly number[]): string {
  return clock.length > 1 ? `[${clock.join()}]` : clock.join();
}

/**
 * The best example of a relation: the event nearest to the picked one, on another lane if there is
 * one.
 */
export function exampleOf(
  { events, picked }: ClockRun,
  wanted: CausalRelation,
): ClockEvent | undefined {
  const distance = ({ lane, step }: ClockEvent) =>
    Math.abs(step - (picked?.step ?? 0)) +
    (lane === picked?.lane ? Number.MAX_SAFE_INTEGER / 2 : 0);
  return events
    .filter(({ relation }) => relation === wanted)
    .sort((one, other) => distance(one) - distance(other))[0];
}

/** Compares an event's clock with that of the picked event, in words. */
export function comparisonText(clock: readonly number[], picked: readonly number[]): string {
  const isSmaller = clock.some((number, index) => number < (picked[index] ?? 0));
  const isGreater = clock.some((number, index) => number > (picked[index] ?? 0));
  if (isSmaller && isGreater) return 'One is greater, one is smaller.';
  if (!isSmaller && !isGreater) return 'The clocks are equal.';
  if (clock.length === 1) return `Its number is ${isSmaller ? 'smaller' : 'greater'}.`;
  return `No number is ${isSmaller ? 'greater' : 'smaller'}.`;
}

/**
 * Says whether two chosen events are concurrent, or which happened before the other. Undefined
 * without two events.
 */
export function pairText({ lanes, picked, compared }: ClockRun): string | undefined {
  if (picked === undefined || compared === undefined || compared === picked) return undefined;
  const [first, second] = compared.step < picked.step ? [compared, picked] : [picked, compared];
  const [one, other] = [first, second].map(
    ({ clock, lane }) => `${clockLabel(clock)} at ${lanes[lane]}`,
  );
  return compared.relation === 'concurrent'
    ? `${one} and ${other} are concurrent: neither knows of the other.`
    : `${one} happened before ${other}.`;
}
