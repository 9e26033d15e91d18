import { defineProtocol } from '#faultline';
import { isAllowed } from '../helpers/possible-faults.ts';
import { looks, printer, sentences } from './lab/looks.ts';
import { textbookRuns } from './lab/textbook-runs.ts';
import { model, parameters, roles } from './model.ts';
import { mutations } from './mutations.ts';
import { survivors } from './survivors.ts';
import { monitors, properties } from './properties.ts';

// To learn the protocol, read `model.ts` and `chart.ts`. This file adds sizes and mutations, the
// lab and the pages.

export { clockMonitors } from './monitors.ts';
export type { ProcessContext } from './chart.ts';
export { roles };

/** Lamport's logical clocks, and the mutual exclusion algorithm that he builds with them. */
export const lamportClocks = defineProtocol({
  id: 'lamport-clocks',
  title: 'Lamport clocks and mutual exclusion',
  about:
    'Lamport clocks order events in a system without a common clock. Each process counts its own events. Every message carries the count of its sender, and the receiver sets its own count past it. So an event has a greater number than every event that could have caused it. The converse is false: an event with a smaller number may be unrelated to an event with a greater one.',
  source: 'Lamport 1978',
  parameters,
  sizes: {
    tiny: { processes: 2, rounds: 2 },
    small: { processes: 3, rounds: 1 },
    medium: { processes: 3, rounds: 2, clocks: 8 },
    large: { processes: 3, rounds: 2, clocks: 9 },
    full: { processes: 3, rounds: 2, clocks: 10 },
  },
  sizeDescriptions: { full: '3 processes that may ask twice each, with clock values up to 10' },
  roles,
  network: model.networkFor,
  constraint: (view) => model.constraint?.(view) ?? true,
  properties,
  monitors,
  expectations: model.expectationsFor,
  faultNote: (_, { network, faults }) =>
    [network.loss, network.reordering, faults.crash].some(isAllowed)
      ? "Lamport's algorithm assumes that no process fails, and that all messages arrive in order."
      : undefined,
  limits: ({ processes, rounds, clocks }) => ({
    ...model.limitsFor?.({ processes, rounds, clocks }),
    brokenBy: { fault: 'reorder', property: 'mutex', options: '--size tiny --reordering 1' },
    stronger:
      rounds <= 2 && (processes < 3 || (processes === 3 && clocks > 0 && clocks < 10))
        ? 'full'
        : undefined,
  }),
  promises: [
    { asLongAs: 'channels deliver in order', properties: ['mutex', 'inOrder'] },
    { properties: ['clockCondition'] },
    {
      asLongAs: 'no process crashes and no message is lost',
      properties: ['noStarvation', 'neverStuck'],
    },
  ],
  mutations,
  survivors,
  looks,
  sentences,
  textbookRuns,
  freePlay: { bounds: ['rounds'] },
  resource: printer,
});
