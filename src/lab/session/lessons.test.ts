import { describe, expect, it } from 'vitest';
import { violates, type Lesson, type Stage } from '../../traces/lessons/lesson.ts';
import { lessonsAfter, violationsOfStage } from './lessons.ts';

const told = { say: '', because: '' };
const task = { ...told, kind: 'do', hints: [], solution: [] } as const;
const question: Stage = { ...told, kind: 'ask', choices: [], answer: 0 };
const stages: readonly Stage[] = [
  { ...told, kind: 'tell', parts: [], goal: () => true },
  { ...task, goal: violates('agreement') },
  question,
  { ...task, goal: () => true },
  { ...task, aim: 'break', goal: () => true },
];
const lesson: Lesson = {
  kind: 'lesson',
  id: 'blocking',
  title: 'Blocking',
  about: '',
  size: 'tiny',
  stages,
};
/** `termination` is a known weakness. */
const pointedOut = (stage: number, ...violated: readonly string[]) =>
  violationsOfStage({ lesson, stage }, violated, (name) => name === 'termination');

describe('violationsOfStage', () => {
  it('points out only the property of a task, also in the question after it', () => {
    expect(pointedOut(1, 'termination', 'agreement')).toEqual(['agreement']);
    expect(pointedOut(2, 'termination', 'agreement')).toEqual(['agreement']);
    expect(pointedOut(2, 'validity')).toEqual([]);
  });

  it('raises no alarm for what is expected, unless the task is to break something', () => {
    expect(pointedOut(0, 'termination')).toEqual([]);
    expect(pointedOut(3, 'termination', 'validity', 'agreement')).toEqual(['validity']);
    expect(pointedOut(4, 'termination')).toEqual(['termination']);
  });
});

describe('lessonsAfter', () => {
  const listed = [
    { id: 'a-write-is-lost', title: 'A write is lost', spec: 'redis-lock' },
    { id: 'a-lock-that-breaks', number: 3, title: 'A lock that breaks', spec: 'redis-lock' },
    { id: 'two-phase-commit-blocks', number: 4, title: 'Blocked', spec: 'two-phase-commit' },
    { id: 'quorums-intersect', number: 6, title: 'Quorums intersect', spec: 'paxos' },
    { id: 'never-blocked', number: 13, title: 'Never blocked', spec: 'three-phase-commit' },
    { id: 'redlock-and-fencing', number: 14, title: 'Redlock', spec: 'redlock' },
  ];
  const next = { title: 'Quorums intersect', link: '#paxos?n=quorums-intersect.0' };
  const titlesAfter = (one: Partial<Lesson>, spec: string, ...done: readonly string[]) =>
    lessonsAfter({ ...lesson, ...one }, spec, { listed, done }).map(({ title }) => title);

  it('continues a story with the next lesson of its course, or with one about its protocol', () => {
    expect(titlesAfter({ id: 'the-wrong-lock' }, 'redis-lock')).toEqual(['A write is lost']);
    expect(titlesAfter({ id: 'in-no-course' }, 'paxos')).toEqual(['Quorums intersect']);
    expect(titlesAfter({ id: 'nothing-missed' }, 'etcd-watch')).toEqual([]);
  });

  it('leads from the opening to the courses, and from these to the pitfalls and the quiz', () => {
    const ids = ['a-command-survives', 'dead-or-slow', 'no-fencing-token'];
    const stories = ids.map((id) => ({ id, title: id, spec: 'spec' }));
    const linkAfter = (id: string, site?: string) =>
      lessonsAfter({ id }, 'spec', { listed: stories, done: [], site })[0]?.link;
    expect(linkAfter('why-it-is-hard')).toBe('#spec?n=a-command-survives.0');
    expect(linkAfter('take-a-number', '../')).toBe('../learn/pitfalls.html');
    expect(linkAfter('a-stale-read', '../')).toBe('../learn/quiz.html');
    // Without the site, the lab tells the pitfalls one by one, except for the one that is in a
    // course.
    expect(linkAfter('take-a-number')).toBe('#spec?n=dead-or-slow.0');
    expect(linkAfter('out-of-order')).toBe('#spec?n=no-fencing-token.0');
  });

  it('continues a numbered lesson within its course first, else with the next number', () => {
    const lock = { id: 'a-lock-that-breaks', number: 3 };
    expect(titlesAfter(lock, 'redis-lock')).toEqual(['Redlock', 'Blocked']);
    const commit = { id: 'in-no-course', number: 13, next };
    expect(titlesAfter(commit, 'three-phase-commit')).toEqual(['Redlock', 'Quorums intersect']);
    expect(titlesAfter(commit, 'three-phase-commit', 'quorums-intersect')).toEqual(['Redlock']);
  });
});
