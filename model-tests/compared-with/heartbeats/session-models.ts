/**
 * One session service in two forms: with Faultline's implicit heartbeats, and with heartbeats as
 * messages and timers.
 */
import { defineProtocol, role, send, type Faults, type Protocol } from 'faultline';
import { etcd, unguarded } from 'faultline/specs/etcd';
import { assign, createMachine, enqueueActions } from 'xstate';
import type { EventData, Role } from '#faultline/internal';

/**
 * What a client does next. Each life can `open` a session of its own. `touch` is a single
 * keep-alive for the session of a life, and `probe` only asks whether that session exists.
 */
export type Operation =
  | { readonly kind: 'open' }
  | { readonly kind: 'touch' | 'probe'; readonly life: number }
  | { readonly kind: 'wait'; readonly ticks: number };

/** A client's operations in each of its two lives, and what can crash. */
export interface SessionSketch {
  readonly server: keyof typeof services;
  readonly lives: readonly (readonly Operation[])[];
  readonly mayServerCrash: boolean;
  readonly cutsBroadcast: boolean;
}

/** Whether the client's chart sends the heartbeats. */
export type Heartbeats = 'implicit' | 'explicit';

/** In ticks of one second. */
export const sessionTicks = 3;
export const delayMax = 1;

const tick = 1000;

interface Service {
  readonly role: (heartbeats: Heartbeats) => Role;
  readonly open: (session: string, heartbeats: Heartbeats) => object;
  readonly touch: (session: string) => object;
  readonly probe: (session: string) => object;
}

const ownService: Service = {
  role: (heartbeats) =>
    role(ownServer, {
      durable: ['sessions'],
      ...(heartbeats === 'implicit' && {
        failures: ['session *'],
        awaits: { 'session *': () => ['client'] },
      }),
    }),
  open: (session) => ({ type: 'open', session }),
  touch: (session) => ({ type: 'touch', session }),
  probe: (session) => ({ type: 'probe', session }),
};

const services = {
  own: ownService,
  etcd: {
    role: () => etcd({ ttl: sessionTicks * tick, expiryLagMs: 0 }),
    open: (lease, heartbeats) => ({
      type: 'leaseGrant',
      lease,
      keepAlive: heartbeats === 'implicit',
    }),
    touch: (lease) => ({ type: 'leaseKeepAlive', lease }),
    probe: (lease) => unguarded(0, [{ kind: 'put', key: ['probe'], value: 0, lease }]),
  },
} satisfies Record<string, Service>;

interface ServerTypes {
  context: { sessions: readonly string[] };
  events: { type: string; session: string; call?: number };
}

const timerOf = (session: string) =>
  [
    { type: 'expire', session },
    { id: `session ${session}`, delay: sessionTicks * tick },
  ] as const;

const ownServer = createMachine({
  types: {} as ServerTypes,
  context: ({ input }) => ({ sessions: [], ...(input as { recovered?: object })?.recovered }),
  entry: enqueueActions(({ context, enqueue }) => {
    for (const session of context.sessions) enqueue.raise(...timerOf(session));
  }),
  on: {
    expire: {
      actions: assign({
        sessions: ({ context, event }) => context.sessions.filter((one) => one !== event.session),
      }),
    },
    '*': {
      actions: enqueueActions(({ context, event: { type, session, call }, enqueue }) => {
        const exists = context.sessions.includes(session);
        const isNew = type === 'open' && !exists;
        if (isNew) enqueue.assign({ sessions: [...context.sessions, session].sort() });
        if (isNew || (type === 'touch' && exists)) {
          enqueue.cancel(`session ${session}`);
          enqueue.raise(...timerOf(session));
        }
        const answer = { type: exists ? 'alive' : 'gone', to: 'client', call };
        if (call !== undefined) enqueue.emit(answer);
      }),
    },
  },
});

interface ClientContext {
  readonly life: number;
  /** The index of its current operation. */
  readonly at: number;
  /** The types of the replies in all lives. */
  readonly log: readonly string[];
}

function clientOf({ server, lives }: SessionSketch, heartbeats: Heartbeats) {
  const service: Service = services[server];
  const currentIn = ({ life, at }: ClientContext) => lives[life]?.[at];
  const callOf = ({ life, at }: ClientContext) => 10 * life + at + 1;
  const requestIn = (context: ClientContext) => {
    const operation = currentIn(context) as Exclude<Operation, { kind: 'wait' }>;
    const request =
      operation.kind === 'open'
        ? service.open(`life${context.life}`, heartbeats)
        : service[operation.kind](`life${operation.life}`);
    return { ...request, call: callOf(context) } as unknown as EventData;
  };
  type Step = { context: ClientContext; event: EventData };
  const is = (kind: string) => (step: Step) => currentIn(step.context)?.kind === kind;
  const next = assign({ at: ({ context }: Step) => context.at + 1 });
  const script = {
    initial: 'choosing',
    states: {
      choosing: {
        always: [
          { guard: ({ context }: Step) => currentIn(context) === undefined, target: 'done' },
          { guard: is('wait'), target: 'waiting' },
          { target: 'asking' },
        ],
      },
      waiting: { after: { wait: { target: 'choosing', actions: next } } },
      asking: {
        entry: send('server', ({ context }) => requestIn(context as ClientContext)),
        on: {
          '*': {
            guard: ({ context, event }: Step) => event.call === callOf(context),
            target: 'choosing',
            actions: [
              assign({
                log: ({ context, event }: Step) => [
                  ...context.log,
                  `${callOf(context)} ${event.type}`,
                ],
              }),
              next,
            ],
          },
        },
      },
      done: {},
    },
  };
  const beat = send('server', ({ context }) => service.touch(`life${context.life}`) as EventData);
  const beats = {
    initial: 'silent',
    states: {
      silent: { always: { guard: is('open'), target: 'beating' } },
      beating: { after: { [tick]: { target: 'beating', reenter: true, actions: beat } } },
    },
  };
  const context = ({ input }: { input?: { recovered?: Partial<ClientContext> } }) => {
    const { life = -1, log = [] } = input?.recovered ?? {};
    return { life: input?.recovered === undefined ? 0 : Math.max(life, 0) + 1, at: 0, log };
  };
  const wait = ({ context }: Step) => (currentIn(context) as { ticks: number }).ticks * tick;
  const states = heartbeats === 'explicit' ? { script, beats } : { script };
  return createMachine(
    { context, type: 'parallel', states } as never,
    { delays: { wait } } as never,
  );
}

/** The protocol of a sketch. The client's `log` is its outcome. */
export function sessionProtocol(sketch: SessionSketch, heartbeats: Heartbeats): Protocol {
  const { server, mayServerCrash, cutsBroadcast } = sketch;
  const crash: Faults['crash'] = {
    max: 2,
    maxEach: 1,
    restart: true,
    cutsBroadcast,
    processes: mayServerCrash ? ['client', 'server'] : ['client'],
  };
  return defineProtocol({
    id: 'sessions',
    roles: () => ({
      server: services[server].role(heartbeats),
      client: role(clientOf(sketch, heartbeats), { durable: ['life', 'log'] }),
    }),
    // A set keeps the heartbeats from piling up while the server is down.
    network: { order: 'set' },
    time: { timeouts: 'timed', tick, delayMax },
    faults: { crash },
  });
}
