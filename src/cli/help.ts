import { wrap } from '../report/text-layout.ts';
import { shownParameters, rangeOf } from '../protocol/parameters.ts';
import type { Protocol } from '../protocol/protocol.ts';
import { commandGroups, commands } from './command-table.ts';
import type { CommandDeclaration, OptionDeclaration } from './options/declaration.ts';
import { flagFor, flagOf } from './options/options.ts';
import { exitCodes } from './exit.ts';

/**
 * The help of one command, or of `faultline` itself.
 *
 * @param isWhole - Whether to show advanced options, too.
 * @param protocol - The one that the user named, if any. The help then lists its parameters.
 */
export function helpText(
  command: CommandDeclaration | undefined,
  isWhole: boolean,
  protocol?: Protocol,
): string {
  const lines = command === undefined ? generalHelp() : commandHelp(command, isWhole, protocol);
  return lines.join('\n') + '\n';
}

function generalHelp(): readonly string[] {
  // The short usage shows only the command's first argument.
  const shortUsage = (command: CommandDeclaration) => usageOf(command).replace(/> .*/, '>');
  const width = Math.max(...commands.map((command) => shortUsage(command).length));
  return [
    'Faultline checks distributed protocols written as XState statecharts.',
    'It also checks single XState machines for errors and dead ends. To find races in',
    'async code, call expectEveryInterleaving from faultline/testing in a test.',
    '',
    'Usage',
    '  faultline <command> [options]',
    ...Object.entries(commandGroups).flatMap(([title, group]) => [
      '',
      title,
      ...columns(group.map((command) => [shortUsage(command).padEnd(width), command.says])),
    ]),
    '',
    'Options',
    ...columns([
      ['-h, --help', 'print this help, or the help of a command'],
      ['--help --all', 'print all options of a command'],
      ['-v, --version', 'print the version'],
    ]),
    '',
    'Example',
    '  npx faultline check two-phase-commit --size tiny',
  ];
}

function commandHelp(
  command: CommandDeclaration,
  isWhole: boolean,
  protocol?: Protocol,
): readonly string[] {
  const parameters = protocol?.parameters ?? {};
  const advanced = isWhole ? [] : command.sections.filter((section) => section.isAdvanced);
  const shown = command.sections.filter((section) => !advanced.includes(section));
  const more = advanced.map(({ title }) => title.toLowerCase()).join(', ');
  const allNotes = [...command.notes, ...exitHelp(command)];
  const notesEnd = advanced.length === 0 ? -1 : allNotes.indexOf('');
  const notes = notesEnd < 0 ? allNotes : allNotes.slice(0, notesEnd);
  return [
    command.says,
    '',
    'Usage',
    `  faultline ${usageOf(command)} [options]`,
    ...(protocol === undefined ? [] : parameterHelp(protocol)),
    ...shown.flatMap(({ title, options }) => [
      '',
      title,
      ...columns(
        Object.entries(options).map(([name, option]) => [
          flagsOf(name, option, parameters),
          option.says,
        ]),
      ),
    ]),
    ...(more === '' ? [] : ['', ...wrap(`--help --all shows more: ${more}.`, widthMax)]),
    ...(notes.length === 0 ? [] : ['', ...notes]),
    '',
    command.examples.length === 1 ? 'Example' : 'Examples',
    ...command.examples.map((example) => `  ${example}`),
  ];
}

function parameterHelp({ title, parameters }: Protocol): readonly string[] {
  const rows = shownParameters(parameters).map(([name, parameter]) => {
    const { says, default: value } = parameter;
    const about = `${rangeOf(parameter)} (default: ${String(value)})`;
    return [`${flagOf(name)} <value>`, says === undefined ? about : `${says}: ${about}`] as const;
  });
  return rows.length === 0 ? [] : ['', `Parameters of ${title}`, ...columns(rows)];
}

/**
 * The flags of an option in the help. If the spec has a parameter of the same name, the option is
 * written as `--option:name`.
 */
function flagsOf(
  name: string,
  { short, prefix, value }: OptionDeclaration,
  parameters: object,
): string {
  if (short !== undefined) return `-${short}, ${flagOf(name)}`;
  const flag = flagFor(name, parameters).replace(/^--(?:\w+:)?/, `$&${prefix ?? ''}`);
  return value === undefined ? flag : `${flag} ${value}`;
}

function exitHelp({ exits = {} }: CommandDeclaration): readonly string[] {
  const lines = Object.entries(exitCodes).flatMap(([name, code]) => {
    const says = exits[name as keyof typeof exitCodes]?.split('\n') ?? [];
    return says.map((line, index) => `  ${String(index === 0 ? code : '').padEnd(5)}${line}`);
  });
  return lines.length === 0 ? [] : ['', 'Exit code', ...lines];
}

function usageOf({ name, argument }: CommandDeclaration): string {
  return argument === undefined ? name : `${name} ${argument}`;
}

/**
 * The maximum width of the help, in columns. It fits a terminal, and a code block in the
 * documentation.
 */
const widthMax = 80;

function columns(rows: readonly (readonly [left: string, right: string])[]): readonly string[] {
  const width = Math.max(...rows.map(([left]) => left.length));
  return rows.flatMap(([left, right]) =>
    wrap(right, widthMax - width - 4).map(
      (line, index) => `  ${(index === 0 ? left : '').padEnd(width)}  ${line}`,
    ),
  );
}
