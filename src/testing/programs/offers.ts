import type { StepOffer, OfferKind, Offers } from '../../searches/walks/live-strategies.ts';
import { partitionText } from '../../engine/system/action.ts';
import { memoize } from '../../base/maps.ts';
import {
  budgetOf,
  isInScope,
  limitOf,
  repairOf,
  type FaultKind,
  type Partition,
} from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import { deadClientOf, isConnection } from '../../protocol/server.ts';
import type { InstanceInput } from './instance.ts';
import type { LiveMessage, LostInCrash } from './live-network.ts';
import type { LiveProcess, LiveRun } from './live-run.ts';

/** A step that is enabled in a live run, with the data needed to take it. */
export interface LiveOffer extends StepOffer, Partial<Pick<LiveMessage, 'packet' | 'cause'>> {
  readonly input?: InstanceInput;
  readonly partition?: Partition;
  /**
   * Set for a `drop` that a server's crash causes. Such a drop doesn't count against the fault
   * budget.
   */
  readonly inCrash?: LostInCrash;
}

/**
 * Lists the steps that are possible in the current state of a run. Each kind is listed only if a
 * strategy asks for it.
 */
export class LiveOffers implements Offers<LiveOffer> {
  readonly #run: LiveRun;
  readonly #model: Model;
  readonly #known = new Map<OfferKind, readonly LiveOffer[]>();

  constructor(run: LiveRun) {
    this.#run = run;
    this.#model = run.live.model;
  }

  list(kind: OfferKind): readonly LiveOffer[] {
    let offers = this.#known.get(kind);
    if (offers === undefined) this.#known.set(kind, (offers = this.#find(kind)));
    return offers;
  }

  /**
   * The time until the next timer that must fire, among the processes that are neither down nor
   * paused.
   */
  get timerWaitMs(): number {
    let waitMs = Infinity;
    for (const { output, clockMs } of this.#run.processes.filter(isAwake)) {
      for (const { dueMs, isFailure } of output.timers) {
        if (isFailure !== true) waitMs = Math.min(waitMs, Math.max(0, dueMs - clockMs));
      }
    }
    return waitMs;
  }

  /**
   * How much time may pass on all clocks before a timer is due. With timed timeouts, pending calls
   * and messages near their `delayMax` also hold time back.
   */
  get slackMs(): number {
    return this.#findSlackMs();
  }

  /** @param unawaited - A process whose pending calls don't hold time back. */
  #findSlackMs(unawaited?: LiveProcess): number {
    const { timeouts, tick = 1, delayMax = Infinity } = this.#model.time;
    let slackMs = this.timerWaitMs;
    if (timeouts !== 'timed') return slackMs;
    const { processes, elapsedMs } = this.#run;
    const isCalling = (one: LiveProcess) =>
      one !== unawaited && !one.output.chart && one.output.answers.length > 0;
    if (processes.filter(isAwake).some(isCalling)) return 0;
    for (const { sentMs } of this.list('deliver') as readonly LiveMessage[]) {
      slackMs = Math.min(slackMs, Math.max(0, sentMs + delayMax * tick - elapsedMs));
    }
    return slackMs;
  }

  /** How many more faults of a kind the budgets allow, at a process or in the network. */
  countLeft(kind: FaultKind, process?: LiveProcess): number {
    const budget = budgetOf(this.#model, kind);
    if (budget === undefined || (process && !isInScope(budget, process.declaration))) return 0;
    const { faults, faultCount } = this.#run;
    return Math.min(
      limitOf(budget) - (faults[kind] ?? 0),
      (budget.maxEach ?? Infinity) - (process?.faults[kind] ?? 0),
      (this.#model.faults.total ?? Infinity) - faultCount,
    );
  }

  /** Whether a process that is up may crash now. */
  mayCrash(process: LiveProcess): boolean {
    const { atOnce = Infinity } = this.#model.faults.crash ?? {};
    return (
      this.countLeft('crash', process) > 0 && this.#run.processes.filter(isDown).length < atOnce
    );
  }

  /**
   * For how many ticks the clock of a process may now run twice as fast (1) or stand still (-1).
   */
  countDrift(process: LiveProcess, sign: number): number {
    const { time, faults } = this.#model;
    const { tick = 1 } = time;
    const ahead = Math.round((process.clockMs - this.#run.elapsedMs) / tick);
    const slack = Math.floor(this.slackMs / tick);
    const room = (faults.drift?.ticks ?? 0) - sign * ahead;
    return Math.min(
      this.countLeft('drift', process),
      room,
      sign > 0 ? Math.ceil(slack / 2) : slack,
    );
  }

  #find(kind: OfferKind): readonly LiveOffer[] {
    const { network, live } = this.#run;
    switch (kind) {
      case 'deliver':
        return network.listDeliverable();
      case 'timeout':
        return this.#findTimers();
      case 'stimulus':
      case 'answer':
        return this.#findEvents(kind);
      case 'tick':
        return this.slackMs > 0 ? [everywhere, ...this.#findSlowClocks()] : [];
      case 'drop':
        return [
          ...this.#findMessages(kind),
          ...[...network.listCrashLosses(), ...network.listPartitionLosses()].map((inCrash) => ({
            ...inCrash.message,
            inCrash,
          })),
        ];
      case 'duplicate':
        return this.#findMessages(kind);
      case 'reorder':
        return [...this.#findMessages(kind), ...network.listOvertaking()];
      case 'partition':
        if (network.partition !== undefined || this.countLeft(kind) <= 0) return [];
        return listPartitions(live.partitions);
      case 'heal':
        return network.partition && repairOf(this.#model, 'partition') ? [everywhere] : [];
      default:
        return this.#findProcesses(kind);
    }
  }

  /**
   * One possible tick for each program, in which only that program's clock stands still. Empty
   * unless clocks may disagree.
   */
  #findSlowClocks(): readonly LiveOffer[] {
    const { options, processes } = this.#run;
    if (options.dateOffsetsMs === undefined) return [];
    return processes.flatMap(({ id, index, declaration }) =>
      declaration.program ? { process: id, type: '', channel: index } : [],
    );
  }

  #findProcesses(
    kind: 'crash' | 'restart' | 'amnesia' | 'pause' | 'resume' | 'drift',
  ): LiveOffer[] {
    const where = (isPossible: (process: LiveProcess) => boolean, type = '') =>
      this.#run.processes
        .filter(isPossible)
        .map(({ id, index }) => ({ process: id, type, channel: index }));
    switch (kind) {
      case 'crash':
        return where((one) => !isDown(one) && this.mayCrash(one));
      case 'restart':
        return repairOf(this.#model, 'crash') ? where(isDown) : [];
      case 'amnesia':
        return where((one) => isDown(one) && this.countLeft(kind, one) > 0);
      case 'pause':
        return where((one) => isAwake(one) && this.countLeft(kind, one) > 0);
      case 'resume':
        return where(({ isPaused }) => isPaused);
      case 'drift':
        if (this.countLeft(kind) <= 0) return [];
        return [1, -1].flatMap((sign) => where((one) => this.countDrift(one, sign) > 0, `${sign}`));
    }
  }

  #findTimers(): readonly LiveOffer[] {
    const slackMs = this.#model.time.timeouts === 'timed' ? this.slackMs : Infinity;
    const offers: LiveOffer[] = [];
    for (const process of this.#run.processes.filter(isAwake)) {
      const { id, index, output, clockMs } = process;
      for (const timer of output.timers) {
        const waitMs = Math.max(0, timer.dueMs - clockMs);
        const isTooEarly =
          waitMs > slackMs && (timer.isImmediate !== true || waitMs > this.#findSlackMs(process));
        if (isTooEarly) continue;
        offers.push({
          process: id,
          // A program's timer has no type: only one of its timers can fire next, and the delay that
          // would name it is often random.
          type: output.chart ? timer.name : '',
          channel: index,
          input: { kind: 'timeout', timer },
          isFailure: timer.isFailure,
          waitMs,
        });
      }
    }
    return offers;
  }

  #findEvents(kind: 'stimulus' | 'answer'): readonly LiveOffer[] {
    const offers: LiveOffer[] = [];
    for (const { id, index, output, declaration } of this.#run.processes.filter(isAwake)) {
      const add = (type: string, input: InstanceInput, isFailure?: boolean) =>
        offers.push({ process: id, type, channel: index, input, isFailure });
      if (kind === 'answer') {
        for (const answer of output.answers) add(answer.actor, { kind, answer });
      } else {
        for (const event of output.stimuli) {
          const dead = deadClientOf(declaration, event);
          if (dead !== undefined && this.#run.findProcess(dead).instance !== undefined) continue;
          add(event.type, { kind, event }, declaration.failures?.includes(event.type));
        }
      }
    }
    return offers;
  }

  #findMessages(kind: 'drop' | 'duplicate' | 'reorder'): readonly LiveOffer[] {
    if (this.countLeft(kind) <= 0) return [];
    const { inFlight } = this.#run.network;
    const mayFail = this.#run.processes.map((process) => this.countLeft(kind, process) > 0);
    const isOnConnection = this.#model.network.order === 'connections';
    return inFlight.filter((message, at) => {
      const { from, receiver, channel } = message;
      if (!mayFail[receiver.index] || !this.#run.network.mayFail(message)) return false;
      if (kind !== 'reorder') return !isOnConnection || from !== receiver.id;
      const isBehind = inFlight.findIndex((other) => other.channel === channel) < at;
      return isBehind && !isConnection(this.#model, { from, to: receiver.id });
    });
  }
}

/**
 * The {@link LiveOffer} for a step that affects all processes, such as a tick or the healing of a
 * partition.
 */
export const everywhere: LiveOffer = { process: '', type: '', channel: -1 };

const listPartitions = memoize((partitions: readonly Partition[]): readonly LiveOffer[] =>
  partitions.map((partition) => ({ ...everywhere, type: partitionText(partition), partition })),
);

const isDown = ({ instance }: LiveProcess) => instance === undefined;
const isAwake = ({ instance, isPaused }: LiveProcess) => instance !== undefined && !isPaused;
