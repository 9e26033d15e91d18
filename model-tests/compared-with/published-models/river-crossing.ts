import { defineProtocol, integer, role } from '#faultline';
import { assign, setup } from 'xstate';
import { indices } from './lists.ts';

/** The people on the starting bank, and whether the boat is there. */
interface Bank {
  readonly pairs: number;
  readonly missionaries: number;
  readonly cannibals: number;
  readonly isBoatHere: boolean;
}

interface Crossing {
  readonly type: 'cross';
  readonly missionaries: number;
  readonly cannibals: number;
}

/** The starting bank after the boat crosses in either direction. */
function after(bank: Bank, { missionaries, cannibals }: Crossing): Bank {
  const sign = bank.isBoatHere ? -1 : 1;
  return {
    ...bank,
    missionaries: bank.missionaries + sign * missionaries,
    cannibals: bank.cannibals + sign * cannibals,
    isBoatHere: !bank.isBoatHere,
  };
}

/** Whether the counts are possible and no missionary is outnumbered on either bank. */
function isAllowed({ pairs, missionaries, cannibals }: Bank): boolean {
  const isInRange = [missionaries, cannibals].every((count) => count >= 0 && count <= pairs);
  return isInRange && (missionaries === 0 || missionaries === pairs || missionaries === cannibals);
}

const river = setup({
  types: { input: {} as Bank, context: {} as Bank, events: {} as Crossing },
}).createMachine({
  id: 'river',
  context: ({ input }) => input,
  on: {
    cross: {
      guard: ({ context, event }) => isAllowed(after(context, event)),
      actions: assign(({ context, event }) => after(context, event)),
    },
  },
});

/**
 * Equal numbers of missionaries and cannibals cross a river. Missionaries must never be outnumbered
 * on a bank.
 */
export const riverCrossing = defineProtocol({
  id: 'published-river-crossing',
  title: 'Missionaries and cannibals',
  source: 'Pressman & Singmaster 1989',
  parameters: {
    pairs: integer({ min: 1, max: 9, default: 3, says: 'people of each kind' }),
    seats: integer({ min: 1, max: 4, default: 2, says: 'seats in the boat' }),
  },
  roles: ({ pairs, seats }) => ({
    river: role(river, {
      input: { pairs, missionaries: pairs, cannibals: pairs, isBoatHere: true },
      stimuli: indices(seats + 1).flatMap((missionaries) =>
        indices(seats + 1 - missionaries)
          .filter((cannibals) => missionaries + cannibals > 0)
          .map((cannibals) => ({ type: 'cross' as const, missionaries, cannibals })),
      ),
    }),
  }),
  properties: ({ reachable }) => ({
    crossed: reachable('everyone is on the other side', (view) => {
      const { missionaries, cannibals } = view.process('river').context;
      return missionaries === 0 && cannibals === 0;
    }),
  }),
});
