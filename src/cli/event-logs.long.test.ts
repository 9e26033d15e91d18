import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { brotliCompressSync, gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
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

describe('A log that is one JSON array', () => {
  const events = ['a', '],"\\{é'].map((timer) => ({ process: 's', kind: 'timer', timer }));
  const compact = JSON.stringify(events);
  const pretty = JSON.stringify(events, null, 2);
  const first = JSON.stringify(events[0]);

  async function placesIn(content: string | Buffer, name = 'a.json') {
    writeFileSync(join(folder, name), content);
    const places: string[] = [];
    for await (const { place } of readLogEvents([logFilesAt(folder).files])) {
      places.push(basename(place));
    }
    return places;
  }

  it.each<[string, string | Buffer, number]>([
    ['a.json', pretty, 2],
    ['a.log', `\uFEFF\r\n${pretty.replaceAll('\n', '\r\n')}\r\n`, 3],
    ['a.ndjson', Buffer.from(`\uFEFF${pretty}`), 2],
    ['a.jsonl', Buffer.from(pretty), 2],
    ['a.json.gz', gzipSync(pretty), 2],
    ['a.log.br', brotliCompressSync(`${'\n'.repeat(70_000)}${pretty}`), 70_002],
  ])('is read from %s, with the line of each event', async (name, content, line) => {
    expect(await placesIn(content, name)).toEqual([
      `${name}:${line}, event 1`,
      `${name}:${line + 5}, event 2`,
    ]);
    expect((await read()).timers).toBe('a ],"\\{é');
  });

  it.each<[string, string, Buffer]>([
    ['an array', 'a.json', Buffer.from(`\uFEFF${pretty}`, 'utf16le')],
    ['lines', 'a.log', Buffer.from(`\uFEFF${first}\r\n`, 'utf16le')],
    ['big-endian', 'a.log', Buffer.from(`\uFEFF${first}\n`, 'utf16le').swap16()],
    ['no byte order mark', 'a.log', Buffer.from(`${first}\n`, 'utf16le')],
    ['big-endian without a mark', 'a.json', Buffer.from(pretty, 'utf16le').swap16()],
    ['compressed', 'a.log.gz', gzipSync(Buffer.from(`\uFEFF${first}\n`, 'utf16le'))],
  ])('is refused in UTF-16, like any log: %s', async (_title, name, content) => {
    await expect(placesIn(content, name)).rejects.toThrow(
      /a\.[\w.]+" is in UTF-16\.\s+Fix: save the file as UTF-8\./,
    );
  });

  it('can be empty, or one long line', async () => {
    expect([await placesIn('[]'), await placesIn(' [\n]\n')]).toEqual([[], []]);
    const places = await placesIn(JSON.stringify(Array(20_000).fill(events[1])));
    expect([places.length, places.at(-1)]).toEqual([20_000, 'a.json:1, event 20000']);
  });

  it('is rejected wherever it is cut off', async () => {
    for (let length = 1; length < compact.length; length += 1) {
      await expect(placesIn(compact.slice(0, length))).rejects.toThrow('events is cut off');
    }
  });

  it.each([
    [`[\n${first},\n{"kind":"started"}]`, 'a.json:3, event 2: the event has no "process"'],
    [`[${first} ${first}]`, 'a.json:1, event 1: this element of the array is not JSON'],
    [`[${first},]`, 'a.json:1, event 2: this element of the array is empty'],
    [`${compact}\n${compact}`, 'a.json:2: there is more text after the array'],
    [`[info] ${first}\n`, 'a.json:1: there is text before the event: "[info] "'],
    [`[] ${first}\n`, 'a.json:1: there is text before the event: "[] "'],
    ['[2026-12-21] started\n', 'a.json:1: this is not JSON'],
  ])('names the mistake in %j', async (text, message) => {
    await expect(placesIn(text)).rejects.toThrow(message);
  });

  it('is left out of a folder with other logs if its name ends with .json', async () => {
    write({ 'b.log': 's:b' });
    await placesIn(compact);
    expect(await read()).toEqual({ leftOut: ['a.json'], cut: [], timers: 'b' });
  });
});
