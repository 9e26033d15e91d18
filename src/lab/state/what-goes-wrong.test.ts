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
  canGoWrongText,
  fewerFailures,
  furtherFailures,
  headlineOf,
  worstFound,
  type Searched,
} from './what-goes-wrong.ts';

const idle = defineProtocol({
  id: 'idle',
  title: 'Idle',
  parameters: { servers: integer({ min: 1, max: 3, default: 2 }) },
  roles: ({ servers }) => ({ server: role(setup({}).createMachine({}), { count: servers }) }),
  properties: ({ invariant }) => ({ fine: invariant('all is fine', () => true) }),
});

function modelWith(budgets: Settings['budgets']) {
  return modelFor(idle, { ...settingsFor('idle', undefined), budgets });
}

function searched(
  budgets: Settings['budgets'],
  checked: Partial<Searched['checked']> = {},
): Searched {
  return {
    model: modelWith(budgets),
    checked: { verdict: 'holds', ending: 'complete', distinct: 1200, properties: [], ...checked },
  };
}

function violated(
  name: string,
  expected: CheckedProperty['expected'],
  cycleStart?: number,
): CheckedProperty {
  const trace = {
    steps: Array((cycleStart ?? 1) + 1).fill({}),
    cycleStart,
  } as unknown as TraceFile;
  const kind = cycleStart === undefined ? 'invariant' : 'leadsTo';
  return { name, kind, says: name, verdict: 'violated', expected, trace, fairBecause: [] };
}

const answer = (whole: Searched, others: readonly Searched[]) =>
  canGoWrongText(whole, others).join('\n');

const cutOff = { verdict: 'unknown', ending: 'statesMax' } as const;

describe('fewerFailures', () => {
  it('tries one failure of each kind, then each alone, and never the same model', () => {
    expect(fewerFailures(modelWith({ crash: 2, partition: 1 }))).toEqual([
      [{ crash: 1, partition: 1 }],
      [
        { crash: 1, partition: 0 },
        { crash: 0, partition: 1 },
      ],
    ]);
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
  it('prefers an unexpected violation, and then a finite counterexample', () => {
    const found = (...properties: CheckedProperty[]) =>
      worstFound(properties.map((one) => searched({}, { properties: [one] })))?.property.name;
    const [known, endless] = [violated('known', 'violated'), violated('endless', 'holds', 1)];
    expect(found(known, violated('longer', 'holds', 5), endless)).toBe('endless');
    expect(found(known, endless, violated('finite', 'holds'))).toBe('finite');
  });
});

describe('answerText', () => {
  it('names the size and the failures of a complete search', () => {
    expect(answer(searched({ crash: 1 }), [])).toBe(
      'It can’t go wrong for 2 servers, with up to 1 crash. No violation in all 1,200 states from the initial state.',
    );
    expect(answer(searched({}, { verdict: 'holds in bounds' }), [])).toMatch(
      /^It can’t go wrong for 2 servers, without failures within the bounds of the model\./,
    );
  });

  it.each([cutOff, { verdict: 'unknown' }, { verdict: 'violated' }] as const)(
    'promises nothing after %o',
    (checked) => {
      const smaller = [searched({ crash: 1 }, checked)];
      expect(answer(searched({ crash: 2 }, checked), smaller)).not.toContain('can’t go wrong');
    },
  );

  it('keeps apart what is checked and what is not', () => {
    expect(answer(searched({ crash: 2 }, cutOff), [searched({ crash: 1 })])).toBe(
      'No violation so far, but the search has reached only the first 1,200 states from the initial state, for 2 servers, with up to 2 crashes. It can’t go wrong with up to 1 crash.',
    );
  });

  it('names the further failure that is enough', () => {
    const paused = searched({ pause: 1 }, { properties: [violated('fine', 'holds')] });
    expect(canGoWrongText(searched({}), [paused])[0]).toBe(
      'Not without failures. But one pause is enough.',
    );
  });

  it('says how far it got with each further failure', () => {
    const further = [searched({ pause: 1 }), searched({ partition: 1 }, cutOff)];
    expect(canGoWrongText(searched({}), further)[1]).toBe(
      'With one pause alone, there is no violation in all 1,200 states. With one partition alone, it is not known: the search has reached only the first 1,200 states.',
    );
  });

  it('promises nothing about a protocol without properties', () => {
    const { model, checked } = searched({});
    expect(answer({ model: { ...model, properties: {} }, checked }, [])).toBe(
      'That is not known. The protocol has no property that says what must not happen.',
    );
  });

  it('names the failures with which a counterexample was found', () => {
    const smaller = searched({ loss: 1 }, { properties: [violated('fine', 'holds')] });
    expect(answer(searched({ loss: 3 }, cutOff), [smaller])).toBe(
      '“fine” is violated. The shortest run has 2 steps, from the initial state, for 2 servers, with up to 1 dropped message.',
    );
  });
});

describe('headlineOf', () => {
  it('says No only after a complete search, and names its bounds', () => {
    expect(headlineOf(searched({ crash: 1 }), [])).toMatchObject({
      word: 'No',
      line: 'No violation in all 1,200 states for 2 servers, with up to 1 crash.',
    });
    for (const checked of [cutOff, { verdict: 'unknown' }] as const) {
      const { word } = headlineOf(searched({ crash: 2 }, checked), [searched({ crash: 1 })]);
      expect(word).toBe('Not known yet');
    }
  });

  it('says No after a symbolic search, and that it has left out liveness', () => {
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
      line: 'No violation in all 1,200 states for 2 servers, without failures. Liveness wasn’t checked.',
    });
    expect(headline('unknown').word).toBe('Not known yet');
  });

  it('says Yes to a known weakness, and never that the same model is safe', () => {
    const weak = searched({ crash: 1 }, { properties: [violated('it ends', 'violated', 1)] });
    expect(headlineOf(weak, [])).toMatchObject({
      word: 'Yes',
      claim: 'Broken: it ends.',
      line: 'It happens for 2 servers, with up to 1 crash.',
    });
    const paused = searched({ pause: 1 }, { properties: [violated('fine', 'violated')] });
    expect(headlineOf(weak, [paused]).line).toBe('It takes only one pause.');
  });
});
