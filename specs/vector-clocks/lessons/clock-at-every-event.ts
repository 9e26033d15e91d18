import { lesson, type Goal, type ViewOf } from '#faultline';
import type { roles } from '../spec.ts';
import { events, namesAbc, numbersOf } from '../three-processes.ts';

const { a1, a2, a3, a4, b1, b2, b3, b4, c1, c2, c3, c4 } = events;

const hasHeardAll: Goal<ViewOf<typeof roles>> = ({ view }) =>
  numbersOf(view, 'process1').join() === '4,3,4';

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
      say: 'A, B and C share no clock, so they count events. [2,0,0] means: I know of two events at A, none at B and none at C.',
      start: [a1, b1, a2, b2],
      picks: 3,
      parts: [
        {
          say: 'At each event, a process adds one to its own count. Something happens at C: [0,0,1]. C knows nothing about the others yet.',
          steps: [c1],
          picks: 5,
        },
        {
          say: 'A and C carry on, each on its own. A reaches [3,0,0], and C reaches [0,0,2].',
          steps: [a3, c2],
          picks: 7,
        },
        {
          say: 'B sends C a message, and its clock with it. Sending is an event, too: [2,3,0].',
          steps: [b3],
          picks: 8,
        },
        {
          say: 'C receives it and learns all that B knew. It keeps the greater number in each place, then counts this event: [2,3,3].',
          steps: [c3],
          picks: 9,
        },
        { say: 'C tells A, and A catches up: [4,3,4].', steps: [b4, c4, a4], picks: 12 },
      ],
      goal: hasHeardAll,
      because: 'This list, with one count for each process, is a vector clock.',
    },
    {
      kind: 'tell',
      say: 'Pick an event. What could have caused it?',
      picks: 4,
      parts: [],
      goal: hasHeardAll,
      because:
        'Lines and arrows lead to an event from its past, and on to its future. Every other event is concurrent with it.',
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
      say: 'Let C learn of an event at A, without a message from A.',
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
