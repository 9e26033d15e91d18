import { checkSync } from '#faultline';
import { describe, expect, it } from 'vitest';
import { ttlLock } from './ttl-lock.ts';

const timed = { timeouts: 'timed', tick: 10, delayMax: 1 } as const;

/**
 * The verdict on mutual exclusion, the number of distinct states, and the steps of a shortest
 * counterexample.
 */
function mutexOf(options: Parameters<typeof checkSync>[1]) {
  const { properties, distinctStates } = checkSync(ttlLock, { ...options, keepGoing: true });
  const [mutex, bothDone] = properties;
  // Mutual exclusion does not hold vacuously: clients do get the lock.
  expect(bothDone?.verdict).toBe('holds');
  return [mutex?.verdict, distinctStates, mutex?.trace?.steps.length];
}

describe('A lock with a time to live', () => {
  it('is unsafe if timers may fire at any time', () => {
    expect(mutexOf({})[0]).toBe('violated');
  });

  it('is safe with timed timeouts', () => {
    expect(mutexOf({ time: timed })).toEqual(['holds', 105, undefined]);
  });

  it('is unsafe if a client may pause', () => {
    const [verdict, , steps] = mutexOf({ time: timed, faults: { pause: { max: 1 } } });
    expect([verdict, steps]).toEqual(['violated', 11]);
  });

  it('is unsafe if clocks drift by more than the margin, or messages take longer', () => {
    expect(mutexOf({ time: timed, faults: { drift: { ticks: 1 } } })[0]).toBe('violated');
    expect(mutexOf({ time: { ...timed, delayMax: 2 } })[0]).toBe('violated');
    // Without message delays, the margin allows a clock that is fast by one tick.
    const instant = { ...timed, delayMax: 0 };
    expect(mutexOf({ time: instant, faults: { drift: { ticks: 1, max: 1 } } })[0]).toBe('holds');
    expect(mutexOf({ time: instant, faults: { drift: { ticks: 1 } } })[0]).toBe('violated');
  });
});
