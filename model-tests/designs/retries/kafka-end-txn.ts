// A Kafka producer writes records, and then sends `endTxn` to commit or abort them. The producer
// resends each request until the broker answers. Here, one broker is coordinator and partition.
// Bug: all transactions of a producer share one epoch. A late copy of `endTxn` therefore ends the
// next transaction, and can commit records that the producer hasn't asked to commit.
// Fix (KIP-890): the broker increments the epoch after each transaction to fence late requests.
// Report: https://jepsen.io/analyses/bufstream-0.1.0
import { boolean, defineProtocol, reply, role, send } from 'faultline';
import type { Received, Sent } from 'faultline';
import { assign, setup } from 'xstate';

type Outcome = 'commit' | 'abort';
// An answer echoes the request's `id`. The id of `produce` is also the record's sequence number.
type Request = { epoch: number; id: number } & ({ type: 'produce' } | EndTxn);
type EndTxn = { type: 'endTxn'; outcome: Outcome };
type Answer = { type: 'ok'; epoch: number; id: number };
type Plan = ({ type: 'produce' } | EndTxn)[];

/** Lists the requests for transactions that each write one record. */
function planOf(...outcomes: Outcome[]): Plan {
  return outcomes.flatMap((outcome): Plan => [{ type: 'produce' }, { type: 'endTxn', outcome }]);
}

const producer = setup({
  types: {
    input: {} as { plan: Plan },
    context: {} as { plan: Plan; id: number; epoch: number },
    events: {} as Received<Answer>,
    emitted: {} as Sent<Request>,
  },
  guards: { hasMore: ({ context }) => context.id < context.plan.length },
}).createMachine({
  context: ({ input }) => ({ plan: input.plan, id: 0, epoch: 0 }),
  initial: 'waiting',
  states: {
    waiting: {
      entry: send('broker', ({ context: { plan, id, epoch } }) => ({ ...plan[id]!, id, epoch })),
      after: { 1000: { target: 'waiting', reenter: true } },
      on: {
        ok: {
          guard: ({ context, event }) => event.id === context.id,
          target: 'answered',
          actions: assign(({ context, event }) => ({ id: context.id + 1, epoch: event.epoch })),
        },
      },
    },
    answered: { always: [{ guard: 'hasMore', target: 'waiting' }, 'done'] },
    done: {},
  },
});

const broker = setup({
  types: {
    input: {} as { fixed: boolean },
    context: {} as { bump: number; epoch: number; sequence: number; outcomes: Outcome[] },
    events: {} as Received<Request>,
    emitted: {} as Sent<Answer>,
  },
  guards: { isCurrent: ({ context, event }) => event.epoch === context.epoch },
  actions: {
    answer: reply(({ context, event }) => ({ type: 'ok', epoch: context.epoch, id: event.id })),
  },
}).createMachine({
  context: ({ input }) => ({ bump: input.fixed ? 1 : 0, epoch: 0, sequence: -1, outcomes: [] }),
  initial: 'complete',
  states: {
    complete: {
      on: {
        produce: {
          guard: ({ context, event }) =>
            event.epoch === context.epoch && event.id > context.sequence,
          target: 'ongoing',
          actions: [assign({ sequence: ({ event }) => event.id }), 'answer'],
        },
        // A retry of the last `endTxn` gets the same answer again.
        endTxn: {
          guard: ({ context: { bump, epoch, outcomes }, event }) =>
            event.epoch + bump === epoch && event.outcome === outcomes.at(-1),
          actions: 'answer',
        },
      },
    },
    ongoing: {
      on: {
        produce: { guard: 'isCurrent', actions: 'answer' },
        endTxn: {
          guard: 'isCurrent',
          target: 'complete',
          actions: [
            assign({ epoch: ({ context }) => context.epoch + context.bump }),
            assign({ outcomes: ({ context, event }) => [...context.outcomes, event.outcome] }),
            'answer',
          ],
        },
      },
    },
  },
});

/** Two Kafka transactions of one producer. The model has the bug unless you set `fixed`. */
export const kafkaEndTxn = defineProtocol({
  id: 'kafka-end-txn',
  parameters: { fixed: boolean({ default: false }) },
  roles: ({ fixed }) => ({
    producer: role(producer, { input: { plan: planOf('commit', 'abort') } }),
    broker: role(broker, { input: { fixed } }),
  }),
  copiesMax: ({ fixed }) => (fixed ? 64 : undefined),
  properties: ({ invariant, eventually }) => ({
    noAbortedRead: invariant('the transaction that should abort never commits', (view) => {
      return view.process('broker').context.outcomes[1] !== 'commit';
    }),
    finishes: eventually('the producer ends both transactions', (view) => {
      return view.process('producer').matches('done');
    }),
  }),
});
