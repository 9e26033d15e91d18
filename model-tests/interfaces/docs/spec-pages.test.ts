import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { describe, expect, it } from 'vitest';
import { repositoryRoot } from '../../support/read-tree.ts';
import { specPages } from './spec-pages.ts';

describe('The READMEs of the specs', () => {
  it('exist for each folder', () => {
    const specs = join(repositoryRoot, 'specs');
    const folders = readdirSync(specs)
      .filter((name) => existsSync(join(specs, name, 'spec.ts')))
      .map((name) => `specs/${name}/README.md`);
    expect(specPages.map(({ path }) => path).sort()).toEqual(folders.sort());
  });

  it('link only to files that the package has, too', () => {
    const isShipped = /^(?:specs\/[\w-]+\/README|docs\/.+)\.md$/;
    const folders = readdirSync(join(repositoryRoot, 'specs')).map((name) => `specs/${name}`);
    const targets = folders
      .filter((folder) => existsSync(join(repositoryRoot, folder, 'README.md')))
      .flatMap((folder) => {
        const page = readFileSync(join(repositoryRoot, folder, 'README.md'), 'utf8');
        const links = [...page.matchAll(/\]\((?!https?:|#)([^)#]+)/g)];
        return links.map(([, path = '']) => posix.join(folder, path));
      });
    expect(targets.length).toBeGreaterThan(33);
    expect(
      targets.filter((path) => !isShipped.test(path) || !existsSync(join(repositoryRoot, path))),
    ).toEqual([]);
  });
});
