/*
 * Provides, as text, the scripts that run in another thread or in a web page. As text, they still
 * work after a user's bundler has moved the package's files. Each script is an ordinary source
 * file, and the build replaces this module by one that contains the bundled texts.
 */
import type * as Esbuild from 'esbuild';

/** `process` is declared instead of imported, so that this module also loads in a browser. */
declare const process: {
  getBuiltinModule: (name: 'node:module') => {
    createRequire: (url: string) => ((id: 'esbuild') => typeof Esbuild) & {
      resolve: (path: string) => string;
    };
  };
};

/** The script of a worker thread in a parallel search. */
export const roundScript = bundleOnce('../cli/round-thread.ts', 'node');

/** The script of the thread that waits for signals. */
export const signalScript = bundleOnce('../cli/signal-thread.ts', 'node');

/** The script of the thread that ends a child process with its parent. */
export const lifelineScript = bundleOnce('../cli/load/processes/lifeline-thread.ts', 'node');

/**
 * The script of the watchdog thread, which interrupts a tested program that is stuck in one step.
 */
export const watchdogScript = bundleOnce('../testing/programs/watchdog-thread.ts', 'node');

/** The script of a page that plays a run. */
export const playerScript = bundleOnce('../lab/player.ts', 'browser');

/** The module that converts a user's machine to a protocol in the lab. */
export const exportedMachineScript = bundleOnce('../cli/lab/exported-machine.ts', 'neutral');

/** The module that replaces a web worker in a user's code. */
export const idleWorkerScript = bundleOnce('../cli/load/idle-worker.ts', 'neutral');

/** The format of a script, by where it runs. */
const formats = { node: 'cjs', browser: 'iife', neutral: 'esm' } as const;

function bundleOnce(path: string, platform: keyof typeof formats): () => string {
  let text: string | undefined;
  return () => (text ??= bundle(path, platform));
}

function bundle(path: string, platform: keyof typeof formats): string {
  const { createRequire } = process.getBuiltinModule('node:module');
  const require = createRequire(import.meta.url);
  const { outputFiles } = require('esbuild').buildSync({
    entryPoints: [require.resolve(path)],
    bundle: true,
    platform,
    format: formats[platform],
    target: 'es2025',
    minify: platform === 'browser',
    write: false,
  });
  return outputFiles[0]?.text ?? '';
}
