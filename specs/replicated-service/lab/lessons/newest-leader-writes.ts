import { lesson, reaches, violates } from '#faultline';
import { leadersAmong } from '../../properties.ts';
import type { roles } from '../../spec.ts';

/** Two leaders, and replicas that obey only the newer one. */
export const newestLeaderWrites = lesson<typeof roles>({
  id: 'newest-leader-writes',
  title: 'Two leaders, one log',
  about: 'The old leader still accepts changes. The other replicas have to stop it.',
  size: 'small',
  parameters: { ordered: false },
  panes: ['network'],
  stages: [
    {
      kind: 'tell',
      say: 'Three replicas store the same data. One of them leads: it accepts changes, and a majority has to store each of them. The process called election decides which replica leads.',
      parts: [
        {
          say: 'It chooses replica1. Each new leader gets a higher number, its epoch. replica2 joins epoch 1, so replica1 has a majority and leads.',
          steps: stepsOfElection('replica1', 1, 'replica2'),
        },
        {
          say: 'replica1 seems to be dead, so replica2 is chosen for epoch 2, and replica3 joins it. But replica1 was only slow. Now there are two leaders!',
          steps: stepsOfElection('replica2', 2, 'replica3'),
        },
        {
          say: 'A client sends command a to the old leader. It asks replica3 to store it, too. But replica3 has joined epoch 2 and refuses.',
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
        "Two leaders can't be avoided, but each needs a majority for every change. Any two majorities share a replica, and it obeys only the newest epoch.",
    },
    {
      kind: 'do',
      aim: 'break',
      panes: ['actions'],
      say: "There are two leaders again, and a majority has stored replica2's command a. This version has a bug: replicas obey older epochs, too. Let replica1 overwrite it with a command of its own.",
      mutate: 'no-fence',
      start: [
        ...stepsOfElection('replica1', 1, 'replica2'),
        ...stepsOfElection('replica2', 2, 'replica3'),
        'stimulus request(command=v2) at replica2',
        'deliver append(epoch=2, log=[{* replica2 → replica3',
        'deliver appended(epoch=2, length=1) replica3 → replica2',
      ],
      goal: reaches(
        'fencingSafety',
        (view) =>
          view.all('replica').filter(({ context }) => context.copy.log[0]?.term === 1).length >= 2,
      ),
      formerGoal: violates('fencingSafety'),
      hints: [
        'Let a client send a command to replica1, which asks the others to store it.',
        "Let replica3 get the log with replica1's command.",
      ],
      because:
        "Now a majority has replica1's command in the place of command a, although a client was told that command a is stored. The epoch would have prevented this: it works like the fencing token of a lock.",
      solution: [
        'stimulus request(command=v1) at replica1',
        'deliver append(epoch=1, log=[{"term":1,"command":"v1"}]) replica1 → replica3',
      ],
    },
  ],
});

/** A replica is elected, and leads as soon as another one has joined it. */
function stepsOfElection(leader: string, epoch: number, other: string): readonly string[] {
  return [
    `stimulus elect(replica=${leader}) at election`,
    `deliver becomeLeader(epoch=${epoch}) election → ${leader}`,
    `deliver join(epoch=${epoch}) ${leader} → ${other}`,
    `deliver joined(epoch=${epoch}* ${other} → ${leader}`,
  ];
}
