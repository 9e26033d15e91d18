import { expectEveryInterleaving, InterleavingError } from './expect-every-interleaving.ts';
import type * as testing from './index.ts';
import { wrapBeforeLibraries } from './programs/globals.ts';

wrapBeforeLibraries();

/**
 * `faultline/testing` in a project without XState. `expectEveryInterleaving` works, and the other
 * functions throw an error that says what to install.
 */
export const racesOnly = {
  expectEveryInterleaving,
  InterleavingError,
  adapt: requireXState('adapt'),
  ConformanceError: requireXState('ConformanceError'),
  expectCaught: requireXState('expectCaught'),
  expectConforms: requireXState('expectConforms'),
  expectHolds: requireXState('expectHolds'),
  expectNever: requireXState('expectNever'),
  expectNoViolation: requireXState('expectNoViolation'),
  expectRunsConform: requireXState('expectRunsConform'),
  liveActor: requireXState('liveActor'),
  processPaths: requireXState('processPaths'),
  ViolationError: requireXState('ViolationError'),
} satisfies Record<keyof typeof testing, unknown>;

function requireXState(name: keyof typeof testing): () => never {
  // `instanceof` and `new` refuse an arrow function.
  return function () {
    throw new Error(`${name} needs XState.\n  Fix: npm install --save-dev xstate`);
  };
}
