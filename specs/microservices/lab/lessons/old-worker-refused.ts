import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';

/** A worker that has lost the lock is refused by its number. */
export const oldWorkerRefused = lesson<typeof roles>({
  id: 'old-worker-refused',
  title: 'The number on the lock',
  about: 'Two workers handle the same order, and a service has to choose between them.',
  size: 'tiny',
  panes: ['network'],
  start: stepsUpToRequest('worker1', 1, 'idle'),
  stages: [
    {
      kind: 'tell',
      say: 'worker1 has taken a lock, so that it alone books the trip. The lock came with a number, the token 1. What if the request to service1 is slow?',
      parts: [
        {
          say: 'The lock expires before the request arrives. This is intended, because a crashed worker must not block the trip forever.',
          steps: ['timeout expiry at lock'],
        },
        {
          say: 'worker2 gets the lock, and with it the next number, 2. The log tells it where to continue. Now both workers believe that the trip is theirs!',
          steps: stepsUpToRequest('worker2', 2, 'forward'),
        },
        {
          say: "worker2's request is faster. service1 books and remembers the number 2.",
          steps: ['deliver exec(saga=log, fence=2) worker2 → service1'],
        },
        {
          say: "At last, worker1's request arrives, with the number 1. This is lower than 2, so service1 refuses it, and worker1 stops.",
          steps: [
            'deliver exec(saga=log, fence=1) worker1 → service1',
            'deliver stale(fence=1) service1 → worker1',
          ],
        },
      ],
      goal: ({ view }) =>
        view.process('worker1').matches('idle') && view.process('worker2').matches('running'),
      because:
        "A lock alone can't stop a worker that is late. The services can, because each lock comes with a higher number. It is called a fencing token.",
    },
  ],
});

/** A worker gets the lock, reads the log, and sends its request to the service. */
function stepsUpToRequest(worker: string, fence: number, mode: string): readonly string[] {
  return [
    `stimulus job at ${worker}`,
    `deliver acquire ${worker} → lock`,
    `deliver granted(fence=${fence}) lock → ${worker}`,
    `deliver claim(fence=${fence}) ${worker} → log`,
    `deliver claimed(mode=${mode}* log → ${worker}`,
    `deliver append* ${worker} → log`,
    `deliver appended* log → ${worker}`,
  ];
}
