import { monitor, observer, type ProcessId, type Received } from '#faultline';

/** Observed: a candidate becomes leader. */
export type Elected = { readonly type: 'elected'; readonly epoch: number };

const epochs = observer<{ readonly leaders: Readonly<Record<string, ProcessId>> }>(
  { leaders: {} },
  {
    elected: ({ leaders }, { epoch, from }: Received<Elected>) =>
      leaders[epoch] === undefined && { leaders: { ...leaders, [epoch]: from } },
  },
);

/** What the epochs guarantee, even with failures. */
export const monitors = {
  epochUnique: monitor('at most one leader is elected in each epoch, and only once', epochs, {
    harm: 'an epoch is used twice',
    asked: ({ real }) => real !== true,
    source: 'Burrows 2006, §2.4, "lock generation number"',
  }),
};
