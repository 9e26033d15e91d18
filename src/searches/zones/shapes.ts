/** A shape is a state of the reference interpreter with a variable for each time, counter and deadline. */
import { failingTimers, isRenewed } from '../../engine/reference/reference-failures.ts';
import {
  isDeliverable,
  type ReferenceMessage,
  type ReferenceProcess,
  type ReferenceState,
} from '../../engine/reference/reference-steps.ts';
import { IntList } from '../../engine/explore/int-list.ts';
import { partitionText } from '../../engine/system/action.ts';
import { getOrMake } from '../../base/maps.ts';
import type { ZoneVariable } from './cases.ts';
import { Endless } from './fields.ts';
import { Holes, type HoledMessage } from './holes.ts';
import { IdLists, listedIdsMax } from './id-lists.ts';
import type { SymbolicSteps } from './local-steps.ts';
import { isSymbol, type Term } from './terms.ts';
import type { Deadline } from './waits.ts';
import { nowIndex } from './zone.ts';

/** A process, a message, or the rest of a state. Equal data has the same `id` and the same variables. */
export interface ShapePart<Data = unknown> {
  readonly id: number;
  readonly data: Data;
  readonly variables: readonly ZoneVariable[];
  /** The values of the part's variables after a step, in terms of the variables before that step. */
  readonly terms: readonly Term[];
  /** The indices of its variables that are deadlines. */
  readonly ends: readonly number[];
}

/** A message in flight, or a pile of them: see `Piles`. */
export interface OpenMessage {
  readonly holed: HoledMessage;
  readonly data: ReferenceMessage;
  readonly isPile: boolean;
  /**
   * The values of its holes, which are the times and counters in it, and its deadline if it has one. A pile also has
   * the lowest and the highest value of each hole.
   */
  readonly terms: readonly Term[];
}

/** A message in a shape. */
export type MessagePart = ShapePart<ReferenceMessage> & OpenMessage;

/** The parts of a state. */
export interface ShapeParts<Message = MessagePart> {
  /** Any state with the same faults, monitors and stopped processes. Its first variables are zero and the clocks. */
  readonly world: ShapePart<ReferenceState>;
  readonly processes: readonly ShapePart<ReferenceProcess>[];
  readonly messages: readonly Message[];
}

/** What the variables of a shape mean for a wait and for piles. Many shapes share one. */
interface ShapeLayout {
  readonly table: ShapeTable;
  readonly deadlines: readonly Deadline[];
  /** For each time or counter in each pile, the indices of its variable and of its lower and upper bound. */
  readonly ranges: readonly {
    readonly hole: number;
    readonly low: number;
    readonly high: number;
  }[];
}

/** All states that differ only in their times and counters. There can be millions, so these objects are made on demand. */
export class StateShape {
  /** 0 for the shape before the first steps, which has no parts. */
  readonly id: number;
  readonly partIds: readonly number[];
  readonly layout: ShapeLayout;
  #variables: readonly ZoneVariable[] | undefined;

  constructor(id: number, partIds: readonly number[], layout: ShapeLayout) {
    this.id = id;
    this.partIds = partIds;
    this.layout = layout;
  }

  get parts(): ShapeParts {
    return this.layout.table.partsOf(this.partIds);
  }

  /** The variables of its zones. */
  get variables(): readonly ZoneVariable[] {
    return (this.#variables ??= this.layout.table.variablesOf(this.partIds));
  }

  /**
   * The shape as a state. Each timer's `ticks` and each message's `due` is the symbol for a point in time, and not a
   * duration.
   */
  get state(): ReferenceState {
    return stateOfParts(this.parts);
  }
}

/** A part with other values for its variables. All parts have the same fields in the same order, which V8 reads twice as fast. */
export function withTerms<Part extends { readonly data: unknown }>(
  part: Part,
  terms: readonly Term[],
): Part & Pick<ShapePart, 'terms'> {
  const { id = -1, data, variables, ends, holed, isPile } = part as Partial<MessagePart>;
  return { id, data, variables, terms, ends, holed, isPile } as never;
}

/** The state that consists of some parts. */
export function stateOfParts({ world, processes, messages }: ShapeParts): ReferenceState {
  return {
    ...world.data,
    processes: processes.map(({ data }) => data),
    letters: messages.map(({ data }) => data),
  };
}

/** Thrown if a message has many copies in flight. */
export class PileUp extends Endless {}

/** The most copies of one message, and the most variables, in a state. Beyond these, the state probably keeps growing. */
const copiesMax = 8;
const variablesMax = 64;

/** Interns the shapes and their parts for one choice of counters. */
export class ShapeTable {
  readonly #steps: SymbolicSteps;
  readonly #holes: Holes;
  /** Whether a fault can hold a message up. */
  readonly #mayHold: boolean;
  readonly #shapes = new IdLists();
  /** For each shape, the number of its layout. 0 until that is known, and for the first shape. */
  readonly #layoutNumbers = new IntList();
  readonly #layoutKeys = new IdLists();
  readonly #layouts: ShapeLayout[] = [{ table: this, deadlines: [], ranges: [] }];
  readonly #parts: ShapePart[] = [];
  /** The id of the part for each copy of a message. 0 means none yet: the part with the id 0 is a world. */
  readonly #copyIds = new IntList();
  readonly #partsByKey = new Map<string | number, ShapePart>();

  constructor(steps: SymbolicSteps) {
    this.#steps = steps;
    const { crash, pause, partition } = steps.model.faults;
    this.#mayHold = (crash ?? pause ?? partition) !== undefined;
    this.#shapes.numberOf([]);
    this.#holes = new Holes(
      steps.model,
      steps.reporter.operators,
      steps.fields,
      steps.histories.length,
    );
  }

  get count(): number {
    return this.#shapes.count - 1;
  }

  get bytes(): number {
    return this.#shapes.bytes + this.#layoutNumbers.bytes + 1000 * this.#parts.length;
  }

  /** The shape with an id. */
  shapeAt(id: number, partIds = this.#shapes.listOf(id)): StateShape {
    return new StateShape(id, partIds, this.#layouts[this.#layoutNumbers.at(id)]!);
  }

  partsOf(ids: readonly number[]): ShapeParts {
    const { length } = this.#steps.model.processes;
    const processes: ShapePart[] = [];
    const messages: ShapePart[] = [];
    for (let at = 1; at < ids.length; at += 1)
      (at <= length ? processes : messages).push(this.#parts[ids[at]!]!);
    return { world: this.#parts[ids[0] ?? 0], processes, messages } as never;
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

  /** The shape with some parts. Its messages must be in the order of their ranks. */
  shapeOf({ world, processes, messages }: ShapeParts<OpenMessage>): StateShape {
    const ids = [world.id];
    for (const { id } of processes) ids.push(id);
    for (let at = 0; at < messages.length; at += 1) {
      const { holed } = messages[at]!;
      let index = 0;
      for (
        let before = at - 1;
        before >= 0 && messages[before]!.holed.rank === holed.rank;
        before -= 1
      )
        if (messages[before]!.holed.id === holed.id) index += 1;
      ids.push(this.#idOfCopy(messages[at]!, index));
    }
    const id = this.#shapes.numberOf(ids);
    if (this.#layoutNumbers.at(id) === 0)
      this.#layoutNumbers.set(id, this.#layoutNumberOf(this.partsOf(ids)));
    return this.shapeAt(id, ids);
  }

  #layoutNumberOf({ world, processes, messages }: ShapeParts): number {
    const deadlines: Deadline[] = [];
    const ranges: ShapeLayout['ranges'][number][] = [];
    let first = world.variables.length;
    for (const { data, variables, ends } of processes) {
      for (const end of ends)
        deadlines.push(...this.#steps.waits.timerDeadlines(data.declaration.id, first + end));
      first += variables.length;
    }
    for (const { data, variables, ends, isPile, holed } of messages) {
      const { length } = holed.terms;
      if (ends.length > 0 && (!this.#mayHold || isDeliverable(world.data, data)))
        deadlines.push({ clock: nowIndex, end: first + length, slack: 0 });
      for (let hole = first; hole < first + (isPile ? length : 0); hole += 1)
        ranges.push({
          hole,
          low: hole + length + ends.length,
          high: hole + 2 * length + ends.length,
        });
      first += variables.length;
    }
    if (first > variablesMax)
      throw new Endless(`a state has more than ${variablesMax} times and counters`);
    const indices: number[] = [];
    for (const { clock, end } of deadlines) indices.push(clock, end);
    for (const { hole, low } of ranges) indices.push(0, hole, low);
    const number = 1 + this.#layoutKeys.numberOf(indices);
    this.#layouts[number] ??= { table: this, deadlines, ranges };
    return number;
  }

  #intern<Made extends Omit<ShapePart, 'id' | 'terms'>>(key: string | number, make: () => Made) {
    return getOrMake(this.#partsByKey, key, () => {
      const made = make();
      const id = this.#parts.length;
      if (id === listedIdsMax) throw new Endless('the processes have too many states');
      return (this.#parts[id] = withTerms({ ...made, id }, this.#termsOf(made.variables)));
    }) as Made & Pick<ShapePart, 'id' | 'terms'>;
  }

  #termsOf(variables: readonly ZoneVariable[]): readonly Term[] {
    return variables.map(({ symbol }) => this.#steps.terms.termOf(symbol));
  }

  /** The faults and the monitors of a state. */
  world(state: ReferenceState): ShapeParts['world'] {
    const { model, waits } = this.#steps;
    const { used, partition, phases } = state;
    const monitors = state.monitors.map((one, at) => this.#holes.local(model.monitors[at]!, one));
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

  /** A process of a state. */
  process(whole: ReferenceState, process: ReferenceProcess): ShapePart<ReferenceProcess> {
    const { declaration, wake, paused, input, suspects, orphans } = process;
    const { terms, waits, model } = this.#steps;
    const disk = wake && this.#holes.disk(declaration, wake.recovered);
    const local = disk ? undefined : this.#holes.local(declaration, process.state);
    const own = disk ?? local!;
    const state = local?.data ?? process.state;
    // The order in which timers were started only matters if they have the same delay.
    const delayOf = (timer: string) => state.timers.find(({ id }) => id === timer)!.delay;
    const order = process.order.toSorted((one, other) => delayOf(one) - delayOf(other));
    const failing = order.length === 0 ? [] : failingTimers(whole, process);
    // Heartbeats keep such a timer at its full duration, so it needs no variable.
    const renewed = failing.filter((timer) => isRenewed(model, process, timer));
    if (renewed.some((timer) => isSymbol(process.ticks[timer])))
      terms.giveUp('makes a running timer await another process');
    const running = order.filter((timer) => !renewed.includes(timer));
    const suspected = Object.entries(suspects).filter(([, others]) => others.length > 0);
    const key = `${declaration.id} ${own.id} ${input} ${paused} ${order.join()}|${suspected.join(' ')}|${JSON.stringify(orphans)}|${failing.join()}`;
    const part = this.#intern(key, () => {
      const ends = running.map((timer) =>
        terms.variable(`timer ${declaration.id} ${timer}`, 'time', ''),
      );
      const ticks = Object.fromEntries(
        order.map((timer) => [timer, ends[running.indexOf(timer)]?.symbol ?? delayOf(timer)]),
      );
      return {
        data: { ...process, state, wake: disk && { recovered: disk.data }, order, ticks },
        variables: [...own.variables, ...ends],
        ends: running.flatMap((timer, at) =>
          paused || wake || failing.includes(timer) ? [] : own.variables.length + at,
        ),
      };
    });
    const clock = waits.clockOf(declaration.id);
    return withTerms(part, [
      ...own.terms,
      ...running.map((timer) => this.#deadline(clock, process.ticks[timer]!)),
    ]);
  }

  /** A message that a step has sent. */
  message(data: ReferenceMessage): OpenMessage {
    const holed = this.#holes.message(data);
    const { terms, isTimed } = this.#steps;
    const due = isTimed && data.due !== Infinity ? [this.#deadline(terms.now, data.due)] : [];
    return withTerms({ holed, data, isPile: false }, [...holed.terms, ...due]);
  }

  #idOfCopy(message: OpenMessage, index: number): number {
    const { holed, data, isPile } = message;
    if (index >= copiesMax) throw new PileUp(`messages to ${data.to} pile up`);
    const key = 3 * (holed.id * copiesMax + index) + (isPile ? 2 : Number(data.isReceived));
    if (this.#copyIds.at(key) === 0) this.#copyIds.set(key, this.#newCopy(key, message, index).id);
    return this.#copyIds.at(key);
  }

  #newCopy(key: number, { holed, data: { isReceived }, isPile }: OpenMessage, index: number) {
    const { data, variables } = holed.copy(index);
    const { length } = holed.terms;
    const { from, to, message, due } = data;
    const bounds = (isPile ? [1, 2] : []).flatMap((side) =>
      holed.copy(index + side * copiesMax).variables.slice(0, length),
    );
    return this.#intern(key, () => ({
      holed,
      isPile,
      data: { from, to, message, key: data.key, due, isReceived },
      variables: [...variables, ...bounds],
      ends: variables.length > length ? [length] : [],
    }));
  }

  /**
   * The deadline of a timer or a message. `left` is a duration if the step has just created it, and otherwise its
   * earlier deadline.
   */
  #deadline(clock: ZoneVariable, left: number): Term {
    const { terms } = this.#steps;
    return terms.termOf(terms.isTime(left) ? left : terms.add(clock.symbol, left));
  }
}
