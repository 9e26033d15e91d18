import { basename } from 'node:path';
import { FaultlineError } from '../../base/errors.ts';

/**
 * Only a guarded process may call a user's function with generated arguments. Most commands catch this error and start again in
 * such a process. Users see it from the commands that need the network, which a guarded process lacks.
 */
export class UnguardedFactoryError extends FaultlineError {
  constructor(path: string, factory: string) {
    super(
      'FL603',
      `The file "${path}" makes its machine in the function "${factory}". This command doesn't call it, because it can't block the function's side effects.`,
      exportMachineFix(path, factory, 'use'),
    );
  }
}

/** The fix for a function that Faultline can't call: the user calls it. */
export function exportMachineFix(path: string, factory: string, verb: 'check' | 'use'): string {
  const [name, what] = factory === 'default' ? ['make', 'make'] : [factory, `{ ${factory} }`];
  return `create a file with these two lines, and ${verb} that file: import ${what} from './${basename(path)}'; export const machine = ${name}(…);`;
}
