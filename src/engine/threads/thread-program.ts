/**
 * The program of a thread of Node that imports a module, for `new Worker(program, { eval: true })`.
 *
 * A loader of TypeScript such as tsx doesn't apply to the threads that a program starts. So if the module is TypeScript,
 * the thread registers tsx itself, unless Node can do without.
 *
 * @param file - The file URL of the module.
 * @param then - A statement that uses the module, as `exports`.
 */
export function threadProgram(file: string, then = ''): string {
  const url = JSON.stringify(file);
  return `(async () => {
  const usesTsx = process.execArgv.some((word) => word.includes('tsx'));
  if (${url}.endsWith('.ts') && (usesTsx || !process.features.typescript)) {
    require('node:module').register('tsx/esm', ${url}, { data: {} });
  }
  const exports = await import(${url});
  ${then}
})();`;
}
