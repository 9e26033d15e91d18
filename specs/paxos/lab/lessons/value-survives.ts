import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';

/** A chosen value survives a second proposer. */
export const valueSurvives = lesson<typeof roles>({
  id: 'a-value-survives',
  title: "A value that can't be replaced",
  about: 'proposer2 wants another value and finds out that it is too late.',
  size: 'tiny',
  panes: ['network'],
  stages: [
    {
      kind: 'tell',
      say: 'Paxos chooses one value, without a fixed leader. Three acceptors decide, and a majority is enough. proposer1 wants v1.',
      parts: [
        {
          say: 'It starts a ballot, a numbered attempt. Two acceptors promise to ignore lower numbers.',
          steps: [
            'stimulus propose at proposer1',
            'deliver prepare(ballot=1) proposer1 → acceptor1',
            'deliver promise(ballot=1, accepted=null) acceptor1 → proposer1',
            'deliver prepare(ballot=1) proposer1 → acceptor2',
            'deliver promise(ballot=1, accepted=null) acceptor2 → proposer1',
          ],
        },
        {
          say: 'Two acceptors accept v1. It is chosen, although no process knows it yet.',
          steps: [
            'deliver accept(ballot=1, value=v1) proposer1 → acceptor1',
            'deliver accept(ballot=1, value=v1) proposer1 → acceptor2',
          ],
        },
        {
          say: 'Now proposer2 wants v2. It starts a higher ballot and has to ask a majority, too.',
          steps: [
            'stimulus propose at proposer2',
            'deliver prepare(ballot=2) proposer2 → acceptor3',
            'deliver promise(ballot=2, accepted=null) acceptor3 → proposer2',
          ],
        },
        {
          say: 'acceptor2 reports v1. So proposer2 gives up v2 and proposes v1.',
          steps: [
            'deliver prepare(ballot=2) proposer2 → acceptor2',
            'deliver promise(ballot=2, accepted={"ballot":1,"value":"v1"}) acceptor2 → proposer2',
          ],
        },
      ],
      goal: ({ view }) => view.process('proposer2').context.adopted?.value === 'v1',
      because: 'Any two majorities share an acceptor. That is why a chosen value is never lost.',
    },
    {
      kind: 'tell',
      say: 'The problem that Paxos solves is called consensus. Raft solves it for each place in its log. It has three parts.',
      parts: [
        {
          say: 'Agreement: no two different values are chosen. Ballot 2 chooses v1, just as ballot 1 did.',
          steps: [
            'deliver accept(ballot=2, value=v1) proposer2 → acceptor2',
            'deliver accept(ballot=2, value=v1) proposer2 → acceptor3',
          ],
        },
        {
          say: 'Validity: the chosen value is one that was proposed. The acceptors report v1, which proposer1 wanted. They may not invent a value.',
          steps: ['deliver accepted(ballot=2* acceptor2 → *'],
        },
        {
          say: 'Termination: a value is eventually chosen and learned. A majority has reported v1, so the learner knows it.',
          steps: ['deliver accepted(ballot=2* acceptor3 → *'],
        },
      ],
      goal: ({ view }) => view.all('learner').some(({ context }) => context.learned.length > 0),
      because:
        'Paxos and Raft always keep agreement and validity. Termination needs a majority that is up, and messages that arrive in time for long enough.',
      claims: [
        { property: 'agreement', verdict: 'holds' },
        { property: 'validity', verdict: 'holds' },
      ],
    },
  ],
});
