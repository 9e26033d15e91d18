import { lesson, violates } from '#faultline';
import type { roles } from '../spec.ts';
import { namesAbc } from '../../vector-clocks/three-processes.ts';

/** A later message overtakes an earlier one. */
export const overtaken = lesson<typeof roles>({
  id: 'out-of-order',
  title: 'Expecting messages in order',
  about: 'A correction overtakes the message that it corrects.',
  panes: ['network'],
  looks: {
    process1: namesAbc.process1,
    process2: {
      ...namesAbc.process2,
      state: () => '',
      look: (view) => ({
        harm: view.monitor('causalDelivery').hasTag('violation') ? 'out of order' : undefined,
      }),
    },
  },
  stages: [
    {
      kind: 'tell',
      mutate: 'no-delay',
      say: 'A and B are chatting. B shows each message as soon as it arrives.',
      parts: [
        { say: 'A writes "Lunch at noon?"', steps: ['stimulus broadcast at process1'] },
        { say: 'Then A adds "Make it one."', steps: ['stimulus broadcast at process1'] },
        {
          say: 'The second message overtakes the first, and B shows it.',
          steps: ['deliver message(clock={"process1":2,* process1 → process2'],
        },
      ],
      keeps: ['message* process1 → process2'],
      goal: violates('causalDelivery'),
      endsBadly: true,
      because: 'B sees the correction before the message that it corrects.',
    },
  ],
});
