import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { everyLesson } from '../../support/every-lesson.ts';
import {
  courses,
  learningPath,
  linkOfStep,
  pitfalls,
} from '../../../src/traces/lessons/courses.ts';
import {
  applyModelChanges,
  followEndings,
  isGoalReached,
  momentOf,
  stageStart,
  stepsOfStage,
} from '../../../src/traces/lessons/follow-lesson.ts';
import { lessonGrader } from '../../../src/traces/lessons/grade-lesson.ts';
import { looksInLesson } from '../../../src/traces/lessons/lesson-looks.ts';
import { storyParts, type AskStage, type DoStage } from '../../../src/traces/lessons/lesson.ts';
import { modelOf } from '../../../src/protocol/model.ts';
import { endingPicture } from '../../../src/report/pictures/network/ending-picture.ts';
import { drawInFlight } from '../../../src/report/pictures/network/network-drawing.ts';
import { inFlightPicture } from '../../../src/report/pictures/network/network-picture.ts';
import { drawingOf } from '../../../src/report/pictures/network/process-look.ts';
import { withNames } from '../../../src/report/step-words.ts';
import {
  clockLabel,
  clockRun,
  exampleOf,
} from '../../../src/report/pictures/spacetime/clock-events.ts';
import { linkIn } from '../../../src/traces/files/link.ts';
import { openLink } from '../../../src/traces/files/trace-link.ts';
import { branchOf } from '../../../src/traces/simulation/run.ts';
import { fitsLabel, runOfScript } from '../../../src/traces/simulation/script.ts';
import type { Step } from '../../../src/traces/simulation/step.ts';
import { ModelStepper } from '../../../src/traces/simulation/stepper.ts';
import { toldRun } from '../../../src/traces/simulation/told-run.ts';

/**
 * A lesson, and the state in which the solution of one of its stages ends, or other steps from its
 * start.
 */
function solved(id: string, stage: number, own?: readonly string[]) {
  const { protocol, lesson } = everyLesson.find((one) => one.lesson.id === id)!;
  const { model, steps } = stageStart(lesson, stage);
  const script = { steps: [...steps, ...(own ?? stepsOfStage(lesson.stages[stage]!))] };
  const end = branchOf(runOfScript(new ModelStepper(modelOf(protocol, model)), script)).at(-1);
  return { protocol, lesson, end: end as Step };
}

function pageText(name: string): string {
  return readFileSync(new URL(`../../../docs/learn/${name}.md`, import.meta.url), 'utf8');
}

function drawn(id: string, stage: number) {
  const { lesson, end } = solved(id, stage);
  const { things, problems } = drawingOf(end, looksInLesson(lesson, end, stage));
  expect(problems).toEqual([]);
  return things;
}

describe.each(courses)('the course $title', ({ id, steps }) => {
  it('names its lessons as they name themselves', () => {
    const found = steps.map((step) => everyLesson.find(({ lesson }) => lesson.id === step.lesson));
    expect(
      found.map((one) => ({
        protocol: one?.protocol.id,
        lesson: one?.lesson.id,
        title: one?.lesson.title,
      })),
    ).toEqual(steps);
  });

  it('has a plan with a link to each of its steps', () => {
    const plan = pageText(id);
    for (const [index, step] of steps.entries()) {
      expect(plan).toContain(`| ${index + 1}. ${step.title} | \`${linkOfStep(step)}\` |`);
    }
  });
});

describe('the path through the courses', () => {
  const lessonsOn = (page: string) =>
    [...pageText(page).matchAll(/`#[\w-]+\?n=([\w-]+)/g)].map(([, id = '']) => id);
  const questions = everyLesson
    .filter(({ lesson }) => learningPath.includes(lesson.id))
    .flatMap(({ lesson }) => lesson.stages.filter((stage) => stage.kind === 'ask'));

  it('has only lessons that exist, and the pitfalls of their page', () => {
    expect(
      learningPath.filter((id) => !everyLesson.some(({ lesson }) => lesson.id === id)),
    ).toEqual([]);
    expect(lessonsOn('pitfalls')).toEqual(pitfalls);
  });

  it('ends with a quiz on each course, and on nothing else', () => {
    const asked = [...pageText('quiz').matchAll(/^\*\*See it .+\?n=([\w-]+)/gm)].map(
      ([, id = '']) => id,
    );
    expect(asked.filter((id) => !learningPath.includes(id))).toEqual([]);
    const counts = courses.map(
      ({ steps }) => steps.filter(({ lesson }) => asked.includes(lesson)).length,
    );
    expect(counts).toEqual([3, 2, 2, 2]);
  });

  it('refutes the wrong answers of the quiz by runs, unless it asks for a definition', () => {
    const [, ...sections] = pageText('quiz').split('\n## ');
    const unrefuted = sections.filter((section) => !section.includes('\nWatch: '));
    expect(unrefuted.map((section) => section.split('\n')[0])).toEqual(['4. Consensus']);
    for (const [, address = ''] of pageText('quiz').matchAll(/^Watch: `(.+)`$/gm)) {
      const [, spec, id] = /^#([\w-]+)(?:\?n=(.+))?/.exec(address) ?? [];
      const own = everyLesson.filter(({ protocol }) => protocol.id === spec);
      if (id === undefined)
        expect(openLink(own[0]!.protocol, linkIn(address)!).problems).toEqual([]);
      else expect(own.find(({ lesson }) => lesson.id === id)?.lesson.stages[0]?.kind).toBe('tell');
    }
  });

  it('has its right answers in all places', () => {
    for (const place of [0, 1, 2]) {
      const share = questions.filter(({ answer }) => answer === place).length / questions.length;
      expect(share).toBeGreaterThan(0.2);
    }
  });
});

describe('a run that only seems to solve a task', () => {
  const elects = (candidate: string, term: number) => [
    `timeout electionTimeout at ${candidate}`,
    `deliver requestVote(term=${term}* ${candidate} → server3`,
    `deliver vote(term=${term}* server3 → ${candidate}`,
  ];
  const play = 'stimulus play at pinger';
  const sends = 'stimulus send at process1';
  it.each([
    ['two-candidates', 0, ['timeout electionTimeout at server1', ...elects('server1', 2)]],
    [
      'committed-or-not',
      5,
      ['deliver requestVote(term=3* server1 → server2', ...elects('server2', 4)],
    ],
    ['newest-leader-writes', 1, ['deliver append(epoch=1, log=[]) replica1 → replica3']],
    ['split-vote', 0, [1, 1, 2, 3].map((id) => `timeout electionTimeout at server${id}`)],
    ['timeouts-guess', 0, [play, 'timeout pongTimeout at pinger', 'crash ponger1']],
    ['you-are-the-network', 1, [play, 'deliver ping*', 'drop pong*']],
    ['who-has-seen-what', 1, [sends, 'deliver message*', sends, 'stimulus send at process2']],
    ['who-has-seen-what', 2, [sends, sends, 'stimulus send at process2']],
    [
      'chosen-once',
      1,
      ['stimulus choose(values=[null,"v2"]) at log', 'stimulus choose(values=[null,"v1"]) at log'],
    ],
    [
      'two-phase-commit-blocks',
      2,
      [
        'deliver prepare coordinator → participant2',
        'stimulus chooseYes at participant2',
        'deliver yes participant1 → coordinator',
        'deliver yes participant2 → coordinator',
        'crash coordinator',
      ],
    ],
  ])('is refused, but saved homework keeps its grade: %s, stage %i', (id, stage, own) => {
    const { protocol, lesson, end } = solved(id, stage, own);
    const moment = momentOf(end);
    expect(isGoalReached(lesson.stages[stage] as DoStage, moment)).toBe(false);
    const gradeOf = (steps: readonly string[]) =>
      lessonGrader(
        protocol,
        lesson,
      )({ [id]: { [stage]: { attempts: 1, hints: 0, isShown: false, steps } } }).find(
        (grade) => grade.stage === stage + 1,
      )?.result;
    expect([moment.steps, moment.steps.slice(0, -1)].map(gradeOf)).toEqual(['solved', 'invalid']);
  });
});

it.each([
  ['two-candidates', 5, 'Only server2'],
  ['redlock-and-fencing', 2, 'The file: it should refuse writes from earlier holders'],
  ['never-blocked', 2, 'It commits only after both banks know that it will'],
])('accepts a saved answer to a reworded question: %s, stage %i', (id, stage, answer) => {
  const { protocol, lesson } = everyLesson.find((one) => one.lesson.id === id)!;
  const work = { [id]: { [stage]: { attempts: 1, hints: 0, isShown: false, answers: [answer] } } };
  const grades = lessonGrader(protocol, lesson)(work);
  expect(grades.filter(({ result }) => result === 'solved')).toMatchObject([{ stage: stage + 1 }]);
});

describe('the picture of Raft', () => {
  const logsIn = (id: string, stage: number) =>
    drawn(id, stage).map(({ cells }) =>
      cells[0]?.items.map(({ text, isSettled, replaces }) => [text, isSettled, replaces]),
    );

  it('leaves a committed entry unfilled once the only server that knew of the commit has crashed', () => {
    expect(logsIn('a-command-survives', 0)).toEqual(Array(3).fill([['a', false, '']]));
  });

  it('strikes out an overwritten entry, which is harm only if it was committed', () => {
    expect(logsIn('a-leader-is-cut-off', 0)[0]).toEqual([['b', true, 'a']]);
    expect(drawn('a-leader-is-cut-off', 0)[0]?.harm).toBe('');
    expect(logsIn('committed-or-not', 5)[0]).toEqual([['b', true, 'a']]);
    expect(drawn('committed-or-not', 5)[0]?.harm).toBe('committed entry a is overwritten');
  });

  it.each([
    [2, 'ignored: voted for server1'],
    [5, 'ignored: term 1 < 2'],
  ])('lets an ignored message bounce off in each refutation: stage %i', (stage, reason) => {
    const { protocol, lesson } = everyLesson.find((one) => one.lesson.id === 'two-candidates')!;
    const { refutations = {} } = lesson.stages[stage] as AskStage;
    for (const { ignored, ...refutation } of Object.values(refutations)) {
      const model = modelOf(
        protocol,
        applyModelChanges(stageStart(lesson, stage).model, refutation),
      );
      const end = branchOf(runOfScript(new ModelStepper(model), refutation)).at(-1) as Step;
      const { content } = drawInFlight(inFlightPicture(end, { ignored }), '');
      expect(JSON.stringify(content)).toContain(reason);
      const deliveries = end.enabled.filter(({ label }) =>
        fitsLabel(`deliver ${ignored?.message}`, label),
      );
      expect(deliveries).toEqual([]);
    }
  });

  it('names an entry by its letter in moves and values', () => {
    const { end } = solved('committed-or-not', 2);
    expect(withNames(end.taken?.says ?? '', end.looks)).toBe('server1 gets entry b from server2');
    expect(withNames('v1 v2 v10', end.looks)).toBe('a b v10');
  });
});

describe('the diagram of clocks', () => {
  const clocksIn = (id: string, stage: number, relation?: string) => {
    const { lesson, end } = solved(id, stage);
    return clockRun(end, lesson, 4)
      .events.filter((event) => relation === undefined || event.relation === relation)
      .map(({ clock }) => clockLabel(clock))
      .join(' ');
  };

  it('builds the clocks one event at a time, and shades nothing yet', () => {
    const { lesson, end } = solved('a-clock-at-every-event', 0);
    const [story] = lesson.stages;
    const sentences = storyParts(story).slice(0, 4);
    expect(stageStart(lesson, 0).steps).toEqual([]);
    expect(sentences.map(({ steps }) => steps.length)).toEqual([1, 1, 1, 1]);
    const { events, isShaded } = clockRun(end.path[4]!, lesson, story?.picks);
    expect(events.map(({ clock }) => clockLabel(clock)).join(' ')).toBe(
      '[1,0,0] [0,1,0] [2,0,0] [2,2,0]',
    );
    expect(isShaded).toBe(false);
  });

  it('compares the two events that its question names', () => {
    const { lesson, end } = solved('a-clock-at-every-event', 2);
    const run = clockRun(end, lesson, lesson.stages[2]?.picks);
    expect([run.picked?.clock, exampleOf(run, 'concurrent')?.clock]).toEqual([
      [2, 3, 3],
      [3, 0, 0],
    ]);
  });

  it('writes a Lamport clock as one number', () => {
    const { lesson, end } = solved('who-has-seen-what', 2);
    const { events } = clockRun(end, lesson, undefined, lesson.stages[2]);
    expect(events.map(({ clock }) => clockLabel(clock))).toEqual(['1', '2', '1']);
  });

  it('finds from the messages what the vector clocks say, whichever event is picked', () => {
    const { lesson, end } = solved('a-clock-at-every-event', 1);
    for (let picked = 1; picked <= end.depth; picked += 1) {
      const run = clockRun(end, lesson, picked);
      const own = run.picked!.clock;
      for (const { clock, relation } of run.events.filter((one) => one !== run.picked)) {
        const isBelow = clock.every((number, at) => number <= own[at]!);
        const isAbove = clock.every((number, at) => number >= own[at]!);
        expect(relation).toBe(isBelow ? 'past' : isAbove ? 'future' : 'concurrent');
      }
    }
  });

  it('sorts all events into the past, the future and the concurrent ones', () => {
    const relations = ['past', 'concurrent', 'future'];
    expect(relations.map((one) => clocksIn('a-clock-at-every-event', 1, one))).toEqual([
      '[1,0,0] [0,1,0] [2,0,0]',
      '[0,0,1] [3,0,0] [0,0,2]',
      '[2,3,0] [2,3,3] [2,4,0] [2,3,4] [4,3,4]',
    ]);
    expect(relations.map((one) => clocksIn('one-number', 0, one))).toEqual([
      '1 1 2',
      '1 3 2',
      '4 5 5 6 7',
    ]);
  });
});

describe('the picture of a lesson', () => {
  it.each([
    ['both-or-none', 0, '$0 | $100', []],
    ['one-crash-blocks-all', 0, '$100 | $0', []],
    ['two-phase-commit-blocks', 4, '$100 | $0', ['total will be $200, not $100']],
    ['never-blocked', 3, '$100 | $0', ['total will be $0, not $100']],
    ['never-blocked', 4, '$0 | $0', []],
    ['unblocked-by-a-new-leader', 0, '$0 | $100', []],
    ['undo-the-first-step', 2, 'flight | room', ['a room, but no flight']],
  ])('shows the data and the harm: %s, stage %i', (id, stage, values, harms) => {
    const stores = drawn(id, stage).filter(({ name }) => /^(bank|airline|hotel)/.test(name));
    expect(stores.map((one) => one.values.map(({ text }) => text).join(' ')).join(' | ')).toBe(
      values,
    );
    expect(stores.map(({ harm }) => harm).filter(Boolean)).toEqual(harms);
  });

  it.each([
    ['two-candidates', 7, /server2 is leader, log: b/, /server2 is follower, log: a/],
    ['a-lock-that-breaks', 3, /eggs \(lost\)/, /eggs \(client2\), refused: 1 < 2/],
    ['two-phase-commit-blocks', 4, /\$100\..*\$100\./, /\$0\..*\$100\./],
    ['undo-the-first-step', 3, /room \(booked\)/, /room \(canceled\)/],
  ])('compares harm with its repair: %s, stage %i', (id, stage, harm, repair) => {
    const { protocol, lesson } = everyLesson.find((one) => one.lesson.id === id)!;
    const room = { width: 540, height: 200, isTouched: false };
    const endings = followEndings(protocol, lesson, stage);
    expect(endings.map((one) => [one.isHarm, endingPicture(one, room).description])).toEqual([
      [true, expect.stringMatching(harm)],
      [false, expect.stringMatching(repair)],
    ]);
  });

  it("shows that two of Redlock's holders can get the same token", () => {
    const { lesson, end: asked } = solved('redlock-and-fencing', 4);
    const [refutation] = Object.values((lesson.stages[4] as AskStage).refutations ?? {});
    const { end } = solved('redlock-and-fencing', 4, refutation?.steps.slice(asked.depth));
    expect(end.violated).toContain('fencesGrow');
    expect(end.looks.processes.client1?.harm).toBe('client2 got token 2, too');
  });

  it('shows fencing tokens only once they have been explained', () => {
    const badges = (id: string, stage: number) =>
      drawn(id, stage).flatMap(({ badge }) => badge?.text ?? []);
    expect(badges('the-wrong-lock', 0)).toEqual([]);
    expect(badges('a-lock-that-breaks', 2)).toEqual([]);
    expect(badges('a-lock-that-breaks', 4)).toContain('token 2');
  });
});

it('calls banks blocked only if the crashed coordinator alone could tell them the decision', () => {
  const badgesIn = (id: string) =>
    drawn(id, 0).flatMap(({ name, badge }) => (name.startsWith('bank') ? badge?.text : []));
  expect(badgesIn('one-crash-blocks-all')).toEqual(["doesn't know", 'blocked']);
  expect(badgesIn('sent-but-not-logged')).not.toContain('blocked');
});

it("solves Raft's figure 8 with the run of its slide", () => {
  const trace = solved('figure-8', 0).end.traceWith(undefined);
  expect(toldRun(trace, 'leaderCompleteness')).toBeDefined();
});

it("shows that asking each other doesn't help blocked banks", () => {
  const asked = solved('one-crash-blocks-all', 0).end.path.flatMap((step) =>
    drawingOf(step).things.flatMap(({ id, badge }) => (badge?.text === "doesn't know" ? id : [])),
  );
  expect(asked).toEqual(['participant2', 'participant1']);
});
