import { lesson, type ProcessLook, type ViewOf } from '#faultline';
import type { roles } from '../../spec.ts';
import { clockLine } from '../../../vector-clocks/lab/looks.ts';
import { namesAbc } from '../../../vector-clocks/lab/three-processes.ts';

/** What each process says. */
const lines = { process1: 'Coffee?', process2: 'Yes, please!' };

/** A reply overtakes the message that it replies to. */
export const replyFirst = lesson<typeof roles>({
  id: 'the-reply-comes-first',
  title: 'The reply comes first',
  about: 'A reply overtakes its question. The receiver has to notice.',
  size: 'tiny',
  panes: ['network'],
  looks: Object.fromEntries(
    Object.entries(namesAbc).map(([id, own]) => [id, { ...own, look: (view) => chatOf(view, id) }]),
  ),
  stages: [
    {
      kind: 'tell',
      say: 'A, B and C are chatting, and messages can overtake. But "Yes, please!" makes no sense before "Coffee?"',
      parts: [
        {
          say: 'A asks everyone: "Coffee?" Clocks in this chat count only the messages sent, and this is A\'s first: [1,0,0].',
          steps: ['stimulus broadcast at process1'],
        },
        {
          say: 'The question reaches B, which shows it.',
          steps: [
            'deliver message(clock={"process1":1,"process2":0,"process3":0}) process1 → process2',
          ],
        },
        {
          say: 'B replies: "Yes, please!" Its clock is [1,1,0]: one message from A, and one of its own.',
          steps: ['stimulus broadcast at process2'],
        },
        {
          say: 'The reply reaches C first, and C holds it back. C is at [0,0,0], so it knows that a message from A is missing.',
          steps: [
            'deliver message(clock={"process1":1,"process2":1,"process3":0}) process2 → process3',
          ],
        },
        {
          say: 'The question arrives, and C shows both in the right order.',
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

/** The chat that a process shows, below its clock. A message that it holds back waits outside. */
function chatOf(view: ViewOf<typeof roles>, id: string): ProcessLook {
  const { clock = {}, held = [] } = view.all('process').find((one) => one.id === id)?.context ?? {};
  const shown = Object.entries(lines).filter(([from]) => clock[from] !== 0);
  const items = held.map(() => ({ text: lines.process2 }));
  return {
    state: clockLine(clock),
    value: shown.map(([by, text], index) => ({ text, by, color: index + 3 })),
    cells: items.length === 0 ? undefined : { kind: 'queue', label: 'held back', items },
  };
}
