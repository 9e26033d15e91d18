import { traceToJson, type CheckResult, type PropertyResult } from '#faultline';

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

/** The verdict of a search that knows only whole ticks: what happens between two ticks doesn't count. */
export function verdictInTicks(result: PropertyResult): PropertyResult['verdict'] {
  const { verdict, scope, unconfirmed } = result;
  if (unconfirmed !== undefined) return 'violated';
  const isOnlyGrid = Object.keys(scope ?? {}).join() === 'grid';
  return isOnlyGrid && Object.keys(scope!.grid!).join() === 'tickMs' ? 'holds' : verdict;
}
