import { boolean, choice, defineProtocol, integer, processIds, role } from '#faultline';
import type { ValuesOf } from '#faultline';
import { looks, sentences } from './lab/looks.ts';
import { textbookRuns } from './lab/textbook-runs.ts';
import { mutations } from './mutations.ts';
import { survivors } from './survivors.ts';
import { coordinator, participant } from './extensions/base.ts';
import {
  coordinatorByQuorum,
  participantByQuorum,
  recoveringCoordinator,
  recoveringParticipant,
} from './extensions/recovery.ts';
import { quorumCoordinator, quorumParticipant } from './extensions/quorum.ts';
import { expectations, promises, properties } from './further-properties.ts';

export type { Phase, StateReport } from './extensions/base.ts';
export { coordinator, participant };

/** The size of the model, its variant and its faults. */
const parameters = {
  participants: integer({ min: 1, max: 9, default: 3, says: 'how many participants' }),
  crashes: integer({ min: 0, max: 9, default: 1, says: 'how many crashes in total' }),
  partitions: integer({ min: 0, max: 1, says: 'whether the network can be partitioned' }),
  variant: choice(['plain', 'recovering', 'quorum'], {
    says: 'whether processes restart, or whether decisions need a majority',
    group: 'Recovery and quorums',
  }),
  aborts: choice(['prepared', 'at-once'], {
    says: 'with quorums: whether a majority prepares to abort, as published, or a backup aborts at once',
    group: 'Recovery and quorums',
    legacy: 'at-once',
  }),
  freezes: integer({ min: 0, max: 9, says: 'how many pauses in total' }),
  recovers: boolean({
    says: 'with quorums: whether crashed processes restart',
    group: 'Recovery and quorums',
  }),
  asynchronous: boolean({ says: 'whether timers can fire at any moment' }),
};

/**
 * The processes, and for each timer the processes it waits for: it fires if none of them can answer any more. When
 * replies are counted, it waits for one participant at a time.
 */
export const roles = ({
  participants,
  variant,
  aborts,
  freezes,
  partitions,
}: ValuesOf<typeof parameters>) => {
  const ids = processIds('participant', participants);
  const charts = {
    plain: { coordinator, participant },
    recovering: {
      coordinator: recoveringCoordinator(coordinator),
      participant: recoveringParticipant(participant),
    },
    quorum:
      aborts === 'prepared'
        ? {
            coordinator: quorumCoordinator(coordinator),
            participant: quorumParticipant(participant, ids.length + 1),
          }
        : {
            coordinator: coordinatorByQuorum(coordinator),
            participant: participantByQuorum(participant, ids.length + 1),
          },
  }[variant];
  // After a wrong timeout, a process may decide or take over while another still waits for it. With quorums and a
  // partition, some wait forever anyway, so the size `paused` does without these timeouts and keeps its count.
  const givesUp = variant !== 'quorum' || freezes === 0 || partitions === 0;
  const movedOn = ['decided', 'backup'];
  return {
    coordinator: role(charts.coordinator, {
      input: { participants: ids },
      durable: ['phase'],
      stimuli: ['begin'],
      awaits: {
        voteTimeout: ({ context }) => context.missing,
        ackTimeout: ({ context }) => context.missing.slice(0, 1),
      },
      suspectsPaused: true,
      // A follower acknowledges at once, so a missing ack was lost.
      ...(givesUp && { givesUpOn: { voteTimeout: movedOn, ackTimeout: [...movedOn, 'follower'] } }),
    }),
    participant: role(charts.participant, {
      count: participants,
      input: ({ index }) => ({
        coordinator: 'coordinator',
        before: ids.slice(0, index),
        after: ids.slice(index + 1),
      }),
      durable: ['phase', 'vote'],
      stimuli: ['chooseYes', 'chooseNo'],
      awaits: {
        canCommitTimeout: ({ context }) => context.leaders.slice(0, 1),
        leaderTimeout: ({ context }) => context.leaders.slice(0, 1),
        answerTimeout: ({ context }) => context.missing.slice(0, 1),
      },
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

/** Three-phase commit with its termination protocol. It assumes that a slow process is never taken for a crashed one. */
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
    quorum: { participants: 2, crashes: 0, partitions: 1, variant: 'quorum' },
    recovering: { participants: 2, crashes: 1, variant: 'recovering' },
    paused: { participants: 2, crashes: 1, partitions: 1, freezes: 1, variant: 'quorum' },
    asynchronous: {
      participants: 2,
      crashes: 1,
      variant: 'quorum',
      recovers: true,
      asynchronous: true,
    },
    full: { participants: 4, crashes: 5 },
  },
  sizeDescriptions: {
    quorum: 'decisions need a majority',
    recovering: 'crashed processes restart',
    paused: 'quorums, with a pause, a partition and a crash',
    asynchronous: 'quorums, a restart, and timers that fire at any moment',
    full: '4 participants, and every process can crash, even during a broadcast',
  },
  roles,
  // A process that learns about a restart has already received all earlier messages of that process.
  network: ({ variant }) => ({ order: variant === 'recovering' ? 'fifo' : 'unordered' }),
  // A process can crash during a broadcast, so that only some processes get the message.
  faults: ({ crashes, partitions, freezes, variant, recovers }) => ({
    crash: {
      max: crashes,
      restart: variant === 'recovering' || (variant === 'quorum' && recovers),
      cutsBroadcast: true,
    },
    partition: { max: partitions, heal: false },
    ...(freezes > 0 && { pause: { max: freezes } }),
  }),
  // With accurate timeouts, a suspected process is down, paused or cut off, and none of its messages is in flight.
  time: ({ asynchronous }) => ({ timeouts: asynchronous ? 'nondeterministic' : 'accurate' }),
  properties,
  expectations,
  faultNote: ({ variant }, { faults: { crash } }) =>
    variant === 'plain' && crash?.restart === true && crash.max !== 0
      ? 'The plain protocol has no recovery, so a restarted process starts over. For restarts, add --variant recovering.'
      : undefined,
  limits: ({ variant, participants }) => ({
    brokenBy:
      variant === 'plain'
        ? { fault: 'partition', property: 'agreement', options: '--partitions 1' }
        : undefined,
    stronger: variant === 'plain' && participants <= 4 ? 'full' : undefined,
  }),
  promises,
  mutations,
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
