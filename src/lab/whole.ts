import type { EmbeddedFiles, EmbeddingScope } from './state/spec-files.ts';

/**
 * Starts the lab from `whole.js`: as the page, or without a document as the worker.
 *
 * @param script - The source of the function that contains the whole lab, and takes the embedded
 *   data.
 */
export function startWholeLab(files: Omit<EmbeddedFiles, 'worker'>, script: string): void {
  (globalThis as EmbeddingScope).faultlineBrought = { ...files, worker: `(${script})({})` };
  void files.modules[typeof document === 'undefined' ? 'worker.js' : 'main.js']?.();
}
