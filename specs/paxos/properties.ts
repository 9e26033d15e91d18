import { monitor, observer, processIds, propertiesFor, weak } from '#faultline';
import type { ProcessId, Received, ViewOf } from '#faultline';
import { assign, setup } from 'xstate';
import { isMajority } from '../helpers/majority.ts';
import { chosenLog, consensus, valueNames } from '../consensus/spec.ts';
import type { Observed, Situation } from './chart.ts';
import type { roles } from './spec.ts';
import { isValueChosen, withVote, type Proposal, type Votes } from './votes.ts';

type View = ViewOf<typeof roles>;

/**
 * Whether a proposal is safe. It is if some majority has accepted nothing in lower ballots, or if
 * the latest proposal that this majority has accepted there has the same value.
 */
function isSafe(votes: Votes, acceptors: readonly ProcessId[], { ballot, value }: Proposal) {
  const lasts = acceptors.map((id) => votes[id]?.findLast((vote) => vote.ballot < ballot));
  const candidates = lasts.filter((vote) => vote?.value === value);
  return [undefined, ...candidates].some((latest) => {
    const upTo = lasts.filter((vote) => (vote?.ballot ?? 0) <= (latest?.ballot ?? 0));
    return isMajority(upTo.length, acceptors.length);
  });
}

/** The state of this monitor is the chosen value. */
const election = (values: readonly string[]) =>
  setup({
    types: {
      input: {} as { readonly acceptors: readonly ProcessId[] },
      context: {} as { readonly acceptors: readonly ProcessId[]; readonly votes: Votes },
      events: {} as Received<Observed>,
      tags: {} as 'violation',
    },
    guards: {
      isChosen: ({ context: { votes, acceptors } }, value: string) =>
        isValueChosen(votes, acceptors, value),
    },
    actions: {
      recordVote: assign({
        votes: ({ context: { votes }, event }) => withVote(votes, event.from, event),
      }),
    },
  }).createMachine({
    id: 'election',
    context: ({ input: { acceptors } }) => ({ acceptors, votes: {} }),
    on: { voted: { actions: 'recordVote' } },
    ...choices(values, (value) => ({ type: 'isChosen', params: value })),
  });

/**
 * The states of a monitor that tracks the chosen value. Each value is a state, and `contested`
 * means that two values are chosen.
 *
 * @param isChosen - Creates the guard which says that a value is chosen.
 */
export function choices<const Guard>(
  values: readonly string[],
  isChosen: (value: string) => Guard,
) {
  const whenChosen = (value: string, target: string) => ({ guard: isChosen(value), target });
  const chosen = values.map((value) => {
    const others = values.filter((other) => other !== value);
    return [value, { always: others.map((other) => whenChosen(other, 'contested')) }] as const;
  });
  return {
    initial: 'open',
    states: {
      open: { always: values.map((value) => whenChosen(value, value)) },
      ...Object.fromEntries(chosen),
      contested: { tags: 'violation' },
    },
  } as const;
}

const caution = (acceptors: readonly ProcessId[]) =>
  observer<{
    readonly acceptors: readonly ProcessId[];
    readonly votes: Votes;
    readonly proposals: readonly Proposal[];
  }>(
    { acceptors, votes: {}, proposals: [] },
    {
      voted: ({ votes }, vote: Received<Observed>) => {
        return { votes: withVote(votes, vote.from, vote) };
      },
      proposed: ({ votes, proposals }, { ballot, value }: Received<Observed>) =>
        proposals.every((other) => other.ballot !== ballot) &&
        isSafe(votes, acceptors, { ballot, value }) && {
          proposals: [...proposals, { ballot, value }].sort((a, b) => a.ballot - b.ballot),
        },
    },
  );

/**
 * What must be true of all proposals and votes, including past ones. Monitors remember them all,
 * while acceptors remember only their last vote, and can lose it.
 */
export const monitors = (given: { readonly proposers: number; readonly acceptors: number }) => {
  const acceptors = processIds('acceptor', given.acceptors);
  return {
    agreement: monitor('at most one value is chosen', election(valueNames(given.proposers)), {
      harm: 'two values are chosen',
      input: { acceptors },
      source: 'Lamport 2001, §2.1',
    }),
    safeProposals: monitor(
      'each ballot has at most one proposal, and its value agrees with any value that may already be chosen',
      caution(acceptors),
      { harm: 'a proposal is unsafe', source: 'Lamport 2001, §2.2, P2c' },
    ),
  };
};

/** The chosen values. There is at most one, unless there is a bug. */
export function chosenIn(view: View): readonly string[] {
  const values = valueNames(view.parameters.proposers);
  const election = view.monitor('agreement');
  return election.matches('contested') ? values : values.filter((value) => election.matches(value));
}

const learnedIn = (view: View) => view.all('learner').flatMap(({ context }) => context.learned);

const haveAllLearned = (view: View) =>
  view.all('learner').every(({ context }) => context.learned.length > 0);

const isLastBallot = ({ ballot, ballots }: Situation & { readonly ballot: number }) =>
  ballot === (ballots.at(-1) ?? 0);

const haveNoBallotLeft = (view: View) =>
  view.all('proposer').every(({ context }) => isLastBallot(context));

const someTriesHighest = (view: View) => {
  const highest = view
    .all('proposer')
    .filter(({ context }) => context.ballot === view.parameters.ballots);
  return highest.some((one) => one.matches('preparing') || one.matches('proposing'));
};

const { invariant, reachable, refines, deadlockFree, leadsTo } = propertiesFor<typeof roles>();

/** What Paxos guarantees, and situations that can occur. */
export const properties = {
  validity: invariant(
    'only proposed values are chosen',
    (view) =>
      chosenIn(view).every((value) =>
        view.all('proposer').some(
          ({ id, context }) =>
            context.value === value &&
            // A proposer that has lost its disk has forgotten its ballot, but its requests remain.
            (context.ballot > 0 || view.inFlight('prepare').some(({ from }) => from === id)),
        ),
      ),
    { source: 'Lamport 2001, §2.1' },
  ),

  learnsChosen: invariant(
    'a learner learns only chosen values',
    (view) => {
      const chosen = chosenIn(view);
      return learnedIn(view).every((value) => chosen.includes(value));
    },
    { harm: 'an unchosen value is learned', source: 'Lamport 2001, §2.1' },
  ),

  learnsOnce: invariant(
    'all learners learn the same value, and only one',
    (view) => new Set(learnedIn(view)).size <= 1,
    { harm: 'learners disagree', source: 'Lamport 2001, §2.1' },
  ),

  refinesConsensus: refines(
    'the chosen values change only as consensus allows',
    consensus,
    (view) => chosenLog(1, () => chosenIn(view)),
    {
      harm: 'a chosen value changes',
      parameters: ({ proposers }) => ({ slots: 1, values: proposers }),
      source: 'Lamport, Voting.tla, theorem Spec => C!Spec',
    },
  ),

  progress: deadlockFree(
    'the protocol stops only when a value is learned or no proposer that is up has a ballot left',
    {
      ends: (view) =>
        haveAllLearned(view) ||
        view.all('proposer').every(({ alive, context }) => !alive || isLastBallot(context)),
    },
  ),

  // The distinguished proposer is the one with the highest ballot. Only a crash can stop it.
  termination: leadsTo(
    'the value of the highest ballot is eventually learned, unless its proposer crashes first',
    {
      whenever: someTriesHighest,
      eventually: (view) => haveAllLearned(view) || !someTriesHighest(view),
    },
    {
      harm: 'no value is ever learned',
      source: 'Lamport 2001, §2.4',
      // Every message that stays deliverable is eventually delivered. This has to hold for each
      // kind of message separately: messages stay in the network, so a single one could be
      // delivered forever.
      fairness: [
        ...(['prepare', 'promise', 'accept', 'accepted'] as const).map((message) =>
          weak({ kind: 'deliver', message }),
        ),
        weak('restart'),
        weak('resume'),
      ],
    },
  ),

  canLearn: reachable('a value is learned', haveAllLearned),

  canAdopt: reachable(
    "a proposer proposes another proposer's value instead of its own",
    (view) =>
      view.all('proposer').some((proposer) => {
        const { adopted, value } = proposer.context;
        return proposer.matches('proposing') && adopted !== null && adopted.value !== value;
      }),
    { source: 'Lamport 2001, §2.2' },
  ),

  canSplit: reachable('two acceptors have accepted different values', (view) => {
    const accepted = view.all('acceptor').flatMap(({ context }) => context.accepted?.value ?? []);
    return new Set(accepted).size > 1;
  }),

  // Every proposer except the last had enough promises, and sent its proposal. This can continue
  // while there are ballots.
  canDuel: reachable(
    'proposers preempt each other until no ballot is left, and no value is accepted',
    (view) => {
      const { ballots } = view.parameters;
      return (
        haveNoBallotLeft(view) &&
        view
          .all('proposer')
          .every((one) => one.matches('proposing') || one.context.ballot === ballots) &&
        view
          .all('acceptor')
          .every(({ context }) => context.promised === ballots && context.accepted === null)
      );
    },
    { source: 'Lamport 2001, §2.4' },
  ),

  canRecover: reachable(
    'a value is learned after a crash, and all processes are up',
    (view) =>
      view.faults.crashes > 0 && view.processes.every(({ alive }) => alive) && haveAllLearned(view),
    { needs: ['restart'], asked: (_, counted) => counted.crashes },
  ),
};
