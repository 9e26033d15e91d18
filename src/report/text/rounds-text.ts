/** The words for a result of the search by rounds. */
import type { PropertyResult, RoundsResult, SearchResult } from '../../engine/verdict/verdict.ts';
import type { ExplainedCheck } from '../../check/explain.ts';
import { showsWitness } from '../../protocol/property-scopes.ts';
import { grouped, onOneLine } from '../text-layout.ts';

/** The fields that these texts need. Both a result and its JSON form have them. */
export interface InRounds {
  readonly rounds?: RoundsResult | undefined;
  readonly properties: readonly Partial<Pick<PropertyResult, 'name' | 'kind' | 'verdict'>>[];
}

/** Whether a result counts the nodes of the search by rounds, which have no depth. */
export function countsNodes({ rounds, depth }: Pick<SearchResult, 'rounds' | 'depth'>): boolean {
  return rounds !== undefined && depth === 0;
}

/**
 * The rounds and the crashes that the search has covered, such as
 * `['for terms up to 4', 'with any number of crashes']`.
 *
 * @param max - The bound on rounds, if the verdict has one.
 */
export function roundsParts({ rounds, properties }: InRounds, max?: number): readonly string[] {
  const isAll = properties.every(
    ({ name, kind, verdict }) =>
      showsWitness(kind) || verdict === 'violated' || rounds?.proved.includes(name!) === true,
  );
  const highest = max ?? (isAll ? rounds?.max : undefined);
  return [
    ...(highest === undefined ? [] : [`for ${nounOf(rounds)} up to ${grouped(highest)}`]),
    ...(isAll && rounds?.hasAnyCrashes === true ? ['with any number of crashes'] : []),
  ];
}

/** The sentence that names the fields which the search has taken for rounds. */
export function roundFieldsText({ rounds }: Pick<InRounds, 'rounds'>): string | undefined {
  return rounds && `The search went round by round, by ${fieldsText(rounds)}.`;
}

/** The sentence that says why `roundsMax` hasn't ended a check. */
export function missedRoundsText({ searches, verdict }: ExplainedCheck): string | undefined {
  const why = searches?.find(({ name }) => name === 'rounds')?.unsuited;
  if (why === undefined || verdict !== 'unknown') return undefined;
  return `roundsMax only limits the search by rounds, and ${why}. For the other searches, limit the rounds with a constraint.`;
}

function fieldsText({ fields }: RoundsResult): string {
  const named = Object.entries(fields).map(([role, path]) => `${path} of ${role}`);
  return onOneLine(named.join(' and '));
}

/** The protocol's own word for its rounds, if all fields have the same. Otherwise, their names. */
function nounOf(rounds: RoundsResult | undefined): string {
  if (rounds === undefined) return 'rounds';
  const nouns = Object.values(rounds.fields).map(
    (path) =>
      /\b(?:term|ballot|epoch|view|round)$/.exec(
        path.replaceAll(/(?=[A-Z_])_?/g, ' ').toLowerCase(),
      )?.[0],
  );
  const [first] = nouns;
  return first !== undefined && nouns.every((one) => one === first)
    ? `${first}s`
    : fieldsText(rounds);
}
