// This module loads before the user's libraries, so it must not import a package, even indirectly.

/**
 * A function of `Temporal.Now`, and what it returns at a time in milliseconds, given its arguments.
 */
type TemporalClock = readonly [
  name: string,
  readAt: (timeMs: number, given: readonly unknown[]) => unknown,
];

/**
 * The functions of `Temporal.Now` that read the clock. They don't call `Date`. Empty if Node was
 * built without `Temporal`.
 */
export function listTemporalClocks(): readonly TemporalClock[] {
  if (typeof Temporal === 'undefined') return [];
  return [
    ['instant', instantAt],
    ['zonedDateTimeISO', zonedAt],
    ['plainDateTimeISO', (timeMs, given) => zonedAt(timeMs, given).toPlainDateTime()],
    ['plainDateISO', (timeMs, given) => zonedAt(timeMs, given).toPlainDate()],
    ['plainTimeISO', (timeMs, given) => zonedAt(timeMs, given).toPlainTime()],
  ];
}

function instantAt(timeMs: number): Temporal.Instant {
  return Temporal.Instant.fromEpochMilliseconds(Math.floor(timeMs));
}

function zonedAt(
  timeMs: number,
  [zone = Temporal.Now.timeZoneId()]: readonly unknown[],
): Temporal.ZonedDateTime {
  return instantAt(timeMs).toZonedDateTimeISO(zone as Temporal.TimeZoneLike);
}
