/** Finds the values of unknown payloads that change what a guard does. */
import { parseFunction, type SyntaxNode } from '../../engine/functions/function-source.ts';
import { isPlainData } from './payload-examples.ts';
import { Payload, payloadOf, payloadsRead, type Literals } from './payload.ts';
import { searchedBy } from './searched-values.ts';

/**
 * Finds values of payloads that matter to a guard: those that change what it returns, or let it
 * read more of a payload. The values come from the code of the guard and from what it is given.
 *
 * @param given - The context and the parameters of the guard.
 * @param evaluate - Evaluates the guard with these.
 * @returns Whether the guard depends on a payload.
 *
 * Cost: a microsecond for each payload and value.
 */
export function tryValues(
  guard: object,
  given: readonly unknown[],
  evaluate: (given: readonly unknown[]) => unknown,
): boolean {
  const describe = (): string => {
    payloadsRead.clear();
    let result: string;
    try {
      result = String(Boolean(evaluate(given.map((one) => Payload.triedIn(one)))));
    } catch {
      result = 'throws';
    }
    return `${result} ${payloadsRead.size}`;
  };
  const known = new Set<string>();
  const searched = searchedBy(() => known.add(describe()));
  const inContext = given.flatMap((one) => valuesIn(one));
  const literals = literalsIn(guard, inContext, searched);
  // The loop also visits the payloads that it adds, which the guard only reads with some candidate
  // value.
  const open = new Set([...payloadsRead, ...inContext.flatMap((value) => payloadOf(value) ?? [])]);
  let depends = payloadsRead.size > 0;
  for (const payload of open) {
    if (!payload.tryEach(literals, known, describe)) continue;
    depends = true;
    for (const one of payloadsRead) open.add(one);
  }
  for (const payload of open) payload.forget();
  return depends;
}

/**
 * The candidate values for a guard's payloads: the strings and numbers in its code and in the
 * collections that it searches, and the values in its context.
 */
function literalsIn(
  guard: object,
  others: readonly unknown[],
  searched: readonly (string | number)[],
): Literals {
  const { strings = [], nodes = [] } = parseFunction(guard) ?? {};
  return {
    texts: [...strings, ...searched.filter((one) => typeof one === 'string')],
    numbers: [...nodes.flatMap(numbersIn), ...searched.filter((one) => typeof one === 'number')],
    others,
  };
}

/**
 * The value of a number literal, or the numbers in a regular expression, such as the length in
 * `/^\d{6}$/`.
 */
function numbersIn(node: SyntaxNode): readonly number[] {
  if (node.type !== 'Literal') return [];
  if (typeof node.value === 'number') return [node.value];
  return node.regex?.pattern.match(/\b\d+\b/g)?.map(Number) ?? [];
}

/**
 * The leaf values in a context, including the proxies for unknown payloads, without the objects
 * that contain them.
 */
function valuesIn(value: unknown, depth = 3): readonly unknown[] {
  if (payloadOf(value) !== undefined || !isPlainData(value))
    return (value ?? '') === '' ? [] : [value];
  return depth === 0 ? [] : Object.values(value).flatMap((part) => valuesIn(part, depth - 1));
}
