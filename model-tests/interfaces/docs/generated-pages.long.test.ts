import { describe, expect, it } from 'vitest';
import { withSection } from '../../../src/docgen/sections.ts';
import { generatedPages, slowPages } from '../../../.scripts/pages/generated-pages.ts';
import { readPage } from '../../support/page-files.ts';

const quickPages = generatedPages.filter((page) => !slowPages.includes(page));

describe('a generated page', () => {
  it.each(quickPages)('is what its generator writes: $path', async ({ path, render }) => {
    const present = readPage(path);
    expect(present, 'run `npm run docs:update`').toBe(await render(present));
  });

  it('is listed once', () => {
    const paths = generatedPages.map(({ path }) => path);
    expect(paths).toEqual([...new Set(paths)]);
  });
});

describe('withSection', () => {
  const page = 'Before.\n\n<!-- generated: sizes -->\nold\n<!-- end -->\n\nAfter.\n';

  it('replaces only the text between the two markers', () => {
    expect(withSection(page, 'sizes', '| new |\n| --- |')).toBe(
      'Before.\n\n<!-- generated: sizes -->\n| new |\n| --- |\n<!-- end -->\n\nAfter.\n',
    );
  });

  it('fills an empty section', () => {
    const empty = '<!-- generated: sizes -->\n<!-- end -->\n';
    expect(withSection(empty, 'sizes', 'new')).toBe(
      '<!-- generated: sizes -->\nnew\n<!-- end -->\n',
    );
  });

  it('changes nothing the second time', () => {
    const once = withSection(page, 'sizes', 'new');
    expect(withSection(once, 'sizes', 'new')).toBe(once);
  });

  it('leaves other sections unchanged', () => {
    const two = `${page}<!-- generated: counts -->\n1\n<!-- end -->\n`;
    expect(withSection(two, 'sizes', 'new')).toContain('<!-- generated: counts -->\n1\n');
    expect(withSection(two, 'counts', '2')).toContain('<!-- generated: sizes -->\nold\n');
  });

  it.each(['', page + page, '<!-- generated: sizes -->\nno end\n'])(
    'refuses a page unless it has the section exactly once',
    (text) => {
      expect(() => withSection(text, 'sizes', 'new')).toThrow(
        'must have exactly one section "sizes"',
      );
    },
  );
});
