import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { readLogEvents, logFilesAt, overviewOf } from './event-logs.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-logs-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Writes logs with one timer event for each word, such as `server1:a`. */
function write(files: Readonly<Record<string, string>>): void {
  for (const [name, words] of Object.entries(files)) {
    const lines = words.split(' ').map((word) => {
      const [process, timer, ...time] = word.split(':');
      return `${JSON.stringify({ process, kind: 'timer', timer, at: time.join(':') })}\n`;
    });
    const text = lines.join('');
    writeFileSync(join(folder, name), /\.gz$/i.test(name) ? gzipSync(text) : text);
  }
}

async function read() {
  const { files, leftOut } = logFilesAt(folder);
  const { series, cutLines } = await overviewOf(files);
  const timers: string[] = [];
  for await (const { event } of readLogEvents(series)) {
    if (event.kind === 'timer') timers.push(event.timer);
  }
  return { leftOut, cut: cutLines.map((place) => basename(place)), timers: timers.join(' ') };
}

it('reads rotated logs of a process in order, beside those of others', async () => {
  write({
    'server1.log': 's:e s:f',
    'server1.log.1': 's:d',
    'server1.log.2.gz': 's:c',
    'server1.log.10.GZ': 's:a s:b',
    'client.2026-12-09.ndjson': 'c:1',
    'client.2026-12-10.ndjson': 'c:2 c:3',
    'client.ndjson': 'c:4',
  });
  expect((await read()).timers).toBe('1 a 2 b 3 c 4 d e f');
});

it('goes by the time of the events, if they have one', async () => {
  write({ 'a.log': 's:late:2026-12-10T00:00:00Z', 'b.log': 's:early:2026-12-09T00:00:00Z' });
  expect((await read()).timers).toBe('early late');
});

it('names the files that it leaves out', async () => {
  write({ 'a.LOG': 's:a', 'b.txt': 's:b', 'a.log.bak': 's:c' });
  mkdirSync(join(folder, 'older.log'));
  expect(await read()).toEqual({
    leftOut: ['a.log.bak', 'b.txt', 'older.log'],
    cut: [],
    timers: 'a',
  });
  write({ 'a.LOG.1': 's:a' });
  expect(logFilesAt(join(folder, 'a.LOG')).leftOut).toEqual(['a.LOG.1']);
});

it('skips what a crash has cut off, also if the restarted process continues the line', async () => {
  const event = (timer: string) => JSON.stringify({ process: 's', kind: 'timer', timer });
  const cut = event('lost').slice(0, 20);
  writeFileSync(join(folder, 'a.log'), `${event('a')}\n${cut}${event('b')}\n${cut}\0\0`);
  expect(await read()).toEqual({ leftOut: [], cut: ['a.log:2', 'a.log:3'], timers: 'a b' });
});

it('reads a compressed log up to where it was cut off', async () => {
  const lines = Array.from({ length: 2000 }, (_, timer) =>
    JSON.stringify({ process: 's', kind: 'timer', timer: String(timer) }),
  );
  writeFileSync(join(folder, 'a.log.gz'), gzipSync(lines.join('\n')).subarray(0, -100));
  expect((await read()).timers).toMatch(/^0 1 2 .* 1500 /);
});

it('refuses other text, and what it cannot decompress', async () => {
  writeFileSync(join(folder, 'a.log'), 'server started\n');
  await expect(read()).rejects.toThrow('a.log:1: this is not JSON');
  writeFileSync(join(folder, 'a.log'), Buffer.from('28b52ffd0000', 'hex'));
  await expect(read()).rejects.toThrow('decompress it: unzstd');
});
