import { parseArgs } from 'node:util';
import { FaultlineError } from '../../base/errors.ts';
import { secondName, type WrittenValue } from './options.ts';

/** The words of a command line, sorted into arguments and options. */
export interface ParsedArgv {
  readonly args: readonly string[];
  /**
   * By name in camelCase, in the order of the command line. Of `--states-max` and `--statesMax`,
   * the later one wins.
   */
  readonly options: ReadonlyMap<string, WrittenValue>;
}

/** What has to be known about options to parse a command line. */
export interface OptionSyntax {
  /**
   * The options without a value. Any other takes the next word, because it may be a parameter of
   * the spec.
   */
  readonly switches: ReadonlySet<string>;
  /** The option that each letter stands for. */
  readonly letters: ReadonlyMap<string, string>;
  /**
   * The parameters of the spec, once it is loaded. `--no-write-back` sets one that is named
   * `noWriteBack`.
   */
  readonly parameters?: readonly string[];
}

/**
 * Parses a command line whose options aren't all known.
 *
 * @throws FaultlineError `FL601` for a value after `--no-`.
 */
export function parseArgv(
  argv: readonly string[],
  { switches, letters, parameters = [] }: OptionSyntax,
): ParsedArgv {
  const { tokens } = parseArgs({ args: withInlineValues(argv), strict: false, tokens: true });
  const args: string[] = [];
  const bySpelling = new Map<string, WrittenValue>();
  let valueAt = -1;
  for (const [at, token] of tokens.entries()) {
    if (isWord(token) && at !== valueAt) args.push(token.value);
    if (token.kind !== 'option') continue;
    const off = turnedOffBy(token, switches, parameters);
    const spelling = letters.get(off ?? token.name) ?? off ?? token.name;
    const name = camelCase(spelling);
    if (off !== undefined) {
      if (token.value !== undefined) throw takesNoValue(token.rawName, token.value);
      bySpelling.set(spelling, false);
      continue;
    }
    const next = tokens[at + 1];
    let text = token.value;
    if (text === undefined && isWord(next)) {
      if (!switches.has(name) || truthValues.has(next.value))
        [text, valueAt] = [next.value, at + 1];
    }
    const value = (switches.has(name) ? truthValues.get(text) : undefined) ?? text ?? true;
    bySpelling.set(spelling, withRepetition(bySpelling.get(spelling), value));
  }
  const options = new Map([...bySpelling].map(([spelling, value]) => [camelCase(spelling), value]));
  return { args, options };
}

/** The name of the option that `--no-name` turns off. Undefined for any other option. */
function turnedOffBy(
  token: { readonly name: string; readonly value: string | undefined },
  switches: OptionSyntax['switches'],
  parameters: readonly string[],
): string | undefined {
  const negated = withoutNo(token.name);
  const isKnown = (name: string) => switches.has(name) || parameters.includes(name);
  // Before the spec is loaded, an unknown option with a value can only be meant for a parameter.
  const isParameter =
    parameters.includes(camelCase(token.name)) ||
    (token.value !== undefined && !isKnown(camelCase(negated ?? '')));
  return isParameter ? undefined : negated;
}

/**
 * Whether a token can be an argument or a value. A lone `-` can't, because no command reads a file
 * from stdin.
 */
function isWord<Token extends { readonly kind: string; readonly value?: string | undefined }>(
  token: Token | undefined,
): token is Token & { readonly kind: 'positional' } {
  return token?.kind === 'positional' && token.value !== '-';
}

/** The error for `--json=yes`. */
export function takesNoValue(flag: string, value: string): FaultlineError {
  return new FaultlineError(
    'FL601',
    `The option "${flag}" takes no value, but has "${value}".`,
    `write ${flag}.`,
  );
}

/** The only words that a switch takes as its value. */
const truthValues: ReadonlyMap<string | undefined, boolean> = new Map([
  ['true', true],
  ['false', false],
]);

/** The value of an option that may have been given before. */
export function withRepetition(
  before: WrittenValue | undefined,
  value: WrittenValue,
): WrittenValue {
  return before === undefined ? value : [before, value].flat();
}

/**
 * `parseArgs` would read the `-1` in `--participants -1`, and all of `-n=3` and `-no-heal`, as
 * groups of letters.
 */
function withInlineValues(argv: readonly string[]): string[] {
  const joined: string[] = [];
  for (const [index, word] of argv.entries()) {
    if (word === '--') return [...joined, ...argv.slice(index)];
    const last = joined.at(-1) ?? '';
    if (/^-\d/.test(word) && /^--[^=]+$/.test(last)) joined[joined.length - 1] = `${last}=${word}`;
    else joined.push(word.replace(/^-+(?=no-|[a-z](?:=|$))/i, '--'));
  }
  return joined;
}

/** The option that `no-restart` or `option:no-restart` turns off. */
function withoutNo(name: string): string | undefined {
  if (name.startsWith('no-')) return name.slice('no-'.length);
  const second = secondName('no-');
  return name.startsWith(second) ? secondName(name.slice(second.length)) : undefined;
}

/** The name of an option as the code spells it: `states-max` is `statesMax`. */
export function camelCase(name: string): string {
  return name.replace(/(?<=\w)-([a-z])/g, (_, letter: string) => letter.toUpperCase());
}

/**
 * Rejects the empty value that an unset variable leaves. As a number, it would be 0.
 *
 * @throws FaultlineError `FL601`.
 */
export function requireNoBlank(argv: readonly string[]): void {
  for (const [index, word] of argv.entries()) {
    const given = /^(-[^=]*)=\s*$/.exec(word)?.[1] ?? '';
    if (given === '' && word.trim() !== '') continue;
    const before = argv[index - 1] ?? '';
    const option = given === '' && /^-[^=]+$/.test(before) ? before : given;
    throw new FaultlineError(
      'FL601',
      option === '' ? 'An argument is empty.' : `The option "${option}" has an empty value.`,
      option === ''
        ? 'leave it out, or set the variable that it comes from.'
        : `leave ${option} out, or set the variable that its value comes from.`,
    );
  }
}
