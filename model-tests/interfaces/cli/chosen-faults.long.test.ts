import type { CheckJson } from '#faultline';
import { expect, it } from 'vitest';
import { redlock } from '../../../specs/redlock/spec.ts';
import { settingsIn } from '../../../src/docgen/readme-figures.ts';
import { findAnswer } from '../../../src/lab/answer.ts';
import { modelFor, settingsFor } from '../../../src/traces/files/link.ts';
import { everySpec } from '../../support/every-spec.ts';
import { faultRows, flagsOf, survivalOf, type FaultRow } from '../../support/survival.ts';
import { warmFaultline } from './support/warm.ts';

const check = (command: string) => warmFaultline(['check', ...command.split(' ')]);

it.each([
  ['redlock --crashes 1 --no-restart', 0, 'endsFree'],
  ['raft --size tiny --loss 1', 0, 'The network already includes loss.'],
  ['saga --services 1 --crashes 1 --no-restart', 0, 'Not checked: canRecover needs a restart'],
  ['two-phase-commit --size tiny --no-restart', 1, 'Not checked: decides assumes that crashed'],
  ['two-phase-commit --size tiny --partitions 1 --must-heal', 0, 'decides'],
  ['three-phase-commit --participants 2 --restart', 1, 'add --variant recovering.'],
  ['three-phase-commit --participants 2 --restart --variant recovering', 0, 'stability'],
  ['three-phase-commit --participants 1 --drift 1', 2, 'add --timeouts nondeterministic'],
  [
    'three-phase-commit --participants 1 --drift 1 --timeouts nondeterministic',
    1,
    'already includes clock drift',
  ],
  ['zookeeper-lock --size tiny --amnesia 1', 0, 'A restart already includes amnesia'],
  ['etcd-watch --size tiny --crashes 1 --amnesia 1', 0, 'The spec allows no crash of server'],
  [
    'two-phase-commit --mutation coordinator-not-asked --crashes 1 --no-restart --only decides,agreement',
    3,
    'Not checked: decides',
  ],
  ['redis-lock --duplication 1 --only mutualExclusion', 0, 'Holds'],
  ['redlock --size alone --partitions 1 --partition-messages dropped --only givesBack', 0, 'Holds'],
])('check %s exits with %i, and says "%s"', async (command, exitCode, text) => {
  const { code, stdout, stderr } = await check(command);
  expect((stdout + stderr).replace(/\s+/g, ' ')).toContain(text);
  expect(code).toBe(exitCode);
});

for (const protocol of everySpec) {
  const { id } = protocol;
  it(`has the lab's model in each row of the table of faults: ${id}`, async () => {
    const survival = await survivalOf(protocol);
    for (const name of Object.keys(faultRows) as FaultRow[]) {
      if ('inapplicable' in survival.rows[name]) continue;
      const flags = flagsOf(survival, name);
      const { stdout, stderr } = await check(`${id} ${flags} --depth-max 1 --json`);
      expect(stdout, stderr).not.toBe('');
      const chosen = ({
        parameters,
        network,
        faults,
      }: Pick<CheckJson, 'parameters' | 'network' | 'faults'>) => [parameters, network, faults];
      expect(chosen(JSON.parse(stdout) as CheckJson), flags).toEqual(
        chosen(modelFor(protocol, settingsIn(protocol, flags.split(' ')))),
      );
    }
  });
}

it('finds nothing wrong in the lab if a process of Redlock is down', async () => {
  const settings = { ...settingsFor('redlock', undefined), budgets: { crash: 1 } };
  const { details } = await findAnswer(redlock, settings, { statesMax: 100_000 });
  expect(details).toContainEqual(expect.stringMatching(/^All .* 1 crash: no violation\./));
});
