import { runInThisContext } from 'node:vm';
import { defineProtocol, mutationEntry, role, type MutantResult, type Protocol } from '#faultline';
import { and, assign, createMachine, emit, fromPromise, setup, type AnyStateMachine } from 'xstate';

type Declared = Partial<Parameters<typeof defineProtocol>[0]>;

/** A protocol of one process, `it`, that must never be in a state with the tag `bad`. */
export function single(
  chart: AnyStateMachine,
  stimuli: readonly string[],
  more: Declared = {},
): Protocol {
  return defineProtocol({
    id: 'single',
    roles: () => ({ it: role(chart, { stimuli }) }),
    properties: ({ invariant }) => ({
      good: invariant('it is never bad', (view) => !view.process('it').hasTag('bad')),
    }),
    ...(more as object),
  });
}

export const bad = { tags: 'bad' };

export const count = assign({ count: ({ context }) => (context as { count: number }).count + 1 });

/** Has a place of every kind. */
export const everything = setup({
  types: { context: {} as { count: number } },
  guards: {
    isBelow: ({ context }, limit: number) => context.count < limit,
    isEven: ({ context }) => context.count % 2 === 0,
  },
  actions: { set: assign({ count: (_, value: number) => value }) },
  actors: { job: fromPromise(async () => 1) },
}).createMachine({
  context: { count: 0 },
  type: 'parallel',
  entry: { type: 'set', params: 1 },
  states: {
    left: {
      initial: { target: 'idle', actions: assign({ count: 2 }) } as never,
      on: { stop: '.over' },
      onDone: { actions: { type: 'set', params: 5 } },
      states: {
        idle: {
          exit: [
            { type: 'set', params: 2 },
            { type: 'set', params: 3 },
          ],
          on: {
            go: [
              { guard: and(['isEven', { type: 'isBelow', params: 3 }]), target: 'busy' },
              { target: 'over' },
            ],
            stop: undefined,
          },
        },
        busy: { invoke: { src: 'job', onDone: 'over' }, after: { 10: 'idle' } },
        over: { type: 'final' },
      },
    },
    right: {
      initial: 'low',
      states: {
        low: { always: { guard: ({ context }) => context.count > 8, target: 'high' } },
        high: bad,
      },
    },
  },
});

/** The server ignores a ping that it has seen, which its role declares obsolete. */
export const deduplicating = defineProtocol({
  id: 'deduplicating',
  roles: () => ({
    client: role(createMachine({ on: { go: { actions: emit({ type: 'ping', to: 'server' }) } } }), {
      stimuli: ['go'],
    }),
    server: role(
      createMachine({
        context: { count: 0 },
        on: {
          ping: {
            guard: ({ context }) => context.count === 0,
            actions: [count, emit({ type: 'pong', to: 'client' })],
          },
        },
      }) as AnyStateMachine,
      { obsolete: (context) => (context as { count: number }).count > 0 },
    ),
  }),
  network: { order: 'set' },
  properties: ({ invariant }) => ({
    once: invariant('it counts one ping', (view) => view.process('server').context.count <= 1),
  }),
});

/** The protocol with the entry of a mutant, as if it was pasted into the spec. */
export function withEntry(protocol: Protocol, mutant: MutantResult): Protocol {
  const { mutations } = defineProtocol({
    id: 'pasted',
    parameters: protocol.parameters,
    roles: () => ({}),
    properties: protocol.properties,
    mutations: runInThisContext(`({ ${mutationEntry(mutant)} })`) as never,
  });
  return { ...protocol, mutations };
}
