/** The packages and `node:` modules that the files of a layer may import. */
export type Packages =
  | 'none'
  | 'xstate'
  | 'types of xstate'
  | 'zod'
  | 'any but tests'
  | 'browser'
  | 'any but xstate'
  | 'any';

interface Row {
  /** Layers it may import besides itself. */
  readonly files: readonly string[];
  readonly packages: Packages;
}

/** What every check needs. It imports no feature: `src/checker.ts` passes them as arguments. */
export const core = ['protocol', 'statechart', 'system', 'explore', 'check'] as const;

/** Each feature has a folder. To remove one is to delete its folder and an option. */
export const features = [
  'authoring',
  'symmetry',
  'refinement',
  'run',
  'logs',
  'coverage',
  'machine',
  'threads',
  'cluster',
  'walk',
  'files',
  'lessons',
] as const;

/** The checker itself, which runs in Node and in browsers. */
export const checkerFolders = [
  'outline',
  'reference',
  ...core,
  ...features,
  'checker',
  'report',
] as const;

// A leaf may import anything above it, but never another leaf.
const aboveLeaves = ['errors', 'index', ...checkerFolders] as const;

const belowCheck = ['errors', 'protocol', 'statechart', 'system', 'explore'] as const;
const belowFeatures = [...belowCheck, 'reference', 'check'] as const;

/**
 * The allowed imports of each layer. `.config/dependencies.config.js` forbids everything else.
 *
 * `errors` is in every row of `src`, because each layer raises its own errors.
 */
export const layers = {
  errors: { files: [], packages: 'none' },
  protocol: { files: ['errors'], packages: 'types of xstate' },
  statechart: { files: ['errors', 'protocol'], packages: 'xstate' },
  system: { files: ['errors', 'protocol', 'statechart', 'explore'], packages: 'none' },
  explore: { files: ['errors'], packages: 'none' },
  authoring: { files: ['errors', 'protocol', 'statechart'], packages: 'xstate' },
  outline: { files: ['errors', 'protocol', 'statechart'], packages: 'xstate' },
  reference: { files: belowCheck, packages: 'xstate' },
  // The reference replays each counterexample.
  check: { files: [...belowCheck, 'reference'], packages: 'none' },
  symmetry: { files: belowFeatures, packages: 'none' },
  refinement: { files: belowFeatures, packages: 'none' },
  run: { files: [...belowFeatures, 'outline', 'refinement'], packages: 'none' },
  logs: { files: belowFeatures, packages: 'none' },
  coverage: { files: [...belowFeatures, 'outline', 'run', 'logs'], packages: 'none' },
  machine: { files: [...belowFeatures, 'outline', 'coverage'], packages: 'xstate' },
  checker: {
    files: [...belowFeatures, 'symmetry', 'refinement', 'coverage', 'machine'],
    packages: 'none',
  },
  threads: { files: ['errors', 'explore'], packages: 'none' },
  cluster: { files: [...belowFeatures, 'checker', 'coverage'], packages: 'none' },
  walk: { files: [...belowFeatures, 'refinement', 'run'], packages: 'none' },
  // Trace files come from outside, so zod checks their shape.
  files: { files: [...belowFeatures, 'refinement', 'run'], packages: 'zod' },
  lessons: { files: [...belowFeatures, 'run', 'files'], packages: 'zod' },
  report: {
    files: [
      'errors',
      'protocol',
      'statechart',
      'system',
      'outline',
      'check',
      'checker',
      'refinement',
      'machine',
      'run',
      'authoring',
      'walk',
      'files',
      'coverage',
    ],
    packages: 'none',
  },
  index: { files: ['errors', ...checkerFolders], packages: 'none' },
  // `faultline run` starts processes.
  cli: { files: [...aboveLeaves, 'runtime'], packages: 'any but tests' },
  docgen: { files: aboveLeaves, packages: 'any but tests' },
  testing: { files: aboveLeaves, packages: 'any but xstate' },
  runtime: { files: aboveLeaves, packages: 'any but tests' },
  ui: { files: aboveLeaves, packages: 'browser' },
  specs: { files: ['index'], packages: 'xstate' },
  'model-tests': { files: ['specs', 'index', 'docgen', 'testing', 'runtime'], packages: 'any' },
} as const satisfies Readonly<Record<string, Row>>;

/**
 * Packages restricted to a few layers. Charts are laid out only where their layouts are written to files;
 * a page in a browser receives coordinates.
 */
export const packagesOfFew: Readonly<Record<string, readonly (keyof typeof layers)[]>> = {
  elkjs: ['cli', 'docgen', 'model-tests'],
};

/** The folders of the lab. Each imports only from those before it. The files next to them start the page. */
export const labFolders = ['session', 'state', 'commands', 'views'] as const;
