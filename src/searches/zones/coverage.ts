import { matchesType } from '../../engine/statechart/chart.ts';
import type { System } from '../../engine/system/system.ts';
import type { PropertyResult } from '../../engine/verdict/verdict.ts';
import type { ZoneRun } from './zone-run.ts';
import { marksOf, partKey, type CoverageLog } from '../coverage-log.ts';
import { coverageOfSearch, type SpecCoverage } from '../exercised-parts.ts';

/**
 * Measures which parts of the spec the zone search has exercised. After a proof, no run exercises
 * the other parts.
 *
 * @param system - Any `System` that was built from the model.
 */
export function zoneCoverage(
  run: ZoneRun,
  system: System,
  results: readonly PropertyResult[],
): SpecCoverage {
  const { complete, items } = coverageOfSearch(system, {
    complete: run.proof !== undefined,
    results,
    markMoves: (log) => {
      markEdges(run, log);
      markData(run, log);
    },
    isEver: (_, holds) => run.mayBeTrue(holds),
  });
  // `system` only knows the stimuli that replayed runs have met, and mistakes any other event of a
  // `stimuli` function for a message. Such a "message" must not be reported as unexercised.
  const stimuli = items
    .filter(({ kind }) => kind === 'stimulus')
    .map((one) => partKey({ ...one, kind: 'message' }));
  return {
    complete,
    items: items.filter((one) => one.exercised || !stimuli.includes(partKey(one))),
  };
}

function markEdges(run: ZoneRun, log: CoverageLog): void {
  const seen = new Set<unknown>();
  if (run.steps.isTimed) log.mark({ kind: 'fault', role: null, name: 'tick' });
  for (const { id, role } of run.steps.model.processes)
    if (run.steps.waits.drifting.includes(id)) log.mark({ kind: 'fault', role, name: 'drift' });
  for (const { process, action, locals } of (run.proof ?? run).graph.effects) {
    if (typeof action === 'number') continue;
    // Computing a crash also computes the chart's restart that would follow. That restart must not
    // count as exercised yet.
    const steps = ['deliver', 'timeout', 'stimulus', 'answer'].includes(action.kind)
      ? locals.filter((one) => one.from !== undefined && seen.size < seen.add(one).size)
      : [action.kind === 'restart' ? locals[0] : undefined];
    const marks = steps.flatMap((one) =>
      marksOf(action, process?.declaration, process?.state, one?.step),
    );
    for (const mark of marks) log.mark(mark);
  }
}

/**
 * Records two more things as exercised in the coverage: the fields of durable data that some step
 * has set, and the observations that some step has emitted.
 */
function markData({ steps: { known, model } }: ZoneRun, log: CoverageLog): void {
  for (const item of log.items().filter(({ kind }) => kind === 'durable')) {
    const own = known.filter(({ owner }) => 'role' in owner && owner.role === item.role);
    if (own.some(({ step }) => Object.hasOwn(step.next.snapshot.context as object, item.name)))
      log.mark(item);
  }
  const types = known.flatMap(({ step }) =>
    step.emissions.flatMap(({ event }) => ('to' in event ? [] : event.type)),
  );
  for (const { id: role, chart } of model.monitors) {
    for (const name of chart.events as readonly string[])
      if (types.some((type) => matchesType(name, type)))
        log.mark({ kind: 'observation', role, name });
  }
}
