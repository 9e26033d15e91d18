// Kafka replicates one partition. A controller elects a leader for each epoch. Followers fetch
// records on a timer, so any number of fetches can be in flight. A record is committed once it lies
// below the high watermark. After an election, each follower truncates its log by the rule
// `truncate`. Bug (`watermark`, before KIP-101): the follower truncates to its own high watermark,
// which lags behind the leader's. A committed record is lost. Bug (`epoch`, KIP-101): the follower
// asks the leader once where the follower's last epoch ends. If the leader doesn't know that epoch,
// the logs diverge (KAFKA-6361). Fix (`negotiate`, KIP-279): the follower asks again until both
// brokers know the epoch.
import { broadcast, choice, defineProtocol, integer, reply, role, send } from 'faultline';
import type { Received, Sent } from 'faultline';
import { assign, setup } from 'xstate';

type Rule = 'watermark' | 'epoch' | 'negotiate';
type Entry = { epoch: number; offset: number };
type Lead = { type: 'lead'; leader: string; epoch: number };
type Replication =
  // The follower asks where the epoch `asked` ends in the leader's log.
  | { type: 'endOf'; epoch: number; asked: number }
  // `found` is the leader's latest epoch up to `asked`, and ends at `offset`.
  | { type: 'end'; epoch: number; found: number; offset: number }
  | { type: 'fetch'; epoch: number; offset: number }
  | { type: 'records'; epoch: number; offset: number; entries: Entry[]; highWatermark: number };

const controller = setup({
  types: {
    input: {} as { brokers: string[]; epochs: number },
    context: {} as { brokers: string[]; epochs: number; epoch: number; leader: string },
    events: {} as { type: 'elect'; leader: string },
    emitted: {} as Sent<Lead>,
  },
}).createMachine({
  context: ({ input }) => ({ ...input, epoch: 0, leader: '' }),
  on: {
    elect: {
      guard: ({ context, event }) =>
        context.epoch < context.epochs && event.leader !== context.leader,
      actions: [
        assign(({ context, event }) => ({ epoch: context.epoch + 1, leader: event.leader })),
        broadcast(
          ({ context }) => context.brokers,
          ({ context: { leader, epoch } }) => ({ type: 'lead', leader, epoch }),
        ),
      ],
    },
  },
});

type Input = { me: string; peers: string[]; rule: Rule; writes: number };
type Broker = Input & {
  epoch: number;
  leader: string;
  log: Entry[];
  highWatermark: number;
  /** On the leader, the highest offset that each follower has fetched from. */
  acked: Record<string, number>;
};

const broker = setup({
  types: {
    input: {} as Input,
    context: {} as Broker,
    events: {} as Received<Lead | Replication> | { type: 'produce' },
    emitted: {} as Sent<Replication>,
  },
  guards: { isCurrent: ({ context, event }) => 'epoch' in event && event.epoch === context.epoch },
  actions: {
    ask: send(
      ({ context }) => context.leader,
      ({ context: { epoch, log } }) => ({ type: 'endOf', epoch, asked: log.at(-1)?.epoch ?? 0 }),
    ),
    fetch: send(
      ({ context }) => context.leader,
      ({ context: { epoch, log } }) => ({ type: 'fetch', epoch, offset: log.length }),
    ),
  },
}).createMachine({
  context: ({ input }) => ({
    ...input,
    epoch: 0,
    leader: '',
    log: [],
    highWatermark: 0,
    acked: {},
  }),
  initial: 'idle',
  on: {
    lead: {
      guard: ({ context, event }) => event.epoch > context.epoch,
      target: '.deciding',
      actions: assign(({ event }) => ({ epoch: event.epoch, leader: event.leader, acked: {} })),
    },
  },
  states: {
    idle: {},
    deciding: {
      always: [
        { guard: ({ context }) => context.leader === context.me, target: 'leading' },
        {
          guard: ({ context }) => context.rule === 'watermark',
          target: 'following',
          actions: assign(({ context }) => truncated(context, context.highWatermark)),
        },
        { guard: ({ context }) => context.log.length === 0, target: 'following' },
        { target: 'truncating' },
      ],
    },
    truncating: {
      entry: 'ask',
      on: {
        end: [
          {
            guard: ({ context, event }) =>
              event.epoch === context.epoch && context.rule === 'epoch',
            target: 'following',
            actions: assign(({ context, event }) => truncated(context, event.offset)),
          },
          {
            guard: ({ context, event }) =>
              event.epoch === context.epoch &&
              context.log.some(({ epoch }) => epoch === event.found),
            target: 'following',
            actions: assign(({ context, event }) =>
              truncated(context, Math.min(event.offset, endOf(context.log, event.found))),
            ),
          },
          {
            guard: 'isCurrent',
            target: 'deciding',
            actions: assign(({ context, event }) =>
              truncated(context, endOf(context.log, event.found)),
            ),
          },
        ],
      },
    },
    following: {
      entry: 'fetch',
      after: { 500: { actions: 'fetch', target: 'following', reenter: true } },
      on: {
        records: {
          guard: ({ context, event }) =>
            event.epoch === context.epoch && event.offset === context.log.length,
          actions: assign(({ context, event }) => {
            const log = [...context.log, ...event.entries];
            return {
              log,
              highWatermark: Math.max(
                context.highWatermark,
                Math.min(event.highWatermark, log.length),
              ),
            };
          }),
        },
      },
    },
    leading: {
      on: {
        produce: {
          guard: ({ context }) => context.log.length < context.writes,
          actions: assign({
            log: ({ context: { log, epoch } }) => [...log, { epoch, offset: log.length }],
          }),
        },
        endOf: {
          guard: 'isCurrent',
          actions: reply(({ context: { epoch, log }, event }) => {
            const offset = endOf(log, event.asked);
            return { type: 'end', epoch, offset, found: log[offset - 1]?.epoch ?? 0 };
          }),
        },
        fetch: {
          guard: ({ context, event }) =>
            event.epoch === context.epoch && event.offset <= context.log.length,
          actions: [
            assign(({ context, event }) => {
              const acked = {
                ...context.acked,
                [event.from]: Math.max(context.acked[event.from] ?? 0, event.offset),
              };
              return {
                acked,
                highWatermark: Math.max(
                  context.highWatermark,
                  Math.min(...context.peers.map((peer) => acked[peer] ?? 0)),
                ),
              };
            }),
            reply(({ context: { epoch, log, highWatermark }, event: { offset } }) => ({
              type: 'records',
              epoch,
              offset,
              entries: log.slice(offset, offset + 1),
              highWatermark,
            })),
          ],
        },
      },
    },
  },
});

/** The offset after the last record of this epoch or an earlier one. */
function endOf(log: readonly Entry[], epoch: number): number {
  return log.filter((entry) => entry.epoch <= epoch).length;
}

/** Removes the records from this offset on. */
function truncated({ log, highWatermark }: Broker, offset: number): Partial<Broker> {
  return { log: log.slice(0, offset), highWatermark: Math.min(highWatermark, offset) };
}

/** Kafka's replication, with three rules for truncation. Only the default rule is correct. */
export const kafkaTruncation = defineProtocol({
  id: 'kafka-truncation',
  title: 'Kafka log truncation',
  parameters: {
    truncate: choice(['negotiate', 'watermark', 'epoch']),
    brokers: integer({ min: 2, max: 4, default: 2 }),
    epochs: integer({ min: 1, max: 5, default: 3 }),
    writes: integer({ min: 1, max: 3, default: 1 }),
  },
  roles: ({ brokers, epochs, truncate, writes }) => {
    const ids = Array.from({ length: brokers }, (_, index) => `broker${index + 1}`);
    return {
      controller: role(controller, {
        input: { brokers: ids, epochs },
        stimuli: ids.map((leader) => ({ type: 'elect' as const, leader })),
      }),
      broker: role(broker, {
        count: brokers,
        symmetric: true,
        input: ({ id }) => ({
          me: id,
          peers: ids.filter((other) => other !== id),
          rule: truncate,
          writes,
        }),
        stimuli: ['produce'],
      }),
    };
  },
  network: { order: 'unordered' },
  properties: ({ invariant, reachable }) => ({
    committedEverywhere: invariant(
      'every in-sync broker has each record below a high watermark',
      (view) =>
        view
          .all('broker')
          .every(({ context: { log, highWatermark } }) =>
            view
              .all('broker')
              .every((other) =>
                log
                  .slice(0, highWatermark)
                  .every((entry, index) => other.context.log[index]?.epoch === entry.epoch),
              ),
          ),
    ),
    canCommit: reachable('a record is committed', (view) =>
      view.all('broker').some(({ context }) => context.highWatermark > 0),
    ),
  }),
});
