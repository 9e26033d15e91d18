import { nonceType, send, withEvent } from '#faultline';
import type { NonceEvent, ProcessId, Received, Sent } from '#faultline';
import { assign, emit, setup } from 'xstate';
import { refusalOf, type Answer, type Call } from './data.ts';

/** Client to server: execute this call. */
export interface Request extends Call {
  readonly type: 'request';
  /**
   * Counts the calls of this client from 1, over all its sessions. 0 asks for the last number, and
   * is never executed.
   */
  readonly number: number;
  /** The run of the client that gave the call its number. */
  readonly session?: string;
}

/** Leader to client: this is your last committed call. */
export interface Reply extends Answer {
  readonly type: 'reply';
  readonly number: number;
  readonly session?: string;
}

/** Observed: a client starts to work on a call. */
export interface Called {
  readonly type: 'called';
  readonly call: Call;
}

/**
 * Observed: a call is executed. It is `completed` instead of `answered` if an earlier run of the
 * client made it, and this run has made one since. So a program doesn't take it for the answer to
 * its own call.
 */
export interface Answered {
  readonly type: 'answered' | 'completed';
  readonly answer: Answer;
}

/** Observed: the store doesn't take a call. */
type Refused = { readonly type: 'refused'; readonly reason: string };

/**
 * Observed: a call of an earlier run may or may not have been executed, because other sessions have
 * made calls since.
 */
type Abandoned = { readonly type: 'abandoned'; readonly call: Call | null };

/** Observed: a session has started. */
type Drew = { readonly type: 'drew'; readonly nonce: string };

/** What a client stores before it sends a request, so that it can repeat it after a crash. */
export interface Stored {
  readonly number: number;
  /** The call without an answer. */
  readonly call: Call | null;
  /** The session of that call. */
  readonly session?: string;
  /** The calls that wait for it. */
  readonly queue?: readonly Call[];
}

/** The input of a client. */
export interface ClientInput {
  readonly servers: readonly ProcessId[];
  /** Only in a check: the nonce is a step of its own, and the client waits for it. */
  readonly awaitsNonce?: true;
}

/**
 * The context of a client. In a model without amnesia, it gets no nonce, and has none of the
 * optional keys.
 */
export interface Client extends Stored, ClientInput {
  /** The session of this run. */
  readonly nonce?: string;
  /** How many of its unanswered calls are from earlier runs. */
  readonly inheritedCount?: number;
  /** Whether an earlier run may have sent the call with this number. */
  readonly isRepeated?: boolean;
}

type WithCall = { readonly call: Call };

/**
 * A client. It sends one call at a time to the server that answered last, and asks the next one if
 * it gets no answer in time: only the leader answers.
 *
 * Each run is a session. The store executes one call for each number, and its reply names the
 * session of that call. If that is another session, the client's log is new or out of date, and it
 * repeats its call with the next free number.
 *
 * Source: Ongaro & Ousterhout 2014, §8; Liskov & Cowling 2012.
 */
export const storeClient = setup({
  types: {
    input: {} as ClientInput & { readonly recovered?: Stored },
    context: {} as Client,
    events: {} as ({ readonly type: 'call' } & WithCall) | Received<Reply> | NonceEvent,
    emitted: {} as Sent<Request> | Called | Answered | Refused | Abandoned | Drew,
  },
  guards: {
    hasCall: ({ context }) => hasCall(context),
    hasQueued: ({ context: { queue = [] } }) => queue.length > 0,
    hasSession: ({ context }) => context.nonce !== undefined,
    hasNoSession: ({ context }) => context.nonce === undefined,
    awaitsNonce: ({ context }) => context.awaitsNonce === true && context.nonce === undefined,
    isRefused: (_, { call }: WithCall) => refusalOf(call) !== undefined,
    isExpected: ({ context }, { number, session }: Reply) =>
      number > 0 && number === context.number && session === context.session,
    isTaken: ({ context }, reply: Reply) => isTaken(context, reply),
    isOvertaken: ({ context }, reply: Reply) =>
      context.isRepeated === true && isTaken(context, reply) && reply.number > context.number,
  },
  actions: {
    startSession: assign(({ context }, { nonce }: NonceEvent) => {
      const { number, queue = [] } = context;
      const inheritedCount = Number(hasCall(context)) + queue.length;
      return { nonce, queue, inheritedCount, isRepeated: hasCall(context) && number > 0 };
    }),
    storeCall: assign(({ context }, { call }: WithCall) => withCall(context, call)),
    enqueue: assign(({ context: { queue = [] } }, { call }: WithCall) => {
      return { queue: [...queue, call] };
    }),
    dequeue: assign(({ context }) => {
      const [call = null, ...queue] = context.queue ?? [];
      return { ...withCall(context, call), queue };
    }),
    renumber: assign(({ context: { nonce = '' } }, { number }: Reply) => {
      return { number: number + 1, session: nonce, isRepeated: false };
    }),
    sendRequest: send(
      ({ context }) => context.servers[0] ?? '',
      ({ context: { number, call, session } }) => {
        const { key = '', value } = call ?? {};
        return {
          type: 'request',
          number,
          key,
          ...(value !== undefined && { value }),
          ...(session !== undefined && { session }),
        };
      },
    ),
    // The first server is the one to ask.
    chooseNext: assign({
      servers: ({ context: { servers } }) => [...servers.slice(1), ...servers.slice(0, 1)],
    }),
    clearCall: assign(({ context: { inheritedCount } }) => {
      if (inheritedCount === undefined || inheritedCount === 0) return { call: null };
      return { call: null, inheritedCount: inheritedCount - 1, isRepeated: false };
    }),
    observeSession: emit((_, { nonce }: NonceEvent) => ({ type: 'drew', nonce })),
    // A call is observed before it is stored. Otherwise, a crash in between would leave an answer
    // without a call.
    observeCalled: emit(({ context: { queue = [] }, event }) => {
      const call = queue[0] ?? (event.type === 'call' ? event.call : { key: '' });
      return { type: 'called', call };
    }),
    observeRefused: emit((_, { call }: WithCall) => {
      return { type: 'refused', reason: refusalOf(call) ?? '' };
    }),
    observeAnswered: emit(({ context }, { value, version }: Reply) => {
      const { inheritedCount = 0, queue = [] } = context;
      const isSuperseded = inheritedCount > 0 && queue.length >= inheritedCount;
      return { type: isSuperseded ? 'completed' : 'answered', answer: { value, version } };
    }),
    observeAbandoned: emit(({ context: { call } }) => ({ type: 'abandoned', call })),
  },
  delays: { patience: 500 },
}).createMachine({
  id: 'client',
  meta: { faultline: { mainPath: ['idle', 'waiting'] } },
  context: ({ input: { recovered, ...given } }) => ({
    ...given,
    number: 0,
    call: null,
    ...recovered,
  }),
  initial: 'starting',
  on: {
    [nonceType]: {
      guard: 'hasNoSession',
      actions: [withEvent('startSession'), withEvent('observeSession')],
    },
  },
  states: {
    starting: {
      always: [
        { guard: 'awaitsNonce', target: 'awaitingNonce' },
        { guard: 'hasCall', target: 'waiting' },
        { target: 'idle' },
      ],
    },
    awaitingNonce: { always: { guard: 'hasSession', target: 'starting' } },
    idle: {
      always: { guard: 'hasQueued', target: 'waiting', actions: ['observeCalled', 'dequeue'] },
      on: {
        call: [
          { guard: withEvent('isRefused'), actions: withEvent('observeRefused') },
          { target: 'waiting', actions: ['observeCalled', withEvent('storeCall')] },
        ],
      },
    },
    waiting: {
      entry: 'sendRequest',
      on: {
        call: [
          { guard: withEvent('isRefused'), actions: withEvent('observeRefused') },
          { guard: 'hasSession', actions: withEvent('enqueue') },
        ],
        reply: [
          {
            guard: withEvent('isExpected'),
            target: 'idle',
            actions: [withEvent('observeAnswered'), 'clearCall'],
          },
          {
            guard: withEvent('isOvertaken'),
            target: 'idle',
            actions: ['observeAbandoned', 'clearCall'],
          },
          {
            guard: withEvent('isTaken'),
            target: 'waiting',
            reenter: true,
            actions: withEvent('renumber'),
          },
        ],
      },
      after: { patience: { target: 'waiting', reenter: true, actions: 'chooseNext' } },
    },
  },
});

function hasCall({ call }: Stored): boolean {
  return call !== null && refusalOf(call) === undefined;
}

/** A client with a new log doesn't know its last number, so it asks for it first. */
function withCall({ number, nonce }: Client, call: Call | null): Partial<Client> {
  if (nonce === undefined) return { number: number + 1, call };
  return { number: number === 0 ? 0 : number + 1, call, session: nonce };
}

/**
 * Whether another call has used the number. For a call with a session, a reply without one proves
 * nothing: it may be from a server that knows no sessions.
 */
function isTaken({ number, nonce, session }: Client, reply: Reply): boolean {
  if (session !== undefined && reply.session === undefined) return false;
  return nonce !== undefined && reply.number >= number;
}
