/** Draws a textbook run of logical clocks as a space-time diagram, for its slide. */
import type { Trace } from '../../engine/verdict/trace.ts';
import { endOf } from '../../traces/simulation/step.ts';
import { causality } from './causality.ts';
import { largest, textWidth, type Box } from './geometry.ts';
import { drawingOf } from './network/process-look.ts';
import { clockLabel, clockRun, type ClockEvent, type ClockRun } from './spacetime/clock-events.ts';
import { clockPicture } from './spacetime/clock-picture.ts';
import { element, type Picture } from './svg.ts';

/**
 * The events of a run, named a, b, c, … Beside its name, an event has the state that it leads to,
 * and its vector if the clock is a single number. The vectors come from the messages of the run,
 * so they are right even if the clocks are not.
 *
 * @returns Undefined unless each step is an event with a clock. The diagram can't show a fault.
 */
export function namedClockRun(trace: Trace): ClockRun | undefined {
  const end = endOf(trace);
  const run = clockRun(end, {}, 0);
  const { events, lanes } = run;
  const clocked = events.filter(({ clock }) => clock.length > 0);
  if (clocked.length < trace.steps.length || events.length > 26) return undefined;
  const causes = causality(trace);
  const named = events.map((event, index): ClockEvent => {
    const { step, lane, clock } = event;
    const past = [...causes[step - 1]!.past, step];
    const known = events.filter((other) => past.includes(other.step));
    const vector = lanes.map((_, at) => known.filter((other) => other.lane === at).length);
    const { id } = end.state.processes[lane]!;
    const note = [
      String.fromCodePoint(97 + index),
      drawingOf(end.path[step]!).things.find((thing) => thing.id === id)?.state,
      clock.length === 1 && lanes.length > 1 && `vector ${clockLabel(vector)}`,
    ];
    return { ...event, relation: 'concurrent', note: note.filter(Boolean).join(', ') };
  });
  const messages = run.messages.map(({ from, lane, to }) => ({
    from: named[events.indexOf(from)]!,
    lane,
    to: to && named[events.indexOf(to)],
  }));
  return { ...run, events: named, messages, picked: undefined };
}

/** How to read the diagram of a run. */
export function clockLegend({ lanes, events, messages }: ClockRun): string {
  const hasVectors = lanes.length > 1 && events.some(({ clock }) => clock.length === 1);
  return [
    'A dot is an event, with its clock.',
    messages.some(({ to }) => to !== undefined) && 'An arrow is a message.',
    messages.some(({ to }) => to === undefined) && 'A dashed arrow is a message in flight.',
    hasVectors && 'A vector counts the events that a process knows of, by process.',
  ]
    .filter(Boolean)
    .join(' ');
}

/** Enlarges the diagram, so that its smallest text has the 18 px that a slide needs. */
const scale = 1.5;

/** The least room, before scaling, between two lanes, and for an event along its lane. */
const roomMin = { across: 56, along: 70 };

/** Draws the diagram into a box of a slide. Undefined if its labels would touch. */
export function clockDiagram(run: ClockRun, box: Box): Picture | undefined {
  const { lanes, events } = run;
  const room = { width: box.width / scale, height: box.height / scale };
  const names = largest(lanes.map((name) => textWidth(name, { size: 18 })));
  const along = (room.width - names - 100) / Math.max(events.length, 4);
  const labels = events.flatMap(({ clock, note = '' }) => [
    textWidth(note, { size: 13 }),
    textWidth(clockLabel(clock), { size: 13, isMono: true }),
  ]);
  const isCrowded =
    room.height / (lanes.length + 1) < roomMin.across ||
    along < largest([roomMin.along, ...labels]);
  if (isCrowded) return undefined;
  const picture = clockPicture(run, room);
  const transform = `translate(${box.x} ${box.y}) scale(${scale})`;
  return { ...picture, content: [element('g', { transform }, picture.content)] };
}
