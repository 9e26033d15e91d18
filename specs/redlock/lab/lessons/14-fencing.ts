import { lesson, violates, withTag } from '#faultline';
import type { roles } from '../../spec.ts';

const client1Asks = stepsOfRequest('client1', [1, 1, 1]);
const expired = ['tick', 'tick', 'tick', ...[1, 2, 3].map((node) => `timeout ttl at node${node}`)];
const client2Asks = stepsOfRequest('client2', [2, 2, 2]);
/** client1 is frozen, and both clients believe that they hold the lock. */
const bothHold = [...client1Asks, 'pause client1', ...expired, ...client2Asks];

/** client2 writes, and then client1 does, without tokens. */
const lostWrite = [
  'stimulus work at client2',
  'deliver write(fence=0) client2 → resource1',
  'resume client1',
  'stimulus work at client1',
  'deliver write(fence=0) client1 → resource1',
];

/** A shortest counterexample of `fencesGrow`: client2 and then client1 get the token 2. */
const sameToken = [
  'stimulus acquire at client1',
  ...exchange('client1', 1, 1),
  'stimulus acquire at client2',
  ...exchange('client2', 1, 'refused'),
  ...exchange('client2', 2, 1),
  ...stepsOfRequest('client3', ['refused', 'refused', 1]),
  'deliver compareAndDelete* client3 → node3',
  ...exchange('client2', 3, 2),
  'stimulus release at client2',
  'deliver compareAndDelete* client2 → node2',
  ...exchange('client1', 2, 2),
  ...exchange('client1', 3, 'refused'),
];

/** Why a lock on several machines still doesn't protect a file, and what does. */
export const redlockAndFencing = lesson<typeof roles>({
  id: 'redlock-and-fencing',
  number: 14,
  title: 'Redlock versus fencing',
  about:
    'Two clients hold a lock that spans three servers. See what happens to the file, and who can save it.',
  outcome: 'keep a file correct even if two clients hold its lock',
  size: 'tiny',
  parameters: { pauses: 1, writes: true },
  // One bar tells the time: the client's lease.
  looks: { node1: { bar: undefined }, node2: { bar: undefined }, node3: { bar: undefined } },
  panes: ['network'],
  stages: [
    {
      kind: 'tell',
      say: 'Redlock keeps the lock on three Redis servers. A single one could go down.',
      parts: [
        {
          say: 'client1 gets a key from each server and holds the lock. A majority would have been enough.',
          steps: client1Asks,
        },
        {
          say: 'But before it can write, client1 freezes. A long garbage collection is enough.',
          steps: ['pause client1'],
        },
        {
          say: 'Time passes, and all three keys expire. They have to, in case a client crashes. Frozen, client1 still counts on them.',
          steps: expired,
        },
        {
          say: 'client2 gets the keys. Now both hold the lock! The servers had already forgotten client1.',
          steps: client2Asks,
        },
      ],
      goal: ({ view }) => withTag(view, 'client', 'holding').length === 2,
      endsBadly: true,
      because:
        "A frozen client can't notice that its keys have expired. When client1 wakes up, it will carry on where it left off.",
    },
    {
      kind: 'do',
      aim: 'break',
      panes: ['actions'],
      say: 'client1 still believes that it holds the lock. Let client2 write, and then let client1 overwrite it.',
      goal: violates('fencingSafety'),
      hints: [
        'Let client2 write and deliver its write to the file.',
        'Wake client1. It still believes that it holds the lock, so it can write, too.',
      ],
      endsBadly: true,
      because: "client2's change is lost, just as with one server.",
      solution: lostWrite,
    },
    {
      kind: 'ask',
      aim: 'judge',
      say: 'What do three Redis servers give you that one does not?',
      choices: [
        'At most one client believes that it holds the lock',
        "An old holder's write can't do harm",
        'The lock still works while one server is down',
      ],
      answer: 2,
      formerAnswers: [
        'The file: it should refuse writes from earlier holders',
        'The file: it should refuse writes of earlier lock holders',
      ],
      refutations: {
        0: {
          says: 'Here, the keys have expired on all three servers, and both clients believe that they hold the lock.',
          steps: bothHold,
        },
        1: {
          says: "Here, client1's write erases client2's change. It goes straight to the file, so no server can stop it.",
          steps: [...bothHold, ...lostWrite],
        },
      },
      because:
        'Two of three keys are enough, so one server may crash. But keys still expire, however many servers there are. The file still needs fencing tokens.',
    },
    {
      kind: 'do',
      say: 'Now each server counts its grants, and a client takes the highest count as its token. Both clients hold the lock again. Write as client2, then as client1, until the file refuses.',
      parameters: { pauses: 1, writes: true, fenced: true },
      start: bothHold,
      goal: ({ view }) => view.inFlight('stale').length > 0,
      hints: [
        'Let client2 write and deliver its write with token 2.',
        'Wake client1, let it write, and deliver its write with token 1.',
      ],
      because:
        'The lock had two holders at once, but the file is safe. The lock saves work, because usually only one client tries. The token keeps the file correct.',
      solution: [
        'stimulus work at client2',
        'deliver write(fence=2) client2 → resource1',
        'resume client1',
        'stimulus work at client1',
        'deliver write(fence=1) client1 → resource1',
      ],
    },
    {
      kind: 'ask',
      aim: 'judge',
      size: 'fenced',
      start: sameToken.slice(0, -6),
      say: 'Redlock itself has no fencing tokens: we added a counter to each server. Three clients compete, and client2 has won token 2. client1 has one key so far. Does each new holder get a higher token than the last?',
      choices: [
        'No: two majorities may share only one server, and its count may be too low',
        'Yes: it takes the highest count of a majority',
      ],
      answer: 0,
      refutations: {
        1: {
          says: 'The model checker found this run. client2 got token 2 from Redis 3. Then client1 won Redis 1 and Redis 2, and got token 2 again.',
          steps: sameToken,
        },
      },
      because:
        'Two holders can get the same token. The servers would have to agree on one counter, and that takes a protocol such as Raft. etcd and ZooKeeper have one, so their revision numbers are good fencing tokens.',
      claims: [{ property: 'fencesGrow', verdict: 'violated', size: 'fenced' }],
    },
  ],
});

/** A client asks all three nodes for the lock. */
function stepsOfRequest(client: string, replies: readonly Reply[]): readonly string[] {
  const deliveries = replies.flatMap((reply, index) => exchange(client, index + 1, reply));
  return [`stimulus acquire at ${client}`, ...deliveries];
}

/** A node replies with the number of its grants, or refuses. */
type Reply = number | 'refused';

/** A request for the key reaches a node, and its reply comes back. */
function exchange(client: string, node: number, reply: Reply): readonly string[] {
  const token = `token={"client":"${client}","attempt":1}`;
  const answer = reply === 'refused' ? `nil(${token})` : `ok(${token}, fence=${reply})`;
  return [
    `deliver set(${token}) ${client} → node${node}`,
    `deliver ${answer} node${node} → ${client}`,
  ];
}
