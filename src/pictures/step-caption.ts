import { stateText } from '../engine/statechart/chart.ts';
import type { ProcessLook } from '../protocol/looks.ts';
import type { Effects, StateLooks } from '../traces/simulation/step.ts';
import { withNames, withPrimitives } from './network/process-look.ts';
import { codedActionSentence, withCapital } from '../report/step-words.ts';
import { onOneLine } from '../report/text-layout.ts';

/**
 * A step and what comes of it, in sentences for an audience: "server2 votes for server1. server1 is now a leader."
 * Processes have the names of the picture. Names of events and timers are in backticks.
 *
 * @param before - How the processes look before the step. If a look has words for a state, they replace its name.
 * @param after - The same after the step.
 */
export function briefSentence(step: Effects, before: StateLooks, after: StateLooks): string {
  const { action } = step;
  const first = codedActionSentence(step);
  const states = step.changes.flatMap((change) => {
    // A crash says it all.
    if (change.kind !== 'process' || change.field !== 'state' || change.after === null) return [];
    const { process } = change;
    const look = after.processes[process] ?? {};
    const was =
      change.before === null ? '' : (before.processes[process]?.state ?? stateText(change.before));
    const is = look.state ?? stateText(change.after);
    return is === '' || is === was
      ? []
      : `${process} ${predicateOf(is, look.state !== undefined)}${votesText(look)}`;
  });
  const refusal = action.kind === 'deliver' ? after.processes[action.process]?.refusal : undefined;
  const known = harmsIn(before);
  return [
    withCapital(first, action),
    ...(refusal ? [`Refused: ${refusal}`] : []),
    ...states,
    ...[...harmsIn(after)].filter((harm) => !known.has(harm)).map((harm) => withCapital(harm)),
  ]
    .map((sentence) => `${onOneLine(withNames(sentence, after))}.`)
    .join(' ');
}

/** The name of a state in a chart can be any identifier. It is only used as a word if it is known to fit. */
function predicateOf(state: string, isPhrase: boolean): string {
  const fits =
    isPhrase || /^(?:[a-z]{2,}(?:ing|[^e]ed)|idle|ready|busy|free|done|open|on|off)$/.test(state);
  return predicates.get(state) ?? (fits ? `is now ${state}` : `enters the state \`${state}\``);
}

/** Common states that don't fit after "is now". */
const predicates = new Map([
  ...['leader', 'follower', 'candidate'].map((noun) => [noun, `is now a ${noun}`] as const),
  ...['committed', 'aborted', 'finished', 'resigned'].map((verb) => [verb, `has ${verb}`] as const),
]);

/** The last reply may be a refusal, so a new state comes with the votes that it rests on. */
function votesText(look: ProcessLook): string {
  const votes = [withPrimitives(look).cells ?? []].flat().find(({ kind }) => kind === 'votes');
  const count = votes?.items.filter(({ isSettled }) => isSettled).length ?? 0;
  return votes === undefined || count === 0
    ? ''
    : `, with ${count} of ${votes.items.length} ${votes.label ?? 'votes'}`;
}

function harmsIn({ processes, resource }: StateLooks): ReadonlySet<string> {
  const harms = [...Object.values(processes), resource].map((look) => look?.harm ?? '');
  return new Set(harms.filter((harm) => harm !== ''));
}
