import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';

/** Raft at work: a client's command is stored, committed and kept, although the leader crashes. */
export const commandSurvives = lesson<typeof roles>({
  id: 'a-command-survives',
  title: 'A command survives its leader',
  about: 'A client, a leader and its followers store a command. Then the leader crashes.',
  size: 'answering',
  parameters: { crashes: 1 },
  panes: ['network', 'scene'],
  stages: [
    {
      kind: 'tell',
      say: 'Three servers keep the same list of commands, the log. If one server is lost, the others still have it.',
      parts: [
        {
          say: "First, they elect a leader. server1 asks for votes and gets server2's. With its own, that is a majority.",
          steps: [
            'timeout electionTimeout at server1',
            'deliver requestVote* server1 → server2',
            'deliver vote* server2 → server1',
          ],
        },
        {
          say: 'A client sends the leader a command. The leader adds it to its log as entry a.',
          steps: ['stimulus clientRequest* at server1'],
          request: { to: 'server1', text: 'from a client: a' },
        },
        {
          say: 'The leader sends entry a to its followers. It reaches server2, which writes it into its own log.',
          steps: ['deliver appendEntries*v1* server1 → server2'],
        },
        {
          say: 'server2 confirms, so entry a is committed. Two of three servers are a majority. The entry must never be lost, and the client gets its reply.',
          steps: ['deliver appended* server2 → server1'],
          reply: { from: 'server1', text: 'to the client: a is committed' },
        },
        {
          say: 'Then the leader crashes.',
          steps: ['crash server1'],
        },
        {
          say: "server2 hears nothing, calls an election and wins. It gets server3's vote.",
          steps: [
            'timeout electionTimeout at server2',
            'deliver requestVote* server2 → server3',
            'deliver vote* server3 → server2',
          ],
        },
        {
          say: 'The new leader has entry a, and passes it on. It has noticed that server3 lacks it.',
          steps: [
            'deliver appendEntries* server2 → server3',
            'deliver appended* server3 → server2',
            'deliver appendEntries*v1* server2 → server3',
          ],
        },
      ],
      goal: ({ view }) => view.process('server3').context.log.length === 1,
      because:
        'Each new leader has every committed command, because no server votes for a candidate whose log is behind its own.',
    },
  ],
});
