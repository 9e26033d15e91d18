import { FaultlineError } from '../../base/errors.ts';
import { writtenForXState4, type OldSyntax } from '../../engine/statechart/xstate4.ts';
import { errorPlace, near } from '../failure.ts';

/**
 * Makes an error that explains why a spec cannot be used, with the line in its file.
 *
 * @param path - The file as the user named it.
 * @param error - The original error. A `FaultlineError` is returned unchanged.
 * @param when - `loaded`: while importing the file. `set up`: while the protocol made its roles.
 */
export function loadError(
  path: string,
  error: unknown,
  when: 'loaded' | 'set up' = 'loaded',
): FaultlineError {
  if (error instanceof FaultlineError) return error;
  const { message, stack = '' } =
    error instanceof Error ? error : { message: `it throws ${String(error)}`, stack: '' };
  const known = missingEsbuild(message, error) ?? oldChart(path, message, error);
  if (known !== undefined) return known;
  const [firstFrame = ''] = /^\s+at .*/m.exec(stack) ?? [];
  if (/[\\/](?:node_modules[\\/]xstate|xstate-oldest)[\\/]/.test(firstFrame)) {
    return new FaultlineError(
      'FL211',
      `XState does not accept a chart of "${path}"${errorPlace({ stack })}: ${oneLine(message)}`,
      chartFix(message),
      { cause: error },
    );
  }
  const syntax = syntaxPlace(message, stack);
  return new FaultlineError(
    'FL603',
    `The spec file "${path}" could not be ${when}${syntax?.place ?? errorPlace({ stack })}: ${syntax?.says ?? oneLine(message)}`,
    loadFix(message, syntax !== undefined || error instanceof SyntaxError, when),
    { cause: error },
  );
}

/** The text of the build error for a file in another encoding. */
export const notUtf8 = 'The file is not in UTF-8.';

function loadFix(message: string, isSyntax: boolean, when: 'loaded' | 'set up'): string {
  if (message.includes(notUtf8) || /\uFFFD|encoding utf-8/.test(message)) {
    return 'save the file as UTF-8.';
  }
  const missing = /Could not resolve "([^"]+)"/.exec(message)?.[1];
  if (missing !== undefined && !/^[./]/.test(missing)) {
    return `install the package, or move the machine to a file that doesn't import it.`;
  }
  const undefinedName = /^(\w+) is not defined$/.exec(message)?.[1];
  if (undefinedName !== undefined && when === 'loaded') {
    return `import or declare ${undefinedName}. If it is a global of your platform, set globalThis.${undefinedName} in globals.js, and run with NODE_OPTIONS="--import ./globals.js".`;
  }
  return isSyntax || message.includes('Cannot find')
    ? 'correct the file; `npx tsc --noEmit` or an editor finds such mistakes.'
    : `correct the code that runs when it is ${when}.`;
}

/** What esbuild says if its program isn't installed or doesn't run. */
const withoutProgram =
  /needed by esbuild|installed esbuild for another|^The service (?:was stopped|is no longer running)|esbuild\S* (?:ENOENT|EACCES)/;

function missingEsbuild(message: string, cause: unknown): FaultlineError | undefined {
  if (!withoutProgram.test(message)) return undefined;
  return new FaultlineError(
    'FL603',
    `Faultline needs esbuild to load files, but the esbuild binary for ${process.platform}-${process.arch} is missing or can't be started.`,
    'delete node_modules, and install again on this system: npm install --include=optional.',
    { cause },
  );
}

function oldChart(path: string, message: string, cause: unknown): FaultlineError | undefined {
  const old = xstate4In(message);
  return old && writtenForXState4(`The file "${path}"`, old, cause);
}

function chartFix(message: string): string {
  return message.includes('No initial state')
    ? 'add the name of its first state: initial: "…".'
    : 'correct the chart: a target is the name of a sibling state, ".child", or "#id".';
}

/** Exports of XState 4 that XState 5 doesn't have, and what replaces them. */
const oldExports: Readonly<Record<string, string>> = {
  Interpreter: 'Actor',
  Machine: 'createMachine',
  State: 'createActor',
  actions: 'enqueueActions',
  choose: 'enqueueActions',
  createModel: 'setup',
  escalate: 'a throw in the actor',
  pure: 'enqueueActions',
  respond: 'sendTo',
  send: 'raise and sendTo',
  sendUpdate: 'onSnapshot',
  spawn: 'assign(({ spawn }) => …) and spawnChild',
};

function xstate4In(message: string): OldSyntax | undefined {
  if (message.includes('Null events')) return { is: 'the event ""', now: '"always"' };
  // Such as 'xstate/lib/model'.
  const inside = /Package subpath '\.(\/(?:es|lib)\/[^']+)' is not defined.*[\\/]xstate[\\/]/.exec(
    message,
  );
  if (inside !== null) return { is: `"xstate${inside[1]}"`, now: 'everything in "xstate"' };
  const name = /'[^']*xstate[^']*' does not provide an export named '(\w+)'/.exec(message)?.[1];
  const now = name === undefined ? undefined : oldExports[name];
  return now === undefined ? undefined : { is: name!, now };
}

/**
 * esbuild writes `/path/file.ts:3:5: ERROR: …`; Node puts `file:///path/file.js:3` before its
 * stack.
 */
function syntaxPlace(
  message: string,
  stack: string,
): { readonly place: string; readonly says: string } | undefined {
  const esbuild = /^(.+):(\d+):(\d+): ERROR: (?:\[plugin: [^\]]+\] )?(.+)$/m.exec(message);
  if (esbuild !== null) {
    const [, file = '', line, column, says = ''] = esbuild;
    return {
      place: ` (${near(file)}:${line}:${column})`,
      says: says.includes('\uFFFD') ? notUtf8 : says,
    };
  }
  const own = /module '([^']*)' does not provide an export named '(\w+)'/.exec(message);
  if (own !== null) {
    const [, url = '', name] = own;
    const installed =
      /[\\/]node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/.][^\\/]*)(?!.*node_modules)/.exec(url);
    const other = installed?.[1] ?? (/[\\/]xstate[\\/]/.test(url) ? 'xstate' : 'faultline');
    const from = /\/(?:xstate-oldest\/|watched-xstate\b)/.test(url) ? 'xstate' : other;
    return { place: '', says: `"${from}" has no export "${name}".` };
  }
  const node = /^((?:file:|\/|[A-Za-z]:\\).+):(\d+)\n/.exec(stack);
  if (node === null) return undefined;
  return { place: ` (${near(node[1] ?? '')}:${node[2]})`, says: oneLine(message) };
}

function oneLine(message: string): string {
  return message.trim().replace(/\s*\n\s*/g, ' ');
}
