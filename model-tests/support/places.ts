import { isCode, isTest, type SourceText } from './source-text.ts';

const topFolders = ['specs', 'src', 'model-tests', 'docs'];
const topFiles = [
  'package.json',
  'tsconfig.json',
  'README.md',
  'package-lock.json',
  'LICENSE',
  'CHANGELOG.md',
];

/** Finds files that don't belong at the top level of the repository. Dot files are allowed. */
export function strayTopLevel(files: readonly SourceText[]): readonly string[] {
  const stray = files
    .map(({ path }) => path)
    .filter((path) => !path.startsWith('.'))
    .filter((path) => {
      const [top = ''] = path.split('/');
      return !(top === path ? topFiles : topFolders).includes(top);
    });
  return stray.map((path) => `${path} does not belong at the top level`);
}

const sharedInSpecs = ['README.md', 'examples', 'helpers', 'servers'];
const foldersOfSpec = ['lab', 'extensions', 'options', 'pictures', 'results', 'tests'];
const inEverySpec = ['README.md', 'lab/', 'results/', 'tests/'];

/** Finds files of `specs/` that are misplaced or missing, by the layout in `specs/README.md`. */
export function specLayoutViolations(files: readonly SourceText[]): readonly string[] {
  const paths = files.map(({ path }) => path).filter((path) => path.startsWith('specs/'));
  const ids = paths.flatMap((path) => /^specs\/([^/]+)\/spec\.ts$/.exec(path)?.[1] ?? []);
  const misplaced = paths.filter((path) => {
    if (isTest(path) && !path.includes('/tests/')) return true;
    const [, top = '', name = '', ...below] = path.split('/');
    if (!ids.includes(top)) return !sharedInSpecs.includes(top);
    return below.length > 0 && !foldersOfSpec.includes(name);
  });
  const missing = ids
    .flatMap((id) => inEverySpec.map((name) => `specs/${id}/${name}`))
    .filter((start) => !paths.some((path) => path.startsWith(start)));
  return [
    ...misplaced.map((path) => `${path} is not where specs/README.md puts it`),
    ...missing.map((path) => `${path} is missing`),
  ];
}

/** Finds code files whose name is not `kebab-case.ts` or does not describe their content. */
export function badNames(files: readonly SourceText[]): readonly string[] {
  const kebab = /\/[a-z0-9]+(?:-[a-z0-9]+)*(?:\.[a-z-]+)*\.tsx?$/;
  const vague = /\/(?:utils?|helpers?|misc|common)\.tsx?$/;
  return files
    .filter(isCode)
    .filter(({ path }) => !kebab.test(path) || vague.test(path))
    .map(({ path }) => `${path} needs a name in kebab-case that says what it holds`);
}
