import { defineProtocol, integer, processIds, role, type ValuesOf } from 'faultline';
import { coordinator, participant } from './chart.ts';
import { liveness, safety } from './properties.ts';

/** The numbers that you can set, as in `--partitions 1`. */
export const parameters = {
  participants: integer({ min: 1, max: 9, default: 3, says: 'how many participants' }),
  crashes: integer({ min: 0, max: 9, default: 1, says: 'how many crashes in total' }),
  partitions: integer({ min: 0, max: 1, says: 'whether the network can be partitioned' }),
};

/**
 * The processes. `awaits` names the processes that a timer waits for: it fires if none of them can
 * answer any more.
 */
export const roles = ({ participants }: ValuesOf<typeof parameters>) => {
  const ids = processIds('participant', participants);
  return {
    coordinator: role(coordinator, {
      input: { participants: ids },
      durable: ['phase'],
      stimuli: ['begin'],
      awaits: {
        voteTimeout: ({ context }) => context.missing,
        ackTimeout: ({ context }) => context.missing.slice(0, 1),
      },
    }),
    participant: role(participant, {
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
    }),
  };
};

/**
 * Three-phase commit with its termination protocol, as in Bernstein, Hadzilacos & Goodman 1987,
 * §7.5.
 */
export const model = defineProtocol({
  id: 'three-phase-commit-model',
  title: 'Three-phase commit',
  parameters,
  roles,
  network: { order: 'unordered' },
  // A process can crash during a broadcast, so that only some processes get the message.
  faults: ({ crashes, partitions }) => ({
    crash: { max: crashes, restart: false, cutsBroadcast: true },
    partition: { max: partitions, heal: false },
  }),
  // With accurate timeouts, a suspected process is down or cut off, and none of its messages is in
  // flight.
  time: { timeouts: 'accurate' },
  properties: { ...safety, ...liveness },
  limits: {
    differs: [
      'the coordinator has no vote, and aborts at the first no',
      'an abort or a preCommit goes to all participants',
      "backups take over in a fixed order, and poll the others, unlike Skeen's",
      'a participant delays its report until it suspects all earlier coordinators',
    ],
  },
});
