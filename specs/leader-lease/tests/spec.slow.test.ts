import { checkSync } from '#faultline';
import { describe, expect, it } from 'vitest';
import type { AnyStateMachine } from 'xstate';
import { leaderLease } from '../spec.ts';
import { verdictsOf } from '../../../model-tests/compared-with/published-models/counts.ts';
import { caughtBy } from '../../../model-tests/support/caught.ts';
import { lengthsOfMutations } from '../../../model-tests/support/lengths.ts';

describe('A single leader', () => {
  /**
   * The verdict on `singleLeader`, the steps of a shortest counterexample, and the verdict on
   * `epochUnique`.
   */
  function singleLeaderIn(parameters: Readonly<Record<string, unknown>>) {
    const { properties } = checkSync(leaderLease, { parameters });
    const found = (name: string) => properties.find((property) => property.name === name);
    const { verdict, trace } = found('singleLeader') ?? {};
    return [verdict, trace?.steps.length, found('epochUnique')?.verdict];
  }

  it('is not guaranteed with a single pause, although epochs stay unique', () => {
    // Three steps to lead, and a pause; 4 ticks, and the lease expires; the other candidate leads.
    expect(singleLeaderIn({ pauses: 1 })).toEqual(['violated', 3 + 1 + 5 + 3, 'holds']);
  });

  it('is not guaranteed if timers fire at any time', () => {
    // Three steps to lead; the lease expires; the other candidate leads.
    expect(singleLeaderIn({ timed: false })).toEqual(['violated', 3 + 1 + 3, 'holds']);
  });

  it.each([
    { validity: 40, drifts: 0, verdict: 'violated' },
    { validity: 30, drifts: 0, verdict: 'holds' },
    { validity: 30, drifts: 1, verdict: 'violated' },
  ])(
    'needs a margin of one tick more than the clock drift: $validity of 40, $drifts drifts',
    (row) => {
      const { validity, drifts, verdict } = row;
      const careful = {
        says: 'a leader leads for this long',
        violates: 'singleLeader',
        charts: { candidate: (chart: AnyStateMachine) => chart.provide({ delays: { validity } }) },
      };
      const protocol = { ...leaderLease, mutations: { careful } };
      expect(caughtBy(protocol, 'careful', { drifts })?.verdict).toBe(verdict);
    },
  );
});

describe('A lease of 12 s', () => {
  it.each([
    { ticks: 29, verdict: 'holds' },
    { ticks: 30, verdict: 'violated' },
  ])('needs a margin of more than four times the drift: $ticks ms', ({ ticks, verdict }) => {
    const result = checkSync(leaderLease, {
      size: 'real',
      search: 'auto',
      faults: { drift: { ticks } },
    });
    expect(verdictsOf(result)).toMatchObject({ singleLeader: verdict });
  });

  it('needs a new epoch for each leader', () => {
    const result = checkSync(leaderLease, {
      size: 'real',
      search: 'auto',
      mutation: 'epoch-not-incremented',
    });
    expect(verdictsOf(result)).toMatchObject({ epochsGrow: 'violated' });
  });
});

describe('A mutation of a leader lease', () => {
  it('takes the expected numbers of steps', () => {
    expect(lengthsOfMutations(leaderLease)).toEqual({
      // Three steps to lead; 4 ticks; the timeout, which is ignored; the lease expires; the other
      // candidate leads.
      'ignores-deadline': 3 + 4 + 2 + 3,
      // Three steps to lead, within 2 ticks; 2 more, and the lease expires; the other candidate
      // leads.
      'deadline-from-reply': 3 + 5 + 3,
      // Three steps to lead, and step down; the other candidate is refused in each tick.
      'no-expiry': 3 + 1 + 5 + 6,
      // Three steps to lead; 4 ticks, and the lease expires; the other candidate leads.
      'no-margin': 3 + 5 + 3,
      // The same, but in one of the ticks, the store's clock moves by two.
      'clock-lag-no-margin': 3 + 4 + 3,
      // Lead, act and step down; 4 ticks, and the lease expires; the other candidate leads and
      // acts; both writes arrive, the last one first.
      'no-fence': 3 + 2 + 5 + 3 + 1 + 2,
      // Lead, and step down; 4 ticks, and the lease expires; the other candidate leads.
      'epoch-not-incremented': 3 + 1 + 5 + 3,
    });
  });

  it.each([
    { name: 'ignores-deadline', parameters: { candidates: 1 }, why: 'there is no other candidate' },
    { name: 'clock-lag-no-margin', parameters: { drifts: 0 }, why: 'no clock is wrong' },
    { name: 'epoch-not-incremented', parameters: { candidates: 1 }, why: 'there is one lease' },
  ])('is not caught if $why: $name', ({ name, parameters }) => {
    expect(caughtBy(leaderLease, name, parameters)?.verdict).toBe('holds');
  });
});

it('keeps writes in order if a leader is paused, and exercises all of its charts', () => {
  const result = checkSync(leaderLease, { parameters: { pauses: 1, writes: true } });
  expect(verdictsOf(result)).toMatchObject({
    singleLeader: 'violated',
    canComeLate: 'holds',
    fencingSafety: 'holds',
    epochUnique: 'holds',
  });
  expect(result.coverage.complete).toBe(true);
});
