/**
 * Evaluates properties on zones, to find the parts of a zone in which a counterexample or a witness
 * would end. The code calls such a part a goal. It only counts once a real run into it has been
 * replayed.
 */

// oxlint-disable typescript/unbound-method -- The functions of a view use no `this`, and serve as keys here.
import { TimerNames } from '../../engine/reference/reference-records.ts';
import type { ReferenceState } from '../../engine/reference/reference-state.ts';
import { viewOfReference } from '../../engine/reference/reference-view.ts';
import { stateWhileDown } from '../../engine/reference/reference-faults.ts';
import { vocabularyOf } from '../../engine/statechart/chart.ts';
import type { LocalState } from '../../engine/statechart/local-state.ts';
import { withContext } from '../../engine/xstate.ts';
import { memoize } from '../../base/maps.ts';
import { countedFaults } from '../../protocol/faults.ts';
import type { Model, MonitorDeclaration } from '../../protocol/model.ts';
import { queueIndex } from '../../protocol/server.ts';
import type { MonitorView, View } from '../../protocol/view.ts';
import { withoutClock } from '../../protocol/without-clock.ts';
import { Cases, Unsupported, type Case } from './cases.ts';
import { IdLists, listedIdsMax } from './id-lists.ts';
import type { SymbolicSteps } from './local-steps.ts';
import type { MessageSummaries } from './message-summaries.ts';
import type { ZoneSafety } from './scope.ts';
import { isSurelyEnabled, stateAfterEffect, type ZoneEdge, type ZoneGraph } from './zone-graph.ts';
import type { DiscreteState } from './discrete-states.ts';
import { symbolsIn, type Terms } from './terms.ts';
import { constrained, dimensionOf, nowIndex, zoneWithout, type Zone } from './zone.ts';

/**
 * A part of a zone in which a counterexample or a witness ends, or in which a property throws an
 * error.
 */
export interface ZoneGoal extends Pick<Case<unknown>, 'zone' | 'error'> {
  /**
   * The step that violates a step invariant. If the mere passing of time violates the invariant,
   * `waitMs` says how much time.
   */
  readonly edge?: ZoneEdge;
  readonly waitMs?: number | undefined;
  readonly guesses?: Case<unknown>['guesses'] | undefined;
}

type Predicate = (...views: View[]) => boolean;

/** Evaluates properties on zones, and finds the parts of a zone that violate or witness them. */
export class ZoneGoals {
  /** How often a property has been evaluated. It goes into the estimates of work and memory. */
  count = 0;
  /**
   * The ids of the discrete states in which the protocol may get stuck or end. They are only
   * collected for a `deadlockFree` property.
   */
  readonly stuckStateIds = new Set<number>();
  /**
   * The last expression that each call of a property has evaluated. A new entry means that the code
   * of a property has taken a new branch.
   */
  readonly lastSites = new Set<unknown>();
  readonly #steps: SymbolicSteps;
  readonly #names: TimerNames;
  readonly #summaries: MessageSummaries;
  readonly #counts = new Map<Predicate, number>();
  #messageReads = 0;
  #timeReads = 0;
  /**
   * The predicates that have read messages in flight. Their cached results depend on the messages,
   * too.
   */
  readonly #readers = new Set<Predicate>();
  /** The types of the messages that predicates have read. Undefined stands for all types. */
  readonly #readTypes = new Set<string | undefined>();
  #readsMessageFaults = false;
  /**
   * For each table of discrete states, a cache of the results of predicates. A key consists of the
   * predicate, what it is evaluated on (a state, a step or the passing of time), and the data of
   * the state that it can see.
   */
  readonly #tableOf = memoize((_: object) => ({
    keys: new IdLists(),
    results: [] as Cases<boolean>[],
  }));
  readonly #predicates: Predicate[] = [];
  /**
   * Evaluates the predicate that `#split` is working on, for the current state or step. The cached
   * results all call it through `#answer`, so that they needn't each keep their own closure in
   * memory.
   */
  #question: () => boolean = () => false;
  readonly #answer = () => this.#question();

  constructor(steps: SymbolicSteps, summaries: MessageSummaries) {
    this.#steps = steps;
    this.#summaries = summaries;
    this.#names = new TimerNames(steps.model);
  }

  /**
   * The parts of a zone that violate or witness a safety property. For a step invariant, this only
   * covers the passing of time, and {@link violationsOn} covers all other steps.
   */
  find(
    property: ZoneSafety,
    graph: ZoneGraph,
    discrete: DiscreteState,
    zone: Zone,
  ): readonly ZoneGoal[] {
    switch (property.kind) {
      case 'invariant':
        return this.partsWhere(property.holds, false, discrete, zone);
      case 'reachable':
        return this.partsWhere(property.holds, true, discrete, zone);
      case 'stepInvariant':
        return this.#steps.isTimed ? this.#violatingWaits(property.holds, discrete, zone) : [];
      case 'deadlockFree': {
        const stuck = this.#stuckParts(graph, discrete, zone);
        if (stuck.length > 0) this.stuckStateIds.add(discrete.id);
        return stuck
          .flatMap((part) =>
            this.partsWhere(property.ends, false, discrete, this.#afterCountdowns(discrete, part)),
          )
          .filter((part) => this.#lastsForever(part.zone));
      }
    }
  }

  /** The parts of a zone in which a predicate returns `wanted`, or throws an error. */
  partsWhere(
    predicate: Predicate,
    wanted: boolean,
    discrete: DiscreteState,
    zone: Zone,
  ): readonly ZoneGoal[] {
    return this.#results(predicate, discrete, zone).filter(({ value }) => value !== !wanted);
  }

  /**
   * Splits a zone into parts in which a predicate is true and parts in which it is false.
   *
   * @throws Unsupported if the predicate throws an error.
   */
  valuesIn(predicate: Predicate, discrete: DiscreteState, zone: Zone): readonly Case<boolean>[] {
    const parts = this.#results(predicate, discrete, zone);
    const error = parts.find((one) => one.error)?.error;
    if (error !== undefined)
      throw error instanceof Unsupported ? error : new Unsupported('a property may throw an error');
    return parts.every(({ value }) => value === parts[0]!.value)
      ? [{ ...parts[0]!, zone, guesses: [] }]
      : parts;
  }

  #results(predicate: Predicate, discrete: DiscreteState, zone: Zone) {
    this.#question = () => this.#ask(predicate, [this.#visible(discrete.state)]);
    return this.#split(predicate, 0, discrete, zone);
  }

  /**
   * The parts of an edge's zone in which its step violates a step invariant. A step that changes
   * nothing doesn't count.
   */
  violationsOn(
    holds: Predicate,
    source: DiscreteState,
    { effect, zone, target, sources, offsets, mergesCopies }: ZoneEdge,
  ): readonly ZoneGoal[] {
    this.#question = () =>
      this.#ask(
        holds,
        [source.state, stateAfterEffect(source, effect)].map((one) => this.#visible(one)),
      );
    const parts = this.#split(holds, 3 + effect.id, source, zone).filter(
      ({ value }) => value !== true,
    );
    if (
      parts.length === 0 ||
      target.id !== source.id ||
      mergesCopies ||
      effect.summary ||
      this.#summaries.hasDropped
    )
      return parts;
    const still = sources.reduce<Zone | undefined>(
      (part, from, at) =>
        constrained(constrained(part, at, from, offsets[at]!), from, at, -offsets[at]!),
      zone,
    );
    return parts.flatMap((part) =>
      still ? zoneWithout(part.zone, still).map((one) => ({ ...part, zone: one })) : part,
    );
  }

  /**
   * The parts of a zone in which the mere passing of time violates a step invariant. The invariant
   * is tested on a step of one tick, and on a step of one millisecond.
   */
  #violatingWaits(holds: Predicate, discrete: DiscreteState, zone: Zone): readonly ZoneGoal[] {
    const { waits, instrumenter, terms } = this.#steps;
    return [...new Set([waits.tickMs, 1])].flatMap((waitMs) => {
      const able = discrete.layout.deadlines.reduce<Zone | undefined>(
        (part, { clock, end, slack }) =>
          clock === nowIndex ? constrained(part, clock, end, slack - waitMs) : part,
        zone,
      );
      this.#question = () => {
        const timeReads = this.#timeReads;
        const result = this.#ask(
          holds,
          [0, waitMs].map((ms) => this.#visible(discrete.state, ms)),
        );
        if (this.#timeReads > timeReads && waits.driftMs > 0)
          terms.giveUp('reads the time in a step invariant, and clocks drift');
        return result;
      };
      const changesState = () =>
        instrumenter.clock.isRead ||
        discrete.variables.filter(({ kind }) => kind === 'time').length > 1;
      return (able ? this.#split(holds, Math.min(waitMs, 2), discrete, able) : [])
        .filter(({ value, error }) => error ?? (value === false && changesState()))
        .map((part) => ({ ...part, waitMs }));
    });
  }

  /**
   * Splits a zone by the result of the predicate call in `#question`. Most predicates read no
   * messages, so their results are cached for all discrete states that differ only in their
   * messages.
   *
   * @param use - What the predicate is evaluated on: 0 for a state, 1 for the passing of a
   *   millisecond, 2 for the passing of a longer tick, and `3 + effect.id` for any other step.
   */
  #split(
    predicate: Predicate,
    use: number,
    { partIds, layout, variables }: DiscreteState,
    zone: Zone,
  ) {
    const { model, terms } = this.#steps;
    const { keys, results } = this.#tableOf(layout.table);
    if (!this.#predicates.includes(predicate)) this.#predicates.push(predicate);
    const seesAll = this.#readers.has(predicate);
    const key = [
      2 * this.#predicates.indexOf(predicate) + Number(seesAll),
      use % listedIdsMax,
      Math.floor(use / listedIdsMax),
    ];
    for (let at = 0; at < (seesAll ? partIds.length : 1 + model.processes.length); at += 1)
      key.push(partIds[at]!);
    const number = keys.numberOf(key);
    results[number] ??= new Cases(terms.decider, this.#answer);
    return results[number].split(zone, variables);
  }

  /**
   * Verifies that no property can tell that the search has dropped undeliverable messages, and has
   * merged the older copies of a message into one entry (a summary).
   *
   * @throws Unsupported if a property reads such messages, or counts their faults.
   */
  requireSummariesUnseen(): void {
    const { types, hasDropped } = this.#summaries;
    const read = [...types].find(
      (type) => this.#readTypes.has(type) || this.#readTypes.has(undefined),
    );
    if (read !== undefined)
      throw new Unsupported(`a property reads the messages ${read}, which pile up`);
    if (hasDropped && this.#readsMessageFaults)
      throw new Unsupported('a property counts the faults of messages that pile up');
  }

  /**
   * The state as a property sees it: with the time, and with the contexts with which crashed
   * processes would restart at that time.
   */
  #visible(state: ReferenceState, laterMs = 0): ReferenceState {
    const { model, instrumenter, isTimed, terms, waits } = this.#steps;
    instrumenter.clock.aheadMs = laterMs;
    try {
      const processes = state.processes.map((one) => {
        const {
          wake,
          declaration: { id },
        } = one;
        const shown = wake
          ? { ...one, state: stateWhileDown(model, state, one, wake.recovered) }
          : one;
        return waits.drifting.includes(id)
          ? { ...shown, shownTime: terms.add(waits.clockOf(id).symbol, laterMs) }
          : shown;
      });
      return isTimed
        ? { ...state, processes, loggedNowMax: terms.add(terms.now.symbol, laterMs) }
        : { ...state, processes };
    } finally {
      instrumenter.clock.aheadMs = 0;
    }
  }

  /**
   * The parts of a zone that may be deadlocked: no step makes progress, however long the run waits,
   * and each repair of a fault may lead to another deadlock.
   */
  #stuckParts(
    graph: ZoneGraph,
    discrete: DiscreteState,
    zone: Zone,
    repaired: readonly DiscreteState[] = [],
  ): readonly Zone[] {
    if (discrete.layout.deadlines.length > 0) return [];
    if (repaired.some(({ id }) => id === discrete.id)) return [zone];
    const { edges } = graph.expand(discrete, zone);
    const mayStick = (edge: ZoneEdge) =>
      graph
        .zonesAfter(edge)
        .some(
          (next) => this.#stuckParts(graph, edge.target, next, [...repaired, discrete]).length > 0,
        );
    let parts = [zone];
    for (const edge of edges) {
      const {
        effect: { role },
        guesses,
      } = edge;
      if (parts.length === 0) break;
      const helps =
        role === 'repair'
          ? guesses.length === 0 && !mayStick(edge)
          : role === 'progress' && isSurelyEnabled(edge, this.#steps.model);
      if (helps) parts = parts.flatMap((part) => zoneWithout(part, edge.zone));
    }
    return parts.filter((part) => this.#lastsForever(part));
  }

  /**
   * Restricts a zone to the times at which all deadlines have passed, including those of the timers
   * and messages that a fault holds up. Until then, a tick still changes the state by counting them
   * down, so the run hasn't ended.
   */
  #afterCountdowns({ variables }: DiscreteState, zone: Zone): Zone {
    const { length } = this.#steps.waits.variables;
    return variables.reduce(
      (part, { field }, at) =>
        at >= length && field === '' ? constrained(part, at, nowIndex, 0)! : part,
      zone,
    );
  }

  /** Whether a run stays in a zone however much time passes. */
  #lastsForever(zone: Zone): boolean {
    const n = dimensionOf(zone);
    return zone
      .slice(nowIndex * n + this.#steps.waits.variables.length, (nowIndex + 1) * n)
      .every((most) => most === Infinity);
  }

  #ask(predicate: Predicate, states: readonly ReferenceState[]): boolean {
    const { model, instrumenter, terms } = this.#steps;
    const ask = (shown: readonly ReferenceState[]) => {
      instrumenter.viewFunctions.clear();
      const views = shown.map((state) => this.#viewOf(state, predicate));
      const { value, failure, used } = withoutClock(() =>
        instrumenter.call(predicate, undefined, views),
      );
      if (failure !== undefined) throw failure.error;
      if (typeof value !== 'boolean' || used !== undefined)
        throw new Error('A property has no valid result.');
      return value;
    };
    terms.site = undefined;
    const messageReads = this.#messageReads;
    const result = ask(states);
    this.lastSites.add(terms.site);
    if (
      this.#messageReads > messageReads &&
      ask(states.map((state) => withQueuesReversed(model, state))) !== result
    )
      terms.giveUp('depends on the order of unordered messages');
    this.count += 1;
    // `confirm` cross-checks the result by repeating the call with concrete times and counters.
    // Properties run for each discrete state, so to save time, only the 1st, 4th, 9th … call is
    // repeated.
    this.#counts.set(predicate, (this.#counts.get(predicate) ?? 0) + 1);
    if (Number.isInteger(Math.sqrt(this.#counts.get(predicate)!))) {
      const contexts = states.flatMap(({ processes, monitors }) => [
        ...processes.map(({ state }) => state),
        ...monitors,
      ]);
      terms.site = { text: 'a property' };
      this.#steps.confirm(
        result,
        contexts.map(({ snapshot }): unknown => snapshot.context),
        (fill) => ask(states.map((state) => filledState(state, fill))),
      );
    }
    return result;
  }

  /**
   * Makes the view that a property gets. The property's rewritten code can call the view's
   * functions, such as `matches`, and these reject the same unknown names as in the other searches.
   */
  #viewOf(state: ReferenceState, reader: Predicate): View {
    const { model, instrumenter, terms } = this.#steps;
    const view = viewOfReference(model, this.#names, state, {
      onTime: () => {
        instrumenter.clock.isRead = true;
        this.#timeReads += 1;
      },
      onMessages: (type) => {
        this.#messageReads += 1;
        this.#readers.add(reader);
        this.#readTypes.add(type);
      },
    });
    const byName = <Given>(read: (name: Given) => unknown, require?: (name: Given) => void) =>
      instrumenter.viewFunctions.set(read, (...names: [Given]) => {
        if (names.some((name) => symbolsIn(name).length > 0))
          terms.refuse('makes a name from', names);
        for (const name of names.slice(0, read.length)) require?.(name);
        return read(...names);
      });
    const adopt = (
      { matches, hasTag }: MonitorView,
      { chart }: Pick<MonitorDeclaration, 'chart'>,
    ) => {
      byName(matches, (value) => wordsOf(chart).requireState(value));
      byName(hasTag, (tag) =>
        requireKnown(
          [...model.processes, ...model.monitors].some((one) => wordsOf(one.chart).tags.has(tag)),
        ),
      );
    };
    for (const [at, process] of view.processes.entries()) {
      Object.assign(process, {
        context: this.#steps.histories.guarded(model.processes[at]!, process.context),
      });
      adopt(process as MonitorView, model.processes[at]!);
      instrumenter.viewFunctions.set(process.ticksUntil, () => terms.giveUp('counts ticks'));
    }
    for (const monitor of model.monitors) adopt(view.monitor(monitor.id), monitor);
    for (const read of [view.process, view.inFlight, view.monitor]) byName(read as () => unknown);
    byName(view.reaches as (id: string) => boolean, view.process);
    Object.freeze(view.processes);
    byName(view.all, (role: string) => requireKnown(rolesOf(model).includes(role)));
    instrumenter.viewFunctions.set(view.count, (role: string, test: unknown) => {
      const all = instrumenter.call(view.all, view, [role]) as readonly unknown[];
      return all.filter((one) =>
        instrumenter.operators.isTruthy(instrumenter.call(test, undefined, [one])),
      ).length;
    });
    const faults = new Proxy(view.faults, {
      get: (counts, name: keyof View['faults']) => this.#readFault(name, counts[name]),
    });
    return Object.assign(view, { faults });
  }

  #readFault(name: string, count: number): number {
    const { model, waits, terms } = this.#steps;
    if (name === 'drifts' && waits.driftMs > 0) terms.giveUp('counts the errors of clocks');
    requireKnown(!uncountedIn(model).includes(name));
    this.#readsMessageFaults ||=
      (name === 'drops' && model.network.loss !== undefined) ||
      (name === 'duplicates' && model.network.duplication !== undefined);
    return count;
  }
}

const wordsOf = memoize(vocabularyOf);
const rolesOf = memoize(({ protocol, parameters }: Model) =>
  Object.keys(protocol.rolesFor(parameters)),
);
const uncountedIn = memoize((model: Model) =>
  Object.entries(countedFaults(model)).flatMap(([name, isCounted]) => (isCounted ? [] : name)),
);

/**
 * Throws if a property names something that the model lacks, such as a role. The user never sees
 * this error: the replay of a real run then throws a detailed one, with a fix.
 */
function requireKnown(isKnown: boolean): void {
  if (!isKnown) throw new Error('A property asks for something that the model lacks.');
}

/**
 * The state with its unordered messages in reverse order, to test that a property doesn't depend on
 * that order. Only the messages of one queue have a definite order, and other searches list the
 * rest differently.
 */
function withQueuesReversed(model: Model, state: ReferenceState): ReferenceState {
  const queues = Map.groupBy(state.inFlight, (one) => {
    const index = queueIndex(model, { ...one, type: one.message.type });
    return index === undefined ? one : `${one.from} ${one.to} ${index}`;
  });
  return { ...state, inFlight: [...queues.values()].reverse().flat() };
}

/**
 * A copy of a state with concrete values in place of its placeholders for unknown times and
 * counters, in all data that properties see.
 */
export function filledState(
  state: ReferenceState,
  fill: ReturnType<Terms['filling']>,
): ReferenceState {
  const filled = (local: LocalState) => ({
    ...local,
    snapshot: withContext(local.snapshot, fill(local.snapshot.context)),
  });
  return {
    ...state,
    processes: state.processes.map((one) => ({
      ...one,
      state: filled(one.state),
      ...(one.shownTime && { shownTime: fill(one.shownTime) }),
    })),
    monitors: state.monitors.map(filled),
    inFlight: fill(state.inFlight),
    ...(state.loggedNowMax !== undefined && { loggedNowMax: fill(state.loggedNowMax) }),
  };
}
