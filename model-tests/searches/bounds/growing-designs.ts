import type { Protocol } from '#faultline';
import { abp } from '../../designs/growing/abp.ts';
import { watchedElection } from '../../designs/growing/election.ts';
import { withoutBounds } from '../../support/without-bounds.ts';
import { recurringJob } from '../../../specs/examples/growing/jobs.ts';
import { retriedReadIndex } from '../../designs/growing/read-index.ts';
import { ricartAgrawala } from '../../../specs/examples/growing/ricart-agrawala.ts';
import { selectiveRepeat } from '../../designs/growing/selective-repeat.ts';
import { stalePromise } from '../../designs/growing/stale-promise.ts';
import { calendarSync } from '../../designs/growing/sync.ts';
import { walletTopup } from '../../../specs/examples/growing/topup.ts';
import type { VerdictOrOffer } from '../../support/established.ts';

/** A design whose ids or queues keep growing. It has a bug unless its parameter `fixed` is set. */
interface Design {
  readonly protocol: Protocol;
  /** The fewest timeouts and stimuli in a counterexample. */
  readonly bugEvents?: number;
}

/** The designs whose fixes zones prove. */
export const provedDesigns: readonly Design[] = [
  { protocol: ricartAgrawala, bugEvents: 2 },
  { protocol: calendarSync, bugEvents: 3 },
  { protocol: recurringJob },
];

/**
 * The other designs, with the verdict on the fix, and the budget or else the bound that its check
 * reaches by itself at least.
 */
export const boundedDesigns: readonly (Design & {
  verdict: VerdictOrOffer;
  budgetMin?: number;
  boundMin?: number;
})[] = [
  { protocol: abp, bugEvents: 5, verdict: 'offered', budgetMin: 10 },
  { protocol: selectiveRepeat, bugEvents: 4, verdict: 'offered', budgetMin: 2 },
  { protocol: retriedReadIndex, verdict: 'offered', boundMin: 4 },
  { protocol: walletTopup, bugEvents: 4, verdict: 'offered', budgetMin: 4 },
  { protocol: stalePromise, bugEvents: 1, verdict: 'offered', budgetMin: 2 },
  { protocol: watchedElection, bugEvents: 1, verdict: 'unknown', boundMin: 2 },
];

export const designs = [...provedDesigns, ...boundedDesigns].map((design) => ({
  ...design,
  protocol: withoutBounds(design.protocol),
}));
