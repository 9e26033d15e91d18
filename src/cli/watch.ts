import { fork, type ChildProcess } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { Plugin } from 'esbuild';
import { isClone } from './clone-build.ts';
import { modulePath, packageFolder } from '../base/package-files.ts';
import { FaultlineError } from '../base/errors.ts';
import type { CheckInput } from './commands/check-options.ts';
import { importedFiles, stampOf } from './load/imported-files.ts';
import { flagOf, secondName } from './options/options.ts';
import { endingSignals } from './exit.ts';
import { exitCodes } from './exit.ts';
import { findSpec, splitSpec } from './load/specs.ts';
import { clearScreen, writeOut } from './terminal.ts';

/**
 * Whether a command line asks to watch. If the protocol has a parameter called `watch`, `--watch`
 * is the parameter, and `--option:watch` the option.
 */
export async function asksToWatch(typed: CheckInput): Promise<boolean> {
  if (typed.written.watch === undefined || typed.written.watch.value === false) return false;
  if (typed.argv.includes(flagOf(secondName('watch')))) return true;
  // Ignore an error in the file, so that it can be watched until the error is fixed.
  const found = await findSpec(typed.argument, {}, false).catch(() => undefined);
  const isParameter = found !== undefined && Object.hasOwn(found.protocol.parameters, 'watch');
  return !isParameter && typed.options.watch === true;
}

/**
 * The interval for polling the files. A change counts once two polls agree, because editors write a
 * file in several steps.
 */
const lookEveryMs = 40;

/**
 * Runs a check now and whenever its file has changed, or one that it imports. A new version ends
 * the check of the last one. Never returns: a signal ends the command.
 *
 * Each check has a process of its own, so a spec can't disturb the next version. The process is
 * started ahead: a small protocol then has its result 0.2 s after it was saved.
 *
 * @throws FaultlineError `FL601` for a bundled spec.
 */
export async function watchChecks(typed: CheckInput): Promise<never> {
  const { argument } = typed;
  if (!/[.\\/]/.test(argument)) {
    throw new FaultlineError(
      'FL601',
      `--watch is for a file, but "${argument}" is a bundled spec.`,
      'leave out --watch.',
    );
  }
  const argv = typed.argv.filter((word) => word !== '--watch' && word !== '--option:watch');
  let checking: ChildProcess | undefined;
  let next: ChildProcess | undefined = startCheck(argv);
  const check = () => {
    checking?.kill('SIGKILL');
    clearScreen();
    writeOut(`Checking ${argument}.\n`, process.stderr);
    const child = next ?? startCheck(argv);
    [checking, next] = [child, undefined];
    child.once('exit', () => {
      if (child !== checking) return;
      writeOut('\nWaiting for changes. Ctrl-C ends the command.\n', process.stderr);
      next = startCheck(argv);
    });
    child.send('check');
  };
  for (const signal of endingSignals) {
    process.once(signal, () => {
      checking?.kill('SIGKILL');
      next?.kill('SIGKILL');
      process.exit(exitCodes.interrupted);
    });
  }
  return watchFiles(typed, check);
}

/** Starts a process that checks once it receives a message. */
function startCheck(argv: readonly string[]): ChildProcess {
  return fork(modulePath('cli/watched-check'), argv, {
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
}

/**
 * Calls `check` now and after each change. The files are listed and stamped before each call, so
 * that no change is missed.
 */
async function watchFiles(typed: CheckInput, check: () => void): Promise<never> {
  const file = resolve(splitSpec(typed.argument).path);
  const events = typed.options.events;
  const given = events === undefined ? [file] : [file, resolve(events)];
  let paths: readonly string[] = given;
  for (;;) {
    const known = stampOf(paths);
    const { files, isWhole } = await importedFiles(file, {
      entryPoints: [file],
      outfile: file,
      bundle: true,
      platform: 'node',
      packages: 'external',
      plugins: isClone ? [specSources] : [],
      logLevel: 'silent',
    });
    // After a bundling error, also watch the folders, because a missing file may appear there.
    const more = isWhole ? given : [...paths, ...files.map((path) => dirname(path))];
    paths = [...new Set([...files, ...more])];
    // If the set of files has changed, or a file was written in the meantime, list the files again.
    if (stampOf(paths) !== known) continue;
    check();
    await waitForChange(paths, known);
  }
}

/**
 * An esbuild plugin that resolves the import of a bundled spec to its source file, so that this
 * file is watched.
 */
const specSources: Plugin = {
  name: 'sources of specs',
  setup: (bundling) => {
    bundling.onResolve({ filter: /^faultline\/specs\// }, (imported) => {
      const name = imported.path.replace('faultline/specs/', '');
      const path = [`${name}/spec.ts`, `servers/${name}/role.ts`]
        .map((file) => resolve(packageFolder, 'specs', file))
        .find(existsSync);
      return path === undefined ? undefined : { path };
    });
  },
};

async function waitForChange(paths: readonly string[], known: string): Promise<void> {
  let last = known;
  for (;;) {
    await new Promise((resolve) => setTimeout(resolve, lookEveryMs));
    const now = stampOf(paths);
    if (now !== known && now === last) return;
    last = now;
  }
}
