import { indices } from './lists.ts';
import { permutationsOf } from './orbits.ts';

/** Entries are stored as their terms, because there is only one value. */
type Log = readonly number[];

/** The messages of Raft.tla; servers are indices. */
export type Content =
  | { readonly type: 'requestVote'; readonly lastLogTerm: number; readonly lastLogIndex: number }
  | { readonly type: 'vote'; readonly isGranted: boolean }
  | {
      readonly type: 'appendEntries';
      readonly previousIndex: number;
      readonly previousTerm: number;
      readonly entries: Log;
      readonly commitIndex: number;
    }
  | { readonly type: 'appended'; readonly isSuccess: boolean; readonly matchIndex: number };

/** A message with its term, sender and receiver. */
export type Message = Content & {
  readonly term: number;
  readonly from: number;
  readonly to: number;
};

/** A message ever sent, and how many times it can still be received. */
export interface Letter {
  readonly message: Message;
  readonly count: number;
}

/** The state of a server. `nextIndex`, `matchIndex` and `awaits` have one item for each server. */
export interface Server {
  readonly term: number;
  readonly role: 'follower' | 'candidate' | 'leader';
  readonly votedFor: number | null;
  /** A set, kept sorted. */
  readonly votesGranted: readonly number[];
  readonly log: Log;
  readonly commitIndex: number;
  readonly nextIndex: readonly number[];
  readonly matchIndex: readonly number[];
  /** `pendingResponse`: whether the leader waits for a response from each server. */
  readonly awaits: readonly boolean[];
}

/** Every variable of Raft.tla except `restartCtr`. */
export interface RaftState {
  readonly servers: readonly Server[];
  /** Sorted by their texts. */
  readonly letters: readonly Letter[];
  readonly elections: number;
  /** Whether the value has been acknowledged, or null if no client has requested it. */
  readonly isAcknowledged: boolean | null;
}

/** The initial state: no election has started and no message was sent. */
export function initialState(count: number): RaftState {
  const server: Server = {
    term: 1,
    role: 'follower',
    votedFor: null,
    votesGranted: [],
    log: [],
    commitIndex: 0,
    nextIndex: indices(count).map(() => 1),
    matchIndex: indices(count).map(() => 0),
    awaits: indices(count).map(() => false),
  };
  return {
    servers: indices(count).map(() => server),
    letters: [],
    elections: 0,
    isAcknowledged: null,
  };
}

/** A server by its index. */
export function serverOf({ servers }: RaftState, index: number): Server {
  return servers[index] as Server;
}

/** The term of the last entry of a log, or 0. */
export function lastTerm(log: Log): number {
  return log.at(-1) ?? 0;
}

/** Whether a message has never been sent. */
export function isNew({ letters }: RaftState, message: Message): boolean {
  const text = textOf(message);
  return letters.every((letter) => textOf(letter.message) !== text);
}

/** The state after a message is sent. */
export function sent(state: RaftState, message: Message): RaftState {
  if (isNew(state, message)) {
    return { ...state, letters: [...state.letters, { message, count: 1 }] };
  }
  const text = textOf(message);
  const letters = state.letters.map((letter) =>
    textOf(letter.message) === text ? { message, count: letter.count + 1 } : letter,
  );
  return { ...state, letters };
}

/** The state after one of its messages is received. */
export function received(state: RaftState, message: Message): RaftState {
  const letters = state.letters.map((letter) =>
    letter.message === message ? { message, count: letter.count - 1 } : letter,
  );
  return { ...state, letters };
}

/** The state after a server changes. */
export function changed(state: RaftState, index: number, changes: Partial<Server>): RaftState {
  const next = { ...serverOf(state, index), ...changes };
  return { ...state, servers: state.servers.with(index, next) };
}

/**
 * The representative of all states that differ from this one only by a permutation of servers.
 *
 * Servers are sorted by the parts of their state that don't refer to other servers. For servers
 * with equal parts, every order is tried, and the one with the first text is used.
 */
export function representativeOf(state: RaftState): RaftState {
  const texts = state.servers.map(({ term, role, votesGranted, log, commitIndex }) =>
    JSON.stringify([role, term, votesGranted.length, log, commitIndex]),
  );
  const isSorted = (order: readonly number[]) =>
    order.every((old, at) => at === 0 || (texts[order[at - 1] ?? 0] ?? '') <= (texts[old] ?? ''));
  const orders = permutationsOf(state.servers.length).filter(isSorted);
  const all = orders.map((order) => {
    const next = renamed(state, order);
    return { next, text: JSON.stringify([next.servers, next.letters]) };
  });
  return all.reduce((best, other) => (other.text < best.text ? other : best)).next;
}

/** The state with the server `order[i]` renamed to `i`. */
function renamed(state: RaftState, order: readonly number[]): RaftState {
  const nameOf = (old: number) => order.indexOf(old);
  const servers = order.map((old): Server => {
    const { votedFor, votesGranted, nextIndex, matchIndex, awaits, ...rest } = serverOf(state, old);
    return {
      ...rest,
      votedFor: votedFor === null ? null : nameOf(votedFor),
      votesGranted: votesGranted.map(nameOf).sort(),
      nextIndex: order.map((other) => nextIndex[other] as number),
      matchIndex: order.map((other) => matchIndex[other] as number),
      awaits: order.map((other) => awaits[other] as boolean),
    };
  });
  const letters = state.letters.map(({ message, count }) => {
    const { from, to } = message;
    return { message: { ...message, from: nameOf(from), to: nameOf(to) }, count };
  });
  const byText = letters.map((letter) => [textOf(letter.message), letter] as const);
  const sorted = byText.sort(([left], [right]) => (left < right ? -1 : 1));
  return { ...state, servers, letters: sorted.map(([, letter]) => letter) };
}

function textOf({ type, term, from, to, ...content }: Message): string {
  return JSON.stringify([type, term, from, to, content]);
}
