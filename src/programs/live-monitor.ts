import { FaultlineError } from '../errors.ts';
import { hears, hearsIn, inMachine, isActorEffect } from '../engine/statechart/chart.ts';
import { stepperOf } from '../engine/statechart/chart-stepper.ts';
import { scopeFor } from '../engine/statechart/compute-step.ts';
import type { LocalState } from '../engine/statechart/local-state.ts';
import { explain, selfOf } from '../engine/statechart/sandbox.ts';
import type { EventData } from '../engine/system/action.ts';
import { monitorStart } from '../engine/system/monitor-table.ts';
import { actionTypes, withContext } from '../engine/xstate.ts';
import { getOrMake } from '../maps.ts';
import type { MonitorDeclaration } from '../protocol/model.ts';
import { checkedChange, monitorRules } from '../protocol/observer.ts';

type Snapshot = LocalState['snapshot'];

/** A monitor at one moment of a live run. */
export interface MonitorMoment {
  readonly id: string;
  readonly snapshot: Snapshot;
  /** Changes whenever the monitor leaves the states tagged `hot`. */
  readonly phase: 0 | 1;
  /** Whether it has had a transition for some observation. */
  readonly hasHeard: boolean;
}

/**
 * Takes the steps of a monitor in live runs.
 *
 * A search numbers each state of a monitor, so that it never takes a step twice. The observations of programs hardly ever
 * repeat, and numbering them would take half of the time of a run.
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

  /** The monitor after an observation. It stays in a violation, even in one that it would only pass. */
  hear(before: MonitorMoment, event: EventData): MonitorMoment {
    const { id, snapshot, phase } = before;
    const isHeard = getOrMake(this.#isHeard, event.type, () => hears(this.#chart, event.type));
    if (!isHeard || snapshot.status !== 'active' || snapshot.hasTag('violation')) return before;
    let passed: readonly Snapshot[];
    try {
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

  /** The step of an `observer` that only changes its memory. XState would take ten times as long. */
  #applyRule(snapshot: Snapshot, event: EventData): readonly Snapshot[] | undefined {
    const own = monitorRules.get(this.#chart.config);
    if (own?.kind !== 'observer' || !Object.hasOwn(own.rules, event.type)) return undefined;
    const change = checkedChange(event, own.rules[event.type]!(snapshot.context, event as never));
    return change === false
      ? undefined
      : [withContext(snapshot, Object.assign({}, snapshot.context, change))];
  }

  /** The states that the chart passes. As in a search, actions that are plain functions don't run. */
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
    const fix = 'let a monitor only change its own state: it is no part of the protocol.';
    throw new FaultlineError('FL107', `The monitor "${this.start.id}" ${what}.`, fix);
  }
}
