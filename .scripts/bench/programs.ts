import { parseArgs } from 'node:util';
import type { Protocol } from 'faultline';
import { expectNoViolation, ViolationError } from 'faultline/testing';
import {
  raftBugs,
  raftPrograms,
  registerBugs,
  registerPrograms,
} from '../../model-tests/user-code/programs/planted-bugs.ts';

/*
 * Looks for each planted bug with several seeds, and then runs the correct implementations. The
 * time for a bug includes shrinking and drawing its counterexample.
 */
const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '10' },
    runs: { type: 'string', default: '10000' },
    only: { type: 'string', default: '' },
  },
});
const runs = Number(values.runs);
const printRow = (...cells: readonly (string | number)[]) =>
  process.stdout.write(`| ${cells.join(' | ')} |\n`);
const readCpuSeconds = () => (process.cpuUsage().user + process.cpuUsage().system) / 1e6;
const median = (all: readonly number[]) => all.toSorted((a, b) => a - b)[all.length >> 1] ?? NaN;
const isChosen = ([name]: readonly [string, Protocol]) => name.includes(values.only);
let passText = '';
console.log = (text: string) => (passText = text);

const broken = [
  ...raftBugs.map((bug) => [bug, raftPrograms(bug)] as const),
  ...registerBugs.map((bug) => [bug, registerPrograms(bug)] as const),
];
printRow(
  'bug',
  'seeds that find it',
  'runs, median',
  'CPU s, median',
  'at most',
  'steps, median',
  'at most',
);
for (const [bug, protocol] of broken.filter(isChosen)) {
  const found: Record<'runs' | 'seconds' | 'steps', number[]> = {
    runs: [],
    seconds: [],
    steps: [],
  };
  for (let seed = 1; seed <= Number(values.seeds); seed += 1) {
    const begun = readCpuSeconds();
    await expectNoViolation(protocol, { seed, runs }).catch((error: unknown) => {
      if (!(error instanceof ViolationError)) throw error;
      found.runs.push(Number(/in run (\d+)/.exec(error.message)![1]));
      found.seconds.push(Number((readCpuSeconds() - begun).toFixed(1)));
      found.steps.push(error.trace.steps.length);
    });
  }
  const spreads = [found.seconds, found.steps].flatMap((all) => [median(all), Math.max(...all)]);
  printRow(bug, found.runs.length, median(found.runs), ...spreads);
}

const correct = [
  ['correct Raft', raftPrograms()],
  ['correct register', registerPrograms()],
] as const;
printRow('implementation', 'runs', 'steps per CPU s', 'heap in MiB, first and second half');
for (const [name, protocol] of correct.filter(isChosen)) {
  const heaps: number[] = [];
  const sampler = setInterval(() => {
    gc!();
    heaps.push(Math.round(process.memoryUsage().heapUsed / 2 ** 20));
  }, 4000);
  const begun = readCpuSeconds();
  await expectNoViolation(protocol, { seed: 1, runs });
  clearInterval(sampler);
  const steps = Number(/with (.+) steps/.exec(passText)![1]!.replaceAll(/\D/g, ''));
  const halves = [heaps.splice(0, heaps.length >> 1), heaps].map(median);
  printRow(name, runs, Math.round(steps / (readCpuSeconds() - begun)), halves.join(', '));
}
