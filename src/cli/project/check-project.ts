import { relative } from 'node:path';
import type { CheckJson } from '../../report/formats/check-json.ts';
import { copiesText, coveredText } from '../../report/text/covering-text.ts';
import { commonScope, scopeText } from '../../report/text/scope-text.ts';
import { optionsText } from '../../report/text/offer-text.ts';
import { runsText } from '../../report/text/growth-text.ts';
import { findingLines, machineSummary } from '../../report/text/machine-text.ts';
import {
  counted,
  glyphsFor,
  hang,
  jsonText,
  onOneLine,
  shellWord,
} from '../../report/text-layout.ts';
import type { CheckInput } from '../commands/check-options.ts';
import { blockedAttempts, type BlockedAttempt } from '../load/guard.ts';
import {
  findOtherOption,
  flagOf,
  refuseOption,
  residentLimit,
  secondName,
  type CommandInput,
} from '../options/options.ts';
import { endingSignals, exitCodes, type ExitCode } from '../exit.ts';
import { textOptions, writeOut } from '../terminal.ts';
import { printText } from '../trace-files.ts';
import { interruptedText, machinesOf, readFiles } from '../load/project/read-files.ts';
import { runModule, type ProcessOptions } from '../load/processes/run-module.ts';
import { runProcesses } from '../load/processes/process-jobs.ts';
import { progressLine } from '../progress.ts';
import { isFolderOrGlob, makesCharts, nothingIn, sourceFiles } from './source-files.ts';

/** The result for a folder, a glob or several files. */
interface ProjectJson {
  /** An entry for each machine and protocol, and for each file that couldn't be read. */
  readonly checks: readonly ProjectEntry[];
  /** The side effects of your files that Faultline has blocked. Present only if there are some. */
  readonly blocked?: readonly BlockedAttempt[];
}

/** The check of one machine or protocol, or why there is none. */
interface ProjectEntry {
  /** The argument of `faultline check` that repeats this check. */
  readonly spec: string;
  /** The exit code of this check. */
  readonly code: number;
  /** The result, if the check has one. */
  readonly check?: CheckJson | undefined;
  /** Why there is no result. */
  readonly problem?: string | undefined;
}

/** The options that mean the same for every machine. */
const sharedOptions = [
  'statesMax',
  'depthMax',
  'eventsMax',
  'copiesMax',
  'roundsMax',
  'sampledAfterMs',
  'memoryMax',
  'timeMax',
  'stuck',
  'ignored',
  'size',
  'restore',
  'search',
] as const;
const ownOptions = ['json', 'color', 'ascii', 'verbose', 'workers'] as const;

/** `faultline check` for folders and globs: a line for each machine and protocol. */
export async function checkProject(given: CheckInput): Promise<ExitCode> {
  const other = findOtherOption(given, [...sharedOptions, ...ownOptions]);
  if (other !== undefined) refuseOption(other, 'leave it out, or check a single file.');
  const paths = given.arguments.flatMap((one) =>
    isFolderOrGlob(one, []) ? sourceFiles(one).paths : [one].filter(makesCharts),
  );
  const interruption = new AbortController();
  const { signal } = interruption;
  for (const name of endingSignals) process.on(name, () => interruption.abort());
  const line = progressLine<readonly string[]>(process.stderr, (lines) => lines.join('\n'));
  const limits = {
    workersMax: given.options.workers,
    residentMax: residentLimit(given),
    onProgress: line.update,
  };
  const files = await readFiles([...new Set(paths)], undefined, { ...limits, signal }).finally(
    line.erase,
  );
  const machines = machinesOf(files);
  const children = new Set(machines.flatMap(({ actors }) => actors.map(({ machine }) => machine)));
  const protocols = new Map(
    files.flatMap(({ path, protocols }) => protocols.map(({ key, id }) => [key, `${path}#${id}`])),
  );
  const left: readonly ProjectEntry[] = [
    ...files.flatMap(({ path, problems }) =>
      problems.map((problem) => ({
        spec: path,
        code: problem === interruptedText ? exitCodes.interrupted : exitCodes.refused,
        problem,
      })),
    ),
    // Don't check a child machine that has no name of its own. It is explored as part of its
    // parent.
    ...machines
      .filter(({ spec, key }) => spec === undefined && !children.has(key))
      .map(({ file, line, title }) => ({
        spec: `${relative('.', file)}:${line}`,
        code: exitCodes.unknown,
        problem: `not checked: export the machine "${title}".`,
      })),
  ];
  const tasks = [
    ...machines.flatMap(({ spec }) => (spec === undefined ? [] : [{ spec, omitted: 'size' }])),
    ...[...new Set(protocols.values())].map((spec) => ({ spec, omitted: 'restore' })),
  ];
  if (tasks.length + left.length === 0) throw nothingIn(given.arguments);
  const isJson = given.options.json === true;
  const lines: ProjectEntry[] = [];
  const jobs = tasks.map(({ spec, omitted }) => {
    const names = sharedOptions.filter((name) => name !== omitted);
    const argv = argvFor(given, names);
    return {
      name: spec,
      task: (options: ProcessOptions) => checkApart(spec, argv, { ...options, signal }),
    };
  });
  for (const pending of [...runProcesses(jobs, limits), ...left]) {
    lines.push(await pending);
    line.erase();
    if (!isJson) writeOut(lineText(lines.at(-1)!, given));
  }
  const blocked = blockedAttempts();
  const json: ProjectJson = { checks: lines, ...(blocked.length > 0 && { blocked }) };
  if (isJson) await printText(jsonText(json));
  else writeOut(lastLines(lines));
  if (signal.aborted) return exitCodes.interrupted;
  const worst = [exitCodes.violated, exitCodes.refused, exitCodes.unknown] as const;
  return worst.find((code) => lines.some((line) => line.code === code)) ?? exitCodes.holds;
}

/** Writes some options of a command as arguments for another command. */
export function argvFor<Values>(
  { written }: CommandInput<Values>,
  names: readonly (keyof NoInfer<Values> & string)[],
): readonly string[] {
  return names.flatMap((name) => {
    const value = written[name]?.value;
    const flag = flagOf(secondName(name));
    if (value === undefined || value === false) return [];
    return value === true ? [flag] : [flag, String(value)];
  });
}

/**
 * Runs `faultline check` for one spec in its own sandboxed process, so that the result is the same
 * as if the user had run that command.
 */
export async function checkApart(
  spec: string,
  argv: readonly string[],
  options: ProcessOptions,
): Promise<ProjectEntry> {
  const { code, stdout, stderr } = await runModule(
    'cli/project/check-worker',
    ['check', spec, '--option:json', ...argv],
    options,
  );
  if (code !== null && code <= exitCodes.unknown && stdout.startsWith('{')) {
    const check = JSON.parse(stdout) as CheckJson | { readonly error: unknown };
    // A spec that uses a name that can never exist gets the exit code for an invalid spec, but
    // still has a result.
    if ('verdict' in check) return { spec, code, check };
  }
  if (options.signal?.aborted === true && code !== exitCodes.refused) {
    const isWhole = code === exitCodes.interrupted && stdout.startsWith('{');
    const found = isWhole
      ? { check: JSON.parse(stdout) as CheckJson }
      : { problem: interruptedText };
    return { spec, code: exitCodes.interrupted, ...found };
  }
  const problem = /^\[FL\d+\][^]*/m.exec(stderr)?.[0] ?? 'The check ended without a result.';
  return {
    spec,
    code: code === exitCodes.unknown ? code : exitCodes.refused,
    problem: problem.trim(),
  };
}

function lineText({ spec, code, check, problem = '' }: ProjectEntry, given: CheckInput): string {
  const options = textOptions(given);
  const { columns, unicode, palette } = options;
  const glyphs = glyphsFor(unicode);
  const problems = check?.machine?.findings.filter(({ severity }) => severity !== 'note') ?? [];
  const [sign, paint] =
    code === exitCodes.violated || code === exitCodes.refused
      ? [glyphs.bad, palette.bad]
      : code !== exitCodes.holds ||
          problems.length > 0 ||
          tookNoTransition(check) ||
          isDoubted(check)
        ? ['!', palette.warn]
        : [glyphs.good, palette.good];
  const says = check === undefined ? problem.split(/\n\s*Fix:/)[0]! : resultText(check);
  const cut = check !== undefined && code === exitCodes.interrupted ? 'interrupted: ' : '';
  const text = onOneLine(`${spec}: ${cut}${says.replaceAll(/\s+/g, ' ')}`);
  // Keep each machine's result on one line, so that the output is easy to grep. Only errors are
  // wrapped.
  const lines = check === undefined ? hang(`${sign} `, text, columns) : [`${sign} ${text}`];
  const all = [...lines, ...findingLines(problems, namedMax, options)];
  return `${paint(sign)}${all.join('\n').slice(sign.length)}\n`;
}

/** How many findings of a kind are named below the line of a machine. */
const namedMax = 3;

function tookNoTransition(check: CheckJson | undefined): boolean {
  return check?.machine?.reached.transitions.count === 0;
}

function isDoubted(check: CheckJson | undefined): boolean {
  return check?.machine === undefined && check?.doubts !== undefined && check.properties.length > 0;
}

function resultText(check: CheckJson): string {
  const { machine, verdict, distinctStates, ending, constrainedStates, properties } = check;
  if (machine !== undefined) {
    const isWhole = ending === 'complete' && constrainedStates === 0;
    return (
      machineSummary(machine, distinctStates) +
      (isWhole || distinctStates === 0 ? '' : ' (there are more states)') +
      (tookNoTransition(check) && distinctStates > 0 ? '; no transition was taken' : '')
    );
  }
  if (properties.length === 0) return `no properties to check, ${counted(distinctStates, 'state')}`;
  const broken = properties.filter(
    (one) => one.verdict === 'violated' && one.expected !== 'violated',
  );
  const names = broken.length === 0 ? '' : ` (${broken.map(({ name }) => name).join(', ')})`;
  const doubts = isDoubted(check) && broken.length === 0 ? `. ${check.doubts![0]!.text}` : '';
  const covered =
    verdict === 'holds' ? coveredText({ ...check, model: check }) : copiesText(properties);
  const { grid, budgets } = commonScope(check) ?? {};
  const scope = { ...(grid && { grid }), ...(budgets && { budgets }) };
  const moments = (grid ?? budgets) ? `, ${scopeText({ ...check, model: check }, scope)}` : '';
  const size = check.bound ? runsText(check.bound) : counted(distinctStates, 'state');
  const leftOut = leftOutText(check);
  const told = leftOut === '' ? doubts : doubts.replace(/\.$/, '');
  return `${verdict}${names}${moments}${covered}, ${size}${told}${leftOut}`;
}

/**
 * Describes the faults that a check didn't try, and the bound that it suggests to get a verdict.
 */
function leftOutText({ untried = [], acceptWith }: CheckJson): string {
  const faults = untried.length > 0 ? `. Not tried: ${untried.join(', ')}` : '';
  return faults + (acceptWith ? `. To accept this bound: ${optionsText(acceptWith)}` : '');
}

function lastLines(lines: readonly ProjectEntry[]): string {
  const checked = lines.filter(({ check }) => check !== undefined);
  const left = lines.length - checked.length;
  const cut = checked.filter(({ code }) => code === exitCodes.interrupted).length;
  const counts = [
    `${checked.length - cut} checked`,
    ...(cut === 0 ? [] : [`${cut} interrupted`]),
    ...(left === 0 ? [] : [`${left} not checked`]),
  ];
  const count = `\n${counts.join(', ')}.`;
  const hasProblem = ({ check }: ProjectEntry) =>
    check?.machine?.findings.some(({ severity }) => severity !== 'note');
  const example =
    checked.find(({ code }) => code !== exitCodes.holds) ?? checked.find(hasProblem) ?? checked[0];
  if (example === undefined) return `${count}\n`;
  return `${count} For details:\n  npx faultline check ${shellWord(example.spec)}\n`;
}
