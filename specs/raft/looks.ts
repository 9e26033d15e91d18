import type { LooksOf, ProcessLook, RunSoFar, SentencesOf, ViewOf } from '#faultline';
import { commandNames, numberLook, outdated, votesOf } from '../consensus/looks.ts';
import type { Server } from './state.ts';
import type { roles } from './spec.ts';

type View = ViewOf<typeof roles>;

/** Values derived from the state of a cluster. */
export const aliases = {
  leaders: (view: View) =>
    view
      .all('server')
      .filter((server) => server.matches('leader'))
      .map(({ id, context }) => `${id} in term ${context.currentTerm}`),

  /** The votes of the latest term, by candidate. */
  votes: (view: View) => {
    const servers = view.all('server');
    const latest = Math.max(...servers.map(({ context }) => context.currentTerm));
    const voters = servers.filter(({ context }) => context.currentTerm === latest);
    const votesFor = (candidate: string) =>
      voters.filter(({ context }) => context.votedFor === candidate).map(({ id }) => id);
    return Object.fromEntries(
      servers.map(({ id }) => [id, votesFor(id)] as const).filter(([, votes]) => votes.length > 0),
    );
  },
};

/** A server has the hue of its term. Leaders wear a crown, candidates collect votes, and all show their logs. */
export const looks: LooksOf<typeof roles> = {
  server: (server, _, run) => {
    const { log, commitIndex, currentTerm } = server.context;
    const nameOf = commandNames(
      run,
      'clientRequest',
      (view, id) => view.all('server').find((one) => one.id === id)?.context.log,
    );
    const texts = log.map((entry, at) =>
      entry.members === undefined ? (nameOf(entry, at) ?? entry.command) : 'members',
    );
    const last = log[commitIndex - 1];
    // A leader replies to the requests that it has received itself.
    const isOwn = server.matches('leader') && last?.term === currentTerm && !last.members;
    return {
      ...serverLook(server, run, texts),
      client: {
        requests: ['clientRequest', 'readRequest'],
        reply: isOwn ? `${texts[commitIndex - 1]} is stored as entry ${commitIndex}` : undefined,
      },
    };
  },
};

/**
 * How a server looks, also in protocols that build on Raft.
 *
 * @param texts - The entries of its log, in a few letters each.
 */
export function serverLook(
  server: { readonly context: Server; matches(state: 'leader' | 'candidate'): boolean },
  run: RunSoFar<unknown>,
  texts: readonly string[],
): ProcessLook {
  const { currentTerm, votesGranted, servers, log, commitIndex } = server.context;
  const items = log.map(({ term }, at) => ({
    text: texts[at],
    note: String(term),
    color: term,
    isSettled: at < commitIndex,
  }));
  const votes = server.matches('candidate')
    ? [votesOf(votesGranted.length, servers.length, 'votes')]
    : [];
  const isLeader = server.matches('leader');
  const isRequest = ['requestVote', 'appendEntries'].includes(run.last?.event?.type ?? '');
  return {
    shape: 'disc',
    ...numberLook('term', currentTerm),
    fill: isLeader ? 'crown' : undefined,
    bar: isLeader
      ? undefined
      : { label: 'election timeout', timer: 'electionTimeout', isRing: true },
    cells: [{ kind: 'log', items }, ...votes],
    refusal: isRequest ? outdated(run, 'term', currentTerm) : undefined,
  };
}

/** How elections and replication read, also in protocols that build on Raft. */
export const raftSentences = {
  electionTimeout: ({ process }) => `${process} times out`,
  retry: ({ process }) => `${process} asks for votes again`,
  heartbeat: ({ process }) => `${process} sends a heartbeat`,
  requestVote: ({ process, event }) =>
    `${event.from} asks ${process} for its vote in term ${event.term}`,
  vote: ({ process, event }) =>
    event.voteGranted
      ? `${event.from} votes for ${process}`
      : `${event.from} refuses to vote for ${process}`,
  appendEntries: ({ process, event }) =>
    event.entries.length === 0
      ? `${process} gets a heartbeat from ${event.from}`
      : `${process} gets entry ${event.prevLogIndex + 1} from ${event.from}`,
  appended: ({ process, event }) =>
    !event.success
      ? `${event.from} tells ${process} that it can't append`
      : event.index === 0
        ? `${event.from} answers ${process}'s heartbeat`
        : `${event.from} confirms entry ${event.index}`,
  installSnapshot: ({ process, event }) => `${process} gets a snapshot from ${event.from}`,
} satisfies SentencesOf<typeof roles>['server'];

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  server: {
    ...raftSentences,
    clientRequest: ({ process }) => `a client sends a command to ${process}`,
    preVote: ({ process, event }) => `${event.from} asks whether ${process} would vote for it`,
    preVoted: ({ process, event }) => `${event.from} would vote for ${process}`,
    changeMember: ({ event }) => `an administrator adds or removes ${event.server}`,
    changeMembers: ({ event }) =>
      `an administrator sets the members to ${event.members.join(', ')}`,
    takeSnapshot: ({ process }) => `${process} takes a snapshot`,
    fsync: ({ process }) => `${process}'s writes reach its disk`,
    readRequest: ({ process }) => `a client reads from ${process}`,
    confirm: ({ process, event }) => `${event.from} asks ${process} whether it still leads`,
    confirmed: ({ process, event }) => `${event.from} confirms that ${process} still leads`,
  },
};
