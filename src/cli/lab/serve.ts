import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { extname } from 'node:path';
import { json } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { FaultlineError } from '../../base/errors.ts';
import type { ListedSpec } from '../../lab/session/served-specs.ts';
import type { LabFiles } from './archive.ts';

/** What the lab's server answers besides files, by path. */
export interface Services {
  /**
   * Functions that write server-sent events. Each receives the response, and can write to it until
   * it closes.
   */
  readonly streams?: ReadonlyMap<string, (response: ServerResponse) => void>;
  /** Functions that answer a `POST` of the page itself. They receive and return JSON. */
  readonly requests?: ReadonlyMap<string, (data: never) => unknown> | undefined;
}

/** Everything that the lab's server can answer. */
interface Site extends Services {
  readonly read: (path: string) => Promise<string | undefined>;
}

const types: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.json': 'application/json; charset=utf-8',
};

/**
 * The Content Security Policy of the lab, which loads nothing from other hosts. Searches generate
 * code, so `unsafe-eval` is needed.
 */
const policy =
  "default-src 'self'; script-src 'self' 'unsafe-eval'; style-src 'self' 'unsafe-inline'; img-src 'self' data: blob:; object-src 'none'; base-uri 'self'";

/** The Content Security Policy of a story's page, which is one file with an inline script. */
const storyPolicy =
  "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; base-uri 'none'";

/**
 * The loopback names. Other host names could resolve to this machine, and their pages must not read
 * the user's spec.
 */
const loopback = /^(?:localhost|127\.0\.0\.1|\[::1\])(?::\d+)?$/i;

/**
 * Serves the lab to this machine only: a request whose `Host` is not a loopback name gets
 * status 403.
 *
 * @param load - Reads the bundled lab. It is called again for each page, so that a reload shows an
 *   edit in a clone.
 * @param own - Files that the user's spec adds or replaces. They may change while the server runs.
 * @param port - From 0 to 65535; 0 for any free port.
 * @returns The running server, and its address.
 * @throws FaultlineError `FL606` when the port is taken or reserved.
 */
export async function serveLab(
  load: () => Promise<LabFiles>,
  own: LabFiles,
  port: number,
  services: Services = {},
): Promise<{ readonly server: Server; readonly address: string }> {
  let bundled = await load();
  const read = async (path: string) => {
    if (path.endsWith('.html')) bundled = await load();
    return readLabFile(bundled, own, path);
  };
  const server = createServer((request, response) => {
    answer({ read, ...services }, request, response);
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => {
      reject(
        new FaultlineError(
          'FL606',
          `The lab cannot listen on port ${port}: ${error.code ?? error.message}.`,
          'write --port 0, which takes any free port.',
          { cause: error },
        ),
      );
    });
    server.listen(port, '127.0.0.1', resolve);
  });
  const at = server.address() as { readonly port: number };
  return { server, address: `http://127.0.0.1:${at.port}/` };
}

/**
 * A file of the lab. The user's own file replaces the bundled one, except that both lists of specs
 * are joined.
 */
export function readLabFile(bundled: LabFiles, own: LabFiles, path: string): string | undefined {
  if (path !== 'specs.json') return own.get(path) ?? bundled.get(path);
  const listIn = (files: LabFiles) => JSON.parse(files.get(path) ?? '[]') as readonly ListedSpec[];
  const first = listIn(own);
  const others = listIn(bundled).filter(({ name }) => name !== first[0]?.name);
  return JSON.stringify([...first, ...others]);
}

function answer(
  { read, streams, requests }: Site,
  request: IncomingMessage,
  response: ServerResponse,
): void {
  const { method, url = '/', headers } = request;
  const refuse = (status: number, text: string) =>
    response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8' }).end(text);
  if (!loopback.test(headers.host ?? '')) {
    refuse(403, 'The lab answers only requests to localhost or 127.0.0.1.\n');
    return;
  }
  const act = method === 'POST' ? requests?.get(url.slice(1)) : undefined;
  if (act !== undefined) {
    // Any web page can send a request to localhost, but it can't forge the `Origin` header.
    if (headers.origin !== `http://${headers.host}`) {
      refuse(403, 'Only a page of the lab may send this.\n');
      return;
    }
    void json(request)
      .then((data) => act(data as never))
      .then(
        (result) =>
          response.writeHead(200, { 'content-type': types['.json'] }).end(JSON.stringify(result)),
        (error: unknown) => refuse(400, error instanceof Error ? error.message : String(error)),
      );
    return;
  }
  const stream = method === 'GET' ? streams?.get(url.slice(1)) : undefined;
  if (stream !== undefined) {
    response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store' });
    stream(response);
    return;
  }
  const path = method === 'GET' || method === 'HEAD' ? requestedPath(url) : '';
  void read(path).then(
    (text) =>
      text === undefined ? refuse(404, 'There is no such file.\n') : sendFile(response, path, text),
    (error: Error) => refuse(500, error.message),
  );
}

/** The path in the lab. It is empty, so no file has it, if the address is invalid. */
function requestedPath(url: string): string {
  try {
    return decodeURIComponent(new URL(url, 'http://lab/').pathname).slice(1) || 'index.html';
  } catch {
    return '';
  }
}

function sendFile(response: ServerResponse, path: string, text: string): void {
  const { method, headers } = response.req;
  const isZipped = /\bgzip\b/.test(String(headers['accept-encoding']));
  response.writeHead(200, {
    ...(isZipped && { 'content-encoding': 'gzip' }),
    vary: 'accept-encoding',
    'content-type': types[extname(path)] ?? 'application/octet-stream',
    'cache-control': 'no-cache',
    'content-security-policy': path.startsWith('stories/') ? storyPolicy : policy,
    'x-content-type-options': 'nosniff',
  });
  response.end(method === 'HEAD' ? '' : isZipped ? gzipSync(text) : text);
}
