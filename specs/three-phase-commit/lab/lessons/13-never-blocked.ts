import { lesson, violates, type ViewOf } from '#faultline';
import type { roles } from '../../spec.ts';
import { participantsAsBanks } from '../../../two-phase-commit/lab/banks.ts';

/** Both participants have voted yes. The votes are still in flight. */
const bothVoted = [
  'stimulus begin at coordinator',
  'deliver canCommit coordinator → participant1',
  'stimulus chooseYes at participant1',
  'deliver canCommit coordinator → participant2',
  'stimulus chooseYes at participant2',
];
/** The coordinator has both votes. */
const votesCounted = [
  ...bothVoted,
  'deliver yes participant1 → coordinator',
  'deliver yes participant2 → coordinator',
];
const takenOver = [
  'timeout leaderTimeout at participant1',
  'deliver stateRequest participant1 → participant2',
  'timeout leaderTimeout at participant2',
  'deliver stateReport(phase=waiting) participant2 → participant1',
  'deliver abort participant1 → participant2',
];
const abortedByQuorum = [
  ...takenOver.slice(0, -1),
  'deliver preAbort participant1 → participant2',
  'deliver preAbortAck participant2 → participant1',
  'deliver abort participant1 → participant2',
];
const cutOff = 'partition coordinator participant1 | participant2';

/** What the additional phase is good for, what breaks it, and why Paxos does it differently. */
export const neverBlocked = lesson<typeof roles>({
  id: 'never-blocked',
  number: 13,
  title: 'Never blocked, but sometimes wrong',
  about:
    'Three-phase commit survives the crash that blocks two-phase commit. Then a partition breaks it, which leads us to Paxos.',
  outcome: 'say what three-phase commit improves, and what a partition does to it',
  size: 'tiny',
  panes: ['network'],
  next: { title: 'Quorums intersect', link: '#paxos?n=quorums-intersect.0' },
  looks: participantsAsBanks,
  stages: [
    {
      kind: 'tell',
      say: 'Bank A is sending $100 to bank B again. In two-phase commit, one crash left both waiting. Three-phase commit adds a phase. First watch it without a crash.',
      parts: [
        {
          say: 'The coordinator asks both banks. Both vote yes.',
          steps: votesCounted,
        },
        {
          say: "The coordinator first sends preCommit. This message isn't a decision: it only says that all have voted yes.",
          steps: [
            'deliver preCommit coordinator → participant1',
            'deliver preCommit coordinator → participant2',
          ],
        },
        {
          say: 'Both banks acknowledge the preCommit. Only now does the coordinator commit.',
          steps: [
            'deliver ack participant1 → coordinator',
            'deliver ack participant2 → coordinator',
            'deliver commit coordinator → participant1',
            'deliver commit coordinator → participant2',
          ],
        },
      ],
      goal: ({ view }) => view.all('participant').every((one) => one.matches('committed')),
      because:
        'These are the three phases: the votes, preCommit and commit. The extra phase pays off when the coordinator crashes.',
    },
    {
      kind: 'do',
      panes: ['actions'],
      say: 'This time, both banks have voted yes, and the coordinator has crashed. In two-phase commit, they would have to wait. Let the two banks finish without the coordinator.',
      start: [...bothVoted, 'crash coordinator'],
      goal: ({ view }) => view.all('participant').every((one) => one.matches('aborted')),
      hints: [
        'Let bank A give up on the coordinator. It takes over.',
        'Bank A asks bank B for its state. Bank B replies once it has given up on the coordinator, too.',
      ],
      because:
        'No one has to wait for the coordinator. The model checker has confirmed this in all 2,587 states, even after a second crash.',
      claims: [
        { property: 'canBeUncertain', verdict: 'holds' },
        { property: 'neverBlocks', verdict: 'holds', distinct: 2587 },
        { property: 'agreement', verdict: 'holds' },
      ],
      solution: takenOver,
    },
    {
      kind: 'ask',
      say: "Both banks aborted without asking the coordinator. How do the banks know that the coordinator didn't commit?",
      choices: [
        'A coordinator that crashes has never decided',
        'They can change their votes',
        'It commits only after every bank that it believes alive has its preCommit',
      ],
      answer: 2,
      formerAnswers: [
        'It commits only after both banks know that it will',
        'It commits only after all participants know that it will',
      ],
      refutations: {
        0: {
          says: 'Here, the coordinator has committed, and then crashed. But before that, both banks received preCommit, so they will commit, too.',
          steps: [
            ...votesCounted,
            'deliver preCommit coordinator → participant1',
            'deliver ack participant1 → coordinator',
            'deliver preCommit coordinator → participant2',
            'deliver ack participant2 → coordinator',
            'crash coordinator',
          ],
        },
        1: {
          says: 'Here, both have aborted, and their votes are still yes.',
          steps: [...bothVoted, 'crash coordinator', ...takenOver],
        },
      },
      because:
        "That is the extra phase. Before it commits, the coordinator sends preCommit to both banks and waits for their replies. It only stops waiting for a bank that it takes for dead. The banks that aborted were both up and had no preCommit, so it can't have committed.",
    },
    {
      kind: 'do',
      aim: 'break',
      panes: ['failures'],
      say: "But silence doesn't prove a crash. The coordinator stops waiting for a bank that it takes for dead, even if that bank is only cut off. Split the network, and make two processes decide differently.",
      size: 'partitioned',
      start: votesCounted,
      goal: violates('agreement'),
      hints: [
        'One side has to commit, and the other has to abort. So only one bank may receive preCommit.',
        'Separate bank B from the other two processes. Then let both sides give up waiting.',
      ],
      endsBadly: true,
      because:
        'Each side took the other for dead and went on alone. One side has committed the transfer, and the other has aborted it. A partition looks just like a crash.',
      claims: [{ property: 'agreement', verdict: 'violated', size: 'partitioned' }],
      solution: [
        cutOff,
        'deliver preCommit coordinator → participant1',
        'deliver ack participant1 → coordinator',
        'timeout ackTimeout at coordinator',
        'timeout leaderTimeout at participant2',
        'timeout leaderTimeout at participant2',
      ],
    },
    {
      kind: 'do',
      say: 'In this version, every decision needs a majority. Cut off bank B again. Let bank A commit, while bank B tries to take over alone.',
      size: 'quorum',
      start: votesCounted,
      goal: ({ view }) => hasTakenOver(view) && !view.process('participant2').matches('committed'),
      formerGoal: ({ view }) => hasTakenOver(view),
      hints: [
        'Separate bank B again. The coordinator and bank A are two of three processes, a majority.',
        'Let bank B give up on its coordinator twice. It tries to take over, but it is alone.',
      ],
      because:
        'No one decides wrongly now. The price: bank B is blocked until the network heals. No protocol can do better in a partition.',
      claims: [
        { property: 'agreement', verdict: 'holds', size: 'quorum' },
        { property: 'neverBlocks', verdict: 'violated', size: 'quorum' },
      ],
      solution: [
        cutOff,
        'deliver preCommit coordinator → participant1',
        'deliver ack participant1 → coordinator',
        'deliver commit coordinator → participant1',
        'timeout leaderTimeout at participant2',
        'timeout leaderTimeout at participant2',
      ],
    },
    {
      kind: 'ask',
      aim: 'repair',
      say: 'Suppose the network heals, and then the coordinator crashes. Another process takes over with a majority. What must a new coordinator do before it decides?',
      choices: [
        'Ask a majority what they have accepted',
        'Ask all processes',
        'Wait until the coordinator is back',
      ],
      answer: 0,
      refutations: Object.fromEntries(
        [
          'Here, the coordinator is down, so asking all processes would never end. The two banks are a majority, and decide without it.',
          'Here, the coordinator never comes back. Waiting for it would block, as in two-phase commit. The two banks are a majority, and decide without it.',
        ].map((says, index) => [
          index + 1,
          {
            says,
            parameters: { crashes: 1 },
            steps: [...bothVoted, 'crash coordinator', ...abortedByQuorum],
          },
        ]),
      ),
      because:
        'Any two majorities share a process, and that process knows what may have been decided. This is the idea of Paxos.',
    },
  ],
});

/** Whether bank A has committed, and bank B has given up on all other leaders without aborting. */
function hasTakenOver(view: ViewOf<typeof roles>): boolean {
  const bankB = view.process('participant2');
  return (
    view.process('participant1').matches('committed') &&
    bankB.context.leaders.length === 0 &&
    !bankB.matches('aborted')
  );
}
