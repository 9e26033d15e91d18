import { check } from '#faultline';
import { describe, expect, it } from 'vitest';
import { stamping } from './small-protocols.ts';

/** A tick has 100 ms, and the stored time can be an hour old. */
const isAged = (fromMs: number, untilMs: number) => (stamp: number) =>
  Date.now() - stamp > fromMs && Date.now() - stamp < untilMs;

describe('Zones', () => {
  it('find a violation between two ticks, after an hour', async () => {
    const { verdict, properties } = await check(stamping(isAged(3_600_010, 3_600_020)));
    expect(verdict).toBe('violated');
    expect(properties[0]!.trace!.steps.at(-1)!.label).toBe('stimulus test at node');
  });

  it('prove a property for every millisecond', async () => {
    const { verdict, zones } = await check(stamping(isAged(3_600_020, 3_600_010)));
    expect([verdict, zones?.proved]).toEqual(['holds', ['safe']]);
  });
});
