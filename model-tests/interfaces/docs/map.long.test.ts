import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { repositoryRoot } from '../../support/read-tree.ts';
import { readPage } from '../../support/page-files.ts';

const pages = ['docs/how-it-works', 'docs/adr'].flatMap((folder) =>
  readdirSync(join(repositoryRoot, folder)).map((name) => readPage(`${folder}/${name}`)),
);
const filesIn = (text: string) => [
  ...new Set(
    [...text.matchAll(/`((?:src|specs|model-tests)\/[\w./-]+)`/g)].map(([, path = '']) => path),
  ),
];

describe('The map, the chapters and the decisions', () => {
  it('name files that exist', () => {
    const files = filesIn(pages.join('\n'));
    expect(files.length).toBeGreaterThan(20);
    expect(files.filter((path) => !existsSync(join(repositoryRoot, path)))).toEqual([]);
  });
});
