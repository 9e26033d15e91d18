/**
 * Several lessons about one question. The first shows a protocol at work, and a later one breaks
 * it.
 */
export interface Course {
  /** The name of its page for teachers in `docs/learn`. */
  readonly id: string;
  readonly title: string;
  /** Its subject, in a few words. */
  readonly topic: string;
  readonly about: string;
  /** In order. A lesson is in at most one course. */
  readonly steps: readonly CourseStep[];
  /** The id of the story that is shown as the course's animated picture. */
  readonly picture: string;
}

/** A lesson as a part of a course. */
export interface CourseStep {
  /** The id of its protocol. */
  readonly protocol: string;
  /** The id of the lesson. */
  readonly lesson: string;
  /** The title of the lesson, for pages that don't load it. */
  readonly title: string;
}

/** The position of a lesson in its course. */
export interface PlaceInCourse {
  readonly course: Course;
  /** The number of the lesson within its course, from 1. */
  readonly number: number;
  /**
   * The next step, or the first one of the next course. Undefined at the end of the last course.
   */
  readonly next: (CourseStep & { readonly course: Course }) | undefined;
}

/** The story before the first course. */
export const opening = step('ping-pong', 'why-it-is-hard', 'Why is it hard?');

/** The courses, each for a class of 90 minutes. */
export const courses: readonly Course[] = [
  {
    id: 'who-leads',
    title: 'Who leads?',
    topic: 'Raft, Paxos and consensus',
    about: 'Servers elect a leader and keep one log. Then there are two leaders.',
    steps: [
      step('raft', 'a-command-survives', 'A command survives its leader'),
      step('raft', 'two-leaders', 'Two leaders in twenty seconds'),
      step('raft', 'a-leader-is-cut-off', 'A leader is cut off'),
      step('raft', 'two-candidates', 'Two candidates, no leader'),
      step('raft', 'committed-or-not', 'Committed or just stored?'),
      step('paxos', 'a-value-survives', "A value that can't be replaced"),
    ],
    picture: 'two-leaders',
  },
  {
    id: 'who-holds-the-lock',
    title: 'Who holds the lock?',
    topic: 'Leases and fencing tokens',
    about: 'Two clients take turns with a file. Then both believe that it is theirs.',
    steps: [
      step('redis-lock', 'one-at-a-time', 'One at a time'),
      step('redis-lock', 'the-wrong-lock', 'Releasing the wrong lock'),
      step('redis-lock', 'a-write-is-lost', 'A write is lost'),
      step('redis-lock', 'a-lock-that-breaks', 'A lock that breaks'),
      step('redlock', 'redlock-and-fencing', 'Redlock versus fencing'),
      step('zookeeper-lock', 'only-one-wakes-up', 'Only one wakes up'),
    ],
    picture: 'a-lock-for-two',
  },
  {
    id: 'all-or-nothing',
    title: 'All or nothing?',
    topic: 'Commits and sagas',
    about: 'Everyone commits, or no one does. Then one crash blocks all the others.',
    steps: [
      step('two-phase-commit', 'both-or-none', 'Both or none'),
      step('two-phase-commit', 'one-crash-blocks-all', 'One crash blocks everyone'),
      step('two-phase-commit', 'two-phase-commit-blocks', 'Two-phase commit blocks'),
      step('three-phase-commit', 'never-blocked', 'Never blocked, but sometimes wrong'),
      step('saga', 'undo-the-first-step', 'Undo the first step'),
      step(
        'database-transaction',
        'unblocked-by-a-new-leader',
        'The next leader knows the decision',
      ),
    ],
    picture: 'one-crash-blocks-all',
  },
  {
    id: 'what-happened-first',
    title: 'What happened first?',
    topic: 'Lamport and vector clocks',
    about:
      'Three processes have no clock in common. Counting tells them what could have caused what.',
    steps: [
      step('vector-clocks', 'a-clock-at-every-event', 'Vector clocks'),
      step('vector-clocks', 'one-number', 'Lamport clocks'),
      step('vector-clocks', 'who-has-seen-what', 'Newer, or just different?'),
      step('causal-broadcast', 'the-reply-comes-first', 'The reply comes first'),
      step('lamport-clocks', 'take-a-number', 'Order without a clock'),
    ],
    picture: 'a-clock-at-every-event',
  },
];

/** The ids of the stories on the page of pitfalls, in order. */
export const pitfalls: readonly string[] = [
  'dead-or-slow',
  'no-reply-no-effect',
  'booked-twice',
  'out-of-order',
  'the-wrong-lock',
  'no-fencing-token',
  'the-clock-jumps',
  'sent-but-not-logged',
  'no-majority',
  'a-stale-read',
];

/**
 * The ids of the lessons in the recommended order, each once: the opening story, the courses, and
 * the pitfalls.
 */
export const learningPath: readonly string[] = [
  ...new Set(
    [opening, ...courses.flatMap(({ steps }) => steps)]
      .map(({ lesson }) => lesson)
      .concat(pitfalls),
  ),
];

/**
 * Where the lesson with this id stands in its course, and what follows it. Undefined if it is in no
 * course.
 */
export function placeInCourse(lessonId: string): PlaceInCourse | undefined {
  const all = courses.flatMap((course) => course.steps.map((one) => ({ ...one, course })));
  const index = all.findIndex(({ lesson }) => lesson === lessonId);
  const course = all[index]?.course;
  if (course === undefined) return undefined;
  const number = course.steps.findIndex(({ lesson }) => lesson === lessonId) + 1;
  return { course, number, next: all[index + 1] };
}

/** The address of a step in the lab, from `#` on. */
export function linkOfStep({ protocol, lesson }: CourseStep): string {
  return `#${protocol}?n=${lesson}`;
}

/** The path of a course's page for teachers, from the root of the site. */
export function teachersPage({ id }: Course): string {
  return `learn/${id}.html`;
}

function step(protocol: string, lesson: string, title: string): CourseStep {
  return { protocol, lesson, title };
}

/**
 * The protocols to start with, by the question that each answers. Lists of protocols show the
 * others under "More".
 */
export const questions: readonly {
  readonly question: string;
  /** Names of folders in `specs/`. */
  readonly protocols: readonly string[];
}[] = [
  { question: 'Did it arrive?', protocols: ['ping-pong'] },
  { question: 'Who leads?', protocols: ['raft', 'leader-lease'] },
  {
    question: 'Who holds the lock?',
    protocols: ['redis-lock', 'redlock', 'zookeeper-lock'],
  },
  {
    question: 'All or nothing?',
    protocols: ['two-phase-commit', 'three-phase-commit', 'saga'],
  },
  {
    question: 'What happened first?',
    protocols: ['vector-clocks', 'lamport-clocks', 'causal-broadcast'],
  },
  { question: 'Which value is chosen?', protocols: ['paxos', 'multi-paxos'] },
];
