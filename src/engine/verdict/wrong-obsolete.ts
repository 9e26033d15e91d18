import { FaultlineError } from '../../base/errors.ts';
import { Successors } from '../explore/transition-system.ts';
import { isSameData, jsonData } from '../../protocol/plain-data.ts';
import type { LocalState } from '../statechart/local-state.ts';
import { eventText, labelOf } from '../system/action.ts';
import { ObsoleteMessages, type DroppedAt, type MessageAt } from '../system/obsolete-messages.ts';
import type { NumberedStep } from '../system/process-table.ts';
import { System } from '../system/system.ts';
import { initialStates, slotKey, stepsFrom, stepWith } from '../system/steps.ts';
import { SpecError, traceAlong } from './trace.ts';
import { pathTo, searchGraph } from '../explore/graph-search.ts';
import { finish } from '../explore/pausable.ts';

/**
 * The maximum number of states to search for a trace in which a supposedly obsolete message has an
 * effect.
 */
const statesMax = 30_000;

/**
 * The error for an obsolete message whose delivery has an effect. It names the steps of the
 * receiver that lead there, and has a trace of the whole protocol if a short one exists.
 */
export function wrongDeclaration(system: System, wrong: DroppedAt): FaultlineError {
  let error: FaultlineError | undefined;
  try {
    error = errorWithTrace(system, wrong);
  } catch (other) {
    // Ignore errors in charts here, because the wrong `obsolete` declaration is reported first.
    if (!(other instanceof FaultlineError)) throw other;
  }
  return error ?? errorAbout(system, system.stateSlots.obsolete!, wrong);
}

function errorAbout(system: System, obsolete: ObsoleteMessages, wrong: DroppedAt): FaultlineError {
  const { processes, messageTable } = system.stateSlots;
  const steps: string[] = [];
  let first = wrong;
  for (; first.after !== undefined; first = first.after.earlier) {
    const { action } = first.after;
    if (action !== undefined) steps.unshift(`"${labelOf(system.action(action))}"`);
  }
  const table = processes[first.process]!;
  const { id, role } = table.declaration;
  const { from, ...message } = messageTable.message(first.message).event;
  const context = JSON.stringify(jsonData(table.local(first.local).state.snapshot.context));
  const when = steps.length === 0 ? 'in that state,' : `after ${steps.join(', ')},`;
  const effect = effectText(
    obsolete.delivery(wrong),
    processes[wrong.process]!.local(wrong.local).state,
  );
  return new FaultlineError(
    'FL409',
    `The role "${role}" declares ${eventText(message)} from ${String(from)} obsolete when ${id} has the context ${context}. But ${when} delivering the message ${effect}.`,
    'make "obsolete" return false for this message. An obsolete message must have no effect in this or any later state, even after a restart.',
  );
}

function effectText(outcome: NumberedStep | FaultlineError, before: LocalState): string {
  if (outcome instanceof FaultlineError) return `fails with ${outcome.code}`;
  const { next, emissions, timersStarted } = outcome.step;
  const changed = changedParts(before, next);
  const types = [...new Set(emissions.map(({ event }) => event.type))];
  const effects = [
    ...(changed.length > 0 ? [`changes ${changed.join(', ')}`] : []),
    ...(types.length > 0 ? [`sends ${types.join(', ')}`] : []),
  ];
  if (effects.length > 0) return effects.join(' and ');
  return timersStarted.length > 0 ? 'restarts a timer' : 'changes the process';
}

function changedParts(before: LocalState, after: LocalState): readonly string[] {
  type Parts = { readonly value: unknown; readonly context: Readonly<Record<string, unknown>> };
  const one = before.snapshot as Parts;
  const other = after.snapshot as Parts;
  const keys = Object.keys({ ...one.context, ...other.context });
  return [
    ...(isSameData(one.value, other.value) ? [] : ['the state']),
    ...keys
      .filter((key) => !isSameData(one.context[key], other.context[key]))
      .map((key) => `context.${key}`),
  ];
}

/** A state that the search for a trace has reached. */
interface Reached {
  readonly slots: Int32Array;
  /**
   * The receiver's local states since the message became obsolete. Undefined if the message isn't
   * in flight, or isn't obsolete yet.
   */
  readonly dropped: DroppedAt | undefined;
  readonly before: Reached | undefined;
}

/**
 * Looks for a shortest behavior of the protocol in which a message becomes obsolete, stays in
 * flight, and has an effect. There may be none: the steps of the receiver that refute the
 * declaration can belong to different behaviors.
 */
function errorWithTrace(reduced: System, wrong: MessageAt): SpecError | undefined {
  const { model, merging, messageTable, processes } = reduced.stateSlots;
  const system = new System(model, undefined, merging);
  const { stateSlots } = system;
  const obsolete = new ObsoleteMessages(stateSlots);
  const { process } = wrong;
  const { event, from } = messageTable.message(wrong.message);
  const message = stateSlots.messageTable.number(from, {
    ...event,
    to: processes[process]!.declaration.id,
  });
  const reach = (slots: Int32Array, before?: Reached, action?: number): Reached => {
    const here = { process, local: stateSlots.pair(process, slots[process]!).local, message };
    const earlier = before?.dropped;
    const isInFlight = stateSlots.itemsAt(process, slots[process]!).includes(message);
    let dropped: DroppedAt | undefined;
    if (isInFlight && earlier !== undefined) {
      dropped = earlier.local === here.local ? earlier : { ...here, after: { earlier, action } };
    } else if (isInFlight && obsolete.drops(here)) dropped = here;
    return { slots, dropped, before };
  };
  const sink = new Successors();
  const { nodes, goal } = finish(
    searchGraph({
      starts: initialStates(system).map((slots) => reach(slots)),
      successors: (before) =>
        stepsFrom(system, before.slots, sink).map(({ slots, id }) => reach(slots, before, id)),
      key: ({ dropped, slots }) => `${dropped === undefined} ${slotKey(slots)}`,
      isGoal: ({ dropped }, isNew) => isNew && dropped !== undefined && obsolete.hasEffect(dropped),
      isOverLimit: (count) => count >= statesMax,
    }),
  );
  if (goal === undefined || nodes.length >= statesMax) return undefined;
  const steps = stepsFrom(system, goal.slots, sink);
  const delivery = system.action(system.moves.steps.actions.message('deliver', message));
  const path = pathTo(goal).map(({ slots }) => slots);
  const last = stepWith(steps, delivery)!;
  const actions = [...traceAlong(model, system, path).steps, last].map(({ action }) => action);
  const trace = traceAlong(model, system, [...path, last.slots], actions);
  return new SpecError(errorAbout(system, obsolete, goal.dropped!), trace);
}
