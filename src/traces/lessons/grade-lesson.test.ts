import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role } from '../../protocol/role.ts';
import { homeworkToJson } from './homework.ts';
import { homeworkFromJson, type StageWork } from './read-homework.ts';
import { lessonGrader } from './grade-lesson.ts';
import type { Lesson } from './lesson.ts';

const door = defineProtocol({
  id: 'door',
  title: 'A door',
  sizes: { tiny: {} },
  roles: () => ({
    door: role(
      createMachine({
        initial: 'open',
        states: { open: { on: { push: 'shut' } }, shut: { on: { lock: 'locked' } }, locked: {} },
      }),
      { stimuli: [{ type: 'push' }, { type: 'lock' }] },
    ),
  }),
  properties: ({ invariant }) => ({ stands: invariant('it stands', () => true) }),
});

const solution = ['stimulus push at door', 'stimulus lock at door'];
const text = { say: '', because: '', hints: [''] };
const lesson: Lesson = {
  kind: 'lesson',
  ...{ id: 'door', title: 'Doors', about: '', size: 'tiny' },
  stages: [
    {
      kind: 'do',
      ...text,
      goal: ({ view }) => view.process('door').matches('locked'),
      solution,
    },
    {
      kind: 'sets',
      ...text,
      members: ['a', 'b'],
      names: ['one', 'other'],
      goal: (one, other) => one.length === 1 && other.length === 1,
      solution: [['a'], ['b']],
    },
    {
      kind: 'tell',
      ...text,
      parts: [{ say: '', steps: ['stimulus push at door'] }],
      goal: () => true,
    },
    { kind: 'ask', ...text, choices: ['yes', 'no'], answer: 1, formerAnswers: ['never'] },
  ],
};

const grade = lessonGrader(door, lesson);
const work: StageWork = { attempts: 1, hints: 0, isShown: false };

function resultsOf(stages: Readonly<Record<string, StageWork>>) {
  return grade({ door: stages }).map(({ result }) => result);
}

describe('lessonGrader', () => {
  it('takes the steps of a task again, and compares answers and sets', () => {
    expect(
      resultsOf({
        0: { ...work, steps: solution },
        1: { ...work, sets: [['a'], ['a']] },
        3: { ...work, answers: ['no'] },
      }),
    ).toEqual(['solved', 'solved', 'solved']);
  });

  it('accepts the right answer in an earlier wording', () => {
    expect(resultsOf({ 3: { ...work, answers: ['never'] } }).at(-1)).toBe('solved');
  });

  it.each([
    [{ answers: ['no', 'yes'] }, 'solved'],
    [{ answers: ['yes', 'no'] }, 'wrong'],
    [{ answers: ['yes', 'no'], isSolved: true }, 'wrong'],
    [{ answers: ['yes', 'no'], isShown: true }, 'wrong'],
    [{ answers: ['no', 'no'], isShown: true }, 'shown'],
  ] as const)('counts only the first answer: %j is %s', (answered, result) => {
    expect(resultsOf({ 3: { ...work, ...answered } }).at(-1)).toBe(result);
  });

  it('reports missing answers, wrong ones and shown solutions', () => {
    expect(resultsOf({})).toEqual(['open', 'open', 'open']);
    const shown = { ...work, isShown: true };
    const wrong = { ...work, answers: ['yes'] };
    expect(resultsOf({ 0: { ...shown, steps: solution }, 1: shown, 3: wrong })).toEqual([
      ...['shown', 'shown', 'wrong'],
    ]);
  });

  it.each([[['fly to the moon']], [solution.slice(0, 1)], [solution.slice(1)], [[]]])(
    'does not accept steps that are impossible or reach nothing: %j',
    (steps) => {
      expect(resultsOf({ 0: { ...work, steps } })[0]).toBe('invalid');
      expect(resultsOf({ 1: { ...work, sets: [steps, []] } })[1]).toBe('invalid');
    },
  );

  it('counts stages like the lab, and does not grade stories', () => {
    expect(grade({}).map(({ stage }) => stage)).toEqual([1, 2, 4]);
  });
});

describe('a file of homework', () => {
  const homework = { name: 'Ada', lessons: { door: { 0: { ...work, steps: solution } } } };
  const saved = homeworkToJson(homework);

  it('is read as it was written, whatever its white space', () => {
    expect(homeworkFromJson(saved)).toEqual(homework);
    expect(homeworkFromJson(JSON.stringify(JSON.parse(saved)))).toEqual(homework);
  });

  it.each([
    ['', 'is not a homework file'],
    ['[]', 'is not a homework file'],
    [saved.replace('"version": 1', '"version": 2'), 'has version 2'],
    [saved.replace('"Ada"', '"Eve"'), 'was edited after it was saved'],
    [saved.replace('"hints": 0', '"hints": -1'), 'is incomplete'],
    [saved.replace('"Ada"', '7'), 'is incomplete'],
  ])('is refused with FL506: %#', (changed, problem) => {
    expect(() => homeworkFromJson(changed)).toThrow(`[FL506] The file ${problem}`);
  });
});
