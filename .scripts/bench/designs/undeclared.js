// The examples without the bounds that their fixes declare.
import { withoutBounds } from '../../../model-tests/support/without-bounds.ts';
import * as abpDesign from '../../../model-tests/designs/growing/abp.ts';
import { retriedReadIndex } from '../../../model-tests/designs/growing/read-index.ts';
import * as repeatDesign from '../../../model-tests/designs/growing/selective-repeat.ts';
import * as promiseDesign from '../../../model-tests/designs/growing/stale-promise.ts';
import { walletTopup } from '../../../specs/examples/growing/topup.ts';
import * as counts from '../../../model-tests/designs/thresholds/counts.js';
import * as elections from '../../../model-tests/designs/thresholds/elections.js';

export const abp = withoutBounds(abpDesign.abp);
export const readIndex = withoutBounds(retriedReadIndex);
export const selectiveRepeat = withoutBounds(repeatDesign.selectiveRepeat);
export const stalePromise = withoutBounds(promiseDesign.stalePromise);
export const topup = withoutBounds(walletTopup);
export const outbox = withoutBounds(counts.outbox);
export const snapshot = withoutBounds(counts.snapshot);
export const oldTerm = withoutBounds(elections.oldTerm);
