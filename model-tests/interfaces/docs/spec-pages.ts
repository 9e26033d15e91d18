import { checkSync, mermaidSequence, type Protocol, type Verdict } from '#faultline';
import { sectionsOf, withSection, withSections, type SizeResult } from 'faultline/docgen';
import { warmFaultline } from '../cli/support/warm.ts';
import { everySpec } from '../../support/every-spec.ts';
import { recordedMutants } from '../../support/mutants.ts';
import { randomRuns } from '../../support/random-runs.ts';
import { recordOf, resultIn } from '../../support/results.ts';
import type { GeneratedPage } from './generated-page.ts';
import { mutantsSection } from './mutants-section.ts';

/** The size whose verdicts and traces a README shows, if the smallest one shows too little. */
const shownSizes: Readonly<Record<string, string>> = { raft: 'deposing' };

/**
 * The README of every spec, with its tables and pictures.
 *
 * The section `draw redlock --chart client` contains the output of that command, and `check redlock --pauses 1` the
 * first counterexample that it finds. `replay` with a link shows a trace that takes long to find. A section named after
 * a property contains its trace.
 */
export const specPages: readonly GeneratedPage[] = everySpec.map((protocol) => ({
  path: `specs/${protocol.id}/README.md`,
  render: async (present) => {
    const size = shownSizes[protocol.id] ?? 'tiny';
    const sections = new Map<string, string>();
    const properties = sectionsOf(present).filter((name) =>
      Object.hasOwn(protocol.properties, name),
    );
    if (properties.length > 0) {
      const result = checkSync(protocol, { size });
      for (const property of result.properties.filter(({ name }) => properties.includes(name))) {
        if (property.trace === undefined) throw new Error(`"${property.name}" has no trace.`);
        sections.set(property.name, mermaid(mermaidSequence(property.trace, property)));
      }
    }
    for (const command of sectionsOf(present).filter((name) =>
      /^(?:draw|check|replay) /.test(name),
    )) {
      sections.set(command, await outputOf(command));
    }
    const mutants = recordedMutants(protocol.id);
    if (mutants !== undefined) sections.set('mutants', mutantsSection(protocol, mutants));
    const withTables = withSections(present, protocol, recordedSizes(protocol, size), {
      caughtIn: recordOf(protocol.id).caughtIn ?? {},
      byRandomRuns: Object.keys(randomRuns[protocol.id] ?? {}),
    });
    return [...sections].reduce((page, [name, text]) => withSection(page, name, text), withTables);
  },
}));

async function outputOf(command: string): Promise<string> {
  const { stdout, stderr } = await warmFaultline([...command.split(' '), '--format', 'mermaid']);
  if (stdout === '') throw new Error(`"faultline ${command}" draws nothing. ${stderr}`);
  return mermaid(stdout);
}

function mermaid(text: string): string {
  return `\`\`\`mermaid\n${text}\`\`\``;
}

/** What `results.json` says about each size, with the verdicts of one. Its tests accept only expected violations. */
function recordedSizes({ id, sizes }: Protocol, shown: string): readonly SizeResult[] {
  return Object.keys(sizes).map((size) => {
    const { distinct, generated, depth, properties = {} } = resultIn(id, size);
    const outcomes = Object.entries(properties).map(([name, { verdict, steps = null }]) => {
      return { name, verdict: verdict as Verdict, steps, expected: 'violated' as const };
    });
    const counts = { size, distinctStates: distinct, generatedStates: generated, depth };
    return size === shown ? { ...counts, properties: outcomes } : counts;
  });
}
