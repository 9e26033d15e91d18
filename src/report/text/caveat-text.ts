import type { AbsentName, PropertyResult } from '../../engine/verdict/verdict.ts';
import { counted, grouped, onOneLine, truncated, wrap, type TextOptions } from '../text-layout.ts';
import { traceText, type TraceTextOptions } from './trace-text.ts';

/** What the verdicts of properties don't cover, although their reader may think so. No lines if there is nothing. */
export function caveatLines(
  properties: readonly PropertyResult[],
  { columns, palette }: Pick<TextOptions, 'columns' | 'palette'>,
): readonly string[] {
  const texts = [
    ...cutOffTexts(properties),
    ...properties.flatMap(({ name, missing = [] }) => missing.map((one) => missingText(name, one))),
    ...properties.flatMap(constantTexts),
  ];
  return texts.flatMap((text) => wrap(onOneLine(text), columns).map(palette.warn));
}

function missingText(property: string, { kind, name, of, nearest }: AbsentName): string {
  const [what, never] =
    kind === 'key'
      ? ['key', `which no context of ${of.join(' or ')} ever has`]
      : ['message type', 'which is never sent'];
  const hint = nearest === null ? '' : ` The nearest name is "${nearest}".`;
  return `The property ${property} asks for the ${what} "${name}", ${never}.${hint}`;
}

/** How many constant values are named, and how long each may be. */
const [constantsMax, constantWidth] = [4, 40];

function constantTexts({ name, constants = [] }: PropertyResult): readonly string[] {
  if (constants.length === 0) return [];
  const owners = new Map<string, string[]>();
  for (const { of, key, value } of constants) {
    const shown = truncated(JSON.stringify(value) ?? 'undefined', constantWidth, '...');
    const text = `${key ?? 'the context'} is ${shown}`;
    owners.set(text, [...(owners.get(text) ?? []), of]);
  }
  const named = [...owners]
    .slice(0, constantsMax)
    .map(([text, of]) => `${text} in ${of.join(', ')}`);
  const rest = owners.size > constantsMax ? `; and ${owners.size - constantsMax} more` : '';
  return [`The property ${name} reads the same data in every state: ${named.join('; ')}${rest}.`];
}

function cutOffTexts(properties: readonly PropertyResult[]): readonly string[] {
  const cut = properties.filter(({ cutOff }) => cutOff !== undefined);
  if (cut.length === 0) return [];
  const names = cut.map(({ name }) => name).join(', ');
  return [
    `The bounds cut off behaviors that were still waiting for the goal of ${names}, so a livelock isn't ruled out.`,
    ...cut.flatMap(({ name, cutOff: { trace, stepsToBounds } = {} }) => {
      if (trace === undefined) return [];
      const { length } = trace.steps;
      const when = length === 0 ? 'From the start' : `After ${counted(length, 'step')}`;
      return `${when}, the goal of ${name} can no longer be reached within the bounds.${distanceText(stepsToBounds)}`;
    }),
  ];
}

/** Helps to tell a livelock from a correct protocol that has used up its bounds, which also ends in such a state. */
function distanceText(stepsToBounds: number | undefined): string {
  if (stepsToBounds === undefined) return '';
  const distance =
    stepsToBounds === 1
      ? 'The next step can leave them, so they may just be used up.'
      : `They are still ${grouped(stepsToBounds)} steps away.`;
  return ` ${distance} If larger bounds don't make this path longer, suspect a livelock.`;
}

/** The property whose goal gets out of reach in the fewest steps, if that takes any. */
export function shortestTrap(properties: readonly PropertyResult[]): PropertyResult | undefined {
  const stepsOf = ({ cutOff }: PropertyResult) => cutOff?.trace?.steps.length ?? 0;
  return properties
    .filter((property) => stepsOf(property) > 0)
    .sort((one, other) => stepsOf(one) - stepsOf(other))[0];
}

/** The path after which the goal of a liveness property can't be reached within the bounds. No lines without one. */
export function trapLines(
  { name, cutOff }: PropertyResult,
  options: Omit<TraceTextOptions, 'property'>,
): readonly string[] {
  if (cutOff?.trace === undefined || cutOff.trace.steps.length === 0) return [];
  const title = onOneLine(`How the goal of ${name} gets out of reach:`);
  return [
    ...wrap(title, options.columns).map(options.palette.strong),
    traceText(cutOff.trace, options),
  ];
}
