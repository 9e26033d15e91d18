import { modelToCheck } from '../../src/check/check-run.ts';
import { runCheck } from '../../src/check/plan.ts';
import { runSchedule } from '../../src/check/schedule/schedule.ts';
import { portablePolicies } from '../../src/check/schedule/portable-policies.ts';
import type { SearchPolicy } from '../../src/check/schedule/search-policy.ts';
import type { Protocol } from '../../src/protocol/protocol.ts';
import type { AsyncCheckOptions } from '../../src/searches/options.ts';
import type { CheckResult } from '../../src/check/result.ts';

/**
 * Like `checkSync`, for the tests of the searches that decide where zones can't. `omitted` names
 * further searches.
 */
export function checkWithoutZones(
  protocol: Protocol,
  options: AsyncCheckOptions = {},
  omitted: readonly SearchPolicy['name'][] = [],
): CheckResult {
  const policies = () => portablePolicies.filter(({ name }) => !omitted.includes(name));
  return runCheck(modelToCheck(protocol, options), options, {
    search: (model, given) => runSchedule(model, given, { policies }),
  }) as CheckResult;
}
