import { controlDate } from '../base/global-wrappers.ts';

/**
 * What `Date.now()` gives when a behavior begins: 12 October 2012, 0:00 UTC. As in production, 0 is
 * long past. Times are also far from any other number in a model, so they can be recognized in its
 * data.
 */
export const startTime = 1_350_000_000_000;

const dayMs = 86_400_000;

/**
 * The milliseconds from {@link startTime} to a timestamp. Undefined if the number is too far from
 * the start to be a model's timestamp.
 */
export function sinceStart(time: number): number | undefined {
  const ms = time - startTime;
  return ms > -dayMs && ms < 100 * dayMs ? ms : undefined;
}

/**
 * Whether a number of milliseconds looks like a reading of the real clock: a date from 2023
 * to 2036. The range ends before 2^31 seconds.
 */
export function isRealDate(time: number): boolean {
  return time > 1.7e12 && time < 2.1e12;
}

/**
 * The latest time in some data, in milliseconds since 1970. It may be stored in milliseconds, in
 * seconds, as a date or as ISO text.
 *
 * @param isTime - Which numbers count. By default, the times of a model.
 */
export function latestTimeIn(
  data: unknown,
  isTime = (time: number) => sinceStart(time) !== undefined,
  path = '',
): StoredTime | undefined {
  if (typeof data === 'object' && data !== null && !(data instanceof Date)) {
    const parts: Iterable<[unknown, unknown]> =
      data instanceof Map || data instanceof Set ? data.entries() : Object.entries(data);
    let latest: StoredTime | undefined;
    for (const [key, part] of parts) {
      const found = latestTimeIn(part, isTime, path === '' && typeof key === 'string' ? key : path);
      if (found !== undefined && found.time > (latest?.time ?? 0)) latest = found;
    }
    return latest;
  }
  const time = readingsOf(data).find(isTime);
  return time === undefined ? undefined : { field: path, time };
}

/** A time in the data of a chart. */
export interface StoredTime {
  /** The outermost field of the data that contains the time. */
  readonly field: string;
  readonly time: number;
}

function readingsOf(value: unknown): readonly number[] {
  if (typeof value === 'number') return [value, 1000 * value];
  if (typeof value === 'string') return /^\d{4}-\d\d-\d\dT/.test(value) ? [Date.parse(value)] : [];
  return value instanceof Date ? [value.getTime()] : [];
}

/** Writes a timestamp as its distance from {@link startTime}, in milliseconds: `T+3000`. */
export function timeText(time: number): string {
  const ms = time - startTime;
  return `T${ms < 0 ? '' : '+'}${ms}`;
}

/** A duration without rounding: `250 ms`, `13.999 s`, `90 s`, `10 min`, `23 h 59 min 59.999 s`. */
export function exactDurationText(ms: number): string {
  if (ms < 1000) return `${ms} ms`;
  if (ms < 120_000) return `${ms / 1000} s`;
  const parts = {
    h: Math.floor(ms / 3_600_000),
    min: Math.floor(ms / 60_000) % 60,
    s: (ms % 60_000) / 1000,
  };
  return Object.entries(parts)
    .flatMap(([unit, count]) => (count === 0 ? [] : `${count} ${unit}`))
    .join(' ');
}

const timeInText =
  /("?)(?<![\w.])(13\d{11}|13\d{8}(?:\.\d{1,3})?|201[23]-\d\d-\d\dT[\d:.]{8,12}Z)(?!\w|\.\d)\1/g;

/**
 * Rewrites each of a model's timestamps in a text as `T+3000`, whether it is in milliseconds,
 * seconds or ISO format.
 */
export function withTimeTexts(text: string): string {
  if (!text.includes('13') && !text.includes('2012-')) return text;
  return text.replace(timeInText, (whole, _, written: string) => {
    const isMs = /^\d{13}$/.test(written);
    const time = isMs ? Number(written) : Math.round(1000 * Number(written)) || Date.parse(written);
    // A number of ten digits may be something other than seconds, such as 1.25 GiB in bytes, so it
    // must be closer to the start to count as a time.
    const isNear = isMs || time - startTime > -31 * dayMs;
    return isNear && time - startTime < 100 * dayMs && time - startTime > -400 * dayMs
      ? timeText(time)
      : whole;
  });
}

/**
 * Like {@link withTimeTexts}, for the labels in saved traces and links. It only rewrites recent
 * times in milliseconds, because stored labels must stay the same.
 */
export function withTimeLabels(text: string): string {
  if (!text.includes('13')) return text;
  return text.replace(/(?<![\w.])13\d{11}(?![\w.])/g, (digits) =>
    sinceStart(Number(digits)) === undefined ? digits : timeText(Number(digits)),
  );
}

/**
 * Makes `Date.now()` and `new Date()` return a fixed time, for code that runs outside the checker.
 *
 * @returns A function that restores the clock.
 */
export function stopDateAt(time: number): () => void {
  return controlDate({ isOn: () => true, now: () => time });
}
