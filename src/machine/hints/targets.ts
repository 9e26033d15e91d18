import type { AnyStateMachine } from 'xstate';
import { nodesOf } from '../../engine/statechart/chart.ts';
import { stateName } from '../structure.ts';
import { listed, transitionPlace, type Hint, type Transition } from '../transitions.ts';

/** Transitions that probably lead elsewhere than their author thinks. */
export function targetHints(chart: AnyStateMachine, moves: readonly Transition[]): readonly Hint[] {
  return [...moves.flatMap(notEnteredAgain), ...unusedHistory(chart, moves)];
}

/** A history state only has an effect as a target. */
function unusedHistory(chart: AnyStateMachine, moves: readonly Transition[]): readonly Hint[] {
  return nodesOf(chart)
    .filter((node) => node.type === 'history' && node.parent?.config.initial !== node.key)
    .filter((node) => !moves.some(({ target }) => target.includes(node)))
    .map(stateName)
    .map((state) => ({ state, names: [], text: `nothing leads to the history state ${state}` }));
}

/** A transition to the state that it starts in. XState 4 entered the state again, and XState 5 doesn't. */
function notEnteredAgain(move: Transition): readonly Hint[] {
  const { source, target, reenters, type } = move;
  if (reenters || type === '' || !target.includes(source) || source.path.length === 0) return [];
  const timers = source.after.map(({ delay }) => String(delay));
  const missing = [
    ...(timers.length > 0 ? [`its timer (${listed(timers)}) isn't restarted`] : []),
    ...(source.invoke.length > 0 ? ["its actor isn't started again"] : []),
    ...(source.entry.length > source.after.length ? ["its entry actions don't run"] : []),
  ];
  const [first] = missing;
  if (first === undefined) return [];
  const name = stateName(source);
  return [
    {
      state: name,
      names: [move.event],
      text: `${transitionPlace(move)} leads to ${name} itself, but doesn't enter it again, so ${first}: see reenter`,
    },
  ];
}

/** The words of a name: `OPEN_EXIT_CONFIRM` and `openExitConfirm` are the same. */
function wordsOf(name: string): readonly string[] {
  const parts = name.replaceAll(/([a-z\d])([A-Z])/g, '$1 $2').split(/[^A-Za-z\d]+/);
  return parts.filter((word) => word !== '').map((word) => word.toLowerCase());
}

const failure =
  /^(?:error|errored|fail|fails|failed|failure|reject|rejected|invalid|denied|crashed)$/;
const success =
  /^(?:success|succeed|succeeds|succeeded|successful|complete|completed|loaded|authenticated|confirmed|paid|verified|approved|resolve|resolved)$/;

/** Whether a name says that something went well, or wrong. */
export function outcomeIn(name: string): 'done' | 'error' | undefined {
  const words = wordsOf(name);
  // The last word decides: `clearError` is no error.
  const last = words.at(-1) ?? '';
  if (failure.test(last)) return words.length > 2 ? undefined : 'error';
  return success.test(last) ? 'done' : undefined;
}
