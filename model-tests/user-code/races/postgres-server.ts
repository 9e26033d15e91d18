import { execFileSync } from 'node:child_process';
import { chownSync, existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { Client } from 'pg';
import {
  freePorts,
  ServerProcess,
  temporaryFolder,
} from '../../compared-with/real-servers/server-process.ts';

/** Where Debian keeps the programs of a server, which aren't in the search path. */
const packages = '/usr/lib/postgresql';
const programs = existsSync(packages)
  ? readdirSync(packages).map((version) => join(packages, version, 'bin'))
  : [];

/** The folder with PostgreSQL's server, if it is installed. */
export const postgres = programs.find((folder) => existsSync(join(folder, 'initdb')));

/** Starts an empty PostgreSQL. */
export async function startPostgres(folder: string) {
  const { path, remove } = temporaryFolder();
  const [port = 0] = await freePorts(1);
  const address = { host: '127.0.0.1', port, user: 'postgres' };
  const data = join(path, 'data');
  // PostgreSQL refuses to run as root.
  const isRoot = process.getuid?.() === 0;
  const own = isRoot ? ['setpriv', '--reuid=postgres', '--regid=postgres', '--clear-groups'] : [];
  if (isRoot) chownSync(path, Number(execFileSync('id', ['-u', 'postgres'])), -1);
  const command = (program: string, ...args: readonly string[]) => {
    const [first = '', ...rest] = [...own, join(folder, program), ...args];
    return [first, rest] as const;
  };
  execFileSync(...command('initdb', '-D', data, '-A', 'trust', '-U', 'postgres'), { cwd: path });
  const settings = ['-c', 'fsync=off', '-c', 'listen_addresses=127.0.0.1', '-k', path];
  const [program, args] = command('postgres', '-D', data, '-p', String(port), ...settings);
  const server = new ServerProcess({
    command: program,
    args,
    cwd: path,
    ping: async () => {
      const client = new Client(address);
      await client.connect();
      await client.end();
    },
  });
  await server.start();
  const stop = async () => {
    await server.kill();
    remove();
  };
  return { address, server, stop };
}
