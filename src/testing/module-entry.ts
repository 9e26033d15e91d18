// `faultline/testing` for `import`. It loads without XState, too.
import { createRequire } from 'node:module';
import { wrapBeforeLibraries } from './programs/globals.ts';
import type * as Testing from './index.ts';
import type * as Entry from './module-entry.ts';

// Wrap the globals before the `await` below, during which the test's other imports are evaluated.
wrapBeforeLibraries();

const testing = await import('./index.ts').catch((error: Error) => {
  if (!/Cannot find (?:package|module) 'xstate'/.test(error.message)) throw error;
  // Use the CommonJS build: in the ES build, the race tests share a chunk with modules that import
  // XState.
  return createRequire(import.meta.url)('./testing.cjs') as typeof Testing;
});

/** The exports of `index.ts`. */
export const {
  adapt,
  ConformanceError,
  expectCaught,
  expectConforms,
  expectEveryInterleaving,
  expectHolds,
  expectNever,
  expectNoViolation,
  expectRunsConform,
  InterleavingError,
  liveActor,
  processPaths,
  ViolationError,
} = testing;

// A new export of index.ts doesn't compile until it is listed above.
void ({} satisfies Record<Exclude<keyof typeof Testing, keyof typeof Entry>, never>);
