import { afterEach, describe, expect, it } from 'vitest';
import { LogFollower, modelForLogs, type LoggedEvent } from '#faultline';
import { isExplained, traceOfLog } from '#faultline/internal';
import {
  memoryNetwork,
  memoryStorage,
  runProcess,
  type RunningProcess,
  type Storage,
} from 'faultline/runtime';
import { twoPhaseCommit } from '../../../specs/two-phase-commit/spec.ts';

/** Runs two-phase commit for real, and follows its log in the model. */
class FollowedRun {
  readonly log: LoggedEvent[] = [];
  readonly unexplained: string[] = [];
  readonly violated = new Set<string>();
  readonly processes = new Map<string, RunningProcess>();
  readonly #network = memoryNetwork();
  readonly #storages = new Map<string, Storage>();
  readonly #follower = new LogFollower(modelForLogs(twoPhaseCommit, { size: 'tiny' }));

  async start(process: string): Promise<void> {
    const storage = this.#storages.get(process) ?? memoryStorage();
    this.#storages.set(process, storage);
    const running = await runProcess({
      protocol: twoPhaseCommit,
      size: 'tiny',
      process,
      transport: this.#network.transport(),
      storage,
      delays: { prepareTimeout: 60_000, voteTimeout: 60_000, decisionTimeout: 20, ackTimeout: 20 },
      onEvent: (event) => {
        this.log.push(event);
        const taken = this.#follower.take(event);
        if (!isExplained(taken)) this.unexplained.push(taken.why);
        for (const name of this.#follower.violations()) this.violated.add(name);
      },
    });
    this.processes.set(process, running);
  }

  async send(process: string, type: string): Promise<void> {
    await this.processes.get(process)?.send({ type });
  }

  async until(process: string, state: string): Promise<void> {
    while (this.processes.get(process)?.state.value !== state) {
      await new Promise((resolve) => setTimeout(resolve, 2));
    }
  }
}

const run = { current: new FollowedRun() };
afterEach(async () => {
  for (const process of run.current.processes.values()) await process.stop();
});

async function begun(): Promise<FollowedRun> {
  const started = new FollowedRun();
  run.current = started;
  for (const id of ['participant1', 'participant2', 'coordinator']) await started.start(id);
  await started.send('coordinator', 'begin');
  for (const id of ['participant1', 'participant2']) {
    while (!started.log.some(({ kind, process }) => kind === 'received' && process === id)) {
      await new Promise((resolve) => setTimeout(resolve, 2));
    }
  }
  return started;
}

describe('a run of two-phase commit', () => {
  it('is a behavior of the protocol, also with a crash', async () => {
    const started = await begun();
    await started.send('participant1', 'chooseYes');
    await started.processes.get('participant1')?.stop();
    await started.send('participant2', 'chooseYes');
    await started.until('participant2', 'committed');
    await started.start('participant1');
    await started.until('participant1', 'committed');
    expect([started.unexplained, [...started.violated]]).toEqual([[], []]);
    const trace = traceOfLog(modelForLogs(twoPhaseCommit, { size: 'tiny' }), started.log);
    expect(trace.steps.at(-1)?.state.processes.map(({ state }) => state)).toContain('committed');
    expect(trace.steps.filter(({ action }) => action.kind === 'crash')).toHaveLength(1);
  });

  it('is not, if a process does something else', async () => {
    const started = await begun();
    const follower = new LogFollower(modelForLogs(twoPhaseCommit, { size: 'tiny' }));
    for (const event of started.log) expect(follower.take(event)).toBeInstanceOf(Array);
    const commit = { type: 'commit', to: 'participant1' };
    expect(follower.take({ kind: 'sent', process: 'coordinator', message: commit })).toMatchObject({
      why: 'coordinator emits "commit" to participant1, and its chart emits nothing here.',
    });
    const forged = { type: 'yes', from: 'participant2' };
    expect(
      follower.take({ kind: 'received', process: 'coordinator', message: forged }),
    ).toMatchObject({
      why: 'coordinator receives "yes" from participant2, which did not send it.',
      allowed: ['timeout voteTimeout at coordinator', 'crash coordinator'],
    });
  });
});
