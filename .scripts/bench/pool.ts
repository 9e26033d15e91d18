/** Measures the commands that run many checks, with one worker and with one for each core. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { FinishedJob } from '../../src/cli/load/processes/pool.ts';
import { table } from '../../src/docgen/markdown.ts';

const top = fileURLToPath(new URL('../..', import.meta.url));
const specs = readdirSync(join(top, 'specs')).filter((name) =>
  existsSync(join(top, 'specs', name, 'spec.ts')),
);

/** The words of each row's command. `docs` also gets an empty folder. */
const commands: Readonly<Record<string, readonly string[]>> = {
  'pool: mutate two-phase-commit': ['mutate', 'two-phase-commit'],
  'pool: docs three-phase-commit redlock': ['docs', 'three-phase-commit', 'redlock'],
  "pool: docs of the site's protocols": ['docs', ...specs, '--states-max', '20000'],
  'pool: check of eight designs': [
    'check',
    'model-tests/designs/retries/*.ts',
    'specs/examples/retries/percolator.ts',
  ],
  'pool: walk paxos, 20,000 walks': ['walk', 'paxos', '--walks', '20000', '--seed', '1'],
};

/** The names of the rows. */
export const poolRows: readonly string[] = Object.keys(commands);

/** Measures some rows once, and returns their table in Markdown. */
export function poolTable(names: readonly string[]): string {
  const cores = availableParallelism();
  const rows = names.map((name) => {
    process.stderr.write(`${name}\n`);
    const alone = timed(commands[name]!, 1);
    const together = timed(commands[name]!, cores);
    return [
      name.replace('pool: ', ''),
      alone.elapsed.toFixed(1),
      (together.elapsed / alone.elapsed).toFixed(2),
      (together.cpu / alone.cpu).toFixed(2),
      ...[8, 16].map((count) =>
        (computedSeconds(together, cores, count) / alone.elapsed).toFixed(2),
      ),
    ];
  });
  const head = ['command', '1 worker: elapsed s', `${cores} workers: elapsed`, 'CPU time'];
  return table([...head, '8 cores, computed', '16 cores, computed'], rows)!;
}

interface Timed {
  readonly elapsed: number;
  /** Of the command and its workers. */
  readonly cpu: number;
  readonly jobs: readonly FinishedJob[];
}

function timed(words: readonly string[], workers: number): Timed {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
  const jobsFile = join(folder, 'jobs');
  const out = words[0] === 'docs' ? `--out '${folder}/pages'` : '';
  const command = `node --import ./.scripts/bench/report-jobs.js dist/src/cli/main.js ${words.join(' ')} ${out} --workers ${workers}`;
  try {
    const { status, stderr } = spawnSync('bash', ['-c', `TIMEFORMAT='%R %U %S'; time ${command}`], {
      cwd: top,
      encoding: 'utf8',
      stdio: ['ignore', 'ignore', 'pipe'],
      env: { ...process.env, LC_ALL: 'C', NODE_OPTIONS: '', FAULTLINE_JOBS_FILE: jobsFile },
    });
    // The exit code is 1 for "violated", and 3 for "unknown".
    if (status !== 0 && status !== 1 && status !== 3)
      throw new Error(`${command} failed:\n${stderr}`);
    const [elapsed = 0, user = 0, system = 0] = stderr
      .trim()
      .split('\n')
      .at(-1)!
      .split(' ')
      .map(Number);
    const lines = readFileSync(jobsFile, 'utf8').split('\n').filter(Boolean);
    return {
      elapsed,
      cpu: user + system,
      jobs: lines.map((line) => JSON.parse(line) as FinishedJob),
    };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/**
 * The elapsed time if the jobs of a run were spread over more cores, the longest first. The rest of
 * the run takes as long as it did. This is optimistic, because it lets no job wait for the result
 * of another.
 */
function computedSeconds({ elapsed, jobs }: Timed, cores: number, moreCores: number): number {
  const lengths = jobs.filter(({ canMove }) => canMove).map(({ ms }) => ms / 1000);
  return elapsed - makespan(lengths, cores) + makespan(lengths, moreCores);
}

function makespan(lengths: readonly number[], cores: number): number {
  const ends = Array.from({ length: cores }, () => 0);
  for (const length of lengths.toSorted((one, other) => other - one)) {
    ends[ends.indexOf(Math.min(...ends))]! += length;
  }
  return Math.max(...ends);
}
