// Tests a Redlock client, written as a plain class, against its chart.
import { TestModel } from '@xstate/test';
import { redlock } from 'faultline/specs/redlock';
import { adapt, expectConforms, expectRunsConform } from 'faultline/testing';
import { describe, expect, it } from 'vitest';
import { LockClient } from './implementations/redlock.ts';

const role = 'client';
// With the bug, the timer of a released lock keeps running, and could release the next lock early.
const bug = 'keeps the validity timer after a release';
const symptom = /timer too many: "validity"/;

// `adapt` gives the class a network, timers and a disk, and compares it with the chart after each
// step.
const correct = () => adapt((input, host) => new LockClient(input, host));
const broken = () => adapt((input, host) => new LockClient(input, host, bug));

// fast-check generates runs and local walks in several sizes. Any seed finds the bug.
describe('fast-check, in random runs,', () => {
  const seed = Number(process.env.FAST_CHECK_SEED ?? 1);
  const options = { role, seed };

  it('passes the correct client', async () => {
    // Few runs keep this example fast. For your own class, leave out `runs`.
    const runs = expectRunsConform(redlock, { ...options, runs: 10, implementation: correct });
    await expect(runs).resolves.toMatchObject({ timersCompared: true });
  }, 60_000);

  it(`catches a client that ${bug}`, async () => {
    const runs = expectRunsConform(redlock, { ...options, implementation: broken });
    await expect(runs).rejects.toThrow(symptom);
  }, 60_000);
});

// Faultline finds paths that cover every step of a small model, and `TestModel` runs them.
describe('@xstate/test, on every step,', () => {
  const options = { role, size: 'tiny', TestModel };

  it('passes the correct client', async () => {
    const [tested] = await expectConforms(redlock, { ...options, implementation: correct });
    expect(tested).not.toHaveProperty('complete', false);
  });

  it(`catches a client that ${bug}`, async () => {
    const paths = expectConforms(redlock, { ...options, implementation: broken });
    await expect(paths).rejects.toThrow(symptom);
  });
});
