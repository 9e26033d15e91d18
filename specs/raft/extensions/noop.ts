import { alterChart, boolean, type MutationsOf } from '#faultline';
import { assign } from 'xstate';
import { insertAction } from '../../helpers/transitions.ts';
import type { Given, Sizes } from '../parameters.ts';
import type { roles } from '../spec.ts';
import type { FullChart } from './server.ts';
import { fullTypes, logWithNoop, withoutStates } from './state.ts';

/**
 * A leader that begins its term with an empty entry. Committing that entry commits all older ones,
 * without waiting for a client's command.
 *
 * Source: Ongaro & Ousterhout 2014, §8; Ongaro 2014, §6.4.
 */
function withNoop(chart: FullChart): FullChart {
  const elected = insertAction(chart.config.states?.candidate?.always, 'appendNoop', 'replicate');
  // One no-op is enough, also for a leader that was removed.
  const actions = elected.filter((action) => action !== 'appendNoopIfRemoved');
  return alterChart(chart, { states: { candidate: { always: { actions } } } });
}

/** The new action. */
export const rules = fullTypes
  .extend({
    actions: {
      appendNoop: assign({ log: ({ context }) => logWithNoop(context) }),
    },
  })
  .createMachine(withoutStates);

/** The option. */
export const parameters = {
  noop: boolean({ says: 'whether a new leader appends an empty entry', group: 'Leadership' }),
};

/**
 * Whether leaders append a no-op. Without one, a lease could seem safe only because no successor
 * has room to commit.
 */
export function hasNoop({ noop, leases }: Given): boolean {
  return noop || leases;
}

/** The changes of the chart. */
export const changesFor = (given: Given) => [hasNoop(given) && withNoop];

/** The named models. */
export const sizes = {
  restarting: { servers: 2, terms: 4, noop: true, timed: true, crashes: 1 },
} satisfies Sizes;

/** What each size is for. */
export const sizeDescriptions = {
  restarting: 'a no-op commits the command of an earlier term',
} satisfies Record<keyof typeof sizes, string>;

/** A bug that shows only with timely messages: see `timing.ts`. */
export const mutations = {
  'no-noop': {
    says: 'a new leader appends no empty entry, so older entries wait for the next command',
    group: 'Leadership',
    violates: 'recovers',
    steps: 27,
    parameters: { servers: 2, timed: true, noop: true, crashes: 1 },
    charts: { server: { actions: { appendNoop: assign({}) } } },
  },
} as const satisfies MutationsOf<typeof roles>;
