import { jsonData } from '../../protocol/plain-data.ts';
import { isRecord } from '../../protocol/records.ts';
import { stateText } from '../../engine/statechart/chart.ts';
import type { TakenStep } from '../../traces/simulation/step.ts';
import { changesInside, valueText } from '../step-text.ts';
import { actionText, eventOf } from '../step-words.ts';
import { onOneLine, shortened, widthOf } from '../text-layout.ts';

/**
 * The text of a step on a message in at most `width` columns. It keeps the fields that the receiver stores, then those that
 * differ from the last message of that type: `put(…value=7)`.
 */
export function fittedMessageText(step: TakenStep, width: number, cut: string): string {
  const whole = actionText(step.taken);
  const event = eventOf(step.taken.action);
  if (event === undefined || widthOf(whole) <= width) return shortened(whole, width, cut);
  const earlier = step.before.path
    .map(({ taken }) => taken && eventOf(taken.action))
    .findLast((other) => other?.type === event.type);
  const known = new Set(fieldTexts(jsonData(earlier ?? event)));
  const stored = new Set(
    step.taken.changes.flatMap((change) => {
      if (change.kind !== 'process' || !change.field.startsWith('context.')) return [];
      const { field, before, after } = change;
      const parts = changesInside(before, after) ?? [{ path: field, after }];
      return parts.flatMap((part) => fieldTexts(part.after, part.path.split('.').at(-1)));
    }),
  );
  const rankOf = (field: string) => 2 * Number(stored.has(field)) + Number(!known.has(field));
  const fields = fieldTexts(jsonData({ ...event, type: undefined }));
  const name = whole.slice(0, whole.indexOf('('));
  const ranked = fields.toSorted((one, other) => rankOf(other) - rankOf(one));
  const kept = fitting(ranked, width - widthOf(`${name}(${cut})`), ',');
  return kept === '' ? shortened(whole, width, cut) : `${name}(${cut}${kept})`;
}

/** The innermost fields of a value, each with its own key only: `term=2`. */
function fieldTexts(value: unknown, key = ''): readonly string[] {
  if (value === undefined) return [];
  if (isRecord(value))
    return Object.entries(value).flatMap(([name, part]) => fieldTexts(part, name));
  if (Array.isArray(value) && value.some(isRecord))
    return value.flatMap((item) => fieldTexts(item, key));
  return [onOneLine(`${key}=${valueText(value)}`)];
}

/**
 * A state of a chart in at most `width` columns. It keeps the regions that changed last, and of a nested state the
 * innermost name: `…running`.
 *
 * @param earlier - The states of the chart before, in order.
 */
export function fittedStateText(
  state: unknown,
  earlier: readonly unknown[],
  width: number,
  cut: string,
): string {
  const whole = onOneLine(stateText(state));
  if (widthOf(whole) <= width || !whole.includes('.')) return shortened(whole, width, cut);
  const before = earlier.map((one) => onOneLine(stateText(one)).split(', '));
  const changedAt = (region: string) => before.findLastIndex((all) => !all.includes(region));
  const regions = whole.split(', ').sort((one, other) => changedAt(other) - changedAt(one));
  const room = width - widthOf(cut);
  const first = regions[0]!;
  if (widthOf(first) <= room) return cut + fitting(regions, room, ', ');
  const innermost = first.slice(first.lastIndexOf('.') + 1);
  return widthOf(innermost) <= room ? cut + innermost : shortened(innermost, width, cut);
}

/** Joins the texts that fit a width. Earlier ones are preferred. */
function fitting(texts: readonly string[], width: number, separator: string): string {
  return texts.reduce((kept, text) => {
    const longer = kept === '' ? text : kept + separator + text;
    return widthOf(longer) <= width ? longer : kept;
  }, '');
}
