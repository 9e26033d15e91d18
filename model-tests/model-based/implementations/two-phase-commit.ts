import type { Host } from './host.ts';

/** The bugs that can be planted in a {@link Coordinator} or a {@link Participant}. */
export const commitBugs = [
  'commits with a vote missing',
  'does not save the commit',
  'keeps the vote timer after a commit',
  'counts an acknowledgment twice',
  'does not save its yes',
  'does not save a learned commit',
  'does not ask again after a restart',
  'votes after it has aborted',
] as const;

/** One of {@link commitBugs}. */
export type CommitBug = (typeof commitBugs)[number];

type Decision = 'commit' | 'abort';

interface Event {
  readonly type: string;
  readonly from: string;
}

/** The coordinator of two-phase commit as a plain class. */
export class Coordinator {
  readonly #participants: readonly string[];
  readonly #host: Host<{ readonly decision?: Decision }>;
  readonly #bug: CommitBug | undefined;
  readonly #yes = new Set<string>();
  readonly #acknowledged: string[] = [];
  #decision: Decision | undefined;
  #cancel: (() => void) | undefined;

  constructor(
    { participants }: { readonly participants: readonly string[] },
    host: Host<{ readonly decision?: Decision }>,
    bug?: CommitBug,
  ) {
    this.#participants = participants;
    this.#host = host;
    this.#bug = bug;
    if (host.disk === undefined) host.save({});
    else this.#decide(host.disk.decision ?? 'abort');
  }

  receive({ type, from }: Event): void {
    if (this.#decision !== undefined) return this.#answer({ type, from }, this.#decision);
    if (type === 'begin' && this.#cancel === undefined) {
      for (const to of this.#participants) this.#host.send({ type: 'prepare', to });
      this.#cancel = this.#host.startTimer('voteTimeout', () => this.#decide('abort'));
    }
    if (type === 'no') this.#decide('abort');
    if (type !== 'yes') return;
    const needed = this.#participants.length - Number(this.#bug === 'commits with a vote missing');
    if (this.#yes.add(from).size >= needed) this.#decide('commit');
  }

  #answer({ type, from }: Event, decision: Decision): void {
    if (this.#acknowledged.length >= this.#participants.length) return;
    if (type === 'decisionRequest') this.#host.send({ type: decision, to: from });
    const isNew =
      !this.#acknowledged.includes(from) || this.#bug === 'counts an acknowledgment twice';
    if (type === 'ack' && isNew) this.#acknowledged.push(from);
  }

  #decide(decision: Decision): void {
    const bug = decision === 'commit' ? this.#bug : undefined;
    this.#decision = decision;
    if (bug !== 'keeps the vote timer after a commit') this.#cancel?.();
    if (bug !== 'does not save the commit') this.#host.save({ decision });
    for (const to of this.#participants) this.#host.send({ type: decision, to });
  }
}

type State = 'waiting' | 'voting' | 'prepared' | Decision;

/** A participant of two-phase commit as a plain class. */
export class Participant {
  readonly #asked: readonly string[];
  readonly #host: Host<State>;
  readonly #bug: CommitBug | undefined;
  #state: State = 'waiting';
  #cancel: (() => void) | undefined;

  constructor(
    { peers }: { readonly peers: readonly string[] },
    host: Host<State>,
    bug?: CommitBug,
  ) {
    this.#asked = ['coordinator', ...peers];
    this.#host = host;
    this.#bug = bug;
    const saved = host.disk;
    if (saved === 'prepared' && bug === 'does not ask again after a restart') this.#state = saved;
    else if (saved === undefined) this.#enter('waiting');
    else this.#enter(saved === 'waiting' || saved === 'voting' ? 'abort' : saved);
  }

  receive({ type, from }: Event): void {
    const isWorking = this.#state === 'waiting' || this.#state === 'voting';
    switch (type) {
      case 'prepare':
        if (this.#state === 'abort' && this.#bug === 'votes after it has aborted')
          this.#enter('voting');
        if (this.#state === 'waiting') this.#enter('voting');
        return;
      case 'chooseYes':
      case 'chooseNo':
        if (this.#state !== 'voting') return;
        this.#enter(type === 'chooseYes' ? 'prepared' : 'abort');
        return this.#host.send({ type: type === 'chooseYes' ? 'yes' : 'no', to: 'coordinator' });
      case 'commit':
      case 'abort':
        if (this.#state === 'prepared' || (isWorking && type === 'abort')) this.#enter(type);
        if (this.#state === type) this.#host.send({ type: 'ack', to: 'coordinator' });
        return;
      default:
        if (isWorking) this.#enter('abort');
        if (this.#state !== 'prepared') this.#host.send({ type: this.#state, to: from });
    }
  }

  #enter(state: State): void {
    const host = this.#host;
    this.#cancel?.();
    this.#state = state;
    const isUnsaved =
      (state === 'prepared' && this.#bug === 'does not save its yes') ||
      (state === 'commit' && this.#bug === 'does not save a learned commit');
    if (!isUnsaved) host.save(state);
    if (state === 'waiting')
      this.#cancel = host.startTimer('prepareTimeout', () => this.#enter('abort'));
    if (state !== 'prepared') return;
    this.#cancel = host.startTimer('decisionTimeout', () => {
      for (const to of this.#asked) host.send({ type: 'decisionRequest', to });
      this.#enter('prepared');
    });
  }
}
