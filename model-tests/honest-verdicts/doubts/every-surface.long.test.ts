import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { CheckJson, Protocol } from 'faultline';
import { expectHolds } from 'faultline/testing';
import { expect, it, onTestFinished, vi } from 'vitest';
import { top } from '../../interfaces/cli/support/built.ts';
import { faultline } from '../../interfaces/cli/support/faultline.ts';
import {
  expectDoubtOfCommand,
  expectSameDoubts,
  firstSpecs,
  flat,
  otherSpecs,
  projectOf,
} from './surfaces.ts';

for (const { title, spec, isSeenInLab } of firstSpecs) {
  it(`every surface has the same doubts about ${title}`, () => expectSameDoubts(spec, isSeenInLab));
}

// The slow tests ask the other surfaces, too.
for (const { title, spec } of otherSpecs) {
  it(`the command has the right doubts about ${title}`, async () => {
    await expectDoubtOfCommand(projectOf(spec), spec);
  });
}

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

/** The exit codes of the sample specs that don't hold within 300 states. */
const exitCodes: Readonly<Record<string, number>> = {
  'full-box.ts#full-box': 1,
  'stamped.ts#stamped': 1,
  'two-lamps.ts#two-lamps': 1,
  'broken-box.ts#broken-box': 2,
  'broken-charts.ts#sends-to-nobody': 2,
  'broken-charts.ts#mutates-context': 2,
  'broken-charts.ts#guard-throws': 2,
  'broken-charts.ts#guard-reads-clock': 2,
  'broken-charts.ts#property-throws': 2,
  'unknown-initial.ts#unknown-initial': 2,
  'crossing-arrows.ts#crossing-arrows': 3,
  'endless.ts#endless': 3,
  'long-count.ts#long-count': 3,
  'slow-liveness.ts#slow-liveness': 3,
};

it.each(fixtures.flat())('the command and expectHolds agree about %s', async (spec, protocol) => {
  const { code, stdout } = await faultline(['check', spec, '--states-max', '300', '--json']);
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  const test = () => expectHolds(protocol, { statesMax: 300 });
  const expected = exitCodes[spec.slice(folder.length + 1)] ?? 0;
  expect(code).toBe(expected);
  if (expected !== 0) return expect(test).toThrow();
  test();
  const { doubts = [] } = JSON.parse(stdout) as CheckJson;
  const told = doubts.length === 0 ? [] : [`"${protocol.id}" holds, but:`];
  expect(flat(warn.mock.calls.join())).toBe([...told, ...doubts.map(({ text }) => text)].join(' '));
});
