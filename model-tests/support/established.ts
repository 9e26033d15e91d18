import { runInThisContext } from 'node:vm';
import {
  traceToJson,
  type CheckOptions,
  type CheckResult,
  type PropertyResult,
  type Verdict,
} from '#faultline';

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

/**
 * The verdict of a search that knows only whole ticks: what happens between two ticks doesn't
 * count.
 */
export function verdictInTicks(result: PropertyResult): PropertyResult['verdict'] {
  const { verdict, scope, unconfirmed } = result;
  if (unconfirmed !== undefined) return 'violated';
  const isOnlyGrid = Object.keys(scope ?? {}).join() === 'grid';
  return isOnlyGrid && Object.keys(scope!.grid!).join() === 'tickMs' ? 'holds' : verdict;
}

/** A verdict, or `offered` if it is `unknown` only because Faultline has chosen the bound. */
export type VerdictOrOffer = Verdict | 'offered';

/** Tells the two kinds of `unknown` apart, for a check or a property. */
export function verdictOrOffer(
  result: Pick<CheckResult, 'verdict' | 'offer'> & Pick<PropertyResult, 'scope'>,
): VerdictOrOffer {
  const { verdict, offer, scope } = result;
  return verdict === 'unknown' && (offer ?? scope) !== undefined ? 'offered' : verdict;
}

/**
 * The options that accept the bound which a check has offered. The fields of its line are options,
 * too.
 */
export function acceptedBounds({ offer }: Pick<CheckResult, 'offer'>): CheckOptions {
  return runInThisContext(`({ ${offer!.line} })`) as CheckOptions;
}
