import { check, mutate, type Protocol } from 'faultline';
import { study } from 'faultline/docgen';
import { expectHolds } from 'faultline/testing';
import { expect, it } from 'vitest';
import { checkModel } from '../../../src/lab/answer.ts';
import { usualSearch } from '../../../src/lab/state/worker-messages.ts';
import type { CheckJson } from '../../../src/report/formats/check-json.ts';
import { settingsFor } from '../../../src/traces/files/link.ts';
import { faultline } from '../../interfaces/cli/support/faultline.ts';
import { both, deadlines, large, retries } from './protocols.ts';

interface Row {
  readonly protocol: Protocol;
  readonly fixed: boolean;
  readonly statesMax?: number;
  readonly answer: 'holds' | 'violated' | 'unknown';
}

const rows: readonly Row[] = [
  ...[retries, deadlines, both, large].flatMap((protocol): Row[] => [
    { protocol, fixed: true, answer: 'holds' },
    {
      protocol,
      fixed: true,
      statesMax: 5000,
      answer: protocol === large ? 'unknown' : 'holds',
    },
    { protocol, fixed: false, answer: 'violated' },
  ]),
  { protocol: both, fixed: true, statesMax: 2, answer: 'unknown' },
];

function command({ protocol, fixed, statesMax }: Row, ...flags: string[]) {
  if (fixed) flags.push('--fixed');
  if (statesMax !== undefined) flags.push('--states-max', String(statesMax));
  return faultline(['check', `model-tests/searches/turns/protocols.ts#${protocol.id}`, ...flags]);
}

const optionsOf = ({ fixed, statesMax }: Row) => ({ parameters: { fixed }, statesMax });
const withSize = ({ protocol, fixed }: Row): Protocol => ({
  ...protocol,
  sizes: { only: { fixed } },
});

const callers: Record<string, (row: Row) => Promise<string | undefined> | string> = {
  command: async (row) => {
    const { code, stderr } = await command(row);
    return ['holds', 'violated', stderr, 'unknown'][code!];
  },
  json: async (row) => (JSON.parse((await command(row, '--json')).stdout) as CheckJson).verdict,
  check: async (row) => (await check(row.protocol, optionsOf(row))).verdict,
  expectHolds: (row) => {
    try {
      return expectHolds(row.protocol, optionsOf(row)).verdict;
    } catch (error) {
      const text = String(error);
      return text.includes('does not hold')
        ? 'violated'
        : text.includes('is not known')
          ? 'unknown'
          : text;
    }
  },
  mutate: async (row) =>
    (await mutate(row.protocol, { ...optionsOf(row), mutants: [] })).original?.verdict,
  docs: async (row) => {
    const { statesMax = 200_000 } = row;
    const search = row.statesMax === undefined ? 'auto' : undefined;
    const { checks } = await study(withSize(row), {
      spec: 'spec',
      statesMax,
      mutationStatesMax: statesMax,
      search,
    });
    return checks.get('size only')?.verdict;
  },
  lab: async (row) => {
    const options = { ...usualSearch, statesMax: row.statesMax };
    return (await checkModel(withSize(row), settingsFor('spec', 'only'), options, {})).verdict;
  },
};

for (const row of rows) {
  const { protocol, statesMax = 'any number of', answer } = row;
  it(`Every caller answers "${answer}" for ${protocol.id}, with ${statesMax} states`, async () => {
    for (const [name, call] of Object.entries(callers)) {
      // The lab can't run zones, so it only has a grid for a model that reads the clock.
      const hasGrid = name === 'lab' && answer === 'holds' && [deadlines, both].includes(protocol);
      const expected = hasGrid ? 'unknown' : answer;
      expect.soft(await call(row), name).toBe(expected);
    }
  });
}
