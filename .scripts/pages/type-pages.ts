/**
 * The reference of every option and every JSON field, generated from the types and their
 * docstrings.
 */
import type ts from 'typescript';
import { commands } from '../../src/cli/command-table.ts';
import { anchorOfTitle, FieldLists } from './field-lists.ts';
import type { GeneratedPage } from './generated-page.ts';
import { declaredType, loadTypes, optionsOfModule, publicModules } from './public-types.ts';

/** The pages about options and about JSON. Generating them fails if a field has no docstring. */
export const typePages: readonly GeneratedPage[] = [
  { path: 'docs/reference/options.md', render: () => bothPages().options },
  { path: 'docs/reference/json.md', render: () => bothPages().json },
];

/** A title, and the file and name of the type that it describes. */
type Output = readonly [title: string, file: string, type: string];

/** What each command prints with `--json`. A title starts with the command's name. */
const commandOutputs: readonly Output[] = [
  ['check', 'src/cli/commands/check-output.ts', 'PrintedCheckJson'],
  ['check --faults-up-to', 'src/cli/commands/check-output.ts', 'PrintedLevelsJson'],
  ['check of a folder', 'src/cli/project/check-project.ts', 'ProjectJson'],
  ['walk', 'src/report/formats/check-json.ts', 'WalkJson'],
  ['mutate', 'src/report/formats/mutate-json.ts', 'MutateJson'],
  ['list', 'src/cli/commands/list.ts', 'ListedSpecJson'],
  ['replay', 'src/cli/commands/replay.ts', 'ReplayJson'],
  ['graph', 'src/report/formats/graph-formats.ts', 'GraphJson'],
  ['draw', 'src/cli/commands/draw.ts', 'DrawnChartJson'],
  ['draw --flow', 'src/cli/commands/draw.ts', 'DrawnFlowJson'],
  ['coverage', 'src/cli/commands/coverage.ts', 'CoverageJson'],
  ['grade', 'src/cli/commands/grade.ts', 'GradesJson'],
];

/** The results of the tests that no command runs. */
const testOutputs: readonly Output[] = [
  ['expectConforms', 'src/testing/conformance/expect-conforms.ts', 'Conformance'],
  ['expectRunsConform', 'src/testing/conformance/outcomes.ts', 'RunsConformance'],
  ['expectEveryInterleaving', 'src/testing/races/public-types.ts', 'InterleavingResult'],
];

/** Values that users get from Faultline or another package, and pass on unchanged. */
const opaqueTypes = new Set([
  'Protocol',
  'Model',
  'Trace',
  'SavedCheck',
  'Found',
  'Workers',
  'NatsConnection',
]);

let pages: Readonly<Record<'options' | 'json', string>> | undefined;

/** The pages share the compiler's work, which takes some seconds. */
function bothPages(): NonNullable<typeof pages> {
  if (pages !== undefined) return pages;
  const outputFiles = [...commandOutputs, ...testOutputs].map(([, file]) => file);
  const program = loadTypes([...publicModules().values(), ...outputFiles]);
  const lists = new FieldLists(program.getTypeChecker(), new Map(), opaqueTypes);
  const options = optionsPage(program, lists);
  const links = lists.nestedNames.map(
    (name) => [name, `options.md#${anchorOfTitle(name)}`] as const,
  );
  pages = { options, json: jsonPage(program, new Map(links)) };
  return pages;
}

function optionsPage(program: ts.Program, lists: FieldLists): string {
  const modules = [...publicModules()].flatMap(([module, file]) => {
    const sections = optionsOfModule(program, file)
      .filter(({ name }) => !opaqueTypes.has(name.split('.', 1)[0]!))
      .map(({ name, type }) => lists.section({ title: name, type }));
    return sections.length === 0 ? [] : [`## \`${module}\``, ...sections];
  });
  return pageOf([
    '# Options',
    'This page lists the options of every public function, by module. It is generated from the docstrings that your editor shows. `?` marks an option that you can leave out.',
    'Other pages have the [fields of a protocol](protocol.md), the [fields of a lesson](lesson.md) and the options of the [command line](cli.md).',
    ...modules,
    '## Nested types',
    ...lists.nestedSections(),
  ]);
}

function jsonPage(program: ts.Program, links: ReadonlyMap<string, string>): string {
  requireEveryCommand();
  const checkLink = ['CheckJson', '#check'] as const;
  const lists = new FieldLists(program.getTypeChecker(), new Map([...links, checkLink]));
  const sectionOf = ([title, file, name]: Output) => {
    const type = declaredType(program, file, name);
    return lists.section({ title, type, intro: lists.summaryOf(type) });
  };
  return pageOf([
    '# JSON fields',
    'This page lists every field that a command prints with `--json` or `--format json`. It is generated from the docstrings of the types. `?` marks a field that can be absent. [Formats](formats.md#json-output) has examples, and says how values are written.',
    '## Commands',
    ...commandOutputs.map(sectionOf),
    '## Results of tests',
    'Conformance tests and race tests have no command. Their functions return these objects, and `expectConforms` returns one for each process.',
    ...testOutputs.map(sectionOf),
    '## Nested types',
    ...lists.nestedSections(),
  ]);
}

function requireEveryCommand(): void {
  for (const { name, sections } of commands) {
    const hasJson = sections.some(({ options }) => 'json' in options);
    if (hasJson && !commandOutputs.some(([title]) => title === name)) {
      throw new Error(`Add the type of "${name} --json" to commandOutputs.`);
    }
  }
}

function pageOf(parts: readonly string[]): string {
  const page = `${parts.join('\n\n')}\n`;
  const anchors = [...page.matchAll(/^#+ (.+)$/gm)].map(([, title]) => anchorOfTitle(title!));
  const repeated = anchors.find((anchor, index) => anchors.indexOf(anchor) < index);
  if (repeated !== undefined) throw new Error(`Two headings have the anchor "${repeated}".`);
  return page;
}
