import { automataLegend, chosenSteps } from '../../src/docgen/automata.ts';
import {
  automataOf,
  automatonPicture,
  parenthesesNote,
  type Automaton,
} from '../../src/report/pictures/chart/automaton.ts';
import { chartMermaid } from '../../src/report/pictures/chart/formats.ts';
import { replayTrace, spacetimeSvg, type Protocol, type Trace, type TraceFile } from '#faultline';
import type { AnyStateMachine } from 'xstate';
import { loadEngine } from '../../src/docgen/figures.ts';
import { outlineWithCode } from '../../src/engine/statechart/chart-outline.ts';
import { chartPicture } from '../../src/report/pictures/chart/picture.ts';
import { outlinePages } from '../../src/report/pictures/chart/subcharts.ts';
import { clockRun } from '../../src/report/pictures/spacetime/clock-events.ts';
import { clockPicture } from '../../src/report/pictures/spacetime/clock-picture.ts';
import { pictureText } from '../../src/report/pictures/svg.ts';
import { modelOf } from '../../src/protocol/model.ts';
import type { View } from '../../src/protocol/view.ts';
import { endOf } from '../../src/traces/simulation/step.ts';
import { warmFaultline } from '../../model-tests/interfaces/cli/support/warm.ts';
import { readPage } from '../../model-tests/support/page-files.ts';
import type { GeneratedPage } from './generated-page.ts';

/**
 * The pictures that the generated sections of a README link to. Each is drawn from the command of
 * its section.
 *
 * With `draw`, `chart.svg` or `<role>.svg` is the role's chart, from `chart.ts` if that file has
 * it. Any other name is that of a closed state in this picture. With `check` or `replay`,
 * `clocks.svg` has the clock of each event, and any other picture is the slide of a textbook run,
 * or else the usual space-time diagram.
 */
export function picturesIn(
  readme: string,
  protocol: Protocol,
): readonly (GeneratedPage & { readonly command: string })[] {
  const sections = [...readme.matchAll(/^<!-- generated: (.+) -->\n([^]*?)^<!-- end -->$/gm)];
  return sections
    .filter(([, command = '']) => !command.startsWith('automata '))
    .flatMap(([, command = '', text = '']) =>
      [...text.matchAll(/\]\(pictures\/([\w-]+)\.svg\)/g)].map(([, name = '']) => ({
        command,
        path: `specs/${protocol.id}/pictures/${name}.svg`,
        render: async () => {
          const draw = command.startsWith('draw ') ? drawChart : drawTrace;
          return compact(await draw(protocol, command.split(' '), name));
        },
      })),
    );
}

/**
 * The text of the section `automata <spec> <options>`, which shows the automaton of each role in
 * that model. A README with pictures gets pictures, and any other one gets Mermaid.
 */
export function automataSection(protocol: Protocol, name: string, readme: string): string {
  const automata = automataIn(protocol, name);
  const shown = automata.map(({ outline }) =>
    hasPictures(readme)
      ? `![The automaton of the ${outline.id}](pictures/automaton-${outline.id}.svg)`
      : `The ${outline.id}:\n\n\`\`\`mermaid\n${chartMermaid(outline)}\`\`\``,
  );
  const command = `npx faultline draw ${name.slice('automata '.length)} --automaton --chart ${automata[0]!.outline.id}`;
  const hasParentheses =
    !hasPictures(readme) && automata.some(({ caption }) => caption.includes(parenthesesNote));
  return [
    automataLegend,
    ...shown,
    `${hasParentheses ? `${parenthesesNote} ` : ''}Drawn from the checked steps without restarts, as by \`${command}\`.`,
  ].join('\n\n');
}

/** The pictures of that section. */
export function automatonPages(readme: string, protocol: Protocol): readonly GeneratedPage[] {
  const name = /^<!-- generated: (automata .+) -->$/m.exec(readme)?.[1];
  if (name === undefined || !hasPictures(readme)) return [];
  const roles = new Set(modelOf(protocol).processes.map(({ role }) => role));
  return [...roles].map((role) => ({
    path: `specs/${protocol.id}/pictures/automaton-${role}.svg`,
    render: async () => {
      const automaton = automataIn(protocol, name).find(({ outline }) => outline.id === role)!;
      return compact(pictureText(await automatonPicture(automaton, await loadEngine())));
    },
  }));
}

function hasPictures(readme: string): boolean {
  return readme.includes('](pictures/');
}

const automataByName = new Map<string, readonly Automaton[]>();

function automataIn(protocol: Protocol, name: string): readonly Automaton[] {
  return automataByName.getOrInsertComputed(name, () => {
    const explored = chosenSteps(protocol, name.split(' ').slice(2));
    if (explored.isExplored !== true) throw new Error(`The search for "${name}" doesn't end.`);
    return automataOf(explored);
  });
}

/**
 * The package has these pictures. An image in a page shows no tooltips, and needs no indentation.
 */
function compact(svg: string): string {
  return svg.replaceAll(/^ +/gm, '').replaceAll(/<title>[^<]*<\/title>\n?/g, '');
}

async function drawChart(
  protocol: Protocol,
  argv: readonly string[],
  name: string,
): Promise<string> {
  const { id } = protocol;
  const role = argv.at(-1)!;
  const charts = (await import(`../../specs/${id}/chart.ts`)) as Record<string, AnyStateMachine>;
  const chart = charts[role] ?? modelOf(protocol).processes.find((one) => one.role === role)!.chart;
  const pages = await outlinePages(outlineWithCode(chart), await loadEngine());
  const page = name === role ? pages[0] : pages.find(({ inside = 'chart' }) => inside === name);
  if (page === undefined) throw new Error(`The chart of ${id} has no closed state "${name}".`);
  return pictureText(chartPicture(page.layout));
}

async function drawTrace(
  protocol: Protocol,
  argv: readonly string[],
  name: string,
): Promise<string> {
  // JSON never has a textbook run.
  const hasTextbookRuns = readPage(`specs/${protocol.id}/lab/textbook-runs.ts`) !== '';
  if (hasTextbookRuns && name !== 'clocks')
    return (await warmFaultline([...argv, '--format', 'svg'])).stdout;
  const { stdout } = await warmFaultline([...argv, '--format', 'json']);
  const printed = JSON.parse(stdout) as
    TraceFile | { properties: { name: string; verdict: string; trace: TraceFile | null }[] };
  const aimed = protocol.mutations[argv[argv.indexOf('--mutation') + 1]!]?.violates;
  const file =
    'properties' in printed
      ? printed.properties.find(
          (one) =>
            one.verdict === 'violated' && one.trace !== null && one.name === (aimed ?? one.name),
        )!.trace!
      : printed;
  const trace = replayTrace(protocol, file);
  if (name === 'clocks') return drawClocks(trace);
  return spacetimeSvg(trace, { property: file.property ?? undefined, isIllustration: true });
}

function drawClocks(trace: Trace): string {
  const diagram = (view: View, id: string) => {
    const { clock } = view.process(id).context as { clock: number | Record<string, number> };
    return { clock: typeof clock === 'number' ? [clock] : Object.values(clock) };
  };
  const looks = { process1: { name: 'A' }, process2: { name: 'B' }, process3: { name: 'C' } };
  const height = 110 * trace.start.processes.length + 40;
  return pictureText(
    clockPicture(clockRun(endOf(trace), { looks, diagram }, 0), { width: 820, height }),
  );
}
