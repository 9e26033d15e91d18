/** The packages and `node:` modules that the files of a layer may import. */
export type Packages =
  'none' | 'xstate' | 'zod' | 'any but tests' | 'browser' | 'any but xstate' | 'any';

/** A folder or module. It may import the layers before it in its list. */
export interface Layer {
  readonly name: string;
  readonly job: string;
  readonly packages: Packages;
  /** The only layers of `src` that it may import, if these are fewer than all before it. */
  readonly importsOnly?: readonly string[];
}

/** The layers of `src/`, in order. `.config/dependencies.config.js` forbids all other imports. */
export const layers: readonly Layer[] = [
  { name: 'errors.ts', job: 'every error code', packages: 'none' },
  { name: 'maps.ts', job: 'fills a map on demand', packages: 'none' },
  { name: 'random.ts', job: 'seeded random numbers and integer hashes', packages: 'none' },
  { name: 'global-wrappers.ts', job: 'wraps Date and other global functions', packages: 'none' },
  {
    name: 'embedded-scripts.ts',
    job: 'the scripts of threads and pages, as text',
    packages: 'any',
  },
  { name: 'protocol/', job: 'what you declare: roles, faults, properties', packages: 'xstate' },
  { name: 'engine/', job: 'from a model to a verdict', packages: 'xstate' },
  {
    name: 'audit/',
    job: 'runs the known steps again to find misspelled names',
    packages: 'xstate',
  },
  { name: 'zones/', job: 'searches with any times and counters', packages: 'xstate' },
  { name: 'climb/', job: 'random runs beyond a bound', packages: 'none' },
  // Trace files come from outside, so zod checks their shape.
  { name: 'traces/', job: 'runs of a model: simulated, saved, or logged', packages: 'zod' },
  { name: 'coverage/', job: 'which parts of a spec a search exercised', packages: 'none' },
  { name: 'lessons/', job: 'what a lesson is, and how it is graded', packages: 'zod' },
  { name: 'machine/', job: 'checks a single XState machine', packages: 'xstate' },
  { name: 'check/', job: 'the plan of a check, random walks, clusters', packages: 'none' },
  { name: 'mutate/', job: 'changes charts to test the properties', packages: 'xstate' },
  { name: 'report/', job: 'words finished results, as text or in file formats', packages: 'none' },
  { name: 'pictures/', job: 'draws charts, runs and state graphs', packages: 'none' },
  {
    name: 'exports/',
    job: 'the public names, and the functions that print a result',
    packages: 'none',
  },
  { name: 'index.ts', job: 'the main entry point', packages: 'none' },
  { name: 'package-files.ts', job: 'where the package has its files', packages: 'any but tests' },
  { name: 'clone-build.ts', job: 'keeps the build of a clone current', packages: 'any but tests' },
  { name: 'portable.ts', job: 'what differs between operating systems', packages: 'any but tests' },
  {
    name: 'closures/',
    job: "reads the variables around users' functions",
    packages: 'any but tests',
  },
  {
    name: 'races/',
    job: 'runs your async code in many orders',
    packages: 'any but tests',
    importsOnly: ['errors.ts', 'random.ts', 'global-wrappers.ts', 'report/', 'pictures/'],
  },
  {
    name: 'programs/',
    job: 'runs roles that are made of ordinary code',
    packages: 'any but tests',
  },
  { name: 'runtime/', job: 'runs charts as real processes', packages: 'any but tests' },
  { name: 'docgen/', job: 'generates pages from charts', packages: 'any but tests' },
  { name: 'testing/', job: 'assertions for test runners', packages: 'any but xstate' },
  { name: 'lab/', job: 'the lab in the browser', packages: 'browser' },
  { name: 'terminal.ts', job: 'prints for people', packages: 'any but tests' },
  { name: 'exit.ts', job: 'exit codes, and how the program ends', packages: 'any but tests' },
  { name: 'failure.ts', job: 'prints an error with its place', packages: 'any but tests' },
  { name: 'load/', job: "bundles and runs a user's file, under guard", packages: 'any but tests' },
  { name: 'cli/', job: 'the command line', packages: 'any but tests' },
];

/** The layers of `src/engine/`, in order. */
export const engineLayers: readonly Layer[] = [
  { name: 'xstate.ts', job: 'the undocumented parts of XState', packages: 'xstate' },
  { name: 'functions/', job: "analyzes the source of users' functions", packages: 'xstate' },
  { name: 'statechart/', job: 'one step of one process, computed by XState', packages: 'xstate' },
  {
    name: 'explore/',
    job: 'searches over integers; knows no protocol',
    packages: 'none',
    importsOnly: ['errors.ts'],
  },
  { name: 'system/', job: 'a protocol as integers', packages: 'none' },
  {
    name: 'reference/',
    job: 'the slow second semantics that replays counterexamples',
    packages: 'xstate',
  },
  { name: 'verdict/', job: 'properties, fairness, counterexamples', packages: 'none' },
  { name: 'symmetry/', job: 'merges states that differ by a permutation', packages: 'none' },
  {
    name: 'threads/',
    job: 'one search on several cores',
    packages: 'none',
    importsOnly: ['errors.ts', 'embedded-scripts.ts', 'engine/explore/'],
  },
  { name: 'refinement.ts', job: 'compares a protocol with an abstract one', packages: 'none' },
  { name: 'covering/', job: 'searches with any number of equal messages', packages: 'none' },
  { name: 'symbolic/', job: 'searches sets of states as decision diagrams', packages: 'none' },
];

/** The first layer that may use Node or the DOM. Those before it run anywhere. */
export const firstWithHost = 'package-files.ts';

/**
 * Packages restricted to a few folders. Charts are laid out only where their layouts are written to files;
 * a page in a browser receives coordinates.
 */
export const packagesOfFew: Readonly<Record<string, readonly string[]>> = {
  acorn: ['src/engine/functions/function-source.ts', 'src/load/', 'src/cli/'],
  elkjs: ['src/cli/', 'src/docgen/', 'model-tests/'],
};

/** The folders of the lab. Each imports only from those before it. The files next to them start the page. */
export const labFolders = ['session', 'state', 'commands', 'views'] as const;
