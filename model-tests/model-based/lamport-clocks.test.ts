// Tests a process of Lamport's mutual exclusion, written as a plain class, against its chart.
import { TestModel } from '@xstate/test';
import { lamportClocks } from 'faultline/specs/lamport-clocks';
import { adapt, expectConforms, expectRunsConform } from 'faultline/testing';
import { describe, expect, it } from 'vitest';
import { LamportProcess } from './implementations/clocks.ts';

const role = 'process';
// With the bug, the receiver's clock doesn't advance past the sender's clock.
const bug = 'ignores the timestamp of a message';
const symptom = /clock: /;

// `adapt` gives the class a network, timers and a disk, and compares it with the chart after each
// step.
const correct = () => adapt((input, host) => new LamportProcess(input, host));
const broken = () => adapt((input, host) => new LamportProcess(input, host, bug));

// fast-check generates runs and local walks in several sizes. Any seed finds the bug.
describe('fast-check, in random runs,', () => {
  const seed = Number(process.env.FAST_CHECK_SEED ?? 1);
  const options = { role, seed };

  it('passes the correct process', async () => {
    // Few runs keep this example fast. For your own class, leave out `runs`.
    const runs = expectRunsConform(lamportClocks, {
      ...options,
      runs: 10,
      implementation: correct,
    });
    await expect(runs).resolves.toMatchObject({ timersCompared: true });
  }, 60_000);

  it(`catches a process that ${bug}`, async () => {
    const runs = expectRunsConform(lamportClocks, { ...options, implementation: broken });
    await expect(runs).rejects.toThrow(symptom);
  }, 60_000);
});

// Faultline finds paths that cover every step of a small model, and `TestModel` runs them.
describe('@xstate/test, on every step,', () => {
  const options = { role, size: 'tiny', parameters: { rounds: 1 }, TestModel };

  it('passes the correct process', async () => {
    const [tested] = await expectConforms(lamportClocks, { ...options, implementation: correct });
    expect(tested).not.toHaveProperty('complete', false);
  });

  it(`catches a process that ${bug}`, async () => {
    const paths = expectConforms(lamportClocks, { ...options, implementation: broken });
    await expect(paths).rejects.toThrow(symptom);
  });
});
