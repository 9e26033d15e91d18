/**
 * The steps between shapes. The reference interpreter takes them, so faults and networks have only one definition. A step depends
 * on few parts of a shape, and is reused for all shapes with these parts.
 */
import {
  overBudgetKey,
  type ReferenceMessage,
  type ReferenceProcess,
  type ReferenceState,
} from '../../engine/reference/reference-steps.ts';
import { Reference } from '../../engine/reference/reference.ts';
import { roleOf, type Action } from '../../engine/system/action.ts';
import { getOrMake } from '../../base/maps.ts';
import { canFail } from '../../protocol/faults.ts';
import type { Model, ProcessDeclaration } from '../../protocol/model.ts';
import { noticesRestarts } from '../../protocol/server.ts';
import { needsMarks } from '../../engine/system/sessions.ts';
import { Cases, Unsupported, type Case, type AnsweredTest, type ZoneVariable } from './cases.ts';
import { openDelay } from './holes.ts';
import { IdLists } from './id-lists.ts';
import type { OwnedStep, SymbolicSteps } from './local-steps.ts';
import { withAnyOfPiles, withRestOfPile, type Piles } from './piles.ts';
import {
  ShapeTable,
  stateOfParts,
  type OpenMessage,
  type ShapePart,
  type ShapeParts,
  type StateShape,
} from './shapes.ts';
import type { Term } from './terms.ts';
import { afterUpdate, type Update, type Zone } from './zone.ts';

/** The actions of one process or of the network, with all that they can read or change, apart from the `world`. */
interface Neighborhood {
  /** Null for the network. */
  readonly actor: string | null;
  /** Indices of processes. */
  readonly processes: readonly number[];
  readonly sees: (message: ReferenceMessage) => boolean;
}

/** The state of a neighborhood after a step. All shapes with the same parts in that neighborhood share it. */
export interface ShapeEffect extends ShapeParts<OpenMessage> {
  readonly id: number;
  /** The action, whose data has the variables of the source shape. For a start, the index of the initial state. */
  readonly action: Action | number;
  readonly role: 'progress' | 'repair' | 'fault';
  readonly neighborhood: Neighborhood;
  /** The acting process before the step. */
  readonly process: ReferenceProcess | undefined;
  /** The state after the step. Read only the parts in `neighborhood`: the others differ between the shapes that share this result. */
  readonly after: ReferenceState;
  /** The steps that the charts have taken for this action and its variants. */
  readonly locals: readonly OwnedStep[];
  /** The pile from which the step takes a message. */
  readonly pile: OpenMessage | undefined;
  /** Whether the step is a delivery or a timeout without a delay, so that no time can pass before it. */
  readonly isInstant: boolean;
  /** Whether the step exceeds a budget for work. It counts as enabled, but no zone follows it. */
  readonly isOverBudget: boolean;
}

/** A step from a part of a zone. */
export interface ShapeEdge extends Update {
  readonly zone: Zone;
  readonly effect: ShapeEffect;
  readonly target: StateShape;
  /**
   * The tests whose answers were guessed. If there are any, the step is possible but not certain: see
   * `Decider.guesses`.
   */
  readonly guesses: readonly AnsweredTest[];
  /** Whether the step adds a message to a pile. */
  readonly isPiling: boolean;
}

type Enabling = Pick<Case<unknown>, 'zone' | 'guesses'>;

/** The steps from a zone, always in the same order, and the parts of the zone in which a step throws an error. */
interface Expansion {
  readonly variables: readonly ZoneVariable[];
  readonly edges: ShapeEdge[];
  readonly errors: { readonly zone: Zone; readonly error: Error | undefined }[];
}

/** The steps for one choice of counters. They are computed on demand. */
export class ShapeGraph {
  readonly shapes: ShapeTable;
  /** The effects of all steps that some zone has enabled, by id. */
  readonly effects: ShapeEffect[] = [];
  /** The sizes of the constants that steps add to times. */
  readonly durations = new Set<number>();
  /** The number of edges so far. */
  edgeCount = 0;
  readonly #steps: SymbolicSteps;
  /** Undefined if piles were turned off when this graph was made. */
  readonly #piles: Piles | undefined;
  readonly #reference: Reference;
  readonly #neighborhoods: readonly Neighborhood[];
  readonly #starts: Cases<readonly ShapeEffect[]>;
  /** Assigns a number to each neighborhood together with the ids of its parts. */
  readonly #surroundings = new IdLists();
  /** By the numbers from `#surroundings`, the effects of each action that could be enabled. */
  readonly #moves: Cases<Cases<readonly ShapeEffect[]>[]>[] = [];
  /** By the id of a shape, the ids of the shapes that follow it by a step before which no time can pass. */
  readonly #instantTargets = new Map<number, Set<number>>();
  /** Whether a message or a timer has had no delay. */
  #mayStopTime = false;

  constructor(steps: SymbolicSteps, piles: Piles) {
    const { model } = steps;
    const whole = {
      actor: null,
      processes: [...model.processes.keys()],
      sees: () => true,
    };
    this.#steps = steps;
    this.#piles = piles.isOn ? piles : undefined;
    this.#reference = new Reference(model);
    this.#neighborhoods = neighborhoodsOf(model);
    this.shapes = new ShapeTable(steps);
    this.#starts = this.#cases(() =>
      this.#reference
        .starts()
        .flatMap((state, action) => this.#effectsOf(whole, undefined, { action, state }, [])),
    );
  }

  /** The steps from a zone of a shape. */
  expand(shape: StateShape, zone: Zone): Expansion {
    const { parts, variables } = shape;
    const found: Expansion = { variables, edges: [], errors: [] };
    if (shape.id === 0) this.#addEdges(this.#starts, parts, { zone, guesses: [] }, found);
    for (let index = 0; shape.id > 0 && index < this.#neighborhoods.length; index += 1) {
      for (const offered of this.#movesOf(index, parts).split(zone, variables)) {
        if (offered.error !== undefined) found.errors.push(offered);
        const moves = offered.value ?? [];
        for (let at = 0; at < moves.length; at += 1) {
          this.#addEdges(moves[at]!, parts, offered, found);
          // Most candidates are never enabled.
          if (moves[at]!.constant?.length === 0) moves.splice(at--, 1);
        }
      }
    }
    for (const { effect, target } of this.#mayStopTime ? found.edges : [])
      if (holdsTimeUp(effect, parts))
        getOrMake(this.#instantTargets, shape.id, () => new Set()).add(target.id);
    this.edgeCount += found.edges.length;
    return found;
  }

  /** The zones after a step and any wait. */
  zonesAfter(edge: ShapeEdge): readonly Zone[] {
    const { isTimed, waits } = this.#steps;
    const next = edge.effect.isOverBudget ? undefined : arrivalOf(edge);
    if (next === undefined) return [];
    return isTimed ? waits.after(next, edge.target.layout.deadlines) : [next];
  }

  /** The steps so far that exceed a budget for work. */
  get effectsOverBudget(): readonly ShapeEffect[] {
    return this.effects.filter(({ isOverBudget }) => isOverBudget);
  }

  /** Whether time may stop. That needs a cycle of deliveries and timeouts, during which something without a delay is always due. */
  hasInstantCycle(): boolean {
    const left = new Map([...this.#instantTargets].reverse());
    for (let count = Infinity; left.size < count;) {
      count = left.size;
      for (const [source, targets] of left)
        if (![...targets].some((one) => left.has(one))) left.delete(source);
    }
    return left.size > 0;
  }

  #cases<Value>(compute: () => Value): Cases<Value> {
    return new Cases(this.#steps.terms.decider, compute);
  }

  #movesOf(index: number, parts: ShapeParts) {
    const neighborhood = this.#neighborhoods[index]!;
    const ids = [index, parts.world.id];
    for (const at of neighborhood.processes) ids.push(parts.processes[at]!.id);
    for (const { id, data } of parts.messages) if (neighborhood.sees(data)) ids.push(id);
    return (this.#moves[this.#surroundings.numberOf(ids)] ??= this.#newMoves(neighborhood, parts));
  }

  #newMoves(neighborhood: Neighborhood, all: ShapeParts) {
    const parts = { ...all, messages: all.messages.filter(({ data }) => neighborhood.sees(data)) };
    const state = stateOfParts(parts);
    const moveOf = (candidate: Action) =>
      this.#cases(() => {
        const locals = (this.#steps.asked = []);
        const found = this.#reference.stepsAmong(state, [candidate]);
        this.#steps.asked = undefined;
        return found.flatMap((step) =>
          this.#effectsOf(neighborhood, { parts, state }, step, locals),
        );
      });
    return this.#cases(() => this.#reference.candidatesOf(state, neighborhood.actor).map(moveOf));
  }

  /** The effect of a step. If it takes from a pile, the pile may or may not be empty afterward. */
  #effectsOf(
    neighborhood: Neighborhood,
    source: { readonly parts: ShapeParts; readonly state: ReferenceState } | undefined,
    { action, state: after }: { readonly action: Action | number; readonly state: ReferenceState },
    locals: readonly OwnedStep[],
  ): readonly ShapeEffect[] {
    const { shapes } = this;
    const old = source?.parts.messages ?? [];
    const world = shapes.world(after);
    const processes = neighborhood.processes.map((at) =>
      after.processes[at] === source?.state.processes[at]
        ? source!.parts.processes[at]!
        : shapes.process(after, after.processes[at]!),
    );
    const messages = after.letters.map(
      (letter) => old.find(({ data }) => data === letter) ?? shapes.message(letter),
    );
    for (const { terms } of [world, ...processes, ...messages]) this.#noteTerms(terms);
    const process = source?.state.processes.find(
      ({ declaration }) => declaration.id === neighborhood.actor,
    );
    const isStart = typeof action === 'number';
    // A partition or a restart loses a whole pile.
    const takesOne =
      !isStart && 'from' in (action.kind === 'crash' ? (action.during?.action ?? action) : action);
    const pile = takesOne ? old.find((one) => one.isPile && !messages.includes(one)) : undefined;
    const role =
      isStart || this.#reference.isFailure(source!.state, action) ? 'fault' : roleOf(action);
    const isInstant = !isStart && this.#isInstant(action, process);
    this.#mayStopTime ||=
      isInstant || (this.#steps.isTimed && after.processes.some(hasInstantTimer));
    return [messages, ...(pile ? [withRestOfPile(pile, old, messages)] : [])].map((left) => {
      const id = this.effects.length;
      // A pile is finite, so taking from it can't stop time.
      return (this.effects[id] = {
        id,
        action,
        role,
        neighborhood,
        process,
        after,
        locals,
        pile,
        isInstant: isInstant && (left === messages || messages.length >= old.length),
        isOverBudget: Object.hasOwn(after.used, overBudgetKey),
        world,
        processes,
        messages: left,
      });
    });
  }

  #noteTerms(terms: readonly Term[]): void {
    const arithmetic = this.#steps.terms;
    for (const { plus, offset } of terms) {
      if (!arithmetic.decider.variables.includes(plus) || !Number.isSafeInteger(offset))
        arithmetic.giveUp('leads to a time or a counter that has no exact value');
      if (offset !== 0 && plus.kind === 'time') this.durations.add(Math.abs(offset));
    }
  }

  #isInstant({ kind }: Action, process: ReferenceProcess | undefined): boolean {
    const { isTimed, model } = this.#steps;
    if (kind === 'deliver') return model.time.delayMax === 0;
    return isTimed && kind === 'timeout' && hasInstantTimer(process!);
  }

  #addEdges(
    move: Cases<readonly ShapeEffect[]>,
    parts: ShapeParts,
    { zone, guesses }: Enabling,
    found: Expansion,
  ): void {
    for (const own of move.split(zone, found.variables)) {
      const taken = guesses.length === 0 ? own : { ...own, guesses: [...guesses, ...own.guesses] };
      if (taken.error !== undefined) found.errors.push(taken);
      try {
        for (const effect of taken.value ?? []) this.#apply(effect, parts, taken, found);
      } catch (error) {
        if (!(error instanceof Unsupported)) throw error;
        found.errors.push({ zone: taken.zone, error });
      }
    }
  }

  #apply(
    effect: ShapeEffect,
    parts: ShapeParts,
    { zone: whole, guesses }: Enabling,
    { variables, edges }: Expansion,
  ): void {
    const { neighborhood, world } = effect;
    const processes = parts.processes.slice();
    for (let at = 0; at < effect.processes.length; at += 1)
      processes[neighborhood.processes[at]!] = effect.processes[at]!;
    const all: OpenMessage[] = [];
    for (const one of parts.messages) if (!neighborhood.sees(one.data)) all.push(one);
    for (const one of effect.messages) {
      let at = all.length;
      for (; at > 0 && all[at - 1]!.holed.rank > one.holed.rank; at -= 1) all[at] = all[at - 1]!;
      all[at] = one;
    }
    const reduced = this.#piles?.reduce(world.data, all, whole, variables) ?? [
      { zone: whole, messages: all, isPiling: false },
    ];
    for (const { zone, messages, isPiling } of reduced) {
      const target = this.shapes.shapeOf({ world, processes, messages });
      const edge = { zone, effect, target, guesses, isPiling, sources: [], offsets: [] };
      addUpdate(edge, world, variables);
      for (const part of processes) addUpdate(edge, part, variables);
      for (const part of messages) addUpdate(edge, part, variables);
      edges.push(edge);
    }
  }
}

/** Whether a step from a shape is a delivery or a timeout before which no time can pass. */
export function holdsTimeUp(
  { isInstant, action }: ShapeEffect,
  { processes }: ShapeParts,
): boolean {
  if (isInstant || typeof action === 'number' || action.kind !== 'deliver') return isInstant;
  return processes.some(({ data }) => hasInstantTimer(data));
}

function hasInstantTimer({ state, paused, wake }: ReferenceProcess): boolean {
  return !paused && wake === undefined && state.timers.some(({ delay }) => delay === 0);
}

function addUpdate(
  { sources, offsets }: { readonly sources: number[]; readonly offsets: number[] },
  { terms }: Pick<ShapePart, 'terms'>,
  variables: readonly ZoneVariable[],
): void {
  for (let at = 0; at < terms.length; at += 1) {
    const { plus, offset } = terms[at]!;
    sources.push(variables.indexOf(plus));
    offsets.push(offset);
  }
}

/** Whether each point of the zone of a step enables its action. A guess can only disable an action that a guard may refuse. */
export function isSurelyEnabled(
  { guesses, effect: { action, process } }: ShapeEdge,
  { network }: Model,
): boolean {
  if (typeof action === 'number') return true;
  // Timers with equal delays fire in order. If one delay is computed, zones allow both orders.
  const timers = action.kind === 'timeout' ? process!.state.timers : [];
  if (timers.length > 1 && timers.some(({ delay }) => delay === openDelay)) return false;
  if (guesses.length === 0) return true;
  if (action.kind === 'deliver')
    return network.delivery !== 'keeps' && network.ignored !== 'deferred';
  return action.kind !== 'stimulus' && action.kind !== 'answer';
}

/** The points directly after a step from its zone, or from a part of it. Undefined if only a widening has allowed the step. */
export function arrivalOf(edge: ShapeEdge, zone = edge.zone): Zone | undefined {
  return withAnyOfPiles(afterUpdate(zone, edge), edge.target);
}

/** The state after a step from a shape, with the variables of that shape. */
export function stateAfterEffect(
  { state }: StateShape,
  { after, neighborhood }: ShapeEffect,
): ReferenceState {
  return {
    ...after,
    processes: state.processes.map((one, at) =>
      neighborhood.processes.includes(at) ? after.processes[at]! : one,
    ),
    letters: [...state.letters.filter((one) => !neighborhood.sees(one)), ...after.letters],
  };
}

function neighborhoodsOf(model: Model): readonly Neighborhood[] {
  const { processes, time, network, faults } = model;
  // An accurate timeout looks at the awaited process and its messages. A session notices the faults of others.
  const seesAll = time.timeouts === 'accurate';
  const around = (actor: string | null, sees: Neighborhood['sees']): Neighborhood => ({
    actor,
    processes: processes.flatMap(({ id, failures }, at) =>
      seesAll || id === actor || failures ? at : [],
    ),
    sees: seesAll ? () => true : sees,
  });
  // A set ignores a message that is in flight already. A restart and a lost reply also look at the earlier requests.
  const mayRestart = (process: ProcessDeclaration) =>
    faults.crash?.restart === true && canFail(model, 'crash', process);
  const seesSent = (process: ProcessDeclaration, to: string) => {
    const receiver = processes.find(({ id }) => id === to)!;
    if (network.order === 'set' || receiver.server?.connection !== undefined) return true;
    return mayRestart(process) && (noticesRestarts(receiver.server) || needsMarks(receiver));
  };
  const { partition } = faults;
  return [
    ...processes.map((one) =>
      around(one.id, ({ from, to }) => to === one.id || (from === one.id && seesSent(one, to))),
    ),
    ...(partition ? [around(null, () => partition.messages === 'dropped')] : []),
  ];
}
