import { FaultlineError } from '../base/errors.ts';
import type { Protocol } from '../protocol/protocol.ts';
import type { CheckJson, CheckJsonProperty } from '../report/formats/check-json.ts';
import { propertyText } from '../report/text/check-text.ts';
import { countsZones } from '../report/text/zones-text.ts';
import { counted } from '../report/text-layout.ts';
import type { CatchingSizes } from './catching-sizes.ts';
import { doubtList, doubtTexts, isVacuity, type SizeDoubts } from './doubts.ts';
import { code, codes, groupedDigits, joined, plain, table, type Part } from './markdown.ts';
import { shownParameters } from '../protocol/parameters.ts';

/** The fields of a size's check that the tables use. A `CheckJson` fits this type. */
export interface SizeResult
  extends
    SizeDoubts,
    Pick<CheckJson, 'distinctStates' | 'generatedStates' | 'depth'>,
    Partial<Pick<CheckJson, 'verdict' | 'ending' | 'symbolic' | 'zones'>> {
  /** The results for the properties. Without them, the table of properties leaves this size out. */
  readonly properties?: readonly Outcome[] | undefined;
  readonly cpuSeconds?: number | undefined;
}

type Outcome = Pick<CheckJsonProperty, 'name' | 'verdict' | 'expected' | 'steps' | 'scope'>;

/** What the tables say about the sizes that catch the mutations. */
export interface MutationResults {
  readonly caughtIn: CatchingSizes;
  /** The mutations that no size catches, but random runs do. */
  readonly byRandomRuns?: readonly string[];
}

type Section = (
  protocol: Protocol,
  sizes: readonly SizeResult[],
  mutated?: MutationResults,
) => Part;

/** The sections that a hand-written page can ask for, by their names. */
const sections = new Map<string, Section>([
  ['about', ({ about = '' }) => plain(about)],
  ['properties', (protocol, sizes) => propertiesTable(protocol, sizes)],
  ['sizes', sizesTable],
  ['mutations', (protocol, _, mutated) => mutationsTable(protocol, mutated)],
]);

/**
 * Fills the marked sections of a hand-written page, such as a README: `about`, `properties`,
 * `sizes` and `mutations`. The rest of the page stays as it is.
 *
 * @param mutated - Adds the sizes that catch the mutations to the table of mutations.
 * @throws FaultlineError `FL601` if the page has none of these sections, or one without an end.
 */
export function withSections(
  page: string,
  protocol: Protocol,
  sizes: readonly SizeResult[],
  mutated?: MutationResults,
): string {
  const wanted = [...sections].filter(([name]) => sectionsOf(page).includes(name));
  // If the page has no sections, this throws the error that explains how to mark one.
  if (wanted.length === 0) return withSection(page, 'properties', '');
  return wanted.reduce(
    (text, [name, write]) => withSection(text, name, write(protocol, sizes, mutated) ?? ''),
    page,
  );
}

/** Whether a page has a section that {@link withSections} fills. @internal */
export function hasProtocolSections(page: string): boolean {
  return sectionsOf(page).some((name) => sections.has(name));
}

/**
 * Replaces what is between the lines `<!-- generated: NAME -->` and `<!-- end -->`, which are kept.
 *
 * @param content - Lines of Markdown, without a final line break.
 * @throws FaultlineError `FL601` unless the page has the section exactly once.
 * @internal
 */
export function withSection(page: string, name: string, content: string): string {
  const begin = `<!-- generated: ${name} -->`;
  const end = '<!-- end -->';
  const [before, rest = '', ...more] = page.split(`${begin}\n`);
  const at = rest.indexOf(end);
  // An end marker counts only if no other section begins before it.
  const isClosed = at >= 0 && sectionsOf(rest.slice(0, at)).length === 0;
  if (isClosed && more.length === 0) return `${before}${begin}\n${content}\n${rest.slice(at)}`;
  throw new FaultlineError(
    'FL601',
    `The page must have exactly one section "${name}", with an end marker.`,
    `write a line ${begin} and, below it, a line ${end}.`,
  );
}

/** The names of the marked sections of a page, in order. @internal */
export function sectionsOf(page: string): readonly string[] {
  return [...page.matchAll(/^<!-- generated: (.+) -->$/gm)].map(([, name = '']) => name);
}

/** The parameters and the state count of each size, and the default parameters. */
export function sizesTable(protocol: Protocol, sizes: readonly SizeResult[]): Part {
  const defaults = shownParameters(protocol.parameters).map(
    ([name, parameter]) => [name, parameter.default] as const,
  );
  const rows = sizes.map((check) => {
    const values = new Map(Object.entries(protocol.sizes[check.size ?? ''] ?? {}));
    const changed = defaults.filter(([name, value]) => (values.get(name) ?? value) !== value);
    const settings = settingsText(changed.map(([name]) => [name, values.get(name)]));
    const says = protocol.sizeDescriptions?.[check.size ?? ''] ?? '';
    return [
      code(check.size ?? 'defaults'),
      [plain(says), settings].filter((text) => text !== '').join(': '),
      verdictCell(check),
      ...countCells(check),
      secondsText(check.cpuSeconds),
    ];
  });
  return joined(
    table(
      ['size', 'parameters', 'verdict', 'distinct states', 'generated', 'depth', 'CPU time'],
      rows,
    ),
    defaults.length === 0 ? undefined : `By default, ${settingsText(defaults)}.`,
    doubtList(doubtTexts(sizes)),
  );
}

/** The table cells with the counts of a size. A symbolic search knows only the number of states. */
function countCells(size: SizeResult): string[] {
  const { symbolic, distinctStates, generatedStates, depth } = size;
  if (countsZones(size)) return [counted(distinctStates, 'zone'), '', ''];
  if (symbolic !== undefined) return [groupedDigits(BigInt(symbolic.states)), '', ''];
  // Recorded results don't name their search. A depth of 0 means that it wasn't the plain search.
  if (depth === 0) return [groupedDigits(distinctStates), '', ''];
  return [groupedDigits(distinctStates), groupedDigits(generatedStates), String(depth)];
}

function settingsText(values: readonly (readonly [name: string, value: unknown])[]): string {
  return codes(values.map(([name, value]) => `${name}=${String(value)}`));
}

function verdictCell({ verdict, ending, properties = [] }: SizeResult): string {
  if (verdict === undefined) return '';
  if (ending !== 'complete')
    return verdict === 'unknown' ? 'unknown: cut off' : `${verdict}, cut off`;
  const isBroken = properties.some((property) => property.verdict === 'violated');
  return verdict.startsWith('holds') && isBroken ? 'as expected' : verdict;
}

function secondsText(seconds: number | undefined): string {
  if (seconds === undefined) return '';
  return `${seconds < 10 ? seconds.toFixed(1) : Math.round(seconds)}\u00A0s`;
}

/**
 * The properties with their sources and verdicts. Undefined without properties.
 *
 * @param cellOf - The verdicts on a property. By default, those of all sizes.
 */
export function propertiesTable(
  protocol: Protocol,
  sizes: readonly SizeResult[],
  cellOf = (name: string) => verdictsInAll(name, sizes),
): Part {
  const rows = Object.entries(protocol.properties).map(([name, { says, kind, source }]) => [
    code(name),
    plain(propertyText({ kind, says })),
    plain(source ?? ''),
    cellOf(name),
  ]);
  return table(['property', 'says', 'source', 'verdict'], rows);
}

function verdictsInAll(name: string, sizes: readonly SizeResult[]): string {
  const judged = sizes.filter((size) => size.properties !== undefined);
  const doubts = doubtTexts(judged, (doubt) => isVacuity(doubt, name));
  return [verdictsOn(name, judged), ...doubts].join('<br />');
}

function sizeCell(mutation: string, { caughtIn, byRandomRuns = [] }: MutationResults): string {
  const size = caughtIn[mutation];
  if (typeof size === 'string') return code(size);
  if (byRandomRuns.includes(mutation)) return 'no size; only random runs catch this mutation';
  return size === null ? 'no size' : 'not tried';
}

/**
 * The verdicts on a property, with the length of the shortest counterexample or witness. Sizes are
 * named where they differ from most others.
 */
function verdictsOn(name: string, sizes: readonly SizeResult[]): string {
  const groups = new Map<string, { sizes: string[]; steps: number[] }>();
  for (const { size, properties } of sizes) {
    const result = properties?.find((one) => one.name === name);
    const text = result === undefined ? 'not asked' : propertyVerdict(result);
    const group = groups.get(text) ?? { sizes: [], steps: [] };
    groups.set(text, group);
    group.sizes.push(size ?? 'defaults');
    if (typeof result?.steps === 'number') group.steps.push(result.steps);
  }
  const sorted = [...groups].sort(([, one], [, other]) => other.sizes.length - one.sizes.length);
  return sorted
    .map(([text, group]) => {
      const length =
        group.steps.length === 0 ? '' : `, ${counted(Math.min(...group.steps), 'step')}`;
      const isUsual = group.sizes.length * 2 > sizes.length;
      return isUsual ? `${text}${length}` : `${codes(group.sizes)}: ${text}${length}`;
    })
    .join('<br />');
}

function propertyVerdict({ verdict, expected, scope }: Outcome): string {
  if (verdict === 'unknown' && scope !== undefined) return 'unknown: no violation in bounds';
  if (verdict !== 'violated') return verdict;
  return expected === 'violated' ? 'violated, as expected' : '**violated**';
}

/** The mutations, as the protocol declares them. */
function mutationsTable({ mutations }: Protocol, mutated: MutationResults | undefined): Part {
  const rows = Object.entries(mutations).map(([name, mutation]) => [
    code(name),
    plain(mutation.says),
    code(mutation.violates),
    String(mutation.steps ?? ''),
    settingsText(Object.entries(mutation.parameters ?? {})),
    mutated === undefined ? '' : sizeCell(name, mutated),
  ]);
  return table(['mutation', 'what is broken', 'violates', 'steps', 'with', 'caught in size'], rows);
}
