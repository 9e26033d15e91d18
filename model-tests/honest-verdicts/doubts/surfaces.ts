import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import type { Protocol } from '../../../src/index.ts';
import { checkModel } from '../../../src/lab/answer.ts';
import { headlineOf } from '../../../src/lab/state/what-goes-wrong.ts';
import { usualSearch } from '../../../src/lab/state/worker-messages.ts';
import type { CheckJson } from '../../../src/report/formats/check-json.ts';
import { modelFor, settingsFor } from '../../../src/traces/files/link.ts';
import { top } from '../../interfaces/cli/support/built.ts';
import { program, run } from '../../interfaces/cli/support/faultline.ts';
import { scratchProject } from '../../interfaces/cli/support/scratch-project.ts';
import {
  loadedSpecs,
  monitorSpecs,
  moreMonitorSpecs,
  outerSpecs,
  propertySpecs,
  stimuliSpecs,
  type WrittenSpec,
} from './faulty-specs.ts';

// A browser can't read the variables around a function, or load a module twice.
const groups = [
  { about: 'a property', specs: propertySpecs, isSeenInLab: true },
  { about: 'a function stimuli', specs: stimuliSpecs, isSeenInLab: true },
  { about: 'a monitor', specs: { ...monitorSpecs, ...moreMonitorSpecs }, isSeenInLab: true },
  { about: 'a chart', specs: { ...outerSpecs, ...loadedSpecs }, isSeenInLab: false },
];

const rows = groups.flatMap(({ about, specs, isSeenInLab }) =>
  Object.entries(specs).map(([does, spec], index) => ({
    title: `${about} that ${does}`,
    spec,
    isSeenInLab,
    index,
  })),
);

/** The first specs of each group. The doubts of the others take the same ways to each surface. */
export const firstSpecs = rows.filter(({ index }) => index < 2);

/** All other specs. */
export const otherSpecs = rows.filter((row) => !firstSpecs.includes(row));

type Project = ReturnType<typeof scratchProject>;
type Doubts = NonNullable<CheckJson['doubts']>;

/** A text on one line. */
export const flat = (text: string) => text.replaceAll(/\s+/g, ' ').trim();

/** The words of a text, without the line breaks and escapes that a terminal or a page adds. */
const wordsOf = (text: string) =>
  text
    .replaceAll(/&\w+;|[^\w]+/g, ' ')
    .trim()
    .toLowerCase();

/** What a doubt is about. Walks word it in the past, because they have seen only some steps. */
const subjectOf = ({ kind, text }: Doubts[number]) =>
  `${kind}: ${kind === 'condition' ? text.replace(/.*?: /, '') : text.replace(/, (?:which|and every)\b.*| (?:never records|recorded no).*/, '')}`;

const testFile = `import { expectHolds } from 'faultline/testing';
import { protocol } from './spec.mjs';
expectHolds(protocol);
`;

/** Writes a spec into a project that has Faultline and XState. */
export function projectOf({ files }: WrittenSpec): Project {
  const project = scratchProject({
    ...files,
    'test.mjs': testFile,
    'README.md': '# A\n\nA spec.\n',
  });
  mkdirSync(project.at('node_modules'), { recursive: true });
  const link = (target: string, name: string) =>
    symlinkSync(target, project.at(`node_modules/${name}`), 'junction');
  link(join(program[1], '../../../..'), 'faultline');
  link(join(top, 'node_modules/xstate'), 'xstate');
  return project;
}

async function checkInLab(project: Project) {
  // Inside the repository, a spec imports the same copy of Faultline as the code of the lab.
  mkdirSync(join(top, '.faultline'), { recursive: true });
  const folder = mkdtempSync(join(top, '.faultline/doubts-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'spec.mjs');
  cpSync(project.at('spec.mjs'), file);
  const { protocol } = (await import(file)) as { protocol: Protocol };
  const settings = settingsFor('spec.mjs', undefined);
  const checked = await checkModel(protocol, settings, usualSearch, {});
  return { checked, headline: headlineOf({ model: modelFor(protocol, settings), checked }, []) };
}

const isUnknown = (says = '') => says.startsWith('[FL310]');
const isError = (says = '') => says.startsWith('[FL') && !isUnknown(says);

/** Expects the exit code and the doubt that the spec names. */
export async function expectDoubtOfCommand(project: Project, { says }: WrittenSpec) {
  const isRejected = isError(says);
  const command = await project.run('check', 'spec.mjs');
  expect(command.code, command.stdout + command.stderr).toBe(isRejected || isUnknown(says) ? 2 : 0);
  const told = flat(isRejected ? command.stderr : command.stdout);
  if (says === undefined) expect(told).toMatch(/Holds in all \d+ states \([\d.]+ s\)\.$/);
  else expect(told).toContain(says);
  return { command, told };
}

/**
 * Sends a spec through `check`, `--json`, `expectHolds`, `walk`, `docs` and, if a browser can see
 * its fault, the lab.
 */
export async function expectSameDoubts(spec: WrittenSpec, isSeenInLab: boolean) {
  const { says, librarySays = says, needsAllStates = false } = spec;
  const isRejected = isError(says);
  const project = projectOf(spec);
  const { command, told } = await expectDoubtOfCommand(project, spec);
  const json = await project.run('check', 'spec.mjs', '--json');
  const library = await run([process.execPath, project.at('test.mjs')]);
  const walk = await project.run('walk', 'spec.mjs', '--seed', '1', '--walks', '200', '--json');
  const docs = await project.run('docs', 'spec.mjs', '--out', 'pages');

  if (librarySays === undefined) expect(library.stderr).toBe('');
  else expect(flat(library.stderr)).toContain(librarySays);
  expect(library.code === 0).toBe(!isError(librarySays) && !isUnknown(librarySays));

  if (isRejected) {
    const [code] = /\[FL\d+\]/.exec(command.stderr)!;
    for (const other of [json, walk, docs])
      expect(other.stdout + other.stderr).toContain(code.slice(1, -1));
    if (isSeenInLab) await expect(checkInLab(project)).rejects.toThrow(code);
    return;
  }
  if (isUnknown(says)) {
    const { protocol: id } = JSON.parse(json.stdout) as CheckJson;
    expect([json.code, walk.code]).toEqual([2, needsAllStates ? 0 : 2]);
    expect(project.read(`pages/${id}.md`)).toContain('FL310');
    if (!isSeenInLab) return;
    const { checked, headline } = await checkInLab(project);
    expect([checked.verdict, headline.details.join()]).toEqual([
      'unknown',
      expect.stringContaining('FL310'),
    ]);
    return;
  }
  const { doubts = [], protocol: id } = JSON.parse(json.stdout) as CheckJson;
  expect(doubts.length > 0).toBe(says !== undefined);
  const pages = [project.read(`pages/${id}.md`), project.read(`pages/${id}/report.md`)];
  const texts = [told, ...pages, ...(librarySays === says ? [library.stderr] : [])];
  for (const text of texts) {
    for (const doubt of doubts)
      expect(wordsOf(text)).toContain(wordsOf(doubt.text.replace(/^It holds/, '')));
  }
  const isVacuous = doubts.some(
    ({ kind, text }) => kind === 'vacuous' && /^The (?:property|monitor|premise)/.test(text),
  );
  expect(pages[0]!.includes('are not verified here')).toBe(isVacuous);

  const { doubts: walked = [] } = JSON.parse(walk.stdout) as CheckJson;
  expect(walked.map(subjectOf)).toEqual(needsAllStates ? [] : doubts.map(subjectOf));

  if (!isSeenInLab) return;
  const { checked, headline } = await checkInLab(project);
  expect(checked.doubts).toEqual(doubts);
  expect(headline.details).toEqual(expect.arrayContaining(doubts.map(({ text }) => text)));
  expect(headline.line.includes('But the')).toBe(doubts.some(({ kind }) => kind === 'vacuous'));
}
