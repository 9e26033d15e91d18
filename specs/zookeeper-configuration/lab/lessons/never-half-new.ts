import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';

/** Settings change while a reader is in the middle of them. */
export const neverHalfNew = lesson<typeof roles>({
  id: 'never-half-new',
  title: 'Never half old, half new',
  about: 'The settings change while a program reads them.',
  size: 'parts',
  panes: ['network'],
  stages: [
    {
      kind: 'tell',
      say: 'reader1 needs two settings that belong together, such as the address of a database and its password. Each is a node in ZooKeeper. What if both change between the two reads?',
      parts: [
        {
          say: 'A third node, ready, says that the settings are complete. reader1 finds it and sets a watch: tell me when it is deleted.',
          steps: ['deliver exists* reader1 → service', 'deliver stat* service → reader1'],
        },
        {
          say: 'reader1 reads the first setting and asks for the second one.',
          steps: ['deliver getData* reader1 → service', 'deliver data* service → reader1'],
        },
        {
          say: 'At this moment, the writer changes the settings. First it deletes ready, and then it sets both.',
          steps: [
            'stimulus change at writer',
            'deliver delete* writer → service',
            'deliver setData*"value"* writer → service',
            'deliver setData*"limit"* writer → service',
          ],
        },
        {
          say: 'The second setting is new, and the first one that reader1 has is old. But before ZooKeeper sends it, the watch reports that ready is gone. So reader1 starts again.',
          steps: ['deliver getData* reader1 → service', 'deliver nodeDeleted* service → reader1'],
        },
      ],
      goal: ({ view }) =>
        view.process('reader1').context.parts.length === 0 &&
        view.process('service').context.nodes.every(({ data }) => data === 'version 2'),
      because:
        'ZooKeeper guarantees this order: a client hears of a change that it watches before it sees any later data.',
      claims: [{ property: 'neverMixed', verdict: 'holds' }],
    },
  ],
});
