import { modelToCheck } from '../../src/check/check-run.ts';
import { runCheck } from '../../src/check/plan.ts';
import { runSchedule } from '../../src/check/schedule/schedule.ts';
import { portableAttempts } from '../../src/check/schedule/attempts.ts';
import type { Attempt } from '../../src/check/schedule/accounts.ts';
import type { Protocol } from '../../src/protocol/protocol.ts';
import type { AsyncCheckOptions } from '../../src/searches/options.ts';
import type { CheckResult } from '../../src/check/result.ts';

/** Like `checkSync`, for the tests of the searches that decide where zones can't. `omitted` names further searches. */
export function checkWithoutZones(
  protocol: Protocol,
  options: AsyncCheckOptions = {},
  omitted: readonly Attempt['name'][] = [],
): CheckResult {
  const attempts = () => portableAttempts.filter(({ name }) => !omitted.includes(name));
  return runCheck(modelToCheck(protocol, options), options, {
    search: (model, given) => runSchedule(model, given, { attempts }),
  }) as CheckResult;
}
