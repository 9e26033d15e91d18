import { describe, expect, it } from 'vitest';
import { setup } from 'xstate';
import { modelFor, settingsFor, type Settings } from '../../traces/files/link.ts';
import type { TraceFile } from '../../traces/files/trace-file.ts';
import { integer } from '../../protocol/parameters.ts';
import { propertiesFor } from '../../protocol/property.ts';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role } from '../../protocol/role.ts';
import type { CheckedProperty } from './worker-messages.ts';
import {
  fewerFailures,
  furtherFailures,
  harmHeadline,
  headlineOf,
  worstFound,
  type Searched,
} from './what-goes-wrong.ts';

const idle = defineProtocol({
  id: 'idle',
  title: 'Idle',
  parameters: { servers: integer({ min: 1, max: 3, default: 2 }) },
  roles: ({ servers }) => ({ server: role(setup({}).createMachine({}), { count: servers }) }),
  properties: ({ invariant }) => ({
    fine: invariant('all is fine', () => true),
    safe: invariant('all is safe', () => true, { harm: 'a change is lost' }),
  }),
});

function modelWith(budgets: Settings['budgets']) {
  return modelFor(idle, { ...settingsFor('idle', undefined), budgets });
}

const kept: CheckedProperty = {
  ...violated('fine', 'holds'),
  says: 'all is fine',
  verdict: 'holds',
  trace: undefined,
};

function searched(
  budgets: Settings['budgets'],
  checked: Partial<Searched['checked']> = {},
): Searched {
  return {
    model: modelWith(budgets),
    checked: {
      verdict: 'holds',
      ending: 'complete',
      distinct: 1200,
      properties: [kept],
      ...checked,
    },
  };
}

function violated(
  name: string,
  expected: CheckedProperty['expected'],
  cycleStart?: number,
): CheckedProperty {
  const trace = {
    steps: Array((cycleStart ?? 1) + 1).fill({ action: { kind: 'pause' } }),
    cycleStart,
  } as unknown as TraceFile;
  const kind = cycleStart === undefined ? 'invariant' : 'leadsTo';
  return { name, kind, says: name, verdict: 'violated', expected, trace, fairBecause: [] };
}

const cutOff = { verdict: 'unknown', ending: 'statesMax' } as const;

describe('fewerFailures', () => {
  it('tries each failure once and alone, and never the same model', () => {
    expect(fewerFailures(modelWith({ crash: 2, partition: 1 }))).toEqual([
      { crash: 1, partition: 0 },
      { crash: 0, partition: 1 },
    ]);
    expect(fewerFailures(modelWith({ crash: 2 }))).toEqual([{ crash: 1 }]);
    expect(fewerFailures(modelWith({ crash: 1 }))).toEqual([]);
  });
});

describe('furtherFailures', () => {
  it('tries one pause, one crash and one partition, each alone, unless the model has it', () => {
    expect(furtherFailures(modelWith({}))).toEqual([{ pause: 1 }, { crash: 1 }, { partition: 1 }]);
    expect(furtherFailures(modelWith({ crash: 2 }))).toEqual([
      { crash: 0, pause: 1 },
      { crash: 0, partition: 1 },
    ]);
  });
});

describe('worstFound', () => {
  it('prefers a finite counterexample, and then an unexpected violation', () => {
    const found = (...properties: CheckedProperty[]) =>
      worstFound([searched({}, { properties })])?.property.name;
    const known = violated('known', 'violated');
    const endless = violated('endless', 'holds', 1);
    expect(found(violated('weak', 'violated', 1), endless)).toBe('endless');
    expect(found(endless, known)).toBe('known');
    expect(found(known, endless, violated('finite', 'holds'))).toBe('finite');
  });
});

describe('headlineOf', () => {
  const accept = { line: 'eventsMax: 4,', acceptWith: ['--events-max', '4'] };
  const chosen = { scope: 'in every run with up to 4 events', beyond: ' It grows.', accept };
  const offering = { verdict: 'unknown', chosen } as const;

  it('offers a bound that the check has chosen, instead of saying No', () => {
    expect(headlineOf(searched({}, offering), [])).toMatchObject({
      word: 'Not known yet',
      line: 'No violation in every run with up to 4 events, with 2 servers and no failures. It grows.',
      accept,
    });
    expect(headlineOf(searched({}), [searched({ pause: 1 }, offering)]).word).toBe('Not known yet');
  });

  it('names the faults that no search has tried', () => {
    const crashing = searched({ crash: 1 }, { untried: ['restarts', 'pauses', 'partitions'] });
    const pausing = searched({ pause: 1 }, { untried: ['crashes', 'partitions'] });
    expect(headlineOf(crashing, [pausing]).line).toMatch(/ Not tried: restarts, partitions\.$/);
  });

  it('says No after a complete search, and names its bounds', () => {
    const bounded = searched(
      { pause: 1 },
      { properties: [{ ...kept, verdict: 'holds in bounds' }] },
    );
    expect(headlineOf(searched({ crash: 1 }), [bounded])).toEqual({
      word: 'No',
      claim: 'All is fine.',
      line: 'That holds in all 1,200 states with 2 servers and 1 crash.',
      details: [
        'All 1,200 states with 2 servers and 1 crash: no violation.',
        'All 1,200 states with 2 servers and 1 pause: no violation. Runs were followed only within the bounds of the model.',
      ],
    });
  });

  it.each([cutOff, { verdict: 'unknown' }, { verdict: 'violated' }] as const)(
    'guarantees nothing after %o, even if fewer failures are safe',
    (checked) => {
      const { word } = headlineOf(searched({ crash: 2 }, checked), [searched({ crash: 1 })]);
      expect(word).toBe('Not known yet');
    },
  );

  it('guarantees nothing if the search with a further failure is cut off', () => {
    const further = [searched({ pause: 1 }), searched({ partition: 1 }, cutOff)];
    expect(headlineOf(searched({}), further)).toMatchObject({
      word: 'Not known yet',
      line: 'No violation in the first 1,200 states with 2 servers and 1 partition.',
    });
  });

  it('guarantees nothing about a protocol without properties', () => {
    const { model, checked } = searched({});
    expect(headlineOf({ model: { ...model, properties: {} }, checked }, [])).toMatchObject({
      word: 'Not known yet',
      line: 'The protocol has no property that says what must not happen.',
    });
  });

  it('names the harm, and the further failure that is enough', () => {
    const paused = searched({ pause: 1 }, { properties: [violated('safe', 'holds')] });
    const { word, claim, line, details } = headlineOf(searched({}), [paused]);
    expect([word, claim, line]).toEqual(['Yes', 'A change is lost.', '2 steps, 2 pauses.']);
    expect(details[0]).toMatch(/^Not without failures\. But one pause is enough\./);
  });

  it('names the failures with which a counterexample was found', () => {
    const smaller = searched({ loss: 1 }, { properties: [violated('fine', 'holds')] });
    expect(headlineOf(searched({ loss: 3 }, cutOff), [smaller]).details.slice(1)).toEqual([
      'The first 1,200 states with 2 servers and 3 dropped messages: no violation.',
      'All 1,200 states with 2 servers and 1 dropped message: this can fail: “all is fine”.',
    ]);
  });

  it('says No after a symbolic search, and what it has left open', () => {
    const model = modelWith({});
    const ends = propertiesFor().eventually('it ends', () => true);
    const property = (name: string, verdict: CheckedProperty['verdict']) => {
      return { ...violated(name, 'holds'), verdict, trace: undefined };
    };
    const headline = (fine: CheckedProperty['verdict']) => {
      const { checked } = searched(
        {},
        {
          verdict: 'unknown',
          symbolic: { states: '1200', nodes: 9, costly: [] },
          properties: [property('fine', fine), property('ends', 'unknown')],
        },
      );
      return headlineOf(
        { model: { ...model, properties: { ...model.properties, ends } }, checked },
        [],
      );
    };
    expect(headline('holds')).toMatchObject({
      word: 'No',
      line: 'That holds in all 1,200 states with 2 servers and no failures. Liveness isn’t confirmed. Further failures weren’t checked.',
    });
    expect(headline('unknown').word).toBe('Not known yet');
  });

  it('says Yes to a known weakness, and never that the same model is safe', () => {
    const weak = searched({ crash: 1 }, { properties: [violated('fine', 'violated', 1)] });
    expect(headlineOf(weak, [])).toMatchObject({
      word: 'Yes',
      claim: 'This can fail: “all is fine”.',
      line: '2 steps, 2 pauses. The run never ends.',
    });
    const paused = searched({ pause: 1 }, { properties: [violated('safe', 'violated')] });
    expect(headlineOf(weak, [paused]).details[0]).toMatch(/^The run violates/);
  });
});

describe('A trade-off', () => {
  const found = (expected: boolean) => {
    const expectationsFor = () => (expected ? { safe: 'violated' as const } : {});
    const protocol = { ...idle, tradeOffs: ['safe'], expectationsFor };
    const properties = [kept, violated('safe', expected ? 'violated' : 'holds')];
    const model = modelFor(protocol, settingsFor('idle', undefined));
    return headlineOf({ ...searched({}, { properties }), model }, []);
  };

  it('is named below a No', () => {
    expect(found(true)).toMatchObject({
      word: 'No',
      line: 'That holds in all 1,200 states with 2 servers and no failures. The trade-off: a change is lost.',
    });
  });

  it('is harm where the spec does not expect it', () => {
    expect(found(false)).toMatchObject({ word: 'Yes', claim: 'A change is lost.' });
  });
});

it.each([
  [{ kind: 'restart', process: 'server1' }, ''],
  [{ kind: 'restart', process: 'server1', amnesia: true }, ', one loss of durable data'],
  [{ kind: 'tick', drift: { server2: 1 } }, ', one clock error'],
] as const)('names every fault that a harm takes: %o', (action, more) => {
  const steps = [{ kind: 'crash', process: 'server1' } as const, action];
  expect(harmHeadline(modelWith({}), 'safe', steps, false).line).toBe(`2 steps, one crash${more}.`);
});
