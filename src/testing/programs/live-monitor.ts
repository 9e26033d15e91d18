import { FaultlineError } from '../../base/errors.ts';
import { hears, hearsIn, inMachine, isActorEffect } from '../../engine/statechart/chart.ts';
import { stepperOf } from '../../engine/statechart/chart-stepper.ts';
import { scopeFor } from '../../engine/statechart/compute-step.ts';
import type { LocalState } from '../../engine/statechart/local-state.ts';
import { explain, selfOf } from '../../engine/statechart/sandbox.ts';
import type { EventData } from '../../engine/system/action.ts';
import { monitorStart } from '../../engine/system/monitor-table.ts';
import { actionTypes, withContext } from '../../engine/xstate.ts';
import type { History } from '../../protocol/history.ts';
import {
  checkedReport,
  isAnsweredTwice,
  limitText,
  withReport,
  type HistoryRules,
} from '../../protocol/linearizable.ts';
import type { MonitorDeclaration } from '../../protocol/model.ts';
import { checkedChange, monitorRules } from '../../protocol/observer.ts';
import { searchOrder } from '../../protocol/order-search.ts';
import { ruleKeyFor } from '../../traces/simulation/call-history.ts';

type Snapshot = LocalState['snapshot'];

/** A monitor at one moment of a live run. */
export interface MonitorMoment {
  readonly id: string;
  readonly snapshot: Snapshot;
  /** Changes whenever the monitor leaves the states tagged `hot`. */
  readonly phase: 0 | 1;
  /** Whether the monitor has had a transition for any observation so far. */
  readonly hasHeard: boolean;
  /**
   * Why a `linearizable` monitor has given up its search, if it has. It then only records the
   * calls.
   */
  readonly whyUnknown?: string | undefined;
}

/** Limits the searches of `linearizable` monitors in one run. */
export interface HistoryLimits {
  /** The maximum work of one search. */
  readonly workMax: number;
  readonly hasTime: (() => boolean) | undefined;
  /** The work of all searches so far. */
  spent: number;
}

/**
 * A linearizability search checks the test's deadline after this much work, which takes a few
 * milliseconds.
 */
const workPerLook = 10_000;

/**
 * Takes the steps of a monitor in live runs.
 *
 * Unlike a search, it doesn't cache steps: the observations of programs hardly ever repeat, and the
 * cache would take half of a run's time.
 */
export class LiveMonitor {
  readonly start: MonitorMoment;
  readonly #chart: MonitorDeclaration['chart'];
  readonly #self: ReturnType<typeof selfOf>;
  readonly #isHeard = new Map<string, boolean>();

  /** @throws FaultlineError `FL107` or `FL2xx` for a chart that can't be a monitor. */
  constructor({ id, chart, input }: MonitorDeclaration) {
    const first = stepperOf(chart, { name: id }).step(undefined, { kind: 'start', input });
    const snapshot = inMachine(monitorStart(id, first).snapshot, chart);
    this.start = { id, snapshot, phase: 0, hasHeard: false };
    this.#chart = chart;
    this.#self = selfOf(chart, id);
    if (first.next.actors !== undefined) this.#refuse('uses an actor');
  }

  /**
   * The monitor's state after an observation. The monitor stops in any state tagged `violation`,
   * even in a transient state.
   */
  hear(before: MonitorMoment, event: EventData, limits: HistoryLimits): MonitorMoment {
    const { id, snapshot, phase } = before;
    const isHeard = this.#isHeard.getOrInsertComputed(event.type, () =>
      hears(this.#chart, event.type),
    );
    if (!isHeard || snapshot.status !== 'active' || snapshot.hasTag('violation')) return before;
    let passed: readonly Snapshot[];
    try {
      const own = monitorRules.get(this.#chart.config);
      if (own?.kind === 'history') return this.#extendHistory(own, before, event, limits);
      passed = this.#applyRule(snapshot, event) ?? this.#transition(snapshot, event);
    } catch (error) {
      throw explain({ chart: this.#chart, from: before, event }, error);
    }
    const next = passed.find((one) => one.hasTag('violation')) ?? passed.at(-1) ?? snapshot;
    const cools = snapshot.hasTag('hot') && !passed.every((one) => one.hasTag('hot'));
    return {
      id,
      snapshot: next,
      phase: cools ? ((1 - phase) as 0 | 1) : phase,
      hasHeard: before.hasHeard || next !== snapshot || hearsIn(snapshot, event.type),
    };
  }

  /** Filters a run's observations to those for which the monitor had a transition. */
  selectUsed<Observed extends { readonly event: EventData }>(all: readonly Observed[]): Observed[] {
    const limits = { workMax: 0, hasTime: undefined, spent: 0 };
    let moment = this.start;
    return all.filter(({ event }) => {
      moment = this.hear({ ...moment, hasHeard: false }, event, limits);
      return moment.hasHeard;
    });
  }

  /**
   * Takes the step of a `linearizable` monitor without its chart. The chart would search after each
   * call as well as each answer, and couldn't stop at the deadline.
   */
  #extendHistory(
    rules: HistoryRules,
    before: MonitorMoment,
    event: EventData,
    limits: HistoryLimits,
  ): MonitorMoment {
    const { snapshot } = before;
    const known = (snapshot.context as { readonly history: History }).history;
    const key = ruleKeyFor(rules, event.type);
    if (key === undefined) return before;
    const report = checkedReport(rules.says, event, rules.rules[key]!(event as never, known));
    const heard = { ...before, hasHeard: true };
    if (report === undefined) return heard;
    const refute = (history: History) => ({
      ...heard,
      snapshot: this.#chart.resolveState({ value: 'refuted', context: { history } }) as Snapshot,
    });
    if (isAnsweredTwice(known, report)) return refute(known);
    const history = withReport(known, report);
    const next = { ...heard, snapshot: withContext(snapshot, { history }) };
    // A new call needn't take effect, so only an answer can refute a history.
    if (!('answer' in report) || history === known || before.whyUnknown !== undefined) return next;
    let work = 0;
    let lookAt = workPerLook;
    const order = searchOrder(history, rules.table, (done) => {
      work = done;
      if (work < lookAt) return work <= limits.workMax;
      lookAt = work + workPerLook;
      return work <= limits.workMax && limits.hasTime?.() !== false;
    });
    limits.spent += Math.min(work, limits.workMax);
    if (order === 'none') return refute(history);
    if (order !== 'unknown') return next;
    return { ...next, whyUnknown: limitText(history, work <= limits.workMax) };
  }

  /**
   * A fast path for an `observer` rule that only changes the monitor's context. XState would take
   * ten times as long.
   */
  #applyRule(snapshot: Snapshot, event: EventData): readonly Snapshot[] | undefined {
    const own = monitorRules.get(this.#chart.config);
    if (own?.kind !== 'observer' || !Object.hasOwn(own.rules, event.type)) return undefined;
    const change = checkedChange(event, own.rules[event.type]!(snapshot.context, event as never));
    return change === false
      ? undefined
      : [withContext(snapshot, Object.assign({}, snapshot.context, change))];
  }

  /**
   * The states that the chart passes through on an event. As in a search, actions that are plain
   * functions don't run.
   */
  #transition(snapshot: Snapshot, event: EventData): readonly Snapshot[] {
    const scope = scopeFor(
      ({ type, params }) => {
        const isTimer =
          type === actionTypes.raise && (params as { delay?: number }).delay !== undefined;
        if (isTimer) this.#refuse('starts a timer');
        if (type === actionTypes.emit) this.#refuse('emits an event');
        if (isActorEffect(type)) this.#refuse('uses an actor');
      },
      this.#self.in(snapshot, () => undefined),
    );
    return this.#chart.microstep(snapshot, event, scope);
  }

  #refuse(what: string): never {
    const fix =
      'remove this from the monitor. A monitor only observes the protocol, so it may only change its own state.';
    throw new FaultlineError('FL107', `The monitor "${this.start.id}" ${what}.`, fix);
  }
}
