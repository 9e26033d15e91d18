import {
  checkSync,
  modelOf,
  replayTrace,
  traceToJson,
  type CheckResult,
  type Protocol,
} from '#faultline';
import { describe, expect, it } from 'vitest';
import { only } from '../../../src/check/schedule/some-searches.fixture.ts';
import { runSchedule } from '../../../src/check/schedule/schedule.ts';
import { isCoverable } from '../../../src/engine/system/unbounded-messages.ts';
import { CheckRun } from '../../../src/check/check.ts';
import { runCheck } from '../../../src/check/plan.ts';
import { partKey } from '../../../src/searches/coverage-log.ts';
import { coveringCoverage } from '../../../src/searches/covering/measure-coverage.ts';
import { CoveringRun, type CoveringOptions } from '../../../src/searches/covering/covering-run.ts';
import { stateRecord } from '../../../src/engine/system/state-record.ts';
import type { System } from '../../../src/engine/system/system.ts';
import { storedSlots } from '../../../src/engine/verdict/trace.ts';
import type { Model } from '../../../src/protocol/model.ts';
import { verdictInTicks } from '../../support/established.ts';
import { checkWithoutZones } from '../../support/without-zones.ts';
import { inShortTurns, expectSameVerdicts } from '../turns/turns-comparison.fixture.ts';
import { randomProtocols, withCopiesMax } from './random-protocols.ts';
import type { Search } from '../../../src/check/result.ts';

// FAULTLINE_COMPARE=all compares ten times as many protocols, which takes some minutes.
const count = process.env.FAULTLINE_COMPARE === 'all' ? 1500 : 150;
const statesMax = 1500;
const protocols = await randomProtocols(20_261_229, count);

/** The local states that are reachable together, with the monitors and the partition. */
function localStates(system: System, slots: Int32Array): string {
  return JSON.stringify({ ...stateRecord(system, slots), messages: undefined });
}

/** The model with only the properties that covering decides. */
function withSafetyOnly(model: Model): Model {
  const properties = Object.entries(model.properties).filter(([, property]) =>
    isCoverable(property),
  );
  return { ...model, properties: Object.fromEntries(properties) };
}

function searchedPlainly(model: Model) {
  const run = new CheckRun(model, { statesMax, keepGoing: true });
  while (run.advance(1000));
  const { store } = run.search;
  const result = run.result();
  const states = Array.from({ length: result.isExplored ? store.count : 0 }, (_, state) => state);
  const found = new Set(states.map((state) => localStates(run.system, storedSlots(store, state))));
  return { result, found };
}

/**
 * Undefined if it gives up or has too many states, as it has if a queue or a type of message that
 * is read grows.
 */
function covered(model: Model, options?: CoveringOptions) {
  const run = new CoveringRun(withSafetyOnly(model), options);
  while (run.advance() && run.search.distinct < statesMax);
  if (!run.isComplete) return undefined;
  const { system } = run.controls;
  const found = new Set(
    run.search.controls.map(({ slots }) => localStates(system, Int32Array.from(slots))),
  );
  return { run, result: run.result(), found };
}

function missingIn(found: ReadonlySet<string>, wanted: ReadonlySet<string>): readonly string[] {
  return [...wanted].filter((one) => !found.has(one));
}

function verdictsOf({ properties }: Pick<CheckResult, 'properties'>, names: readonly string[]) {
  return names.map(
    (name) => `${name}: ${verdictInTicks(properties.find((one) => one.name === name)!)}`,
  );
}

function exercisedIn({ items }: CheckResult['coverage']): ReadonlySet<string> {
  return new Set(items.filter(({ exercised }) => exercised).map(partKey));
}

/** Counts the interesting cases, so that a change of the generator can't make a test vacuous. */
function expectEach(seen: Readonly<Record<string, number>>): void {
  if (process.env.FAULTLINE_COMPARE !== undefined) console.info(seen);
  expect(Object.keys(seen).filter((key) => seen[key] === 0)).toEqual([]);
}

describe('The covering search', { timeout: 3_000_000 }, () => {
  it('finds the local states, verdicts and exercised parts of the plain search in finite protocols', () => {
    const seen = {
      fewerStates: 0,
      violated: 0,
      holds: 0,
      queues: 0,
      wholeCoverage: 0,
      tooMuchKept: 0,
    };
    for (const [at, protocol] of protocols.entries()) {
      const model = withSafetyOnly(modelOf(protocol));
      const plain = searchedPlainly(model);
      if (!plain.result.isExplored) continue;
      const exact = covered(model)!;
      expect(exact.found, `protocol ${at}`).toEqual(plain.found);
      const names = exact.result.properties.map(({ name }) => name);
      expect(verdictsOf(exact.result, names), `protocol ${at}`).toEqual(
        verdictsOf(plain.result, names),
      );
      const coverage = coveringCoverage(exact.run, plain.result.properties);
      const own = exercisedIn(coverage);
      const all = exercisedIn(plain.result.coverage);
      expect(missingIn(all, own), `protocol ${at}`).toEqual([]);
      expect(coverage.complete ? missingIn(own, all) : [], `protocol ${at}`).toEqual([]);

      const keeping = covered(model, { keepsMessages: true });
      const proved = keeping?.result.properties.filter(({ verdict }) => verdict === 'holds') ?? [];
      const provedNames = proved.map(({ name }) => name);
      expect(missingIn(keeping?.found ?? plain.found, plain.found), `protocol ${at}`).toEqual([]);
      expect(verdictsOf(plain.result, provedNames), `protocol ${at}`).toEqual(
        verdictsOf({ properties: proved }, provedNames),
      );

      seen.fewerStates += Number(exact.result.distinctStates < plain.result.distinctStates);
      seen.violated += Number(exact.run.traces.has('invariant'));
      seen.holds += Number(verdictsOf(exact.result, names).includes('stepInvariant: holds'));
      seen.queues += Number(exact.run.controls.system.stateSlots.channels.length > 0);
      seen.wholeCoverage += Number(coverage.complete);
      seen.tooMuchKept += Number((keeping?.found.size ?? 0) > plain.found.size);
    }
    expectEach(seen);
  });

  it('changes no verdict of a finite protocol when it takes turns', () => {
    const seen = { decided: 0 };
    for (const protocol of protocols) {
      // If another property needs the plain search to finish, all verdicts are from that search.
      const { properties } = withSafetyOnly(modelOf(protocol));
      for (const asked of [protocol, { ...protocol, properties }]) {
        const options = { keepGoing: true, search: 'breadth-first', statesMax } as const;
        const plain = checkWithoutZones(asked, options);
        if (!plain.isExplored) break;
        const auto = inShortTurns(asked, { keepGoing: true }, ['covering', 'bounded']);
        expectSameVerdicts(auto, plain);
        const covering = auto.searches?.find(({ name }) => name === 'covering');
        seen.decided += covering?.decided.length ?? 0;
      }
    }
    expectEach(seen);
  });

  it('finds exactly what plain searches find at growing bounds on the copies', () => {
    const seen = { reachedByBounds: 0, needsSeveralCopies: 0 };
    for (const [at, protocol] of protocols.entries()) {
      const model = withSafetyOnly(modelOf(protocol));
      const exact = model.network.order === 'unordered' ? covered(model) : undefined;
      if (exact?.run.search.hasRepeats !== true) continue;
      const sizes: number[] = [];
      let unconfirmed = [...exact.found];
      for (const copiesMax of [2, 3, 4, 6]) {
        const bounded = searchedPlainly(
          withSafetyOnly(modelOf(withCopiesMax(protocol, copiesMax))),
        );
        const traced = bounded.result.properties.filter(({ trace }) => trace !== undefined);
        const missed = traced.filter(
          ({ name }) => exact.run.decides(name) && !exact.run.traces.has(name),
        );
        expect(
          missed.map(({ name }) => name),
          `protocol ${at}`,
        ).toEqual([]);
        if (!bounded.result.isExplored) break;
        expect(missingIn(exact.found, bounded.found), `protocol ${at}`).toEqual([]);
        unconfirmed = [...missingIn(bounded.found, exact.found)];
        sizes.push(bounded.found.size);
      }
      // The local states that the bounds are too low for have a path that the reference replays.
      for (const wanted of unconfirmed.slice(-3))
        expect(isReached(model, wanted), `protocol ${at}`).toBe(true);
      seen.reachedByBounds += Number(unconfirmed.length === 0);
      seen.needsSeveralCopies += Number(new Set(sizes).size > 1);
    }
    expectEach(seen);
  });
});

/**
 * Whether the covering search has a witness for the states and counters of the processes in a
 * record.
 */
function isReached(model: Model, wanted: string): boolean {
  type Part = { alive: boolean; state: string; context: { count: number } };
  const { processes } = JSON.parse(wanted) as { processes: readonly Part[] };
  const holds: Parameters<typeof isReachedBy>[1] = (view) =>
    view.processes.every((process, at) => {
      const { alive, state, context } = processes[at]!;
      return alive
        ? process.matches(state) && (process.context as Part['context']).count === context.count
        : !process.alive;
    });
  return isReachedBy(model, holds);
}

function isReachedBy(model: Model, holds: NonNullable<Protocol['constraint']>): boolean {
  const run = new CoveringRun({
    ...model,
    properties: { goal: { kind: 'reachable', says: '', holds } },
  });
  while (run.advance() && run.traces.size === 0);
  return run.traces.has('goal');
}

it(
  'A bound on copies passes nothing that a constraint with this bound refutes',
  { timeout: 3_000_000 },
  () => {
    const seen = { passes: 0, cycles: 0, traps: 0 };
    const search: Search = (model, options) =>
      runSchedule(
        model,
        { ...options, search: 'auto' },
        {
          scale: 0.02,
          workMax: 10_000_000,
          ...only(['plain', 'covering', 'bounded']),
        },
      );
    for (const [at, protocol] of protocols.entries()) {
      const model = modelOf(protocol);
      if (model.network.order !== 'unordered' || protocol.constraint !== undefined) continue;
      const auto = runCheck(model, { keepGoing: true }, { search }) as CheckResult;
      const decided = auto.searches?.find(({ name }) => name === 'bounded')?.decided ?? [];
      for (const property of auto.properties.filter(({ name }) => decided.includes(name))) {
        const { name, kind, trace, copiesMax = 3, scope } = property;
        if (trace !== undefined) {
          const replayed = replayTrace(protocol, traceToJson(trace, { spec: 'random', property }));
          expect(replayed.cycle?.start).toBe(trace.cycle?.start);
          seen.cycles += Number(trace.cycle !== undefined);
          seen.traps += Number(kind === 'alwaysReachable');
        }
        if (scope === undefined || kind === 'alwaysReachable') continue;
        const constrained = {
          ...withCopiesMax(protocol, Math.min(copiesMax, 3)),
          properties: { [name]: protocol.properties[name]! },
        };
        if (!startsWithin(constrained)) continue;
        expect(
          checkSync(constrained, { search: 'breadth-first', statesMax }).verdict,
          `${name} of protocol ${at}`,
        ).not.toBe('violated');
        seen.passes += 1;
      }
    }
    expectEach(seen);
  },
);

/** A protocol may begin with more copies than a bound allows. */
function startsWithin(protocol: Protocol): boolean {
  try {
    checkSync(protocol, { statesMax: 1 });
    return true;
  } catch (error) {
    if (String(error).includes('FL405')) return false;
    throw error;
  }
}
