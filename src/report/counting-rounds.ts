import { actionType, roleOf } from '../engine/system/action.ts';
import {
  changesBetween,
  type Change,
  type Trace,
  type TraceStep,
} from '../engine/verdict/trace.ts';
import { isObject } from '../protocol/records.ts';
import type { Fold } from './idle-rounds.ts';
import { counted, onOneLine } from './text-layout.ts';
import { valueText } from './value-text.ts';

/**
 * A step counts as routine, and may be hidden, if the trace has at least this many similar steps.
 * With fewer, the bug is probably one of ordering, in which each id matters.
 */
const repeatsMin = 10;
/**
 * A stretch of routine steps is folded into one line if it has this many rows, or more than
 * `roundsShownMax` rounds.
 */
const rowsMin = 10;
const roundsShownMax = 2;
/** The last steps of a trace lead to the violation, so this many are never folded. */
const lastStepsShown = 2;

/**
 * Finds stretches of a trace that repeat with only other ids and counts, such as the hundred writes
 * before a snapshot, so that each can be folded into one line.
 *
 * @param roundStart - The number of steps before the last iteration of a livelock, which is never
 *   folded.
 * @param idle - The folds already made for repetitions without effect. Their steps are ignored
 *   here.
 */
export function countingFolds(
  trace: Trace,
  roundStart: number | undefined,
  idle: readonly Fold[],
): readonly Fold[] {
  const { steps, cycle } = trace;
  // A step in the cycle never counts as similar to one before it, so the cycle shows each kind of
  // step again.
  const keys = steps.map((step, at) => `${at >= (cycle?.start ?? 0)} ${stepShape(step)}`);
  const isRow = steps.map(({ action }) => action.kind !== 'tick');
  for (const { from, until } of idle) isRow.fill(false, from - 1, until);
  const indicesByKey = Map.groupBy(
    [...keys.keys()].filter((at) => isRow[at]),
    (at) => keys[at],
  );
  const end = (roundStart ?? steps.length) - lastStepsShown;
  const folds: Fold[] = [];
  let first = 0;
  for (let at = 0; at <= end; at += 1) {
    const alike = indicesByKey.get(keys[at]) ?? [];
    const isSkippable = !isRow[at] && at !== cycle?.start && roleOf(steps[at]!.action) !== 'fault';
    const isRoutine = alike.length >= repeatsMin && alike[0] !== at;
    if (at < end && (isSkippable || isRoutine)) continue;
    const rows = keys.slice(first, at).filter((_, index) => isRow[first + index]);
    const rowsPerRound = new Set(rows).size;
    if (rows.length >= Math.min(rowsMin, 1 + roundsShownMax * rowsPerRound))
      folds.push({ from: first + 1, until: at, text: foldText(trace, first, at) });
    first = at + 1;
  }
  return folds;
}

/**
 * A key that is equal for steps that change the same fields in the same direction, and send the
 * same types of messages.
 */
function stepShape({ action, changes }: TraceStep): string {
  const shapes = changes.map((change) => {
    if ('message' in change) return `${change.kind} ${change.message.type} ${change.message.to}`;
    if (change.kind === 'process' && change.field === 'ticks') return '';
    if (!isOfContext(change)) return JSON.stringify(change.after);
    const before = amountOf(change.before);
    const after = amountOf(change.after);
    return after === undefined ? '' : `${change.field} ${Math.sign(after - (before ?? 0))}`;
  });
  return [actionType(action), ...new Set(shapes.filter(Boolean))].join();
}

function isOfContext(
  change: Change,
): change is Change & { readonly kind: 'process'; readonly field: `context.${string}` } {
  return change.kind === 'process' && change.field.startsWith('context.');
}

/**
 * The value itself for a number, the number of items for an array or object, and otherwise
 * undefined.
 */
function amountOf(value: unknown): number | undefined {
  if (typeof value === 'number') return value;
  return isObject(value) ? Object.keys(value).length : undefined;
}

/**
 * In the text of a fold, an array or object that needs more characters than this is shown as "99
 * items".
 */
const valueWidthMax = 60;

/**
 * The line that replaces the folded steps:
 * `294 steps repeat, until client has sent=99; store has log=99 items`.
 */
function foldText({ start, steps }: Trace, first: number, end: number): string {
  const changes = changesBetween(steps[first - 1]?.state ?? start, steps[end - 1]!.state);
  const owners = [...Map.groupBy(changes.filter(isOfContext), ({ process }) => process)].map(
    ([id, own]) => {
      const fields = own.map(({ field, after }) => {
        const text = after === undefined ? 'undefined' : valueText(after);
        const isLong = text.length > valueWidthMax && isObject(after);
        return `${field.slice('context.'.length)}=${isLong ? counted(amountOf(after)!, 'item') : text}`;
      });
      return `${id} has ${fields.join(', ')}`;
    },
  );
  const until = owners.length === 0 ? '' : `, until ${owners.join('; ')}`;
  return onOneLine(`${counted(end - first, 'step')} repeat${until}`);
}
