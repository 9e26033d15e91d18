import {
  boolean,
  check,
  checkJson,
  checkSync,
  defineProtocol,
  modelOf,
  monitor,
  propertiesFor,
  role,
  type CheckOptions,
} from '#faultline';
import { expectHolds, expectNoViolation } from 'faultline/testing';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { createMachine, emit } from 'xstate';
import { allFaultKinds, faultKinds, type FaultKind } from '../../../src/protocol/faults.ts';
import type { Property } from '../../../src/protocol/property.ts';
import type { View } from '../../../src/protocol/view.ts';
import { countsOf } from '../../compared-with/published-models/counts.ts';
import { naiveCounts } from '../../compared-with/published-models/naive-search.ts';
import { verdictOrOffer } from '../../support/established.ts';

const sender = createMachine({
  entry: [emit({ type: 'first', to: 'receiver' }), emit({ type: 'second', to: 'receiver' })],
  after: { 2: {} },
});
const receiver = createMachine({
  initial: 'waiting',
  states: { waiting: { on: { second: 'served' } }, served: { entry: emit({ type: 'served' }) } },
});
const roles = () => ({ sender: role(sender), receiver: role(receiver) });
const tools = propertiesFor<Record<string, ReturnType<typeof role>>>();
const { invariant, stepInvariant, reachable, deadlockFree, eventually, leadsTo } = tools;
const isServed = (view: Pick<View, 'processes'>) => view.processes[1]!.matches('served');

function protocolWith(tested: Property, fields: object = {}) {
  const properties = { tested, trivial: invariant('true', () => true) };
  return defineProtocol({ id: 'premises', roles, properties, ...fields });
}

/** The verdict on a property, or the reason why it isn't checked. */
function outcomeOf(tested: Property, options: CheckOptions, fields?: object) {
  const { properties, model } = checkSync(protocolWith(tested, fields), options);
  const result = properties.find(({ name }) => name === 'tested');
  return result ? verdictOrOffer(result) : model.ruledOut?.[0]?.why;
}

const once = { max: 1 };
const withFault = {
  drop: { network: { loss: once } },
  duplicate: { network: { duplication: once } },
  reorder: { network: { order: 'fifo', reordering: once } },
  crash: { faults: { crash: once } },
  amnesia: { faults: { crash: { max: 1, amnesia: 1 } } },
  pause: { faults: { pause: once } },
  partition: { faults: { partition: once } },
  drift: { faults: { drift: { ticks: 1, max: 1 } }, time: { timeouts: 'timed' } },
} as const satisfies Record<FaultKind, CheckOptions>;

describe('unlessFault', () => {
  it.each(allFaultKinds)('knows the fault %s, and excuses only the listed faults', (kind) => {
    const other = kind === 'pause' ? 'drop' : 'pause';
    const verdicts = ([true, [kind], [other], false] as const).map((unlessFault) => {
      const isCalm = (view: Pick<View, 'faults'>) => view.faults[faultKinds[kind].counter] === 0;
      return outcomeOf(invariant('calm', isCalm, { unlessFault }), withFault[kind]);
    });
    expect(verdicts).toEqual(['holds', 'holds', 'violated', 'violated']);
  });

  const notes = { unlessFault: true };
  const kinds = (goal: typeof isServed) => [
    deadlockFree('ends', { ends: goal, ...notes }),
    eventually('once', goal, notes),
    leadsTo('follows', { whenever: () => true, eventually: goal }, notes),
    tools.alwaysEventually('recurs', goal, notes),
    tools.eventuallyAlways('stays', goal, notes),
    stepInvariant('progresses', (_, after) => after.messages.length > 0 || goal(after), notes),
  ];

  it.each(kinds(isServed))('excuses a $kind after a loss', (property) => {
    expect(outcomeOf(property, withFault.drop)).toBe('holds');
  });

  it.each(kinds(() => false))('still refutes a $kind by a run without the fault', (property) => {
    expect(outcomeOf(property, withFault.drop)).toBe('violated');
  });

  it.each([
    ['behind', (view: View) => view.processes[0]!.now >= view.now],
    ['ahead', (view: View) => view.processes[0]!.now <= view.now],
  ])('excuses a clock that starts %s, but not an exact one', (_, holds) => {
    const options = {
      time: { timeouts: 'timed', tick: 1, delayMax: 1 },
      faults: { drift: { ticks: 1, max: 1 } },
    } as const;
    const verdicts = [
      invariant('', holds),
      invariant('', holds, { unlessFault: ['crash'] }),
      invariant('', holds, { unlessFault: ['drift'] }),
      invariant('', (view) => !isServed(view), { unlessFault: ['drift'] }),
    ].map((tested) => outcomeOf(tested, options));
    expect(verdicts).toEqual(['violated', 'violated', 'offered', 'violated']);
  });

  it('applies to a monitor', () => {
    const chart = createMachine({
      initial: 'open',
      states: { open: { tags: 'hot', on: { served: 'done' } }, done: {} },
    });
    const verdicts = [true, false].map((unlessFault) => {
      const monitors = { service: monitor('served', chart, { unlessFault }) };
      return checkSync(defineProtocol({ id: 'watched', roles, monitors }), withFault.drop).verdict;
    });
    expect(verdicts).toEqual(['holds', 'violated']);
  });

  it.each(allFaultKinds)('still checks a property if the fault %s has no limit', (kind) => {
    // Endless copies would pile up in any other network, and so would the messages of a restarted
    // sender.
    const declared = { network: { order: 'set' } };
    const options = JSON.parse(
      JSON.stringify(withFault[kind]).replaceAll(/("max"|"amnesia"):1/g, '$1:"unbounded"'),
    ) as CheckOptions;
    const bug = invariant('never served', (view) => !isServed(view), notes);
    expect(outcomeOf(bug, options, declared)).toBe('violated');
    const protocol = protocolWith(eventually('once', isServed, notes), declared);
    const result = checkSync(protocol, options);
    expect(result.verdict).toBe('holds');
    expect(countsOf(result)).toEqual(naiveCounts(protocol, options));
  });

  it("is refused if a monitor's depends on the parameters", () => {
    const chart = createMachine({ tags: 'hot' });
    const protocol = defineProtocol({
      id: 'varying',
      roles,
      parameters: { strict: boolean() },
      monitors: ({ strict }) => ({ service: monitor('served', chart, { unlessFault: !strict }) }),
    });
    expect(() => modelOf(protocol, { parameters: { strict: true } })).toThrow('FL107');
  });

  it('is refused where a possible fault would always satisfy it', () => {
    expect(() => protocolWith(tools.alwaysReachable('can', isServed, notes as object))).toThrow(
      'FL108',
    );
  });
});

describe('needs', () => {
  const unreachable = (needs: NonNullable<Property['needs']>) =>
    reachable('never', () => false, { needs });

  it.each([
    [['restart'], { crash: once }, 'a restart'],
    [['restart'], { crash: { max: 0, restart: true } }, 'a crash'],
    [['crash'], { crash: once, total: 0 }, 'a crash'],
    [['crash'], { crash: { max: 1, roles: [] } }, 'a crash'],
    [['crash', 'crash'], { crash: once }, '2 crashes'],
    [['crash', 'pause'], { crash: once, pause: once, total: 1 }, '2 faults'],
    [['amnesia'], { crash: { max: 1, amnesia: 1 }, total: 1 }, '2 faults'],
    [['heal'], { partition: { max: 1, heal: false } }, 'a partition that heals'],
  ] as const)('skips a goal that needs %j under %j', (needs, faults, what) => {
    expect(outcomeOf(unreachable(needs), { faults })).toBe(
      `needs ${what}, which the chosen faults rule out`,
    );
  });

  it.each([[['restart']], [['crash', 'restart']]] as const)(
    'fails a goal whose needs %j are met',
    (needs) => {
      const faults = { crash: { max: 1, restart: true }, total: 1 };
      expect(outcomeOf(unreachable(needs), { faults })).toBe('violated');
    },
  );

  it('is met by a fault that the network includes', () => {
    const network = { order: 'set', delivery: 'keeps' } as const;
    expect(outcomeOf(unreachable(['duplicate', 'reorder']), { network })).toBe('violated');
  });

  it('still checks a goal that is expected to be unreachable', () => {
    expect(outcomeOf(unreachable(['crash']), {}, { expectations: { tested: 'violated' } })).toBe(
      'violated',
    );
  });

  it.each([expectHolds, expectNoViolation])('is not silent in a test: $name', async (helper) => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
    onTestFinished(() => warn.mockRestore());
    await helper(protocolWith(unreachable(['crash'])));
    expect(warn.mock.calls.join()).toContain('Not checked: tested needs a crash');
  });

  it('gives no pass to a mutation whose property is skipped', () => {
    const tested = invariant('false', () => false, { needs: ['crash'] });
    const protocol = protocolWith(tested, {
      mutations: { bug: { says: 'a bug', violates: 'tested' } },
    });
    expect(checkSync(protocol, { mutation: 'bug' }).verdict).toBe('unknown');
  });

  it('gives no pass if every property is skipped', () => {
    const properties = { only: unreachable(['crash']) };
    expect(checkSync(defineProtocol({ id: 'empty', roles, properties })).verdict).toBe('unknown');
  });

  it.each([
    { needs: ['loss'] },
    { needs: 'crash' },
    { assumes: ['crash'] },
    { unlessFault: 'crash' },
  ])('rejects %j', (notes) => {
    expect(() => protocolWith(eventually('once', isServed, notes as object))).toThrow('FL108');
  });
});

describe('A partition', () => {
  it.each([
    [{}, [], 'violated'],
    [{ mustHeal: true }, [], 'holds'],
    [{ mustHeal: true, messages: 'dropped' }, [], 'violated'],
    [{}, ['heal'], 'holds'],
    [{ max: 0, heal: false }, ['heal'], 'holds'],
    [{ heal: false }, ['heal'], "assumes that partitions heal, but here they don't"],
  ] as const)('with %j and the premise %j: %s', (partition, assumes, outcome) => {
    const options = { faults: { partition: { max: 1, ...partition } } };
    expect(outcomeOf(eventually('once', isServed, { assumes }), options)).toBe(outcome);
  });

  it.each([true, false])(
    'with mustHeal: %s has the same verdict in the symbolic search',
    async (mustHeal) => {
      const options = { faults: { partition: { max: 1, mustHeal } }, symbolic: true };
      const { verdict } = await check(protocolWith(eventually('once', isServed)), options);
      expect(verdict).toBe(mustHeal ? 'holds' : 'violated');
    },
  );

  it('must heal on request, even if the protocol declares it permanent', () => {
    const declared = { faults: { partition: { max: 1, heal: false } } };
    const chosen = { faults: { partition: { mustHeal: true } } };
    expect(outcomeOf(eventually('once', isServed), chosen, declared)).toBe('holds');
  });
});

describe('The notes of a result', () => {
  const goal = reachable('served', isServed);
  const keeping = protocolWith(goal, { network: { order: 'set', delivery: 'keeps' } });
  const jsonOf = (...what: Parameters<typeof checkSync>) =>
    checkJson(checkSync(...what), { spec: 'premises', seconds: 0 });

  it.each([
    ['loss', withFault.drop],
    ['duplication', withFault.duplicate],
    ['reordering', { network: { reordering: once } }],
    ['clock drift', { faults: { drift: { ticks: 1 } } }],
  ])('say that the model includes %s', (fault, options) => {
    expect(jsonOf(keeping, options)).toMatchObject({
      distinctStates: jsonOf(keeping).distinctStates,
      notes: [expect.stringContaining(`already includes ${fault}`)],
    });
  });

  it('name the processes that an added fault spares, and quote the protocol', () => {
    const sparing = protocolWith(goal, {
      faults: { crash: { roles: ['sender'], max: 0 } },
      faultNote: 'It is replicated.',
    });
    expect(jsonOf(sparing, withFault.crash).notes).toEqual([
      'The spec allows no crash of receiver.',
      'It is replicated.',
    ]);
  });

  it('never claim to include a loss that an accurate timer would notice', () => {
    expect(() => modelOf(keeping, { ...withFault.drop, time: { timeouts: 'accurate' } })).toThrow(
      'with delivery "keeps"',
    );
  });
});
