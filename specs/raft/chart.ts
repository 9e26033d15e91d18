import { replication } from './replication.ts';
import { startOf } from './state.ts';

/**
 * A Raft server. The words in quotes are the headings of figure 2 of the paper.
 *
 * XState tries the transitions of an event from top to bottom, so they aren't in the order of the
 * paper's rules. `after` is a timer that restarts whenever its state is entered. `always` happens
 * as soon as its guard is true. `state.ts` has the box "State". The guards and actions are in
 * `election.ts` and `replication.ts`.
 *
 * Source: Ongaro & Ousterhout 2014, figures 2 and 4.
 * Differs: every newer term restarts the election timer, but granting a vote in the current term
 * doesn't.
 * Left out: the response to a client.
 */
export const server = replication.createMachine({
  id: 'server',
  meta: { faultline: { mainPath: ['candidate', 'leader'] } },
  context: ({ input }) => startOf(input),
  initial: 'follower',
  // "All Servers": any request or reply with a newer term (`isNewer`) makes the server a follower
  // in that term. `reprocess` then handles the request again. Committed entries are applied in
  // `updateCommitIndex` and `observeApplied`.
  on: {
    // "RequestVote RPC"
    requestVote: [
      {
        description: 'higher term',
        guard: 'isNewer',
        target: '.follower',
        actions: ['adoptTerm', 'reprocess'],
      },
      // Rule 2: grant the vote if it is still free, and the candidate's log is up-to-date.
      { guard: 'mayVote', actions: ['vote', { type: 'answerVote', params: true }] },
      // Rule 1: refuse an old term. This line only replies: `mayVote` requires the current term
      // itself.
      { guard: 'isStale', actions: { type: 'answerVote', params: false } },
    ],
    // "AppendEntries RPC". Entering `follower` restarts the election timer, and ends a candidacy.
    appendEntries: [
      {
        description: 'higher term',
        guard: 'isNewer',
        target: '.follower',
        actions: ['adoptTerm', 'reprocess'],
      },
      // Rule 1: refuse an old term. This line only replies: `matchesLog` requires the current term
      // itself.
      { guard: 'isStale', actions: 'refuseAppend' },
      // Rules 3 to 5, if the log matches: delete conflicting entries, append the new ones, and
      // advance commitIndex.
      {
        description: 'from the current leader',
        guard: 'matchesLog',
        target: '.follower',
        actions: ['append', 'updateCommitIndex', 'answerAppended'],
      },
      // Rule 2: the term is current, but the log didn't match. It lacks the entry before the new
      // ones.
      {
        description: 'from the current leader',
        guard: 'isCurrent',
        target: '.follower',
        actions: 'refuseAppend',
      },
    ],
    vote: { guard: 'isNewer', target: '.follower', actions: 'adoptTerm' },
    appended: { guard: 'isNewer', target: '.follower', actions: 'adoptTerm' },
  },
  states: {
    // "Followers" answer requests, and become candidates when they hear from no leader.
    follower: {
      entry: 'stepDown',
      after: {
        electionTimeout: { target: 'candidate', actions: ['startElection', 'requestVotes'] },
      },
    },
    // "Candidates" ask for votes. An `appendEntries` from a new leader makes a candidate a
    // follower.
    candidate: {
      on: { vote: { guard: 'isGranted', actions: 'recordVote' } },
      // With the votes of a majority, become the leader and send the first heartbeats.
      always: {
        description: 'majority of votes',
        guard: 'isElected',
        target: 'leader',
        actions: ['becomeLeader', 'observeElected', 'replicate'],
      },
      after: {
        // If no leader is elected in time, start a new election.
        electionTimeout: {
          target: 'candidate',
          reenter: true,
          actions: ['startElection', 'requestVotes'],
        },
        // §5.1: repeat requests that got no reply. Re-entering the state would restart the election
        // timer, too.
        retry: { actions: ['requestVotes', 'restartRetry'] },
      },
    },
    // "Leaders" append the commands of clients, replicate them, and commit them.
    leader: {
      on: {
        // Append a client's command to the log, and send each follower its next entry.
        clientRequest: { actions: ['appendCommand', 'replicate'] },
        appended: [
          // On success, update nextIndex and matchIndex. On a refusal, decrement nextIndex and
          // retry. `replicateNext` sends the entry at nextIndex, if the log is that long.
          { guard: 'hasAppended', actions: ['recordMatch', 'replicateNext'] },
          { guard: 'hasRefused', actions: ['decrementNextIndex', 'replicateNext'] },
        ],
      },
      always: [
        // Commit an entry of the current term that a majority has stored, and apply it.
        { guard: 'canCommit', actions: ['commit', 'observeApplied', 'replicate'] },
      ],
      // Repeat the heartbeats, so that no follower times out.
      after: { heartbeat: { target: 'leader', reenter: true, actions: ['replicate'] } },
    },
  },
});
