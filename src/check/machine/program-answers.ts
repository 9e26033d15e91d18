import { memoize } from '../../base/maps.ts';
import { clocksStandStill, noteFixedSource, standingAt } from '../../protocol/without-clock.ts';
import { isObject } from '../../protocol/records.ts';
import { parseFunction, type SyntaxNode } from '../../engine/functions/function-source.ts';
import type { GuardCall } from '../../protocol/policy.ts';

/** The fields of the event that a guard gets. */
type Fields = Readonly<Record<string, unknown>>;

/**
 * Looks up in an event what a call into the application returns during this step. Undefined if the
 * event doesn't say.
 *
 * @param name - The name of the call, such as `isOnline()`: see {@link isAnswer}.
 */
export type Ask = (event: Fields, name: string, choices: readonly unknown[]) => unknown;

/**
 * Whether a field of an event isn't part of its payload, but what a call in the program returns
 * while the machine handles the event: `{ type: 'send', 'isOnline()': true }`.
 */
export function isAnswer(field: string): boolean {
  return field.endsWith(')');
}

/**
 * Looks up in an event what a call into the application, such as `isOnline()`, should return while
 * the machine handles that event. The result is in the event's field `isOnline()` or `isOnline`.
 */
export const answerIn: Ask = (event, name) => {
  // The events of actors can't have extra fields. So a field such as `isOnline()`, which gives the
  // result of a call, may also be in the event's `output`, `error` or `input`.
  const holders = [event, event.output, event.error, event.input];
  const names = [name, name.replace(/\(\)$/, '')];
  for (const holder of holders.filter(isObject)) {
    const said = names.find((one) => Object.hasOwn(holder, one));
    if (said !== undefined) return holder[said];
  }
  return undefined;
};

/**
 * Evaluates a guard. In a machine that is checked alone, a guard without parameters, such as
 * `() => isOnline()`, depends on the application, so it may be true or false. And a guard that
 * reads the clock may run at any time. An extra field of the event supplies that result or that
 * time.
 */
export function guardResultOf({ guard, name, given }: GuardCall, ask = answerIn): unknown {
  if (!clocksStandStill()) return guard(...given);
  const { event = {} } = given[0];
  if (asksProgram(guard)) {
    const call = /^[\w$]+$/.test(name) ? `${name}()` : `(${name})`;
    const answer = ask(event, call, [true, false]);
    if (answer === undefined) noteFixedSource(call);
    return answer ?? guard(...given);
  }
  const { value, used } = standingAt(undefined, () => guard(...given));
  const call = [...used].find(isAnswer);
  for (const one of used) if (!isAnswer(one)) noteFixedSource(one);
  if (call === undefined) return value;
  const at = ask(event, call, call === 'Math.random()' ? [0, 0.999] : ['2026-01-01', '2036-01-01']);
  if (at === undefined) used.forEach(noteFixedSource);
  return at === undefined ? value : standingAt(at, () => guard(...given)).value;
}

/**
 * Whether a guard depends on the application: it takes no parameters and isn't a constant. That
 * includes a guard whose code can't be parsed.
 */
const asksProgram = memoize((guard: GuardCall['guard']): boolean => {
  if (guard.length > 0) return false;
  const { parameters = [], results = [] } = parseFunction(guard) ?? {};
  const values = new Set(results.map(booleanIn));
  const isConstant = values.size === 1 && !values.has(undefined);
  return parameters.length === 0 && !isConstant;
});

/** The value of `true` and `false`, which a minifier writes as `!0` and `!1`. */
function booleanIn(node: SyntaxNode): boolean | undefined {
  if (node.type === 'Literal') return typeof node.value === 'boolean' ? node.value : undefined;
  const isNegation = node.type === 'UnaryExpression' && node.operator === '!';
  return isNegation && node.argument.type === 'Literal' ? !node.argument.value : undefined;
}
