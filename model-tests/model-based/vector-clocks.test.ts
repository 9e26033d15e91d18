// Tests a process with a vector clock, written as a plain class, against its chart.
import { TestModel } from '@xstate/test';
import fc from 'fast-check';
import { vectorClocks } from 'faultline/specs/vector-clocks';
import { expectConforms, expectRunsConform, type Implementation } from 'faultline/testing';
import { describe, expect, it } from 'vitest';
import { adapt } from './implementations/host.ts';
import { VectorProcess } from './implementations/clocks.ts';

const role = 'process';
// With the bug, the receiver doesn't merge the sender's clock into its own.
const bug = 'ignores the timestamp of a message';

// `adapt` gives the class a network, timers and a disk, and compares it with the chart after each step.
const correct = () => adapt((input, host) => new VectorProcess(input, host));
const broken = () => adapt((input, host) => new VectorProcess(input, host, bug));

// fast-check chooses the size of the model. Inside `expectRunsConform`, it also chooses each step.
describe('fast-check, in random runs,', () => {
  const sizes = fc.record({
    processes: fc.integer({ min: 2, max: 3 }),
    rounds: fc.integer({ min: 2, max: 3 }),
    crashes: fc.integer({ min: 0, max: 1 }),
  });
  // These few runs find the bug with the seed below. To look for unknown bugs, take hundreds of runs.
  const options = { role, runs: 2, stepsMax: 20 };

  async function testRandomRuns(implementation: () => Implementation) {
    let steps = 0;
    const conforms = fc.asyncProperty(sizes, fc.nat(), async (parameters, seed) => {
      const runs = { ...options, parameters, seed, implementation };
      steps += (await expectRunsConform(vectorClocks, runs)).steps;
    });
    // Faultline shrinks the failing run, so fast-check can stop at the first failure.
    await fc.assert(conforms, { seed: 1, numRuns: 2, endOnFailure: true });
    return { steps };
  }

  it('passes the correct process', async () => {
    expect(await testRandomRuns(correct)).toEqual({ steps: 30 });
  });

  it(`catches a process that ${bug}`, async () => {
    await expect(testRandomRuns(broken)).rejects.toHaveProperty('cause.steps', [
      'stimulus send(to=process2) at process1',
      'deliver message(clock={"process1":1,"process2":0}, sentBy={"process":"process1","number":1}) process1 → process2',
    ]);
  });
});

// Faultline finds paths that cover every step of a small model, and `TestModel` runs them.
describe('@xstate/test, on every step,', () => {
  const options = { role, size: 'tiny', parameters: { rounds: 1 }, TestModel };

  it('passes the correct process', async () => {
    const tested = await expectConforms(vectorClocks, { ...options, implementation: correct });
    expect(tested).toEqual([
      { role, process: 'process1', steps: 20, paths: 5 },
      { role, process: 'process2', steps: 20, paths: 5 },
    ]);
  });

  it(`catches a process that ${bug}`, async () => {
    const paths = expectConforms(vectorClocks, { ...options, implementation: broken });
    await expect(paths).rejects.toThrow('3  deliver message(clock={"process1":0,"process2":1}');
    await expect(paths).rejects.toMatchObject({
      actual: { clock: { process1: 2, process2: 0 } },
      expected: { clock: { process1: 2, process2: 1 } },
    });
  });
});
