import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';
import { noTokens } from '../no-tokens.ts';
import { acquires, expires } from '../steps.ts';

const releases = ['resume client1', 'stimulus release at client1'];

/** One bar tells the time: that of the key. */
const plain = { ...noTokens.client1, bar: undefined };

/**
 * A slow client deletes the key of the next holder, unless the server compares before it deletes.
 */
export const wrongLock = lesson<typeof roles>({
  id: 'the-wrong-lock',
  title: 'Releasing the wrong lock',
  about: 'A slow client gives back a lock that is no longer its own and lets a third client in.',
  size: 'large',
  panes: ['network'],
  looks: {
    ...noTokens,
    client1: plain,
    client3: plain,
    client2: {
      ...plain,
      look: (view) => {
        const isRobbed =
          view.process('client2').hasTag('holding') &&
          view.process('server').context.key?.client !== 'client2';
        return { harm: isRobbed ? 'its key was deleted' : undefined };
      },
    },
  },
  stages: [
    {
      kind: 'tell',
      mutate: 'plain-del',
      say: 'To give the lock back, a client deletes its key in Redis. What could go wrong?',
      parts: [
        { say: 'client1 sets the key and holds the lock.', steps: acquires('client1') },
        {
          say: "client1 freezes, and its key runs out. Keys expire after 30 ms, so that a dead client can't keep the lock.",
          steps: expires,
        },
        { say: 'client2 sets the key. The lock is now its own.', steps: acquires('client2') },
        {
          say: "client1 wakes up and deletes the key. But it was client2's!",
          steps: [...releases, 'deliver del client1 → server'],
        },
        { say: 'client3 finds no key and walks right in.', steps: acquires('client3') },
      ],
      goal: ({ view }) =>
        view.process('client2').hasTag('holding') && view.process('client3').hasTag('holding'),
      endsBadly: true,
      because:
        'client2 and client3 both hold the lock, and neither was slow. client1 released a lock that was no longer its own.',
    },
    {
      kind: 'tell',
      mutate: null,
      start: [...acquires('client1'), ...expires, ...acquires('client2')],
      say: 'Go back to the moment before client1 wakes up. This time, Redis checks whose key it is before it deletes it.',
      parts: [
        {
          say: "client1 wakes up and gives the lock back. It tells Redis: delete the key, but only if it's still mine.",
          steps: releases,
        },
        {
          say: "Redis compares: the key is client2's, so it stays.",
          steps: ['deliver compareAndDelete* client1 → server'],
        },
        {
          say: 'client3 asks for the lock and is turned away.',
          steps: [
            'stimulus acquire at client3',
            'deliver set* client3 → server',
            'deliver nil* server → client3',
          ],
        },
      ],
      goal: ({ view }) =>
        view.process('server').context.key?.client === 'client2' &&
        view.process('client3').context.token.attempt === 1 &&
        view.process('client3').matches('idle'),
      because:
        'With compare-and-delete, a client can only release its own lock. Redis must do both in one step: between a GET and a DEL, the key could change hands.',
      claims: [{ property: 'ownerOnlyRelease', verdict: 'holds', size: 'small' }],
    },
  ],
});
