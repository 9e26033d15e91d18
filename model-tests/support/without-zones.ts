import { modelToCheck } from '../../src/check/check-run.ts';
import type { AsyncCheckOptions, CheckResult } from '../../src/check/check.ts';
import { runCheck } from '../../src/check/plan.ts';
import { runPortfolios } from '../../src/check/portfolio/scheduler.ts';
import { searchKinds } from '../../src/check/portfolio/search-kinds.ts';
import type { Protocol } from '../../src/protocol/protocol.ts';

/** Like `checkSync`, for the tests of the searches that decide where zones can't. */
export function checkWithoutZones(
  protocol: Protocol,
  options: AsyncCheckOptions = {},
): CheckResult {
  return runCheck(modelToCheck(protocol, options), options, {
    search: (model, given) => runPortfolios(model, given, { kinds: () => searchKinds }),
  }) as CheckResult;
}
