import { inStep } from '../../base/errors.ts';
import type { ChosenMove } from '../../searches/walks/live-strategies.ts';
import type { EventData } from '../../engine/system/action.ts';
import { listOrders } from '../../engine/system/any-order.ts';
import { tiesField, tiesOf } from '../../protocol/ties.ts';
import { cutsSteps } from '../../engine/system/server-restarts.ts';
import type { FaultKind } from '../../protocol/faults.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import type { ProcessId } from '../../protocol/role.ts';
import { combinedHash, drawFraction, hashText, mixBits } from '../../base/random.ts';
import { ChartInstance, type ChartSetup } from './chart-instance.ts';
import type {
  Instance,
  InstanceEffect,
  InstanceInput,
  InstanceOutput,
  Thrown,
} from './instance.ts';
import { RunJudge } from './judge.ts';
import { errorProperty, type LiveModel } from './live-model.ts';
import { LiveNetwork, type LiveMessage } from './live-network.ts';
import { takeSnapshot, type RunSnapshot } from './live-view.ts';
import { LiveOffers, type LiveOffer } from './offers.ts';
import { ProgramInstance } from './program-instance.ts';

/** A process of a live run. */
export interface LiveProcess {
  readonly id: ProcessId;
  /** The index of the process in the run's `processes`. */
  readonly index: number;
  readonly declaration: ProcessDeclaration;
  readonly disk: Map<string, unknown>;
  readonly faults: Partial<Record<FaultKind, number>>;
  /** The running program or chart. Undefined while the process is down. */
  instance: Instance | undefined;
  /** The output of the process's last step. */
  output: InstanceOutput;
  /** The state that properties see. Undefined until the process's first start has finished. */
  context: InstanceOutput['context'];
  /**
   * The timers of the process's chart, as of its last write to disk. Some servers keep their timers
   * across a crash.
   */
  timers?: ChartSetup['timers'];
  clockMs: number;
  isPaused: boolean;
  starts: number;
  /**
   * The latest incarnation (number of starts) of each other process that this process has heard
   * from, directly or through other processes.
   */
  heardIncarnations: ReadonlyMap<ProcessId, number>;
}

/**
 * A step that a run has taken. Its `amount` and `cut` are the values that took effect, which may
 * differ from those chosen.
 */
export interface LiveStep extends Pick<ChosenMove<LiveOffer>, 'kind' | 'offer'> {
  /**
   * Identifies the step. The key stays the same when shrinking replays the step in a shorter run.
   */
  readonly key: number;
  /** The index of the step among the enabled steps of its kind. */
  readonly index: number;
  amount: number;
  cut: number | undefined;
  /**
   * Set if a crash interrupted the step: all effects of the step, and those that happened before
   * the crash.
   */
  interrupted?: {
    readonly all: readonly InstanceEffect[];
    readonly done: readonly InstanceEffect[];
  };
  /** In a recorded run: a message or call that was waiting while time passed. */
  overtaken?: LiveOffer | undefined;
}

/** The settings that determine a run, together with its choices of steps. */
export interface RunConditions {
  /** Decides the inputs of charts and the random numbers of programs. */
  readonly seed: number;
  /** Whether other steps can happen while a program waits for an immediate or for real I/O. */
  readonly isInterleaved?: boolean;
  /**
   * How far ahead each process's `Date` is. If given, clocks disagree, and a tick may also skip one
   * clock.
   */
  readonly dateOffsetsMs?: readonly number[] | undefined;
}

/** The conditions of a run, and how to judge it. */
export interface LiveRunOptions extends RunConditions {
  /** The properties to judge. The first violation ends the run. */
  readonly sought: readonly string[];
  /** Whether to keep each state, and to let programs print. */
  readonly isRecorded?: boolean;
  /** Whether to keep the states as properties see them. */
  readonly keepsViews?: boolean;
  /**
   * Once this returns false, the run abandons its final liveness phase and any search of a
   * `linearizable` monitor.
   */
  readonly hasTime?: (() => boolean) | undefined;
  /** A lower limit for each search of a `linearizable` monitor. */
  readonly historyWorkMax?: number | undefined;
}

/**
 * The most calls to answer while computing the context with which a crashed program would restart.
 * If its start needs more, properties see its last context.
 */
const recoveryCallsMax = 1000;

const beforeStart: InstanceOutput = {
  effects: [],
  context: undefined,
  timers: [],
  stimuli: [],
  answers: [],
  isVolatile: false,
};

/** One run of a model whose processes are live objects. It can only move forward. */
export class LiveRun {
  readonly live: LiveModel;
  readonly options: LiveRunOptions;
  readonly processes: readonly LiveProcess[];
  readonly network: LiveNetwork;
  readonly judge: RunJudge;
  readonly steps: LiveStep[] = [];
  /** The instances of the programs, one for each start or restart. */
  readonly programs: ProgramInstance[] = [];
  /** In a recorded run: the initial state, and the state after each step. */
  readonly snapshots: RunSnapshot[] = [];
  readonly faults: Partial<Record<FaultKind, number>> = {};
  faultCount = 0;
  offers: LiveOffers;
  /**
   * The true time since the start of the run. Without timed timeouts, the time of the clock that is
   * furthest ahead.
   */
  elapsedMs = 0;
  /** The longest delay of a timer, and the longest crash, pause or partition. */
  timerMaxMs = 0;
  outageMaxMs = 0;
  /** The uncaught errors of programs. */
  readonly errors: ({ readonly process: ProcessId } & Thrown)[] = [];
  /**
   * The step and time at which the calm end began: the final phase without faults, which judges
   * liveness.
   */
  calm: { readonly stepCount: number; readonly elapsedMs: number } | undefined;
  /**
   * When each ongoing crash, pause or partition began, by process id. A partition has the key ''.
   */
  readonly #outages = new Map<string, number>();
  #stimulusMax = 0;
  #keyMax = 0;

  /** Starts all processes, lets `drive` take steps, and stops the processes. */
  static async perform(
    live: LiveModel,
    options: LiveRunOptions,
    drive: (run: LiveRun) => Promise<void>,
  ): Promise<LiveRun> {
    live.beginRun();
    const run = new LiveRun(live, options);
    try {
      await run.#start(run.processes);
      run.#endStep();
      await drive(run);
      return run;
    } finally {
      for (const { instance } of run.processes) instance?.stop();
    }
  }

  private constructor(live: LiveModel, options: LiveRunOptions) {
    this.live = live;
    this.options = options;
    this.processes = live.model.processes.map((declaration, index) => ({
      id: declaration.id,
      index,
      declaration,
      disk: new Map(),
      faults: {},
      instance: undefined,
      output: beforeStart,
      context: undefined,
      clockMs: 0,
      isPaused: false,
      starts: 0,
      heardIncarnations: new Map(),
    }));
    this.network = new LiveNetwork(this, live.model);
    this.judge = new RunJudge(this);
    this.offers = new LiveOffers(this);
  }

  findProcess(id: ProcessId): LiveProcess {
    return this.processes[this.live.ids.indexOf(id)]!;
  }

  /** Takes one of the enabled steps, and evaluates the properties in the resulting state. */
  async take({ kind, offer, amount = 0, cut }: ChosenMove<LiveOffer>, key = this.#keyMax + 1) {
    const index = this.offers.list(kind).indexOf(offer);
    const step: LiveStep = { kind, offer, amount, cut: undefined, key, index };
    this.steps.push(step);
    this.#keyMax = Math.max(this.#keyMax, key);
    const process = this.findProcess(offer.process);
    const input = this.#begin(step, process);
    if (kind === 'crash') await this.#crash(process);
    else if (input?.kind === 'start') await this.#start([process], cut);
    else if (input !== undefined) {
      // The other processes must first see the time at which this timer fires, because a lease may
      // have expired by then.
      if (kind === 'timeout' && this.isVolatile()) await this.#refresh(process);
      // Await only real promises: most steps are synchronous, and an `await` adds a tenth to their
      // cost.
      const output = process.instance!.step(input, process.clockMs);
      const isUp = this.#apply(process, 'then' in output ? await output : output, cut);
      if (!isUp) await this.#crash(process);
    }
    const isLocal = input !== undefined && input.kind !== 'start' && process.instance !== undefined;
    if (!isLocal && this.isVolatile()) await this.#refresh();
    this.#endStep();
  }

  /**
   * Does the part of a step that runs no code. Returns the input for the process, if there is one.
   */
  #begin(step: LiveStep, process: LiveProcess): InstanceInput | undefined {
    const { kind, offer } = step;
    const message = offer as LiveMessage;
    switch (kind) {
      case 'deliver':
        this.network.deliver(message);
        for (const [id, incarnation] of [
          ...message.heardIncarnations,
          [message.from, message.incarnation] as const,
        ])
          if (incarnation > (process.heardIncarnations.get(id) ?? 1))
            process.heardIncarnations = new Map(process.heardIncarnations).set(id, incarnation);
        return {
          kind,
          from: message.from,
          packet: this.#inChosenOrder(step, message),
          isFromEarlierLife: message.incarnation < this.findProcess(message.from).starts,
        };
      case 'timeout':
      case 'tick':
      case 'drift':
        this.#passTime(step, process);
        return offer.input;
      case 'stimulus':
        return process.declaration.program ? this.#numberStimulus(step) : offer.input;
      case 'answer':
        return offer.input;
      case 'drop':
      case 'duplicate':
      case 'reorder':
        if (offer.inCrash !== undefined) return void this.network.loseInCrash(offer.inCrash);
        if (kind === 'reorder' && this.network.overtake(message)) return undefined;
        this.#spend(kind, process);
        return void this.network[kind](message);
      case 'crash':
        return void this.#spend(kind, process);
      case 'amnesia':
        this.#spend(kind, process);
        process.disk.clear();
        return { kind: 'start' };
      case 'restart':
        return { kind: 'start' };
      default:
        return void this.#switchOutage(kind, offer, process);
    }
  }

  #switchOutage(
    kind: 'pause' | 'resume' | 'partition' | 'heal',
    offer: LiveOffer,
    process?: LiveProcess,
  ) {
    if (process === undefined) this.network.split(offer.partition);
    else process.isPaused = kind === 'pause';
    if (kind === 'resume' || kind === 'heal') return void this.#outages.delete(offer.process);
    this.#outages.set(offer.process, this.elapsedMs);
    this.#spend(kind, process);
  }

  /**
   * Gives a stimulus its sequence number `n`. A replayed step keeps its number, because the
   * program's behavior may depend on it.
   */
  #numberStimulus(step: LiveStep): InstanceInput {
    step.amount ||= this.#stimulusMax + 1;
    this.#stimulusMax = Math.max(this.#stimulusMax, step.amount);
    return { kind: 'stimulus', event: { type: step.offer.type, n: step.amount } };
  }

  /**
   * Randomly permutes the lists in a message whose order the sender's role leaves open with
   * `anyOrder`, and the ties of a server's reply.
   */
  #inChosenOrder(step: LiveStep, { from, packet }: LiveMessage) {
    const { declaration } = this.findProcess(from);
    if (packet.kind === 'notice') return packet;
    const hasTies = declaration.server && tiesOf(packet.body as EventData);
    if (declaration.anyOrder === undefined && !hasTies) return packet;
    const orders = listOrders(declaration, packet.body as EventData);
    step.amount ||= 1 + Math.floor(drawFraction(this.options.seed, step.key) * orders.length);
    const { [tiesField]: _hidden, ...body } = orders[(step.amount - 1) % orders.length]!;
    return { ...packet, body };
  }

  #passTime(step: LiveStep, process: LiveProcess): void {
    const { offers } = this;
    const { timeouts, tick = 1 } = this.live.model.time;
    const ticks = Math.ceil(step.amount / tick);
    if (step.kind === 'timeout') {
      const isPunctual = step.amount === 1 && step.offer.waitMs! <= offers.timerWaitMs;
      step.amount = Number(timeouts === 'timed' || isPunctual);
    } else if (step.kind === 'tick') {
      step.amount = Math.min(ticks * tick, offers.slackMs);
    } else {
      const sign = Number(step.offer.type);
      const count = Math.min(ticks, offers.countDrift(process, sign));
      this.#spend('drift', process, count);
      step.amount = count * tick;
      process.clockMs += sign * step.amount;
    }
    const ms = step.offer.waitMs ?? step.amount;
    if (this.options.isRecorded === true && ms > 0) {
      const waiting = [...offers.list('deliver'), ...offers.list('answer')];
      step.overtaken = waiting.find((one) => one.process === step.offer.process) ?? waiting[0];
    }
    const isAlone = step.kind === 'timeout' && step.amount === 0;
    const still = step.kind === 'tick' ? process : undefined;
    for (const moved of isAlone ? [process] : this.processes) {
      if (moved !== still) moved.clockMs += ms;
    }
    this.elapsedMs = isAlone ? Math.max(this.elapsedMs, process.clockMs) : this.elapsedMs + ms;
    if (this.calm !== undefined) return;
    for (const sinceMs of this.#outages.values()) {
      this.outageMaxMs = Math.max(this.outageMaxMs, this.elapsedMs - sinceMs);
    }
  }

  #spend(kind: FaultKind, process: LiveProcess | undefined, count = 1): void {
    this.faultCount += count;
    this.faults[kind] = (this.faults[kind] ?? 0) + count;
    if (process !== undefined) process.faults[kind] = (process.faults[kind] ?? 0) + count;
  }

  /** Starts processes together, so that each can reach the others with its first messages. */
  async #start(processes: readonly LiveProcess[], cut?: number): Promise<void> {
    for (const process of processes) {
      if (process.starts > 0) this.network.restart(process);
      process.instance = this.#instantiate(process, this.options.isRecorded === true);
      process.starts += 1;
      if (process.instance instanceof ProgramInstance) this.programs.push(process.instance);
      this.#outages.delete(process.id);
    }
    this.network.reconnect(processes);
    for (const process of processes) {
      process.output = await process.instance!.step({ kind: 'start' }, process.clockMs);
      for (const effect of process.output.effects) {
        if (effect.kind === 'bind') this.#perform(process, effect);
      }
    }
    for (const process of processes) {
      if (!this.#apply(process, process.output, cut)) await this.#crash(process);
    }
  }

  #instantiate(process: LiveProcess, mayLog: boolean): Instance {
    const { id, index, declaration, starts, disk, timers } = process;
    const { live, network } = this;
    const { model } = live;
    const { seed, isInterleaved = false, dateOffsetsMs } = this.options;
    const ownSeed = mixBits(combinedHash(seed, index) + starts);
    if (declaration.program !== undefined) {
      return new ProgramInstance({
        live,
        declaration,
        disk: new Map(disk),
        seed: ownSeed,
        isInterleaved,
        dateOffsetMs: dateOffsetsMs?.[index] ?? 0,
        mayLog,
        countSteps: () => this.steps.length,
      });
    }
    const watch = (otherId: ProcessId) => {
      if (!live.ids.includes(otherId)) return { starts: 0, isHeard: true, isKnown: true };
      const other = this.findProcess(otherId);
      const isSilent = !other.instance || (other.isPaused && declaration.suspectsPaused === true);
      const isApart = network.isCut(id, otherId) || network.isCut(otherId, id);
      const isKnown = other.starts <= (process.heardIncarnations.get(otherId) ?? 1);
      return { starts: other.starts, isHeard: !isSilent && !isApart, isKnown };
    };
    const input = declaration.inputs[model.starts[seed % model.starts.length]![index]!];
    const stepper = live.stepperFor(declaration);
    return new ChartInstance({
      model,
      declaration,
      stepper,
      input,
      disk,
      timers,
      watch,
      seed: ownSeed,
    });
  }

  /**
   * Applies the effects of a step, or only some of them if a crash interrupts it. Returns whether
   * the process is still up.
   */
  #apply(process: LiveProcess, output: InstanceOutput, cut?: number): boolean {
    const { effects: all, thrown } = output;
    const isCut =
      cut !== undefined && thrown === undefined && all.length > 0 && this.#mayCut(process);
    const done = isCut ? cutEffects(all, cut) : all;
    process.output = output;
    process.context = output.context ?? process.context;
    if (!isCut || done.length > 0) process.timers = output.chart?.timers;
    for (const timer of output.timers) this.timerMaxMs = Math.max(this.timerMaxMs, timer.delayMs);
    for (const effect of done) this.#perform(process, effect);
    if (thrown !== undefined) {
      this.errors.push({ process: process.id, ...thrown });
      const isViolation = process.declaration.program!.throws === 'violation';
      if (isViolation && this.options.sought.includes(errorProperty)) {
        this.judge.violated ??= errorProperty;
        return true;
      }
    } else if (isCut) this.#spend('crash', process);
    else return true;
    const step = this.steps.at(-1);
    if (step !== undefined) Object.assign(step, { cut, interrupted: { all, done } });
    return false;
  }

  #mayCut(process: LiveProcess): boolean {
    return cutsSteps(this.live.model, process.declaration) && this.offers.mayCrash(process);
  }

  #perform(process: LiveProcess, effect: InstanceEffect): unknown {
    switch (effect.kind) {
      case 'send':
        return this.#send(process, effect);
      case 'write':
        if (effect.value === undefined) return process.disk.delete(effect.key);
        return process.disk.set(effect.key, effect.value);
      case 'observe':
        return this.judge.observe(Object.assign({}, effect.event, { from: process.id }));
      case 'bind':
        return this.network.bound.push({ ...effect.endpoint, process: process.id });
    }
  }

  #send(process: LiveProcess, { to, packet }: InstanceEffect & { readonly kind: 'send' }): void {
    try {
      this.network.send(process, to, packet);
    } catch (error) {
      const step = this.steps.at(-1);
      const cause = step === undefined ? ['start'] : [step.kind, step.offer.type, 'at'];
      throw inStep(error, [...cause, process.id].filter(Boolean).join(' '));
    }
  }

  async #crash(process: LiveProcess): Promise<void> {
    process.instance!.stop();
    process.instance = undefined;
    process.isPaused = false;
    this.#outages.set(process.id, this.elapsedMs);
    this.network.reconnect();
    this.network.resendAfterCrash(process);
    if (!this.judge.readsProcesses) return;
    // Properties see the context with which the process would restart. A trial start shows it, and
    // has no effects.
    const trial = this.#instantiate(process, false);
    let output = await trial.step({ kind: 'start' }, process.clockMs);
    for (let count = 0; count < recoveryCallsMax && output.context === undefined; count += 1) {
      const [answer] = output.answers;
      if (answer === undefined) break;
      output = await trial.step({ kind: 'answer', answer }, process.clockMs);
    }
    trial.stop();
    const [durable] = output.chart === undefined ? [] : process.disk.values();
    if (output.context !== undefined)
      process.context = { ...output.context, ...(durable as object) };
  }

  /** Whether time alone can change the output of a process. */
  isVolatile(): boolean {
    return this.processes.some(({ output }) => output.isVolatile);
  }

  async #refresh(except?: LiveProcess): Promise<void> {
    for (const process of this.processes) {
      const { instance, output, clockMs } = process;
      if (instance === undefined || !output.isVolatile || process === except) continue;
      const isUp = this.#apply(process, await instance.step({ kind: 'refresh' }, clockMs));
      if (!isUp) await this.#crash(process);
    }
  }

  #endStep(): void {
    if (this.live.strayError !== undefined) throw this.live.strayError;
    this.offers = new LiveOffers(this);
    if (this.options.isRecorded === true) this.snapshots.push(takeSnapshot(this));
    this.judge.judgeState();
    this.network.cutOff = [];
  }
}

/**
 * The effects of a step that happen before a crash interrupts it: a prefix of the list. In half of
 * the cases, the messages to some receivers are also lost in their send buffers. Observations are
 * kept up to the first lost write, because code often reports what it has just sent.
 *
 * @param cut - Any whole number, which selects the point of the crash.
 */
function cutEffects(effects: readonly InstanceEffect[], cut: number): readonly InstanceEffect[] {
  const end = (cut % 2) + ((cut >> 1) % effects.length);
  const lostWrite = effects.findIndex(({ kind }, at) => at >= end && kind === 'write');
  const isBuffered = (to: unknown) =>
    cut % 2 === 1 && drawFraction(cut, hashText(JSON.stringify(to))) < 0.5;
  return effects
    .slice(0, lostWrite < 0 ? undefined : lostWrite)
    .filter((effect, at) => effect.kind !== 'send' || (at < end && !isBuffered(effect.to)));
}
