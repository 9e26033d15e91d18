import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';

/** A partition separates the leader from its majority. When it heals, the logs agree again. */
export const leaderCutOff = lesson<typeof roles>({
  id: 'a-leader-is-cut-off',
  title: 'A leader is cut off',
  about: 'The network splits, and each side has a leader. Only one of them can commit.',
  size: 'answering',
  partitions: 1,
  panes: ['network', 'scene'],
  start: [
    'timeout electionTimeout at server1',
    'deliver requestVote(term=1, lastLogIndex=0, lastLogTerm=0) server1 → server2',
    'deliver vote(term=1, voteGranted=true) server2 → server1',
  ],
  stages: [
    {
      kind: 'tell',
      say: 'server1 leads, and all is well. It commits a new command once a majority of the servers has logged it.',
      keeps: ['appendEntries*v1* server1 → *'],
      parts: [
        {
          say: 'The network splits and cuts the leader off. No message gets from server1 to the others, or back.',
          steps: ['partition server1 | server2 server3'],
        },
        {
          say: "A client sends server1 a command, entry a. The leader's messages are stuck, so it can't commit, and the client gets no reply.",
          steps: ['stimulus clientRequest* at server1'],
          request: { to: 'server1', text: 'from a client: a' },
        },
        {
          say: 'The other two elect server2. They no longer hear from the leader, and they are a majority.',
          steps: [
            'timeout electionTimeout at server2',
            'deliver requestVote* server2 → server3',
            'deliver vote* server3 → server2',
          ],
        },
        {
          say: 'server2 gets a command, entry b, and commits it. server3 stores it, too, and that makes a majority.',
          steps: [
            'stimulus clientRequest* at server2',
            'deliver appendEntries*v2* server2 → server3',
            'deliver appended* server3 → server2',
          ],
          reply: { from: 'server2', text: 'to the client: b is committed' },
        },
        { say: 'The network heals.', steps: ['heal*'] },
        {
          say: 'server1 hears of the newer term and steps down. Entry b overwrites entry a.',
          steps: ['deliver appendEntries*v2*leaderCommit=1) server2 → server1'],
        },
      ],
      goal: ({ view }) => view.all('server').every(({ context }) => context.log[0]?.term === 2),
      because:
        'All logs agree again. Entry a is lost, but its client was never told that it was safe: only the side with a majority can commit.',
    },
  ],
});
