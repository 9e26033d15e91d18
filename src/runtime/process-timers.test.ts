import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { ProcessTimers } from './process-timers.ts';
import type { Deadlines } from './stored-step.ts';

const dayMs = 24 * 60 * 60 * 1000;
const over: string[] = [];
let stored: Deadlines = {};

/** Timers that store their deadlines as a process does. */
function timersOf(before: Deadlines = {}): ProcessTimers {
  const timers = new ProcessTimers(
    (name) => over.push(name),
    () => (stored = timers.takeDeadlines() ?? stored),
  );
  timers.recover(before);
  return timers;
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.useRealTimers();
  over.length = 0;
  stored = {};
});

describe('ProcessTimers', () => {
  it.each([0, 10, 1000, 2 ** 31 - 1, 2 ** 31, 60 * dayMs])('keeps a delay of %d ms', (delayMs) => {
    timersOf().start('wait', 'wait', delayMs);
    if (delayMs > 0) vi.advanceTimersByTime(delayMs - 1);
    expect(over).toEqual([]);
    vi.advanceTimersByTime(1);
    expect(over).toEqual(['wait']);
  });

  it.each([Infinity, Number.MAX_VALUE])('never ends after %d ms', (delayMs) => {
    timersOf().start('wait', 'wait', delayMs);
    vi.advanceTimersByTime(100 * dayMs);
    expect(over).toEqual([]);
  });

  it('keeps the time of a long timer across a restart, and no other', () => {
    const before = timersOf();
    before.start('payment', 'xstate.after.payment.open', 30 * dayMs);
    vi.advanceTimersByTime(10 * dayMs);
    before.start('short', 'xstate.after.short.open', 900);
    before.keepOnly({});
    vi.advanceTimersByTime(5 * dayMs);
    const after = timersOf(stored);
    after.start('payment', 'xstate.after.payment.open', 30 * dayMs);
    after.start('short', 'xstate.after.short.open', dayMs);
    after.endRecovery();
    after.start('later', 'xstate.after.payment.open', 16 * dayMs);
    vi.advanceTimersByTime(15 * dayMs - 1);
    expect(over).toEqual(['short']);
    vi.advanceTimersByTime(1);
    expect(over).toEqual(['short', 'payment']);
    vi.advanceTimersByTime(dayMs);
    expect(over).toEqual(['short', 'payment', 'later']);
  });

  it('keeps apart the deadlines of two actors whose timers have one id', () => {
    const startBoth = (timers: ProcessTimers) => {
      timers.start('lease in long', 'xstate.after.lease.held', 9 * dayMs);
      timers.start('lease in short', 'xstate.after.lease.held', 2 * dayMs);
      return timers;
    };
    const before = startBoth(timersOf());
    vi.advanceTimersByTime(dayMs);
    before.keepOnly({});
    startBoth(timersOf(stored));
    vi.advanceTimersByTime(8 * dayMs - 1);
    expect(over).toEqual(['lease in short']);
    vi.advanceTimersByTime(1);
    expect(over).toEqual(['lease in short', 'lease in long']);
  });

  it('keeps a deadline that an earlier version stored by the id alone', () => {
    const id = 'xstate.after.lease.held';
    timersOf({ [id]: Date.now() + dayMs }).start('lease in child', id, 9 * dayMs);
    vi.advanceTimersByTime(dayMs);
    expect(over).toEqual(['lease in child']);
  });

  it('forgets the deadline of a timer that was stopped', () => {
    const timers = timersOf();
    timers.start('wait', 'wait', dayMs);
    vi.advanceTimersByTime(1000);
    expect(Object.keys(stored)).toHaveLength(1);
    timers.stop('wait');
    expect(timers.takeDeadlines()).toEqual({});
    expect(timers.takeDeadlines()).toBeUndefined();
  });

  it('refuses a delay that is not a number', () => {
    expect(() => timersOf().start('wait', 'wait', NaN)).toThrow(/FL212.*"wait".*delay NaN/);
  });
});
