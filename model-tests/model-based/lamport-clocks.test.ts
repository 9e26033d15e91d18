// Tests a process of Lamport's mutual exclusion, written as a plain class, against its chart.
import { TestModel } from '@xstate/test';
import fc from 'fast-check';
import { lamportClocks } from 'faultline/specs/lamport-clocks';
import { expectConforms, expectRunsConform, type Implementation } from 'faultline/testing';
import { describe, expect, it } from 'vitest';
import { adapt } from './implementations/host.ts';
import { LamportProcess } from './implementations/clocks.ts';

const role = 'process';
// With the bug, the receiver's clock doesn't advance past the sender's clock.
const bug = 'ignores the timestamp of a message';

// `adapt` gives the class a network, timers and a disk, and compares it with the chart after each step.
const correct = () => adapt((input, host) => new LamportProcess(input, host));
const broken = () => adapt((input, host) => new LamportProcess(input, host, bug));

// fast-check chooses the size of the model. Inside `expectRunsConform`, it also chooses each step.
describe('fast-check, in random runs,', () => {
  const sizes = fc.record({
    processes: fc.integer({ min: 2, max: 3 }),
    rounds: fc.integer({ min: 1, max: 2 }),
  });
  // These few runs find the bug with the seed below. To look for unknown bugs, take hundreds of runs.
  const options = { role, runs: 2, stepsMax: 20 };

  async function testRandomRuns(implementation: () => Implementation) {
    let steps = 0;
    const conforms = fc.asyncProperty(sizes, fc.nat(), async (parameters, seed) => {
      const runs = { ...options, parameters, seed, implementation };
      steps += (await expectRunsConform(lamportClocks, runs)).steps;
    });
    // Faultline shrinks the failing run, so fast-check can stop at the first failure.
    await fc.assert(conforms, { seed: 1, numRuns: 2, endOnFailure: true });
    return { steps };
  }

  it('passes the correct process', async () => {
    expect(await testRandomRuns(correct)).toEqual({ steps: 39 });
  });

  it(`catches a process that ${bug}`, async () => {
    await expect(testRandomRuns(broken)).rejects.toHaveProperty('cause.steps', [
      'stimulus want at process2',
      'deliver request(clock=1) process2 → process1',
    ]);
  });
});

// Faultline finds paths that cover every step of a small model, and `TestModel` runs them.
describe('@xstate/test, on every step,', () => {
  const options = { role, size: 'tiny', parameters: { rounds: 1 }, TestModel };

  it('passes the correct process', async () => {
    const tested = await expectConforms(lamportClocks, { ...options, implementation: correct });
    expect(tested).toEqual([
      { role, process: 'process1', steps: 25, paths: 7 },
      { role, process: 'process2', steps: 25, paths: 7 },
    ]);
  });

  it(`catches a process that ${bug}`, async () => {
    const paths = expectConforms(lamportClocks, { ...options, implementation: broken });
    await expect(paths).rejects.toThrow('6  deliver release(clock=6) process2 → process1');
    await expect(paths).rejects.toMatchObject({ actual: { clock: 5 }, expected: { clock: 7 } });
  });
});
