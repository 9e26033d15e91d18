import { describe, expect, it } from 'vitest';
import { defineProtocol, modelOf, role } from '#faultline';
import { createMachine } from 'xstate';
import { chaosCounts, planChaos } from './chaos.ts';

const model = modelOf(
  defineProtocol({
    id: 'servers',
    title: 'Servers',
    roles: () => ({
      client: role(createMachine({})),
      server: role(createMachine({}), { count: 3 }),
    }),
    faults: { crash: { max: 1, restart: true, roles: ['server'] } },
  }),
);

describe('chaosCounts', () => {
  it('refuses a pause on a system that cannot suspend a process', () => {
    expect(() => chaosCounts('crash 1, pause 1', 'win32')).toThrow(/FL601.*SIGSTOP/);
    expect(chaosCounts('crash 1', 'win32').get('crash')).toBe(1);
  });

  it('reads kinds and numbers', () => {
    expect([...chaosCounts('crash 2, partition,slow 10')]).toEqual([
      ['crash', 2],
      ['partition', 1],
      ['slow', 10],
    ]);
  });

  it.each(['', 'crash two', 'meteor 1', 'crash 1,', 'crash -1', 'constructor 1'])(
    'refuses %j',
    (text) => {
      expect(() => chaosCounts(text)).toThrow(/FL601.*--chaos.*\n?.*crash 1, partition 2/s);
    },
  );
});

describe('planChaos', () => {
  const plan = (seed: number) =>
    planChaos(model, chaosCounts('crash 20, pause 5, partition 20, slow 5'), {
      durationMs: 10_000,
      seed,
    });

  it('repeats a plan for the same seed', () => {
    expect(plan(7)).toEqual(plan(7));
    expect(plan(7)).not.toEqual(plan(8));
  });

  it('crashes only processes that the protocol lets crash, and ends every fault in time', () => {
    const planned = plan(1);
    const crashed = planned
      .filter(({ kind }) => kind === 'crash')
      .flatMap(({ processes }) => processes);
    expect(new Set(crashed)).toEqual(new Set(['server1', 'server2', 'server3']));
    for (const { fromMs, toMs } of planned) {
      expect(fromMs).toBeGreaterThanOrEqual(0);
      expect(toMs).toBeGreaterThan(fromMs);
      expect(toMs).toBeLessThan(8501);
    }
  });

  it('never overlaps faults of the same kind, and always leaves someone on each side of a partition', () => {
    const partitions = plan(1).filter(({ kind }) => kind === 'partition');
    for (const [index, { fromMs, processes }] of partitions.entries()) {
      expect(fromMs).toBeGreaterThanOrEqual(partitions[index - 1]?.toMs ?? 0);
      expect([1, 2]).toContain(processes.length);
    }
  });
});
