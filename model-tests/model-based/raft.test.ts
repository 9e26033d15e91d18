// Tests a Raft server, written as a plain class, against its chart.
import { TestModel } from '@xstate/test';
import fc from 'fast-check';
import { raft } from 'faultline/specs/raft';
import { expectConforms, expectRunsConform, type Implementation } from 'faultline/testing';
import { describe, expect, it } from 'vitest';
import { adapt } from './implementations/host.ts';
import { RaftServer } from './implementations/raft-server.ts';

const role = 'server';
// With the bug, a server forgets its vote in a crash, so it could vote twice in one term.
const bug = 'does not save its vote';

// `adapt` gives the class a network, timers and a disk, and compares it with the chart after each step.
const correct = () => adapt((input, host) => new RaftServer(input, host));
const broken = () => adapt((input, host) => new RaftServer(input, host, bug));

// fast-check chooses the size of the model. Inside `expectRunsConform`, it also chooses each step.
describe('fast-check, in random runs,', () => {
  const sizes = fc.record({
    terms: fc.integer({ min: 2, max: 3 }),
    entries: fc.integer({ min: 1, max: 2 }),
    crashes: fc.integer({ min: 2, max: 3 }),
  });
  // These few runs find the bug with the seed below. To look for unknown bugs, take hundreds of runs.
  // The bug needs a crash at the right moment, so `faultWeight` makes crashes more likely.
  const options = { role, runs: 3, stepsMax: 40, faultWeight: 10 };

  async function testRandomRuns(implementation: () => Implementation) {
    let steps = 0;
    const conforms = fc.asyncProperty(sizes, fc.nat(), async (parameters, seed) => {
      const runs = { ...options, parameters, seed, implementation };
      steps += (await expectRunsConform(raft, runs)).steps;
    });
    // Faultline shrinks the failing run, so fast-check can stop at the first failure.
    await fc.assert(conforms, { seed: 1, numRuns: 2, endOnFailure: true });
    return { steps };
  }

  it('passes the correct server', async () => {
    expect(await testRandomRuns(correct)).toEqual({ steps: 104 });
  });

  it(`catches a server that ${bug}`, async () => {
    await expect(testRandomRuns(broken)).rejects.toHaveProperty('cause.steps', [
      'timeout electionTimeout at server1',
      'deliver requestVote(term=1, lastLogIndex=0, lastLogTerm=0) server1 → server2',
      'crash server2',
      'restart server2',
    ]);
  });
});

// Faultline finds paths that cover every step of a small model, and `TestModel` runs them.
describe('@xstate/test, on every step,', () => {
  const options = { role, size: 'tiny', parameters: { candidates: 1, crashes: 1 }, TestModel };

  it('passes the correct server', async () => {
    const tested = await expectConforms(raft, { ...options, implementation: correct });
    expect(tested).toEqual([
      { role, process: 'server1', steps: 36, paths: 12 },
      { role, process: 'server2', steps: 48, paths: 10 },
      { role, process: 'server3', steps: 48, paths: 10 },
    ]);
  });

  it(`catches a server that ${bug}`, async () => {
    const paths = expectConforms(raft, { ...options, implementation: broken });
    await expect(paths).rejects.toThrow('4  restart server2  [follower]');
    await expect(paths).rejects.toMatchObject({
      actual: { votedFor: null },
      expected: { votedFor: 'server1' },
    });
  });
});
