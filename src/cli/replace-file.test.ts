import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { replaceFile } from '../report/write-files.ts';

let folder: string;
let file: string;

beforeEach(() => {
  folder = fs.mkdtempSync(join(tmpdir(), 'faultline-replace-'));
  file = join(folder, 'page.md');
});
afterEach(() => {
  fs.rmSync(folder, { recursive: true });
});

const isWindows = process.platform === 'win32';
const textOf = (path: string) => fs.readFileSync(path, 'utf8');

/** A disk with space for this many characters. */
function diskWithRoomFor(length: number) {
  let room = length;
  const writeFileSync = (to: number, part: string | Uint8Array) => {
    const fits = part.slice(0, room);
    fs.writeFileSync(to, fits);
    room -= fits.length;
    if (fits.length < part.length) throw new Error('ENOSPC: no space left on device, write');
  };
  return { ...fs, writeFileSync };
}

describe('replaceFile', () => {
  it('writes a new file from one text or many parts', () => {
    replaceFile(file, 'one', fs);
    expect(textOf(file)).toBe('one');
    replaceFile(file, ['t', 'w', Buffer.from('o')], fs);
    expect(textOf(file)).toBe('two');
    expect(fs.readdirSync(folder)).toEqual(['page.md']);
  });

  it('leaves the file unchanged, and no temporary file, when the disk is full', () => {
    fs.writeFileSync(file, 'before');
    expect(() => {
      replaceFile(file, 'afterwards', diskWithRoomFor(4));
    }).toThrow('ENOSPC');
    expect(textOf(file)).toBe('before');
    expect(fs.readdirSync(folder)).toEqual(['page.md']);
  });

  it('leaves no partial new file', () => {
    expect(() => {
      replaceFile(file, 'afterwards', diskWithRoomFor(4));
    }).toThrow('ENOSPC');
    expect(fs.readdirSync(folder)).toEqual([]);
  });

  // Windows has no permissions for groups.
  it.skipIf(isWindows)("keeps the file's permissions", () => {
    fs.writeFileSync(file, 'before');
    fs.chmodSync(file, 0o640);
    replaceFile(file, 'after', fs);
    expect(fs.statSync(file).mode & 0o777).toBe(0o640);
  });

  // On Windows, a symbolic link needs a privilege.
  it.skipIf(isWindows)('follows symbolic links, even to a missing file', () => {
    const link = join(folder, 'link.md');
    fs.symlinkSync('page.md', link);
    for (const text of ['first', 'second']) {
      replaceFile(link, text, fs);
      expect(textOf(file)).toBe(text);
      expect(fs.readlinkSync(link)).toBe('page.md');
    }
  });

  it("overwrites a file that can't be replaced, such as a mount point", () => {
    fs.writeFileSync(file, 'before');
    const renameSync = () => {
      throw new Error('EBUSY: resource busy or locked, rename');
    };
    replaceFile(file, 'after', { ...fs, renameSync });
    expect(textOf(file)).toBe('after');
    expect(fs.readdirSync(folder)).toEqual(['page.md']);
  });

  it('overwrites a file in a read-only folder', () => {
    fs.writeFileSync(file, 'before');
    const mkdtempSync = () => {
      throw Object.assign(new Error('EACCES: permission denied, mkdtemp'), { code: 'EACCES' });
    };
    replaceFile(file, 'after', { ...fs, mkdtempSync });
    expect(textOf(file)).toBe('after');
  });

  it('refuses a file that is read-only', () => {
    fs.writeFileSync(file, 'before');
    const accessSync = () => {
      throw new Error('EACCES: permission denied, access');
    };
    expect(() => {
      replaceFile(file, 'after', { ...fs, accessSync });
    }).toThrow('EACCES');
    expect(textOf(file)).toBe('before');
  });

  // Windows has no /dev.
  it.skipIf(isWindows)('writes to a device directly', () => {
    replaceFile('/dev/null', 'text', fs);
    expect(fs.statSync('/dev/null').isFile()).toBe(false);
  });
});
