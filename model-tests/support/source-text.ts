/**
 * A text file of the repository. Checks use only this data and never the disk, so they also run on
 * made-up files.
 */
export interface SourceText {
  /** Path from the root of the repository, with `/` between folders. */
  readonly path: string;
  readonly text: string;
}

/** Whether the file is the project's own TypeScript: under `src`, `specs` or `model-tests`. */
export function isCode({ path }: SourceText): boolean {
  return /^(?:src|specs|model-tests)\/.*\.tsx?$/.test(path);
}

/** Whether the path is that of a test: `*.test.ts`, or `*.test-d.ts` for types. */
export function isTest(path: string): boolean {
  return /\.(?:test|test-d)\.tsx?$/.test(path);
}

/** Whether a tool requires a default export from the file, as Vite does for its configuration. */
export function isToolConfig(path: string): boolean {
  return path.endsWith('.config.ts');
}

/** The folder of a path. The root of the repository is `.`. */
export function folderOf(path: string): string {
  const end = path.lastIndexOf('/');
  return end === -1 ? '.' : path.slice(0, end);
}
