import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role } from '../../protocol/role.ts';
import { followLesson, stageStart, storyProgress } from './follow-lesson.ts';
import { fitsLabel } from '../simulation/script.ts';
import {
  splitHeadline,
  violates,
  type DoStage,
  type Lesson,
  type Moment,
  type Stage,
} from './lesson.ts';

/** A lamp that is switched on and off, and can break, except with a mutation. */
const lamp = defineProtocol({
  id: 'lamp',
  title: 'A lamp',
  sizes: { tiny: {}, other: {} },
  roles: () => ({
    lamp: role(
      createMachine({
        initial: 'off',
        states: {
          off: { on: { press: 'on', hit: 'broken' } },
          on: { on: { press: 'off' } },
          broken: { on: { mend: 'off' } },
        },
      }),
      { stimuli: [{ type: 'press' }, { type: 'hit' }, { type: 'mend' }] },
    ),
  }),
  properties: ({ invariant }) => ({
    whole: invariant('it is whole', (view) => !view.process('lamp').matches('broken')),
  }),
  mutations: {
    dull: { says: 'nothing is broken here', violates: 'whole' },
  },
});

const press = 'stimulus press at lamp';
const hit = 'stimulus hit at lamp';
const mend = 'stimulus mend at lamp';

const rest = { kind: 'do', say: '', hints: [''], because: '' } as const;
const question: Stage = { kind: 'ask', say: '', choices: [''], answer: 0, because: '' };

function lessonOf(...stages: readonly Stage[]): Lesson {
  const texts = { id: 'lamp', title: 'Lamp', about: '' };
  return { kind: 'lesson', ...texts, number: 0, size: 'tiny', start: [press], stages };
}

function stage(goal: (moment: Moment) => boolean, solution: readonly string[]): DoStage {
  return { ...rest, goal, solution };
}

const never = stage(() => false, [press]);

describe('the start of a stage', () => {
  it('is the end of the previous stage, even across a question', () => {
    const lesson = lessonOf(never, question, never);
    expect(stageStart(lesson, 0).steps).toEqual([press]);
    expect(stageStart(lesson, 2).steps).toEqual([press, press]);
    expect(stageStart(lesson, 3).steps).toEqual([press, press, press]);
  });

  it('is the start of the lesson if the stage starts afresh or changes the model', () => {
    for (const again of [{ afresh: true }, { mutate: 'dull' }, { size: 'other' }]) {
      expect(stageStart(lessonOf(never, { ...never, ...again }), 1).steps).toEqual([press]);
    }
  });

  it('keeps the size, and the mutation until it is removed', () => {
    const lesson = lessonOf(
      { ...never, mutate: 'dull' },
      { ...never, size: 'other' },
      { ...never, mutate: null },
    );
    const models = [0, 1, 2].map((index) => stageStart(lesson, index).model);
    expect(models.map(({ mutation, size }) => [mutation, size])).toEqual([
      ['dull', 'tiny'],
      ['dull', 'other'],
      [undefined, 'other'],
    ]);
  });

  it('can have its own path, which may end in a cycle', () => {
    const lesson = lessonOf({ ...question, start: [press, press], cycleStart: 0 }, never);
    expect(stageStart(lesson, 0)).toMatchObject({ steps: [press, press], cycleStart: 0 });
    expect(stageStart(lesson, 1)).toMatchObject({ steps: [press, press], cycleStart: undefined });
  });
});

describe('the progress of a story', () => {
  const parts = [
    { say: 'first', steps: [press, press] },
    { say: 'second', steps: [hit] },
  ];
  const lesson = lessonOf({ ...rest, kind: 'tell', parts, goal: () => true });
  // The lesson starts with a press.
  const progressAt = (...labels: readonly string[]) => storyProgress(lesson, 0, labels);

  it('is the number of parts that have begun, and the steps up to the next sentence', () => {
    const first = [press, press, press];
    const whole = [press, press, press, hit];
    expect(progressAt(press)).toEqual({ parts: 0, current: [press], next: first });
    expect(progressAt(press, press)).toEqual({ parts: 1, current: first, next: first });
    expect(progressAt(...first)).toEqual({ parts: 1, current: first, next: whole });
    expect(progressAt(...whole)).toEqual({ parts: 2, current: whole, next: undefined });
  });

  it('leads to the start of the story from an earlier step', () => {
    expect(progressAt()).toEqual({ parts: 0, current: [press], next: [press] });
  });

  it('is undefined after other steps, and in a stage without a story', () => {
    expect(progressAt(press, hit)).toBeUndefined();
    expect(progressAt(press, press, press, hit, mend)).toBeUndefined();
    expect(storyProgress(lessonOf(never), 0, [press])).toBeUndefined();
  });
});

describe('a headline', () => {
  const long = 'This sentence says what the reader has to know first.';
  const short = 'Press it.';

  it('is the end of a task and the beginning of a story', () => {
    const text = `${long} Look. ${short} ${long}`;
    expect(splitHeadline(`${long} Look. ${short}`, 'do')).toEqual({
      headline: `Look. ${short}`,
      rest: long,
    });
    expect(splitHeadline(text, 'tell')).toEqual({
      headline: `${long} Look.`,
      rest: `${short} ${long}`,
    });
  });

  it('is a whole sentence, however long, with its quotations', () => {
    const text = `The reply "Yes, please!" makes no sense before the question "Coffee?" has arrived.`;
    expect(splitHeadline(text, 'tell')).toEqual({ headline: text, rest: '' });
  });
});

describe('a comparison', () => {
  it('must name a property, or every ending would look safe', () => {
    const ending = { title: '', says: '', steps: [press] };
    const endings = [ending, ending] as const;
    const comparison = { title: '', property: 'misspelled', shows: [], endings };
    const lesson = lessonOf({ ...never, comparison });
    expect(() => followLesson(lamp, lesson)).toThrow(
      /FL505.*"misspelled", which is not a property/,
    );
  });
});

describe('a step of a lesson', () => {
  it('can leave out any part of the label', () => {
    const label = 'deliver vote(term=1, voteGranted=true) server2 → server1';
    for (const written of [label, 'deliver vote* server2 → server1', 'd*term=1*true)*1', '*']) {
      expect([written, fitsLabel(written, label)]).toEqual([written, true]);
    }
    for (const written of [
      'deliver vote',
      'deliver vote*term=2* server1',
      'vote*',
      '*true*true*',
    ]) {
      expect([written, fitsLabel(written, label)]).toEqual([written, false]);
    }
    // The parts may not overlap.
    expect(fitsLabel('aba*aba', 'ababa')).toBe(false);
  });

  it('must fit only one of the possible steps', () => {
    const several = lessonOf(stage(() => true, [press, 'stimulus *']));
    expect(() => followLesson(lamp, several)).toThrow(/FL505.*fits several steps/);
  });
});

describe('following a lesson', () => {
  it('reports whether each goal is reached, at the start and at the end', () => {
    const isOn = ({ view }: Moment) => view.process('lamp').matches('on');
    const stages = followLesson(lamp, lessonOf(stage(isOn, [press]), stage(isOn, [press])));
    expect(stages).toEqual([
      { isReachedAtOnce: true, isReached: false, length: 2 },
      { isReachedAtOnce: false, isReached: true, length: 3 },
    ]);
  });

  it('reports current, past and resolved violations', () => {
    const seen: unknown[] = [];
    const look = ({ violated, wereViolated, isAgain }: Moment) => {
      seen.push([violated, wereViolated, isAgain]);
      return true;
    };
    followLesson(lamp, lessonOf(stage(look, [press, hit]), stage(look, [mend])));
    const [, broken, , mended] = seen;
    expect(broken).toEqual([['whole'], ['whole'], false]);
    expect(mended).toEqual([[], ['whole'], true]);
    const [followed] = followLesson(lamp, lessonOf(stage(violates('whole'), [press, hit])));
    expect(followed?.isReached).toBe(true);
  });

  it("doesn't reach a goal that takes too many steps", () => {
    const goal = stage(() => true, [press]);
    const reached = [2, 1].map(
      (stepsMax) => followLesson(lamp, lessonOf({ ...goal, stepsMax }))[0]?.isReached,
    );
    expect(reached).toEqual([true, false]);
  });

  it('reports whether predictions come true and settings match', () => {
    const foreseeing = (answer: string): Stage => ({
      kind: 'foresee',
      say: '',
      because: '',
      process: 'lamp',
      then: [press],
      answer,
    });
    const sorting = (...solution: [readonly string[], readonly string[]]): Stage => ({
      kind: 'sets',
      say: '',
      because: '',
      members: ['a', 'b'],
      names: ['A', 'B'],
      hints: [''],
      goal: (one, other) => one.length === 1 && other.length === 1,
      solution,
    });
    const stages = [
      foreseeing('off'),
      foreseeing('off'),
      sorting(['a'], ['b']),
      sorting(['a'], []),
    ];
    expect(followLesson(lamp, lessonOf(...stages))).toEqual([
      { isReachedAtOnce: false, isReached: true, length: 2 },
      { isReachedAtOnce: false, isReached: false, length: 3 },
      { isReachedAtOnce: false, isReached: true, length: 3 },
      { isReachedAtOnce: false, isReached: false, length: 3 },
    ]);
  });

  it("throws FL505 when it can't continue", () => {
    expect(() => followLesson(lamp, lessonOf(stage(() => true, [hit])))).toThrow(
      expect.objectContaining({ code: 'FL505' }) as Error,
    );
  });
});
