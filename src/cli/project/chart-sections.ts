import { dirname, join } from 'node:path';
import { FaultlineError } from '../../base/errors.ts';
import { describeMachines, type MachineDescription } from '../../check/machine/description.ts';
import { modelOf } from '../../protocol/model.ts';
import { monitorChart } from '../../report/pictures/chart/graph.ts';
import { requireDrawable } from '../../report/pictures/chart/layout.ts';
import { pathFrom } from '../../base/portable.ts';
import type { FoundSpec } from '../load/specs.ts';
import type { DocsSources } from './docs-sources.ts';
import { machinesNamed } from './machine-pages.ts';
import { machinesOf, readFiles } from '../load/project/read-files.ts';
import { withTypes } from '../load/project/read-types.ts';

/** A hand-written page with its charts, and their pictures by path in the output folder. */
export interface PageWithCharts {
  readonly text: string;
  readonly pictures: ReadonlyMap<string, string>;
  readonly hasCharts: boolean;
}

/**
 * Fills the sections `chart` and `tables` of a page. If there are several charts, a name follows:
 * `chart participant`.
 *
 * @param places - The path of the page, and the folder for pictures.
 * @throws FaultlineError `FL601` if a section names no chart, or has no end.
 */
export async function withCharts(
  page: string,
  sources: DocsSources,
  { path, folder }: { readonly path: string; readonly folder: string },
): Promise<PageWithCharts> {
  const docgen = await import('../../docgen/for-commands.ts');
  const sections = docgen.sectionsOf(page).filter((name) => /^(?:chart|tables)(?: |$)/.test(name));
  const hasTables = sections.some((name) => name.startsWith('tables'));
  const charts = sections.length === 0 ? [] : await chartsOf(sources, hasTables);
  const pictures = new Map<string, string>();
  const pathTo = (file: string) => pathFrom(dirname(path), file);
  let text = page;
  for (const section of sections) {
    const [kind = '', ...words] = section.split(' ');
    const name = words.join(' ');
    const [chart, other] = charts.filter(({ names }) => name === '' || names.includes(name));
    if (chart === undefined || other !== undefined) throw unclear(section, kind, charts);
    const { machine } = chart;
    if (kind === 'tables') {
      text = docgen.withSection(text, section, docgen.machineTables(machine, '###', { pathTo }));
      continue;
    }
    requireDrawable(machine.outline);
    const file = `chart-${(name || machine.title).replaceAll(/[^\p{L}\p{N}_.-]+/gu, '-')}.svg`;
    pictures.set(file, (await docgen.machineSvg(machine))!);
    const address = pathTo(join(folder, file));
    text = docgen.withSection(
      text,
      section,
      docgen.image(`The statechart of ${machine.title}`, address),
    );
  }
  return { text, pictures, hasCharts: sections.length > 0 };
}

interface NamedChart {
  readonly names: readonly string[];
  readonly machine: MachineDescription;
}

async function chartsOf(
  { protocols, named, project = [] }: DocsSources,
  hasTables: boolean,
): Promise<readonly NamedChart[]> {
  const machines = [...named.flatMap(machinesNamed), ...machinesOf(project)];
  const charts: NamedChart[] = machines.map((machine) => {
    return { names: [machine.title, machine.name], machine };
  });
  for (const found of protocols) {
    const typed = hasTables ? await readTypedCharts(found) : undefined;
    for (const [name, machine] of typed ?? describeCharts(found)) {
      charts.push({ names: [name], machine });
    }
  }
  return charts;
}

type ChartsByName = readonly (readonly [name: string, MachineDescription])[];

/**
 * The charts of a protocol with their types and doc comments. Undefined if its file can't be read
 * by itself.
 */
async function readTypedCharts({ file, protocol }: FoundSpec): Promise<ChartsByName | undefined> {
  const [contents] = await withTypes(await readFiles([file]), () => true);
  return contents?.protocols.find(({ id }) => id === protocol.id)?.charts;
}

function describeCharts({ protocol }: FoundSpec): ChartsByName {
  const model = modelOf(protocol);
  const charts = new Map([
    ...model.processes.map(({ role, chart }) => [role, chart] as const),
    ...model.monitors.map(({ id, chart }) => [monitorChart(id, model), chart] as const),
  ]);
  return [...charts].map(([name, chart]) => {
    const [machine] = describeMachines(chart, (_, title = name) => ({ key: title, title }));
    return [name, machine!];
  });
}

function unclear(section: string, kind: string, charts: readonly NamedChart[]): FaultlineError {
  const names = charts.map((chart) => chart.names[0]!);
  return new FaultlineError(
    'FL601',
    `The section "${section}" has to name exactly one of these charts: ${names.join(', ')}.`,
    `begin it with a line such as <!-- generated: ${kind} ${names[0]} -->.`,
  );
}
