// Apart from the public modules, whose declarations must compile without fast-check.
import type { Arbitrary, IRawProperty, Parameters, RunDetails } from 'fast-check';

type FastCheck = typeof import('fast-check');

/** The result of fast-check. Version 5 has no `check`, and reports only to plugins. */
export async function checkProperty<Values>(
  fc: FastCheck,
  property: IRawProperty<Values>,
  parameters: Parameters<Values>,
): Promise<RunDetails<Values>> {
  if ('check' in fc) return fc.check(property, parameters);
  const { assert } = fc as { readonly assert: (...given: readonly unknown[]) => Promise<void> };
  return new Promise((resolve, reject) => {
    const plugin = () => ({ onAllRunsComplete: resolve });
    assert(property, { ...parameters, noDefaultPlugins: true, plugins: [plugin] }).catch(reject);
  });
}

/** Endless sequences of values. Version 5 has renamed their function. */
export function endlessStream<Value>(
  fc: FastCheck,
  item: Arbitrary<Value>,
): Arbitrary<Iterator<Value>> {
  if ('infiniteStream' in fc) return fc.infiniteStream(item);
  const { iterator } = fc as {
    readonly iterator: (...given: readonly unknown[]) => Arbitrary<Iterator<Value>>;
  };
  return iterator(item, { minLength: Infinity });
}

/**
 * Loads an optional package.
 *
 * @param packed - The package for npm to install, such as `fast-check@4`.
 * @throws Error with the installation command if it is missing.
 */
export async function needed<Module>(packed: string, load: () => Promise<Module>): Promise<Module> {
  try {
    return await load();
  } catch (error) {
    if ((error as { code?: unknown }).code !== 'ERR_MODULE_NOT_FOUND') throw error;
    const [name] = packed.split(/(?<!^)@/);
    throw new Error(`"${name}" is not installed.\n  Fix: npm install --save-dev ${packed}`, {
      cause: error,
    });
  }
}
