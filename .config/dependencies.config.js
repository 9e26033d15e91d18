import { importsOf, labFolders, leaves, packagesOfFew, portableFiles } from './layers.ts';

const inSrc = (name) => `src/${name}`;
const pattern = (path) => `^${path.replaceAll('.', '\\.')}`;

/** Each folder or module, with the others and the packages that it may import. */
const rows = [
  ...leaves.map((leaf) => ({
    name: inSrc(leaf.name),
    path: leaf.pattern,
    imports: importsOf(leaf).map((other) => other.pattern),
    packages: leaf.packages,
  })),
  {
    name: 'specs/',
    path: '^specs/',
    imports: ['index.ts', 'api/internal.ts'].map(inSrc).map(pattern),
    packages: 'xstate',
  },
  {
    name: 'model-tests/',
    path: '^model-tests/',
    imports: [
      '^specs/',
      '^src/testing/(?!closures|races|programs)',
      ...['index.ts', 'api/internal.ts', 'docgen/', 'runtime/'].map(inSrc).map(pattern),
    ],
    packages: 'any',
  },
];

const searchFolders = leaves.flatMap(({ name }) =>
  /^searches\/.+\//.test(name) ? pattern(inSrc(name.replace(/[^/]*$/, ''))) : [],
);

const tests = '\\.(test|test-d|fixture)\\.tsx?$';
const fixtures = '\\.fixture\\.ts$';
const ownFiles = '^(src|specs|model-tests|\\.ci|\\.scripts|\\.config)/';
const testPackages = 'node_modules/(vitest|fast-check|@fast-check|@xstate/test|xstate-oldest)/';
const xstate = 'node_modules/xstate/';
// The user's files get this module in place of XState. Nothing of ours imports it.
const standsInForXState = '^src/cli/load/watched-xstate';
// Pure functions on texts, which need no host.
const textPackages = 'node_modules/(fastest-levenshtein|get-east-asian-width|strip-json-comments)/';
// `packagesOfFew` says which files may import it.
const parser = 'node_modules/acorn/';

/** For each entry in the table, the packages that it excludes. */
const excluded = {
  none: [{ pathNot: [ownFiles, textPackages] }],
  xstate: [{ pathNot: [ownFiles, textPackages, xstate, parser] }],
  zod: [{ pathNot: [ownFiles, textPackages, 'node_modules/zod/'] }],
  'any but tests': [{ path: [xstate, testPackages] }],
  browser: [{ path: [xstate, testPackages] }, { dependencyTypes: ['core'] }],
  'any but xstate': [{ path: xstate, dependencyTypesNot: ['type-only'] }],
  any: [],
};

/**
 * The parts of tests that tune a search, or call the code of the build, the lab or the help. Like
 * tests themselves, they may import anything.
 */
const testParts =
  '^model-tests/(semantics/failures/every-interpreter|support/without-zones|saved-formats/stretch-runs|searches/zones/(comparison|(liveness|random)-(comparison|protocols))|honest-verdicts/(doubts/surfaces|no-false-pass/.*-rows)|interfaces/cli/support/built|support/(every-lesson|lab-browser|openings|results|survival|task-solutions)|searches/(rounds/random-protocols|symbolic/(comparison|random-liveness)|turns/turns-comparison)|compared-with/naive-checker/featured-protocols)\\.ts$';

/** Only tests read what a spec is expected to survive. */
const expectedCells = '^specs/[^/]+/results/survival\\.ts$';

const ofLayers = rows.flatMap(({ name, path, imports, packages }) => {
  const from = { path, pathNot: [tests, testParts, expectedCells] };
  return [
    {
      name: `${name} imports only layers above it`,
      from,
      to: { path: ownFiles, pathNot: [path, ...imports] },
    },
    ...excluded[packages].map((to) => ({
      name: `packages of ${name}: ${packages}`,
      from: { ...from, pathNot: [from.pathNot, standsInForXState].flat() },
      to,
    })),
  ];
});

const ofTests = [
  { name: 'nothing imports a test', from: {}, to: { path: tests, pathNot: fixtures } },
  { name: 'only tests import fixtures', from: { pathNot: tests }, to: { path: fixtures } },
  {
    name: 'a test in src may import src only',
    from: { path: `^src/.*${tests}` },
    to: { path: '^(specs|model-tests)/' },
  },
  {
    name: 'the checker runs without Node, so its tests may import test packages only',
    // Node's own formatting of a wrapped function is what this test is about.
    from: { path: `(?:${portableFiles}).*${tests}`, pathNot: 'base/global-wrappers' },
    to: { pathNot: [ownFiles, textPackages, xstate, testPackages] },
  },
];

const ofLab = labFolders.map((folder, index) => ({
  name: `lab/${folder} may import ${labFolders.slice(0, index).join(', ') || 'no other part of the lab'}`,
  from: { path: `^src/lab/${folder}/`, pathNot: tests },
  to: {
    path: '^src/lab/',
    pathNot: labFolders.slice(0, index + 1).map((other) => `^src/lab/${other}/`),
  },
}));

const ofPackages = Object.entries(packagesOfFew).map(([name, users]) => ({
  name: `only ${users.join(', ')} import ${name}`,
  from: { pathNot: [...users.map(pattern), tests] },
  to: { path: `node_modules/${name}/` },
}));

export default {
  forbidden: [
    ...ofLayers,
    ...ofTests,
    ...ofLab,
    ...ofPackages,
    {
      name: 'lab/session is pure',
      from: { path: '^src/lab/session/', pathNot: tests },
      to: { path: 'node_modules/@?preact/' },
    },
    {
      name: 'specs import the checker by a name, not by a path',
      from: { path: '^specs/', pathNot: tests },
      to: {
        path: '^src/',
        dependencyTypes: ['local'],
        dependencyTypesNot: ['aliased-subpath-import'],
      },
    },
    {
      name: 'a search has a row in .config/layers.ts',
      from: { path: '^src/searches/[^/]+/', pathNot: searchFolders },
      to: {},
    },
    {
      // The order of the layers rules out more: no two layers import each other at all.
      name: 'no cycle of files leaves a folder, not even a cycle of types',
      from: { path: '^(src/.*/)[^/]+$' },
      to: { circular: true, pathNot: '^$1[^/]+$' },
    },
    {
      // A list of mutations takes its types from the spec that contains it.
      name: 'no cycles, except of types',
      from: {},
      to: { circular: true, viaOnly: { dependencyTypesNot: ['type-only'] } },
    },
  ].map((rule) => ({ severity: 'error', ...rule })),
  options: {
    // These test the built package, with dependencies of their own.
    exclude: { path: '^model-tests/user-code/database-drivers/.*\\.js$' },
    doNotFollow: { path: 'node_modules' },
    skipAnalysisNotInRules: true,
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['faultline-source', 'import', 'node', 'types', 'default'],
      extensions: ['.ts', '.tsx', '.js', '.d.ts'],
    },
  },
};
