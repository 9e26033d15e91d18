import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Trace } from '../engine/verdict/trace.ts';
import type { Scope } from '../engine/verdict/verdict.ts';
import { confirmationsOf, judge, wrongProofsIn } from './ledger.ts';
import type { Ledger, LedgerEntry } from '../searches/ledger-entry.ts';

/** The ledger only reads the length of a trace, and the kinds of its actions. */
const traceOf = (length: number, kind = 'deliver') =>
  ({ steps: Array.from({ length }, () => ({ action: { kind } })) }) as unknown as Trace;

const claim = { property: 'p', by: 'plain' } as const;
const run = (trace = traceOf(3), isShortest = true) =>
  ({ kind: 'run', ...claim, trace, isShortest }) as const;
const noRun = (within: Scope) => ({ kind: 'no run', ...claim, within }) as const;
const declared = (bounds: Scope) => ({ kind: 'declared', bounds }) as const;
const suspicion = (within: Scope) => ({ kind: 'suspicion', ...claim, within }) as const;
const undecided = (within: Scope) => ({ kind: 'undecided', ...claim, within }) as const;
const cycleOn = (grid: NonNullable<Scope['grid']>, needsAllMoments = false) => ({
  ...suspicion({ grid }),
  violation: { trace: traceOf(4), isShortest: true, needsAllMoments },
});
const thresholds = (...changesMs: number[]): LedgerEntry => ({
  kind: 'fact',
  fact: { kind: 'thresholds', changesMs },
});
const stop = { kind: 'stopped', by: 'statesMax' } as const;
const climbed = (most: number): LedgerEntry => ({ kind: 'fact', fact: { kind: 'climbed', most } });

const verdictOf = (ledger: Ledger, isGoal = false) => judge(ledger, 'p', isGoal).verdict;
const confirmed = (ledger: Ledger) => [...ledger, ...confirmationsOf(ledger)];
const seconds = { tickMs: 1000 };
const firstMinute = { tickMs: 1000, untilMs: 60_000 };
const sampled = { ...seconds, sampledAfterMs: 9000 };
const begins = (begin: number) => ({ budgets: { writer: { begin } } });

describe('The verdict on a property', () => {
  it.each<[string, Ledger, string]>([
    ['nothing', [], 'unknown'],
    ['entries about others', [{ ...noRun({}), property: 'q' }], 'unknown'],
    ['a run', [noRun({ events: 9 }), stop, run()], 'violated'],
    ['a proof', [stop, suspicion({}), noRun({})], 'holds'],
    ['a declared tick', [declared({ grid: seconds }), noRun({ grid: seconds })], 'holds in bounds'],
    ['a stop', [declared({ grid: seconds }), noRun({ grid: seconds }), stop], 'unknown'],
    [
      'a suspicion beyond the bound',
      [declared({ events: 9 }), noRun({ events: 9 }), suspicion({})],
      'unknown',
    ],
    [
      'a larger scope that is undecided',
      [declared({ events: 5 }), noRun({ events: 5 }), undecided({ events: 9 })],
      'unknown',
    ],
    [
      'another scope that is undecided',
      [declared({ events: 5 }), noRun({ events: 5 }), undecided({ copies: 1 })],
      'holds in bounds',
    ],
    ['a declared short bound', [declared({ events: 1 }), noRun({ events: 1 })], 'holds in bounds'],
    ['less than the declared bound', [declared({ events: 9 }), noRun({ events: 8 })], 'unknown'],
    ['a chosen bound', [noRun({ events: 999 }), climbed(5000)], 'unknown'],
    ['a chosen depth', [noRun({ depth: 999 })], 'unknown'],
    ['chosen copies', [noRun({ copies: 64 })], 'unknown'],
    ['a declared low budget', [declared(begins(0)), noRun(begins(0))], 'holds in bounds'],
    ['a chosen budget', [noRun(begins(999)), climbed(5000)], 'unknown'],
    [
      'a chosen budget beside a declared bound',
      [declared({ events: 9 }), noRun({ ...begins(2), events: 9 })],
      'unknown',
    ],
    ['a chosen horizon', [declared({ grid: seconds }), noRun({ grid: firstMinute })], 'unknown'],
    [
      'a declared horizon',
      [declared({ grid: firstMinute }), noRun({ grid: firstMinute })],
      'holds in bounds',
    ],
    ['samples', [declared({ grid: firstMinute }), noRun({ grid: sampled })], 'unknown'],
    [
      'declared samples',
      [declared({ grid: sampled }), noRun({ grid: sampled })],
      'holds in bounds',
    ],
  ])('with %s', (_, ledger, verdict) => {
    expect(verdictOf(ledger)).toBe(verdict);
  });

  it.each<[Ledger, string]>([
    [[noRun({}), run()], 'holds'],
    [[noRun({})], 'violated'],
    [[noRun({ events: 9 })], 'unknown'],
    [[noRun({ budgets: { writer: { begin: 9 } } })], 'unknown'],
  ])('is inverted for a goal, which never holds in bounds: %#', (ledger, verdict) => {
    expect(verdictOf(ledger, true)).toBe(verdict);
  });

  it('rests on a shortest trace, unless that one goes tick by tick', () => {
    const shortest = run(traceOf(5));
    const found = run(traceOf(4), false);
    const ticking = run(traceOf(51, 'tick'));
    expect(judge([found, shortest], 'p', false).entry).toBe(shortest);
    expect(judge([ticking, found], 'p', false).entry).toBe(found);
  });

  it('ignores all scopes of a search whose proof a run refutes', () => {
    const ofZones = { ...noRun({}), by: 'zones' } as const;
    const ledger = [ofZones, { ...ofZones, property: 'q' }, { ...run(), property: 'q' }];
    expect(verdictOf(ledger)).toBe('unknown');
    expect(wrongProofsIn(ledger)).toEqual([ledger[1]]);
  });
});

describe('A cycle on a grid', () => {
  const inSeconds = cycleOn(seconds);
  const inQuarters = { grid: { tickMs: 250 } };

  it('is no violation before it is confirmed', () => {
    expect(verdictOf([inSeconds])).toBe('unknown');
  });

  it.each<[string, Ledger, string]>([
    ['nothing', [inSeconds], 'violated'],
    ['a proof', [inSeconds, noRun({})], 'holds'],
    ['a finer grid', [declared({ grid: seconds }), inSeconds, noRun(inQuarters)], 'unknown'],
    [
      'a finer grid that is declared',
      [declared(inQuarters), inSeconds, noRun(inQuarters)],
      'holds in bounds',
    ],
    ['a grid that lacks its moments', [inSeconds, noRun({ grid: { tickMs: 300 } })], 'violated'],
    ['a shorter grid', [inSeconds, noRun({ grid: { ...firstMinute, tickMs: 1 } })], 'violated'],
    [
      'a finer grid with a bound',
      [inSeconds, noRun({ grid: { tickMs: 1 }, copies: 2 })],
      'violated',
    ],
    ['a coarser grid', [cycleOn({ tickMs: 500 }), noRun({ grid: seconds })], 'violated'],
    [
      'a grid without its horizon',
      [declared({ grid: seconds }), cycleOn(firstMinute), noRun({ grid: seconds })],
      'holds in bounds',
    ],
    ['samples', [cycleOn(firstMinute), noRun({ grid: sampled })], 'violated'],
    [
      'fewer samples',
      [cycleOn(sampled), noRun({ grid: { ...sampled, sampledAfterMs: 0 } })],
      'unknown',
    ],
    [
      'finer samples',
      [cycleOn(sampled), thresholds(3000), noRun({ grid: { ...sampled, tickMs: 500 } })],
      'unknown',
    ],
    ['its own samples', [cycleOn(sampled)], 'unknown'],
    ['samples of known thresholds', [cycleOn(sampled), thresholds(3000, 60_001)], 'violated'],
    ['a window of one millisecond', [cycleOn(sampled), thresholds(3001, 3002)], 'unknown'],
    ['a window between two ticks', [cycleOn(sampled), thresholds(3001, 4000)], 'unknown'],
    ['a threshold between two ticks', [cycleOn(sampled), thresholds(3000, 3060)], 'unknown'],
    ['moments that could undo it', [cycleOn({ tickMs: 125 }, true)], 'unknown'],
    ['no further moment', [cycleOn({ tickMs: 1 }, true)], 'violated'],
  ])('is judged beside %s', (_, ledger, verdict) => {
    expect(verdictOf(confirmed(ledger))).toBe(verdict);
  });
});

describe('Any ledger', () => {
  const small = fc.integer({ min: 1, max: 20 });
  const grid = fc.record(
    {
      tickMs: fc.constantFrom(125, 500, 1000),
      untilMs: fc.constantFrom(8000, 64_000),
      sampledAfterMs: fc.constantFrom(0, 9000),
    },
    { requiredKeys: ['tickMs'] },
  );
  const limits = {
    grid,
    events: small,
    depth: small,
    copies: small,
    budgets: small.map((begin) => ({ writer: { begin } })),
    constraint: fc.constant(true as const),
  };
  const scope: fc.Arbitrary<Scope> = fc.oneof(
    fc.record(limits, { requiredKeys: [] }),
    fc.record({ grid }, { requiredKeys: [] }),
  );
  const claims: fc.Arbitrary<LedgerEntry> = fc
    .tuple(
      fc.oneof(
        {
          weight: 1,
          arbitrary: fc.tuple(small, fc.boolean()).map(([length, is]) => run(traceOf(length), is)),
        },
        {
          weight: 4,
          arbitrary: scope.map(noRun),
        },
        {
          weight: 2,
          arbitrary: fc.oneof(
            scope.map(suspicion),
            scope.map(undecided),
            fc.tuple(grid, fc.boolean()).map((given) => cycleOn(...given)),
          ),
        },
      ),
      fc.record({
        property: fc.constantFrom('p', 'p', 'q'),
        by: fc.constantFrom('plain', 'zones'),
      }),
    )
    .map(([entry, about]) => ({ ...entry, ...about }));
  const facts = fc.oneof(
    fc.constant(stop),
    small.map((count) => climbed(400 * count)),
    small.map((count) => thresholds(250 * count)),
  );
  const entry = fc.oneof({ weight: 4, arbitrary: claims }, { weight: 1, arbitrary: facts });
  const ledger = fc
    .tuple(scope, fc.array(entry, { maxLength: 6 }))
    .map(([bounds, entries]): Ledger => [declared(bounds), ...entries]);
  const options = { numRuns: 500 };

  it('keeps a violation, whatever is appended', async () => {
    const refuted = ledger.map(confirmed).filter((one) => verdictOf(one) === 'violated');
    const keeps = (before: Ledger, more: Ledger) => {
      expect(verdictOf([...before, ...more])).toBe('violated');
    };
    await fc.assert(fc.property(refuted, ledger, keeps), options);
  });

  describe('with scopes that rest on samples', () => {
    const anyScope = fc.record({ ...limits, faults: small }, { requiredKeys: [] });
    const exactGrid = grid.map(({ sampledAfterMs: _, ...exact }) => exact);
    const sampledScopes = fc.array(
      fc
        .tuple(anyScope, grid, fc.constantFrom(0, 9000, 64_000))
        .map(([within, one, sampledAfterMs]) =>
          noRun({ ...within, grid: { ...one, sampledAfterMs } }),
        ),
      { minLength: 1, maxLength: 3 },
    );

    it('keeps a violation on an exact grid', async () => {
      const keeps = (within: Scope, exact: NonNullable<Scope['grid']>, samples: Ledger) => {
        const found = { ...cycleOn(exact), within: { ...within, grid: exact } };
        expect(verdictOf(confirmed([found, ...samples]))).toBe('violated');
      };
      await fc.assert(fc.property(anyScope, exactGrid, sampledScopes, keeps), options);
    });

    it('never passes a suspicion that rests on none', async () => {
      const blocks = (within: Scope, samples: Ledger) => {
        fc.pre(within.grid?.sampledAfterMs === undefined);
        expect(verdictOf([suspicion(within), ...samples])).toBe('unknown');
      };
      await fc.assert(fc.property(anyScope, sampledScopes, blocks), options);
    });
  });

  it('has the same verdict in any order', async () => {
    const orders = ledger.chain((one) =>
      fc.tuple(fc.constant(one), fc.shuffledSubarray(one, { minLength: one.length })),
    );
    const verdictsOf = (one: Ledger) =>
      [false, true].flatMap((isGoal) => [
        verdictOf(one, isGoal),
        verdictOf(confirmed(one), isGoal),
      ]);
    await fc.assert(
      fc.property(orders, ([one, other]) => {
        expect(verdictsOf(other)).toEqual(verdictsOf(one));
      }),
      options,
    );
  });

  it('passes only within limits that the user has declared', async () => {
    await fc.assert(
      fc.property(scope, scope, (bounds, within) => {
        fc.pre(verdictOf([declared(bounds), noRun(within)]) !== 'unknown');
        const limitsOf = ({ grid, ...others }: Scope) => Object.keys({ ...grid, ...others });
        expect(limitsOf(bounds)).toEqual(expect.arrayContaining(limitsOf(within)));
      }),
      { numRuns: 100 },
    );
  });

  it('passes only by a scope, and holds only by the full one', async () => {
    await fc.assert(
      fc.property(ledger, (one) => {
        const scopes = one.flatMap((it) =>
          it.kind === 'no run' && it.property === 'p' ? it.within : [],
        );
        const best = scopes.some((within) => Object.keys(within).length === 0)
          ? 2
          : Math.sign(scopes.length);
        const level = ['holds in bounds', 'holds'].indexOf(verdictOf(one)) + 1;
        expect(level).toBeLessThanOrEqual(best);
      }),
      options,
    );
  });
});
