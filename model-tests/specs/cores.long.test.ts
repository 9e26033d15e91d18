import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { importsOf } from '../support/spec-imports.ts';
import { chartTexts } from '../../src/cli/lab/chart-source.ts';

/** For each protocol, the other files that a reader of its `chart.ts` needs. */
const cores = {
  'two-phase-commit': [],
  'three-phase-commit': [],
  redlock: ['redlock/server.ts'],
  paxos: ['helpers/majority.ts', 'paxos/votes.ts'],
  raft: ['raft/election.ts', 'raft/replication.ts', 'raft/restart-timer.ts', 'raft/state.ts'],
  'lamport-clocks': [],
  'vector-clocks': [],
};

it.each(Object.entries(cores))(
  'The core of %s imports no extension, even for a type',
  (id, files) => {
    expect(importsOf(`${id}/chart.ts`)).toEqual(files);
  },
);

it.each([
  ['three-phase-commit', ['coordinator', 'participant']],
  ['redlock', ['client']],
])('The lab shows the core of %s, not a chart that it imports from another spec', (id, charts) => {
  const top = fileURLToPath(new URL('../../specs/', import.meta.url));
  const found = chartTexts(`${top}${id}/spec.ts`, top, new Set(charts));
  expect(found.map(({ file }) => file)).toEqual(charts.map(() => `${id}/chart.ts`));
});
