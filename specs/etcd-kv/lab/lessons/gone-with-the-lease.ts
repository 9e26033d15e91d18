import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';

/** Keys disappear together with the lease of a process that is gone. */
export const goneWithTheLease = lesson<typeof roles>({
  id: 'gone-with-the-lease',
  title: 'Gone with the lease',
  about: 'A program disappears, and its keys clean up after themselves.',
  size: 'tiny',
  panes: ['network'],
  stages: [
    {
      kind: 'tell',
      say: "A program stores its address in etcd, so that others can find it. But if it crashes, it can't delete the address. Who does?",
      parts: [
        {
          say: 'One part of the program, the keeper, asks etcd for a lease. That is a time limit that the keeper has to extend again and again.',
          steps: ['deliver leaseGrant* keeper → server', 'deliver leaseGranted server → keeper'],
        },
        {
          say: 'Another part, client1, stores two keys, and attaches them to this lease. etcd creates both in one transaction, so others never see only one of them.',
          steps: [
            'stimulus put at client1',
            'deliver txn* client1 → server',
            'deliver txnResponse* server → client1',
          ],
        },
        {
          say: 'The keeper disappears. Now the lease is no longer extended.',
          steps: ['stimulus leave at keeper'],
        },
        {
          say: 'etcd counts the time down. When it is up, etcd deletes both keys at once.',
          steps: ['tick', 'tick', 'tick', 'timeout lease keeper at server'],
        },
      ],
      goal: ({ view }) => {
        const { keys, revision } = view.process('server').context.store;
        return keys.length === 0 && revision === 3;
      },
      because:
        "A program can't clean up after its own crash, but a lease can. Locks, elections and lists of servers in etcd all depend on leases.",
    },
  ],
});
