import { stateText } from '../../engine/statechart/chart.ts';
import type { StateRecord } from '../../engine/system/state-record.ts';
import type { DataRead } from '../../traces/simulation/property-reads.ts';
import type { TakenStep } from '../../traces/simulation/step.ts';
import { fieldTexts, fitting, type RankedText } from '../value-text.ts';
import { eventOf } from '../step-words.ts';
import { onOneLine, shortened, widthOf } from '../text-layout.ts';
import { rankedFields } from '../step-description.ts';

/** What a property read at the end of a trace. A shortened text keeps these parts. */
export interface PropertyFocus {
  /**
   * Whether it read a field of a message, such as `term=2`, or a key or value of a context that
   * looks like it.
   */
  readonly hasField: (type: string, field: string) => boolean;
  /** Whether it asked for a state in this region of a process, such as `job.working`. */
  readonly hasRegion: (process: string, region: string) => boolean;
}

/**
 * The parts of a trace that belong to the data that a property read.
 *
 * @param end - The state in which the property read these data.
 */
export function focusOn(reads: readonly DataRead[], end: StateRecord): PropertyFocus {
  const ofKind = (kind: DataRead['kind']) => reads.filter((read) => read.kind === kind);
  const keys = ofKind('context');
  const types = ofKind('messages');
  const states = ofKind('state');
  const fields = new Set(keys.flatMap((read) => fieldTexts(valueRead(read, end), read.name)));
  // A word that appears under another field name is probably the same value. Equal numbers are
  // often a coincidence.
  const wordsIn = (field: string) => field.slice(field.indexOf('=')).match(/[a-z_][\w-]*/gi) ?? [];
  const words = new Set([...fields].flatMap(wordsIn));
  for (const word of ['true', 'false', 'null']) words.delete(word);
  return {
    hasField: (type, field) =>
      types.some(({ name }) => name === type) ||
      keys.some(({ name }) => field.startsWith(`${name}=`)) ||
      fields.has(field) ||
      wordsIn(field).some((word) => words.has(word)),
    hasRegion: (process, region) =>
      states.some(({ of, name = '' }) => {
        const parent = name.includes('.') ? name.slice(0, name.lastIndexOf('.')) : name;
        return of === process && `${region}.`.startsWith(`${parent}.`);
      }),
  };
}

/** The value of the key of a context that a property read, or the whole context. */
export function valueRead({ name, of }: DataRead, state: StateRecord): unknown {
  const owner = [...state.processes, ...(state.monitors ?? [])].find(({ id }) => id === of);
  const context = (owner?.context ?? {}) as Readonly<Record<string, unknown>>;
  return name === undefined ? context : context[name];
}

/** The shortened text of a message. */
export interface FittedMessage {
  readonly text: string;
  /** False if the text has lost all fields of the message, or a field that the property read. */
  readonly isTelling: boolean;
}

/**
 * The text of a step on a message in at most `width` columns, with the fields that matter most:
 * `put(…value=7)`.
 */
export function fittedMessage(
  step: TakenStep,
  whole: string,
  width: number,
  { cut, focus }: { readonly cut: string; readonly focus: PropertyFocus | undefined },
): FittedMessage {
  const event = eventOf(step.taken.action);
  if (event === undefined || widthOf(whole) <= width)
    return { text: shortened(whole, width, cut), isTelling: true };
  const isRead = (field: string) => focus?.hasField(event.type, field) === true;
  const fields = rankedFields(step, isRead);
  const name = whole.slice(0, whole.indexOf('('));
  const room = width - widthOf(`${name}(${cut})`);
  const kept = fitting(fields, room, (texts) => widthOf(texts.join())).map(({ text }) => text);
  const isLost = ({ text }: RankedText) =>
    (kept.length === 0 || isRead(text)) && !kept.includes(text);
  return {
    text: kept.length === 0 ? shortened(whole, width, cut) : `${name}(${cut}${kept.join()})`,
    isTelling: !fields.some(isLost),
  };
}

/** What decides which regions of a state are kept. */
interface RegionRanks {
  /** The earlier states of the chart, in order. */
  readonly earlier: readonly unknown[];
  /** Whether the property asked for a state in a region. */
  readonly isRead?: (region: string) => boolean;
}

/**
 * A state of a chart in at most `width` columns. It keeps the regions that the property read, then
 * those that changed last, and of a nested state the innermost name: `…running`.
 */
export function fittedStateText(
  state: unknown,
  { earlier, isRead = () => false }: RegionRanks,
  width: number,
  cut: string,
): string {
  const whole = onOneLine(stateText(state));
  if (widthOf(whole) <= width || !whole.includes('.')) return shortened(whole, width, cut);
  const before = earlier.map((one) => onOneLine(stateText(one)).split(', '));
  const changedAt = (region: string) => before.findLastIndex((all) => !all.includes(region));
  const regions = whole.split(', ').map((text) => ({
    text,
    rank: (isRead(text) ? before.length + 1 : 0) + changedAt(text),
  }));
  const room = width - widthOf(cut);
  const first = fitting(regions, Infinity)[0]!.text;
  if (widthOf(first) <= room)
    return (
      cut +
      fitting(regions, room)
        .map(({ text }) => text)
        .join(', ')
    );
  const innermost = first.slice(first.lastIndexOf('.') + 1);
  return widthOf(innermost) <= room ? cut + innermost : shortened(innermost, width, cut);
}
