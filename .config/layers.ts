/**
 * The tree of `src/`. `.config/dependencies.config.js` forbids every import that it doesn't allow,
 * also of types.
 */

/** The packages and `node:` modules that the files of a layer may import. */
export type Packages =
  'none' | 'xstate' | 'zod' | 'any but tests' | 'browser' | 'any but xstate' | 'any';

/** A folder or module. It may import the layers before it in its list. */
export interface Layer {
  /** `*` stands for the files of the parent folder that no other layer has. */
  readonly name: string;
  readonly job: string;
  /** By default, those of the parent folder. */
  readonly packages?: Packages;
  /**
   * Whether it may use Node or the DOM. The other layers run anywhere, so they never import such a
   * layer.
   */
  readonly needsHost?: true;
  /**
   * Whether it stands beside its neighbors. Two such layers of one list never import each other.
   */
  readonly isApart?: true;
  /**
   * The only layers that it may import, by the start of their paths, if these are fewer than all
   * before it.
   */
  readonly importsOnly?: readonly string[];
  readonly parts?: readonly Layer[];
}

const base: readonly Layer[] = [
  { name: '*', job: 'error codes, maps, seeded random numbers' },
  { name: 'embedded-scripts.ts', job: 'the scripts of threads and pages', packages: 'any' },
  {
    name: 'package-files.ts',
    job: 'where the package has its files',
    packages: 'any but tests',
    needsHost: true,
  },
  {
    name: 'portable.ts',
    job: 'what differs between operating systems',
    packages: 'any but tests',
    needsHost: true,
  },
];

const engine: readonly Layer[] = [
  { name: 'xstate.ts', job: 'the undocumented parts of XState', packages: 'xstate' },
  { name: 'functions/', job: "analyzes the source of users' functions", packages: 'xstate' },
  { name: 'statechart/', job: 'one step of one process, computed by XState', packages: 'xstate' },
  { name: 'explore/', job: 'stores and visits states of integers', importsOnly: ['base/'] },
  { name: 'system/', job: 'a protocol as integers' },
  { name: 'reference/', job: 'the slow second semantics, for replays', packages: 'xstate' },
  { name: 'verdict/', job: 'properties, fairness, counterexamples' },
  { name: 'audit/', job: 'runs known steps again to find misspelled names', packages: 'xstate' },
  { name: '*', job: 'compares a protocol with an abstract one' },
];

const searches: readonly Layer[] = [
  { name: '*', job: 'what every search gets, implements and reports' },
  { name: 'walks/', job: 'random runs' },
  {
    name: 'plain/',
    job: 'breadth-first, state by state',
    parts: ['round.ts', 'round-worker.ts', 'parallel-rounds.ts', '*'].map((name) => ({
      name,
      job: name === '*' ? 'the search and its adapters' : 'its threads, which know no protocol',
      ...(name !== '*' && { importsOnly: ['base/', 'engine/explore/', 'searches/plain/'] }),
    })),
  },
  { name: 'symmetry/', job: 'merges states that differ by a permutation', isApart: true },
  { name: 'cluster/', job: 'the plain search on several computers', isApart: true },
  { name: 'symbolic/', job: 'sets of states as decision diagrams', isApart: true },
  { name: 'covering/', job: 'any number of equal messages', isApart: true },
  { name: 'rounds/', job: 'one term, ballot or epoch after the other', isApart: true },
  { name: 'aging/', job: 'all time, in ticks', isApart: true },
  { name: 'zones/', job: 'any times and counters', packages: 'xstate', isApart: true },
  { name: 'climb/', job: 'random runs beyond a bound', isApart: true },
];

const check: readonly Layer[] = [
  { name: 'coverage/', job: 'which parts of a spec were exercised' },
  { name: 'machine/', job: 'checks a single XState machine', packages: 'xstate' },
  { name: '*', job: 'the plan, the schedule and the ledger' },
  { name: 'mutate/', job: 'changes charts to test the properties', packages: 'xstate' },
];

const report: readonly Layer[] = [
  { name: '*', job: 'words finished results, as text or in file formats' },
  { name: 'pictures/', job: 'draws charts, runs and state graphs' },
];

const testing: readonly Layer[] = [
  { name: 'closures/', job: "reads the variables around users' functions" },
  { name: 'races/', job: 'runs async code in many orders', importsOnly: ['base/', 'report/'] },
  { name: 'programs/', job: 'runs roles that are made of ordinary code' },
  { name: '*', job: 'assertions for test runners', packages: 'any but xstate' },
];

const cli: readonly Layer[] = [
  { name: 'clone-build.ts', job: 'keeps the build of a clone current' },
  { name: 'terminal.ts', job: 'prints for people' },
  { name: 'exit.ts', job: 'exit codes, and how the program ends' },
  { name: 'failure.ts', job: 'prints an error with its place' },
  { name: 'load/', job: "bundles and runs a user's file, under guard" },
  { name: '*', job: 'the commands' },
];

const onNode = { packages: 'any but tests', needsHost: true } as const;

/** The entries of `src/`, in order. */
export const layers: readonly Layer[] = [
  { name: 'base/', job: 'errors, random numbers, the files of the package', parts: base },
  { name: 'protocol/', job: 'what you declare: roles, faults, properties', packages: 'xstate' },
  { name: 'engine/', job: 'what a protocol means: steps, states, properties', parts: engine },
  // Trace files come from outside, so zod checks their shape.
  { name: 'traces/', job: 'runs: simulated, saved or logged; lessons', packages: 'zod' },
  { name: 'searches/', job: 'one folder for each search', parts: searches },
  { name: 'check/', job: 'chooses the searches, and decides the verdict', parts: check },
  { name: 'report/', job: 'results as text, files and pictures', parts: report },
  { name: 'api/', job: 'the public names' },
  { name: 'index.ts', job: 'the entry point' },
  {
    name: 'testing/',
    job: 'assertions, races and programs, for test runners',
    ...onNode,
    isApart: true,
    parts: testing,
  },
  { name: 'runtime/', job: 'runs charts as real processes', ...onNode, isApart: true },
  { name: 'docgen/', job: 'generates pages from charts', ...onNode, isApart: true },
  {
    name: 'lab/',
    job: 'the lab in the browser',
    packages: 'browser',
    needsHost: true,
    isApart: true,
  },
  { name: 'cli/', job: "the command line, which loads users' files", ...onNode, parts: cli },
];

/** A layer without parts, and what its parents say about it. */
export interface Leaf extends Pick<Layer, 'importsOnly'> {
  /** Its path from `src/`. */
  readonly name: string;
  /** A regular expression for the paths of its files, from the top of the repository. */
  readonly pattern: string;
  readonly packages: Packages;
  readonly needsHost: boolean;
  /** The folder in which it stands apart, and its entry in that folder. */
  readonly apart: { readonly folder: string; readonly entry: string } | undefined;
}

/** All layers without parts, in order. */
export const leaves: readonly Leaf[] = leavesOf(layers, {
  name: '',
  pattern: '^src/',
  packages: 'none',
  needsHost: false,
  apart: undefined,
});

function leavesOf(list: readonly Layer[], parent: Leaf): readonly Leaf[] {
  const escape = (name: string) => name.replaceAll('.', '\\.');
  const named = list.flatMap(({ name }) => (name === '*' ? [] : escape(name)));
  return list.flatMap(({ name, packages, needsHost, isApart, importsOnly, parts }) => {
    const leaf: Leaf = {
      name: parent.name + name,
      pattern: parent.pattern + (name === '*' ? `(?!${named.join('|')})` : escape(name)),
      packages: packages ?? parent.packages,
      needsHost: needsHost ?? parent.needsHost,
      apart: isApart ? { folder: parent.name, entry: name } : parent.apart,
      ...(importsOnly && { importsOnly }),
    };
    return parts === undefined ? leaf : leavesOf(parts, leaf);
  });
}

/** The layers that a layer may import. */
export function importsOf(leaf: Leaf): readonly Leaf[] {
  const { apart: own, importsOnly = [''] } = leaf;
  return leaves
    .slice(0, leaves.indexOf(leaf))
    .filter(({ needsHost }) => leaf.needsHost || !needsHost)
    .filter(({ apart }) => !own || apart?.folder !== own.folder || apart.entry === own.entry)
    .filter(({ name }) => importsOnly.some((start) => name.startsWith(start)));
}

/** A regular expression for the files that run anywhere. They import only each other. */
export const portableFiles = leaves
  .flatMap(({ needsHost, pattern }) => (needsHost ? [] : pattern))
  .join('|');

/**
 * Packages restricted to a few folders. Charts are laid out only where their layouts are written to
 * files; a page in a browser receives coordinates.
 */
export const packagesOfFew: Readonly<Record<string, readonly string[]>> = {
  acorn: ['src/engine/functions/function-source.ts', 'src/cli/'],
  elkjs: ['src/cli/', 'src/docgen/', 'model-tests/'],
};

/**
 * The folders of the lab. Each imports only from those before it. The files next to them start the
 * page.
 */
export const labFolders = ['session', 'state', 'commands', 'views'] as const;
