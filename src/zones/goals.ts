// oxlint-disable typescript/unbound-method -- The functions of a view use no `this`, and serve as keys here.
import { TimerNames, type ReferenceState } from '../engine/reference/reference-steps.ts';
import { viewOfReference } from '../engine/reference/reference-view.ts';
import { stateWhileDown } from '../engine/reference/reference.ts';
import { vocabularyOf } from '../engine/statechart/chart.ts';
import type { LocalState } from '../engine/statechart/local-state.ts';
import { withContext } from '../engine/xstate.ts';
import { getOrMake, groupedBy, memoize } from '../maps.ts';
import { countedFaults } from '../protocol/faults.ts';
import type { Model, MonitorDeclaration } from '../protocol/model.ts';
import type { Property, PropertyKind } from '../protocol/property.ts';
import { queueIndex } from '../protocol/server.ts';
import type { MonitorView, View } from '../protocol/view.ts';
import { withoutClock } from '../protocol/without-clock.ts';
import { Cases, type Case } from './cases.ts';
import type { SymbolicSteps } from './local-steps.ts';
import type { ShapeGraph, StateShape, StepJudge } from './shapes.ts';
import { symbolsIn, type Terms } from './terms.ts';
import { constrained, nowIndex, type Zone } from './zone.ts';

const zoneKinds = [
  'invariant',
  'stepInvariant',
  'reachable',
  'deadlockFree',
] as const satisfies readonly PropertyKind[];

/** A property that zones can decide. */
export type ZoneProperty = Extract<Property, { readonly kind: (typeof zoneKinds)[number] }>;

/** Whether zones can decide a property of this kind. */
export function isZoneProperty(property: Property): property is ZoneProperty {
  return zoneKinds.some((kind) => kind === property.kind);
}

/** A part of a zone in which a counterexample or a witness ends, or in which a property throws an error. */
export interface ZoneGoal extends Pick<Case<unknown>, 'zone' | 'error'> {
  /** Present if a step is the violation: a further wait of this length, or with 0 the step into the zone. */
  readonly waitMs?: number | undefined;
  readonly guesses?: Case<unknown>['guesses'] | undefined;
}

type Predicate = (...views: View[]) => boolean;

/** Evaluates properties on zones. */
export class ZoneGoals {
  /** The number of calls of properties so far. */
  count = 0;
  /** The shapes in which the protocol may come to an end, as far as a property has asked. */
  readonly stuckShapes = new Set<StateShape>();
  /** The operations with which calls of properties have ended. A new one means that a property has read further. */
  readonly lastSites = new Set<unknown>();
  readonly #steps: SymbolicSteps;
  readonly #names: TimerNames;
  readonly #tick: number;
  readonly #stepInvariants: readonly (readonly [string, Predicate])[];
  readonly #counts = new Map<Predicate, number>();
  #messageReads = 0;
  readonly #casesOf = memoize((_: Predicate) => new WeakMap<StateShape, Cases<boolean | number>>());

  constructor({ time, properties }: Model, steps: SymbolicSteps) {
    this.#steps = steps;
    this.#names = new TimerNames(steps.model);
    this.#tick = time.tick ?? 1;
    this.#stepInvariants = Object.entries(properties).flatMap(([name, property]) =>
      property.kind === 'stepInvariant' ? [[name, property.holds] as const] : [],
    );
  }

  /** The goals of a property in a zone. Those of a step invariant on other steps than waits are in the edges. */
  find(
    property: ZoneProperty,
    graph: ShapeGraph,
    shape: StateShape,
    zone: Zone,
  ): readonly ZoneGoal[] {
    switch (property.kind) {
      case 'invariant':
        return this.partsWhere(property.holds, false, shape, zone);
      case 'reachable':
        return this.partsWhere(property.holds, true, shape, zone);
      case 'stepInvariant':
        return this.#steps.isTimed ? this.#violatingWaits(property.holds, shape, zone) : [];
      case 'deadlockFree': {
        const stuck = stuckParts(graph, shape, zone);
        if (stuck.length > 0) this.stuckShapes.add(shape);
        return stuck
          .flatMap((part) =>
            this.partsWhere(property.ends, false, shape, afterCountdowns(shape, part)),
          )
          .filter((part) => lastsForever(shape, part.zone));
      }
    }
  }

  /** The parts of a zone in which a predicate has a value, or throws an error. */
  partsWhere(
    predicate: Predicate,
    wanted: boolean,
    shape: StateShape,
    zone: Zone,
  ): readonly ZoneGoal[] {
    const parts = this.#split(predicate, shape, zone, () =>
      this.#ask(predicate, [this.#visible(shape.state)]),
    );
    return parts.filter(({ value }) => value !== !wanted);
  }

  readonly judge: StepJudge = (before, after) =>
    this.#stepInvariants.flatMap(([name, holds]) =>
      this.#ask(holds, [this.#visible(before), this.#visible(after)]) ? [] : name,
    );

  /** A wait counts as a step of one tick, and as one of a millisecond. */
  #violatingWaits(holds: Predicate, shape: StateShape, zone: Zone): readonly ZoneGoal[] {
    const [{ terms }, { state, variables, deadlines }] = [this.#steps, shape];
    const violates = (ms: number) => {
      const later = terms.add(terms.now.symbol, ms);
      if (this.#ask(holds, [this.#visible(state), this.#visible(state, ms)])) return false;
      const changesState =
        this.#steps.reporter.clock.isRead ||
        variables.filter(({ kind }) => kind === 'time').length > 1;
      return changesState && deadlines.every((at) => terms.isAtMost(later, variables[at]!.symbol));
    };
    return this.#split(holds, shape, zone, () => [this.#tick, 1].find(violates) ?? 0)
      .filter(({ value }) => value !== 0)
      .map((part) => ({ ...part, waitMs: part.value as number | undefined }));
  }

  #split(predicate: Predicate, shape: StateShape, zone: Zone, compute: () => boolean | number) {
    const cases = getOrMake(
      this.#casesOf(predicate),
      shape,
      () => new Cases(this.#steps.terms.decider, compute),
    );
    return cases.split(zone, shape.variables);
  }

  /** A state with the time, and with the contexts with which crashed processes would restart at that time. */
  #visible(state: ReferenceState, laterMs = 0): ReferenceState {
    const { model, reporter, isTimed } = this.#steps;
    reporter.clock.aheadMs = laterMs;
    try {
      const processes = state.processes.map((one) =>
        one.wake === undefined
          ? one
          : { ...one, state: stateWhileDown(model, state, one, one.wake.recovered) },
      );
      return isTimed
        ? { ...state, processes, loggedNowMax: reporter.time }
        : { ...state, processes };
    } finally {
      reporter.clock.aheadMs = 0;
    }
  }

  #ask(predicate: Predicate, states: readonly ReferenceState[]): boolean {
    const { model, reporter, terms } = this.#steps;
    const ask = (shown: readonly ReferenceState[]) => {
      reporter.viewFunctions.clear();
      const views = shown.map((state) => this.#viewOf(state));
      const { value, failure, used } = withoutClock(() =>
        reporter.call(predicate, undefined, views),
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
    // Properties run for each shape, so the second guard only follows some of their calls.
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

  /** A view whose functions a property may call, and which refuses what a check refuses. */
  #viewOf(state: ReferenceState): View {
    const { model, reporter, terms } = this.#steps;
    const onTime = () => void (reporter.clock.isRead = true);
    const view = viewOfReference(model, this.#names, state, {
      onTime,
      onMessages: () => void (this.#messageReads += 1),
    });
    const byName = <Given>(read: (name: Given) => unknown, require?: (name: Given) => void) =>
      reporter.viewFunctions.set(read, (...names: [Given]) => {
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
      adopt(process as MonitorView, model.processes[at]!);
      reporter.viewFunctions.set(process.ticksUntil, () => terms.giveUp('counts ticks'));
    }
    for (const monitor of model.monitors) adopt(view.monitor(monitor.id), monitor);
    for (const read of [view.process, view.inFlight, view.monitor]) byName(read as () => unknown);
    byName(view.reaches as (id: string) => boolean, view.process);
    Object.freeze(view.processes);
    byName(view.all, (role: string) => requireKnown(rolesOf(model).includes(role)));
    reporter.viewFunctions.set(view.count, (role: string, test: unknown) => {
      const all = reporter.call(view.all, view, [role]) as readonly unknown[];
      return all.filter((one) => reporter.operators.isTruthy(reporter.call(test, undefined, [one])))
        .length;
    });
    for (const name of uncountedIn(model))
      Object.defineProperty(view.faults, name, { get: () => requireKnown(false) });
    return view;
  }
}

const wordsOf = memoize(vocabularyOf);
const rolesOf = memoize(({ protocol, parameters }: Model) =>
  Object.keys(protocol.rolesFor(parameters)),
);
const uncountedIn = memoize((model: Model) =>
  Object.entries(countedFaults(model)).flatMap(([name, isCounted]) => (isCounted ? [] : name)),
);

/** The error with its fix comes from the replay of a real run. */
function requireKnown(isKnown: boolean): void {
  if (!isKnown) throw new Error('A property asks for something that the model lacks.');
}

/** Only the messages of one queue have a definite order. Other searches list the rest in another order than a shape does. */
function withQueuesReversed(model: Model, state: ReferenceState): ReferenceState {
  const queues = groupedBy(state.letters, (one) => {
    const index = queueIndex(model, { ...one, type: one.message.type });
    return index === undefined ? one : `${one.from} ${one.to} ${index}`;
  });
  return { ...state, letters: [...queues.values()].reverse().flat() };
}

/** The data of a state that properties see, at one point. */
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
    processes: state.processes.map((one) => ({ ...one, state: filled(one.state) })),
    monitors: state.monitors.map(filled),
    letters: fill(state.letters),
    ...(state.loggedNowMax !== undefined && { loggedNowMax: fill(state.loggedNowMax) }),
  };
}

/** The parts of a zone in which nothing makes progress, however long one waits, and in which each repair may lead to such a part. */
function stuckParts(
  graph: ShapeGraph,
  shape: StateShape,
  zone: Zone,
  repaired: readonly StateShape[] = [],
): readonly Zone[] {
  const { variables, deadlines, moves } = shape;
  if (deadlines.length > 0) return [];
  if (repaired.includes(shape)) return [zone];
  return moves.split(zone, variables).flatMap(({ value: all = [], zone: whole }) => {
    let parts = [whole];
    for (const move of all) {
      parts = parts
        .flatMap((part) => move.split(part, variables))
        .filter(
          ({ value: edges = [], zone: part }) =>
            lastsForever(shape, part) &&
            edges.every((edge) =>
              edge.role === 'repair'
                ? graph
                    .zonesAfter(part, edge)
                    .some(
                      (next) =>
                        stuckParts(graph, edge.target, next, [...repaired, shape]).length > 0,
                    )
                : edge.role === 'fault',
            ),
        )
        .map((one) => one.zone);
    }
    return parts.filter((part) => lastsForever(shape, part));
  });
}

/** The part of a lasting zone in which all held messages and timers are due. Until then, a tick still changes the state. */
function afterCountdowns({ variables }: StateShape, zone: Zone): Zone {
  return variables.reduce(
    (part, { kind, field }, at) =>
      kind === 'time' && field === '' ? constrained(part, at, nowIndex, 0)! : part,
    zone,
  );
}

/** Whether waiting never leaves a zone. */
function lastsForever({ variables }: StateShape, zone: Zone): boolean {
  return variables.every(
    (_, at) => at === nowIndex || zone[nowIndex * variables.length + at] === Infinity,
  );
}
