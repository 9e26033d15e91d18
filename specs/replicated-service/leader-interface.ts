import { defineProtocol, integer, processIds, role, withEvent } from '#faultline';
import type { AbstractState, ProcessId } from '#faultline';
import { assign, setup } from 'xstate';

/**
 * Any leader election, seen from outside. Candidates become leaders and step down. Each epoch has
 * at most one leader, but leaders of different epochs can exist at the same time.
 *
 * Source: Ongaro & Ousterhout 2014, fig. 3, Election Safety.
 */
const leadership = setup({
  types: {
    input: {} as { readonly candidates: readonly string[]; readonly epochs: number },
    context: {} as {
      /** The leader of each epoch, starting with epoch 1; `null` if there was none. */
      readonly leaders: readonly (string | null)[];
      /** The epoch in which each candidate leads; 0 if it doesn't. */
      readonly leading: Readonly<Record<string, number>>;
    },
    events: {} as
      | { type: 'becomeLeader' | 'winAndCrash'; readonly candidate: string; readonly epoch: number }
      | { type: 'stepDown'; readonly candidate: string },
  },
  guards: {
    // A leader can lead again in the same epoch if no other candidate has led in it.
    isFree: (
      { context: { leaders, leading } },
      { candidate, epoch }: { readonly candidate: string; readonly epoch: number },
    ) =>
      leading[candidate] === 0 && (leaders[epoch - 1] === null || leaders[epoch - 1] === candidate),
  },
  actions: {
    lead: assign(
      (
        { context: { leaders, leading } },
        { candidate, epoch }: { readonly candidate: string; readonly epoch: number },
      ) => ({
        leaders: leaders.map((leader, index) => (index === epoch - 1 ? candidate : leader)),
        leading: { ...leading, [candidate]: epoch },
      }),
    ),
    stepDown: assign({
      leading: ({ context: { leading } }, candidate: string) => ({ ...leading, [candidate]: 0 }),
    }),
  },
}).createMachine({
  id: 'leadership',
  context: ({ input: { candidates, epochs } }) => ({
    leaders: Array.from({ length: epochs }, () => null),
    leading: Object.fromEntries(candidates.map((candidate) => [candidate, 0])),
  }),
  initial: 'open',
  states: {
    open: {
      on: {
        becomeLeader: { guard: withEvent('isFree'), actions: withEvent('lead') },
        // A crash within the winning step uses up the epoch, although no state has its leader.
        winAndCrash: {
          guard: withEvent('isFree'),
          actions: [
            withEvent('lead'),
            { type: 'stepDown', params: ({ event }) => event.candidate },
          ],
        },
        stepDown: { actions: { type: 'stepDown', params: ({ event }) => event.candidate } },
      },
    },
  },
});

/** The interface of a leader election. An election protocol should refine it. */
export const leaderInterface = defineProtocol({
  id: 'leader-interface',
  title: 'Leader election (interface)',
  source: 'Ongaro & Ousterhout 2014, fig. 3',
  parameters: {
    candidates: integer({ min: 1, max: 5, default: 2, says: 'how many candidates' }),
    epochs: integer({ min: 1, max: 6, default: 2, says: 'the highest epoch' }),
  },
  roles: ({ candidates, epochs }) => {
    const ids = processIds('candidate', candidates);
    return {
      leadership: role(leadership, {
        input: { candidates: ids, epochs },
        stimuli: ids.flatMap((candidate) => [
          { type: 'stepDown' as const, candidate },
          ...(['becomeLeader', 'winAndCrash'] as const).flatMap((type) =>
            Array.from({ length: epochs }, (_, index) => ({ type, candidate, epoch: index + 1 })),
          ),
        ]),
      }),
    };
  },
});

/** The state of an election, for {@link asLeadership}. */
interface Leadership {
  /** All candidates, in the order of the interface. */
  readonly candidates: readonly ProcessId[];
  readonly epochs: number;
  /** The leader of each epoch, as a monitor has recorded it. */
  readonly elected: unknown;
  /** The processes that believe they lead, with their epochs. */
  readonly leading: readonly { readonly id: ProcessId; readonly epoch: number }[];
}

/**
 * Maps an election to a state of the interface.
 *
 * @example
 * refines('it elects leaders', leaderInterface, (view) => asLeadership({ … }))
 */
export function asLeadership({ candidates, epochs, elected, leading }: Leadership): AbstractState {
  const nameOf = (id: ProcessId) => `candidate${candidates.indexOf(id) + 1}`;
  const heard = new Map<string, unknown>(isObject(elected) ? Object.entries(elected) : []);
  const leaders = Array.from({ length: epochs }, (_, index) => heard.get(String(index + 1)));
  return {
    processes: {
      leadership: {
        state: 'open',
        context: {
          leaders: leaders.map((id) => (typeof id === 'string' ? nameOf(id) : null)),
          leading: Object.fromEntries(
            candidates.map((id) => [
              nameOf(id),
              leading.find((leader) => leader.id === id)?.epoch ?? 0,
            ]),
          ),
        },
      },
    },
  };
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}
