/** Runs a check on several computers. The search itself is in `searches/cluster/`. */
import { listBudgets, noteExceeded } from '../protocol/budgets.ts';
import { modelOf, type Model } from '../protocol/model.ts';
import type { Protocol } from '../protocol/protocol.ts';
import { finishedSearch } from '../searches/sliced-search.ts';
import { undismissedViolationsIn } from './ledger.ts';
import { ledgerOf } from './outcome-entries.ts';
import { allStarts } from './schedule/all-starts.ts';
import { runSchedule } from './schedule/schedule.ts';
import { withPauses } from './given-options.ts';
import { runCheck } from './plan.ts';
import { withProbedHorizon } from '../engine/system/time/clock-probe.ts';
import type { CheckResult, CheckOutcome } from './result.ts';
import { ClusterRun, type ClusterOptions } from '../searches/cluster/adapter.ts';
import { withAids } from './aids.ts';
import { withBudgets } from '../engine/system/sources.ts';

/**
 * Checks a protocol together with other processes, which are given the same protocol and options.
 * It decides the same as `check`, except liveness properties. All processes return the same result.
 *
 * A search that finds a violation finishes its level, so its counts can be higher than those of
 * `check`.
 *
 * @throws FaultlineError `FL407` if the processes can't work together, and whatever `check` throws.
 */
export async function checkTogether(
  protocol: Protocol,
  options: ClusterOptions,
): Promise<CheckResult> {
  const search = (model: Model) => searchTogether(model, withPauses(options));
  return runCheck(modelOf(protocol, options), options, { search, isShared: true });
}

/** The search of {@link checkTogether}. */
export async function searchTogether(model: Model, options: ClusterOptions): Promise<CheckOutcome> {
  const probed = withProbedHorizon(withBudgets(model, options.budgets));
  // Note every budget as exceeded. This process can't tell whether a budget has cut off a step,
  // because only another process of the cluster may meet that step.
  for (const budget of listBudgets(probed.budgets)) noteExceeded(probed.budgets!, budget);
  const run = new ClusterRun(probed, withAids(options));
  await run.run();
  const outcome = run.outcome();
  const { horizon } = probed.time;
  if (horizon === undefined || outcome.ending === 'interrupted') return outcome;
  const isDeclared = model.time.horizon !== undefined;
  if (isDeclared && undismissedViolationsIn(ledgerOf(outcome)).length === 0) return outcome;
  // The verdict depends on the time after the search's time limit (the horizon), so further
  // searches must cover that time. Each process of the cluster runs these searches by itself, so
  // that all reach the same verdict.
  return runSchedule(
    model,
    { ...options, onProgress: undefined, pause: undefined },
    {
      starts: allStarts,
      named: { name: 'plain', start: () => finishedSearch(outcome) },
      horizon,
    },
  );
}
