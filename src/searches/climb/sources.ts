/** Finds the stimuli and timers that drive some growth, from the run that holds the record. */
import { getOrMake } from '../../base/maps.ts';
import { sourceOf, type GrowthSource } from '../growth.ts';
import type { MeasureLadder } from './ladders.ts';
import type { CheckedRuns, LinkedRun } from './runs.ts';

/** Only this many steps from the end of the run are read. */
const stepsMax = 1000;

/** How a source relates to the records of a run. */
interface SourceTally {
  source: GrowthSource;
  /** The number of records since whose predecessor the source has occurred. */
  records: number;
  count: number;
  /** The index of the last record that it has preceded. */
  lastRecord: number;
}

/**
 * The sources in the later half of the run to a ladder's top. Those that precede the most records come first, and of
 * these the rarest. In a tie, the first one after a record is the likelier start of a job.
 */
export function sourcesOf(ladder: MeasureLadder, { system }: CheckedRuns): readonly GrowthSource[] {
  const steps: LinkedRun[] = [];
  const { run: top } = ladder.top;
  for (
    let run = top;
    run.before && steps.length < Math.min(stepsMax, top.length / 2);
    run = run.before
  )
    steps.push(run);
  const tallies = new Map<string, SourceTally>();
  let record = steps.length === 0 ? 0 : ladder.valueOf(steps.at(-1)!.before!);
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
    const value = ladder.valueOf(run);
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
