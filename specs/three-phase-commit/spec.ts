import { boolean, choice, defineProtocol, integer, type ValuesOf } from '#faultline';
import { differencesIn } from '../helpers/differences.ts';
import { extendRole } from '../helpers/extend-role.ts';
import { coordinator, participant } from './extensions/base.ts';
import * as quorum from './extensions/quorum.ts';
import * as recovery from './extensions/recovery.ts';
import { expectations, goals, promises, reasons } from './further-properties.ts';
import { looks, sentences } from './lab/looks.ts';
import { textbookRuns } from './lab/textbook-runs.ts';
import * as core from './model.ts';
import { mutations } from './mutations.ts';
import { liveness, safety } from './properties.ts';
import { survivors } from './survivors.ts';

// To learn the protocol, read `model.ts` and `chart.ts`. This file joins that model with its
// extensions, the lab and the pages.

export type { Phase, StateReport } from './extensions/base.ts';
export { coordinator, participant };

const parameters = {
  ...core.parameters,
  freezes: integer({ min: 0, max: 9, says: 'how many pauses in total' }),
  asynchronous: boolean({ says: 'whether timers can fire at any moment' }),
  variant: choice(['plain', 'recovering', 'quorum'], {
    says: 'whether processes restart, or whether decisions need a majority',
    group: 'Recovery and quorums',
  }),
  ...quorum.parameters,
};

/**
 * The processes. A timer also fires for a paused process, and for one that has moved on after a
 * wrong timeout.
 */
export const roles = (given: ValuesOf<typeof parameters>) => {
  const { participants, variant, freezes, partitions } = given;
  const plain = core.roles(given);
  const charts = {
    plain: { coordinator, participant },
    recovering: {
      coordinator: recovery.recoveringCoordinator(coordinator),
      participant: recovery.recoveringParticipant(participant),
    },
    quorum: quorum.chartsFor(given, participants + 1),
  }[variant];
  // After a wrong timeout, a process may decide or take over while another still waits for it. With
  // quorums and a partition, some wait forever anyway, so the size `paused` does without these
  // timeouts and keeps its count.
  const givesUp = variant !== 'quorum' || freezes === 0 || partitions === 0;
  const movedOn = ['decided', 'backup'];
  return {
    coordinator: extendRole(plain.coordinator, charts.coordinator, {
      suspectsPaused: true,
      // A follower acknowledges at once, so a missing ack was lost.
      ...(givesUp && { givesUpOn: { voteTimeout: movedOn, ackTimeout: [...movedOn, 'follower'] } }),
    }),
    participant: extendRole(plain.participant, charts.participant, {
      suspectsPaused: true,
      ...(givesUp && {
        givesUpOn: {
          canCommitTimeout: ['announced'],
          leaderTimeout: ['announced'],
          answerTimeout: movedOn,
        },
      }),
    }),
  };
};

/**
 * Three-phase commit with its termination protocol. It assumes that a slow process is never taken
 * for a crashed one.
 */
export const threePhaseCommit = defineProtocol({
  id: 'three-phase-commit',
  title: 'Three-phase commit',
  about:
    "Three-phase commit lets participants end a transaction even if the coordinator crashes. Two-phase commit blocks in that case: participants that have voted yes can neither commit nor abort, because they don't know the decision. Three-phase commit adds a phase. If all votes are yes, the coordinator first announces the commit with a preCommit message. It commits when every running participant has acknowledged that message. So no process commits while a running participant is still uncertain, and the survivors of a crash can finish on their own. The protocol assumes that timeouts are never wrong. After a partition or a pause, one process may commit while another aborts.",
  source: 'Skeen 1981; Bernstein, Hadzilacos & Goodman 1987, §7.5',
  parameters,
  sizes: {
    tiny: { participants: 2, crashes: 2 },
    small: { participants: 3, crashes: 2 },
    medium: { participants: 3, crashes: 4 },
    large: { participants: 4, crashes: 1 },
    partitioned: { participants: 2, crashes: 0, partitions: 1 },
    full: { participants: 4, crashes: 5 },
    ...recovery.sizes,
    ...quorum.sizes,
  },
  sizeDescriptions: {
    full: '4 participants, and every process can crash, even during a broadcast',
    ...recovery.sizeDescriptions,
    ...quorum.sizeDescriptions,
  },
  roles,
  // A process that learns about a restart has already received all earlier messages of that
  // process.
  network: (given) =>
    given.variant === 'recovering' ? { order: 'fifo' } : core.model.networkFor(given),
  faults: (given) => {
    const faults = core.model.faultsFor(given);
    const restart =
      given.variant === 'recovering' || (given.variant === 'quorum' && given.recovers);
    return {
      ...faults,
      ...(faults.crash && { crash: { ...faults.crash, restart } }),
      ...(given.freezes > 0 && { pause: { max: given.freezes } }),
    };
  },
  time: (given) =>
    given.asynchronous ? { timeouts: 'nondeterministic' } : core.model.timeFor(given),
  properties: { ...safety, ...reasons, ...liveness, ...goals, ...recovery.properties },
  expectations,
  faultNote: ({ variant }, { faults: { crash } }) =>
    variant === 'plain' && crash?.restart === true && crash.max !== 0
      ? 'The plain protocol has no recovery, so a restarted process starts over. For restarts, add --variant recovering.'
      : undefined,
  limits: ({ variant, participants, aborts }) => ({
    differs: [
      ...differencesIn(core.model, {}),
      ...(variant === 'recovering'
        ? ['after a total failure, the process that failed last is not sought']
        : []),
      ...(variant === 'quorum'
        ? ["no backup polls again when a partition heals (Skeen's merge protocol)"]
        : []),
      ...(variant === 'quorum' && aborts === 'at-once' ? ['no site prepares to abort'] : []),
    ],
    brokenBy:
      variant === 'plain'
        ? { fault: 'partition', property: 'agreement', options: '--partitions 1' }
        : undefined,
    stronger: variant === 'plain' && participants <= 4 ? 'full' : undefined,
  }),
  promises,
  mutations: { ...mutations, ...recovery.mutations, ...quorum.mutations },
  survivors,
  looks,
  sentences,
  textbookRuns,
  freePlay: {
    recovery: ({ variant }) =>
      variant === 'quorum' ? { recovers: true } : { variant: 'recovering' as const },
  },
  situations: { 'Isolate the coordinator': ['partition coordinator |*'] },
});
