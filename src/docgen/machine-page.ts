import type { MachineDescription } from '../check/machine/description.ts';
import type { MachineFinding, MachineFindingKind } from '../check/machine/finding.ts';
import { isDrawable } from '../report/pictures/chart/layout.ts';
import { outlinePages, pagesPicture } from '../report/pictures/chart/subcharts.ts';
import type { CheckJson } from '../report/formats/check-json.ts';
import { pictureText } from '../report/pictures/svg.ts';
import { isVerbose, machineSummary } from '../report/text/machine-text.ts';
import { freeName, loadEngine, machineFigure, marked } from './figures.ts';
import {
  aboutMachine,
  machineTables,
  type MachineLinks,
  type TableLinks,
} from './machine-tables.ts';
import {
  checkCommandLine,
  code,
  codeBlock,
  codes,
  groupedDigits,
  joined,
  link,
  plain,
  table,
  type Part,
} from './markdown.ts';
import { doubtList, doubtTexts } from './doubts.ts';
import { pageMark, sourceMark } from './output.ts';
import { fileName } from './study.ts';

/** The page about a machine. @internal */
export interface MachinePage {
  /** The name of its file without `.md`, which is also that of the folder with its pictures. */
  readonly name: string;
  /** The name of the machine in the names of its pictures. */
  readonly chart: string;
  /** The machine, then those of its actors that get a section on this page. */
  readonly machines: readonly MachineDescription[];
  /** The path of its source file, relative to the page. */
  readonly source?: string | undefined;
  /** The path of any file of the project, relative to the page. */
  readonly pathTo?: TableLinks['pathTo'];
  /**
   * The name of the factory function that makes the machine, if Faultline had to call it because
   * the user's program doesn't.
   */
  readonly madeBy?: string | undefined;
  /** The names of the other pages, by the keys of their machines. */
  readonly others?: ReadonlyMap<string, string> | undefined;
  /** The machines that run this one. */
  readonly parents?: readonly MachineDescription[] | undefined;
  /**
   * What a check has found, or why there is none. Without it, the page says nothing about checks.
   */
  readonly check?: CheckJson | { readonly problem: string } | undefined;
}

/**
 * Generates the page about a machine: its chart, what its author says, and tables.
 *
 * @returns The files by path in the output folder, the page first.
 * @internal
 */
export async function machineFiles(page: MachinePage): Promise<ReadonlyMap<string, string>> {
  const { name, chart, machines, source, pathTo, madeBy, others, parents = [], check } = page;
  const pictureNames = new Map<string, string>();
  for (const [index, { key, title }] of machines.entries()) {
    const wanted = fileName(index === 0 ? `chart-${chart}` : `chart-${chart}.${title}`);
    pictureNames.set(key, freeName(wanted, new Set(pictureNames.values())));
  }
  const links: MachineLinks = (key) => {
    const other = others?.get(key);
    if (other !== undefined) return `${other}.md`;
    return pictureNames.has(key) ? `#${pictureNames.get(key)}` : undefined;
  };
  const pictures = new Map<string, string>();
  const taken = new Set(pictureNames.values());
  const keep = (file: string, svg: string) => {
    pictures.set(`${name}/${file}`, svg);
    return `${name}/${file}`;
  };
  const sections: Part[] = [];
  for (const [index, machine] of machines.entries()) {
    const own = pictureNames.get(machine.key)!;
    const figure = isDrawable(machine.outline)
      ? await machineFigure(machine.outline, { file: own, taken }, keep)
      : tooLarge;
    const isFirst = index === 0;
    sections.push(
      isFirst ? `# ${plain(machine.title)}` : `<a id="${own}"></a>\n\n## ${code(machine.title)}`,
      aboutMachine(machine),
      ...machine.leftovers.map((text) => `Note: ${plain(text)}.`),
      figure,
      isFirst ? originText({ source, madeBy, parents }, links) : undefined,
      machineTables(machine, isFirst ? '##' : '###', { pageOf: links, pathTo }),
      isFirst && check !== undefined ? findingsSection(check) : undefined,
    );
  }
  const marks = source === undefined ? pageMark : `${pageMark}\n${sourceMark(source)}`;
  return new Map([[`${name}.md`, `${joined(marks, ...sections)}\n`], ...pictures]);
}

const tooLarge = 'This chart is too large for a picture.';

/**
 * The picture of a machine as one SVG, with its closed states below it. Undefined if it is too
 * large. @internal
 */
export async function machineSvg({ outline }: MachineDescription): Promise<string | undefined> {
  if (!isDrawable(outline)) return undefined;
  return marked(pictureText(pagesPicture(await outlinePages(outline, await loadEngine()))));
}

function originText(
  { source, madeBy, parents = [] }: Pick<MachinePage, 'source' | 'madeBy' | 'parents'>,
  links: MachineLinks,
): string {
  const users = parents.map(({ key, title }) => `[${code(title)}](${links(key)})`);
  return [
    ...(source === undefined ? [] : [`Source: ${sourceLink(source)}.`]),
    ...(madeBy === undefined
      ? []
      : [`${code(madeBy)} makes this machine, which may differ with its arguments.`]),
    ...(users.length === 0 ? [] : [`It runs as an actor of ${users.join(', ')}.`]),
  ].join(' ');
}

function sourceLink(source: string): string {
  return link(code(source.replace(/^(?:\.\.?\/)+/, '')), source);
}

/** A protocol in the index. @internal */
export interface IndexedProtocol {
  readonly id: string;
  readonly title: string;
  /** The path of its source file, relative to the index. */
  readonly source: string;
}

/** Generates the page that lists all others, and shows which machine runs which. @internal */
export function indexPage(
  pages: readonly MachinePage[],
  protocols: readonly IndexedProtocol[],
): string {
  const byKey = new Map(pages.map((page) => [page.machines[0]!.key, page]));
  const linkTo = ({ name, machines }: MachinePage) => link(code(machines[0]!.title), `${name}.md`);
  const rows = pages.map((page) => {
    const [machine] = page.machines as [MachineDescription];
    const childrenWith = (isInvoked: boolean) => {
      const actors = machine.actors.filter(({ states, isSpawned }) =>
        isInvoked ? states.length > 0 : isSpawned || states.length === 0,
      );
      const children = actors.flatMap((actor) => byKey.get(actor.machine ?? '') ?? []);
      return [...new Set(children)].map(linkTo).join(', ');
    };
    const [summary = ''] = aboutMachine(machine).split('\n');
    const source = page.source === undefined ? '' : sourceLink(page.source);
    return [linkTo(page), summary, childrenWith(true), childrenWith(false), source];
  });
  const listed = table(
    ['protocol', 'source'],
    protocols.map(({ id, title, source }) => [link(plain(title), `${id}.md`), sourceLink(source)]),
  );
  const text = joined(
    pageMark,
    pages.length === 0 ? '# Protocols' : '# Machines',
    table(['machine', 'description', 'invokes', 'can spawn', 'source'], rows),
    pages.length > 0 && listed !== undefined ? '## Protocols' : undefined,
    listed,
  );
  return `${text}\n`;
}

const kindTexts: Readonly<Record<MachineFindingKind, string>> = {
  throws: 'throws an error',
  loops: 'loops forever',
  notExplored: 'not explored',
  mayThrow: 'may throw an error, depending on payloads',
  stuck: 'stuck: nothing can change, but the state is not final',
  mayBeStuck: 'possibly stuck',
  notRestored: 'not restored',
  startsAgain: 'starts again when restored',
  resets: 'also resets another region',
  unhandledFailure: 'no `onError`: a failure stops the machine',
  unreachable: 'unreachable',
  notReached: 'not reached',
  neverTaken: 'never taken',
  neverLeft: 'never left, but not final',
  grows: 'still growing where the check stops',
  ignores: 'ignores',
  notLoaded: 'not loaded, and assumed to make no difference',
  untyped: 'checked without its types',
  ignoredOption: 'ignored by XState 5',
  hint: 'worth a look',
};

function findingsSection(check: NonNullable<MachinePage['check']>): Part {
  if ('problem' in check) return joined('## Why it was not checked', plain(check.problem));
  if (check.machine === undefined) return undefined;
  const { findings, assumed } = check.machine;
  const { events = [], input, actors = {} } = assumed;
  const notes = {
    ...(input !== undefined && { input }),
    ...(Object.keys(actors).length > 0 && { actors }),
    ...(events.length > 0 && { events }),
  };
  const isWhole = check.ending === 'complete' && check.constrainedStates === 0;
  const visited = `${groupedDigits(check.distinctStates)} states were visited`;
  const shown = findings.filter((finding) => !isVerbose(finding));
  return joined(
    '## What a check found',
    `${machineSummary(check.machine, check.distinctStates)}.${isWhole ? '' : ` ${visited}, and there are more.`}`,
    check.verdict === 'no violation found'
      ? 'No violation was found. That is no proof, because the check has tried only some runs or values.'
      : undefined,
    table(['what', 'state', 'details', 'shortest path'], shown.map(findingRow)),
    doubtList(doubtTexts([check])),
    codeBlock('sh', [checkCommandLine(check)]),
    Object.keys(notes).length === 0
      ? undefined
      : joined(
          'These payloads were assumed. To check with your own, write them to a file and add `--events <file>`:',
          codeBlock('json', JSON.stringify(notes, undefined, 2).split('\n')),
        ),
  );
}

function findingRow(finding: MachineFinding): string[] {
  const { kind, state, names, detail, place, path, fix, transitions = [] } = finding;
  const details = [codes(names), plain(detail ?? ''), plain(place ?? '')];
  return [
    kindTexts[kind],
    state === null ? '' : code(state),
    details.filter((text) => text !== '').join(': ') +
      (transitions.length === 0 ? '' : `. Never taken: ${codes(transitions)}`) +
      (fix === undefined ? '' : `. To get further, ${plain(fix)}`),
    (path ?? []).map(code).join(' → '),
  ];
}
