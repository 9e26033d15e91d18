import { expect, it } from 'vitest';
import { lessonsIn, lessonProgressText } from './catalog.tsx';

const lessons = ['one', 'two', 'three'];

it('reads its own output, in the order of the lessons', () => {
  expect(lessonsIn(lessonProgressText(['three', 'one']), lessons)).toEqual(['one', 'three']);
});

it('ignores lessons that no longer exist', () => {
  expect(lessonsIn(lessonProgressText(['two', 'gone']), lessons)).toEqual(['two']);
});

it.each(['', 'null', '[]', '{"format":"cake","done":["one"]}', '{"format":"faultline-progress"}'])(
  'takes %j for no such file',
  (text) => {
    expect(lessonsIn(text, lessons)).toBeUndefined();
  },
);
