import { memoize } from '../../base/maps.ts';
import { FaultlineError, type ErrorCode } from '../../base/errors.ts';

/**
 * The shared log of a distributed search. Its entries, the *notes*, are read by every process in
 * the same order. All decisions depend only on these notes, so every process decides the same.
 */
export class ShardLog {
  /**
   * The first error that the spec has thrown in any process, with its position in the shared log.
   */
  failure: (ShardError & { readonly order: number }) | undefined;

  readonly #link: ShardLink;
  readonly #held: HeldBack;
  readonly #round: number;
  readonly #about: Inputs;
  /**
   * The spec and options that the first process to join the search has announced. All other
   * processes must have the same.
   */
  #jobAbout: Inputs | undefined;
  /** For each shard, the id of the process that currently works on it. */
  readonly #runs = new Map<number, string>();
  /**
   * The first log entry of each kind for each depth and shard (see `subjectOf`), with its position
   * in the log.
   */
  readonly #notes = new Map<string, { readonly note: Note; readonly order: number }>();
  /** The position in the log of the first entry that says that a process has run out of memory. */
  #fullOrder = Infinity;
  #count = 0;
  #toldCount = 0;
  /**
   * The sequence number of the last log entry from each process. It reveals duplicates, because the
   * server that relays the log can store an entry twice.
   */
  readonly #lastNumbers = new Map<string, number>();

  /**
   * @param round - How often the search has been restarted over the same connection.
   * @param about - The inputs that the result depends on. They must be the same for all processes.
   */
  constructor(link: ShardLink, round: number, about: Inputs) {
    this.#link = link;
    this.#held = heldBackFrom(link);
    this.#round = round;
    this.#about = about;
    this.tell({ kind: 'join', about });
  }

  /**
   * Whether this process has caught up: it has read all entries that were in the shared log before
   * it joined.
   */
  get isCurrent(): boolean {
    const { shard, run } = this.#link;
    // This process has read all older entries of the log once it reads its own entry about joining,
    // or an entry from a later restart of the search.
    return this.#runs.get(shard) === run || (this.#held.note?.round ?? 0) > this.#round;
  }

  tell(body: NoteBody): void {
    const { shard, run } = this.#link;
    this.#toldCount += 1;
    this.#link.tell({ ...body, shard, run, round: this.#round, number: this.#toldCount });
  }

  /**
   * Reads the next entry of the shared log.
   *
   * @param compute - Computes the local steps that the states in an `ask` entry need. Returns the
   *   error if the spec throws one.
   * @returns Whether there was an entry, perhaps from before a restart of the search.
   * @throws FaultlineError `FL407` if this process can't work with the others.
   */
  read(compute: (states: readonly StateFound[]) => ShardError | undefined): boolean {
    this.#held.note ??= this.#link.nextNote();
    const { note } = this.#held;
    if (note === undefined || note.round > this.#round) return false;
    this.#held.note = undefined;
    const isOld = note.number <= (this.#lastNumbers.get(note.run) ?? 0);
    if (note.round < this.#round || isOld) return true;
    this.#lastNumbers.set(note.run, note.number);
    this.#count += 1;
    if (note.kind === 'join') this.#noteJoin(note);
    else if (note.kind === 'ask') {
      if (this.failure !== undefined || this.#fullOrder < this.#count) return true;
      const failure = compute(note.states);
      if (failure !== undefined) this.failure = { ...failure, order: this.#count };
    }
    // Ignore log entries from a process whose shard another process has taken over.
    else if (this.#runs.get(note.shard) === note.run) this.#keep(note);
    return true;
  }

  #noteJoin({ shard, run, about }: NoteAbout<'join'>): void {
    const link = this.#link;
    this.#jobAbout ??= about;
    // If a process joins with a different spec or options, only that process has to end, not those
    // that were there before it.
    const isOther = differenceIn(this.#jobAbout, about) !== undefined;
    if (isOther && run !== link.run) return;
    const different = differenceIn(this.#jobAbout, this.#about);
    if (different !== undefined) throw differentJob(different);
    const isReplaced = shard === link.shard && this.#runs.get(shard) === link.run;
    if (isReplaced && run !== link.run) throw replaced(shard);
    this.#runs.set(shard, run);
  }

  #keep(note: Exclude<Note, NoteAbout<'join' | 'ask'>>): void {
    const order = this.#count;
    if (note.kind === 'full') {
      if (this.failure === undefined) this.#fullOrder = Math.min(this.#fullOrder, order);
    } else if (note.kind === 'failed') {
      if (this.#fullOrder < order) return;
      const { code, problem, fix } = note.error;
      this.failure ??= { at: note.at, error: new FaultlineError(code, problem, fix), order };
    } else {
      const subject = subjectOf(note);
      if (!this.#notes.has(subject)) this.#notes.set(subject, { note, order });
    }
  }

  /**
   * Whether the search ends at this depth, with an error or because a process has no more memory.
   *
   * A process that replaces a failed one reads the error from the log early. It still has to work
   * through all depths before the error, to find the path to it.
   */
  endsIn(level: number): boolean {
    const end = this.#orderOfAll('stored', level);
    if (this.failure === undefined) return this.#fullOrder < end;
    return level >= this.failure.at.level && this.failure.order < end;
  }

  /**
   * The log entry of one kind that a shard, by default this one, has sent about one depth of the
   * search, if any.
   */
  noteOf<Kind extends LevelKind>(
    kind: Kind,
    level: number,
    shard = this.#link.shard,
  ): NoteAbout<Kind> | undefined {
    return this.#notes.get(`${kind} ${level} ${shard}`)?.note as NoteAbout<Kind> | undefined;
  }

  /**
   * The log entries of one kind from all shards about one depth of the search. Undefined until
   * every shard has sent its entry.
   */
  notesOfAll<Kind extends LevelKind>(
    kind: Kind,
    level: number,
  ): readonly NoteAbout<Kind>[] | undefined {
    if (this.#orderOfAll(kind, level) === Infinity) return undefined;
    return this.#shards.map((shard) => this.noteOf(kind, level, shard)!);
  }

  /**
   * The predecessor of a state on the path to a finding, once the process that stores the
   * predecessor has announced it in the shared log.
   */
  parentOf(finding: number, { level }: StateFound): StateFound | undefined {
    const entry = this.#notes.get(`parent ${finding} ${level - 1}`);
    return (entry?.note as NoteAbout<'parent'> | undefined)?.state;
  }

  get #shards(): readonly number[] {
    return Array.from({ length: this.#link.shardCount }, (_, shard) => shard);
  }

  /**
   * The position in the log by which every shard has sent its entry of one kind about a depth of
   * the search. Infinite if an entry is missing.
   */
  #orderOfAll(kind: LevelKind, level: number): number {
    const orders = this.#shards.map(
      (shard) => this.#notes.get(`${kind} ${level} ${shard}`)?.order ?? Infinity,
    );
    return Math.max(...orders);
  }
}

/**
 * A log entry and a batch of states that were read from the connection before they could be used.
 * They may belong to the next restart of the search.
 */
export interface HeldBack {
  note?: Note | undefined;
  frame?: Frame | undefined;
}

/**
 * The log entry and the batch of states that were read from a connection but not used yet. All
 * searches over that connection get the same object.
 */
export const heldBackFrom = memoize((_: ShardLink): HeldBack => ({}));

/**
 * Hashes of the spec and the options that the result of a distributed search depends on, by name.
 * The processes compare them to make sure that all run the same check.
 */
export type Inputs = Readonly<Record<string, string>>;

/** An error that the spec throws, and the state in which it does. */
export interface ShardError {
  readonly at: StateFound;
  readonly error: FaultlineError;
}

/**
 * The kinds of log entries that every shard sends once for each depth of the search. `separated` is
 * only sent at the end, and is stored under depth 0.
 */
type LevelKind = 'sent' | 'stored' | 'separated';

type NoteAbout<Kind> = Extract<Note, { readonly kind: Kind }>;

/**
 * A key for what a log entry is about, such as `stored 3 1` for depth 3 of shard 1. Only the first
 * entry with each key counts.
 */
function subjectOf(note: NoteAbout<LevelKind | 'parent'>): string {
  if (note.kind === 'parent') return `parent ${note.finding} ${note.state.level}`;
  return `${note.kind} ${'level' in note ? note.level : 0} ${note.shard}`;
}

function differenceIn(one: Inputs, other: Inputs): string | undefined {
  const names = new Set([...Object.keys(one), ...Object.keys(other)]);
  return [...names].find((name) => one[name] !== other[name]);
}

function differentJob(name: string): FaultlineError {
  return new FaultlineError(
    'FL407',
    `This process was started with a different check than the first process of the job: ${name} is different.`,
    'use the same spec, options and version of Faultline as the first process, or name another job.',
  );
}

function replaced(shard: number): FaultlineError {
  return new FaultlineError(
    'FL407',
    `This process lost its connection, so another process has taken over its part of the search (shard ${shard + 1}).`,
    'do not restart this process, because the other process continues its work.',
  );
}

/** The connection of one process to the others of a distributed search. */
export interface ShardLink {
  /** The index of this process's share (*shard*) of the states, from 0. */
  readonly shard: number;
  readonly shardCount: number;
  /**
   * A unique id of this process. It tells the process from earlier ones that have worked on the
   * same shard.
   */
  readonly run: string;
  /**
   * Appends an entry to the shared log, which every process reads, this one included. All processes
   * receive all entries in the same order, starting with the first. Anything that was sent before
   * the entry arrives before it.
   */
  readonly tell: (note: Note) => void;
  /**
   * Sends a batch of states to a shard. A process that takes over the shard receives all batches
   * that were ever sent to it.
   */
  readonly send: (shard: number, frame: Frame) => void;
  /** The next entry of the shared log, if it has arrived. */
  readonly nextNote: () => Note | undefined;
  readonly nextFrame: () => Frame | undefined;
  /** The maximum number of integers in one batch of states, if the connection has a limit. */
  readonly frameLengthMax?: number;
  /**
   * Waits until a log entry or a batch of states may have arrived since the last call. Rejecting
   * the promise stops the search.
   */
  readonly arrival: () => Promise<void>;
}

/** The process that sent a log entry or a batch of states. */
interface Sender {
  readonly shard: number;
  readonly run: string;
  /** How often the search has been restarted over the same connection. */
  readonly round: number;
  /**
   * A sequence number, by which duplicates are recognized. It counts the sender's log entries in
   * this search, or its batches of states to one shard at one depth.
   */
  readonly number: number;
}

/** A batch of states that one process sends to the shard that stores them. */
export interface Frame extends Sender {
  readonly level: number;
  /**
   * The version of the sender's tables of local states: how many `ask` entries of the log it had
   * processed. A receiver can only decode `words` once it has processed as many.
   */
  readonly position: number;
  /** The packed states, each followed by the hash of the state from which it was found. */
  readonly words: Int32Array;
}

/**
 * An entry in the log that all processes of a distributed search share, such as "my shard has
 * finished this depth of the search".
 */
export type Note = Sender & NoteBody;

/** The content of an entry in the shared log of a distributed search, without its sender. */
export type NoteBody =
  /**
   * A process joins the search. `about` has hashes of its spec and options, which must be the same
   * for all processes.
   */
  | { readonly kind: 'join'; readonly about: Inputs }
  /**
   * Asks all processes to compute the local steps that these states need, in this order, so that
   * all give the same ids to new local states.
   */
  | { readonly kind: 'ask'; readonly states: readonly StateFound[] }
  /**
   * The sender has sent all its states of this depth. `frames` has the number of batches for each
   * shard.
   */
  | { readonly kind: 'sent'; readonly level: number; readonly frames: readonly number[] }
  | LevelResult
  /** The process has no more memory. */
  | { readonly kind: 'full' }
  /** A property threw an error. */
  | { readonly kind: 'failed'; readonly at: StateFound; readonly error: ErrorData }
  /**
   * Announces the predecessor of a state on the path to a finding, so that all processes can build
   * the trace.
   */
  | { readonly kind: 'parent'; readonly finding: number; readonly state: StateFound }
  /**
   * Names the roles and monitors whose local states were merged because they have equal data, but
   * turned out to behave differently. If there are any, the search is repeated without merging
   * their states.
   */
  | { readonly kind: 'separated'; readonly names: readonly string[] };

/**
 * The log entry that a shard sends when it has received, stored and checked all its states of one
 * depth of the search.
 */
export interface LevelResult {
  readonly kind: 'stored';
  readonly level: number;
  readonly tally: ShardTally;
  /** The bytes that the shard uses for all its states and for its compiled system. */
  readonly bytes: number;
  readonly found: readonly StateFound[];
  /**
   * How many `ask` entries of the log this shard has processed. `digest` is the hash of its tables
   * of local steps after them, which must be equal in all processes.
   */
  readonly position: number;
  readonly digest: number;
}

interface ErrorData {
  readonly code: ErrorCode;
  readonly problem: string;
  readonly fix: string;
}

/** The counts of states in a distributed search, for one shard at one depth, or in total. */
export interface ShardTally {
  readonly distinct: number;
  readonly generated: number;
  readonly constrained: number;
  readonly stuck: number;
}

/** A state of a distributed search, in a form that can be sent to other processes. */
export interface StateFound {
  /** The index of the property check that has a finding in this state, or -1 for none. */
  readonly check: number;
  /** The number of steps from an initial state to this state. */
  readonly level: number;
  readonly slots: readonly number[];
  /** The hash of the state from which the search first reached this state. */
  readonly parent: number;
  /**
   * The successor of this state, if the finding is about a step or about a state outside the
   * constraint.
   */
  readonly last?: readonly number[] | undefined;
}
