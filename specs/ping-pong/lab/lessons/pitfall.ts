import { lesson, violates } from '#faultline';
import type { roles } from '../../spec.ts';

/** A timeout can't tell a dead process from a slow message. */
export const deadOrSlow = lesson<typeof roles>({
  id: 'dead-or-slow',
  title: 'Taking a timeout for a crash',
  about: 'The pinger declares the ponger dead, although the ping is just slow.',
  panes: ['network'],
  looks: {
    ponger1: {
      name: 'ponger',
      look: (view) => ({
        harm: view.process('pinger').matches('suspecting') ? 'alive, but declared dead' : undefined,
      }),
    },
  },
  stages: [
    {
      kind: 'tell',
      mutate: 'timeouts-guess',
      say: 'The pinger wants to know whether the ponger is still up.',
      parts: [
        { say: 'It sends a ping and starts a timer.', steps: ['stimulus play at pinger'] },
        {
          say: 'The timer fires while the ping is still on its way. The pinger gives up on the ponger.',
          steps: ['timeout pongTimeout at pinger'],
        },
      ],
      keeps: ['ping* pinger → *'],
      goal: violates('suspectsOnlyCrashed'),
      endsBadly: true,
      because: 'The ponger is fine. A timeout is only a guess.',
    },
  ],
});
