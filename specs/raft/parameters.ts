import { boolean, choice, type ValuesOf, type ViewOf } from '#faultline';
import * as amnesia from './extensions/amnesia.ts';
import * as checkQuorum from './extensions/check-quorum.ts';
import * as clients from './extensions/clients.ts';
import * as fewerReplies from './extensions/fewer-replies.ts';
import * as fsync from './extensions/fsync.ts';
import * as leases from './extensions/leases.ts';
import * as liveness from './extensions/liveness.ts';
import * as membership from './extensions/membership.ts';
import * as noop from './extensions/noop.ts';
import * as obsolete from './extensions/obsolete.ts';
import * as preVote from './extensions/pre-vote.ts';
import * as reads from './extensions/reads.ts';
import * as snapshots from './extensions/snapshots.ts';
import * as timing from './extensions/timing.ts';
import * as transfer from './extensions/transfer.ts';
import * as core from './model.ts';
import type { roles } from './spec.ts';

/** The parameters of `model.ts` and of all extensions. */
export const parameters = {
  ...core.parameters,
  // Liveness and refinement need every state, which only fits for few terms and crashes.
  terms: { ...core.parameters.terms, default: 2 },
  crashes: { ...core.parameters.crashes, default: 0 },
  restarts: boolean({ default: true, says: 'whether a crashed server can restart' }),
  ...fewerReplies.parameters,
  ...liveness.parameters,
  ...amnesia.parameters,
  ...obsolete.parameters,
  ...preVote.parameters,
  ...membership.parameters,
  ...snapshots.parameters,
  ...reads.parameters,
  ...clients.parameters,
  ...fsync.parameters,
  ...noop.parameters,
  ...checkQuorum.parameters,
  ...transfer.parameters,
  ...leases.parameters,
  ...timing.parameters,
  rules: choice(['current', 'earlier'], {
    says: 'earlier, for old traces: non-members start elections, and pre-votes are requested twice',
    legacy: 'earlier',
    onlyFor: 'old traces',
  }),
};

/** The values of the parameters. */
export type Given = ValuesOf<typeof parameters>;

/** The named models of an extension. */
export type Sizes = Record<string, Partial<Given>>;

/** What a property sees. */
export type View = ViewOf<typeof roles>;
