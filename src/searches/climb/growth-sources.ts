/**
 * Finds the stimuli and timers that make a number grow, by reading the run in which that number got
 * highest.
 */
import { sourceOf, type GrowthSource } from '../growth.ts';
import type { MeasureHistory } from './record-histories.ts';
import type { CheckedRuns, LinkedRun } from './checked-runs.ts';

/**
 * To find what makes a number grow, at most this many steps are read, from the end of the run in
 * which it got highest.
 */
const stepsMax = 1000;

/**
 * How often one stimulus or timer occurs in a run, and how many rises of the growing number it
 * precedes.
 */
interface SourceTally {
  source: GrowthSource;
  /**
   * How many rises of the growing number this stimulus or timer precedes. The run is cut into
   * stretches wherever the number reaches a new highest value, and each stretch in which the
   * stimulus or timer occurs counts once.
   */
  records: number;
  count: number;
  /**
   * How often the number had reached a new highest value when the stimulus or timer last occurred.
   */
  lastRecord: number;
}

/**
 * The stimuli and timers in the later half of the run in which a number got highest, the likeliest
 * cause of its growth first. Those that precede the most rises of the number come first, and of
 * these the rarest. In a tie, the earlier one wins, because it more likely starts a job.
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
      const tally = tallies.getOrInsertComputed(key, () => ({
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
