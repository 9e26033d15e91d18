/**
 * The bounds that the user has declared, in the protocol or by options. A property without a proof
 * passes only if a search has covered all runs within these bounds. See ADR 43.
 */
import { FaultlineError } from '../base/errors.ts';
import type { Scope } from '../engine/verdict/verdict.ts';
import { budgetFor, listBudgets } from '../protocol/budgets.ts';
import type { Model } from '../protocol/model.ts';
import { eventsMaxOf } from '../searches/modes.ts';
import type { AsyncCheckOptions } from '../searches/options.ts';

/**
 * Adds the bounds of the protocol to the options. An option replaces the protocol's bound of the
 * same name.
 *
 * @throws FaultlineError `FL108` for an invalid number, `FL403` for an option that excludes a
 *   bound.
 */
export function withDeclaredBounds(model: Model, given: AsyncCheckOptions): AsyncCheckOptions {
  const own = model.protocol.boundsFor?.(model.parameters) ?? {};
  // `eventsMax` and `depthMax` exclude each other, so either option replaces both bounds of the
  // protocol.
  const depthMax = given.depthMax ?? (given.eventsMax === undefined ? own.depthMax : undefined);
  const copiesMax = given.copiesMax ?? own.copiesMax;
  const roundsMax = given.roundsMax ?? own.roundsMax;
  const sampledAfterMs = given.sampledAfterMs ?? own.sampledAfterMs;
  requireWhole('depthMax', own.depthMax, 1);
  requireWhole('copiesMax', copiesMax, 1);
  requireWhole('roundsMax', roundsMax, 1);
  requireWhole('sampledAfterMs', sampledAfterMs, 0);
  const options = { ...given, depthMax, copiesMax, roundsMax, sampledAfterMs };
  const eventsMax = eventsMaxOf(model, options);
  return eventsMax === undefined ? options : { ...options, eventsMax };
}

function requireWhole(name: string, value: number | undefined, min: number): void {
  if (value === undefined || (Number.isInteger(value) && value >= min)) return;
  throw new FaultlineError(
    'FL108',
    `"${name}" is ${typeof value === 'number' ? value : JSON.stringify(value)}, which is not valid.`,
    `give a whole number, ${min} or more.`,
  );
}

/**
 * The runs that the user asks about.
 *
 * @param model - With the user's budgets, and without a horizon that Faultline has chosen.
 * @param options - From {@link withDeclaredBounds}.
 */
export function declaredScope(
  { protocol, budgets, time: { timeouts, tick: tickMs = 1, horizon } }: Model,
  { eventsMax, depthMax, copiesMax, roundsMax, sampledAfterMs }: AsyncCheckOptions,
): Scope {
  const grid = {
    tickMs,
    ...(horizon !== undefined && { untilMs: horizon * tickMs }),
    ...(sampledAfterMs !== undefined && { sampledAfterMs }),
  };
  return {
    ...(timeouts === 'timed' && { grid }),
    ...(budgets && { budgets }),
    ...(eventsMax !== undefined && { events: eventsMax }),
    ...(depthMax !== undefined && { depth: depthMax - 1 }),
    ...(copiesMax !== undefined && { copies: copiesMax }),
    ...(roundsMax !== undefined && { rounds: roundsMax }),
    ...(protocol.constraint && { constraint: true }),
  };
}

/**
 * Whether every limit of a scope is one that the user has declared. A tick that is shorter than the
 * declared one doesn't count as declared: a goal may become unreachable with the declared tick, and
 * stay reachable with the shorter one.
 */
export function isDeclared(scope: Scope, declared: Scope): boolean {
  const { grid } = scope;
  if (grid !== undefined && grid.tickMs !== declared.grid?.tickMs) return false;
  if (grid?.sampledAfterMs !== undefined && declared.grid?.sampledAfterMs === undefined)
    return false;
  return includes(scope, declared);
}

/**
 * Whether the scope `outer` contains all runs of the scope `inner`. A scope that has only tested
 * samples of very long waits counts as containing all such waits.
 */
export function includes(outer: Scope, inner: Scope): boolean {
  const limits = ['events', 'depth', 'copies', 'rounds', 'faults'] as const;
  if (limits.some((limit) => (outer[limit] ?? Infinity) < (inner[limit] ?? Infinity))) return false;
  if (outer.constraint && !inner.constraint) return false;
  if (listBudgets(outer.budgets).some((one) => one.max < budgetFor(inner.budgets, one)))
    return false;
  if (outer.grid === undefined || inner.grid === undefined) return outer.grid === undefined;
  const own = outer.grid;
  const other = inner.grid;
  if ((own.sampledAfterMs ?? Infinity) < (other.sampledAfterMs ?? 0)) return false;
  return (
    other.tickMs % own.tickMs === 0 && (own.untilMs ?? Infinity) >= (other.untilMs ?? Infinity)
  );
}
