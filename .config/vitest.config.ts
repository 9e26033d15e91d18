import { fileURLToPath } from 'node:url';
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { compiledKernel } from '../.scripts/compiled-kernel.js';
import { useCompiledCore } from './compiled-core.ts';

// `faultline-source` makes `#faultline` and `faultline` mean src/.
// With `module`, Vitest would load another copy of XState than the compiled core does.
const conditions = ['faultline-source', 'node', 'development|production'];
const ignored = ['**/node_modules/**', '**/dist/**'];

/**
 * The end of a file's name says when its tests run: in `npm test`, for every commit, or only in
 * `.ci/run all`.
 */
const endings = { quick: '.test.ts', long: '.long.test.ts', slow: '.slow.test.ts' };

type Kind = keyof typeof endings;

function filesOf(kind: Kind): string {
  return `{src,specs,model-tests}/**/*${endings[kind]}`;
}

/** These files take minutes, and start in this order. */
const slowest = [
  'specs/results',
  'specs/survival',
  'bounds/thresholds',
  'turns/every-caller',
  'specs/mutations',
  'lab/site',
  'doubts/every-surface',
  'bounds/designs',
  'conformance/conformance',
  'programs/planted-bugs',
  'zones/reports',
  'docs/generated-pages',
  'bounds/bounds',
  'random-walks/runs',
  'zones/random',
  'plain/workers',
  'lab/openings',
].map((name) => `/${name}${endings.slow}`);

/**
 * Vitest begins with the largest files. One that is small and takes long would be left for the end,
 * and run alone.
 */
class SlowestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const first = slowest.flatMap((name) =>
      sorted.filter(({ moduleId }) => moduleId.endsWith(name)),
    );
    return [...new Set([...first, ...sorted])];
  }
}

/** The inner loops of a search in WebAssembly. In TypeScript, tests take up to twice as long. */
const kernelIntegers = [...(await compiledKernel())];

/** In milliseconds. Only a test that hangs takes so long, however busy the machine is. */
const testTimeout = 20 * 60_000;

/**
 * Together, these save about a fifth of the CPU time. A search makes much short-lived garbage, and
 * the other workers leave no core for collecting it in parallel.
 */
const v8Flags = ['--min-semi-space-size=32', '--max-semi-space-size=64', '--single-threaded-gc'];

const root = fileURLToPath(new URL('..', import.meta.url));

/**
 * Watch mode must see each edit, and coverage needs the source. Other runs are faster with the
 * compiled core.
 */
const isFromSource = !process.argv.includes('run') || process.argv.includes('--coverage');

/**
 * A project doesn't extend the root, because it would then prefer the root's `maxWorkers` to that
 * of the command line.
 */
function defineTests(kind: Kind): TestProjectInlineConfiguration {
  const isCompiled = kind !== 'quick' || !isFromSource;
  return {
    root,
    plugins: isCompiled ? [useCompiledCore()] : [],
    resolve: { conditions },
    ssr: { resolve: { conditions } },
    define: { kernelIntegers },
    test: {
      name: kind,
      include: [filesOf(kind)],
      exclude: kind === 'quick' ? [...ignored, filesOf('long'), filesOf('slow')] : ignored,
      globalSetup: [
        ...(isCompiled ? ['.config/compiled-core.ts'] : []),
        'model-tests/support/run-folder.ts',
      ],
      pool: 'forks',
      // Files share the modules that a worker loads: a fresh set for each file costs minutes in
      // all.
      isolate: false,
      // Node limits its heap to 4 GB. The largest of the published models needs most of it.
      execArgv: [...v8Flags, '--max-old-space-size=6144'],
      // What is compiled for the quick tests need not be compiled again for the long ones.
      fsModuleCache: true,
      setupFiles: ['model-tests/support/fixed-seed.ts'],
      // By default, what a test polls has to come within a second, which it may not on a busy
      // machine.
      expect: { requireAssertions: true, poll: { timeout: 120_000 } },
      testTimeout,
      hookTimeout: testTimeout,
    },
  };
}

export default defineConfig({
  root,
  test: {
    maxWorkers: 2,
    silent: 'passed-only',
    sequence: { sequencer: SlowestFirst },
    coverage: { provider: 'v8', include: ['src/**/*.ts'], exclude: ['**/*.test.ts'] },
    projects: [defineTests('quick'), defineTests('long'), defineTests('slow')],
  },
});
