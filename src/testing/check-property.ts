// These helpers have their own file because the public type declarations must compile without
// fast-check installed.
import type { Arbitrary, Parameters, Property, RunDetails } from 'fast-check';

type FastCheck = typeof import('fast-check');

/** The functions of fast-check 4 that version 5 has replaced. */
interface FastCheck4 {
  readonly check: <Values>(
    property: Property<Values>,
    parameters: Parameters<Values>,
  ) => Promise<RunDetails<Values>>;
  readonly infiniteStream: <Value>(item: Arbitrary<Value>) => Arbitrary<Iterator<Value>>;
}

function isVersion4(fc: FastCheck): fc is FastCheck & FastCheck4 {
  return 'check' in fc;
}

/**
 * Runs a fast-check property and returns the details of the run. Version 5 of fast-check reports
 * them only to plugins.
 */
export async function checkProperty<Values>(
  fc: FastCheck,
  property: Property<Values>,
  parameters: Parameters<Values>,
): Promise<RunDetails<Values>> {
  if (isVersion4(fc)) return fc.check(property, parameters);
  return new Promise((resolve, reject) => {
    const onAllRunsComplete = (details: RunDetails<Values>) => {
      // An error without a counterexample was thrown by a user's plugin, before the first run.
      const error = details.counterexample === null ? details.errorInstance : undefined;
      if (error instanceof Error) reject(error);
      else resolve(details);
    };
    const plugin = () => ({ onAllRunsComplete });
    fc.assert(property, { ...parameters, noDefaultPlugins: true, plugins: [plugin] }).catch(reject);
  });
}

/** A fast-check arbitrary that generates infinite iterators of `item`. */
export function endlessStream<Value>(
  fc: FastCheck,
  item: Arbitrary<Value>,
): Arbitrary<Iterator<Value>> {
  return isVersion4(fc) ? fc.infiniteStream(item) : fc.iterator(item, { minLength: Infinity });
}

/**
 * Loads an optional package.
 *
 * @param packed - The package for npm to install, such as `fast-check@5`.
 * @throws Error with the installation command if it is missing, or with the flag that Jest needs to load it.
 */
export async function needed<Module>(packed: string, load: () => Promise<Module>): Promise<Module> {
  try {
    return await load();
  } catch (error) {
    const { code } = error as { code?: unknown };
    const [name] = packed.split(/(?<!^)@/);
    // The CommonJS build calls `require`, which Jest replaces with its own.
    if (code === 'ERR_REQUIRE_ESM') {
      throw new Error(
        `"${name}" is an ES module, which Jest loads only with a flag.\n  Fix: NODE_OPTIONS=--experimental-vm-modules npx jest`,
        { cause: error },
      );
    }
    if (code !== 'ERR_MODULE_NOT_FOUND' && code !== 'MODULE_NOT_FOUND') throw error;
    throw new Error(`"${name}" is not installed.\n  Fix: npm install --save-dev ${packed}`, {
      cause: error,
    });
  }
}
