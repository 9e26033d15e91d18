import { commands } from '../../src/cli/command-table.ts';
import { precedenceNote, specNote } from '../../src/cli/options/shared-options.ts';
import { hang } from '../../src/report/text-layout.ts';
import { warmFaultline } from '../../model-tests/interfaces/cli/support/warm.ts';
import type { GeneratedPage } from './generated-page.ts';

/**
 * The command-line reference, generated from the help of each command. It explains the options of
 * `check` and the shared options, and only names the other options.
 */
export const commandPage: GeneratedPage = {
  path: 'docs/reference/cli.md',
  render: async () => {
    const names = commands.map(({ name }) => name);
    const helps = await Promise.all(
      names.map(async (name) => ({ name, ...(await warmFaultline([name, '--help', '--all'])) })),
    );
    const all = helps.map(({ name, stdout }) => ({ name, parts: stdout.trimEnd().split('\n\n') }));
    const partsOfCheck = all.find(({ name }) => name === 'check')!.parts;
    const groups = partsOfCheck.filter((part) => sharedTitles.includes(titleOf(part)));
    const notes = [specNote, precedenceNote].map((lines) => lines.join('\n'));
    const options = all.flatMap(({ parts }) =>
      parts.filter((part) => isOptions(part) && !groups.includes(part)).flatMap(rowsOf),
    );
    const repeated = options.filter((row) => sharedFlags.includes(flagIn(row)));
    const others = sharedFlags.map((flag) => repeated.find((row) => flagIn(row) === flag)!);
    const sharedRows = new Set([...groups.flatMap(rowsOf), ...others].map(flat));
    const sections = all.map(({ name, parts: [says, usage, ...parts] }) => {
      const own = parts.filter((part) => !groups.includes(part) && !notes.includes(part));
      const isShared = (row: string) => sharedRows.has(flat(row));
      const isOmitted = (row: string) =>
        isShared(row) || isSharedExit(row) || flagIn(row) === '-h,';
      const rest = own.flatMap((part) => withoutRows(part, isOmitted));
      const shown = name === 'check' ? rest : summarize(rest);
      return [
        `## ${name}`,
        says,
        block([rowsOf(usage!).join().trim(), ...shown].join('\n\n')),
      ].join('\n\n');
    });
    const page = [
      '# Command line',
      'This page explains the options of `check` and the [shared options](#shared-options). Add `--help --all` to a command to see all options that it takes, with examples. `npx faultline --version` prints the version. [JSON fields](json.md) describes the output of `--json`.',
      asProse(specNote),
      ...sections,
      '## Shared options',
      block([...groups, ['Other', ...others.flatMap(realigned)].join('\n')].join('\n\n')),
      asProse(precedenceNote),
      '## Shared exit codes',
      sharedExits.join('\n'),
    ];
    return `${page.join('\n\n')}\n`;
  },
};

/**
 * Reduces the parts of a command's help to its flags, and its exit codes unless 0 is the only one.
 */
function summarize(parts: readonly string[]): readonly string[] {
  const flags = parts.filter(isOptions).flatMap(rowsOf).map(flagIn);
  return [
    ['Options', ...hang('  ', flags.join(', '), 80)].join('\n'),
    ...parts.filter((part) => titleOf(part) === 'Exit code' && rowsOf(part).length > 1),
  ];
}

const sharedTitles = ['Model', 'Faults', 'Time'];
const sharedFlags = ['--memory-max', '--theme', '--ascii', '--no-color'];
const sharedExits = [
  '| code | meaning |',
  '| --- | --- |',
  "| 2 | The command line or an input is invalid, or Faultline can't use a file, port or process. |",
  '| 130 | Ctrl-C, SIGTERM or SIGHUP stopped the command. `check`, `walk`, `run`, `mutate` and `validate` first print their results so far, and `docs` keeps its finished checks. |',
  '| 141 | The program that reads the output, such as `head`, closed the pipe. |',
];

function isSharedExit(row: string): boolean {
  return /^ {2}(?:2 |141 |130 )/.test(row);
}

function isOptions(part: string): boolean {
  return part.includes('\n  -');
}

function titleOf(part: string): string {
  return part.split('\n', 1)[0]!;
}

/** The options or exit codes below a title, each with its continuation lines. */
function rowsOf(part: string): readonly string[] {
  return part.split(/\n(?= {2}\S)/).slice(1);
}

/** A part of the help without some rows, or nothing if only its title would remain. */
function withoutRows(part: string, isOmitted: (row: string) => boolean): readonly string[] {
  if (!rowsOf(part).some(isOmitted)) return [part];
  const rows = rowsOf(part).filter((row) => !isOmitted(row));
  return rows.length === 0 ? [] : [[titleOf(part), ...rows].join('\n')];
}

function flagIn(row: string): string {
  return flat(row).split(' ', 1)[0]!;
}

function flat(row: string): string {
  return row.trim().replaceAll(/\s+/g, ' ');
}

function realigned(row: string): readonly string[] {
  const [flag = '', ...says] = row.trim().split(/\s{2,}/);
  return hang(`  ${flag}`.padEnd(22), says.join(' '), 80);
}

function asProse(lines: readonly string[]): string {
  return lines.join(' ').replaceAll(/<spec>|--[\w:<>]+/g, '`$&`');
}

function block(text: string): string {
  return `\`\`\`text\n${text.trimEnd()}\n\`\`\``;
}
