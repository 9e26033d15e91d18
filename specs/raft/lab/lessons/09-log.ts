import { lesson, reaches, violates, type ViewOf } from '#faultline';
import type { roles } from '../../spec.ts';

/** server1 leads term 1 with the vote of server2. */
const server1Elected = [
  'timeout electionTimeout at server1',
  'deliver requestVote(term=1, lastLogIndex=0, lastLogTerm=0) server1 → server2',
  'deliver vote(term=1, voteGranted=true) server2 → server1',
];
/** server1 appends a command, but doesn't replicate it. */
const v1AtServer1 = [...server1Elected, 'stimulus clientRequest(command=v1) at server1'];
/**
 * server2 leads term 2 with the vote of server3 and appends a command, but doesn't replicate it.
 */
const v2AtServer2 = [
  'timeout electionTimeout at server2',
  'deliver requestVote(term=2, lastLogIndex=0, lastLogTerm=0) server2 → server3',
  'deliver vote(term=2, voteGranted=true) server3 → server2',
  'stimulus clientRequest(command=v2) at server2',
];
/** server1 leads term 3 with the vote of server3. */
const server1Again = [
  'deliver requestVote(term=2, lastLogIndex=0, lastLogTerm=0) server2 → server1',
  'timeout electionTimeout at server1',
  'deliver requestVote(term=3, lastLogIndex=1, lastLogTerm=1) server1 → server3',
  'deliver vote(term=3, voteGranted=true) server3 → server1',
];
/** server1 replicates v1 to server3. */
const v1Copied = [
  'deliver appendEntries(term=3, prevLogIndex=1, prevLogTerm=1, entries=[], leaderCommit=0) server1 → server3',
  'deliver appended(term=3, success=false, index=1) server3 → server1',
  'deliver appendEntries(term=3, prevLogIndex=0, prevLogTerm=0, entries=[{"term":1,"command":"v1"}], leaderCommit=0) server1 → server3',
  'deliver appended(term=3, success=true, index=1) server3 → server1',
];
/** server2 leads term 4 with the vote of server1, but without v1. */
const server2Again = [
  'deliver requestVote(term=3, lastLogIndex=1, lastLogTerm=1) server1 → server2',
  'timeout electionTimeout at server2',
  'deliver requestVote(term=4, lastLogIndex=1, lastLogTerm=2) server2 → server1',
  'deliver vote(term=4, voteGranted=true) server1 → server2',
];
/** server2 finds where the logs differ, and overwrites v1 at server1. */
const v1Overwritten = [
  'deliver appendEntries(term=4, prevLogIndex=1, prevLogTerm=2, entries=[], leaderCommit=0) server2 → server1',
  'deliver appended(term=4, success=false, index=1) server1 → server2',
  'deliver appendEntries(term=4, prevLogIndex=0, prevLogTerm=0, entries=[{"term":2,"command":"v2"}], leaderCommit=0) server2 → server1',
];
/** server1 has committed v1 with server2. */
const v1Committed = [
  'stimulus clientRequest(command=v1) at server1',
  'deliver appendEntries(term=1, prevLogIndex=0, prevLogTerm=0, entries=[{"term":1,"command":"v1"}], leaderCommit=0) server1 → server2',
  'deliver appended(term=1, success=true, index=1) server2 → server1',
];
/**
 * server2 commits v2 in term 2. server1 wins term 3 with a log of the same length, and overwrites
 * it.
 */
const lostByLength = [
  ...v1AtServer1,
  ...v2AtServer2,
  'deliver appendEntries*v2* server2 → server3',
  'deliver appended* server3 → server2',
  ...server1Again,
  ...v1Copied.slice(0, -1),
];
const voted = [
  ...v1AtServer1,
  ...v2AtServer2,
  ...server1Again,
  ...v1Copied,
  ...server2Again.slice(0, -1),
];

/**
 * When an entry is really committed.
 *
 * Source: Ongaro & Ousterhout 2014, figure 8.
 */
export const log = lesson<typeof roles>({
  id: 'committed-or-not',
  number: 9,
  title: 'Committed or just stored?',
  about:
    'An entry that is stored on a majority of servers can still be overwritten: figure 8 of the paper.',
  outcome:
    "say when an entry in Raft's log is safe, and why it may be lost although a majority has it",
  panes: ['network', 'scene', 'actions'],
  size: 'deposing',
  start: server1Elected,
  stages: [
    {
      kind: 'do',
      say: "An entry in the leader's log is committed once a majority stores it, in the term in which it was written. Send server1 a command and get it committed.",
      goal: ({ view }) => hasCommitted(view) && firstEntry(view, 'server1')?.command === 'v1',
      formerGoal: ({ view }) => hasCommitted(view),
      hints: [
        'Let a client send a command to server1. The leader logs it as entry a and sends it to the others.',
        'Let server2 get the entry from server1. Then deliver the reply.',
      ],
      because:
        'Entry a is committed: it must never be lost. Every later leader needs a vote from a server that has it, and a server only votes for a log that is at least as up to date as its own.',
      solution: v1Committed,
    },
    {
      kind: 'do',
      say: 'An uncommitted entry can be lost. Only server1 has entry a, and server2 must not get it. Make server2 the leader of term 2 and send it a command.',
      start: v1AtServer1,
      goal: ({ view }) =>
        view.process('server2').matches('leader') &&
        view.process('server2').context.currentTerm === 2 &&
        firstEntry(view, 'server2')?.term === 2,
      formerGoal: ({ view }) => firstEntry(view, 'server2')?.term === 2,
      hints: [
        "Let server2 time out and get server3's vote.",
        'Then let a client send a command to server2.',
      ],
      because:
        'server1 and server2 have different entries at the same place. Only one of them can survive.',
      solution: v2AtServer2,
    },
    {
      kind: 'do',
      say: "Now let entry b overwrite entry a in server1's log.",
      goal: ({ view }) => firstEntry(view, 'server1')?.term === 2,
      hints: ['Let server1 get the entry from server2.'],
      because:
        'The client was never told that entry a was safe, so no guarantee is broken. The client has to send its command again.',
      solution: [
        'deliver appendEntries(term=2, prevLogIndex=0, prevLogTerm=0, entries=[{"term":2,"command":"v2"}], leaderCommit=0) server2 → server1',
      ],
    },
    {
      kind: 'do',
      say: 'This version trusts a majority in any term. server1 has entry a from term 1, and now leads term 3. Let server1 copy entry a to server3 and commit it.',
      mutate: 'figure-8',
      start: [...v1AtServer1, ...v2AtServer2, ...server1Again],
      goal: ({ view }) => hasCommitted(view) && firstEntry(view, 'server3')?.term === 1,
      formerGoal: ({ view }) => hasCommitted(view),
      hints: [
        "server3 refuses server1's heartbeat, because it lacks the entry before it. Deliver the heartbeat and the refusal.",
        'Then let server3 get the entry, and deliver its reply.',
      ],
      because:
        'A majority of the servers has entry a. So server1 considers it committed and tells the client that it is safe.',
      solution: v1Copied,
    },
    {
      kind: 'ask',
      say: 'server2 has only entry b, from term 2. The others have entry a, from term 1. Can server2 be elected without the committed entry a?',
      choices: [
        'No: the others have an entry that it lacks',
        'Yes: its last entry has a higher term than theirs',
        'Yes, but only with the vote of a server that has an empty log',
      ],
      answer: 1,
      refutations: {
        0: {
          says: 'Here, server1 voted for server2 in term 4, although it has entry a itself.',
          steps: voted,
        },
        2: {
          says: 'Here, server1 voted for server2 in term 4. Its log is not empty: it contains entry a.',
          steps: voted,
        },
      },
      because:
        "Voters first compare the terms of the last entries. server2's is from term 2 and the others' from term 1, so server2's log counts as more up to date.",
    },
    {
      kind: 'do',
      aim: 'break',
      say: 'server2 lacks the committed entry a. Elect server2, and let it overwrite entry a at server1.',
      goal: reaches(
        'leaderCompleteness',
        (view) => hasCommitted(view) && firstEntry(view, 'server1')?.term === 2,
      ),
      formerGoal: violates('leaderCompleteness'),
      hints: [
        "server2 has to hear of term 3 first: deliver server1's request for its vote.",
        "Then let server2 time out, and get it server1's vote in term 4.",
        "server1 refuses the new leader's heartbeat. Deliver the refusal, and then entry b.",
      ],
      endsBadly: true,
      because:
        'The new leader has overwritten entry a, although the client was told that it was safe. The Raft paper shows such a run in its figure 8.',
      solution: [...server2Again, ...v1Overwritten],
    },
    {
      kind: 'ask',
      aim: 'repair',
      say: 'How does Raft keep a committed entry from being lost?',
      choices: [
        'A leader commits an older entry only together with an entry of its own term',
        'An entry is committed only when all servers have stored it',
        'Servers compare only the lengths of the logs',
      ],
      answer: 0,
      refutations: {
        1: {
          says: 'Here, server3 has crashed, and Raft commits entry a without it. If it waited for all servers, one crash would stop it.',
          size: 'small',
          mutate: null,
          steps: [...server1Elected, 'crash server3', ...v1Committed],
        },
        2: {
          says: 'Here, servers compare only lengths. server2 committed entry b, but server1 won with a log of the same length, and has overwritten b.',
          mutate: 'up-to-date-by-length',
          steps: lostByLength,
        },
      },
      because:
        "Once a majority has an entry of term 3, server2 can't be elected anymore, because its last entry has term 2.",
      claims: [{ property: 'leaderCompleteness', verdict: 'holds in bounds' }],
    },
  ],
});

function hasCommitted(view: ViewOf<typeof roles>): boolean {
  return view.process('server1').context.commitIndex === 1;
}

function firstEntry(view: ViewOf<typeof roles>, id: 'server1' | 'server2' | 'server3') {
  return view.process(id).context.log[0];
}
