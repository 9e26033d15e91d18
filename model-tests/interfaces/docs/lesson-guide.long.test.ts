import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { followLesson, type Lesson, type Protocol } from '#faultline';
import { expect, it } from 'vitest';
import { repositoryRoot } from '../../support/read-tree.ts';
import { codeBlocksIn } from '../../support/code-blocks.ts';
import { readPage } from '../../support/page-files.ts';
import { typeProblems } from './type-problems.ts';

const blocks = codeBlocksIn(readPage('docs/guide/write-a-lesson.md'));
const [lesson = ''] = blocks.filter(({ language }) => language === 'ts').map(({ text }) => text);

it('shows a lesson without type errors that can be solved', async () => {
  const inTree = join(repositoryRoot, 'model-tests/interfaces/docs/lost-ping.ts');
  expect(typeProblems(new Map([[inTree, lesson]]))).toEqual([]);
  const scratch = join(repositoryRoot, '.faultline');
  mkdirSync(scratch, { recursive: true });
  const folder = mkdtempSync(join(scratch, 'lesson-'));
  try {
    const file = join(folder, 'lost-ping.ts');
    writeFileSync(file, lesson);
    const { lostPing, pingPong } = (await import(pathToFileURL(file).href)) as {
      readonly lostPing: Lesson;
      readonly pingPong: Protocol;
    };
    const stages = followLesson(pingPong, lostPing);
    expect(stages.map(({ isReached, length }) => [isReached, length])).toEqual([
      [true, 2],
      [true, 5],
    ]);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
