/**
 * The bugs that a {@link RaftServer} can have. Each breaks a safety property in figure 3 of the
 * paper.
 */
export const raftBugs = [
  'commits-old-term',
  'vote-not-saved',
  'truncates-on-stale-append',
  'longer-log-wins',
  'counts-old-votes',
  'replies-before-saving',
] as const;

/** The name of a planted bug. */
export type RaftBug = (typeof raftBugs)[number];

interface Entry {
  readonly term: number;
  /** `null` for the no-op with which a leader begins its term. */
  readonly command: number | null;
}

interface Persistent {
  term: number;
  votedFor: string | null;
  log: Entry[];
}

type RequestVote = { type: 'requestVote'; lastIndex: number; lastTerm: number };
type Vote = { type: 'vote'; granted: boolean };
type Append = {
  type: 'append';
  prevIndex: number;
  prevTerm: number;
  entries: Entry[];
  commit: number;
};
/** `index` is the last matching index, or the `prevIndex` that was refused. */
type Appended = { type: 'appended'; success: boolean; index: number };
type Body = RequestVote | Vote | Append | Appended;

/** A message between servers, with the term of its sender. */
export type RaftMessage = Body & { term: number };

interface Options {
  readonly id: string;
  readonly peers: readonly string[];
  readonly send: (to: string, message: RaftMessage) => void;
  /** Must copy values, and write them before `set` returns. */
  readonly storage: {
    get(key: string): Persistent | undefined;
    set(key: string, value: Persistent): void;
  };
  readonly onElected: (term: number, log: readonly Entry[]) => void;
  /** Gets all committed entries, whenever there are new ones. */
  readonly onApply: (term: number, entries: readonly Entry[]) => void;
  readonly bug?: RaftBug | undefined;
}

const electionTimeoutMs = 150;
const heartbeatMs = 50;
const batchEntriesMax = 2;

/**
 * A Raft server in ordinary code, with global timers and `Math.random`. It is correct unless it is
 * given a `bug`.
 *
 * Source: Ongaro & Ousterhout 2014, figure 2. Log indexes count from 1, as in the paper.
 */
export class RaftServer {
  role: 'follower' | 'candidate' | 'leader' = 'follower';
  term: number;
  commitIndex = 0;
  readonly log: Entry[];
  #votedFor: string | null;
  #voters = new Set<string>();
  /** A leader's heartbeat, or any other server's election timeout. */
  #timer: ReturnType<typeof setTimeout> | undefined;
  readonly #progress = new Map<string, { nextIndex: number; matchIndex: number }>();
  readonly #options: Options;

  constructor(options: Options) {
    const recovered = options.storage.get('raft');
    this.#options = options;
    this.term = recovered?.term ?? 0;
    this.#votedFor = recovered?.votedFor ?? null;
    this.log = recovered?.log ?? [];
    this.#resetElectionTimer();
  }

  /** Appends a command and replicates it. Only a leader does so. */
  propose(command: Entry['command']): void {
    if (this.role !== 'leader') return;
    this.log.push({ term: this.term, command });
    this.#persist();
    this.#broadcastEntries();
  }

  /** Handles a message from another server. */
  receive(message: RaftMessage, from: string): void {
    if (message.term > this.term) this.#adoptTerm(message.term);
    const isCurrent = message.term === this.term;
    switch (message.type) {
      case 'requestVote':
        this.#replyToCandidate(from, isCurrent && this.#mayVoteFor(from, message));
        break;
      case 'vote':
        if (message.granted && (isCurrent || this.#hasBug('counts-old-votes')))
          this.#countVote(from);
        break;
      case 'append':
        if (isCurrent) this.#appendEntries(from, message);
        else this.#refuseEntries(from, message);
        break;
      case 'appended':
        if (isCurrent && this.role === 'leader') this.#updateProgress(from, message);
    }
  }

  #adoptTerm(term: number): void {
    if (this.role === 'leader') this.#resetElectionTimer();
    this.role = 'follower';
    this.term = term;
    this.#votedFor = null;
    this.#persist();
  }

  #startElection(): void {
    const { id, peers } = this.#options;
    this.role = 'candidate';
    this.term += 1;
    this.#voters = new Set([id]);
    this.#voteFor(id);
    const lastIndex = this.log.length;
    const lastTerm = this.#termAt(lastIndex);
    for (const peer of peers) this.#send(peer, { type: 'requestVote', lastIndex, lastTerm });
  }

  #mayVoteFor(candidate: string, { lastIndex, lastTerm }: RequestVote): boolean {
    if (this.#votedFor !== null && this.#votedFor !== candidate) return false;
    const { length } = this.log;
    if (this.#hasBug('longer-log-wins') && lastIndex > length) return true;
    return lastTerm === this.#termAt(length)
      ? lastIndex >= length
      : lastTerm > this.#termAt(length);
  }

  #replyToCandidate(candidate: string, granted: boolean): void {
    if (granted) this.#voteFor(candidate);
    this.#send(candidate, { type: 'vote', granted });
  }

  #voteFor(candidate: string): void {
    this.#votedFor = candidate;
    this.#persist();
    this.#resetElectionTimer();
  }

  #countVote(voter: string): void {
    if (this.role !== 'candidate') return;
    this.#voters.add(voter);
    if (this.#voters.size >= this.#quorum) this.#becomeLeader();
  }

  #becomeLeader(): void {
    this.role = 'leader';
    for (const peer of this.#options.peers) {
      this.#progress.set(peer, { nextIndex: this.log.length + 1, matchIndex: 0 });
    }
    this.#options.onElected(this.term, [...this.log]);
    this.propose(null);
  }

  #broadcastEntries(): void {
    this.#setTimer(heartbeatMs, () => this.#broadcastEntries());
    for (const [peer, { nextIndex }] of this.#progress) this.#sendEntries(peer, nextIndex);
  }

  #sendEntries(follower: string, nextIndex: number): void {
    const prevIndex = nextIndex - 1;
    this.#send(follower, {
      type: 'append',
      prevIndex,
      prevTerm: this.#termAt(prevIndex),
      entries: this.log.slice(prevIndex, prevIndex + batchEntriesMax),
      commit: this.commitIndex,
    });
  }

  #appendEntries(leader: string, request: Append): void {
    const { prevIndex, prevTerm, entries, commit } = request;
    this.role = 'follower';
    this.#resetElectionTimer();
    const isMatch = prevIndex <= this.log.length && this.#termAt(prevIndex) === prevTerm;
    if (!isMatch) return this.#refuseEntries(leader, request);

    // Only a conflict may remove entries: a delayed request can lack some that are already
    // acknowledged.
    if (this.#hasBug('truncates-on-stale-append')) this.log.splice(prevIndex);
    const firstNew = entries.findIndex(({ term }, at) => this.log[prevIndex + at]?.term !== term);
    if (firstNew >= 0) this.log.splice(prevIndex + firstNew, Infinity, ...entries.slice(firstNew));

    const index = prevIndex + entries.length;
    const savesLate = this.#hasBug('replies-before-saving');
    if (!savesLate) this.#persist();
    this.#send(leader, { type: 'appended', success: true, index });
    if (savesLate) this.#persist();
    this.#commitUpTo(Math.min(commit, index));
  }

  #refuseEntries(leader: string, { prevIndex }: Append): void {
    this.#send(leader, { type: 'appended', success: false, index: prevIndex });
  }

  #updateProgress(follower: string, { success, index }: Appended): void {
    const progress = this.#progress.get(follower);
    if (progress === undefined || index <= progress.matchIndex) return;
    if (success) {
      progress.matchIndex = index;
      progress.nextIndex = index + 1;
      if (this.#mayCommit(index)) this.#commitUpTo(index);
      if (index < this.log.length) this.#sendEntries(follower, progress.nextIndex);
    } else if (index === progress.nextIndex - 1) {
      progress.nextIndex = index;
      this.#sendEntries(follower, progress.nextIndex);
    }
  }

  #mayCommit(index: number): boolean {
    // An entry of an older term can be overwritten even if a majority has it (figure 8).
    if (this.#termAt(index) !== this.term && !this.#hasBug('commits-old-term')) return false;
    const followers = [...this.#progress.values()].filter(({ matchIndex }) => matchIndex >= index);
    return followers.length + 1 >= this.#quorum;
  }

  #commitUpTo(index: number): void {
    if (index <= this.commitIndex) return;
    this.commitIndex = index;
    this.#options.onApply(this.term, this.log.slice(0, index));
  }

  #persist(): void {
    this.#options.storage.set('raft', {
      term: this.term,
      votedFor: this.#hasBug('vote-not-saved') ? null : this.#votedFor,
      log: this.log,
    });
  }

  #resetElectionTimer(): void {
    this.#setTimer(electionTimeoutMs * (1 + Math.random()), () => this.#startElection());
  }

  #setTimer(delayMs: number, fire: () => void): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(fire, delayMs);
  }

  #send(to: string, body: Body): void {
    this.#options.send(to, { ...body, term: this.term });
  }

  #termAt(index: number): number {
    return this.log[index - 1]?.term ?? 0;
  }

  get #quorum(): number {
    return Math.floor((this.#options.peers.length + 1) / 2) + 1;
  }

  #hasBug(bug: RaftBug): boolean {
    return this.#options.bug === bug;
  }
}
