import { defineProtocol, role, send, withEvent, type Received, type Sent } from '#faultline';
import { connect } from '@nats-io/transport-node';
import { assign, setup } from 'xstate';
import {
  fileStorage,
  natsTransport,
  runProcess,
  tcpTransport,
  type Transport,
} from 'faultline/runtime';

type Order = { readonly type: 'order'; readonly order: string };

/** Notes each order in its durable data, and passes it on. */
const passOn = (to: string) =>
  setup({
    types: {
      input: {} as { readonly recovered: { readonly orders: readonly string[] } | undefined },
      context: {} as { readonly orders: readonly string[] },
      events: {} as Received<Order>,
      emitted: {} as Sent<Order>,
    },
    actions: {
      note: assign({
        orders: ({ context }, { order }: Order) => [...context.orders, order],
      }),
      pass: send(to, (_, { order }: Order) => ({ type: 'order', order })),
    },
  }).createMachine({
    context: ({ input }) => ({ orders: input.recovered?.orders ?? [] }),
    on: { order: { actions: [withEvent('note'), withEvent('pass')] } },
  });

/** Keeps the orders that have come back. */
const customer = setup({
  types: {
    input: {} as { readonly recovered: { readonly orders: readonly string[] } | undefined },
    context: {} as { readonly orders: readonly string[] },
    events: {} as { type: 'buy'; order: string } | Received<Order>,
    emitted: {} as Sent<Order>,
  },
  actions: {
    note: assign({ orders: ({ context }, { order }: Order) => [...context.orders, order] }),
    order: send('office', (_, { order }: { order: string }) => ({ type: 'order', order })),
  },
}).createMachine({
  context: ({ input }) => ({ orders: input.recovered?.orders ?? [] }),
  on: { buy: { actions: withEvent('order') }, order: { actions: withEvent('note') } },
});

const settings = { input: {}, durable: ['orders'] } as const;

/** Orders go from the customer to the office, to the warehouse, and back. */
export const shop = defineProtocol({
  id: 'shop',
  title: 'Shop',
  roles: () => ({
    customer: role(customer, { ...settings, stimuli: [{ type: 'buy', order: '1' }] }),
    office: role(passOn('warehouse'), settings),
    warehouse: role(passOn('customer'), settings),
  }),
});

/** The names of the processes. */
export const shopProcesses = ['customer', 'office', 'warehouse'] as const;

/** What a process is told when it starts. */
export interface ShopTask {
  readonly process: string;
  readonly folder: string;
  /** Addresses for TCP, or that of a NATS server. */
  readonly network: Readonly<Record<string, string>> | string;
  /** The milliseconds between two orders. */
  readonly orderEveryMs: number;
}

/** What a process tells. */
export type FromShop =
  | { readonly kind: 'ready' }
  /** An order was accepted, so it must arrive everywhere once. */
  | { readonly kind: 'accepted'; readonly order: string }
  /** An order has come back to the customer. */
  | { readonly kind: 'returned' }
  | { readonly kind: 'orders'; readonly orders: readonly string[] };

/** What a process is asked for: to order nothing more, or for the orders that it has. */
export type ToShop = 'stop' | 'orders';

async function transportOf(network: ShopTask['network']): Promise<Transport> {
  if (typeof network !== 'string') return tcpTransport({ addresses: network });
  const connection = await connect({
    servers: network,
    maxReconnectAttempts: -1,
    reconnectTimeWait: 500,
    timeout: 2000,
    waitOnFirstConnect: true,
  });
  return natsTransport({ connection, subject: 'shop' });
}

async function work({ process: id, folder, network, orderEveryMs }: ShopTask): Promise<void> {
  const tell = (message: FromShop) => process.send?.(message);
  process.on('disconnect', () => process.exit());
  const running = await runProcess({
    protocol: shop,
    process: id,
    transport: await transportOf(network),
    storage: fileStorage(`${folder}/${id}.log`),
    onEvent: ({ kind }) => {
      if (kind === 'received' && id === 'customer') tell({ kind: 'returned' });
    },
  });
  const shopping = { isOpen: id === 'customer' };
  process.on('message', (message: ToShop) => {
    if (message === 'stop') shopping.isOpen = false;
    else tell({ kind: 'orders', ...(running.state.context as { readonly orders: string[] }) });
  });
  tell({ kind: 'ready' });
  while (shopping.isOpen) {
    const order = `${process.pid}-${performance.now()}`;
    await running.send({ type: 'buy', order });
    tell({ kind: 'accepted', order });
    await new Promise((resolve) => setTimeout(resolve, orderEveryMs));
  }
}

const [, , task] = process.argv;
if (process.send !== undefined && task?.startsWith('{"process":') === true) {
  await work(JSON.parse(task) as ShopTask);
}
