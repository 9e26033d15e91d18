import { lesson, violates } from '#faultline';
import type { roles } from '../../spec.ts';

/** Why Lamport's mutual exclusion needs FIFO channels. */
export const overtaking = lesson<typeof roles>({
  id: 'no-fifo',
  title: "Lamport's mutex: no FIFO channels",
  about: 'Let one message overtake another, so that two processes print at once.',
  panes: ['network', 'actions'],
  stages: [
    {
      kind: 'do',
      aim: 'break',
      mutate: 'non-fifo',
      say: 'Here, a message can overtake an earlier one from the same sender. Make both processes print at once.',
      goal: violates('mutex'),
      hints: [
        'Let both ask at once. process1 wins the tie, but process2 only knows that once it has the request.',
        "Deliver process1's acknowledgment before its request.",
      ],
      endsBadly: true,
      because:
        'With FIFO channels, an acknowledgment proves that all earlier requests of its sender have arrived. Without them, a process enters before it knows of an older request.',
      claims: [
        { property: 'mutex', verdict: 'violated', steps: 6, mutation: 'non-fifo' },
        { property: 'mutex', verdict: 'holds' },
      ],
      solution: [
        'stimulus want at process1',
        'stimulus want at process2',
        'deliver request(clock=1) process2 → process1',
        'deliver acknowledgement(clock=2) process1 → process2',
        'deliver request(clock=1) process1 → process2',
        'deliver acknowledgement(clock=4) process2 → process1',
      ],
    },
  ],
  next: { title: 'Order without a clock', link: '#lamport-clocks?n=take-a-number.0' },
});
