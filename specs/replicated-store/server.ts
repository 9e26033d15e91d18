import { alterChart, broadcast, reply, type ProcessId, type Received, type Sent } from '#faultline';
import { and, assertEvent, assign, enqueueActions, raise, setup } from 'xstate';
import type { EventFrom } from 'xstate';
import { asCandidate, type RequestVote } from '../raft/election.ts';
import { peersOf } from '../raft/extensions/members.ts';
import { nextEntryFor } from '../raft/extensions/full-log.ts';
import type { FullAppendEntries } from '../raft/extensions/state.ts';
import type { Appended } from '../raft/replication.ts';
import { server as raftServer } from '../raft/spec.ts';
import { fullStartOf, type FullLog, type FullInput } from '../raft/extensions/state.ts';
import { termAt } from '../raft/state.ts';
import type { Reply, Request } from './client.ts';
import { clientOf, entryOf, executed, executedOn, lastCallIn, refusalOf } from './data.ts';
import type { Command, Layers } from './data.ts';
import { withJoining, type StoreServer } from './options/joining.ts';
import { compacted, discardedBy, installed, lacksParts, positionOf } from './options/snapshots.ts';
import { shouldCompact, withReceived } from './options/snapshots.ts';
import type { RequestPart, SendPart, Snapshot, Store } from './options/snapshots.ts';

/**
 * A message with indexes of the log. Each server counts from the first entry that it has, and says
 * how many it has discarded before.
 */
type Indexed = (RequestVote | FullAppendEntries | Snapshot | Appended) & {
  readonly discarded: number;
  /** In requests for votes and in refusals: that of the sender's log. */
  readonly incarnation?: string;
};

/** Observed: a leader has answered a follower's confirmation of this entry with further entries. */
export interface Continued {
  readonly type: 'continued';
  readonly follower: ProcessId;
  readonly term: number;
  readonly index: number;
}

/**
 * Observed: a follower lacks entries that it has confirmed, so the leader sends it everything
 * again.
 */
export interface Rewound {
  readonly type: 'rewound';
  readonly follower: ProcessId;
}

/** Types for the actions that handle one kind of message. */
const on = <Message extends { readonly type: string }>() =>
  setup({
    types: {
      context: {} as Store,
      events: {} as Received<Message>,
      emitted: {} as Sent<Reply | Indexed | RequestPart | SendPart> | Continued | Rewound,
    },
  });

/** Types for the actions that handle a request. */
export const onRequest = on<Request>();

/** What a guard gets. */
export interface Handled<Message extends { readonly type: string }> {
  readonly context: Store;
  readonly event: Received<Message>;
}

/** What a leader does with a request. */
export const requests = {
  /** A client refuses such a call itself. In the log, it could keep every leader from sending. */
  isInvalid: ({ event }: Handled<Request>) => refusalOf(event) !== undefined,

  isExecuted: ({ context, event }: Handled<Request>) =>
    event.number <= lastCallIn(committedData(context), event.from).number,

  /**
   * An entry of an older term is committed only together with one of the current term, so it is
   * added again.
   */
  isInLog: ({ context: { log, currentTerm }, event }: Handled<Request>) => {
    const { command } = entryOf(currentTerm, commandOf(event));
    return log.some((entry) => entry.term === currentTerm && entry.command === command);
  },

  append: onRequest.createAction(
    assign({
      log: ({ context: { log, currentTerm }, event }) => [
        ...log,
        entryOf(currentTerm, commandOf(event)),
      ],
    }),
  ),

  /**
   * The other followers get the new entry when they confirm the earlier ones, together with all
   * that follow until then.
   */
  sendToIdle: onRequest.createAction(
    enqueueActions(({ context, enqueue }) => {
      for (const to of peersOf(context)) {
        if (context.nextIndex[to] === context.log.length)
          enqueue.emit({ to, ...nextFor(context, to) });
      }
    }),
  ),

  /**
   * A client with a session needs one in the reply. That of a call of an earlier version is empty.
   */
  repeatReply: onRequest.createAction(
    reply(({ context, event }) => ({
      ...(event.session !== undefined && { session: '' }),
      ...replyFrom(committedData(context), event.from),
    })),
  ),

  /** Replies to the clients whose commands are about to be committed. */
  replyToClients: onRequest.createAction(
    enqueueActions(({ context, enqueue }) => {
      let data = committedData(context);
      for (const entry of context.log.slice(context.commitIndex, majorityIndex(context))) {
        data = executedOn(data, entry);
        const client = clientOf(entry);
        if (client !== undefined) enqueue.emit({ to: client, ...replyFrom(data, client) });
      }
    }),
  ),
};

function committedData({ log, commitIndex, archive }: Store): Layers {
  return executed(log.slice(0, commitIndex), archive);
}

function commandOf({ from, ...request }: Received<Request>): Command {
  return { ...request, client: from };
}

/** The reply to the last call of a client. */
export function replyFrom(data: Layers, client: ProcessId): Reply {
  const { answer, ...call } = lastCallIn(data, client);
  return { type: 'reply', ...call, ...answer };
}

/**
 * The index up to which a leader can commit. The members never change, so it is the median of what
 * they have stored.
 */
function majorityIndex({ log, matchIndex, currentTerm, commitIndex }: Store): number {
  const stored = [log.length, ...Object.values(matchIndex)].sort((one, other) => other - one);
  const index = stored[Math.floor(stored.length / 2)] ?? 0;
  return index > commitIndex && termAt(log, index) === currentTerm ? index : commitIndex;
}

/** A Raft server whose messages say how many entries it has discarded. */
const indexing = raftServer.provide({
  guards: { canCommit: ({ context }) => majorityIndex(context) > context.commitIndex },
  actions: {
    commit: assign({ commitIndex: ({ context }) => majorityIndex(context) }),
    requestVotes: broadcast(
      ({ context }) => peersOf(context),
      ({ context }) => ({
        type: 'requestVote',
        ...asCandidate(context),
        discarded: discardedBy(context),
        ...incarnationOf(context),
      }),
    ),
    replicate: enqueueActions(({ context, enqueue }) => {
      for (const to of peersOf(context)) enqueue.emit({ to, ...nextFor(context, to) });
    }),
    replicateNext: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'appended');
      const to = event.from;
      if (context.log.length < (context.nextIndex[to] ?? 0)) return;
      enqueue.emit({ to, ...nextFor(context, to) });
    }),
    answerAppended: reply(({ context, event }) => appendedBy(context, event, true)),
    answerInstalled: reply(({ context, event }) => appendedBy(context, event, true)),
    refuseAppend: reply(({ context, event }) => appendedBy(context, event, false)),
    updateCommitIndex: assign({
      commitIndex: ({ context, event }) => {
        assertEvent(event, 'appendEntries');
        const known = Math.min(event.leaderCommit, event.prevLogIndex + event.entries.length);
        return Math.max(context.commitIndex, known);
      },
    }),
    install: assign(({ context, event }) => {
      assertEvent(event, 'installSnapshot');
      return installed(context, event);
    }),
  },
});

/** Continues with a message as if its sender had discarded the same entries. */
const recount = {
  guard: ({ context, event }: Handled<Indexed>) => event.discarded !== discardedBy(context),
  actions: on<Indexed>().createAction(
    raise(({ context, event }) => counted(event, discardedBy(context))),
  ),
};

/**
 * A follower refuses an entry that it has confirmed: it has lost its log. Its old confirmations can
 * arrive at any time.
 */
const rewind = {
  guard: and([
    'hasRefused',
    ({ context, event }: Handled<Appended & Indexed>) =>
      event.incarnation !== undefined && event.index <= (context.matchIndex[event.from] ?? 0),
  ]),
  actions: [
    on<Appended>().createAction(
      enqueueActions(({ context: { nextIndex, matchIndex }, event: { from }, enqueue }) => {
        enqueue.assign({
          nextIndex: { ...nextIndex, [from]: 1 },
          matchIndex: { ...matchIndex, [from]: 0 },
        });
        enqueue.emit({ type: 'rewound', follower: from });
      }),
    ),
    'replicateNext',
  ],
};

/** What a leader does with the reply of a follower. */
export const confirmations = {
  recount,
  /**
   * An answer to a confirmation that it has had before would keep a second exchange going, for as
   * long as the follower is behind.
   */
  repeated: {
    guard: ({ context, event }: Handled<Appended>) => isConfirmedBefore(context, event),
  },
  confirmed: {
    guard: 'hasAppended',
    actions: [
      'recordMatch',
      'replicateNext',
      on<Appended>().createAction(
        enqueueActions(({ context, event: { from, term, index }, enqueue }) => {
          if (context.log.length < (context.nextIndex[from] ?? 0)) return;
          enqueue.emit({
            type: 'continued',
            follower: from,
            term,
            index: discardedBy(context) + index,
          });
        }),
      ),
    ],
  },
  refused: { guard: 'hasRefused', actions: ['decrementNextIndex', 'replicateNext'] },
};

/**
 * Whether a leader has had a confirmation of these entries before, however many each side has
 * discarded since. A former leader needs none.
 */
export function isConfirmedBefore(
  context: Store,
  reply: Received<Appended> & { readonly discarded?: number },
): boolean {
  const { from, term, success, index, discarded = 0 } = reply;
  const known = discardedBy(context) + (context.matchIndex[from] ?? Infinity);
  return term === context.currentTerm && success && discarded + index <= known;
}

const requestPart = on<Snapshot | SendPart>().createAction(
  reply(({ context }) => ({
    type: 'requestPart',
    term: context.currentTerm,
    after: positionOf(context),
  })),
);

/** Replies with the next part. After the last one, it sends the snapshot again. */
const sendPart = on<RequestPart>().createAction(
  reply(({ context, event: { from, term, after } }) => {
    const part = context.archive?.find(({ position }) => position > after);
    return part === undefined ? nextFor(context, from) : { type: 'part', term, after, part };
  }),
);

const { requestVote, appendEntries } = indexing.config.on ?? {};

/**
 * A Raft server that executes the requests of clients, and replies once they are committed. Reads
 * are log entries, too: so they are linearizable. It sends its snapshot to followers that need
 * entries which it has discarded.
 *
 * Source: Ongaro & Ousterhout 2014, §7, §8 and figure 13.
 * Differs: a follower asks for the parts of a snapshot, one after another, and only for those that
 * it has missed.
 */
const batching = alterChart(indexing, {
  context: ({ input }: { readonly input: FullInput }): Store => {
    return { ...fullStartOf(input), archive: input.recovered?.archive ?? [], received: null };
  },
  on: {
    requestVote: [recount, requestVote].flat(),
    appendEntries: [recount, appendEntries].flat(),
    installSnapshot: [
      recount,
      { guard: 'isNewer', target: '.follower', actions: ['adoptTerm', 'reprocess'] },
      { guard: 'isStale', actions: 'refuseAppend' },
      {
        guard: ({ context, event }: Handled<Snapshot>) =>
          event.term === context.currentTerm && lacksParts(context, event),
        target: '.follower',
        actions: requestPart,
      },
      { guard: 'isCurrent', target: '.follower', actions: ['install', 'answerInstalled'] },
    ],
    part: {
      guard: ({ context, event }: Handled<SendPart>) =>
        event.term === context.currentTerm && event.after === positionOf(context),
      target: '.follower',
      actions: [
        on<SendPart>().createAction(assign(({ context, event }) => withReceived(context, event))),
        requestPart,
      ],
    },
  },
  states: {
    leader: {
      on: {
        clientRequest: undefined,
        request: [
          { guard: requests.isInvalid },
          { guard: requests.isExecuted, actions: requests.repeatReply },
          { guard: requests.isInLog },
          { actions: [requests.append, requests.sendToIdle] },
        ],
        appended: [
          recount,
          confirmations.repeated,
          confirmations.confirmed,
          rewind,
          confirmations.refused,
        ],
        requestPart: { guard: 'isCurrent', actions: sendPart },
      },
      // Followers learn of a commit with the next entry or heartbeat.
      always: [{ guard: 'canCommit', actions: [requests.replyToClients, 'commit'] }],
    },
  },
});

/**
 * A server that sends to all followers after each request and commit, and answers each
 * confirmation, as the model of Raft does.
 */
const eager = alterChart(batching, {
  context: raftServer.config.context,
  on: { part: undefined },
  states: {
    leader: {
      on: {
        request: [
          { guard: requests.isExecuted, actions: requests.repeatReply },
          { guard: requests.isInLog },
          { actions: [requests.append, 'replicate'] },
        ],
        appended: [recount, rewind, raftServer.config.states?.leader?.on?.appended].flat(),
        requestPart: undefined,
      },
      always: [{ guard: 'canCommit', actions: [requests.replyToClients, 'commit', 'replicate'] }],
    },
  },
});

const charts = new Map<string, StoreServer>();

/**
 * The server of the store. The same arguments always give the same chart.
 *
 * @param kept - How many executed entries it keeps before it replaces them by a snapshot. At
 *   least 1.
 */
export function serverThatKeeps(kept: number, replicates: 'in-batches' | 'eagerly'): StoreServer {
  const chart =
    charts.get(`${kept} ${replicates}`) ??
    alterChart(withJoining(replicates === 'eagerly' ? eager : batching), {
      always: {
        guard: ({ context }: { readonly context: Store }) => shouldCompact(context, kept),
        actions: onRequest.createAction(assign(({ context }) => compacted(context))),
      },
    });
  charts.set(`${kept} ${replicates}`, chart);
  return chart;
}

/** The next message for a follower: as many entries as fit, or the snapshot. */
function nextFor(context: Store, to: ProcessId): Indexed {
  const { log, archive, partSize = 0 } = context;
  const next = nextEntryFor(context, to);
  const discarded = discardedBy(context);
  if (next.type === 'appendEntries') {
    return { ...next, entries: firstEntries(log.slice(next.prevLogIndex), partSize), discarded };
  }
  const archived = archive?.at(-1)?.position;
  return { ...next, discarded, ...(archived !== undefined && { archived }) };
}

/** The first entry, and those after it while all together are no larger than a size. */
function firstEntries(entries: FullLog, sizeMax: number): FullLog {
  let size = 0;
  return entries.filter(({ command }, at) => (size += command.length) <= sizeMax || at === 0);
}

/** The same message from a server that has discarded another number of entries. */
function counted<Message extends Indexed>(message: Message, discarded: number): Message {
  const more = message.discarded - discarded;
  switch (message.type) {
    case 'requestVote':
      return { ...message, discarded, lastLogIndex: message.lastLogIndex + more };
    case 'appendEntries':
      return {
        ...message,
        discarded,
        prevLogIndex: message.prevLogIndex + more,
        leaderCommit: message.leaderCommit + more,
      };
    case 'installSnapshot':
      return { ...message, discarded, lastIncludedIndex: message.lastIncludedIndex + more };
    case 'appended':
      return { ...message, discarded, index: message.index + more };
  }
}

/**
 * The reply to a leader. It has the index of the last entry that is stored, or of the one that is
 * missing.
 */
function appendedBy(
  context: Store,
  event: EventFrom<typeof raftServer>,
  success: boolean,
): Appended & Indexed {
  assertEvent(event, ['appendEntries', 'installSnapshot']);
  const isAppend = event.type === 'appendEntries';
  const count = isAppend && success ? event.entries.length : 0;
  return {
    type: 'appended',
    term: context.currentTerm,
    success,
    index: (isAppend ? event.prevLogIndex : event.lastIncludedIndex) + count,
    // The event was counted like the log, unless it is of an old term.
    discarded: 'discarded' in event ? Number(event.discarded) : 0,
    ...(!success && incarnationOf(context)),
  };
}

function incarnationOf({ incarnation }: Store): Pick<Indexed, 'incarnation'> {
  return incarnation === undefined ? {} : { incarnation };
}
