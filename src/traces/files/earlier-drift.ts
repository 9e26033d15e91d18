import { labelOf, type Action } from '../../engine/system/action.ts';
import type { Change } from '../../engine/verdict/trace.ts';
import type { Model } from '../../protocol/model.ts';
import type { TraceFileStep } from './trace-file.ts';

/**
 * A clock drift as earlier versions stored it: as a step of its own, instead of as a part of a
 * tick.
 */
interface EarlierDrift {
  readonly kind: 'drift';
  readonly process: string;
  readonly ticks: 1 | -1;
}

/** A step of a trace file, as this or an earlier version wrote it. */
interface StoredStep extends Omit<TraceFileStep, 'action'> {
  readonly action: Action | EarlierDrift;
}

/**
 * Merges each drift step of an old trace file into the next tick, because in the current format a
 * drift is part of a tick.
 */
export function withDriftInTicks(steps: readonly StoredStep[]): readonly TraceFileStep[] {
  let drift: Record<string, 1 | -1> = {};
  let before: readonly Change[] = [];
  return steps.flatMap(({ label, action, changes }): readonly TraceFileStep[] => {
    if (action.kind === 'drift') {
      drift = { ...drift, [action.process]: action.ticks };
      before = [...before, ...changes];
      return [];
    }
    if (action.kind !== 'tick' || before.length === 0) return [{ label, action, changes }];
    const tick: Action = { kind: 'tick', drift };
    const step = { label: labelOf(tick), action: tick, changes: joined(before, changes) };
    drift = {};
    before = [];
    return [step];
  });
}

/** Merges the changes of an old file's drift step into those of the tick that follows it. */
function joined(earlier: readonly Change[], changes: readonly Change[]): readonly Change[] {
  return changes.map((change) => {
    const first = earlier.find((other) => isSameField(other, change));
    return first?.kind === 'process' && change.kind === 'process'
      ? { ...change, before: first.before }
      : change;
  });
}

function isSameField(one: Change, other: Change): boolean {
  if (one.kind !== 'process' || other.kind !== 'process') return false;
  return one.process === other.process && one.field === other.field;
}

/**
 * The model with the rules for clock errors that old traces assume: a clock that starts wrong uses
 * no fault budget, and several clocks can share one error.
 */
export function withEarlierClockErrors(model: Model): Model {
  return { ...model, hasFreeOffsets: true, ticksPerError: 1 };
}
