/**
 * Stores discrete states. A discrete state is a state of the reference interpreter with a variable
 * in place of each time, counter and deadline. A zone bounds these variables.
 */
import { isLossReport } from '../../protocol/loss-reports.ts';
import { failingTimers } from '../../engine/reference/reference-failures.ts';
import { isPinned, unorderedTimers } from '../../engine/reference/reference-heartbeats.ts';
import {
  isDeliverable,
  type ReferenceMessage,
  type ReferenceProcess,
  type ReferenceState,
} from '../../engine/reference/reference-state.ts';
import { IntList } from '../../engine/explore/int-list.ts';
import { partitionText } from '../../engine/system/action.ts';
import type { ZoneVariable } from './cases.ts';
import { UnboundedGrowth } from './counter-fields.ts';
import { Templates, type MessageTemplate } from './templates.ts';
import { IdLists, listedIdsMax } from './id-lists.ts';
import type { SymbolicSteps } from './local-steps.ts';
import { isSymbol, type Term } from './terms.ts';
import type { Deadline } from './clocks.ts';
import { nowIndex } from './zone.ts';

/**
 * One part of a discrete state: a process, a message, or the global part (the faults and the
 * monitors). Equal parts have the same `id` and variables.
 */
export interface DiscretePart<Data = unknown> {
  readonly id: number;
  readonly data: Data;
  readonly variables: readonly ZoneVariable[];
  /**
   * The value of each of the `variables` after a step, as a variable from before that step plus a
   * constant.
   */
  readonly terms: readonly Term[];
  /**
   * The positions in `variables` of the deadlines: for a process those of its running timers, and
   * for a message that of its delivery.
   */
  readonly ends: readonly number[];
}

/**
 * A message in flight that has placeholders for unknown times and counters, or a summary of several
 * copies: see `MessageSummaries`.
 */
export interface SymbolicMessage {
  readonly template: MessageTemplate;
  readonly data: ReferenceMessage;
  readonly isSummary: boolean;
  /**
   * The values of the message's times and counters, followed by its deadline if it has one. A
   * summary then lists the lowest and the highest value of each time and counter.
   */
  readonly terms: readonly Term[];
}

/** A message in flight as a part of a discrete state, with its own variables. */
export type MessagePart = DiscretePart<ReferenceMessage> & SymbolicMessage;

/** A discrete state, split into its global part, its processes and its messages in flight. */
export interface DiscreteParts<Message = MessagePart> {
  /**
   * What belongs to no single process or message: the faults, the monitors, and which processes are
   * down or paused. Its `data` is a whole state, of which only these parts are valid. Its first
   * variables are zero and the clocks.
   */
  readonly globalPart: DiscretePart<ReferenceState>;
  readonly processes: readonly DiscretePart<ReferenceProcess>[];
  readonly messages: readonly Message[];
}

/**
 * Says which variables of a discrete state are deadlines, and which belong to summaries of
 * messages. Many states share one layout.
 */
interface VariableLayout {
  readonly table: DiscreteStateTable;
  readonly deadlines: readonly Deadline[];
  /**
   * For each time or counter in a summary of messages, the indices of three variables: its value in
   * the next message to be taken, and its lower and upper bound.
   */
  readonly ranges: readonly {
    readonly value: number;
    readonly low: number;
    readonly high: number;
  }[];
}

/**
 * A state without the values of its times and counters, which a zone supplies. There can be
 * millions, so these objects are made on demand.
 */
export class DiscreteState {
  /**
   * The number of this state in its table. The id 0 belongs to an artificial, empty state that
   * comes before the initial states.
   */
  readonly id: number;
  readonly partIds: readonly number[];
  readonly layout: VariableLayout;
  #variables: readonly ZoneVariable[] | undefined;

  constructor(id: number, partIds: readonly number[], layout: VariableLayout) {
    this.id = id;
    this.partIds = partIds;
    this.layout = layout;
  }

  get parts(): DiscreteParts {
    return this.layout.table.partsOf(this.partIds);
  }

  /** The times and counters of this state, in the order in which its zones index them. */
  get variables(): readonly ZoneVariable[] {
    this.#variables ??= this.layout.table.variablesOf(this.partIds);
    return this.#variables;
  }

  /**
   * This state in the form that the reference interpreter takes. Each timer's `ticks` and each
   * message's `due` is a placeholder for the unknown time of its deadline, and not a duration.
   */
  get state(): ReferenceState {
    return stateOfParts(this.parts);
  }
}

/**
 * Copies a process, a message or the global data of a state, with other values for its variables.
 * All copies have the same fields in the same order, which V8 reads twice as fast.
 */
export function withTerms<Part extends { readonly data: unknown }>(
  part: Part,
  terms: readonly Term[],
): Part & Pick<DiscretePart, 'terms'> {
  const { id = -1, data, variables, ends, template, isSummary } = part as Partial<MessagePart>;
  return { id, data, variables, terms, ends, template, isSummary } as never;
}

/**
 * Joins the global data (faults and monitors), the processes and the messages into a state of the
 * reference interpreter.
 */
export function stateOfParts({ globalPart, processes, messages }: DiscreteParts): ReferenceState {
  return {
    ...globalPart.data,
    processes: processes.map(({ data }) => data),
    inFlight: messages.map(({ data }) => data),
  };
}

/** Thrown if a message has many copies in flight. */
export class TooManyCopies extends UnboundedGrowth {}

/**
 * The most copies of one message that a state may have in flight. With more, the messages are
 * probably unbounded.
 */
const copiesMax = 8;

/**
 * The most times and counters that a state may have. With more, the state probably keeps growing.
 */
const variablesMax = 64;

/** Roughly how many bytes one stored part of a state takes, such as a process or a message. */
const partBytes = 1000;

/**
 * Stores each distinct discrete state once, and likewise its processes and messages. A table is
 * only valid as long as the same fields are treated as counters.
 */
export class DiscreteStateTable {
  readonly #steps: SymbolicSteps;
  readonly #templates: Templates;
  /** Whether a crash, a pause or a partition can hold a message back beyond its deadline. */
  readonly #mayHold: boolean;
  readonly #discreteStates = new IdLists();
  /**
   * For each discrete state, the index of the entry in `#layouts` that says which of its variables
   * are deadlines or belong to summaries. The index is 0 until that is known, and for the
   * artificial state before the initial ones.
   */
  readonly #layoutNumbers = new IntList();
  readonly #layoutKeys = new IdLists();
  readonly #layouts: VariableLayout[] = [{ table: this, deadlines: [], ranges: [] }];
  readonly #parts: DiscretePart[] = [];
  /**
   * For each copy of a message in flight, its index in `#parts`, the list of stored processes,
   * messages and global data. 0 means that the copy isn't stored yet, since the index 0 never
   * belongs to a message.
   */
  readonly #copyIds = new IntList();
  readonly #partsByKey = new Map<string | number, DiscretePart>();

  constructor(steps: SymbolicSteps) {
    this.#steps = steps;
    const { crash, pause, partition } = steps.model.faults;
    this.#mayHold = (crash ?? pause ?? partition) !== undefined;
    this.#discreteStates.numberOf([]);
    this.#templates = new Templates(
      steps.model,
      steps.instrumenter.operators,
      steps.fields,
      steps.histories.length,
    );
  }

  get count(): number {
    return this.#discreteStates.count - 1;
  }

  get bytes(): number {
    return this.#discreteStates.bytes + this.#layoutNumbers.bytes + partBytes * this.#parts.length;
  }

  /** Makes the object for the stored discrete state with this id. */
  stateAt(id: number, partIds = this.#discreteStates.listOf(id)): DiscreteState {
    return new DiscreteState(id, partIds, this.#layouts[this.#layoutNumbers.at(id)]!);
  }

  partsOf(ids: readonly number[]): DiscreteParts {
    const { length } = this.#steps.model.processes;
    const processes: DiscretePart[] = [];
    const messages: DiscretePart[] = [];
    for (let at = 1; at < ids.length; at += 1)
      (at <= length ? processes : messages).push(this.#parts[ids[at]!]!);
    return { globalPart: this.#parts[ids[0] ?? 0], processes, messages } as never;
  }

  variablesOf(ids: readonly number[]): readonly ZoneVariable[] {
    if (ids.length === 0) return this.#steps.waits.variables;
    const all: ZoneVariable[] = [];
    for (const id of ids) {
      const { variables } = this.#parts[id]!;
      for (let at = 0; at < variables.length; at += 1) all.push(variables[at]!);
    }
    return all;
  }

  /**
   * Interns the discrete state that consists of these parts. The messages must be sorted by
   * `template.rank`.
   */
  stateOf({ globalPart, processes, messages }: DiscreteParts<SymbolicMessage>): DiscreteState {
    const ids = [globalPart.id];
    for (const { id } of processes) ids.push(id);
    for (let at = 0; at < messages.length; at += 1) {
      const { template } = messages[at]!;
      let index = 0;
      for (
        let before = at - 1;
        before >= 0 && messages[before]!.template.rank === template.rank;
        before -= 1
      )
        if (messages[before]!.template.id === template.id) index += 1;
      ids.push(this.#idOfCopy(messages[at]!, index));
    }
    const id = this.#discreteStates.numberOf(ids);
    if (this.#layoutNumbers.at(id) === 0)
      this.#layoutNumbers.set(id, this.#layoutNumberOf(this.partsOf(ids)));
    return this.stateAt(id, ids);
  }

  #layoutNumberOf({ globalPart, processes, messages }: DiscreteParts): number {
    const deadlines: Deadline[] = [];
    const ranges: VariableLayout['ranges'][number][] = [];
    let first = globalPart.variables.length;
    for (const { data, variables, ends } of processes) {
      for (const end of ends)
        deadlines.push(...this.#steps.waits.timerDeadlines(data.declaration.id, first + end));
      first += variables.length;
    }
    for (const { data, variables, ends, isSummary, template } of messages) {
      const { length } = template.terms;
      const isUrgent =
        ends.length > 0 &&
        !isLossReport(this.#steps.model, { type: data.message.type, from: data.from });
      if (isUrgent && (!this.#mayHold || isDeliverable(globalPart.data, data)))
        deadlines.push({ clock: nowIndex, end: first + length, slack: 0 });
      for (let value = first; value < first + (isSummary ? length : 0); value += 1)
        ranges.push({
          value,
          low: value + length + ends.length,
          high: value + 2 * length + ends.length,
        });
      first += variables.length;
    }
    if (first > variablesMax)
      throw new UnboundedGrowth(`a state has more than ${variablesMax} times and counters`);
    const indices: number[] = [];
    for (const { clock, end } of deadlines) indices.push(clock, end);
    for (const { value, low } of ranges) indices.push(0, value, low);
    const number = 1 + this.#layoutKeys.numberOf(indices);
    this.#layouts[number] ??= { table: this, deadlines, ranges };
    return number;
  }

  #intern<Made extends Omit<DiscretePart, 'id' | 'terms'>>(key: string | number, make: () => Made) {
    return this.#partsByKey.getOrInsertComputed(key, () => {
      const made = make();
      const id = this.#parts.length;
      if (id === listedIdsMax) throw new UnboundedGrowth('the processes have too many states');
      const part = withTerms({ ...made, id }, this.#termsOf(made.variables));
      this.#parts[id] = part;
      return part;
    }) as Made & Pick<DiscretePart, 'id' | 'terms'>;
  }

  #termsOf(variables: readonly ZoneVariable[]): readonly Term[] {
    return variables.map(({ symbol }) => this.#steps.terms.termOf(symbol));
  }

  /**
   * Interns the global part of a state: its faults, its monitors, and which processes are down or
   * paused.
   */
  globalPart(state: ReferenceState): DiscreteParts['globalPart'] {
    const { model, waits } = this.#steps;
    const { used, partition, phases } = state;
    const monitors = state.monitors.map((one, at) =>
      this.#templates.local(model.monitors[at]!, one),
    );
    const key = [
      Object.entries(used).sort(),
      partition && partitionText(partition),
      state.processes.map(({ wake, paused }) => (wake ? 2 : Number(paused))),
      monitors.map(({ id }, at) => `${id} ${phases?.[at] === true}`),
    ].join('|');
    const part = this.#intern(key, () => ({
      data: { ...state, monitors: monitors.map(({ data }) => data) },
      variables: waits.variables.concat(...monitors.map(({ variables }) => variables)),
      ends: [],
    }));
    return withTerms(
      part,
      this.#termsOf(waits.variables).concat(...monitors.map(({ terms }) => terms)),
    );
  }

  /**
   * Interns one process of a state, with variables for its times, its counters and the deadlines of
   * its timers.
   */
  process(whole: ReferenceState, process: ReferenceProcess): DiscretePart<ReferenceProcess> {
    const { declaration, wake, paused, input, suspects, orphans } = process;
    const { terms, waits, model } = this.#steps;
    const disk = wake && this.#templates.disk(declaration, wake.recovered);
    const local = disk ? undefined : this.#templates.local(declaration, process.state);
    const own = disk ?? local!;
    const state = local?.data ?? process.state;
    // Sort the running timers by delay, so that more states are equal: the order in which two
    // timers were started only matters if they have the same delay.
    const delayOf = (timer: string) => state.timers.find(({ id }) => id === timer)!.delay;
    const order = process.order.toSorted((one, other) => delayOf(one) - delayOf(other));
    const failing = order.length === 0 ? [] : failingTimers(whole, process);
    // A timer that detects a failure is restarted by each heartbeat. If no fault can stop those
    // heartbeats, the timer always has its full duration left, and needs no variable.
    const renewed = failing.filter((timer) => isPinned(model, process, timer));
    if (renewed.some((timer) => isSymbol(process.ticks[timer])))
      terms.giveUp('makes a running timer await another process');
    const running = order.filter((timer) => !renewed.includes(timer));
    const unordered = order.length === 0 ? [] : unorderedTimers(model, whole, process);
    const { limits = {}, resumed = {} } = process;
    const lapsing = order.filter((timer) => limits[timer] === Infinity);
    const limited = order.filter((timer) => timer in limits && !lapsing.includes(timer));
    const heard = order.filter((timer) => timer in resumed);
    const suspected = Object.entries(suspects).filter(([, others]) => others.length > 0);
    const key = `${declaration.id} ${own.id} ${input} ${paused} ${order.join()}|${suspected.join(' ')}|${JSON.stringify(orphans)}|${[failing, lapsing, limited, heard].join('|')}`;
    const part = this.#intern(key, () => {
      const variablesFor = (what: string, timers: readonly string[]) =>
        timers.map((timer) => terms.variable(`${what} ${declaration.id} ${timer}`, 'time', ''));
      const byTimer = (what: string, timers: readonly string[]) =>
        variablesFor(what, timers).map(({ symbol }, at) => [timers[at]!, symbol] as const);
      const ends = variablesFor('timer', running);
      const sessions = {
        limits: Object.fromEntries([
          ...byTimer('limit', limited),
          ...lapsing.map((timer) => [timer, Infinity] as const),
        ]),
        resumed: Object.fromEntries(byTimer('resumed', heard)),
      };
      const holdsUpTime = [
        ...running.map((timer) => !unordered.includes(timer)),
        ...limited.map(() => true),
      ];
      const ticks = Object.fromEntries(
        order.map((timer) => [timer, ends[running.indexOf(timer)]?.symbol ?? delayOf(timer)]),
      );
      return {
        data: {
          ...process,
          state,
          wake: disk && { recovered: disk.data },
          order,
          ticks,
          ...sessions,
        },
        variables: [
          ...own.variables,
          ...ends,
          ...variablesFor('limit', limited),
          ...variablesFor('resumed', heard),
        ],
        ends: holdsUpTime.flatMap((holds, at) =>
          paused || wake || !holds ? [] : own.variables.length + at,
        ),
      };
    });
    const clock = waits.clockOf(declaration.id);
    return withTerms(part, [
      ...own.terms,
      ...running.map((timer) => this.#deadline(clock, process.ticks[timer]!)),
      ...limited.map((timer) => this.#deadline(clock, limits[timer]!)),
      ...heard.map((timer) => this.#deadline(clock, resumed[timer]!)),
    ]);
  }

  /**
   * Splits a message that a step has sent into its data with variables, and the values of these
   * variables: the message's times, counters and deadline.
   */
  message(data: ReferenceMessage): SymbolicMessage {
    const template = this.#templates.message(data);
    const { terms, isTimed } = this.#steps;
    const due = isTimed && data.due !== Infinity ? [this.#deadline(terms.now, data.due)] : [];
    return withTerms({ template, data, isSummary: false }, [...template.terms, ...due]);
  }

  #idOfCopy(message: SymbolicMessage, index: number): number {
    const { template, data, isSummary } = message;
    if (index >= copiesMax) throw new TooManyCopies(`messages to ${data.to} pile up`);
    const key = 3 * (template.id * copiesMax + index) + (isSummary ? 2 : Number(data.isReceived));
    if (this.#copyIds.at(key) === 0) this.#copyIds.set(key, this.#newCopy(key, message, index).id);
    return this.#copyIds.at(key);
  }

  #newCopy(
    key: number,
    { template, data: { isReceived }, isSummary }: SymbolicMessage,
    index: number,
  ) {
    const { data, variables } = template.copy(index);
    const { length } = template.terms;
    const { from, to, message, due } = data;
    const bounds = (isSummary ? [1, 2] : []).flatMap((side) =>
      template.copy(index + side * copiesMax).variables.slice(0, length),
    );
    return this.#intern(key, () => ({
      template,
      isSummary,
      data: { from, to, message, key: data.key, due, isReceived },
      variables: [...variables, ...bounds],
      ends: variables.length > length ? [length] : [],
    }));
  }

  /**
   * The deadline of a timer or a message. If the step has just started the timer or sent the
   * message, `left` is a duration. Otherwise `left` is the deadline already.
   */
  #deadline(clock: ZoneVariable, left: number): Term {
    const { terms } = this.#steps;
    return terms.termOf(terms.isTime(left) ? left : terms.add(clock.symbol, left));
  }
}
