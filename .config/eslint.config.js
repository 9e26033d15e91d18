import { readFileSync } from 'node:fs';
import { builtinModules } from 'node:module';
import { dirname, join } from 'node:path';
import { defineConfig, globalIgnores } from 'eslint/config';
import tseslint from 'typescript-eslint';
import { noParallelDeclaration } from './one-variable.js';

const code = ['{src,specs,model-tests,.config,.ci,.scripts}/**/*.{ts,tsx}'];
const tests = ['**/*.{test,test-d,fixture}.ts', 'model-tests/**/*.ts'];
const core = [
  'src/index.ts',
  'src/base/!(package-files|portable|embedded-scripts).ts',
  'src/!(base|cli|docgen|runtime|testing|lab)/**/*.ts',
];
const configs = ['**/*.config.{js,ts}', 'docs/.vitepress/**'];

/** The core files that name `Date` or `Math.random`: in order to forbid them, or to convert a given time. */
const clockGuards = [
  'src/base/global-wrappers.ts',
  'src/protocol/{without-clock,clock-time,stored-times}.ts',
  'src/engine/xstate.ts',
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
  'no-unmodified-loop-condition': 'error',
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
  'no-restricted-syntax': [
    'error',
    { selector: 'TSEnumDeclaration', message: 'Use a union of string literals.' },
  ],
};

/** What the presets leave out, and where they are too strict for this code. The rules that need types are in oxlint.jsonc. */
const typeScript = {
  '@typescript-eslint/ban-ts-comment': ['error', { 'ts-expect-error': 'allow-with-description' }],
  '@typescript-eslint/consistent-type-imports': ['error', { disallowTypeAnnotations: false }],
  '@typescript-eslint/no-import-type-side-effects': 'error',
  '@typescript-eslint/no-inferrable-types': 'error',
  '@typescript-eslint/no-unused-vars': [
    'error',
    { argsIgnorePattern: '^_', ignoreRestSiblings: true },
  ],
  '@typescript-eslint/prefer-function-type': 'error',
};

/** Every test runs, in every run. */
const noSwitches = {
  'no-restricted-syntax': [
    ...shape['no-restricted-syntax'],
    ...['object', 'object.object', 'object.callee', 'object.callee.object'].map((runner) => ({
      selector: `MemberExpression[property.name=/^(only|skip|todo)$/][${runner}.name=/^(it|test|describe|suite|bench)$/]`,
      message: 'Every test runs.',
    })),
    {
      selector: 'MemberExpression[property.name="concurrent"][object.name=/^(it|test|describe)$/]',
      message:
        "Concurrent tests share one count of assertions, so Vitest can't require one of each.",
    },
  ],
};

const mainFile = join(import.meta.dirname, '../src/index.ts');
const mainEntry = readFileSync(mainFile, 'utf8');
const deprecatedNames = new Set(mainEntry.match(/(?<=@deprecated.*\n\s*(?:type )?)\w+(?=,)/g));

/** Reports an internal name that is imported from the main entry point, where it is deprecated. */
const noDeprecatedImport = {
  meta: { messages: { internal: "Import {{name}} from '#faultline/internal'." } },
  create: (context) => ({
    'ImportSpecifier, ExportNamedDeclaration[source] > ExportSpecifier': (node) => {
      const { name } = node.imported ?? node.local;
      const path = node.parent.source.value;
      const file = join(dirname(context.filename), path);
      const isMain = /^#?faultline$/.test(path) || file === mainFile;
      if (isMain && deprecatedNames.has(name)) {
        context.report({ node, messageId: 'internal', data: { name } });
      }
    },
  }),
};

const cast = 'No spec needs a cast: its types follow from what it declares.';

/** A spec is written to be read, and without casts. `{} as T` names a type, and `as const` a value. */
const plainSpecs = {
  'max-lines': ['error', 500],
  'no-restricted-syntax': [
    ...shape['no-restricted-syntax'],
    {
      selector:
        'TSAsExpression:not([expression.properties.length=0]):not([typeAnnotation.typeName.name="const"])',
      message: cast,
    },
    { selector: 'TSTypeAssertion, TSNonNullExpression', message: cast },
  ],
};

const argument = 'Above the leaves this arrives as an argument, so that every run can be repeated.';
const impureGlobals = [
  ...['Date', 'performance', 'crypto', 'setTimeout', 'setInterval', 'setImmediate'],
  ...['requestAnimationFrame', 'requestIdleCallback', 'queueMicrotask'],
  ...['window', 'document', 'navigator', 'location', 'localStorage', 'sessionStorage', 'indexedDB'],
  ...['self', 'globalThis', 'global', 'process', 'Buffer', 'require', 'module', '__dirname'],
  ...['console', 'fetch', 'XMLHttpRequest', 'WebSocket', 'Worker', 'postMessage', 'alert'],
];

/** Keeps the core free of Node, of the DOM, of clocks and of randomness. */
const purity = {
  'no-restricted-globals': ['error', ...impureGlobals.map((name) => ({ name, message: argument }))],
  'no-restricted-properties': [
    'error',
    { object: 'Math', property: 'random', message: argument },
    { object: 'Intl', property: 'DateTimeFormat', message: argument },
  ],
  'no-restricted-imports': [
    'error',
    {
      paths: builtinModules.map((name) => ({ name, message: argument })),
      patterns: [{ group: ['node:*', 'node:*/**'], message: argument }],
    },
  ],
};

const explained = 'report/ only words a finished result. Compute this in check/explain.ts.';

/** The functions of other layers that `report/` may call. They read plain data, and never run a model. */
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

/** The getters of a `Step` that run its model. */
const computingGetters = 'stepper|slots|enabled|judged|causes|view|looks|derived|charts|truths';

/** Keeps `report/` from starting searches, replays and audits. */
const wordsOnly = {
  '@typescript-eslint/no-restricted-imports': [
    'error',
    {
      patterns: [
        {
          regex: '/(engine|traces|searches|check)/',
          allowTypeImports: true,
          allowImportNames: pureHelpers,
          message: explained,
        },
      ],
    },
  ],
  'no-restricted-syntax': [
    ...shape['no-restricted-syntax'],
    { selector: 'ImportExpression', message: explained },
    { selector: `MemberExpression[property.name=/^(${computingGetters})$/]`, message: explained },
    // Its `coverage` is a getter that may expand every state.
    { selector: 'TSTypeReference[typeName.name="CheckResult"]', message: explained },
  ],
};

/** Reports code that turns a function into its text. Only `function-source.ts` may, so that one parser reads all of it. */
const noFunctionText = {
  meta: { messages: { text: 'Read functions with src/engine/functions/function-source.ts.' } },
  create: (context) => {
    const { getTypeAtLocation } = context.sourceCode.parserServices;
    const report = (node) => context.report({ node, messageId: 'text' });
    const reportFunction = (node) => {
      const type = getTypeAtLocation(node);
      if (type.getCallSignatures().length > 0 || type.symbol?.name === 'Function') report(node);
    };
    return {
      'MemberExpression[property.name="toString"]': ({ object }) => reportFunction(object),
      'CallExpression[callee.name="String"] > .arguments': reportFunction,
    };
  },
};

/** Whoever takes the clock away has to name it. */
const clockInReach = {
  'no-restricted-globals': 'off',
  'no-restricted-properties': 'off',
};

/** Rules that get in the way of a table of test cases. */
const relaxedInTests = {
  complexity: 'off',
  'no-template-curly-in-string': 'off',
};

export default defineConfig(
  globalIgnores([
    'dist/',
    'coverage/',
    '.faultline/',
    'docs/reference/',
    'docs/public/lab/',
    'docs/.vitepress/{.temp,cache,dist}/',
  ]),
  { linterOptions: { reportUnusedDisableDirectives: 'error' } },
  { files: ['**/*.{js,ts,tsx}'], rules: { ...correctness, ...shape } },
  {
    files: ['**/*.{js,ts,tsx}'],
    plugins: { entry: { rules: { 'no-deprecated-import': noDeprecatedImport } } },
    rules: { 'entry/no-deprecated-import': 'error' },
  },
  {
    files: ['**/*.{js,ts,tsx}'],
    plugins: { declarations: { rules: { 'no-parallel': noParallelDeclaration } } },
    rules: { 'one-var': ['error', 'never'], 'declarations/no-parallel': 'error' },
  },
  { files: ['docs/**/*.ts'], languageOptions: { parser: tseslint.parser } },
  {
    files: code,
    extends: [tseslint.configs.recommended],
    rules: typeScript,
  },
  { files: ['specs/**/*.ts'], ignores: [...tests, 'specs/examples/*/*'], rules: plainSpecs },
  { files: ['**/*.test.ts'], rules: noSwitches },
  { files: core, ignores: tests, rules: purity },
  {
    files: core,
    ignores: [...tests, 'src/engine/functions/function-source.ts'],
    languageOptions: {
      parserOptions: { project: 'tsconfig.json', tsconfigRootDir: `${import.meta.dirname}/..` },
    },
    plugins: { faultline: { rules: { 'no-function-text': noFunctionText } } },
    rules: { 'faultline/no-function-text': 'error' },
  },
  {
    files: ['src/report/**/*.ts'],
    ignores: [...tests, 'src/report/pictures/**'],
    rules: wordsOnly,
  },
  { files: clockGuards, rules: clockInReach },
  // AssemblyScript has no objects without a garbage collector, and calls between its loops cost time.
  {
    files: ['src/engine/explore/kernel/{arrange,cycles,expand,rounds,state,table,tests}.ts'],
    rules: { 'max-depth': 'off', 'max-params': 'off' },
  },
  { files: tests, rules: relaxedInTests },
  { files: ['**/*.test-d.ts'], rules: { '@typescript-eslint/no-unused-vars': 'off' } },
  { files: configs, rules: { 'no-restricted-exports': 'off', 'max-lines': 'off' } },
);
