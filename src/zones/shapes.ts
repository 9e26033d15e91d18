/**
 * The graph of shapes. A shape is a state of the reference interpreter with a variable for each time, counter and deadline. The
 * reference takes its steps, so this file knows nothing about faults and networks.
 */
import type { ReferenceProcess, ReferenceState } from '../engine/reference/reference-steps.ts';
import { deadlinesIn, Reference } from '../engine/reference/reference.ts';
import { partitionText, roleOf, type Action } from '../engine/system/action.ts';
import { getOrMake } from '../maps.ts';
import { Cases, type ZoneVariable } from './cases.ts';
import { Endless } from './fields.ts';
import { Holes, type Holed } from './holes.ts';
import type { OwnedStep, SymbolicSteps } from './local-steps.ts';
import type { Term } from './terms.ts';
import {
  afterUpdate,
  constrained,
  nowIndex,
  untilDeadlines,
  withNow,
  type Update,
  type Zone,
} from './zone.ts';

/** All states that differ only in their times and counters. */
export interface StateShape {
  readonly id: number;
  /** Each of its `ticks` and each `due` is the symbol for a point in time. */
  readonly state: ReferenceState;
  /** The variables of its zones. */
  readonly variables: readonly ZoneVariable[];
  /** The indices of the variables that time can't pass. */
  readonly deadlines: readonly number[];
  /** The steps for each action that could be enabled. */
  readonly moves: Cases<ShapeMove[]>;
}

/** The steps for one action. There are several if a crash can interrupt it, or if a list can arrive in any order. */
export type ShapeMove = Cases<readonly ShapeEdge[]>;

/** A step from a shape. */
export interface ShapeEdge extends Update {
  /** Its data has the variables of the source. For a start, the index of the initial state. */
  readonly action: Action | number;
  readonly target: StateShape;
  readonly role: 'progress' | 'repair' | 'fault';
  /** The steps of charts for its action and its variants. */
  readonly locals: readonly OwnedStep[];
  /** The step invariants that it violates. */
  readonly violated: readonly string[];
  /** Whether it rests on a guess about whole seconds. It may then be impossible at any point of a zone that enables it. */
  readonly isApproximate: boolean;
}

/** Lists the step invariants that a step violates. */
export type StepJudge = (before: ReferenceState, after: ReferenceState) => readonly string[];

/** Beyond these, a state probably keeps growing. */
const [copiesMax, variablesMax] = [8, 64];

const none: readonly never[] = [];

/** The shapes for one choice of counters. They are made on demand. */
export class ShapeGraph {
  /** The shape before the first steps. It has no state. */
  readonly root: StateShape;
  /** All steps that some zone has enabled, each with its source. */
  readonly edges: (readonly [StateShape, ShapeEdge])[] = [];
  /** The sizes of the constants that steps add to times. */
  readonly durations = new Set<number>();
  readonly #steps: SymbolicSteps;
  readonly #reference: Reference;
  readonly #holes: Holes;
  readonly #judge: StepJudge;
  readonly #shapes = new Map<string, StateShape>();
  readonly #processes = new Map<string, Omit<Holed<ReferenceProcess>, 'terms'>>();
  /** For each process of a shape, itself with the terms that leave it unchanged. */
  readonly #unchanged = new Map<ReferenceProcess, Holed<ReferenceProcess>>();
  readonly #worlds = new WeakMap<object, string>();

  constructor(steps: SymbolicSteps, judge: StepJudge) {
    const { model, reporter, fields, terms } = steps;
    this.#steps = steps;
    this.#judge = judge;
    this.#reference = new Reference(model);
    this.#holes = new Holes(model, reporter.operators, fields);
    const starts = this.#cases(() =>
      this.#reference.starts().map((state, index) => this.#edge(this.root, index, state)),
    );
    const variables = [terms.zero, terms.now];
    this.root = {
      id: 0,
      state: undefined as never,
      variables,
      deadlines: none,
      moves: this.#cases(() => [starts]),
    };
  }

  get shapeCount(): number {
    return this.#shapes.size;
  }

  /** The zones after a step and any wait. What is overdue after a pause happens before time goes on, and gets a zone of its own. */
  zonesAfter(zone: Zone, edge: ShapeEdge): readonly Zone[] {
    const [next, { deadlines }] = [afterUpdate(zone, edge), edge.target];
    if (!this.#steps.isTimed) return [next];
    const later = untilDeadlines(withNow(next, 'later'), deadlines);
    const zones = later === undefined ? [] : [later];
    for (const deadline of deadlines) {
      const overdue = constrained(next, deadline, nowIndex, -1);
      if (overdue !== undefined) zones.push(overdue);
    }
    return zones;
  }

  #cases<Value>(compute: () => Value): Cases<Value> {
    return new Cases(this.#steps.terms.decider, compute);
  }

  #movesOf(shape: StateShape): ShapeMove[] {
    const actions = this.#reference.candidates(shape.state).filter(({ kind }) => kind !== 'tick');
    return actions.map((candidate) =>
      this.#cases(() => {
        const locals = (this.#steps.asked = []);
        const found = this.#reference.stepsAmong(shape.state, [candidate]);
        this.#steps.asked = undefined;
        return found.length === 0
          ? none
          : found.map(({ action, state }) => this.#edge(shape, action, state, locals.slice()));
      }),
    );
  }

  #edge(
    source: StateShape,
    action: ShapeEdge['action'],
    after: ReferenceState,
    locals: readonly OwnedStep[] = none,
  ): ShapeEdge {
    const { terms: arithmetic } = this.#steps;
    const { target, terms } = this.#shapeOf(after);
    const isStart = typeof action === 'number';
    const violated = isStart ? none : this.#judge(source.state, after);
    const isKept = ({ plus, offset }: Term, at: number) =>
      arithmetic.isEqual(arithmetic.add(plus.symbol, offset), source.variables[at]!.symbol);
    const edge: ShapeEdge = {
      action,
      target,
      sources: terms.map(({ plus }) => source.variables.indexOf(plus)),
      offsets: terms.map(({ offset }) => offset),
      role: isStart || this.#reference.isFailure(source.state, action) ? 'fault' : roleOf(action),
      locals,
      violated: violated.length > 0 && target === source && terms.every(isKept) ? none : violated,
      isApproximate: arithmetic.decider.guesses.length > 0,
    };
    if (edge.sources.includes(-1) || !edge.offsets.every(Number.isSafeInteger))
      arithmetic.giveUp('leads to a time or a counter that has no exact value');
    for (const { plus, offset } of terms)
      if (offset !== 0 && plus.kind === 'time') this.durations.add(Math.abs(offset));
    this.edges.push([source, edge]);
    return edge;
  }

  /** The shape of a state, and the value of each of its variables. */
  #shapeOf(after: ReferenceState): {
    readonly target: StateShape;
    readonly terms: readonly Term[];
  } {
    const { model, terms: arithmetic } = this.#steps;
    const processes = after.processes.map((one) => this.#unchanged.get(one) ?? this.#process(one));
    const monitors = after.monitors.map((one, at) => this.#holes.local(model.monitors[at]!, one));
    const messages = after.letters
      .map((letter) => ({ letter, holed: this.#holes.message(letter) }))
      .sort((one, other) => one.holed.rank - other.holed.rank);
    const terms = this.root.variables.map(({ symbol }) => arithmetic.termOf(symbol));
    let key = getOrMake(this.#worlds, after.used, () => Object.entries(after.used).sort().join());
    if (after.partition !== undefined) key += partitionText(after.partition);
    for (const part of [...processes, ...monitors]) {
      key += ` ${part.id}`;
      terms.push(...part.terms);
    }
    for (const { letter, holed } of messages) {
      key += `${letter.isReceived ? '+' : ' '}${holed.id}`;
      terms.push(...holed.terms);
      if (this.#steps.isTimed && letter.due !== Infinity) terms.push(this.#deadline(letter.due));
    }
    const target = getOrMake(this.#shapes, key, () => {
      const letters = messages.map(({ letter: { isReceived, to }, holed }, at) => {
        const index = messages.slice(0, at).filter((other) => other.holed.id === holed.id).length;
        if (index >= copiesMax) throw new Endless(`messages to ${to} pile up`);
        const copy = holed.copy(index);
        return isReceived ? { ...copy, data: { ...copy.data, isReceived } } : copy;
      });
      const state = {
        processes: processes.map(({ data }) => data),
        letters: letters.map(({ data }) => data),
        used: after.used,
        partition: after.partition,
        monitors: monitors.map(({ data }) => data),
      };
      const parts = [...processes, ...monitors, ...letters];
      return this.#newShape(
        state,
        this.root.variables.concat(...parts.map(({ variables }) => variables)),
      );
    });
    return { target, terms };
  }

  #newShape(state: ReferenceState, variables: readonly ZoneVariable[]): StateShape {
    if (variables.length > variablesMax)
      throw new Endless(`a state has more than ${variablesMax} times and counters`);
    const ends = this.#steps.isTimed ? deadlinesIn(state) : none;
    const shape: StateShape = {
      id: this.#shapes.size + 1,
      state,
      variables,
      deadlines: ends.map((end) => variables.findIndex(({ symbol }) => symbol === end)),
      moves: this.#cases(() => this.#movesOf(shape)),
    };
    return shape;
  }

  #process(process: ReferenceProcess): Holed<ReferenceProcess> {
    const { declaration, wake, paused, input, suspects, orphans } = process;
    const { terms } = this.#steps;
    const disk = wake && this.#holes.disk(declaration, wake.recovered);
    const local = disk ? undefined : this.#holes.local(declaration, process.state);
    const [own, state] = [disk ?? local!, local?.data ?? process.state];
    // The order in which timers were started only matters if they have the same delay.
    const delayOf = (timer: string) => state.timers.find(({ id }) => id === timer)!.delay;
    const order = process.order.toSorted((one, other) => delayOf(one) - delayOf(other));
    const suspected = Object.entries(suspects).filter(([, others]) => others.length > 0);
    const key = `${declaration.id} ${own.id} ${input} ${paused} ${order.join()}|${suspected.join(' ')}|${orphans.join()}`;
    const { id, data, variables } = getOrMake(this.#processes, key, () => {
      const ends = order.map((timer) =>
        terms.variable(`timer ${declaration.id} ${timer}`, 'time', ''),
      );
      const ticks = Object.fromEntries(order.map((timer, at) => [timer, ends[at]!.symbol]));
      const made = {
        id: this.#processes.size,
        data: { ...process, state, wake: disk && { recovered: disk.data }, order, ticks },
        variables: [...own.variables, ...ends],
      };
      this.#unchanged.set(made.data, {
        ...made,
        terms: made.variables.map(({ symbol }) => terms.termOf(symbol)),
      });
      return made;
    });
    return {
      id,
      data,
      variables,
      terms: [...own.terms, ...order.map((timer) => this.#deadline(process.ticks[timer]!))],
    };
  }

  /** The reference gives a new timer or message a duration, and leaves the deadline of any other as it is. */
  #deadline(left: number): Term {
    const { terms } = this.#steps;
    return terms.termOf(terms.isTime(left) ? left : terms.add(terms.now.symbol, left));
  }
}
