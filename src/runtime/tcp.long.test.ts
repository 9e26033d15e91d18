import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { tcpTransport, type Frame, type TcpOptions, type Transport } from './index.ts';
import { Seal } from './tcp-connection.ts';

const started: Transport[] = [];

/** Addresses of two processes. Both ports are taken at once, so that they differ. */
async function freeAddresses() {
  const servers = [createServer(), createServer()] as const;
  const [a, b] = await Promise.all(
    servers.map(async (server) => {
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
      return `127.0.0.1:${(server.address() as AddressInfo).port}`;
    }),
  );
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  return { a: a!, b: b! };
}

/**
 * Starts two processes, `a` and `b`. Returns their transports, what `b` has received, and the
 * errors that `a` reports.
 */
async function pair(options: Partial<TcpOptions> = {}, other: Partial<TcpOptions> = options) {
  const addresses = await freeAddresses();
  const received: Frame[] = [];
  const a = tcpTransport({ addresses, ...options });
  const b = tcpTransport({ addresses, ...other });
  started.push(a, b);
  const reports: string[] = [];
  const report = (error: Error) => reports.push(error.message);
  await a.start('a', ignore, ignore, { protocol: '', report, refuse: ignore });
  await b.start('b', (frame) => received.push(frame), ignore);
  return { a, b, addresses, received, reports };
}

type Other = Partial<TcpOptions> & { readonly protocol?: string };

const ignore = () => undefined;

async function until(isTrue: () => boolean): Promise<void> {
  while (!isTrue()) await new Promise((resolve) => setTimeout(resolve, 2));
}

// This clock stands still while the machine stalls, so no connection seems silent for too long.
beforeEach(() => void vi.useFakeTimers({ shouldAdvanceTime: true }));
afterEach(async () => {
  await Promise.all(started.splice(0).map((transport) => transport.stop()));
  vi.useRealTimers();
});

const frame = (text: string): Frame => ({ from: 'a', to: 'b', message: { type: 'say', text } });

describe('tcpTransport', () => {
  it.each([
    { name: 'without a secret', options: {} },
    { name: 'with a secret', options: { secret: 'open sesame' } },
  ])('carries frames in order, $name', async ({ options }) => {
    const { a, received } = await pair(options);
    const frames = ['one', 'two', 'ünï\ncode'].map(frame);
    for (const one of frames) a.send(one);
    await until(() => received.length === 3);
    expect(received).toEqual(frames);
  });

  it('sends each frame as one line, whatever its text', async () => {
    const texts: string[] = [];
    const server = createServer((socket) => {
      socket.on('error', () => undefined);
      socket.write('faultline 2 nonce\n{"frameBytesMax":1000}\n');
      socket.setEncoding('utf8').on('data', (text: string) => texts.push(text));
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as AddressInfo;
    const sender = tcpTransport({ addresses: { b: `127.0.0.1:${port}` } });
    sender.send(frame('one\u2028two\u2029three\rfour'));
    await until(() => texts.join('').includes('four'));
    await sender.stop();
    server.close();
    const [, line = '', ...others] = texts.join('').split(/[\n\r\u2028\u2029]/);
    expect(others).toEqual(['']);
    expect(JSON.parse(line.slice(2))).toEqual(frame('one\u2028two\u2029three\rfour'));
  });

  it('waits for a process that has not started', async () => {
    const addresses = await freeAddresses();
    const a = tcpTransport({ addresses });
    const b = tcpTransport({ addresses });
    started.push(a, b);
    await a.start('a', ignore, ignore);
    a.send(frame('early'));
    await new Promise((resolve) => setTimeout(resolve, 50));
    const received: Frame[] = [];
    await b.start('b', (one) => received.push(one), ignore);
    await until(() => received.length === 1);
    expect(received).toEqual([frame('early')]);
  });

  it('connects again after the other process has restarted', async () => {
    const { a, b, addresses, received } = await pair();
    a.send(frame('before'));
    await until(() => received.length === 1);
    await b.stop();
    const again = tcpTransport({ addresses });
    started.push(again);
    await again.start('b', (one) => received.push(one), ignore);
    while (received.length < 2) {
      a.send(frame('after'));
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    expect(received[1]).toEqual(frame('after'));
  });

  it('refuses frames with another secret', async () => {
    const { a, received, reports } = await pair({ secret: 'right' }, { secret: 'wrong' });
    a.send(frame('forged'));
    await until(() => reports.length + received.length > 0);
    expect(received).toEqual([]);
    expect(reports[0]).toMatch('they have different secrets');
  });

  it('leaves out a frame that is too large, and sends the next one', async () => {
    const { a, received } = await pair({ frameBytesMax: 1000 });
    a.send(frame('x'.repeat(2000)));
    a.send(frame('small'));
    await until(() => received.length > 0);
    expect(received).toEqual([frame('small')]);
  });

  it.each([
    ['is for another process', { ...frame('stray'), to: 'c' }],
    ['is too large', frame('x'.repeat(2000))],
  ])('closes a connection at a frame that %s', async (_, refused) => {
    const { addresses, received } = await pair({ frameBytesMax: 1000 });
    // A transport would never send such a frame, so the test writes the lines itself.
    const socket = connect(Number(addresses.b.split(':')[1]), '127.0.0.1');
    socket.on('error', ignore).resume();
    const seal = new Seal(undefined, '');
    const write = (line: object) => socket.write(seal.close(JSON.stringify(line)));
    write({ from: 'a', to: 'b', protocol: '' });
    write(frame('first'));
    await until(() => received.length > 0);
    write(refused);
    await until(() => socket.destroyed || received.length > 1);
    expect(received).toEqual([frame('first')]);
  });

  it.each([
    ['secret', { secret: 'new' }, { secret: 'old' }, 'they have different secrets'],
    ['protocol', {}, { protocol: 'other' }, 'they run different protocols'],
    ['size', {}, { frameBytesMax: 200 }, 'it takes messages up to 200 bytes'],
  ])('reports another %s', async (_, options, { protocol, ...other }: Other, why) => {
    const addresses = await freeAddresses();
    const a = tcpTransport({ addresses, ...options });
    const b = tcpTransport({ addresses, ...other });
    started.push(a, b);
    const reports: string[] = [];
    const refused: Frame[] = [];
    const user = (name: string) => ({
      protocol: name,
      report: (error: Error) => reports.push(error.message),
      refuse: (one: Frame) => refused.push(one),
    });
    await a.start('a', ignore, ignore, user('one'));
    await b.start('b', ignore, ignore, user(protocol ?? 'one'));
    a.send(frame('x'.repeat(200)));
    await until(() => reports.length > ('frameBytesMax' in other ? 0 : 1));
    expect(refused).toHaveLength('frameBytesMax' in other ? 1 : 0);
    for (const report of reports) expect(report).toMatch(`: ${why}`);
    expect(reports.at(-1)).toMatch(/FL707.*"a" can't (reach|send .* to) "b"/);
  });

  it('replaces a connection that nothing gets through', async () => {
    const connections: Socket[] = [];
    const server = createServer((socket) => {
      socket.on('error', () => undefined).resume();
      // The first connection is one that the network has forgotten.
      socket.write('faultline 2 nonce\n{"frameBytesMax":1000}\n');
      connections.push(socket);
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as AddressInfo;
    const sender = tcpTransport({ addresses: { b: `127.0.0.1:${port}` } });
    started.push(sender);
    sender.send(frame('lost'));
    await until(() => connections[0]?.destroyed === true);
    sender.send(frame('again'));
    await until(() => connections.length === 2);
    expect(connections.map(({ destroyed }) => destroyed)).toEqual([true, false]);
    for (const socket of connections) socket.destroy();
    server.close();
  });

  it('drops frames for a process that takes none, instead of keeping them all', async () => {
    const sockets: Socket[] = [];
    const server = createServer({ pauseOnConnect: true }, (socket) => {
      socket.on('error', () => undefined);
      socket.write('faultline 2 nonce\n{"frameBytesMax":1000000}\n');
      sockets.push(socket);
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as AddressInfo;
    const sender = tcpTransport({ addresses: { b: `127.0.0.1:${port}` } });
    const large = frame('x'.repeat(100_000));
    // Until it is connected, a thousand frames wait.
    for (let count = 0; count < 1000; count += 1) {
      sender.send(large);
      if (count % 100 === 0) await new Promise((resolve) => setTimeout(resolve, 5));
    }
    await until(() => sockets.length > 0);
    let bytes = 0;
    sockets[0]?.on('data', (chunk) => (bytes += chunk.length)).resume();
    await until(() => bytes > 4_000_000);
    for (let before = -1; before < bytes;) {
      before = bytes;
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
    await sender.stop();
    for (const socket of sockets) socket.destroy();
    server.close();
    expect(bytes).toBeLessThan(60_000_000);
  });

  it('survives bytes that are not frames', async () => {
    const { a, addresses, received } = await pair();
    const port = Number(addresses.b.split(':')[1]);
    const socket = connect(port, '127.0.0.1');
    socket.on('error', () => undefined);
    socket.resume();
    socket.write(Buffer.from([0, 255, 10, 10, 123, 10]));
    await new Promise((resolve) => socket.on('close', resolve));
    a.send(frame('fine'));
    await until(() => received.length === 1);
    expect(received).toEqual([frame('fine')]);
  });

  it('names a port in use, a missing address, and an unprotected one', async () => {
    const { addresses } = await pair();
    const start = (options: TcpOptions, id = 'b') =>
      tcpTransport(options).start(id, ignore, ignore);
    await expect(start({ addresses })).rejects.toThrow(/FL703.*can't listen on 127.0.0.1/);
    await expect(start({ addresses }, 'c')).rejects.toThrow(/no address for the process "c"/);
    await expect(start({ addresses: { b: 'here' } })).rejects.toThrow(/not a host and a port/);
    await expect(start({ addresses: { b: '0.0.0.0:0' } })).rejects.toThrow(/add "secret" or "tls"/);
  });
});
