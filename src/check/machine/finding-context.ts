import type { BreadthFirst } from '../../engine/explore/breadth-first.ts';
import { sameSlots } from '../../engine/explore/transition-system.ts';
import type { MachineEvent, SingleMachine } from '../../protocol/machine.ts';
import type { Model } from '../../protocol/model.ts';
import { answerText } from '../../engine/statechart/answer.ts';
import { isAnswer } from './program-answers.ts';
import { labelOf, stimulusText, type Action } from '../../engine/system/action.ts';
import type { System } from '../../engine/system/system.ts';
import type { ExploredStates } from './explored-states.ts';
import { hasStandIn } from './stand-in.ts';
import type { SpecCoverage } from '../../searches/exercised-parts.ts';
import type { Growth } from '../../searches/growth.ts';
import { successorsOf } from '../../engine/system/steps.ts';
import { storedPath } from '../../engine/verdict/trace.ts';
import type { MachineFinding, MachineFindingKind } from './finding.ts';

/** What the findings are read from, besides the search. */
export interface Measured {
  readonly coverage: SpecCoverage;
  readonly growth: readonly Growth[];
}

/** The search of a machine, and the parts that it has exercised. */
export interface SearchedMachine extends Measured {
  readonly model: Model;
  readonly machine: SingleMachine;
  readonly system: System;
  readonly search: BreadthFirst;
}

/** The start of a finding. */
export function about(
  kind: MachineFindingKind,
  severity: MachineFinding['severity'],
  state: string | null,
): Pick<MachineFinding, 'kind' | 'severity' | 'state'> {
  return { kind, severity, state };
}

/** A searched machine, and what all findings need to know about it. */
export interface FindingContext extends SearchedMachine {
  readonly explored: ExploredStates;
  /** The types of the events whose payloads were generated. */
  readonly assumedTypes: ReadonlySet<string>;
  /** What the results depend on, if on anything: see {@link whyOpen}. */
  readonly whyOpen: string | undefined;
}

/** An event on the path to a state. */
interface PathEvent {
  /** A readable label: `rename(name=Ada)`, `after 1000`. */
  readonly text: string;
  /** Whether its payload may have been generated. */
  readonly isAssumed: boolean;
}

/** The events on the shortest path to a stored state. */
export function eventsTo(surroundings: FindingContext, state: number): readonly PathEvent[] {
  const { system, search } = surroundings;
  const path = storedPath(search, state);
  return path.slice(1).map((after, index) => {
    const before = path[index] as Int32Array;
    const step = successorsOf(system, before).find(({ slots }) => sameSlots(slots, after));
    return pathEvent(surroundings, (step as { action: Action }).action);
  });
}

/** A step as an event on a path. */
export function pathEvent(surroundings: FindingContext, action: Action): PathEvent {
  const { assumedTypes, machine, whyOpen: why } = surroundings;
  const text = machineEventText(action);
  switch (action.kind) {
    case 'stimulus':
      return { text, isAssumed: assumedTypes.has(action.event.type) };
    case 'timeout':
      return { text, isAssumed: false };
    case 'answer': {
      // A callback sends the same events as the program.
      const { type = '' } = (action.outcome === 'sends' ? action.value : {}) as { type?: string };
      const { outcome, value } = action;
      // An answer without a value is generated only if `undefined` is among the examples.
      const hasAnswers = Object.values(machine.assumed.actors ?? {}).some(
        (answers) => value !== undefined || answers[outcome]?.some((one) => one === undefined),
      );
      // Perhaps only its parent sends this event to a child.
      const isForChild = action.outcome === 'receives';
      return { text, isAssumed: hasAnswers || isForChild || assumedTypes.has(type) };
    }
    default:
      return { text, isAssumed: why !== undefined };
  }
}

/** What happens to a single machine: `rename(name=Ada)`, `after 1000`, `fetchUser fails`. */
export function machineEventText(action: Action): string {
  switch (action.kind) {
    case 'stimulus':
      return stimulusText(action.event);
    case 'timeout':
      return `after ${action.timer}`;
    case 'answer':
      return answerText(action);
    default:
      return labelOf(action);
  }
}

/** How many findings of a kind come with their path: finding one takes time in a large search. */
export const pathsMax = 20;

/** Whether any step of a machine, even its start, may depend on something that was generated or left out. */
export function isAllMadeUp(machine: SingleMachine): boolean {
  const { assumed, madeWith, unloaded, chart, lacksPayloads } = machine;
  if (lacksPayloads === true) return true;
  if (unloaded !== undefined && hasStandIn(chart)) return true;
  return assumed.input !== undefined || madeWith !== undefined;
}

/** Whether an event has a payload, apart from what the program answers meanwhile. */
export function hasPayload(event: MachineEvent): boolean {
  return Object.keys(event).some((field) => field !== 'type' && !isAnswer(field));
}

/** Clocks whose values make no difference: they only have to be unique. */
export const onlyIds = ['crypto.randomUUID()', 'crypto.getRandomValues()'];
