import { lesson, violates } from '#faultline';
import type { roles } from '../../spec.ts';

/** Leadership that ends by itself. */
export const leaderForAWhile = lesson<typeof roles>({
  id: 'leader-for-a-while',
  title: 'Leader for a while',
  about: 'A leader crashes without a word, and another one takes over at the right moment.',
  size: 'tiny',
  parameters: { writes: true, crashes: 1 },
  panes: ['network'],
  stages: [
    {
      kind: 'tell',
      say: 'Two programs can change the same file, but only one of them may do so at a time: the leader. A third process, the store, decides which one.',
      parts: [
        {
          say: 'The store gives candidate1 a lease: the right to lead for a limited time.',
          steps: [
            'stimulus stand at candidate1',
            'deliver acquire candidate1 → store',
            'deliver granted(epoch=1) store → candidate1',
            'stimulus act at candidate1',
            'deliver write(fence=1) candidate1 → resource',
          ],
        },
        {
          say: "candidate1 crashes and can't tell the store. So the store still refuses candidate2.",
          steps: [
            'crash candidate1',
            'stimulus stand at candidate2',
            'deliver acquire candidate2 → store',
            'deliver refused store → candidate2',
          ],
        },
        {
          say: "After a while, the lease expires. It doesn't matter whether candidate1 has crashed, or is only slow: its time is over.",
          steps: [
            'tick',
            'timeout retryPeriod at candidate2',
            'tick',
            'tick',
            'tick',
            'timeout ttl at store',
          ],
        },
        {
          say: 'candidate2 asks again, gets the next lease, and leads.',
          steps: [
            'stimulus stand at candidate2',
            'deliver acquire candidate2 → store',
            'deliver granted(epoch=2) store → candidate2',
          ],
        },
      ],
      goal: ({ view }) => view.process('candidate2').matches('leader'),
      because:
        "A lease ends by itself, so a crashed leader can't block the others for long. A leader that is up renews its lease in time.",
    },
    {
      kind: 'do',
      aim: 'break',
      panes: ['actions'],
      say: "This version has a bug: candidate1 counts its lease from the store's reply, which arrived when half of it was over. Make candidate2 a leader, too.",
      parameters: {},
      mutate: 'deadline-from-reply',
      start: [
        'stimulus stand at candidate1',
        'deliver acquire candidate1 → store',
        'tick',
        'tick',
        'deliver granted(epoch=1) store → candidate1',
      ],
      goal: violates('singleLeader'),
      hints: [
        'The store grants the next lease when the first one has expired. Let time pass until its timer fires.',
        'Then let candidate2 ask for the lease and deliver its acquire and the reply.',
      ],
      because:
        "Two leaders at once. So a leader has to count from its request: the store can't have granted the lease earlier than that.",
      claims: [
        {
          property: 'singleLeader',
          verdict: 'violated',
          mutation: 'deadline-from-reply',
          steps: 11,
        },
        { property: 'singleLeader', verdict: 'holds' },
      ],
      solution: [
        'tick',
        'tick',
        'timeout ttl at store',
        'stimulus stand at candidate2',
        'deliver acquire candidate2 → store',
        'deliver granted(epoch=2) store → candidate2',
      ],
    },
  ],
});
