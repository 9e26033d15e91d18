import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { natsTransport, type Frame, type NatsConnection } from './index.ts';

type Receiver = Parameters<NatsConnection['subscribe']>[1]['callback'];

/** A NATS server in memory. While it is down, its client knows no limit. */
class Server {
  bytesMax: number | undefined = 1000;
  readonly #receivers = new Map<string, Receiver>();

  connect(): NatsConnection {
    const info = () => (this.bytesMax === undefined ? undefined : { max_payload: this.bytesMax });
    return {
      get info() {
        return info();
      },
      closed: () => new Promise(() => undefined),
      publish: (subject, payload) => {
        if (payload.length > (this.bytesMax ?? Infinity)) throw new Error('max_payload exceeded');
        this.#receivers.get(subject)?.(null, { string: () => payload });
      },
      subscribe: (subject, { callback }) => {
        this.#receivers.set(subject, callback);
        return { unsubscribe: () => this.#receivers.delete(subject) };
      },
    };
  }
}

async function started(server: Server, process: string, protocol = 'one') {
  const transport = natsTransport({ connection: server.connect(), subject: 'test' });
  const received: Frame[] = [];
  const refused: Frame[] = [];
  const reports: string[] = [];
  await transport.start(process, (frame) => received.push(frame), ignore, {
    protocol,
    report: ({ message }) => reports.push(message),
    refuse: (frame) => refused.push(frame),
  });
  return { transport, received, refused, reports };
}

const ignore = () => undefined;
const frame = (text: string): Frame => ({
  from: 'a',
  to: 'b',
  message: { type: 'say', text },
});

describe('natsTransport', () => {
  it('remembers the limit of a server that is down, and refuses what a new one does not take', async () => {
    const server = new Server();
    const { transport, refused, reports } = await started(server, 'a');
    const { received, transport: other } = await started(server, 'b');
    transport.send(frame('hello'));
    expect(received).toEqual([frame('hello')]);
    server.bytesMax = undefined;
    expect(transport.frameBytesMax).toBe(900);
    server.bytesMax = 200;
    transport.send(frame('x'.repeat(300)));
    expect(refused).toHaveLength(1);
    expect(reports).toEqual([expect.stringMatching(/FL707.*takes messages up to 200 bytes now/)]);
    await Promise.all([transport.stop(), other.stop()]);
  });

  it('leaves no rejected promise if the connection is closed while the server is silent', async () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    let attempts = 0;
    const connection = {
      ...new Server().connect(),
      flush: () => new Promise<void>(ignore),
      reconnect: () => Promise.reject(new Error(`closed before attempt ${(attempts += 1)}`)),
    };
    const transport = natsTransport({ connection, subject: 'test' });
    await transport.start('a', ignore, ignore);
    await vi.advanceTimersByTimeAsync(1000);
    await transport.stop();
    await vi.runAllTimersAsync();
    // Vitest fails the run for a rejection that nothing handles.
    expect(attempts).toBe(1);
  });

  it('reports another protocol on both sides', async () => {
    const server = new Server();
    const { transport, reports } = await started(server, 'a');
    const { transport: other, received, reports: otherReports } = await started(server, 'b', 'two');
    transport.send(frame('hello'));
    expect(received).toEqual([]);
    expect(reports).toEqual([expect.stringMatching(/FL707.*nothing from "b".* one and two/)]);
    expect(otherReports).toEqual([expect.stringMatching(/FL707.*nothing from "a".* two and one/)]);
    await Promise.all([transport.stop(), other.stop()]);
  });
});
