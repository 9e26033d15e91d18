import { availableMemory, heapTest, residentMaxOf } from '../../check/memory.ts';
import { FaultlineError } from '../../base/errors.ts';
import { exitCodes, type ExitCode } from '../exit.ts';
import type { CheckResult } from '../../check/result.ts';

/**
 * A parsed command line.
 *
 * @typeParam Values - The types of the options that can be read, by name in camelCase. `InputOf`
 *   derives them for a command.
 */
export interface CommandInput<Values = object> {
  /** The name of the command. */
  readonly command: string;
  /** The spec or the file. Empty for a command without an argument. */
  readonly argument: string;
  /** All arguments, for a command that accepts several. */
  readonly arguments: readonly string[];
  /**
   * The values of the command's own options. Each is checked when it is read, because until the
   * spec is loaded, it may be meant for a parameter. Reading an invalid one throws `FL601`.
   */
  readonly options: { readonly [Name in keyof Values]: Values[Name] | undefined };
  /** The command's own options that are on the command line, unchecked. */
  readonly written: { readonly [Name in keyof Values]?: WrittenOption };
  /** The other options: parameters of the spec, or mistakes. */
  readonly parameters: Readonly<Record<string, WrittenValue>>;
  /** The names of the command's own options, in camelCase. */
  readonly known: readonly string[];
  /** All arguments of `faultline`, as typed. */
  readonly argv: readonly string[];
  /**
   * Parses the command line again for a spec with these parameters, each of which wins over an
   * option of the same name.
   *
   * @throws FaultlineError `FL601` for too many or too few arguments.
   */
  readonly withParameters: (parameters: readonly string[]) => CommandInput<Values>;
}

/** An option on the command line. */
export interface WrittenOption {
  /** Its name, in camelCase. */
  readonly name: string;
  readonly value: WrittenValue;
}

/**
 * The text after an option. True without one, false with `--no-`, and a list if the option is
 * repeated.
 */
export type WrittenValue = string | boolean | readonly (string | boolean)[];

/** Runs a command. */
export type CommandRun<Input> = (given: Input) => Promise<ExitCode>;

/** Formats an option as on the command line: `statesMax` is `--states-max`. */
export function flagOf(name: string): string {
  return `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

/**
 * The name under which an option can always be given, even if the spec has a parameter of the same
 * name. No parameter can have such a name.
 */
export function secondName(option: string): string {
  return `option:${option}`;
}

/** Formats an option for a spec with these parameters. */
export function flagFor(name: string, parameters: object): string {
  return flagOf(Object.hasOwn(parameters, name) ? secondName(name) : name);
}

/**
 * Finds an option as the user typed it: `--Participants`, `-p`.
 *
 * @param name - The name in camelCase.
 */
export function writtenOption(argv: readonly string[], name: string): string {
  const plain = (word: string) => word.toLowerCase().replaceAll('-', '').replace(/=.*/s, '');
  const written = argv.find((word) => word.startsWith('-') && plain(word) === plain(name));
  return written?.replace(/=.*/s, '') ?? (name.length === 1 ? `-${name}` : flagOf(name));
}

/** Hides the password in a NATS URL, so that a command-line argument can be printed. */
export function withoutPassword(word: string): string {
  return word.replace(/((?:nats|tls):\/\/)([^:@/]*:)?[^]*@/i, (_, scheme: string, user?: string) =>
    user === undefined ? `${scheme}<token>@` : `${scheme}${user}<password>@`,
  );
}

/** The number that a value spells, or else the value. */
export function asNumber(value: WrittenValue): WrittenValue | number {
  return typeof value === 'string' && Number.isFinite(Number(value)) ? Number(value) : value;
}

/** The first parameter on a command line, or else the first option other than these. */
export function findOtherOption<Values>(
  { parameters, written }: CommandInput<Values>,
  allowed: readonly (keyof NoInfer<Values>)[],
): WrittenOption | undefined {
  const [parameter] = Object.entries(parameters);
  if (parameter !== undefined) return { name: parameter[0], value: parameter[1] };
  const names = Object.keys(written) as (keyof Values)[];
  const other = names.find((name) => !allowed.includes(name));
  return other === undefined ? undefined : written[other];
}

/**
 * Rejects an option as the user wrote it.
 *
 * @throws FaultlineError `FL601` always.
 */
export function refuseOption({ name, value }: WrittenOption, fix: string): never {
  return refuse(name, asNumber(value), fix);
}

/**
 * Rejects the value of an option.
 *
 * @throws FaultlineError `FL601` always.
 */
export function refuse(name: string, value: unknown, fix: string): never {
  throw new FaultlineError('FL601', `The option "${flagOf(name)}" ${whatIsWrong(value)}.`, fix);
}

function whatIsWrong(value: unknown): string {
  if (Array.isArray(value)) return 'is given more than once';
  if (value === true) return 'has no value';
  return value === false ? 'cannot be switched off' : `has the value ${JSON.stringify(value)}`;
}

/** The exit code for the result of a check or of random walks. */
export function exitCodeOf(
  result: Pick<CheckResult, 'ending' | 'verdict' | 'isTimeUp' | 'audited'>,
): ExitCode {
  const { ending, verdict, isTimeUp, audited = [] } = result;
  if (ending === 'interrupted' && !isTimeUp) return exitCodes.interrupted;
  if (verdict === 'violated') return exitCodes.violated;
  // The spec uses a name that can never exist. That is a mistake in the spec, so searching further
  // can't help.
  if (audited.some(({ kind }) => kind === 'impossible name')) return exitCodes.refused;
  return verdict === 'unknown' ? exitCodes.unknown : exitCodes.holds;
}

/**
 * The share of the available memory that states may take. The rest is for XState, the tables and
 * other programs.
 */
const shareOfStates = 0.6;

/**
 * The bytes that the states of a search may take: `--memory-max`, or a share of the available
 * memory.
 */
function memoryLimit(given: MemoryInput): number {
  const mebibytes =
    given.options.memoryMax ?? Math.floor((shareOfStates * availableMemory()) / 2 ** 20);
  return mebibytes * 2 ** 20;
}

/**
 * Beyond `--memory-max`, the process may use this share of that limit, and this much for Node, the
 * spec and garbage.
 */
const overhead = { share: 0.2, bytes: 282 * 2 ** 20 };

/**
 * The memory limits of a search. The search only estimates its own memory, so the process's
 * resident size is limited too.
 */
export function memoryOptions(given: MemoryInput) {
  return {
    bytesMax: memoryLimit(given),
    isShortOfMemory: heapTest(availableMemory(), allowedBytes(given)),
  };
}

/** The most bytes of a command's processes together. */
export function residentLimit(given: MemoryInput): number {
  return residentMaxOf(availableMemory(), allowedBytes(given));
}

function allowedBytes(given: MemoryInput): number | undefined {
  return given.options.memoryMax && (1 + overhead.share) * memoryLimit(given) + overhead.bytes;
}

/** A command line that may have `--memory-max`. */
interface MemoryInput {
  readonly options: { readonly memoryMax?: number | undefined };
}
