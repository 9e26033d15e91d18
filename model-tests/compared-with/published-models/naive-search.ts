import type { Protocol } from '#faultline';
import { modelOf } from '#faultline';
import { Reference, type ReferenceState } from '#faultline/internal';
import { matchesState, type StateValue } from 'xstate';

/** A state as plain data. */
type StateRecord = ReturnType<Reference['record']>;
type GivenParameters = Readonly<Record<string, unknown>>;
type ViewOfState = Parameters<NonNullable<Protocol['constraint']>>[0];

/** The result of a search that takes one action and one local step at a time. */
export interface Found {
  /** Distinct states, generated states and depth, as TLC counts them. */
  readonly counts: readonly number[];
  /** Every state within the constraint. */
  readonly states: readonly StateRecord[];
  /** Every transition between two of these states. */
  readonly transitions: readonly (readonly [before: StateRecord, after: StateRecord])[];
}

/**
 * Visits every reachable state within the constraint in breadth-first order, with the naive
 * interpreter.
 *
 * Cost: that of {@link naiveCounts}, plus the memory for every transition.
 */
export function naiveSearch(protocol: Protocol, parameters: GivenParameters): Found {
  const states: StateRecord[] = [];
  const transitions: (readonly [StateRecord, StateRecord])[] = [];
  const counts = naiveCounts(protocol, { parameters }, (state, inside, reference) => {
    const before = reference.record(state);
    states.push(before);
    transitions.push(...inside.map((after) => [before, reference.record(after)] as const));
  });
  return { counts, states, transitions };
}

/**
 * Counts every reachable state within the constraint, with the naive interpreter: each local step
 * is recomputed wherever it is taken.
 *
 * @param visit - Called with every state and its successors within the constraint.
 * @returns Distinct states, generated states and depth, as TLC counts them.
 *
 * Cost: some 30 µs for each action that might be enabled.
 */
export function naiveCounts(
  protocol: Protocol,
  choices: NonNullable<Parameters<typeof modelOf>[1]>,
  visit: (
    state: ReferenceState,
    inside: readonly ReferenceState[],
    reference: Reference,
  ) => void = () => undefined,
): readonly number[] {
  const model = modelOf(protocol, choices);
  const reference = new Reference(model);
  const { constraint } = protocol;
  // A state outside the constraint is never counted, however often it is reached.
  const outside = new Set<string>();
  const seen = new Set<string>();
  const reached = (state: ReferenceState) => {
    const key = reference.key(state);
    if (seen.has(key)) return { state, isInside: true, isNew: false };
    if (outside.has(key)) return { state, isInside: false, isNew: false };
    const isInside = constraint?.(viewOf(reference.record(state), model.parameters)) ?? true;
    (isInside ? seen : outside).add(key);
    return { state, isInside, isNew: isInside };
  };
  const newOf = (states: readonly ReturnType<typeof reached>[]) =>
    states.filter(({ isNew }) => isNew).map(({ state }) => state);
  const starts = reference.starts();
  let generated = starts.length;
  let depth = 0;
  for (let level = newOf(starts.map(reached)); level.length > 0; depth += 1) {
    level = level.flatMap((state) => {
      const successors = reference.successors(state).map(({ state: after }) => reached(after));
      generated += successors.length;
      const inside = successors.filter(({ isInside }) => isInside);
      visit(
        state,
        inside.map(({ state: after }) => after),
        reference,
      );
      return newOf(inside);
    });
  }
  return [seen.size, generated, depth];
}

/** The part of a view that these constraints use: states, contexts and the number of messages. */
function viewOf(
  { processes: records, messages }: StateRecord,
  parameters: ViewOfState['parameters'],
): ViewOfState {
  const processes = records.map((record) => ({
    ...record,
    matches: (state: StateValue) => record.alive && matchesState(state, record.state as StateValue),
  }));
  return {
    parameters,
    process: (id: string) => processes.find((process) => process.id === id),
    all: (role: string) => processes.filter((process) => process.role === role),
    inFlight: (type: string) => messages.filter((message) => message.type === type),
  } as unknown as ViewOfState;
}
