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
  /**
   * TChecker's CPU time for the equivalent model. Omitted without such a model or without TChecker.
   */
  readonly tcheckerCpuSeconds?: number;
  /** Of a symbolic search, or of several in turns: the number of states in decimal digits. */
  readonly exactStates?: string;
  /** Of a symbolic search: the verdict on each liveness property, with its name. */
  readonly verdicts?: readonly string[];
  /** Of searches in turns: those that decided properties. */
  readonly decidedBy?: readonly string[];
  /** Of a command: the verdict of the check. */
  readonly verdict?: string;
  /**
   * Of a model that keeps growing: the highest bound that the check completed, and the number of
   * states within it.
   */
  readonly bound?:
    { readonly counts: string; readonly max: number; readonly states: number } | undefined;
  /** Of such a model: the highest budget in the scope of its result. */
  readonly budget?: number | undefined;
}

/** The measurements as text of at most 80 columns. */
export function tableText(measured: readonly Measured[]): string {
  const cellsOf = (one: Measured) =>
    allColumns
      .map((name) => [name, cellOf(name, one, measured)])
      .filter(([, cell]) => cell !== undefined) as string[][];
  return measured
    .map((one) => linesOf(one, one.exactStates === undefined ? rowsOf(one) : cellsOf(one)))
    .join('\n');
}

/** The measurements as one Markdown table. It leaves out the columns that are empty in all rows. */
export function markdownTable(
  rows: readonly Measured[],
  names: readonly ColumnName[] = allColumns,
  measured = rows,
): string {
  const used = names.filter((name) => rows.some((one) => cellOf(name, one, measured)));
  return [
    ['model', ...used],
    ['---', ...used.map(() => '---:')],
    ...rows.map((one) => [one.model, ...used.map((name) => cellOf(name, one, measured) ?? '-')]),
  ]
    .map((cells) => `| ${cells.join(' | ')} |\n`)
    .join('');
}

/**
 * The cell of a row in each column. A cell may compare its row with another one of the same run.
 */
const columns = {
  verdict: ({ verdict, bound, budget }) => {
    if (verdict === 'violated') return verdict;
    if (budget !== undefined) return `${verdict}, budget of ${budget}`;
    if (bound === undefined) return verdict;
    return `${verdict}, to ${bound.max} ${bound.counts === 'steps' ? 'steps' : 'events'}`;
  },
  'decided by': ({ decidedBy = [] }) => (decidedBy.length > 0 ? decidedBy.join(', ') : undefined),
  states: ({ bound, exactStates, distinct }) => grouped(bound?.states ?? exactStates ?? distinct),
  'CPU s': ({ cpuSeconds }) => cpuSeconds.toFixed(1),
  'elapsed s': ({ wallSeconds }) => wallSeconds.toFixed(1),
  'in T': (one, measured) => timesOf(one, yardstick.name, measured),
  MiB: ({ peakRssBytes }) => grouped(peakRssBytes / 2 ** 20),
  'other checker': (one) => otherCheckerOf(one)?.name,
  'its CPU s': (one) => otherCheckerOf(one)?.seconds.toFixed(1),
  'its time / ours': (one) => {
    const other = otherCheckerOf(one);
    return other && (other.seconds / one.cpuSeconds).toFixed(2);
  },
  // Shows whether a change has made a row too costly.
  budget: (one, measured) => {
    const { goal, peakRssBytesMax } = benchModels.find(({ name }) => name === one.model)!;
    if (goal === undefined) return undefined;
    const [factor, row] = goal;
    const unit = row === yardstick.name ? 'T' : '× plain';
    const memory = peakRssBytesMax === undefined ? '' : `, ${peakRssBytesMax / 2 ** 20} MiB`;
    return `${timesOf(one, row, measured) ?? '?'} of ${factor} ${unit}${memory}`;
  },
} satisfies Record<string, (one: Measured, measured: readonly Measured[]) => string | undefined>;

/** The heading of a column. */
export type ColumnName = keyof typeof columns;

const allColumns = Object.keys(columns) as readonly ColumnName[];

function cellOf(
  name: ColumnName,
  one: Measured,
  measured: readonly Measured[],
): string | undefined {
  return columns[name](one, measured);
}

/**
 * The CPU time of a row as a multiple of that of another row. Undefined if the other row hasn't
 * run.
 */
function timesOf({ cpuSeconds }: Measured, row: string, measured: readonly Measured[]) {
  const unit = measured.find(({ model }) => model === row)?.cpuSeconds;
  return unit === undefined ? undefined : (cpuSeconds / unit).toFixed(2);
}

function otherCheckerOf({ spinCpuSeconds, tlcCpuSeconds, tcheckerCpuSeconds }: Measured) {
  const times = { SPIN: spinCpuSeconds, TLC: tlcCpuSeconds, TChecker: tcheckerCpuSeconds };
  return Object.entries(times).flatMap(([name, seconds]) =>
    seconds === undefined ? [] : { name, seconds },
  )[0];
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

function grouped(number: number | string): string {
  return String(typeof number === 'string' ? number : Math.round(number)).replace(
    /\B(?=(?:\d{3})+$)/g,
    ',',
  );
}
