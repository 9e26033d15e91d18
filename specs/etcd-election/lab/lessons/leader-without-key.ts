import { lesson, withTag } from '#faultline';
import type { roles } from '../../spec.ts';

/** A leader is replaced, and learns it from etcd. */
export const leaderWithoutKey = lesson<typeof roles>({
  id: 'leader-without-a-key',
  title: 'The old leader is ignored',
  about: 'Two candidates lead at the same time. etcd listens only to one of them.',
  size: 'small',
  parameters: { observes: true },
  panes: ['network'],
  stages: [
    {
      kind: 'tell',
      say: 'Two candidates want to lead. They ask etcd, a database that both can reach. Can there still be two leaders at once?',
      parts: [
        {
          say: 'candidate1 creates a key in etcd. etcd numbers its changes: the empty database was number 1, and the new key is number 2.',
          steps: stepsOfCall('candidate1', 1, 'stimulus campaign at candidate1'),
        },
        {
          say: 'candidate1 finds no older key, so it leads. The number of its key is its epoch.',
          steps: stepsOfCall('candidate1', 2),
        },
        {
          say: 'Each key belongs to a lease, a time limit, because a leader may crash. candidate1 is only slow, but its lease expires, too. etcd deletes its key.',
          steps: ['stimulus expire(lease=candidate1) at server'],
        },
        {
          say: "candidate2 creates a key and leads. But candidate1 doesn't know that yet. Now there are two leaders!",
          steps: [
            ...stepsOfCall('candidate2', 1, 'stimulus campaign at candidate2'),
            ...stepsOfCall('candidate2', 2),
          ],
        },
        {
          say: 'candidate1 wants to publish a result. Its request says: only if my key still exists. So etcd refuses it, and candidate1 learns that its time is over.',
          steps: stepsOfCall('candidate1', 3, 'stimulus proclaim at candidate1'),
        },
        {
          say: 'The observer wants to know whom to follow. It asks etcd for the oldest key and finds epoch 4.',
          steps: stepsOfCall('observer', 1, 'stimulus observe at observer'),
        },
      ],
      goal: ({ view }) =>
        withTag(view, 'candidate', 'leading')
          .map(({ id }) => id)
          .join() === 'candidate2' && view.process('observer').context.epochs.length === 1,
      because:
        'No election can stop an old leader at once. But a program that asks etcd can ignore it, because later leaders have higher epochs.',
    },
  ],
});

/** A process sends a request to etcd, and gets the reply. */
function stepsOfCall(process: string, call: number, ...before: readonly string[]) {
  return [
    ...before,
    `deliver txn(call=${call}* ${process} → server`,
    `deliver txnResponse(call=${call}* server → ${process}`,
  ];
}
