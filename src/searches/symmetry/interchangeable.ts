import { allFaultKinds, budgetOf, isInScope, limitOf } from '../../protocol/faults.ts';
import { durablePart } from '../../protocol/role.ts';
import { canonical } from '../../protocol/plain-data.ts';
import { orderedListsIn, renamed, type ProcessNames } from './permutation.ts';
import type { Trigger } from '../../engine/statechart/trigger.ts';
import { labelOf, type EventData } from '../../engine/system/action.ts';
import type { HeardStep } from '../../engine/system/monitor-table.ts';
import type { DroppedAt, MessageAt } from '../../engine/system/obsolete-messages.ts';
import type { ProcessTable, TabledStep } from '../../engine/system/process-table.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import type { Exchange, Exchanges } from './process-exchange.ts';
import { differentStep, notInterchangeable } from './asymmetry-errors.ts';

type Context = Readonly<Record<string, unknown>>;

interface ProcessStep extends TabledStep {
  readonly process: number;
}

interface MonitorStep extends HeardStep {
  readonly monitor: number;
}

/**
 * Verifies that charts don't distinguish interchangeable processes: swapping two processes in a
 * local state and an event must swap them in the result of the step.
 *
 * Each step that a search caches is compared with the same step after a swap. That step is cached
 * and compared in turn, so swaps of adjacent processes cover all permutations. A local state and
 * its swapped version must also enable the same actions, apart from the swap. The rest of the
 * system is the same for all processes by construction.
 *
 * Cost: the local steps of the whole system, which a search without symmetry would compute, too.
 */
export class Interchangeability {
  /**
   * The paths of the lists of process names that were treated as sets, although their order has
   * turned out to matter.
   */
  readonly newOrderedLists = new Set<string>();
  readonly #stateSlots: StateSlots;
  readonly #exchanges: readonly Exchange[];
  /**
   * A cache for the causes of steps other than messages, such as stimuli, with two processes
   * swapped. Its keys are the swap, the process that gets the swapped cause, and the original
   * cause.
   */
  readonly #triggers: ReadonlyMap<Exchange, readonly Map<Trigger, Trigger>[]>;
  /**
   * The steps of processes that the search has computed, and that haven't been compared with their
   * permutations yet.
   */
  readonly #taken: ProcessStep[] = [];
  readonly #heard: MonitorStep[] = [];
  /**
   * The messages and local states for which a role's `obsolete` function was called, and whose
   * results haven't been compared with those for permuted processes yet.
   */
  readonly #answered: MessageAt[] = [];
  readonly #followed: DroppedAt[] = [];
  /**
   * For each process, how many of its local states have been checked to enable the same actions
   * when two processes are swapped.
   */
  readonly #localCounts: number[] = [];

  /**
   * @throws FaultlineError `FL404` if the model treats some interchangeable processes differently.
   */
  constructor(stateSlots: StateSlots, exchanges: Exchanges) {
    this.#stateSlots = stateSlots;
    this.#exchanges = exchanges.ofNeighbors;
    const { model, processes, monitors } = stateSlots;
    this.#triggers = new Map(this.#exchanges.map((one) => [one, processes.map(() => new Map())]));
    for (const kind of allFaultKinds) {
      const budget = budgetOf(model, kind);
      if (budget === undefined || limitOf(budget) === 0) continue;
      for (const group of exchanges.groups) {
        const inScope = group.filter((index) => isInScope(budget, model.processes[index]!));
        if (inScope.length === 0 || inScope.length === group.length) continue;
        throw notInterchangeable(`the fault "${kind}" can only affect some of them`);
      }
    }
    for (const [process, table] of processes.entries()) {
      table.onStep = (step) => this.#taken.push({ process, ...step });
    }
    for (const [monitor, table] of monitors.entries()) {
      table.onStep = (step) => this.#heard.push({ monitor, ...step });
    }
    if (stateSlots.obsolete !== undefined) {
      stateSlots.obsolete.onAnswer = (asked) => this.#answered.push(asked);
      stateSlots.obsolete.orbitOf = (asked) => this.#orbitOf(asked);
      stateSlots.obsolete.onFollow = (reached) => this.#followed.push(reached);
    }
    // Check that swapping two processes turns each allowed partition into an allowed one. That is
    // only needed if `shapes` lists processes by name: a shape such as `'halves'` treats all
    // processes alike.
    if (model.faults.partition?.shapes?.some((shape) => typeof shape !== 'string') !== true) return;
    for (const exchange of this.#exchanges) {
      for (const at of stateSlots.partitions.keys()) exchange.partition(at + 1);
    }
  }

  /**
   * Compares each step that was computed since the last call with its permutations.
   *
   * @throws FaultlineError `FL404` for a step that distinguishes interchangeable processes.
   */
  verify(): void {
    this.#verifyObsolete();
    // Comparing a step with its version for swapped processes may compute new steps and local
    // states. These must be compared in turn, until none is new.
    do {
      for (const step of this.#taken) {
        for (const exchange of this.#exchanges) this.#compare(step, exchange);
      }
      this.#taken.length = 0;
    } while (this.#verifyNewLocals());
    for (const step of this.#heard) {
      for (const exchange of this.#exchanges) this.#compareHeard(step, exchange);
    }
    this.#heard.length = 0;
  }

  /**
   * Checks that each new local state enables the same actions as its permutations. Returns whether
   * any local state was new.
   */
  #verifyNewLocals(): boolean {
    let isAnyNew = false;
    for (const [process, table] of this.#stateSlots.processes.entries()) {
      let local = this.#localCounts[process] ?? 0;
      for (; local < table.localCount; local += 1) {
        for (const exchange of this.#exchanges) this.#compareOffers(process, local, exchange);
        isAnyNew = true;
      }
      this.#localCounts[process] = local;
    }
    return isAnyNew;
  }

  /**
   * Checks that each action which a local state enables is still enabled when two processes are
   * swapped in both the state and the action. The reverse is checked when the swapped state has its
   * turn, because a swap is its own inverse.
   */
  #compareOffers(process: number, local: number, exchange: Exchange): void {
    const { processes } = this.#stateSlots;
    const table = processes[process]!;
    const { alive, paused } = table.local(local);
    if (!alive || paused) return;
    const there = processes[exchange.permutation.places[process]!]!;
    const offered = new Set(there.offersIn(exchange.local(process, local)));
    // A `stimuli` function can give equal events with their keys in different orders, so the events
    // are also compared by value.
    const isOffered = (image: Trigger) =>
      offered.has(image) || [...offered].some((other) => there.triggerLike(other) === image);
    for (const trigger of table.offersIn(local)) {
      const image = this.#triggerImage(process, trigger, exchange);
      if (offered.has(image) || !mayTake(table, local, trigger) || isOffered(image)) continue;
      const own = table.actionOn(trigger);
      const missing = there.actionOn(image);
      throw notInterchangeable(
        own.kind === 'stimulus'
          ? `${table.declaration.id} and ${there.declaration.id} have different stimuli`
          : `"${labelOf(own)}" can happen, but not "${labelOf(missing)}"`,
      );
    }
  }

  /**
   * Swaps two processes in the cause of a step, such as a stimulus, but not a message. The result
   * is what the process that takes the place of `process` would get.
   */
  #triggerImage(process: number, trigger: Trigger, exchange: Exchange): Trigger {
    const { names, places } = exchange.permutation;
    const there = places[process]!;
    return this.#triggers
      .get(exchange)!
      [there]!.getOrInsertComputed(trigger, () =>
        this.#stateSlots.processes[there]!.triggerLike(triggerWith(trigger, names)),
      );
  }

  #verifyObsolete(): void {
    for (const asked of this.#answered) {
      for (const exchange of this.#exchanges) this.#compareObsolete(asked, exchange);
    }
    this.#answered.length = 0;
    // Putting the processes of a state into canonical order may move the receiver of a message to
    // another place. So a message that was dropped as obsolete must also be verified to stay
    // obsolete with two processes swapped.
    for (const earlier of this.#followed) {
      const after = { earlier, action: undefined };
      const images = this.#exchanges.map((exchange) => ({ ...exchange.messageAt(earlier), after }));
      this.#stateSlots.obsolete!.follow(images);
    }
    this.#followed.length = 0;
  }

  #orbitOf(asked: MessageAt): readonly MessageAt[] {
    const keyOf = ({ process, local, message }: MessageAt) => `${process} ${local} ${message}`;
    const orbit = new Map([[keyOf(asked), asked]]);
    // This loop also handles the entries that it adds, until no swap of two processes gives a new
    // entry.
    for (const known of orbit.values()) {
      for (const exchange of this.#exchanges) {
        const image = exchange.messageAt(known);
        orbit.set(keyOf(image), image);
      }
    }
    return [...orbit.values()];
  }

  #compareObsolete(own: MessageAt, exchange: Exchange): void {
    const { obsolete, processes, messageTable } = this.#stateSlots;
    if (obsolete!.drops(own) === obsolete!.drops(exchange.messageAt(own))) return;
    const { role } = processes[own.process]!.declaration;
    const { type } = messageTable.message(own.message).event;
    throw notInterchangeable(
      `"obsolete" of the role "${role}" gives another answer for "${type}" when the processes are exchanged`,
    );
  }

  #compare(own: ProcessStep, exchange: Exchange): void {
    const image = this.#imageOf(own, exchange);
    if (image !== undefined && this.#isImage(own, image, exchange)) return;
    for (const { outcome } of image === undefined ? [] : [own, image]) {
      const { next, emissions } = outcome.step;
      // Collect the contexts of the process after the step. If it runs actors, each actor has a
      // context, in its `data`.
      const contexts: readonly unknown[] = next.actors?.actors.map(({ data }) => data) ?? [
        next.snapshot.context,
      ];
      this.#noteOrderedLists([...contexts, ...emissions.map(({ event }) => event)]);
    }
    const table = this.#stateSlots.processes[own.process]!;
    const action = table.actionOn(own.trigger);
    const request = action.kind === 'deliver' ? action.message.type : undefined;
    throw differentStep(table.declaration, labelOf(action), request);
  }

  /**
   * Computes the step that corresponds to `own` when two processes are swapped in its process, its
   * local state and its event. Undefined if that step throws an error.
   */
  #imageOf(own: ProcessStep, exchange: Exchange): ProcessStep | undefined {
    const process = exchange.permutation.places[own.process]!;
    const there = this.#stateSlots.processes[process]!;
    const local = exchange.local(own.process, own.local);
    const message = this.#stateSlots.messageTable.messageOn(own.trigger);
    const trigger =
      message === undefined
        ? this.#triggerImage(own.process, own.trigger, exchange)
        : this.#stateSlots.messageTable.message(exchange.message(message)).trigger;
    try {
      return { process, local, trigger, outcome: there.take(local, trigger) };
    } catch {
      // The step has thrown an error only with the processes swapped. The caller reports the
      // missing result as a difference between the processes.
      return undefined;
    }
  }

  #isImage(own: ProcessStep, image: ProcessStep, exchange: Exchange): boolean {
    if (own.outcome.step.taken !== image.outcome.step.taken) return false;
    if (exchange.local(own.process, own.outcome.next) !== image.outcome.next) return false;
    if (!this.#areAwaitedAlike(own, image, exchange)) return false;
    if (own.outcome.step.emissions.length + image.outcome.step.emissions.length === 0) return true;
    const { names, places } = exchange.permutation;
    const expected = this.#emittedBy(own).map(({ stage, to, message, data }) => ({
      stage,
      to: places[to] ?? to,
      message: message < 0 ? message : exchange.message(message),
      data: renamed(data, names),
    }));
    return textOfAll(expected) === textOfAll(this.#emittedBy(image));
  }

  #compareHeard({ monitor, state, event, next }: MonitorStep, exchange: Exchange): void {
    const table = this.#stateSlots.monitors[monitor]!;
    const slot = this.#stateSlots.monitorSlot(monitor);
    const there = renamed(event, exchange.permutation.names) as EventData;
    const image = exchange.value(slot, state);
    const observation = table.observation(there);
    const after = table.hear(image, observation);
    // `hear` gives the monitor's state after one observation, and `hearAll` its state after a whole
    // step. The latter also keeps a violating state that the monitor has passed through, and
    // records that it has left a hot state (one that it must not stay in forever). So swapping two
    // processes must be tested with both.
    const staying = table.hearAll(state, [table.observation(event)]);
    const staysAlike = table.hearAll(image, [observation]) === exchange.value(slot, staying);
    if (staysAlike && after === exchange.value(slot, next)) return;
    this.#noteOrderedLists([next, after].map((one): unknown => table.state(one).snapshot.context));
    throw notInterchangeable(
      `the monitor "${table.declaration.id}" treats "${event.type}" differently when the processes are exchanged`,
    );
  }

  #noteOrderedLists(data: readonly unknown[]): void {
    const { names } = this.#exchanges[0]!.permutation;
    for (const one of data) {
      for (const path of orderedListsIn(one, names)) {
        if (names.orderedLists?.has(path) !== true) this.newOrderedLists.add(path);
      }
    }
  }

  /**
   * The messages and observations that a step emits, with the details that a crash in the middle of
   * the step could reveal, such as the durable data written so far.
   */
  #emittedBy({ process, local, outcome: { step } }: ProcessStep): readonly Emitted[] {
    const { model, messageTable } = this.#stateSlots;
    const { durable } = model.processes[process]!;
    const isCut = model.faults.crash?.cutsBroadcast === true;
    const durableOf = (context: Context) => durablePart(context, durable);
    let before = durableOf(
      this.#stateSlots.processes[process]!.local(local).state.snapshot.context as Context,
    );
    let stage = 0;
    return step.emissions.map(({ event, context }): Emitted => {
      const isMessage = 'to' in event;
      const written = isCut ? durableOf(context) : before;
      if (isCut && (!isMessage || textOf(written) !== textOf(before))) stage += 1;
      before = written;
      if (!isMessage) return { stage, to: -1, message: -1, data: event };
      const message = messageTable.number(process, event as never);
      return { stage, to: messageTable.message(message).to, message, data: isCut ? written : null };
    });
  }

  /**
   * Whether the timers in the permuted step await the same processes as in the original, apart from
   * the permutation. That matters with `timeouts: 'accurate'`, and for the sessions of a server.
   */
  #areAwaitedAlike(own: ProcessStep, image: ProcessStep, { permutation }: Exchange): boolean {
    const { model, processes } = this.#stateSlots;
    const hasFailures = model.processes[own.process]!.failures !== undefined;
    if (model.time.timeouts !== 'accurate' && !hasFailures) return true;
    const awaited = ({ process, local }: ProcessStep) => {
      const table = processes[process]!;
      const { state } = table.local(local);
      return state.timers.map((timer) => table.timers.awaitedIn(state, timer).toSorted());
    };
    const expected = awaited(own).map((ids) => ids.map((id) => permutation.names.get(id)).sort());
    return textOf(expected) === textOf(awaited(image));
  }
}

/** Whether a chart reacts to an event or a timer, or throws an error on it. */
function mayTake(table: ProcessTable, local: number, trigger: Trigger): boolean {
  try {
    return table.take(local, trigger).step.taken;
  } catch {
    return true;
  }
}

/**
 * The cause of a step, such as an event, with the processes in its data renamed. Timers are part of
 * a chart and keep their names.
 */
function triggerWith(trigger: Trigger, names: ProcessNames): Trigger {
  switch (trigger.kind) {
    case 'event':
      return { ...trigger, event: renamed(trigger.event, names) as EventData };
    case 'answer':
      return { ...trigger, answer: renamed(trigger.answer, names) as typeof trigger.answer };
    default:
      return trigger;
  }
}

/**
 * A message or an observation that a step emits, in a form that can be compared with that of a
 * permuted step.
 */
interface Emitted {
  /**
   * A crash can cut a step short, for example between two durable writes. This numbers the stages
   * of the step that such a crash can tell apart. Within one stage, the order of messages to
   * different receivers doesn't matter.
   */
  readonly stage: number;
  /**
   * The index of the process that receives this message, or -1 if this is an observation, which has
   * no receiver.
   */
  readonly to: number;
  /** The number of this message in the table of all messages, or -1 if this is an observation. */
  readonly message: number;
  readonly data: unknown;
}

function textOfAll(emitted: readonly Emitted[]): string {
  return emitted
    .toSorted((one, other) => one.stage - other.stage || one.to - other.to)
    .map(({ stage, to, message, data }) => `${stage} ${to} ${message} ${textOf(data)}`)
    .join();
}

function textOf(value: unknown): string {
  return canonical(value, 'a step');
}
