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

/** What the scripts that the runtime has loaded tell about a model, as in a test, where they can't be loaded again. */
export interface LoadedScripts {
  /** The variables around the model's functions before the search. */
  readonly before: OuterState;
  readonly isUsers: IsUsers;
  /** Whether a write to frozen data may go unnoticed: it throws nothing inside `try` or outside strict mode. */
  readonly mayHideWrites: boolean;
  /** What only a fresh copy of the modules could rule out, given the variables after the search. */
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

/** Each function takes a session of the inspector, and a package can have thousands. */
const packageFunctionsMax = 40;

/**
 * Notes the variables around the functions that a model uses from packages. Many packages have harmless caches, so a write
 * there is no condition of the verdict.
 *
 * @returns A function that names those of the functions that may keep a state.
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

/** Looks at the user's scripts among these, and at those whose names they mention, as an import does. */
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

/** A linked package isn't in `node_modules`. Its examples count as the user's code. */
function isOwnScript(script: LoadedScript | undefined): boolean {
  if (script?.path.startsWith(join(packageFolder, 'specs', 'examples') + sep)) return false;
  const folders = ['dist', 'src', 'specs'].map((name) => join(packageFolder, name) + sep);
  return folders.some((folder) => script?.path.startsWith(folder));
}

/** The variables with a clock or a source of random values. Only the command line can replace these before they are imported. */
function clocksIn({ functions }: OuterState, scriptOf: ScriptOf): readonly string[] {
  return [...functions].flatMap(([code, name]) => {
    const isOfNode = isNative(code) || scriptOf(code)?.path.startsWith('node:') === true;
    const isClock = isOfNode && /^(?:now$|random|getRandom)/.test((code as () => void).name);
    return isClock && name !== undefined ? name : [];
  });
}
