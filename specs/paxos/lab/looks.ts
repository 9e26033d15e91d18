import type {
  LooksOf,
  ProcessId,
  ProcessLook,
  RunSoFar,
  Scene,
  SentencesOf,
  ViewOf,
} from '#faultline';
import { numberLook, outdated, votesOf } from '../../consensus/lab/looks.ts';
import { missingMajority } from '../../consensus/lab/outage.ts';
import { isMajority } from '../../helpers/majority.ts';
import type { roles } from '../spec.ts';
import { isChosen, type Votes } from '../votes.ts';

type View = ViewOf<typeof roles>;

/**
 * Everything has the hue of its ballot. A loop goes around the acceptors of a ballot, so that
 * majorities overlap.
 */
export const looks: LooksOf<typeof roles> = {
  proposer: (proposer, _, run) => {
    const { ballot, ballots, value, adopted, promised, acceptors } = proposer.context;
    const isProposing = proposer.matches('proposing');
    return {
      ...numberLook('ballot', ballot),
      color: ballot || ballots[0],
      value: isProposing
        ? {
            text: adopted?.value ?? value,
            note: adopted === null ? 'its own' : 'adopted',
            color: ballot,
          }
        : { text: value, note: 'wanted' },
      cells: proposer.matches('preparing')
        ? votesOf(promised.length, acceptors.length, 'promises')
        : undefined,
      loops: ballots.flatMap((one) => loopsOf(one, run, acceptors, one === ballot)),
    };
  },
  // An acceptor follows the ballot of its last promise. It may have accepted its value in an
  // earlier one.
  acceptor: ({ context: { promised, accepted } }, _, run) => ({
    shape: 'disc',
    state: '',
    color: promised,
    badge: promised === 0 ? 'no promise' : `promised ${promised}`,
    value:
      accepted === null
        ? []
        : { text: accepted.value, note: `ballot ${accepted.ballot}`, color: accepted.ballot },
    refusal: outdated(run, 'ballot', promised),
  }),
  learner: ({ context: { learned } }) => ({
    fill: learned.length === 0 ? undefined : 'check',
    value: learned,
    reason: learned.length === 0 ? undefined : `it learns that ${learned.at(-1)} is chosen`,
    harm: learned.length > 1 ? 'two values are chosen' : undefined,
  }),
};

/**
 * The majority that has accepted a ballot or else, while the ballot is current, the acceptors that
 * have joined it.
 */
function loopsOf(
  ballot: number,
  run: RunSoFar<View>,
  acceptors: readonly ProcessId[],
  isCurrent: boolean,
): NonNullable<ProcessLook['loops']> {
  const memories = run.steps
    .filter(({ event }) => event?.ballot === ballot)
    .flatMap(({ process, after }) => after.all('acceptor').filter(({ id }) => id === process));
  const among = (some: typeof memories) =>
    acceptors.filter((id) => some.some((one) => one.id === id));
  const votes = memories.filter(({ context }) => context.accepted?.ballot === ballot);
  if (isMajority(among(votes).length, acceptors.length)) {
    const label = `ballot ${ballot}: ${votes[0]?.context.accepted?.value} is chosen`;
    return [{ around: among(votes), label, color: ballot }];
  }
  const around = among(memories.filter(({ context }) => context.promised === ballot));
  const isDotted = !isMajority(around.length, acceptors.length);
  return isCurrent ? [{ around, label: `ballot ${ballot}`, color: ballot, isDotted }] : [];
}

/** Without a majority of the acceptors, no further value is chosen. */
export function outage(view: View): string | undefined {
  const voters = view.all('acceptor');
  const askers = view.all('proposer');
  return missingMajority(view, { purpose: 'ballot', voters, noun: 'acceptors', askers });
}

/** What each acceptor has done in each ballot. */
export function ballotTable(view: View): Scene {
  const acceptors = view.all('acceptor');
  // An acceptor keeps only its last vote. The monitor has them all.
  const { context } = view.monitor('agreement');
  const votes = isVotes(context.votes) ? context.votes : {};
  const ids = acceptors.map(({ id }) => id);
  const cellOf = (ballot: number, { id, context: { promised } }: (typeof acceptors)[number]) => {
    const vote = votes[id]?.find((one) => one.ballot === ballot);
    if (vote !== undefined) {
      return { text: vote.value, is: isChosen(votes, ids, vote) ? 'settled' : 'open' } as const;
    }
    return { text: promised === ballot ? 'promised' : ballot < promised ? 'closed' : '' };
  };
  return {
    title: 'Ballots',
    words: {
      settled: 'accepted by a majority, so chosen',
      open: 'accepted without a majority in this ballot',
    },
    columns: ids,
    rows: Array.from({ length: view.parameters.ballots }, (_, index) => ({
      name: `ballot ${index + 1}`,
      cells: acceptors.map((acceptor) => cellOf(index + 1, acceptor)),
    })),
  };
}

function isVotes(value: unknown): value is Votes {
  return typeof value === 'object' && value !== null && Object.values(value).every(Array.isArray);
}

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  proposer: {
    propose: ({ process }) => `${process} starts a ballot`,
    retry: ({ process }) => `${process} starts a higher ballot`,
    promise: ({ event }) =>
      `${event.from} promises ballot ${event.ballot}${event.accepted === null ? '' : `, and reports ${event.accepted.value}`}`,
  },
  acceptor: {
    prepare: ({ process, event }) =>
      `${event.from} asks ${process} to promise ballot ${event.ballot}`,
    accept: ({ process, event }) =>
      `${event.from} asks ${process} to accept ${event.value} in ballot ${event.ballot}`,
  },
  learner: {
    accepted: ({ process, event }) =>
      `${process} hears that ${event.from} accepted ${event.value} in ballot ${event.ballot}`,
  },
};
