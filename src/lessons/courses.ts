/** Several lessons about one question. The first shows a protocol at work, and the second breaks it. */
export interface Course {
  readonly title: string;
  readonly about: string;
  /** The ids of the lessons, in order. */
  readonly lessons: readonly string[];
  /** The id of the story that the front page of the lab shows as a moving picture. */
  readonly picture: string;
}

/** The courses, each for a class of 90 minutes. `docs/learn` has a plan for each. */
export const courses: readonly Course[] = [
  {
    title: 'Who leads?',
    about: 'Servers elect a leader and keep one log. Then there are two leaders.',
    lessons: [
      'a-command-survives',
      'two-leaders',
      'a-leader-is-cut-off',
      'two-candidates',
      'committed-or-not',
    ],
    picture: 'two-leaders',
  },
  {
    title: 'Who holds the lock?',
    about: 'Two clients take turns with a file. Then both believe that it is theirs.',
    lessons: ['one-at-a-time', 'a-lock-for-two', 'a-lock-that-breaks', 'redlock-and-fencing'],
    picture: 'a-lock-for-two',
  },
  {
    title: 'All or nothing?',
    about: 'Everyone commits, or no one does. Then one crash blocks all the others.',
    lessons: ['both-or-none', 'one-crash-blocks-all', 'two-phase-commit-blocks', 'never-blocked'],
    picture: 'one-crash-blocks-all',
  },
];

/** The protocols to start with, by the question that each answers. Lists of protocols show the others under "More". */
export const questions: readonly {
  readonly question: string;
  /** Names of folders in `specs/`. */
  readonly protocols: readonly string[];
}[] = [
  { question: 'Did it arrive?', protocols: ['ping-pong'] },
  { question: 'Who leads?', protocols: ['raft', 'leader-lease'] },
  {
    question: 'Who holds the lock?',
    protocols: ['redis-lock', 'redlock', 'zookeeper-lock', 'lamport-clocks'],
  },
  {
    question: 'All or nothing?',
    protocols: ['two-phase-commit', 'three-phase-commit', 'saga'],
  },
  { question: 'Which value is chosen?', protocols: ['paxos', 'multi-paxos'] },
];
