import { historyIn, propertiesFor, strong, weak, type ViewOf } from '#faultline';
import { chosenLog, consensus } from '../consensus/spec.ts';
import { hasRead } from '../multi-paxos/clients.ts';
import { isUpToDate } from './election.ts';
import { hasNoop } from './parameters.ts';
import type { roles } from './spec.ts';
import { startsWith } from './state.ts';
import { isOutside, isQuorum, membersAtFirst, membershipsOf } from './extensions/members.ts';
import { dropsObsolete } from './extensions/obsolete.ts';
import { recovery } from './extensions/recovery.ts';
import { isLog, noop, type FullLog } from './extensions/state.ts';

type View = ViewOf<typeof roles>;
type Given = View['parameters'];

const { invariant, stepInvariant, reachable, refines, leadsTo } = propertiesFor<typeof roles>();

const logsIn = (view: View) => view.all('server').map(({ context }) => context.log);

const leadersIn = (view: View) => view.all('server').filter((server) => server.matches('leader'));

const haveAllApplied = (view: View) =>
  view.all('server').every(({ context }) => context.commitIndex > 0);

/** Whether a leader has an uncommitted entry of its own term. */
const isAtWork = (view: View) =>
  leadersIn(view).some(
    ({ context: { log, commitIndex, currentTerm } }) =>
      log.length > commitIndex && log.at(-1)?.term === currentTerm,
  );

/** The maximum length of the log. Entries that end a joint membership are not requested by clients. */
const slotsFor = ({ entries, joint }: Given) => Math.max(joint ? 2 * entries : entries, 1);

/** The commands that any server has applied at this index, including before a crash. No-ops don't count. */
function chosenFor(index: number, view: View): readonly string[] {
  const { applied } = view.monitor('stateMachineSafety').context;
  const logs = view
    .all('server')
    .flatMap(({ context }) =>
      context.commitIndex < index ? [] : [context.log.slice(0, context.commitIndex)],
    );
  return [...(isLog(applied) ? [applied] : []), ...logs].flatMap(
    (log) => log.filter(({ command }) => command !== noop)[index - 1]?.command ?? [],
  );
}

const doMembersChange = ({ changes, joint, entries }: Given) => (changes || joint) && entries > 0;

/** Before a leader changes a single member, it has to commit another entry. */
const canMembersChange = (given: Given) =>
  doMembersChange(given) && (given.joint || hasNoop(given) || given.entries > 1);

/** How many servers can start an election. One that isn't a member at first has to be added before. */
export function candidateCount(given: Given): number {
  const mayAll = canMembersChange(given) || given.rules === 'earlier';
  return Math.min(given.candidates, mayAll ? given.servers : membersAtFirst(given));
}

/** Whether a server can start an election against a working leader. */
const hasRivals = (given: Given) => candidateCount(given) > 1 && given.terms > 1 && !given.timed;

/** Whether elections and commits need other servers, so that lost messages matter. For lasting faults and real time, see `recovers`. */
const dependsOnOthers = (given: Given) =>
  given.once &&
  membersAtFirst(given) > 1 &&
  !given.timed &&
  !given.checkQuorum &&
  !given.leases &&
  given.restarts &&
  given.isolations === 0;

/**
 * Messages that are sent repeatedly arrive, candidates and leaders keep sending, paused servers resume, and writes reach
 * the disk. Servers don't have to start elections.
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

/**
 * Properties beyond figure 3, and situations that can occur. Each has to know the options, at least to say in which
 * models it is asked.
 *
 * OO is Ongaro & Ousterhout 2014.
 */
export const furtherProperties = {
  committedIsStored: invariant(
    'entries that a server has applied are in the logs of a majority, according to the membership at that index or a later one',
    (view) =>
      view.all('server').every(({ context }) => {
        if (context.commitIndex === 0) return true;
        const applied = context.log.slice(0, context.commitIndex);
        const having = view.all('server').filter((other) => startsWith(other.context.log, applied));
        const ids = having.map(({ id }) => id);
        // A leader counts by its latest membership, which may be uncommitted and unknown to others.
        return having.some(({ context: { log, members } }) =>
          log
            .slice(applied.length - 1)
            .some((_, more) =>
              isQuorum({ log: log.slice(0, applied.length + more), members }, ids),
            ),
        );
      }),
    { harm: 'an applied entry lacks a majority', source: 'OO §5.3' },
  ),

  // Without it, a leader that counts refusals and replies of old terms is correct in all small sizes. Five servers drop
  // old replies as obsolete, so a property can't read them.
  matchesAcknowledged: stepInvariant(
    'a leader raises the matchIndex of a server only to an index that this server has acknowledged in its term',
    (before, after) =>
      leadersIn(after).every(({ id, context: { matchIndex, currentTerm } }) =>
        Object.entries(matchIndex).every(([server, match]) => {
          if (match === 0) return true;
          const known = before.all('server').find((one) => one.id === id)?.context.matchIndex;
          if (match <= (known?.[server] ?? 0)) return true;
          return before
            .inFlight('appended')
            .filter(({ from, to, term }) => from === server && to === id && term === currentTerm)
            .some(({ success, index }) => success && index === match);
        }),
      ),
    {
      source: 'OO fig. 2',
      asked: (given) => given.servers < 5 && !dropsObsolete(given) && given.entries > 0,
    },
  ),

  votesForCandidates: invariant(
    'servers vote only for servers that have started an election in that term',
    (view) =>
      view.all('server').every(({ context: { currentTerm, votedFor } }) =>
        view.all('server').every(({ id, context }) => {
          const isLater = context.currentTerm > currentTerm;
          const hasStood = context.currentTerm === currentTerm && context.votedFor === id;
          return votedFor !== id || isLater || hasStood;
        }),
      ),
    {
      harm: 'a non-candidate gets a vote',
      source: 'Ongaro 2014, §9.6',
      asked: ({ prevote }) => prevote,
    },
  ),

  preVotesForElectable: stepInvariant(
    'a server grants a pre-vote only if the log in the request is at least as up-to-date as its own',
    (before, after) => {
      const known = before.inFlight('preVoted');
      const isNew = (one: (typeof known)[number]) =>
        !known.some(
          ({ from, to, term }) => from === one.from && to === one.to && term === one.term,
        );
      return after
        .inFlight('preVoted')
        .filter(isNew)
        .every(({ from, to, term }) => {
          const { log = [] } = before.all('server').find(({ id }) => id === from)?.context ?? {};
          const asked = before
            .inFlight('preVote')
            .filter((one) => one.from === to && one.to === from);
          return asked.some((one) => one.term === term && isUpToDate(one, log));
        });
    },
    {
      harm: 'a stale log wins a pre-vote',
      source: 'Ongaro 2014, §9.6',
      asked: ({ prevote }) => prevote,
    },
  ),

  refinesConsensus: refines(
    'the chosen values change only as consensus allows',
    consensus,
    (view) => chosenLog(slotsFor(view.parameters), (slot) => chosenFor(slot, view)),
    {
      harm: 'a chosen value changes',
      parameters: (given) => ({ slots: slotsFor(given), values: given.servers }),
      source: 'Lamport, Consensus.tla',
    },
  ),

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

  canCommit: reachable('every server has applied an entry', haveAllApplied, {
    asked: ({ entries }) => entries > 0,
  }),

  canRecover: reachable(
    'every server is up again after a crash, and a leader has committed an entry',
    (view) =>
      view.faults.crashes > 0 &&
      view.all('server').every(({ alive }) => alive) &&
      leadersIn(view).some(({ context }) => context.commitIndex > 0),
    {
      source: 'OO §5.5',
      needs: ['restart'],
      asked: ({ crashes, restarts, entries }, counted) =>
        crashes > 0 && restarts && entries > 0 && counted.crashes,
    },
  ),

  leadersBelong: invariant(
    "no server leads while it knows that the committed membership doesn't include it",
    (view) => leadersIn(view).every(({ context }) => !isOutside(context)),
    {
      harm: 'a removed server still leads',
      source: 'OO §6; Ongaro 2014, §4.2.2',
      asked: doMembersChange,
    },
  ),

  membersAgree: invariant(
    'the membership in a snapshot is the one that every log with these entries has at that index',
    (view) =>
      view.all('server').every(({ context: { log, members, snapshotIndex } }) => {
        const snapshot = log.slice(0, snapshotIndex);
        const membersIn = (entries: FullLog) =>
          membershipsOf({ log: entries.slice(0, snapshotIndex), members }).join(' and ');
        return logsIn(view).every(
          (other) => !startsWith(other, snapshot) || membersIn(other) === membersIn(snapshot),
        );
      }),
    {
      harm: 'a snapshot has the wrong members',
      source: 'OO §7',
      asked: (given) => doMembersChange(given) && given.compacts && given.amnesias === 0,
    },
  ),

  canChange: reachable(
    'every member has applied a membership change, and the new membership is not joint',
    (view) =>
      view.all('server').some(({ context: { log, commitIndex } }) => {
        const { members = [], former } =
          log.slice(0, commitIndex).findLast((entry) => entry.members) ?? {};
        const applied = view
          .all('server')
          .filter(({ context }) => startsWith(context.log.slice(0, context.commitIndex), log));
        return (
          former === undefined &&
          members.length > 0 &&
          members.every((member) => applied.some(({ id }) => id === member))
        );
      }),
    { source: 'Ongaro 2014, §4.1 and §4.3', asked: canMembersChange },
  ),

  canOverlap: reachable(
    'a server has applied a joint membership',
    (view) =>
      view.all('server').some(({ context: { log, members, commitIndex } }) => {
        return membershipsOf({ log: log.slice(0, commitIndex), members }).length > 1;
      }),
    { source: 'OO §6', asked: ({ joint, entries }) => joint && entries > 0 },
  ),

  canElectJointly: reachable(
    'a leader is elected by majorities of both memberships',
    (view) =>
      leadersIn(view).some(({ context: { log, currentTerm } }) => {
        const latest = log.findLast((entry) => entry.members !== undefined);
        return latest?.former !== undefined && latest.term < currentTerm;
      }),
    { source: 'OO §6', asked: ({ joint, entries, timed }) => joint && entries > 0 && !timed },
  ),

  canInstall: reachable(
    'a server has installed a snapshot that its leader sent',
    (view) =>
      view
        .inFlight('installSnapshot')
        .some(({ to, lastIncludedIndex }) =>
          view
            .all('server')
            .some(({ id, context }) => id === to && context.snapshotIndex === lastIncludedIndex),
        ),
    {
      source: 'OO §7',
      asked: ({ compacts, entries, servers }) => compacts && entries > 0 && servers > 2,
    },
  ),

  canRead: reachable(
    'a leader has answered a read, and all servers have applied the entries that it saw',
    (view) =>
      haveAllApplied(view) &&
      view.all('server').some(({ context }) => context.round > 0 && context.confirmedBy === null),
    { source: 'Ongaro 2014, §6.4', asked: ({ reads, entries }) => reads > 0 && entries > 0 },
  ),

  canTell: reachable(
    'a client reads what another one has written',
    (view) => hasRead(historyIn(view.monitor('linearizable'))),
    {
      source: 'Herlihy & Wing 1990, §2',
      asked: ({ clients, entries, timed }) => clients && entries > 1 && !timed,
    },
  ),

  canDepose: reachable(
    "there are two leaders, and the older one doesn't know that it was deposed",
    (view) => leadersIn(view).length === 2,
    {
      source: 'OO §8',
      // A leader of two members takes part in every election, unless it has added a third.
      asked: (given) =>
        hasRivals(given) &&
        (membersAtFirst(given) > 2 || (canMembersChange(given) && !given.prevote)),
    },
  ),

  canConflict: reachable(
    'two leaders of different terms have different entries at the same index',
    (view) => new Set(logsIn(view).flatMap(([entry]) => entry?.term ?? [])).size > 1,
    {
      source: 'OO §5.3, figure 7',
      asked: (given) => hasRivals(given) && membersAtFirst(given) > 2 && given.entries > 0,
    },
  ),

  ...recovery,
};

/** What breaks if a server can lose its stable storage: it can vote again, and lacks entries it has acknowledged. */
export function brokenByAmnesia(given: Given) {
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
  // How many entries can follow a membership change. Before a leader changes a single member, it has to commit another
  // entry.
  const left = entries - (joint ? 1 : 2);
  const canChange = (changes || joint) && left >= 0;
  // Any two majorities share at least one server, or two if the number of servers is even. Membership changes can make
  // it odd, but candidates of the first term don't know about any change.
  const isEnough = forgetful >= (first % 2 === 0 ? 2 : 1) || (canChange && terms > 1);
  const areTwoElected = candidateCount(given) > 1 && isEnough;
  return {
    areTwoElected,
    // If both of two members can vote again, both have lost their logs. Only a third server can have a different one.
    doLogsDiffer: areTwoElected && (first !== 2 || (canChange && servers > 2)),
    // A single member becomes leader as soon as it starts an election, even in the term after the last explored one.
    leadsAlone: first === 1 || (first === 2 && canChange && left + forgetful > 1),
  };
}
