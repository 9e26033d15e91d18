/**
 * Computes the steps between discrete states, each with the part of a zone in which it is enabled.
 * The reference interpreter (Faultline's simple, unoptimized semantics) takes the steps, so faults
 * and networks have only one definition. A step depends on few of a state's processes and messages,
 * and is reused for all states that agree on those.
 */
import { overBudgetKey } from '../../engine/reference/reference-budgets.ts';
import type {
  ReferenceMessage,
  ReferenceProcess,
  ReferenceState,
} from '../../engine/reference/reference-state.ts';
import { Reference } from '../../engine/reference/reference.ts';
import { roleOf, type Action } from '../../engine/system/action.ts';
import { canFail } from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { noticesRestarts } from '../../protocol/server.ts';
import { needsMarks } from '../../engine/system/sessions.ts';
import { Cases, Unsupported, type Case, type AnsweredTest, type ZoneVariable } from './cases.ts';
import { symbolicDelay } from './templates.ts';
import { IdLists } from './id-lists.ts';
import type { OwnedStep, SymbolicSteps } from './local-steps.ts';
import {
  withAnySummarizedValues,
  withRestOfSummary,
  type MessageSummaries,
} from './message-summaries.ts';
import {
  DiscreteStateTable,
  stateOfParts,
  type SymbolicMessage,
  type DiscretePart,
  type DiscreteParts,
  type DiscreteState,
} from './discrete-states.ts';
import type { Term } from './terms.ts';
import { afterUpdate, type Update, type Zone } from './zone.ts';

/**
 * The processes and messages that the actions of one process, or of the network, can read or
 * change. In addition, any action may use the faults, the monitors and the clocks.
 */
interface Neighborhood {
  /** The id of the process whose actions these are, or null for the actions of the network. */
  readonly actor: string | null;
  /** The indices of the processes that the actions can read or change. */
  readonly processes: readonly number[];
  readonly sees: (message: ReferenceMessage) => boolean;
}

/**
 * The result of a step: the new faults and monitors, and the new values of the processes and
 * messages that the step can read or change. All discrete states that agree on this data before the
 * step share the result.
 */
export interface ZoneEffect extends DiscreteParts<SymbolicMessage> {
  readonly id: number;
  /**
   * The action of the step. The times and counters in its data refer to the variables of the state
   * before the step. For the artificial step into an initial state, this is the index of that
   * state.
   */
  readonly action: Action | number;
  readonly role: 'progress' | 'repair' | 'fault';
  readonly neighborhood: Neighborhood;
  /**
   * The process that takes the step, as it was before the step. Undefined for the network and for
   * an initial state.
   */
  readonly process: ReferenceProcess | undefined;
  /**
   * The state after the step. This object is reused for all states that agree on the processes and
   * messages that the step can read or change (its `neighborhood`). So its other processes and
   * messages may be wrong: don't read them.
   */
  readonly after: ReferenceState;
  /**
   * The steps of charts that were computed for this action. They include those from the other
   * branches of the action's code, which this result doesn't use.
   */
  readonly locals: readonly OwnedStep[];
  /**
   * If the step takes one message out of a summary, which is one entry for several older copies of
   * a message, this is that summary.
   */
  readonly summary: SymbolicMessage | undefined;
  /**
   * Whether the step is a delivery or a timeout without a delay, so that no time can pass before
   * it.
   */
  readonly isInstant: boolean;
  /**
   * Whether the step exceeds the budget of a stimulus or a timer. Such a step counts as enabled,
   * but the search doesn't go on after it.
   */
  readonly isOverBudget: boolean;
}

/**
 * An edge of the zone graph: a step, the part of a zone in which it is enabled, and the discrete
 * state that it leads to.
 */
export interface ZoneEdge extends Update {
  readonly zone: Zone;
  readonly effect: ZoneEffect;
  readonly target: DiscreteState;
  /**
   * The comparisons of times in whole seconds whose answers were guessed, because a zone doesn't
   * know where a second begins. If there are any, the step is possible but not certain.
   */
  readonly guesses: readonly AnsweredTest[];
  /**
   * Whether the step merges a copy of a message into a summary, the single entry that stands for
   * the message's older copies.
   */
  readonly mergesCopies: boolean;
}

type Enabling = Pick<Case<unknown>, 'zone' | 'guesses'>;

/**
 * The successors of a zone: its edges, always in the same order, and the parts of the zone in which
 * a step throws an error.
 */
interface Expansion {
  readonly variables: readonly ZoneVariable[];
  readonly edges: ZoneEdge[];
  readonly errors: { readonly zone: Zone; readonly error: Error | undefined }[];
}

/**
 * The graph of a model's zones and the steps between them. Its edges are computed on demand. It is
 * only valid as long as the same fields are treated as counters.
 */
export class ZoneGraph {
  readonly discreteStates: DiscreteStateTable;
  /** The results of all steps that are enabled in some zone found so far, by id. */
  readonly effects: ZoneEffect[] = [];
  /**
   * The absolute values of the constants that steps add to times, such as the delays of timers. A
   * growing bound of a zone is widened to such constants.
   */
  readonly durations = new Set<number>();
  /** How many edges have been computed. It goes into the estimate of the work. */
  edgeCount = 0;
  readonly #steps: SymbolicSteps;
  /**
   * After each step, drops the messages that can never arrive, and merges older copies of a message
   * into a summary. Undefined if messages hadn't piled up yet when this graph was made.
   */
  readonly #summaries: MessageSummaries | undefined;
  readonly #reference: Reference;
  readonly #neighborhoods: readonly Neighborhood[];
  readonly #starts: Cases<readonly ZoneEffect[]>;
  /**
   * Gives a number to each combination of a process (or the network) and the data that its actions
   * can read. That number is the index into the cache `#moves`.
   */
  readonly #surroundings = new IdLists();
  /**
   * A cache of steps. For each process (or the network) and the data that it can read, as numbered
   * by `#surroundings`, this holds the results of each action that could be enabled.
   */
  readonly #moves: Cases<Cases<readonly ZoneEffect[]>[]>[] = [];
  /**
   * For the id of each discrete state, the ids of the states that it leads to by a step before
   * which no time can pass, such as a timeout with the delay 0. A cycle of such steps would stop
   * time.
   */
  readonly #instantTargets = new Map<number, Set<number>>();
  /**
   * For each discrete state (a state without the values of its times and counters), the discrete
   * states to which its steps lead. Only filled if the model has budgets.
   */
  readonly #successors = new Map<DiscreteState, Set<DiscreteState>>();
  /**
   * Whether a message or a timer without a delay has occurred. Only then is `#instantTargets`
   * filled.
   */
  #mayStopTime = false;

  constructor(steps: SymbolicSteps, summaries: MessageSummaries) {
    const { model } = steps;
    const whole = {
      actor: null,
      processes: [...model.processes.keys()],
      sees: () => true,
    };
    this.#steps = steps;
    this.#summaries = summaries.isOn ? summaries : undefined;
    this.#reference = new Reference(model);
    this.#neighborhoods = neighborhoodsOf(model);
    this.discreteStates = new DiscreteStateTable(steps);
    this.#starts = this.#cases(() =>
      this.#reference
        .starts()
        .flatMap((state, action) => this.#effectsOf(whole, undefined, { action, state }, [])),
    );
  }

  /**
   * Computes all steps that are enabled somewhere in a zone, and the parts of the zone in which a
   * step throws an error.
   */
  expand(discrete: DiscreteState, zone: Zone): Expansion {
    const { parts, variables } = discrete;
    const found: Expansion = { variables, edges: [], errors: [] };
    if (discrete.id === 0) this.#addEdges(this.#starts, parts, { zone, guesses: [] }, found);
    for (let index = 0; discrete.id > 0 && index < this.#neighborhoods.length; index += 1) {
      for (const offered of this.#movesOf(index, parts).split(zone, variables)) {
        if (offered.error !== undefined) found.errors.push(offered);
        const moves = offered.value ?? [];
        for (let at = 0; at < moves.length; at += 1) {
          this.#addEdges(moves[at]!, parts, offered, found);
          // Most candidate actions are disabled whatever the times and counters are. Remove such an
          // action from the cached list, so that it isn't tried again.
          if (moves[at]!.constant?.length === 0) {
            moves.splice(at, 1);
            at -= 1;
          }
        }
      }
    }
    for (const { effect, target } of this.#mayStopTime ? found.edges : [])
      if (holdsTimeUp(effect, parts))
        this.#instantTargets.getOrInsertComputed(discrete.id, () => new Set()).add(target.id);
    for (const { target } of this.#steps.model.budgets ? found.edges : [])
      this.#successors.getOrInsertComputed(discrete, () => new Set()).add(target);
    this.edgeCount += found.edges.length;
    return found;
  }

  /**
   * The zones that a run can reach by taking an edge and then letting any amount of time pass.
   * Empty if the step exceeds a budget.
   */
  zonesAfter(edge: ZoneEdge): readonly Zone[] {
    const { isTimed, waits } = this.#steps;
    const next = edge.effect.isOverBudget ? undefined : arrivalOf(edge);
    if (next === undefined) return [];
    return isTimed ? waits.after(next, edge.target.layout.deadlines) : [next];
  }

  /**
   * The discrete states to which a step from some zone leads, even beyond a budget. Empty if the
   * model has no budgets.
   */
  successorsOf(discrete: DiscreteState): Iterable<DiscreteState> {
    return this.#successors.get(discrete) ?? [];
  }

  /** The results of all steps found so far that exceed the budget of a stimulus or a timer. */
  get effectsOverBudget(): readonly ZoneEffect[] {
    return this.effects.filter(({ isOverBudget }) => isOverBudget);
  }

  /**
   * Whether time may stop. That needs a cycle of deliveries and timeouts, during which something
   * without a delay is always due.
   */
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

  #movesOf(index: number, parts: DiscreteParts) {
    const neighborhood = this.#neighborhoods[index]!;
    const ids = [index, parts.globalPart.id];
    for (const at of neighborhood.processes) ids.push(parts.processes[at]!.id);
    for (const { id, data } of parts.messages) if (neighborhood.sees(data)) ids.push(id);
    const number = this.#surroundings.numberOf(ids);
    this.#moves[number] ??= this.#newMoves(neighborhood, parts);
    return this.#moves[number];
  }

  #newMoves(neighborhood: Neighborhood, all: DiscreteParts) {
    const parts = { ...all, messages: all.messages.filter(({ data }) => neighborhood.sees(data)) };
    const state = stateOfParts(parts);
    const moveOf = (candidate: Action) =>
      this.#cases(() => {
        const locals: OwnedStep[] = [];
        this.#steps.asked = locals;
        const found = this.#reference.stepsAmong(state, [candidate]);
        this.#steps.asked = undefined;
        return found.flatMap((step) =>
          this.#effectsOf(neighborhood, { parts, state }, step, locals),
        );
      });
    return this.#cases(() => this.#reference.candidatesOf(state, neighborhood.actor).map(moveOf));
  }

  /**
   * Converts the state after a step into the form that the zone graph caches. A step that takes a
   * message from a summary has two results: either the message was the last copy, or more copies
   * remain.
   */
  #effectsOf(
    neighborhood: Neighborhood,
    source: { readonly parts: DiscreteParts; readonly state: ReferenceState } | undefined,
    { action, state: after }: { readonly action: Action | number; readonly state: ReferenceState },
    locals: readonly OwnedStep[],
  ): readonly ZoneEffect[] {
    const { discreteStates } = this;
    const old = source?.parts.messages ?? [];
    const globalPart = discreteStates.globalPart(after);
    const processes = neighborhood.processes.map((at) =>
      after.processes[at] === source?.state.processes[at]
        ? source!.parts.processes[at]!
        : discreteStates.process(after, after.processes[at]!),
    );
    const messages = after.inFlight.map(
      (queued) => old.find(({ data }) => data === queued) ?? discreteStates.message(queued),
    );
    for (const { terms } of [globalPart, ...processes, ...messages]) this.#noteTerms(terms);
    const process = source?.state.processes.find(
      ({ declaration }) => declaration.id === neighborhood.actor,
    );
    const isStart = typeof action === 'number';
    if (!isStart && action.kind === 'reorder' && old.some(({ isSummary }) => isSummary))
      this.#steps.terms.giveUp('lets a request overtake others that have piled up');
    // A summary is one entry for several copies of a message. A delivery or a loss takes one of
    // these copies, whereas a partition or a restart loses them all.
    const takesOne =
      !isStart && 'from' in (action.kind === 'crash' ? (action.during?.action ?? action) : action);
    const summary = takesOne
      ? old.find((one) => one.isSummary && !messages.includes(one))
      : undefined;
    const role =
      isStart || this.#reference.isFailure(source!.state, action) ? 'fault' : roleOf(action);
    const isInstant = !isStart && this.#isInstant(action, process);
    this.#mayStopTime ||=
      isInstant || (this.#steps.isTimed && after.processes.some(hasInstantTimer));
    return [messages, ...(summary ? [withRestOfSummary(summary, old, messages)] : [])].map(
      (left) => {
        const id = this.effects.length;
        // A summary is one entry for finitely many copies of a message, so delivering them one
        // after another can't stop time forever. That is why `isInstant` is false for a step that
        // leaves the rest of a summary in flight and adds no message.
        const effect: ZoneEffect = {
          id,
          action,
          role,
          neighborhood,
          process,
          after,
          locals,
          summary,
          isInstant: isInstant && (left === messages || messages.length >= old.length),
          isOverBudget: Object.hasOwn(after.used, overBudgetKey),
          globalPart,
          processes,
          messages: left,
        };
        this.effects.push(effect);
        return effect;
      },
    );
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
    move: Cases<readonly ZoneEffect[]>,
    parts: DiscreteParts,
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
    effect: ZoneEffect,
    parts: DiscreteParts,
    { zone: whole, guesses }: Enabling,
    { variables, edges }: Expansion,
  ): void {
    const { neighborhood, globalPart } = effect;
    const processes = parts.processes.slice();
    for (let at = 0; at < effect.processes.length; at += 1)
      processes[neighborhood.processes[at]!] = effect.processes[at]!;
    const all: SymbolicMessage[] = [];
    for (const one of parts.messages) if (!neighborhood.sees(one.data)) all.push(one);
    for (const one of effect.messages) {
      let at = all.length;
      for (; at > 0 && all[at - 1]!.template.rank > one.template.rank; at -= 1)
        all[at] = all[at - 1]!;
      all[at] = one;
    }
    const reduced = this.#summaries?.reduce(globalPart.data, all, whole, variables) ?? [
      { zone: whole, messages: all, mergesCopies: false },
    ];
    for (const { zone, messages, mergesCopies } of reduced) {
      const target = this.discreteStates.stateOf({ globalPart, processes, messages });
      const edge = { zone, effect, target, guesses, mergesCopies, sources: [], offsets: [] };
      addUpdate(edge, globalPart, variables);
      for (const part of processes) addUpdate(edge, part, variables);
      for (const part of messages) addUpdate(edge, part, variables);
      edges.push(edge);
    }
  }
}

/**
 * Whether a step is a delivery or a timeout before which no time can pass, because something
 * without a delay is due.
 */
export function holdsTimeUp(
  { isInstant, action }: ZoneEffect,
  { processes }: DiscreteParts,
): boolean {
  if (isInstant || typeof action === 'number' || action.kind !== 'deliver') return isInstant;
  return processes.some(({ data }) => hasInstantTimer(data));
}

function hasInstantTimer({ state, paused, wake }: ReferenceProcess): boolean {
  return !paused && wake === undefined && state.timers.some(({ delay }) => delay === 0);
}

function addUpdate(
  { sources, offsets }: { readonly sources: number[]; readonly offsets: number[] },
  { terms }: Pick<DiscretePart, 'terms'>,
  variables: readonly ZoneVariable[],
): void {
  for (let at = 0; at < terms.length; at += 1) {
    const { plus, offset } = terms[at]!;
    sources.push(variables.indexOf(plus));
    offsets.push(offset);
  }
}

/**
 * Whether the action of an edge is certainly enabled in all of the edge's zone. The answer to a
 * comparison of times in whole seconds may have been guessed. A wrong guess only matters here for
 * an action that a guard can disable, such as a stimulus.
 */
export function isSurelyEnabled(
  { guesses, effect: { action, process } }: ZoneEdge,
  { network }: Model,
): boolean {
  if (typeof action === 'number') return true;
  // Timers with equal delays fire in the order in which they were started. If a delay is computed
  // from times, zones allow both orders, although only one may be possible.
  const timers = action.kind === 'timeout' ? process!.state.timers : [];
  if (timers.length > 1 && timers.some(({ delay }) => delay === symbolicDelay)) return false;
  if (guesses.length === 0) return true;
  if (action.kind === 'deliver')
    return network.delivery !== 'keeps' && network.ignored !== 'deferred';
  return action.kind !== 'stimulus' && action.kind !== 'answer';
}

/**
 * The zone directly after taking an edge from `zone`, before any time passes. Undefined if the
 * result is empty, which means that the step only seemed possible because `zone` was widened.
 */
export function arrivalOf(edge: ZoneEdge, zone = edge.zone): Zone | undefined {
  return withAnySummarizedValues(afterUpdate(zone, edge), edge.target);
}

/**
 * Applies the cached result of a step to a discrete state. The times and counters in the new state
 * still refer to the variables from before the step.
 */
export function stateAfterEffect(
  { state }: DiscreteState,
  { after, neighborhood }: ZoneEffect,
): ReferenceState {
  return {
    ...after,
    processes: state.processes.map((one, at) =>
      neighborhood.processes.includes(at) ? after.processes[at]! : one,
    ),
    inFlight: [...state.inFlight.filter((one) => !neighborhood.sees(one)), ...after.inFlight],
  };
}

function neighborhoodsOf(model: Model): readonly Neighborhood[] {
  const { processes, time, network, faults } = model;
  // With `timeouts: 'accurate'`, a timeout depends on the process that the timer awaits, and on
  // that process's messages. A server with sessions (`failures`) depends on the faults of its
  // clients.
  const seesAll = time.timeouts === 'accurate';
  const around = (actor: string | null, sees: Neighborhood['sees']): Neighborhood => ({
    actor,
    processes: processes.flatMap(({ id, failures }, at) =>
      seesAll || id === actor || failures ? at : [],
    ),
    sees: seesAll ? () => true : sees,
  });
  // A process's steps usually don't depend on the messages that it has sent and that are still in
  // flight. There are two exceptions. With `order: 'set'`, sending a message that is already in
  // flight does nothing. And the effect of a restart or of a lost reply depends on the process's
  // earlier requests to a server.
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
