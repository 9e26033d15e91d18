/**
 * Detects factories: functions in the user's file that make a machine. Only a guarded process,
 * which blocks the side effects of the user's code, may call one.
 */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { FaultlineError } from '../../base/errors.ts';

/**
 * Guesses from its text whether a file makes its machine in a function. The command then starts in
 * a guarded process, so that the file's top level runs only once. A wrong guess only costs time:
 * see {@link UnguardedFactoryError}.
 *
 * @param spec - A path, which may end in `#name`.
 */
export function mayNeedFactory(spec: string): boolean {
  const path = spec.replace(/#[^#]*$/, '');
  if (!/\.[cm]?[jt]sx?$/i.test(path) || !existsSync(path) || !statSync(path).isFile()) return false;
  const source = readFileSync(path, 'utf8');
  const hasReady =
    /\bdefineProtocol\b|\bexport (?:const [^=]+=|default)\s+(?:createMachine|setup)\b|^const [^=]+=\s+createMachine\b/m;
  return /\bcreateMachine[(<]/.test(source) && !hasReady.test(source);
}

/**
 * Thrown if an unguarded process would have to call a factory. Most commands catch this error and
 * start again in a guarded process. Users see it from the commands that need the network, which a
 * guarded process lacks.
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

/**
 * The advice in an error about a factory that Faultline can't call: the user should call it and
 * export the machine.
 */
export function exportMachineFix(path: string, factory: string, verb: 'check' | 'use'): string {
  const [name, what] = factory === 'default' ? ['make', 'make'] : [factory, `{ ${factory} }`];
  return `create a file with these two lines, and ${verb} that file: import ${what} from './${basename(path)}'; export const machine = ${name}(…);`;
}
