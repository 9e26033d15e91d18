import { pairwise } from '#faultline';

/** Observed: a candidate becomes leader. */
export type Elected = { readonly type: 'elected'; readonly epoch: number };

/** What the epochs guarantee, even with failures. */
export const monitors = {
  epochUnique: pairwise(
    'at most one leader is elected in each epoch, and only once',
    'elected',
    (one: Elected, other) => one.epoch !== other.epoch,
    {
      harm: 'an epoch is used twice',
      asked: ({ real }) => real !== true,
      source: 'Burrows 2006, §2.4, "lock generation number"',
    },
  ),
};
