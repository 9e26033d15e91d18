// Splits HTTP traffic into requests and responses. Source: RFC 9112, "HTTP/1.1", section 6.3.
import { brief, type OutgoingRequest, type ServerLink, type Session } from './wire-protocol.ts';
import type { WireProtocol, WireRequest } from './wire-protocol.ts';

/** The wire protocol for HTTP/1.0 and HTTP/1.1. */
export const httpProtocol: WireProtocol = {
  name: 'HTTP',
  matches: (bytes) => /^[A-Z]+ \S+ HTTP\/1\.[01]\r\n/.test(bytes.toString('latin1', 0, 16_384)),
  withoutStamps: (message) => message.replace(/^(.* HTTP\/1\.\d|HTTP\/1.*)\r\n[^]*?\r\n\r\n/, '$1'),
  open: (link) => new HttpSession(link),
};

/** The body of a streamed response, after the client has received the response's head. */
interface Stream {
  readonly head: string;
  /**
   * The number of body bytes still to come. Infinity if the body is chunked, or ends with the
   * connection.
   */
  leftLength: number;
}

class HttpSession implements Session {
  readonly #link: ServerLink;
  #isHead = false;
  #stream: Stream | undefined;
  /**
   * Whether the next response is treated as a stream: its head is the reply, and its body follows
   * in separate steps.
   */
  #startsStream = false;
  /**
   * If the message that `messageLength` last measured is a part of a stream, the label for that
   * part.
   */
  #partLabel: string | undefined;
  /** The head of a request whose body waits for "100 Continue". */
  #expecting: Buffer | undefined;
  /** Whether the last request has got its final response. A server needn't wait for the body. */
  #isAnswered = false;

  constructor(link: ServerLink) {
    this.#link = link;
  }

  get isStreaming(): boolean {
    return this.#stream !== undefined;
  }

  nextRequest(bytes: Buffer): WireRequest | undefined {
    // A client that has got a final response may leave out the body.
    if (this.#isAnswered && httpProtocol.matches(bytes)) this.#expecting = undefined;
    const sent = this.#expecting?.length ?? 0;
    const whole = this.#expecting === undefined ? bytes : Buffer.concat([this.#expecting, bytes]);
    const head = headOf(whole);
    if (head === undefined) return undefined;
    const [method = '', path = ''] = head.split(' ');
    const start = `${method} ${brief(path, 100)}`;
    const access = { target: path.replace(/\?.*/, ''), isRead: method === 'GET' };
    if (sent === 0 && /^expect:[ \t]*100-continue/im.test(head)) {
      this.#expecting = whole.subarray(0, head.length);
      return {
        length: head.length,
        label: `${start}, without its body`,
        kind: 'step',
        isLast: () => true,
        access,
        beforeEditions: { kind: 'begin' },
      };
    }
    const length = endOfBody(whole, head) ?? head.length;
    if (length === 0) return undefined;
    this.#expecting = undefined;
    return {
      length: length - sent,
      label: `${start} ${bodyText(whole.subarray(0, length), head)}`.trim(),
      kind: 'step',
      isLast: (message) => !isInterim(message),
      access,
      isUpgrade: method === 'CONNECT' || /^upgrade:/im.test(head),
      isBody: sent > 0,
    };
  }

  exchange({ wire, bytes }: OutgoingRequest): Promise<readonly Buffer[]> {
    if (wire.isBody !== true) {
      this.#isAnswered = false;
      this.#isHead = wire.label.startsWith('HEAD ');
    }
    return this.#link.ask(bytes, this.#isAnswered ? undefined : wire.isLast);
  }

  messageLength(bytes: Buffer): number {
    if (this.#stream !== undefined) return this.#partLength(bytes, this.#stream);
    const head = headOf(bytes);
    if (head === undefined) return 0;
    const hasNoBody = this.#isHead || /^HTTP\S+ (?:1..|204|304)/.test(head);
    const streams = this.#startsStream || /^content-type:[ \t]*text\/event-stream/im.test(head);
    // A body without a length ends with the connection.
    const length = hasNoBody || streams ? head.length : (endOfBody(bytes, head) ?? 0);
    const leftLength = isChunked(head) ? Infinity : (contentLength(head) ?? Infinity);
    if (streams && !hasNoBody && leftLength > 0) this.#stream = { head, leftLength };
    this.#isAnswered ||= length > 0 && !isInterim(bytes);
    this.#startsStream = false;
    return length;
  }

  #partLength(bytes: Buffer, stream: Stream): number {
    const chunk = isChunked(stream.head) ? chunkAt(bytes, 0) : undefined;
    const length = isChunked(stream.head)
      ? (chunk?.end ?? 0)
      : Math.min(bytes.length, stream.leftLength);
    stream.leftLength -= length;
    if (chunk?.isLast === true || stream.leftLength === 0) this.#stream = undefined;
    const text = bodyText(bytes.subarray(0, length), stream.head, 0);
    this.#partLabel =
      chunk?.isLast === true ? 'end of the response' : `more of the response ${text}`.trim();
    return length;
  }

  startStream(input: Buffer): boolean {
    return (this.#startsStream = this.#stream === undefined && headOf(input) !== undefined);
  }

  notificationText(): string | undefined {
    const label = this.#partLabel;
    this.#partLabel = undefined;
    return label;
  }

  resultText(reply: readonly Buffer[]): string {
    const response = reply.at(-1) ?? Buffer.alloc(0);
    const head = headOf(response) ?? '';
    return `${head.split(' ')[1] ?? ''} ${bodyText(response, head)}`.trim();
  }
}

function isInterim(response: Buffer): boolean {
  return /^HTTP\S+ 1(?!01)\d\d/.test(response.toString('latin1', 0, 16));
}

function headOf(bytes: Buffer): string | undefined {
  const end = bytes.indexOf('\r\n\r\n');
  return end < 0 ? undefined : bytes.toString('latin1', 0, end + 4);
}

function isChunked(head: string): boolean {
  return /^transfer-encoding:.*chunked/im.test(head);
}

function contentLength(head: string): number | undefined {
  const size = /^content-length:[ \t]*(\d+)/im.exec(head)?.[1];
  return size === undefined ? undefined : Number(size);
}

/** The chunk that starts at `at`. Undefined if it is incomplete. */
function chunkAt(bytes: Buffer, at: number): { end: number; isLast: boolean } | undefined {
  const lineEnd = bytes.indexOf('\r\n', at);
  if (lineEnd < 0) return undefined;
  const size = parseInt(bytes.toString('latin1', at, lineEnd), 16);
  const dataEnd = size > 0 ? lineEnd + size : bytes.indexOf('\r\n\r\n', lineEnd);
  return dataEnd < 0 || dataEnd + 4 > bytes.length
    ? undefined
    : { end: dataEnd + 4, isLast: !(size > 0) };
}

/** Where a message ends: 0 if it is incomplete, undefined if its head doesn't say. */
function endOfBody(bytes: Buffer, head: string): number | undefined {
  if (isChunked(head)) {
    let chunk = chunkAt(bytes, head.length);
    while (chunk?.isLast === false) chunk = chunkAt(bytes, chunk.end);
    return chunk?.end ?? 0;
  }
  const size = contentLength(head);
  if (size === undefined) return undefined;
  return head.length + size <= bytes.length ? head.length + size : 0;
}

/** The start of a body, if it is text. */
function bodyText(message: Buffer, head: string, at = head.length): string {
  if (
    /^content-(?:encoding:|type:[ \t]*(?!text\/(?:plain|event)|\S*json|\S*urlencoded)\S)/im.test(
      head,
    )
  )
    return '';
  const start = message.toString('utf8', at, at + 100);
  return brief(isChunked(head) ? (start.split('\r\n')[1] ?? '') : start);
}
