// The table of properties in a spec's README. No single size decides all properties: a goal may
// need a crash, and a guarantee may hold only without one. So each verdict comes from its own size.
import type { Protocol } from '#faultline';
import { coreOf } from '#faultline/internal';
import { sizesCatching } from '../../src/docgen/catching-sizes.ts';
import { codes, joined, plain } from '../../src/docgen/markdown.ts';
import { verdictsIn } from '../../src/docgen/recorded.ts';
import { propertiesTable } from '../../src/docgen/sections.ts';
import { showsWitness } from '../../src/protocol/property-scopes.ts';
import { doubtText } from '../../src/report/text/doubts.ts';
import { counted } from '../../src/report/text-layout.ts';
import { doubtsOn, recordOf } from '../../model-tests/support/results.ts';

const legendOf = ({ sizes }: Protocol) =>
  `Each verdict names its size. For a guarantee, the table prefers a size without doubts, ${'full' in sizes ? 'then size `full`, ' : ''}then a size without options, and then the size with the most states. If the guarantee catches a mutation in some size, the table also names such a size. A violation or a reachable goal comes from the first size that has one.`;

/**
 * The properties with their recorded verdicts, each in a size that decides it.
 *
 * @param listed - The protocol with only the properties that the table lists.
 * @throws Error if no size decides a property.
 */
export function decidedProperties(protocol: Protocol, listed: Protocol): string {
  return joined(
    legendOf(protocol),
    propertiesTable(listed, [], (name) => verdictCell(protocol, name)),
  );
}

function verdictCell(protocol: Protocol, name: string): string {
  const outcomes = outcomesOf(protocol, name);
  const holding = outcomes.filter(({ verdict }) => verdict.startsWith('holds'));
  const shown = showsWitness(protocol.properties[name]!.kind)
    ? [holding[0] ?? outcomes[0]]
    : [
        largestOf(holding),
        largestOf(holding.filter(({ catches }) => catches)),
        outcomes.find(({ verdict }) => verdict === 'violated'),
      ];
  const byText = Map.groupBy(
    outcomes.filter((one) => shown.includes(one)),
    outcomeText,
  );
  const lines = [...byText].map(
    ([text, some]) => `${codes(some.map(({ size }) => size))}: ${text}`,
  );
  if (lines.length === 0) throw new Error(`No size of ${protocol.id} decides "${name}".`);
  return lines.join('<br />');
}

type Outcome = ReturnType<typeof outcomesOf>[number];

/** The result for a property in each size that checks it. The sizes of the core come first. */
function outcomesOf(protocol: Protocol, name: string) {
  const { sizes, verdicts = {}, caughtIn = {} } = recordOf(protocol.id);
  const catching = sizesCatching(protocol, name, caughtIn).sizes;
  const core = coreOf(protocol).sizes;
  return [...new Set([...core, ...Object.keys(protocol.sizes)])].flatMap((size) => {
    const recorded = verdicts[size] ?? {};
    const result = sizes[size];
    const verdict = verdictsIn(recorded).find((one) => one.name === name)?.verdict;
    if (verdict === undefined || result === undefined) return [];
    const doubts = doubtsOn(name, recorded);
    const steps = result.properties?.[name]?.steps;
    const catches = catching.includes(size);
    const isCore = core.includes(size);
    return { size, verdict, steps, doubts, catches, isCore, states: result.distinct };
  });
}

/**
 * A size with a doubt about the property counts as smaller, and so does a size with options. Size
 * `full` counts as larger.
 */
function largestOf(outcomes: readonly Outcome[]): Outcome | undefined {
  return outcomes.toSorted(
    (one, other) =>
      one.doubts.length - other.doubts.length ||
      Number(other.size === 'full') - Number(one.size === 'full') ||
      Number(other.isCore) - Number(one.isCore) ||
      other.states - one.states,
  )[0];
}

/** The tests of the recorded results accept only the violations that a spec expects. */
function outcomeText({ verdict, steps, doubts }: Outcome): string {
  const parts = [
    verdict,
    ...(verdict === 'violated' ? ['as expected'] : []),
    ...(steps === undefined ? [] : [counted(steps, 'step')]),
  ];
  return [parts.join(', '), ...doubts.map((one) => plain(doubtText(one)))].join('<br />');
}
