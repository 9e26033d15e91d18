// Tests the coordinator of three-phase commit, written as a plain class, against its chart.
import { TestModel } from '@xstate/test';
import fc from 'fast-check';
import { threePhaseCommit } from 'faultline/specs/three-phase-commit';
import { expectConforms, expectRunsConform, type Implementation } from 'faultline/testing';
import { describe, expect, it } from 'vitest';
import { adapt } from './implementations/host.ts';
import { ThreePhaseCoordinator } from './implementations/three-phase-commit.ts';

const role = 'coordinator';
// With the bug, the coordinator aborts after `preCommit`, although every participant has voted yes.
const bug = 'aborts if an acknowledgment is missing';

// `adapt` gives the class a network, timers and a disk, and compares it with the chart after each step.
const correct = () => adapt((input, host) => new ThreePhaseCoordinator(input, host));
const broken = () => adapt((input, host) => new ThreePhaseCoordinator(input, host, bug));

// fast-check chooses the size of the model. Inside `expectRunsConform`, it also chooses each step.
describe('fast-check, in random runs,', () => {
  const sizes = fc.record({
    participants: fc.integer({ min: 2, max: 3 }),
    crashes: fc.integer({ min: 1, max: 2 }),
  });
  // These few runs find the bug with the seed below. To look for unknown bugs, take hundreds of runs.
  // The bug needs a crash at the right moment, so `faultWeight` makes crashes more likely.
  const options = { role, runs: 5, stepsMax: 40, faultWeight: 10 };

  async function testRandomRuns(implementation: () => Implementation) {
    let steps = 0;
    const conforms = fc.asyncProperty(sizes, fc.nat(), async (parameters, seed) => {
      const runs = { ...options, parameters, seed, implementation };
      steps += (await expectRunsConform(threePhaseCommit, runs)).steps;
    });
    // Faultline shrinks the failing run, so fast-check can stop at the first failure.
    await fc.assert(conforms, { seed: 10, numRuns: 2, endOnFailure: true });
    return { steps };
  }

  it('passes the correct coordinator', async () => {
    expect(await testRandomRuns(correct)).toEqual({ steps: 97 });
  });

  it(`catches a coordinator that ${bug}`, async () => {
    await expect(testRandomRuns(broken)).rejects.toHaveProperty('cause.steps', [
      'stimulus begin at coordinator',
      'deliver canCommit coordinator → participant3',
      'stimulus chooseYes at participant3',
      'deliver canCommit coordinator → participant1',
      'stimulus chooseYes at participant1',
      'deliver canCommit coordinator → participant2',
      'stimulus chooseYes at participant2',
      'deliver yes participant2 → coordinator',
      'deliver yes participant1 → coordinator',
      'deliver yes participant3 → coordinator',
      'crash participant1',
      'timeout ackTimeout at coordinator',
    ]);
  });
});

// Faultline finds paths that cover every step of a small model, and `TestModel` runs them.
describe('@xstate/test, on every step,', () => {
  const options = { role, size: 'tiny', TestModel };

  it('passes the correct coordinator', async () => {
    const tested = await expectConforms(threePhaseCommit, { ...options, implementation: correct });
    expect(tested).toEqual([{ role, process: 'coordinator', steps: 41, paths: 26 }]);
  });

  it(`catches a coordinator that ${bug}`, async () => {
    const paths = expectConforms(threePhaseCommit, { ...options, implementation: broken });
    await expect(paths).rejects.toThrow('5  timeout ackTimeout at coordinator');
    await expect(paths).rejects.toMatchObject({
      actual: [
        { type: 'abort', to: 'participant1' },
        { type: 'abort', to: 'participant2' },
      ],
      expected: [],
    });
  });
});
