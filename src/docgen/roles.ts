import type { Monitor } from '../protocol/monitor.ts';
import type { Role } from '../protocol/role.ts';
import { monitorChart } from '../report/pictures/chart/graph.ts';
import { shellWord } from '../report/text-layout.ts';
import type {
  ChartOutline,
  OutlineArrow,
  OutlineState,
} from '../engine/statechart/chart-outline.ts';
import { constantDelays } from '../engine/statechart/chart.ts';
import type { ChartFigure, Figures, StateGraphFigure } from './figures.ts';
import {
  code,
  codeBlock,
  codes,
  drawCommandLine,
  folded,
  graphCommandLine,
  groupedDigits,
  joined,
  plain,
  sentence,
  table,
  type Part,
} from './markdown.ts';
import { prose } from './machine-tables.ts';
import { exercisedIn, monitorsOf, rolesOf, type Charted, type Study } from './study.ts';
import { countsZones } from '../report/text/zones-text.ts';

/** The roles: the chart of each, with its states, transitions and timers as tables. */
export function rolesSection(study: Study, figures: Figures): Part {
  const all = study.sizes.length;
  return joined('## Roles', ...rolesOf(study).map((role) => roleText(role, all, figures)));
}

function roleText(role: Charted<Role>, all: number, figures: Figures): string {
  const { id, name, outline, within } = role;
  const [first] = within.sizes;
  const isExercised = exercisedIn(within, name);
  const { description } = outline.states[0] ?? {};
  const figure = figures.chart(role);
  return joined(
    `### ${plain(id === name ? name : `${name} in ${first?.size}`)}`,
    description ? plain(description) : undefined,
    roleFacts(role, all),
    pictureWithLinks(figure),
    first && codeBlock('sh', [drawCommandLine(first, `--chart ${shellWord(name)}`, '--coverage')]),
    foldedTables(outline, (arrow) => isExercised('transition', arrow)),
    otherCharts(figure, '####'),
  );
}

function foldedTables(outline: ChartOutline, isTaken: (name: string) => boolean | undefined): Part {
  const tables = chartTables(outline, isTaken);
  return tables === '' ? undefined : folded('Its states and transitions', tables);
}

/**
 * The picture of a chart, with links to the sections about its collapsed states and child machines.
 */
export function pictureWithLinks({ shown, others }: ChartFigure): string {
  const links = others.map(({ chart, anchor }) => `[${code(chart)}](#${anchor})`);
  return joined(
    shown,
    links.length === 0 ? undefined : `With pictures of their own: ${links.join(', ')}.`,
  );
}

/**
 * The sections about a chart's collapsed states and child machines, which have their own pictures.
 *
 * @param level - The beginning of their headings, such as `###`.
 */
export function otherCharts({ others }: ChartFigure, level: string): Part {
  return joined(
    ...others.map((part) =>
      joined(
        `<a id="${part.anchor}"></a>`,
        `${level} ${code(part.chart)}`,
        part.shown,
        chartTables(part.outline, () => undefined),
      ),
    ),
  );
}

/** @param all - The number of sizes. */
function roleFacts({ name, part, outline, within }: Charted<Role>, all: number): Part {
  const { count, durable, chart } = part;
  const processes = within.steps.flatMap(({ model }) =>
    model.processes.filter(({ role }) => role === name),
  );
  // Only a search knows the stimuli that depend on the local state.
  const found = within.sizes.flatMap(({ coverage }) => coverage?.items ?? []);
  const stimuli = new Set([
    ...processes.flatMap((process) => process.stimuli.map(({ type }) => type)),
    ...found.flatMap((item) => (item.kind === 'stimulus' && item.role === name ? item.name : [])),
  ]);
  const timers = outline.arrows.filter(({ kind }) => kind === 'after');
  const lengths = constantDelays(chart);
  const delays = [...new Set(timers.map(({ trigger }) => trigger))].map((delay) => {
    const length = lengths.get(delay);
    return length === undefined ? code(delay) : `${code(delay)} (${length} ms)`;
  });
  const sizes = within.sizes.length === all ? [] : within.sizes.flatMap(({ size }) => size ?? []);
  const facts = [
    ['Only in', codes(sizes)],
    ['Processes', count === undefined ? 'one' : countsText(name, within)],
    ['Survives a crash', durable.length === 0 ? 'nothing' : codes(durable)],
    ['Decides by itself when', codes([...stimuli])],
    ['Timers', delays.join(', ')],
  ] as const;
  return facts
    .filter(([, text]) => text !== '')
    .map(([what, text]) => `- ${what}: ${text}`)
    .join('\n');
}

/** The number of processes in a role, which may depend on the size. */
function countsText(name: string, { steps }: Charted<Role>['within']): string {
  const counts = steps.map(
    ({ model }) => model.processes.filter(({ role }) => role === name).length,
  );
  const least = Math.min(...counts);
  const most = Math.max(...counts);
  return least === most ? String(least) : `${least} to ${most}`;
}

/** The monitors, with their charts. */
export function monitorsSection(study: Study, figures: Figures): Part {
  const monitors = monitorsOf(study);
  if (monitors.length === 0) return undefined;
  return joined(
    '## Monitors',
    'Monitors only observe the processes. Some of their states must never be reached, or must not last forever.',
    ...monitors.map((monitor) => monitorText(monitor, figures)),
  );
}

function monitorText(monitor: Charted<Monitor>, figures: Figures): string {
  const { name, part, outline, within } = monitor;
  const [first] = within.sizes;
  const [steps] = within.steps;
  const figure = figures.chart(monitor);
  return joined(
    `### ${plain(name)}`,
    sentence(part.source === undefined ? part.says : `${part.says} (${part.source})`),
    pictureWithLinks(figure),
    first &&
      steps &&
      codeBlock('sh', [
        drawCommandLine(first, `--chart ${shellWord(monitorChart(name, steps.model))}`),
      ]),
    foldedTables(outline, () => undefined),
    otherCharts(figure, '####'),
  );
}

/** The state graph of the first size, layered by depth, in a readable form. */
export function statesSection({ sizes: [first], steps }: Study, figures: Figures): Part {
  const states = figures.states();
  if (states === undefined || first === undefined) return undefined;
  const { graph, shown } = states;
  const { ending, size, searches } = first;
  // The picture shows only the states that the plain search found before other searches took over.
  const isSample = searches !== undefined || (countsZones(first) && steps[0]?.complete === false);
  const { distinctStates } = isSample || countsZones(first) ? (steps[0] ?? first) : first;
  const count = `${groupedDigits(distinctStates)} ${distinctStates === 1 ? 'state' : 'states'}`;
  const subject =
    size !== null ? `${code(size)} has` : distinctStates === 1 ? 'There is' : 'There are';
  const more = ending === 'complete' && !isSample ? '' : ' more than';
  return joined(
    '## Its states',
    `${subject}${more} ${count}${says[graph.drawn]}`,
    shown,
    codeBlock('sh', [graphCommandLine(first, graph.view)]),
  );
}

const says: Readonly<Record<StateGraphFigure['drawn'], string>> = {
  each: ', drawn in layers: by how many steps they are away from the start.',
  merged:
    ', drawn in layers: by how many steps they are away from the start. Those that look the same are one node; the picture says what it looks at, and how many they are.',
  layers: ', too many to draw. This is how many of them are how many steps away from the start:',
};

/**
 * Formats the states and transitions of a chart as tables.
 *
 * @param isTaken - Whether some check takes a transition. Undefined if unknown.
 */
export function chartTables(
  outline: ChartOutline,
  isTaken: (name: string) => boolean | undefined,
): string {
  return joined(
    table(['state', 'kind', 'tags', 'on entry', 'on exit', 'runs', 'means'], stateRows(outline)),
    table(
      ['in', 'when', 'if', 'then', 'goes to', 'means', 'taken'],
      outline.arrows.map((arrow) => arrowRow(arrow, isTaken)),
    ),
  );
}

function stateRows({ states }: ChartOutline): readonly (readonly string[])[] {
  const [root, ...others] = states.map((state) => {
    const { path, kind, tags, entry, exit, description, initial } = state;
    const actors = [...(state.invokes ?? []), ...(state.spawns ?? [])];
    const facts = [codes(tags), codes(entry), codes(exit), codes(actors.map(({ name }) => name))];
    const means = path === '' ? '' : prose(description ?? '');
    return [
      path === '' ? 'the whole machine' : code(path),
      kind === 'atomic' || path === '' ? '' : kindText(kind, initial),
      ...facts,
      means,
    ];
  });
  // The root state only gets a row if it has more than its description, which is above the picture.
  const isPlain = root?.slice(1).every((cell) => cell === '') !== false;
  return isPlain ? others : [root, ...others];
}

function kindText(kind: OutlineState['kind'], initial: string | null): string {
  if (kind === 'compound') return `begins in ${code(initial ?? '')}`;
  return kind.endsWith('history') && initial !== null ? `${kind}, or ${code(initial)}` : kind;
}

function arrowRow(
  arrow: OutlineArrow,
  isTaken: (name: string) => boolean | undefined,
): readonly string[] {
  const { name, source, guard, effects, description } = arrow;
  return [
    source === '' ? 'any state' : code(source),
    triggerText(arrow),
    code(guard ?? ''),
    codes(effects),
    targetsText(arrow),
    plain(description ?? ''),
    isTaken(name) === false ? 'never' : '',
  ];
}

/** The targets of a transition, as text. Empty if it changes no state. */
function targetsText({ source, targets, reenters }: OutlineArrow): string {
  const texts = targets.map((target) =>
    target === '' ? 'the start of the machine' : code(target),
  );
  const isInside = (target: string) => source === '' || `${target}.`.startsWith(`${source}.`);
  const again = targets.includes('') ? '' : targets.some(isInside) ? source : undefined;
  if (!reenters || again === undefined) return texts.join(', ');
  return `${texts.join(', ')}, re-entering ${again === '' ? 'the machine' : code(again)}`;
}

function triggerText({ kind, trigger }: OutlineArrow): string {
  switch (kind) {
    case 'event':
      return code(trigger);
    case 'after':
      return `after ${code(trigger)}`;
    case 'always':
      return 'at once';
    case 'done':
      return 'when done';
  }
}
