// Tests a Redlock client, written as a plain class, against its chart.
import { TestModel } from '@xstate/test';
import fc from 'fast-check';
import { redlock } from 'faultline/specs/redlock';
import { expectConforms, expectRunsConform, type Implementation } from 'faultline/testing';
import { describe, expect, it } from 'vitest';
import { adapt } from './implementations/host.ts';
import { LockClient } from './implementations/redlock.ts';

const role = 'client';
// With the bug, the timer of a released lock keeps running, and could release the next lock early.
const bug = 'keeps the validity timer after a release';

// `adapt` gives the class a network, timers and a disk, and compares it with the chart after each step.
const correct = () => adapt((input, host) => new LockClient(input, host));
const broken = () => adapt((input, host) => new LockClient(input, host, bug));

// fast-check chooses the size of the model. Inside `expectRunsConform`, it also chooses each step.
describe('fast-check, in random runs,', () => {
  const sizes = fc.record({
    clients: fc.integer({ min: 1, max: 2 }),
    attempts: fc.integer({ min: 1, max: 2 }),
  });
  // These few runs find the bug with the seed below. To look for unknown bugs, take hundreds of runs.
  const options = { role, runs: 2, stepsMax: 40 };

  async function testRandomRuns(implementation: () => Implementation) {
    let steps = 0;
    const conforms = fc.asyncProperty(sizes, fc.nat(), async (parameters, seed) => {
      const runs = { ...options, parameters, seed, implementation };
      steps += (await expectRunsConform(redlock, runs)).steps;
    });
    // Faultline shrinks the failing run, so fast-check can stop at the first failure.
    await fc.assert(conforms, { seed: 1, numRuns: 2, endOnFailure: true });
    return { steps };
  }

  it('passes the correct client', async () => {
    expect(await testRandomRuns(correct)).toEqual({ steps: 50 });
  });

  it(`catches a client that ${bug}`, async () => {
    await expect(testRandomRuns(broken)).rejects.toHaveProperty('cause.steps', [
      'stimulus acquire at client1',
      'deliver set(token={"client":"client1","attempt":1}) client1 → node1',
      'deliver ok(token={"client":"client1","attempt":1}, fence=1) node1 → client1',
      'deliver set(token={"client":"client1","attempt":1}) client1 → node2',
      'deliver ok(token={"client":"client1","attempt":1}, fence=1) node2 → client1',
      'deliver set(token={"client":"client1","attempt":1}) client1 → node3',
      'deliver ok(token={"client":"client1","attempt":1}, fence=1) node3 → client1',
      'stimulus release at client1',
    ]);
  });
});

// Faultline finds paths that cover every step of a small model, and `TestModel` runs them.
describe('@xstate/test, on every step,', () => {
  const options = { role, size: 'tiny', TestModel };

  it('passes the correct client', async () => {
    const tested = await expectConforms(redlock, { ...options, implementation: correct });
    expect(tested).toEqual([
      { role, process: 'client1', steps: 24, paths: 9 },
      { role, process: 'client2', steps: 24, paths: 9 },
    ]);
  });

  it(`catches a client that ${bug}`, async () => {
    const paths = expectConforms(redlock, { ...options, implementation: broken });
    await expect(paths).rejects.toThrow('6  stimulus release at client1  [idle]');
    await expect(paths).rejects.toThrow('It runs a timer too many: "validity".');
  });
});
