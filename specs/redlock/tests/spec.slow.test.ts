import { readFileSync } from 'node:fs';
import { checkSync, modelOf, replayTrace, traceFromJson, type TraceFile } from '#faultline';
import { describe, expect, it } from 'vitest';
import { redlock } from '../spec.ts';
import {
  countsOf,
  verdictsOf,
} from '../../../model-tests/compared-with/published-models/counts.ts';
import { naiveSearch } from '../../../model-tests/compared-with/published-models/naive-search.ts';
import {
  caughtBy,
  labelsOf,
  replayedLabels,
  withOnly,
} from '../../../model-tests/support/caught.ts';
import { warmFaultline } from '../../../model-tests/interfaces/cli/support/warm.ts';

const kept = {
  mutualExclusion: 'holds',
  exclusionInTime: 'holds',
  deadlockFreedom: 'holds',
  givesBack: 'holds',
  ownerOnlyRelease: 'holds',
  endsFree: 'holds',
  canHoldInTurn: 'holds',
  canHoldWithoutOne: 'violated',
  canSplit: 'violated',
  canHoldOn: 'violated',
  canFailToHoldOn: 'violated',
  canBeRefused: 'holds',
  canComeToNothing: 'holds',
};

/** Saved before clients could ask all servers. */
const storedTrace = readFileSync(
  new URL('../../../model-tests/saved-formats/redlock.json', import.meta.url),
  'utf8',
);

/**
 * The length of a counterexample in a model written without statecharts. There, a request and its
 * reply are one step, and so is a crash with its restart. Keys expire with the tick and live for 2
 * ticks. Clients ask the servers in any order, so none is refused. Noticing the majority is a step.
 */
function coarseLengthOf(labels: readonly string[]): number {
  const count = (start: string) => labels.filter((label) => label.startsWith(start)).length;
  const joined = count('deliver ok') + 2 * count('deliver nil') + count('crash');
  const sooner = count('timeout ttl') + (count('tick') > 0 ? 1 : 0);
  return labels.length - joined - sooner + 2;
}
/**
 * Only zones cover every moment at which a clock can drift, and they can't follow a property that
 * counts ticks.
 */
const onGrid = 'holds in bounds';

describe('A fencing token of Redlock', () => {
  it('increases while two clients take turns, but not if a third one keeps servers busy', async () => {
    const two = checkSync(redlock, { parameters: { fenced: true } });
    expect(verdictsOf(two)).toMatchObject({ ...kept, fencesGrow: 'holds' });
    expect(countsOf(two)).toEqual([3_134, 7_993, 24]);

    const three = checkSync(redlock, { size: 'fenced', depthMax: 25 });
    const grown = three.properties.find(({ name }) => name === 'fencesGrow');
    expect([grown?.verdict, grown?.trace?.steps.length]).toEqual(['violated', 24]);
    expect(await replayedLabels(redlock, grown)).toEqual(labelsOf(grown));
  });

  it('is not checked if clients use none', () => {
    const { properties } = checkSync(redlock, { size: 'tiny' });
    expect(properties.map(({ name }) => name)).not.toContain('fencesGrow');
  });
});

describe('An extension of Redlock', () => {
  it('is granted if servers are up and fast, with more states and the same verdicts', () => {
    const result = checkSync(redlock, { parameters: { extensions: 1 } });
    expect(verdictsOf(result)).toEqual({
      ...kept,
      canHoldOn: 'holds',
    });
    expect(countsOf(result)).toEqual([8_662, 21_241, 38]);
  });

  it.each([
    { nodes: 1, clients: 2, crashes: 1, counts: [1_620, 3_934, 21] },
    { nodes: 3, clients: 1, crashes: 0, counts: [73, 111, 20] },
  ])(
    'has the counts of a naive search: $nodes servers, $clients clients',
    ({ counts, ...sizes }) => {
      const parameters = { ...sizes, extensions: 1, attempts: 1, delay: 0, pauses: 0 };
      expect(countsOf(checkSync(redlock, { parameters }))).toEqual(counts);
      expect(naiveSearch(redlock, parameters).counts).toEqual(counts);
    },
  );
});

describe('Mutual exclusion by Redlock', () => {
  it.each([
    { crashes: 1, amnesias: 1, fenced: true, verdicts: ['violated', 'violated'], steps: 16 },
    { crashes: 1, amnesias: 1, delayed: true, verdicts: ['holds', 'holds'] },
    // All three servers have the key, so one that expires early does no harm.
    { drifts: 1, verdicts: [onGrid, onGrid] },
    { drifts: 1, crashes: 1, verdicts: ['violated', onGrid], steps: 18 },
    { drifts: 1, asks: 'majority', verdicts: ['violated', onGrid], steps: 15 },
    { drifts: 1, asks: 'majority', margin: 2, verdicts: [onGrid, onGrid] },
  ])('holds or is violated as expected: %j', ({ verdicts, steps, ...parameters }) => {
    const { verdict, properties } = checkSync(redlock, { parameters });
    expect(verdict).toBe(verdicts[1] === onGrid ? onGrid : 'holds');
    const [exclusion, inTime] = properties;
    expect([exclusion?.verdict, inTime?.verdict]).toEqual(verdicts);
    expect(exclusion?.trace?.steps.length).toBe(steps);
  });

  it.each([
    { clients: 3, steps: 27 },
    { attempts: 2, steps: 27 },
    { delay: 1, steps: 15 },
  ])('is violated by a drift although clients ask all servers: %j', ({ steps, ...more }) => {
    const parameters = { drifts: 1, ...more };
    const { properties } = checkSync(withOnly(['mutualExclusion'], redlock), { parameters });
    expect(properties[0]?.trace?.steps).toHaveLength(steps);
    expect(redlock.expectationsFor(modelOf(redlock, { parameters }).parameters)).toMatchObject({
      mutualExclusion: 'violated',
    });
  });

  it('is violated by a pause after the last check of the clock, but not by one before it', () => {
    const { verdict, properties } = checkSync(redlock, { parameters: { pauses: 1 } });
    const [exclusion, inTime] = properties;
    expect([verdict, inTime?.name, inTime?.verdict]).toEqual(['holds', 'exclusionInTime', 'holds']);
    const labels = labelsOf(exclusion) ?? [];
    expect(labels).toHaveLength(20);
    // The client holds the lock by then: acquire; set and ok from three servers.
    expect(labels.indexOf('pause client1')).toBe(7);
  });

  it('is violated if one of five servers loses its key', () => {
    const labels = labelsOf(caughtBy(redlock, 'restart-no-persistence', { nodes: 5 })) ?? [];
    // Acquire; set and ok from five servers; a crash and a restart; acquire; set and reply from
    // five.
    expect(labels).toHaveLength(11 + 2 + 11);
  });
});

describe('A mutation of Redlock', () => {
  it('is not caught without extensions: extends-by-minority', () => {
    expect(caughtBy(redlock, 'extends-by-minority', { extensions: 0 })?.verdict).toBe('holds');
  });

  it('is not caught with two clients and one attempt each: del-without-token', () => {
    expect(caughtBy(redlock, 'del-without-token', { clients: 2 })?.verdict).toBe('holds');
  });

  it.each([
    { name: 'minority', coarse: 6 },
    { name: 'restart-no-persistence', coarse: 9 },
    { name: 'no-elapsed-check', coarse: 10 },
    { name: 'ignore-validity', coarse: 10 },
  ])('takes $coarse coarser steps if clients stop at a majority: $name', ({ name, coarse }) => {
    const property = caughtBy(redlock, name, { asks: 'majority' });
    expect(coarseLengthOf(labelsOf(property) ?? [])).toBe(coarse);
  });
});

describe('A client that asks in parallel', () => {
  it.each([{ extensions: 1 }, { drifts: 1 }, { clients: 1, crashes: 1, margin: 2 }])(
    'has the expected verdicts: %j',
    (more) => {
      expect(checkSync(redlock, { size: 'parallel', parameters: more }).verdict).toBe(
        'drifts' in more ? onGrid : 'holds',
      );
    },
  );

  it('counts a duplicated grant once', () => {
    const options = {
      size: 'parallel',
      parameters: { nodes: 2 },
      network: { duplication: { max: 1 } },
    };
    expect(checkSync(withOnly(['mutualExclusion'], redlock), options).verdict).toBe('holds');
  });

  it.each(['minority', 'restart-no-persistence'])('shows the mutation %s', (name) => {
    expect(caughtBy(redlock, name, { asks: 'parallel' })?.verdict).toBe('violated');
  });
});

describe('A client that stops at a majority', () => {
  it.each([
    { size: 'tiny', counts: [1_958, 5_263, 24] },
    { size: 'small', counts: [61_470, 224_868, 32] },
    { size: 'written', counts: [14_786, 51_599, 28] },
    { size: 'alone', counts: [334, 779, 19] },
  ])('satisfies the same properties in size $size', ({ size, counts }) => {
    const result = checkSync(redlock, { size, parameters: { asks: 'majority' } });
    expect(result.verdict).toBe('holds');
    expect(countsOf(result)).toEqual(counts);
  });

  it('is the default for a stored trace without the parameter', async () => {
    const file = await traceFromJson(storedTrace);
    const trace = replayTrace(redlock, file);
    expect(file.parameters).not.toHaveProperty('asks');
    expect([trace.model.parameters.asks, trace.steps.length]).toEqual(['majority', 6]);
  });
});

describe('Redlock', () => {
  it('accepts a late write if three clients use the counters of servers as fencing tokens', async () => {
    const parameters = { clients: 3, fenced: true, writes: true };
    const { properties } = checkSync(redlock, { parameters, depthMax: 29 });
    const safety = properties.find(({ name }) => name === 'fencingSafety');
    expect([safety?.verdict, safety?.trace?.steps.length]).toEqual(['violated', 28]);
    expect(await replayedLabels(redlock, safety)).toEqual(labelsOf(safety));
  });

  it('loses time, but violates no safety, if slow servers are not told to delete their keys', () => {
    const parameters = { delay: 0, pauses: 1 };
    const result = checkSync(redlock, {
      mutation: 'unlock-only-granted',
      parameters,
      keepGoing: true,
    });
    const [exclusion] = result.properties;
    // The pause alone causes this violation, as without the mutation.
    expect([exclusion?.name, exclusion?.trace?.steps.length]).toEqual(['mutualExclusion', 20]);
    expect(verdictsOf(result)).toMatchObject({
      deadlockFreedom: 'holds',
      endsFree: 'holds',
      givesBack: 'violated',
    });
  });

  it('opens a link that was stored before clients could ask all servers', async () => {
    const link = '#redlock/-?m=minority&t=0.0.0.0.1.0.1.0.1&k=225d7c';
    const { code, stdout } = await warmFaultline(['replay', link, '--json']);
    const { parameters, property, steps } = JSON.parse(stdout) as TraceFile;
    expect(code).toBe(1);
    expect([parameters.asks, property?.name, steps.length]).toEqual([
      'majority',
      'mutualExclusion',
      8,
    ]);
  });
});

describe('A lock of 10 s', () => {
  it.each([
    { ticks: 50, verdict: 'holds' },
    { ticks: 51, verdict: 'violated' },
  ])('needs a margin of more than twice the drift: $ticks ms', ({ ticks, verdict }) => {
    const result = checkSync(redlock, {
      size: 'real',
      search: 'auto',
      faults: { drift: { ticks } },
    });
    expect(verdictsOf(result)).toMatchObject({ mutualExclusion: verdict });
  });
});
