import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';

/** Two clients hold the same lock, and only the number of the lock protects the file. */
export const lockForTwo = lesson<typeof roles>({
  id: 'a-lock-for-two',
  title: 'One lock, two holders',
  about: "A frozen client doesn't notice that its lock has expired. A number saves the file.",
  size: 'small',
  panes: ['network'],
  stages: [
    {
      kind: 'tell',
      say: "Only the holder of the lock may change the file. Redis doesn't number the holders, so we add a counter that does.",
      parts: [
        {
          say: 'client1 gets the lock, and with it the number 1. That number is its fencing token.',
          steps: [
            'stimulus acquire at client1',
            'deliver set(token={"client":"client1","attempt":1}) client1 → server',
            'deliver ok(token={"client":"client1","attempt":1}, fence=1) server → client1',
          ],
        },
        {
          say: 'Then client1 freezes, say for garbage collection.',
          steps: ['pause client1'],
        },
        {
          say: "Time passes, and client1's key runs out. It has to, or a crashed client would keep the lock forever.",
          steps: ['tick', 'tick', 'tick', 'timeout ttl at server'],
        },
        {
          say: 'client2 gets the lock, too, with token 2. Now both believe that they hold it!',
          steps: [
            'stimulus acquire at client2',
            'deliver set(token={"client":"client2","attempt":1}) client2 → server',
            'deliver ok(token={"client":"client2","attempt":1}, fence=2) server → client2',
          ],
        },
        {
          say: 'client2 adds eggs to the file.',
          steps: ['stimulus work at client2', 'deliver write(fence=2) client2 → resource'],
        },
        {
          say: 'client1 wakes up and writes, but the file refuses. It has seen token 2, and client1 only has token 1.',
          steps: [
            'resume client1',
            'stimulus work at client1',
            'deliver write(fence=1) client1 → resource',
          ],
        },
      ],
      goal: ({ view }) => view.inFlight('stale').length === 1,
      because:
        'A lock that expires can have two holders. The fencing token still protects the file.',
    },
  ],
});
