import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { everyLesson } from '../support/every-lesson.ts';
import { courses, linkOfStep } from '../../src/lessons/courses.ts';
import { followEndings, stageStart, stepsOfStage } from '../../src/lessons/follow-lesson.ts';
import { looksInLesson } from '../../src/lessons/lesson-looks.ts';
import { headlineMax, splitHeadline, storyParts } from '../../src/lessons/lesson.ts';
import { modelOf } from '../../src/protocol/model.ts';
import { endingPicture } from '../../src/report/network/ending-picture.ts';
import { drawingOf } from '../../src/report/network/process-look.ts';
import { clockLabel, clockRun } from '../../src/report/spacetime/clock-events.ts';
import { branchOf } from '../../src/traces/simulation/run.ts';
import { runOfScript } from '../../src/traces/simulation/script.ts';
import type { Step } from '../../src/traces/simulation/step.ts';
import { ModelStepper } from '../../src/traces/simulation/stepper.ts';

/** A lesson, and the state in which the solution of one of its stages ends. */
function solved(id: string, stage: number) {
  const { protocol, lesson } = everyLesson.find((one) => one.lesson.id === id)!;
  const { model, steps } = stageStart(lesson, stage);
  const script = { steps: [...steps, ...stepsOfStage(lesson.stages[stage]!)] };
  const end = branchOf(runOfScript(new ModelStepper(modelOf(protocol, model)), script)).at(-1);
  return { lesson, end: end as Step };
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

  it('has headlines that fit into one line', () => {
    const headlines = everyLesson
      .filter(({ lesson }) => steps.some((step) => step.lesson === lesson.id))
      .flatMap(({ lesson }) => lesson.stages)
      .flatMap((stage) =>
        [stage, ...storyParts(stage)].map(({ say }) => splitHeadline(say, stage.kind)),
      );
    expect(headlines.filter(({ headline }) => headline.length > headlineMax)).toEqual([]);
  });

  it('has a plan with the same steps, and an answer under each question', () => {
    const plan = readFileSync(new URL(`../../docs/learn/${id}.md`, import.meta.url), 'utf8');
    for (const [index, step] of steps.entries()) {
      expect(plan).toContain(`| ${index + 1}. ${step.title} | \`${linkOfStep(step)}\` |`);
      expect(plan).toContain(`### ${index + 1}. ${step.title}\n\n**`);
    }
    expect(plan).not.toMatch(/\*\*\n\n(\*\*|#)/);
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

  it('begins with the four clocks of the example', () => {
    const { lesson, end } = solved('a-clock-at-every-event', 0);
    const start = end.path[stageStart(lesson, 0).steps.length]!;
    const { events } = clockRun(start, lesson, lesson.stages[0]?.picks);
    expect(events.map(({ clock, relation }) => `${clockLabel(clock)} ${relation}`)).toEqual([
      '[1,0,0] past',
      '[0,1,0] concurrent',
      '[2,0,0] picked',
      '[2,2,0] future',
    ]);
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
    ['two-phase-commit-blocks', 4, '$100 | $0 +$100', ['total: $200, not $100']],
    ['never-blocked', 3, '$100 −$100 | $0', ['total: $0, not $100']],
    ['never-blocked', 4, '$0 | $0 +$100', []],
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
    ['a-lock-that-breaks', 2, /eggs \(lost\)/, /eggs \(client2\), refused: 1 < 2/],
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

  it('shows fencing tokens only once they have been explained', () => {
    const badges = (id: string, stage: number) =>
      drawn(id, stage).flatMap(({ badge }) => badge?.text ?? []);
    expect(badges('the-wrong-lock', 0)).toEqual([]);
    expect(badges('a-lock-that-breaks', 2)).toEqual([]);
    expect(badges('a-lock-that-breaks', 4)).toContain('token 2');
  });
});

it('calls banks blocked only if the crashed coordinator alone could tell them the decision', () => {
  const statesIn = (id: string) =>
    drawn(id, 0).flatMap(({ name, state }) => (name.startsWith('bank') ? state : []));
  expect(statesIn('one-crash-blocks-all')).toEqual(['blocked', 'blocked']);
  expect(statesIn('sent-but-not-logged')).toEqual(['committed', 'aborted']);
});
