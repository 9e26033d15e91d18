import { posix } from 'node:path';
import type { SourceText } from './source-text.ts';

const traces = [
  { name: 'a path of one machine', pattern: /(?<![\w.*-])\/(?:home|Users|root)\/[\w.-]+/ },
  { name: 'a path of one machine', pattern: /\b[A-Z]:\\Users\\/ },
  { name: 'a package registry', pattern: /registry\.(?:npmjs|yarnpkg|npmmirror)\.\w+/ },
  // The brackets keep the pattern from finding itself.
  { name: 'a package registry', pattern: /npm\.pkg\.github|artifactor[y]|jfro[g]|verdacci[o]/i },
  { name: 'a package registry', pattern: /"resolved": *"https?:/ },
];

/**
 * Finds traces of the machine or network on which a file was written.
 *
 * @param files - All text files.
 * @param root - Absolute path of this copy of the repository, which no file may contain.
 */
export function leaks(files: readonly SourceText[], root: string): readonly string[] {
  return files.flatMap(({ path, text }) =>
    text.split('\n').flatMap((line, index) => {
      if (leavesRepository(line, path))
        return `${path}:${index + 1} names a page outside the repository`;
      const found = traces.find(({ pattern }) => pattern.test(line))?.name;
      const name = found ?? (namesFolder(line, root) ? 'a path of one machine' : undefined);
      return name === undefined ? [] : [`${path}:${index + 1} names ${name}`];
    }),
  );
}

// A checkout at `/app` or `/` would match unrelated texts.
function namesFolder(line: string, root: string): boolean {
  return root.split(/[\\/]/).length > 2 && line.includes(root);
}

/**
 * Whether a line of a file has a relative path to a Markdown page above the top of the repository.
 */
function leavesRepository(line: string, file: string): boolean {
  const pages = line.match(/(?<![\w./])\.\.\/[\w./-]+\.md\b/g) ?? [];
  return pages.some((page) => posix.join(posix.dirname(file), page).startsWith('../'));
}
