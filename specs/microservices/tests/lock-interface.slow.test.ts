import {
  checkSync,
  defineProtocol,
  integer,
  processIds,
  propertiesFor,
  role,
  withEvent,
} from '#faultline';
import type { AbstractState, Protocol, ViewOf } from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, setup } from 'xstate';
import type { roles as etcdRoles } from '../../etcd-lock/spec.ts';
import { etcdLock } from '../../etcd-lock/spec.ts';
import { redisLock, type roles as redisRoles } from '../../redis-lock/spec.ts';
import type { roles as zookeeperRoles } from '../../zookeeper-lock/spec.ts';
import { zookeeperLock } from '../../zookeeper-lock/spec.ts';
import { microservices, type roles as ownRoles } from '../spec.ts';

/** The holder of the lock, and its fencing token. */
interface Grant {
  readonly holder: string;
  readonly fence: number;
}

/** All later requests get a fencing token that is at least this one. */
interface Next {
  readonly next: number;
}

/**
 * Any lock with fencing tokens, seen from outside. It has one holder at a time, with increasing
 * tokens, and becomes free when it expires or is released. A queue passes it on in one step. Some
 * tokens are never used.
 *
 * Source: Kleppmann 2016, "Making the lock safe with fencing".
 */
const lockAutomaton = setup({
  types: {
    context: {} as Next & {
      readonly holder: string | null;
      /** The fencing token of the holder; 0 if there is none. */
      readonly fence: number;
    },
    events: {} as
      ({ type: 'grant' } & Grant & Next) | ({ type: 'free' } & Next) | ({ type: 'skip' } & Next),
  },
  guards: {
    // Waiting clients already have their tokens, in order.
    isGreater: ({ context }, { fence, next }: Grant & Next) =>
      fence > context.fence && fence < next && context.next <= next,
    isNew: ({ context }, { fence, next }: Grant & Next) => fence >= context.next && fence < next,
    isLater: ({ context }, { next }: Next) => context.next <= next,
  },
  actions: {
    assignLock: assign((_, { holder, fence, next }: Grant & Next) => ({ holder, fence, next })),
    free: assign((_, { next }: Next) => ({ holder: null, fence: 0, next })),
    skip: assign((_, { next }: Next) => ({ next })),
  },
}).createMachine({
  id: 'lockAutomaton',
  context: { holder: null, fence: 0, next: 1 },
  initial: 'free',
  on: {
    skip: { guard: withEvent('isLater'), actions: withEvent('skip') },
  },
  states: {
    free: {
      on: {
        grant: { guard: withEvent('isNew'), target: 'held', actions: withEvent('assignLock') },
      },
    },
    held: {
      on: {
        grant: { guard: withEvent('isGreater'), actions: withEvent('assignLock') },
        free: { guard: withEvent('isLater'), target: 'free', actions: withEvent('free') },
      },
    },
  },
});

/** The interface of a lock with fencing tokens. A lock protocol should refine it. */
const lockInterface = defineProtocol({
  id: 'lock-interface',
  title: 'Lock with fencing tokens (interface)',
  source: 'Kleppmann 2016',
  parameters: {
    clients: integer({ min: 1, max: 4, default: 2, says: 'how many clients' }),
    fences: integer({ min: 1, max: 12, default: 3, says: 'the highest fencing token issued' }),
  },
  roles: ({ clients, fences }) => {
    const numbers = Array.from({ length: fences }, (_, index) => index + 1);
    return {
      lock: role(lockAutomaton, {
        stimuli: numbers.flatMap((number) => [
          { type: 'free' as const, next: number + 1 },
          { type: 'skip' as const, next: number + 1 },
          ...processIds('client', clients).flatMap((holder) =>
            numbers.slice(0, number).map((fence) => {
              return { type: 'grant' as const, holder, fence, next: number + 1 };
            }),
          ),
        ]),
      }),
    };
  },
});

/**
 * Maps a lock to a state of the interface.
 *
 * @param next - The fencing token that the next request would get.
 *
 * @example
 * refines('it is a lock', lockInterface, (view) => asLock({ holder: 'client1', fence: 1 }, 2))
 */
function asLock(grant: Grant | null, next: number): AbstractState {
  const { holder, fence } = grant ?? { holder: null, fence: 0 };
  const state = grant === null ? 'free' : 'held';
  return { processes: { lock: { state, context: { holder, fence, next } } } };
}

const says = 'it implements a lock with fencing tokens';
const bounds = { parameters: () => ({ clients: 2, fences: 5 }) };

const own = propertiesFor<typeof ownRoles>().refines(
  says,
  lockInterface,
  (view: ViewOf<typeof ownRoles>) => {
    const { holder, fence } = view.process('lock').context;
    const named = holder?.replace('worker', 'client');
    return asLock(named === undefined ? null : { holder: named, fence }, fence + 1);
  },
  bounds,
);

const redis = propertiesFor<typeof redisRoles>().refines(
  says,
  lockInterface,
  (view) => {
    const { key, fence } = view.process('server').context;
    return asLock(key && { holder: key.client, fence }, fence + 1);
  },
  bounds,
);

// The client with the first node has the lock, whether or not it knows. Node numbers count from 0.
const zookeeper = propertiesFor<typeof zookeeperRoles>().refines(
  says,
  lockInterface,
  (view) => {
    const { nodes, creates, sessions } = view.process('service').context;
    const [first] = nodes.filter(({ path }) => path.directory === 'lock');
    const owner = sessions.find(({ id }) => id === first?.ephemeralOwner);
    const grant = owner && { holder: owner.client, fence: (first?.path.sequence ?? 0) + 1 };
    return asLock(grant ?? null, (creates.lock ?? 0) + 1);
  },
  bounds,
);

// The client with the oldest key has the lock, whether or not it knows. Deleting a key also takes a
// revision, and a new store has the revision 1.
const etcd = propertiesFor<typeof etcdRoles>().refines(
  says,
  lockInterface,
  (view) => {
    const { keys, revision } = view.process('server').context.store;
    const [first] = keys.filter(({ key }) => key[0] === 'lock');
    const grant = first && { holder: String(first.lease), fence: first.createRevision - 1 };
    return asLock(grant ?? null, revision);
  },
  { parameters: () => ({ clients: 2, fences: 12 }) },
);

/** The protocol, with the refinement of the lock as its only property. */
function asOne(protocol: Protocol, refined: typeof own): Protocol {
  return {
    ...protocol,
    properties: { refined },
    monitorsFor: () => ({}),
    expectationsFor: () => ({}),
    mutations: {},
  };
}

describe('Lock with fencing tokens (interface)', () => {
  it.each([
    // Only this protocol has a constraint, on its fencing tokens.
    ['of the microservices', microservices, own, 'holds in bounds'],
    ['of Redis', redisLock, redis, 'holds'],
    ['of ZooKeeper', zookeeperLock, zookeeper, 'holds'],
    ['of etcd', etcdLock, etcd, 'holds'],
  ] as const)('is implemented by the lock %s', (_, protocol, refined, verdict) => {
    const [result] = checkSync(asOne(protocol, refined), { size: 'tiny' }).properties;
    expect(result?.verdict).toBe(verdict);
  });

  it('is violated by a Redis server that loses the key and the fencing token', () => {
    const crash = { roles: ['server'], max: 1, restart: true, amnesia: 1 } as const;
    const [result] = checkSync(asOne(redisLock, redis), { faults: { crash } }).properties;
    expect(result?.verdict).toBe('violated');
  });
});
