import { boolean, type Received } from '#faultline';
import type { Given, Sizes } from '../parameters.ts';
import type { FullMessage, FullServer } from './state.ts';

/** The option. */
export const parameters = {
  prunes: boolean({
    says: 'whether the search drops obsolete messages, as it does with five servers',
  }),
};

/** The named models that are too large without this option. */
export const sizes = {
  'figure-8': { candidates: 2, terms: 4, prunes: true },
} satisfies Sizes;

/** What each size is for. */
export const sizeDescriptions = {
  'figure-8': 'four elections, as figure 8 of the paper needs',
} satisfies Record<keyof typeof sizes, string>;

/**
 * Whether a search drops obsolete messages. Smaller models keep every message, as the TLA+
 * specification does.
 */
export function dropsObsolete(given: Given): boolean {
  const { servers, stale, prevote, checkQuorum, amnesias } = given;
  const doOldOnesMatter =
    given.paper || stale || prevote || checkQuorum || given.timed || amnesias > 0;
  return (servers >= 5 || given.leases || given.prunes) && !doOldOnesMatter;
}

/**
 * Whether a message no longer matters to a server. Its term only grows, and within a term it votes
 * once, and is a candidate and a leader at most once. This is false with replies to old terms, with
 * pre-votes, and after amnesia.
 */
export function isObsolete(server: FullServer, message: Received<FullMessage>): boolean {
  const { currentTerm, votedFor, votesGranted, matchIndex } = server;
  if (message.term > currentTerm) return false;
  const isStale = message.term < currentTerm;
  switch (message.type) {
    case 'requestVote':
      return isStale || (votedFor !== null && votedFor !== message.from);
    case 'appendEntries':
    case 'timeoutNow':
      return isStale;
    // Only a candidate has votes.
    case 'vote':
      return isStale || votesGranted.length === 0 || votesGranted.includes(message.from);
    // Only a leader knows indices.
    case 'appended':
      return isStale || matchIndex[message.from] === undefined;
    case 'confirm':
    case 'confirmed':
      return isStale;
    default:
      return false;
  }
}
