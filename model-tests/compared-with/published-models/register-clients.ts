import { linearizable, role, send, type ProcessId, type Received, type Sent } from '#faultline';
import type { SequentialObject } from '#faultline/internal';
import { emit, setup } from 'xstate';

/** Client to server: write this value. */
export type Put = { readonly type: 'put'; readonly request: number; readonly value: string };
/** Client to server: read the value. */
export type Get = { readonly type: 'get'; readonly request: number };
/** Server to client: the value is written. */
export type PutOk = { readonly type: 'putOk'; readonly request: number };
/** Server to client: the value read. */
export type GetOk = { readonly type: 'getOk'; readonly request: number; readonly value: string };

/** The identity of a server, and its peers. */
export interface Place {
  readonly self: ProcessId;
  /** Its index among the servers. */
  readonly rank: number;
  /** All other servers. */
  readonly peers: readonly ProcessId[];
}

/** A counter and the rank of the server that last incremented it, which breaks ties. */
export type Rank = readonly [count: number, rank: number];

type Call = { readonly write: string } | { readonly read: true };
type Called = { readonly type: 'called'; readonly call: Call };
type Answered = { readonly type: 'answered'; readonly answer: string | null };

interface ClientInput {
  /** Its index among all actors, servers first. */
  readonly number: number;
  readonly servers: readonly ProcessId[];
}

/** Writes its own value to one server, and then reads from the next. */
const client = setup({
  types: {
    input: {} as ClientInput,
    context: {} as ClientInput,
    events: {} as Received<PutOk | GetOk>,
    emitted: {} as Sent<Put | Get> | Called | Answered,
  },
  guards: {
    isAwaited: ({ context, event }, { operation }: { readonly operation: number }) =>
      event.request === operation * context.number,
  },
  actions: {
    callWrite: emit(({ context }) => ({ type: 'called', call: { write: valueOf(context) } })),
    put: send(
      ({ context: { number, servers } }) => servers[number % servers.length] ?? '',
      ({ context }) => ({ type: 'put', request: context.number, value: valueOf(context) }),
    ),
    seeWritten: emit({ type: 'answered', answer: null }),
    callRead: emit({ type: 'called', call: { read: true } }),
    get: send(
      ({ context: { number, servers } }) => servers[(number + 1) % servers.length] ?? '',
      ({ context }) => ({ type: 'get', request: 2 * context.number }),
    ),
    seeValue: emit((_, { value }: GetOk) => ({ type: 'answered', answer: value })),
  },
}).createMachine({
  id: 'client',
  context: ({ input }) => input,
  initial: 'writing',
  states: {
    writing: {
      entry: ['callWrite', 'put'],
      on: {
        putOk: { guard: { type: 'isAwaited', params: { operation: 1 } }, target: 'reading' },
      },
      exit: 'seeWritten',
    },
    reading: {
      entry: ['callRead', 'get'],
      on: {
        getOk: {
          guard: { type: 'isAwaited', params: { operation: 2 } },
          actions: { type: 'seeValue', params: ({ event }) => event },
          target: 'done',
        },
      },
    },
    done: {},
  },
});

/** The clients of a register, numbered after the servers. */
export function clientRole(count: number, servers: readonly ProcessId[]) {
  return role(client, {
    count,
    input: ({ index }) => ({ number: servers.length + index, servers }),
  });
}

/** Returns the input for each server. */
export function placeIn(servers: readonly ProcessId[]) {
  return ({ id, index }: { readonly id: ProcessId; readonly index: number }): Place => {
    return { self: id, rank: index, peers: servers.filter((other) => other !== id) };
  };
}

/** The size of a majority of the servers: the peers and the server itself. */
export function majorityOf(peers: readonly ProcessId[]): number {
  return Math.floor((peers.length + 1) / 2) + 1;
}

/** Whether one rank precedes the other. The lower server rank breaks ties between equal counts. */
export function isBelow(one: Rank, other: Rank): boolean {
  return one[0] < other[0] || (one[0] === other[0] && one[1] < other[1]);
}

/** A register. Its initial value is the empty string. */
const register: SequentialObject<string, Call, string | null> = {
  initial: '',
  invoke: (state, call) =>
    'write' in call ? { state: call.write, answer: null } : { state, answer: state },
};

/** Clients observe a register that executes one operation at a time. */
export const isLinearizable = linearizable(
  'clients see a register that executes one operation at a time',
  register,
  {
    called: ({ from, call }: Received<Called>) => ({ client: from, call }),
    answered: ({ from, answer }: Received<Answered>) => ({ client: from, answer }),
  },
  { source: 'Herlihy & Wing 1990, §2; `LinearizabilityTester` of Stateright' },
);

function valueOf({ number, servers }: ClientInput): string {
  return String.fromCharCode('A'.charCodeAt(0) + number - servers.length);
}
