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

/** The verdict of a search that knows only whole ticks: a property holds if it holds at every tick. */
export function verdictInTicks({ verdict, scope }: PropertyResult): PropertyResult['verdict'] {
  const isOnlyGrid = Object.keys(scope ?? {}).join() === 'grid';
  return isOnlyGrid && Object.keys(scope!.grid!).join() === 'tickMs' ? 'holds' : verdict;
}
