import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { benchModels, type BenchModel } from './models.ts';
import { hasSpin, spinVerifier } from './spin.ts';
import { markdownTable, tableText, type Measured } from './table.ts';

/*
 * Explores the models one after another, each in a fresh process. If SPIN is installed, it explores the
 * equivalent model after each run. Prints the smallest CPU time for each, because other load on the
 * machine can only increase it.
 */
const { values } = parseArgs({
  options: {
    json: { type: 'boolean', default: false },
    markdown: { type: 'boolean', default: false },
    repeat: { type: 'string', default: '3' },
    only: { type: 'string', multiple: true, default: [''] },
  },
});
const repeats = Math.max(1, Number(values.repeat));
const withSpin = hasSpin();
if (!withSpin) process.stderr.write('Without spin and gcc there is nothing to compare with.\n');
const chosen = benchModels.filter(({ name }) => values.only.some((text) => name.includes(text)));
if (chosen.length === 0) {
  const names = benchModels.map(({ name }) => `  ${name}\n`).join('');
  process.stderr.write(`--only selects no model. Give it a part of one of these names:\n${names}`);
  process.exit(2);
}
const measured = chosen.map((model) => measure(model));
process.stdout.write(
  values.json
    ? `${JSON.stringify(measured, undefined, 2)}\n`
    : values.markdown
      ? markdownTable(measured)
      : tableText(measured),
);

type Cost = Omit<Measured, 'model' | 'spinCpuSeconds'>;

function measure(model: BenchModel): Measured {
  const { name, promela, runsMax = Infinity } = model;
  const runs = Math.min(repeats, runsMax);
  const spin = withSpin && promela !== undefined ? spinVerifier(promela) : undefined;
  const costs: Cost[] = [];
  const spinSeconds: number[] = [];
  for (let run = 1; run <= runs; run += 1) {
    process.stderr.write(`${name}: run ${run} of ${runs}\n`);
    const cost = explore(model);
    costs.push(cost);
    if (spin === undefined) continue;
    const { states, cpuSeconds } = spin.run();
    if (states !== cost.distinct) throw new Error(`SPIN has ${states} states, not the same model.`);
    spinSeconds.push(cpuSeconds);
  }
  spin?.remove();
  const best = costs.reduce((one, other) => (other.cpuSeconds < one.cpuSeconds ? other : one));
  const spinBest = spinSeconds.length > 0 ? { spinCpuSeconds: Math.min(...spinSeconds) } : {};
  return { model: name, ...best, ...spinBest };
}

/** Runs the output of `npm run build`, so that this file is not part of the measurement. */
function explore(model: BenchModel): Cost {
  const script = fileURLToPath(new URL('explore-one.js', import.meta.url));
  const output = execFileSync(process.execPath, [script, JSON.stringify(model)], {
    encoding: 'utf8',
    env: { ...process.env, NODE_OPTIONS: '' },
  });
  return JSON.parse(output) as Cost;
}
