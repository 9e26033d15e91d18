// Tests a participant of two-phase commit, written as a plain class, against its chart.
import { TestModel } from '@xstate/test';
import { twoPhaseCommit } from 'faultline/specs/two-phase-commit';
import { adapt, expectConforms, expectRunsConform } from 'faultline/testing';
import { describe, expect, it } from 'vitest';
import { Participant } from './implementations/two-phase-commit.ts';

const role = 'participant';
// With the bug, a participant forgets its yes vote in a crash, and then aborts on its own.
const bug = 'does not save its yes';
const symptom = /decisionTimeout/;

// `adapt` gives the class a network, timers and a disk, and compares it with the chart after each
// step.
const correct = () => adapt((input, host) => new Participant(input, host));
const broken = () => adapt((input, host) => new Participant(input, host, bug));

// fast-check generates runs and local walks in several sizes. Any seed finds the bug.
describe('fast-check, in random runs,', () => {
  const seed = Number(process.env.FAST_CHECK_SEED ?? 1);
  const options = { role, seed };

  it('passes the correct participant', async () => {
    // Few runs keep this example fast. For your own class, leave out `runs`.
    const runs = expectRunsConform(twoPhaseCommit, {
      ...options,
      runs: 10,
      implementation: correct,
    });
    await expect(runs).resolves.toMatchObject({ timersCompared: true });
  }, 60_000);

  it(`catches a participant that ${bug}`, async () => {
    const runs = expectRunsConform(twoPhaseCommit, { ...options, implementation: broken });
    await expect(runs).rejects.toThrow(symptom);
  }, 60_000);
});

// Faultline finds paths that cover every step of a small model, and `TestModel` runs them.
describe('@xstate/test, on every step,', () => {
  const options = { role, size: 'tiny', TestModel };

  it('passes the correct participant', async () => {
    const [tested] = await expectConforms(twoPhaseCommit, { ...options, implementation: correct });
    expect(tested).not.toHaveProperty('complete', false);
  });

  it(`catches a participant that ${bug}`, async () => {
    const paths = expectConforms(twoPhaseCommit, { ...options, implementation: broken });
    await expect(paths).rejects.toThrow(symptom);
  });
});
