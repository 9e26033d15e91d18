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

/** The sentences about what the search by rounds has done, and what it couldn't do. */
export function roundsTexts(result: ExplainedCheck): readonly string[] {
  const { rounds } = result;
  const done = rounds
    ? `The search went round by round, by ${fieldsText(rounds)}.`
    : completedText(result);
  return [done, missedRoundsText(result)].filter((one) => one !== undefined);
}

/** The sentence on the rounds that were completed before the check was stopped. */
function completedText({ searches, verdict }: ExplainedCheck): string | undefined {
  const { completed } = searches?.find(({ name }) => name === 'rounds') ?? {};
  if (completed === undefined || completed.max === 0 || verdict !== 'unknown') return undefined;
  const bound = `${nounOf(completed)} up to ${grouped(completed.max)}`;
  return `For ${bound}, the search by rounds has found no violation of ${onOneLine(completed.proved.join(', '))}.`;
}

/** The sentence that says why `roundsMax` hasn't ended a check. */
function missedRoundsText({ searches, properties, verdict }: ExplainedCheck): string | undefined {
  const { unsuited: why, completed } = searches?.find(({ name }) => name === 'rounds') ?? {};
  const isLeftOut = properties.some(
    (one) => one.verdict === 'unknown' && completed?.proved.includes(one.name) !== true,
  );
  if (why === undefined || verdict !== 'unknown' || !isLeftOut) return undefined;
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
