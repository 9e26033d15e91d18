import { boolean, choice, defineProtocol, type ValuesOf } from '#faultline';
import { extendRole } from '../helpers/extend-role.ts';
import { looks, sentences } from './lab/looks.ts';
import { textbookRuns } from './lab/textbook-runs.ts';
import * as core from './model.ts';
import { mutations } from './mutations.ts';
import { survivors } from './survivors.ts';
import { properties } from './properties.ts';

// To learn the protocol, read `model.ts` and `chart.ts`. This file adds sizes and mutations, the
// lab and the pages.

export { vectorClockMonitors } from './monitors.ts';
export type { Durable, EventName, VectorClock } from './chart.ts';

const parameters = {
  ...core.parameters,
  addressed: boolean({
    says: 'whether the label of a send names its receiver, as lessons need',
    group: 'For lessons',
  }),
  smaller: choice(['strictly', 'or-equal'], {
    says: 'whether the strong clock condition takes an equal clock for a smaller one',
    legacy: 'or-equal',
    onlyFor: 'old traces',
  }),
};

/** The processes, which are all alike. */
export const roles = (given: Omit<ValuesOf<typeof parameters>, 'unreliable'>) => {
  const { process } = core.roles(given);
  const withReceiver = (stimulus: { readonly type: string }) =>
    given.addressed && 'to' in stimulus ? { ...stimulus, receiver: stimulus.to } : stimulus;
  return {
    process: extendRole(process, process.chart, {
      stimuli: (one) => process.stimuliOf(one).map(withReceiver),
    }),
  };
};

/**
 * With `smaller: 'or-equal'`, two equal clocks also violate the strong clock condition. Older
 * traces need that rule.
 */
const strongClockCondition: typeof properties.strongClockCondition = {
  ...properties.strongClockCondition,
  holds: (view) =>
    properties.strongClockCondition.holds(view) &&
    (view.parameters.smaller === 'strictly' || properties.distinctClocks.holds(view)),
};

/** Vector clocks: timestamps that show exactly which events happened before which. */
export const vectorClocks = defineProtocol({
  id: 'vector-clocks',
  title: 'Vector clocks',
  about:
    'Vector clocks tell whether one event could have caused another. A clock has one number per process. Each process counts its own events, and remembers the highest count that it has seen from every other process. Every message carries these numbers, and the receiver takes the maximum of each. One event happened before another if and only if its clock is smaller. If neither clock is smaller, the events are concurrent. A Lamport clock has a single number, so it cannot tell whether two events are concurrent.',
  source: 'Mattern 1989; Fidge 1988',
  parameters,
  sizes: {
    tiny: { processes: 2, rounds: 2, crashes: 1 },
    small: { processes: 3, rounds: 1, crashes: 1 },
    medium: { processes: 2, rounds: 3, crashes: 1 },
    large: { processes: 2, rounds: 3, crashes: 2 },
    full: { processes: 3, rounds: 1, crashes: 2, unreliable: true },
  },
  sizeDescriptions: {
    full: '3 processes that each act or send once, 2 crashes, a lost and a duplicated message, and a partition',
  },
  roles,
  network: core.model.networkFor,
  faults: core.model.faultsFor,
  properties: { ...properties, strongClockCondition },
  expectations: core.model.expectationsFor,
  faultNote: (_, { faults }) =>
    (faults.crash?.amnesia ?? 0) !== 0
      ? 'A lost disk also erases the events that the properties compare, so they miss violations. The mutation restart-reuses-id erases only the clock.'
      : undefined,
  limits: ({ processes, rounds }) => ({
    stronger: (processes < 3 ? rounds <= 2 : processes === 3 && rounds === 1) ? 'full' : undefined,
  }),
  promises: [
    {
      asLongAs: 'processes keep their clocks through a crash',
      properties: ['clockCondition', 'strongClockCondition', 'distinctClocks', 'neverBack'],
    },
  ],
  mutations,
  survivors,
  looks,
  sentences,
  textbookRuns,
  freePlay: { bounds: ['rounds'] },
});
