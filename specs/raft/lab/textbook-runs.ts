import type { TextbookRun } from '#faultline';

const elect = (candidate: string, voter: string, term: number) => [
  `timeout electionTimeout at ${candidate}`,
  `deliver requestVote(term=${term},* ${candidate} → ${voter}`,
  `deliver vote(term=${term}, voteGranted=true) ${voter} → ${candidate}`,
];

/** The follower refuses the new leader's first message, and then gets its log from the start. */
const replicate = (leader: string, follower: string, term: number) => [
  `deliver appendEntries(term=${term}, prevLogIndex=1,* ${leader} → ${follower}`,
  `deliver appended(term=${term}, success=false,* ${follower} → ${leader}`,
  `deliver appendEntries(term=${term}, prevLogIndex=0,* ${leader} → ${follower}`,
];

/** Figure 8 of Ongaro & Ousterhout 2014, with three servers. */
export function textbookRuns({ servers }: { readonly servers: number }): readonly TextbookRun[] {
  return servers === 3 ? [figure8()] : [];
}

const figure8 = (): TextbookRun => ({
  title:
    "If a Raft leader commits an older term's entry by counting copies, the next leader can overwrite it.",
  violates: 'leaderCompleteness',
  mutation: 'figure-8',
  scenes: [
    {
      says: 'In term 1, server1 leads and stores entry a.',
      steps: [...elect('server1', 'server2', 1), 'stimulus clientRequest(command=v1) at server1'],
    },
    {
      says: 'In term 2, server2 leads and stores entry b.',
      steps: [
        ...elect('server2', 'server3', 2),
        'stimulus clientRequest(command=v2) at server2',
        'deliver requestVote(term=2,* server2 → server1',
      ],
    },
    {
      says: 'server1 leads again, copies a, and commits it too early.',
      steps: [
        ...elect('server1', 'server3', 3),
        'deliver requestVote(term=3,* server1 → server2',
        ...replicate('server1', 'server3', 3),
        'deliver appended(term=3, success=true,* server3 → server1',
      ],
    },
    {
      says: 'server2 lacks a, but wins: b has a later term.',
      steps: elect('server2', 'server1', 4),
    },
    {
      says: 'server2 overwrites the committed entry.',
      steps: [...replicate('server2', 'server1', 4), ...replicate('server2', 'server3', 4)],
    },
  ],
});
