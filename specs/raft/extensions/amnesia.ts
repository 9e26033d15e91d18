import { integer } from '#faultline';
import type { Given, Sizes } from '../parameters.ts';
import { membersAtFirst } from './members.ts';
import { candidateCount } from './membership.ts';
import { hasNoop } from './noop.ts';

// Raft assumes that stable storage survives a crash. This extension shows what happens if a restart
// loses it.

/** The option. */
export const parameters = {
  amnesias: integer({ min: 0, max: 2, says: 'how many restarts lose the data on stable storage' }),
};

/** The named models. */
export const sizes = {
  amnesic: { candidates: 2, terms: 1, crashes: 1, amnesias: 1 },
} satisfies Sizes;

/** What each size is for. */
export const sizeDescriptions = {
  amnesic: 'a server restarts with an empty disk',
} satisfies Record<keyof typeof sizes, string>;

/**
 * What breaks if a server can lose its stable storage: it can vote again, and lacks entries it has
 * acknowledged.
 */
export function expectationsFor(given: Given) {
  const { servers, terms, entries, crashes, amnesias } = given;
  const candidates = candidateCount(given);
  const isAlone = candidateCount({ ...given, candidates: servers }) === 1;
  if (isAlone || !given.restarts || Math.min(crashes, amnesias) === 0) return {};
  const { areTwoElected, doLogsDiffer, leadsAlone } = electionsIn(given);
  const violated = 'violated' as const;
  return {
    votesForCandidates: violated,
    ...(areTwoElected && { electionSafety: violated }),
    ...(hasNoop(given) && { committedIsStored: violated }),
    ...(entries > 0 && {
      committedIsStored: violated,
      ...(doLogsDiffer && { logMatching: violated }),
      ...((terms > 1 || leadsAlone) && { leaderCompleteness: violated }),
      ...((areTwoElected || terms > 1) && { stateMachineSafety: violated }),
      // If only one server can lead, it always gets the same request.
      ...((areTwoElected || (terms > 1 && candidates > 1)) && {
        refinesConsensus: violated,
        linearizable: violated,
      }),
    }),
  };
}

/** What can happen in elections, depending on the members of the cluster. */
function electionsIn(given: Given) {
  const { servers, terms, entries, changes, joint, crashes, amnesias } = given;
  const forgetful = Math.min(crashes, amnesias);
  const first = membersAtFirst(given);
  // How many entries can follow a membership change. Before a leader changes a single member, it
  // has to commit another entry.
  const left = entries - (joint ? 1 : 2);
  const canChange = (changes || joint) && left >= 0;
  // Any two majorities share at least one server, or two if the number of servers is even.
  // Membership changes can make it odd, but candidates of the first term don't know about any
  // change.
  const isEnough = forgetful >= (first % 2 === 0 ? 2 : 1) || (canChange && terms > 1);
  const areTwoElected = candidateCount(given) > 1 && isEnough;
  return {
    areTwoElected,
    // If both of two members can vote again, both have lost their logs. Only a third server can
    // have a different one.
    doLogsDiffer: areTwoElected && (first !== 2 || (canChange && servers > 2)),
    // A single member becomes leader as soon as it starts an election, even in the term after the
    // last explored one.
    leadsAlone: first === 1 || (first === 2 && canChange && left + forgetful > 1),
  };
}
