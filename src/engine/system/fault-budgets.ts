/**
 * Counts faults, stimuli and timeouts against their budgets. The counts are part of the state, as
 * the value of the environment slot.
 */
import {
  allFaultKinds,
  budgetOf,
  faultCounts,
  isCounted,
  isInScope,
  limitOf,
  type FaultKind,
} from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import type { FaultCounts } from '../../protocol/view.ts';
import { disabled } from './slot-tables.ts';
import { Interner } from './interner.ts';
import {
  listBudgets,
  noteExceeded,
  type Budgets,
  type SourceBudget,
} from '../../protocol/budgets.ts';

/** An event that can change the fault counts: a fault, or the restart of a crashed process. */
export type FaultUse = FaultKind | 'restart';

/** A limit on the number of faults. */
interface Counter {
  /** The limited fault; undefined for the total of all faults. */
  readonly use: FaultKind | undefined;
  /** The index of the process to which the limit applies; undefined for all processes together. */
  readonly process: number | undefined;
  readonly max: number;
  /** Present if the count stays at `max` when more faults occur, instead of forbidding them. */
  readonly saturates?: true;
  /**
   * Present if the counter limits nothing, and instead counts the ticks of drift that make up one
   * clock error. It wraps around at `max`.
   */
  readonly wraps?: true;
}

/** The budget of one process for one stimulus or timer. */
interface WorkCounter extends SourceBudget {
  readonly process: number;
}

/** The faults, stimuli and timeouts so far. Only counts that some limit depends on are recorded. */
interface FaultRecord {
  /** The number of faults for each counter. */
  readonly counts: readonly number[];
  /**
   * For each budget of a stimulus or timer, the number of steps that have used it. The count stops
   * at one above the budget.
   */
  readonly spent: readonly number[];
  /** The number of processes that are down. Always 0 when no limit is set. */
  readonly down: number;
  /** The active partition, counted from 1, or 0 for none. */
  readonly partition: number;
}

/**
 * Numbers the values of the fault record: the faults and the work used from each budget, and the
 * active partition.
 *
 * Faults without a budget are not counted, because a count would split otherwise equal states.
 * Faults that the model lists in `flagged` are counted up to 1.
 */
export class FaultBudgets {
  readonly #records = new Interner<string, FaultRecord>();
  readonly counters: readonly Counter[];
  readonly workCounters: readonly WorkCounter[];
  readonly #budgets: Budgets | undefined;
  readonly #atOnce: number;
  readonly #partitions: boolean;

  constructor(model: Model) {
    const { crash, partition } = model.faults;
    this.counters = countersOf(model);
    this.#budgets = model.budgets;
    this.#atOnce = limitOf(crash) > 0 ? (crash?.atOnce ?? Infinity) : Infinity;
    this.#partitions = limitOf(partition) > 0;
    this.workCounters = listBudgets(model.budgets).flatMap(({ role, name, max }) =>
      model.processes.flatMap((one, process) =>
        one.role === role ? { process, role, name, max } : [],
      ),
    );
    const spent = this.workCounters.map(() => 0);
    this.numberOf({ counts: this.counters.map(() => 0), spent, down: 0, partition: 0 });
  }

  /**
   * Whether states must track counts of faults, stimuli or timeouts, the number of crashed
   * processes, or the active partition.
   */
  get isNeeded(): boolean {
    const hasCounters = this.counters.length + this.workCounters.length > 0;
    return hasCounters || this.#atOnce < Infinity || this.#partitions;
  }

  /** Whether a fault or a restart changes the fault record. One that doesn't is always allowed. */
  isNoted(use: FaultUse, process: number | undefined): boolean {
    if (use === 'restart') return this.#atOnce < Infinity;
    const counts = this.counters.some((counter) => isCountedBy(counter, use, process));
    return counts || (use === 'crash' && this.#atOnce < Infinity);
  }

  /**
   * The number of faults of each kind. Faults without any limit aren't counted: see `isCounted`.
   */
  counts(value: number): FaultCounts {
    const { counts } = this.#records.valueOf(value);
    const timesOf = (use: FaultKind): number => {
      const own = [...this.counters.entries()].filter(([, counter]) => counter.use === use);
      const together = own.filter(([, { process }]) => process === undefined);
      return (together.length > 0 ? together : own).reduce(
        (total, [at]) => total + (counts[at] as number),
        0,
      );
    };
    return faultCounts(timesOf);
  }

  /** The active partition, counted from 1, or 0 for none. */
  partition(value: number): number {
    return this.#records.valueOf(value).partition;
  }

  /**
   * The record after one more fault or restart, or `disabled` when a budget forbids it.
   *
   * @param process - The index of the affected process.
   * @param ticks - For drift, how many ticks the clock gains or loses.
   */
  after(use: FaultUse, process: number | undefined, value: number, ticks = 1): number {
    const before = this.#records.valueOf(value);
    const own = this.counters.findIndex((one) => one.wraps && isCountedBy(one, use, process));
    const begun = before.counts[own] ?? 0;
    const ticksPerError = this.counters[own]?.max ?? 1;
    const faults = Math.ceil((begun + ticks) / ticksPerError) - Math.ceil(begun / ticksPerError);
    const counts = before.counts.map((count, at) => {
      const counter = this.counters[at] as Counter;
      if (!isCountedBy(counter, use, process)) return count;
      if (counter.wraps) return (count + ticks) % counter.max;
      return counter.saturates ? Math.min(count + faults, counter.max) : count + faults;
    });
    const isOver = counts.some((count, at) => count > (this.counters[at] as Counter).max);
    const step = use === 'crash' ? 1 : use === 'restart' ? -1 : 0;
    const down = this.#atOnce === Infinity ? 0 : before.down + step;
    return isOver || down > this.#atOnce ? disabled : this.numberOf({ ...before, counts, down });
  }

  /**
   * The fault record after a process has taken a budgeted stimulus or timeout once more, even
   * beyond its budget.
   */
  afterSpending(process: number, name: string, value: number): number {
    const before = this.#records.valueOf(value);
    const spent = this.workCounters.map((counter, at) => {
      const isSpent = counter.process === process && counter.name === name;
      return Math.min(before.spent[at]! + Number(isSpent), counter.max + 1);
    });
    return this.numberOf({ ...before, spent });
  }

  /** Whether a process has exceeded the budget of a stimulus or timer. */
  isOverBudget(value: number): boolean {
    const { spent } = this.#records.valueOf(value);
    return this.workCounters.some(({ max }, at) => spent[at]! > max);
  }

  /** The record after a partition begins, counted from 1, or heals (0). */
  partitioned(value: number, partition: number): number {
    return this.numberOf({ ...this.#records.valueOf(value), partition });
  }

  /** The fault record with this number. */
  record(value: number): FaultRecord {
    return this.#records.valueOf(value);
  }

  /** The number of a record, which is added if it is new. */
  numberOf(record: FaultRecord): number {
    const { counts, spent, down, partition } = record;
    for (const [at, counter] of this.workCounters.entries())
      if (spent[at]! > counter.max) noteExceeded(this.#budgets!, counter);
    return this.#records.intern([...counts, ...spent, down, partition].join(' '), () => record);
  }
}

function isCountedBy(counter: Counter, use: FaultUse, process: number | undefined): boolean {
  if (use === 'restart') return false;
  if (counter.use !== undefined && counter.use !== use) return false;
  return counter.process === undefined || counter.process === process;
}

function countersOf(model: Model): readonly Counter[] {
  const { total } = model.faults;
  const counters = allFaultKinds.flatMap((use): Counter[] => {
    const budget = budgetOf(model, use);
    const ticksPerError = use === 'drift' ? (model.ticksPerError ?? 1) : 1;
    const max = Math.min(limitOf(budget) / ticksPerError, total ?? Infinity);
    if (budget === undefined || max === 0) return [];
    if (model.flagged?.includes(use) && !isCounted(model, use))
      return [{ use, process: undefined, max: 1, saturates: true }];
    const { maxEach } = budget;
    const each = [...model.processes.keys()].filter((at) =>
      isInScope(budget, model.processes[at]!),
    );
    return [
      ...(max < Infinity ? [{ use, process: undefined, max }] : []),
      ...(maxEach === undefined ? [] : each.map((process) => ({ use, process, max: maxEach }))),
      ...(ticksPerError > 1
        ? each.map((process) => ({ use, process, max: ticksPerError, wraps: true as const }))
        : []),
    ];
  });
  if (total === undefined) return counters;
  return [...counters, { use: undefined, process: undefined, max: total }];
}
