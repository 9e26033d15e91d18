import { lesson } from '#faultline';
import type { roles } from '../spec.ts';
import { events, namesAbc, numbersOf } from '../three-processes.ts';

const { a1, a2, a3, a4, b1, b2, b3, b4, c1, c2, c3, c4 } = events;

/** The rules of vector clocks, and how to read the past and the future of an event from them. */
export const clockAtEveryEvent = lesson<typeof roles>({
  id: 'a-clock-at-every-event',
  title: 'Vector clocks',
  about: 'Three processes count events. Their counts tell which event could have caused which.',
  outcome: 'tell from two vector clocks whether one event could have caused the other',
  size: 'small',
  parameters: { rounds: 4, crashes: 0, addressed: true },
  panes: ['network'],
  looks: namesAbc,
  diagram: (view, id) => ({ clock: numbersOf(view, id) }),
  stages: [
    {
      kind: 'tell',
      say: 'A, B and C share no clock. Each counts the events it knows of at A, B and C.',
      parts: [
        { say: 'Something happens at A. A adds one to its own count: [1,0,0].', steps: [a1] },
        { say: 'Something happens at B: [0,1,0]. B knows nothing about A yet.', steps: [b1] },
        { say: 'A sends B a message, with its clock. Sending counts, too: [2,0,0].', steps: [a2] },
        {
          say: 'B receives it. B keeps the greater number in each place, then counts this event: [2,2,0].',
          steps: [b2],
        },
      ],
      goal: ({ view }) => numbersOf(view, 'process2').join() === '2,2,0',
      because:
        '[2,2,0] means: I know of two events at A, two at B and none at C. This list is a vector clock.',
    },
    {
      kind: 'tell',
      say: 'Watch [2,2,0]. Which events could it cause?',
      picks: 4,
      parts: [
        { say: 'C and A carry on. Neither has heard from B.', steps: [c1, a3, c2] },
        {
          say: 'B writes to C. Now C knows all that B knew.',
          steps: [b3, c3],
        },
        { say: 'C tells A. Now pick any event: what led to it?', steps: [b4, c4, a4] },
      ],
      goal: ({ view }) => numbersOf(view, 'process1').join() === '4,3,4',
      because:
        'Lines and arrows lead to an event from its past, and from it to its future. Every other event is concurrent with it.',
    },
    {
      kind: 'ask',
      aim: 'judge',
      say: 'Could [3,0,0] have caused [2,3,3]?',
      picks: 4,
      choices: [
        'Yes: it comes earlier in the diagram',
        'Yes: its numbers add up to less',
        'No: the two are concurrent',
      ],
      answer: 2,
      because:
        "[3,0,0] is A's third event, and C knows of only two. A cause always has a smaller clock: no number is greater, and at least one is smaller.",
      claims: [
        { property: 'clockCondition', verdict: 'holds' },
        { property: 'strongClockCondition', verdict: 'holds' },
      ],
    },
    {
      kind: 'do',
      panes: ['actions'],
      say: 'Your turn. Let C learn of an event at A, without any message from A to C.',
      afresh: true,
      goal: ({ view }) => {
        const { clock, log } = view.process('process3').context;
        return clock.process1 !== 0 && log.every(({ sentBy }) => sentBy?.process !== 'process1');
      },
      hints: [
        'B can pass the news on.',
        'Send a message from A to B and deliver it. Then send one from B to C.',
      ],
      solution: [
        a2,
        'deliver message(clock={"process1":1,"process2":0,"process3":0}, sentBy={"process":"process1","number":1}) process1 → process2',
        b3,
        'deliver message(clock={"process1":1,"process2":2,"process3":0}, sentBy={"process":"process2","number":2}) process2 → process3',
      ],
      because:
        "C's clock counts an event at A, although A never wrote to C. A clock carries the whole past of its event.",
    },
  ],
});
