import { lesson, withTag, type ViewOf } from '#faultline';
import type { roles } from '../../spec.ts';
import { banks } from '../../../two-phase-commit/lab/banks.ts';

const shards = banks<ViewOf<typeof roles>>(['shard1', 'shard2'], (view, id) =>
  id === undefined
    ? view.process('coordinator1').context.decision
    : (view.all('shard').find((one) => one.id === id)?.context.branches.coordinator1?.decision ??
      null),
);

/**
 * The crash that blocks two-phase commit does not block a database whose processes are groups of
 * servers.
 */
export const unblocked = lesson<typeof roles>({
  id: 'unblocked-by-a-new-leader',
  title: 'The next leader knows the decision',
  about: 'The coordinator crashes at the worst moment, but its group knows what it decided.',
  size: 'tiny',
  panes: ['network'],
  looks: {
    coordinator1: { name: 'coordinator' },
    shard1: { ...shards.shard1, badge: undefined },
    shard2: { ...shards.shard2, badge: undefined },
  },
  stages: [
    {
      kind: 'tell',
      say: 'Bank A is sending $100 to bank B once more. Now they are two shards of one database. What if the coordinator crashes at the worst moment?',
      parts: [
        {
          say: 'The coordinator asks both banks. Each locks its account and agrees to commit if told to.',
          steps: [
            'stimulus begin at coordinator1',
            ...[1, 2].flatMap((place) => [
              `deliver prepare coordinator1 → shard${place}`,
              `timeout logging at shard${place}`,
              `deliver yes shard${place} → coordinator1`,
            ]),
          ],
        },
        {
          say: "The coordinator decides to commit, and crashes. It has written the decision to its log, but hasn't told anyone.",
          steps: [
            'crash coordinator1 during timeout logging at coordinator1, nothing sent, 1 write made',
          ],
        },
        {
          say: 'Bank A asks for the decision but gets no reply. Both accounts stay locked. With a single coordinator, this could last for hours.',
          steps: ['timeout decisionTimeout at shard1'],
          keeps: ['decisionRequest* → coordinator1'],
        },
        {
          say: 'A new leader finds the decision and tells the banks. The coordinator led a group of servers, and a majority has its log.',
          steps: [
            'restart coordinator1',
            'deliver commit coordinator1 → shard1',
            'deliver commit coordinator1 → shard2',
          ],
        },
      ],
      goal: ({ view }) =>
        view.all('shard').every(({ context }) => context.versions.length === 1) &&
        withTag(view, 'shard', 'uncertain').length === 0,
      because:
        'This is still two-phase commit, but no single crash can block it for long. Databases such as Spanner run the coordinator and every shard on a group of servers.',
    },
  ],
});
