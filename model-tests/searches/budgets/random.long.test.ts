/**
 * Compares checks with budgets against a naive search that counts the steps itself, on random
 * protocols.
 */
import { checkSync, modelOf, type Budgets, type Protocol, type Trace } from '#faultline';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { CheckRun } from '../../../src/check/check.ts';
import { judges } from '../../../src/engine/refinement.ts';
import type { Action } from '../../../src/engine/system/action.ts';
import { stateRecord } from '../../../src/engine/system/state-record.ts';
import {
  initialStates,
  jsonKey,
  slotKey,
  slotsNow,
  successorsOf,
} from '../../../src/engine/system/steps.ts';
import { System } from '../../../src/engine/system/system.ts';
import { safetyOf, testPathEnd } from '../../../src/engine/verdict/property-kinds.ts';
import { storedSlots, verifyTrace } from '../../../src/engine/verdict/trace.ts';
import type { Model } from '../../../src/protocol/model.ts';
import { ZoneRun } from '../../../src/searches/zones/zone-run.ts';
import { modes, plainCheck } from '../../compared-with/naive-checker/modes.ts';
import {
  protocolFromSketch,
  symmetricFromSketch,
} from '../../compared-with/naive-checker/protocol-from-sketch.ts';
import { protocolSketch } from '../../compared-with/naive-checker/protocol-sketch.ts';
import { randomProtocols } from '../covering/random-protocols.ts';
import { comparedMs, drawZoneSketch, zoneProtocol } from '../zones/random-protocols.ts';

// FAULTLINE_COMPARE=all compares ten times as many protocols, which takes some minutes.
const count = process.env.FAULTLINE_COMPARE === 'all' ? 250 : 25;
const statesMax = 1500;

const sketched = (await fc.sample(protocolSketch, { seed: 40, numRuns: count })).map((sketch) =>
  protocolFromSketch(sketch),
);
const symmetric = (await fc.sample(protocolSketch, { seed: 43, numRuns: 3 * count })).map(
  symmetricFromSketch,
);
const withLiveness = await randomProtocols(41, count);

/** A budget for each stimulus of a protocol, and for the timer "10" if a role has it. */
function budgetsOf(protocol: Protocol, max: number): Budgets {
  const entries = modelOf(protocol).processes.map(({ role, stimuli, awaits, server }) => {
    const names = server ? [] : [...stimuli.map(({ type }) => type), ...Object.keys(awaits)];
    return [role, Object.fromEntries(names.map((name) => [name, max]))] as const;
  });
  return Object.fromEntries(entries);
}

/** The process and the source of an action, if the source has a budget. */
function spentBy(model: Model, budgets: Budgets, whole: Action): string | undefined {
  const action = whole.kind === 'crash' ? (whole.during?.action ?? whole) : whole;
  if (action.kind !== 'stimulus' && action.kind !== 'timeout') return undefined;
  const name = action.kind === 'stimulus' ? action.event.type : action.timer.split(' in ')[0]!;
  const { role } = model.processes.find(({ id }) => id === action.process)!;
  return Object.hasOwn(budgets[role]!, name) ? `${action.process} ${name}` : undefined;
}

/** The most steps of one process and source among some steps. */
function mostSpent(model: Model, budgets: Budgets, steps: Trace['steps']): number {
  const spent = steps.flatMap(({ action }) => spentBy(model, budgets, action) ?? []);
  return Math.max(0, ...spent.map((one) => spent.filter((other) => other === one).length));
}

function textOf(system: System, slots: Int32Array): string {
  const { messages, ...rest } = stateRecord(system, slotsNow(system, slots));
  return jsonKey([rest, messages.map(jsonKey).sort()]);
}

/** Searches the model without budgets, and keeps the steps that it has spent beside each state. */
function searchNaively(model: Model, budgets: Budgets, max: number) {
  const system = new System(model);
  const holds = model.protocol.constraint ?? (() => true);
  const isInside = testPathEnd(system, 'inside', { kind: 'reachable', says: '', holds }, judges);
  const tests = safetyOf(model).map(([name, one]) => ({
    name,
    shows: testPathEnd(system, name, one, judges),
  }));
  const seen = new Set<string>();
  const states = new Set<string>();
  const shown = new Set<string>();
  const queue = initialStates(system).map((slots) => ({ path: [slots], spent: [] as string[] }));
  for (const { path, spent } of queue) {
    const slots = path.at(-1)!;
    for (const { name, shows } of tests) if (!shown.has(name) && shows(path)) shown.add(name);
    if (seen.size === seen.add(`${spent.join()} ${slotKey(slots)}`).size || !isInside(path))
      continue;
    if (seen.size > statesMax) return undefined;
    states.add(textOf(system, slots));
    for (const step of successorsOf(system, slots)) {
      const source = spentBy(model, budgets, step.action);
      const after = source === undefined ? spent : [...spent, source].sort();
      if (after.filter((one) => one === source).length <= max)
        queue.push({ path: [slots, step.slots], spent: after });
    }
  }
  return { states, shown };
}

describe('A check with budgets', { timeout: 900_000 }, () => {
  it('finds the states, counterexamples and witnesses of a naive search', () => {
    let cutCount = 0;
    for (const [at, protocol] of [...sketched, ...withLiveness].entries()) {
      const model = modelOf(protocol);
      const safety = { ...model, properties: Object.fromEntries(safetyOf(model)) };
      const max = at % 3;
      const budgets = budgetsOf(protocol, max);
      const naive = searchNaively(model, budgets, max);
      if (naive === undefined) continue;
      const run = new CheckRun(safety, { budgets, keepGoing: true, search: 'breadth-first' });
      while (run.advance(100));
      const { store } = run.search;
      const found = Array.from({ length: store.count }, (_, state) =>
        textOf(run.system, storedSlots(store, state)),
      );
      expect([...new Set(found)].sort(), `protocol ${at}`).toEqual([...naive.states].sort());
      const { properties } = run.result();
      const traced = properties.flatMap(({ name, trace }) => (trace ? name : []));
      expect(traced.sort(), `protocol ${at}`).toEqual([...naive.shown].sort());
      cutCount += Number(properties.some(({ scope }) => scope?.budgets));
    }
    expect(cutCount).toBeGreaterThan(count / 4);
  });

  it('has exactly the violations that the protocol has within them, under any fairness', async () => {
    let violationCount = 0;
    for (const [at, protocol] of (await randomProtocols(42, 3 * count)).entries()) {
      const free = plainCheck(protocol, statesMax);
      const max = at % 3;
      const budgets = budgetsOf(protocol, max);
      const limited =
        free && plainCheck({ ...protocol, budgetsFor: () => budgets }, 10 * statesMax);
      if (free === undefined || limited === undefined) continue;
      for (const [index, { name, verdict, trace }] of limited.properties.entries()) {
        const whole = free.properties[index]!;
        const about = `${name} of protocol ${at}`;
        if (verdict === 'violated' || verdict === 'holds')
          expect(whole.verdict, about).toBe(verdict);
        if (trace !== undefined) {
          expect(trace.model.budgets).toBeUndefined();
          verifyTrace(trace);
          violationCount += Number(trace.cycle !== undefined);
        }
        if (whole.trace === undefined) continue;
        const { steps, cycle } = whole.trace;
        const repeats = cycle && mostSpent(free.model, budgets, steps.slice(cycle.start)) > 0;
        // That no goal can be reached from a state may only show beyond the budgets.
        const isOpenTrap = whole.kind === 'alwaysReachable' && verdict === 'unknown';
        if (!repeats && !isOpenTrap && mostSpent(free.model, budgets, steps) <= max)
          expect(trace, `${about}: ${verdict}`).toBeDefined();
      }
    }
    expect(violationCount).toBeGreaterThan(count / 5);
  });

  it.each(['obsolete messages', 'low memory', 'symmetry', 'symbolic', 'threads'])(
    'has the verdicts of the plain search with %s',
    async (name) => {
      const { check, refusal } = modes[name]!;
      let comparedCount = 0;
      for (const [at, protocol] of (name === 'symmetry' ? symmetric : sketched).entries()) {
        const budgeted = { ...protocol, budgetsFor: () => budgetsOf(protocol, 1 + (at % 2)) };
        const plain = plainCheck(budgeted, statesMax);
        if (plain === undefined) continue;
        let found;
        try {
          found = await check(budgeted, plain);
        } catch (error) {
          expect(error).toMatchObject({ code: refusal });
          continue;
        }
        const tracedIn = ({ properties }: typeof found) => properties.map(({ trace }) => !!trace);
        expect(tracedIn(found), `protocol ${at}`).toEqual(tracedIn(plain));
        comparedCount += 1;
      }
      expect(comparedCount).toBeGreaterThan(count / 5);
    },
  );

  it.each(['time', 'counter'] as const)('gets no wrong proof from zones with a %s', (kind) => {
    let provedCount = 0;
    for (let seed = 1; seed <= count; seed += 1) {
      const protocol = zoneProtocol(drawZoneSketch(kind, seed), 'unbounded');
      const max = 1 + (seed % 2);
      const budgets = budgetsOf(protocol, max);
      const run = new ZoneRun({ ...modelOf(protocol), budgets });
      while (run.work < 2e5 && run.advance(2e5));
      const time = kind === 'time' ? { horizon: comparedMs } : {};
      const options = {
        budgets,
        time,
        statesMax,
        keepGoing: true,
        search: 'breadth-first',
      } as const;
      const plain = new CheckRun(modelOf(protocol, options), options);
      while (plain.advance(Infinity));
      for (const { name, trace } of plain.found().properties)
        if (trace !== undefined) expect([...run.proved], `seed ${seed}`).not.toContain(name);
      for (const { model, steps } of run.traces.values())
        expect(mostSpent(model, budgets, steps), `seed ${seed}`).toBeLessThanOrEqual(max);
      provedCount += Number(run.proved.size > 0 && run.graph.effectsOverBudget.length > 0);
    }
    expect(provedCount).toBeGreaterThan(count / 5);
  });

  it('has the counts of the plain search if no run uses them up', () => {
    const options = { keepGoing: true, search: 'breadth-first', statesMax } as const;
    for (const protocol of sketched) {
      const limited = checkSync(protocol, { ...options, budgets: budgetsOf(protocol, 0) });
      const proved = limited.properties.filter(({ verdict }) => verdict === 'holds');
      if (limited.constrainedStates > 0 || limited.ending !== 'complete') continue;
      const free = checkSync(protocol, options);
      expect(free.distinctStates).toBe(limited.distinctStates);
      expect(free.properties.filter(({ verdict }) => verdict === 'holds')).toHaveLength(
        proved.length,
      );
    }
  });
});
