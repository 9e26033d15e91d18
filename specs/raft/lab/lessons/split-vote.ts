import { lesson, reaches } from '#faultline';
import type { roles } from '../../spec.ts';

/** Keep any server from ever becoming leader. */
export const splitVote = lesson<typeof roles>({
  id: 'split-vote',
  title: 'Raft: the split vote',
  about: 'Keep any server from ever becoming leader.',
  panes: ['network', 'actions', 'check'],
  parameters: { once: true, terms: 1, candidates: 3, entries: 0 },
  stages: [
    {
      kind: 'do',
      aim: 'break',
      say: 'All three servers may stand for election at once. Afterward, ask the checker whether that violates a property. Split the vote: make all three candidates in the same term.',
      goal: reaches('elects', (view) => {
        const term = view.process('server1').context.currentTerm;
        return view
          .all('server')
          .every((one) => one.matches('candidate') && one.context.currentTerm === term);
      }),
      formerGoal: ({ view }) => view.all('server').every((one) => one.matches('candidate')),
      hints: [
        'Let all three servers time out before any vote request is delivered. Then choose “Check every state” and look at the property elects.',
      ],
      because:
        'A split vote elects no leader. Raft therefore randomizes its timeouts, which makes repeated split votes unlikely but not impossible.',
      solution: [
        'timeout electionTimeout at server1',
        'timeout electionTimeout at server2',
        'timeout electionTimeout at server3',
      ],
    },
  ],
});
