import { createRequire } from 'node:module';
import { relative } from 'node:path';
import { moduleUrl } from '../../base/package-files.ts';
import { FaultlineError } from '../../base/errors.ts';
import { isSupportedXState, oldestXState as oldest } from '../../engine/xstate.ts';

const needed = `Faultline needs XState 5`;

/**
 * The version of XState that runs the charts, and the versions that are installed for the user's
 * files.
 */
const versions = { used: '', ofFiles: new Set<string>() };

/**
 * Chooses the XState that runs the charts, before any module that needs it is loaded: the installed
 * one, or Faultline's own if that is too old.
 *
 * @throws FaultlineError `FL608` without XState 5.
 */
export async function chooseXState(version = xstateVersion(import.meta.url)): Promise<void> {
  if (version === undefined || Number.parseInt(version) !== oldest[0]) {
    throw new FaultlineError(
      'FL608',
      version === undefined
        ? 'XState is not installed.'
        : `XState ${version} is not supported: ${needed}.`,
      'run npm install xstate@5.',
    );
  }
  versions.used = isSupportedXState(version) ? version : oldest.join('.');
  if (versions.used === version) return;
  const own = moduleUrl('cli/load/own-xstate');
  await import(own);
  // Child processes must load the same XState, so pass the import on to them.
  if (!process.execArgv.includes(own)) process.execArgv.push('--import', own);
}

/**
 * Says that the user's files were loaded with another XState than that of their project. Undefined
 * if they weren't.
 */
export function otherXStateText(): string | undefined {
  const others = [...versions.ofFiles].filter((version) => version !== versions.used);
  if (others.length === 0) return undefined;
  return `Faultline used its own XState ${versions.used}. Your project has ${others.join(' and ')}.`;
}

/**
 * Rejects a file that is written for XState 6. The command loads it with its own XState 5, which
 * would ignore the functions that are the transitions and actions of XState 6.
 *
 * @param file - Absolute path of a file that imports XState.
 * @throws FaultlineError `FL608`.
 */
export function requireXStateOf(file: string): void {
  const version = xstateVersion(file);
  if (version === undefined) return;
  if (Number.parseInt(version) > oldest[0]) {
    throw new FaultlineError(
      'FL608',
      `"${relative(process.cwd(), file)}" uses XState ${version}: ${needed}.`,
      'run npm install xstate@5 in the project of this file.',
    );
  }
  versions.ofFiles.add(version);
}

/** Whether the project of a file runs XState 4. @param file - Absolute. */
export function runsXState4(file: string): boolean {
  return Number.parseInt(xstateVersion(file) ?? '') < oldest[0];
}

/** The version of XState that is installed for a module. Undefined if there is none. */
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
