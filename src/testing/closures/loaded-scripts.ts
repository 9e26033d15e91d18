import { basename, join, parse, sep } from 'node:path';
import {
  knownScripts,
  scriptsOfFunctions,
  type LoadedScript,
} from '../../engine/functions/function-internals.ts';
import {
  readOuterState,
  readStateAround,
  writtenBetween,
  type IsUsers,
  type OuterState,
} from './outer-state.ts';
import { findRandomAtLoad } from '../../engine/functions/random-at-load.ts';
import { isNative } from '../../engine/functions/function-source.ts';
import { hidesWrites } from '../../engine/functions/side-effects.ts';
import type { VariableFindings } from '../../engine/audit/variable-audit.ts';
import { packageFolder } from '../../base/package-files.ts';
import type { Model } from '../../protocol/model.ts';

/**
 * What the inspector reveals about a model's loaded scripts. Used in tests, where the modules can't
 * be reloaded for comparison.
 */
export interface LoadedScripts {
  /**
   * The closure and module variables that the model's functions can reach, as they were before the
   * search.
   */
  readonly before: OuterState;
  readonly isUsers: IsUsers;
  /**
   * Whether a write to frozen data may go unnoticed: it throws nothing inside `try` or outside
   * strict mode.
   */
  readonly mayHideWrites: boolean;
  /**
   * The variables and files whose effect on the search can't be ruled out without reloading the
   * modules.
   */
  readonly blindSpots: (after: OuterState) => Omit<VariableFindings, 'assumed'>;
}

/** Looks at the scripts of a model before a search. Undefined if the runtime has no inspector. */
export function readLoadedScripts(model: Model): LoadedScripts | undefined {
  const scriptOf = scriptsOfFunctions();
  if (scriptOf === undefined) return undefined;
  const isUsers = (code: object) => isUsersScript(scriptOf(code));
  const before = readOuterState(model, isUsers);
  const mayHideWrites = [...before.functions].some(([code, name]) =>
    isUsers(code)
      ? hidesWrites(code) || !scriptOf(code)!.isStrict()
      : name !== undefined && !isOwnScript(scriptOf(code)) && hidesWrites(code),
  );
  const changedInPackages = watchPackages(before, scriptOf);
  const blindSpots = (after: OuterState) => ({
    unseen: [...new Set([...after.opaque, ...clocksIn(after, scriptOf), ...changedInPackages()])],
    unsteadyFiles: unsteadyFilesAmong(
      [model.protocol.rolesFor, ...after.functions.keys()].map(scriptOf),
    ),
  });
  return { before, isUsers, mayHideWrites, blindSpots };
}

type ScriptOf = (code: object) => LoadedScript | undefined;

/**
 * The most functions to inspect for one import from a package. Each function costs an inspector
 * session, and a package can have thousands.
 */
const packageFunctionsMax = 40;

/**
 * Records the closure variables of the package functions that a model uses. Many packages have
 * harmless caches, so a write to such a variable doesn't make the verdict conditional.
 * @returns A function that lists the names of the package functions that may be stateful.
 */
function watchPackages({ functions }: OuterState, scriptOf: ScriptOf): () => readonly string[] {
  const isOfPackage = (code: object) => {
    const script = scriptOf(code);
    if (script === undefined || isOwnScript(script)) return false;
    const folder = script.path
      .split(/[\\/]node_modules[\\/]/)
      .slice(1)
      .at(-1);
    return folder !== undefined && !/^(?:xstate|faultline|\.cache)[\\/]/.test(folder);
  };
  const nameOf = (code: object) =>
    functions.get(code) ?? ((code as () => void).name || 'a package');
  const watched = [...Map.groupBy([...functions.keys()].filter(isOfPackage), nameOf)].map(
    ([name, some]) => {
      const read = () => readStateAround(some, isOfPackage, packageFunctionsMax);
      return { name, read, before: read() };
    },
  );
  return () =>
    watched
      .filter(
        ({ read, before }) =>
          before.opaque.size > 0 ||
          clocksIn(before, scriptOf).length > 0 ||
          writtenBetween(before, read()).length > 0,
      )
      .map(({ name }) => name);
}

/**
 * The names of the user's files that may read a clock or a random number while they load. Checks
 * the given scripts and, transitively, the files that they seem to import.
 */
function unsteadyFilesAmong(scripts: readonly (LoadedScript | undefined)[]): readonly string[] {
  const reached = new Set(scripts.filter(isUsersScript));
  const files = knownScripts().filter(
    (script) => isUsersScript(script) && /\.\w+$/.test(script.path),
  );
  // The set grows during the loop.
  for (const script of reached) {
    const mentioned = script.source().matchAll(/(?<=\/)[\w.-]+(?=['"])/g);
    const names = new Set([...mentioned].flatMap(([name]) => [name, parse(name).name]));
    for (const file of files) if (names.has(parse(file.path).name)) reached.add(file);
  }
  const unsteady = findRandomAtLoad([...reached].map(({ source }) => source()));
  const found = [...reached].filter(({ source }) => unsteady.includes(source()));
  return [...new Set(found.map(({ path }) => basename(path)))];
}

function isUsersScript(script: LoadedScript | undefined): script is LoadedScript {
  if (script === undefined || isOwnScript(script)) return false;
  return !/^node:|[\\/]node_modules[\\/]/.test(script.path);
}

/**
 * Whether a script is part of Faultline, which isn't in `node_modules` if it is linked. Faultline's
 * examples count as the user's code.
 */
function isOwnScript(script: LoadedScript | undefined): boolean {
  if (script?.path.startsWith(join(packageFolder, 'specs', 'examples') + sep)) return false;
  const folders = ['dist', 'src', 'specs'].map((name) => join(packageFolder, name) + sep);
  return folders.some((folder) => script?.path.startsWith(folder));
}

/**
 * The names of the variables that hold a built-in clock or random function, such as `Date.now`.
 * Only the command line can replace such a function before a module saves it.
 */
function clocksIn({ functions }: OuterState, scriptOf: ScriptOf): readonly string[] {
  return [...functions].flatMap(([code, name]) => {
    const isOfNode = isNative(code) || scriptOf(code)?.path.startsWith('node:') === true;
    const isClock = isOfNode && /^(?:now$|random|getRandom)/.test((code as () => void).name);
    return isClock && name !== undefined ? name : [];
  });
}
