/** The scope of a verdict in the user's terms, and why it is no proof. No search is named here. */
import type { ExplainedCheck } from '../../check/explain.ts';
import { horizonMax } from '../../protocol/faults.ts';
import type { PropertyResult, Scope } from '../../engine/verdict/verdict.ts';
import { isZoneProperty } from '../../searches/zones/scope.ts';
import { counted, grouped, onOneLine } from '../text-layout.ts';
import {
  higherBudgetsText,
  budgetsText,
  climbedText,
  keepsGrowingText,
  runsText,
  type Bounded,
} from './growth-text.ts';
import { budgetsFrom, listBudgets } from '../../protocol/budgets.ts';

/** What a result and its JSON form have in common. */
interface Scoped extends Pick<Bounded, 'bound'> {
  readonly zones?: ExplainedCheck['zones'];
  readonly model?: Partial<Pick<ExplainedCheck['model'], 'time' | 'network'>>;
  readonly properties: readonly Pick<PropertyResult, 'scope' | 'verdict'>[];
}

/** The runs that were covered for all properties that hold in bounds. Undefined if none does. */
export function commonScope({ properties }: Scoped): Scope | undefined {
  const scopes = properties.flatMap(({ verdict, scope }) =>
    verdict === 'holds in bounds' && scope !== undefined ? scope : [],
  );
  return scopes.length === 0 ? undefined : scopes.reduce(intersection);
}

function intersection(one: Scope, other: Scope): Scope {
  const budgets = [...listBudgets(one.budgets), ...listBudgets(other.budgets)];
  const both = {
    ...one,
    ...other,
    ...lowest(one, other, ['events', 'depth', 'copies', 'faults']),
    ...(budgets.length > 0 && {
      budgets: budgetsFrom(budgets.sort((high, low) => low.max - high.max)),
    }),
  };
  if (one.grid === undefined || other.grid === undefined) return both;
  const tickMs = Math.max(one.grid.tickMs, other.grid.tickMs);
  return {
    ...both,
    grid: { tickMs, ...lowest(one.grid, other.grid, ['untilMs', 'sampledAfterMs']) },
  };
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

/** What follows "holds", such as `at every 125 ms of the first 10 minutes`. The caller words a limit on faults. */
export function scopeText(result: Scoped, scope = commonScope(result) ?? {}): string {
  const { grid, budgets, events, depth, copies, constraint } = scope;
  const { bound } = result;
  const isBound = bound !== undefined && bound.max === (bound.counts === 'steps' ? depth : events);
  const parts = [
    grid ? gridText(grid) : budgets && isEveryMomentCovered(result) && 'at every millisecond',
    budgets && budgetsText(budgets),
    isBound && `in every run ${runsText(bound)}`,
    !isBound && events !== undefined && `in every run with up to ${counted(events, 'event')}`,
    depth !== undefined &&
      !(isBound && bound.counts === 'steps') &&
      `in every run with up to ${counted(depth, 'step')}`,
    constraint && 'within the constraint',
    copies !== undefined &&
      `with at most ${counted(copies, 'copy', 'copies')} of each message in flight`,
    grid?.sampledAfterMs !== undefined &&
      `with waits of over ${spanText(grid.sampledAfterMs)} only sampled`,
  ];
  return parts.filter((part) => typeof part === 'string').join(', ') || 'in bounds';
}

/** Whether zones have covered a timed model. */
function isEveryMomentCovered({ zones, model }: Scoped): boolean {
  return model?.time?.timeouts === 'timed' && zones !== undefined && zones.why === undefined;
}

function gridText({ tickMs, untilMs }: NonNullable<Scope['grid']>): string {
  const until = untilMs === undefined ? '' : ` of the first ${spanText(untilMs)}`;
  return `at every ${stepText(tickMs)}${until}`;
}

function stepText(ms: number): string {
  if (ms === 1000) return 'second';
  return ms % 1000 === 0 ? `${grouped(ms / 1000)} seconds` : `${grouped(ms)} ms`;
}

/** A duration, rounded down so that it claims no more than was covered. */
function spanText(ms: number): string {
  const units = [
    [3_600_000, 'hours'],
    [60_000, 'minutes'],
    [1000, 'seconds'],
  ] as const;
  const [unitMs, name] = units.find(([size]) => ms >= 2 * size) ?? [1, 'ms'];
  return `${grouped(Math.floor(ms / unitMs))} ${name}`;
}

/** Why a pass is less than a proof, and what to do about that. Undefined for any other verdict. */
export function noProofText(result: ExplainedCheck): string | undefined {
  const scope = commonScope(result);
  if (result.verdict !== 'holds in bounds' || scope === undefined) return undefined;
  const [why, step] =
    ofBudgets(result, scope) ?? ofOwnBound(result, scope) ?? ofChosenLimit(result, scope) ?? [];
  return why && onOneLine(`This is no proof, because ${why}.${climbedText(result)} ${step}.`);
}

/** A reason as a clause, and a next step as a sentence. */
type Advice = readonly [why: string, step: string];

function ofBudgets(result: ExplainedCheck, scope: Scope): Advice | undefined {
  const { growth, model, bound } = result;
  if (scope.budgets === undefined || bound !== undefined) return undefined;
  const pass = `pass ${higherBudgetsText(scope.budgets, model.parameters)}`;
  if (growth[0]) return [keepsGrowingText(growth[0].what), `To check more, ${pass}`];
  // The counts don't tell which of several limits has cut off a run.
  const [, otherStep] = ofOwnBound(result, scope) ?? [];
  return otherStep === undefined
    ? ['there are runs with more work', `To check more, ${pass}`]
    : ['there are runs beyond these limits', `${otherStep}, and ${pass}`];
}

function ofOwnBound(result: ExplainedCheck, { events, depth, constraint, grid }: Scope) {
  const { bound, model, aging, constrainedStates } = result;
  const advice = (why: string, step: string): Advice => [why, `To check more, ${step}`];
  if (bound?.isChosen === true) return undefined;
  if (events !== undefined)
    return advice('there are longer runs', 'raise --events-max or eventsMax');
  if (depth !== undefined) return advice('there are longer runs', 'raise --depth-max or depthMax');
  if (grid?.untilMs !== undefined && aging === undefined)
    return advice('time ends at the horizon', 'raise time.horizon or --horizon, or leave it out');
  if (constraint === undefined) return undefined;
  const steps = model.time.horizon === undefined ? counted(constrainedStates, 'step') : 'some runs';
  const bounds = model.protocol.limitsFor?.(model.parameters)?.bounds;
  if (bounds === undefined)
    return advice(`the constraint cut off ${steps}`, 'widen the constraint');
  return advice(`the constraint cut off ${steps}: it allows ${bounds}`, 'raise these bounds');
}

function ofChosenLimit(result: ExplainedCheck, scope: Scope): Advice | undefined {
  const { bound, growth, zones, hindrance } = result;
  if (zones?.why !== undefined && hindrance?.kind === 'expression')
    return [zones.why, 'For a proof, only compare times and counters, and add constants to them'];
  if (zones?.why !== undefined && hindrance?.kind === 'name')
    return [zones.why, 'For a proof, use the same name each time'];
  if (bound?.isChosen === true) {
    const what = growth[0]?.what ?? 'the state';
    const higher = bound.max + 1;
    const option =
      bound.counts === 'steps' ? `--depth-max ${higher + 1}` : `--events-max ${higher}`;
    return [keepsGrowingText(what), `To check longer runs, pass ${option}`];
  }
  if (scope.grid !== undefined) return [whyOnGrid(result), stepForGrid(result, scope.grid)];
  if (scope.copies === undefined) return undefined;
  return ['any number of equal messages can be in flight', 'For a proof, limit the retries'];
}

function whyOnGrid({ zones, aging, properties, model }: ExplainedCheck): string {
  const inTicks = properties.flatMap(({ name, scope }) =>
    scope?.grid && !isZoneProperty(model.properties[name]!) ? name : [],
  );
  if (zones?.why !== undefined) return zones.why;
  if (inTicks.length > 0) return `${inTicks.join(', ')} can only be checked tick by tick`;
  return aging?.why ?? 'this check goes tick by tick';
}

function stepForGrid(
  { model }: ExplainedCheck,
  { tickMs, untilMs }: NonNullable<Scope['grid']>,
): string {
  if (untilMs !== undefined) {
    const ticks = Math.ceil((2 * untilMs) / (model.time.tick ?? 1));
    if (ticks <= horizonMax) return `To check a longer time, pass --horizon ${ticks}`;
  }
  return tickMs > 1
    ? 'To check more moments, shorten time.tick, and raise delayMax and the drift, which count ticks, to match'
    : 'To test further runs at random, use `faultline walk`';
}
