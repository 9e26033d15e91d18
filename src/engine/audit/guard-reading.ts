import * as xstate from 'xstate';
import type { AnyStateMachine } from 'xstate';
import { combinatorOf, guardText } from '../statechart/chart-outline.ts';
import { partsOf } from '../statechart/parts.ts';
import { Recorder } from './recorder.ts';
import { isPlainObject } from '../../protocol/records.ts';

/** The result of evaluating a guard, and the values that it read. */
export interface GuardReading {
  /** The result; `undefined` when the guard reads the event but no event is known. */
  readonly is: boolean | undefined;
  /**
   * The conditions of the guard, in the order of evaluation. Conditions after the deciding one are
   * not evaluated and not listed.
   */
  readonly parts: readonly GuardPart[];
}

/** A condition of a guard. */
export interface GuardPart {
  readonly text: string;
  readonly is: boolean | undefined;
  /**
   * The values that the condition read, by path: `context.votes`, `event.term`. Lists are read as a
   * whole.
   */
  readonly reads: readonly { readonly path: string; readonly value: unknown }[];
}

/** The situation in which a guard is evaluated. */
export interface GuardMoment {
  readonly context: Readonly<Record<string, unknown>>;
  /** XState's state value. */
  readonly value: unknown;
  /** Undefined when no event is known. */
  readonly event: Readonly<Record<string, unknown>> | undefined;
}

/**
 * Evaluates the guard of a transition, and records the values that it reads.
 *
 * @param arrow - The transition's name in the chart's outline.
 * @returns undefined when the transition has no guard, or the guard cannot be evaluated.
 */
export function readGuard(
  chart: AnyStateMachine,
  arrow: string,
  moment: GuardMoment,
): GuardReading | undefined {
  const part = partsOf(chart).find(({ name }) => name === arrow);
  const guard: unknown = part?.transition?.guard;
  if (guard === undefined) return undefined;
  const parts: GuardPart[] = [];
  try {
    return { is: evaluate({ chart, moment, parts }, guard), parts };
  } catch {
    // The caller that takes the step reports the guard's error.
    return undefined;
  }
}

interface Evaluation {
  readonly chart: AnyStateMachine;
  readonly moment: GuardMoment;
  readonly parts: GuardPart[];
}

type Condition = (seen: object, parameters: unknown) => boolean;

/** The properties that XState stores on a guard that combines others or tests the state. */
interface BuiltInGuard {
  readonly name: string;
  readonly check?: unknown;
  readonly guards?: readonly unknown[];
  readonly stateValue?: string | Record<string, never>;
}

function evaluate(evaluation: Evaluation, guard: unknown): boolean | undefined {
  const { chart } = evaluation;
  if (typeof guard !== 'function') {
    const { type, params } = typeof guard === 'string' ? { type: guard } : (guard as Named);
    const known: unknown = chart.implementations.guards[type];
    if (typeof known !== 'function') return evaluate(evaluation, known);
    return isBuiltIn(known) ? combined(evaluation, known) : leaf(evaluation, guard, known, params);
  }
  if (isBuiltIn(guard)) return combined(evaluation, guard);
  return leaf(evaluation, guard, guard, undefined);
}

interface Named {
  readonly type: string;
  readonly params?: unknown;
}

function isBuiltIn(guard: unknown): guard is BuiltInGuard {
  return typeof guard === 'function' && 'check' in guard;
}

/** Evaluates like XState: `and` stops at the first false guard, `or` at the first true one. */
function combined(evaluation: Evaluation, guard: BuiltInGuard): boolean | undefined {
  const { guards, stateValue } = guard;
  const combinator = combinatorOf(guard);
  if (stateValue !== undefined) {
    const is = xstate.matchesState(stateValue, evaluation.moment.value as string);
    evaluation.parts.push({ text: `in ${JSON.stringify(stateValue)}`, is, reads: [] });
    return is;
  }
  if (combinator === 'not') {
    const is = evaluate(evaluation, guards?.[0]);
    return is === undefined ? undefined : !is;
  }
  const decides = combinator === 'or';
  let isKnown = true;
  for (const part of guards ?? []) {
    const is = evaluate(evaluation, part);
    if (is === decides) return is;
    if (is === undefined) isKnown = false;
  }
  return isKnown ? !decides : undefined;
}

function leaf(
  { moment, parts }: Evaluation,
  guard: unknown,
  condition: Condition,
  params: unknown,
): boolean | undefined {
  const reads = new Map<string, unknown>();
  const recorder = new Recorder(({ path, value, how }) => {
    // Only record the values at the ends of paths. A record that the guard reads into is skipped,
    // and a list is recorded as a whole.
    if (path.includes(null) || typeof value === 'function') return;
    if (how === 'list' || !isPlainObject(value)) reads.set(path.join('.'), value);
  });
  const seen = {
    context: recorder.watch('context', moment.context),
    event: recorder.watch('event', moment.event ?? {}),
  };
  const parameters =
    typeof params === 'function' ? (params as (of: object) => unknown)(seen) : params;
  const answer = attempt(() => condition(seen, parameters));
  const isUndecided =
    moment.event === undefined && [...reads.keys()].some((path) => path.startsWith('event.'));
  const is = isUndecided ? undefined : answer;
  parts.push({
    text: guardText(guard),
    is,
    reads: [...reads].map(([path, value]) => ({ path, value })),
  });
  return is;

  function attempt(ask: () => boolean): boolean {
    try {
      return ask();
    } catch (error) {
      // Without an event, a guard that reads one may throw.
      if (moment.event === undefined) return false;
      throw error;
    }
  }
}
