import { modelToCheck } from '../../src/check/model-to-check.ts';
import { runCheck } from '../../src/check/plan.ts';
import { runSchedule } from '../../src/check/schedule/schedule.ts';
import { portableStarts } from '../../src/check/schedule/portable-starts.ts';
import type { Protocol } from '../../src/protocol/protocol.ts';
import type { AsyncCheckOptions } from '../../src/searches/options.ts';
import type { CheckResult } from '../../src/check/result.ts';

/**
 * Like `checkSync`, for the tests of the searches that decide where zones can't. `omitted` names
 * further rows of the table of searches.
 */
export function checkWithoutZones(
  protocol: Protocol,
  options: AsyncCheckOptions = {},
  omitted: readonly string[] = [],
): CheckResult {
  const starts = Object.fromEntries(
    Object.entries(portableStarts).filter(([id]) => !omitted.includes(id)),
  );
  return runCheck(modelToCheck(protocol, options), options, {
    search: (model, given) => runSchedule(model, given, { starts }),
  }) as CheckResult;
}
