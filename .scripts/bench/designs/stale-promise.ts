import type { Protocol } from 'faultline';
import { stalePromise } from '../../../model-tests/designs/growing/stale-promise.ts';

/** Paxos with three ballots. */
export const boundedStalePromise = {
  ...stalePromise,
  budgetsFor: () => undefined,
  constraint: (view) => view.all('proposer').every(({ context }) => Number(context.ballot) <= 3),
} satisfies Protocol;
