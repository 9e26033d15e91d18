import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  counted,
  durationText,
  glyphsFor,
  grouped,
  hang,
  hangItems,
  jsonLines,
  jsonText,
  memoryText,
  mermaidStateText,
  mermaidText,
  onOneLine,
  padded,
  plainPalette,
  Row,
  shortened,
  shellWord,
  widthOf,
  wrap,
  type Palette,
} from './text-layout.ts';

describe('glyphsFor', () => {
  it('has ASCII only where nothing else may be shown', () => {
    expect(Object.values(glyphsFor(false)).join('')).toMatch(/^[\x20-\x7e]+$/);
  });

  it('has signs of one column, but for the arrow in a line of text', () => {
    for (const unicode of [true, false]) {
      const { arrow, ...signs } = glyphsFor(unicode);
      expect(new Set(Object.values(signs).map(widthOf))).toEqual(new Set([1]));
      expect(arrow).toBe(unicode ? '→' : '->');
    }
  });
});

const word = fc.oneof(
  fc.string({ unit: fc.constantFrom(...'abc-é投💥1') }),
  fc.integer({ min: 0, max: 9999 }).map(String),
);
const text = fc.array(word).map((words) => words.join(' '));

describe('wrap', () => {
  it('breaks between words', () => {
    expect(wrap('no two processes decide differently', 16)).toEqual([
      'no two processes',
      'decide',
      'differently',
    ]);
  });

  it('breaks a word that is longer than a line', () => {
    expect(wrap('a decisionTimeout', 6)).toEqual(['a', 'decisi', 'onTime', 'out']);
  });

  it('counts columns, not characters', () => {
    expect(wrap('投票 投票', 8)).toEqual(['投票', '投票']);
    expect(wrap('投票 投票', 9)).toEqual(['投票 投票']);
  });

  it('keeps the groups of a number together', () => {
    expect(wrap('all 10 340 352 states', 10)).toEqual(['all', '10 340 352', 'states']);
    expect(wrap('room 12 in', 7)).toEqual(['room 12', 'in']);
  });

  it('gives an empty line for an empty text', () => {
    expect(wrap('', 10)).toEqual(['']);
  });

  it('never exceeds the width', async () => {
    await fc.assert(
      fc.property(text, fc.integer({ min: 2, max: 40 }), (long, width) => {
        for (const line of wrap(long, width)) expect(widthOf(line)).toBeLessThanOrEqual(width);
      }),
    );
  });

  it('loses nothing: the lines make up the text again', async () => {
    await fc.assert(
      fc.property(text, (long) => {
        // Wide enough for every word, and for grouped numbers of any length.
        const width = Math.max(2, ...long.split(/(?<!\d) | (?!\d)/).map(widthOf));
        expect(wrap(long, width).join(' ')).toBe(long);
      }),
    );
  });

  it('loses no character of long words either', async () => {
    await fc.assert(
      fc.property(text, fc.integer({ min: 2, max: 6 }), (long, width) => {
        expect(wrap(long, width).join('').replaceAll(' ', '')).toBe(long.replaceAll(' ', ''));
      }),
    );
  });

  it('fills its lines: no first word would have fitted on the line before', async () => {
    await fc.assert(
      fc.property(text, fc.integer({ min: 4, max: 40 }), (long, width) => {
        // A word that has to be broken begins a line of its own.
        const words = long.split(/(?<!\d) | (?!\d{3}(?!\d))/);
        fc.pre(words.every((word) => widthOf(word) <= width));
        const lines = wrap(long, width);
        for (const [index, line] of lines.slice(1).entries()) {
          const first = line.split(/(?<!\d) | (?!\d{3}(?!\d))/)[0] as string;
          expect(widthOf(`${lines[index]} ${first}`)).toBeGreaterThan(width);
        }
      }),
    );
  });
});

describe('hang', () => {
  it('indents every line as far as the first', () => {
    expect(hang('Note: ', 'no two processes decide', 16)).toEqual([
      'Note: no two',
      '      processes',
      '      decide',
    ]);
  });

  it('never exceeds the columns', async () => {
    await fc.assert(
      fc.property(text, fc.integer({ min: 8, max: 40 }), (long, columns) => {
        const lines = hang('First ', long, columns);
        for (const line of lines) expect(widthOf(line)).toBeLessThanOrEqual(columns);
      }),
    );
  });
});

describe('hangItems', () => {
  it('breaks between items', () => {
    expect(hangItems('In: ', ['ack b → a', 'vote c → a', 'no d → a'], 30)).toEqual([
      'In: ack b → a; vote c → a;',
      '    no d → a',
    ]);
  });

  it('breaks an item that is longer than a line', () => {
    expect(hangItems('', ['no', 'an item of many words', 'yes'], 10)).toEqual([
      'no; an',
      'item of',
      'many',
      'words; yes',
    ]);
  });

  it('never exceeds the columns', async () => {
    await fc.assert(
      fc.property(fc.array(text), fc.integer({ min: 6, max: 40 }), (items, columns) => {
        const lines = hangItems('In: ', items, columns);
        for (const line of lines) expect(widthOf(line)).toBeLessThanOrEqual(columns);
      }),
    );
  });
});

describe('widthOf', () => {
  it.each([
    ['', 0],
    ['vote', 4],
    ['é', 1],
    ['e\u0301', 1],
    ['投票', 4],
    ['💥', 2],
    ['│►✗', 3],
  ])('counts the columns of %j', (text, width) => {
    expect(widthOf(text)).toBe(width);
  });
});

describe('onOneLine', () => {
  it('writes what a terminal would obey as an escape', () => {
    expect(onOneLine('a\nb\tc\rd')).toBe('a\\nb\\tc\\rd');
    expect(onOneLine('a\u202eb\u2066c\u200f')).toBe('a\\u202eb\\u2066c\\u200f');
    expect(onOneLine('\u001b[31mred\u0085\u2028')).toBe('\\u001b[31mred\\u0085\\u2028');
  });

  it('leaves a text without controls as it is', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'grapheme' }), (text) => {
        expect(onOneLine(text)).toBe(text);
      }),
    );
  });
});

describe('padded', () => {
  it('fills up to the width, by columns', () => {
    expect(padded('ab', 4)).toBe('ab  ');
    expect(padded('投票', 5)).toBe('投票 ');
    expect(padded('abcde', 4)).toBe('abcde');
  });
});

describe('shortened', () => {
  it('leaves a text that fits', () => {
    expect(shortened('coordinator', 11, '…')).toBe('coordinator');
  });

  it('cuts the end and keeps the number', () => {
    expect(shortened('coordinator', 8, '…')).toBe('coordin…');
    expect(shortened('participant12', 8, '…')).toBe('parti…12');
    expect(shortened('participant12', 8, '~')).toBe('parti~12');
  });

  it('gives the number up when there is no room for it', () => {
    expect(shortened('x1234567890', 6, '…')).toBe('x1234…');
  });

  it('never exceeds the width', async () => {
    const text = fc.oneof(fc.string({ unit: 'grapheme' }), fc.stringMatching(/^[a-z投]*\d*$/));
    await fc.assert(
      fc.property(text, fc.integer({ min: 1, max: 30 }), (long, width) => {
        expect(widthOf(shortened(long, width, '…'))).toBeLessThanOrEqual(width);
      }),
    );
  });
});

const tagged: Palette = { ...plainPalette, bad: (text) => `<${text}>`, dim: (text) => `(${text})` };

describe('Row', () => {
  it('covers what was there', () => {
    const row = new Row();
    row.put(0, '──────');
    row.put(2, 'ab');
    expect(row.render(plainPalette)).toBe('──ab──');
  });

  it('fills gaps and leaves no space at the end', () => {
    const row = new Row();
    row.put(3, 'x  ');
    expect(row.render(plainPalette)).toBe('   x');
  });

  it('cuts off what stands left of the beginning', () => {
    const row = new Row();
    row.put(-2, 'abcd');
    expect(row.render(plainPalette)).toBe('cd');
  });

  it('paints neighbours of one colour together', () => {
    const row = new Row();
    row.put(0, 'ab', 'bad');
    row.put(2, 'c', 'bad');
    row.put(3, 'd');
    row.put(4, '|', 'dim');
    expect(row.render(tagged)).toBe('<abc>d(|)');
  });

  it('gives a wide character two columns', () => {
    const row = new Row();
    row.put(0, '│');
    row.put(6, '│');
    row.put(1, '投票');
    expect(row.render(plainPalette)).toBe('│投票 │');
  });
});

describe('grouped', () => {
  it.each([
    [0, '0'],
    [999, '999'],
    [1000, '1 000'],
    [10_340_352, '10 340 352'],
    [1234.5, '1 235'],
    [-1000, '-1 000'],
  ])('writes %d as %j', (number, text) => {
    expect(grouped(number)).toBe(text);
  });
});

describe('counted', () => {
  it.each([
    [0, '0 states'],
    [1, '1 state'],
    [2, '2 states'],
    [1288, '1 288 states'],
  ])('counts %d', (count, text) => {
    expect(counted(count, 'state')).toBe(text);
  });

  it.each([
    ['replica', 'replicas'],
    ['process', 'processes'],
    ['branch', 'branches'],
    ['proxy', 'proxies'],
    ['key', 'keys'],
  ])('knows the plural of %s', (one, many) => {
    expect(counted(2, one)).toBe(`2 ${many}`);
  });

  it('takes a plural of its own', () => {
    expect(counted(2, 'of them is', 'of them are')).toBe('2 of them are');
    expect(counted(1, 'of them is', 'of them are')).toBe('1 of them is');
  });
});

describe('memoryText', () => {
  it.each([
    [0, '0 bytes'],
    [1023, '1023 bytes'],
    [1024, '1.0 KiB'],
    [1536, '1.5 KiB'],
    [786_432, '768.0 KiB'],
    [2 ** 20 - 1, '1.0 MiB'],
    [2 ** 20, '1.0 MiB'],
    [3.25 * 2 ** 30, '3.3 GiB'],
    [2 ** 50, '1024.0 TiB'],
  ])('writes %d bytes as %j', (bytes, text) => {
    expect(memoryText(bytes)).toBe(text);
  });
});

describe('durationText', () => {
  it.each([
    [0, '0.00 s'],
    [0.042, '0.04 s'],
    [3.21, '3.2 s'],
    [59.94, '59.9 s'],
    [60, '1 min 0 s'],
    [125, '2 min 5 s'],
    [3599.4, '59 min 59 s'],
    [3600, '1 h 0 min'],
    [7322, '2 h 2 min'],
  ])('writes %d seconds as %j', (seconds, text) => {
    expect(durationText(seconds)).toBe(text);
  });

  it.each([
    [0.996, '1.0 s'],
    [59.97, '1 min 0 s'],
    [3599.6, '1 h 0 min'],
  ])('rounds %d seconds up into the next unit', (seconds, text) => {
    expect(durationText(seconds)).toBe(text);
  });
});

describe('json lines', () => {
  it('has a line for each field and each item', () => {
    expect([...jsonLines({ a: 1, none: [], list: [{ b: 2 }, 'c\n'] })].join('')).toBe(
      '{\n  "a": 1,\n  "none": [],\n  "list": [\n    {"b":2},\n    "c\\n"\n  ]\n}\n',
    );
  });

  it('writes in parts what JSON.stringify writes', async () => {
    await fc.assert(
      fc.property(fc.jsonValue({ maxDepth: 8 }), (value) => {
        expect([...jsonText(value)].join('')).toBe(`${JSON.stringify(value, undefined, 2)}\n`);
      }),
    );
    const missing = { a: undefined, b: [undefined, { c: undefined }] };
    expect([...jsonText(missing)].join('')).toBe(`${JSON.stringify(missing, undefined, 2)}\n`);
  });
});

describe('mermaidText', () => {
  it.each([
    ['*a*', '#42;a#42;'],
    ['_a_ __b__', '#95;a#95; #95;#95;b#95;#95;'],
    ['net.* or * and a_b', 'net.#42; or * and a_b'],
    ['&lt;', '#38;lt#59;'],
  ])('writes what Mermaid reads as markup as entities: %s', (text, written) => {
    expect(mermaidText(text)).toBe(written);
  });
});

describe('mermaidStateText', () => {
  it.each([
    ['- a', '#45; a'],
    ['list[i](x)', 'list[i#93;(x)'],
    ['x\u202ey', 'x#92;u202ey'],
  ])('writes what a state diagram reads as markup as entities: %s', (text, written) => {
    expect(mermaidStateText([text], 40)).toBe(written);
  });
});

it('quotes a word for the shell only if it needs that', () => {
  const words = {
    'specs/lock.ts#lock': 'specs/lock.ts#lock',
    'my specs (ä)/lock.ts': '"my specs (ä)/lock.ts"',
    "it's.ts": '"it\'s.ts"',
    'C:\\specs\\lock.ts': '"C:\\specs\\lock.ts"',
    '#raft/tiny?t=0.1&k=2d203e': '"#raft/tiny?t=0.1&k=2d203e"',
    '#1.ts': '"#1.ts"',
    "$5 isn't!.ts": "'$5 isn'\\''t!.ts'",
    '\\\\host\\lock.ts': "'\\\\host\\lock.ts'",
    '': '""',
  };
  expect(Object.keys(words).map(shellWord)).toEqual(Object.values(words));
});
