import { posix } from 'node:path';
import { checkSync, mermaidSequence, modelOf, type Protocol } from '#faultline';
import { coreOf } from '#faultline/internal';
import {
  hasProtocolSections,
  sectionsOf,
  withSection,
  withSections,
  type SizeResult,
} from '../../src/docgen/sections.ts';
import { verdictsIn } from '../../src/docgen/recorded.ts';
import { warmFaultline } from '../../model-tests/interfaces/cli/support/warm.ts';
import { everySpec } from '../../model-tests/support/every-spec.ts';
import { recordedMutants } from '../../model-tests/support/mutants.ts';
import { randomRuns } from '../../model-tests/support/random-runs.ts';
import { repositoryRoot } from '../../model-tests/support/read-tree.ts';
import { recordOf, resultIn } from '../../model-tests/support/results.ts';
import { importsOf } from '../../model-tests/support/spec-imports.ts';
import { decidedProperties } from './deciding-sizes.ts';
import type { GeneratedPage } from './generated-page.ts';
import { mutantsSection } from './mutants-section.ts';
import { readPage } from '../../model-tests/support/page-files.ts';
import { automataSection, automatonPages, picturesIn } from './spec-pictures.ts';

/** The size whose traces a README shows, if the smallest one shows too little. */
const shownSizes: Readonly<Record<string, string>> = { raft: 'deposing' };

/**
 * The README of every spec, and the page of its extensions if it has one, with their tables and
 * pictures. If there are two pages, the tables of the README show the core, and those of the other
 * page show the rest.
 *
 * The section `draw redlock --chart client` contains the output of that command, and
 * `check redlock --pauses 1` the first counterexample that it finds. `replay` with a link shows a
 * trace that takes long to find. A section named after a property contains its trace. A section
 * that links to pictures keeps its text: see {@link picturesIn}.
 */
export const specPages: readonly GeneratedPage[] = everySpec.flatMap((protocol) => {
  const readme = `specs/${protocol.id}/README.md`;
  const options = `specs/${protocol.id}/extensions/README.md`;
  const pictures = [
    ...picturesIn(readPage(readme), protocol),
    ...automatonPages(readPage(readme), protocol),
  ];
  if (readPage(options) === '') return [specPage(readme, protocol, 'all'), ...pictures];
  return [specPage(readme, protocol, 'core'), specPage(options, protocol, 'options'), ...pictures];
});

/** The part of a protocol that the tables of a page show. */
type Scope = 'all' | 'core' | 'options';

function specPage(path: string, protocol: Protocol, scope: Scope): GeneratedPage {
  const render = async (present: string) => {
    let page = hasProtocolSections(present) ? withTables(present, protocol, scope) : present;
    const drawn = picturesIn(present, protocol).map(({ command }) => command);
    for (const name of sectionsOf(present).filter((one) => !drawn.includes(one))) {
      const text = await sectionText(name, protocol, scope);
      if (text !== undefined) page = withSection(page, name, text);
    }
    return page;
  };
  return { path, render };
}

async function sectionText(name: string, protocol: Protocol, scope: Scope) {
  if (/^(?:draw|check|replay) /.test(name)) return outputOf(name);
  if (name.startsWith('automata '))
    return automataSection(protocol, name, readPage(`specs/${protocol.id}/README.md`));
  if (name === 'model') return modelSection(protocol.id);
  if (Object.hasOwn(protocol.properties, name)) return traceOf(name, protocol);
  const mutants = recordedMutants(protocol.id);
  if (name !== 'mutants' || mutants === undefined) return undefined;
  return mutantsSection(protocol, mutants, scope === 'options' ? '../../..' : '../..');
}

/** The `model.ts` of a main protocol, and what its check prints. */
async function modelSection(id: string): Promise<string> {
  const path = `specs/${id}/model.ts`;
  const { stdout } = await warmFaultline(['check', path], { cwd: repositoryRoot });
  const result = stdout.replace(/\s\((?:\d+\smin\s)?[\d.]+\ss\)/, '');
  const files = importsOf(`${id}/model.ts`).map((file) => posix.basename(file));
  const links = files.map((file) => `[\`${file}\`](${file})`).join(', ');
  return [
    'This is the model, [`model.ts`](model.ts). It joins the unaltered charts with the network, the faults and the properties:',
    `\`\`\`ts\n${readPage(path)}\`\`\``,
    'This is its verdict:',
    `\`\`\`text\n$ npx faultline check ${path}\n${result}\`\`\``,
    `To start your own model, copy \`model.ts\` and the files that it needs from \`node_modules/faultline/specs/${id}/\`: ${links}. ` +
      `Check your copy by its path. \`npx faultline check ${id}\` checks the package's *spec* instead, which builds on this model. The tables below are about the spec.`,
  ].join('\n\n');
}

function withTables(page: string, protocol: Protocol, scope: Scope): string {
  const part = partOf(protocol, scope);
  const filled = withSections(page, part, recordedSizes(part), {
    caughtIn: recordOf(protocol.id).caughtIn ?? {},
    byRandomRuns: Object.keys(randomRuns[protocol.id] ?? {}),
  });
  if (scope !== 'options')
    return withSection(filled, 'properties', decidedProperties(protocol, part));
  // Most sizes don't ask the property of an option, and the rest of the cell names those that do.
  return filled.replaceAll('| not asked<br />', '| ');
}

/**
 * The protocol with only what a page lists. The sizes of the options also set parameters of the
 * core, so they keep all parameters.
 */
function partOf(protocol: Protocol, scope: Scope): Protocol {
  if (scope === 'all') return protocol;
  const core = coreOf(protocol);
  const only = <Value>(record: Readonly<Record<string, Value>>, ofCore: readonly string[]) =>
    Object.fromEntries(
      Object.entries(record).filter(([name]) => ofCore.includes(name) === (scope === 'core')),
    );
  return {
    ...protocol,
    parameters: scope === 'core' ? only(protocol.parameters, core.parameters) : protocol.parameters,
    sizes: only(protocol.sizes, core.sizes),
    properties: only(protocol.properties, core.properties),
    mutations: only(protocol.mutations, core.mutations),
  };
}

/**
 * The counterexample or witness of a property, in the shown size or else in the first size that
 * asks the property.
 */
function traceOf(name: string, protocol: Protocol): string {
  const size = [shownSizes[protocol.id] ?? 'tiny', ...Object.keys(protocol.sizes)].find((one) =>
    Object.hasOwn(modelOf(protocol, { size: one }).properties, name),
  );
  const property = checkSync(protocol, { size, search: 'breadth-first' }).properties.find(
    (one) => one.name === name,
  );
  if (property?.trace === undefined) throw new Error(`"${name}" has no trace.`);
  return mermaid(mermaidSequence(property.trace, property));
}

async function outputOf(command: string): Promise<string> {
  const { stdout, stderr } = await warmFaultline([...command.split(' '), '--format', 'mermaid']);
  if (stdout === '') throw new Error(`"faultline ${command}" draws nothing. ${stderr}`);
  return mermaid(stdout);
}

function mermaid(text: string): string {
  return `\`\`\`mermaid\n${text}\`\`\``;
}

/**
 * What `results.json` says about each size. The tests of that file accept only expected violations.
 */
function recordedSizes({ id, sizes }: Protocol): readonly SizeResult[] {
  const { verdicts = {} } = recordOf(id);
  const expected = 'violated' as const;
  return Object.keys(sizes).map((size) => {
    const { distinct, generated, depth } = resultIn(id, size);
    const counts = { size, distinctStates: distinct, generatedStates: generated, depth };
    const outcomes = verdicts[size] && verdictsIn(verdicts[size]);
    const properties = outcomes?.map((one) => ({ ...one, steps: null, expected }));
    return { ...counts, properties };
  });
}
