import { alterChart, propertiesFor } from '#faultline';
import type { LoggedMessage, LoggedReceipt, LogRules, RoleLogRules, ViewOf } from '#faultline';
import { assign, type AnyEventObject, type ContextFrom } from 'xstate';
import { isMajority } from '../helpers/majority.ts';
import { properties } from './properties.ts';
import { isValueChosen, type Votes } from './votes.ts';
import type { Proposal, roles } from './spec.ts';

type Chart<Name extends keyof ReturnType<typeof roles>> = ReturnType<typeof roles>[Name]['chart'];

/** A proposer with the proposal that each promise of its ballot has reported. */
type Proposer = ContextFrom<Chart<'proposer'>> & {
  readonly reported?: readonly (Proposal | null)[];
};

/** An acceptor with its last promise. */
type Acceptor = ContextFrom<Chart<'acceptor'>> & {
  readonly lastPromise?: {
    readonly to: string;
    readonly ballot: number;
    readonly accepted: Proposal | null;
  } | null;
};

/**
 * A proposer chooses its ballots and its value, and asks any acceptors, at any time and repeatedly.
 */
const proposer: RoleLogRules<Chart<'proposer'>> = {
  sends: ({ type, to, ballot, value }, { context, matches }) => {
    if (!context.acceptors.includes(String(to))) return false;
    const isCurrent = !matches('idle') && ballot === context.ballot;
    if (type === 'prepare')
      return isCurrent
        ? { type, ballot }
        : `A new ballot must be a number above ${context.ballot}.`;
    if (type !== 'accept' || !isCurrent) return false;
    if (!matches('proposing')) return 'No majority of promises allows this value.';
    return value === context.value
      ? { type, ballot, value }
      : 'It has proposed another value in this ballot.';
  },
  implies: ({ type, ballot, value }, { context, matches }) => {
    if (type === 'prepare') return [{ type: matches('idle') ? 'propose' : 'retry', next: ballot }];
    const hasValue = (type === 'accept' || type === 'proposed') && value !== undefined;
    return hasValue && mayPropose(context, value) ? [{ type: 'choose', value }] : [];
  },
  chart: withOpenChoices,
};

/** The paper gives no name to the message with which an acceptor reports a higher promise. */
const rejections = ['reject', 'rejected', 'nack'];

const acceptor: RoleLogRules<Chart<'acceptor'>> = {
  sends: (message, { context }) => {
    const { type, to, ballot } = message;
    const { accepted, lastPromise }: Acceptor = context;
    // A proposer can be a learner, too.
    if (type === 'accepted')
      return accepted !== null && isProposal(message, accepted) && { type, ...accepted };
    if (type !== 'promise' || !lastPromise || ballot !== lastPromise.ballot) return false;
    if (to !== lastPromise.to) return `It has promised this ballot to ${lastPromise.to}.`;
    const repeated = { type, ballot, accepted: lastPromise.accepted };
    return isProposal(message.accepted, repeated.accepted) && repeated;
  },
  replies: judgeReply,
  ignores: () => true,
  chart: rememberingPromises,
  durable: ['lastPromise'],
};

/** A learner may ask acceptors what they have accepted, and tell others what it has learned. */
const learner: RoleLogRules<Chart<'learner'>> = {
  sends: ({ type, value }, { context }) =>
    type === 'query'
      ? { type }
      : type === 'chosen' && context.learned.some((one) => one === value) && { type, value },
};

const { invariant } = propertiesFor<typeof roles>();

/**
 * What the paper allows real processes to send, for `faultline validate`.
 *
 * Source: Lamport 2001, §2.2 and §2.3.
 */
export const logs: LogRules<typeof roles> = {
  opaque: ['value'],
  roles: { proposer, acceptor, learner },
  // In a check, these know only the values v1, v2 and v3.
  properties: {
    agreement: invariant('at most one value is chosen', (view) => chosenValues(view).length <= 1),
    validity: invariant(properties.validity.says, (view) => {
      const history = view.monitor('safeProposals');
      const proposed = [history.context.proposals]
        .flat()
        .filter(hasProposal)
        .map(({ value }) => value);
      // After a violation, the monitor records no more proposals.
      return (
        history.hasTag('violation') || chosenValues(view).every((value) => proposed.includes(value))
      );
    }),
    learnsChosen: invariant(properties.learnsChosen.says, (view) => {
      const learned = view.all('learner').flatMap(({ context }) => context.learned);
      return learned.every((value) => chosenValues(view).includes(value));
    }),
  },
};

function judgeReply(
  message: LoggedMessage,
  { request, before, after }: LoggedReceipt<Chart<'acceptor'>>,
) {
  const { type, to, ballot } = message;
  const { promised, accepted, lastPromise }: Acceptor = after;
  if (type === 'accepted') {
    const isAccepted = request.type === 'accept' && request.ballot === promised;
    return isAccepted && isProposal(message, request) && { type, ballot, value: request.value };
  }
  if (to !== request.from) return false;
  if (type === 'promise') {
    if (lastPromise?.ballot === promised && lastPromise.to !== to) return false;
    // A repeated request gets the promise again.
    const isKept = request.type === 'prepare' && request.ballot === promised && ballot === promised;
    return isKept && isProposal(message.accepted, accepted) && { type, ballot, accepted };
  }
  return judgeRejection(message, { request, before, after });
}

function judgeRejection(
  message: LoggedMessage,
  { request, before, after: { promised } }: LoggedReceipt<Chart<'acceptor'>>,
) {
  const { type, ballot } = message;
  const isRefused =
    request.type === 'prepare' ? request.ballot <= before.promised : request.ballot < promised;
  const isTrue =
    (ballot === undefined || ballot === request.ballot || ballot === promised) &&
    (message.promised ?? promised) === promised;
  const rejection = {
    type,
    ...(ballot !== undefined && { ballot }),
    ...('promised' in message && { promised }),
  };
  return rejections.includes(type) && isRefused && isTrue && rejection;
}

/**
 * Whether some majority of the promises reports no proposal, or has this value in its highest one.
 */
function mayPropose({ reported = [], acceptors }: Proposer, value: unknown): boolean {
  return reported.some((highest) => {
    const upTo = reported.filter((one) => (one?.ballot ?? 0) <= (highest?.ballot ?? 0));
    return (
      (highest === null || highest.value === value) && isMajority(upTo.length, acceptors.length)
    );
  });
}

/**
 * A proposer that starts a ballot and proposes a value only when its messages show which ones it
 * has chosen.
 */
function withOpenChoices(chart: Chart<'proposer'>): Chart<'proposer'> {
  const nextIn = ({ next }: AnyEventObject) => (typeof next === 'number' ? next : 0);
  const open = chart.provide({
    guards: {
      hasBallot: ({ context, event }) => nextIn(event) > context.ballot,
      hasMajority: ({ event }: { event: AnyEventObject }) => event.type === 'choose',
    },
    actions: {
      startBallot: assign(({ event }) => ({ ballot: nextIn(event), promised: [], reported: [] })),
      adoptHighest: assign(({ context }, { accepted }): Partial<Proposer> => {
        const { reported = [] }: Proposer = context;
        return { reported: [...reported, accepted] };
      }),
    },
  });
  const choose = { actions: assign({ value: ({ event }): unknown => event.value }) };
  return alterChart(open, { states: { preparing: { on: { choose } } } });
}

/** An acceptor may repeat a promise, but must not give it to a second proposer. */
function rememberingPromises(chart: Chart<'acceptor'>): Chart<'acceptor'> {
  const remembering = chart.provide({
    actions: {
      recordPromise: assign(
        ({ context: { accepted }, event: { from, ballot } }): Partial<Acceptor> => ({
          promised: ballot,
          lastPromise: { to: from, ballot, accepted },
        }),
      ),
    },
  });
  return alterChart(remembering, {
    context: ({ input }: { input: Pick<Acceptor, 'learners'> & { recovered?: Acceptor } }) => ({
      learners: input.learners,
      promised: 0,
      accepted: null,
      lastPromise: null,
      ...input.recovered,
    }),
  });
}

function isProposal(logged: unknown, proposal: Proposal | null): boolean {
  if (proposal === null) return (logged ?? null) === null;
  return (
    hasProposal(logged) && logged.ballot === proposal.ballot && logged.value === proposal.value
  );
}

function hasProposal(data: unknown): data is Proposal {
  return typeof data === 'object' && data !== null && 'ballot' in data && 'value' in data;
}

function areVotes(data: unknown): data is Votes {
  return typeof data === 'object' && data !== null;
}

function chosenValues(view: ViewOf<typeof roles>): readonly string[] {
  const { votes } = view.monitor('agreement').context;
  if (!areVotes(votes)) return [];
  const acceptors = view.all('acceptor').map(({ id }) => id);
  const cast = Object.values(votes).flat();
  return [...new Set(cast.map(({ value }) => value))].filter((value) =>
    isValueChosen(votes, acceptors, value),
  );
}
