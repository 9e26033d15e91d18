// Publishes this clone to a mock registry on loopback, and compares what arrives with the packed
// file.
//
//   node .ci/mock-release.js TARBALL
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { promisify } from 'node:util';

const [tarball] = process.argv.slice(2);
const run = promisify(execFile);
const packed = readFileSync(tarball);
let published;

const server = createServer(async (request, response) => {
  if (request.method === 'PUT') published = await json(request);
  else response.statusCode = 404;
  response.end('{}');
}).listen(0, '127.0.0.1');
await once(server, 'listening');
const host = `//127.0.0.1:${server.address().port}/`;
const flags = [`--registry=http:${host}`, `--${host}:_authToken=mock`, '--noproxy=127.0.0.1'];

try {
  await run('npm', ['publish', ...flags, '--loglevel=warn']);
  const [{ data }] = Object.values(published._attachments);
  assert.ok(Buffer.from(data, 'base64').equals(packed), 'publish and pack make different files.');

  // Installers resolve dependencies from the registry's copy of the manifest.
  const { stdout } = await run('tar', ['xzOf', tarball, 'package/package.json']);
  assert.equal(stdout, readFileSync('package.json', 'utf8'));
  const [sent] = Object.values(published.versions);
  const { files: _, ...fields } = JSON.parse(stdout);
  assert.deepEqual({ ...sent, ...fields }, sent);
} finally {
  server.close();
}
