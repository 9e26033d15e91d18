import { traceToJson, type CheckResult } from '#faultline';

/** Everything that a check establishes, with all traces. */
export function established({
  model,
  coverage,
  growth,
  largest,
  bytes,
  localSteps,
  ...result
}: CheckResult) {
  return {
    ...result,
    coverage: coverage.items,
    properties: result.properties.map(({ trace, ...property }) => ({
      ...property,
      trace: trace && traceToJson(trace, { spec: model.protocol.id, property }),
    })),
  };
}
