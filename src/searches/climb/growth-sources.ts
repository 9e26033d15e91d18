/** Finds the stimuli and timers that drive some growth, from the run that holds the record. */
import { getOrMake } from '../../base/maps.ts';
import { sourceOf, type GrowthSource } from '../growth.ts';
import type { MeasureHistory } from './record-histories.ts';
import type { CheckedRuns, LinkedRun } from './checked-runs.ts';

/** To find the sources of growth, only this many steps from the end of the record run are read. */
const stepsMax = 1000;

/** How often one stimulus or timer occurs in a run, and before how many of the run's records. */
interface SourceTally {
  source: GrowthSource;
  /** The number of gaps between two records in which the stimulus or timer has occurred. */
  records: number;
  count: number;
  /** The index of the latest gap between records in which the stimulus or timer has occurred. */
  lastRecord: number;
}

/**
 * The stimuli and timers in the later half of the run to a number's highest record, the likeliest cause of its growth
 * first. Those that precede the most records come first, and of these the rarest. In a tie, the earlier one wins,
 * because it more likely starts a job.
 */
export function sourcesOf(
  history: MeasureHistory,
  { system }: CheckedRuns,
): readonly GrowthSource[] {
  const steps: LinkedRun[] = [];
  const { run: top } = history.top;
  const count = Math.min(stepsMax, top.length / 2);
  for (let run = top; run.before && steps.length < count; run = run.before) steps.push(run);
  const tallies = new Map<string, SourceTally>();
  let record = steps.length === 0 ? 0 : history.valueOf(steps.at(-1)!.before!);
  let recordCount = 0;
  for (const run of steps.toReversed()) {
    const process = system.processOf(run.action);
    const source = process === undefined ? undefined : sourceIn(run, process);
    if (source !== undefined) {
      const key = `${source.role} ${source.name}`;
      const tally = getOrMake(tallies, key, () => ({
        source,
        records: 0,
        count: 0,
        lastRecord: -1,
      }));
      tally.count += 1;
      if (tally.lastRecord < recordCount) tally.records += 1;
      tally.lastRecord = recordCount;
      if ((source.delayMs ?? 0) < (tally.source.delayMs ?? 0)) tally.source = source;
    }
    const value = history.valueOf(run);
    if (value > record) recordCount += 1;
    record = Math.max(record, value);
  }
  return [...tallies.values()]
    .sort((one, other) => other.records - one.records || one.count - other.count)
    .map(({ source }) => source);

  function sourceIn({ action, before }: LinkedRun, process: number): GrowthSource | undefined {
    const { stateSlots } = system;
    const table = stateSlots.processes[process]!;
    const { state } = table.local(stateSlots.pair(process, before!.slots[process]!).local);
    return sourceOf(system.action(action), table.declaration, state);
  }
}
