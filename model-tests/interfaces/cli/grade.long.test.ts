import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { interleaving } from '../../../specs/ping-pong/lab/lessons/02-interleaving.ts';
import { homeworkToJson } from '../../../src/traces/lessons/homework.ts';
import { repositoryRoot } from '../../support/read-tree.ts';
import { warmFaultline } from './support/warm.ts';

let folder: string;

/** A file as the lab saves it, where the student has taken some steps in the second stage. */
function saved(check: string, steps: readonly string[]): string {
  const work = { attempts: 1, hints: 2, isShown: false, steps };
  const lessons = { [interleaving.id]: { 1: work } };
  return JSON.stringify({ format: 'faultline-homework', version: 1, name: 'Ada', lessons, check });
}

beforeAll(() => {
  const stage = interleaving.stages[1];
  const steps = stage?.kind === 'do' ? stage.solution : [];
  folder = mkdtempSync(join(tmpdir(), 'faultline-grade-'));
  writeFileSync(join(folder, 'ada.json'), saved('dc3b4a', steps));
  writeFileSync(join(folder, 'eve.json'), saved('000000', steps));
  writeFileSync(join(folder, 'notes.txt'), 'no answers');
});
afterAll(() => rmSync(folder, { recursive: true }));

it('prints a table, and names edited files with exit code 1', async () => {
  const { code, stdout } = await warmFaultline(['grade', interleaving.id, folder, '--ascii']);
  expect(stdout).toContain('Interleaving: 1 student');
  expect(stdout).toMatch(/^Ada {6}\. {2}\+ .* 1 of 5 +1 +2$/m);
  expect(stdout).toContain(`${join(folder, 'eve.json')}\n    The file was edited`);
  expect(stdout).toContain('notes.txt\n    It was not read');
  expect(code).toBe(1);
});

it('prints JSON', async () => {
  const words = ['grade', interleaving.id, join(folder, 'ada.json'), '--json'];
  const { code, stdout } = await warmFaultline(words);
  expect(JSON.parse(stdout)).toMatchObject({
    lesson: { id: 'interleaving', protocol: 'ping-pong' },
    students: [
      { name: 'Ada', stages: { 1: { stage: 2, result: 'solved', attempts: 1, hints: 2 } } },
    ],
    rejected: [],
  });
  expect(code).toBe(0);
});

it('finds the protocol of a lesson in the folder lab/lessons of its spec', async () => {
  const lesson = join(repositoryRoot, 'specs/ping-pong/lab/lessons/02-interleaving.ts');
  const { code, stdout } = await warmFaultline(['grade', lesson, join(folder, 'ada.json')]);
  expect(stdout).toMatch(/^Ada .* 1 of 5 /m);
  expect(code).toBe(0);
});

it('counts wrong answers, and prints a table for a spreadsheet', async () => {
  const lessons = {
    interleaving: { 2: { attempts: 1, hints: 0, isShown: false, answers: ['3'] } },
  };
  const name = '=1+1 "B"';
  const file = join(folder, 'bob.json');
  writeFileSync(file, homeworkToJson({ name, lessons }));
  const words = ['grade', interleaving.id, file];
  expect((await warmFaultline(words)).stdout).toContain('1 student answered: 3');
  const csv = (await warmFaultline([...words, '--csv'])).stdout.split('\n');
  expect(csv).toEqual([
    '"student","stage 1","stage 2","stage 3","stage 4","stage 5","solved"',
    `"'=1+1 ""B""","open","open","wrong","open","open","0"`,
    '',
  ]);
  rmSync(file);
});

it('marks what the lab has revealed, in the text and in the table for a spreadsheet', async () => {
  const work = { attempts: 2, hints: 0, isShown: false };
  const stages = {
    1: { ...work, isShown: true },
    2: { ...work, answers: ['3', '2', '6'], isSolved: true as const },
  };
  const file = join(folder, 'cy.json');
  writeFileSync(file, homeworkToJson({ name: 'Cy', lessons: { interleaving: stages } }));
  const words = ['grade', interleaving.id, file];
  const { stdout } = await warmFaultline([...words, '--ascii']);
  expect(stdout).toMatch(/^Cy +\. {2}o {2}x .* 0 of 5 /m);
  expect(stdout).toContain('o solution or a move of it shown by the lab\nx wrong first answer');
  expect(stdout.match(/answered: .*/g)).toEqual(['answered: 3']);
  expect((await warmFaultline([...words, '--csv'])).stdout).toContain(
    '"Cy","open","shown","wrong","open","open","0"',
  );
  rmSync(file);
});

it('counts copies of a file as one student, and points out other work with the same name', async () => {
  const handedIn = mkdtempSync(join(folder, 'copies-'));
  const answered = (name: string, answer: string) =>
    homeworkToJson({
      name,
      lessons: {
        interleaving: { 2: { attempts: 1, hints: 0, isShown: false, answers: [answer] } },
      },
    });
  const files = {
    'a.json': answered('Bob', '3'),
    'b.json': answered('Bob', '3'),
    'c.json': JSON.stringify(JSON.parse(answered('Bob', '3'))),
    'd.json': answered('Cy', '3'),
    'e.json': answered('Cy', '6'),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(handedIn, name), text);
  const first = join(handedIn, 'a.json');
  const words = ['grade', interleaving.id, handedIn, first];
  const { code, stdout } = await warmFaultline(words);
  expect(stdout).toContain('Interleaving: 3 students');
  expect(stdout).toContain('2 students answered: 3');
  expect(stdout).toContain(`c.json\n    It is a copy of "${first}".`);
  expect(stdout).toContain('e.json\n    It has the same name as');
  expect(code).toBe(0);
  const csv = await warmFaultline([...words, '--csv']);
  expect(csv.stdout.match(/^"\w+"/gm)).toEqual(['"student"', '"Bob"', '"Cy"', '"Cy"']);
  expect(csv.stderr).toContain('It is a copy of');
  rmSync(handedIn, { recursive: true });
});

it('grades a file that an earlier version has saved', async () => {
  const file = join(repositoryRoot, 'model-tests/saved-formats/lab/answers.json');
  const { code, stdout } = await warmFaultline(['grade', interleaving.id, file, '--csv']);
  expect(stdout).toContain('"Ada L.","solved","open","open","open","open","1"');
  expect(code).toBe(0);
});

it('refuses unknown lessons, and a lesson without answers', async () => {
  const unknown = await warmFaultline(['grade', 'interleafing', folder]);
  expect(unknown).toMatchObject({ code: 2 });
  expect(unknown.stderr).toContain('[FL602] There is no lesson "interleafing"');
  expect((await warmFaultline(['grade', 'interleaving'])).stderr).toContain('[FL601]');
});
