// Makes Node on Linux behave like another system, as far as locks can tell. See
// docs/how-it-works/other-systems.md.
//
//   SIMULATED_SYSTEM=darwin|win32 node --import ./model-tests/interfaces/operating-systems/simulated-system.js …
import fs from 'node:fs';
import { createRequire, syncBuiltinESMExports } from 'node:module';
import net from 'node:net';

const system = process.env.SIMULATED_SYSTEM ?? 'darwin';

// esbuild would look for the program of the simulated system.
const esbuild = `@esbuild/${process.platform}-${process.arch}/bin/esbuild`;
process.env.ESBUILD_BINARY_PATH ??= createRequire(import.meta.url).resolve(esbuild);
Object.defineProperty(process, 'platform', { value: system });

const isInProc = (path) => /^\/proc(?:\/|$)/.test(String(path));
const { existsSync } = fs;
fs.existsSync = (path) => !isInProc(path) && existsSync(path);
syncBuiltinESMExports();

function requireMacAddress(path) {
  if (isInProc(path) || Buffer.byteLength(path) > 103) {
    throw Object.assign(new Error(`EINVAL: invalid argument ${path}`), { code: 'EINVAL' });
  }
}

/**
 * An abstract socket of Linux is like a named pipe: it has one server, no file, and ends with its
 * process.
 */
function asNamedPipe(options) {
  const name = /^\\\\[.?]\\pipe\\([^\\]+)$/.exec(options.path)?.[1];
  if (name === undefined) throw new Error(`EACCES: permission denied ${options.path}`);
  return { ...options, path: `\0${name}`, writableAll: false };
}

const { listen } = net.Server.prototype;
net.Server.prototype.listen = function (first, ...rest) {
  if (typeof first?.path !== 'string') return listen.call(this, first, ...rest);
  if (system === 'win32') return listen.call(this, asNamedPipe(first), ...rest);
  requireMacAddress(first.path);
  return listen.call(this, first, ...rest);
};

const { connect } = net.Socket.prototype;
net.Socket.prototype.connect = function (...given) {
  const path = given.flat()[0]?.path;
  if (system === 'darwin' && typeof path === 'string') requireMacAddress(path);
  return connect.apply(this, given);
};
