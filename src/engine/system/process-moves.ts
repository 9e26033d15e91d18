/**
 * The moves of the compiled system that a process makes without a message, such as a timeout, a
 * stimulus or a crash.
 */
import { faultKindsOn, type FaultKindOn } from '../../protocol/faults.ts';
import { emptyDisk } from '../../protocol/role.ts';
import { deadClientOf } from '../../protocol/server.ts';
import type { Timer } from '../statechart/local-state.ts';
import type { Trigger } from '../statechart/trigger.ts';
import { accurateTimeout, awaitedBy } from './accurate-timeouts.ts';
import { amnesia, restart } from './chart-steps.ts';
import { closingEffects, markingEffects } from './connections.ts';
import { onlyIfUp, resendingEffects } from './crash-losses.ts';
import type { Effect, Move } from './move-arena.ts';
import type { ProcessStep, ProcessSteps } from './process-steps.ts';
import type { Pair } from './state-slots.ts';

const processFaults = faultKindsOn('process');

/** Finds the moves of a process that need no message: timers, stimuli, restarts and faults. */
export class ProcessMoves {
  readonly #steps: ProcessSteps;
  /** The moves for each kind of fault of a running process. */
  readonly #faults: Readonly<
    Record<FaultKindOn<'process'>, (index: number, pair: Pair) => readonly Move[]>
  > = {
    crash: (index, pair) => this.#crashes(index, pair),
    // Amnesia occurs during a restart: see `#restarts`.
    amnesia: () => [],
    pause: (index, pair) => this.#pauses(index, pair),
    // Clocks drift while time passes: see `environmentMoves`.
    drift: () => [],
  };

  readonly #allowed: (typeof processFaults)[] = [];

  constructor(steps: ProcessSteps) {
    this.#steps = steps;
  }

  /** The moves of the process at `index` with this local state and inbox. */
  moves(index: number, pair: Pair): readonly Move[] {
    const table = this.#steps.table(index);
    const { alive, paused, state } = table.local(pair.local);
    if (!alive) return this.#restarts(index, pair);
    if (paused) return [...this.#crashes(index, pair), this.#resumption(index, pair)];
    // A loop is used, because `flatMap` takes longer than a step that ignores its stimulus.
    const moves: Move[] = [];
    for (const timer of state.timers) append(moves, this.#timeouts(index, pair, timer));
    const { policy, stimuli, chooseStimuli } = table.declaration;
    const hasStimuli = stimuli.length > 0 || chooseStimuli !== undefined;
    if (hasStimuli) policy.runSteps(this.#addOffers.bind(this, moves, index, pair));
    else this.#addOffers(moves, index, pair);
    for (const kind of this.#faultsOf(index)) append(moves, this.#faults[kind](index, pair));
    return moves;
  }

  /** The kinds of faults that the model allows at a process. */
  #faultsOf(index: number): typeof processFaults {
    return (this.#allowed[index] ??= processFaults.filter((kind) =>
      this.#steps.canFail(kind, index),
    ));
  }

  #timeouts(index: number, { local, inbox }: Pair, timer: Timer): readonly Move[] {
    const table = this.#steps.table(index);
    if (!table.timers.isDue(local, timer)) return [];
    const trigger = table.triggerLike({ kind: 'timer', id: timer.id });
    // This throws if the timer awaits a misspelled process, which would otherwise seem to send
    // heartbeats forever.
    if (table.timers.isFailure(local, trigger)) awaitedBy(this.#steps, { index, local }, timer);
    const action = this.#actionOn(index, local, trigger);
    const outcome = table.take(local, trigger);
    // Only a step that threw an error leaves the timer running: see `ProcessTable.errors`.
    if (outcome.next === local && !outcome.step.taken) return [];
    const moves: Move[] = [];
    const spending = this.#spending({ index, local, outcome, action });
    for (const conditions of accurateTimeout(this.#steps, { index, local, inbox }, timer)) {
      const before = spending === undefined ? conditions : [...conditions, ...spending];
      append(moves, this.#steps.movesOf({ index, local, outcome, inbox, action, before }));
    }
    return moves;
  }

  /**
   * Adds a move for each stimulus, and each answer of an invoked actor, that the chart doesn't
   * ignore.
   */
  #addOffers(moves: Move[], index: number, { local, inbox }: Pair): void {
    const table = this.#steps.table(index);
    for (const trigger of table.offersIn(local)) {
      const outcome = table.take(local, trigger);
      if (!outcome.step.taken) continue;
      const action = this.#actionOn(index, local, trigger);
      const spending = this.#spending({ index, local, outcome, action });
      const condition = this.#conditionOf(index, trigger);
      const before = condition === undefined ? spending : [condition, ...(spending ?? [])];
      append(moves, this.#steps.movesOf({ index, local, outcome, inbox, action, before }));
    }
  }

  /** The test that a client is down, if a server's stimulus needs that. */
  #conditionOf(index: number, trigger: Trigger): Effect | undefined {
    const { stateSlots } = this.#steps;
    const { processes } = stateSlots.model;
    const dead =
      trigger.kind === 'event' ? deadClientOf(processes[index]!, trigger.event) : undefined;
    if (dead === undefined) return undefined;
    const client = processes.findIndex(({ id }) => id === dead);
    return onlyIfUp(stateSlots, client, false);
  }

  /**
   * The effects of a step on the budgets of stimuli and timers. A step that changes nothing uses no
   * budget, so that it remains a stuttering step.
   */
  #spending(step: Omit<ProcessStep, 'inbox'>): readonly Effect[] | undefined {
    const { index, local, outcome, action } = step;
    const { stateSlots, actions } = this.#steps;
    if (stateSlots.model.budgets === undefined) return undefined;
    const isIdle = outcome.next === local && outcome.step.emissions.length === 0;
    return isIdle ? undefined : stateSlots.spend(index, actions.action(action));
  }

  #actionOn(index: number, local: number, trigger: Trigger): number {
    const { actions } = this.#steps;
    const action = actions.step(index, trigger);
    return this.#steps.table(index).timers.isFailure(local, trigger)
      ? actions.failing(action)
      : action;
  }

  #crashes(index: number, { local, inbox }: Pair): readonly Move[] {
    if (!this.#steps.canFail('crash', index)) return [];
    const { stateSlots, actions } = this.#steps;
    const own = stateSlots.pairValue(index, this.#steps.table(index).crash(local), inbox);
    const effects = [
      ...this.#steps.crashEffects(index),
      ...resendingEffects(stateSlots, index, local),
    ];
    return [{ own, action: actions.life('crash', index), effects }];
  }

  #restarts(index: number, { local, inbox }: Pair): readonly Move[] {
    const { stateSlots, actions } = this.#steps;
    const { crash } = stateSlots.model.faults;
    const table = this.#steps.table(index);
    if (crash?.restart !== true) return [];
    const before = [
      ...stateSlots.use('restart', index),
      ...this.#steps.resumeReceiving(index),
      ...stateSlots.noticed('restart', index),
      ...closingEffects(stateSlots, index),
      ...markingEffects(stateSlots, index),
    ];
    const recovered = table.local(local).wake?.recovered ?? {};
    const step = { index, local, inbox };
    return [
      ...this.#steps.movesOf({
        ...step,
        outcome: table.take(local, restart),
        action: actions.step(index, restart),
        durable: recovered,
        before,
      }),
      ...(this.#steps.canFail('amnesia', index)
        ? this.#steps.movesOf({
            ...step,
            outcome: table.take(local, amnesia),
            action: actions.step(index, amnesia),
            durable: emptyDisk,
            before: [...stateSlots.use('amnesia', index), ...before],
          })
        : []),
    ];
  }

  #pauses(index: number, { local, inbox }: Pair): readonly Move[] {
    if (!this.#steps.canFail('pause', index)) return [];
    const { stateSlots, actions } = this.#steps;
    const paused = this.#steps.table(index).timers.pausing(local, true);
    const own = stateSlots.pairValue(index, paused, inbox);
    const effects = [
      ...stateSlots.use('pause', index),
      ...this.#steps.stopReceiving(index),
      ...stateSlots.noticed('pause', index),
    ];
    return [{ own, action: actions.life('pause', index), effects }];
  }

  #resumption(index: number, { local, inbox }: Pair): Move {
    const { stateSlots, actions } = this.#steps;
    const resumed = this.#steps.table(index).timers.pausing(local, false);
    const own = stateSlots.pairValue(index, resumed, inbox);
    const effects = [...this.#steps.resumeReceiving(index), ...stateSlots.noticed('resume', index)];
    return { own, action: actions.life('resume', index), effects };
  }
}

function append(moves: Move[], found: readonly Move[]): void {
  for (const move of found) moves.push(move);
}
