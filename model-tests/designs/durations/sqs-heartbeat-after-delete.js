// Report: https://github.com/bbc/sqs-consumer/issues/260 (analysis in pull request 848)
// Bug: a heartbeat (ChangeMessageVisibility) is still in flight when the handler resolves. The
// delete
//   overtakes it, and SQS rejects the heartbeat's receipt handle.
// Fix: stop the interval, and wait for the heartbeat in flight before deleting.
import { boolean, defineProtocol, reply, role, send } from 'faultline';
import { assign, createMachine, fromPromise } from 'xstate';

const valid = ({ context, event }) => event.receipt === context.receipt;
const withReceipt =
  (type) =>
  ({ context }) => ({ type, receipt: context.receipt });

// One message group of a FIFO queue.
const sqs = createMachine({
  context: { receipt: 0 },
  initial: 'empty',
  on: {
    receive: { actions: reply({ type: 'nothing' }) },
    extend: { actions: reply({ type: 'invalidHandle' }) },
    delete: { actions: reply({ type: 'deleted' }) },
  },
  states: {
    empty: { on: { publish: 'visible' } },
    visible: {
      on: {
        receive: {
          target: 'hidden',
          actions: [
            assign({ receipt: ({ context }) => context.receipt + 1 }),
            reply(withReceipt('message')),
          ],
        },
      },
    },
    hidden: {
      after: { 40_000: 'visible' },
      on: {
        extend: {
          guard: valid,
          target: 'hidden',
          reenter: true,
          actions: reply({ type: 'extended' }),
        },
        delete: { guard: valid, target: 'empty', actions: reply({ type: 'deleted' }) },
      },
    },
  },
});

const consumer = createMachine({
  context: ({ input }) => ({ fixed: input.fixed, receipt: null, extending: false }),
  initial: 'polling',
  on: { extended: { actions: assign({ extending: false }) }, invalidHandle: '.failed' },
  states: {
    polling: {
      entry: send('sqs', { type: 'receive' }),
      on: {
        nothing: 'sleeping',
        message: { target: 'handling', actions: assign({ receipt: ({ event }) => event.receipt }) },
      },
    },
    handling: {
      invoke: {
        id: 'handleMessage',
        src: fromPromise(async () => null),
        onDone: 'settling',
        onError: 'sleeping',
      },
      initial: 'beating',
      states: {
        beating: {
          after: {
            30_000: {
              target: 'beating',
              reenter: true,
              actions: [assign({ extending: true }), send('sqs', withReceipt('extend'))],
            },
          },
        },
      },
    },
    settling: {
      always: { guard: ({ context }) => !context.fixed || !context.extending, target: 'deleting' },
    },
    deleting: { entry: send('sqs', withReceipt('delete')), on: { deleted: 'sleeping' } },
    sleeping: { after: { 1000: 'polling' } },
    failed: {},
  },
});

export const design = defineProtocol({
  id: 'sqs-heartbeat-after-delete',
  parameters: { fixed: boolean({ default: false }) },
  roles: ({ fixed }) => ({
    sqs: role(sqs, { stimuli: ['publish'] }),
    consumer: role(consumer, {
      count: 2,
      input: { fixed },
      actors: { handleMessage: { done: [null], error: ['failed'] } },
    }),
  }),
  time: { timeouts: 'timed', tick: 100, delayMax: 3 },
  properties: ({ invariant }) => ({
    noInvalidHandle: invariant('SQS never rejects a heartbeat', (view) =>
      view.all('consumer').every((one) => !one.matches('failed')),
    ),
  }),
});
