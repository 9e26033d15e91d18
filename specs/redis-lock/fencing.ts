import { reply, withEvent, type Received, type Sent } from '#faultline';
import { assign, setup } from 'xstate';

/** Lock holder to resource: write, with this fencing token. */
export type Write = { readonly type: 'write'; readonly fence: number };

/** The write was applied. */
export type Ack = { readonly type: 'ack'; readonly fence: number };

/** The write was refused, because the resource has seen a greater fencing token. */
export type Stale = { readonly type: 'stale'; readonly fence: number };

/**
 * Whether a resource accepts this fencing token. An equal one is fine, since a holder may write
 * more than once.
 *
 * @param last - The fencing token of the last accepted request; 0 before the first.
 */
export function isFresh(last: number, fence: number): boolean {
  return fence >= last;
}

/** A resource that remembers the last fencing token it has accepted. */
interface Fenced {
  readonly context: { readonly last: number };
}

/** Whether no resource has accepted an older fencing token than before. */
export function areFenced(before: readonly Fenced[], after: readonly Fenced[]): boolean {
  return before.every(({ context: { last } }, index) => last <= (after[index]?.context.last ?? 0));
}

/** The part of a view that is needed here. */
interface View {
  inFlight(type: 'stale'): readonly unknown[];
}

/** Arguments for `reachable`: a resource refuses a write. */
export const comesLate = [
  'a write arrives so late that the resource refuses it',
  (view: View) => view.inFlight('stale').length > 0,
  { source: 'Kleppmann 2016, "Protecting a resource with a lock"' },
] as const;

/**
 * Transitions that check the fencing token before anything else. They refuse an old one, and store
 * a new one. Put them before the other transitions of a resource. The chart has to provide these
 * guards and actions.
 *
 * Source: Kleppmann 2016, "How to do distributed locking", section "Making the lock safe with
 * fencing".
 */
export const fencing = [
  { guard: 'isLate', actions: 'refuse' },
  { guard: 'isAhead', actions: ['storeFence', 'reprocess'] },
] as const;

/**
 * The storage that the lock protects. It checks the fencing token of each write, and refuses late
 * ones.
 *
 * Source: Kleppmann 2016, "How to do distributed locking", section "Making the lock safe with
 * fencing".
 * Left out: the content of the writes.
 */
export const resource = setup({
  types: {
    input: {} as { readonly recovered: { readonly last: number } | undefined },
    /** The fencing token of the last applied write; 0 before the first. It is durable. */
    context: {} as { readonly last: number },
    events: {} as Received<Write>,
    emitted: {} as Sent<Ack | Stale>,
  },
  guards: {
    isFresh: ({ context }, { fence }: { readonly fence: number }) => isFresh(context.last, fence),
  },
  actions: {
    apply: assign({ last: (_, { fence }: { readonly fence: number }) => fence }),
    accept: reply((_, { fence }: { readonly fence: number }) => ({ type: 'ack', fence })),
    refuse: reply((_, { fence }: { readonly fence: number }) => ({ type: 'stale', fence })),
  },
}).createMachine({
  id: 'resource',
  context: ({ input }) => ({ last: input.recovered?.last ?? 0 }),
  initial: 'ready',
  states: {
    ready: {
      on: {
        write: [
          { guard: withEvent('isFresh'), actions: [withEvent('apply'), withEvent('accept')] },
          { actions: withEvent('refuse') },
        ],
      },
    },
  },
});
