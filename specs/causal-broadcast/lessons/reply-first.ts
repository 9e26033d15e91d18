import { lesson } from '#faultline';
import type { roles } from '../spec.ts';
import { namesAbc } from '../../vector-clocks/three-processes.ts';

/** A reply overtakes the message that it replies to. */
export const replyFirst = lesson<typeof roles>({
  id: 'the-reply-comes-first',
  title: 'The reply comes first',
  about: 'A reply overtakes its question. The receiver has to notice.',
  size: 'tiny',
  panes: ['network'],
  looks: namesAbc,
  stages: [
    {
      kind: 'tell',
      say: 'A, B and C are chatting. "Yes, please!" makes no sense before "Coffee?", but the network can deliver messages in any order.',
      parts: [
        {
          say: 'A asks everyone: "Coffee?" Here, clocks count only messages sent. This is A\'s first: [1,0,0].',
          steps: ['stimulus broadcast at process1'],
        },
        {
          say: 'The question reaches B, which shows it.',
          steps: [
            'deliver message(clock={"process1":1,"process2":0,"process3":0}) process1 → process2',
          ],
        },
        {
          say: 'B replies "Yes, please!" with [1,1,0]: one message from A, and one of its own.',
          steps: ['stimulus broadcast at process2'],
        },
        {
          say: 'The reply reaches C first. C is at [0,0,0], so it knows that a message from A is missing. It holds the reply back.',
          steps: [
            'deliver message(clock={"process1":1,"process2":1,"process3":0}) process2 → process3',
          ],
        },
        {
          say: 'Now the question arrives, and C shows both messages, in the right order.',
          steps: [
            'deliver message(clock={"process1":1,"process2":0,"process3":0}) process1 → process3',
          ],
        },
      ],
      goal: ({ view }) => view.process('process3').context.clock.process2 === 1,
      because:
        'Each message says which messages its sender had seen. So a receiver knows what is missing.',
    },
  ],
});
