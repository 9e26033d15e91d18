import { boolean, defineProtocol, type ValuesOf } from '#faultline';
import { differencesIn } from '../helpers/differences.ts';
import { extendRole } from '../helpers/extend-role.ts';
import { coordinator, participant } from './extensions/base.ts';
import * as patience from './extensions/patience.ts';
import * as presumption from './extensions/presumption.ts';
import * as resending from './extensions/resending.ts';
import { acknowledgments, goals, outcomes } from './further-properties.ts';
import { looks, sentences } from './lab/looks.ts';
import { textbookRuns } from './lab/textbook-runs.ts';
import { logs } from './logs.ts';
import * as core from './model.ts';
import { mutations } from './mutations.ts';
import { liveness } from './properties.ts';
import { survivors } from './survivors.ts';

// To learn the protocol, read `model.ts` and `chart.ts`. This file joins that model with its
// extensions, the lab and the pages.

export type { Abort, Ack, Commit, DecisionRequest, Log, No, Prepare, Yes } from './chart.ts';
export { coordinator, participant };

const parameters = {
  ...core.parameters,
  partitioned: boolean({ says: 'whether the network can be partitioned once, and then heals' }),
  ...presumption.parameters,
  ...patience.parameters,
  ...resending.parameters,
};

/** One coordinator, and the participants. */
export const roles = (given: Omit<ValuesOf<typeof parameters>, 'partitioned'>) => {
  const plain = core.roles(given);
  const presuming = presumption.extend({ coordinator, participant }, given);
  const charts = patience.extend(resending.extend(presuming, given), given);
  return {
    coordinator: extendRole(plain.coordinator, charts.coordinator, { durable: ['begun'] }),
    participant: extendRole(plain.participant, charts.participant, {
      input: () => (given.presumes === 'nothing' ? {} : { presumption: given.presumes }),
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
    unreliable: { participants: 2, crashes: 0, unreliable: true },
    full: { participants: 3, crashes: 2, unreliable: true, partitioned: true },
    ...presumption.sizes,
    ...patience.sizes,
    ...resending.sizes,
  },
  sizeDescriptions: {
    unreliable: 'a message is lost, and one is duplicated',
    full: '3 participants, 2 crashes, a lost and a duplicated message, and a partition that heals',
    ...presumption.sizeDescriptions,
    ...patience.sizeDescriptions,
    ...resending.sizeDescriptions,
  },
  roles,
  network: core.model.networkFor,
  faults: (given) => ({
    ...core.model.faultsFor(given),
    ...(given.partitioned && { partition: { max: 1, mustHeal: true } }),
  }),
  properties: {
    ...presumption.safety,
    ...outcomes,
    ...liveness,
    ...acknowledgments,
    ...resending.properties,
    ...goals,
  },
  expectations: (given, allowed) => ({
    ...core.model.expectationsFor(given, allowed),
    ...(given.crashes === 0 && {
      canBlock: 'violated',
      canRecover: 'violated',
      canRecoverUndecided: 'violated',
    }),
    ...(given.patient && patience.expectedIfPatient(given)),
  }),
  limits: (given) => ({
    differs: [
      ...differencesIn(core.model, given, [
        given.presumes === 'commit' && 'no start',
        given.presumes !== 'nothing' && 'no end',
      ]),
      ...(given.patient ? ['no timeout causes an abort'] : []),
    ],
    brokenBy:
      given.crashes > 0
        ? { fault: 'amnesia', property: 'agreement', options: '--amnesia 1' }
        : undefined,
    stronger: given.participants <= 3 && given.crashes <= 2 ? 'full' : undefined,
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
  mutations: {
    ...mutations,
    ...patience.mutations,
    ...presumption.mutations,
    ...resending.mutations,
  },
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
