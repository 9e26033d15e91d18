// Importing this module makes all later imports of `xstate` in this thread load the copy that
// Faultline brings along.
import { registerHooks } from 'node:module';
import { pathToFileURL } from 'node:url';
import { buildFolder } from '../../base/package-files.ts';

const folder = pathToFileURL(`${buildFolder}/xstate-oldest/`);

registerHooks({
  resolve: (name, context, next) => {
    if (!/^xstate(?:\/\w+|\/package\.json)?$/.test(name)) return next(name, context);
    const file = name.endsWith('.json') ? 'package.json' : `${name.replace('/', '-')}.js`;
    return { url: new URL(file, folder).href, shortCircuit: true };
  },
});
