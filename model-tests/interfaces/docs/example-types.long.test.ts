import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { repositoryRoot } from '../../support/read-tree.ts';
import { codeBlocksIn } from '../../support/code-blocks.ts';
import { readPage } from '../../support/page-files.ts';
import { typeProblems } from './type-problems.ts';

it('The TypeScript in the README and the guides has no type errors', () => {
  const guides = readdirSync(join(repositoryRoot, 'docs/guide')).map(
    (name) => `docs/guide/${name}`,
  );
  const references = ['library', 'other-tools', 'documentation', 'programs', 'races'].map(
    (name) => `docs/reference/${name}.md`,
  );
  const files = new Map(
    ['README.md', ...references, ...guides].flatMap((page) =>
      codeBlocksIn(readPage(page)).flatMap(({ language, name, text }) =>
        name === undefined || language !== 'ts'
          ? []
          : [[join(repositoryRoot, page.replace('.md', ''), name), text]],
      ),
    ),
  );
  expect([...files.keys()].map((path) => basename(path)).sort()).toEqual([
    'check.mts',
    'checkout.test.ts',
    'checkout.ts',
    'coupon.ts',
    'db.ts',
    'deposits.test.ts',
    'deposits.ts',
    'election.test.ts',
    'election.ts',
    'fenced.ts',
    'jugs.ts',
    'lock.ts',
    'lost-ping.test.ts',
    'lost-ping.ts',
    'member.ts',
    'order.ts',
    'pages.mts',
    'payment.test.ts',
    'payment.ts',
    'quorum.ts',
    'redis-client.ts',
    'store.mts',
    'sync.ts',
    'tickets.test.ts',
    'tickets.ts',
    'two-phase-commit.test.ts',
  ]);
  expect(typeProblems(files)).toEqual([]);
});
