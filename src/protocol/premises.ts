/**
 * How a property depends on faults. It can need a fault, assume a repair, or be excused by a fault.
 */
import { FaultlineError } from '../base/errors.ts';
import { isInherent, type TimedFaults } from './chosen-faults.ts';
import {
  allFaultKinds,
  budgetOf,
  canFail,
  faultKinds,
  isCounted,
  limitOf,
  repairOf,
  type AllowedFaults,
  type FaultKind,
} from './faults.ts';
import type { ProcessId } from './role.ts';
import type { FaultCounts, View } from './view.ts';

/** The repairs that a model can forbid, each with its fault. A paused process can always resume. */
const repairs = {
  restart: { fault: 'crash', noun: 'a restart', premise: 'crashed processes restart' },
  heal: { fault: 'partition', noun: 'a partition that heals', premise: 'partitions heal' },
} as const satisfies Record<string, { fault: FaultKind; noun: string; premise: string }>;

type Repair = keyof typeof repairs;

/**
 * How a property depends on the faults of a model. If the faults rule it out, a check skips the
 * property and says why.
 */
export interface Premises {
  /**
   * The faults and repairs without which a goal can't be reached, such as `['restart']` or
   * `['crash', 'crash']`. A goal that the protocol's `expectations` call unreachable is checked all
   * the same.
   */
  readonly needs?: readonly (FaultKind | Repair)[];
  /**
   * The repairs that the property relies on, as in "provided that crashed processes restart". A
   * liveness property assumes that they eventually occur. The property is skipped if the fault can
   * occur, but its repair can't.
   */
  readonly assumes?: readonly Repair[];
}

/** The premise "unless there is a failure". */
export interface UnlessFault {
  /**
   * The faults that excuse a violation: `true` for every kind, or a list such as `['crash']`. A
   * fault that the model includes without a budget, such as reordering in an unordered network,
   * excuses nothing.
   */
  readonly unlessFault?: boolean | readonly FaultKind[];
}

/** The faults of a model, and the processes that can have them. */
export interface FaultModel extends AllowedFaults {
  readonly processes: readonly { readonly id: ProcessId; readonly role: string }[];
}

/**
 * Why the faults of a model rule out a property, in words that follow its name. Undefined if they
 * don't.
 */
export function whyRuledOut(
  property: Premises,
  model: FaultModel & TimedFaults,
): string | undefined {
  const { needs = [], assumes = [] } = property;
  const unmet = assumes
    .map((repair) => repairs[repair])
    .find(({ fault }) => mostOf(model, fault) > 0 && repairOf(model, fault) === undefined);
  if (unmet !== undefined) return `assumes that ${unmet.premise}, but here they don't`;
  const lacking = lackingOf(needs, model);
  return lacking && `needs ${lacking}, which the chosen faults rule out`;
}

/**
 * Names the first fault or repair in a property's `needs` that the model doesn't allow, such as
 * `2 crashes`. A repair also needs its fault, and amnesia needs a crash, even if these aren't
 * listed.
 */
function lackingOf(
  needs: NonNullable<Premises['needs']>,
  model: FaultModel & TimedFaults,
): string | undefined {
  const timesOf = (name: string) => needs.filter((need) => need === name).length;
  let total = 0;
  for (const kind of allFaultKinds.filter((one) => !isInherent(model, one))) {
    const repair = needs.filter(isRepair).find((one) => repairs[one].fault === kind);
    const implied = kind === 'crash' ? timesOf('amnesia') : 0;
    const count = Math.max(timesOf(kind), timesOf(repair ?? kind), implied);
    const [one, many] = faultKinds[kind].noun;
    if (mostOf(model, kind) < count) return count === 1 ? `a ${one}` : `${count} ${many}`;
    if (repair !== undefined && repairOf(model, kind) === undefined) return repairs[repair].noun;
    total += count;
  }
  return total > (model.faults.total ?? Infinity) ? `${total} faults` : undefined;
}

function isRepair(name: string): name is Repair {
  return Object.hasOwn(repairs, name);
}

/** An upper bound on how often a fault occurs in one run. */
export function mostOf(model: FaultModel, kind: FaultKind): number {
  const budget = budgetOf(model, kind);
  const { length } = model.processes.filter((process) => canFail(model, kind, process));
  if (length === 0) return 0;
  const { total = Infinity } = model.faults;
  return Math.min(limitOf(budget), total, length * (budget?.maxEach ?? Infinity));
}

/** The kinds of faults that excuse a violation of a property. */
export function excusingFaults({ unlessFault = false }: UnlessFault): readonly FaultKind[] {
  if (typeof unlessFault !== 'boolean') return unlessFault;
  return unlessFault ? allFaultKinds : [];
}

/**
 * The faults in a property's `unlessFault` that have no limit. States don't count such faults, but
 * must record whether one has occurred.
 */
export function uncountedExcuses(model: AllowedFaults, property: object): readonly FaultKind[] {
  return excusingFaults(property).filter((kind) => !isCounted(model, kind));
}

/**
 * The key under which `view.faults` keeps the raw counts, if reading the count of an unlimited
 * fault would throw.
 */
export const recordedFaults = Symbol.for('faultline.recordedFaults');

/**
 * The key of a hidden method of `View` that tells whether a clock differs from the true time. A
 * clock can start wrong without any drift step.
 */
export const wrongClockTest = Symbol.for('faultline.wrongClockTest');

/**
 * Wraps a condition so that it is also true once a fault in `unlessFault` has occurred. For a
 * condition on a step, the state after the step counts.
 */
export function excused<Views extends View[]>(
  holds: (...views: Views) => boolean,
  notes: UnlessFault | undefined,
): (...views: Views) => boolean {
  const kinds = excusingFaults(notes ?? {});
  if (kinds.length === 0) return holds;
  return (...views) => {
    // A result that isn't a boolean is passed on, so that the caller rejects it.
    const result: unknown = holds(...views);
    if (result !== false) return result as boolean;
    const view: View & { readonly [wrongClockTest]?: () => boolean } = views.at(-1)!;
    const shown: FaultCounts & { readonly [recordedFaults]?: FaultCounts } = view.faults;
    const faults = shown[recordedFaults] ?? shown;
    if (kinds.some((kind) => faults[faultKinds[kind].counter] > 0)) return true;
    return kinds.includes('drift') && view[wrongClockTest]?.() === true;
  };
}

/**
 * Checks the premises of a property, because specs are loaded without type checks.
 *
 * @throws FaultlineError `FL108`.
 */
export function requirePremises(name: string, property: Premises & UnlessFault): void {
  const lists: readonly [key: string, given: unknown, known: readonly string[]][] = [
    ['needs', property.needs, [...Object.keys(repairs), ...allFaultKinds]],
    ['assumes', property.assumes, Object.keys(repairs)],
    ['unlessFault', excusingFaults(property), allFaultKinds],
  ];
  for (const [key, given = [], known] of lists) {
    if (Array.isArray(given) && given.every((one: string) => known.includes(one))) continue;
    throw new FaultlineError(
      'FL108',
      `The property "${name}" has the invalid ${key}: ${JSON.stringify(given)}.`,
      `write a list, such as ${key}: ['${known[0]}'], with any of ${known.join(', ')}.`,
    );
  }
}
