import type { AnyStateMachine } from 'xstate';
import { effectHints, neverFilled } from './effects.ts';
import { transitionsOf, type Hint } from '../transitions.ts';
import { peerHints } from './peers.ts';
import { stepHints, type SeenSteps } from './steps.ts';
import { targetHints } from './targets.ts';

/**
 * Facts about a machine that its author may not expect, such as an action whose result is lost. They may be
 * intended, so they are no problems.
 */
export function hintsAbout(chart: AnyStateMachine, seen: SeenSteps): readonly Hint[] {
  const moves = transitionsOf(chart);
  const hints = [
    ...effectHints(chart, moves),
    ...neverFilled(chart, moves, seen),
    ...targetHints(chart, moves),
    ...peerHints(chart, moves, seen),
    ...stepHints(seen),
  ];
  return [...new Map(hints.map((hint) => [hint.text, hint])).values()];
}
