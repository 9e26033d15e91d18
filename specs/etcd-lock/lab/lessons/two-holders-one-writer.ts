import { lesson, violates, withTag } from '#faultline';
import type { roles } from '../../spec.ts';

const expired = 'stimulus expire(lease=client1) at server';
/** The lease of client1 has expired without its knowledge, and client2 has the lock, too. */
const bothHold = [...stepsOfLock('client1'), expired, ...stepsOfLock('client2')];
const client1Writes = [
  'stimulus work at client1',
  'deliver txn(call=2* client1 → server',
  'deliver txnResponse(call=2* server → client1',
];
/** client1 writes while it has the lock, but its write arrives after that of client2. */
const slowWrite = [
  ...stepsOfLock('client1'),
  'stimulus work at client1',
  expired,
  ...stepsOfLock('client2'),
  'stimulus work at client2',
  unguardedWrite('client2', 4),
  unguardedWrite('client1', 2),
];

/** Two clients hold the lock, but only one can write. */
export const twoHoldersOneWriter = lesson<typeof roles>({
  id: 'two-holders-one-writer',
  title: 'Two holders, one writer',
  about:
    'Two clients hold the same lock. Find out what saves the file, and what happens without it.',
  size: 'small',
  panes: ['network'],
  stages: [
    {
      kind: 'tell',
      say: 'Can two clients hold a lock in etcd at once? etcd is a database that runs Raft. This time it stores both the lock and the file.',
      parts: [
        {
          say: 'client1 creates the first key, so it holds the lock. etcd numbers every change: this one is revision 2.',
          steps: stepsOfLock('client1'),
        },
        {
          say: 'client1 is slow, its lease expires, and etcd deletes its key. It has to, in case the client has crashed.',
          steps: [expired],
        },
        {
          say: "client2 creates a key and gets the lock, too. client1 hasn't heard the news, so both believe that they hold it!",
          steps: stepsOfLock('client2'),
        },
      ],
      keeps: ['leaseExpired* server → client1'],
      goal: ({ view }) => withTag(view, 'client', 'holding').length === 2,
      endsBadly: true,
      because:
        'The news that its lease has expired is still on its way to client1. Until it arrives, client1 works as if nothing had happened.',
    },
    {
      kind: 'ask',
      say: "Both clients are about to write. Can client1 overwrite client2's change?",
      choices: ['Yes: it believes that it holds the lock', 'No: etcd refuses its write'],
      answer: 1,
      refutations: {
        0: {
          says: 'client1 tried. Its request says: only if my key from revision 2 still exists. etcd has deleted that key, so it refuses the write, and client1 learns that it has lost the lock.',
          steps: [...bothHold, ...client1Writes],
        },
      },
      because: "Each write is conditional on its client's key, and client1's key is gone.",
      claims: [{ property: 'fencingSafety', verdict: 'holds' }],
    },
    {
      kind: 'do',
      aim: 'break',
      panes: ['actions'],
      say: 'Here, etcd accepts every write, key or no key. Let client2 write. Then let client1 overwrite that change.',
      mutate: 'no-revision-guard',
      start: bothHold,
      goal: violates('fencingSafety'),
      hints: [
        "client1 can write only as long as it doesn't know that its lease has expired. Leave this message on its way.",
        'Let client2 write and deliver its request. Then do the same for client1.',
      ],
      solution: [
        'stimulus work at client2',
        unguardedWrite('client2', 4),
        'stimulus work at client1',
        unguardedWrite('client1', 2),
      ],
      endsBadly: true,
      because:
        "client2's change is lost, although both clients got the lock fairly. On its own, a lock that expires protects nothing.",
    },
    {
      kind: 'ask',
      aim: 'repair',
      say: "Now move the file to another server, which knows nothing about etcd's keys. How do you protect the file there?",
      choices: [
        'Each client asks etcd right before it writes whether its key still exists',
        "Each write carries its key's revision, and the file refuses any revision lower than one it has seen",
        'The lease gets a longer time limit',
      ],
      answer: 1,
      formerAnswers: [
        'Each write contains the number of its key, and the file server refuses a lower number than it has seen',
      ],
      refutations: {
        0: {
          says: "client1 wrote right after etcd had confirmed its key. But the write was slow. Meanwhile the key was deleted, and client2 wrote. Then client1's write overwrote that change.",
          steps: slowWrite,
        },
        2: {
          says: "Here, client1's write took longer than its lease, and overwrote client2's change. A write can be slower than any time limit.",
          steps: slowWrite,
        },
      },
      because:
        'The key could be deleted right after the client has asked, however long the lease is. But later keys have higher revisions, so the revision is a fencing token.',
    },
  ],
});

/** A client creates its key, and finds no older one. */
function stepsOfLock(client: string): readonly string[] {
  return [
    `stimulus lock at ${client}`,
    `deliver txn(call=1* ${client} → server`,
    `deliver txnResponse(call=1* server → ${client}`,
  ];
}

function unguardedWrite(client: string, key: number): string {
  const put = `{"kind":"put","key":["data"],"value":${key},"lease":null}`;
  return `deliver txn(call=2, compare=[], success=[${put}], failure=[]) ${client} → server`;
}
