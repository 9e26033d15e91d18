import {
  GENERATED,
  IS_MISSING,
  MISSING,
  MISSING_VALUE,
  OWNER_COUNT,
  OWNERS,
} from '../explore/kernel/fields.ts';
import { changingVariables, declaredCode, writesText } from '../functions/outer-variables.ts';
import type { KernelMemory } from '../explore/kernel/memory.ts';
import {
  NotComputed,
  sameSlots,
  slotsAt,
  Successors,
  type ActionRole,
  type Missing,
  type Recurrence,
} from '../explore/transition-system.ts';
import { withoutTimes } from '../../protocol/stored-times.ts';
import { budgetOf, faultKindsOn, limitOf } from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import { hears } from '../statechart/chart.ts';
import type { TestedGuard } from '../statechart/tested-guards.ts';
import type { RecheckOptions } from '../statechart/chart-stepper.ts';
import type { LocalStep } from '../statechart/local-step.ts';
import { ActionTable } from './action-table.ts';
import { choicesFrom, resultsInAnyOrder } from './any-order.ts';
import type { Action } from './action.ts';
import { allStartOffsets, startDrift } from './time/clock.ts';
import type { NumberedStep } from './process-table.ts';
import { ChannelMoves, environmentMoves } from './environment-moves.ts';
import { requireRoleNames } from './declared-names.ts';
import type { Inference } from './live-messages.ts';
import type { Merging } from './forms/merging.ts';
import { PairMoves } from './pair-moves.ts';
import { ProcessSteps, type FirstStep } from './process-steps.ts';
import { Arena, effectCount, moveLength, runLength, type Move } from './move-arena.ts';
import { disabled, unknown } from './slot-tables.ts';
import type { Layout } from './layout.ts';
import { recurrenceIn, type KnownRun } from './recurrence.ts';
import { StateSlots, type ChannelSlot } from './state-slots.ts';

/** A protocol as a transition system whose states are packed into a few 32-bit words. */
export class System {
  /**
   * Whether the search kernel can compute successors from the tables alone. False if stored
   * timestamps move into the past with each tick, because each successor must then be normalized.
   */
  readonly isTable: boolean;
  readonly stateSlots: StateSlots;
  readonly moves: Moves;
  readonly memory: KernelMemory;
  #owners: readonly Owner[] = [];
  #ownersLayout: Layout | undefined;
  /** The state that is being expanded. */
  #state: Int32Array;
  /**
   * A buffer in the kernel's memory. Successors are written here first if the caller's buffer is in
   * another memory.
   */
  readonly #found: Successors;
  #initial: readonly Int32Array[] | undefined;
  #hasKnownNames = false;
  readonly #timeless: Action[] = [];
  /** The number of table entries that expansions found missing and computed. */
  computed = 0;
  /** While true, an expansion throws `NotComputed` instead of computing a missing table entry. */
  isFrozen = false;
  /**
   * The initial states that equal another initial state, except for the representation of a
   * monitor's data. They come last, so that the others have the same numbers with and without
   * merging.
   */
  #twins: { readonly slots: Int32Array; readonly of: Int32Array }[] = [];

  /**
   * @param merging - Decides which states and messages are merged. For a search of all states, pass
   * `Merging.ofData()` and check its claim with `MergedForms`. Default: only states and messages
   * that nothing can distinguish are merged.
   * @param dropsObsolete - True to drop the messages that roles declare obsolete, or an `Inference`
   * to infer them: see `ObsoleteReduction`.
   */
  constructor(
    model: Model,
    recheck?: RecheckOptions,
    merging?: Merging,
    dropsObsolete?: boolean | Inference,
  ) {
    this.stateSlots = new StateSlots(model, recheck, merging, dropsObsolete);
    this.isTable = this.stateSlots.aging === undefined;
    this.moves = new Moves(this.stateSlots);
    this.memory = this.stateSlots.tables.memory;
    this.#state = this.memory.allocate(0);
    this.#found = new Successors(this.memory);
    this.refresh();
  }

  /** The current packing of slots into words. It changes when a slot outgrows its bits. */
  get layout(): Layout {
    return this.stateSlots.tables.layout;
  }

  /** The number of values of a slot so far. */
  valueCount(slot: number): number {
    return this.stateSlots.tables.valueCount(slot);
  }

  /** An estimate of the memory for the system's tables. */
  get bytes(): number {
    return this.stateSlots.bytes + this.moves.arena.cells.byteLength;
  }

  /** The number of local steps computed by XState. */
  get localSteps(): number {
    return this.stateSlots.processes.reduce((sum, process) => sum + process.stepsComputed, 0);
  }

  /**
   * The plain functions that charts use as actions, which are not called, and the writes to
   * variables outside the state, sorted. A verdict assumes that they do nothing to the protocol.
   */
  get assumed(): readonly string[] {
    const { processes, monitors, model } = this.stateSlots;
    const tables = [...processes, ...monitors];
    const writes = changingVariables(declaredCode(model)).map(writesText);
    return [...new Set([...tables.flatMap(({ assumed }) => [...assumed]), ...writes])].sort();
  }

  /**
   * The promises and observables whose failure was not explored, sorted: no role declares their
   * errors, and the chart has no `onError`.
   */
  get unfailing(): readonly string[] {
    const { processes } = this.stateSlots;
    return [...new Set(processes.flatMap(({ unfailing }) => [...unfailing]))].sort();
  }

  /** The action with this number. */
  action(id: number): Action {
    return this.moves.action(id);
  }

  /**
   * The action with this number, without its timestamps, so that a message keeps its identity while
   * its timestamps move into the past. In a model with a limit on ticks, timestamps don't move and
   * are kept.
   */
  timelessAction(id: number): Action {
    const { clocks, time } = this.stateSlots.model;
    if (clocks === undefined || time.horizon !== undefined) return this.action(id);
    return (this.#timeless[id] ??= withoutTimes(this.action(id)));
  }

  /**
   * The index of the process that takes a step in an action. Undefined for faults, and for actions
   * of the environment.
   */
  processOf(id: number): number | undefined {
    return this.moves.steps.actions.startedBy(id)?.process;
  }

  /**
   * The step that a process takes in an action. Undefined if none does: see `processOf`.
   *
   * @param slots - The state before it. The action must be enabled there.
   */
  stepIn(id: number, slots: Readonly<Record<number, number>>): LocalStep | undefined {
    const process = this.processOf(id);
    return process === undefined ? undefined : this.stepOf(id, slots[process]!);
  }

  /** Like {@link stepIn}, but takes only the value of the acting process's slot. */
  stepOf(id: number, value: number): LocalStep | undefined {
    const started = this.moves.steps.actions.startedBy(id);
    if (started === undefined) return undefined;
    const { process, trigger } = started;
    const { local } = this.stateSlots.pair(process, value);
    return this.stateSlots.processes[process]!.take(local, trigger).step;
  }

  /** The guards that the step of {@link stepIn} tests. Cost: the step is computed again. */
  guardsTestedIn(id: number, slots: Readonly<Record<number, number>>): readonly TestedGuard[] {
    const started = this.moves.steps.actions.startedBy(id);
    if (started === undefined) return [];
    const { process, trigger } = started;
    const { local } = this.stateSlots.pair(process, slots[process]!);
    return this.stateSlots.processes[process]!.testedGuards(local, trigger);
  }

  /**
   * The ID of the timer that fires in an action. Timers of different chart states have different
   * IDs, even if they have the same name.
   */
  timerOf(id: number): string | undefined {
    const trigger = this.moves.steps.actions.startedBy(id)?.trigger;
    return trigger?.kind === 'timer' ? trigger.id : undefined;
  }

  /** The action numbers of the timeouts whose timers this action restarts. */
  restartedBy(id: number): readonly number[] {
    return this.moves.restartedBy(id);
  }

  /** Whether the action with this number makes progress, repairs a fault, or is a fault. */
  roleOf(id: number): ActionRole {
    return this.moves.steps.actions.roleOf(id);
  }

  /** The hash of the state at `offset`. It depends on the slot values, not on the layout. */
  hashOf(words: Int32Array, offset: number): number {
    const { memory, layout } = this;
    const packing = memory.addressOf(memory.packing(layout));
    return memory.kernel.hashOf(packing, this.#copy(words, offset));
  }

  /** Writes the initial states, in the order of the model's `starts`. */
  initial(sink: Successors): void {
    const states = (this.#initial ??= this.#findInitial());
    const { layout } = this;
    this.refresh();
    sink.reserve(states.length, layout.wordCount);
    for (const slots of states) {
      layout.pack(slots, sink.words, sink.count * layout.wordCount);
      sink.hashes[sink.count] = this.stateSlots.tables.hashOf(slots);
      sink.actions[sink.count] = -1;
      sink.count += 1;
      sink.generated += 1;
    }
  }

  #findInitial(): readonly Int32Array[] {
    this.#twins = [];
    const { model } = this.stateSlots;
    const offsets = allStartOffsets(model);
    const starts = model.starts.map((inputs) =>
      offsets.flatMap((each) => this.#startStates(inputs, each)),
    );
    const states = [
      ...starts.map(([first]) => first!),
      ...starts.flatMap(([, ...more]) => more),
      ...this.#twins.map(({ slots }) => slots),
    ];
    for (const slots of states) this.stateSlots.aging?.normalize(slots);
    return states;
  }

  /**
   * The initial state that a trace names in place of `start`. The two differ at most in the
   * representation of a monitor's data.
   */
  numberedStart(start: Int32Array): Int32Array {
    return this.#twins.find(({ slots }) => sameSlots(slots, start))?.of ?? start;
  }

  /**
   * Writes the successors of the state at `offset`, in a deterministic order.
   *
   * If `layout` has changed when this returns, discard the output, pack the state in the new layout
   * and call again.
   */
  expand(words: Int32Array, offset: number, sink: Successors): void {
    const { memory, layout } = this;
    const { wordCount } = layout;
    const { aging } = this.stateSlots;
    const found = sink.memory === memory && aging === undefined ? sink : this.#found;
    if (found !== sink) found.clear();
    const state = this.#copy(words, offset);
    let end = found.expand(state, wordCount);
    while (end < 0) {
      if (end === IS_MISSING) {
        const of = found.fields[MISSING / 4]!;
        const value = found.fields[MISSING_VALUE / 4]!;
        this.#compute(of < 0 ? { kind: 'run', of: ~of, value } : { kind: 'operator', of, value });
        this.refresh();
        if (layout !== this.layout) return;
      } else {
        // Ask for more than the buffer's whole capacity, so that it is certain to grow.
        found.reserve(found.capacity(wordCount) + 1, wordCount);
      }
      end = found.expand(state, wordCount);
    }
    found.count = end;
    if (aging !== undefined) {
      const isTick = (id: number) => this.action(id).kind === 'tick';
      aging.ageSuccessors(slotsAt(layout, words, offset), found, isTick);
      this.refresh();
      if (layout !== this.layout) return;
      sink.generated += found.count - end;
    }
    sink.generated += found.fields[GENERATED / 4]!;
    if (found !== sink) sink.addAll(found, wordCount);
  }

  /** Copies a state into the search kernel's memory, and returns its address. */
  #copy(words: Int32Array, offset: number): number {
    const { wordCount } = this.layout;
    if (this.#state.length !== wordCount) {
      this.memory.free(this.#state);
      this.#state = this.memory.allocate(wordCount);
    }
    for (let word = 0; word < wordCount; word += 1) this.#state[word] = words[offset + word]!;
    return this.memory.addressOf(this.#state);
  }

  /** The numbers of the enabled actions that change nothing, which `expand` does not write. */
  stutterNumbers(slots: Int32Array): readonly number[] {
    const { runs, slotBase } = this.stateSlots.tables;
    const numbers: number[] = [];
    for (const { slot: owner, feed } of this.#owners) {
      if (feed >= 0) continue;
      const run = runs[(slotBase[owner] as number) + (slots[owner] as number)] as number;
      for (const action of this.moves.arena.stutters(run)) numbers.push(action);
    }
    return numbers;
  }

  /**
   * Whether the moves computed so far show that a step that makes progress is enabled in a state.
   */
  hasKnownProgress(slots: Int32Array): boolean {
    const { tables } = this.stateSlots;
    const { runs, heads, slotBase } = tables;
    for (const { slot, feed, skipsUnchanged } of this.#owners) {
      if (skipsUnchanged === true) continue;
      const value = slots[slot] ?? 0;
      const head = feed < 0 ? undefined : heads[slotBase[feed]! + (slots[feed] ?? 0)]!;
      if (head === unknown) continue;
      const run = head === undefined ? runs[slotBase[slot]! + value]! : tables.known(head, value);
      if (run >= 0 && this.moves.arena.hasProgress(run, slots, tables)) return true;
    }
    return false;
  }

  /**
   * The actions and slot values that may be on cycles, according to the steps computed so far.
   * Undefined if stored timestamps move with each tick, because the tables don't include these
   * changes.
   */
  recurrence(): Recurrence | undefined {
    if (!this.isTable) return undefined;
    const { arena, actionCount } = this.moves;
    const { tables } = this.stateSlots;
    return recurrenceIn({ tables, arena, runs: knownRuns(this), actionCount });
  }

  #requireNames(contextOf: (index: number) => object): void {
    if (this.#hasKnownNames) return;
    requireRoleNames(this.stateSlots.model, contextOf);
    this.#hasKnownNames = true;
  }

  /**
   * The initial states for a choice of inputs and of offsets of the clocks. There are several if
   * crashes can interrupt first steps, or if monitors depend on the order in which processes take
   * them. The first state is for whole steps in the order of the declaration.
   */
  #startStates(choices: readonly number[], offsets: readonly number[]): readonly Int32Array[] {
    const { steps } = this.moves;
    const { processes, model, faults } = this.stateSlots;
    const outcomes = processes.map((process, index) =>
      process.start(choices[index]!, offsets[index]),
    );
    this.#requireNames((index) => {
      return (outcomes[index] as NumberedStep).step.next.snapshot.context as object;
    });
    const firstSteps = processes.map((_, index) =>
      steps.firstSteps(index, choices[index]!, offsets[index]!),
    );
    const record = startDrift(model, offsets).reduce(
      (before, ticks, process) => faults.after('drift', process, before, ticks),
      0,
    );
    return choicesFrom(firstSteps, limitOf(model.faults.crash)).flatMap((chosen) =>
      this.#statesAfter(chosen, outcomes, record),
    );
  }

  /**
   * The states after these first steps, in any order. Empty if the faults in them aren't allowed.
   *
   * @param record - The fault record before these steps.
   */
  #statesAfter(
    chosen: readonly FirstStep[],
    outcomes: readonly NumberedStep[],
    record: number,
  ): readonly Int32Array[] {
    const { stateSlots } = this;
    const { monitors, processes, tables } = stateSlots;
    const start = new Int32Array(this.layout.slotCount);
    start.set(chosen.map(({ next }, index) => stateSlots.pairValue(index, next, 0)));
    if (record > 0) start[stateSlots.environmentSlot] = stateSlots.environmentValue(record);
    const first = stateSlots.monitorSlot(0);
    let isAllowed = true;
    const after = (before: Int32Array, index: number): Int32Array => {
      const slots = before.slice();
      for (const { slot, operator } of (chosen[index] as FirstStep).effects) {
        const value = slots[slot] as number;
        // Once a monitor has reported a violation, the first steps of other processes must not undo
        // it.
        if (monitors[slot - first]?.hasTag(value, 'violation') === true) continue;
        const next = tables.apply(operator, value);
        if (next < 0) isAllowed = false;
        else slots[slot] = next;
      }
      return slots;
    };
    const announces = (index: number) =>
      outcomes[index]!.step.emissions.some(
        ({ event }) =>
          !('to' in event) &&
          monitors.some(({ declaration }) => hears(declaration.chart, event.type)),
      );
    const indices = [...processes.keys()];
    const silent = indices.filter((index) => !announces(index)).reduce(after, start);
    const found = resultsInAnyOrder(silent, indices.filter(announces), after, (slots) =>
      slots.join(),
    );
    if (!isAllowed) return [];
    const byData = new Map<string, Int32Array>();
    for (const slots of found) {
      const data = [...slots].map((value, slot) => {
        const monitor = monitors[slot - first];
        return monitor === undefined ? value : [monitor.state(value).key, monitor.phaseOf(value)];
      });
      const of = byData.getOrInsertComputed(JSON.stringify(data), () => slots);
      if (of !== slots) this.#twins.push({ slots, of });
    }
    return [...byData.values()];
  }

  /** Whether a table entry has been computed. */
  isComputed({ kind, of, value }: Missing): boolean {
    const { tables } = this.stateSlots;
    const known =
      kind === 'operator' ? tables.known(of, value) : tables.runs[tables.slotBase[of]! + value];
    return known !== unknown;
  }

  /** Computes a table entry. */
  #compute(missing: Missing): void {
    if (this.isFrozen) throw new NotComputed(missing);
    this.computed += 1;
    const { kind, of, value } = missing;
    const { tables } = this.stateSlots;
    if (kind === 'operator') tables.apply(of, value);
    else {
      const run = this.moves.runOf(of, value);
      tables.runs[tables.slotBase[of]! + value] = run;
    }
  }

  /**
   * Gives the search kernel the current list of slots that have moves, if the layout has changed.
   */
  refresh(): void {
    if (this.#ownersLayout === this.layout) return;
    this.#ownersLayout = this.layout;
    this.#owners = this.#listOwners();
    const { memory } = this;
    const owners = this.#owners.flatMap(({ slot, feed, skipsUnchanged = false }) => {
      return [slot, feed, Number(skipsUnchanged)];
    });
    const array = memory.allocate(owners.length);
    array.set(owners);
    memory.point(OWNERS, array);
    memory.write(OWNER_COUNT, this.#owners.length);
  }

  /**
   * Lists the sources of moves: the processes in order, then the environment, then the delivery and
   * any faults of each channel.
   */
  #listOwners(): readonly Owner[] {
    const { processes, environmentSlot, isTimed, partitions, channels, model } = this.stateSlots;
    const hasFaults = faultKindsOn('message').some((kind) => budgetOf(model, kind) !== undefined);
    const mayBreak = (index: number) => model.processes[index]!.server?.connection !== undefined;
    const mayOvertake = (to: number) => model.processes[to]!.server?.lateRequests !== undefined;
    const moves = environmentSlot >= 0 && (isTimed || partitions.length > 0);
    return [
      ...[...processes.keys()].map((slot) => ({ slot, feed: -1 })),
      // A tick that changes nothing is not a move.
      ...(moves ? [{ slot: environmentSlot, feed: -1, skipsUnchanged: true }] : []),
      ...channels.flatMap(({ slot, from, to }) => [
        { slot: to, feed: slot },
        ...(hasFaults || [from, to].some(mayBreak) || mayOvertake(to) ? [{ slot, feed: -1 }] : []),
      ]),
    ];
  }
}

/**
 * A source of moves. `slot` is the slot whose value determines the moves. For a delivery from a
 * fifo channel, `feed` is the channel's slot, and otherwise -1.
 */
interface Owner {
  readonly slot: number;
  readonly feed: number;
  /** Whether to skip moves that lead to the same state. */
  readonly skipsUnchanged?: boolean;
}

/**
 * Finds the moves of one slot: of a process and its inbox, a channel, or the environment. The moves
 * of each slot value are computed once.
 */
export class Moves {
  readonly arena: Arena;
  readonly steps: ProcessSteps;
  readonly #stateSlots: StateSlots;
  readonly #actions: ActionTable;
  readonly #pairs: PairMoves;
  readonly #channel: ChannelMoves;

  constructor(stateSlots: StateSlots) {
    const { messageTable, processes } = stateSlots;
    const steps = new ProcessSteps(stateSlots, new ActionTable(messageTable, processes));
    this.steps = steps;
    this.#stateSlots = stateSlots;
    this.#actions = steps.actions;
    this.arena = new Arena(
      stateSlots.tables.memory,
      (id) => this.#actions.roleOf(id) === 'progress',
    );
    this.#pairs = new PairMoves(steps);
    this.#channel = new ChannelMoves(steps);
    stateSlots.deliveryRun = (items, pair, channel) => {
      const moves = items.flatMap((item) => this.#channel.delivery(item, pair, channel));
      return moves.length === 0 ? disabled : this.#add(channel.to, pair, moves, false);
    };
  }

  /** The action with this number. */
  action(id: number): Action {
    return this.#actions.action(id);
  }

  /** See {@link ActionTable.restartedBy}. */
  restartedBy(id: number): readonly number[] {
    return this.#actions.restartedBy(id);
  }

  /** The number of actions seen so far. */
  get actionCount(): number {
    return this.#actions.count;
  }

  /** Computes the moves of a slot value, and returns their position in the arena. */
  runOf(slot: number, value: number): number {
    const { processes, environmentSlot, channels } = this.#stateSlots;
    if (slot < processes.length) {
      return this.#add(slot, value, this.#pairs.moves(slot, value));
    }
    if (slot === environmentSlot) {
      return this.#add(slot, value, environmentMoves(this.#stateSlots, this.#actions, value));
    }
    const channel = channels.find((candidate) => candidate.slot === slot) as ChannelSlot;
    return this.#add(slot, value, this.#channel.faults(channel, value));
  }

  /**
   * @param hasStutters - Whether moves that change nothing are stored as stuttering steps, which
   * are counted but not explored.
   */
  #add(slot: number, value: number, found: readonly Move[], hasStutters = true): number {
    const isStutter = ({ own, effects }: Move) => own === value && effects.length === 0;
    const { tables } = this.#stateSlots;
    const hashChange = (own: number) => tables.hashChange(slot, value, own);
    if (!hasStutters || !found.some(isStutter)) return this.arena.add(slot, found, [], hashChange);
    const stutters = found.filter(isStutter).map(({ action }) => action);
    return this.arena.add(
      slot,
      found.filter((move) => !isStutter(move)),
      stutters,
      hashChange,
    );
  }
}

/** An action that the search found in a state where `slot` had this value. */
export interface KnownMove {
  /** The slot that the move belongs to. */
  readonly slot: number;
  readonly value: number;
  /** The number of the action. */
  readonly id: number;
  readonly action: Action;
  /**
   * Whether the action was certainly taken. If false, it may have been disabled in every state that
   * was reached, for example by an exhausted budget.
   */
  readonly isCertain: boolean;
}

/**
 * Lists the actions that a search has found, read from the tables it filled. The tables have the
 * moves of each slot value that occurred in an expanded state.
 *
 * @param isWanted - Selects the moves. A large search has millions.
 *
 * Cost: one pass over the stored moves; no state is expanded.
 */
export function knownMoves(
  system: System,
  isWanted: (slot: number, value: number, id: number, isCertain: boolean) => boolean = () => true,
  /** False if the tables also have moves of states that the search hasn't expanded. */
  areAllTaken = true,
): readonly KnownMove[] {
  const { arena } = system.moves;
  const { tables } = system.stateSlots;
  const found: KnownMove[] = [];
  const add = (slot: number, value: number, id: number, isCertain: boolean): void => {
    if (!isWanted(slot, value, id, isCertain)) return;
    found.push({ slot, value, id, action: system.action(id), isCertain });
  };
  for (const { slot, value, run } of knownRuns(system)) {
    const { cells } = arena;
    for (let at = run + runLength; at < cells[run]!;) {
      const id = cells[at + 1]!;
      const end = at + moveLength + 2 * effectCount(cells, at);
      let isCertain = areAllTaken;
      for (at += moveLength; at < end; at += 2)
        isCertain &&= !tables.isEverDisabled(cells[at + 1]!);
      add(slot, value, id, isCertain);
    }
    for (const id of arena.stutters(run)) add(slot, value, id, true);
  }
  return found;
}

/**
 * The stored lists of moves for all slot values, followed by those for deliveries from fifo
 * channels.
 */
function* knownRuns({ stateSlots }: System): Generator<KnownRun> {
  const { tables, channels } = stateSlots;
  for (let slot = 0; slot < tables.slotCount; slot += 1) {
    const base = tables.slotBase[slot] as number;
    for (let value = 0; value < tables.valueCount(slot); value += 1) {
      const run = tables.runs[base + value] as number;
      if (run !== unknown) yield { slot, value, run };
    }
  }
  for (const { slot, to } of channels) {
    const base = tables.slotBase[slot] as number;
    const heads = tables.heads.subarray(base, base + tables.valueCount(slot));
    for (const operator of new Set(heads)) {
      if (operator === unknown) continue;
      for (let value = 0; value < tables.valueCount(to); value += 1) {
        const run = tables.known(operator, value);
        // A negative result is `unknown`, or `disabled` because nothing can be delivered.
        if (run >= 0) yield { slot: to, value, run };
      }
    }
  }
}
