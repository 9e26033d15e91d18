import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, extname, join } from 'node:path';
import { listed, movesOf, openLeaves } from '../machine/transitions.ts';
import { stateName } from '../machine/structure.ts';
import type { CheckResult } from '../check/check.ts';
import type { MachineFinding } from '../machine/finding.ts';
import { eventTypesOf } from '../engine/statechart/event-types.ts';
import type { FoundSpec } from './load/specs.ts';

/**
 * Adds to the findings about a machine which of its events nothing in its project sends, and which events its file
 * declares but no state handles.
 *
 * Cost: reads the source files of the project, up to {@link limits}.
 */
export function withProjectEvents(result: CheckResult, { file, protocol }: FoundSpec): CheckResult {
  const { machine } = result;
  const chart = protocol.machine?.chart;
  if (machine === undefined || chart === undefined) return result;
  const { named } = eventTypesOf(chart);
  const own = readFileSync(file, 'utf8');
  const others = named.length === 0 ? undefined : sourcesAround(file);
  const hints = [
    ...(others === undefined ? [] : unsentHints(chart, named, [...others, codeIn(own)])),
    ...unhandledHints(named, own),
  ];
  if (hints.length === 0) return result;
  return { ...result, machine: { ...machine, findings: [...machine.findings, ...hints] } };
}

type Chart = NonNullable<FoundSpec['protocol']['machine']>['chart'];

function hint(state: string | null, names: readonly string[], detail: string): MachineFinding {
  return { kind: 'hint', severity: 'note', state, names, detail };
}

/** Events that no code names. If most are like that, the program sends them in another way. */
function unsentHints(
  chart: Chart,
  named: readonly string[],
  texts: readonly string[],
): readonly MachineFinding[] {
  const prefixes = texts.flatMap((text) =>
    [...text.matchAll(/`([\w.-]+)\$\{/g)].map(([, prefix]) => prefix!),
  );
  const isSent = (type: string) =>
    prefixes.some((prefix) => type.startsWith(prefix)) ||
    texts.some((text) => ["'", '"', '`'].some((sign) => text.includes(sign + type + sign)));
  const unsent = named.filter((type) => !isSent(type));
  if (unsent.length === 0 || unsent.length * 2 > named.length) return [];
  const moves = movesOf(chart);
  const closed = openLeaves(chart).filter((state) => {
    const own = moves.filter(({ source, target }) => source === state && target.length > 0);
    return own.length > 0 && own.every(({ type }) => unsent.includes(type));
  });
  const effect =
    closed.length === 0 ? '' : `, which alone leads out of ${listed(closed.map(stateName))}`;
  return [
    hint(
      closed[0] === undefined ? null : stateName(closed[0]),
      unsent,
      `nothing in the project sends ${listed(unsent)}${effect}`,
    ),
  ];
}

/** Events of the types that a file declares, without a transition. */
function unhandledHints(named: readonly string[], own: string): readonly MachineFinding[] {
  const isLoud = (type: string) => type === type.toUpperCase();
  const declared = [...own.matchAll(/\{\s*type:\s*(["'])([\w.:/ -]+)\1/g)].map(
    ([, , type]) => type!,
  );
  const unhandled = [...new Set(declared)].filter((type) => {
    if (/^(?:parallel|final|history)$/.test(type)) return false;
    const uses = own.split(type).length - 1;
    const declarations = declared.filter((one) => one === type).length;
    return !named.includes(type) && uses === declarations && named.some(isLoud) === isLoud(type);
  });
  const isWhole = declared.filter((type) => named.includes(type)).length * 2 > named.length;
  if (!isWhole || unhandled.length === 0 || unhandled.length > unhandledMax) return [];
  return [hint(null, unhandled, `no state handles ${listed(unhandled)}`)];
}

const unhandledMax = 3;

/** The code of a machine's own file that may send events: not its types, its transitions and its comparisons. */
function codeIn(text: string): string {
  const sends = /\b(?:send|raise|emit|sendBack|sendTo|sendParent|enqueue|forward)\w*\s*\([^;]*/g;
  return [...text.matchAll(sends)].map(([code]) => code).join('\n');
}

/** More files than this take longer than a check. */
const limits = { files: 3000, bytes: 500_000 };

const sources = /^\.(?:[cm]?[jt]sx?|vue|svelte|astro|mdx?|html)$/;
const tests =
  /[.-](?:test|spec|stories|cy)\.|^(?:tests?|__\w+__|e2e|cypress|node_modules|dist|build|out|coverage|vendor)$/;

/** The texts of the other source files in a project, except tests. Undefined if there are too many, or no project. */
function sourcesAround(file: string): readonly string[] | undefined {
  const root = projectOf(file);
  if (root === undefined) return undefined;
  const texts: string[] = [];
  const folders = [root];
  // The list grows while it is visited.
  for (const folder of folders) {
    for (const entry of readdirSync(folder, { withFileTypes: true })) {
      const path = join(folder, entry.name);
      if (entry.name.startsWith('.') || tests.test(entry.name) || path === file) continue;
      if (entry.isDirectory()) folders.push(path);
      else if (sources.test(extname(path)) && statSync(path).size <= limits.bytes) {
        texts.push(withoutHandlers(readFileSync(path, 'utf8')));
      }
      if (texts.length > limits.files) return undefined;
    }
  }
  return texts;
}

/** Leaves out where code names an event without sending it: a member of a union, a transition, a comparison. */
function withoutHandlers(text: string): string {
  return text
    .replaceAll(/\|\s*\{\s*(?:readonly\s+)?type:\s*(["'])[^"'\n]*\1/g, '')
    .replaceAll(/(["'])[\w.:/-]+\1\s*:/g, '')
    .replaceAll(/(?:[!=]==?|\bcase)\s*(["'])[^"'\n]*\1/g, '');
}

/** The folder of the repository, or of the package if there is none. */
function projectOf(file: string): string | undefined {
  const folders: string[] = [];
  for (let at = dirname(file); at !== dirname(at); at = dirname(at)) folders.push(at);
  const holding = (name: string) => folders.find((folder) => existsSync(join(folder, name)));
  return holding('.git') ?? holding('package.json');
}
