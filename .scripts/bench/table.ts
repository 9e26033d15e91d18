import { benchModels, yardstick } from './models.ts';

/** The cost of exploring one model. */
export interface Measured {
  readonly model: string;
  readonly distinct: number;
  readonly generated: number;
  readonly cpuSeconds: number;
  readonly wallSeconds: number;
  /** The number of threads that search. */
  readonly workers: number;
  readonly peakRssBytes: number;
  /** The number of local steps computed by XState. */
  readonly localSteps: number;
  /** SPIN's CPU time for the equivalent model. Omitted without such a model or without SPIN. */
  readonly spinCpuSeconds?: number;
  /** The naive loop's CPU time for the same model. Only for a model with one global state. */
  readonly naiveCpuSeconds?: number;
  /** TLC's CPU time for the equivalent model. Omitted without such a model or without `--tlc`. */
  readonly tlcCpuSeconds?: number;
  /** TChecker's CPU time for the equivalent model. Omitted without such a model or without TChecker. */
  readonly tcheckerCpuSeconds?: number;
  /** Of a symbolic search, or of several in turns: the number of states in decimal digits. */
  readonly exactStates?: string;
  /** Of a symbolic search: the verdict on each liveness property, with its name. */
  readonly verdicts?: readonly string[];
  /** Of searches in turns: those that decided properties. */
  readonly decidedBy?: readonly string[];
  /** Of a model that keeps growing: the verdict of the check. */
  readonly verdict?: string;
  /** Of such a model: the highest bound that the check completed, and the number of states within it. */
  readonly bound?:
    { readonly counts: string; readonly max: number; readonly states: number } | undefined;
}

/** The measurements as text of at most 80 columns. */
export function tableText(measured: readonly Measured[]): string {
  const ofSymbolic = (one: Measured) => {
    const inTurns = keepsGrowing(one) ? growthColumns : isDesign(one) ? designColumns : turnColumns;
    const columns = (isInTurns(one) ? inTurns : symbolicColumns)(measured);
    return Object.entries(columns).map(([name, cell]) => [name, cell(one)]);
  };
  return measured
    .map((one) => linesOf(one, isSymbolic(one) ? ofSymbolic(one) : rowsOf(one)))
    .join('\n');
}

type Columns = Readonly<Record<string, (one: Measured) => string>>;

function isSymbolic({ exactStates }: Measured): boolean {
  return exactStates !== undefined;
}

function isInTurns({ decidedBy }: Measured): boolean {
  return decidedBy !== undefined;
}

function keepsGrowing({ verdict }: Measured): boolean {
  return verdict !== undefined;
}

function hasGlobalState({ model }: Measured): boolean {
  return benchModels.some(({ name, globalState }) => name === model && globalState !== undefined);
}

function isOfCommand({ model }: Measured): boolean {
  return benchModels.some(({ name, command }) => name === model && command !== undefined);
}

function isDesign({ model }: Measured): boolean {
  return benchModels.some(({ name, printsSummary }) => name === model && printsSummary === true);
}

function designColumns(measured: readonly Measured[]): Columns {
  const { 'local steps': _, ...columns } = symbolicColumns(measured);
  return {
    ...columns,
    'SPIN and gcc, CPU s': ({ spinCpuSeconds }) => spinCpuSeconds?.toFixed(2) ?? '-',
  };
}

const globalStateColumns: Columns = {
  distinct: ({ distinct }) => grouped(distinct),
  generated: ({ generated }) => grouped(generated),
  'CPU s': ({ cpuSeconds }) => cpuSeconds.toFixed(2),
  'peak RSS': ({ peakRssBytes }) => `${grouped(peakRssBytes / 2 ** 20)} MiB`,
  'naive loop, CPU s': ({ naiveCpuSeconds }) => naiveCpuSeconds?.toFixed(2) ?? '-',
  'TLC, CPU s': ({ tlcCpuSeconds }) => tlcCpuSeconds?.toFixed(2) ?? '-',
  'ours / TLC': ({ tlcCpuSeconds, cpuSeconds }) =>
    tlcCpuSeconds === undefined ? '-' : (cpuSeconds / tlcCpuSeconds).toFixed(2),
};

/** Compares a row with several threads with the row of the same model with one. */
function threadColumns(measured: readonly Measured[]): Columns {
  const aloneOf = ({ model, workers }: Measured) =>
    measured.find((one) => `${one.model}, ${workers} threads` === model)?.wallSeconds;
  return {
    'elapsed s': ({ wallSeconds }) => wallSeconds.toFixed(2),
    'elapsed s with one thread': (one) => aloneOf(one)?.toFixed(2) ?? '-',
    ratio: (one) => {
      const alone = aloneOf(one);
      return alone === undefined ? '-' : (one.wallSeconds / alone).toFixed(2);
    },
  };
}

function turnColumns(measured: readonly Measured[]): Columns {
  return {
    'decided by': ({ decidedBy = [] }) => decidedBy.join(', '),
    distinct: ({ exactStates = '' }) => grouped(exactStates),
    ...costColumns(measured),
  };
}

/** If the check completed a bound, the states are those within the bound. */
function growthColumns(measured: readonly Measured[]): Columns {
  return {
    verdict: ({ verdict = '' }) => verdict,
    'bound k': ({ bound }) =>
      bound?.counts === 'steps' ? `${bound.max} steps` : String(bound?.max ?? '-'),
    distinct: ({ bound, distinct }) => grouped(bound?.states ?? distinct),
    ...costColumns(measured),
    ...(measured.some((one) => one.tcheckerCpuSeconds) && {
      'TChecker, CPU s': (one: Measured) => one.tcheckerCpuSeconds?.toFixed(2) ?? '-',
    }),
  };
}

/** The time is a multiple of *T*, or of the time of the plain search for the same model. */
function costColumns(measured: readonly Measured[]): Columns {
  return {
    'CPU s': ({ cpuSeconds }) => cpuSeconds.toFixed(2),
    time: (one) => {
      const unit = measured.find(({ model }) => model === goalOf(one)[1])?.cpuSeconds;
      return unit === undefined ? '-' : `${(one.cpuSeconds / unit).toFixed(2)} ${unitOf(one)}`;
    },
    'peak RSS': ({ peakRssBytes }) => `${grouped(peakRssBytes / 2 ** 20)} MiB`,
  };
}

/** Shows whether a change has made a row too costly. This table isn't part of the page. */
function budgetColumns(measured: readonly Measured[]): Columns {
  return {
    ...costColumns(measured),
    budget: (one) => {
      const { boundMin, peakRssBytesMax } = modelOf(one);
      const bound = boundMin === undefined ? '' : `k ≥ ${boundMin}, `;
      const memory = peakRssBytesMax === undefined ? '' : `, ${peakRssBytesMax / 2 ** 20} MiB`;
      return `${bound}${goalOf(one)[0]} ${unitOf(one)}${memory}`;
    },
  };
}

const modelOf = ({ model }: Measured) => benchModels.find(({ name }) => name === model)!;
const goalOf = (one: Measured) => modelOf(one).goal!;
const unitOf = (one: Measured) => (goalOf(one)[1] === yardstick.name ? 'T' : '× plain');

/** *T* is the time of the explicit search for the yardstick in the same run. */
function symbolicColumns(measured: readonly Measured[]): Columns {
  const unit = measured.find(({ model }) => model === yardstick.name)?.cpuSeconds;
  return {
    distinct: ({ exactStates = '' }) => grouped(exactStates),
    'CPU s': ({ cpuSeconds }) => cpuSeconds.toFixed(2),
    'in T': ({ cpuSeconds }) => (unit === undefined ? '-' : (cpuSeconds / unit).toFixed(2)),
    'peak RSS': ({ peakRssBytes }) => `${grouped(peakRssBytes / 2 ** 20)} MiB`,
    'local steps': ({ localSteps }) => grouped(localSteps),
  };
}

function rowsOf(one: Measured): readonly (readonly string[])[] {
  const { distinct, generated, cpuSeconds, wallSeconds, workers } = one;
  const { peakRssBytes, localSteps, spinCpuSeconds, naiveCpuSeconds, tlcCpuSeconds } = one;
  return [
    ['distinct states', grouped(distinct)],
    ['generated states', grouped(generated)],
    ['CPU seconds', cpuSeconds.toFixed(2)],
    ['seconds', wallSeconds.toFixed(2)],
    ['threads', grouped(workers)],
    ['distinct states per CPU second', grouped(distinct / cpuSeconds)],
    ['peak RSS', `${grouped(peakRssBytes / 2 ** 20)} MiB`],
    ['bytes of peak RSS per distinct state', grouped(peakRssBytes / distinct)],
    [
      'local steps computed by XState',
      `${grouped(localSteps)} (${((100 * localSteps) / generated).toFixed(4)} % of generated)`,
    ],
    ...comparisonRows('SPIN', spinCpuSeconds, cpuSeconds),
    ...(naiveCpuSeconds === undefined
      ? []
      : [["naive loop's CPU seconds", naiveCpuSeconds.toFixed(2)]]),
    ...comparisonRows('TLC', tlcCpuSeconds, cpuSeconds),
  ];
}

function comparisonRows(checker: string, theirSeconds: number | undefined, ourSeconds: number) {
  if (theirSeconds === undefined) return [];
  return [
    [`${checker}'s CPU seconds`, theirSeconds.toFixed(2)],
    [`${checker}'s CPU time / ours`, (theirSeconds / ourSeconds).toFixed(2)],
  ];
}

function linesOf(one: Measured, rows: readonly (readonly string[])[]): string {
  return [one.model, ...rows.map(([name = '', value]) => `  ${name.padEnd(38)}${value}`), ''].join(
    '\n',
  );
}

/** The measurements as the tables of docs/benchmarks.md, and a table of budgets. */
export function markdownTable(measured: readonly Measured[]): string {
  const columns: Columns = {
    distinct: ({ distinct }) => grouped(distinct),
    generated: ({ generated }) => grouped(generated),
    'CPU s': ({ cpuSeconds }) => cpuSeconds.toFixed(2),
    'distinct / CPU s': ({ distinct, cpuSeconds }) => grouped(distinct / cpuSeconds),
    'peak RSS': ({ peakRssBytes }) => `${grouped(peakRssBytes / 2 ** 20)} MiB`,
    'bytes / state': ({ peakRssBytes, distinct }) => grouped(peakRssBytes / distinct),
    'local steps': ({ localSteps }) => grouped(localSteps),
    'SPIN, CPU s': ({ spinCpuSeconds }) => spinCpuSeconds?.toFixed(2) ?? '-',
    'SPIN / ours': ({ spinCpuSeconds, cpuSeconds }) =>
      spinCpuSeconds === undefined ? '-' : (spinCpuSeconds / cpuSeconds).toFixed(2),
  };
  const explicit = measured.filter((one) => !isSymbolic(one) && !hasGlobalState(one));
  const tables = [
    tableOf(explicit, columns),
    tableOf(
      measured.filter(({ workers }) => workers > 1),
      threadColumns(measured),
    ),
    tableOf(measured.filter(isDesign), designColumns(measured)),
    tableOf(measured.filter(hasGlobalState), globalStateColumns),
    tableOf(
      measured.filter((one) => isSymbolic(one) && !isInTurns(one)),
      symbolicColumns(measured),
    ),
    tableOf(
      measured.filter((one) => isInTurns(one) && !isOfCommand(one)),
      turnColumns(measured),
    ),
    tableOf(
      measured.filter((one) => isOfCommand(one) && !keepsGrowing(one) && !isDesign(one)),
      turnColumns(measured),
    ),
    tableOf(measured.filter(keepsGrowing), growthColumns(measured)),
    tableOf(
      measured.filter((one) => modelOf(one).goal !== undefined),
      budgetColumns(measured),
    ),
  ];
  return tables.filter((table) => table !== '').join('\n');
}

function tableOf(measured: readonly Measured[], columns: Columns): string {
  if (measured.length === 0) return '';
  const rows = [
    ['model', ...Object.keys(columns)],
    ['---', ...Object.keys(columns).map(() => '---:')],
    ...measured.map((one) => [one.model, ...Object.values(columns).map((cell) => cell(one))]),
  ];
  return rows.map((row) => `| ${row.join(' | ')} |\n`).join('');
}

function grouped(number: number | string): string {
  return String(typeof number === 'string' ? number : Math.round(number)).replace(
    /\B(?=(?:\d{3})+$)/g,
    ' ',
  );
}
