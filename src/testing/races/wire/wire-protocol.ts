import type { SqlStatement } from './sql.ts';
import type { Access } from '../access.ts';
import type { SearchNote } from '../notes.ts';

/** What the scheduler knows about the protocol of a server. */
export interface WireProtocol {
  readonly name: string;
  /**
   * Whether a client may have written these bytes in this protocol, at some point between two
   * requests.
   */
  readonly matches: (bytes: Buffer) => boolean;
  /**
   * Whether a client opens a connection with these bytes. Without it, any request may be the first.
   */
  readonly matchesHandshake?: (bytes: Buffer) => boolean;
  /**
   * Whether a server's reply is in this protocol. Used if a request fits more than one protocol.
   */
  readonly matchesAnswer?: (bytes: Buffer) => boolean;
  /**
   * Whether the bytes are the driver's own housekeeping, such as a request to start TLS, which can
   * go to the server unscheduled.
   */
  readonly isUpkeep?: (bytes: Buffer) => boolean;
  /**
   * Whether a server wrote these bytes as a notification, which reveals a connection that only
   * listens.
   */
  readonly matchesNotification?: (bytes: Buffer) => boolean;
  /**
   * Removes ids and timestamps from a message, read as Latin-1, so that repeated polling requests
   * compare equal.
   */
  readonly withoutStamps?: (message: string) => string;
  readonly open: (link: ServerLink) => Session;
}

/** A session's own channel to its server. The driver sees none of the traffic on it. */
export interface ServerLink {
  /** Sends a request, and resolves to the messages of its reply. */
  readonly ask: (bytes: Buffer, isLast: WireRequest['isLast']) => Promise<readonly Buffer[]>;
  /**
   * Holds back the driver's requests while another session uses this connection. Call it only if
   * the connection isn't busy.
   */
  readonly borrow: (use: () => Promise<void>) => Promise<unknown>;
  readonly isBusy: () => boolean;
  /** The state that all sessions with this server share. `create` makes it on first use. */
  readonly shared: <State>(create: () => State) => State;
  /** How far sleeps and pauses have moved the tasks' clock ahead of the server's. */
  readonly passedMs: () => number;
  readonly note: (note: SearchNote) => void;
  /**
   * Ends the search at once, because the connection can't be read. The fix names the setting to
   * change.
   */
  readonly refuse: (problem: string, fix: string) => void;
  readonly localPort: () => number | undefined;
}

/** A request that was parsed from the start of a client's output. */
export interface WireRequest {
  readonly length: number;
  /** The statement or command, for the diagram. */
  readonly label: string;
  /**
   * Whether the request is scheduled. A `step` is, and so is a `setting` unless it is part of
   * opening a connection. The others are sent at once: `begin` opens a transaction, and `upkeep` is
   * housekeeping such as a login or a ping. An unknown request is a step.
   */
  readonly kind: 'step' | 'setting' | 'begin' | 'upkeep';
  /** The name of a setting, without its value. */
  readonly setting?: string;
  /**
   * Called with each message of the reply, and returns true for the last. Undefined if the server
   * doesn't reply.
   */
  readonly isLast: ((message: Buffer) => boolean) | undefined;
  readonly access?: Access;
  readonly sql?: SqlStatement;
  /**
   * Whether the request only releases something, as a rollback does, so that a killed task may
   * still send it.
   */
  readonly isRollback?: boolean;
  /**
   * Whether the request may write and would commit automatically outside a transaction, so that the
   * scheduler can delay its commit.
   */
  readonly mayCommitLate?: boolean;
  /**
   * What the server may block the request on until another client acts: a lock, or new data as with
   * BLPOP.
   */
  readonly waitsFor?: 'lock' | 'data';
  /** Whether the connection switches to another protocol after this request. */
  readonly isUpgrade?: boolean;
  /** Whether this is the body of an HTTP request whose head was sent separately. */
  readonly isBody?: boolean;
  /**
   * The fields that differ when a schedule in an old format, without an edition number, is
   * repeated.
   */
  readonly beforeEditions?: Partial<Pick<WireRequest, 'kind' | 'mayCommitLate'>>;
}

/** A request on its way to the server. */
export interface OutgoingRequest {
  readonly wire: WireRequest;
  readonly bytes: Buffer;
  /**
   * The task whose changes to the session a kill has to undo. Undefined for the test's and the
   * driver's own requests.
   */
  readonly sender: object | undefined;
  /** Whether the request's commit should wait for {@link Session.commit}. */
  readonly commitsLate: boolean;
  /** Whether the server's timeout for the request follows the tasks' clock. */
  readonly followsClock: boolean;
  /**
   * Whether the request's timeout has expired by the tasks' clock. An interruption is then reported
   * as a timeout.
   */
  readonly hasExpired: () => boolean;
  /**
   * Whether the request should keep waiting, because a timeout of this length hasn't expired by the
   * tasks' clock.
   */
  readonly keepsWaiting: (timeoutMs: number) => boolean;
  /**
   * A session calls this just before it sends the request, so that the time of its own queries
   * doesn't make the request seem slow.
   */
  readonly onSend: () => void;
}

/** The time after which a server gives up on a blocked request. */
export interface ServerTimeout {
  /** The timeout in milliseconds. NaN if it is unknown. */
  readonly ms: number;
  /** Whether the session can make {@link Session.interrupt} look like this timeout. */
  readonly isInterruptible: boolean;
  /**
   * Set if the session sends the request with a short real timeout and resends it on expiry: the
   * length of that timeout.
   */
  readonly renewedAfterMs?: number;
}

/** The protocol-specific state and logic of one connection. */
export interface Session {
  /** The first request in the client's output. Undefined if it is incomplete. */
  nextRequest(bytes: Buffer): WireRequest | undefined;
  /** The length of the first message in the server's output. 0 if it is incomplete. */
  messageLength(bytes: Buffer): number;
  /** Sends a request of the driver, and resolves to the reply that the driver is to get. */
  exchange(exchange: OutgoingRequest): Promise<readonly Buffer[]>;
  /** A short text for a reply, for the diagram. */
  resultText(reply: readonly Buffer[], request: WireRequest): string;
  noteReply?(request: WireRequest, reply: readonly Buffer[]): void;

  /** Whether {@link Session.introduce} must be called before these bytes are parsed. */
  needsIntroduction?(bytes: Buffer): boolean;
  /**
   * Asks the server for its identity, and for session state from before the search, such as
   * prepared statements.
   */
  introduce?(): Promise<void>;
  /** An id that the server reports for itself, which is the same under all its addresses. */
  readonly serverId?: string | undefined;
  /** The server's id for this connection. */
  readonly id?: number | undefined;
  /**
   * Whether the scheduler may send its own query on this connection now, without changing what the
   * driver will see.
   */
  readonly isLendable?: boolean;
  /**
   * Whether the requests of all these connections are blocked in the server until another task
   * acts. Undefined if the server won't say.
   */
  areBlocked?(ids: readonly number[]): Promise<boolean | undefined>;
  /** The server's timeout for a blocked request. Undefined if it has none. */
  timeoutOf?(request: WireRequest, bytes: Buffer): ServerTimeout | undefined;
  /** Cancels the blocked request of another connection. Returns false if the server refuses. */
  interrupt?(id: number): Promise<boolean>;

  /** Whether the connection has subscribed to notifications. */
  isListening?: boolean;
  /** The text of a message, if it is a notification. */
  notificationText?(message: Buffer): string | undefined;
  /** Makes a round trip, after which all earlier notifications have arrived. */
  ping?(): Promise<unknown>;
  /**
   * Treats the head of a partly received reply as the whole reply, and the rest as notifications.
   * Returns false if the head is incomplete.
   */
  startStream?(input: Buffer): boolean;
  /** Whether more of a reply is to come. */
  readonly isStreaming?: boolean;

  readonly isInTransaction?: boolean;
  /** Whether the last statement has succeeded, and waits for {@link Session.commit}. */
  readonly isUncommitted?: boolean;
  /**
   * Commits a statement whose commit was delayed. Resolves to the reply that the statement would
   * have had with autocommit.
   */
  commit?(reply: readonly Buffer[]): Promise<readonly Buffer[]>;

  /**
   * The error reply that a killed task gets for a request. If a protocol lacks this method, the
   * connection is closed instead.
   */
  refusal?(request: Buffer): Buffer;
  /**
   * The reply to a killed task's rollback, without the warning that there was nothing left to roll
   * back.
   */
  withoutWarnings?(reply: readonly Buffer[]): readonly Buffer[];
  /** Undoes what the server would undo if the client's process died. */
  reset?(): Promise<unknown>;
  /**
   * Ages the server's data by this many milliseconds, for example by shortening the lifetimes of
   * keys.
   */
  passTime?(ms: number): Promise<unknown>;
}

/** The commands that undo what one task has done to a session. */
export class UndoLog {
  #sender: object | undefined;
  readonly #commands = new Map<string, string>();

  /**
   * Clears the log when a different task uses the session. The previous task has released the
   * session, so its changes stay.
   */
  follow({ wire, sender }: OutgoingRequest): void {
    if (wire.kind === 'upkeep' || wire.kind === 'begin' || sender === this.#sender) return;
    this.#sender = sender;
    this.#commands.clear();
  }

  /**
   * Whether a change of `thing`, such as a setting, still needs an undo command. Only a task's
   * first change does.
   */
  lacks(thing: string): boolean {
    return this.#sender !== undefined && !this.#commands.has(thing);
  }

  add(thing: string, command: string): void {
    if (this.lacks(thing)) this.#commands.set(thing, command);
  }

  /** Empties the log, and returns its commands, the last one first. */
  take(): readonly string[] {
    const commands = [...this.#commands.values()].reverse();
    this.#commands.clear();
    return commands;
  }
}

/** The buffers that {@link appended} has allocated with spare room at the end. */
const growing = new WeakSet<ArrayBufferLike>();

/**
 * Concatenates two buffers in amortized constant time per byte. If `start` comes from an earlier
 * call, it must end where that call's result ended.
 */
export function appended(start: Buffer, more: Buffer): Buffer {
  if (start.length === 0 || more.length === 0) return start.length === 0 ? more : start;
  const length = start.length + more.length;
  const fits = growing.has(start.buffer) && start.byteOffset + length <= start.buffer.byteLength;
  const whole = fits
    ? Buffer.from(start.buffer, start.byteOffset, length)
    : Buffer.allocUnsafeSlow(2 * length).subarray(0, length);
  if (!fits) start.copy(whole);
  more.copy(whole, start.length);
  growing.add(whole.buffer);
  return whole;
}

/** Truncates a text for a label, and replaces its control characters. */
export function brief(text: string, lengthMax = 40): string {
  const printable = text.slice(0, lengthMax).replace(/\p{Cc}+/gu, ' ');
  return text.length > lengthMax ? `${printable}…` : printable;
}
