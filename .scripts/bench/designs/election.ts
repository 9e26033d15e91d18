import type { Protocol } from 'faultline';
import { watchedElection } from '../../../model-tests/designs/growing/election.ts';

/** The election with four calls for each member. */
export const boundedElection = {
  ...watchedElection,
  constraint: (view) => view.all('member').every(({ context }) => Number(context.call) <= 4),
} satisfies Protocol;
