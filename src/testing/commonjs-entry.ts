// `faultline/testing` for `require`, as in Jest. It loads without XState, too.
/* oxlint-disable typescript/no-require-imports, no-restricted-exports -- This becomes CommonJS, with one value as its exports. */
import type * as fallback from './races-only.ts';

export default hasXState()
  ? (require('./index.ts') as unknown)
  : (require('./races-only.ts') as typeof fallback).racesOnly;

function hasXState(): boolean {
  try {
    require.resolve('xstate');
    return true;
  } catch {
    return false;
  }
}
