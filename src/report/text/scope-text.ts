/** The scope of a verdict in the user's terms, and why it is no proof. No search is named here. */
import type { ExplainedCheck } from '../../check/explain.ts';
import { intersectScopes } from '../../check/offer.ts';
import type { PropertyResult, Scope } from '../../engine/verdict/verdict.ts';
import { isZoneProperty } from '../../searches/zones/scope.ts';
import { counted, grouped, onOneLine } from '../text-layout.ts';
import {
  higherBudgetsText,
  budgetsText,
  keepsGrowingText,
  runsText,
  type Bounded,
} from './growth-text.ts';
import { countsNodes, roundsParts } from './rounds-text.ts';

/**
 * The fields that the texts about a verdict's scope need. Both a result and its JSON form have
 * them.
 */
interface Scoped extends Pick<Bounded, 'bound'> {
  readonly zones?: ExplainedCheck['zones'];
  readonly rounds?: ExplainedCheck['rounds'];
  readonly model?: Partial<Pick<ExplainedCheck['model'], 'time' | 'network'>>;
  readonly properties: readonly Pick<PropertyResult, 'scope' | 'verdict'>[];
}

/**
 * The runs that were covered for all properties that have a bound, declared or offered. Undefined
 * if none has.
 */
export function commonScope({ properties }: Scoped): Scope | undefined {
  const scopes = properties.flatMap(({ verdict, scope }) =>
    (verdict === 'holds in bounds' || verdict === 'unknown') && scope !== undefined ? scope : [],
  );
  return scopes.length === 0 ? undefined : scopes.reduce(intersectScopes);
}

/**
 * What follows "holds", such as `at every 125 ms of the first 10 minutes`. The caller words a limit
 * on faults.
 */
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
    ...roundsParts(result, scope.rounds),
    copies !== undefined &&
      `with at most ${counted(copies, 'copy', 'copies')} of each message in flight`,
    grid?.sampledAfterMs !== undefined &&
      `with waits of over ${spanText(grid.sampledAfterMs)} only sampled`,
  ];
  return parts.filter((part) => typeof part === 'string').join(', ') || 'in bounds';
}

/** Whether the zone search has covered every timing of a timed model. */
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
  const [why, step] = ofBudgets(result, scope) ?? ofOwnBound(result, scope) ?? [];
  return why && onOneLine(`This is no proof, because ${why}. To check more, ${step}.`);
}

/** A reason as a clause, and a next step. */
type Advice = readonly [why: string, step: string];

function ofBudgets(result: ExplainedCheck, scope: Scope): Advice | undefined {
  const { model, bound } = result;
  if (scope.budgets === undefined || bound !== undefined) return undefined;
  const pass = `pass ${higherBudgetsText(scope.budgets, model.parameters)}`;
  // The result doesn't tell which of several limits has cut off a run, so the advice names them
  // all.
  const [, otherStep] = ofOwnBound(result, scope) ?? [];
  return otherStep === undefined
    ? ['there are runs with more work', pass]
    : ['there are runs beyond these limits', `${otherStep}, and ${pass}`];
}

function ofOwnBound(result: ExplainedCheck, scope: Scope): Advice | undefined {
  const { events, depth, constraint, grid, copies, rounds } = scope;
  const { model, constrainedStates } = result;
  if (rounds !== undefined) return ['there are later rounds', 'raise --rounds-max or roundsMax'];
  if (events !== undefined) return ['there are longer runs', 'raise --events-max or eventsMax'];
  if (depth !== undefined) return ['there are longer runs', 'raise --depth-max or depthMax'];
  if (grid?.untilMs !== undefined)
    return ['time ends at the horizon', 'raise time.horizon or --horizon, or leave it out'];
  if (constraint !== undefined) {
    const steps =
      model.time.horizon === undefined && !countsNodes(result)
        ? counted(constrainedStates, 'step')
        : 'some runs';
    const bounds = model.protocol.limitsFor?.(model.parameters)?.bounds;
    return bounds === undefined
      ? [`the constraint cut off ${steps}`, 'widen the constraint']
      : [`the constraint cut off ${steps}: it allows ${bounds}`, 'raise these bounds'];
  }
  if (grid !== undefined) return [whyOnGrid(result), stepForGrid(grid)];
  return copies === undefined ? undefined : [pilingUp, 'raise --copies-max or copiesMax'];
}

const pilingUp = 'any number of equal messages can be in flight';

/** Why Faultline had to choose a bound, and how to get a proof instead, in sentences. */
export function whyBoundedText(result: ExplainedCheck, { grid, copies }: Scope): string {
  const { growth, zones, hindrance } = result;
  const sentence = (why: string, step = '') => `There is no proof, because ${why}.${step}`;
  const isAboutTime = grid !== undefined && growth[0] === undefined;
  if (zones?.why !== undefined && hindrance?.kind === 'expression' && !growth[0])
    return sentence(
      zones.why,
      ' For a proof, only compare times and counters, and add constants to them.',
    );
  if (zones?.why !== undefined && hindrance?.kind === 'name')
    return sentence(zones.why, ' For a proof, use the same name each time.');
  if (isAboutTime) return sentence(whyOnGrid(result));
  if (copies !== undefined) return sentence(pilingUp, ' For a proof, limit the retries.');
  const growing = keepsGrowingText(growth[0]?.what ?? 'the state');
  const isHindered = zones?.why !== undefined && hindrance?.kind === 'expression';
  return sentence(isHindered ? `${growing}, and ${zones.why}` : growing);
}

function whyOnGrid({ zones, aging, properties, model }: ExplainedCheck): string {
  const inTicks = properties.flatMap(({ name, scope }) =>
    scope?.grid && !isZoneProperty(model.properties[name]!) ? name : [],
  );
  if (zones?.why !== undefined) return zones.why;
  if (inTicks.length > 0) return `${inTicks.join(', ')} can only be checked tick by tick`;
  return aging?.why ?? 'this check goes tick by tick';
}

function stepForGrid({ tickMs, sampledAfterMs }: NonNullable<Scope['grid']>): string {
  if (sampledAfterMs !== undefined) return 'raise --sampled-after-ms or sampledAfterMs';
  return tickMs > 1
    ? 'shorten time.tick, and raise delayMax and the drift, which count ticks, to match'
    : 'use `faultline walk`';
}
