import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { open, readdir, rm, symlink } from 'node:fs/promises';
import { connect, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

/** Releases a lock. */
export type Unlock = () => Promise<void>;

/**
 * The maximum number of attempts to take a lock. Programs that start at the same moment see each
 * other and all back off, so they retry after different delays.
 */
const attemptsMax = 4;
const pauseMsMax = 40;

/** The longest address of a socket on macOS. Linux allows 107 bytes. */
const addressBytesMax = 103;

/**
 * Locks a file against all programs on this machine, including this one and those in other
 * containers.
 *
 * Node has no `flock`, and a file with a process id outlives its process. A listening socket
 * doesn't: the system closes it however its program ends. So the holder listens on a socket beside
 * the file, and others try to connect to it.
 *
 * @param path - Absolute, without symbolic links.
 * @returns Undefined if the file is locked already.
 */
export async function lockFile(path: string): Promise<Unlock | undefined> {
  if (process.platform === 'win32') return lockByPipe(path);
  for (let attempt = 1; ; attempt += 1) {
    const unlock = await lockBySocket(path);
    if (unlock !== undefined || attempt === attemptsMax) return unlock;
    await sleep(Math.random() * pauseMsMax);
  }
}

/**
 * Locks a file with a Unix socket. Each program first creates its own socket and then looks for
 * others, so of any two, at least one sees the other.
 */
async function lockBySocket(path: string): Promise<Unlock | undefined> {
  const prefix = `.lock-${shortHash(basename(path))}-`;
  const own = prefix + randomBytes(4).toString('hex');
  const { at, release } = await shortPathTo(dirname(path), own);
  let server: Server | undefined;
  const unlock = async () => {
    if (server !== undefined) await closed(server);
    // Remove the socket by its real path. Node would use the short address, which is no longer
    // valid.
    await rm(join(dirname(path), own), { force: true });
  };
  try {
    server = await listening(join(at, own));
    let isFree = true;
    for (const name of await readdir(at)) {
      if (!name.startsWith(prefix) || name === own) continue;
      if (await isHeld(join(at, name))) isFree = false;
      else await rm(join(at, name), { force: true });
    }
    // Another program may have removed this socket as stale, just before it began to listen.
    if (isFree && existsSync(join(at, own))) return unlock;
  } catch (error) {
    await unlock();
    throw error;
  } finally {
    await release();
  }
  await unlock();
  return undefined;
}

/**
 * A path to a folder that is short enough for the address of a socket in it. The path is valid
 * until `release`. The socket itself stays in the folder: programs that share a log may not share a
 * temporary folder.
 */
async function shortPathTo(folder: string, socket: string) {
  const fits = (at: string) => Buffer.byteLength(join(at, socket)) <= addressBytesMax;
  if (fits(folder)) return { at: folder, release: () => Promise.resolve() };
  // A container may have no temporary folder that can be written.
  if (existsSync('/proc/self/fd')) {
    const handle = await open(folder, 'r');
    return { at: `/proc/self/fd/${handle.fd}`, release: () => handle.close() };
  }
  const name = `faultline-${randomBytes(6).toString('hex')}`;
  const link = join(fits(join(tmpdir(), name)) ? tmpdir() : '/tmp', name);
  await symlink(folder, link);
  return { at: link, release: () => rm(link, { force: true }) };
}

/** Locks a file with a named pipe. Windows allows only one server for each pipe name. */
async function lockByPipe(path: string): Promise<Unlock | undefined> {
  try {
    const server = await listening(`\\\\.\\pipe\\faultline-${shortHash(path.toLowerCase())}`);
    return () => closed(server);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EADDRINUSE') return undefined;
    throw error;
  }
}

async function listening(path: string): Promise<Server> {
  const server = createServer((socket) => socket.destroy()).unref();
  // Without `exclusive`, a worker of Node's cluster module would share a socket that its primary
  // process owns.
  await once(server.listen({ path, exclusive: true, writableAll: true }), 'listening');
  return server;
}

function closed(server: Server): Promise<void> {
  return new Promise((resolve) => server.close(() => resolve()));
}

/**
 * Whether a program listens on a socket. The system also answers for one that is busy or suspended.
 */
function isHeld(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(path, () => {
      socket.destroy();
      resolve(true);
    });
    socket.on('error', ({ code }: NodeJS.ErrnoException) => {
      resolve(code !== 'ECONNREFUSED' && code !== 'ENOENT');
    });
  });
}

function shortHash(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 12);
}
