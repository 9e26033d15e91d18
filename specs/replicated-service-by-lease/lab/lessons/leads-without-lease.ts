import { lesson } from '#faultline';
import { leadersAmong } from '../../../replicated-service/properties.ts';
import type { roles } from '../../spec.ts';

const expiry = ['timeout ttl at store', 'timeout alarm 1 at candidate1'];

/** A replica leads although its lease has ended. */
export const leadsWithoutLease = lesson<typeof roles>({
  id: 'leads-without-a-lease',
  title: 'The last to know',
  about: 'A lease has expired, but the replica that led because of it continues to lead.',
  size: 'tiny',
  parameters: { replicas: 3 },
  panes: ['network'],
  stages: [
    {
      kind: 'tell',
      say: 'One of three replicas has to lead, for as long as it has a lease. candidate1 asks for the lease on behalf of replica1, and candidate2 for replica2.',
      parts: [
        {
          say: 'candidate1 gets lease 1 and tells replica1 to lead. replica2 follows, so replica1 has a majority.',
          steps: stepsOfLease(1, 'replica2'),
        },
        {
          say: "The lease expires. The store and candidate1 know it, but replica1 doesn't. It still leads.",
          steps: expiry,
        },
        {
          say: 'candidate2 gets lease 2, so replica2 leads, and replica3 follows it. Now there are two leaders!',
          steps: stepsOfLease(2, 'replica3'),
        },
        {
          say: 'replica1 gets command a and asks replica3 to store it. But replica3 has seen lease 2 and refuses.',
          steps: [
            'stimulus request(command=v1) at replica1',
            'deliver append(epoch=1, log=[{* replica1 → replica3',
            'deliver refused(epoch=1) replica3 → replica1',
          ],
        },
      ],
      goal: ({ view }) =>
        leadersAmong(view)
          .map(({ id }) => id)
          .join() === 'replica2' && view.process('replica1').context.copy.log.length === 1,
      because:
        'Because of the time limit, two leaders are rare. Because of the number of the lease, they are harmless.',
    },
    {
      kind: 'ask',
      aim: 'repair',
      say: 'candidate1 noticed at once that its lease had expired. Would it be enough to tell replica1?',
      choices: ['Yes: replica1 would stop in time', 'No: the message may arrive too late'],
      answer: 1,
      refutations: {
        0: {
          says: 'Here, replica2 already leads, and nothing has reached replica1 since the lease expired. A warning from candidate1 could still be on its way.',
          steps: [
            ...stepsOfLease(1, 'replica2'),
            ...stepsOfLease(2, 'replica3').toSpliced(1, 0, ...expiry),
          ],
        },
      },
      because:
        'A message can be slow, and replica1 can be paused. A process can never be sure that another one has stopped. So the others have to refuse the old leader themselves.',
    },
  ],
});

/** A candidate gets the lease, and its replica leads as soon as another one has joined it. */
function stepsOfLease(number: number, other: string): readonly string[] {
  const candidate = `candidate${number}`;
  const replica = `replica${number}`;
  return [
    `stimulus stand at ${candidate}`,
    `deliver acquire ${candidate} → store`,
    `deliver granted(epoch=${number}) store → ${candidate}`,
    `deliver becomeLeader(epoch=${number}) ${candidate} → ${replica}`,
    `deliver join(epoch=${number}) ${replica} → ${other}`,
    `deliver joined(epoch=${number}* ${other} → ${replica}`,
  ];
}
