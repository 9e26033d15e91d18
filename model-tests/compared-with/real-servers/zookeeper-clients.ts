import { defineProtocol, role, strong, weak, type Protocol } from '#faultline';
import type { EventData } from '#faultline/internal';
import { ensemble } from 'faultline/specs/zookeeper';
import { createMachine, emit, type AnyStateMachine } from 'xstate';
import { parsePath } from '../../../specs/zookeeper/tree.ts';

type Failures = Pick<Parameters<typeof defineProtocol>[0], 'faults' | 'time' | 'network'>;

/** Sends a request in the session of a client. */
export const ask = (request: EventData) =>
  emit(({ context }) => ({ session: context.session as number, ...request, to: 'zk' }));

/** The request to create a node. */
export const create = (text: string, fields = {}) => {
  const { directory, name } = parsePath(text);
  return { type: 'create', directory, name, ...fields };
};

/**
 * Takes these locks one after another, and then closes its session. It starts again if the session
 * expires.
 */
function locker(...locks: readonly string[]): AnyStateMachine {
  const states = locks.flatMap((lock, index) => [
    [
      `take${index}`,
      {
        entry: ask(create(lock, { ephemeral: true })),
        on: { created: `take${index + 1}`, nodeExists: `wait${index}` },
      },
    ],
    [
      `wait${index}`,
      {
        entry: ask({ type: 'exists', path: parsePath(lock), watch: true }),
        on: { noNode: `take${index}`, nodeDeleted: `take${index}` },
      },
    ],
  ]);
  return createMachine({
    context: ({ input }: { input: object }) => input,
    // A process that restarts has forgotten its session.
    initial: 'starting',
    on: { sessionExpired: '.done' },
    states: {
      starting: {
        always: [
          { guard: ({ context }: { context: object }) => 'recovered' in context, target: 'done' },
          { target: 'take0' },
        ],
      },
      ...Object.fromEntries(states),
      [`take${locks.length}`]: { entry: ask({ type: 'close' }), on: { closed: 'done' } },
      done: { type: 'final' },
    },
  } as never);
}

/** Two clients take locks. The second one has to finish. */
export function locking(
  first: readonly string[],
  second: readonly string[],
  failures: Failures,
): Protocol {
  return defineProtocol({
    id: 'locks',
    roles: () => ({
      zk: ensemble({ clients: ['ann', 'bob'] }),
      ann: role(locker(...first), { input: { session: 1 } }),
      bob: role(locker(...second), { input: { session: 2 } }),
    }),
    ...(failures as object),
    properties: ({ eventually, deadlockFree }) => ({
      finishes: eventually('bob finishes', (view) => view.process('bob').done),
      strongly: eventually('bob finishes', (view) => view.process('bob').done, {
        fairness: [weak('deliver'), weak('answer'), weak('tick'), strong('timeout')],
      }),
      noHang: deadlockFree('bob is not stuck', { ends: (view) => view.process('bob').done }),
    }),
  });
}

export const times = {
  nondeterministic: { timeouts: 'nondeterministic' },
  accurate: { timeouts: 'accurate' },
  timed: { timeouts: 'timed', tick: 15 },
  'timed with bounded delays': { timeouts: 'timed', tick: 15, delayMax: 1 },
} as const;

const shapes = [[['ann'], ['zk']]];
/** What can happen to the first client. */
export const faults = {
  crashes: { crash: { roles: ['ann'], max: 1 } },
  restarts: { crash: { roles: ['ann'], max: 1, restart: true } },
  'is paused': { pause: { roles: ['ann'], max: 1 } },
  'is cut off': { partition: { max: 1, shapes, heal: false } },
} as const;
