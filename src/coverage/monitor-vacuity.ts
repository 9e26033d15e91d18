import { groupedBy } from '../maps.ts';
import { descriptorsOf } from '../engine/functions/event-types.ts';
import { parseFunction } from '../engine/functions/function-source.ts';
import { runFunctionsIn } from '../engine/functions/outer-variables.ts';
import { stepperOf, type Stepper } from '../engine/statechart/chart-stepper.ts';
import { matchesType } from '../engine/statechart/chart.ts';
import type { EventData } from '../engine/system/action.ts';
import type { MonitorStep, MonitorTable } from '../engine/system/monitor-table.ts';
import type { StateSlots } from '../engine/system/state-slots.ts';
import type { AbsentName } from '../engine/verdict/verdict.ts';
import { closestName, nearest } from '../protocol/nearest.ts';
import { confirmAbsent, spreadSample, WatchedCopies } from './absent-keys.ts';
import { contextsIn, sentTypes } from './found-values.ts';

/**
 * Finds why a monitor may not have been able to fail: it waits for an observation that no process makes, reads a field that
 * never exists, or has a tag that means nothing.
 *
 * @param index - That of the monitor, in the tables of a complete search.
 *
 * Cost: up to 400 steps of the monitor for each type of observation.
 */
export function absentForMonitor(stateSlots: StateSlots, index: number): readonly AbsentName[] {
  const monitor = stateSlots.monitors[index]!;
  const { chart, id } = monitor.declaration;
  const watched = {
    stateSlots,
    monitor,
    slot: stateSlots.monitorSlot(index),
    steps: monitor.steps,
    descriptors: [...new Set(descriptorsOf(chart.root))],
    // The stepper of the search must not get to know states with watched data.
    stepper: stepperOf(chart),
  };
  return [...unheardTypes(watched), ...absentFields(watched), ...unreadTags(watched)].map(
    (absent) => ({ ...absent, of: [id] }),
  );
}

interface Watched {
  readonly stateSlots: StateSlots;
  readonly monitor: MonitorTable;
  readonly slot: number;
  readonly steps: readonly MonitorStep[];
  /** The event types and wildcards that the monitor has transitions for. */
  readonly descriptors: readonly string[];
  readonly stepper: Stepper;
}

type Absent = Omit<AbsentName, 'of'>;

function unheardTypes(watched: Watched): readonly Absent[] {
  const { stateSlots, monitor, descriptors } = watched;
  const { observedTypes } = monitor;
  return descriptors
    .filter((name) => !observedTypes.some((type) => matchesType(name, type)))
    .filter((name) => !isRaised(watched, name))
    .flatMap((name): readonly Absent[] => {
      if (sentTypes(stateSlots).includes(name))
        return [{ kind: 'observation', name, nearest: null, isMessage: true }];
      if (!canEmit(stateSlots, name)) {
        const unheard = observedTypes.filter((type) => !descriptors.includes(type));
        const similar = nearest(name, observedTypes) ?? closestName(name, unheard);
        return [{ kind: 'observation', name, nearest: similar ?? null }];
      }
      return isAlarm(watched, name) ? [] : [{ kind: 'observation', name, nearest: null }];
    });
}

/** Whether the monitor has taken a transition for an event that it raises itself. */
function isRaised({ steps }: Watched, type: string): boolean {
  const parts = new Set([...new Set(steps.map(({ step }) => step.visited))].flat());
  return [...parts].some(({ name }) => `.${name.replace(/\[\d+\]$/, '')}`.endsWith(`.on.${type}`));
}

/** Whether the chart of a process names a type of event. Then the monitor hasn't misspelled it. */
function canEmit({ model }: StateSlots, type: string): boolean {
  return runFunctionsIn(model.processes.map(({ chart }) => chart)).some(
    (code) =>
      (code as { readonly event?: Partial<EventData> }).event?.type === type ||
      parseFunction(code)?.strings.includes(type),
  );
}

/** Whether an observation is a violation at once, whatever its fields are. A correct protocol never makes it. */
function isAlarm({ monitor, stepper }: Watched, type: string): boolean {
  const copies = new WatchedCopies();
  const step = stepper.onCopies(monitor.state(0), { kind: 'event', event: { type } }, copies);
  return step?.next.snapshot.hasTag('violation') === true && copies.missed.length === 0;
}

const watchedStepsMax = 400;

function absentFields(watched: Watched): readonly Absent[] {
  const { stateSlots, monitor, slot, steps, descriptors, stepper } = watched;
  // A wildcard may read a field that only some of its types have.
  const ruleFor = ({ type }: EventData) =>
    descriptors.includes(type) ? type : descriptors.find((name) => matchesType(name, type));
  const observations = groupedBy(monitor.observations, ruleFor);
  // A record can have an entry for some of the processes, or for some of the values that are observed.
  const data = new Set<unknown>([
    ...stateSlots.model.processes.map(({ id }) => id),
    ...monitor.observations.flatMap((event) => Object.values(event)),
  ]);
  return [...groupedBy(steps, ({ trigger }) => ruleFor(trigger.event))].flatMap(([rule, some]) => {
    if (rule === undefined) return [];
    const copies = new WatchedCopies();
    for (const { state, trigger } of spreadSample(some, watchedStepsMax)) {
      stepper.onCopies(state, trigger, copies);
    }
    return copies.missed.flatMap((missed): readonly Absent[] => {
      const isOfEvent = missed.root === 'event';
      if (data.has(missed.name) && (!isOfEvent || missed.path.length > 0)) return [];
      const values = isOfEvent ? observations.get(rule)! : contextsIn(stateSlots, slot);
      const absent = confirmAbsent(missed, values);
      if (absent === undefined) return [];
      const { name, known } = absent;
      const others = known.filter((key) => !isOfEvent || key !== 'type');
      const similar = closestName(name, others) ?? null;
      return [{ kind: 'field', name, nearest: similar, ...(isOfEvent && { observation: rule }) }];
    });
  });
}

/** The tags that look like `violation` or `hot`. Of a monitor without `violation`, all tags that no property reads. */
function unreadTags({ stateSlots, monitor, slot }: Watched): readonly Absent[] {
  const { tags } = monitor.vocabulary;
  const read = stateSlots.queries
    .flatMap(({ asked }) => [...asked.values()])
    .filter((question) => question.slot === slot && question.subject?.kind === 'tag')
    .map(({ subject }) => subject!.name);
  return [...tags]
    .filter((name) => !['violation', 'hot', 'cold', ...read].includes(name))
    .flatMap((name) => {
      const similar = /^hot+$/i.test(name) ? 'hot' : nearest(name.toLowerCase(), ['violation']);
      const meant = similar ?? (tags.has('violation') ? undefined : 'violation');
      return meant === undefined ? [] : ({ kind: 'tag', name, nearest: meant } as const);
    });
}
