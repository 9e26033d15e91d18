import { readFileSync } from 'node:fs';
import { twoPhasePromela } from './promela.ts';
import type { PromelaModel } from './spin.ts';
import { designPath } from '../../model-tests/support/design-path.ts';

/** A model for the benchmark. */
export interface BenchModel {
  readonly name: string;
  /** A bundled spec. */
  readonly spec?: string;
  /** Otherwise, a model of `shapes.js`. */
  readonly shape?:
    | 'one chart'
    | 'plain loop'
    | 'keys in any order'
    | 'fixed keys'
    | 'broadcast'
    | 'each process'
    | 'no property';
  /** Otherwise, a model of `global-state.js`. Its TLA+ module has the same name. */
  readonly globalState?: 'bakery' | 'paxos' | 'raft';
  /** Other bounds for that model. The naive loop and TLC only run with the default bounds. */
  readonly bounds?: { readonly ticketMax: number };
  /**
   * Otherwise, the arguments of `faultline check`, with a path from the root of the repository. The
   * whole command is measured.
   */
  readonly command?: readonly string[];
  readonly symmetry?: boolean;
  readonly size?: string;
  readonly parameters?: Readonly<Record<string, number>>;
  /** Whether to check liveness properties too. Otherwise, only the states are explored. */
  readonly liveness?: boolean;
  /** The equivalent model for SPIN, if there is one. */
  readonly promela?: PromelaModel;
  /** The size of the equivalent model for TChecker, if there is one. */
  readonly fischer?: readonly [nodes: number, waitMs: number];
  /** The number of threads. Default: 1. */
  readonly workers?: number;
  /** The maximum number of runs, for models that take minutes. */
  readonly runsMax?: number;
  /** Whether to use the symbolic search. */
  readonly symbolic?: boolean;
  /**
   * Whether searches take turns, on all properties and without the declarations of obsolete
   * messages.
   */
  readonly auto?: boolean;
  /**
   * For such a row or a command, the most CPU time that it should take: a multiple of that of
   * another row.
   */
  readonly goal?: readonly [factor: number, row: string];
  /** For a command, the most memory that it should take. */
  readonly peakRssBytesMax?: number;
  /**
   * For a command, whether the model keeps growing. Its row shows the verdict, which needn't be
   * "holds".
   */
  readonly keepsGrowing?: boolean;
  /** The only properties to check. */
  readonly only?: readonly string[];
}

const abstract = (resourceManagers: number): BenchModel => ({
  name: `two-phase-commit-abstract, ${resourceManagers} resource managers`,
  spec: 'two-phase-commit-abstract',
  parameters: { resourceManagers },
  promela: { text: twoPhasePromela(resourceManagers), options: '-m100000 -w24' },
});

const crashing: BenchModel = {
  name: 'two-phase-commit, 3 crashes',
  spec: 'two-phase-commit',
  parameters: { participants: 3, crashes: 3 },
};

/** The plain search that the symbolic ones are compared with. */
export const yardstick = abstract(9);

const symbolic = (spec: string, about: string, choices: Partial<BenchModel>): BenchModel => ({
  name: `symbolic: ${spec}, ${about}`,
  spec,
  symbolic: true,
  liveness: true,
  runsMax: 1,
  ...choices,
});

const auto = (name: string, model: Partial<BenchModel>): BenchModel => ({
  ...model,
  name: `auto: ${name}`,
  auto: true,
  liveness: true,
  runsMax: 1,
});

/** A fixed protocol that resends. Its goal is a multiple of the yardstick's time. */
const retries = (
  name: string,
  factor: number,
  file: string,
  options: readonly string[] = [],
): BenchModel => ({
  name: `retries: ${name}`,
  command: [designPath(`retries/${file}`), ...options],
  goal: [factor, yardstick.name],
});

/** A model with terms, ballots or epochs. Its goal is a multiple of the yardstick's time. */
const inRounds = (name: string, factor: number, ...command: readonly string[]): BenchModel => ({
  name: `rounds: ${name}`,
  command,
  keepsGrowing: true,
  goal: [factor, yardstick.name],
  peakRssBytesMax: 2 * 2 ** 30,
  runsMax: 1,
});

/** The examples whose fixes declare a bound, with their ids in `designs/undeclared.js`. */
const undeclared: Readonly<Record<string, string>> = {
  'growing/abp.ts': 'abp',
  'growing/read-index.ts': 'read-index',
  'growing/selective-repeat.ts': 'selective-repeat',
  'growing/stale-promise.ts': 'stale-promise',
  'growing/topup.ts': 'topup',
  'thresholds/counts.js#outbox': 'outbox',
  'thresholds/counts.js#snapshot': 'snapshot',
  'thresholds/elections.js#old-term': 'old-term',
};

/**
 * The arguments that check the fix of an example without its bound, so that the check has to find
 * one.
 */
function fixOf(example: string): readonly string[] {
  const name = undeclared[example];
  return [name ? `.scripts/bench/designs/undeclared.js#${name}` : designPath(example), '--fixed'];
}

/**
 * A design that keeps growing, with its bug or with `--fixed`. Its goal is a multiple of the
 * yardstick's time.
 */
const growing = (design: string, variant: 'bug' | 'fixed', factor: number): BenchModel => ({
  name: `keeps growing: ${design}, ${variant}`,
  command:
    variant === 'fixed' ? fixOf(`growing/${design}.ts`) : [designPath(`growing/${design}.ts`)],
  keepsGrowing: true,
  goal: [factor, yardstick.name],
  peakRssBytesMax: 1.5 * 2 ** 30,
  runsMax: 1,
});

/**
 * A design with endless work: once with the budgets that the check chooses, and once with a budget
 * of 2 for `source`.
 */
const budgeted = (
  name: string,
  source: string,
  command: readonly string[],
): readonly BenchModel[] =>
  [false, true].map((isDeclared) => ({
    name: `budgets: ${name}, ${isDeclared ? 'declared' : 'chosen'}`,
    command: [...command, ...(isDeclared ? ['--budget', `${source}=2`] : [])],
    keepsGrowing: true,
    goal: [isDeclared ? 1 : 2.5, yardstick.name],
    peakRssBytesMax: 500 * 2 ** 20,
    runsMax: 1,
  }));

/** A check that zones decide. Its goal is a multiple of the yardstick's time. */
const zoned = (
  name: string,
  factor: number,
  file: string,
  ...options: readonly string[]
): BenchModel => ({
  name: `zones: ${name}`,
  command: [designPath(file), ...options],
  keepsGrowing: true,
  goal: [factor, yardstick.name],
  peakRssBytesMax: 500 * 2 ** 20,
  runsMax: 1,
});

/**
 * A design whose bug lies behind a threshold, and its fix. Their goals are multiples of the
 * yardstick's time.
 */
const deep = (
  spec: string,
  options: readonly string[] = [],
  bugFactor = 2,
): readonly BenchModel[] =>
  [false, true].map((isFixed) => ({
    name: `threshold: ${[spec.split('#')[1], ...options].join(' ')}, ${isFixed ? 'fixed' : 'bug'}`,
    command: [
      ...(isFixed ? fixOf(`thresholds/${spec}`) : [designPath(`thresholds/${spec}`)]),
      ...options,
    ],
    keepsGrowing: true,
    goal: [isFixed ? 4 : bugFactor, yardstick.name],
    peakRssBytesMax: 2 ** 30,
    runsMax: 1,
  }));

/** A fixed design within its author's bounds, checked as that author would. */
const design = (name: string): BenchModel => ({
  name: `design: ${name}`,
  command: [`.scripts/bench/designs/${name}.ts`, '--fixed'],
});

/**
 * A bundled spec, checked by the command with its default options. Its goal is a multiple of the
 * yardstick's time.
 */
const byDefault = (factor: number, line: string): BenchModel => ({
  name: `defaults: ${line}`,
  command: line.split(' '),
  goal: [factor, yardstick.name],
  peakRssBytesMax: 2 ** 30,
  runsMax: 1,
});

/** A model with one thread, and directly after it with two. */
const withThreads = (model: BenchModel): readonly BenchModel[] => [
  model,
  { ...model, name: `${model.name}, 2 threads`, workers: 2 },
];

/** The models in which the plain search wins. The turns of the others should cost little. */
const forPlain: readonly BenchModel[] = [
  { name: 'database-transaction, contending', spec: 'database-transaction', size: 'contending' },
  { name: 'raft, large', spec: 'raft', size: 'large' },
];

/** The models of `npm run bench`, in order. */
export const benchModels: readonly BenchModel[] = [
  abstract(7),
  abstract(8),
  ...withThreads(yardstick),
  {
    ...design('selective-repeat'),
    promela: {
      text: readFileSync(new URL('selective-repeat.pml', import.meta.url), 'utf8'),
      options: '-m200000 -w20',
      includesCompilation: true,
    },
  },
  ...['stale-promise', 'election', 'jobs', 'ricart-agrawala'].map(design),
  crashing,
  { ...crashing, name: `${crashing.name}, with liveness`, liveness: true },
  { name: 'paxos, large', spec: 'paxos', size: 'large', runsMax: 1 },
  ...forPlain.map((model) => ({
    ...model,
    name: `${model.name}, with liveness`,
    liveness: true,
    runsMax: 1,
  })),
  ...withThreads({ name: 'raft, large', spec: 'raft', size: 'large' }),
  {
    name: 'raft, medium with 2 entries',
    spec: 'raft',
    size: 'medium',
    parameters: { entries: 2 },
    runsMax: 1,
  },
  { name: 'paxos, five', spec: 'paxos', size: 'five', runsMax: 1 },
  { name: 'raft, five', spec: 'raft', size: 'five', runsMax: 1 },
  { name: 'one chart with much data', shape: 'one chart' },
  { name: 'one chart with much data, XState alone', shape: 'plain loop' },
  { name: 'workers, a property about each', shape: 'each process' },
  { name: 'workers, no property', shape: 'no property' },
  { name: 'record with keys in any order', shape: 'keys in any order' },
  { name: 'record with fixed keys', shape: 'fixed keys' },
  { name: 'broadcast', shape: 'broadcast' },
  { name: 'broadcast, with symmetry', shape: 'broadcast', symmetry: true },
  { name: 'global state: bakery', globalState: 'bakery' },
  { name: 'global state: Paxos', globalState: 'paxos' },
  { name: 'global state: Raft', globalState: 'raft' },
  {
    name: 'bakery, tickets up to 24',
    globalState: 'bakery',
    bounds: { ticketMax: 24 },
    runsMax: 1,
  },
  ...[9, 13].map((resourceManagers) =>
    symbolic('two-phase-commit-abstract', `${resourceManagers} resource managers`, {
      parameters: { resourceManagers },
    }),
  ),
  ...[6, 7].map((participants) =>
    symbolic('two-phase-commit', `${participants} participants, 2 crashes`, {
      parameters: { participants, crashes: 2 },
    }),
  ),
  symbolic('three-phase-commit', '7 participants, agreement and neverBlocks', {
    parameters: { participants: 7 },
    only: ['agreement', 'neverBlocks'],
  }),
  symbolic('redlock', 'large with 5 servers', { size: 'large', parameters: { nodes: 5 } }),
  symbolic('saga', 'large with 12 services', { size: 'large', parameters: { services: 12 } }),
  auto('saga, large with 12 services', {
    spec: 'saga',
    size: 'large',
    parameters: { services: 12 },
    goal: [1.5, yardstick.name],
  }),
  auto('two-phase-commit, 6 participants, 2 crashes', {
    spec: 'two-phase-commit',
    parameters: { participants: 6, crashes: 2 },
    goal: [6, yardstick.name],
  }),
  auto('paxos, five', { spec: 'paxos', size: 'five', goal: [4, yardstick.name] }),
  ...forPlain.map((model) =>
    auto(model.name, { ...model, goal: [1.4, `${model.name}, with liveness`] }),
  ),
  byDefault(3, 'saga --size large --services 12'),
  byDefault(6, 'two-phase-commit --participants 6 --crashes 2'),
  byDefault(4, 'paxos --size five'),
  retries('payment', 0.5, 'payment-fixed.ts'),
  retries('token and heartbeats', 0.5, 'token-and-heartbeats.ts'),
  retries('slots, only owned', 0.5, 'slots.ts', ['--fixed', '--only', 'owned']),
  retries('Percolator, 4 keys', 1.5, 'percolator.ts', ['--fixed', '--keys', '4']),
  retries('Kafka, 3 brokers', 1.5, 'kafka-truncation.ts', ['--brokers', '3']),
  {
    ...retries('Raft, two terms', 4, 'raft-two-terms.ts', ['--fixed']),
    peakRssBytesMax: 2 ** 30,
    runsMax: 1,
  },
  inRounds('Raft, 4 terms, 1 entry', 2, 'specs/raft/model.ts'),
  inRounds(
    'the same, with the bug of figure 8',
    3,
    'raft',
    '--size=full',
    '--entries=1',
    '--mutation=figure-8',
  ),
  inRounds('Raft, 4 terms, 2 entries', 20, 'specs/raft/model.ts', '--entries=2'),
  inRounds(
    'election, 6 terms',
    1,
    'model-tests/searches/rounds/protocols.ts',
    '--fixed',
    '--rounds-max=6',
  ),
  inRounds('stale-promise, 6 ballots', 1, ...fixOf('growing/stale-promise.ts'), '--rounds-max=6'),
  inRounds(
    'Kafka, 3 brokers, 5 epochs, 2 writes',
    2,
    designPath('retries/kafka-truncation.ts'),
    '--brokers=3',
    '--epochs=5',
    '--writes=2',
  ),
  growing('abp', 'bug', 2),
  growing('abp', 'fixed', 2),
  growing('selective-repeat', 'bug', 2),
  growing('selective-repeat', 'fixed', 6),
  growing('ricart-agrawala', 'bug', 2),
  growing('ricart-agrawala', 'fixed', 2),
  growing('read-index', 'bug', 2),
  growing('read-index', 'fixed', 6),
  growing('topup', 'bug', 2),
  growing('topup', 'fixed', 2),
  growing('sync', 'bug', 2),
  growing('sync', 'fixed', 2),
  growing('stale-promise', 'bug', 2),
  growing('stale-promise', 'fixed', 6),
  growing('election', 'bug', 2),
  growing('election', 'fixed', 6),
  growing('jobs', 'bug', 4),
  growing('jobs', 'fixed', 6),
  ...budgeted('topup', 'browser.submit', fixOf('growing/topup.ts')),
  ...budgeted('tickets', 'store.upload', ['model-tests/searches/budgets/protocols.ts#tickets']),
  zoned('short-poll-long-lease, bug', 2, 'durations/short-poll-long-lease.ts'),
  zoned('leader-election, bug', 2, 'leader-election.ts'),
  zoned('leader-election, fixed', 0.5, 'leader-election.ts', '--fixed'),
  ...[45_000, 4_500_000].map((ms): BenchModel => ({
    ...zoned(
      `Fischer, 5 nodes, ${ms / 1000} s`,
      4,
      '../../.scripts/bench/designs/fischer.js',
      '--nodes=5',
      `--wait=${ms}`,
    ),
    ...(ms === 45_000 && { fischer: [5, ms] as const }),
    peakRssBytesMax: 300 * 2 ** 20,
  })),
  zoned('invariant of jobs, fixed', 3, 'growing/jobs.ts', '--fixed', '--only', 'noStaleUpdate'),
  zoned('invariant of sync, fixed', 3, 'growing/sync.ts', '--fixed', '--only', 'noLostEdit'),
  zoned(
    'invariant of ricart-agrawala, fixed',
    3,
    'growing/ricart-agrawala.ts',
    '--fixed',
    '--only',
    'mutualExclusion',
  ),
  ...deep('counts.js#give-up'),
  ...deep('counts.js#snapshot'),
  ...deep('counts.js#snapshot', ['--every', '100']),
  ...deep('counts.js#snapshot', ['--every', '100', '--clients', '2']),
  ...deep('counts.js#outbox', ['--keys', '1']),
  ...deep('counts.js#outbox', [], 5),
  ...deep('counts.js#upload'),
  ...deep('elections.js#old-term'),
  ...deep('elections.js#split-votes'),
  ...deep('elections.js#refused-votes'),
  ...deep('elections.js#dueling-proposers', [], 5),
];
