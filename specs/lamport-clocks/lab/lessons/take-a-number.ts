import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';
import { namesAbc } from '../../../vector-clocks/lab/three-processes.ts';

/** Processes agree on an order without a common clock. */
export const takeNumber = lesson<typeof roles>({
  id: 'take-a-number',
  title: 'Order without a clock',
  about:
    'Two processes want to print at once, and agree on who is first without looking at a clock.',
  size: 'tiny',
  panes: ['network'],
  looks: namesAbc,
  diagram: (view, id) => {
    const process = view.process(id === 'process1' ? id : 'process2');
    return {
      clock: [process.context.clock],
      note: (['requesting', 'critical'] as const).find((state) => process.matches(state)),
    };
  },
  stages: [
    {
      kind: 'tell',
      say: 'A and B share a printer, and A wants to print. They have no clock in common. So A counts to 1 and sends a request with this Lamport clock.',
      start: ['stimulus want at process1'],
      parts: [
        {
          say: 'B receives the request, counts to 2, and acknowledges it.',
          steps: ['deliver request(clock=1) process1 → process2'],
        },
        {
          say: 'Now B wants to print, too. Its request has the number 3.',
          steps: ['stimulus want at process2'],
        },
        {
          say: "A gets the acknowledgment, and prints in its critical section. B knows of A's request, so any request of B's has a higher number.",
          steps: ['deliver acknowledgement(clock=2) process2 → process1'],
        },
      ],
      goal: ({ view }) => view.process('process1').matches('critical'),
      because:
        'A process that has seen a request gives its own a higher number. So both put the requests in the same order, without a common clock.',
    },
    {
      kind: 'do',
      panes: ['actions'],
      say: 'A is printing, and B is next. Let B print.',
      goal: ({ view }) => view.process('process2').matches('critical'),
      hints: [
        'B needs an acknowledgment of its request and has to learn that A is done.',
        'Deliver its request and let A finish printing. Then deliver both messages to B.',
      ],
      solution: [
        'deliver request(clock=3) process2 → process1',
        'stimulus exit at process1',
        'deliver acknowledgement(clock=4) process1 → process2',
        'deliver release(clock=5) process1 → process2',
      ],
      because:
        'No process is in charge. Each knows all requests and sees when its own is the first.',
    },
    {
      kind: 'do',
      say: 'What if both ask at once? Give both requests the number 1, and see who prints.',
      afresh: true,
      goal: ({ view }) =>
        view
          .all('process')
          .every(({ context: { queue } }) =>
            Object.values(queue).every((number) => number === 1),
          ) && view.all('process').some((process) => process.matches('critical')),
      hints: [
        'Both processes have to send their requests before they receive one.',
        'Deliver both requests, and then the acknowledgments.',
      ],
      solution: [
        'stimulus want at process1',
        'stimulus want at process2',
        'deliver request(clock=1) process1 → process2',
        'deliver request(clock=1) process2 → process1',
        'deliver acknowledgement(clock=2) process2 → process1',
      ],
      because:
        'If the numbers are equal, the names decide: A comes before B. Any rule would do, if all processes use the same one.',
    },
  ],
});
