// Importing this module makes all later imports of `xstate` in this thread load the copy that Faultline brings along.
import * as nodeModule from 'node:module';

/** The hook with which Node finds modules. */
export const resolve: nodeModule.ResolveHook = (name, context, next) =>
  /^xstate(?:\/|$)/.test(name)
    ? next(name.replace('xstate', 'xstate-oldest'), { ...context, parentURL: import.meta.url })
    : next(name, context);

const { registerHooks } = nodeModule as { readonly registerHooks?: (hooks: object) => unknown };
if (registerHooks !== undefined) registerHooks({ resolve });
// Node 20 runs hooks in another thread, which loads this module again.
else if (!import.meta.url.endsWith('?hooks')) nodeModule.register(`${import.meta.url}?hooks`);
