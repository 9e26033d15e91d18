import { isDeepStrictEqual } from 'node:util';
import { FaultlineError } from '../../base/errors.ts';
import type { EventData } from '../../engine/system/action.ts';
import { askProperty } from '../../engine/system/predicate.ts';
import { isTrueOfLasso } from '../../protocol/ltl.ts';
import type { MonitorDeclaration } from '../../protocol/model.ts';
import { workMax } from '../../protocol/order-search.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import type { Property } from '../../protocol/property.ts';
import type { View } from '../../protocol/view.ts';
import { chartWords } from './chart-instance.ts';
import { errorProperty } from './live-model.ts';
import type { MonitorMoment, HistoryLimits } from './live-monitor.ts';
import type { LiveRun } from './live-run.ts';
import { LiveView, notStarted, takeSnapshot, type RunSnapshot } from './live-view.ts';

/** A property, and its evaluation state in one run. */
interface Watched {
  readonly name: string;
  readonly property: Property;
  /** The index of the monitor that defines the property, or -1. */
  readonly monitor: number;
  /** Since which step a liveness property has been waiting for its goal. */
  waitsSince: number | undefined;
  /**
   * Whether a liveness property has been triggered, for example because the premise of a `leadsTo`
   * was true.
   */
  isTriggered: boolean;
  /**
   * For a temporal formula: the names of the predicates that were true in each state of the run.
   */
  readonly truths: (readonly string[])[];
}

/** Follows the monitors and properties along one live run. */
export class RunJudge {
  /** The first property that the run has violated. */
  violated: string | undefined;
  /** Whether the run has left the protocol's constraint. */
  isOutside = false;
  /** The properties that this run could have violated, and the goals that it has reached. */
  readonly judged = new Set<string>([errorProperty]);
  /**
   * The liveness properties that were still unmet when the run's final fault-free phase was
   * abandoned as too long.
   */
  undecided: readonly string[] = [];
  monitors: readonly MonitorMoment[];
  readonly historyLimits: HistoryLimits;
  /** The observations of the current step. */
  observations: EventData[] = [];
  /**
   * Whether the protocol has a constraint, or a property that reads processes directly instead of
   * through a monitor.
   */
  readonly readsProcesses: boolean;
  /** The states that were judged, if the run keeps them. */
  readonly views: View[] = [];
  readonly #run: LiveRun;
  #watched: readonly Watched[];
  #last: { readonly snapshot: RunSnapshot; readonly view: View } | undefined;

  constructor(run: LiveRun) {
    const { model } = run.live;
    this.#run = run;
    const { historyWorkMax = workMax, hasTime } = run.options;
    this.historyLimits = { workMax: historyWorkMax, hasTime, spent: 0 };
    this.monitors = run.live.monitors.map(({ start }) => start);
    const all = Object.entries(model.properties)
      .filter(([name]) => name !== errorProperty)
      .map(([name, property]) => ({
        name,
        property,
        monitor: findMonitor(model.monitors, name, property),
        waitsSince: property.kind === 'eventually' ? 0 : undefined,
        isTriggered: property.kind !== 'leadsTo' && property.kind !== 'ltl',
        truths: [],
      }));
    this.readsProcesses = all.some(({ monitor }) => monitor < 0) || !!model.protocol.constraint;
    this.#watched = all.filter(({ name }) => run.options.sought.includes(name));
  }

  /** Whether the run must end here. */
  get isOver(): boolean {
    return this.violated !== undefined || this.isOutside;
  }

  /** Passes an observation to all monitors. */
  observe(event: EventData): void {
    this.observations.push(event);
    this.monitors = this.#run.live.monitors.map((one, at) =>
      one.hear(this.monitors[at]!, event, this.historyLimits),
    );
  }

  /** Judges the state after a step. */
  judgeState(): void {
    const { constraint } = this.#run.live.model.protocol;
    const areAllDue = this.observations.length > 0 || this.#last === undefined;
    const due = this.#watched.filter(({ monitor }) => areAllDue || monitor < 0);
    if (this.observations.length > 0 || this.#run.options.isRecorded === true)
      this.observations = [];
    if (due.length === 0 && constraint === undefined) return;
    const snapshot = takeSnapshot(this.#run);
    const view = new LiveView(snapshot);
    for (const watched of due) this.#follow(watched, view, snapshot);
    this.isOutside = constraint !== undefined && ask('constraint', constraint, view) === false;
    this.#last = { snapshot, view };
    if (this.#run.options.keepsViews === true) this.views.push(view);
  }

  #follow(watched: Watched, view: View, snapshot: RunSnapshot): void {
    const { name, property } = watched;
    const last = this.#last;
    switch (property.kind) {
      case 'invariant':
        if (property.when !== undefined && ask(name, property.when, view) !== true) return;
        return this.#decide(watched, ask(name, property.holds, view));
      case 'stepInvariant': {
        if (last === undefined) return;
        const isTrue = ask(name, (after) => property.holds(last.view, after), view);
        if (isTrue === false && isSameSnapshot(last.snapshot, snapshot)) return;
        return this.#decide(watched, isTrue);
      }
      case 'reachable':
        if (ask(name, property.holds, view) !== true) return;
        this.judged.add(name);
        this.#watched = this.#watched.filter((other) => other !== watched);
        return;
      case 'deadlockFree':
        return this.#decide(watched, !this.#isStuck() || ask(name, property.ends, view));
      case 'ltl': {
        const results = Object.entries(property.where).map(
          ([atom, holds]) => [atom, ask(name, holds, view)] as const,
        );
        if (results.some(([, isTrue]) => isTrue === undefined)) return;
        watched.isTriggered = true;
        return void watched.truths.push(results.flatMap(([atom, isTrue]) => (isTrue ? atom : [])));
      }
      // These properties need all states of a model, so a single run can't judge them.
      case 'refines':
      case 'alwaysReachable':
        return;
      default:
        return this.#followGoal(watched, property, view);
    }
  }

  #followGoal(
    watched: Watched,
    property: Extract<Property, { readonly fairness: unknown; readonly holds: unknown }>,
    view: View,
  ): void {
    const { name } = watched;
    const isMet = ask(name, property.holds, view) === true;
    const phase = property.kind === 'alwaysEventually' ? property.phase : undefined;
    const wasMet = phase && this.#last && phase(this.#last.view) !== phase(view);
    if (isMet || wasMet === true) watched.waitsSince = undefined;
    if (property.kind === 'eventually') return;
    if (property.kind === 'leadsTo' && ask(name, property.whenever, view) !== true) return;
    watched.isTriggered = true;
    if (!isMet) watched.waitsSince ??= this.#run.steps.length;
  }

  #isStuck(): boolean {
    const { offers, processes } = this.#run;
    // Time alone may enable a stimulus.
    if (processes.some(({ output }) => output.isVolatile && !output.chart)) return false;
    const kinds = [
      'deliver',
      'timeout',
      'answer',
      'stimulus',
      'restart',
      'resume',
      'heal',
    ] as const;
    return kinds.every((kind) => offers.list(kind).every(({ isFailure }) => isFailure));
  }

  #decide({ name, monitor }: Watched, isTrue: boolean | undefined): void {
    if (isTrue === false) this.violated ??= name;
    if (isTrue !== undefined && this.monitors[monitor]?.hasHeard !== false) this.judged.add(name);
  }

  /**
   * The liveness properties that are waiting for their goal.
   *
   * @param cycleStep - A formula is evaluated as if the states since this step repeated forever.
   */
  listUnmet(isWanted = isAny, cycleStep = this.#run.steps.length): readonly Watched[] {
    return this.#watched.filter(({ property, truths, waitsSince, isTriggered }) => {
      if (!isTriggered || !isWanted(property)) return false;
      if (property.kind !== 'ltl') return waitsSince !== undefined;
      // Start the cycle right after a state with the same truth values as the last state. Closing
      // the cycle then adds no change that the run didn't have.
      const last = truths.length - 1;
      let at = Math.max(0, last - (this.#run.steps.length - cycleStep));
      while (truths[at]!.join() !== truths[last]!.join()) at += 1;
      return !isTrueOfLasso(property.formula, truths, Math.min(last, at + 1));
    });
  }

  /**
   * Judges liveness properties at the end of a period.
   *
   * @param firstStep - Goals that arose after this step needn't be met yet. In a system that is
   *   never idle, some request is always pending.
   */
  judgeLiveness(firstStep: number, isWanted = isAny): void {
    const unmet = this.listUnmet(isWanted, firstStep);
    for (const watched of this.#watched) {
      const { property, waitsSince = 0, isTriggered } = watched;
      if (!hasTrait(property, 'hasLasso') || !isTriggered || !isWanted(property)) continue;
      const isExcused = property.kind !== 'eventuallyAlways' && waitsSince > firstStep;
      this.#decide(watched, isExcused || !unmet.includes(watched));
    }
  }

  /** If all liveness goals are met, records those properties as judged and returns true. */
  acceptLiveness(firstStep: number): boolean {
    const areMet = this.listUnmet(isAny, firstStep).length === 0;
    if (areMet) this.judgeLiveness(firstStep);
    return areMet;
  }

  giveUpLiveness(): void {
    this.undecided = this.listUnmet().map(({ name }) => name);
  }
}

const isAny = (_: Property) => true;

/** The index of the monitor that defines a property, or -1. */
export function findMonitor(
  monitors: readonly MonitorDeclaration[],
  name: string,
  property: Property,
) {
  return monitors.findIndex(({ id, chart }) =>
    'phase' in property
      ? `${id}-hot` === name
      : id === name && chartWords(chart).tags.has('violation'),
  );
}

/** The result of a predicate. Undefined if it reads a program that hasn't started yet. */
function ask(name: string, holds: (view: View) => boolean, view: View): boolean | undefined {
  const result: unknown = askProperty(name, () => {
    try {
      return holds(view);
    } catch (error) {
      if (error === notStarted) return error;
      throw error;
    }
  });
  if (typeof result === 'boolean') return result;
  if (result === notStarted) return undefined;
  const problem = `The property "${name}" gave ${String(result)}, which is not a boolean.`;
  throw new FaultlineError('FL302', problem, 'return true or false.');
}

/** Whether a step has changed nothing that properties see, except for the time. */
function isSameSnapshot(before: RunSnapshot, after: RunSnapshot): boolean {
  const listParts = ({ processes, monitors, faults, partition, inFlight }: RunSnapshot) => [
    processes.map((one) => [one.context, one.output.chart?.state.key, one.starts, one.isPaused]),
    monitors.map(({ snapshot }): unknown => [snapshot.value, snapshot.context]),
    inFlight.length,
    faults,
    partition,
  ];
  const isStill = (message: object, at: number) => message === after.inFlight[at];
  return before.inFlight.every(isStill) && isDeepStrictEqual(listParts(before), listParts(after));
}
