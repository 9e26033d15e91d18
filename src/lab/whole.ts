import { setEmbeddedFiles, type EmbeddedFiles } from './state/spec-files.ts';

/**
 * Starts the lab from `whole.js`: as the page, or without a document as the worker.
 *
 * @param script - The source of the function that contains the whole lab, and takes the embedded texts.
 */
export function startWholeLab(files: Omit<EmbeddedFiles, 'worker'>, script: string): void {
  setEmbeddedFiles({ ...files, worker: `(${script})({})` });
  void (typeof document === 'undefined' ? import('./worker.ts') : import('./main.tsx'));
}
