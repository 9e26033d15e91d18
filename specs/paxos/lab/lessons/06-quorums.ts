import { lesson, violates, type ViewOf } from '#faultline';
import type { roles } from '../../spec.ts';

/** v1 is chosen although proposer1 has only one promise. */
const v1Chosen = [
  'stimulus propose at proposer1',
  'deliver prepare(ballot=1) proposer1 → acceptor1',
  'deliver promise(ballot=1, accepted=null) acceptor1 → proposer1',
  'deliver accept(ballot=1, value=v1) proposer1 → acceptor1',
  'deliver accept(ballot=1, value=v1) proposer1 → acceptor2',
];
/** proposer2 has asked only the acceptor that has not received v1. */
const minorityAsked = [
  'stimulus propose at proposer2',
  'deliver prepare(ballot=2) proposer2 → acceptor3',
  'deliver promise(ballot=2, accepted=null) acceptor3 → proposer2',
];

/** Why consensus protocols rely on majorities. */
export const quorums = lesson<typeof roles>({
  id: 'quorums-intersect',
  number: 6,
  title: 'Quorums intersect',
  about: 'Two majorities always share a member. Without that, two values can be chosen.',
  outcome: 'choose quorums that always share a member, and say how many crashes they survive',
  panes: ['network'],
  size: 'small',
  looks: { proposer1: { icon: 'ticket' }, proposer2: { icon: 'ticket' } },
  stages: [
    {
      kind: 'tell',
      say: 'Two customers want the last ticket, and only one may get it. If a single computer decided, its crash would stop the sale. So three computers decide: the acceptors.',
      parts: [
        {
          say: 'acceptor3 crashes. If a decision needed all three, there would be none now.',
          steps: ['crash acceptor3'],
        },
        {
          say: 'proposer1 wants v1: the ticket for the first customer. It starts a numbered attempt, a ballot. Two acceptors promise to take part, and to ignore lower ballots.',
          steps: [
            'stimulus propose at proposer1',
            'deliver prepare(ballot=1) proposer1 → acceptor1',
            'deliver promise(ballot=1, accepted=null) acceptor1 → proposer1',
            'deliver prepare(ballot=1) proposer1 → acceptor2',
            'deliver promise(ballot=1, accepted=null) acceptor2 → proposer1',
          ],
        },
        {
          say: 'Both accept v1. Two of three are a majority, and that is enough: v1 is chosen.',
          steps: [
            'deliver accept(ballot=1, value=v1) proposer1 → acceptor1',
            'deliver accept(ballot=1, value=v1) proposer1 → acceptor2',
          ],
        },
      ],
      goal: ({ view }) => acceptorsOf(view, 'v1').length >= 2,
      because:
        'Enough acceptors to choose a value are called a quorum. But could another quorum choose another value?',
    },
    {
      kind: 'sets',
      say: 'Any three of five acceptors are a quorum. Build two quorums that share as few acceptors as possible.',
      members: acceptors(5),
      names: ['quorum A', 'quorum B'],
      goal: (one, other) => one.length >= 3 && other.length >= 3 && sharedBy(one, other) === 1,
      hints: [
        'Put three acceptors into A. How many are left for B?',
        'Two are left, but B needs three. So one acceptor has to be in both.',
      ],
      because:
        'Three plus three is six, but there are only five acceptors. So at least one is in both quorums, and it has accepted what the first one chose.',
      solution: [
        ['acceptor1', 'acceptor2', 'acceptor3'],
        ['acceptor3', 'acceptor4', 'acceptor5'],
      ],
    },
    {
      kind: 'sets',
      say: 'Now there are four acceptors. Are two of them enough for a quorum? Build two quorums that share no acceptor.',
      members: acceptors(4),
      names: ['quorum A', 'quorum B'],
      goal: (one, other) => one.length >= 2 && other.length >= 2 && sharedBy(one, other) === 0,
      hints: ['Put two of them into A, and the other two into B.'],
      because:
        'A could choose one value and B another, and no acceptor would know both. So a quorum needs three of four acceptors. Then only one of the four may crash, the same as with three acceptors. That is why clusters usually have an odd size.',
      solution: [
        ['acceptor1', 'acceptor2'],
        ['acceptor3', 'acceptor4'],
      ],
    },
    {
      kind: 'do',
      aim: 'break',
      panes: ['actions'],
      say: "This version has a bug: a proposer needs only one promise. With acceptor1's promise, proposer1 got v1 chosen. Get proposer2's value v2 chosen, too.",
      size: 'tiny',
      mutate: 'minority-promise',
      start: v1Chosen,
      goal: violates('agreement'),
      hints: [
        'An acceptor tells a proposer what it has accepted. Which one has never received v1?',
        'Let proposer2 start a ballot and deliver prepare and promise only for acceptor3.',
        'Then let acceptor3 and acceptor2 accept v2. acceptor2 accepts it because ballot 2 is higher.',
      ],
      because:
        'The only acceptor that proposer2 waited for had not accepted v1. If a proposer waits for a majority, at least one of them has.',
      claims: [
        {
          property: 'agreement',
          verdict: 'violated',
          size: 'tiny',
          mutation: 'minority-promise',
          steps: 10,
        },
        { property: 'agreement', verdict: 'holds', size: 'tiny' },
      ],
      solution: [
        ...minorityAsked,
        'deliver accept(ballot=2, value=v2) proposer2 → acceptor3',
        'deliver accept(ballot=2, value=v2) proposer2 → acceptor2',
      ],
    },
    {
      kind: 'ask',
      aim: 'repair',
      say: 'Two of three acceptors can choose a value. A proposer must hear of this value from at least one of them. How many acceptors must the proposer ask?',
      choices: ['One', 'Two', 'Three'],
      answer: 1,
      refutations: {
        0: {
          says: 'Here, proposer2 has asked one of them, acceptor3. But v1 was accepted by the other two.',
          steps: [...v1Chosen, ...minorityAsked],
        },
        2: {
          says: 'Three are more than it needs. Here, proposer2 has asked only acceptor3 and acceptor2, and the reply of acceptor2 reports v1.',
          steps: [...v1Chosen, ...minorityAsked, 'deliver prepare(ballot=2) proposer2 → acceptor2'],
        },
      },
      because:
        'Two plus two is four, which is more than three, so the two groups overlap. Asking all three would be safe, too, but then a single crash would block the protocol.',
    },
  ],
});

function acceptorsOf(view: ViewOf<typeof roles>, value: string) {
  return view.all('acceptor').filter(({ context }) => context.accepted?.value === value);
}

function acceptors(count: number): readonly string[] {
  return Array.from({ length: count }, (_, index) => `acceptor${index + 1}`);
}

function sharedBy(one: readonly string[], other: readonly string[]): number {
  return one.filter((member) => other.includes(member)).length;
}
