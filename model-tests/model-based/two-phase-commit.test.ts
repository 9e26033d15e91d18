// Tests a participant of two-phase commit, written as a plain class, against its chart.
import { TestModel } from '@xstate/test';
import fc from 'fast-check';
import { twoPhaseCommit } from 'faultline/specs/two-phase-commit';
import { expectConforms, expectRunsConform, type Implementation } from 'faultline/testing';
import { describe, expect, it } from 'vitest';
import { adapt } from './implementations/host.ts';
import { Participant } from './implementations/two-phase-commit.ts';

const role = 'participant';
// With the bug, a participant forgets its yes vote in a crash, and then aborts on its own.
const bug = 'does not save its yes';

// `adapt` gives the class a network, timers and a disk, and compares it with the chart after each step.
const correct = () => adapt((input, host) => new Participant(input, host));
const broken = () => adapt((input, host) => new Participant(input, host, bug));

// fast-check chooses the size of the model. Inside `expectRunsConform`, it also chooses each step.
describe('fast-check, in random runs,', () => {
  const sizes = fc.record({
    participants: fc.integer({ min: 2, max: 3 }),
    crashes: fc.integer({ min: 2, max: 3 }),
  });
  // These few runs find the bug with the seed below. To look for unknown bugs, take hundreds of runs.
  // The bug needs a crash at the right moment, so `faultWeight` makes crashes more likely.
  const options = { role, runs: 5, stepsMax: 40, faultWeight: 10 };

  async function testRandomRuns(implementation: () => Implementation) {
    let steps = 0;
    const conforms = fc.asyncProperty(sizes, fc.nat(), async (parameters, seed) => {
      const runs = { ...options, parameters, seed, implementation };
      steps += (await expectRunsConform(twoPhaseCommit, runs)).steps;
    });
    // Faultline shrinks the failing run, so fast-check can stop at the first failure.
    await fc.assert(conforms, { seed: 3, numRuns: 2, endOnFailure: true });
    return { steps };
  }

  it('passes the correct participant', async () => {
    expect(await testRandomRuns(correct)).toEqual({ steps: 178 });
  });

  it(`catches a participant that ${bug}`, async () => {
    await expect(testRandomRuns(broken)).rejects.toHaveProperty('cause.steps', [
      'stimulus begin at coordinator',
      'deliver prepare coordinator → participant1',
      'stimulus chooseYes at participant1',
      'crash participant1',
      'restart participant1',
    ]);
  });
});

// Faultline finds paths that cover every step of a small model, and `TestModel` runs them.
describe('@xstate/test, on every step,', () => {
  const options = { role, size: 'tiny', TestModel };

  it('passes the correct participant', async () => {
    const tested = await expectConforms(twoPhaseCommit, { ...options, implementation: correct });
    expect(tested).toEqual([
      { role, process: 'participant1', steps: 28, paths: 8 },
      { role, process: 'participant2', steps: 28, paths: 8 },
    ]);
  });

  it(`catches a participant that ${bug}`, async () => {
    const paths = expectConforms(twoPhaseCommit, { ...options, implementation: broken });
    await expect(paths).rejects.toThrow(`It didn't start "decisionTimeout".`);
    await expect(paths).rejects.toThrow('5  restart participant1  [prepared]');
  });
});
