import type { Protocol, Verdict } from '#faultline';
import { abp } from './designs/abp.ts';
import { watchedElection } from './designs/election.ts';
import { recurringJob } from './designs/jobs.ts';
import { retriedReadIndex } from './designs/read-index.ts';
import { ricartAgrawala } from './designs/ricart-agrawala.ts';
import { selectiveRepeat } from './designs/selective-repeat.ts';
import { stalePromise } from './designs/stale-promise.ts';
import { calendarSync } from './designs/sync.ts';
import { walletTopup } from './designs/topup.ts';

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

/** The other designs, with the verdict on the fix, and the bound that its check reaches by itself at least. */
export const boundedDesigns: readonly (Design & { verdict: Verdict; boundMin: number })[] = [
  { protocol: abp, bugEvents: 5, verdict: 'holds in bounds', boundMin: 10 },
  { protocol: selectiveRepeat, bugEvents: 4, verdict: 'holds in bounds', boundMin: 7 },
  { protocol: retriedReadIndex, verdict: 'holds in bounds', boundMin: 4 },
  { protocol: walletTopup, bugEvents: 4, verdict: 'holds in bounds', boundMin: 10 },
  { protocol: stalePromise, bugEvents: 1, verdict: 'unknown', boundMin: 3 },
  { protocol: watchedElection, bugEvents: 1, verdict: 'unknown', boundMin: 2 },
];

export const designs = [...provedDesigns, ...boundedDesigns];
