import { effectText, guardText, inlineFunction } from '../../engine/statechart/chart-outline.ts';
import { codeText } from '../../engine/functions/code-text.ts';
import { parseFunction } from '../../engine/functions/function-source.ts';
import { isPlainObject } from '../../protocol/records.ts';
import { expressionsOf } from '../../protocol/send.ts';

/** A guard or an action as the table of transitions on a machine's page shows it. */
export interface CodePart {
  /**
   * The name of the guard or action, or a summary with whole expressions of its code. Empty for a
   * function that is too long to show.
   */
  readonly label: string;
  /** The inline functions that the label doesn't show. */
  readonly hidden: readonly WrittenFunction[];
}

/** The complete source text of a function's body, as the user wrote it. */
export interface WrittenFunction {
  /** The code of the body. An expression is on one line. */
  readonly text: string;
  readonly isExpression: boolean;
  /**
   * Where the function is written: the absolute path of its file, and its first line, counting
   * from 1.
   */
  readonly place?: { readonly file: string; readonly line: number } | undefined;
}

/** Finds a function in the user's files. Undefined if it comes from a package. */
export type FindWritten = (code: object) => WrittenFunction | undefined;

/**
 * An inline function whose expression has more characters than this isn't shown in the table, but
 * behind a link.
 */
const expressionLengthMax = 80;

/** Describes a guard or an action without cutting off any code. */
export function describeCode(
  kind: 'guard' | 'action',
  value: unknown,
  find: FindWritten,
): CodePart {
  const written = new Map(listInlineFunctions(value).map((code) => [code, find(code)]));
  const read: typeof codeText = (code) => {
    const { text = '', isExpression = false } = written.get(code) ?? {};
    const isShown = isExpression && text.length <= expressionLengthMax;
    const isOperand = kind === 'guard' && code !== value && text.includes(' ');
    const known = codeText(code);
    return known && { ...known, text: !isShown ? '' : isOperand ? `(${text})` : text };
  };
  const label = (kind === 'guard' ? guardText : effectText)(value, read);
  const isAssignment = 'assignment' in Object(value);
  const hidden = [...written].flatMap(([code, body]) => {
    if (body === undefined) return [];
    // A function with a name of its own, such as `isPaid`, is shown by that name, so its code isn't
    // listed as hidden.
    const isNamed = (code === value || kind === 'guard') && guardText(code) !== inlineFunction;
    return isNamed || (label.includes(body.text) && !isAssignment) ? [] : [body];
  });
  if (hidden.length === 0) return { label: label || inlineFunction, hidden };
  // A function that is too long to show becomes `…` in the label, so that the rest of a guard such
  // as `and([…])` stays visible. If the function is the whole guard or action, the label is empty.
  return { label: label === inlineFunction ? '' : label.replaceAll(inlineFunction, '…'), hidden };
}

/** The keys under which XState keeps the author's functions in its own guards and actions. */
const keysOfFunctions =
  'assignment collect event to actorRef sendId value input id delay guards params';

/** The author's functions in a guard or an action, in order. */
export function listInlineFunctions(value: unknown): readonly object[] {
  if (typeof value !== 'function' && !isPlainObject(value)) return [];
  const isOwn = typeof value === 'function' && !('resolve' in value) && !('check' in value);
  // Faultline's own `send` and `reply` are left out, because their code tells the reader nothing.
  if (isOwn) return expressionsOf(value) === undefined ? [value] : [];
  return keysOfFunctions.split(' ').flatMap((key) => {
    const part = (value as Readonly<Record<string, unknown>>)[key];
    if (Array.isArray(part)) return key === 'guards' ? part.flatMap(listInlineFunctions) : [];
    const parts = isPlainObject(part) ? Object.values(part) : [part];
    return parts.filter((inner) => typeof inner === 'function').flatMap(listInlineFunctions);
  });
}

/**
 * Reads a function's body from its `toString()`, for a machine whose source files aren't available.
 */
export const findCompiled: FindWritten = (code) => {
  const parsed = parseFunction(code);
  if (parsed === undefined || !('params' in parsed.root)) return undefined;
  const { body } = parsed.root;
  const text = parsed.textOf(body);
  return { text, isExpression: body.type !== 'BlockStatement' && !text.includes('\n') };
};
