import { defineProtocol, integer, role } from '#faultline';
import { assign, setup } from 'xstate';
import { indices } from './lists.ts';

/**
 * A shared counter and, for each of two processes, the value it has read and its remaining
 * increments.
 */
interface Race {
  readonly n: number;
  readonly read: readonly (number | null)[];
  readonly left: readonly number[];
}

interface Event {
  readonly type: 'read' | 'write';
  readonly by: number;
}

const race = setup({
  types: {
    input: {} as { readonly times: number },
    context: {} as Race,
    events: {} as Event,
  },
  guards: {
    canRead: ({ context: { read, left }, event: { by } }) => read[by] === null && left[by] !== 0,
    hasRead: ({ context: { read }, event: { by } }) => read[by] !== null,
  },
}).createMachine({
  id: 'race',
  context: ({ input: { times } }) => ({ n: 0, read: [null, null], left: [times, times] }),
  on: {
    read: {
      guard: 'canRead',
      actions: assign({ read: ({ context, event }) => context.read.with(event.by, context.n) }),
    },
    write: {
      guard: 'hasRead',
      actions: assign(({ context: { read, left }, event: { by } }) => ({
        n: read[by]! + 1,
        read: read.with(by, null),
        left: left.with(by, left[by]! - 1),
      })),
    },
  },
});

/**
 * Two processes that each increment a shared counter several times, with a separate read and write.
 */
export const racingCounters = defineProtocol({
  id: 'published-racing-counters',
  title: 'Two processes that increment a counter',
  source: 'Ben-Ari 2008',
  parameters: { times: integer({ min: 1, max: 10, default: 10, says: 'increments per process' }) },
  roles: ({ times }) => ({
    race: role(race, {
      input: { times },
      stimuli: indices(2).flatMap((by) =>
        (['read', 'write'] as const).map((type) => ({ type, by })),
      ),
    }),
  }),
  properties: ({ reachable }) => ({
    endsWithAll: reachable('no increment is lost', (view) => {
      const { n, left } = view.process('race').context;
      return left.every((count) => count === 0) && n === 2 * view.parameters.times;
    }),
    endsWithTwo: reachable('the final value is 2', (view) => {
      const { n, left } = view.process('race').context;
      return left.every((count) => count === 0) && n === 2;
    }),
    endsWithOne: reachable('the final value is 1', (view) => {
      const { n, left } = view.process('race').context;
      return left.every((count) => count === 0) && n === 1;
    }),
  }),
});
