import type { TextbookRun } from '#faultline';

const prepare = (proposer: string, acceptors: readonly string[]) => [
  `stimulus propose at ${proposer}`,
  ...acceptors.flatMap((acceptor) => [
    `deliver prepare* ${proposer} → ${acceptor}`,
    `deliver promise* ${acceptor} → ${proposer}`,
  ]),
];

const accept = (proposer: string, acceptors: readonly string[]) =>
  acceptors.map((acceptor) => `deliver accept(* ${proposer} → ${acceptor}`);

/** Two majorities, which share acceptor2. */
const first = ['acceptor1', 'acceptor2'];
const second = ['acceptor2', 'acceptor3'];

/** Why a proposer adopts the value of the highest ballot that it hears of. */
export const textbookRuns = (): readonly TextbookRun[] => [
  {
    title: 'If a Paxos proposer ignores an accepted value, two values are chosen.',
    violates: 'agreement',
    mutation: 'no-adopt',
    scenes: [
      { says: 'A majority promises ballot 1 to proposer1.', steps: prepare('proposer1', first) },
      { says: 'This majority accepts v1, so v1 is chosen.', steps: accept('proposer1', first) },
      {
        says: 'acceptor2 reports v1, but proposer2 keeps its own v2.',
        steps: prepare('proposer2', second),
      },
      { says: 'A majority accepts v2, so v2 is chosen, too.', steps: accept('proposer2', second) },
    ],
  },
];
