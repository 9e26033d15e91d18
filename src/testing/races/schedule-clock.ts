// The time that Node's wrapped clocks report inside `expectEveryInterleaving`. This module loads
// before the clocks are wrapped, and imports no package.
import { performance as nodePerformance } from 'node:perf_hooks';
import { listTemporalClocks } from '../../base/temporal-clock.ts';

/** The clock of the schedule that a race test runs. */
export interface ScheduleClock {
  /** The date in milliseconds. */
  readonly now: () => number;
  /** How far monotonic clocks, such as `performance.now()`, are ahead of real time. */
  readonly aheadMs: () => number;
}

/**
 * The key under which a wrapper exposes the function that it wraps. Jest reloads the wrappers for
 * each test file, and a new wrapper uses this key to replace the old wrapper.
 */
export const originalKey = Symbol.for('faultline.original');

interface SharedClocks {
  current: ScheduleClock | undefined;
  readonly unwrapped: readonly (() => unknown)[];
}

// The global key of the state that all copies of this module share. Without XState, the ES copy
// wraps the clocks, while the CommonJS copy runs the schedules.
const sharedKey = Symbol.for('faultline.scheduleClock');
const shared = (Reflect.get(globalThis, sharedKey) as SharedClocks | undefined) ?? {
  current: undefined,
  unwrapped: listClocks(),
};
Reflect.defineProperty(globalThis, sharedKey, { value: shared, configurable: true });

/**
 * The original clock functions. A module that loaded before Faultline may have saved them, and no
 * wrapper sees its calls.
 */
export const unwrappedClocks = shared.unwrapped;

/**
 * Makes the wrapped clocks report a schedule's time, even if a module has saved them. Pass
 * undefined to return to real time.
 */
export function followSchedule(clock: ScheduleClock | undefined): void {
  shared.current = clock;
}

/** Reads a wrapped clock as if no schedule ran. */
export function readRealClock<Time>(read: () => Time): Time {
  const clock = shared.current;
  shared.current = undefined;
  try {
    return read();
  } finally {
    shared.current = clock;
  }
}

/**
 * The clock of the running schedule. Undefined outside of race tests, and while Faultline itself
 * reads the real clock.
 */
export function scheduleClock(): ScheduleClock | undefined {
  return shared.current;
}

function listClocks(): readonly (() => unknown)[] {
  const places = [
    [Date, 'now'],
    [nodePerformance, 'now'],
    [process, 'hrtime'],
    [process.hrtime, 'bigint'],
    [process, 'uptime'],
    ...listTemporalClocks().map(([name]) => [Temporal.Now, name] as const),
  ] as const;
  return places.map(([holder, name]) => {
    const present = Reflect.get(holder, name) as object;
    return (Reflect.get(present, originalKey) ?? present) as () => unknown;
  });
}
