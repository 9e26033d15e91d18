import { lesson, violates } from '#faultline';
import type { roles } from '../../spec.ts';
import { noTokens } from '../no-tokens.ts';
import { acquires, expires } from '../steps.ts';

/** A frozen holder overwrites the next holder's change. */
export const noFence = lesson<typeof roles>({
  id: 'no-fencing-token',
  title: 'Trusting a lock without a fencing token',
  about: "A client wakes up after its lock has expired, and overwrites the next holder's change.",
  panes: ['network'],
  looks: noTokens,
  stages: [
    {
      kind: 'tell',
      mutate: 'no-fence-under-pause',
      say: 'Only the holder of the lock should write. The file takes that on trust.',
      parts: [
        { say: 'client1 gets the lock.', steps: acquires('client1') },
        { say: 'It freezes just before it writes, and its key expires.', steps: expires },
        {
          say: 'client2 gets the lock and adds eggs.',
          steps: [
            ...acquires('client2'),
            'stimulus work at client2',
            'deliver write* client2 → resource',
          ],
        },
        {
          say: 'client1 wakes up and writes its own version, with tea.',
          steps: [
            'resume client1',
            'stimulus work at client1',
            'deliver write* client1 → resource',
          ],
        },
      ],
      goal: violates('fencingSafety'),
      endsBadly: true,
      because: "client2's change is lost.",
    },
  ],
});

/** A clock that jumps forward ends a lease early. */
export const clockJump = lesson<typeof roles>({
  id: 'the-clock-jumps',
  title: 'Trusting the wall clock',
  about: "Redis's clock jumps forward, and a key expires while its holder still counts on it.",
  panes: ['network'],
  looks: {
    ...noTokens,
    client1: {
      ...noTokens.client1,
      look: (view) => ({
        harm: view.all('client').every((one) => one.hasTag('holding')) ? 'two holders' : undefined,
      }),
    },
  },
  stages: [
    {
      kind: 'tell',
      mutate: 'clock-jump',
      say: "A key expires after 30 ms, by Redis's clock.",
      parts: [
        { say: 'client1 gets the lock.', steps: acquires('client1') },
        {
          say: "Redis's clock is set forward, and the key expires at once. client1 can't tell.",
          steps: ['clockJump is done at server'],
        },
        { say: 'client2 finds no key and gets the lock, too.', steps: acquires('client2') },
      ],
      goal: violates('mutualExclusion'),
      endsBadly: true,
      because: 'Two clients hold the lock, and neither was slow.',
    },
  ],
});
