import type { LooksOf, ProcessLook, RunSoFar, SentencesOf, ViewOf } from '#faultline';
import { commandNames, numberLook, outdated, votesOf } from '../../consensus/lab/looks.ts';
import type { FullEntry, FullLog, FullServer } from '../extensions/state.ts';
import type { roles } from '../spec.ts';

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

/**
 * A server has the hue of its term. Leaders wear a crown, candidates collect votes, and all show
 * their logs.
 */
export const looks: LooksOf<typeof roles> = {
  server: (server, _, run) => {
    const { log, commitIndex, currentTerm } = server.context;
    const nameOf = commandNames(
      run,
      'clientRequest',
      (view, id) => serverIn(view, id)?.context.log,
    );
    const textOf = (entry: FullEntry, at: number) =>
      entry.members === undefined ? (nameOf(entry, at) ?? entry.command) : 'members';
    const texts = log.map(textOf);
    const overwritten = overwrittenAt(server.id, run);
    const replaced = log.map((_, at) => overwritten[at] && textOf(overwritten[at], at));
    const committed = committedIn(run);
    const lost = replaced.find((_, at) => committed.has(JSON.stringify([at, overwritten[at]])));
    const last = log[commitIndex - 1];
    // A leader replies to the requests that it has received itself.
    const isOwn = server.matches('leader') && last?.term === currentTerm && !last.members;
    return {
      ...serverLook(server, run, texts, replaced),
      harm: lost && `committed entry ${lost} is overwritten`,
      words: wordsOfLeader(server.id, run, textOf),
      client: {
        requests: ['clientRequest', 'readRequest'],
        reply: isOwn ? `entry ${texts[commitIndex - 1]} is committed` : undefined,
      },
    };
  },
};

/** The last entry that a server has overwritten at each place of its log. */
function overwrittenAt(id: string, { steps }: RunSoFar<View>): Readonly<Record<number, FullEntry>> {
  const overwritten: Record<number, FullEntry> = {};
  for (const { process, event, before, after } of steps) {
    if (process !== id || event?.type !== 'appendEntries') continue;
    const [was = [], is = []] = [before, after].map((view) => serverIn(view, id)?.context.log);
    for (const [at, entry] of was.entries()) {
      if (is[at] !== undefined && is[at].term !== entry.term) overwritten[at] = entry;
    }
  }
  return overwritten;
}

/** The names of the entries that a server has had as a leader, and of its client's commands. */
function wordsOfLeader(
  id: string,
  { steps }: RunSoFar<View>,
  textOf: (entry: FullEntry, at: number) => string,
): Record<string, string> {
  const words: Record<string, string> = {};
  const commands = new Map<string, string>();
  const logs: Record<string, string> = {};
  for (const { process, event, after } of steps) {
    // A vote makes a leader, and a request changes its log.
    if (process !== id || (event?.type !== 'vote' && event?.type !== 'clientRequest')) continue;
    const server = serverIn(after, id);
    if (server?.matches('leader') !== true) continue;
    const { log, currentTerm } = server.context;
    Object.assign(logs, wordsOfLog(log, textOf));
    for (const [at, entry] of log.entries()) {
      if (entry.members !== undefined) continue;
      words[entryText(at + 1, currentTerm)] = `entry ${textOf(entry, at)}`;
      if (event.type === 'clientRequest' && at === log.length - 1) {
        commands.set(textOf(entry, at), entry.command);
      }
    }
  }
  // A client sends the same command each time. Only their places tell several of them apart.
  if (commands.size > 1) return { ...words, ...logs };
  for (const [name, command] of commands) words[command] = name;
  return words;
}

/** Replacements that name the commands in the JSON of a log, from the first to the last. */
function wordsOfLog(log: FullLog, textOf: (entry: FullEntry, at: number) => string) {
  const named = log.map((entry, at) =>
    entry.members === undefined ? { ...entry, command: textOf(entry, at) } : entry,
  );
  const startWith = (at: number, last: FullEntry | undefined) =>
    JSON.stringify([...named.slice(0, at), last]).slice(0, -1);
  return Object.fromEntries(
    log.map((entry, at) => [startWith(at, entry), startWith(at, named[at])]),
  );
}

/** A term has one leader, which only appends. So an index and that term identify an entry. */
function entryText(index: number, term: number): string {
  return `entry ${index} in term ${term}`;
}

function serverIn(view: View, id: string) {
  return view.all('server').find((server) => server.id === id);
}

/** The part of a view that has the logs, also in protocols that build on Raft. */
interface LogsView {
  all(
    role: 'server',
  ): readonly { readonly context: { readonly log: FullLog; readonly commitIndex: number } }[];
}

/**
 * The entries that any server has committed in a run, each as JSON with its place. A crash makes a
 * server forget this.
 */
function committedIn({ steps }: RunSoFar<LogsView>): ReadonlySet<string> {
  return new Set(steps.flatMap(commitsOf));
}

/** Every picture of a run asks for all of its steps. */
const commitsByStep = new WeakMap<object, readonly string[]>();

function commitsOf(step: RunSoFar<LogsView>['steps'][number]): readonly string[] {
  const commits =
    commitsByStep.get(step) ??
    step.after.all('server').flatMap(({ context: { log, commitIndex } }, index) => {
      const earlier = step.before.all('server')[index]?.context.commitIndex ?? 0;
      return log
        .slice(earlier, commitIndex)
        .map((entry, at) => JSON.stringify([earlier + at, entry]));
    });
  commitsByStep.set(step, commits);
  return commits;
}

/**
 * How a server looks, also in protocols that build on Raft.
 *
 * @param texts - The entries of its log, in a few letters each.
 * @param replaced - The same for the entries that these have overwritten.
 */
export function serverLook(
  server: { readonly context: FullServer; matches(state: 'leader' | 'candidate'): boolean },
  run: RunSoFar<LogsView>,
  texts: readonly string[],
  replaced: readonly (string | undefined)[] = [],
): ProcessLook {
  const { currentTerm, votesGranted, servers, log, commitIndex } = server.context;
  const items = log.map((entry, at) => ({
    text: texts[at],
    note: String(entry.term),
    color: entry.term,
    // A follower learns of a commit later than its leader, and a restarted server has forgotten it.
    isSettled: at < commitIndex,
    replaces: replaced[at],
  }));
  const votes = server.matches('candidate')
    ? [votesOf(votesGranted.length, servers.length, 'votes')]
    : [];
  const isLeader = server.matches('leader');
  const isRequest = ['requestVote', 'appendEntries'].includes(run.last?.event?.type ?? '');
  const terms = outdated(run, 'term', currentTerm);
  return {
    shape: 'disc',
    ...numberLook('term', currentTerm),
    fill: isLeader ? 'crown' : undefined,
    bar: isLeader
      ? undefined
      : { label: 'election timeout', timer: 'electionTimeout', isRing: true },
    cells: [{ kind: 'log', noteLabel: 'term', items }, ...votes],
    refusal: isRequest ? terms && `term ${terms}` : undefined,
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
      : `${process} gets ${entryText(event.prevLogIndex + 1, event.term)} from ${event.from}`,
  appended: ({ process, event }) =>
    !event.success
      ? `${event.from} tells ${process} that it can't append`
      : event.index === 0
        ? `${event.from} answers ${process}'s heartbeat`
        : `${event.from} confirms ${entryText(event.index, event.term)}`,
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
    transferRequest: ({ process, event }) =>
      `an administrator asks ${process} to hand over to ${event.server}`,
    timeoutNow: ({ process, event }) => `${event.from} tells ${process} to start an election`,
    transferTimeout: ({ process }) => `${process} gives up the transfer`,
    quorumCheck: ({ process }) => `${process} checks whether a majority has replied`,
    leaderSilence: ({ process }) => `${process} no longer hears from a leader`,
    leaseEnd: ({ process }) => `${process}'s lease ends`,
    readRequest: ({ process }) => `a client reads from ${process}`,
    confirm: ({ process, event }) => `${event.from} asks ${process} whether it still leads`,
    confirmed: ({ process, event }) => `${event.from} confirms that ${process} still leads`,
  },
};
