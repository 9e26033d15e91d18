// Tests the coordinator of three-phase commit, written as a plain class, against its chart.
import { TestModel } from '@xstate/test';
import { threePhaseCommit } from 'faultline/specs/three-phase-commit';
import { adapt, expectConforms, expectRunsConform } from 'faultline/testing';
import { describe, expect, it } from 'vitest';
import { ThreePhaseCoordinator } from './implementations/three-phase-commit.ts';

const role = 'coordinator';
// With the bug, the coordinator aborts after `preCommit`, although every participant has voted yes.
const bug = 'aborts if an acknowledgment is missing';
const symptom = /timeout ackTimeout/;

// `adapt` gives the class a network, timers and a disk, and compares it with the chart after each
// step.
const correct = () => adapt((input, host) => new ThreePhaseCoordinator(input, host));
const broken = () => adapt((input, host) => new ThreePhaseCoordinator(input, host, bug));

// fast-check generates runs and local walks in several sizes. Any seed finds the bug.
describe('fast-check, in random runs,', () => {
  const seed = Number(process.env.FAST_CHECK_SEED ?? 1);
  const options = { role, seed };

  it('passes the correct coordinator', async () => {
    // Few runs keep this example fast. For your own class, leave out `runs`.
    const runs = expectRunsConform(threePhaseCommit, {
      ...options,
      runs: 10,
      implementation: correct,
    });
    await expect(runs).resolves.toMatchObject({ timersCompared: true });
  }, 60_000);

  it(`catches a coordinator that ${bug}`, async () => {
    const runs = expectRunsConform(threePhaseCommit, { ...options, implementation: broken });
    await expect(runs).rejects.toThrow(symptom);
  }, 60_000);
});

// Faultline finds paths that cover every step of a small model, and `TestModel` runs them.
describe('@xstate/test, on every step,', () => {
  const options = { role, size: 'tiny', TestModel };

  it('passes the correct coordinator', async () => {
    const [tested] = await expectConforms(threePhaseCommit, {
      ...options,
      implementation: correct,
    });
    expect(tested).not.toHaveProperty('complete', false);
  });

  it(`catches a coordinator that ${bug}`, async () => {
    const paths = expectConforms(threePhaseCommit, { ...options, implementation: broken });
    await expect(paths).rejects.toThrow(symptom);
  });
});
