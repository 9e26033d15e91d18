import type { CheckResult } from '../../check/check.ts';
import type { Growth } from '../../coverage/growth.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import { grouped, onOneLine, wrap } from '../text-layout.ts';

/** How many things that grew are named. */
const growthMax = 4;

/** What grew until a check was cut short, which may be why it had to be. No lines when nothing did. */
export function growthLines({ growth, model }: CheckResult, columns: number): readonly string[] {
  const named = growth.slice(0, growthMax).map(({ what, most }) => `${what} (${grouped(most)})`);
  return withBound(`Grew during the search: ${named.join(', ')}.`, growth, model.protocol, columns);
}

/** What keeps growing in a check that is still running. No lines if nothing does. */
export function growingLines(
  growth: readonly Growth[],
  protocol: Protocol,
  columns: number,
): readonly string[] {
  const { what, most = 0 } = mainGrowth(growth) ?? {};
  return withBound(`Growing: ${what}, now ${grouped(most)}.`, growth, protocol, columns);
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
  const { what, most, bound, stimulus } = main;
  const isSet = bound.startsWith('network');
  const how =
    isSet || constraint === undefined
      ? 'add this to the protocol'
      : "combine this with the protocol's constraint";
  const cost = isSet
    ? 'This gives up every bug that needs two equal messages in flight.'
    : `This gives up every bug that needs more, and any livelock in which it keeps growing. If ${what} has a limit of its own, let the search run longer instead.`;
  const lines = (paragraph: string) => wrap(onOneLine(paragraph), columns);
  return [
    ...lines(`${text} If it grows forever, the check never ends. To limit ${what}, ${how}:`),
    `  ${onOneLine(bound)}`,
    ...lines(cost),
    ...(stimulus === undefined
      ? []
      : [
          ...lines(
            `Or limit the stimulus ${stimulus}, and give up every bug that needs more of them: count it in the context, and give its transition a guard such as`,
          ),
          `  guard: ({ context }) => context.count < ${most}`,
        ]),
  ];
}

/** Data comes first: where it grows, messages often grow because they contain it. */
function mainGrowth(growth: readonly Growth[]): Growth | undefined {
  return growth.find(({ what }) => !what.startsWith('messages to ')) ?? growth[0];
}
