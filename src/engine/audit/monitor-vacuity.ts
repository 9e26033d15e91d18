import { descriptorsOf } from '../functions/event-types.ts';
import { parseFunction } from '../functions/function-source.ts';
import { runFunctionsIn } from '../functions/outer-variables.ts';
import { matchesType } from '../statechart/chart.ts';
import type { EventData } from '../system/action.ts';
import type { MonitorTable } from '../system/monitor-table.ts';
import type { StateSlots } from '../system/state-slots.ts';
import type { AbsentName } from '../verdict/verdict.ts';
import { closestName, nearest } from '../../protocol/nearest.ts';
import type { History } from '../../protocol/history.ts';
import type { HistoryRules, Told } from '../../protocol/linearizable.ts';
import { monitorRules } from '../../protocol/observer.ts';
import {
  confirmAbsent,
  isProbe,
  keyKindsIn,
  type AbsentKey,
  type KeyKinds,
} from './absent-keys.ts';
import {
  requireKnownNames,
  requirePossible,
  requirePossibleType,
  type KeyPlace,
} from './impossible-keys.ts';
import { callAgain, knownCalls, MissedKeys, repeaterOf, type RepeatStep } from './known-calls.ts';
import { Spelling } from './spelling.ts';
import { contextsIn, sentTypes } from './found-values.ts';

/**
 * Finds why a monitor may not have been able to fail: it waits for an observation that no process
 * makes, reads a field that never exists, has a tag that means nothing, or records a history
 * without answers.
 *
 * @param index - The monitor's index. `stateSlots` must come from a complete search.
 * @throws FaultlineError `FL310` for a name that can never exist.
 *
 * Cost: each distinct step of the monitor once more. There are far fewer of them than states.
 */
export function absentForMonitor(stateSlots: StateSlots, index: number): readonly AbsentName[] {
  const monitor = stateSlots.monitors[index]!;
  const { chart, id, input } = monitor.declaration;
  const watched = {
    stateSlots,
    monitor,
    slot: stateSlots.monitorSlot(index),
    steps: [...knownCalls(monitor)] as MonitorStep[],
    descriptors: [...new Set(descriptorsOf(chart.root))],
    repeat: repeaterOf(monitor),
    spelling: Spelling.of(stateSlots, input),
  };
  const unheard = unheardTypes(watched);
  for (const absent of unheard) requirePossibleType(stateSlots.model, `The monitor ${id}`, absent);
  const found = [...unheard, ...absentFields(watched), ...unreadTags(watched)];
  // Only report a history without answers if no misspelled name explains it.
  const causes = found.filter(({ kind }) => kind !== 'answer');
  return (causes.length > 0 ? causes : found).map((absent) => ({ ...absent, of: [id] }));
}

/** A known step of a monitor. Its trigger is always an observation. */
interface MonitorStep {
  readonly state: number;
  readonly trigger: { readonly kind: 'event'; readonly event: EventData };
}

interface Watched {
  readonly stateSlots: StateSlots;
  readonly monitor: MonitorTable;
  readonly slot: number;
  readonly steps: readonly MonitorStep[];
  /** The event types and wildcards that the monitor has transitions for. */
  readonly descriptors: readonly string[];
  readonly repeat: RepeatStep;
  readonly spelling: Spelling;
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
function isRaised({ monitor, steps }: Watched, type: string): boolean {
  const visited = steps.map(({ state, trigger }) => monitor.steps.get(state, trigger)!.visited);
  const parts = new Set([...new Set(visited)].flat());
  return [...parts].some(({ name }) => `.${name.replace(/\[\d+\]$/, '')}`.endsWith(`.on.${type}`));
}

/**
 * Whether the chart of some process mentions an event type. If so, the monitor hasn't misspelled
 * that type.
 */
function canEmit({ model }: StateSlots, type: string): boolean {
  return runFunctionsIn(model.processes.map(({ chart }) => chart)).some(
    (code) =>
      (code as { readonly event?: Partial<EventData> }).event?.type === type ||
      parseFunction(code)?.strings.includes(type),
  );
}

/**
 * Whether an observation of this type is an immediate violation, whatever its fields are. A correct
 * protocol never emits such an observation.
 */
function isAlarm({ monitor, repeat }: Watched, type: string): boolean {
  const copies = new MissedKeys();
  const step = repeat(monitor.state(0), { kind: 'event', event: { type } }, copies);
  return (
    step?.next.snapshot.hasTag('violation') === true &&
    ![...copies.paths].some((path) => !isProbe(path.at(-1)!))
  );
}

/**
 * Finds the fields that a monitor reads but that never exist, by repeating each of its steps on
 * data that records reads.
 */
function absentFields(watched: Watched): readonly Absent[] {
  const { stateSlots, monitor, slot, steps, descriptors, spelling } = watched;
  // As in XState, the longest matching wildcard handles an observation. Observations are grouped by
  // handler, because a wildcard's handler may read a field that only some of its types have.
  const wildcards = descriptors.toSorted((one, other) => other.length - one.length);
  const ruleFor = ({ type }: EventData) =>
    descriptors.includes(type) ? type : wildcards.find((name) => matchesType(name, type));
  const observations = Map.groupBy(monitor.observations, ruleFor);
  const { chart, id, input } = monitor.declaration;
  const ids = stateSlots.model.processes.map(({ id }) => id);
  const kinds = keyKindsIn(chart, () => [
    ids,
    input,
    monitor.observations,
    [...contextsIn(stateSlots, slot)],
  ]);
  const rules = monitorRules.get(chart.config);
  const repeatAll = () => {
    const reports: Report[] = [];
    const byRule = [...Map.groupBy(steps, ({ trigger }) => ruleFor(trigger.event))];
    const misses = byRule.flatMap(([rule, some]) => {
      if (rule === undefined) return [];
      const copies = new MissedKeys();
      for (const step of some) repeatStep(watched, step, { rule, copies, reports });
      return [...copies.paths].map((missed) => ({ rule, missed }));
    });
    return { reports, misses };
  };
  const { reports, misses } = repeatAll();
  const ofRules = misses.flatMap(({ rule, missed }) => {
    const isOfEvent = missed[0] === 'event';
    const values = () => (isOfEvent ? observations.get(rule)! : contextsIn(stateSlots, slot));
    const absent = confirmAbsent(missed, values, { ...kinds, spelling });
    // One function may handle several types, and read a field that only some of them have.
    const place = isOfEvent
      ? { holder: `no observation "${rule}"`, types: descriptors }
      : { holder: `no context of ${id}`, owners: [id] };
    return absentField(watched, absent, place).map((one) =>
      isOfEvent ? { ...one, observation: rule } : one,
    );
  });
  const code = rules === undefined ? chart : rules.rules;
  requireKnownNames(stateSlots.model, spelling, {
    reader: `The monitor ${id}`,
    declaration: code,
    call: repeatAll,
  });
  if (rules?.kind !== 'history') return ofRules;
  return [...ofRules, ...absentInHistory(watched, rules, reports, kinds)];
}

type Report = Told<unknown, unknown>;

/**
 * Repeats a monitor's step on data that records reads. If the monitor was declared by rules, it
 * only calls the user's rule, which is much faster than a whole step.
 */
function repeatStep(
  { monitor, repeat }: Watched,
  { state: index, trigger }: MonitorStep,
  { rule, copies, reports }: { rule: string; copies: MissedKeys; reports: Report[] },
): void {
  const state = monitor.states.stateAt(index);
  const given = monitorRules.get(monitor.declaration.chart.config);
  if (given === undefined) return void repeat(state, trigger, copies);
  if (state.snapshot.hasTag('violation')) return;
  const context = state.snapshot.context as { readonly history: History };
  const { event } = copies.read({ event: trigger.event });
  if (given.kind === 'observer') {
    return callAgain(() => given.rules[rule]!(copies.read({ context }).context, event as never));
  }
  callAgain(() => given.rules[rule]!(event as never, context.history));
  const report = given.rules[rule]!(trigger.event as never, context.history);
  if (report !== undefined) reports.push(report);
}

/**
 * Audits a `linearizable` monitor. It reports a history without answers, which is trivially
 * linearizable, or else the nonexistent fields that the sequential object reads.
 */
function absentInHistory(
  watched: Watched,
  { object, table }: HistoryRules,
  reports: readonly Report[],
  given: KeyKinds,
): readonly Absent[] {
  if (!reports.some((report) => 'answer' in report))
    return [{ kind: 'answer', name: 'answer', nearest: null }];
  const calls = new Set(reports.flatMap((report) => ('call' in report ? [report.call] : [])));
  const invocations = table.invocationsOf([...calls]);
  const copies = new MissedKeys();
  for (const invocation of invocations) {
    const { state, call } = copies.read(invocation);
    callAgain(() => object.invoke(state, call));
  }
  const own = keyKindsIn(object, () => invocations);
  const kinds = { ...given, isValue: (name: string) => given.isValue(name) || own.isValue(name) };
  return [...copies.paths].flatMap((missed) => {
    const argument = missed[0] as 'state' | 'call';
    const values = () => invocations.map((one) => one[argument]);
    const absent = confirmAbsent(missed, values, kinds);
    // Tolerate a missing field of a call: a sequential object often implements a whole API, and a
    // model uses only some options of its requests.
    const isOption = argument === 'call' && missed.length > 2 && absent?.similar === undefined;
    if (isOption) return [];
    const judged = absent && { ...absent, mayBeOptional: absent.similar === undefined };
    const place = { holder: `no ${argument} of "invoke"` };
    return absentField(watched, judged, place).map((one) => ({ ...one, argument }));
  });
}

/**
 * Turns a key that a monitor reads but that never exists into a finding.
 *
 * @throws FaultlineError `FL310` if the field can never exist.
 */
function absentField(
  { stateSlots, monitor, spelling }: Watched,
  absent: AbsentKey | undefined,
  place: KeyPlace,
): readonly Absent[] {
  if (absent === undefined) return [];
  const { name, known, similar, path, beside, mayBeOptional } = absent;
  const others = known.filter((key) => key !== 'type');
  const nearest = similar ?? closestName(name, others) ?? null;
  const reader = `The monitor ${monitor.declaration.id}`;
  if (!mayBeOptional)
    requirePossible(stateSlots.model, spelling, { ...place, reader, path, known: beside, nearest });
  return [{ kind: 'field', name, nearest }];
}

/**
 * The tags of a monitor that no property reads and that look like a misspelled `violation` or
 * `hot`. If the monitor has no `violation` tag, all tags that no property reads.
 */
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
