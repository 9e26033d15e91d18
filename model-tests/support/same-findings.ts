import { CheckRun, modelOf, replayTrace, traceToJson } from '#faultline';
import type { CheckOptions, CheckResult, Protocol } from '#faultline';
import { expect } from 'vitest';

/** A finished check that decides every property. */
export function searched(protocol: Protocol, options: CheckOptions = {}): CheckRun {
  const run = new CheckRun(modelOf(protocol, options), { keepGoing: true, ...options });
  while (run.advance(1_000));
  return run;
}

/**
 * Expects a reduced search to have the verdicts of the plain one, and traces that replay as saved
 * files do. They must have the same lengths, except those of deadlocks and cycles, which also
 * deliver obsolete messages.
 */
export function expectSameFindings(reduced: CheckResult, plain: CheckResult): void {
  const isCompared = (name: string) => {
    const { why = '' } = reduced.properties.find((one) => one.name === name)!;
    return !why.includes('with symmetry');
  };
  const findings = ({ properties }: CheckResult) =>
    properties
      .filter(({ name }) => isCompared(name))
      .map(({ name, kind, verdict, trace }) => {
        const isShortest = ['invariant', 'stepInvariant', 'reachable', 'refines'].includes(kind);
        return [name, verdict, isShortest ? trace?.steps.length : trace !== undefined];
      });
  expect(findings(reduced)).toEqual(findings(plain));
  for (const property of reduced.properties) {
    const { trace } = property;
    if (trace === undefined) continue;
    const file = traceToJson(trace, { spec: 'compared', property });
    const replayed = replayTrace(plain.model.protocol, file);
    expect(replayed.steps.map(({ label }) => label)).toEqual(trace.steps.map(({ label }) => label));
    expect(replayed.cycle?.start).toBe(trace.cycle?.start);
  }
}
