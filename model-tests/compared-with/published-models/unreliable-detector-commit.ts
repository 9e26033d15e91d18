import { defineProtocol, integer, role } from '#faultline';
import { assign, setup } from 'xstate';
import { indices, listsOf } from './lists.ts';

type Vote = 'yes' | 'no';
/** By voter, its vote, or null if it has not voted. */
type Votes = readonly (Vote | null)[];

interface Participant {
  /** `pc`: the vote, and then the progress of the participant. */
  readonly program: Vote | 'sent' | 'abort' | 'commit' | 'crashed';
  /** `rcvd`: the votes received, by the index of the voter. */
  readonly received: Votes;
  /** `fd`: whether its failure detector reports a crash. */
  readonly suspects: boolean;
}

/** Every variable of nbacc_ray97.tla. Participants are indices, counted from 0. */
interface State {
  readonly participants: readonly Participant[];
  /**
   * `sent`, by the index of the voter. Each participant votes at most once, so this list represents
   * the set.
   */
  readonly sent: Votes;
}

/**
 * In every step, a process first receives any subset of the votes and reads its failure detector.
 */
interface Heard {
  /** The process that takes the step. */
  readonly i: number;
  /** `r`: all votes received by the end of the step. */
  readonly received: Votes;
  readonly suspects: boolean;
}

type Step = Heard &
  (
    | { readonly type: 'uponYes' | 'uponNo' | 'uponCrash' | 'stay' | 'abortBySuspicion' | 'commit' }
    /** Because of a vote received before the step. */
    | { readonly type: 'abortByVote'; readonly voter: number }
  );

/**
 * All participants in one chart. Each step names the votes received by its end.
 *
 * Source: nbacc_ray97.tla, action Step.
 */
const system = setup({
  types: {
    input: {} as { readonly participants: readonly Participant[] },
    context: {} as State,
    events: {} as Step,
  },
  guards: { canReceive: ({ context, event }) => canReceive(context, event) },
}).createMachine({
  id: 'nbac',
  context: ({ input: { participants } }) => ({
    participants,
    sent: participants.map(() => null),
  }),
  on: {
    uponYes: {
      guard: ({ context, event }) => canReceive(context, event) && isAt(context, event, 'yes'),
      actions: assign(({ context, event }) => voted(context, event, 'yes')),
    },
    uponNo: {
      guard: ({ context, event }) => canReceive(context, event) && isAt(context, event, 'no'),
      actions: assign(({ context, event }) => voted(context, event, 'no')),
    },
    uponCrash: {
      guard: ({ context, event }) => canReceive(context, event) && !isAt(context, event, 'crashed'),
      actions: assign(({ context, event }) => moved(context, event, 'crashed')),
    },
    stay: {
      guard: 'canReceive',
      actions: assign(({ context, event }) =>
        moved(context, event, participantOf(context, event.i).program),
      ),
    },
    abortBySuspicion: {
      guard: ({ context, event }) => canReceive(context, event) && isAt(context, event, 'sent'),
      actions: assign(({ context, event }) => moved(context, event, 'abort')),
    },
    abortByVote: {
      guard: ({ context, event }) =>
        canReceive(context, event) &&
        isAt(context, event, 'sent') &&
        participantOf(context, event.i).received[event.voter] === 'no',
      actions: assign(({ context, event }) => moved(context, event, 'abort')),
    },
    commit: {
      guard: ({ context, event }) => canReceive(context, event) && isAt(context, event, 'sent'),
      actions: assign(({ context, event }) => moved(context, event, 'commit')),
    },
  },
});

/**
 * Non-blocking atomic commitment with failure detectors that can report anything at any time.
 *
 * Left out: TypeOK; Validity, which the source does not check with TLC.
 */
export const unreliableDetectorCommit = defineProtocol({
  id: 'published-nbacc',
  title: 'Atomic commitment with unreliable failure detectors (nbacc_ray97.tla)',
  source: 'Konnov, Tran & Widder, nbacc_ray97.tla; Raynal 1997',
  parameters: { participants: integer({ min: 1, max: 2, default: 2 }) },
  roles: ({ participants }) => ({
    nbac: role(system, {
      inputs: listsOf(participants, beginnings(participants)).map((list) => {
        return { participants: list };
      }),
      stimuli: indices(participants).flatMap((i) => stepsOf(i, participants)),
    }),
  }),
  properties: ({ reachable }) => ({
    canCommit: reachable('every participant commits', (view) =>
      view.process('nbac').context.participants.every(({ program }) => program === 'commit'),
    ),
    canDisagree: reachable('one participant commits and another aborts', (view) => {
      const programs = view.process('nbac').context.participants.map(({ program }) => program);
      return programs.includes('commit') && programs.includes('abort');
    }),
  }),
});

/** One stimulus for each way in which TLC can find Step enabled for one participant. */
function stepsOf(i: number, participants: number): readonly Step[] {
  return listsOf<Vote | null>(participants, [null, 'yes', 'no']).flatMap((received) =>
    [false, true].flatMap((suspects): Step[] => {
      const heard: Heard = { i, received, suspects };
      const anyway = (['uponYes', 'uponNo', 'uponCrash', 'stay'] as const).map((type) => {
        return { type, ...heard };
      });
      const byVote = indices(participants).map((voter) => {
        return { type: 'abortByVote' as const, voter, ...heard };
      });
      const allYes = received.every((vote) => vote === 'yes');
      return [
        ...anyway,
        ...byVote,
        ...(suspects ? [{ type: 'abortBySuspicion' as const, ...heard }] : []),
        ...(!suspects && allYes ? [{ type: 'commit' as const, ...heard }] : []),
      ];
    }),
  );
}

/** The possible initial states of a participant. */
function beginnings(participants: number): readonly Participant[] {
  const received = indices(participants).map(() => null);
  return (['yes', 'no'] as const).flatMap((program) =>
    [false, true].map((suspects) => ({ program, received, suspects })),
  );
}

/** Receive: only votes that were sent can be received, and votes received earlier are kept. */
function canReceive({ participants, sent }: State, { i, received }: Heard): boolean {
  const before = participants[i]?.received ?? [];
  return received.every(
    (vote, voter) =>
      (vote === null || vote === sent[voter]) && (before[voter] === null || vote === before[voter]),
  );
}

function isAt(state: State, { i }: Heard, program: Participant['program']): boolean {
  return participantOf(state, i).program === program;
}

function moved(
  state: State,
  { i, received, suspects }: Heard,
  program: Participant['program'],
): State {
  return { ...state, participants: state.participants.with(i, { program, received, suspects }) };
}

function voted(state: State, heard: Heard, vote: Vote): State {
  return { ...moved(state, heard, 'sent'), sent: state.sent.with(heard.i, vote) };
}

function participantOf({ participants }: State, index: number): Participant {
  return participants[index] as Participant;
}
