import { lesson, violates, type ViewOf } from '#faultline';
import type { roles } from '../../spec.ts';
import { participantsAsBanks } from '../banks.ts';

/** participant1 has voted yes, and participant2 has received prepare. */
const bothAsked = [
  'stimulus begin at coordinator',
  'deliver prepare coordinator → participant1',
  'stimulus chooseYes at participant1',
  'deliver prepare coordinator → participant2',
];

/** The coordinator has decided to commit, and bank A has timed out before it heard. */
const timedOut = [
  'deliver yes participant1 → coordinator',
  'deliver yes participant2 → coordinator',
  'timeout decisionTimeout at participant1',
];
const bothVoted = [...bothAsked, 'stimulus chooseYes at participant2'];
const bankBPaid = [...bothVoted, ...timedOut, 'deliver commit coordinator → participant2'];

/** When two-phase commit has to wait, and why there is no way around it. */
export const blocking = lesson<typeof roles>({
  id: 'two-phase-commit-blocks',
  number: 4,
  title: 'Two-phase commit blocks',
  about: "Crash one process at the worst moment and see why the others can't continue.",
  outcome:
    'say when two-phase commit blocks, and why a blocked participant must not decide on its own',
  panes: ['network', 'actions'],
  size: 'tiny',
  // Fewer timers, so fewer actions to choose from.
  parameters: { patient: true },
  looks: participantsAsBanks,
  stages: [
    {
      kind: 'do',
      say: 'Bank A is sending $100 to bank B. Either both commit, or both abort. The coordinator collects their votes and decides. Make bank A vote yes.',
      goal: ({ view }) => view.process('participant1').matches('prepared'),
      hints: [
        'First, ask the coordinator to commit.',
        'Then deliver prepare to bank A. Now it can vote yes.',
      ],
      because:
        'Bank A is prepared: it has agreed to commit if the coordinator decides so. It can no longer abort on its own.',
      solution: [
        'stimulus begin at coordinator',
        'deliver prepare coordinator → participant1',
        'stimulus chooseYes at participant1',
      ],
    },
    {
      kind: 'ask',
      say: 'Suppose the coordinator crashes now. Bank A voted yes. Can it decide without the coordinator?',
      choices: ['Yes: abort', 'Yes: commit, because it voted yes', 'No: it has to wait'],
      answer: 2,
      refutations: {
        0: {
          says: 'Here, the coordinator decided to commit, and then crashed. Bank A is in the same state as before, so it would abort here, too.',
          steps: [
            ...bothAsked,
            'stimulus chooseYes at participant2',
            'deliver yes participant1 → coordinator',
            'deliver yes participant2 → coordinator',
            'crash coordinator',
          ],
        },
        1: {
          says: 'Here, bank B voted no and aborted. Bank A is in the same state as before, so it would commit here, too.',
          steps: [
            ...bothAsked,
            'stimulus chooseNo at participant2',
            'deliver no participant2 → coordinator',
            'crash coordinator',
          ],
        },
      },
      because:
        "The coordinator may have decided before it crashed, and bank A can't know which way. So either choice could be wrong.",
      claims: [{ property: 'canBlock', verdict: 'holds', steps: 6 }],
    },
    {
      kind: 'do',
      panes: ['failures'],
      say: 'Both have to vote yes, and the coordinator has to crash before it decides. Leave both banks waiting for a crashed coordinator.',
      goal: ({ view }) =>
        arePreparedAlone(view) && view.process('coordinator').context.decision === null,
      formerGoal: ({ view }) => arePreparedAlone(view),
      hints: [
        'Make bank B vote yes, as you did with bank A.',
        'Once both have voted, click the coordinator and crash it.',
      ],
      endsBadly: true,
      because:
        'Both banks are blocked. Neither knows the decision, and the coordinator may be down for hours. Until then, the $100 stays locked.',
      claims: [{ property: 'neverBlocks', verdict: 'violated' }],
      solution: [
        'deliver prepare coordinator → participant2',
        'stimulus chooseYes at participant2',
        'crash coordinator',
      ],
    },
    {
      kind: 'foresee',
      panes: ['charts'],
      say: 'Bank A has voted yes, and the coordinator is down. Which state is bank A in after its wait times out?',
      process: 'participant1',
      then: ['timeout decisionTimeout at participant1'],
      answer: 'prepared',
      because:
        "Bank A stays prepared, so it is blocked. A timeout can't tell it whether to commit or abort, so it only asks for the decision. The states waiting and voting come before its vote.",
    },
    {
      kind: 'do',
      aim: 'break',
      say: 'This version never blocks: a prepared bank aborts when it times out. That sounds better, but it is worse. Make two processes decide differently.',
      mutate: 'unilateral-abort-after-yes',
      // The chart of this bug has a picture only without other changes.
      parameters: {},
      start: bothVoted,
      goal: violates('agreement'),
      hints: [
        'The coordinator commits when it has received both votes.',
        'Let bank A time out before the commit reaches it.',
      ],
      endsBadly: true,
      because:
        "A bank voted yes and then aborted on its own, but the decision is commit. Blocking is bad, but books that don't add up are worse.",
      claims: [
        {
          property: 'agreement',
          verdict: 'violated',
          steps: 8,
          mutation: 'unilateral-abort-after-yes',
        },
        { property: 'agreement', verdict: 'holds' },
      ],
      solution: timedOut,
      comparison: {
        title: 'A bank gives up, but the coordinator commits',
        property: 'agreement',
        shows: ['participant1', 'participant2'],
        endings: [
          { title: 'If only bank A gives up', says: 'Total: $200, not $100', steps: bankBPaid },
          {
            title: 'The same, but both wait',
            says: 'Total: $100',
            mutate: null,
            steps: [...bankBPaid, 'deliver commit coordinator → participant1'],
          },
        ],
      },
    },
  ],
});

function arePreparedAlone(view: ViewOf<typeof roles>): boolean {
  return (
    !view.process('coordinator').alive &&
    view.all('participant').every((participant) => participant.matches('prepared'))
  );
}
