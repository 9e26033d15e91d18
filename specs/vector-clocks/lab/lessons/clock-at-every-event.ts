import { lesson, type Goal, type ViewOf } from '#faultline';
import type { roles } from '../../spec.ts';
import { events, namesAbc, numbersOf } from '../three-processes.ts';

const { a1, a2, a3, a4, b1, b2, b3, b4, c1, c2, c3, c4 } = events;

const thirdComesLast = [a1, b1, a2, b2, c1, c2, b3, c3, a3];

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
      say: 'A, B and C share no clock, so they count events. Each keeps three numbers: the events that it knows of at A, at B and at C. All begin at [0,0,0].',
      picks: 0,
      parts: [
        {
          say: 'Something happens at A: [1,0,0]. At each event, a process adds one to its own number.',
          steps: [a1],
        },
        {
          say: "Something happens at B: [0,1,0]. B hasn't heard of A's event, so its first number is still 0.",
          steps: [b1],
        },
        {
          say: 'A sends B a message: [2,0,0]. Sending is an event, too, and the message carries these numbers.',
          steps: [a2],
        },
        {
          say: 'B receives the message: [2,2,0]. It keeps the greater number in each place, then counts this event.',
          steps: [b2],
        },
        {
          say: 'Something happens at C: [0,0,1]. C knows nothing about the others yet.',
          steps: [c1],
        },
        {
          say: 'A and C carry on, each on its own. A reaches [3,0,0], and C reaches [0,0,2].',
          steps: [a3, c2],
        },
        {
          say: 'B sends C a message, and its numbers with it: [2,3,0].',
          steps: [b3],
        },
        {
          say: 'C receives it and learns all that B knew. It keeps the greater number in each place, then counts this event: [2,3,3].',
          steps: [c3],
        },
        { say: 'C tells A, and A catches up: [4,3,4].', steps: [b4, c4, a4] },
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
      // Up to here, [3,0,0] is the only event that is concurrent with [2,3,3].
      start: [a1, b1, a2, b2, c1, a3, c2, b3, c3],
      choices: [
        'Yes: it comes earlier in the diagram',
        'No: the two are concurrent',
        'Yes: its numbers add up to less',
      ],
      answer: 1,
      refutations: {
        0: {
          says: 'Here, [3,0,0] comes later in the diagram, and all clocks are the same.',
          steps: thirdComesLast,
        },
        2: {
          says: 'Here, C reaches [2,3,3] before [3,0,0] has even happened, although 3 is less than 8.',
          steps: thirdComesLast,
        },
      },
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
        "C's clock counts an event at A, although C has received no message from A. A clock carries the whole past of its event.",
    },
  ],
});
