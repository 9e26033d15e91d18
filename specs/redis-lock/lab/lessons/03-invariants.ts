import { lesson, violates } from '#faultline';
import type { roles } from '../../spec.ts';
import { noTokens } from '../no-tokens.ts';

const token1 = 'token={"client":"client1","attempt":1}';
const token2 = 'token={"client":"client2","attempt":1}';

/** client1 acquires the lock. */
const client1Holds = [
  'stimulus acquire at client1',
  `deliver set(${token1}) client1 → server`,
  `deliver ok(${token1}, fence=1) server → client1`,
];
const expired = ['tick', 'tick', 'tick', 'timeout ttl at server'];
const client2Acquires = [
  'stimulus acquire at client2',
  `deliver set(${token2}) client2 → server`,
  `deliver ok(${token2}, fence=2) server → client2`,
];
/** The key expires while client1 is frozen, and client2 acquires the lock. */
const bothHold = ['pause client1', ...expired, ...client2Acquires];

/** client2 writes, and then client1 does. */
const lateWrite = [
  'stimulus work at client2',
  'deliver write(fence=2) client2 → resource',
  'resume client1',
  'stimulus work at client1',
  'deliver write(fence=1) client1 → resource',
];

/** client1 in a close-up of its write. */
const writer = {
  state: () => 'writing',
  bar: undefined,
  links: [{ to: 'resource', label: 'write tea', isArrow: true }],
};

/** What an invariant is, and how a lock violates one. */
export const invariants = lesson<typeof roles>({
  id: 'a-lock-that-breaks',
  number: 3,
  title: 'A lock that breaks',
  about:
    'An invariant is true in every state. Find a state in which the invariant of a lock is false.',
  outcome: 'disprove an invariant with one counterexample, and protect a file with fencing tokens',
  panes: ['network', 'actions'],
  size: 'small',
  // With a second pause, a student who freezes the wrong client isn't stuck.
  parameters: { crashes: 0, pauses: 2 },
  looks: noTokens,
  stages: [
    {
      kind: 'do',
      say: 'The lock is a key in Redis: whoever sets it holds the lock. It expires after 30 ms, in case the holder crashes. Get client1 the lock.',
      goal: ({ view }) => view.process('client1').hasTag('holding'),
      hints: ['Let client1 ask for the lock. Deliver its request to Redis, then the reply.'],
      because:
        'client1 now believes that it holds the lock. Its lease is only 20 ms, so that it stops well before the key expires.',
      solution: client1Holds,
    },
    {
      kind: 'ask',
      say: 'A property of every state is called an invariant. Ours says that at most one client believes that it holds the lock. Is there at most one holder, even if a client can freeze?',
      choices: [
        'Yes: Redis grants the key to only one client',
        'No',
        'Yes: client1 checks its clock',
      ],
      answer: 1,
      refutations: {
        0: {
          says: 'Here, the key has expired, so Redis grants it to the next client that asks. client1 is frozen and still believes that it holds the lock.',
          steps: [...client1Holds, 'pause client1', ...expired],
        },
        2: {
          says: "Here, the key has expired. client1 was frozen the whole time, so it couldn't check its clock.",
          steps: [...client1Holds, 'pause client1', ...expired],
        },
      },
      because:
        "A frozen client can't check its clock, so it goes on believing that it holds the lock. If no one freezes, the invariant holds in all 3,815 states.",
      claims: [
        { property: 'mutualExclusion', verdict: 'violated', steps: 11 },
        { property: 'mutualExclusion', verdict: 'holds', size: 'tiny', distinct: 3815 },
      ],
    },
    {
      kind: 'do',
      aim: 'break',
      panes: ['failures'],
      say: 'Freeze client1 until client2 holds the lock, too.',
      goal: violates('mutualExclusion'),
      hints: [
        "Freeze client1. It still believes that it holds the lock, and its timer can't fire.",
        'Let 30 ms pass: three ticks of 10 ms. Then the key expires.',
        'Now get client2 the lock.',
      ],
      endsBadly: true,
      because:
        'You broke it: two clients hold the lock. One counterexample is enough to disprove an invariant.',
      solution: bothHold,
    },
    {
      kind: 'ask',
      aim: 'repair',
      say: "A client can freeze, and a write can be slow, for any length of time. What protects the file from an old holder's write?",
      choices: [
        'The key should live longer',
        'The client should check its clock before each write',
        'The file should refuse writes from earlier holders',
      ],
      answer: 2,
      formerAnswers: ['The file should refuse writes of earlier lock holders'],
      refutations: {
        0: {
          says: 'Here, client1 stays frozen until the key has expired, however long that takes.',
          steps: [...client1Holds, 'pause client1', ...expired],
        },
        1: {
          says: 'Here, client1 has checked its clock and sent its write in time. But the write is slow, and client2 already holds the lock.',
          steps: [
            ...client1Holds,
            'stimulus work at client1',
            'tick',
            'tick',
            'timeout validity at client1',
            'tick',
            'timeout ttl at server',
            ...client2Acquires,
          ],
        },
      },
      because:
        'Add a counter to the lock, so that each holder gets a higher number: its fencing token. Clients send it with every write, and the file refuses any token lower than one it has seen.',
      claims: [
        { property: 'fencingSafety', verdict: 'holds' },
        {
          property: 'fencingSafety',
          verdict: 'violated',
          steps: 16,
          mutation: 'no-fence-under-pause',
        },
      ],
      comparison: {
        title: "client1 doesn't notice that the lock has moved on",
        property: 'fencingSafety',
        shows: ['client1', 'resource'],
        endings: [
          {
            title: 'It wakes up and writes last',
            says: "client2's change is lost",
            mutate: 'no-fence-under-pause',
            looks: { ...noTokens, client1: { ...noTokens.client1, ...writer } },
            steps: [...client1Holds, ...bothHold, ...lateWrite],
          },
          {
            title: 'The same, with fencing tokens',
            says: 'The change is safe',
            looks: { client1: writer },
            steps: [...client1Holds, ...bothHold, ...lateWrite],
          },
        ],
      },
    },
    {
      kind: 'do',
      say: 'Both clients hold the lock again, now with fencing tokens. Write as client2, then as client1, until the file refuses.',
      looks: {},
      start: [...client1Holds, ...bothHold],
      goal: ({ view }) => view.inFlight('stale').length > 0,
      hints: [
        'Let client2 write to the file and deliver its write.',
        'Wake client1. It still believes that it holds the lock, so it can write, too.',
      ],
      because:
        'The file has seen token 2, so it refuses token 1. The lock had two holders at once, but the file is safe.',
      solution: lateWrite,
    },
  ],
});
