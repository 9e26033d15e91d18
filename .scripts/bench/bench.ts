import { execFileSync, spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { benchModels, yardstick, type BenchModel } from './models.ts';
import type { CheckerRun } from './other-checker.ts';
import { listBudgets, type Budgets } from '../../src/protocol/budgets.ts';
import { pageRows, writePage, writePoolTable } from './page.ts';
import { poolRows, poolTable } from './pool.ts';
import { hasSpin, spinVerifier } from './spin.ts';
import { markdownTable, tableText, type Measured } from './table.ts';
import { hasTChecker, runTChecker } from './tchecker.ts';
import { findTlcProblem, runTlc } from './tlc.ts';

/*
 * Explores the models one after another, each in a fresh process. If SPIN is installed, it explores
 * the equivalent model after each run. A model with one global state is also explored by a naive
 * loop and, with `--tlc path/to/tla2tools.jar`, by TLC. Prints the medians of the runs. With
 * `--page`, it runs the rows of docs/benchmarks.md, and writes their tables there.
 */
const { values } = parseArgs({
  options: {
    json: { type: 'boolean', default: false },
    markdown: { type: 'boolean', default: false },
    page: { type: 'boolean', default: false },
    repeat: { type: 'string', default: '3' },
    only: { type: 'string', multiple: true, default: [''] },
    tlc: { type: 'string' },
  },
});
const repeats = Math.max(1, Number(values.repeat));
// npm runs scripts in the package's folder, and keeps the user's folder in INIT_CWD.
const tlcJar =
  values.tlc === undefined ? undefined : resolve(process.env.INIT_CWD ?? '', values.tlc);
const tlcProblem = tlcJar === undefined ? undefined : findTlcProblem(tlcJar);
if (tlcProblem !== undefined) {
  process.stderr.write(`${tlcProblem}\n`);
  process.exit(2);
}
const withSpin = hasSpin();
if (!withSpin) process.stderr.write('Without spin and gcc, no row is compared with SPIN.\n');
const chosen = benchModels.filter(
  ({ name }) =>
    (!values.page || pageRows.includes(name)) && values.only.some((text) => name.includes(text)),
);
// These rows take a quarter of an hour, and have a table of their own.
const chosenPools = poolRows.filter((name) =>
  values.only.some((text) => text.startsWith('pool') && name.includes(text)),
);
if (chosenPools.length > 0) {
  const text = poolTable(chosenPools);
  if (values.page) writePoolTable(text);
  process.stdout.write(`${text}\n`);
  process.exit();
}
if (chosen.length === 0) {
  const names = [...benchModels.map(({ name }) => name), ...poolRows]
    .map((name) => `  ${name}\n`)
    .join('');
  process.stderr.write(`--only selects no model. Give it a part of one of these names:\n${names}`);
  process.exit(2);
}
// The times of these rows are shown as multiples of the yardstick's time in the same run.
if (chosen.some(({ command }) => command !== undefined) && !chosen.includes(yardstick)) {
  chosen.unshift(yardstick);
}
const measured = chosen.map((model) => measure(model));
if (values.page) writePage(measured);
process.stdout.write(
  values.json
    ? `${JSON.stringify(measured, undefined, 2)}\n`
    : values.markdown
      ? markdownTable(measured)
      : tableText(measured),
);

type OtherTime = 'spinCpuSeconds' | 'naiveCpuSeconds' | 'tlcCpuSeconds' | 'tcheckerCpuSeconds';
type Cost = Omit<Measured, 'model' | OtherTime>;

/** The fields of `faultline check --json` that the tables show. */
interface CheckJson {
  readonly verdict: string;
  readonly bound?: Measured['bound'];
  readonly properties: readonly { readonly scope?: { readonly budgets?: Budgets } }[];
  readonly distinctStates: number;
  readonly aging?: { readonly states: number };
  readonly generatedStates: number;
  readonly localSteps: number;
  readonly searches?: readonly { readonly name: string; readonly decided: readonly string[] }[];
}

/** Another way to explore the same model. */
interface OtherChecker {
  readonly name: string;
  /** The field that reports its CPU time. */
  readonly field: OtherTime;
  readonly run: () => CheckerRun;
  /** Removes the files that it keeps between runs. */
  readonly remove?: () => void;
}

function measure(model: BenchModel): Measured {
  const { name, command, runsMax = Infinity } = model;
  const runs = Math.min(repeats, runsMax);
  const others = prepareOtherCheckers(model);
  const costs: Cost[] = [];
  const otherTimes: number[][] = others.map(() => []);
  for (let run = 1; run <= runs; run += 1) {
    process.stderr.write(`${name}: run ${run} of ${runs}\n`);
    const cost =
      command === undefined
        ? (runScript('explore-one.js', model) as Cost)
        : measureCheck(command, model);
    costs.push(cost);
    for (const [at, other] of others.entries()) {
      const { distinct, cpuSeconds } = other.run();
      // Two checkers divide the same states into different zones.
      if (distinct !== cost.distinct && model.fischer === undefined) {
        throw new Error(
          `The models of "${name}" differ: ${other.name} has ${distinct} distinct states, and Faultline has ${cost.distinct}.`,
        );
      }
      otherTimes[at]!.push(cpuSeconds);
    }
  }
  for (const other of others) other.remove?.();
  const cpuSeconds = median(costs.map((cost) => cost.cpuSeconds));
  return {
    model: name,
    ...costs.find((cost) => cost.cpuSeconds === cpuSeconds)!,
    wallSeconds: median(costs.map((cost) => cost.wallSeconds)),
    ...Object.fromEntries(others.map(({ field }, at) => [field, median(otherTimes[at]!)])),
  };
}

/** Of an even number of values, the lower of the two in the middle. */
function median(numbers: readonly number[]): number {
  return numbers.toSorted((one, other) => one - other)[(numbers.length - 1) >> 1]!;
}

function prepareOtherCheckers(model: BenchModel): readonly OtherChecker[] {
  const { promela, globalState, bounds, fischer } = model;
  if (fischer !== undefined) {
    if (hasTChecker())
      return [
        { name: 'TChecker', field: 'tcheckerCpuSeconds', run: () => runTChecker(...fischer) },
      ];
    process.stderr.write('Without tck-reach, this row is not compared with TChecker.\n');
  }
  if (withSpin && promela !== undefined && model.workers === undefined) {
    return [{ name: 'SPIN', field: 'spinCpuSeconds', ...spinVerifier(promela) }];
  }
  if (globalState === undefined || bounds !== undefined) return [];
  const naiveLoop: OtherChecker = {
    name: 'the naive loop',
    field: 'naiveCpuSeconds',
    run: () => runScript('naive-loop.js', model) as CheckerRun,
  };
  if (tlcJar === undefined) return [naiveLoop];
  return [
    naiveLoop,
    { name: 'TLC', field: 'tlcCpuSeconds', run: () => runTlc(tlcJar, globalState) },
  ];
}

/**
 * Runs a script without a loader, so that it gets the output of `npm run build` and this file is
 * not measured.
 */
function runScript(file: string, model: BenchModel): unknown {
  const script = fileURLToPath(new URL(file, import.meta.url));
  const output = execFileSync(process.execPath, [script, JSON.stringify(model)], {
    encoding: 'utf8',
    env: { ...process.env, NODE_OPTIONS: '' },
  });
  return JSON.parse(output);
}

/**
 * Measures the built `faultline check`, including start-up and the loading of the spec. Throws
 * unless the spec holds or keeps growing.
 */
function measureCheck(command: readonly string[], { keepsGrowing = false }: BenchModel): Cost {
  const { status, stdout, output } = runCheckCommand([...command, '--json']);
  // The exit code is 1 for "violated", and 3 for "unknown".
  const hasVerdict = (status === 0 || status === 1 || status === 3) && stdout !== '';
  const result = hasVerdict ? (JSON.parse(stdout) as CheckJson) : undefined;
  if (result === undefined || (status !== 0 && !keepsGrowing)) {
    const ending = result === undefined ? `exit code ${status}` : `"${result.verdict}"`;
    throw new Error(`"faultline check ${command.join(' ')}" unexpectedly ends with ${ending}.`);
  }
  const { verdict, bound, distinctStates, generatedStates, localSteps, searches = [] } = result;
  const budgets = result.properties.flatMap(({ scope }) => listBudgets(scope?.budgets));
  return {
    ...(JSON.parse(output[3]!) as Pick<Cost, 'cpuSeconds' | 'wallSeconds' | 'peakRssBytes'>),
    distinct: distinctStates,
    generated: generatedStates,
    workers: 1,
    localSteps,
    exactStates: String(distinctStates),
    decidedBy: searches.filter(({ decided }) => decided.length > 0).map(({ name }) => name),
    verdict,
    bound,
    budget: budgets.length === 0 ? undefined : Math.max(...budgets.map(({ max }) => max)),
  };
}

function runCheckCommand(argv: readonly string[]) {
  const reporter = new URL('report-usage.js', import.meta.url).href;
  return spawnSync(
    process.execPath,
    ['--import', reporter, 'dist/src/cli/main.js', 'check', ...argv],
    {
      cwd: new URL('../..', import.meta.url),
      encoding: 'utf8',
      env: { ...process.env, NODE_OPTIONS: '' },
      stdio: ['ignore', 'pipe', 'inherit', 'pipe'],
      // A long counterexample can exceed the default of 1 MiB.
      maxBuffer: Infinity,
    },
  );
}
