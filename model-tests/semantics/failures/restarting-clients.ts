import { defineProtocol, role, send, type Faults, type Protocol, type Time } from 'faultline';
import type { EventData, Role } from '#faultline/internal';
import { createMachine } from 'xstate';

/**
 * A small protocol with a ready-made server and a client, which must never reach its state `wrong`.
 */
export function withClient(server: Role, client: object, faults: Faults, time?: Time): Protocol {
  return defineProtocol({
    id: 'restarts',
    roles: () => ({ server, client: role(createMachine(client), { durable: ['hasRun'] }) }),
    faults,
    ...(time && { time }),
    properties: ({ invariant }) => ({
      right: invariant('the client is right', (view) => !view.process('client').matches('wrong')),
    }),
  });
}

/** The crash and the restart of one process. */
export const restartOf = (id: string, cutsBroadcast = false): Faults => ({
  crash: { max: 1, restart: true, roles: [id], cutsBroadcast },
});

type Test = (event: EventData) => boolean;

const sendAll = (requests: readonly object[]) =>
  requests.map((one) => send('server', one as EventData));

/**
 * A client that sends some requests at its first start, and others after a restart. Then it must
 * not get certain messages.
 */
export const twoLives = (first: readonly object[], second: readonly object[], isWrong: Test) => ({
  context: ({ input }: { input: { recovered?: object } }) => ({
    hasRun: true,
    isFirst: input.recovered === undefined,
  }),
  initial: 'starting',
  states: {
    starting: {
      always: [
        {
          guard: ({ context }: { context: { isFirst: boolean } }) => context.isFirst,
          target: 'first',
        },
        { target: 'second' },
      ],
    },
    first: { entry: sendAll(first) },
    second: {
      entry: sendAll(second),
      on: { '*': { guard: ({ event }: { event: EventData }) => isWrong(event), target: 'wrong' } },
    },
    wrong: {},
  },
});

/**
 * A client that sends a request, waits for its reply and some more milliseconds, and sends another
 * one.
 */
export const twoRequests = (first: object, second: object, isWrong: Test, waitMs = 0) => ({
  context: { hasRun: true },
  initial: 'writing',
  states: {
    writing: { entry: sendAll([first]), on: { '*': 'waiting' } },
    waiting: waitMs === 0 ? { always: 'reading' } : { after: { [waitMs]: 'reading' } },
    reading: {
      entry: sendAll([second]),
      on: { '*': { guard: ({ event }: { event: EventData }) => isWrong(event), target: 'wrong' } },
    },
    wrong: {},
  },
});
