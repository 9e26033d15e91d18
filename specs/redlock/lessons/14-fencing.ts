import { lesson, violates, withTag } from '#faultline';
import type { roles } from '../spec.ts';

const client1Asks = stepsOfRequest('client1', [1, 1, 1]);
const expired = ['tick', 'tick', 'tick', 'timeout ttl at node1', 'timeout ttl at node2'];
const client2Asks = stepsOfRequest('client2', [2, 2, 'refused']);
/** client1 is frozen, and both clients believe that they hold the lock. */
const bothHold = [...client1Asks, 'pause client1', ...expired, ...client2Asks];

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
          say: 'Time passes, and two of its three keys expire. They have to, in case a client crashes. Frozen, client1 still counts on all three.',
          steps: expired,
        },
        {
          say: 'client2 gets a majority. Now both hold the lock! Two of the three servers had already forgotten client1.',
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
      say: 'Let client2 write. Then wake client1 and let it write, too.',
      goal: violates('fencingSafety'),
      hints: [
        'Let client2 write and deliver its write to the file.',
        'Wake client1. It still believes that it holds the lock, so it can write, too.',
      ],
      endsBadly: true,
      because:
        "client2's change is lost. More servers wouldn't help, and neither would a longer lease.",
      solution: [
        'stimulus work at client2',
        'deliver write(fence=0) client2 → resource1',
        'resume client1',
        'stimulus work at client1',
        'deliver write(fence=0) client1 → resource1',
      ],
    },
    {
      kind: 'ask',
      aim: 'repair',
      say: 'Who can protect the file?',
      choices: [
        'The servers: they should ask client1 before its keys expire',
        'client1: it should look at its clock before it writes',
        'The file: it should refuse writes from earlier holders',
      ],
      answer: 2,
      formerAnswers: ['The file: it should refuse writes of earlier lock holders'],
      because:
        "A client can freeze right after it checks its clock, and a frozen client doesn't answer. Only the file sees every write. So give each holder a higher number, its fencing token, and let the file refuse any token lower than one it has seen.",
    },
    {
      kind: 'do',
      say: 'Now each server counts its grants, and a client takes the highest count as its token. Both clients hold the lock again. Let both write, with tokens: first client2, then client1.',
      parameters: { pauses: 1, writes: true, fenced: true },
      start: bothHold,
      goal: ({ view }) => view.inFlight('stale').length > 0,
      hints: [
        'Let client2 write and deliver its write with token 2.',
        'Wake client1, let it write, and deliver its write with token 1.',
      ],
      because:
        'Two clients hold the lock, but the file is safe. The lock saves work, because usually only one client tries. The token keeps the file correct.',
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
      say: 'Redlock itself has no fencing tokens: we added a counter to each server. Does each new holder always get the highest token so far?',
      choices: [
        'Yes: it takes the highest count of a majority',
        'No: two majorities may share only one server, and its count may be too low',
      ],
      answer: 1,
      because:
        "With three clients, the model checker finds a run in which the token doesn't grow. The servers would have to agree on one counter, and that takes a protocol such as Raft. etcd and ZooKeeper have one, so their revision numbers are good fencing tokens.",
      claims: [{ property: 'fencesGrow', verdict: 'violated', size: 'fenced' }],
    },
  ],
});

/** A client asks all three nodes for the lock. Each replies with the number of its grants, or refuses. */
function stepsOfRequest(
  client: string,
  replies: readonly (number | 'refused')[],
): readonly string[] {
  const token = `token={"client":"${client}","attempt":1}`;
  const deliveries = replies.flatMap((reply, index) => {
    const node = `node${index + 1}`;
    const answer = reply === 'refused' ? `nil(${token})` : `ok(${token}, fence=${reply})`;
    return [`deliver set(${token}) ${client} → ${node}`, `deliver ${answer} ${node} → ${client}`];
  });
  return [`stimulus acquire at ${client}`, ...deliveries];
}
