import { createHook, executionAsyncResource } from 'node:async_hooks';
import type { Session } from 'node:inspector';
import { basename, dirname, isAbsolute, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runInThisContext } from 'node:vm';
import { ownTask, type Task } from './task.ts';

/**
 * An error whose stack contains a line of the user's code. The stack is formatted only if a diagram
 * shows that line.
 */
export type CallSite = Error;

/**
 * How many stack frames to capture. An ORM can put many frames between the user's code and the
 * database driver.
 */
const framesMax = 50;

let isRecording = false;
/**
 * A driver often writes from a callback, so each promise and callback keeps the call site that has
 * led to it.
 */
const causes = new WeakMap<object, CallSite>();
/**
 * For each task, the call sites of the microtasks queued since its last write to a socket.
 * postgres.js queues each query in a microtask, and may write the query from an older callback.
 */
const queued = new WeakMap<Task, readonly CallSite[]>();
const hook = createHook({
  init(_id, type, _trigger, resource: object) {
    const task = ownTask();
    const site = task && (findOnStack() ?? causes.get(executionAsyncResource()));
    if (task === undefined || site === undefined) return;
    causes.set(resource, site);
    if (type === 'Microtask') queued.set(task, [...(queued.get(task) ?? []), site]);
  },
});

/**
 * Records call sites while `work` runs. This makes every promise slow, so it is only used to rerun
 * a failing schedule.
 */
export async function withCallSites<Value>(work: () => Promise<Value>): Promise<Value> {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = framesMax;
  isRecording = true;
  hook.enable();
  try {
    return await work();
  } finally {
    hook.disable();
    isRecording = false;
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/** The user's line that has led to the running code, if call sites are recorded. */
export function currentCallSite(): CallSite | undefined {
  if (!isRecording) return undefined;
  return findOnStack() ?? causes.get(executionAsyncResource()) ?? ownTask()?.place;
}

/**
 * The user's line that has led to a driver's write to a socket. Undefined if the write may carry
 * requests from several lines.
 */
export function callSiteOfWrite(): CallSite | undefined {
  const task = ownTask();
  if (!isRecording || task === undefined) return currentCallSite();
  const sites = queued.get(task) ?? [];
  queued.delete(task);
  const isAmbiguous = new Set(sites.map(callSiteText)).size > 1;
  if (sites.length > 0) task.place = isAmbiguous ? undefined : sites[0];
  return isAmbiguous ? findOnStack() : currentCallSite();
}

function findOnStack(): CallSite | undefined {
  if (!callers().some(({ file }) => isAbsolute(file) && !isLibrary(file))) return undefined;
  const task = ownTask();
  const site = new Error();
  if (task !== undefined) task.place = site;
  return site;
}

/** The first line of the user's own code, as `src/buy.ts:12`. Empty if none is known. */
export function callSiteText(site: CallSite | undefined): string {
  for (const frame of (site?.stack ?? '').split('\n')) {
    const { path, line } = positionIn(frame) ?? {};
    if (path === undefined || isOwn(path) || isLibrary(path)) continue;
    return `${relative(process.cwd(), path)}:${line}`;
  }
  return '';
}

/** A function on the stack. */
export interface Caller {
  readonly file: string;
  readonly name: string;
}

/**
 * The innermost functions on the stack, without Faultline's. It skips source maps, so it is quick.
 */
export function callers(countMax = framesMax): readonly Caller[] {
  return framesOf(countMax, false);
}

/**
 * The functions that await the running asynchronous function, directly or not. It must have awaited
 * something itself.
 */
export function awaiters(): readonly Caller[] {
  return framesOf(framesMax, true);
}

function framesOf(countMax: number, areAsync: boolean): readonly Caller[] {
  const prepareStackTrace: unknown = Reflect.get(Error, 'prepareStackTrace');
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = countMax;
  Error.prepareStackTrace = (_, sites) => sites;
  const sites = new Error().stack as unknown as readonly NodeJS.CallSite[];
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return sites
    .filter((site) => site.isAsync() === areAsync)
    .map((site) => ({ file: pathOf(site.getFileName() ?? ''), name: site.getFunctionName() ?? '' }))
    .filter(({ file }) => file !== '' && !isOwn(file));
}

/**
 * The file that defines a function. Undefined for a built-in or bound one. Cost: about 50 ms, to
 * list all scripts.
 */
export function definingFileOf(code: object): string | undefined {
  const urls = new Map<string, string>();
  let url: string | undefined;
  const session = new (process.getBuiltinModule('node:inspector').Session)();
  session.connect();
  session.on('Debugger.scriptParsed', ({ params }) => urls.set(params.scriptId, params.url));
  session.post('Debugger.enable');
  session.post(
    'Runtime.getProperties',
    { objectId: inspectorId(session, code), ownProperties: true },
    (_, { internalProperties }) => {
      const location = internalProperties?.find(({ name }) => name === '[[FunctionLocation]]');
      url = urls.get((location?.value?.value as { scriptId: string } | undefined)?.scriptId ?? '');
    },
  );
  session.disconnect();
  return url;
}

/** The remote object id under which an inspector session can refer to a value. */
export function inspectorId(session: Session, value: object): string {
  // The inspector sees only the main context, and Jest runs tests in another one. It answers before
  // `post` returns.
  const main = runInThisContext('globalThis') as { faultline$$inspected?: object };
  let id = '';
  main.faultline$$inspected = value;
  session.post('Runtime.evaluate', { expression: 'faultline$$inspected' }, (_, { result }) => {
    id = result.objectId ?? '';
  });
  delete main.faultline$$inspected;
  return id;
}

/** Whether a file belongs to a package, or to the client that Prisma generates. */
export function isLibrary(path: string): boolean {
  return /[\\/]node_modules[\\/]|[\\/]runtime[\\/](?:client|library)\.m?js$/.test(path);
}

/**
 * Removes Faultline's frames from an error's stack, which leaves the frames of the test and the
 * tested code.
 */
export function hideOwnFrames(error: unknown): void {
  if (!(error instanceof Error) || error.stack === undefined) return;
  const frames = error.stack.split('\n');
  error.stack = frames.filter((frame) => !isOwn(positionIn(frame)?.path ?? '')).join('\n');
}

function positionIn(frame: string): { readonly path: string; readonly line: string } | undefined {
  const position = /(?:^at |\()(?:async )?((?:file:|\/|[A-Za-z]:[\\/]).*?):(\d+):\d+\)?$/;
  const [, file, line] = position.exec(frame.trim()) ?? [];
  if (file === undefined || line === undefined) return undefined;
  return { path: pathOf(file), line };
}

function pathOf(file: string): string {
  return file.startsWith('file:') ? fileURLToPath(file) : file;
}

const [ownFrame = ''] = new Error().stack?.split('\n').slice(1) ?? [];
/** The folder of this module, whether it runs from source or from the built package. */
const ownFolder = dirname(positionIn(ownFrame)?.path ?? '');
/** In a package, this module is part of a chunk, one folder below `src`. */
const srcFolder = join(ownFolder, basename(ownFolder) === 'races' ? '../..' : '..');
const ownFolders = [ownFolder, join(ownFolder, 'wire'), join(srcFolder, 'testing')];
/**
 * The modules whose wrappers appear on the stack between the user's code and Node's functions, when
 * Faultline runs from source.
 */
const wrappers = ['base/global-wrappers.ts', 'testing/programs/globals.ts'].map((file) =>
  join(srcFolder, file),
);

function isOwn(path: string): boolean {
  return (
    (ownFolders.includes(dirname(path)) && !path.includes('.test.')) || wrappers.includes(path)
  );
}
