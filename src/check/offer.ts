/**
 * Offers a bound to the user. If a check has found no violation within a bound that Faultline has
 * chosen, its verdict is `unknown`, and this file says how to declare that bound: by a line in the
 * protocol, or by options.
 */
import { budgetsSpentBy } from '../engine/system/sources.ts';
import { withTick } from '../engine/system/time/tick-length.ts';
import { countedEventsOf, countsToward } from '../engine/verdict/run-bound.ts';
import type { Trace } from '../engine/verdict/trace.ts';
import type { PropertyResult, Scope } from '../engine/verdict/verdict.ts';
import { budgetFor, budgetsFrom, listBudgets, type SourceBudget } from '../protocol/budgets.ts';
import { startTime } from '../protocol/clock-time.ts';
import { horizonMax, isCounted } from '../protocol/faults.ts';
import type { Model } from '../protocol/model.ts';
import { showsWitness } from '../protocol/property-scopes.ts';
import { isLiveness } from '../protocol/property.ts';

/**
 * How to accept a bound that Faultline has chosen. With either form, the check says
 * `holds in bounds`.
 */
export interface BoundOffer {
  /** The runs that were checked completely, without a violation. */
  readonly scope: Scope;
  /**
   * The line to paste into `defineProtocol`, such as `budgets: { writer: { begin: 3 } },`. It
   * replaces fields of the same names.
   */
  readonly line: string;
  /** The same as arguments of `faultline check`, such as `['--budget', 'writer.begin=3']`. */
  readonly acceptWith: readonly string[];
  /**
   * Present if the offered bound is higher than `scope`, because the witness of a goal needs more.
   */
  readonly isRaised?: true;
}

/** A part of an offer. */
interface Declaration {
  /** Fields of a protocol. */
  readonly fields: Readonly<Record<string, unknown>>;
  /** Options of the command, by their names in camel case. */
  readonly options: readonly (readonly [name: string, value: string | number])[];
}

/**
 * The offer of the bounds within which a check has covered all runs.
 *
 * @param scopes - The scopes that the check's verdict would rest on.
 * @param declared - The bounds that the user has declared already.
 * @returns Undefined if no declaration would give a pass.
 */
export function boundOfferOf(
  { model, properties }: { readonly model: Model; readonly properties: readonly PropertyResult[] },
  scopes: readonly Scope[],
  declared: Scope,
): BoundOffer | undefined {
  const scope = scopes.reduce(intersectScopes);
  const witnesses = properties
    .filter(({ kind }) => showsWitness(kind))
    .flatMap(({ trace }) => trace ?? []);
  const offered = witnesses.reduce(withRoomFor, scope);
  if (!canBeDeclared(model, offered, declared)) return undefined;
  const parts = [
    budgetsDeclaration(offered, declared),
    ...countDeclarations(offered, declared),
    ...timeDeclarations(model, offered, declared),
  ].filter(({ options }) => options.length > 0);
  if (parts.length === 0) return undefined;
  const fields = parts.flatMap((part) => Object.entries(part.fields));
  return {
    scope,
    line: fields.map((field) => `${fieldCode(field)},`).join(' '),
    acceptWith: parts
      .flatMap(({ options }) => options)
      .flatMap(([name, value]) => [flagIn(model, name), String(value)]),
    ...(JSON.stringify(offered) !== JSON.stringify(scope) && { isRaised: true }),
  };
}

/**
 * The runs that lie in both scopes. If the scopes have different ticks, the result has the shorter
 * tick, because a property may only hold with that one.
 */
export function intersectScopes(one: Scope, other: Scope): Scope {
  const budgets = [...listBudgets(one.budgets), ...listBudgets(other.budgets)];
  const both = {
    ...one,
    ...other,
    ...lowest(one, other, ['events', 'depth', 'copies', 'rounds', 'faults']),
    ...(budgets.length > 0 && {
      budgets: budgetsFrom(budgets.toSorted((high, low) => low.max - high.max)),
    }),
  };
  if (one.grid === undefined || other.grid === undefined) return both;
  const grid = lowest(one.grid, other.grid, ['tickMs', 'untilMs', 'sampledAfterMs']);
  return { ...both, grid: { ...one.grid, ...grid } };
}

/** For each limit that one of two records has, the lower value. */
function lowest<Key extends string>(
  one: Partial<Record<Key, number>>,
  other: Partial<Record<Key, number>>,
  keys: readonly Key[],
): Partial<Record<Key, number>> {
  const limits = keys.map((key) => [key, Math.min(one[key] ?? Infinity, other[key] ?? Infinity)]);
  return Object.fromEntries(limits.filter(([, max]) => max !== Infinity)) as typeof one;
}

/**
 * Widens a scope until it contains a witness. A goal that isn't reached within the accepted bound
 * would be `unknown`.
 */
function withRoomFor(scope: Scope, { model, steps }: Trace): Scope {
  const { grid, budgets, events, depth } = scope;
  const actions = steps.map(({ action }) => action);
  const spentMost = (budget: SourceBudget) => {
    const only = { ...model, budgets: budgetsFrom([budget]) };
    const spending = actions.filter((action) => budgetsSpentBy(only, budget.role, action).length);
    const counts = model.processes
      .filter(({ role }) => role === budget.role)
      .map(({ id }) => spending.filter((one) => 'process' in one && one.process === id).length);
    return { ...budget, max: Math.max(budget.max, ...counts) };
  };
  const counted = actions.filter(({ kind }) => countsToward(countedEventsOf(model), kind));
  const elapsedMs = (steps.at(-1)?.state.now ?? startTime) - startTime;
  return {
    ...scope,
    ...(budgets && { budgets: budgetsFrom(listBudgets(budgets).map(spentMost)) }),
    ...(events !== undefined && { events: Math.max(events, counted.length) }),
    ...(depth !== undefined && { depth: Math.max(depth, steps.length) }),
    ...(grid?.untilMs !== undefined && {
      grid: { ...grid, untilMs: Math.max(grid.untilMs, elapsedMs) },
    }),
  };
}

function canBeDeclared(model: Model, { grid, depth, constraint }: Scope, declared: Scope): boolean {
  if (constraint && !declared.constraint) return false;
  // Don't offer `depthMax` if the model has a liveness property. Judging liveness needs a complete
  // behavior, such as a cycle, within that depth, and a model that keeps growing may have none.
  const hasLiveness = Object.values(model.properties).some(isLiveness);
  if (depth !== undefined && declared.depth === undefined && hasLiveness) return false;
  if (grid === undefined) return true;
  // Don't offer another tick if clock drift has a budget. That budget counts errors of one tick
  // each, so with a shorter tick it would allow less drift.
  const countsDrift = model.faults.drift !== undefined && isCounted(model, 'drift');
  if (grid.tickMs !== declared.grid?.tickMs && countsDrift) return false;
  return (grid.untilMs ?? 0) <= horizonMax * grid.tickMs;
}

function budgetsDeclaration({ budgets }: Scope, declared: Scope): Declaration {
  const added = listBudgets(budgets).filter((one) => one.max < budgetFor(declared.budgets, one));
  return {
    fields: { budgets },
    options: added.map(({ role, name, max }) => ['budget', `${role}.${name}=${max}`]),
  };
}

function countDeclarations(offered: Scope, declared: Scope): readonly Declaration[] {
  const counts = [
    ['events', 'eventsMax', 0],
    // `depthMax` counts states, and not steps.
    ['depth', 'depthMax', 1],
    ['copies', 'copiesMax', 0],
    ['rounds', 'roundsMax', 0],
  ] as const;
  return counts.flatMap(([limit, name, offset]) => {
    const max = offered[limit] ?? Infinity;
    return max < (declared[limit] ?? Infinity) ? oneField(name, max + offset) : [];
  });
}

function oneField(name: string, value: number): Declaration {
  return { fields: { [name]: value }, options: [[name, value]] };
}

function timeDeclarations(model: Model, { grid }: Scope, declared: Scope): readonly Declaration[] {
  if (grid === undefined) return [];
  const { tickMs, untilMs, sampledAfterMs } = grid;
  const { horizon: _, ...endless } = model.time;
  const isFiner = tickMs !== declared.grid?.tickMs;
  const { time, faults } = withTick({ ...model, time: endless }, tickMs);
  const horizon = untilMs === undefined ? undefined : Math.ceil(untilMs / tickMs);
  const options = {
    ...(isFiner && { tick: tickMs, delayMax: time.delayMax, drift: faults.drift?.ticks }),
    ...((isFiner || untilMs !== declared.grid?.untilMs) && { horizon }),
  };
  const ofTicks: Declaration = {
    fields: { time: { ...time, horizon }, ...(isFiner && faults.drift && { faults }) },
    options: Object.entries(options).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, value] as const],
    ),
  };
  // A scope with a time limit (a horizon) has tried every wait up to that limit, so it needs no
  // `sampledAfterMs`.
  const isSampled = sampledAfterMs !== undefined && horizon === undefined;
  const isNew = isSampled && sampledAfterMs < (declared.grid?.sampledAfterMs ?? Infinity);
  return isNew ? [ofTicks, oneField('sampledAfterMs', sampledAfterMs)] : [ofTicks];
}

/**
 * An option as a flag. If the protocol has a parameter of the same name, the option needs its
 * second name.
 */
function flagIn({ protocol: { parameters } }: Model, name: string): string {
  const words = name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  return `--${Object.hasOwn(parameters, name) ? 'option:' : ''}${words}`;
}

function fieldCode([key, value]: readonly [string, unknown]): string {
  return `${/^(?:[A-Za-z_$][\w$]*|0|[1-9]\d*)$/.test(key) ? key : valueCode(key)}: ${valueCode(value)}`;
}

/** Plain data as JavaScript, on one line. */
function valueCode(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(valueCode).join(', ')}]`;
  if (typeof value === 'string')
    return value.includes("'") ? JSON.stringify(value) : `'${JSON.stringify(value).slice(1, -1)}'`;
  if (typeof value !== 'object' || value === null) return String(value);
  const fields = Object.entries(value).filter(([, one]) => one !== undefined);
  return fields.length === 0 ? '{}' : `{ ${fields.map(fieldCode).join(', ')} }`;
}
