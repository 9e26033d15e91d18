import { join, sep } from 'node:path';
import { scriptsOfFunctions, type LoadedScript } from '../closures/function-internals.ts';
import { readOuterState, writtenBetween, type OuterState } from '../closures/outer-state.ts';
import { isNative } from '../engine/functions/function-source.ts';
import { hidesWrites } from '../engine/functions/side-effects.ts';
import { noticeAllWrites, noticesAllWrites } from '../engine/statechart/chart.ts';
import { withOuterWrites, type CheckResult } from '../check/check.ts';
import { packageFolder } from '../package-files.ts';
import type { Model } from '../protocol/model.ts';

/** A check, and what it could not look into. */
export interface WatchedCheck {
  /** Its `assumed` includes the writes to variables outside the charts. */
  readonly result: CheckResult;
  /** The variables whose changes would go unnoticed. `faultline check` compares the steps with a fresh copy of the modules. */
  readonly unseen: readonly string[];
}

/**
 * Runs a check with the precautions that `faultline check` takes for the code around the charts.
 *
 * @param model - A copy of the model that is checked.
 */
export function watchOuterState(model: Model, check: () => CheckResult): WatchedCheck {
  if (model.protocol.machine !== undefined) return { result: check(), unseen: [] };
  const scriptOf = scriptsOfFunctions();
  if (scriptOf === undefined) return { result: check(), unseen: ['any variable'] };
  const isUsers = (code: object) => isUsersScript(scriptOf(code));
  const before = readOuterState(model, isUsers);
  // A write to frozen data throws nothing inside `try` or outside strict mode.
  const mayHideWrites = [...before.functions].some(([code, name]) =>
    isUsers(code)
      ? hidesWrites(code) || !scriptOf(code)!.isStrict()
      : name !== undefined && !isOwnScript(scriptOf(code)) && hidesWrites(code),
  );
  const wasOn = noticesAllWrites();
  noticeAllWrites(wasOn || mayHideWrites);
  try {
    const result = check();
    const after = readOuterState(result.model, isUsers);
    const written = writtenBetween(before, after);
    const unseen = [...after.opaque, ...clocksIn(after, scriptOf)];
    return {
      result: withOuterWrites(result, written),
      unseen: [...new Set(unseen)].filter((name) => !written.includes(name)),
    };
  } finally {
    noticeAllWrites(wasOn);
  }
}

function isUsersScript(script: LoadedScript | undefined): boolean {
  if (script === undefined || isOwnScript(script)) return false;
  return !/^node:|[\\/]node_modules[\\/]/.test(script.path);
}

/** A linked package isn't in `node_modules`. */
function isOwnScript(script: LoadedScript | undefined): boolean {
  const folders = ['dist', 'src', 'specs'].map((name) => join(packageFolder, name) + sep);
  return folders.some((folder) => script?.path.startsWith(folder));
}

/** The variables with a clock or a source of random values. Only the command line can replace these before they are imported. */
function clocksIn(
  { functions }: OuterState,
  scriptOf: (code: object) => LoadedScript | undefined,
): readonly string[] {
  return [...functions].flatMap(([code, name]) => {
    const isOfNode = isNative(code) || scriptOf(code)?.path.startsWith('node:') === true;
    const isClock = isOfNode && /^(?:now$|random|getRandom)/.test((code as () => void).name);
    return isClock && name !== undefined ? name : [];
  });
}
