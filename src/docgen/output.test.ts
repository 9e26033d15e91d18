import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { withEarlierMarks } from './earlier-pages.ts';
import { notesOn, pageMark, pictureMark, planFiles, writeFiles } from './output.ts';
import { presentPages } from './present-pages.ts';
import { read, write } from './text-files.ts';

let folder: string;
beforeEach(() => void (folder = fs.mkdtempSync(join(tmpdir(), 'faultline-output-'))));
afterEach(() => fs.rmSync(folder, { recursive: true }));

const textOf = (path: string) => read(join(folder, path));
const put = (path: string, text: string) => write(join(folder, path), text);

const page = (state: string) =>
  `${pageMark}\n\n# lamp\n\n![The statechart of lamp](lamp/chart.svg)\n\n## States\n\n| \`${state}\` |\n`;
const picture = (state: string) => `<svg id="a">${pictureMark}<text>${state}</text></svg>\n`;
const lamp = (state: string) =>
  new Map([
    ['lamp.md', page(state)],
    ['lamp/chart.svg', picture(state)],
  ]);

/** Writes a folder whose machines are all gone. */
function removeAll() {
  const before = presentPages(folder).flatMap(({ files }) => Object.entries(files));
  return writeFiles(folder, new Map(), Object.fromEntries(before));
}

// Windows would create the folder.
it.skipIf(process.platform === 'win32')("reports that /proc/docs can't be created", () => {
  expect(() => writeFiles('/proc/docs', lamp('on'))).toThrow(
    '[FL604] "/proc/docs/.faultline-docs.json" cannot be written: ',
  );
});

describe('a file with a mark', () => {
  it.each(['lamp.md', 'lamp/chart.svg'])('stays if it is edited: %s', (path) => {
    writeFiles(folder, lamp('on'));
    put(path, lamp('mine').get(path)!);
    expect(() => writeFiles(folder, lamp('off'))).toThrow(`[FL605] "${join(folder, path)}" is`);
    expect(planFiles(folder, lamp('on'))).toContainEqual({ path, state: 'changed' });
    fs.rmSync(join(folder, '.faultline-docs.json'));
    expect(() => writeFiles(folder, lamp('off'))).toThrow('[FL605]');
    expect(textOf(path)).toBe(lamp('mine').get(path));
  });

  it('is removed with its machine, but not its copy', () => {
    writeFiles(folder, lamp('on'));
    put('review.md', page('on'));
    put('lamp/copy.svg', picture('on'));
    expect(removeAll().map(({ path }) => path)).toEqual(['lamp.md', 'lamp/chart.svg']);
    expect(['lamp.md', 'review.md', 'lamp/copy.svg'].map(textOf)).toEqual([
      undefined,
      page('on'),
      picture('on'),
    ]);
  });

  it('outlives its machine if it is edited, with its pictures', () => {
    writeFiles(folder, lamp('on'));
    put('lamp.md', page('mine'));
    expect(notesOn(removeAll())).toEqual([expect.stringContaining('lamp.md, lamp/chart.svg.')]);
    expect([...lamp('on').keys()].map(textOf)).toEqual([page('mine'), picture('on')]);
  });
});

it('goes on after an interruption, whatever is written next', () => {
  writeFiles(folder, lamp('on'));
  const failing = lamp('off');
  const get = failing.get.bind(failing);
  failing.get = (path) => {
    if (textOf('lamp.md') === page('off')) throw new Error('interrupted');
    return get(path);
  };
  expect(() => writeFiles(folder, failing)).toThrow('interrupted');
  expect([...failing.keys()].map(textOf)).toEqual([page('off'), picture('on')]);
  expect(writeFiles(folder, lamp('dim')).map(({ state }) => state)).toEqual(['changed', 'changed']);
});

describe('a folder of a version that recorded no hashes', () => {
  beforeEach(() => lamp('on').forEach((text, path) => put(path, withEarlierMarks(text))));

  it('is up to date if only the marks differ', () => {
    expect(planFiles(folder, lamp('on')).map(({ state }) => state)).toEqual(['same', 'same']);
    expect(notesOn(writeFiles(folder, lamp('on')))).toEqual([]);
  });

  it('is updated, with a backup', () => {
    expect(notesOn(writeFiles(folder, lamp('off')))).toEqual([
      expect.stringContaining(`"${join(folder, '.faultline-backup')}"`),
    ]);
    expect(['lamp.md', '.faultline-backup/lamp.md'].map(textOf)).toEqual([
      page('off'),
      withEarlierMarks(page('on')),
    ]);
  });

  it('keeps the bytes of a page in which a table was edited', () => {
    const edited = Buffer.from(withEarlierMarks(page('café')), 'latin1');
    fs.writeFileSync(join(folder, 'lamp.md'), edited);
    writeFiles(folder, lamp('off'));
    expect(fs.readFileSync(join(folder, '.faultline-backup/lamp.md'))).toEqual(edited);
  });

  it('keeps a copy that has the name of a new machine', () => {
    put('door.md', textOf('lamp.md')!);
    const door = new Map([['door.md', page('open').replaceAll('lamp', 'door')]]);
    expect(() => writeFiles(folder, door)).toThrow('[FL605]');
  });

  it('keeps a page with added text, and a copy', () => {
    put('review.md', textOf('lamp.md')!);
    put('lamp.md', `${textOf('lamp.md')}\nMy notes.\n`);
    expect(() => writeFiles(folder, lamp('off'))).toThrow('[FL605]');
    expect(removeAll().filter(({ state }) => state === 'unused')).toEqual([]);
  });
});
