import { existsSync } from 'node:fs';
import { FaultlineError } from '../base/errors.ts';
import { commands, type Command } from './command-table.ts';
import { listOptions, type CommandDeclaration } from './options/declaration.ts';
import {
  secondName,
  writtenOption,
  type CommandInput,
  type WrittenOption,
  type WrittenValue,
} from './options/options.ts';
import { exitCodes, type ExitCode } from './exit.ts';
import {
  camelCase,
  parseArgv,
  requireNoBlank,
  takesNoValue,
  withRepetition,
  type ParsedArgv,
} from './options/parse-argv.ts';
import { mayNeedFactory, UnguardedFactoryError } from './load/factories.ts';
import type { GuardReason } from './load/processes/run-module.ts';
import { attemptText, guard, reportAttempts } from './load/guard.ts';
import { chooseXState, otherXStateText } from './load/xstate-version.ts';

/** The command line of any command. */
type AnyInput = CommandInput<Record<string, unknown>>;

/** The command that the user chose. */
export interface Chosen {
  readonly run: () => Promise<ExitCode>;
}

/**
 * Reads a command line.
 *
 * @param argv - The words after `faultline`.
 * @throws FaultlineError `FL601` for a command or an option that does not exist.
 */
export async function parseCommandLine(argv: readonly string[]): Promise<Chosen> {
  // A switch may precede the command, and each command has its own switches. So try parsing as each
  // command whose name occurs in the arguments.
  const { args, options } =
    commands
      .filter(({ name }) => argv.includes(name))
      .map((command) => ({ command, ...parseFor(command, argv) }))
      .findLast(({ command, args }) => args[0] === command.name) ?? parseFor(undefined, argv);
  const [name, ...rest] = args;
  const isWhole = isOn(options.get('all'));
  if (name === 'help') return helpOn(await find(rest[0]), isWhole, exitCodes.holds);
  const command = await find(name);
  if (isOn(options.get('help'))) {
    const spec = command?.argument === '<spec>' ? rest[0] : options.get('spec');
    const named = command?.takesParameters === true ? spec : undefined;
    return helpOn(command, isWhole, exitCodes.holds, named);
  }
  if (command === undefined) {
    // A script that omits the command must not succeed, because nothing was checked.
    return isOn(options.get('version')) ? version() : helpOn(undefined, false, exitCodes.refused);
  }
  const given = await parseOptions(command, argv);
  return {
    run: async () => {
      try {
        await chooseXState();
        return await runCommand(command, given);
      } catch (error) {
        throw refusalOf(error) ?? error;
      } finally {
        const { writeOut } = await import('./terminal.ts');
        reportAttempts((attempt) => writeOut(attemptText(attempt), process.stderr));
      }
    },
  };
}

/**
 * Runs a command. If a function in the user's file must be called to get the machine, the command
 * runs in a sandboxed child process instead.
 */
async function runCommand(command: Command, given: AnyInput): Promise<ExitCode> {
  const { written, argv } = given;
  const needsNetwork = ['lab', 'run'].includes(command.name) || written.cluster !== undefined;
  const canMove = !guard.isOn && !needsNetwork;
  const runGuarded = async (reason: GuardReason) =>
    (await import('./load/processes/run-module.ts')).runGuardedCommand(argv, reason);
  // `docs` starts its own sandbox, and `--watch` starts a separate command for each version of the
  // file.
  const isSingle = command.name !== 'docs' && !written.watch && given.arguments.length <= 1;
  const spec = String(written.spec?.value ?? given.argument);
  if (canMove && isSingle && mayNeedFactory(spec)) return runGuarded('factory');
  try {
    const code = await (await command.load())(given);
    await sayWhichXState(given);
    return code;
  } catch (error) {
    if (canMove && error instanceof UnguardedFactoryError) return runGuarded('second run');
    throw error;
  }
}

/**
 * Prints which version of XState was used, after the result, if the user's project has another
 * version.
 */
async function sayWhichXState({ command, written }: AnyInput): Promise<void> {
  const text = otherXStateText();
  if (text === undefined) return;
  const { writeOut } = await import('./terminal.ts');
  const hasFormat = ['json', 'format', 'mermaid'].some((name) => written[name] !== undefined);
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

/**
 * Parses a command line as a command reads it, or as `faultline` itself does.
 *
 * @param parameters - The spec's parameters. An option with the same name as one of them must be
 *   written as `--option:name`.
 */
function parseFor(
  command: Command | undefined,
  argv: readonly string[],
  parameters: readonly string[] = [],
): ParsedArgv {
  const isFree = (name: string) => !parameters.includes(name);
  const own = (command === undefined ? [] : listOptions(command))
    .filter(([, { value }]) => value === undefined)
    .map(([name]) => name);
  // `--all` is a switch only together with `--help`. Otherwise it can only be a parameter of the
  // spec.
  const isHelp = argv.some((word) => ['help', '--help', '-h'].includes(word));
  const switches = new Set([
    ...(isHelp ? ['help', 'all'] : ['help']),
    ...['version', 'color', ...own].filter(isFree),
    ...own.map(secondName),
  ]);
  const letters = new Map([['h', 'help']]);
  if (isFree('v') && isFree('version')) letters.set('v', 'version');
  return parseArgv(argv, { switches, letters, parameters });
}

async function find(name: string | undefined): Promise<Command | undefined> {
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
    // The help must work even if the spec has errors.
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

async function parseOptions(command: Command, argv: readonly string[]): Promise<AnyInput> {
  requireNoBlank(argv);
  if (command.takesParameters) {
    const given = inputOf(command, argv, []);
    // Until the spec is loaded and its parameters are known, a parameter's value may be mistaken
    // for a positional argument.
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
  command: Command,
  argv: readonly string[],
  parameters: readonly string[],
): AnyInput {
  const { args, options: all } = parseFor(command, argv, parameters);
  const declared = listOptions(command);
  const names = declared.map(([name]) => name);
  const written = new Map<string, WrittenOption>();
  const others = new Map<string, WrittenValue>();
  for (const [typed, value] of all) {
    const name = typed.startsWith(secondName('')) ? typed.slice(secondName('').length) : typed;
    const before = written.get(name)?.value;
    if (parameters.includes(typed) || !names.includes(name))
      others.set(findParameter(parameters, typed) ?? typed, value);
    else
      written.set(name, {
        name,
        value: before === undefined ? value : withRepetition(before, value),
      });
  }
  const options = {};
  for (const [key, option] of declared) {
    Object.defineProperty(options, key, {
      enumerable: true,
      get: () => (written.has(key) ? option.read(written.get(key)!.value, key) : undefined),
    });
  }
  const [, ...named] = args;
  return {
    command: command.name,
    argument: named[0] ?? '',
    arguments: named,
    options,
    written: Object.fromEntries(written),
    parameters: Object.fromEntries(others),
    known: names.map((name) => (parameters.includes(name) ? secondName(name) : name)),
    argv,
    withParameters: (names) => {
      const given = inputOf(command, argv, names);
      requireNoValue(command, given);
      requireArguments(command, given.arguments);
      return given;
    },
  };
}

/**
 * Finds the parameter of a spec that a typed option means. A parameter may have a hyphen, such as
 * `phase1-quorum`.
 */
function findParameter(parameters: readonly string[], typed: string): string | undefined {
  return parameters.includes(typed) ? typed : parameters.find((name) => camelCase(name) === typed);
}

/** Rejects `--json=yes`, even if the command never reads the switch. */
function requireNoValue(command: Command, { written, known, argv }: AnyInput): void {
  for (const [name, option] of listOptions(command)) {
    const value = written[name]?.value;
    if (option.value !== undefined || typeof value !== 'string') continue;
    throw takesNoValue(writtenOption(argv, known.includes(name) ? name : secondName(name)), value);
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
      `"${name}" takes ${wanted === undefined ? 'no argument' : `one ${wanted.replace(/[[\]]/g, '')}`}, but got the extra argument "${tooMany}".`,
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
