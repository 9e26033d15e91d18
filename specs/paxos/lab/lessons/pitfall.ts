import { lesson, violates } from '#faultline';
import type { roles } from '../../spec.ts';

const asks = (proposer: string, acceptor: string) => [
  `stimulus propose at ${proposer}`,
  `deliver prepare* ${proposer} → ${acceptor}`,
  `deliver promise* ${acceptor} → ${proposer}`,
];
const accept = (proposer: string, ...acceptors: readonly string[]) =>
  acceptors.map((acceptor) => `deliver accept(* ${proposer} → ${acceptor}`);

/** A proposer that asks a minority can miss the chosen value. */
export const noMajority = lesson<typeof roles>({
  id: 'no-majority',
  title: 'Deciding without a majority',
  about: 'A proposer asks only one acceptor, and misses the value that was chosen.',
  panes: ['network'],
  stages: [
    {
      kind: 'tell',
      mutate: 'minority-promise',
      say: 'Only one value may ever be chosen. To save time, these proposers ask just one acceptor what has happened so far.',
      parts: [
        {
          say: 'proposer1 asks acceptor1, which knows of no value.',
          steps: asks('proposer1', 'acceptor1'),
        },
        {
          say: 'So it proposes v1. A majority accepts, and v1 is chosen.',
          steps: accept('proposer1', 'acceptor1', 'acceptor2'),
        },
        {
          say: "proposer2 asks acceptor3. It alone hasn't heard of v1.",
          steps: asks('proposer2', 'acceptor3'),
        },
        {
          say: 'So it proposes v2. A majority accepts that, too.',
          steps: accept('proposer2', 'acceptor3', 'acceptor2'),
        },
      ],
      goal: violates('agreement'),
      endsBadly: true,
      because: 'Two values are chosen. Any majority would have told proposer2 about v1.',
    },
  ],
});
