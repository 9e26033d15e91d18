import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';

/** A watcher loses its connection, but no change. */
export const nothingMissed = lesson<typeof roles>({
  id: 'nothing-missed',
  title: 'Nothing missed',
  about: 'The settings change while a program is disconnected. It learns of the change anyway.',
  size: 'tiny',
  panes: ['network'],
  stages: [
    {
      kind: 'tell',
      say: 'watcher1 keeps a copy of its settings, which are stored in etcd. What if they change just when its connection is lost?',
      parts: [
        {
          say: 'watcher1 reads the settings. With them, it gets the revision of etcd: the number of the last change, 1.',
          steps: ['deliver txn* watcher1 → server', 'deliver txnResponse* server → watcher1'],
        },
        {
          say: 'Then it asks for all changes from revision 2 on. From now on, etcd reports each change by itself.',
          steps: ['deliver watch* watcher1 → server'],
        },
        {
          say: 'watcher1 loses its connection.',
          steps: ['stimulus disconnect at watcher1'],
        },
        {
          say: 'At this moment, the settings change. etcd reports revision 2 on the old connection, so watcher1 misses it.',
          steps: [
            'stimulus write at writer',
            'deliver txn* writer → server',
            'deliver txnResponse* server → writer',
            'deliver watchResponse(watch=2* server → watcher1',
          ],
        },
        {
          say: 'watcher1 has a new connection. Its copy is at revision 1, so it requests all changes since then and gets the one that it missed.',
          steps: [
            'deliver watch(watch=3* watcher1 → server',
            'deliver watchResponse(watch=3* server → watcher1',
          ],
        },
      ],
      goal: ({ view }) => view.process('watcher1').context.last === 2,
      because:
        'If watcher1 asked for all changes from now on, it would miss this one and keep an old copy forever. So it has to say what it knows.',
    },
  ],
});
