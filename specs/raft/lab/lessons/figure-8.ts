import { lesson, reaches, violates } from '#faultline';
import type { roles } from '../../spec.ts';
import { textbookRuns } from '../textbook-runs.ts';

/** Lose a committed entry, as in figure 8 of the paper. */
export const figure8 = lesson<typeof roles>({
  id: 'figure-8',
  title: 'Raft: figure 8',
  about: 'Lose a committed entry, as in figure 8 of the paper.',
  panes: ['network', 'actions', 'failures'],
  stages: [
    {
      kind: 'do',
      aim: 'break',
      mutate: 'figure-8',
      say: 'Here, a leader commits an entry of an older term as soon as a majority stores it. Lose a committed entry, as in figure 8 of the paper.',
      goal: reaches('leaderCompleteness', (view) => {
        const servers = view.all('server').map(({ context }) => context);
        const { committed } = view.monitor('leaderCompleteness').context;
        const first: unknown = Array.isArray(committed) ? committed[0] : undefined;
        if (typeof first !== 'object' || first === null || !('term' in first)) return false;
        return servers.every(({ log }) => log[0]?.term !== first.term);
      }),
      formerGoal: violates('leaderCompleteness'),
      hints: [
        'server1 leads, is replaced by server2, leads again and commits. Then server2 returns with a newer last term, and overwrites the entry everywhere.',
      ],
      endsBadly: true,
      because:
        'An old entry is not safe just because a majority stores it. It becomes safe when the leader commits an entry of its own term after it.',
      solution: textbookRuns({ servers: 3 })[0]!.scenes.flatMap(({ steps }) => steps),
    },
  ],
  next: { title: 'Committed or just stored?', link: '#raft?n=committed-or-not.3' },
});
