import { lesson, violates } from '#faultline';

/** Get two leaders in one term. */
export const forgottenVote = lesson({
  id: 'lost-vote',
  title: 'Raft: the forgotten vote',
  about: 'Get two leaders in one term.',
  panes: ['network', 'actions', 'failures'],
  stages: [
    {
      kind: 'do',
      aim: 'break',
      mutate: 'vote-not-persisted',
      say: 'Here, a server forgets its vote when it restarts. Get two leaders in one term.',
      goal: violates('electionSafety'),
      hints: [
        'Two servers start an election. One server votes, crashes, restarts, and is asked again.',
      ],
      because: 'A server must write its vote to disk before it sends it.',
      solution: [
        'timeout electionTimeout at server1',
        'timeout electionTimeout at server2',
        'deliver requestVote(term=1, lastLogIndex=0, lastLogTerm=0) server1 → server3',
        'deliver vote(term=1, voteGranted=true) server3 → server1',
        'crash server1',
        'restart server1',
        'deliver requestVote(term=1, lastLogIndex=0, lastLogTerm=0) server2 → server1',
        'deliver vote(term=1, voteGranted=true) server1 → server2',
      ],
    },
  ],
});
