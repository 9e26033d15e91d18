// `faultline/testing` for `import`. It loads without XState, too.
import { createRequire } from 'node:module';
import type * as Testing from './index.ts';

const testing = await import('./index.ts').catch((error: Error) => {
  if (!/Cannot find (?:package|module) 'xstate'/.test(error.message)) throw error;
  // The ES modules of the races share a file with some that import XState.
  return createRequire(import.meta.url)('./testing.cjs') as typeof Testing;
});

const {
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
  ...unlisted
} = testing;
// A new export of index.ts doesn't compile until it is listed here.
void (unlisted satisfies Record<string, never>);

export {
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
};
