import { closest, distance } from 'fastest-levenshtein';

/**
 * Finds the known name that the user probably meant.
 *
 * @returns Undefined if none is similar enough: two letters may differ, or a third of them.
 */
export function nearest(name: string, known: readonly string[]): string | undefined {
  const match = closestName(name, known);
  if (match === undefined) return undefined;
  const far = Math.max(2, Math.floor(match.length / 3));
  return distance(plain(name), plain(match)) <= far ? match : undefined;
}

/**
 * Whether a word could be a typing mistake for another: it has one wrong letter (two from eight
 * letters on), or the right letters in a wrong order. Another last letter or a prefix makes another
 * word: `expired` and `expires`, `uncommitted` and `committed`. This is stricter than
 * {@link nearest}, which already knows that there is a mistake.
 */
export function isSlip(word: string, meant: string): boolean {
  const one = plain(word);
  const other = plain(meant);
  const hasOtherEnd = one !== other && one.slice(0, -1) === other.slice(0, -1);
  if (hasOtherEnd || one.slice(2) === other || other.slice(2) === one) return false;
  const sorted = (text: string) => [...text].sort().join('');
  const isClose = other.length >= 8 || sorted(one) === sorted(other);
  return distance(one, other) <= (isClose ? 2 : 1);
}

/** The most similar of the known names, however much it differs. Undefined if there are none. */
export function closestName(name: string, known: readonly string[]): string | undefined {
  if (known.length === 0) return undefined;
  return known.find((one) => plain(one) === plain(name)) ?? closest(name, known);
}

function plain(text: string): string {
  return text.toLowerCase().replaceAll('-', '');
}

/**
 * The fix for an unknown name: `did you mean "x"? See the list.`, or only `see the list.`
 *
 * @param otherwise - The fix if no name is similar. Starts with a lowercase letter.
 */
export function didYouMean(name: string, known: readonly string[], otherwise: string): string {
  const match = nearest(name, known);
  if (match === undefined) return otherwise;
  return `did you mean "${match}"? ${otherwise.charAt(0).toUpperCase()}${otherwise.slice(1)}`;
}
