/**
 * The end of the report for a verdict that is `unknown` only because the user hasn't accepted its
 * bound.
 */
import type { ExplainedCheck } from '../../check/explain.ts';
import type { BoundOffer } from '../../check/offer.ts';
import { onOneLine, shellWord, wrap, type TextOptions } from '../text-layout.ts';
import { climbedText } from './growth-text.ts';
import { scopeText, whyBoundedText } from './scope-text.ts';

/** The verdict, with what was checked and why that is no proof. */
export function offeredVerdictText(result: ExplainedCheck, { scope }: BoundOffer): string {
  const beyond = result.climbed === undefined ? '' : ', or in random runs beyond';
  return onOneLine(
    `Unknown: a complete search found no violation ${scopeText(result, scope)}${beyond}. ${whyBoundedText(result, scope)}${climbedText(result)}`,
  );
}

/**
 * How to accept the bound. The code and the options each have a line of their own, to be pasted.
 */
export function acceptLines(
  offer: BoundOffer | undefined,
  { columns, palette }: Pick<TextOptions, 'columns' | 'palette'>,
): readonly string[] {
  if (offer === undefined) return [];
  const which = offer.isRaised ? 'a higher bound, within which each goal is reached' : 'this bound';
  const text = `A bug may lie beyond. To accept ${which}, put this line into the protocol, in place of any field of the same name:`;
  return [
    ...wrap(text, columns),
    palette.strong(`  ${offer.line}`),
    'Or pass:',
    palette.strong(`  ${optionsText(offer.acceptWith)}`),
  ];
}

/** The options that accept a bound, for a shell. */
export function optionsText(acceptWith: readonly string[]): string {
  return acceptWith.map(shellWord).join(' ');
}
