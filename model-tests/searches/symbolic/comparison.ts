import type { CheckOptions, CheckResult, Protocol } from '#faultline';
import { modelOf } from '#faultline';
import { CheckRun } from '../../../src/check/check.ts';
import type { SymbolicTuning } from '../../../src/searches/symbolic/symbolic-run.ts';
import { isLiveness } from '../../../src/protocol/property.ts';
import { runCheck } from '../../../src/check/plan.ts';
import { modelToCheck } from '../../../src/check/model-to-check.ts';
import { allStarts } from '../../../src/check/schedule/all-starts.ts';
import { runSchedule } from '../../../src/check/schedule/schedule.ts';
import { SymbolicSearch } from '../../../src/searches/symbolic/adapter.ts';
import { verdictInTicks } from '../../support/established.ts';
import type { AsyncCheckOptions } from '../../../src/searches/options.ts';
import type { Search } from '../../../src/check/result.ts';
import { withAids } from '../../../src/check/aids.ts';

/** Checks with diagrams from the start, however small the model is. */
export async function withDiagrams(
  protocol: Protocol,
  options: AsyncCheckOptions = {},
  tuning: SymbolicTuning = {},
): Promise<CheckResult> {
  const search: Search = (model) =>
    runSchedule(model, options, {
      starts: allStarts,
      named: {
        name: 'symbolic',
        start: ({ model: timed }) =>
          new SymbolicSearch(timed, withAids(options), { explicitStatesMax: 0, ...tuning }),
      },
    });
  return runCheck(modelToCheck(protocol, options), options, { search });
}

/** What both searches must agree on. */
export function agreedIn(result: CheckResult) {
  const { distinctStates, endStates, constrainedStates, properties, ending } = result;
  return {
    ending,
    distinctStates,
    endStates,
    isBounded: constrainedStates > 0,
    properties: properties.map((one) => {
      const { name, why, trace, cutOff } = one;
      const verdict = verdictInTicks(one);
      // Both take a shortest path to a state in which nothing more happens, but may choose
      // different cycles.
      const hasCycle = trace !== undefined && (trace.cycle?.start ?? Infinity) < trace.steps.length;
      const steps = hasCycle ? 'cycle' : trace?.steps.length;
      return { name, verdict, why, steps, cutOff: cutOff && [cutOff.trace?.steps.length] };
    }),
  };
}

/** The protocol without its liveness properties. */
export function withoutLiveness(protocol: Protocol): Protocol {
  const kept = Object.entries(protocol.properties).filter(([, property]) => !isLiveness(property));
  const properties = Object.fromEntries(kept);
  const expectationsFor: Protocol['expectationsFor'] = (parameters) =>
    Object.fromEntries(
      Object.entries(protocol.expectationsFor(parameters)).filter(([name]) => name in properties),
    );
  return { ...protocol, properties, expectationsFor };
}

/** The plain search to its end, with the obsolete messages that the symbolic one keeps. */
export function withPlainSearch(protocol: Protocol, options: CheckOptions = {}): CheckResult {
  const run = new CheckRun(modelOf(protocol, options), {
    ...options,
    keepGoing: true,
    symbolic: true,
  });
  while (run.advance(10_000));
  return run.result();
}

/**
 * A hard way to search, chosen by a number: any order of variables, a tiny cache, and garbage
 * collection at every pause.
 */
export function harshTuning(seed: number): SymbolicTuning {
  let state = (seed % 0x7fff_fffe) + 1;
  const random = () => (state = (state * 48_271) % 0x7fff_ffff);
  return {
    reorder: (variables) =>
      variables
        .map((variable) => ({ variable, place: random() }))
        .sort((one, other) => one.place - other.place)
        .map(({ variable }) => variable),
    maySplit: seed % 8 !== 0,
    cachedMax: 64,
    edgesMin: 0,
    growth: 1.2,
    lookupsPerSlice: 200,
  };
}
