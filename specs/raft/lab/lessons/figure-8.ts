import { lesson, reaches, violates } from '#faultline';
import type { roles } from '../../spec.ts';

/** Lose a committed entry, as in figure 8 of the paper. */
export const figure8 = lesson<typeof roles>({
  id: 'figure-8',
  title: 'Raft: figure 8',
  about: 'Lose a committed entry, as in figure 8 of the paper.',
  panes: ['network', 'actions', 'failures'],
  stages: [
    {
      kind: 'do',
      aim: 'break',
      mutate: 'figure-8',
      say: 'Here, a leader commits an entry of an older term as soon as a majority stores it. Lose a committed entry, as in figure 8 of the paper.',
      goal: reaches('leaderCompleteness', (view) => {
        const servers = view.all('server').map(({ context }) => context);
        const { committed } = view.monitor('leaderCompleteness').context;
        const first: unknown = Array.isArray(committed) ? committed[0] : undefined;
        if (typeof first !== 'object' || first === null || !('term' in first)) return false;
        return servers.every(({ log }) => log[0]?.term !== first.term);
      }),
      formerGoal: violates('leaderCompleteness'),
      hints: [
        'server1 leads, is replaced by server2, leads again and commits. Then server2 returns with a newer last term, and overwrites the entry everywhere.',
      ],
      endsBadly: true,
      because:
        'An old entry is not safe just because a majority stores it. It becomes safe when the leader commits an entry of its own term after it.',
      // The run of the slide: see `textbook-runs.ts`.
      solution: [
        'timeout electionTimeout at server1',
        'deliver requestVote(term=1, lastLogIndex=0, lastLogTerm=0) server1 → server2',
        'deliver vote(term=1, voteGranted=true) server2 → server1',
        'stimulus clientRequest(command=v1) at server1',
        'timeout electionTimeout at server2',
        'deliver requestVote(term=2, lastLogIndex=0, lastLogTerm=0) server2 → server3',
        'deliver vote(term=2, voteGranted=true) server3 → server2',
        'stimulus clientRequest(command=v2) at server2',
        'deliver requestVote(term=2, lastLogIndex=0, lastLogTerm=0) server2 → server1',
        'timeout electionTimeout at server1',
        'deliver requestVote(term=3, lastLogIndex=1, lastLogTerm=1) server1 → server3',
        'deliver vote(term=3, voteGranted=true) server3 → server1',
        'deliver requestVote(term=3, lastLogIndex=1, lastLogTerm=1) server1 → server2',
        'deliver appendEntries(term=3, prevLogIndex=1, prevLogTerm=1, entries=[], leaderCommit=0) server1 → server3',
        'deliver appended(term=3, success=false, index=1) server3 → server1',
        'deliver appendEntries(term=3, prevLogIndex=0, prevLogTerm=0, entries=[{"term":1,"command":"v1"}], leaderCommit=0) server1 → server3',
        'deliver appended(term=3, success=true, index=1) server3 → server1',
        'timeout electionTimeout at server2',
        'deliver requestVote(term=4, lastLogIndex=1, lastLogTerm=2) server2 → server1',
        'deliver vote(term=4, voteGranted=true) server1 → server2',
        'deliver appendEntries(term=4, prevLogIndex=1, prevLogTerm=2, entries=[], leaderCommit=0) server2 → server1',
        'deliver appended(term=4, success=false, index=1) server1 → server2',
        'deliver appendEntries(term=4, prevLogIndex=0, prevLogTerm=0, entries=[{"term":2,"command":"v2"}], leaderCommit=0) server2 → server1',
        'deliver appendEntries(term=4, prevLogIndex=1, prevLogTerm=2, entries=[], leaderCommit=0) server2 → server3',
        'deliver appended(term=4, success=false, index=1) server3 → server2',
        'deliver appendEntries(term=4, prevLogIndex=0, prevLogTerm=0, entries=[{"term":2,"command":"v2"}], leaderCommit=0) server2 → server3',
      ],
    },
  ],
  next: { title: 'Committed or just stored?', link: '#raft?n=committed-or-not.3' },
});
