import { lesson, type ViewOf } from '#faultline';
import type { roles } from '../../spec.ts';

/** The story of an election, and of a leader that doesn't know that it has been replaced. */
export const twoLeaders = lesson<typeof roles>({
  id: 'two-leaders',
  title: 'Two leaders in twenty seconds',
  about: "A leader is replaced and doesn't notice. See why this does no harm.",
  size: 'deposing',
  panes: ['network'],
  stages: [
    {
      kind: 'tell',
      say: 'Three servers store the same data. One of them, the leader, decides what is stored next.',
      // The leader's messages are too slow to arrive.
      keeps: ['appendEntries* server1 → *'],
      parts: [
        {
          say: 'server1 starts an election and asks for votes. Elections are numbered, and each number is a term.',
          steps: ['timeout electionTimeout at server1'],
        },
        {
          say: 'server2 votes for server1, which now leads. Two of three votes are enough.',
          steps: [
            'deliver requestVote(term=1, lastLogIndex=0, lastLogTerm=0) server1 → server2',
            'deliver vote(term=1, voteGranted=true) server2 → server1',
          ],
        },
        {
          say: "But the leader's messages are slow. server2 tires of waiting and starts an election in term 2.",
          steps: ['timeout electionTimeout at server2'],
        },
        {
          say: 'server3 votes for server2. Now there are two leaders!',
          steps: [
            'deliver requestVote(term=2, lastLogIndex=0, lastLogTerm=0) server2 → server3',
            'deliver vote(term=2, voteGranted=true) server3 → server2',
          ],
        },
        {
          say: 'A message of term 2 reaches server1. It steps down.',
          steps: ['deliver requestVote(term=2, lastLogIndex=0, lastLogTerm=0) server2 → server1'],
        },
      ],
      goal: ({ view }) => leadersIn(view).join() === 'server2',
      because:
        'The old leader could do no harm: it needs a majority for every decision, and a majority had already moved on to term 2.',
      claims: [{ property: 'electionSafety', verdict: 'holds in bounds' }],
    },
  ],
});

function leadersIn(view: ViewOf<typeof roles>): readonly string[] {
  return view
    .all('server')
    .filter((server) => server.matches('leader'))
    .map(({ id }) => id);
}
