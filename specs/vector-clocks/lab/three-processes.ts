import type { ViewOf } from '#faultline';
import type { roles } from '../spec.ts';

/**
 * The three processes in lessons. They have no hues, which the past and the future of an event
 * need.
 */
export const namesAbc = {
  process1: { name: 'A', color: 0 },
  process2: { name: 'B', color: 0 },
  process3: { name: 'C', color: 0 },
};

/**
 * The steps of the run that the lessons on vector clocks and Lamport clocks share. The digits count
 * a process's events.
 */
export const events = {
  a1: 'stimulus act at process1',
  b1: 'stimulus act at process2',
  a2: 'stimulus send(receiver=process2) at process1',
  b2: 'deliver message* process1 → process2',
  c1: 'stimulus act at process3',
  a3: 'stimulus act at process1',
  b3: 'stimulus send(receiver=process3) at process2',
  c2: 'stimulus act at process3',
  c3: 'deliver message* process2 → process3',
  c4: 'stimulus send(receiver=process1) at process3',
  b4: 'stimulus act at process2',
  a4: 'deliver message* process3 → process1',
};

/** The numbers of a process's clock, in the order of the processes. */
export function numbersOf(view: ViewOf<typeof roles>, id: string): readonly number[] {
  return Object.values(view.all('process').find((one) => one.id === id)?.context.clock ?? {});
}
