import { existsSync } from 'node:fs';
import { cac } from 'cac';
import { FaultlineError } from '../errors.ts';
import { commands } from './command-table.ts';
import { namesOf, type CommandDeclaration } from './options/declaration.ts';
import {
  exitCodes,
  flagOf,
  secondName,
  type CommandInput,
  type ExitCode,
} from './options/options.ts';
import { attemptText, reportAttempts } from './load/guard.ts';
import { chooseXState, otherXStateText } from './load/xstate-version.ts';

/** The command that the user chose. */
export interface Chosen {
  readonly run: () => Promise<ExitCode>;
}

/**
 * Reads a command line.
 *
 * @param words - The words after `faultline`.
 * @throws FaultlineError `FL601` for a command or an option that does not exist.
 */
export async function parseCommandLine(argv: readonly string[]): Promise<Chosen> {
  const { args, options } = parse(argv);
  const [name, ...rest] = args;
  const isWhole = isOn(options.all);
  if (name === 'help') return helpOn(await find(rest[0]), isWhole, exitCodes.holds);
  const command = await find(name);
  if (isOn(options.help)) {
    const spec = command?.argument === '<spec>' ? rest[0] : options.spec;
    const named = command?.takesParameters === true ? spec : undefined;
    return helpOn(command, isWhole, exitCodes.holds, named);
  }
  if (command === undefined) {
    // A script that omits the command must not succeed, because nothing was checked.
    return isOn(options.version) ? version() : helpOn(undefined, false, exitCodes.refused);
  }
  const given = await parseOptions(command, argv);
  return {
    run: async () => {
      try {
        await chooseXState();
        const run = await command.load();
        const code = await run(given);
        await sayWhichXState(given);
        return code;
      } catch (error) {
        throw refusalOf(error) ?? error;
      } finally {
        const { writeOut } = await import('./terminal.ts');
        reportAttempts((attempt) => writeOut(attemptText(attempt), process.stderr));
      }
    },
  };
}

/** Ends a result with the version of XState, if it isn't that of the user's project. */
async function sayWhichXState({ command, options }: CommandInput): Promise<void> {
  const text = otherXStateText();
  if (text === undefined) return;
  const { writeOut } = await import('./terminal.ts');
  const hasFormat = ['json', 'format', 'mermaid'].some((name) => options[name] !== undefined);
  const isForPeople = ['check', 'walk', 'docs'].includes(command) && !hasFormat;
  writeOut(`${text}\n`, isForPeople ? process.stdout : process.stderr);
}

/** Explanations for errors of the operating system about files. */
const refusals: ReadonlySet<unknown> = new Set([
  'EACCES',
  'EPERM',
  'EROFS',
  'EISDIR',
  'ENOTDIR',
  'ELOOP',
  'ENAMETOOLONG',
  'ENOSPC',
  'EDQUOT',
  'EFBIG',
  'EMFILE',
  'ENFILE',
  'EIO',
  'ENOENT',
]);

/** Converts an error of the operating system to a user error. Undefined for other errors. */
function refusalOf(error: unknown): FaultlineError | undefined {
  if (!(error instanceof Error) || error instanceof FaultlineError) return undefined;
  if (!refusals.has((error as NodeJS.ErrnoException).code)) return undefined;
  return new FaultlineError(
    'FL604',
    `A file cannot be read or written: ${error.message}.`,
    'use another path, or remove the cause that the message names.',
    { cause: error },
  );
}

interface ParsedArgv {
  readonly args: readonly string[];
  readonly options: { readonly help?: unknown; readonly version?: unknown } & Readonly<
    Record<string, unknown>
  >;
}

/**
 * Parses the words after `faultline`.
 *
 * @param parameters - Those of the spec. An option of the same name is then one only under its second name.
 */
function parse(argv: readonly string[], parameters: readonly string[] = []): ParsedArgv {
  const cli = cac('faultline');
  const isFree = (name: string) => !parameters.includes(name);
  cli.option('-h, --help', '');
  if (isFree('version')) cli.option(isFree('v') ? '-v, --version' : '--version', '');
  if (isFree('color')) cli.option('--color', '');
  // Without help, it can only be a parameter.
  if (argv.some((word) => ['help', '--help', '-h'].includes(word))) cli.option('--all', '');
  for (const { name, sections } of commands) {
    const command = cli.command(name, '', { ignoreOptionDefaultValue: true });
    // Most of the time goes into options, and those of other commands have no effect.
    if (!argv.includes(name)) continue;
    for (const option of sections.flatMap(({ options }) => options)) {
      const value = / <.*>$/.exec(option.flags)?.[0] ?? '';
      for (const own of namesOf(option).filter((one) => one !== 'help')) {
        // cac reads `--no-restart` as the switch `restart`, turned off.
        if (isFree(own)) command.option(`${flagOf(own)}${value}`, '');
        command.option(`${flagOf(secondName(own))}${value}`, '');
      }
    }
  }
  const second = flagOf(secondName('no-'));
  const plain = joinNegative(argv).map((word) =>
    word.startsWith(second) ? `--no-${secondName(word.slice(second.length))}` : word,
  );
  const { options } = cli.parse(['', '', ...plain], { run: false });
  const args =
    cli.matchedCommandName === undefined ? cli.args : [cli.matchedCommandName, ...cli.args];
  const { '--': after, ...given } = options as Record<string, unknown>;
  const isShort = (name: string) => name === 'h' || (name === 'v' && isFree('v'));
  return {
    args: [...args, ...(after as string[])],
    options: Object.fromEntries(Object.entries(given).filter(([name]) => !isShort(name))),
  };
}

/** cac parses the number in `--participants -1` as an option. */
function joinNegative(argv: readonly string[]): readonly string[] {
  const joined: string[] = [];
  for (const word of argv) {
    const last = joined.at(-1);
    if (/^-\d/.test(word) && last?.startsWith('--') === true && !last.includes('=')) {
      joined[joined.length - 1] = `${last}=${word}`;
    } else joined.push(word);
  }
  return joined;
}

async function find(name: string | undefined): Promise<CommandDeclaration | undefined> {
  if (name === undefined) return undefined;
  const command = commands.find((one) => one.name === name);
  if (command !== undefined) return command;
  const names = commands.map((one) => one.name);
  const { didYouMean } = await import('../protocol/nearest.ts');
  throw new FaultlineError(
    'FL601',
    `There is no command "${name}".`,
    didYouMean(name, names, `use ${names.join(', ')}; see \`npx faultline --help\`.`),
  );
}

function isOn(value: unknown): boolean {
  return value !== undefined && value !== false;
}

/** @param spec - What the user named as the spec. Its parameters are part of the help. */
function helpOn(
  command: CommandDeclaration | undefined,
  isWhole: boolean,
  code: ExitCode,
  spec?: unknown,
): Chosen {
  return print(async () => {
    const { helpText } = await import('./help.ts');
    if (typeof spec !== 'string') return helpText(command, isWhole);
    await chooseXState();
    const { findSpec } = await import('./load/specs.ts');
    // Help is also for those whose spec has errors.
    const found = await findSpec(spec, {}, false).catch(() => undefined);
    return helpText(command, isWhole, found?.protocol);
  }, code);
}

function version(): Chosen {
  return print(async () => (await import('./terminal.ts')).versionText(), exitCodes.holds);
}

function print(text: () => Promise<string>, code: ExitCode): Chosen {
  return {
    run: async () => {
      const { writeOut } = await import('./terminal.ts');
      writeOut(await text());
      return code;
    },
  };
}

async function parseOptions(
  command: CommandDeclaration,
  argv: readonly string[],
): Promise<CommandInput> {
  requireNoBlank(argv);
  if (command.takesParameters) {
    const given = inputOf(command, argv, []);
    // Until the parameters are known, the value of one may look like an argument.
    if (given.arguments.length === 0) return given.withParameters([]);
    if (given.arguments.length === 1) return given;
    await chooseXState();
    const { isSpecName } = await import('./load/specs.ts');
    const argument = given.arguments.find((one) => existsSync(one) || isSpecName(one));
    return { ...given, argument: argument ?? given.argument };
  }
  const given = inputOf(command, argv, []).withParameters([]);
  const [unknown] = Object.keys(given.parameters);
  if (unknown === undefined) return given;
  const { unknownOption } = await import('./options/unknown-option.ts');
  throw unknownOption(given, unknown);
}

function inputOf(
  command: CommandDeclaration,
  argv: readonly string[],
  parameters: readonly string[],
): CommandInput {
  const { args, options: all } = parse(argv, parameters);
  const own = optionNames(command);
  const options: Record<string, unknown> = {};
  const others: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(all)) {
    const option = own.find((one) => name === secondName(one) || name === one);
    if (option === undefined || (name === option && parameters.includes(name))) {
      others[name] = value;
    } else options[option] = option in options ? [options[option], value].flat() : value;
  }
  const [, ...named] = args;
  return {
    command: command.name,
    argument: named[0] ?? '',
    arguments: named,
    options,
    parameters: others,
    known: own.map((name) => (parameters.includes(name) ? secondName(name) : name)),
    argv,
    withParameters: (names) => {
      const given = inputOf(command, argv, names);
      requireNoValue(argv, given.arguments);
      requireArguments(command, given.arguments);
      return given;
    },
  };
}

/** The names of a command's own options and their aliases, in camelCase. */
function optionNames({ sections }: CommandDeclaration): readonly string[] {
  return sections.flatMap(({ options }) => options).flatMap(namesOf);
}

/** An unset variable leaves an empty value, which cac parses as 0. */
function requireNoBlank(argv: readonly string[]): void {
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

/** cac parses the value in `--json=yes` as a separate argument, although the option has no value. */
function requireNoValue(argv: readonly string[], args: readonly string[]): void {
  for (const word of argv) {
    const [, option, value = ''] = /^(--[^=]+)=(.*)$/s.exec(word) ?? [];
    if (option === undefined || argv.includes(value) || !args.includes(value)) continue;
    throw new FaultlineError(
      'FL601',
      `The option "${option}" takes no value, but has "${value}".`,
      `write ${option}.`,
    );
  }
}

function requireArguments(
  { name, argument: wanted }: CommandDeclaration,
  given: readonly string[],
): void {
  const most = wanted === undefined ? 0 : wanted.endsWith('…>') ? Infinity : 1;
  const tooMany = given[most];
  if (tooMany !== undefined) {
    throw new FaultlineError(
      'FL601',
      `"${name}" takes ${wanted === undefined ? 'no argument' : `one ${wanted.replace(/[[\]]/g, '')}`}, but there is also "${tooMany}".`,
      `remove it; if it is the value of an option, write --option=${tooMany}.`,
    );
  }
  if (wanted === undefined || wanted.startsWith('[') || given.length > 0) return;
  throw new FaultlineError(
    'FL601',
    `"${name}" needs a ${wanted}.`,
    `write \`npx faultline ${name} ${wanted}\`, with the ${wanted} before the options; ${whereFrom(wanted)}.`,
  );
}

function whereFrom(wanted: string): string {
  if (wanted.startsWith('<lesson')) return 'the lab shows the id of a lesson in its address';
  return wanted.startsWith('<spec')
    ? '`npx faultline list` lists the specs'
    : '`npx faultline check <spec> --save <folder>` writes traces';
}
