import { describe, expect, it } from 'vitest';
import { assign, setup } from 'xstate';
import { untimed, type Time } from '../../protocol/faults.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { stepperOf } from '../statechart/chart-stepper.ts';
import type { Trigger } from '../statechart/trigger.ts';
import { amnesia, restart } from './chart-steps.ts';
import { ProcessTable } from './process-table.ts';
import { strictPolicy } from '../../protocol/policy.ts';

const chart = setup({
  types: {
    input: {} as { readonly from: number; readonly recovered?: { readonly saved: number } },
    context: {} as { readonly saved: number; readonly count: number },
    events: {} as { readonly type: 'up' } | { readonly type: 'save' },
  },
  actions: {
    count: assign({ count: ({ context }) => context.count + 1 }),
    save: assign({ saved: ({ context }) => context.count }),
    wake: assign({ count: ({ context }) => 10 * context.saved }),
  },
  delays: { nap: 5 },
}).createMachine({
  id: 'saver',
  context: ({ input }) => ({ saved: input.recovered?.saved ?? input.from, count: 0 }),
  entry: 'wake',
  on: { up: { actions: 'count' }, save: { actions: 'save' } },
  after: { nap: { actions: 'count' } },
});

function tableOf(time: Time = untimed): ProcessTable {
  const declaration: ProcessDeclaration = {
    id: 'saver1',
    role: 'saver',
    index: 0,
    chart,
    inputs: [{ from: 0 }, { from: 7 }, { from: 0 }],
    stimuli: [{ type: 'up' }, { type: 'save' }],
    durable: ['saved'],
    awaits: {},
    policy: strictPolicy(),
  };
  return new ProcessTable(declaration, stepperOf(chart), { time, faults: { drift: { ticks: 1 } } });
}

function contextOf(table: ProcessTable, local: number): unknown {
  return table.local(local).state.snapshot.context;
}

describe('ProcessTable', () => {
  it('gives equal local states the same number', () => {
    const table = tableOf();
    expect(table.starts().map(({ next }) => next)).toEqual([0, 1, 0]);
    const up = table.take(0, table.stimuli[0]!).next;
    expect(up).toBe(2);
    expect(contextOf(table, up)).toEqual({ saved: 0, count: 1 });
    expect(table.take(0, { kind: 'event', event: { type: 'up' } }).next).toBe(up);
    expect(table.take(0, table.stimuli[1]!)).toMatchObject({ next: 0, step: { taken: true } });
  });

  it('calls XState once per step', () => {
    const table = tableOf();
    const [timer] = table.local(table.start(0).next).state.timers;
    expect(table.stepsComputed).toBe(3);
    const messages: readonly Trigger[] = [
      { kind: 'event', event: { type: 'up' } },
      { kind: 'event', event: { type: 'up' } },
    ];
    for (let time = 0; time < 3; time += 1) {
      table.start(1);
      table.take(0, table.stimuli[0]!);
      for (const message of messages) table.take(0, message);
      table.take(0, table.triggerLike({ kind: 'timer', id: timer!.id }));
    }
    // Two messages with the same data can have different senders.
    expect(table.stepsComputed).toBe(3 + 4);
  });

  it('merges local states that are equal after a crash, but keeps durable parts apart', () => {
    const table = tableOf();
    const start = table.start(0).next;
    const up = table.take(start, table.stimuli[0]!).next;
    const saved = table.take(up, table.stimuli[1]!).next;
    expect(table.crash(start)).toBe(table.crash(up));
    expect(table.crash(saved)).not.toBe(table.crash(up));
    const down = table.local(table.crash(saved));
    expect(down.alive).toBe(false);
    // A restart sets the count to 10 times the saved value.
    expect(down.state.snapshot.context).toEqual({ saved: 1, count: 10 });
  });

  it('restarts with the durable data and the first input', () => {
    const table = tableOf();
    const other = table.start(1).next;
    const woken = table.take(table.crash(other), restart).next;
    expect(contextOf(table, woken)).toEqual({ saved: 7, count: 70 });
    expect(table.local(woken).alive).toBe(true);
    expect(woken).toBe(other);
    expect(() => table.take(other, restart)).toThrow(
      expect.objectContaining({
        code: 'FL901',
        problem: 'saver1 restarts without having crashed.',
      }),
    );
  });

  it('pauses and resumes, and receives only from its own side of a partition', () => {
    const table = tableOf();
    table.start(0);
    const paused = table.with(0, { paused: true });
    expect(table.local(paused)).toMatchObject({ alive: true, paused: true });
    expect(table.with(paused, { paused: false })).toBe(0);
    const down = table.crash(paused);
    expect(down).toBe(table.crash(0));
    const deaf = table.with(down, { blockedSenders: [2] });
    expect(table.local(deaf)).toMatchObject({ alive: false, blockedSenders: [2] });
    expect(table.local(table.take(deaf, restart).next).blockedSenders).toEqual([2]);
    expect(table.with(deaf, { blockedSenders: [] })).toBe(down);
  });

  it('restarts from its initial state after amnesia', () => {
    const table = tableOf();
    table.start(0);
    const saved = table.take(table.take(0, table.stimuli[0]!).next, table.stimuli[1]!).next;
    expect(table.take(table.crash(saved), amnesia).next).toBe(table.start(0).next);
  });

  describe('with a clock', () => {
    const remaining = (table: ProcessTable, local: number) => table.local(local).clock.remaining;

    it('counts its timers down, and stops while one is due', () => {
      const table = tableOf({ timeouts: 'timed' });
      const start = table.start(0).next;
      expect(remaining(table, start)).toEqual([5]);
      let local = start;
      for (let tick = 0; tick < 5; tick += 1) local = table.timers.ticked(local, 1);
      expect(remaining(table, local)).toEqual([0]);
      expect(table.timers.ticked(local, 1)).toBe(-1);
      // A due timer waits while the process is paused.
      const paused = table.with(local, { paused: true });
      expect(table.timers.ticked(paused, 1)).toBe(paused);
    });

    it("keeps a timer running through steps that don't restart it", () => {
      const table = tableOf({ timeouts: 'timed' });
      const later = table.timers.ticked(table.start(0).next, 1);
      expect(remaining(table, table.take(later, table.stimuli[0]!).next)).toEqual([4]);
      // The chart step is computed once for all values of the clock.
      table.take(table.timers.ticked(later, 1), table.stimuli[0]!);
      expect(table.stepsComputed).toBe(3 + 1);
    });

    it('drifts', () => {
      const table = tableOf({ timeouts: 'timed' });
      const start = table.start(0).next;
      const fast = table.timers.ticked(start, 2);
      const slow = table.timers.ticked(start, 0);
      expect([remaining(table, fast), remaining(table, slow)]).toEqual([[3], [5]]);
    });

    it('refuses a delay with too many ticks to count down', () => {
      expect(() => tableOf({ timeouts: 'timed', tick: 2 ** -60 }).start(0)).toThrow(
        /FL212.*too long to count in ticks.*\n {2}Fix: cap the delay/,
      );
    });

    it("refuses a delay that isn't a whole number of ticks", () => {
      expect(() => tableOf({ timeouts: 'timed', tick: 2 }).start(0)).toThrow(
        expect.objectContaining({
          code: 'FL213',
          problem:
            'The timer "xstate.after.nap.saver" has the delay 5, which is not a whole number of ticks of 2.',
        }),
      );
    });
  });
});
