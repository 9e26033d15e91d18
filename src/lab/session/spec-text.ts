/**
 * Finds the declaration of a property in the text of a spec.
 *
 * @returns The line, from 1. Undefined if the property is declared elsewhere.
 */
export function lineOfProperty(text: string, name: string): number | undefined {
  const escaped = RegExp.escape(name);
  // Charts may have a state or an action of the same name, usually further up.
  const from = Math.max(text.search(/\bproperties\b/), 0);
  const found = new RegExp(`^\\s*['"]?${escaped}['"]?\\s*[:(,]`, 'm').exec(text.slice(from));
  if (found === null) return undefined;
  const indent = found[0].length - found[0].trimStart().length;
  return text.slice(0, from + found.index + indent).split('\n').length;
}
