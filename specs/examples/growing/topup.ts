// A user adds money to a wallet. The backend forwards the charge to a payment provider, and credits
// the wallet when the provider's webhook arrives.
// Bug: after a timeout, the user pays again, and both charges succeed.
// Fix: all attempts share an idempotency key. Only a declined charge changes the key.
// Report: akash-network/console#3449 on GitHub.
import { boolean, defineProtocol, role, send, type Received, type Sent } from 'faultline';
import { assign, enqueueActions, setup } from 'xstate';

type Charge = { type: 'charge'; attempt: number; key: number | null };
type Result = { type: 'result'; attempt: number; isPaid: boolean };
type Webhook = { type: 'webhook' };

const browser = setup({
  types: {
    input: {} as { fixed: boolean },
    context: {} as { fixed: boolean; attempt: number; key: number },
    events: {} as Received<Result> | { type: 'submit' },
    emitted: {} as Sent<Charge>,
  },
  actions: {
    countAttempt: assign(({ context }) => ({ attempt: context.attempt + 1 })),
    changeKey: assign(({ context }) => ({ key: context.key + 1 })),
    charge: send('backend', ({ context }) => ({
      type: 'charge',
      attempt: context.attempt,
      key: context.fixed ? context.key : null,
    })),
  },
}).createMachine({
  context: ({ input }) => ({ fixed: input.fixed, attempt: 0, key: 1 }),
  initial: 'editing',
  states: {
    editing: { on: { submit: { target: 'submitting', actions: ['countAttempt', 'charge'] } } },
    submitting: {
      after: { 30_000: 'editing' },
      on: {
        result: [
          {
            guard: ({ context, event }) => !event.isPaid && event.attempt === context.attempt,
            target: 'editing',
            actions: 'changeKey',
          },
          { guard: ({ context, event }) => event.attempt === context.attempt, target: 'done' },
        ],
      },
    },
    done: {},
  },
});

const backend = setup({
  types: {
    context: {} as { balance: number },
    events: {} as Received<Charge | Result | Webhook>,
    emitted: {} as Sent<Charge | Result>,
  },
}).createMachine({
  context: { balance: 0 },
  on: {
    charge: {
      actions: send('provider', ({ event: { type, attempt, key } }) => ({ type, attempt, key })),
    },
    result: {
      actions: send('browser', ({ event: { type, attempt, isPaid } }) => ({
        type,
        attempt,
        isPaid,
      })),
    },
    webhook: { actions: assign(({ context }) => ({ balance: context.balance + 1 })) },
  },
});

// The provider declines the card until the user makes a deposit.
const provider = setup({
  types: {
    context: {} as { hasFunds: boolean; chargeCount: number; paidByKey: Record<number, boolean> },
    events: {} as Received<Charge> | { type: 'deposit' },
    emitted: {} as Sent<Result | Webhook>,
  },
}).createMachine({
  context: { hasFunds: false, chargeCount: 0, paidByKey: {} },
  on: {
    deposit: { actions: assign({ hasFunds: true }) },
    charge: {
      actions: enqueueActions(({ context, event: { attempt, key }, enqueue }) => {
        const saved = key === null ? undefined : context.paidByKey[key];
        const isPaid = saved ?? context.hasFunds;
        enqueue.emit({ type: 'result', to: 'backend', attempt, isPaid });
        if (key !== null) enqueue.assign({ paidByKey: { ...context.paidByKey, [key]: isPaid } });
        if (isPaid && saved === undefined) {
          enqueue.assign({ chargeCount: context.chargeCount + 1 });
          enqueue.emit({ type: 'webhook', to: 'backend' });
        }
      }),
    },
  },
});

/** A payment whose attempt numbers keep growing. It has the bug unless you set `fixed`. */
export const walletTopup = defineProtocol({
  id: 'topup',
  parameters: { fixed: boolean() },
  roles: ({ fixed }) => ({
    browser: role(browser, { input: { fixed }, stimuli: ['submit'] }),
    backend: role(backend),
    provider: role(provider, { stimuli: ['deposit'] }),
  }),
  budgets: ({ fixed }) => (fixed ? { browser: { submit: 4 } } : undefined),
  properties: ({ invariant, leadsTo }) => ({
    noDoubleCharge: invariant(
      'the card is never charged twice',
      (view) => view.process('provider').context.chargeCount < 2,
    ),
    walletCredited: leadsTo('the user eventually gets credit for a charge', {
      whenever: (view) => view.process('provider').context.chargeCount > 0,
      eventually: (view) => view.process('backend').context.balance > 0,
    }),
  }),
});
