/**
 * The `View` that a property gets in a search. It reads a state of integers and records each read,
 * so that the search can reuse the property's result for all states with the same values in these
 * places.
 */
import { FaultlineError } from '../../base/errors.ts';
import { allFaultKinds, faultKinds, isCounted } from '../../protocol/faults.ts';
import { recordedFaults, wrongClockTest } from '../../protocol/premises.ts';
import type { Model } from '../../protocol/model.ts';
import type { FaultCounts, MonitorView, ProcessView, View } from '../../protocol/view.ts';
import { isProvedPure } from '../functions/side-effects.ts';
import { isClockWrong, monitorView, processView, source, timeIn } from './chart-views.ts';
import { inFlight } from './in-flight.ts';
import { listingGetters } from './own-getters.ts';
import type { Showing } from './forms/property-values.ts';
import { answered, question, unknownName, type Seen } from './questions.ts';
import { overBudgetTest } from '../../protocol/budgets.ts';

/**
 * The view of a state that a property receives. Each read is reported to `seen.ask` before its
 * value is returned.
 *
 * Create a new view for each evaluation, because a memoized selector assumes that the same object
 * means the same state.
 */
export function viewOf(seen: Seen): View {
  return listingGetters(new ViewOfState(seen));
}

interface StateSource {
  readonly seen: Seen;
  readonly processAt: (slot: number) => ProcessView;
  processes: readonly ProcessView[] | undefined;
}

class ViewOfState implements View {
  readonly [source]: StateSource;
  readonly parameters: View['parameters'];
  readonly process: View['process'];
  readonly all: View['all'];
  readonly count: View['count'];
  readonly inFlight: View['inFlight'];
  readonly monitor: View['monitor'];
  readonly reaches: View['reaches'];

  constructor(seen: Seen) {
    const { stateSlots } = seen;
    const { model } = stateSlots;
    // The views of processes are made on demand, because most properties read few of them.
    const made: ProcessView[] = [];
    const processAt = (slot: number) =>
      (made[slot] ??= (seen.processView ?? processView)(seen, slot));
    const monitors: MonitorView[] = [];
    this[source] = { seen, processAt, processes: undefined };
    this.parameters = model.parameters;
    // These functions go into variables first. V8 allocates a function in the old generation of the
    // heap if it is assigned directly to a property.
    const process: View['process'] = (id: string) =>
      processAt(indexOf('process', model.processes, id)) as never;
    const all: View['all'] = (role: string) =>
      tallying(seen, slotsOfRole(model, role).map(processAt)) as never;
    const count: View['count'] = (role: string, test) => countOf(this[source], role, test as never);
    const monitor: View['monitor'] = (name: string) => {
      const index = indexOf('monitor', model.monitors, name);
      const slot = stateSlots.monitorSlot(index);
      return (monitors[index] ??= monitorView(seen, stateSlots.monitors[index]!, slot));
    };
    this.process = process;
    this.all = all;
    this.count = count;
    this.inFlight = inFlight.bind(undefined, seen) as never;
    this.monitor = monitor;
    this.reaches = reaches.bind(undefined, seen);
  }

  get processes(): View['processes'] {
    const { seen, processAt } = this[source];
    const { processes } = seen.stateSlots;
    return (this[source].processes ??= Object.freeze(
      tallying(
        seen,
        processes.map((_, slot) => processAt(slot)),
      ),
    ));
  }

  get messages(): View['messages'] {
    return inFlight(this[source].seen, undefined) as never;
  }

  get faults(): FaultCounts {
    const { seen } = this[source];
    return countedFaults(seen.stateSlots.model, faultsOf(seen));
  }

  get now(): number {
    return timeIn(this[source].seen, 0, 'true', ({ time }) => time);
  }

  [wrongClockTest](): boolean {
    const { seen } = this[source];
    return seen.stateSlots.processes.some((_, slot) => isClockWrong(seen, slot));
  }

  [overBudgetTest](): boolean {
    const { seen } = this[source];
    const { stateSlots } = seen;
    const { environmentSlot: slot, faults, propertyValues } = stateSlots;
    if (slot < 0) return false;
    const numberFor = (value: number) => propertyValues.numberOf(faults.isOverBudget(value));
    const asked = question(stateSlots, slot, 'over budget', () => ({ numberFor }));
    return answered(seen, asked) as boolean;
  }
}

/** The number of processes of a role that pass a test. */
function countOf(
  { seen, processAt }: StateSource,
  role: string,
  test: (process: ProcessView) => boolean,
): number {
  const slots = slotsOfRole(seen.stateSlots.model, role);
  const passes = (slot: number, showing?: Showing) => {
    const { order, constants, readsOnce = false } = seen;
    seen.order = showing?.order ?? order;
    seen.constants = showing?.constants ?? constants;
    seen.readsOnce = false;
    try {
      return test(processAt(slot));
    } finally {
      seen.order = order;
      seen.constants = constants;
      seen.readsOnce = readsOnce;
    }
  };
  if (seen.tally !== undefined && (seen.hasPureTests === true || isProvedPure(test))) {
    return seen.tally.count(test, slots.length, (index) => passes(slots[index]!));
  }
  const answer = seen.count?.({ side: seen.side, slots, test, passes });
  return answer ?? slots.filter((slot) => passes(slot)).length;
}

type ProcessTest = (process: ProcessView, index: number, all: ProcessView[]) => unknown;

/**
 * Overrides `every`, `some` and `filter` on a list of processes, so that the result of a pure test
 * is cached for each process separately: see `Tally`.
 */
function tallying(seen: Seen, processes: ProcessView[]): ProcessView[] {
  const { tally } = seen;
  if (tally === undefined) return processes;
  const method = (name: 'every' | 'some' | 'filter') => ({
    value(this: ProcessView[], test: ProcessTest, owner?: unknown) {
      const tallied: ProcessTest = (...given) => {
        const { readsOnce = false } = seen;
        // The cache of reads is off within the test, because the test's questions are recorded
        // apart from those of the property.
        seen.readsOnce = false;
        try {
          return tally.count(test, 1, () => Boolean(test.apply(owner, given))) === 1;
        } finally {
          seen.readsOnce = readsOnce;
        }
      };
      const passes = seen.hasPureTests === true || isProvedPure(test) ? tallied : test;
      if (name !== 'filter') return Array.prototype[name].call(this, passes, owner);
      return tallying(seen, Array.prototype.filter.call(this, passes, owner) as ProcessView[]);
    },
  });
  return Object.defineProperties(processes, {
    every: method('every'),
    some: method('some'),
    filter: method('filter'),
  });
}

/** @throws FaultlineError `FL301` for an unknown role. */
function slotsOfRole({ processes, protocol, parameters }: Model, role: string): readonly number[] {
  const slots: number[] = [];
  for (const [slot, process] of processes.entries()) if (process.role === role) slots.push(slot);
  if (slots.length > 0) return slots;
  const roles = Object.keys(protocol.rolesFor(parameters));
  return roles.includes(role) ? [] : unknownName('role', role, roles);
}

/**
 * The index of the process or monitor with a name.
 *
 * @throws FaultlineError `FL301` if there is none.
 */
function indexOf(kind: string, all: readonly { readonly id: string }[], name: string): number {
  const index = all.findIndex(({ id }) => id === name);
  if (index >= 0) return index;
  return unknownName(
    kind,
    name,
    all.map(({ id }) => id),
  );
}

/**
 * Whether no partition blocks messages between two processes.
 *
 * @throws FaultlineError `FL301` when a process does not exist.
 */
function reaches(seen: Seen, from: string, to: string): boolean {
  const { stateSlots } = seen;
  const sender = indexOf('process', stateSlots.model.processes, from);
  const receiver = indexOf('process', stateSlots.model.processes, to);
  const slot = stateSlots.environmentSlot;
  if (slot < 0) return true;
  const numberFor = (value: number) =>
    stateSlots.propertyValues.numberOf(
      !stateSlots.isCut(stateSlots.faults.partition(value), sender, receiver),
    );
  return answered(
    seen,
    question(stateSlots, slot, `reaches ${from} ${to}`, () => ({ numberFor })),
  ) as boolean;
}

/**
 * The counts of faults. Reading a count that the states don't record throws an error, instead of
 * giving a wrong 0.
 */
function countedFaults(model: Model, counts: FaultCounts): FaultCounts {
  const uncounted = allFaultKinds.filter((kind) => !isCounted(model, kind));
  if (uncounted.length === 0) return counts;
  const refusals = uncounted.map((kind) => {
    const { counter, path } = faultKinds[kind];
    const refuse = (): never => {
      throw new FaultlineError(
        'FL301',
        `A property asks for "view.faults.${counter}", but faults are counted only if they have a limit, and ${path} has none.`,
        `set "max" of ${path} to a number, or "total" in faults.`,
      );
    };
    return [counter, { get: refuse, enumerable: false }] as const;
  });
  return Object.defineProperties(
    { ...counts },
    { ...Object.fromEntries(refusals), [recordedFaults]: { value: counts } },
  );
}

/** The faults so far. Cheaper than creating a whole view. */
export function faultsOf(seen: Seen): FaultCounts {
  const { stateSlots } = seen;
  const { environmentSlot: slot, faults, propertyValues } = stateSlots;
  if (slot < 0) return faults.counts(0);
  const numberFor = (value: number) => propertyValues.numberOf(faults.counts(value));
  stateSlots.areFaultsRead = true;
  return answered(
    seen,
    question(stateSlots, slot, 'faults', () => ({ numberFor })),
  ) as FaultCounts;
}
