/**
 * From a path through the nodes to a run of the model. A class of sleeping states may have stood
 * for another member, so a process can need further steps to reach its next waypoint. And the real
 * network and faults may not allow the path at all.
 */
import { judges } from '../../engine/refinement.ts';
import type { Check } from '../../engine/explore/checks.ts';
import type { Action } from '../../engine/system/action.ts';
import {
  initialStates,
  packedState,
  slotsNow,
  stepsFrom,
  type SystemStep,
} from '../../engine/system/steps.ts';
import type { System } from '../../engine/system/system.ts';
import { sameSlots } from '../../engine/explore/transition-system.ts';
import { checkOf } from '../../engine/verdict/property-kinds.ts';
import { traceAlong, type Trace } from '../../engine/verdict/trace.ts';
import type { SafetyProperty } from '../../protocol/property.ts';
import { compileConstraint } from '../walks/run-stepper.ts';
import type { AlarmPath } from './alarm-paths.ts';
import type { LocalSteps, RoundStep } from './local-steps.ts';
import type { RoundModel, Waypoint } from './round-search.ts';

/** A process may try this many local states on its way to a waypoint. */
const detourStatesMax = 2000;

/** A step of a run, with the message that it handles, if any. */
interface Taken {
  readonly from: number;
  readonly step: RoundStep;
  readonly message: number | undefined;
}

/** Builds the runs that may violate one property. */
export class AlarmRuns {
  readonly #system: System;
  readonly #model: RoundModel;
  readonly #check: Check;
  readonly #isInside: ReturnType<typeof compileConstraint>;

  constructor(system: System, model: RoundModel, name: string) {
    const property = system.stateSlots.model.properties[name] as SafetyProperty;
    this.#system = system;
    this.#model = model;
    this.#check = checkOf(system, [name, property], judges);
    this.#isInside = compileConstraint(system);
  }

  /** A counterexample along a path. Undefined if none was found. */
  traceAlong(path: AlarmPath): Trace | undefined {
    const system = this.#system;
    const { steps } = this.#model;
    const initial = steps.starts().findIndex((start) => start.join() === path.start.join());
    const states = [slotsNow(system, initialStates(system)[initial]!)];
    const actions: Action[] = [];
    const wanted = neededSteps(new LooseRun(this.#model, path.start).follow(path.waypoints));
    for (let at = 0; !this.#isViolatedAtEnd(states); at += 1) {
      const isInside = this.#isInside?.(packedState(system, slotsNow(system, states.at(-1)!)), 0);
      const real =
        at < wanted.length && isInside !== false && this.#realStep(states.at(-1)!, wanted, at);
      if (real === false || real === undefined) return undefined;
      states.push(real.slots);
      actions.push(real.action);
    }
    return traceAlong(system.stateSlots.model, system, states, actions);
  }

  #isViolatedAtEnd(states: readonly Int32Array[]): boolean {
    const check = this.#check;
    const [last, before] = states
      .slice(-2)
      .map((slots) => slotsNow(this.#system, slots))
      .reverse();
    const pack = (slots: Int32Array) => packedState(this.#system, slots);
    if (check.kind !== 'step') return check.finds(pack(last!), 0);
    return (
      before !== undefined &&
      !sameSlots(before, last!) &&
      check.finds(pack(before), 0, pack(last!), 0)
    );
  }

  /** The step of the model that corresponds to a wanted one. */
  #realStep(slots: Int32Array, wanted: readonly Taken[], at: number): SystemStep | undefined {
    const system = this.#system;
    const { steps } = this.#model;
    const { step, message } = wanted[at]!;
    const process = steps.processOf(step.to);
    const { locals, declaration } = system.stateSlots.processes[process]!;
    const target = steps.tableLocalOf(step.to);
    const fitting = stepsFrom(system, slotsNow(system, slots)).filter(
      ({ id, action, slots: after }) => {
        if (!('process' in action) || action.process !== declaration.id) return false;
        const { local } = system.stateSlots.pair(process, after[process]!);
        const isAlike = step.isCrash
          ? action.kind === 'crash' && locals.keyOf(local) === locals.keyOf(target)
          : locals.chartStateOf(local) === locals.chartStateOf(target);
        return (
          isAlike &&
          (step.isCrash || system.moves.steps.actions.startedBy(id)?.trigger === step.trigger)
        );
      },
    );
    // Of the crashes within a step, the last has sent the most messages.
    if (step.isCrash) return step.trigger === undefined ? fitting.find(isWhole) : fitting.at(-1);
    const isNeededAgain =
      message !== undefined && wanted.slice(at + 1).some((one) => one.message === message);
    const whole = fitting.filter(({ action }) => action.kind !== 'crash');
    return whole.find(({ action }) => (action.kind === 'duplicate') === isNeededAgain) ?? whole[0];
  }
}

function isWhole({ action }: SystemStep): boolean {
  return !('during' in action);
}

/** A run in which each message can arrive any number of times. */
class LooseRun {
  readonly #taken: Taken[] = [];
  readonly #steps: LocalSteps;
  readonly #bounds: RoundModel['bounds'];
  readonly #locals: number[];
  readonly #sent = new Set<number>();
  readonly #observed = new Set<number>();

  constructor({ steps, bounds }: RoundModel, start: readonly number[]) {
    this.#steps = steps;
    this.#bounds = bounds;
    this.#locals = [...start];
    for (const local of start.filter((one) => steps.isUnstarted(one)))
      this.#apply(steps.ownSteps(local)[0]!);
  }

  /** The steps through the waypoints, up to the first that can't be reached. */
  follow(waypoints: readonly Waypoint[]): readonly Taken[] {
    for (const waypoint of waypoints) {
      this.#takeReplies();
      const detour = this.#wayTo(waypoint);
      if (detour === undefined) break;
      for (const one of detour) this.#take(one);
    }
    this.#takeReplies();
    return this.#taken;
  }

  #take(taken: Taken): void {
    this.#taken.push(taken);
    this.#apply(taken.step);
  }

  #apply({ to, effects }: RoundStep): void {
    this.#locals[this.#steps.processOf(to)] = to;
    for (const message of effects.sends) this.#sent.add(message);
    for (const observation of effects.observes) this.#observed.add(observation);
  }

  #addsNothing({ effects }: Waypoint): boolean {
    return (
      effects.sends.every((one) => this.#sent.has(one)) &&
      effects.observes.every((one) => this.#observed.has(one))
    );
  }

  /** Takes all steps that change no state, but emit something new. */
  #takeReplies(): void {
    for (let count = -1; count < this.#taken.length;) {
      count = this.#taken.length;
      for (const local of this.#locals.filter((one) => this.#bounds.includes(one)))
        for (const one of this.#stepsFrom(local))
          if (one.step.to === local && !this.#addsNothing(one.step)) this.#take(one);
    }
  }

  /** The fewest steps of one process to a waypoint, without a crash if that is possible. */
  #wayTo(waypoint: Waypoint): readonly Taken[] | undefined {
    const start = this.#locals[this.#steps.processOf(waypoint.to)]!;
    const { sends, observes } = waypoint.effects;
    if (start === waypoint.to && this.#addsNothing(waypoint) && observes.length === 0) return [];
    const isThere = ({ to, effects }: RoundStep) =>
      to === waypoint.to &&
      sends.every((one) => this.#sent.has(one) || effects.sends.includes(one)) &&
      observes.every((one) => effects.observes.includes(one));
    const way = this.#firstWay(start, isThere, false) ?? this.#firstWay(start, isThere, true);
    return way ?? (start === waypoint.to ? [] : undefined);
  }

  #firstWay(start: number, isThere: (step: RoundStep) => boolean, mayCrash: boolean) {
    const ways = new Map<number, readonly Taken[]>([[start, []]]);
    for (const [local, way] of ways) {
      if (ways.size > detourStatesMax || !this.#bounds.includes(local)) continue;
      for (const one of this.#stepsFrom(local).filter(({ step }) => mayCrash || !step.isCrash)) {
        if (isThere(one.step)) return [...way, one];
        if (way.length < detourStepsMax) ways.getOrInsertComputed(one.step.to, () => [...way, one]);
      }
    }
    return undefined;
  }

  #stepsFrom(from: number): readonly Taken[] {
    const steps = this.#steps;
    const { messageTable } = steps.stateSlots;
    const inbox = [...this.#sent].filter(
      (one) => messageTable.message(one).to === steps.processOf(from),
    );
    return [
      ...inbox.flatMap((message) =>
        steps.stepsOn(from, message).map((step) => ({ from, step, message })),
      ),
      ...steps.ownSteps(from).map((step) => ({ from, step, message: undefined })),
    ];
  }
}

/** A process may take this many steps before the one to its waypoint. */
const detourStepsMax = 5;

/** Leaves out the steps that only send messages which no later step needs. */
function neededSteps(all: readonly Taken[]): readonly Taken[] {
  const needed = new Set<number | undefined>();
  const firstSenders = new Map<number, Taken>();
  for (const one of all)
    for (const message of one.step.effects.sends) firstSenders.getOrInsert(message, one);
  const kept = all.toReversed().filter((one) => {
    const { to, effects } = one.step;
    const isNeeded =
      to !== one.from ||
      effects.observes.length > 0 ||
      effects.sends.some((message) => needed.has(message) && firstSenders.get(message) === one);
    if (isNeeded) needed.add(one.message);
    return isNeeded;
  });
  return kept.reverse();
}
