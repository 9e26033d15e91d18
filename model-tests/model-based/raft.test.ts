// Tests a Raft server, written as a plain class, against its chart.
import { TestModel } from '@xstate/test';
import { raft } from 'faultline/specs/raft';
import { adapt, expectConforms, expectRunsConform } from 'faultline/testing';
import { describe, expect, it } from 'vitest';
import { RaftServer } from './implementations/raft-server.ts';

const role = 'server';
// With the bug, a server forgets its vote in a crash, so it could vote twice in one term.
const bug = 'does not save its vote';
const symptom = /votedFor/;

// `adapt` gives the class a network, timers and a disk, and compares it with the chart after each
// step.
const correct = () => adapt((input, host) => new RaftServer(input, host));
const broken = () => adapt((input, host) => new RaftServer(input, host, bug));

// fast-check generates runs and local walks in several sizes. Any seed finds the bug.
describe('fast-check, in random runs,', () => {
  const seed = Number(process.env.FAST_CHECK_SEED ?? 1);
  const options = { role, seed };

  it('passes the correct server', async () => {
    // Few runs keep this example fast. For your own class, leave out `runs`.
    const runs = expectRunsConform(raft, { ...options, runs: 5, implementation: correct });
    await expect(runs).resolves.toMatchObject({ timersCompared: true });
  }, 60_000);

  it(`catches a server that ${bug}`, async () => {
    const runs = expectRunsConform(raft, { ...options, runs: 5, implementation: broken });
    await expect(runs).rejects.toThrow(symptom);
  }, 60_000);
});

// Faultline finds paths that cover every step of a small model, and `TestModel` runs them.
describe('@xstate/test, on every step,', () => {
  const options = { role, size: 'tiny', parameters: { candidates: 1 }, TestModel };

  it('passes the correct server', async () => {
    const [tested] = await expectConforms(raft, { ...options, implementation: correct });
    expect(tested).not.toHaveProperty('complete', false);
  });

  it(`catches a server that ${bug}`, async () => {
    const paths = expectConforms(raft, { ...options, implementation: broken });
    await expect(paths).rejects.toThrow(symptom);
  });
});
