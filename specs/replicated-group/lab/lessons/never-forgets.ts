import { lesson, violates } from '#faultline';
import type { roles } from '../../spec.ts';

/** A group keeps what a majority has stored, even if its leader is lost. */
export const neverForgets = lesson<typeof roles>({
  id: 'never-forgets',
  title: 'The leader is gone, its work is not',
  about: 'A group of servers loses its leader right after it has stored an entry.',
  size: 'tiny',
  panes: ['network'],
  stages: [
    {
      kind: 'tell',
      say: 'A single server can crash and forget what it has stored. So several servers store the same log, and one of them leads. Here, the whole group is one process.',
      parts: [
        {
          say: 'The leader gets the entry v1. If it crashed now, v1 could be lost.',
          steps: ['stimulus elect(known=[]) at group', 'stimulus propose(known=["v1"]) at group'],
        },
        {
          say: 'A majority of the servers has stored v1. From now on, it must never get lost.',
          steps: ['stimulus replicate(log=["v1"]) at group'],
        },
        { say: 'The leader crashes. But v1 is still there.', steps: ['stimulus lose at group'] },
        {
          say: 'Any other server may lead next, as long as it has v1.',
          steps: ['stimulus elect(known=["v1"]) at group'],
        },
      ],
      goal: ({ view }) =>
        view.process('group').matches('led') && view.process('group').context.log.length === 1,
      because:
        'So the group behaves like one server that never forgets, but sometimes makes you wait. Raft achieves this with votes: a server votes only for a candidate whose log is at least as up to date as its own.',
    },
    {
      kind: 'do',
      aim: 'break',
      panes: ['actions'],
      say: "This version has a bug: any server can be elected. v1 is stored by a majority, and the leader has crashed. Elect a server that doesn't have v1.",
      mutate: 'anybody-leads',
      start: [
        'stimulus elect(known=[]) at group',
        'stimulus propose(known=["v1"]) at group',
        'stimulus replicate(log=["v1"]) at group',
        'stimulus lose at group',
      ],
      goal: violates('leaderCompleteness'),
      hints: ['Choose the election of a leader with an empty log.'],
      because:
        "The new leader doesn't know v1 and will put another entry in its place. So the group has lost an entry that a majority had stored.",
      solution: ['stimulus elect(known=[]) at group'],
    },
  ],
});
