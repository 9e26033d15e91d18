// The module that the user's files get when they import XState. It wraps `setup`.
import * as xstate from 'xstate';

export * from 'xstate';

/**
 * XState's `setup`, but a machine with `types` also gets `schemas`. XState discards `types`, so
 * `declaresTypes` looks for `schemas` instead.
 */
export function setup(options: { readonly types?: object; readonly schemas?: unknown }): unknown {
  if (options.types === undefined) return xstate.setup(options);
  return xstate.setup({ ...options, schemas: options.schemas ?? {} });
}
