import { createMarkdownRenderer } from 'vitepress';
import { describe, expect, it } from 'vitest';
import { code, codeBlock, folded, image, joined, plain, proseOf, table } from './markdown.ts';

/** Names that mean something in Markdown, VitePress, Vue or HTML. */
const names = [
  ...['Agreement on {0, 1}', 'b {.a #id}', '{{ 6 * 7 }}', '{{{ a }}}', '\\{x}', ':tada: :) b:100:'],
  ...['<!-- @include: ./other.md -->', '<<< @/file', '::: danger', '![x](y) [[toc]]', 'a | b'],
  ...['> *a* _b_ ~~c~~ `d` ``e`` &lt; <b>"', '1. a', '---', '# a', '    a', '8-) <3'],
];

/** The text that a reader of some HTML sees. */
function seen(html: string): string {
  const entities = { amp: '&', lt: '<', gt: '>', quot: '"' } as const;
  return html
    .replace(/<a class="header-anchor".*?<\/a>|<[^>]*>/gs, '')
    .replace(
      /&(?:#(x?\w+)|(\w+));/g,
      (_, number: string | undefined, name: keyof typeof entities) =>
        number === undefined
          ? entities[name]
          : String.fromCharCode(Number(number.replace(/^x/, '0x'))),
    )
    .trim();
}

describe('on a VitePress site', async () => {
  const site = await createMarkdownRenderer('.');

  it.each(names)('text stays text: %s', (name) => {
    const text = name.trim();
    const shown = [
      plain(name),
      `# ${plain(name)}`,
      code(text),
      table(['x'], [[plain(name)]]) ?? '',
      table(['x'], [[code(text)]]) ?? '',
      folded(name, ''),
      codeBlock('sh', [text]),
    ];
    for (const markdown of shown) {
      expect(markdown).not.toMatch(/<!--\s*@include/);
      const html = site.render(markdown);
      expect(seen(html).replace(/^(?:x|sh)\s*/, '')).toBe(text);
      // Vue computes what is in double braces, except in elements with `v-pre`.
      expect(
        html.replace(/<(\w+)[^>]* v-pre.*?<\/\1>|<a class="header-anchor".*?>/gs, ''),
      ).not.toContain('{{');
    }
    const [, alt] = /alt="([^"]*)"/.exec(site.render(image(name, 'a.svg'))) ?? [];
    expect(seen(alt ?? '')).toBe(text);
  });
});

describe('Markdown', () => {
  it('omits empty table columns', () => {
    const rows = [
      ['a', '', 'c'],
      ['d', '', ''],
    ];
    expect(table(['x', 'y', 'z'], rows)).toBe('| x | z |\n| --- | --- |\n| a | c |\n| d |  |');
    expect(table(['x'], [])).toBeUndefined();
  });

  it('puts a blank line between the parts that exist', () => {
    expect(joined('a', undefined, '', 'b')).toBe('a\n\nb');
  });

  it('escapes text, in cells and elsewhere', () => {
    expect(plain('*b* _c_ <d>\ne')).toBe('\\*b\\* \\_c\\_ \\<d\\> e');
    expect(['- a', '1. b', '## c', '---', '-1', '1.5'].map(plain)).toEqual([
      ...['\\- a', '1\\. b', '\\## c', '\\---'],
      ...['-1', '1.5'],
    ]);
    expect(plain('{{ x }}')).not.toContain('{{');
    expect(plain('&lt; \u202e')).toBe('\\&lt; \\\\u202e');
    expect(code('a `` b \u0007')).toBe('```a `` b \\u0007```');
    expect(code('a | b')).toBe('`a | b`');
    expect(
      table(['x'], [[code('a | b')], [plain('c | d')]])
        ?.split('\n')
        .slice(2),
    ).toEqual(['| `a \\| b` |', '| c \\| d |']);
    expect(code('`a`')).toBe('`` `a` ``');
    expect(code('')).toBe('');
  });
});

describe('proseOf', () => {
  it('returns the text before the section with the first generated part', () => {
    const readme = [
      '# Title',
      'What it is.',
      '## What is modelled',
      'This.',
      '## Properties',
      'All of them:',
      '<!-- generated: properties -->',
      '<!-- end -->',
      '## More',
    ].join('\n');
    expect(proseOf(readme)).toBe('What it is.\n## What is modelled\nThis.');
  });

  it('includes the chart and the counterexample, which the page shows itself', () => {
    const part = (command: string) => `<!-- generated: ${command} -->\nOld\n<!-- end -->`;
    const readme = [
      '# Title\n\nWhat it is.\n\nThe chart of a server:',
      part('draw raft --chart server'),
      '## Why?\n\nBecause:',
      part('check raft --mutation vote-twice --servers 3'),
      'And:',
      part('replay #raft/-?m=figure-8&t=0.1'),
      '## Properties',
      part('properties'),
    ].join('\n\n');
    expect(proseOf(readme)?.split('\n\n')).toEqual([
      'What it is.',
      'The chart of a server:',
      '<!-- figure: draw raft --chart server -->',
      '## Why?',
      'Because:',
      '<!-- figure: check raft --mutation vote-twice --servers 3 -->',
      'And:',
      '<!-- figure: replay #raft/-?m=figure-8&t=0.1 -->',
    ]);
  });

  it('keeps pictures, also inside links, if it knows where they are', () => {
    const readme = '# Title\n\n![A](a.png "a") [![B](b.svg)](b.md) ![C](https://example.org/c.png)';
    expect(proseOf(readme, (path) => `../${path}`)).toBe(
      '![A](../a.png "a") ![B](../b.svg) ![C](https://example.org/c.png)',
    );
  });

  it('returns the text before the first section if nothing is generated', () => {
    expect(proseOf('# Title\n\nWhat it is.\n\n## Use\n\nMore.\n')).toBe('What it is.');
    expect(proseOf('# Title\n\nAll.\n')).toBe('All.');
    expect(proseOf('# Title\n\n## Use\n')).toBeUndefined();
  });

  it('keeps a first line that is no title, code, and the sections up to the last figure', () => {
    const text = 'Call `list[0](x)`.\n\n```sh\n## no heading\n```\n\n## A bug\n\n';
    const readme = `${text}<!-- generated: check lamps -->\n<!-- end -->\n\n## License`;
    expect(proseOf(readme)).toBe(`${text}<!-- figure: check lamps -->`);
  });

  it('keeps the text of links to files, and whole links to the web', () => {
    const readme = '# T\n[here](a.md), [there](https://b.example), ![a picture](c.png).';
    expect(proseOf(readme)).toBe('here, [there](https://b.example), .');
  });

  it('omits a sentence that only links to a file', () => {
    const prose = (line: string) => proseOf(`# T\n**Source.** A, *B*, 1999. ${line}`);
    expect(prose('In full:\n[references](../a.md).')).toBe('**Source.** A, *B*, 1999.');
    expect(prose('In full: [it](../a.md). And.')).toBe('**Source.** A, *B*, 1999. And.');
    expect(prose('In full: [it](https://c.example).')).toContain('In full: [it](https:');
  });
});
