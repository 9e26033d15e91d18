import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { expectNoViolation } from '../../../src/testing/index.ts';
import { warmFaultline } from '../../interfaces/cli/support/warm.ts';
import { everySpec } from '../../support/every-spec.ts';
import { beyond } from './beyond.ts';
import { catchBeyond, replayed } from './catch.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultline-'));
afterAll(() => rmSync(folder, { recursive: true }));

const rows = Object.entries(beyond).map(([title, row]) => {
  const protocol = everySpec.find(({ id }) => id === (row.protocol ?? title));
  if (protocol === undefined) throw new Error(`No spec is meant by "${title}".`);
  return [title, protocol, row] as const;
});

describe.each(rows)('Random walks of %s with parameters too large to check', (_, protocol, row) => {
  const { parameters, mutation, stepsMost, runs = 6, faultWeight } = row;

  it('exceed the largest size', () => {
    const { large, medium, small } = protocol.sizes;
    const largest = Object.entries(large ?? medium ?? small ?? {});
    const more = largest.map(([name, value]) => Number(parameters[name] ?? 0) - Number(value));
    expect(Math.min(...more)).toBeGreaterThanOrEqual(0);
    expect(Math.max(...more)).toBeGreaterThan(0);
  });

  it('violate no property', async () => {
    const tested = expectNoViolation(protocol, {
      parameters,
      runs,
      faultWeight,
      seed: 1,
      save: folder,
    });
    await expect(tested).resolves.toBeUndefined();
  });

  it(`catch ${mutation}, with a short trace that the command line replays`, async () => {
    const caught = await catchBeyond(protocol, row, folder);
    expect(caught?.property).toBe(protocol.mutations[mutation]?.violates);
    const labels = caught?.trace.steps.map(({ label }) => label) ?? [];
    expect(labels.length).toBeLessThanOrEqual(stepsMost);
    const file = caught?.file ?? '';
    expect(await replayed(protocol, file)).toEqual(labels);
    expect((await warmFaultline(['replay', file])).code).toBe(1);
  });
});
