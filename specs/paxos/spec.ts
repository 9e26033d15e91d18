import { boolean, defineProtocol, integer, processIds, role, type ValuesOf } from '#faultline';
import { isAllowed, possibleCrashes } from '../helpers/possible-faults.ts';
import { valueNames } from '../consensus/spec.ts';
import { acceptor, learner, proposer } from './chart.ts';
import { ballotTable, looks, outage, sentences } from './lab/looks.ts';
import { textbookRuns } from './lab/textbook-runs.ts';
import { logs } from './logs.ts';
import { mutations } from './mutations.ts';
import { survivors } from './survivors.ts';
import { chosenIn, monitors, properties } from './properties.ts';
import { hasAccepted } from './votes.ts';

export type { Memory, Observed, Situation } from './chart.ts';
export type { Ballot, Proposal } from './votes.ts';

const parameters = {
  proposers: integer({ min: 1, max: 3, default: 2, says: 'how many proposers' }),
  acceptors: integer({ min: 1, max: 5, default: 3, says: 'how many acceptors' }),
  learners: integer({ min: 1, max: 2, says: 'how many learners' }),
  ballots: integer({
    min: 1,
    max: 6,
    default: 2,
    says: 'how many ballots; they are assigned to the proposers in turn',
  }),
  crashes: integer({ min: 0, max: 2, says: 'how many crashes in total' }),
  amnesias: integer({ min: 0, max: 2, says: 'how many restarts lose the data on stable storage' }),
  prunes: boolean({
    says: 'whether the search drops obsolete messages, as it does with five acceptors',
  }),
};

/** The processes. Each proposer has its own value and ballots. */
export const roles = (
  given: Omit<ValuesOf<typeof parameters>, 'prunes'> & { readonly prunes?: boolean },
) => {
  const { proposers, acceptors, learners, ballots, amnesias, prunes = false } = given;
  // Smaller models keep every message, as the TLA+ specification does. After amnesia, old messages
  // matter again.
  const dropsOld = (acceptors >= 5 || prunes) && amnesias === 0;
  const acceptorIds = processIds('acceptor', acceptors);
  return {
    proposer: role(proposer, {
      count: proposers,
      input: ({ index }) => ({
        acceptors: acceptorIds,
        value: valueNames(proposers)[index] ?? '',
        ballots: Array.from({ length: ballots }, (_, turn) => turn + 1).filter(
          (ballot) => (ballot - 1) % proposers === index,
        ),
      }),
      durable: ['ballot'],
      stimuli: ['propose', 'retry'],
      obsolete: dropsOld
        ? ({ ballot, promised }, promise, state) =>
            promise.ballot < ballot ||
            !state.matches('preparing') ||
            promised.includes(promise.from)
        : undefined,
    }),
    acceptor: role(acceptor, {
      count: acceptors,
      input: { learners: processIds('learner', learners) },
      durable: ['promised', 'accepted'],
      symmetric: true,
      obsolete: dropsOld
        ? ({ promised }, { type, ballot }) =>
            type === 'prepare' ? ballot <= promised : ballot < promised
        : undefined,
    }),
    learner: role(learner, {
      count: learners,
      input: { acceptors: acceptorIds },
      obsolete: dropsOld ? ({ votes }, vote) => hasAccepted(votes, vote.from, vote) : undefined,
    }),
  };
};

/** Paxos for a single decision, with crashes and recovery. */
export const paxos = defineProtocol({
  id: 'paxos',
  title: 'Paxos',
  about:
    'Paxos lets several processes agree on one value, although messages are lost and processes crash. A proposer first asks a majority of the acceptors to promise that they will accept nothing from an earlier ballot. Each of these acceptors reports the last value that it has accepted. Then the proposer proposes the latest value that was reported, or its own if there is none. A value is chosen when a majority has accepted it in one ballot. Two majorities always share an acceptor, so every later proposer hears about a chosen value.',
  source: 'Lamport 2001',
  parameters,
  sizes: {
    tiny: { ballots: 2 },
    small: { ballots: 2, crashes: 1 },
    medium: { ballots: 2, crashes: 2 },
    large: { ballots: 3 },
    amnesic: { ballots: 2, crashes: 1, amnesias: 1 },
    five: { acceptors: 5, ballots: 2 },
    full: { proposers: 3, ballots: 3, crashes: 1, prunes: true },
  },
  sizeDescriptions: {
    amnesic: 'a process restarts with an empty disk',
    five: 'five acceptors',
    full: '3 proposers, 3 acceptors, 3 ballots, a crash, and any loss or duplication of messages',
  },
  roles,
  // Messages can be lost, duplicated and delayed: each one can be received now, later, repeatedly
  // or never.
  network: { order: 'set', delivery: 'keeps' },
  faults: ({ crashes, amnesias }) => ({
    crash: {
      // The mutation `ballot-reuse` shows a proposer that forgets its ballots.
      roles: amnesias === 0 ? ['proposer', 'acceptor'] : ['acceptor'],
      max: crashes,
      restart: true,
      amnesia: amnesias,
    },
  }),
  properties,
  monitors,
  expectations: (given, { faults }) => {
    const { proposers, acceptors, ballots } = given;
    const { crashes, amnesias } = possibleCrashes(given, faults);
    const isOneValue = proposers === 1 || ballots === 1;
    const forgetful = Math.min(crashes, amnesias);
    // The minimum number of acceptors that two majorities share.
    const common = acceptors % 2 === 0 ? 2 : 1;
    return {
      // With only one value, there is nothing to disagree about.
      ...(isOneValue && { canAdopt: 'violated', canSplit: 'violated' }),
      // With two acceptors, both have to promise, so the proposer always learns about an accepted
      // value.
      ...(acceptors <= (forgetful > 0 ? 1 : 2) && { canSplit: 'violated' }),
      // A proposer without a ballot can't preempt another one.
      ...(ballots < proposers && { canDuel: 'violated' }),
      ...(!isAllowed(faults.crash) && { canRecover: 'violated' }),
      // An acceptor that has lost its data breaks its promises.
      ...(!isOneValue && forgetful > 0 && { safeProposals: 'violated' }),
      ...(!isOneValue &&
        forgetful >= common && {
          agreement: 'violated',
          learnsOnce: 'violated',
          refinesConsensus: 'violated',
        }),
    };
  },
  faultNote: (_, { faults }) =>
    faults.crash?.cutsBroadcast === true
      ? 'A reply that a crash cuts off is never resent, so such crashes of a majority can stop the last ballot.'
      : undefined,
  limits: ({ proposers, acceptors, ballots, crashes }) => ({
    brokenBy:
      proposers > 1 && ballots > 1 && acceptors % 2 === 1
        ? { fault: 'amnesia', property: 'agreement', options: '--crashes 1 --amnesias 1' }
        : undefined,
    stronger:
      ballots <= proposers && proposers <= 3 && acceptors <= 3 && crashes <= 1 ? 'full' : undefined,
  }),
  promises: [
    {
      asLongAs: 'acceptors keep their disks',
      properties: [
        'agreement',
        'learnsOnce',
        'validity',
        'learnsChosen',
        'safeProposals',
        'refinesConsensus',
      ],
    },
    {
      asLongAs:
        'a majority of the acceptors is up and connected to the proposers and learners, and proposers stop starting new ballots',
      properties: ['termination'],
    },
  ],
  mutations,
  survivors,
  logs,

  // The chosen values, derived from all votes.
  aliases: { chosen: chosenIn },
  scene: ballotTable,
  looks,
  outage,
  sentences,
  textbookRuns,
  freePlay: { bounds: ['ballots', 'amnesias'] },
  situations: {
    'A second proposer overtakes the first': [
      'stimulus propose* at proposer1',
      'deliver prepare* proposer1 → acceptor1',
      'deliver prepare* proposer1 → acceptor2',
      'deliver promise* acceptor1 → proposer1',
      'deliver promise* acceptor2 → proposer1',
      'stimulus propose* at proposer2',
      'deliver prepare* proposer2 → acceptor2',
      'deliver prepare* proposer2 → acceptor3',
    ],
  },
});
