import { FaultlineError } from '../base/errors.ts';
import type { ProcessId } from '../protocol/role.ts';
import { natsFix } from './nats-fixes.ts';
import { frameIn, type TransportFrame, type Transport } from './transport.ts';

/** The part of a connection of `@nats-io/transport-node` that is used. */
export interface NatsConnection {
  /** What the server has said about itself. */
  readonly info?: { readonly max_payload: number } | undefined;
  /** Resolves when the connection is closed for good, with the error if there was one. */
  closed(): Promise<Error | void>;
  publish(subject: string, payload: string): void;
  subscribe(
    subject: string,
    options: { readonly callback: (error: Error | null, message: NatsMessage) => void },
  ): { unsubscribe(): void };
  /** What happens to the connection, including the errors that the server sends. */
  status?(): AsyncIterable<{ readonly type: string; readonly error?: Error }>;
  /** Resolves when the server has answered. */
  flush?(): Promise<void>;
  /** Replaces the connection to the server. */
  reconnect?(): Promise<void>;
}

interface NatsMessage {
  string(): string;
}

/** The options of {@link natsTransport}. */
export interface NatsOptions {
  /** Made by `connect({ servers })` of `@nats-io/transport-node`. You close it. */
  readonly connection: NatsConnection;
  /**
   * The first part of the subjects, such as `raft`. Each process receives at `<subject>.<process>`.
   */
  readonly subject: string;
}

/** What a process sends over NATS: a frame, or the answer to a frame of another protocol. */
interface Sent extends TransportFrame {
  readonly protocol?: string;
  readonly refused?: true;
}

/** The limit of a server that doesn't set one. */
const payloadBytesDefault = 1024 * 1024;
/** The bytes that are reserved in a message for the id of the protocol. */
const protocolBytesMax = 100;
const askEveryMs = 1000;
/**
 * After this long without an answer, the connection to the server is replaced, because the network
 * may have dropped it silently.
 */
const silentMsMax = 2500;

/**
 * Connects processes over a NATS server. While the server is down, messages are lost, and
 * `runProcess` repeats them if the protocol needs them. A process ends with `FL703` when its
 * connection is closed or its subscription is refused. Any other refusal by the server causes the
 * warning `FL707`.
 */
export function natsTransport({ connection, subject }: NatsOptions): Transport {
  let subscription: ReturnType<NatsConnection['subscribe']> | undefined;
  let asking: NodeJS.Timeout | undefined;
  let payloadBytesMax = payloadBytesDefault;
  let protocol: string | undefined;
  let isStopped = false;
  let refuse: (frame: TransportFrame) => void = () => undefined;
  /** Remember the server's size limit, because the client forgets it while it is disconnected. */
  const limit = () => (payloadBytesMax = connection.info?.max_payload ?? payloadBytesMax);
  const send = (sent: Sent) => {
    const text = JSON.stringify(sent);
    if (Buffer.byteLength(text) > limit()) refuse(sent);
    try {
      connection.publish(`${subject}.${sent.to}`, text);
    } catch {
      // The frame is too large, or the connection is closed and the process is about to end.
    }
  };
  return {
    get frameBytesMax() {
      return limit() - protocolBytesMax;
    },
    start: (process, receive, fail, user) => {
      ({ protocol } = user ?? {});
      isStopped = false;
      const refusal = (code: 'FL703' | 'FL707', error: Error) => {
        const problem = `The NATS server refuses the process "${process}": ${error.message}.`;
        const fix = natsFix(error, `${subject}.>`) ?? 'see the log of the server.';
        return new FaultlineError(code, problem, fix, { cause: error });
      };
      void (async () => {
        for await (const { error } of connection.status?.() ?? []) {
          if (isStopped) return;
          // Other code may share the connection, so find out which subject the error is about.
          const about = (error as { readonly subject?: string } | undefined)?.subject;
          if (error === undefined || about?.startsWith(`${subject}.`) === false) continue;
          // A refused subscription to this process's subject is reported by the subscription
          // itself.
          if (about !== `${subject}.${process}` || !/subscription/i.test(error.message))
            user?.report(refusal('FL707', error));
        }
      })();
      const report = (from: ProcessId, other: string | undefined) => {
        const what = `The process "${process}" gets nothing from "${from}": they run different protocols`;
        const names = `${String(protocol)} and ${String(other)}`;
        const fix = 'give each protocol its own "subject".';
        user?.report(new FaultlineError('FL707', `${what}, ${names}.`, fix));
      };
      refuse = (frame) => {
        const what = `The process "${process}" can't send "${frame.message?.type}" to "${frame.to}"`;
        const why = `the NATS server takes messages up to ${payloadBytesMax} bytes now.`;
        user?.report(new FaultlineError('FL707', `${what}: ${why}`, 'raise its "max_payload".'));
        user?.refuse(frame);
      };
      subscription = connection.subscribe(`${subject}.${process}`, {
        callback: (error, message) => {
          if (error !== null) return fail(refusal('FL703', error));
          const sent: Sent | undefined = frameIn(message.string());
          if (sent?.to !== process) return;
          const { protocol: other, refused, ...frame } = sent;
          if (refused === true) report(frame.from, other);
          else if (other === undefined || protocol === undefined || other === protocol) {
            receive(frame);
          } else {
            report(frame.from, other);
            send({ from: process, to: frame.from, protocol, refused: true });
          }
        },
      });
      asking = setInterval(() => void requireAnswer(connection), askEveryMs);
      void connection.closed().then((error) => {
        fail(
          new FaultlineError(
            'FL703',
            `The process "${process}" has lost its connection to NATS: ${error?.message ?? 'it was closed'}.`,
            (error ? natsFix(error, `${subject}.>`) : undefined) ??
              'connect with "maxReconnectAttempts: -1" to wait for a server, however long it is down.',
            { cause: error },
          ),
        );
      });
      return Promise.resolve();
    },
    send: (frame) => send(protocol === undefined ? frame : { ...frame, protocol }),
    stop: () => {
      isStopped = true;
      clearInterval(asking);
      subscription?.unsubscribe();
      return Promise.resolve();
    },
  };
}

/** Replaces a connection whose server doesn't answer. The client itself waits for minutes. */
async function requireAnswer(connection: NatsConnection): Promise<void> {
  if (connection.flush === undefined || connection.reconnect === undefined) return;
  let timer: NodeJS.Timeout | undefined;
  const silence = new Promise<boolean>((resolve) => {
    // `setImmediate` lets a busy program read a waiting answer before it declares a timeout.
    timer = setTimeout(() => setImmediate(resolve, false), silentMsMax);
  });
  // A failed flush counts as an answer, because it only means that the client is already
  // reconnecting.
  const answer = connection.flush().then(
    () => true,
    () => true,
  );
  const hasAnswered = await Promise.race([answer, silence]);
  clearTimeout(timer);
  // The connection may have been closed meanwhile, which `closed` reports.
  if (!hasAnswered) await connection.reconnect().catch(() => undefined);
}
