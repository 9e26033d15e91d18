import { indices } from './lists.ts';

/** A command: `w1` writes its own name as the value, `r1` reads. */
export type Command = 'w1' | 'r1';

/** A client-visible event: a request, or an answer with the value before the command. */
export interface ClientEvent {
  readonly type: 'request' | 'answer';
  readonly command: Command;
  readonly value: Command | null;
}

/** The last vote for a slot. Ballot 0 means no vote. */
export interface Vote {
  readonly ballot: number;
  readonly command: Command | null;
}

/** One slot of the log of a replica: `insts[s]`. */
export interface Instance {
  readonly status: 'empty' | 'preparing' | 'accepting' | 'committed';
  readonly command: Command | null;
  readonly voted: Vote;
}

/** The messages in `msgs` that one replica has sent in one ballot. */
export interface Sent {
  /** Whether there is a Prepare. Only the leader of the ballot sends it. */
  readonly prepare: boolean;
  /** The votes in its PrepareReply, or null if it has not sent one. */
  readonly promise: readonly Vote[] | null;
  /** By slot, its Accept. */
  readonly accepts: readonly (Accept | null)[];
  /** By slot, whether there is an AcceptReply. */
  readonly accepted: readonly boolean[];
}

export interface Accept {
  readonly command: Command | null;
}

/**
 * `node[r]`, `pc[r]`, and the messages in `msgs` with the source `r`.
 *
 * Left out: the leader that it knows, because that is the replica that sent the Prepare of its
 * ballot.
 */
export interface Replica {
  readonly value: Command | null;
  readonly committedUpTo: number;
  readonly prepared: number;
  readonly ballot: number;
  readonly instances: readonly Instance[];
  readonly isDone: boolean;
  /** By ballot, from 1. */
  readonly sent: readonly Sent[];
}

/** Every variable of MultiPaxos.tla. Slots are indices, counted from 0. */
export interface MultiPaxosState {
  /** Sorted: replicas are interchangeable, and none refers to another. */
  readonly replicas: readonly Replica[];
  /** The number of committed slots in each CommitNotice sent, sorted. */
  readonly notices: readonly number[];
  readonly pending: readonly Command[];
  readonly observed: readonly ClientEvent[];
}

/** The initial state: no ballot has started. */
export function initialState(
  count: number,
  ballotMax: number,
  commands: readonly Command[],
): MultiPaxosState {
  const nothing: Sent = {
    prepare: false,
    promise: null,
    accepts: commands.map(() => null),
    accepted: commands.map(() => false),
  };
  const replica: Replica = {
    value: null,
    committedUpTo: 0,
    prepared: 0,
    ballot: 0,
    instances: commands.map(() => ({
      status: 'empty',
      command: null,
      voted: { ballot: 0, command: null },
    })),
    isDone: false,
    sent: indices(ballotMax).map(() => nothing),
  };
  return {
    replicas: indices(count).map(() => shared(replica)),
    notices: [],
    pending: commands,
    observed: [],
  };
}

/** A replica by its index. */
export function replicaOf({ replicas }: MultiPaxosState, index: number): Replica {
  return replicas[index] as Replica;
}

/** The messages that a replica has sent in a ballot, from 1. */
export function sentIn({ sent }: Replica, ballot: number): Sent {
  return sent[ballot - 1] as Sent;
}

/** The replica after it sends these messages in a ballot. */
export function sending(replica: Replica, ballot: number, messages: Partial<Sent>): Replica {
  const sent = { ...sentIn(replica, ballot), ...messages };
  return { ...replica, sent: replica.sent.with(ballot - 1, sent) };
}

/**
 * The state after a replica changes, sorted so that states that differ only by a permutation of
 * replicas are equal.
 */
export function changed(state: MultiPaxosState, index: number, replica: Replica): MultiPaxosState {
  const replicas = state.replicas.with(index, shared(replica));
  const textOf = (one: Replica) => texts.get(one) ?? '';
  return {
    ...state,
    replicas: replicas.sort((one, other) => (textOf(one) < textOf(other) ? -1 : 1)),
  };
}

const replicasByText = new Map<string, Replica>();
const texts = new WeakMap<Replica, string>();

/**
 * One shared object for equal replicas. There are few of them, so their texts are computed only
 * once.
 */
function shared(replica: Replica): Replica {
  const text = JSON.stringify(replica);
  const known = replicasByText.get(text);
  if (known !== undefined) return known;
  replicasByText.set(text, replica);
  texts.set(replica, text);
  return replica;
}

/** The state after clients observe an event. Each event is recorded once. */
export function observing(state: MultiPaxosState, event: ClientEvent): MultiPaxosState {
  const isSeen = state.observed.some(
    ({ type, command, value }) =>
      type === event.type && command === event.command && value === event.value,
  );
  return isSeen ? state : { ...state, observed: [...state.observed, event] };
}
