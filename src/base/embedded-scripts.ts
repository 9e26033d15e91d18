/*
 * Scripts that run in another thread or in a page, as text. So they need no file of the package,
 * even after a user's bundler has moved it. Each is an ordinary source file. A build replaces this
 * module by one that contains the texts.
 */
import type * as Esbuild from 'esbuild';

/** Imports of Node's modules would keep the sources from loading in a browser. */
declare const process: {
  getBuiltinModule: (name: 'node:module') => {
    createRequire: (url: string) => ((id: 'esbuild') => typeof Esbuild) & {
      resolve: (path: string) => string;
    };
  };
};

/** The script of a thread that takes part in the rounds of a search. */
export const roundScript = bundleOnce('../cli/round-thread.ts', 'node');

/** The script of the thread that waits for signals. */
export const signalScript = bundleOnce('../cli/signal-thread.ts', 'node');

/** The script of the thread that ends a child process with its parent. */
export const lifelineScript = bundleOnce('../cli/load/processes/lifeline-thread.ts', 'node');

/** The script of the thread that ends a program's endless step. */
export const watchdogScript = bundleOnce('../testing/programs/watchdog-thread.ts', 'node');

/** The script of a page that plays a run. */
export const playerScript = bundleOnce('../lab/player.ts', 'browser');

/** The module that converts a user's machine to a protocol in the lab. */
export const exportedMachineScript = bundleOnce('../cli/lab/exported-machine.ts', 'neutral');

/** The module that stands for a web worker in a user's code. */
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
