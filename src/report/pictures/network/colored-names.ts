/** The hue of each name. The keys are in lower case. */
export type NameHues = ReadonlyMap<string, number>;

/**
 * Splits a sentence at these names. A name may have several words, and a capital at the start of a
 * sentence.
 */
export function splitAtNames(
  sentence: string,
  hues: NameHues,
): readonly { readonly text: string; readonly hue: number | undefined }[] {
  // A name of one letter, such as A, would also match the article.
  const patterns = [...hues.keys()]
    .filter((name) => name.length > 1)
    .sort((one, other) => other.length - one.length)
    .map((name) => RegExp.escape(name));
  const names = new RegExp(`(?<![\\p{L}\\p{N}])(${patterns.join('|')})(?![\\p{L}\\p{N}])`, 'iu');
  const pieces = patterns.length === 0 ? [sentence] : sentence.split(names);
  return pieces.map((text, at) => ({
    text,
    hue: at % 2 ? hues.get(text.toLowerCase()) : undefined,
  }));
}
