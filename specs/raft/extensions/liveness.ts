import { boolean, propertiesFor, strong, weak } from '#faultline';
import type { Given, Sizes, View } from '../parameters.ts';
import type { roles } from '../spec.ts';
import { membersAtFirst } from './members.ts';
import { candidateCount } from './membership.ts';
import { leadersIn } from './timing.ts';

// In the network of `model.ts`, a message never has to arrive. To ask whether Raft makes progress,
// this extension delivers each message at most once, and assumes that a message which is sent again
// and again arrives in the end.

/** The option. */
export const parameters = {
  once: boolean({ says: 'whether each message is received at most once and may be lost' }),
};

/** The network with this option. */
export const network = { order: 'set', loss: { max: 'unbounded' } } as const;

/** The named models. */
export const sizes = {
  live: { candidates: 1, terms: 1, once: true },
} satisfies Sizes;

/** What each size is for. */
export const sizeDescriptions = {
  live: 'one candidate, and each message arrives at most once',
} satisfies Record<keyof typeof sizes, string>;

/** Whether a leader has an uncommitted entry of its own term. */
const isAtWork = (view: View) =>
  leadersIn(view).some(
    ({ log, commitIndex, currentTerm }) =>
      log.length > commitIndex && log.at(-1)?.term === currentTerm,
  );

/**
 * Whether elections and commits need other servers, so that lost messages matter. For lasting
 * faults and real time, see `recovers`.
 */
const dependsOnOthers = (given: Given) =>
  given.once &&
  membersAtFirst(given) > 1 &&
  !given.timed &&
  !given.checkQuorum &&
  !given.leases &&
  given.restarts &&
  given.isolations === 0;

/**
 * Messages that are sent repeatedly arrive, candidates and leaders keep sending, paused servers
 * resume, and writes reach the disk. Servers don't have to start elections.
 */
const fair = [
  ...(['requestVote', 'vote', 'appendEntries', 'installSnapshot', 'appended'] as const).map(
    (message) => strong({ kind: 'deliver', message }),
  ),
  weak({ kind: 'timeout', timer: 'heartbeat' }),
  weak({ kind: 'timeout', timer: 'retry' }),
  weak('restart'),
  weak('resume'),
  weak({ kind: 'stimulus', event: 'fsync' }),
];

const { leadsTo } = propertiesFor<typeof roles>();

/**
 * The progress of a cluster whose timers can fire at any moment. OO is Ongaro & Ousterhout 2014.
 */
export const properties = {
  elects: leadsTo(
    'after a server starts an election, a leader is elected in the newest term, unless a candidate of that term crashes',
    {
      whenever: (view) => view.all('server').some((server) => server.matches('candidate')),
      eventually: (view) => {
        const newest = Math.max(...view.all('server').map(({ context }) => context.currentTerm));
        return view.all('server').some((server) => {
          const { id, alive, context } = server;
          // After a restart, a candidate may never start another election.
          const hasCrashedStanding = !alive && context.votedFor === id;
          return context.currentTerm === newest && (server.matches('leader') || hasCrashedStanding);
        });
      },
    },
    {
      harm: 'no leader is ever elected',
      source: 'OO §5.2',
      fairness: fair,
      asked: dependsOnOthers,
    },
  ),

  commits: leadsTo(
    'an entry that a leader appends is eventually committed, or the leader is deposed',
    { whenever: isAtWork, eventually: (view) => !isAtWork(view) },
    {
      harm: 'an entry is never committed',
      source: 'OO §5.3',
      fairness: fair,
      asked: (given) => dependsOnOthers(given) && given.entries > 0,
    },
  ),
};

/** The models in which Raft makes no progress. */
export function expectationsFor(given: Given) {
  const { once, stale, prevote, terms, crashes } = given;
  const candidates = candidateCount(given);
  const areSeveral = candidates > 1;
  // With two candidates and an odd number of servers, one of them always gets a majority.
  const canSplit = areSeveral && !(candidates === 2 && membersAtFirst(given) % 2 === 1);
  return {
    // Candidates can split the vote again and again, and a pre-vote may get no reply.
    ...(once && ((prevote && terms > 1) || canSplit) && { elects: 'violated' as const }),
    // A restarted candidate has a newer term. But it doesn't tell an older leader about it, unless
    // `stale` is set.
    ...(once &&
      !stale &&
      areSeveral &&
      terms > 1 &&
      crashes > 0 && { commits: 'violated' as const }),
  };
}
