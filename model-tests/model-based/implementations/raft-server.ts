import type { Host } from './host.ts';

/** The bugs that can be planted in a {@link RaftServer}. */
export const raftBugs = [
  'counts votes of old terms',
  'counts a vote twice',
  'counts replies of old terms',
  'accepts entries of old terms',
  'does not save its vote',
  'does not save a newer term',
  'does not save a replaced entry',
  'commits without a majority',
  'commits entries of old terms',
  'keeps the heartbeat as a follower',
  'keeps its vote in a new term',
  'prefers long logs to new ones',
  'truncates on a late message',
  'keeps entries after a conflict',
  'commits beyond the matched entries',
  'lowers matchIndex on a late reply',
  'keeps matchIndex of an earlier term',
  'ignores prevLogTerm',
] as const;

/** One of {@link raftBugs}. */
export type RaftBug = (typeof raftBugs)[number];

interface Entry {
  readonly term: number;
  readonly command: string;
}

interface Options {
  readonly id: string;
  readonly servers: readonly string[];
  /** Whether it refuses a request of an older term, or ignores it. */
  readonly answersStale: boolean;
}

interface Saved {
  readonly term: number;
  readonly votedFor: string | null;
  readonly log: Entry[];
}

type Message = { readonly from: string; readonly term: number } & (
  | { readonly type: 'requestVote'; readonly lastLogIndex: number; readonly lastLogTerm: number }
  | { readonly type: 'vote'; readonly voteGranted: boolean }
  | {
      readonly type: 'appendEntries';
      readonly prevLogIndex: number;
      readonly prevLogTerm: number;
      readonly entries: Entry[];
      readonly leaderCommit: number;
    }
  | { readonly type: 'appended'; readonly success: boolean; readonly index: number }
);

type Of<Type> = Extract<Message, { type: Type }>;

/** A Raft server as a plain class. */
export class RaftServer {
  readonly #id: string;
  readonly #peers: readonly string[];
  readonly #answersStale: boolean;
  readonly #host: Host<Saved>;
  readonly #bug: RaftBug | undefined;
  #role: 'follower' | 'candidate' | 'leader' = 'follower';
  #term: number;
  #votedFor: string | null;
  #log: Entry[];
  #commitIndex = 0;
  #votes: string[] = [];
  readonly #nextIndex = new Map<string, number>();
  readonly #matchIndex = new Map<string, number>();
  #cancels: (() => void)[] = [];

  constructor({ id, servers, answersStale }: Options, host: Host<Saved>, bug?: RaftBug) {
    this.#id = id;
    this.#peers = servers.filter((other) => other !== id);
    this.#answersStale = answersStale;
    this.#host = host;
    this.#bug = bug;
    const saved = host.disk ?? { term: 0, votedFor: null, log: [] };
    [this.#term, this.#votedFor, this.#log] = [saved.term, saved.votedFor, saved.log];
    this.#follow();
  }

  get fields(): object {
    return {
      currentTerm: this.#term,
      votedFor: this.#votedFor,
      log: this.#log,
      commitIndex: this.#commitIndex,
    };
  }

  receive(event: Message | { readonly type: 'clientRequest'; readonly command: string }): void {
    if (event.type === 'clientRequest') return this.#onRequest(event.command);
    if (event.term > this.#term) {
      this.#term = event.term;
      if (this.#bug !== 'keeps its vote in a new term') this.#votedFor = null;
      if (this.#bug !== 'does not save a newer term') this.#save();
      this.#follow();
    }
    switch (event.type) {
      case 'requestVote':
        return this.#onRequestVote(event);
      case 'vote':
        return this.#onVote(event);
      case 'appendEntries':
        return this.#onAppendEntries(event);
      case 'appended':
        return this.#onAppended(event);
    }
  }

  #onRequest(command: string): void {
    if (this.#role !== 'leader') return;
    this.#log.push({ term: this.#term, command });
    this.#save();
    this.#replicate();
  }

  #onRequestVote({ from, term, lastLogIndex, lastLogTerm }: Of<'requestVote'>): void {
    if (term < this.#term && this.#answersStale) {
      this.#host.send({ type: 'vote', to: from, term: this.#term, voteGranted: false });
    }
    if (term < this.#term || (this.#votedFor ?? from) !== from) return;
    const lastTerm = this.#termAt(this.#log.length);
    const isLong = lastLogIndex >= this.#log.length;
    const isByLength = lastLogTerm === lastTerm || this.#bug === 'prefers long logs to new ones';
    if (isByLength ? !isLong : lastLogTerm < lastTerm) return;
    this.#votedFor = from;
    if (this.#bug !== 'does not save its vote') this.#save();
    this.#host.send({ type: 'vote', to: from, term, voteGranted: true });
  }

  #onVote({ from, term, voteGranted }: Of<'vote'>): void {
    if (this.#role !== 'candidate' || !voteGranted) return;
    if (term < this.#term && this.#bug !== 'counts votes of old terms') return;
    if (!this.#votes.includes(from) || this.#bug === 'counts a vote twice') this.#votes.push(from);
    if (!this.#isMajority(this.#votes.length)) return;
    this.#role = 'leader';
    if (this.#bug !== 'keeps matchIndex of an earlier term') this.#matchIndex.clear();
    for (const peer of this.#peers) this.#nextIndex.set(peer, this.#log.length + 1);
    this.#beat();
  }

  #onAppendEntries(message: Of<'appendEntries'>): void {
    const { from: to, prevLogIndex, prevLogTerm, entries, leaderCommit } = message;
    const term = this.#term;
    const refusal = { type: 'appended', to, term, success: false, index: prevLogIndex };
    if (message.term < term && this.#bug !== 'accepts entries of old terms') {
      if (this.#answersStale) this.#host.send(refusal);
      return;
    }
    this.#follow();
    const hasTerm =
      this.#termAt(prevLogIndex) === prevLogTerm || this.#bug === 'ignores prevLogTerm';
    if (prevLogIndex > this.#log.length || !hasTerm) return this.#host.send(refusal);
    for (const [offset, entry] of entries.entries()) this.#store(prevLogIndex + offset + 1, entry);
    const index = prevLogIndex + entries.length;
    const known = this.#bug === 'commits beyond the matched entries' ? this.#log.length : index;
    this.#commitIndex = Math.max(this.#commitIndex, Math.min(leaderCommit, known));
    if (index > 0) this.#host.send({ type: 'appended', to, term, success: true, index });
  }

  #store(index: number, entry: Entry): void {
    if (this.#termAt(index) === entry.term && this.#bug !== 'truncates on a late message') return;
    const isReplaced = index <= this.#log.length;
    if (this.#bug !== 'keeps entries after a conflict') this.#log.length = index - 1;
    this.#log[index - 1] = entry;
    if (!isReplaced || this.#bug !== 'does not save a replaced entry') this.#save();
  }

  #onAppended({ from, term, success, index }: Of<'appended'>): void {
    if (this.#role !== 'leader') return;
    if (term < this.#term && this.#bug !== 'counts replies of old terms') return;
    if (success) {
      const before =
        this.#bug === 'lowers matchIndex on a late reply' ? 0 : this.#matchIndex.get(from);
      const match = Math.max(before ?? 0, index);
      this.#matchIndex.set(from, match);
      this.#nextIndex.set(from, match + 1);
    } else if (index > 0 && this.#nextIndex.get(from) === index + 1)
      this.#nextIndex.set(from, index);
    else return;
    if (this.#nextIndex.get(from)! <= this.#log.length) this.#sendEntry(from);
    this.#commit();
  }

  #commit(): void {
    for (let index = this.#log.length; index > this.#commitIndex; index -= 1) {
      if (this.#termAt(index) < this.#term && this.#bug !== 'commits entries of old terms') return;
      const copies = 1 + [...this.#matchIndex.values()].filter((match) => match >= index).length;
      if (!this.#isMajority(copies + Number(this.#bug === 'commits without a majority'))) continue;
      this.#commitIndex = index;
      this.#replicate();
    }
  }

  #follow(): void {
    if (this.#role === 'leader' && this.#bug === 'keeps the heartbeat as a follower')
      this.#cancels = [];
    this.#role = 'follower';
    this.#setTimers({ electionTimeout: () => this.#startElection() });
  }

  #startElection(): void {
    this.#role = 'candidate';
    this.#term += 1;
    this.#votedFor = this.#id;
    this.#votes = [this.#id];
    this.#save();
    this.#setTimers({ electionTimeout: () => this.#startElection() });
    this.#requestVotes();
  }

  #requestVotes(): void {
    const lastLogIndex = this.#log.length;
    const request = { term: this.#term, lastLogIndex, lastLogTerm: this.#termAt(lastLogIndex) };
    for (const to of this.#peers) this.#host.send({ type: 'requestVote', to, ...request });
    this.#cancels.push(this.#host.startTimer('retry', () => this.#requestVotes()));
  }

  #beat(): void {
    this.#replicate();
    this.#setTimers({ heartbeat: () => this.#beat() });
  }

  #replicate(): void {
    for (const peer of this.#peers) this.#sendEntry(peer);
  }

  #sendEntry(to: string): void {
    const prevLogIndex = this.#nextIndex.get(to)! - 1;
    this.#host.send({
      type: 'appendEntries',
      to,
      term: this.#term,
      prevLogIndex,
      prevLogTerm: this.#termAt(prevLogIndex),
      entries: this.#log.slice(prevLogIndex, prevLogIndex + 1),
      leaderCommit: this.#commitIndex,
    });
  }

  #setTimers(timers: Readonly<Record<string, () => void>>): void {
    for (const cancel of this.#cancels) cancel();
    this.#cancels = Object.entries(timers).map((timer) => this.#host.startTimer(...timer));
  }

  #isMajority(count: number): boolean {
    return 2 * count > this.#peers.length + 1;
  }

  #termAt(index: number): number {
    return this.#log[index - 1]?.term ?? 0;
  }

  #save(): void {
    this.#host.save({ term: this.#term, votedFor: this.#votedFor, log: this.#log });
  }
}
