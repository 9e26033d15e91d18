import type { PropertyResult, SearchResult } from '../../engine/verdict/verdict.ts';
import { counted } from '../text-layout.ts';
import { boundText, budgetsText, type Bounded } from './growth-text.ts';
import { roundsParts } from './rounds-text.ts';
import { commonScope, scopeText } from './scope-text.ts';

/**
 * The fields that the texts about a covering search need. Both a result and its JSON form have
 * them.
 *
 * A covering search skips a state if another differs from it only by further messages in flight.
 */
interface Covered extends Pick<SearchResult, 'covering' | 'rounds' | 'distinctStates'> {
  readonly model: Pick<SearchResult['model'], 'network'>;
  readonly properties: readonly Pick<PropertyResult, 'name' | 'copiesMax' | 'scope' | 'verdict'>[];
}

/**
 * What follows "holds" after a covering search. Empty after any other, and if the network counts
 * equal messages as one.
 */
export function coveredText({ covering, model }: Pick<Covered, 'covering' | 'model'>): string {
  if (covering === undefined) return '';
  return model.network.order !== 'set' || covering.keepsMessages
    ? ' for any number of repeated messages'
    : '';
}

/**
 * What follows "holds in bounds" if some of these properties were checked with a bound on copies.
 * Otherwise empty.
 */
export function copiesText(properties: Covered['properties']): string {
  const bound = Math.min(...properties.map(({ copiesMax = Infinity }) => copiesMax));
  if (bound === Infinity) return '';
  return `, with at most ${counted(bound, 'copy', 'copies')} of each message in flight`;
}

/** The size of a complete covering search, as a sentence without a period. */
export function coveringStatesText({ distinctStates }: Pick<Covered, 'distinctStates'>): string {
  return `${counted(distinctStates, 'state covers', 'states cover')} all others`;
}

/**
 * What a complete covering search has established.
 *
 * @param bounds - The phrase that the report uses for each bound of the search.
 */
export function coveringEndingText(
  result: Covered & { readonly verdict: string },
  bounds: readonly string[],
): string {
  const within = bounds.map((bound) => ` ${bound}`).join(' and');
  // The verdict "holds" already says which repeated messages are covered.
  const repeats = result.verdict === 'holds' ? '' : coveredText(result);
  if (copiesText(result.properties) === '')
    return `${coveringStatesText(result)}${within}${repeats && `,${repeats}`}.`;
  const hasOthers = result.properties.some(({ copiesMax }) => copiesMax === undefined);
  return `${hasOthers ? 'Safety was checked' : 'The charts were run'}${repeats}${within && `,${within}`}.`;
}

/**
 * Sentences on the limits of a check: which timings, how many copies of a message and which runs it
 * covers. Undefined if it has visited every state.
 */
export function repeatsText(result: Omit<Covered, 'distinctStates'> & Bounded): string | undefined {
  const bounded = result.properties.filter(({ copiesMax }) => copiesMax !== undefined);
  const covered = coveredText(result);
  const { grid, budgets, rounds } = commonScope(result) ?? {};
  const inRounds = roundsParts(result, rounds).join(', ');
  const sentences = [
    ...(grid === undefined ? [] : [`Time was checked ${scopeText(result, { grid })}.`]),
    ...(budgets === undefined ? [] : [`The runs ${budgetsText(budgets)} were checked.`]),
    ...(inRounds === '' ? [] : [`Safety was checked ${inRounds}.`]),
    ...(covered === '' ? [] : [`Safety was checked${covered}.`]),
    ...(bounded.length === 0
      ? []
      : [
          `${bounded.map(({ name }) => name).join(', ')} ${bounded.length === 1 ? 'was' : 'were'} checked${copiesText(bounded).slice(1)}.`,
        ]),
    ...(result.bound === undefined ? [] : [boundText(result)]),
  ];
  return sentences.length === 0 ? undefined : sentences.join(' ');
}
