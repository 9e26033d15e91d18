import { lesson, violates } from '#faultline';
import type { roles } from '../../spec.ts';

const lines = ['Lunch at noon?', 'Make it one.'];

/** A later message overtakes an earlier one. */
export const overtaken = lesson<typeof roles>({
  id: 'out-of-order',
  title: 'Expecting messages in order',
  about: 'A correction overtakes the message that it corrects.',
  panes: ['network'],
  looks: {
    process1: {
      name: 'A',
      state: () => '',
      look: (view) => ({
        value: lines.slice(0, view.process('process1').context.clock.process1),
      }),
    },
    process2: {
      name: 'B',
      state: () => '',
      look: (view) =>
        view.monitor('causalDelivery').hasTag('violation')
          ? { value: lines.slice(1), harm: 'out of order' }
          : { value: [] },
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
