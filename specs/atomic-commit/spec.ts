import { defineProtocol, integer, processIds, role } from '#faultline';
import type { AbstractState, ProcessId, ValuesOf, ViewOf } from '#faultline';
import { and, or, setup, stateIn } from 'xstate';
import type { Decision, Vote } from './decision.ts';
import { looks, sentences } from './lab/looks.ts';
import { mutations } from './mutations.ts';
import { decisionsOf, type Transaction } from './transaction.ts';

export type { Decision, Transaction, Vote };
export { allVotedYes } from './transaction.ts';
export { commitMonitors } from './monitors.ts';

/** The outcome of a transaction. */
type Outcome = 'commit' | 'abort';

/** Both outcomes. */
const outcomes = ['commit', 'abort'] as const;

const { createMachine, createStateConfig } = setup({
  types: {
    context: {} as Record<never, never>,
    events: {} as
      | { type: 'choose'; readonly outcome: Outcome }
      | { type: 'decide'; readonly outcome: Outcome; readonly participant: string },
  },
  guards: {
    is: ({ event }, outcome: Outcome) => event.outcome === outcome,
    isFor: ({ event }, participant: string) =>
      event.type === 'decide' && event.participant === participant,
    agreesWithOutcome: or([
      stateIn({ outcome: 'open' }),
      ...outcomes.map((outcome) => and([{ type: 'is', params: outcome }, stateIn({ outcome })])),
    ]),
  },
});

/** The outcome is open until it is chosen, or until the first participant decides. */
const outcomeRegion = createStateConfig({
  initial: 'open',
  states: {
    open: {
      on: {
        choose: outcomes.map((target) => ({ target, guard: { type: 'is', params: target } })),
        decide: outcomes.map((target) => ({ target, guard: { type: 'is', params: target } })),
      },
    },
    commit: {},
    abort: {},
  },
});

/** A participant is undecided at first. Then it decides, always in agreement with the outcome. */
const participantRegion = (participant: string) =>
  createStateConfig({
    initial: 'undecided',
    states: {
      undecided: {
        on: {
          decide: {
            target: 'decided',
            guard: and([{ type: 'isFor', params: participant }, 'agreesWithOutcome']),
          },
        },
      },
      decided: {},
    },
  });

/**
 * A whole transaction: its outcome, and a region for each participant that says whether it has
 * decided.
 *
 * Source: Babaoglu & Toueg 1993, AC1 and AC4, as a chart.
 */
const transaction = (participants: readonly string[]) =>
  createMachine({
    id: 'transaction',
    context: {},
    type: 'parallel',
    states: {
      outcome: outcomeRegion,
      ...Object.fromEntries(participants.map((id) => [id, participantRegion(id)])),
    },
  });

/**
 * Maps a transaction to a state of atomic commit, for protocols that refine it. The outcome is the
 * first decision in any log.
 */
export function atomicCommitState(transaction: Transaction): AbstractState {
  const { participants } = transaction;
  const outcome = decisionsOf(transaction).find((decision) => decision !== null) ?? 'open';
  const ids: readonly ProcessId[] = processIds('participant', participants.length);
  const progress = ids.map(
    (id, index) => [id, participants[index]?.decision === null ? 'undecided' : 'decided'] as const,
  );
  return {
    processes: { transaction: { state: { outcome, ...Object.fromEntries(progress) } } },
  };
}

/** The size of the model. */
const parameters = {
  participants: integer({ min: 1, max: 9, default: 3, says: 'how many participants' }),
};

/**
 * One process stands for the whole transaction. Choices and decisions are stimuli, because no
 * process makes them here.
 */
export const roles = ({ participants }: ValuesOf<typeof parameters>) => {
  const ids = processIds('participant', participants);
  return {
    transaction: role(transaction(ids), {
      stimuli: outcomes.flatMap((outcome) => [
        { type: 'choose' as const, outcome },
        ...ids.map((participant) => ({ type: 'decide' as const, outcome, participant })),
      ]),
    }),
  };
};

type View = ViewOf<typeof roles>;

function hasOutcome(view: View, outcome: 'open' | 'commit' | 'abort'): boolean {
  return view.process('transaction').matches({ outcome });
}

function decidedIn(view: View): readonly string[] {
  return processIds('participant', view.parameters.participants).filter((id) =>
    view.process('transaction').matches({ [id]: 'decided' }),
  );
}

/**
 * Atomic commit without messages, logs or failures: one outcome for all, chosen once and never
 * changed.
 *
 * Left out: the reason for the outcome. The properties `commitValidity` and `abortValidity` of a
 * protocol cover it.
 */
export const atomicCommit = defineProtocol({
  id: 'atomic-commit',
  title: 'Atomic commit',
  about:
    'Atomic commit is the problem that two-phase and three-phase commit solve: several participants end a transaction together, and either all of them commit or all of them abort. This spec states the problem without messages, logs or failures. Its state consists of the outcome, which is chosen only once, and the participants that have decided so far. A commit protocol is correct if each of its steps is a step of this spec, or changes nothing here.',
  source: 'Babaoglu & Toueg 1993, AC1 and AC4',
  parameters,
  sizes: {
    tiny: { participants: 2 },
    small: { participants: 3 },
    medium: { participants: 5 },
    large: { participants: 8 },
  },
  roles,
  // The process stands for all participants and their logs, so a crash would mean nothing.
  faults: { crash: { roles: [], max: 0 } },
  faultNote: (_, { faults }) =>
    faults.crash?.max
      ? 'This spec only states the problem. To try crashes, check two-phase-commit.'
      : undefined,
  properties: ({ stepInvariant, deadlockFree, reachable }) => ({
    // The chart itself guarantees that all decisions are the same, because it has only one outcome.
    stability: stepInvariant(
      'the outcome and the decisions of participants never change',
      (before, after) =>
        outcomes.every((outcome) => !hasOutcome(before, outcome) || hasOutcome(after, outcome)) &&
        decidedIn(before).every((id) => decidedIn(after).includes(id)),
      { harm: 'a decision changes', source: 'BT AC4; BHG AC2' },
    ),

    progress: deadlockFree('the protocol stops only when every participant has decided', {
      harm: 'a participant never decides',
      ends: (view) => decidedIn(view).length === view.parameters.participants,
      source: 'BT AC5; BHG AC5',
    }),

    canCommit: reachable(
      'every participant has decided to commit',
      (view) =>
        hasOutcome(view, 'commit') && decidedIn(view).length === view.parameters.participants,
    ),

    canAbort: reachable(
      'every participant has decided to abort',
      (view) =>
        hasOutcome(view, 'abort') && decidedIn(view).length === view.parameters.participants,
    ),

    canDecideWithoutChoice: reachable(
      'a participant decides first, which chooses the outcome',
      (view) => !hasOutcome(view, 'open') && decidedIn(view).length > 0,
    ),
  }),
  promises: [{ properties: ['stability', 'progress'] }],
  mutations,
  looks,
  sentences,
});
