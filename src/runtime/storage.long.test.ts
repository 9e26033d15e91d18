import { appendFile, lstat, mkdir, mkdtemp, readdir, readFile, rm, stat } from 'node:fs/promises';
import { chmod, symlink, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { fileStorage } from './index.ts';

const isWindows = process.platform === 'win32';

let folder = '';
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'faultline-storage-'));
});
afterAll(() => rm(folder, { recursive: true }));

async function recordsIn(path: string): Promise<readonly unknown[]> {
  const storage = fileStorage(path);
  const records = await storage.read();
  await storage.close();
  return records;
}

async function write(path: string, records: readonly unknown[]): Promise<void> {
  const storage = fileStorage(path);
  await storage.read();
  for (const record of records) await storage.append(record);
  await storage.close();
}

describe('fileStorage', () => {
  it('is used by one at a time, under any name and in a folder with a long path', async () => {
    const inside = join(folder, 'long'.repeat(40));
    await mkdir(inside);
    // On Windows, only a junction needs no privilege. Other systems make a symbolic link.
    await symlink(inside, join(folder, 'link'), 'junction');
    const first = fileStorage(join(inside, 'own.log'));
    await first.read();
    await first.replace({ term: 1 });
    const second = fileStorage(join(folder, 'link/own.log'));
    await expect(second.append({ term: 2 })).rejects.toThrow(/FL703.*link.own\.log" is in use/);
    await second.close();
    await write(join(inside, 'other.log'), []);
    await first.close();
    expect(await recordsIn(join(folder, 'link/own.log'))).toEqual([{ term: 1 }]);
    expect((await readdir(inside)).sort()).toEqual(['other.log', 'own.log']);
  });

  it('lets at most one of several that start together have the file', async () => {
    const storages = [1, 2, 3].map(() => fileStorage(join(folder, 'contended')));
    const results = await Promise.allSettled(storages.map((storage) => storage.read()));
    await Promise.all(storages.map((storage) => storage.close()));
    expect(results.filter(({ status }) => status === 'fulfilled').length).toBeLessThanOrEqual(1);
  });

  // Windows has no permissions for groups, and a link to a file needs a privilege there.
  it.skipIf(isWindows)('keeps the mode, and follows a link to a missing file', async () => {
    const link = join(folder, 'dangling');
    const target = join(folder, 'on-volume');
    await symlink('on-volume', link);
    await write(link, [1]);
    await chmod(target, 0o660);
    const storage = fileStorage(link);
    await storage.replace(2);
    await expect(recordsIn(target)).rejects.toThrow('FL703');
    await storage.close();
    expect((await lstat(link)).isSymbolicLink()).toBe(true);
    expect((await stat(target)).mode & 0o777).toBe(0o660);
    expect(await recordsIn(target)).toEqual([2]);
  });

  it('keeps records, and replaces them by one', async () => {
    const path = join(folder, 'kept');
    await write(path, [{ term: 1 }, { term: 2, text: 'ä\n' }]);
    expect(await recordsIn(path)).toEqual([{ term: 1 }, { term: 2, text: 'ä\n' }]);
    const storage = fileStorage(path);
    await storage.read();
    await storage.replace({ term: 3 });
    await storage.append({ term: 4 });
    await storage.close();
    expect(await recordsIn(path)).toEqual([{ term: 3 }, { term: 4 }]);
  });

  it('keeps every complete record when a crash cuts the file at any byte', async () => {
    const path = join(folder, 'whole');
    const records = [{ term: 1 }, { term: 2, text: 'ä' }];
    await write(path, records);
    const whole = await readFile(path);
    const ends = [...whole.keys()].filter((at) => whole[at] === 10).slice(1);
    for (let length = 0; length <= whole.length; length += 1) {
      const cut = join(folder, 'cut');
      await writeFile(cut, whole);
      await truncate(cut, length);
      const kept = records.slice(0, ends.filter((end) => end < length).length);
      expect(await recordsIn(cut)).toEqual(kept);
      if (length % 16 !== 0) continue;
      await write(cut, [{ term: 9 }]);
      expect(await recordsIn(cut)).toEqual([...kept, { term: 9 }]);
    }
  });

  it('never drops a complete record in which a bit has flipped', async () => {
    const path = join(folder, 'flipped');
    const records = [{ term: 1 }, { vote: { term: 2 } }];
    await write(path, records);
    const whole = await readFile(path);
    const lastStart = whole.lastIndexOf('\n', -2) + 1;
    const outcomes = new Set<string>();
    for (let at = lastStart - 1; at < whole.length; at += 1) {
      const bytes = Buffer.from(whole);
      bytes[at]! ^= 1 << (at % 8);
      // A torn record after it doesn't hide the damage.
      const file = at % 2 === 0 ? bytes : Buffer.concat([bytes, Buffer.from('1234abcd {"te')]);
      await writeFile(path, file);
      const read = await recordsIn(path).catch((error: Error) => error.message);
      if (typeof read === 'string') expect(await readFile(path)).toEqual(file);
      outcomes.add(
        /FL702.*record \d is damaged/.test(String(read)) ? 'refused' : JSON.stringify(read),
      );
    }
    // The space after the checksum means nothing.
    expect([...outcomes]).toEqual(['refused', JSON.stringify(records)]);
  });

  it('removes zeros at the end, and says where to cut a last record with zeros in it', async () => {
    const path = join(folder, 'zeros');
    await write(path, [{ term: 1 }, { term: 2 }]);
    const whole = await readFile(path);
    await writeFile(path, Buffer.from(whole).fill(0, whole.length - 5));
    expect(await recordsIn(path)).toEqual([{ term: 1 }]);
    await writeFile(path, Buffer.from(whole).fill(0, whole.length - 9, whole.length - 3));
    const message = String(await recordsIn(path).catch((error: unknown) => error));
    await truncate(path, Number(/cut the file to (\d+) bytes/.exec(message)?.[1]));
    expect(await recordsIn(path)).toEqual([{ term: 1 }]);
  });

  it('refuses a file that is damaged before its end, or not a log', async () => {
    const path = join(folder, 'damaged');
    await write(path, [{ term: 1 }, { term: 2 }]);
    const text = await readFile(path, 'utf8');
    await writeFile(path, text.replace('"term":1', '"term":7'));
    await expect(recordsIn(path)).rejects.toThrow(/FL702.*record 1 is damaged/);
    await writeFile(path, 'something else\n');
    await expect(recordsIn(path)).rejects.toThrow(/not a log of this version/);
    await appendFile(path, 'more');
    expect(await readFile(path, 'utf8')).toBe('something else\nmore');
  });
});
