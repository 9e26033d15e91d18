import type { SearchName, SearchReport } from '../../searches/outcome.ts';
import type { ExplainedCheck } from '../../check/explain.ts';
import { whyMessagesHinder } from '../../engine/system/unbounded-messages.ts';
import type { PropertyResult } from '../../engine/verdict/verdict.ts';
import { showsWitness } from '../../protocol/property-scopes.ts';
import { capitalized, counted, onOneLine, wrap, type TextOptions } from '../text-layout.ts';

/** How a sentence names each of the searches that take turns. */
const searchWords: Readonly<Record<SearchName, string>> = {
  plain: 'the plain search',
  symbolic: 'the symbolic search',
  reduced: 'the search without obsolete messages',
  symmetric: 'the search with symmetry',
  covering: 'the covering search',
  bounded: 'the search with a bound on copies',
  cheapest: 'the search with a bound on runs',
  climb: 'the climb',
  'long run': 'a long run',
  walks: 'random walks',
  zones: 'zones',
  rounds: 'the search by rounds',
};

/** The fields that say which search decided what. Both a result and its JSON form have them. */
interface Turns {
  readonly searches?: readonly SearchReport[];
  readonly properties: readonly Pick<PropertyResult, 'name' | 'kind'>[];
}

/** Says which search decided what. No lines if only one has run. */
export function turnLines(
  result: Turns,
  { columns, palette }: Pick<TextOptions, 'columns' | 'palette'>,
): readonly string[] {
  const searches = (result.searches ?? []).filter(({ states, refusal }) => states > 0 || refusal);
  if (searches.length < 2) return [];
  const lines = (text: string) => wrap(onOneLine(text), columns);
  const decided = decidedTexts(result);
  const others = searches.filter(({ decided: names, refusal }) => names.length === 0 && !refusal);
  const tried = `${decided.length === 0 ? 'Tried' : 'Also tried'}: ${others.map(effortText).join(', ')}.`;
  return [
    ...turnWarnings(result).flatMap(lines).map(palette.warn),
    ...lines([...decided, ...(others.length === 0 ? [] : [tried])].join(' ')).map(palette.dim),
  ];
}

/**
 * Why the covering search, which handles unbounded numbers of messages, wasn't used, or was used
 * for only some properties.
 */
export function unsuitedText({ searches, model, growth }: ExplainedCheck): string | undefined {
  const covering = searches?.find(({ name }) => name === 'covering');
  // If only one search ran, the reason matters only when messages have piled up.
  const hasGrowingMessages = growth.some(({ what }) => what.startsWith('messages to '));
  const reason = covering?.unsuited ?? (hasGrowingMessages ? whyMessagesHinder(model) : undefined);
  const part = (covering?.decided.length ?? 0) === 0 ? '' : ' to all properties';
  return reason && onOneLine(`The covering search doesn't apply${part}, because ${reason}.`);
}

/** Up to this many properties of one search are named. */
const namedMax = 4;

/**
 * A sentence for each search that has decided properties. The one that has decided most comes last.
 */
export function decidedTexts({ searches = [], properties }: Turns): readonly string[] {
  const deciders = searches
    .filter(({ decided }) => decided.length > 0)
    .sort((one, other) => one.decided.length - other.decided.length);
  const isAll = deciders.flatMap(({ decided }) => decided).length === properties.length;
  const rest = deciders.length === 1 ? 'all properties' : 'all other properties';
  return deciders.map(({ name, decided }, at) => {
    const isRest = isAll && at === deciders.length - 1 && decided.length > namedMax;
    return `${capitalized(searchWords[name])} decided ${isRest ? rest : decided.join(', ')}.`;
  });
}

function effortText({ name, states }: SearchReport): string {
  const count = states < 1e12 ? counted(states, 'state') : `${states.toExponential(1)} states`;
  return `${searchWords[name]} (${name === 'walks' || name === 'climb' ? counted(states, 'step') : count})`;
}

/** Names the traces that may not be shortest ones. */
export function longerTraceTexts({ searches = [], properties }: Turns): readonly string[] {
  const longer = searches.flatMap(({ maybeLonger }) => maybeLonger);
  return (['counterexample', 'witness'] as const).flatMap((noun) => {
    const names = properties
      .filter(
        ({ name, kind }) => longer.includes(name) && showsWitness(kind) === (noun === 'witness'),
      )
      .map(({ name }) => name);
    return names.length === 0
      ? []
      : `The ${noun} of ${names.join(', ')} may not be a shortest one.`;
  });
}

/** The searches that didn't suit the model, and the traces that may not be shortest ones. */
export function turnWarnings(result: Turns): readonly string[] {
  const refused = (result.searches ?? []).flatMap(({ name, refusal }) =>
    refusal === undefined ? [] : `${capitalized(searchWords[name])} gave up. ${refusal}`,
  );
  return [...refused, ...longerTraceTexts(result)];
}
