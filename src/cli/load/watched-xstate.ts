// XState as the user's files import it.
import * as xstate from 'xstate';

export * from 'xstate';

/** XState's `setup` discards `types`, but passes `schemas` on to its machines. So `declaresTypes` finds these instead. */
export function setup(options: { readonly types?: object; readonly schemas?: unknown }): unknown {
  if (options.types === undefined) return xstate.setup(options);
  return xstate.setup({ ...options, schemas: options.schemas ?? {} });
}
