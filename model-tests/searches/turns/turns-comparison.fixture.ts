import { expect } from 'vitest';
import { modelOf, replayTrace, traceToJson } from '#faultline';
import type { CheckOptions, CheckResult, Protocol, SearchName } from '#faultline';
import { runSchedule } from '../../../src/check/schedule/schedule.ts';
import { only } from '../../../src/check/schedule/some-searches.fixture.ts';
import { runCheck } from '../../../src/check/plan.ts';
import { verdictInTicks } from '../../support/established.ts';
import type { Search } from '../../../src/check/result.ts';

/**
 * The rivals of the plain search. Without it in the list, it waits after its first slice until the
 * others have ended.
 */
export const lineUps: readonly (readonly SearchName[])[] = [
  ['reduced'],
  ['symmetric', 'symbolic'],
  ['symmetric', 'reduced'],
  ['plain', 'symbolic', 'reduced', 'symmetric', 'walks'],
];

/** Checks with turns so short that even a tiny model needs several searches. */
export function inShortTurns(
  protocol: Protocol,
  options: CheckOptions,
  names: readonly SearchName[],
): CheckResult {
  const search: Search = (model) =>
    runSchedule(model, { ...options, search: 'auto' }, { scale: 1e-3, ...only(names) });
  return runCheck(modelOf(protocol, options), options, { search }) as CheckResult;
}

/**
 * Requires the verdicts of a complete plain search, and traces that XState replays as saved files.
 * They must be as short as those of the plain search, unless the result says otherwise.
 */
export function expectSameVerdicts(auto: CheckResult, plain: CheckResult): void {
  const maybeLonger = (auto.searches ?? []).flatMap((search) => search.maybeLonger);
  const findings = ({ verdict: overall, properties }: CheckResult) => [
    overall.replace(' in bounds', ''),
    ...properties.map((one) => {
      // Short turns leave no work for finer grids.
      const { name, kind, trace } = one;
      const verdict = verdictInTicks(one);
      // With declared obsolete messages, the plain search also delivers them before a deadlock.
      const isExact = ['invariant', 'stepInvariant', 'reachable', 'refines'].includes(kind);
      const length = isExact && !maybeLonger.includes(name) ? trace?.steps.length : undefined;
      return [name, verdict, trace !== undefined, length];
    }),
  ];
  expect(findings(auto)).toEqual(findings(plain));
  expect(auto.traces === 'shortest').toBe(maybeLonger.length === 0);
  for (const property of auto.properties) {
    const { trace } = property;
    if (trace === undefined) continue;
    const file = traceToJson(trace, { spec: 'compared', property });
    const replayed = replayTrace(plain.model.protocol, file);
    expect(replayed.steps.length).toBe(trace.steps.length);
  }
}
