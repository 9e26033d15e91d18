// Oxlint matches a file outside this folder by its absolute path, so each pattern begins with two
// stars.
import { builtinModules } from 'node:module';

const tests = ['**/*.{test,test-d,fixture}.ts', '**/model-tests/**'];
const core = [
  '**/src/index.ts',
  '**/src/{api,base,check,engine,protocol,report,searches,traces}/**/*.ts',
];
const withHost = ['**/src/base/{package-files,portable,embedded-scripts}.ts'];

/**
 * The core files that name `Date` or `Math.random`: in order to forbid them, or to convert a given
 * time.
 */
const clockGuards = [
  '**/src/base/global-wrappers.ts',
  '**/src/protocol/{without-clock,clock-time,stored-times}.ts',
  '**/src/engine/xstate.ts',
];

/** Bugs that neither the compiler nor the typed rules report. */
const correctness = {
  eqeqeq: 'error',
  'no-async-promise-executor': 'error',
  'no-cond-assign': 'error',
  'no-constant-binary-expression': 'error',
  'no-control-regex': 'error',
  'no-debugger': 'error',
  'no-dupe-else-if': 'error',
  'no-duplicate-case': 'error',
  'no-empty': 'error',
  'no-eval': 'error',
  'no-irregular-whitespace': 'error',
  'no-loss-of-precision': 'error',
  'no-self-assign': 'error',
  'no-self-compare': 'error',
  'no-sparse-arrays': 'error',
  'no-template-curly-in-string': 'error',
  'no-unreachable-loop': 'error',
  'no-unsafe-finally': 'error',
  'no-useless-escape': 'error',
  'no-var': 'error',
  'prefer-const': 'error',
};

/** Sizes and shapes a reader can hold in mind. */
const shape = {
  complexity: ['error', 20],
  'max-depth': ['error', 4],
  'max-params': ['error', 4],
  'one-var': ['error', 'never'],
  'faultline/no-parallel-declaration': 'error',
  'no-restricted-exports': [
    'error',
    {
      restrictDefaultExports: {
        direct: true,
        named: true,
        defaultFrom: true,
        namedFrom: true,
        namespaceFrom: true,
      },
    },
  ],
};

/** The rules for TypeScript that need no types. */
const typeScript = {
  'no-array-constructor': 'error',
  'no-unused-expressions': 'error',
  'no-unused-vars': ['error', { argsIgnorePattern: '^_', ignoreRestSiblings: true }],
  'prefer-rest-params': 'error',
  'prefer-spread': 'error',
  'typescript/ban-ts-comment': ['error', { 'ts-expect-error': 'allow-with-description' }],
  'typescript/consistent-type-imports': ['error', { disallowTypeAnnotations: false }],
  'typescript/no-empty-object-type': 'error',
  'typescript/no-explicit-any': 'error',
  'typescript/no-extra-non-null-assertion': 'error',
  'typescript/no-import-type-side-effects': 'error',
  'typescript/no-inferrable-types': 'error',
  'typescript/no-misused-new': 'error',
  'typescript/no-namespace': 'error',
  'typescript/no-non-null-asserted-optional-chain': 'error',
  'typescript/no-require-imports': 'error',
  'typescript/no-this-alias': 'error',
  'typescript/no-unnecessary-type-constraint': 'error',
  'typescript/no-unsafe-declaration-merging': 'error',
  'typescript/no-unsafe-function-type': 'error',
  'typescript/no-wrapper-object-types': 'error',
  'typescript/prefer-as-const': 'error',
  'typescript/prefer-function-type': 'error',
};

/** The rules that get types from the native compiler. */
const typed = {
  'typescript/await-thenable': 'error',
  'typescript/dot-notation': 'error',
  'typescript/no-array-delete': 'error',
  'typescript/no-base-to-string': 'error',
  'typescript/no-duplicate-type-constituents': 'error',
  'typescript/no-floating-promises': 'error',
  'typescript/no-for-in-array': 'error',
  'typescript/no-implied-eval': 'error',
  'typescript/no-misused-promises': 'error',
  'typescript/no-redundant-type-constituents': 'error',
  'typescript/no-unnecessary-type-assertion': 'error',
  'typescript/no-unsafe-argument': 'error',
  'typescript/no-unsafe-assignment': 'error',
  'typescript/no-unsafe-call': 'error',
  'typescript/no-unsafe-enum-comparison': 'error',
  'typescript/no-unsafe-member-access': 'error',
  'typescript/no-unsafe-return': 'error',
  'typescript/no-unsafe-unary-minus': 'error',
  'typescript/only-throw-error': 'error',
  'typescript/prefer-includes': 'error',
  'typescript/prefer-nullish-coalescing': 'error',
  'typescript/prefer-optional-chain': 'error',
  'typescript/prefer-promise-reject-errors': 'error',
  'typescript/prefer-string-starts-ends-with': 'error',
  'typescript/restrict-plus-operands': 'error',
  'typescript/restrict-template-expressions': ['error', { allowNumber: true, allowBoolean: true }],
  // A `default` counts: the compiler refuses `unreachable(value)` in it if a case is missing.
  'typescript/switch-exhaustiveness-check': ['error', { considerDefaultExhaustiveForUnions: true }],
  'typescript/unbound-method': 'error',
};

const argument = 'Above the leaves this arrives as an argument, so that every run can be repeated.';
const impureGlobals = [
  ...['Date', 'performance', 'crypto', 'setTimeout', 'setInterval', 'setImmediate'],
  ...['requestAnimationFrame', 'requestIdleCallback', 'queueMicrotask'],
  ...['window', 'document', 'navigator', 'location', 'localStorage', 'sessionStorage', 'indexedDB'],
  ...['self', 'globalThis', 'global', 'process', 'Buffer', 'require', 'module', '__dirname'],
  ...['console', 'fetch', 'XMLHttpRequest', 'WebSocket', 'Worker', 'postMessage', 'alert'],
];

const hostImports = {
  paths: builtinModules.map((name) => ({ name, message: argument })),
  patterns: [{ group: ['node:*', 'node:*/**'], message: argument }],
};

/** Keeps the core free of Node, of the DOM, of clocks and of randomness. */
const purity = {
  'no-restricted-globals': ['error', ...impureGlobals.map((name) => ({ name, message: argument }))],
  'no-restricted-properties': [
    'error',
    { object: 'Math', property: 'random', message: argument },
    { object: 'Intl', property: 'DateTimeFormat', message: argument },
  ],
  'no-restricted-imports': ['error', hostImports],
};

const explained = 'report/ only words a finished result. Compute this in check/explain.ts.';

/**
 * The functions of other layers that `report/` may call. They read plain data, and never run a
 * model.
 */
const pureHelpers = [
  ...['answerText', 'driftText', 'eventText', 'fullLabelOf', 'heardText', 'partitionText'],
  ...[
    'stateText',
    'stimulusText',
    'tickText',
    'tickOfDelays',
    'stretchMs',
    'hasFineTicks',
    'coverageSources',
    'isSurvivor',
  ],
  ...['milestoneProperty', 'milestoneText', 'mutationEntry', 'mutationName', 'SpecError'],
  ...['areOverlapping', 'changesBetween', 'distinctParts', 'endOf', 'startInputs', 'stepsOf'],
  ...['traceFileOf', 'trafficKey', 'copiesAddedPerRound', 'whyMessagesHinder', 'withoutWords'],
  ...['actionType', 'roleOf', 'hasLongerRuns', 'isCutShort', 'intersectScopes', 'isZoneProperty'],
];

/** Keeps `report/` from starting searches, replays and audits. */
const wordsOnly = {
  'no-restricted-imports': [
    'error',
    {
      paths: hostImports.paths,
      patterns: [
        ...hostImports.patterns,
        {
          regex: '/(engine|traces|searches|check)/',
          allowTypeImports: true,
          allowImportNames: pureHelpers,
          message: explained,
        },
      ],
    },
  ],
  'faultline/no-computing': 'error',
};

export default {
  plugins: ['typescript'],
  jsPlugins: ['./lint-rules.js'],
  categories: { correctness: 'off' },
  env: { builtin: true, browser: true, node: true },
  rules: { ...correctness, ...shape },
  overrides: [
    {
      files: ['**/{src,specs,model-tests,.config,.ci,.scripts}/**/*.{ts,tsx}'],
      rules: { ...typeScript, ...typed },
    },
    // A spec is written to be read.
    {
      files: ['**/specs/**/*.ts'],
      excludeFiles: [...tests, '**/specs/examples/*/*'],
      rules: { 'max-lines': ['error', { max: 500 }], 'faultline/no-cast': 'error' },
    },
    {
      files: ['**/*.test.ts'],
      rules: { 'faultline/no-skipped-test': 'error', 'faultline/no-concurrent-test': 'error' },
    },
    { files: core, excludeFiles: [...tests, ...withHost], rules: purity },
    {
      files: core,
      excludeFiles: [...tests, '**/src/engine/functions/function-source.ts'],
      rules: { 'faultline/no-function-text': 'error' },
    },
    {
      files: ['**/src/report/**/*.ts'],
      excludeFiles: [...tests, '**/src/report/pictures/**'],
      rules: wordsOnly,
    },
    {
      files: clockGuards,
      rules: { 'no-restricted-globals': 'off', 'no-restricted-properties': 'off' },
    },
    // AssemblyScript has no objects without a garbage collector, and calls between its loops cost
    // time.
    {
      files: ['**/src/engine/explore/kernel/{arrange,cycles,expand,rounds,state,table,tests}.ts'],
      rules: { 'max-depth': 'off', 'max-params': 'off' },
    },
    // These rules get in the way of a table of test cases.
    { files: tests, rules: { complexity: 'off', 'no-template-curly-in-string': 'off' } },
    {
      files: [...tests, '**/.scripts/*/**'],
      rules: { 'typescript/no-unsafe-assignment': 'off', 'typescript/unbound-method': 'off' },
    },
    { files: ['**/*.test-d.ts'], rules: { 'no-unused-vars': 'off' } },
    {
      files: ['**/*.config.{js,ts}', '**/lint-rules.js', '**/docs/.vitepress/**'],
      rules: { 'no-restricted-exports': 'off' },
    },
    // XState's own types hold `any`, so handing one of them on looks unsafe where it is not.
    {
      files: ['**/src/{engine/statechart,check/machine}/**'],
      rules: { 'typescript/no-unsafe-argument': 'off' },
    },
    // `adapt` gives each class its input and its host as `any`, so that a test needs no casts.
    {
      files: ['**/model-tests/{model-based,user-code/conformance}/**'],
      rules: { 'typescript/no-unsafe-argument': 'off' },
    },
    // These tests are written as users without types would write them, and many have a typo on
    // purpose.
    {
      files: [
        '**/model-tests/honest-verdicts/{hidden-effects,impossible-keys}.test.ts',
        '**/model-tests/user-code/conformance/failure-texts.test.ts',
        '**/src/check/machine/declared-causes.test.ts',
      ],
      rules: {
        'typescript/no-unsafe-argument': 'off',
        'typescript/no-unsafe-call': 'off',
        'typescript/no-unsafe-member-access': 'off',
        'typescript/no-unsafe-return': 'off',
      },
    },
    // This module puts the methods of the clock back after it has replaced them.
    {
      files: ['**/src/protocol/without-clock.ts'],
      rules: { 'typescript/unbound-method': 'off' },
    },
    // The inner loops are generated for one layout of the state, and one test runs a proposed line.
    {
      files: [
        '**/src/check/coverage/growth.long.test.ts',
        '**/src/engine/system/decision-tree{,.test}.ts',
        '**/src/searches/plain/round-worker.ts',
      ],
      rules: { 'typescript/no-implied-eval': 'off' },
    },
  ],
};
