import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';

/** A timeout repairs a lost message. */
export const lostQuestion = lesson<typeof roles>({
  id: 'a-lost-question',
  title: 'A question gets lost',
  about: 'The network loses a message, and a timeout repairs it.',
  size: 'tiny',
  panes: ['network'],
  stages: [
    {
      kind: 'tell',
      say: 'Is the other computer still up? To find out, the pinger sends it a ping and waits for a pong.',
      parts: [
        {
          say: 'The ping is on its way.',
          steps: ['stimulus play at pinger'],
        },
        {
          say: "But the network loses it, and the pinger doesn't notice.",
          steps: ['drop ping(round=1) pinger → ponger1'],
        },
        {
          say: 'It has only a timer. When the timer fires, it asks again.',
          steps: ['timeout pongTimeout at pinger'],
        },
        {
          say: 'This time, the ping arrives, and the answer comes back.',
          steps: [
            'deliver ping(round=1) pinger → ponger1',
            'deliver pong(round=1) ponger1 → pinger',
          ],
        },
      ],
      goal: ({ view }) => view.process('pinger').context.over === 1,
      because:
        'A lost message looks the same as a slow one. The pinger can only wait and ask again.',
    },
  ],
});
