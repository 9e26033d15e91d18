import { FaultlineError } from '../base/errors.ts';

/** The oldest supported major version of Node, as in the `engines` of package.json. */
const oldestNode = 26;

/**
 * Rejects an older Node, before a module fails to load on it. Also rejects Bun and Deno: they lack
 * the inspector, the module hooks and the stack traces with which Faultline loads a file and blocks
 * its side effects.
 *
 * @throws FaultlineError `FL608`.
 */
export function requireNode(): void {
  const { versions } = process;
  const other = ['Bun', 'Deno'].find((name) => name.toLowerCase() in versions);
  if (other === undefined && Number.parseInt(versions.node) >= oldestNode) return;
  throw new FaultlineError(
    'FL608',
    `Faultline needs Node.js ${oldestNode} or later, but it was started with ${other ?? `Node ${versions.node}`}.`,
    `install Node ${oldestNode}, and start the command with npx faultline.`,
  );
}
