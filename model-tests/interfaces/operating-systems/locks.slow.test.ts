import { fork, type ChildProcess } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, afterEach, describe, expect, it } from 'vitest';
import { builtProgram } from '../cli/support/built.ts';

const runtime = new URL('../runtime/index.js', pathToFileURL(builtProgram)).href;
const top = fs.mkdtempSync(join(tmpdir(), 'faultline-'));
const children: ChildProcess[] = [];
const isLinux = process.platform === 'linux';

afterEach(() => Promise.all(children.splice(0).map(kill)));
afterAll(() => fs.rmSync(top, { recursive: true }));

function newFolder(name: string): string {
  const folder = join(fs.mkdtempSync(join(top, 'a')), name);
  fs.mkdirSync(folder, { recursive: true });
  return folder;
}

async function kill(child: ChildProcess): Promise<void> {
  if (child.kill('SIGKILL')) await once(child, 'exit');
}

/** Starts a process on a simulated system. */
async function startHolder(system: string, temporary = top) {
  const simulation = ['--import', new URL('simulated-system.js', import.meta.url).href];
  const child = fork(new URL('log-holder.js', import.meta.url), [runtime], {
    execArgv: system === 'linux' ? [] : simulation,
    env: { SIMULATED_SYSTEM: system, TMPDIR: temporary },
  });
  children.push(child);
  const answer = async () => ((await once(child, 'message')) as [string])[0];
  const ask = (path?: string) => (child.send({ path }), answer());
  await answer();
  return { open: (path: string) => ask(path), close: () => ask(), kill: () => kill(child) };
}

const long = `${'long'.repeat(50)}/`.repeat(6);
const folders = [
  ['a short name', 'logs'],
  ['1,200 bytes', long],
  ['few characters, but 108 bytes', '記録'.repeat(18)],
];

describe.runIf(isLinux).each(['linux', 'darwin', 'win32'])('the lock of a log on %s', (system) => {
  it.each(folders)('has one holder, also after kill -9, in a folder of %s', async (_, name) => {
    const folder = newFolder(name);
    const link = join(newFolder('links'), 'link');
    fs.symlinkSync(folder, link);
    // The two don't even share a temporary folder, and one of those is too long for a socket.
    const [first, second] = await Promise.all([
      startHolder(system),
      startHolder(system, newFolder(long)),
    ]);
    expect(await first.open(join(folder, 'a.log'))).toBe('holds 0');
    expect(await second.open(join(folder, 'a.log'))).toBe('refused');
    expect(await second.open(`${link}/./a.log`)).toBe('refused');
    expect(await second.open(join(folder, 'b.log'))).toBe('holds 0');
    await first.kill();
    expect(await second.open(join(link, 'a.log'))).toBe('holds 1');
    await second.close();
    expect(fs.readdirSync(folder).sort()).toEqual(['a.log', 'b.log']);
    expect(fs.readdirSync(top).filter((entry) => entry.startsWith('faultline-'))).toEqual([]);
  });

  it('never goes to two processes that race for a new log', async () => {
    const folder = newFolder(long);
    const holders = await Promise.all([1, 2, 3].map(() => startHolder(system)));
    for (let round = 0; round < 10; round += 1) {
      const answers = await Promise.all(holders.map(({ open }) => open(join(folder, `${round}`))));
      // All may give way, however unlikely that is.
      expect([[], ['holds 0']]).toContainEqual(answers.filter((answer) => answer !== 'refused'));
    }
  });
});

describe.runIf(isLinux)('the lock of a log', () => {
  it('works without /proc for each length around the limit', async () => {
    const [first, second] = await Promise.all([startHolder('darwin'), startHolder('darwin')]);
    const parent = newFolder('');
    // With the name of the socket, a folder of 75 bytes is the longest that fits.
    for (let length = 73; length <= 81; length += 1) {
      const folder = `${parent}/x`.padEnd(length, 'x');
      fs.mkdirSync(folder, { recursive: true });
      expect(await first.open(join(folder, 'a.log'))).toBe('holds 0');
      expect(await second.open(join(folder, 'a.log'))).toBe('refused');
    }
  });

  it.each(['linux', 'darwin'])('on %s is the one that earlier versions take', async (system) => {
    const folder = newFolder(long);
    const descriptor = fs.openSync(folder, 'r');
    const at = `/proc/self/fd/${descriptor}`;
    const prefix = `.lock-${createHash('sha256').update('a.log').digest('hex').slice(0, 12)}-`;
    const earlier = createServer((socket) => socket.destroy()).listen(`${at}/${prefix}0123abcd`);
    await once(earlier, 'listening');
    const holder = await startHolder(system);
    expect(await holder.open(join(folder, 'a.log'))).toBe('refused');
    await once(earlier.close(), 'close');

    expect(await holder.open(join(folder, 'a.log'))).toBe('holds 0');
    const sockets = fs.readdirSync(folder).filter((name) => name.startsWith(prefix));
    expect(sockets).toHaveLength(1);
    const probe = connect(`${at}/${sockets[0]}`);
    await once(probe, 'connect');
    probe.destroy();
    fs.closeSync(descriptor);
  });
});
