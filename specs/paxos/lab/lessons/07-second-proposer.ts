import { lesson, violates, type ViewOf } from '#faultline';
import type { roles } from '../../spec.ts';

/** proposer1 has promises from acceptor1 and acceptor2, and proposes v1. */
const v1Proposed = [
  'stimulus propose at proposer1',
  'deliver prepare(ballot=1) proposer1 → acceptor1',
  'deliver promise(ballot=1, accepted=null) acceptor1 → proposer1',
  'deliver prepare(ballot=1) proposer1 → acceptor2',
  'deliver promise(ballot=1, accepted=null) acceptor2 → proposer1',
];
/** acceptor1 and acceptor2 choose v1. */
const v1Chosen = [
  ...v1Proposed,
  'deliver accept(ballot=1, value=v1) proposer1 → acceptor1',
  'deliver accept(ballot=1, value=v1) proposer1 → acceptor2',
];
/** proposer2 has the promise of acceptor3, which has accepted nothing. */
const firstPromise = [
  'stimulus propose at proposer2',
  'deliver prepare(ballot=2) proposer2 → acceptor3',
  'deliver promise(ballot=2, accepted=null) acceptor3 → proposer2',
];
/** proposer2 gets a majority, and learns what acceptor2 has accepted. */
const secondPromise = [
  'deliver prepare(ballot=2) proposer2 → acceptor2',
  'deliver promise(ballot=2, accepted={"ballot":1,"value":"v1"}) acceptor2 → proposer2',
];

/** v1 is chosen, and proposer2 has asked all acceptors except acceptor2. */
const othersAsked = [
  ...v1Chosen,
  'stimulus propose at proposer2',
  'deliver prepare(ballot=2) proposer2 → acceptor1',
  'deliver promise(ballot=2, accepted={"ballot":1,"value":"v1"}) acceptor1 → proposer2',
  'deliver prepare(ballot=2) proposer2 → acceptor3',
  'deliver promise(ballot=2, accepted=null) acceptor3 → proposer2',
];

/** The purpose of phase 1 of Paxos. */
export const secondProposer = lesson<typeof roles>({
  id: 'ask-before-you-propose',
  number: 7,
  title: 'Ask before you propose',
  about:
    'A value can be chosen without any process knowing it. See why a second proposer has to ask first and respect the replies.',
  outcome: 'explain why a Paxos proposer asks first and proposes the value that it hears of',
  panes: ['network'],
  size: 'tiny',
  stages: [
    {
      kind: 'ask',
      say: 'Three acceptors choose a value. Two of them have accepted v1, so it is chosen. The learner, which has to find out, has not received any message yet. Which process knows that v1 is chosen?',
      keeps: ['accepted* → learner1'],
      start: v1Chosen,
      choices: ['proposer1', 'acceptor1 and acceptor2', 'None'],
      answer: 2,
      refutations: {
        0: {
          says: 'Here, no acceptor has accepted v1 yet. proposer1 has sent its accept messages and is in the same state as when v1 was chosen.',
          steps: v1Chosen.slice(0, -2),
        },
        1: {
          says: 'Here, only acceptor1 has accepted v1, so it is not chosen. acceptor1 is in the same state as when v1 was chosen.',
          steps: v1Chosen.slice(0, -1),
        },
      },
      because:
        'Each acceptor knows only what it has accepted itself, and proposer1 knows only what it has sent. Whether a value is chosen depends on all acceptors together.',
    },
    {
      kind: 'do',
      aim: 'break',
      panes: ['actions'],
      say: 'proposer2 wants v2. First it has to ask a majority, and each acceptor replies with the value it has accepted. But this version has a bug: proposer2 ignores these values. Get v2 chosen, too.',
      mutate: 'no-adopt',
      start: v1Chosen,
      goal: violates('agreement'),
      hints: [
        'Let proposer2 start a ballot. It needs the promises of two acceptors, so deliver prepare and promise for each.',
        'Then it sends accept. Deliver this to two acceptors.',
      ],
      because: 'Two values are chosen. Whoever has already acted on v1 has been misled.',
      claims: [
        { property: 'agreement', verdict: 'violated', mutation: 'no-adopt', steps: 14 },
        { property: 'agreement', verdict: 'holds' },
      ],
      solution: [
        ...firstPromise,
        ...secondPromise,
        'deliver accept(ballot=2, value=v2) proposer2 → acceptor2',
        'deliver accept(ballot=2, value=v2) proposer2 → acceptor3',
      ],
    },
    {
      kind: 'do',
      say: 'Now without the bug. acceptor3 has promised ballot 2 to proposer2 and knows nothing of v1. Get a second promise, and see what proposer2 proposes.',
      mutate: null,
      start: [...v1Chosen, ...firstPromise],
      goal: ({ view }) =>
        view.process('proposer2').matches('proposing') &&
        view.process('proposer2').context.adopted?.value === 'v1',
      hints: [
        "Deliver proposer2's prepare to acceptor1 or acceptor2.",
        'Then deliver the promise that comes back.',
      ],
      because:
        'The acceptor reported v1, so proposer2 proposes v1 instead of its own v2. Every majority contains an acceptor that reports v1.',
      claims: [{ property: 'canAdopt', verdict: 'holds', steps: 11 }],
      solution: secondPromise,
    },
    {
      kind: 'ask',
      say: "Now suppose that only acceptor1 has accepted v1, so v1 is not chosen. proposer2 has heard of v1 from acceptor1, and acceptor3's promise is on its way. May proposer2 then propose v2?",
      keeps: ['promise* acceptor3 → proposer2'],
      start: [...v1Chosen.slice(0, -1), ...othersAsked.slice(v1Chosen.length, -1)],
      choices: [
        'Yes: v1 is not chosen',
        "No: it can't tell this from the case in which v1 is chosen",
        'Yes, with a higher ballot',
      ],
      answer: 1,
      refutations: {
        0: {
          says: 'Here, v1 is chosen, because acceptor2 has accepted it, too. proposer2 has promises from acceptor1 and acceptor3, and sees no difference.',
          steps: othersAsked,
        },
        2: {
          says: 'Here, v1 is chosen, and proposer2 has a higher ballot and the same two promises. If it proposed v2, the acceptors would accept it, and two values would be chosen.',
          steps: othersAsked,
        },
      },
      because:
        'proposer2 has replies from acceptor1 and one other acceptor. The third one may also have accepted v1, and then v1 is chosen. So it proposes v1 to be safe. This does no harm, because any value is fine.',
    },
    {
      kind: 'do',
      say: 'This is safe, but does it always finish? proposer1 has two promises, and its accept messages are on their way. Let proposer2 cut in, so that every acceptor refuses them.',
      keeps: ['accept(*) proposer1 → *'],
      start: v1Proposed,
      goal: ({ view }) => isDuel(view),
      hints: [
        'An acceptor refuses ballot 1 once it has received the prepare of a higher ballot.',
        'Let proposer2 start a ballot and deliver its prepare to all three acceptors.',
      ],
      because:
        'Now every accept of ballot 1 is refused. proposer1 can do the same to proposer2 with ballot 3, and so on, forever. So in practice, one proposer is elected leader.',
      claims: [{ property: 'canDuel', verdict: 'holds', steps: 9 }],
      solution: [
        'stimulus propose at proposer2',
        'deliver prepare(ballot=2) proposer2 → acceptor1',
        'deliver prepare(ballot=2) proposer2 → acceptor2',
        'deliver prepare(ballot=2) proposer2 → acceptor3',
      ],
    },
  ],
});

function isDuel(view: ViewOf<typeof roles>): boolean {
  return (
    view.process('proposer1').matches('proposing') &&
    view
      .all('acceptor')
      .every(({ context: { promised, accepted } }) => promised === 2 && accepted === null)
  );
}
