/** Reads the durations that users write in options, such as `--time-max 30s`. */

/** The milliseconds in each unit. */
const unitsMs = { ms: 1, s: 1000, m: 60_000, min: 60_000, h: 3_600_000 };

/**
 * The milliseconds of a text such as `30s`, `500ms`, `5m` or `2h`. Undefined for any other text.
 */
export function durationMsOf(text: string): number | undefined {
  const [, amount, unit] = /^(\d[\d_]*(?:\.\d+)?) ?(ms|s|m|min|h)$/.exec(text) ?? [];
  return amount === undefined
    ? undefined
    : Number(amount.replaceAll('_', '')) * unitsMs[unit as keyof typeof unitsMs];
}
