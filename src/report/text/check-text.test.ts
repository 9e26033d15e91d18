import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Model } from '../../protocol/model.ts';
import type { FaultLevels } from '../../check/fault-levels.ts';
import type { CoverageItem } from '../../searches/coverage-log.ts';
import type { PropertyResult } from '../../engine/verdict/verdict.ts';
import { levelsJson } from '../../api/reports.ts';
import { completenessText, searchText, type CheckTextOptions } from './check-text.ts';
import { checkText, levelsText } from '../../api/reports.ts';
import { neverText } from './unexercised-text.ts';
import {
  messageAction,
  paymentTrace,
  sampleModel,
  sampleProperty,
  sampleProtocol,
  sampleResult,
  sampleTrace,
  tagged,
  sampleJsonHead,
} from '../samples.fixture.ts';
import { plainPalette, widthOf } from '../text-layout.ts';
import { explained } from '../worded.fixture.ts';
import type { CheckResult, FaultLevel } from '../../check/result.ts';

const options: CheckTextOptions = {
  columns: 80,
  unicode: true,
  palette: plainPalette,
  seconds: 0.5,
};
const trace = sampleTrace({
  processes: { a: 'idle', b: 'idle' },
  steps: [{ action: messageAction('deliver', 'm', 'a', 'b'), becomes: { state: 'bad' } }],
});

describe('checkText', () => {
  it('says what was checked, what holds, what it took and what was covered', () => {
    const result = sampleResult({
      model: { ...sampleModel, size: 'tiny', parameters: { participants: 3 } },
      properties: [
        sampleProperty({ name: 'agreement' }),
        sampleProperty({ name: 'live', kind: 'deadlockFree', says: 'it goes on' }),
        sampleProperty({ name: 'canAct', kind: 'reachable', says: 'it acts', trace }),
      ],
    });
    expect(checkText(result, options)).toBe(
      [
        'A sample (size tiny)',
        '  participants = 3',
        '  Messages arrive in any order; none is lost or duplicated.',
        '  No process crashes.',
        '',
        '  ✓ agreement  holds',
        '      always: nothing bad happens',
        '  ✓ live       holds',
        '      no deadlock: it goes on',
        '  ✓ canAct     reached in 1 step',
        '      reachable: it acts',
        '  - Not tried: dropped messages, duplicated messages, crashes, losses of durable',
        '    data, pauses, partitions.',
        '',
        '288 distinct states, 1 146 generated, depth 11; 0.50 s, 576 states/s, 1.5 KiB',
        'Holds. Every reachable state was visited.',
      ].join('\n'),
    );
  });

  it('names what is not asked with the parameters', () => {
    const safe = { kind: 'invariant', says: 'nothing bad happens', holds: () => true } as const;
    const protocol = { ...sampleProtocol, properties: { safe, canRecover: safe, canChange: safe } };
    const result = sampleResult({
      model: { ...sampleModel, protocol, properties: { safe } },
      properties: [sampleProperty()],
    });
    expect(checkText(result, options)).toContain(
      [
        '  ✓ safe  holds',
        '      always: nothing bad happens',
        '  Not checked with these parameters: canRecover, canChange.',
        '  - Not tried: dropped messages, duplicated messages, crashes, losses of durable',
        '    data, pauses, partitions.',
        '',
        '',
      ].join('\n'),
    );
  });

  it('says why a property is not decided', () => {
    const why = 'no behavior stays within the bounds';
    const property = sampleProperty({ verdict: 'unknown', why });
    expect(
      checkText(sampleResult({ verdict: 'unknown', properties: [property] }), options),
    ).toContain('  … safe  unknown: no behavior stays within the bounds\n');
  });

  it('draws every violation', () => {
    const result = sampleResult({
      verdict: 'violated',
      ending: 'stopped',
      frontier: 8,
      properties: [
        sampleProperty({ verdict: 'violated', trace }),
        sampleProperty({ name: 'later', kind: 'stepInvariant', verdict: 'unknown' }),
        // No witness: in that a reachable is violated there is nothing to draw.
        sampleProperty({ name: 'canAct', kind: 'reachable', verdict: 'violated' }),
      ],
    });
    expect(checkText(result, { ...options, columns: 50, unicode: false })).toBe(
      [
        'A sample',
        '  Messages arrive in any order; none is lost or',
        '  duplicated.',
        '  No process crashes.',
        '',
        '  x safe    violated, shown in 1 step',
        '      always: nothing bad happens',
        '  ? later   unknown',
        '      in every step: nothing bad happens',
        '  x canAct  violated',
        '      reachable: nothing bad happens',
        '',
        '288 distinct states, 1 146 generated, depth 11;',
        '0.50 s, 576 states/s, 1.5 KiB',
        'Violated. The search stopped at the first',
        'unexpected violation: 280 of the 288 states found',
        'were explored.',
        '',
        'How safe is violated:',
        '          a           b',
        '       [idle]      [idle]',
        ' 1        |---- m --->|',
        '       [idle]       [bad]',
        '',
        'x violated after step 1: nothing bad happens',
        '  (safe)',
      ].join('\n'),
    );
  });

  it.each([
    ['holds', 'holds', '  ✓ safe  holds'],
    ['holds in bounds', 'holds', '  · safe  holds in bounds'],
    ['violated', 'holds', '  ✗ safe  violated'],
    ['violated', 'violated', '  ✗ safe  violated, as expected'],
    ['holds', 'violated', '  ✓ safe  holds, although a violation was expected'],
    ['unknown', 'violated', '  … safe  unknown'],
  ] as const)('writes %s where the protocol expects %s', (verdict, expected, line) => {
    const properties = [sampleProperty({ verdict, expected })];
    expect(checkText(sampleResult({ properties }), options).split('\n')).toContain(line);
  });

  it('says how a mutation breaks the protocol', () => {
    const mutations = { hasty: { says: 'it does not wait for the votes', violates: 'safe' } };
    const model = {
      ...sampleModel,
      mutation: 'hasty',
      protocol: { ...sampleProtocol, mutations },
    };
    expect(checkText(sampleResult({ model }), options).split('\n')[3]).toBe(
      '  Mutation hasty: it does not wait for the votes',
    );
  });

  it('says no rate when no time has passed', () => {
    expect(checkText(sampleResult(), { ...options, seconds: 0 })).toContain('; 0.00 s, 1.5 KiB\n');
  });

  it('says what a state takes when there are many', () => {
    const many = sampleResult({ distinctStates: 100_000, bytes: 3_145_728 });
    expect(checkText(many, { ...options, seconds: 0 })).toContain('3.0 MiB, 31 bytes/state\n');
    const fewer = { ...many, distinctStates: 99_999 };
    expect(checkText(fewer, { ...options, seconds: 0 })).toContain('; 0.00 s, 3.0 MiB\n');
  });

  it('takes every colour from the palette', () => {
    const result = sampleResult({
      verdict: 'violated',
      properties: [
        sampleProperty({ name: 'one' }),
        sampleProperty({ name: 'two', verdict: 'violated', trace }),
        sampleProperty({ name: 'three', verdict: 'violated', expected: 'violated' }),
        sampleProperty({ name: 'four', verdict: 'unknown' }),
      ],
    });
    const text = checkText(result, { ...options, palette: tagged });
    expect(text.replace(/<\/?\w+>/g, '')).toBe(checkText(result, options));
    expect(text.split('\n').filter((line) => /[✓✗…] \w+ +\w/.test(line))).toEqual([
      '<good>  ✓ one    holds</good>',
      '<bad>  ✗ two    violated, shown in 1 step</bad>',
      '<warn>  ✗ three  violated, as expected</warn>',
      '<warn>  … four   unknown</warn>',
      '<bad>✗ violated after step 1: nothing bad happens (two)</bad>',
    ]);
  });

  it('keeps every line within the columns, whatever the texts are', async () => {
    const text = fc.string({ unit: fc.constantFrom(...'ab é投\n'), maxLength: 90 });
    const verdict = fc.constantFrom('holds', 'violated', 'unknown' as const);
    const property = fc
      .record({ name: text, says: text, verdict })
      .map((differences) => sampleProperty({ ...differences, trace }));
    await fc.assert(
      fc.property(text, fc.array(property), fc.integer({ min: 40, max: 100 }), (...drawn) => {
        const [title, properties, columns] = drawn;
        const model = { ...sampleModel, protocol: { ...sampleProtocol, title } };
        const lines = checkText(sampleResult({ model, properties }), { ...options, columns });
        expect(lines.split('\n').filter((line) => widthOf(line) > columns)).toEqual([]);
      }),
    );
  });
});

const violated = sampleProperty({ verdict: 'violated' });
const asExpected = sampleProperty({ verdict: 'violated', expected: 'violated' });
const mutated: Model = {
  ...sampleModel,
  mutation: 'broken',
  protocol: { ...sampleProtocol, mutations: { broken: { says: 'it breaks', violates: 'safe' } } },
};

describe('coverageText', () => {
  it.each<[string, Partial<CheckResult>, string]>([
    ['all', {}, 'Holds. Every reachable state was visited.'],
    [
      'all, with an expected violation',
      { properties: [asExpected] },
      'Violated, as expected: safe. Every reachable state was visited.',
    ],
    [
      'what is assumed of plain functions',
      { assumed: ['notify', 'track'] },
      'Holds, if these do nothing to the protocol: notify, track. Every reachable state was visited.',
    ],
    [
      'merged states that were not compared',
      { merging: { made: 34, needed: 100 } },
      "Holds, if key order and shared objects make no difference where they weren't compared (at most 34 % were; --compare-all compares the rest). Every reachable state was visited.",
    ],
    [
      'a depth',
      { verdict: 'holds in bounds', frontier: 12 },
      'Holds in bounds. Every reachable state was visited on paths of up to 11 states.',
    ],
    [
      'a constraint',
      { verdict: 'holds in bounds', constrainedStates: 1 },
      'Holds in bounds. Every reachable state was visited within the constraint, which cut off 1 step.',
    ],
    [
      'a depth and a constraint',
      { verdict: 'holds in bounds', frontier: 12, constrainedStates: 3000 },
      'Holds in bounds. Every reachable state was visited on paths of up to 11 states and within the constraint, which cut off 3 000 steps.',
    ],
    [
      'a violation',
      {
        verdict: 'violated',
        ending: 'stopped',
        frontier: 88,
        isExplored: false,
        properties: [violated],
      },
      'Violated. The search stopped at the first unexpected violation: 200 of the 288 states found were explored.',
    ],
    [
      'a caught mutation',
      {
        verdict: 'violated',
        ending: 'stopped',
        frontier: 88,
        properties: [asExpected],
        model: mutated,
      },
      'Violated. The search stopped when the mutation was caught: 200 of the 288 states found were explored.',
    ],
    [
      'a mutation that does no harm',
      { properties: [sampleProperty({ expected: 'violated' })], model: mutated },
      'Holds: the mutation is not caught. Every reachable state was visited.',
    ],
    [
      'a mutation that does other harm',
      {
        verdict: 'violated',
        properties: [sampleProperty(), sampleProperty({ name: 'other', verdict: 'violated' })],
        model: mutated,
      },
      'Violated: the mutation is not caught. Every reachable state was visited.',
    ],
    [
      'a limit on states',
      { verdict: 'unknown', ending: 'statesMax', frontier: 88 },
      'Unknown. The limit on the number of states was reached at depth 11: 200 of the 288 states found were explored; the successors of the other 88 are unknown.',
    ],
    [
      'a limit on memory',
      { verdict: 'unknown', ending: 'bytesMax', frontier: 88 },
      'Unknown. The limit on memory was reached at depth 11: 200 of the 288 states found were explored; the successors of the other 88 are unknown.',
    ],
    [
      'an interruption',
      { verdict: 'unknown', ending: 'interrupted', frontier: 88 },
      'Unknown. The search was interrupted at depth 11: 200 of the 288 states found were explored; the successors of the other 88 are unknown.',
    ],
    [
      'an interruption after the search',
      { verdict: 'unknown', ending: 'interrupted', isExplored: true },
      'Unknown. Every reachable state was visited. The check was interrupted before all liveness properties were decided.',
    ],
    [
      'a limit on memory after the search',
      { verdict: 'unknown', ending: 'bytesMax', isExplored: true },
      'Unknown. Every reachable state was visited. The limit on memory was reached before all liveness properties were decided.',
    ],
  ])('says what was covered: %s', (what, differences, text) => {
    const properties = [sampleProperty()];
    const isPlain = what === 'all' || what === 'all, with an expected violation';
    expect(completenessText(explained(sampleResult({ properties, ...differences })))).toMatchObject(
      {
        text,
        isPlain,
      },
    );
  });

  it('says what was not checked, and which expected violation did not happen', () => {
    const textWith = (properties: readonly PropertyResult[]) =>
      completenessText(explained(sampleResult({ properties, endStates: 0 }))).text;
    expect(textWith([])).toBe(
      'Holds. Every reachable state was visited. Nothing was checked: there are no properties.',
    );
    expect(textWith([sampleProperty({ name: 'blocks', expected: 'violated' })])).toBe(
      'Holds. Every reachable state was visited. A violation was expected and did not happen: blocks.',
    );
    expect(textWith([sampleProperty({ name: 'ends', kind: 'deadlockFree' })])).toBe(
      'Holds. Every reachable state was visited. The protocol never stops, so there was no final state to check: ends.',
    );
  });

  it('has the colour of the verdict', () => {
    const tints = (['holds', 'holds in bounds', 'violated', 'unknown'] as const).map(
      (verdict) => completenessText(explained(sampleResult({ verdict }))).tint,
    );
    expect(tints).toEqual(['good', 'good', 'bad', 'warn']);
  });
});

describe('searchText', () => {
  it('explains what a search with symmetry merged and leaves undecided', () => {
    const merged =
      'The search used symmetry: it merged states that differ only by one of 6 permutations of symmetric processes';
    expect(searchText(explained(sampleResult()))).toBeUndefined();
    expect(searchText(explained(sampleResult({ symmetry: 6 })))).toBe(`${merged}.`);
    const ends = { kind: 'eventually', says: 'it ends', holds: () => true, fairness: [] } as const;
    const protocol = { ...sampleProtocol, properties: { ends } };
    const model: Model = { ...sampleModel, protocol, properties: { ends } };
    expect(searchText(explained(sampleResult({ symmetry: 6, model })))).toBe(
      `${merged}; only a search without it checks the liveness properties (ends).`,
    );
  });
});

type Shown = Pick<CoverageItem, 'kind' | 'name'> & Partial<CoverageItem>;

const state = (name: string): Shown => ({ kind: 'state', name });
const transition = (name: string, guard?: string): Shown => ({
  kind: 'transition',
  name,
  ...(guard !== undefined && { guard }),
});

/** The text about a check that has exercised everything but this, all of it of one role. */
function textAbout(never: readonly Shown[], differences: Partial<CheckResult> = {}) {
  const items = [
    { kind: 'state' as const, role: 'server', name: 'up', exercised: true },
    ...never.map((item) => ({ role: 'server', exercised: false, ...item })),
  ];
  return neverText(
    explained(sampleResult({ coverage: { complete: true, items }, ...differences })),
  );
}

describe('neverText', () => {
  it('says nothing when everything was exercised', () => {
    expect(textAbout([])).toBeUndefined();
  });

  it('names things by role, and those of no role last', () => {
    expect(
      textAbout([
        { kind: 'role', name: 'spare', role: 'spare' },
        state('idle'),
        transition('up.on.ask[1]', 'isFree'),
        { kind: 'message', name: 'ask', role: 'client' },
        { kind: 'fault', name: 'crash' },
        { kind: 'fault', name: 'drop', role: null },
        { kind: 'premise', name: 'answered', role: null },
      ]),
    ).toBe(
      'Unexercised: spare: no process has this role; server: state idle, transition up.on.ask[1] (isFree), fault crash; client: message ask; fault drop; premise of answered.',
    );
  });

  it('leaves out what follows from the rest', () => {
    expect(
      textAbout([
        state('idle'),
        state('idle.asleep'),
        transition('idle.on.ask'),
        transition('up.on.tell[0]'),
        { kind: 'message', name: 'tell' },
        transition('up.after.soon'),
        { kind: 'timer', name: 'soon' },
        transition('up.on.tellAll'),
      ]),
    ).toBe('Unexercised: server: state idle, message tell, timer soon, transition up.on.tellAll.');
  });

  it('leaves out a reachable, whose verdict says as much', () => {
    const properties = [sampleProperty({ name: 'canWin', kind: 'reachable' })];
    const never: readonly Shown[] = [
      { kind: 'premise', name: 'canWin', role: null },
      { kind: 'premise', name: 'wins', role: null },
    ];
    expect(textAbout(never, { properties })).toBe('Unexercised: premise of wins.');
  });

  it('counts what there is no room for', () => {
    const states = Array.from({ length: 10 }, (_, index) => state(`s${index}`));
    expect(textAbout(states)).toBe(
      'Unexercised: server: state s0, state s1, state s2, state s3, state s4, state s5, state s6, state s7; and 2 more (--json lists them).',
    );
  });

  it('says when it is about a part of the states, and nothing of a search that was stopped', () => {
    const items = [{ kind: 'state', role: 'server', name: 'idle', exercised: false }] as const;
    const coverage = { complete: false, items };
    expect(neverText(explained(sampleResult({ coverage, ending: 'interrupted' })))).toBe(
      'Unexercised so far: server: state idle.',
    );
    expect(neverText(explained(sampleResult({ coverage, ending: 'stopped' })))).toBeUndefined();
    expect(neverText(explained(sampleResult({ coverage, ending: 'bytesMax' })))).toBeUndefined();
  });
});

function level(faults: number, differences: Partial<FaultLevel> = {}): FaultLevel {
  return {
    faults,
    broken: [],
    distinctStates: 1200 * (faults + 1),
    generatedStates: 5000,
    depth: 7,
    isExplored: true,
    ending: 'complete',
    ...differences,
  };
}

function sampleLevels(differences: Partial<FaultLevels> = {}): FaultLevels {
  const levels = [level(0), level(1)];
  return {
    levels,
    faultsPossible: 1,
    verdict: 'holds',
    model: sampleModel,
    properties: [],
    ...differences,
  };
}

function textOf(levels: FaultLevels): string {
  return levelsText(levels, { seconds: 2, columns: 80, unicode: true, palette: plainPalette });
}

const closingOf = (levels: FaultLevels) => textOf(levels).split('\n').slice(-1).join();

describe('levelsText', () => {
  it('has a line for each level', () => {
    const levels = [level(0), level(1), level(2, { broken: ['safe', 'sound'] })];
    expect(textOf(sampleLevels({ levels, verdict: 'violated' }))).toContain(`
  ✓ 0 faults: 1 200 distinct states, 5 000 generated, depth 7
  ✓ 1 fault: 2 400 distinct states, 5 000 generated, depth 7
  ✗ 2 faults: 3 600 distinct states, 5 000 generated, depth 7; violated: safe,
    sound
Violated with 2 faults, but not with fewer: safe, sound. 2.0 s in all.`);
  });

  it.each<[string, Partial<FaultLevels>]>([
    ['Holds with up to 1 fault, the most that can occur. 2.0 s in all.', {}],
    [
      'Holds in bounds with up to 1 fault; up to 1 000 can occur. 2.0 s in all.',
      { verdict: 'holds in bounds', faultsPossible: 1000 },
    ],
    [
      'Holds in bounds with up to 1 fault; any number can occur. 2.0 s in all.',
      { verdict: 'holds in bounds', faultsPossible: Infinity },
    ],
    [
      'Violated without a fault: safe. 2.0 s in all.',
      { verdict: 'violated', levels: [level(0, { broken: ['safe'] })] },
    ],
    [
      'Unknown without a fault: not all properties were decided. 2.0 s in all.',
      { verdict: 'unknown', levels: [level(0, { isExplored: false, ending: 'statesMax' })] },
    ],
  ])('ends with: %s', (line, differences) => {
    expect(closingOf(sampleLevels(differences))).toBe(line);
  });

  it('says of the last level what each property says, and draws violations', () => {
    const trace = paymentTrace({ order: 'unordered' });
    const text = textOf(
      sampleLevels({
        faultsPossible: 2,
        levels: [level(0), level(1, { broken: ['safe'] })],
        properties: [
          sampleProperty({ verdict: 'violated', trace }),
          sampleProperty({ name: 'goal', kind: 'reachable', verdict: 'unknown' }),
        ],
      }),
    );
    expect(text).toContain('\n  ✗ safe  violated, shown in 8 steps\n');
    expect(text).toContain('\n  … goal  not reached with up to 1 fault\n');
    expect(text).toContain('\n\nHow safe is violated:\n');
  });
});

describe('levelsJson', () => {
  it('says the same, with null for what there is not', () => {
    const about = { spec: 'sample', seconds: 2 };
    expect(levelsJson(sampleLevels({ faultsPossible: Infinity }), about)).toEqual({
      ...sampleJsonHead,
      verdict: 'holds',
      untried: [
        'dropped messages',
        'duplicated messages',
        'crashes',
        'losses of durable data',
        'pauses',
        'partitions',
      ],
      faultsThatBreak: null,
      faultsPossible: null,
      seconds: 2,
      properties: [],
      levels: [level(0), level(1)],
    });
  });
});
