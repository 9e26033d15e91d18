import { expect, it } from 'vitest';
import { everySpec } from '../../support/every-spec.ts';
import { warmFaultline } from './support/warm.ts';

async function printed(...words: readonly string[]): Promise<readonly string[]> {
  const { stdout } = await warmFaultline(['check', ...words]);
  return stdout.trimEnd().split('\n');
}

it.each(everySpec.map(({ id }) => id))('%s is as expected, in 20 lines at most', async (id) => {
  const lines = await printed(id, '--size', 'tiny');
  expect(lines.join('\n')).toMatch(/^(?:Holds|Checked all)/m);
  expect(lines.length).toBeLessThanOrEqual(20);
});

it.each(
  everySpec.flatMap(({ id, mutations }) =>
    Object.entries(mutations)
      .filter(([, { steps = Infinity }]) => steps <= 10)
      .map(([name, { violates }]) => [id, name, violates] as const),
  ),
)('%s with %s violates %s, in 40 lines at most', async (id, mutation, violates) => {
  const lines = await printed(id, '--mutation', mutation);
  expect(lines.filter((line) => line.startsWith('How '))).toEqual([
    expect.stringContaining(`How ${violates} is violated`),
  ]);
  expect(lines.length).toBeLessThanOrEqual(40);
});
