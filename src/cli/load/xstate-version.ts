import { createRequire } from 'node:module';
import { relative } from 'node:path';
import { FaultlineError } from '../../errors.ts';
import { oldestXState as oldest } from '../../engine/statechart/xstate.ts';

/**
 * Rejects an unsupported version of XState before any module that needs it is loaded.
 *
 * @throws FaultlineError `FL608`.
 */
export function requireXState(version = xstateVersion(import.meta.url)): void {
  if (version !== undefined && isSupported(version)) return;
  throw new FaultlineError(
    'FL608',
    version === undefined
      ? 'XState is not installed.'
      : `XState ${version} is not supported: Faultline needs ${oldest.join('.')} or newer, but not XState 6.`,
    'run npm install xstate@5.',
  );
}

/**
 * Rejects a file that is written for XState 6. The command loads it with its own XState 5, which would ignore the
 * functions that are the transitions and actions of XState 6.
 *
 * @param file - Absolute path of a file that imports XState.
 * @throws FaultlineError `FL608`.
 */
export function requireXStateOf(file: string): void {
  const version = xstateVersion(file);
  if (version === undefined || Number.parseInt(version) <= oldest[0]) return;
  throw new FaultlineError(
    'FL608',
    `"${relative(process.cwd(), file)}" uses XState ${version}: Faultline needs ${oldest.join('.')} or newer, but not XState 6.`,
    'run npm install xstate@5 in the project of this file.',
  );
}

function isSupported(version: string): boolean {
  const parts = version.split(/[.-]/).map(Number);
  const differing = oldest.findIndex((part, index) => parts[index] !== part);
  return parts[0] === oldest[0] && (differing < 0 || parts[differing]! > oldest[differing]!);
}

/** The version of XState that a module loads. Undefined if none is installed for it. */
function xstateVersion(module: string): string | undefined {
  try {
    const { version } = createRequire(module)('xstate/package.json') as {
      readonly version: string;
    };
    return version;
  } catch {
    return undefined;
  }
}
