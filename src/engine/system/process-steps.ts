/**
 * Turns a step of a chart into moves of the compiled system: one for the whole step, and one for
 * each way in which a crash can interrupt it.
 */
import { FaultlineError, inStep } from '../../base/errors.ts';
import {
  canFail,
  faultKindsOn,
  subsetsOf,
  type FaultKind,
  type FaultKindOn,
} from '../../protocol/faults.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { durablePart, emptyDisk } from '../../protocol/role.ts';
import { hears } from '../statechart/chart.ts';
import { canonical } from '../../protocol/plain-data.ts';
import type { Envelope } from '../../protocol/role.ts';
import { overtakesAll, shareQueue } from '../../protocol/server.ts';
import type { LocalStep } from '../statechart/local-step.ts';
import type { Trigger } from '../statechart/trigger.ts';
import { suspicionsAtSend } from './accurate-timeouts.ts';
import type { ActionTable } from './action-table.ts';
import { cutText, labelOf } from './action.ts';
import { withLostReplies, withUnansweredClients } from './connections.ts';
import type { ProcessState } from './process-states.ts';
import type { NumberedStep, ProcessTable } from './process-table.ts';
import { commitsFirst, cutsSteps, storesTimers, writesTimer } from './server-restarts.ts';
import type { Effect, Move } from './move-arena.ts';
import type { StateSlots } from './state-slots.ts';

/** A step of a process, with everything needed to turn it into a move. */
export interface ProcessStep {
  readonly index: number;
  /** The local state before the step. */
  readonly local: number;
  readonly outcome: NumberedStep;
  /** The durable context before the step. Default: the current context of the process. */
  readonly durable?: Context;
  /** The inbox after the step. */
  readonly inbox: number;
  /** The number of the action. */
  readonly action: number;
  /**
   * Effects applied before those of the step, so that a forbidden fault is rejected before any
   * other work.
   */
  readonly before?: readonly Effect[] | undefined;
}

type Context = Readonly<Record<string, unknown>>;

const noActions: readonly number[] = [];

/** What the first step of a process leads to. */
export interface FirstStep {
  /** The local state after the step. */
  readonly next: number;
  readonly effects: readonly Effect[];
}

/** Turns steps of processes into moves. Shared by all classes that find moves. */
export class ProcessSteps {
  readonly stateSlots: StateSlots;
  readonly actions: ActionTable;
  readonly #messageFaults: (readonly FaultKindOn<'message'>[])[] = [];

  constructor(stateSlots: StateSlots, actions: ActionTable) {
    this.stateSlots = stateSlots;
    this.actions = actions;
  }

  table(index: number): ProcessTable {
    return this.stateSlots.processes[index] as ProcessTable;
  }

  /** Whether the model allows a fault at a process. Ignores how much of the budget is spent. */
  canFail(fault: FaultKind, index: number): boolean {
    return canFail(this.stateSlots.model, fault, this.table(index).declaration);
  }

  /** The kinds of faults that the model allows for the messages to a process. */
  messageFaults(index: number): readonly FaultKindOn<'message'>[] {
    return (this.#messageFaults[index] ??= faultKindsOn('message').filter((kind) =>
      this.canFail(kind, index),
    ));
  }

  /** Whether the process is up and not paused, so that it can act and receive. */
  isAwake({ alive, paused }: ProcessState): boolean {
    return alive && !paused;
  }

  /** The step that handles a received message. */
  receive(index: number, local: number, message: number): NumberedStep {
    const table = this.table(index);
    const { trigger } = this.stateSlots.messageTable.message(message);
    try {
      return table.take(local, trigger);
    } catch (error) {
      // The error of a ready-made server says what is wrong with a request. Add the step, which
      // names the sender.
      if (table.declaration.server === undefined) throw error;
      throw inStep(error, labelOf(table.actionOn(trigger)), ['FL203']);
    }
  }

  /**
   * The moves in which a process handles a message. If the message has an `anyOrder` list, there is
   * one move for each order with a distinct result. So a receiver that sorts the list has a single
   * move.
   *
   * @param waits - Whether the message stays in flight while the receiver would ignore it.
   */
  deliveries(step: Omit<ProcessStep, 'outcome'>, message: number, waits = false): readonly Move[] {
    const { index, local, inbox, before } = step;
    const orders = this.stateSlots.ordersOf(message);
    if (orders.length === 1) {
      const outcome = this.receive(index, local, orders[0]!);
      if (waits && !outcome.step.taken) return [];
      return this.movesOf({ index, local, outcome, inbox, action: step.action, before });
    }
    const results = new Set<string>();
    return orders.flatMap((received) => {
      const outcome = this.receive(index, local, received);
      if (waits && !outcome.step.taken) return [];
      const { emissions, timersStarted, actorsStarted } = outcome.step;
      const result = canonical(
        [outcome.next, emissions.map(({ event }) => event), timersStarted, actorsStarted],
        'a step',
      );
      const mayBeCut = this.stateSlots.model.faults.crash?.cutsBroadcast === true;
      if (results.has(result) && !mayBeCut) return [];
      results.add(result);
      const action =
        received === message ? step.action : this.actions.reordered(step.action, received);
      return this.movesOf({ ...step, outcome, action });
    });
  }

  /** The move for a complete step. */
  moveOf(step: ProcessStep): Move {
    const { index, outcome, inbox, before } = step;
    const sends = this.#sendsOf(index, outcome.step, step.action);
    const effects = before === undefined || before.length === 0 ? sends : [...before, ...sends];
    const action = this.actions.restarting(step.action, this.#restartedBy(step));
    const own = this.stateSlots.pairValue(index, outcome.next, inbox);
    return withUnansweredClients(this.stateSlots, index, outcome.step, { own, action, effects });
  }

  /**
   * The effects of the messages that a step sends. If a message is invalid, the error names the
   * step, because the error's trace ends before it.
   *
   * @param action - Undefined for the first step of the process.
   */
  #sendsOf(index: number, step: LocalStep, action: number | undefined): readonly Effect[] {
    try {
      return this.stateSlots.sends(index, step);
    } catch (error) {
      const { id } = this.table(index).declaration;
      throw inStep(
        error,
        action === undefined ? `start ${id}` : labelOf(this.actions.action(action)),
      );
    }
  }

  /**
   * The action numbers for the timers and invoked actors that a step restarts. They are running
   * both before and after the step, so the states don't show the restart.
   */
  #restartedBy({ index, local, outcome, action }: ProcessStep): readonly number[] {
    const { timersBefore, actorsStarted } = outcome.step;
    if (timersBefore.length === 0 && actorsStarted.length === 0) return noActions;
    const started = outcome.step.next.timers.filter(({ id }, at) => timersBefore[at] !== id);
    if (started.length === 0 && actorsStarted.length === 0) return noActions;
    const table = this.table(index);
    const { alive, state } = table.local(local);
    if (!alive) return [];
    const fired = this.actions.startedBy(action)?.trigger;
    const again = started.filter(
      ({ id }) =>
        !(fired?.kind === 'timer' && fired.id === id) && state.timers.some((old) => old.id === id),
    );
    if (again.length === 0 && actorsStarted.length === 0) return noActions;
    const actionOn = (trigger: Trigger) => this.actions.step(index, table.triggerLike(trigger));
    const timeouts = again.map(({ id }) => actionOn({ kind: 'timer', id }));
    const answers = state.answers
      .filter(({ actor }) => actorsStarted.includes(actor))
      .map((answer) => actionOn({ kind: 'answer', answer }));
    return [...timeouts, ...answers.filter((one) => one !== action)];
  }

  /**
   * The move for a complete step and, if the model allows it, the moves for crashes in the middle
   * of the step.
   */
  movesOf(step: ProcessStep): readonly Move[] {
    const { index } = step;
    const move = this.moveOf(step);
    const variants = this.#withSuspicions(step, move) ?? [move];
    const whole = withLostReplies(this.stateSlots, index, step.outcome.step, variants);
    const mayBeCut = cutsSteps(this.stateSlots.model, this.table(index).declaration);
    if (!mayBeCut || !this.canFail('crash', index)) return whole;
    return [...whole, ...this.#cutMoves(step)];
  }

  /**
   * The variants of a move whose messages a partition may drop in one direction: see
   * `suspicionsAtSend`.
   */
  #withSuspicions({ index, outcome, inbox }: ProcessStep, move: Move): readonly Move[] | undefined {
    const { stateSlots } = this;
    return suspicionsAtSend(stateSlots, index, outcome.step)?.map(({ suspects, condition }) => ({
      own: stateSlots.pairValue(
        index,
        this.table(index).timers.suspecting(outcome.next, suspects),
        inbox,
      ),
      action: move.action,
      effects: [condition, ...move.effects],
    }));
  }

  /**
   * The effects on fifo channels when their receiver stops receiving. Empty when delays are
   * unlimited.
   */
  stopReceiving(index: number): readonly Effect[] {
    return this.#channelEffects(index, true);
  }

  /** Undoes {@link stopReceiving}. */
  resumeReceiving(index: number): readonly Effect[] {
    return this.#channelEffects(index, false);
  }

  #channelEffects(index: number, isStopped: boolean): readonly Effect[] {
    const { model, channels } = this.stateSlots;
    if (model.time.delayMax === undefined) return [];
    return channels
      .filter(({ to }) => to === index)
      .map(({ slot, channel }) =>
        this.stateSlots.effect(`receiver stopped ${isStopped}`, slot, (value) =>
          this.stateSlots.queueValue(slot, channel.withReceiverStopped(value, isStopped)),
        ),
      );
  }

  /** The effects of a crash on everything but the process itself. */
  crashEffects(index: number): readonly Effect[] {
    const { stateSlots } = this;
    return [
      ...stateSlots.use('crash', index),
      ...this.stopReceiving(index),
      ...stateSlots.crashed(index),
      ...stateSlots.noticed('crash', index),
    ];
  }

  /**
   * The first steps that a process can take: the complete step, and each way in which a crash can
   * interrupt it. A step that emits nothing isn't interrupted, because that would look like a later
   * start.
   */
  firstSteps(index: number, choice: number, offset: number): readonly [FirstStep, ...FirstStep[]] {
    const { stateSlots } = this;
    const { next, step } = this.table(index).start(choice, offset);
    const whole = { next, effects: this.#sendsOf(index, step, undefined) };
    const mayBeCut = cutsSteps(stateSlots.model, this.table(index).declaration);
    if (!mayBeCut || !this.canFail('crash', index) || step.emissions.length === 0) return [whole];
    const cuts = this.#cutsOf(index, step, emptyDisk).map((cut) => ({
      text: cutText(cut),
      next: this.table(index).crash(next, cut.written),
      effects: [
        ...stateSlots.use('crash', index),
        ...this.stopReceiving(index),
        ...stateSlots.noticed('crash', index),
        ...stateSlots.emissions(index, step, cut.emitted, (at) => cut.sentIndices.has(at)),
      ],
    }));
    return [whole, ...cuts.sort((one, other) => (one.text < other.text ? -1 : 1))];
  }

  /**
   * Every way in which a crash can interrupt a step. In a queue, no message arrives without those
   * before it, unless it can overtake them.
   */
  #cutsOf(index: number, step: LocalStep, written: Context): readonly CutOff[] {
    const { model } = this.stateSlots;
    const { monitors, processes } = model;
    const isHeard = (type: string) => monitors.some(({ chart }) => hears(chart, type));
    const cuts = cutSteps(step, written, this.table(index).declaration, isHeard);
    const from = processes[index]!.id;
    const isBehind = (sent: number, at: number) => {
      const later = { ...step.emissions[sent]!.event, from } as Envelope;
      const earlier = { ...step.emissions[at]!.event, from } as Envelope;
      return (
        at < sent && shareQueue(model, later, earlier) && !overtakesAll(model, later, [earlier])
      );
    };
    return cuts.filter(({ sentIndices }) =>
      [...sentIndices].every((sent) =>
        step.emissions.every((_, at) => sentIndices.has(at) || !isBehind(sent, at)),
      ),
    );
  }

  #cutMoves({ index, local, outcome, inbox, action, ...step }: ProcessStep): readonly Move[] {
    const { stateSlots, actions } = this;
    const { before = [] } = step;
    const table = this.table(index);
    const { state } = table.local(local);
    const written = step.durable ?? (state.snapshot.context as Context);
    return this.#cutsOf(index, outcome.step, written).map((cut) => {
      const hasOldTimers = cut.writes === 0 && storesTimers(table.declaration);
      const down = table.crash(hasOldTimers ? local : outcome.next, cut.written, local);
      // The crash effects apply even if the interrupted step is a restart, because the restart has
      // already marked the channels' receiver as running.
      const sends = stateSlots.emissions(index, outcome.step, cut.emitted, (at) =>
        cut.sentIndices.has(at),
      );
      return {
        own: stateSlots.pairValue(index, down, inbox),
        action: actions.cut(index, action, cut),
        effects: [...before, ...this.crashEffects(index), ...sends],
      };
    });
  }
}

/** A step that a crash interrupts. */
interface CutOff {
  /** The context at the time of the crash. */
  readonly written: Context;
  /** The number of changes of the durable context before the crash. */
  readonly writes: number;
  /** The number of emissions before the crash. */
  readonly emitted: number;
  /** The messages that were sent, by index among the emissions. */
  readonly sentIndices: ReadonlySet<number>;
  /** The messages that were sent, by position among the step's messages, counted from 1. */
  readonly sent: readonly number[];
  /** The types of the observations that monitors handled before the crash: see `CutStep.heard`. */
  readonly heard?: readonly string[];
}

/**
 * The maximum number of messages in a step that a crash can interrupt. Any subset may have been
 * sent: 2^16 cases.
 */
const messagesMax = 16;

/**
 * Lists every way in which a crash can interrupt a step.
 *
 * A step consists of stages, separated by changes of the durable context. In each stage, any subset
 * of the messages emitted so far may have been sent. All writes between two emissions happen at
 * once. The crash comes after the last message sent, or after a later observation in the same
 * stage. The complete step is not included, because a crash after it is a separate action.
 *
 * @param before - The context before the step.
 * @param isHeard - Whether a monitor handles observations of a type. Other observations are
 * ignored.
 * @throws FaultlineError `FL109` when the step sends more than 16 messages.
 */
function cutSteps(
  step: LocalStep,
  before: Context,
  process: ProcessDeclaration,
  isHeard: (type: string) => boolean,
): readonly CutOff[] {
  const { emissions } = step;
  const stages = stagesOf(step, before, process);
  const messages = [...emissions.keys()].filter((at) => isMessage(step, at));
  if (messages.length > messagesMax) throw sendsTooMuch(messages.length);
  const heard = emissions.flatMap(({ event: { type } }, at) =>
    !isMessage(step, at) && isHeard(type) ? [{ type, at }] : [],
  );
  return stages.flatMap(({ written, start, end }, writes) =>
    subsetsOf(messages.filter((at) => at < end)).flatMap((sentIndices) => {
      const sent = sentIndices.map((at) => messages.indexOf(at) + 1);
      const first = Math.max(start, (sentIndices.at(-1) ?? -1) + 1);
      const later = heard.filter(({ at }) => at >= first && at < end).map(({ at }) => at + 1);
      const cuts = [first, ...later].map((emitted) => {
        const soFar = heard.filter(({ at }) => at < emitted).map(({ type }) => type);
        const cut = { written, writes, emitted, sentIndices: new Set(sentIndices), sent };
        return emitted === first ? cut : { ...cut, heard: soFar };
      });
      const mayBeComplete = writes === stages.length - 1 && sentIndices.length === messages.length;
      return mayBeComplete ? cuts.slice(0, -1) : cuts;
    }),
  );
}

function sendsTooMuch(count: number): FaultlineError {
  return new FaultlineError(
    'FL109',
    `A step sends ${count} messages. With "cutsBroadcast", a crash can lose any subset of them, so a step may send at most ${messagesMax}.`,
    'have fewer processes, or leave cutsBroadcast out.',
  );
}

/** A part of a step during which the durable context does not change. */
interface Stage {
  readonly written: Context;
  /** The emissions of the stage: from index `start` (inclusive) to `end` (exclusive). */
  readonly start: number;
  readonly end: number;
}

/**
 * The stages of a step, in each of which a crash would leave other durable data.
 *
 * @param before - The context before the step.
 */
export function stagesOf(
  step: LocalStep,
  before: Context,
  process: ProcessDeclaration,
): readonly Stage[] {
  const { emissions, next } = step;
  const { durable } = process;
  const textOf = (context: Context) =>
    context === emptyDisk && durable.length > 0
      ? ''
      : canonical(durablePart(context, durable), 'what is durable in the middle of a step');
  const last = next.snapshot.context as Context;
  if (commitsFirst(process)) {
    const writes = textOf(last) !== textOf(before) || writesTimer(process, step);
    const committed = { written: last, start: 0, end: emissions.length };
    return writes ? [{ written: before, start: 0, end: 0 }, committed] : [committed];
  }
  const seen = [before, ...emissions.map(({ context }) => context), last];
  // Emission `i` has the context `seen[i + 1]`.
  return seen.flatMap((written, at): Stage[] => {
    if (at > 0 && textOf(written) === textOf(seen[at - 1] as Context)) return [];
    const changed = seen.findIndex((later, i) => i > at && textOf(later) !== textOf(written));
    const end = changed < 0 ? emissions.length : changed - 1;
    return [{ written, start: Math.max(0, at - 1), end }];
  });
}

function isMessage({ emissions }: LocalStep, at: number): boolean {
  return 'to' in (emissions[at]?.event ?? {});
}
