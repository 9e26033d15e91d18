import { describe, expect, it } from 'vitest';
import { violates, type Lesson, type Stage } from '../../lessons/lesson.ts';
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
    { id: 'a-lock-for-two', title: 'One lock, two holders', spec: 'redis-lock' },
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
    expect(titlesAfter({ id: 'the-wrong-lock' }, 'redis-lock')).toEqual(['One lock, two holders']);
    expect(titlesAfter({ id: 'a-value-survives' }, 'paxos')).toEqual(['Quorums intersect']);
    expect(titlesAfter({ id: 'nothing-missed' }, 'etcd-watch')).toEqual([]);
  });

  it('continues a numbered lesson within its course first, else with the next number', () => {
    const lock = { id: 'a-lock-that-breaks', number: 3 };
    expect(titlesAfter(lock, 'redis-lock')).toEqual(['Redlock', 'Blocked']);
    const commit = { id: 'in-no-course', number: 13, next };
    expect(titlesAfter(commit, 'three-phase-commit')).toEqual(['Redlock', 'Quorums intersect']);
    expect(titlesAfter(commit, 'three-phase-commit', 'quorums-intersect')).toEqual(['Redlock']);
  });
});
