import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { repositoryRoot } from '../../support/read-tree.ts';
import { readPage } from '../../support/page-files.ts';

const map = readPage('docs/how-it-works/index.md');
const filesIn = (text: string) => [
  ...new Set(
    [...text.matchAll(/`((?:src|specs|model-tests)\/[\w./-]+)`/g)].map(([, path = '']) => path),
  ),
];

describe('The map', () => {
  it('names files that exist', () => {
    const files = filesIn(map);
    expect(files.length).toBeGreaterThan(20);
    expect(files.filter((path) => !existsSync(join(repositoryRoot, path)))).toEqual([]);
  });
});
