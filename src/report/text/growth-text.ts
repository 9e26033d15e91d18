import type { ExplainedCheck } from '../../check/explain.ts';
import type { Growth } from '../../coverage/growth.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import { grouped, onOneLine, wrap } from '../text-layout.ts';

/** How many things that grew are named. */
const growthMax = 4;

/**
 * A constraint gives up bugs, so it is the last resort. While a search can go on or others are untried, it is only proposed
 * for a value that is this large, or that has grown in a search with fewer states than this.
 */
const [plainlyGrowingMin, smallSearchStatesMax] = [50, 10_000];

const coverableText =
  'Repeated messages need no limit. A check covers any number of them, unless an option chooses its search or sets too low a limit.';

/** What grew until a check was cut short, which may be why it had to be. No lines when nothing did. */
export function growthLines(result: ExplainedCheck, columns: number): readonly string[] {
  const { growth, model, ending, distinctStates, searches } = result;
  if (growth[0]?.hasEqualItems === true) return equalItemsLines(growth, columns);
  const named = growth.slice(0, growthMax).map(({ what, most }) => `${what} (${grouped(most)})`);
  const text = `Grew during the search: ${named.join(', ')}.`;
  const areOthersUntried =
    searches === undefined && ending !== 'interrupted' && distinctStates >= smallSearchStatesMax;
  // The searches for repeated messages have had their turns.
  const isCovered = searches !== undefined && mainGrowth(growth)?.isCoverable === true;
  if (isCovered || (areOthersUntried && isPremature(growth))) return wrap(onOneLine(text), columns);
  return withBound(text, growth, model.protocol, columns);
}

/** What keeps growing in a check that is still running. No lines if nothing does. */
export function growingLines(
  growth: readonly Growth[],
  protocol: Protocol,
  columns: number,
): readonly string[] {
  if (growth[0]?.hasEqualItems === true) return equalItemsLines(growth, columns);
  const { what, most = 0 } = mainGrowth(growth) ?? {};
  const text = `Growing: ${what}, now ${grouped(most)}.`;
  if (!isPremature(growth)) return withBound(text, growth, protocol, columns);
  const later = 'If it grows forever, the check never ends: Ctrl-C then shows how to limit it.';
  return wrap(onOneLine(`${text} ${later}`), columns);
}

/** Names the Sets that hold equal items. The code has lines of its own, to be copied. */
function equalItemsLines(growth: readonly Growth[], columns: number): readonly string[] {
  const sets = growth.filter(({ hasEqualItems }) => hasEqualItems).map(({ what }) => what);
  const text = `A Set in ${sets.join(', and in ')} holds equal items more than once. JavaScript compares records and arrays by identity, so adding one again makes a new state, and the search may never end. Instead of new Set([...items, item]) or add(item), write:`;
  return [
    ...wrap(onOneLine(text), columns),
    "  import { valueSet } from 'faultline';",
    '  valueSet([...items, item])',
  ];
}

/** Whether the advice would be a constraint on a value that may well have a limit of its own. */
function isPremature(growth: readonly Growth[]): boolean {
  const main = mainGrowth(growth);
  return main !== undefined && !main.bound.startsWith('network') && main.most < plainlyGrowingMin;
}

/** Adds how to limit it, and what that gives up. The code has a line of its own, to be copied. */
function withBound(
  text: string,
  growth: readonly Growth[],
  { constraint }: Protocol,
  columns: number,
): readonly string[] {
  const main = mainGrowth(growth);
  if (main === undefined) return [];
  const { what, most, bound, stimulus, isCoverable } = main;
  if (isCoverable === true) return wrap(onOneLine(`${text} ${coverableText}`), columns);
  const isSet = bound.startsWith('network');
  const how =
    isSet || constraint === undefined
      ? 'add this to the protocol'
      : "combine this with the protocol's constraint";
  const cost = isSet
    ? 'The check then misses every bug that needs two equal messages in flight.'
    : `The check then misses every bug beyond this limit, and any livelock with endless growth. If ${what} has a limit of its own, let the search run longer instead.`;
  const lines = (paragraph: string) => wrap(onOneLine(paragraph), columns);
  return [
    ...lines(`${text} If it grows forever, the check never ends. To limit ${what}, ${how}:`),
    `  ${onOneLine(bound)}`,
    ...lines(cost),
    ...(stimulus === undefined
      ? []
      : [
          ...lines(
            `Or limit the stimulus ${stimulus}, which hides every bug that needs it more often. Count the stimulus in the context, and give its transition a guard such as`,
          ),
          `  guard: ({ context }) => context.count < ${most}`,
        ]),
  ];
}

/** Data comes first: where it grows, messages often grow because they contain it. Messages that need no limit come last. */
function mainGrowth(growth: readonly Growth[]): Growth | undefined {
  return (
    growth.find(({ what }) => !what.startsWith('messages to ')) ??
    growth.find(({ isCoverable }) => isCoverable !== true) ??
    growth[0]
  );
}
