import type { Host } from './host.ts';

/** The bug that can be planted in a {@link ThreePhaseCoordinator}. */
export type ThreePhaseBug = 'aborts if an acknowledgment is missing';

/** The message that announces each phase. */
const announcements = {
  waiting: 'canCommit',
  preCommitted: 'preCommit',
  committed: 'commit',
  aborted: 'abort',
} as const;

type Phase = keyof typeof announcements;

/** The coordinator of three-phase commit as a plain class. It doesn't restart. */
export class ThreePhaseCoordinator {
  readonly fields: { phase: Phase | 'initial' } = { phase: 'initial' };
  readonly #participants: readonly string[];
  readonly #host: Host;
  readonly #bug: ThreePhaseBug | undefined;
  #missing: readonly string[] = [];
  #cancel: (() => void) | undefined;

  constructor(
    { participants }: { readonly participants: readonly string[] },
    host: Host,
    bug?: ThreePhaseBug,
  ) {
    this.#participants = participants;
    this.#host = host;
    this.#bug = bug;
  }

  receive({ type, from }: { readonly type: string; readonly from: string }): void {
    const { phase } = this.fields;
    if (phase === 'initial' && type === 'begin') this.#enter('waiting');
    if (phase === 'waiting' && type === 'no') this.#enter('aborted');
    if (phase === 'waiting' && type === 'yes') this.#stopWaitingFor(from, 'preCommitted');
    if (phase === 'preCommitted' && type === 'ack') this.#stopWaitingFor(from, 'committed');
  }

  #stopWaitingFor(participant: string, next: Phase): void {
    this.#missing = this.#missing.filter((id) => id !== participant);
    if (this.#missing.length === 0) this.#enter(next);
  }

  #enter(phase: Phase): void {
    this.#cancel?.();
    this.fields.phase = phase;
    this.#missing = this.#participants;
    for (const to of this.#participants) this.#host.send({ type: announcements[phase], to });
    if (phase === 'preCommitted') this.#startAckTimer();
    if (phase === 'waiting') {
      this.#cancel = this.#host.startTimer('voteTimeout', () => this.#enter('aborted'));
    }
  }

  /**
   * Every participant has voted yes, so the coordinator commits without those that have crashed.
   */
  #startAckTimer(): void {
    this.#cancel = this.#host.startTimer('ackTimeout', () => {
      if (this.#bug === 'aborts if an acknowledgment is missing') return this.#enter('aborted');
      this.#startAckTimer();
      this.#stopWaitingFor(this.#missing[0]!, 'committed');
    });
  }
}
