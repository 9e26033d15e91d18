import { boolean, choice, defineProtocol, integer, processIds, role } from '#faultline';
import type { ValuesOf } from '#faultline';
import { looks, sentences } from './lab/looks.ts';
import { textbookRuns } from './lab/textbook-runs.ts';
import { logs } from './logs.ts';
import { mutations } from './mutations.ts';
import { survivors } from './survivors.ts';
import { coordinator, participant } from './extensions/base.ts';
import { expectedIfPatient, withOptions } from './extensions/presumption.ts';
import { properties } from './further-properties.ts';

export type { Abort, Ack, Commit, DecisionRequest, Log, No, Prepare, Yes } from './chart.ts';
export { coordinator, participant };

const parameters = {
  participants: integer({ min: 1, max: 9, default: 3, says: 'how many participants' }),
  crashes: integer({ min: 0, max: 3, default: 1, says: 'how many crashes in total' }),
  cooperative: boolean({ says: 'whether participants ask each other for the decision' }),
  presumes: choice(['nothing', 'abort', 'commit'], {
    says: 'the presumed outcome of a transaction without a log entry at the coordinator',
    group: 'Presumed abort and presumed commit',
  }),
  patient: boolean({
    says: 'whether no process mistakes a slow reply for a failure before the decision',
    group: 'Patient processes',
  }),
  resends: boolean({
    says: 'whether the coordinator repeats its decision until it is acknowledged',
    group: 'Resending the decision',
  }),
  unreliable: boolean({ says: 'whether the network can lose one message and duplicate one' }),
  partitioned: boolean({ says: 'whether the network can be partitioned once, and then heals' }),
};

/** One coordinator, and the participants. */
export const roles = ({
  participants,
  cooperative,
  ...options
}: Omit<ValuesOf<typeof parameters>, 'partitioned'>) => {
  const ids = processIds('participant', participants);
  const charts = withOptions({ coordinator, participant }, options);
  return {
    coordinator: role(charts.coordinator, {
      input: { participants: ids },
      durable: ['begun', 'decision'],
      stimuli: ['begin'],
    }),
    participant: role(charts.participant, {
      count: participants,
      input: ({ id }) => ({
        coordinator: 'coordinator',
        peers: cooperative ? ids.filter((other) => other !== id) : [],
        ...(options.presumes !== 'nothing' && { presumption: options.presumes }),
      }),
      durable: ['vote', 'decision'],
      stimuli: ['chooseYes', 'chooseNo'],
      symmetric: true,
    }),
  };
};

/** Two-phase commit with logs, timeouts, crashes and recovery. */
export const twoPhaseCommit = defineProtocol({
  id: 'two-phase-commit',
  title: 'Two-phase commit',
  about:
    "Two-phase commit ends a transaction on several machines: either all participants commit, or all abort. The coordinator asks for their votes. If every vote is yes, it writes commit to its log and tells all participants. If a vote is no or doesn't arrive in time, it aborts. A participant that has voted yes can no longer decide by itself. It waits for the coordinator, however long that takes. That is the price of the protocol.",
  source: 'Bernstein, Hadzilacos & Goodman 1987, ch. 7; Gray 1978',
  parameters,
  sizes: {
    tiny: { participants: 2, crashes: 1 },
    small: { participants: 2, crashes: 2, cooperative: true },
    medium: { participants: 3, crashes: 1 },
    large: { participants: 3, crashes: 2 },
    'presumed-abort': { participants: 2, crashes: 2, cooperative: true, presumes: 'abort' },
    'presumed-commit': { participants: 2, crashes: 2, cooperative: true, presumes: 'commit' },
    patient: { participants: 2, crashes: 0, patient: true },
    unreliable: { participants: 2, crashes: 0, unreliable: true },
    resending: { participants: 1, crashes: 1, resends: true, unreliable: true },
    full: { participants: 3, crashes: 2, unreliable: true, partitioned: true },
  },
  sizeDescriptions: {
    'presumed-abort': 'a transaction without a log entry counts as aborted',
    'presumed-commit': 'a transaction without a log entry counts as committed',
    patient: 'no process mistakes a slow reply for a failure',
    unreliable: 'a message is lost, and one is duplicated',
    resending: 'the coordinator repeats its decision until it is acknowledged',
    full: '3 participants, 2 crashes, a lost and a duplicated message, and a partition that heals',
  },
  roles,
  // A repeated message that is still in flight is not added again, so there are finitely many states.
  network: ({ unreliable }) => ({
    order: 'set',
    ...(unreliable && { loss: { max: 1 }, duplication: { max: 1 } }),
  }),
  faults: ({ crashes, partitioned }) => ({
    crash: { max: crashes, restart: true },
    ...(partitioned && { partition: { max: 1, mustHeal: true } }),
  }),
  properties,
  // Blocking until a restart is the known price of the protocol. A coordinator that can't restart, or that hangs, fails the check.
  expectations: (options, { faults }) => ({
    ...(options.crashes === 0
      ? { canBlock: 'violated', canRecover: 'violated', canRecoverUndecided: 'violated' }
      : faults.crash?.restart === true && !faults.pause?.max && { neverBlocks: 'violated' }),
    ...(options.patient && expectedIfPatient(options)),
  }),
  limits: ({ participants, crashes }) => ({
    brokenBy:
      crashes > 0 ? { fault: 'amnesia', property: 'agreement', options: '--amnesia 1' } : undefined,
    stronger: participants <= 3 && crashes <= 2 ? 'full' : undefined,
  }),
  promises: [
    {
      asLongAs: 'processes keep their logs',
      properties: [
        'agreement',
        'commitValidity',
        'stability',
        'abortValidity',
        'refinesAtomicCommit',
      ],
    },
    {
      asLongAs: 'processes keep their logs, and the coordinator stops waiting for a missing vote',
      properties: ['decides', 'termination'],
    },
    {
      asLongAs: 'the coordinator repeats its decision, and crashed processes restart',
      properties: ['forgets'],
    },
  ],
  mutations,
  survivors,
  logs,
  looks,
  sentences,
  textbookRuns,
  situations: {
    'Two vote yes, and the coordinator crashes': [
      'stimulus begin *',
      'deliver prepare* → participant1',
      'stimulus chooseYes* at participant1',
      'deliver prepare* → participant2',
      'stimulus chooseYes* at participant2',
      'crash coordinator*',
    ],
  },
});
