import type { SearchResult } from '../../engine/verdict/verdict.ts';
import { onOneLine } from '../text-layout.ts';

/**
 * The fields that the texts about the zone search need. Both a result and its JSON form have them.
 */
interface Zoned extends Pick<SearchResult, 'zones'> {
  readonly model: Pick<SearchResult['model'], 'time'>;
  readonly verdict: string;
  readonly doubts?: readonly { readonly kind: string }[];
  readonly properties: readonly { readonly name: string; readonly trace?: unknown }[];
}

/** Up to this many counters are named. */
const countersMax = 3;

/**
 * Whether a result counts zones, which are sets of timed states, instead of single states. Such a
 * result has no depth.
 */
export function countsZones({ zones, depth }: Pick<SearchResult, 'zones' | 'depth'>): boolean {
  return zones !== undefined && depth === 0;
}

/**
 * The words after "holds" if the zone search has decided all properties that have no trace.
 * Otherwise undefined.
 */
export function provedText({ model, zones, properties, verdict }: Zoned): string | undefined {
  if (zones === undefined || verdict !== 'holds' || zones.proved.length === 0) return undefined;
  return properties.every(({ name, trace }) => trace ?? zones.proved.includes(name))
    ? extentText(model, zones)
    : undefined;
}

function extentText({ time }: Zoned['model'], { counters }: NonNullable<Zoned['zones']>): string {
  const names =
    counters.length > countersMax
      ? [...counters.slice(0, countersMax - 1), 'any other counter']
      : counters;
  const parts = [
    ...(time.timeouts === 'timed' ? ['at every millisecond'] : []),
    ...(names.length === 0
      ? []
      : [`for every ${names.join(', ').replace(/, (?=[^,]*$)/, ' and ')}`]),
  ];
  return ` ${onOneLine(parts.join(' and ') || 'in all states')}`;
}

/**
 * Sentences on what the zone search has proved beyond the verdict, and why it couldn't prove more.
 * Empty if there is a violation.
 */
export function zoneTexts(result: Zoned): readonly string[] {
  const { zones, model, verdict } = result;
  if (zones === undefined || verdict === 'violated' || provedText(result) !== undefined) return [];
  const { proved, why } = zones;
  return [
    ...(proved.length === 0
      ? []
      : [`Zones decide ${proved.join(', ')}${extentText(model, zones)}.`]),
    ...(why === undefined || result.doubts?.some(({ kind }) => kind === 'undecided')
      ? []
      : [`Zones prove nothing${proved.length === 0 ? '' : ' else'}, because ${why}.`]),
  ].map(onOneLine);
}
