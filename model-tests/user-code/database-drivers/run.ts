// Starts the servers, and runs the tests of this folder against the built package.
//
//   npm run test:clients -- [PATH OF A FILE, OR A PART OF IT]
import { execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { userInfo } from 'node:os';
import { delimiter, join, normalize } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { postgres, startPostgres } from '../races/postgres-server.ts';
import {
  freePorts,
  isInstalled,
  ServerProcess,
  temporaryFolder,
} from '../../compared-with/real-servers/server-process.ts';

const here = fileURLToPath(new URL('.', import.meta.url));
const [wanted = here] = process.argv.slice(2);
const isWanted = (file: string) => join(here, file).includes(normalize(wanted));
const data = temporaryFolder();
const stops: (() => Promise<void>)[] = [];

/**
 * Starts a server, if one of these programs exists, with a free port and an empty folder. Returns
 * the port.
 */
async function start(
  programs: readonly string[],
  argsFor: (port: number, folder: string) => readonly string[],
  prepare?: (folder: string) => unknown,
): Promise<number | undefined> {
  const command = programs.find((program) => isInstalled(program) || existsSync(program));
  if (command === undefined) return undefined;
  const [port = 0] = await freePorts(1);
  const folder = join(data.path, String(port));
  mkdirSync(join(folder, 'test'), { recursive: true });
  await prepare?.(folder);
  const ping = async () => {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect').finally(() => socket.destroy());
  };
  const server = new ServerProcess({ command, args: argsFor(port, folder), cwd: folder, ping });
  stops.push(() => server.kill());
  await server.start();
  return port;
}

/** Creates the system tables, in which procedures are stored. */
function installMariadb(folder: string): void {
  const args = [
    '--no-defaults',
    '--skip-test-db',
    '--auth-root-authentication-method=normal',
    `--user=${userInfo().username}`,
    `--datadir=${folder}`,
  ];
  execFileSync('mariadb-install-db', args, { stdio: 'ignore' });
}

const mysqld = join(here, 'node_modules/.mysql/bin/mysqld');

function mysqlArgs(folder: string): readonly string[] {
  return [
    ...['--no-defaults', `--user=${userInfo().username}`, `--datadir=${join(folder, 'data')}`],
    ...['--skip-log-bin', '--innodb-flush-log-at-trx-commit=0', '--innodb-doublewrite=off'],
  ];
}

/** Creates the system tables, the database `test`, and a root without a password. */
async function installMysql(folder: string): Promise<void> {
  const script = join(folder, 'init.sql');
  writeFileSync(script, 'create database test;');
  const args = [...mysqlArgs(folder), '--initialize-insecure', `--init-file=${script}`];
  await promisify(execFile)(mysqld, args);
}

/**
 * For each server: its tests, and how to start it. That resolves to the variables that the tests
 * read.
 */
const servers = {
  PostgreSQL: {
    files: [
      'postgres.slow.test.js',
      'postgres-clock.slow.test.js',
      'cursors.slow.test.js',
      'postgres-clients.slow.test.js',
      'express.slow.test.js',
      'random-programs.slow.test.js',
    ],
    start: async () => {
      if (postgres === undefined) return undefined;
      const { address, stop } = await startPostgres(postgres);
      stops.push(stop);
      return { DATABASE_URL: `postgres://postgres@127.0.0.1:${address.port}/postgres` };
    },
  },
  Redis: {
    files: ['redis.slow.test.js'],
    start: async () => {
      const sockets = ['first.sock', 'second.sock'].map((name) => join(data.path, name));
      const [port] = await Promise.all(
        sockets.map((socket) =>
          start(['redis-server'], (own) => [
            ...['--bind', '127.0.0.1', '--port', String(own), '--unixsocket', socket],
          ]),
        ),
      );
      const REDIS_SOCKETS = sockets.join(delimiter);
      return port === undefined
        ? undefined
        : { REDIS_URL: `redis://127.0.0.1:${port}`, REDIS_SOCKETS };
    },
  },
  'The newer Redis': {
    files: ['redis-clocks.slow.test.js'],
    start: async () => {
      const programs = [join(here, 'node_modules/.redis/bin/redis-server')];
      const port = await start(programs, (own) => ['--bind', '127.0.0.1', '--port', String(own)]);
      return port === undefined ? undefined : { REDIS_URL: `redis://127.0.0.1:${port}` };
    },
  },
  MySQL: {
    files: ['mysql.slow.test.js'],
    start: async () => {
      const port = await start(
        [mysqld],
        (own, folder) => [
          ...mysqlArgs(folder),
          ...['--bind-address=127.0.0.1', `--port=${own}`, `--socket=${join(folder, 'socket')}`],
          '--mysqlx=off',
        ],
        installMysql,
      );
      return port === undefined ? undefined : { MYSQL_URL: `mysql://root@127.0.0.1:${port}/test` };
    },
  },
  MariaDB: {
    files: ['mysql.slow.test.js'],
    start: async () => {
      // The folder `test` is its database.
      const port = await start(
        ['mariadbd', '/usr/sbin/mariadbd'],
        (own, folder) => [
          ...['--no-defaults', '--event-scheduler=on', '--innodb-flush-log-at-trx-commit=0'],
          ...['--bind-address=127.0.0.1', `--port=${own}`, `--socket=${join(folder, 'socket')}`],
          ...[`--user=${userInfo().username}`, `--datadir=${folder}`],
        ],
        installMariadb,
      );
      return port === undefined ? undefined : { MYSQL_URL: `mysql://root@127.0.0.1:${port}/test` };
    },
  },
  MongoDB: {
    files: ['mongodb.slow.test.js'],
    start: async () => {
      const programs = ['mongod', join(here, 'node_modules/.mongodb/bin/mongod')];
      const port = await start(programs, (own, folder) => [
        ...['--bind_ip', '127.0.0.1', '--port', String(own), '--nounixsocket'],
        ...['--dbpath', folder, '--replSet', 'test'],
      ]);
      const MONGO_URL = `mongodb://127.0.0.1:${port}/test?directConnection=true`;
      return port === undefined ? undefined : { MONGO_URL };
    },
  },
};

/** Runs a file of tests, and prints its report in one piece. */
async function runFile(file: string, title: string, variables = {}): Promise<void> {
  const env = { ...process.env, ...variables, NO_COLOR: '1' };
  const child = spawn(process.execPath, ['--test-reporter=spec', file], {
    cwd: here,
    env,
    timeout: 600_000,
  });
  const output = Promise.all([child.stdout.toArray(), child.stderr.toArray()]);
  const [status] = (await once(child, 'close')) as [number | null];
  console.log(`\n${title}\n${Buffer.concat((await output).flat() as Buffer[]).toString()}`);
  if (status !== 0) process.exitCode = 1;
}

async function testServer([name, server]: [string, (typeof servers)[keyof typeof servers]]) {
  const files = server.files.filter(isWanted);
  if (files.length === 0) return;
  const variables = await server.start();
  if (variables === undefined)
    return console.log(`${name} isn't installed: its tests are left out.`);
  for (const file of files) await runFile(file, `${file} (${name})`, variables);
}

/** The tests that need no server. */
const serverlessFiles = ['timeouts.slow.test.js', 'hooks.slow.test.js'];

async function testHooks(): Promise<void> {
  for (const file of serverlessFiles.filter(isWanted)) await runFile(file, file);
}

const testFiles = readdirSync(here).filter((file) => file.endsWith('.test.js') && isWanted(file));
if (testFiles.length === 0) {
  console.error(`No file of tests has "${wanted}" in its path.`);
  process.exitCode = 1;
}
const listed = [...serverlessFiles, ...Object.values(servers).flatMap((one) => one.files)];
for (const file of testFiles.filter((one) => !listed.includes(one))) {
  console.error(`${file} doesn't run. In run.ts, add it to the files of its server.`);
  process.exitCode = 1;
}

try {
  // An overloaded server answers so late that a search takes its delay for a lock. So only two
  // groups run at once.
  const groups = [testHooks, ...Object.entries(servers).map((one) => () => testServer(one))];
  const runGroups = async () => {
    for (let group; (group = groups.shift());) await group();
  };
  await Promise.all([runGroups(), runGroups()]);
} finally {
  await Promise.all(stops.map((stop) => stop()));
  data.remove();
}
