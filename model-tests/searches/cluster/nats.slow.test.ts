import { execFile, execFileSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect, createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connect as connectToNats } from '@nats-io/transport-node';
import { natsTransport } from 'faultline/runtime';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { faultline, type Outcome } from '../../interfaces/cli/support/faultline.ts';
import {
  freePorts,
  isInstalled,
  ServerProcess,
  temporaryFolder,
} from '../../compared-with/real-servers/server-process.ts';

const folder = temporaryFolder();
afterAll(folder.remove);

/** A NATS server with JetStream on a free port, with more lines of configuration. */
async function natsServer(name: string, lines: readonly string[] = []) {
  const [port] = await freePorts(1);
  const config = join(folder.path, `${name}.conf`);
  const store = join(folder.path, name);
  const jetstream = lines.some((line) => line.startsWith('jetstream'))
    ? []
    : [`jetstream { store_dir: "${store}" }`];
  writeFileSync(config, [`listen: "127.0.0.1:${port}"`, ...jetstream, ...lines].join('\n'));
  const ping = () =>
    new Promise((resolve, reject) => {
      const socket = connect(port!, '127.0.0.1', () => socket.destroy());
      socket.once('close', resolve).once('error', reject);
    });
  const server = new ServerProcess({ command: 'nats-server', args: ['--config', config], ping });
  await server.start();
  return { server, host: `127.0.0.1:${port}`, store };
}

/**
 * Forwards connections to a server. Calls `onLimit` instead once the clients have sent more than
 * `bytesMax`.
 */
async function limitedProxy(host: string, bytesMax: number, onLimit: () => void) {
  let bytes = 0;
  const proxy = createServer((client) => {
    const server = connect(Number(host.split(':')[1]), '127.0.0.1');
    server.on('error', () => client.destroy()).pipe(client);
    client.on('error', () => undefined).on('close', () => server.destroy());
    client.on('data', (chunk: Buffer) => {
      bytes += chunk.length;
      if (bytes > bytesMax) onLimit();
      else server.write(chunk);
    });
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void proxy.close());
  return `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
}

interface Counts {
  readonly distinctStates: number;
  readonly generatedStates: number;
  readonly depth: number;
}

function countsIn({ stdout }: Outcome): Counts {
  const { distinctStates, generatedStates, depth } = JSON.parse(stdout) as Counts;
  return { distinctStates, generatedStates, depth };
}

const spec = ['check', 'two-phase-commit', '--size', 'small', '--json'];

describe.runIf(isInstalled('nats-server'))('Processes that share a check over NATS', () => {
  it('find the same as one, although a process and the server are killed', async () => {
    const { server, host } = await natsServer('killed');
    const words = [...spec, '--job', 'killed', '--shards', '4'];
    const alone = countsIn(await faultline(spec));
    /** Starts a process, and waits until it has joined. */
    const joined = async (
      workers: number,
      address = host,
      begin: (child: ChildProcess) => void = () => undefined,
    ) => {
      const share = ['--cluster', `nats://${address}`, '--workers', String(workers)];
      let outcome: Promise<Outcome> | undefined;
      await new Promise<void>((resolve, reject) => {
        const onStderr = (_: string, child: ChildProcess) => {
          begin(child);
          resolve();
        };
        outcome = faultline([...words, ...share], { onStderr });
        outcome.then(() => reject(new Error('It ended too early.')), reject);
      });
      return { outcome: outcome! };
    };
    const others = [await joined(1), await joined(1)];
    // The search can't end before the kill, because the proxy holds back the rest of this process's
    // states.
    let victim: ChildProcess | undefined;
    const proxy = await limitedProxy(host, 100_000, () => victim?.kill('SIGKILL'));
    const killed = await joined(2, proxy, (child) => (victim = child));
    expect((await killed.outcome).signal).toBe('SIGKILL');
    const work = [...others, await joined(2)].map(({ outcome }) => outcome);
    await server.kill();
    await server.start();
    const outcomes = await Promise.all(work);
    await server.kill();
    const printed = outcomes.filter(({ stdout }) => stdout !== '');
    expect(printed.map(countsIn)).toEqual([alone]);
    // Liveness properties are undecided.
    expect(outcomes.map(({ code }) => code)).toEqual([3, 3, 3]);
  });

  it('start threads from TypeScript sources, too', async () => {
    const { server, host } = await natsServer('sources');
    const check = ['check', 'ping-pong', '--size', 'tiny', '--json'];
    const job = ['--cluster', `nats://${host}`, '--job', 'sources', '--workers', '2'];
    const sources = ['--conditions=faultline-source', 'src/cli/main.ts'];
    // The exit code is 3, because a cluster decides no liveness properties.
    const failed = promisify(execFile)(process.execPath, [...sources, ...check, ...job]);
    const outcome = await failed.catch((error: unknown) => error);
    expect(countsIn(outcome as Outcome)).toEqual(countsIn(await faultline(check)));
    await server.kill();
  });

  it.each(['agreement', 'stability, canCommit'])('check only %s in every thread', async (only) => {
    const job = only.replace(/\W+/, '-');
    const { server, host } = await natsServer(job);
    const check = ['check', 'two-phase-commit', '--size', 'tiny', '--only', only, '--json'];
    const share = ['--cluster', `nats://${host}`, '--job', job, '--workers', '2'];
    const outcome = await faultline([...check, ...share]);
    await server.kill();
    expect([outcome.code, countsIn(outcome)]).toEqual([0, countsIn(await faultline(check))]);
  });

  it('say which shards have no process, and go on once they have one', async () => {
    const { server, host } = await natsServer('waiting');
    const words = ['check', 'ping-pong', '--json', '--cluster', `nats://${host}`, '--job', 'late'];
    let second: Promise<Outcome> | undefined;
    const first = await faultline(words, {
      onStderr: (stderr) => {
        if (stderr.includes('1 of 2 shards has a process.')) second ??= faultline(words);
      },
    });
    const late = await second;
    await server.kill();
    expect(first.stderr.replaceAll('\n', ' ')).toContain('Run the same command again for shard 2,');
    expect(countsIn(first)).toEqual(countsIn(await faultline(['check', 'ping-pong', '--json'])));
    expect(late).toMatchObject({ code: first.code, stdout: '' });
  });

  it('stop with an error if the server has no room', async () => {
    const store = join(folder.path, 'full');
    const { server, host } = await natsServer('full', [
      `jetstream { store_dir: "${store}", max_file_store: 20000 }`,
    ]);
    const words = [...spec, '--cluster', `nats://${host}`, '--job', 'full', '--workers', '2'];
    const one = await faultline(words);
    await server.kill();
    expect(one).toMatchObject({ code: 2, stdout: '' });
    expect(one.stderr).toContain('[FL408]');
    expect(one.stderr).toContain('make room on the server');
  });

  it.runIf(isInstalled('openssl'))('use TLS and the account of the job', async () => {
    const key = join(folder.path, 'key.pem');
    const certificate = join(folder.path, 'cert.pem');
    execFileSync(
      'openssl',
      [
        ...'req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=localhost'.split(' '),
        ...['-addext', 'subjectAltName=IP:127.0.0.1', '-keyout', key, '-out', certificate],
      ],
      { stdio: 'ignore' },
    );
    const { server, host } = await natsServer('secret', [
      `tls { cert_file: "${certificate}", key_file: "${key}" }`,
      'accounts { night: { jetstream: enabled, users: [{ user: night, password: "s3cret" }] } }',
    ]);
    const words = (user: string) => {
      const url = `tls://${user}@${host}`;
      return ['check', 'ping-pong', '--json', '--cluster', url, '--job', 'night', '--shards', '1'];
    };
    const env = { NODE_EXTRA_CA_CERTS: certificate };
    const right = await faultline(words('night:s3cret'), { env });
    const wrong = await faultline(words('night:guess'), { env });
    const untrusted = await faultline(words('night:s3cret'));
    await server.kill();
    expect(countsIn(right)).toEqual(countsIn(await faultline(['check', 'ping-pong', '--json'])));
    expect([wrong.code, untrusted.code]).toEqual([2, 2]);
    expect(wrong.stderr).toContain('write the user and the password');
    expect(untrusted.stderr).toContain('NODE_EXTRA_CA_CERTS');
  });
});

describe.runIf(isInstalled('nats-server'))('What a NATS server refuses', () => {
  const account = (limits: string, user = '') =>
    `accounts { a: { ${limits}, users: [{ user: u, password: secret${user} }] } }`;
  const allowing = (publish: string, subscribe: string) =>
    account(
      'jetstream: enabled',
      `, permissions: { publish: ${publish}, subscribe: ${subscribe} }`,
    );
  const needed = '["faultline.>", "$JS.API.>", "$JS.FC.>", "_INBOX.>"]';

  async function checked(name: string, line: string, credentials = 'u:secret') {
    const { server, host } = await natsServer(name.replaceAll(' ', '-'), [line]);
    const job = ['--cluster', `nats://${credentials}@${host}`, '--job', 'j', '--shards', '1'];
    const { code, stdout, stderr } = await faultline([
      'check',
      'ping-pong',
      '--mutation',
      'no-timeout',
      ...job,
    ]);
    await server.kill();
    expect(stdout + stderr).not.toContain('secret');
    return { code, says: stderr.replaceAll(/\s+/g, ' ') };
  }

  it.each([
    ['publishing', allowing('["$JS.API.>"]', '">"'), `for ${needed.slice(1, -1)}`],
    ['subscribing', allowing('">"', '"_INBOX.>"'), 'Permissions Violation for Subscription'],
    ['consumers', account('jetstream: { max_consumers: 1 }'), 'raise "max_consumers"'],
    [
      'streams without a size',
      account('jetstream: { max_bytes_required: true }'),
      'remove "max_bytes_required"',
    ],
    [
      'subscriptions',
      account('jetstream: enabled, limits: { max_subscriptions: 2 }'),
      'raise "max_subscriptions"',
    ],
    ['a user instead of a token', 'authorization { token: other }', 'nats://<token>@<host>'],
  ])('is named with its fix: %s', async (name, line, fix) => {
    expect(await checked(name, line)).toEqual({ code: 2, says: expect.stringContaining(fix) });
  });

  it.each([
    ['the permissions of the fix', allowing(needed, needed), 'u:secret'],
    ['a token', 'authorization { token: secret }', 'secret'],
  ])('works with %s', async (name, line, credentials) => {
    expect((await checked(name, line, credentials)).code).toBe(1);
  });

  it.each([
    ['publish', 'FL707', '{ publish: "other.>", subscribe: ">" }'],
    ['subscribe', 'FL703', '{ publish: ">", subscribe: "other.>" }'],
  ])('is reported by a process that may not %s', async (name, code, permissions) => {
    const { server, host } = await natsServer(name, [
      account('jetstream: enabled', `, permissions: ${permissions}`),
    ]);
    const connection = await connectToNats({ servers: host, user: 'u', pass: 'secret' });
    const transport = natsTransport({ connection, subject: 'shop' });
    const { message } = await new Promise<Error>((report) => {
      void transport.start('till', () => undefined, report, {
        protocol: 'shop',
        report,
        refuse: () => undefined,
      });
      transport.send({ from: 'till', to: 'stock', message: { type: 'sold' } });
    });
    await transport.stop();
    await connection.close();
    await server.kill();
    expect(message).toMatch(
      new RegExp(`${code}.*Permissions Violation.*allow .* for "shop\\.>"`, 's'),
    );
  });
});

it.each([
  'nats://u:top/secret@127.0.0.1:1',
  'nats://u:123#secret@127.0.0.1:1',
  'nats://u:%secret@127.0.0.1:1',
  'nats://u%2:0secret@127.0.0.1:1',
  'nats://u:secret@127.0.0.1:1,nats://u:secret@127.0.0.1:2',
  'u:secret@127.0.0.1:1',
])('refuses the address %s without showing its password', async (url) => {
  const { code, stderr } = await faultline(['check', 'ping-pong', '--cluster', url, '--job', 'j']);
  expect([code, stderr.includes('secret'), stderr.includes('%2F')]).toEqual([2, false, true]);
});
