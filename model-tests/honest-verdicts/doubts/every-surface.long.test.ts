import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expectHolds } from 'faultline/testing';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Protocol } from '../../../src/index.ts';
import { checkModel } from '../../../src/lab/answer.ts';
import { headlineOf } from '../../../src/lab/state/what-goes-wrong.ts';
import { usualSearch } from '../../../src/lab/state/worker-messages.ts';
import type { CheckJson } from '../../../src/report/formats/check-json.ts';
import { modelFor, settingsFor } from '../../../src/traces/files/link.ts';
import { top } from '../../interfaces/cli/support/built.ts';
import { faultline, program, run } from '../../interfaces/cli/support/faultline.ts';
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
import { slow } from '../../support/slow.ts';

type Project = ReturnType<typeof scratchProject>;
type Doubts = NonNullable<CheckJson['doubts']>;

const flat = (text: string) => text.replaceAll(/\s+/g, ' ').trim();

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

function projectOf({ files }: WrittenSpec): Project {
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

// Inside the repository, a spec imports the same copy of Faultline as the code of the lab.
mkdirSync(join(top, '.faultline'), { recursive: true });
const labFolder = mkdtempSync(join(top, '.faultline/doubts-'));
afterAll(() => rmSync(labFolder, { recursive: true }));

async function checkInLab(project: Project) {
  const file = join(mkdtempSync(join(labFolder, 'spec-')), 'spec.mjs');
  cpSync(project.at('spec.mjs'), file);
  const { protocol } = (await import(file)) as { protocol: Protocol };
  const settings = settingsFor('spec.mjs', undefined);
  const checked = await checkModel(protocol, settings, usualSearch, {});
  return { checked, headline: headlineOf({ model: modelFor(protocol, settings), checked }, []) };
}

async function expectDoubtOfCommand(project: Project, { says }: WrittenSpec) {
  const command = await project.run('check', 'spec.mjs');
  const told = flat(command.code === 0 ? command.stdout : command.stderr);
  if (says === undefined) expect(told).toMatch(/Holds in all \d+ states \([\d.]+ s\)\.$/);
  else expect(told).toContain(says);
  return { command, told };
}

/** Sends a spec through `check`, `--json`, `expectHolds`, `walk`, `docs` and, if a browser can see its fault, the lab. */
async function expectSameDoubts(spec: WrittenSpec, isSeenInLab: boolean) {
  const { says, librarySays = says, needsAllStates = false } = spec;
  const project = projectOf(spec);
  const { command, told } = await expectDoubtOfCommand(project, spec);
  const json = await project.run('check', 'spec.mjs', '--json');
  const library = await run([process.execPath, project.at('test.mjs')]);
  const walk = await project.run('walk', 'spec.mjs', '--seed', '1', '--walks', '200', '--json');
  const docs = await project.run('docs', 'spec.mjs', '--out', 'pages');

  if (librarySays === undefined) expect(library.stderr).toBe('');
  else expect(flat(library.stderr)).toContain(librarySays);
  if (librarySays === says) expect(library.code === 0).toBe(command.code === 0);

  if (command.code !== 0) {
    const [code] = /\[FL\d+\]/.exec(command.stderr)!;
    for (const other of [json, walk, docs])
      expect(other.stdout + other.stderr).toContain(code.slice(1, -1));
    if (isSeenInLab) await expect(checkInLab(project)).rejects.toThrow(code);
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
  expect(pages[0]!.includes('may have been unable to fail')).toBe(isVacuous);

  const { doubts: walked = [] } = JSON.parse(walk.stdout) as CheckJson;
  expect(walked.map(subjectOf)).toEqual(needsAllStates ? [] : doubts.map(subjectOf));

  if (!isSeenInLab) return;
  const { checked, headline } = await checkInLab(project);
  expect(checked.doubts).toEqual(doubts);
  expect(headline.details).toEqual(expect.arrayContaining(doubts.map(({ text }) => text)));
  expect(headline.line.includes('But the')).toBe(doubts.some(({ kind }) => kind === 'vacuous'));
}

// A browser can't read the variables around a function, or load a module twice.
describe.each([
  { about: 'a property', specs: propertySpecs, isSeenInLab: true, tags: [] },
  { about: 'a function stimuli', specs: stimuliSpecs, isSeenInLab: true, tags: [] },
  { about: 'a monitor', specs: monitorSpecs, isSeenInLab: true, tags: ['slow'] },
  { about: 'another monitor', specs: moreMonitorSpecs, isSeenInLab: true, tags: ['slow'] },
  { about: 'a chart', specs: outerSpecs, isSeenInLab: false, tags: [] },
  { about: 'another chart', specs: loadedSpecs, isSeenInLab: false, tags: ['slow'] },
])('every surface has the same doubts about $about', ({ specs, isSeenInLab, tags }) => {
  const rows = Object.entries(specs);
  it.each(rows.slice(0, 3))('that %s', { tags }, (_, spec) => expectSameDoubts(spec, isSeenInLab));
  // The other doubts take the same way to each surface, so the usual CI only asks the command about them.
  it.each(rows.slice(3))('that %s', slow, (_, spec) => expectSameDoubts(spec, isSeenInLab));
  it.each(tags.length > 0 ? [] : rows.slice(3))('that %s, in the command', async (_, spec) => {
    await expectDoubtOfCommand(projectOf(spec), spec);
  });
});

const folder = 'model-tests/sample-specs';
/** These can't be loaded as protocols, or have a step that never ends. */
const others = /^(?:no-|quint|two-phase|unknown-target|roles-throw|stuck)/;

const fixtures = await Promise.all(
  readdirSync(join(top, folder))
    .filter((file) => !others.test(file))
    .map(async (file) => {
      const exports = await import(join(top, folder, file)).catch(() => ({}));
      return Object.values(exports as Record<string, Partial<Protocol>>)
        .filter((one): one is Protocol => one.rolesFor !== undefined)
        .map((protocol) => [`${folder}/${file}#${protocol.id}`, protocol] as const);
    }),
);

it.each(fixtures.flat())('the command and expectHolds agree about %s', async (spec, protocol) => {
  const { code, stdout } = await faultline(['check', spec, '--states-max', '300', '--json']);
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  const test = () => expectHolds(protocol, { statesMax: 300 });
  if (code !== 0) return expect(test).toThrow();
  test();
  const { doubts = [] } = JSON.parse(stdout) as CheckJson;
  const told = doubts.length === 0 ? [] : [`"${protocol.id}" holds, but:`];
  expect(flat(warn.mock.calls.join())).toBe([...told, ...doubts.map(({ text }) => text)].join(' '));
});
