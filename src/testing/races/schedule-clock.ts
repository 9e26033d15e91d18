// What Node's wrapped clocks show during a race test. This module loads before they are wrapped, and imports no package.
import { performance as nodePerformance } from 'node:perf_hooks';
import { listTemporalClocks } from '../../base/temporal-clock.ts';

/** The clock of the schedule that a race test runs. */
export interface ScheduleClock {
  /** The date in milliseconds. */
  readonly now: () => number;
  /** How far stopwatches, such as `performance.now()`, are ahead of real time. */
  readonly aheadMs: () => number;
}

/** Jest loads the wrappers again for each test file. By this key, a new wrapper replaces the old one. */
export const originalKey = Symbol.for('faultline.original');

interface SharedClocks {
  current: ScheduleClock | undefined;
  readonly unwrapped: readonly (() => unknown)[];
}

// Without XState, the ES module wraps the clocks, but the CommonJS copy runs the schedules. So all copies share this.
const sharedKey = Symbol.for('faultline.scheduleClock');
const shared = (Reflect.get(globalThis, sharedKey) as SharedClocks | undefined) ?? {
  current: undefined,
  unwrapped: listClocks(),
};
Reflect.defineProperty(globalThis, sharedKey, { value: shared, configurable: true });

/** The clocks that a module has got if it was loaded before this one. No wrapper sees their calls. */
export const unwrappedClocks = shared.unwrapped;

/** Makes the wrapped clocks follow a schedule, also those that a module has saved. Undefined ends this. */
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

/** Undefined outside of race tests, and while Faultline itself reads a clock. */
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
