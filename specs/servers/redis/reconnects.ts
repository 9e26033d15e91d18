/**
 * The connections that a failover breaks. A role can't take back a reply that is in flight, so the
 * failure `disconnect` comes first: the client's requests then run without replies. The failover
 * follows, and the client library sends these requests again. Both steps are timers of 0 ms,
 * because a stimulus wouldn't be fair.
 *
 * Source: ioredis 5, the option `autoResendUnfulfilledCommands`.
 */
import { alterChart, type ProcessId, type Received } from '#faultline';
import type { AnyStateMachine, EventObject } from 'xstate';
import { redisAction, type RedisContext, type RedisStep } from './datasets.ts';
import type { RedisRequest } from './role.ts';
import type { Token } from '../../redis-lock/spec.ts';

/**
 * The connection of a blocked client breaks. Without `client`, the connection of the next request
 * breaks.
 */
export interface RedisDisconnect {
  readonly type: 'disconnect';
  readonly client?: ProcessId;
}

/** A connection that a failover breaks. */
export interface BrokenConnection {
  readonly from: ProcessId;
  /** The requests without a reply, oldest first. */
  readonly requests: readonly Received<RedisRequest>[];
  /**
   * The ID of the timer with which the library resends the next request. It starts at the failover,
   * and new requests wait for it.
   */
  readonly timer?: string;
  /** Whether the client still looks for the new primary. Its `timer` only starts after that. */
  readonly isOffline?: true;
}

/** Whether a client hasn't found the new primary yet: see `outages.ts`. */
export function isCutOff({ reconnected }: RedisContext, client: ProcessId): boolean {
  return reconnected !== undefined && !Object.hasOwn(reconnected, client);
}

/** Whether a client gets no replies. */
export function isDisconnected(
  { unanswered = [] }: Pick<RedisContext, 'unanswered'>,
  client: ProcessId,
): boolean {
  return unanswered.some(({ from, timer }) => from === client && timer === undefined);
}

/** The clients that get no replies. */
export function disconnectedIn({ unanswered = [] }: RedisContext): readonly ProcessId[] {
  return unanswered.filter(({ timer }) => timer === undefined).map(({ from }) => from);
}

/** Whether a client's library still has to resend some requests. */
export function hasUnanswered({ unanswered = [] }: RedisContext, client: ProcessId): boolean {
  return unanswered.some(({ from }) => from === client);
}

/** A connection can only break if a failover can follow. */
export function disconnectStimuli(context: RedisContext): readonly RedisDisconnect[] {
  const { replicas = [], blocked = [], nextFailure } = context;
  if (replicas.length === 0 || nextFailure !== undefined) return [];
  const waiting = new Set(
    blocked.map(({ from }) => from).filter((from) => !hasUnanswered(context, from)),
  );
  return [
    { type: 'disconnect' },
    ...[...waiting].map((client) => ({ type: 'disconnect', client }) as const),
  ];
}

/** A server whose connections can break. */
export function withReconnects(chart: AnyStateMachine): AnyStateMachine {
  const answer = (type: 'ok' | 'nil' | 'extended' | 'notExtended') =>
    redisAction<Received<EventObject & { readonly token: Token }>>(
      ({ context, event, enqueue }) => {
        const { from: to, token } = event;
        const reply = { type, to, token, ...(type === 'ok' && { fence: context.fence }) };
        if (!isDisconnected(context, to)) enqueue.emit(reply);
      },
    );
  const answering = chart.provide({
    actions: {
      answerOk: answer('ok'),
      answerNil: answer('nil'),
      answerExtended: answer('extended'),
      answerNotExtended: answer('notExtended'),
    },
  });
  return alterChart(answering, {
    entry: [chart.config.entry ?? [], restartTimers].flat(),
    on: { disconnect: { actions: disconnect }, reconnect: { actions: reconnect } },
  });
}

const disconnect = redisAction<RedisDisconnect>((step) => {
  const { client } = step.event;
  if (client === undefined) return step.enqueue.assign({ nextFailure: 'disconnect' });
  const { unanswered = [] } = step.context;
  setUnanswered(step, [...unanswered, { from: client, requests: popsOf(step.context, client) }]);
});

/** The blocked pops of a client, as requests. */
function popsOf({ blocked = [] }: RedisContext, client: ProcessId) {
  return blocked
    .filter(({ from }) => from === client)
    .map(({ timer: _timer, ...pop }) => ({ type: 'command', ...pop }) as const);
}

/**
 * Lets the current primary execute some requests, unless their client waits to reconnect. A broken
 * connection keeps them.
 */
export function sendToPrimary(
  step: RedisStep,
  from: ProcessId,
  requests: readonly Received<RedisRequest>[],
): void {
  const { unanswered = [], nextFailure } = step.context;
  const broken = unanswered.find((one) => one.from === from);
  if (broken === undefined && isCutOff(step.context, from)) {
    const [timer = ''] = freeTimers(unanswered);
    setUnanswered(step, [...unanswered, { from, requests, timer, isOffline: true }]);
    return;
  }
  if (broken !== undefined) {
    const longer = { ...broken, requests: [...broken.requests, ...requests] };
    setUnanswered(step, unanswered.with(unanswered.indexOf(broken), longer));
  } else if (nextFailure === 'disconnect') {
    step.enqueue.assign({ nextFailure: undefined });
    const waiting = [...popsOf(step.context, from), ...requests];
    setUnanswered(step, [...unanswered, { from, requests: waiting }]);
  }
  if (broken?.timer !== undefined) return;
  for (const request of requests) step.enqueue.raise({ ...request, isRouted: true });
}

/** The action of a failover that ends the broken connections, with their blocked pops. */
export function breakConnections(resends: boolean) {
  return redisAction((step) => {
    const { context, enqueue } = step;
    const { unanswered = [], blocked = [] } = context;
    if (context.nextFailure !== undefined) enqueue.assign({ nextFailure: undefined });
    if (unanswered.length === 0) return;
    const ended = blocked.filter(({ from }) => isDisconnected(context, from));
    for (const { timer } of ended) if (timer !== undefined) enqueue.cancel(timer);
    if (ended.length > 0)
      enqueue.assign({ blocked: blocked.filter((pop) => !ended.includes(pop)) });
    // Even a library that resends nothing sends the requests that have waited for a connection.
    const kept = unanswered.filter(({ timer }) => resends || timer !== undefined);
    setUnanswered(step, withTimers(kept));
  });
}

function withTimers(connections: readonly BrokenConnection[]): readonly BrokenConnection[] {
  const free = freeTimers(connections);
  return connections.map((one) => ({ ...one, timer: one.timer ?? free.shift() ?? '' }));
}

/**
 * Enough unused timers for these connections and one more. Numbers keep the names of symmetric
 * clients out of the timers.
 */
function freeTimers(connections: readonly BrokenConnection[]): string[] {
  const all = Array.from({ length: connections.length + 1 }, (_, at) => `reconnect ${at + 1}`);
  return all.filter((id) => connections.every(({ timer }) => timer !== id));
}

const reconnect = redisAction<{ readonly type: 'reconnect'; readonly timer: string }>((step) => {
  const { context, event, enqueue } = step;
  const { unanswered = [], nextFailure } = context;
  const broken = unanswered.find(({ timer }) => timer === event.timer);
  if (broken === undefined) return;
  const others = unanswered.filter((one) => one !== broken);
  const ended = { context: { ...context, unanswered: others }, enqueue };
  enqueue.assign({ unanswered: others });
  // One request at a time lets other steps come between them. If the connection breaks again, it
  // keeps all of them.
  const count = nextFailure === 'disconnect' ? broken.requests.length : 1;
  const requests = broken.requests.slice(count);
  if (requests.length > 0) setUnanswered(ended, [...others, { ...broken, requests }]);
  sendToPrimary(ended, broken.from, broken.requests.slice(0, count));
});

/** The action for a client that has restarted: its new library resends nothing. */
export const forgetUnanswered = redisAction<Received<EventObject>>((step) => {
  const { unanswered = [] } = step.context;
  const others = unanswered.filter(({ from }) => from !== step.event.from);
  if (others.length < unanswered.length) setUnanswered(step, others);
});

const restartTimers = redisAction(({ context, enqueue }) => {
  const { unanswered = [] } = context;
  if (unanswered.length > 0)
    setUnanswered({ context: { ...context, unanswered: [] }, enqueue }, unanswered);
});

/**
 * Changes the broken connections, and keeps a timer running for the next step of each: the
 * failover, or the reconnect.
 */
export function setUnanswered(
  { context, enqueue }: RedisStep,
  unanswered: readonly BrokenConnection[],
): void {
  const timersOf = (all: readonly BrokenConnection[] = []) =>
    new Set(all.filter(({ isOffline }) => !isOffline).map(({ timer = 'promotion' }) => timer));
  const was = timersOf(context.unanswered);
  const is = timersOf(unanswered);
  enqueue.assign({ unanswered });
  for (const timer of was) if (!is.has(timer)) enqueue.cancel(timer);
  for (const timer of is) {
    const event = timer === 'promotion' ? { type: 'failover' } : { type: 'reconnect', timer };
    if (!was.has(timer)) enqueue.raise(event, { id: timer, delay: 0 });
  }
}
