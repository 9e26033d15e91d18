import { constantDelays } from '../../engine/statechart/chart.ts';
import type { Model } from '../../protocol/model.ts';
import type { Envelope } from '../../protocol/role.ts';
import { stretchMs, type Action } from '../../engine/system/action.ts';
import type { Step } from '../../traces/simulation/step.ts';
import type { Enabled } from '../../traces/simulation/stepper.ts';
import { trafficKey } from '../../traces/simulation/traffic.ts';
import { envelopeOf } from '../../report/step-words.ts';
import { isPlainTick } from '../../report/idle-rounds.ts';

/** The duration of a timer whose chart computes it, in milliseconds. */
const usualDelay = 1000;
/** The duration of the longest timer, in moments. A moment is one update of the simulated time. */
const momentsPerTimer = 40;
/** The travel time of a heartbeat, in moments. A moment is one update of the simulated time. */
const momentsPerMessage = 4;
/** The maximum number of actions without an effect in one update of the simulated time. */
const idleMax = 100;
/**
 * The maximum number of times that the same request is sent automatically. The reader can send
 * more.
 */
const requestsMax = 3;

/** The callbacks through which simulated time gets random numbers and interacts with the page. */
export interface Watcher {
  /** Returns a number from 0 (included) to 1 (excluded). */
  readonly fraction: () => number;
  /** Whether the reader holds a message back. */
  readonly isHeld: (message: Envelope) => boolean;
  /** Called with each message that is sent, even if an equal one is in flight. */
  readonly onSent?: (message: Envelope) => void;
}

/** The running timers and the repeated messages between two steps, for animation. */
export interface Countdowns {
  /**
   * For each process with timers, the part that is left of the one that fires first, from 1 to 0.
   */
  readonly timers: ReadonlyMap<string, number>;
  /**
   * Messages that are sent again and change no state, such as heartbeats, with the part of their
   * way that is left.
   */
  readonly repeats: readonly (Envelope & { readonly left: number })[];
}

/** An action that is scheduled to happen, unless another action disables it first. */
interface Planned {
  readonly enabled: Enabled;
  readonly start: number;
  readonly due: number;
}

/**
 * Lets time pass: messages arrive, timers fire, and users send requests. It causes no failures and
 * repairs none.
 *
 * Timers take as long as their charts say, messages a tenth of the shortest timer, each stretched
 * by a random factor from 1 to 2. So timers rarely fire too early, and a leader is elected soon.
 * Users start one after the other. From then on, they act before timers fire, and prefer the
 * request that their role declares first.
 */
export class PassingTime {
  readonly #watcher: Watcher;
  #now = 0;
  /** The scheduled actions, by their labels. */
  readonly #planned = new Map<string, Planned>();
  /**
   * The messages that were delivered since they were last sent. A network that keeps messages could
   * deliver them forever.
   */
  readonly #delivered = new Set<string>();
  /** How often each request was sent, by its label. */
  readonly #requests = new Map<string, number>();
  /** The last step that this object has seen. The reader may have taken further steps since. */
  #seen: Step | undefined;

  constructor(watcher: Watcher) {
    this.#watcher = watcher;
  }

  /** Whether nothing more happens by itself. */
  get isQuiet(): boolean {
    return this.#planned.size === 0;
  }

  /**
   * Advances simulated time by one update, called a moment. If no timer is running, it skips to the
   * next action.
   *
   * @returns The index of the enabled action that happens; undefined if nothing changes in this
   *   moment.
   */
  next(step: Step): number | undefined {
    this.#catchUp(step);
    this.#plan(step);
    const end = this.#now + this.#momentMs(step.model);
    for (let idle = 0; idle < idleMax; idle += 1) {
      const [first] = this.#inOrder();
      if (first === undefined) return undefined;
      this.#now = Math.min(first.due, end);
      if (first.due > end) return undefined;
      if (!first.enabled.isIdle) return step.enabled.indexOf(first.enabled);
      this.#note(step, first.enabled);
      this.#plan(step);
      // After a timeout that changes no state, end this moment, so that the heartbeat it has sent
      // is shown in transit.
      if (first.enabled.action.kind === 'timeout') return undefined;
    }
    return undefined;
  }

  /**
   * The running timers and the repeated messages, for animation. A timed model counts its own ticks
   * instead.
   */
  countdowns(): Countdowns {
    const timers = new Map<string, number>();
    const repeats: Countdowns['repeats'][number][] = [];
    const isTimed = this.#seen?.model.time.timeouts === 'timed';
    for (const { enabled, start, due } of this.#inOrder()) {
      const { action, isIdle } = enabled;
      const left = (due - this.#now) / (due - start);
      const message = messageOf(action);
      if (message !== undefined && isIdle) repeats.push({ ...message, left });
      if (action.kind === 'timeout' && !isTimed && !timers.has(action.process)) {
        timers.set(action.process, left);
      }
    }
    return { timers, repeats };
  }

  #inOrder(): readonly Planned[] {
    return [...this.#planned.values()].sort((one, other) => one.due - other.due);
  }

  /** Processes the steps that were taken since the last update, automatically or by the reader. */
  #catchUp(step: Step): void {
    const seen = this.#seen;
    if (step === seen) return;
    const { path } = step;
    // Compare labels instead of identity, because the same steps may have been repeated in another
    // model.
    const isLater = seen !== undefined && path[seen.depth]?.taken?.label === seen.taken?.label;
    if (!isLater)
      for (const known of [this.#planned, this.#delivered, this.#requests]) known.clear();
    for (const { before, taken } of path.slice(isLater ? seen.depth + 1 : 0)) {
      if (before !== undefined && taken !== undefined) this.#note(before, taken);
    }
    this.#seen = step;
  }

  /**
   * Notes what an action does besides changing the state: it restarts timers, and sends messages
   * again.
   */
  #note(
    { stepper, slots, model }: Step,
    { action, label }: Pick<Enabled, 'action' | 'label'>,
  ): void {
    this.#planned.delete(label);
    const message = messageOf(action);
    if (message !== undefined && model.network.delivery === 'keeps') {
      this.#delivered.add(trafficKey(message));
    }
    if (action.kind === 'stimulus') this.#requests.set(label, (this.#requests.get(label) ?? 0) + 1);
    const local = stepper.localStep(slots, action);
    if (local === undefined || !('process' in action)) return;
    for (const { event } of local.emissions) {
      if (!('to' in event)) continue;
      const sent = { ...event, from: action.process } as Envelope;
      this.#delivered.delete(trafficKey(sent));
      this.#watcher.onSent?.(sent);
    }
    if (local.timersStarted.length === 0) return;
    for (const [timer, { enabled }] of this.#planned) {
      const { action: other } = enabled;
      if (other.kind === 'timeout' && other.process === action.process) this.#planned.delete(timer);
    }
  }

  /** Plans the actions that have become possible, and forgets those that no longer are. */
  #plan(step: Step): void {
    const before = new Map(this.#planned);
    this.#planned.clear();
    const hasStretch = step.enabled.some(({ action }) => stretchMs(action) !== undefined);
    for (const enabled of step.enabled) {
      if (!this.#isByItself(enabled) || (hasStretch && isPlainTick(enabled.action))) continue;
      const known = before.get(enabled.label);
      const start = known?.start ?? this.#now;
      const due =
        known?.due ?? start + this.#durationOf(step, enabled) * (1 + this.#watcher.fraction());
      this.#planned.set(enabled.label, { enabled, start, due });
    }
  }

  #isByItself({ action, label, isIdle }: Enabled): boolean {
    const message = messageOf(action);
    if (message !== undefined) {
      return !this.#delivered.has(trafficKey(message)) && !this.#watcher.isHeld(message);
    }
    if (action.kind === 'stimulus')
      return !isIdle && (this.#requests.get(label) ?? 0) < requestsMax;
    return action.kind === 'timeout' || (!isIdle && ['answer', 'tick'].includes(action.kind));
  }

  /** How long an action takes at least, in milliseconds. */
  #durationOf({ model, enabled, path }: Step, { action, label }: Enabled): number {
    const { latency, longest } = delaysOf(model);
    switch (action.kind) {
      case 'timeout': {
        if (model.time.timeouts === 'timed') return latency;
        const chart = model.processes.find(({ id }) => id === action.process)?.chart;
        const written = Number(/\d+/.exec(action.timer)?.[0] ?? usualDelay);
        return Math.max(1, (chart && constantDelays(chart).get(action.timer)) ?? written);
      }
      case 'stimulus': {
        if (this.#requests.has(label)) return longest;
        const unsent = enabled.filter(({ action: one, label: other }) => {
          const isOwn = one.kind === 'stimulus' && one.process === action.process;
          return isOwn && !this.#requests.has(other);
        });
        const rank = unsent.findIndex((one) => one.label === label);
        return 2 ** (rank + 1) * (latency + longest * turnOf(label, path[0]?.enabled ?? []));
      }
      case 'tick':
        return 5 * latency;
      default:
        return latency;
    }
  }

  /** The simulated milliseconds that pass in one update. */
  #momentMs(model: Model): number {
    const { timers, repeats } = this.countdowns();
    const isBusy = this.#inOrder().some(
      ({ enabled: { action, isIdle } }) => action.kind === 'deliver' && !isIdle,
    );
    if (isBusy || timers.size === 0) return Infinity;
    const { latency, longest } = delaysOf(model);
    if (repeats.length > 0) return latency / momentsPerMessage;
    // A delay that is written as a number is only known once its timer is scheduled.
    const halves = this.#inOrder().map(({ start, due }) => (due - start) / 2);
    return Math.max(longest, ...halves) / momentsPerTimer;
  }
}

/**
 * The position of a request's process among the processes that accept requests initially, which
 * staggers their starts. 0 for a request that isn't possible initially.
 */
function turnOf(label: string, atFirst: readonly Enabled[]): number {
  const requests = atFirst.flatMap(({ action, label: own }) =>
    action.kind === 'stimulus' ? { process: action.process, isMeant: own === label } : [],
  );
  const meant = requests.find(({ isMeant }) => isMeant)?.process ?? '';
  return Math.max(0, [...new Set(requests.map(({ process }) => process))].indexOf(meant));
}

/** The message that an action delivers; undefined for other actions. */
function messageOf(action: Action): Envelope | undefined {
  if (action.kind !== 'deliver') return undefined;
  return envelopeOf(action);
}

/**
 * The minimum travel time of a message and the minimum duration of the longest timer, in
 * milliseconds.
 */
function delaysOf({ processes }: Model) {
  const written = processes.flatMap(({ chart }) => [...constantDelays(chart).values()]);
  const delays = written.some((ms) => ms > 0) ? written.filter((ms) => ms > 0) : [usualDelay];
  return { latency: Math.min(usualDelay, ...delays) / 10, longest: Math.max(...delays) };
}
