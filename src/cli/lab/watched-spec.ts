import { fork, type ChildProcess } from 'node:child_process';
import * as fs from 'node:fs';
import { readFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { SourceMap, type SourceMapPayload } from 'node:module';
import { basename, dirname, resolve } from 'node:path';
import { build, type BuildFailure } from 'esbuild';
import type { DraftProblem } from '../../lab/session/served-specs.ts';
import { modulePath } from '../../base/package-files.ts';
import { FaultlineError } from '../../base/errors.ts';
import { replaceFile } from '../../report/write-files.ts';
import { pathFrom } from '../../base/portable.ts';
import { importedFiles, stampOf } from '../load/imported-files.ts';
import type { FoundSpec } from '../load/specs.ts';
import { serverSentEvent } from './live-run.ts';
import { draftModule, ownAddress, ownBundle, ownModule } from './own-spec.ts';
import type { RebuildResult, RebuildTask } from './rebuild.ts';
import type { LabFiles } from './archive.ts';
import type { Services } from './serve.ts';
import type { LabSite } from './site.ts';

/** What the page is told about the file. See `FileNews` in `src/lab`. */
interface FileNews {
  /** The path of the newest version that works. */
  readonly module: string;
  /** Why the file on disk can't be used. Undefined if `module` is its current version. */
  readonly problem?: string | undefined;
}

/** A file of the user's that the lab's server follows. */
export interface WatchedSpec {
  /** The files of the newest version that works. */
  readonly files: LabFiles;
  readonly services: Services;
  readonly close: () => void;
}

/**
 * Watches a user's spec with everything that it imports, except packages. Each new version is built
 * in a process of its own, which may fail, exit or never finish. Pages receive `FileNews` as
 * server-sent events, and can read, check and save the file.
 *
 * @param site - The lab with the first version.
 */
export function watchSpec(found: FoundSpec, site: LabSite): WatchedSpec {
  const files = new Map(site.files);
  const pages = new Set<ServerResponse>();
  let news: FileNews = { module: ownAddress(files) };
  let rebuilding: ChildProcess | undefined;
  const rebuild = () => {
    rebuilding?.kill('SIGKILL');
    const task = { spec: found.spec, notes: found.notes };
    rebuilding = startRebuild(task, (result) => {
      if (result.kind === 'built') {
        for (const [path, text] of result.files) files.set(path, text);
        news = { module: ownAddress(files) };
      } else news = { ...news, problem: result.problem };
      for (const page of pages) page.write(serverSentEvent('file', news));
    });
  };
  const stop = watch(found, files.get(`${ownModule}.map`), rebuild);
  return {
    files,
    services: {
      streams: new Map([
        [
          'own/changes',
          (page) => {
            pages.add(page);
            page.on('close', () => pages.delete(page));
            page.write(serverSentEvent('file', news));
          },
        ],
      ]),
      requests: fileRequests(found, files),
    },
    close: () => {
      rebuilding?.kill('SIGKILL');
      stop();
    },
  };
}

/** The interval at which the watched files are checked for changes, in milliseconds. */
const pauseMs = 250;

/**
 * Calls a function whenever a file or one that it imports was written. Folders are watched, too: a
 * missing file may appear in them.
 *
 * The watch mode of esbuild isn't used because its process would outlive a command that is killed.
 *
 * @param known - The source map of the version that is already known. It contains the files with
 *   their comments.
 * @returns Stops watching.
 */
function watch(found: FoundSpec, known: string | undefined, changed: () => void): () => void {
  let paths: readonly string[] = [found.file, dirname(found.file)];
  let version = known;
  let stamps: string | undefined;
  let isBusy = false;
  let sources = { files: [] as readonly string[], stamps: stampOf([]) };
  const look = async () => {
    const now = stampOf(paths);
    if (isBusy || now === stamps) return;
    isBusy = true;
    stamps = now;
    const bundled = await importedFiles(found.file, ownBundle(found));
    const all = new Set(bundled.files.flatMap((file) => [file, dirname(file)]));
    // After an error, the bundler doesn't list all files, so keep watching the earlier ones too.
    const next = [...(bundled.isWhole ? all : new Set([...paths, ...all]))];
    // If the set of files has changed, check them again, because the new ones may have changed in
    // the meantime.
    if (next.join() !== paths.join()) stamps = undefined;
    paths = next;
    // Compare the timestamps too. A file that has its old text again may have been empty, in the
    // middle of a save, while the last version was built.
    const isSame = bundled.version === version && stampOf(sources.files) === sources.stamps;
    version = bundled.version;
    sources = { files: bundled.files, stamps: stampOf(bundled.files) };
    isBusy = false;
    if (!isSame) changed();
  };
  const timer = setInterval(() => void look(), pauseMs);
  return () => clearInterval(timer);
}

/** The time limit for a new version. A slower one probably loops forever. */
const rebuildMaxMs = 60_000;

function startRebuild(task: RebuildTask, tell: (result: RebuildResult) => void): ChildProcess {
  const child = fork(modulePath('cli/lab/rebuild'), { stdio: ['pipe', 'ignore', 'pipe', 'ipc'] });
  // The task goes to stdin, because an argument holds only 128 KiB. A write error only means that
  // the child was replaced before reading it.
  child.stdin?.on('error', () => undefined).end(JSON.stringify(task));
  let result: RebuildResult | undefined;
  let printed = '';
  const limit = setTimeout(() => {
    const problem = `The spec "${task.spec}" does not finish loading.`;
    const { message } = new FaultlineError('FL607', problem, 'look for a loop that never ends.');
    result = { kind: 'failed', problem: message };
    child.kill('SIGKILL');
  }, rebuildMaxMs);
  child.stderr?.on('data', (text: Buffer) => (printed += text.toString()));
  child.on('message', (message) => (result = message as RebuildResult));
  child.on('close', () => {
    clearTimeout(limit);
    // The child was killed because a newer version of the spec has replaced its task.
    if (child.killed && result === undefined) return;
    // If the spec has ended the process, there is no result, and the reason is on stderr.
    tell(result ?? { kind: 'failed', problem: printed.trim() });
  });
  return child;
}

/**
 * The requests with which the lab's editor reads, checks and saves a file. They only give access to
 * the file that the command was started with.
 */
function fileRequests(found: FoundSpec, files: Map<string, string>): Services['requests'] {
  const { file } = found;
  let drafts = 0;
  return new Map<string, (data: never) => unknown>([
    ['own/read', () => ({ name: basename(file), path: file, text: textOf(file) })],
    [
      'own/save',
      ({ text, before }: { readonly text: string; readonly before: string | undefined }) => {
        const now = textOf(file);
        // Another program has changed or deleted the file, so the user has to decide.
        if (now !== before) return { kind: 'changed', now };
        replaceFile(file, text, fs);
        return { kind: 'saved' };
      },
    ],
    [
      'own/draft',
      async ({ text }: { readonly text: string }) => {
        try {
          const { outputFiles } = await build(ownBundle(found, text));
          for (const output of outputFiles) {
            files.set(
              output.path.endsWith('.map') ? `${draftModule}.map` : draftModule,
              output.text,
            );
          }
          drafts += 1;
          return { module: `${draftModule}?${drafts}` };
        } catch (error) {
          return { problems: problemsIn(error as BuildFailure, file) };
        }
      },
    ],
    [
      'own/place',
      ({ module, line, column }: { module: string; line: number; column: number }) => {
        const map = files.get(`${module}.map`);
        if (map === undefined) return {};
        const origin = new SourceMap(JSON.parse(map) as SourceMapPayload).findOrigin(line, column);
        return 'fileName' in origin
          ? { file: origin.fileName, line: origin.lineNumber, column: origin.columnNumber }
          : {};
      },
    ],
  ]);
}

/**
 * The text of a file; undefined if it doesn't exist.
 *
 * @throws Error if it isn't UTF-8: saving it would damage it.
 */
function textOf(file: string): string | undefined {
  if (!fs.existsSync(file)) return undefined;
  const bytes = readFileSync(file);
  const text = bytes.toString('utf8');
  if (!Buffer.from(text).equals(bytes)) throw new Error('The lab edits only files in UTF-8.');
  return text;
}

function problemsIn({ errors }: BuildFailure, spec: string): readonly DraftProblem[] {
  return errors.map(({ text, location }) => ({
    says: text,
    file: pathFrom(dirname(spec), resolve(location?.file ?? spec)),
    line: location?.line ?? 1,
    column: (location?.column ?? 0) + 1,
  }));
}
