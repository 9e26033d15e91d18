import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { freePorts, ServerProcess } from '../../compared-with/real-servers/server-process.ts';
import { repositoryRoot } from '../../support/read-tree.ts';
import { readPage } from '../../support/page-files.ts';

const run = promisify(execFile);

it('serves a store as the guide shows, also after a server is killed', async () => {
  const [, program = ''] =
    /```ts\n\/\/ store\.mts\n([^]*?)```/.exec(readPage('docs/guide/run.md')) ?? [];
  const places = [...program.matchAll(/127\.0\.0\.1:(\d+)/g)].map(([, port = '']) => port);
  expect(places).toHaveLength(4);
  const ports = await freePorts(places.length);
  const text = places.reduce((all, port, at) => all.replace(port, String(ports[at])), program);
  // Within the repository, so that the program finds the package.
  mkdirSync(join(repositoryRoot, '.faultline'), { recursive: true });
  const folder = mkdtempSync(join(repositoryRoot, '.faultline', 'store-'));
  const path = join(folder, 'store.mts');
  writeFileSync(path, text);
  const servers = ports.slice(0, 3).map(
    (port, at) =>
      new ServerProcess({
        command: process.execPath,
        args: [path, `server${at + 1}`],
        cwd: folder,
        ping: () =>
          new Promise((resolve, reject) => {
            const socket = connect(port, '127.0.0.1', () => resolve(socket.destroy()));
            socket.on('error', reject);
          }),
      }),
  );
  const call = async (...words: readonly string[]): Promise<unknown> => {
    const args = [path, 'client1', ...words];
    const { stdout } = await run(process.execPath, args, { cwd: folder, timeout: 60_000 });
    return JSON.parse(stdout);
  };
  try {
    await Promise.all(servers.map((server) => server.start()));
    expect(await call('color', 'blue')).toEqual({ value: 'blue', version: 1 });
    await servers[0]?.kill();
    expect(await call('color')).toEqual({ value: 'blue', version: 1 });
    expect(await call('color', 'red')).toEqual({ value: 'red', version: 2 });
    await servers[0]?.start();
    await servers[1]?.kill();
    expect(await call('color')).toEqual({ value: 'red', version: 2 });
  } finally {
    await Promise.all(servers.map((server) => server.kill()));
    rmSync(folder, { recursive: true });
  }
});
