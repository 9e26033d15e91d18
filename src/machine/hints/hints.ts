import type { AnyStateMachine } from 'xstate';
import { effectHints, misspelledParts, neverFilled } from './effects.ts';
import { movesOf, type Hint } from '../transitions.ts';
import { peerHints } from './peers.ts';
import { stepHints, type SeenSteps } from './steps.ts';
import { targetHints } from './targets.ts';

type Context = Readonly<Record<string, unknown>>;

/**
 * Facts about a machine that its author may not expect, such as an action whose result is lost. They may be
 * intended, so they are no problems.
 */
export function hintsAbout(chart: AnyStateMachine, seen: SeenSteps): readonly Hint[] {
  const moves = movesOf(chart);
  const first = seen.start.snapshot.context as Context;
  const hints = [
    ...effectHints(chart, moves),
    ...misspelledParts(moves, first),
    ...neverFilled(chart, moves, seen),
    ...targetHints(chart, moves),
    ...peerHints(chart, moves, seen),
    ...stepHints(seen),
  ];
  return [...new Map(hints.map((hint) => [hint.text, hint])).values()];
}
