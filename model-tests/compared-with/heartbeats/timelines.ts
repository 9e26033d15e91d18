/**
 * Follows one session through a given sequence of ticks and faults, and tells whether it can have
 * expired.
 */
import { defineProtocol, modelOf, role, send, type Protocol } from 'faultline';
import { etcd } from 'faultline/specs/etcd';
import { Reference, type Action, type ReferenceState } from '#faultline/internal';
import { createMachine } from 'xstate';
import type { Heartbeats } from './session-models.ts';

/** A session that exists from the start. Durations are in ticks of one second. */
export interface SessionTerms {
  readonly server: 'own' | 'etcd';
  readonly sessionTicks: number;
  /** A third of the session by default. */
  readonly heartbeatTicks?: number;
  readonly delayMax: number;
  readonly partition?: 'held' | 'dropped' | undefined;
  readonly mayServerCrash?: boolean;
}

/** A tick, or a fault or a repair such as `pause client`. */
export type Moment =
  | 'tick'
  | `${'pause' | 'resume' | 'crash' | 'restart'} ${'client' | 'server'}`
  | 'partition'
  | 'heal';

const tick = 1000;

/** The protocol of a client that only holds its session. */
export function holdingProtocol(terms: SessionTerms, heartbeats: Heartbeats): Protocol {
  const { sessionTicks, heartbeatTicks, delayMax, partition } = terms;
  const ttl = sessionTicks * tick;
  const isImplicit = heartbeats === 'implicit';
  const interval = heartbeatTicks === undefined ? {} : { heartbeatMs: heartbeatTicks * tick };
  const beat = { target: 'beating', reenter: true, actions: send('server', { type: 'beat' }) };
  const client = createMachine({
    context: ({ input }: { input: object }) => ({ isNew: 'recovered' in input, mark: true }),
    initial: 'starting',
    states: {
      starting: {
        always: [
          { guard: ({ context }) => isImplicit || context.isNew, target: 'silent' },
          { target: 'beating' },
        ],
      },
      beating: { after: { [interval.heartbeatMs ?? ttl / 3]: beat } },
      silent: {},
    },
  });
  const own = createMachine(
    {
      initial: 'open',
      states: {
        open: { on: { beat: { target: 'open', reenter: true } }, after: { session: 'gone' } },
        gone: {},
      },
    },
    { delays: { session: ttl } },
  );
  const awaits = { session: () => ['client'] };
  const implicit = {
    own: () => role(own, { failures: ['session'], awaits, suspectsPaused: true, ...interval }),
    etcd: () => etcd({ sessions: ['client'], ttl, expiryLagMs: 0, ...interval }),
  };
  return defineProtocol({
    id: 'holding',
    roles: () => ({
      server: isImplicit ? implicit[terms.server]() : role(own),
      client: role(client, { durable: ['mark'] }),
    }),
    network: { order: 'set' },
    time: { timeouts: 'timed', tick, delayMax },
    faults: {
      crash: {
        max: 2,
        maxEach: 1,
        restart: true,
        ...(!terms.mayServerCrash && { roles: ['client'] }),
      },
      pause: { max: 3 },
      ...(partition && { partition: { max: 2, shapes: ['halves'], messages: partition } }),
    },
  });
}

/**
 * For each moment of a timeline, what the session can be just after it: `open`, `gone`, or
 * `gone open`.
 */
export function fatesOf(protocol: Protocol, timeline: readonly Moment[]): readonly string[] {
  const reference = new Reference(modelOf(protocol));
  const after = (states: Iterable<ReferenceState>, isWanted: (action: Action) => boolean) =>
    Iterator.from(states).flatMap((state) =>
      reference.successors(state).flatMap((step) => (isWanted(step.action) ? step.state : [])),
    );
  const withHiddenSteps = (found: Iterable<ReferenceState>) => {
    const all = new Map([...found].map((state) => [reference.key(state), state]));
    for (const state of after(all.values(), ({ kind }) => ['deliver', 'timeout'].includes(kind)))
      all.set(reference.key(state), state);
    return [...all.values()];
  };
  const isIdle = (state: ReferenceState) => {
    const kinds = reference.successors(state).map(({ action }) => action.kind);
    return !kinds.includes('tick') && !isHeldUp(state);
  };
  /** A tick that would change nothing is no step, so a state without a tick may be one of those. */
  const isHeldUp = ({ processes: [server, client], inFlight, partition }: ReferenceState) =>
    (!server!.paused && Object.values(server!.limits ?? {}).includes(0)) ||
    [server!, client!].some(
      ({ paused, ticks, declaration }) =>
        !paused && !declaration.failures && Object.values(ticks).some((left) => left <= 0),
    ) ||
    inFlight.some(({ due, to }) => {
      const { paused, wake } = to === 'server' ? server! : client!;
      return due === 0 && !paused && !wake && !partition;
    });
  let states = withHiddenSteps(reference.starts());
  return timeline.map((moment) => {
    const isMoment = (action: Action) =>
      moment === ('process' in action ? `${action.kind} ${action.process}` : action.kind);
    const idle = moment === 'tick' ? states.filter(isIdle) : [];
    states = withHiddenSteps([...after(states, isMoment), ...idle]);
    const fates = states.map(({ processes: [server] }) =>
      server!.state.timers.length > 0 ? 'open' : 'gone',
    );
    return [...new Set(fates)].sort().join(' ');
  });
}

/** So many ticks. */
export function ticks(count: number): readonly Moment[] {
  return Array<Moment>(count).fill('tick');
}
