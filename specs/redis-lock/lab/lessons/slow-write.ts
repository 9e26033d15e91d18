import { lesson, violates } from '#faultline';
import type { roles } from '../../spec.ts';
import { noTokens } from '../no-tokens.ts';
import { acquires } from '../steps.ts';

/** The lock works, and a change is lost anyway. */
export const slowWrite = lesson<typeof roles>({
  id: 'a-write-is-lost',
  title: 'A write is lost',
  about:
    "The clients take turns, as they should. But a slow write erases the next holder's change.",
  panes: ['network'],
  looks: noTokens,
  stages: [
    {
      kind: 'tell',
      mutate: 'no-fence',
      parameters: { timed: true },
      say: 'The lock is there to protect the file. Is it enough that the clients take turns?',
      keeps: ['write* client1 → resource'],
      parts: [
        {
          say: 'client1 gets the lock and writes in time. But its write is slow.',
          steps: [...acquires('client1'), 'stimulus work at client1'],
        },
        {
          say: "client1's lease runs out, and then its key expires. Its write is still on the way.",
          steps: ['tick', 'tick', 'timeout validity at client1', 'tick', 'timeout ttl at server'],
        },
        { say: 'client2 gets the lock. It is the only holder.', steps: acquires('client2') },
      ],
      goal: ({ view }) => view.process('client2').hasTag('holding'),
      because: 'The lock has done its job. But the file knows nothing about the lock.',
    },
    {
      kind: 'do',
      aim: 'break',
      panes: ['actions'],
      say: 'Each write replaces the whole file. Let client2 write, and then lose its change.',
      goal: violates('fencingSafety'),
      hints: [
        "The last write wins. Leave client1's write on its way for now.",
        "Let client2 write and deliver its write. Then deliver client1's.",
      ],
      endsBadly: true,
      because: "client2's eggs are gone, although no two clients ever held the lock at once.",
      solution: [
        'stimulus work at client2',
        'deliver write(fence=2) client2 → resource',
        'deliver write(fence=1) client1 → resource',
      ],
    },
  ],
});
