import { defineProtocol, integer, processIds, role } from '#faultline';
import type { AbstractState, ValuesOf, ViewOf } from '#faultline';
import { assign, setup } from 'xstate';
import { looks, sentences } from './lab/looks.ts';
import { mutations } from './mutations.ts';
import { isAllowed } from '../helpers/possible-faults.ts';

export { consensusMonitors } from './monitors.ts';

/** The value of each slot; `null` while it is open. */
type Slots = readonly (string | null)[];

/**
 * A log of slots. Each slot is open until a value is chosen for it.
 *
 * Source: Lamport, Consensus.tla, action Next, for each slot.
 */
const log = setup({
  types: {
    input: {} as { readonly slots: number },
    context: {} as { readonly chosen: Slots },
    events: {} as { type: 'choose'; readonly values: Slots },
  },
  guards: {
    areOpen: ({ context: { chosen } }, values: Slots) =>
      values.every((value, index) => value === null || chosen[index] === null),
  },
  actions: {
    fillSlots: assign({
      chosen: ({ context: { chosen } }, values: Slots) =>
        chosen.map((present, index) => values[index] ?? present),
    }),
  },
}).createMachine({
  id: 'log',
  context: ({ input: { slots } }) => ({ chosen: Array.from({ length: slots }, () => null) }),
  initial: 'growing',
  states: {
    growing: {
      on: {
        choose: {
          guard: { type: 'areOpen', params: ({ event }) => event.values },
          actions: { type: 'fillSlots', params: ({ event }) => event.values },
        },
      },
    },
  },
});

const parameters = {
  slots: integer({ min: 1, max: 4, says: 'how many slots the log has' }),
  values: integer({ min: 1, max: 9, default: 2, says: 'how many values may be chosen' }),
};

/**
 * One process stands for the whole log. Choices are stimuli, because no process makes them here.
 */
export const roles = ({ slots, values }: ValuesOf<typeof parameters>) => ({
  log: role(log, {
    input: { slots },
    stimuli: choices(slots, valueNames(values)).map((chosen) => {
      return { type: 'choose' as const, values: chosen };
    }),
  }),
});

/** All ways to choose values for one or more slots at once. */
function choices(slots: number, values: readonly string[]): readonly Slots[] {
  const contents = [null, ...values];
  const all = Array.from({ length: slots }).reduce<readonly Slots[]>(
    (shorter) => shorter.flatMap((start) => contents.map((value) => [...start, value])),
    [[]],
  );
  return all.filter((slotsOfOne) => slotsOfOne.some((value) => value !== null));
}

const chosenIn = (view: ViewOf<typeof roles>) => view.process('log').context.chosen;

/**
 * Consensus: for each slot of a log, at most one value is chosen, forever. Paxos and Raft implement
 * it.
 *
 * Differs: the source has only one slot. A step can fill several slots, because one message can
 * report several entries of a log.
 */
export const consensus = defineProtocol({
  id: 'consensus',
  title: 'Consensus',
  about:
    'Consensus is the problem that Paxos and Raft solve: several processes propose values, and exactly one of them is chosen, forever. A log repeats this for each slot. This spec states the problem without processes, messages or failures. Its state is what has been chosen so far. A protocol is correct if each of its steps is a step of this spec, or changes nothing here.',
  source: 'Lamport, Consensus.tla',
  parameters,
  sizes: {
    tiny: { slots: 1, values: 2 },
    small: { slots: 2, values: 2 },
    medium: { slots: 3, values: 3 },
    large: { slots: 4, values: 3 },
  },
  roles,
  faults: { crash: { roles: [], max: 0 } },
  faultNote: (_, { faults }) =>
    isAllowed(faults.crash)
      ? 'The log only states the problem: to crash a server, check paxos or raft.'
      : undefined,
  properties: ({ invariant, stepInvariant, deadlockFree, reachable }) => ({
    // The type of the log guarantees that a slot has at most one value.
    validity: invariant(
      'only proposed values are chosen',
      (view) => {
        const values = valueNames(view.parameters.values);
        return chosenIn(view).every((value) => value === null || values.includes(value));
      },
      { source: 'Lamport, Consensus.tla, TypeOK' },
    ),
    stability: stepInvariant(
      'once a value is chosen for a slot, it stays the only chosen value',
      (before, after) =>
        chosenIn(before).every((value, at) => value === null || value === chosenIn(after)[at]),
      { harm: 'a chosen value changes', source: 'Lamport, Consensus.tla, Inv and LiveSpec' },
    ),
    progress: deadlockFree('the protocol stops only when every slot has a value', {
      harm: 'a slot stays empty',
      ends: (view) => chosenIn(view).every((value) => value !== null),
      source: 'Lamport, Consensus.tla, Success',
    }),
    canChooseAll: reachable('every slot has a value', (view) =>
      chosenIn(view).every((value) => value !== null),
    ),
    canLeaveGap: reachable(
      'a slot has a value while an earlier slot has none',
      (view) =>
        chosenIn(view).some((value, at, chosen) => value !== null && chosen[at - 1] === null),
      { source: 'Lamport 2001, §3' },
    ),
  }),
  // With a single slot, there can be no gap.
  expectations: ({ slots }) => (slots === 1 ? { canLeaveGap: 'violated' } : {}),
  promises: [{ properties: ['stability', 'validity'] }],
  mutations,
  looks,
  sentences,
});

/**
 * The names of the values that can be chosen: `v1`, `v2` and so on.
 *
 * @param count - The number of values, at least 1.
 */
export function valueNames(count: number): readonly string[] {
  return processIds('v', count);
}

/**
 * Maps chosen values to a state of consensus, for protocols that refine it.
 *
 * @param slots - The number of slots, as in the parameters of `consensus`.
 * @param chosenFor - Returns the values chosen for a slot, possibly with duplicates. The first slot
 *   is 1. If the values differ, consensus has no such state, so the refinement is violated.
 *
 * @example
 * refines('it is consensus', consensus, (view) => chosenLog(1, () => valuesChosenIn(view)))
 */
export function chosenLog(
  slots: number,
  chosenFor: (slot: number) => readonly string[],
): AbstractState {
  const chosen = Array.from({ length: slots }, (_, index) => {
    const values = [...new Set(chosenFor(index + 1))];
    return values.length === 0 ? null : values.join(' and ');
  });
  return { processes: { log: { state: 'growing', context: { chosen } } } };
}
