// Report: https://github.com/delta-incubator/dynamodb-lock-rs/issues/3 Bug: the lock's TTL
// attribute isn't a Number of seconds since the epoch (here: the duration as text).
//   DynamoDB ignores such an attribute, so the item of a dead holder is never removed.
//   The report is brief. In this model, the TTL is the only way to get rid of an abandoned lock.
// Fix: store the deadline as a number of whole seconds since the epoch, rounded up.
import { boolean, defineProtocol, reply, role, send } from 'faultline';
import { assign, createMachine } from 'xstate';

const LEASE_SECONDS = 20;
const answer = (type) => reply(({ event }) => ({ type, version: event.version }));
const current = ({ context, event }) => event.version === context.version;
const expired = (item) =>
  typeof item?.ttl === 'number' && item.ttl <= Math.floor(Date.now() / 1000);

const dynamo = createMachine({
  context: { item: null },
  on: {
    putIfAbsent: [
      {
        guard: ({ context }) => context.item === null,
        actions: [
          assign({
            item: ({ event }) => ({ owner: event.from, version: event.version, ttl: event.ttl }),
          }),
          answer('stored'),
        ],
      },
      { actions: answer('conditionFailed') },
    ],
    deleteIfMine: {
      guard: ({ context: { item }, event }) =>
        item?.owner === event.from && item.version === event.version,
      actions: assign({ item: null }),
    },
  },
  initial: 'sweeping',
  states: {
    sweeping: {
      after: {
        60_000: {
          target: 'sweeping',
          reenter: true,
          actions: assign({ item: ({ context: { item } }) => (expired(item) ? null : item) }),
        },
      },
    },
  },
});

const writer = createMachine({
  context: ({ input }) => ({ fixed: input.fixed, version: 0 }),
  initial: 'idle',
  states: {
    idle: { on: { commit: 'acquiring' } },
    acquiring: {
      entry: [
        assign({ version: ({ context }) => context.version + 1 }),
        send('dynamo', ({ context: { fixed, version } }) => ({
          type: 'putIfAbsent',
          version,
          ttl: fixed ? Math.ceil(Date.now() / 1000) + LEASE_SECONDS : String(LEASE_SECONDS),
        })),
      ],
      on: {
        stored: { guard: current, target: 'writing' },
        conditionFailed: { guard: current, target: 'waiting' },
      },
    },
    waiting: { after: { 1000: 'acquiring' } },
    writing: {
      after: {
        5000: {
          target: 'idle',
          actions: send('dynamo', ({ context }) => ({
            type: 'deleteIfMine',
            version: context.version,
          })),
        },
      },
    },
  },
});

export const design = defineProtocol({
  id: 'dynamodb-ttl-seconds',
  parameters: { fixed: boolean({ default: false }) },
  roles: ({ fixed }) => ({
    dynamo: role(dynamo),
    writer: role(writer, { count: 2, input: { fixed }, stimuli: ['commit'] }),
  }),
  faults: { crash: { max: 1, roles: ['writer'] } },
  time: { timeouts: 'timed', tick: 200, delayMax: 1 },
  properties: ({ alwaysEventually, invariant }) => ({
    freed: alwaysEventually(
      'no lock item stays forever',
      (view) => view.process('dynamo').context.item === null,
    ),
    exclusive: invariant(
      'at most one writer writes',
      (view) => view.count('writer', (one) => one.matches('writing')) <= 1,
    ),
  }),
});
