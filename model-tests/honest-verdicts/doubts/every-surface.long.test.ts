import { mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expectHolds } from 'faultline/testing';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Protocol } from '../../../src/index.ts';
import type { CheckJson } from '../../../src/report/formats/check-json.ts';
import { top } from '../../interfaces/cli/support/built.ts';
import { faultline, program, run } from '../../interfaces/cli/support/faultline.ts';
import { scratchProject } from '../../interfaces/cli/support/scratch-project.ts';
import {
  loadedSpecs,
  monitorSpecs,
  moreMonitorSpecs,
  outerSpecs,
  stimuliSpecs,
  type WrittenSpec,
} from './faulty-specs.ts';

const flat = (text: string) => text.replaceAll(/\s+/g, ' ').trim();

const testFile = `import { expectHolds } from 'faultline/testing';
import { protocol } from './spec.mjs';
expectHolds(protocol);
`;

async function checkBothWays({ files }: WrittenSpec) {
  const project = scratchProject({ ...files, 'test.mjs': testFile });
  mkdirSync(project.at('node_modules'), { recursive: true });
  const link = (target: string, name: string) =>
    symlinkSync(target, project.at(`node_modules/${name}`), 'junction');
  link(join(program[1], '../../../..'), 'faultline');
  link(join(top, 'node_modules/xstate'), 'xstate');
  const command = await project.run('check', 'spec.mjs');
  return { command, library: await run([process.execPath, project.at('test.mjs')]) };
}

async function expectAgreement(_: string, spec: WrittenSpec) {
  const { says, librarySays = says } = spec;
  const { command, library } = await checkBothWays(spec);
  const verdict = flat(/^Holds[^]*/m.exec(command.stdout)?.[0] ?? command.stderr);
  if (says === undefined) expect(verdict).toMatch(/^Holds in all \d+ states \(/);
  else expect(verdict).toContain(says);
  if (librarySays === undefined) expect(library.stderr).toBe('');
  else expect(flat(library.stderr)).toContain(librarySays);
  if (librarySays === says) expect(library.code === 0).toBe(command.code === 0);
}

describe.concurrent.each([
  ['a monitor', monitorSpecs, []],
  ['a chart', outerSpecs, []],
  ['a function stimuli', stimuliSpecs, []],
  ['another monitor', moreMonitorSpecs, ['slow']],
  ['another chart', loadedSpecs, ['slow']],
])('the command and expectHolds agree about %s', (_, specs, tags) => {
  it.each(Object.entries(specs))('that %s', { tags }, expectAgreement);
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
