import { lesson } from '#faultline';
import type { roles } from '../spec.ts';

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
      say: "Only the holder of the lock may change the file. Redis's lock has no numbers of its own, so we add a counter that numbers the holders.",
      parts: [
        {
          say: 'client1 gets the lock. Our counter gives it the number 1: its fencing token.',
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
          say: 'After 30 ms, its key expires. It has to, or a crashed client would keep the lock forever.',
          steps: ['tick', 'tick', 'tick', 'timeout ttl at server'],
        },
        {
          say: 'client2 gets the lock, with token 2. Now both believe that they hold it!',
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
          say: 'client1 wakes up and writes, too. But the file has seen token 2, so it refuses token 1.',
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
