import { modelOf } from '../../protocol/model.ts';
import type { ModelJson } from '../../report/formats/check-json.ts';
import { coverageText } from '../../report/text/coverage-text.ts';
import { jsonText } from '../../report/text-layout.ts';
import { compareCoverage, type CoverageOverview } from '../../check/coverage/compare-coverage.ts';
import type { CoverageRecord } from '../../traces/logs/coverage-record.ts';
import { readCoverage } from '../coverage-file.ts';
import { modelChoices, openSpec } from '../options/model-options.ts';
import { findOtherOption, type CommandRun } from '../options/options.ts';
import { exitCodes } from '../exit.ts';
import { textOptions } from '../terminal.ts';
import { printText } from '../trace-files.ts';
import type { CoverageInput } from './coverage-options.ts';
import { withProbedHorizon } from '../../engine/system/time/clock-probe.ts';

const statesMaxDefault = 1_000_000;

/** The options that don't choose the model. */
const otherOptions = ['spec', 'statesMax', 'events', 'json', 'ascii', 'color'] as const;

/** `faultline coverage`. */
export const coverageCommand: CommandRun<CoverageInput> = async (typed) => {
  const records = readCoverage(typed.argument);
  const openFor = (group: readonly CoverageRecord[]) => {
    // Prefer a record that isn't from a test, because tests know only the id of a protocol, and not
    // its file.
    const named = group.find(({ source }) => source !== 'tests') ?? group[0];
    return openSpec(typed, typed.options.spec ?? named?.spec);
  };
  const { given } = await openFor(records);
  const statesMax = given.options.statesMax ?? statesMaxDefault;
  const isChosen = findOtherOption(given, otherOptions) !== undefined;
  const overviews: CoverageOverview[] = [];
  for (const group of grouped(records, isChosen)) {
    const [first] = group as readonly [CoverageRecord];
    const { parameters, size, mutation } = first;
    const open = await openFor(group);
    const recorded = { parameters, size: size ?? undefined, mutation: mutation ?? undefined };
    const choices = isChosen ? await modelChoices(open) : recorded;
    overviews.push(
      compareCoverage(withProbedHorizon(modelOf(open.found.protocol, choices)), group, statesMax),
    );
  }
  const isJson = given.options.json === true;
  await printText(
    isJson
      ? jsonText(overviews.map(overviewJson))
      : `${overviews.map((one) => coverageText(one, textOptions(given))).join('\n\n')}\n`,
  );
  return exitCodes.holds;
};

/**
 * The records of each protocol, in the order of the file: all together, or by parameters and
 * mutation.
 */
function grouped(
  records: readonly CoverageRecord[],
  isOneModel: boolean,
): readonly (readonly CoverageRecord[])[] {
  const groups = Map.groupBy(records, ({ protocol, parameters, mutation }) => {
    const values = Object.entries(parameters).sort(([one], [other]) => (one < other ? -1 : 1));
    return isOneModel ? protocol : JSON.stringify([protocol, values, mutation]);
  });
  return [...groups.values()];
}

/** The output is a list with one such object for each model in the file. */
interface CoverageJson
  extends
    Pick<ModelJson, 'protocol' | 'size' | 'parameters' | 'mutation'>,
    Pick<CoverageOverview, 'complete' | 'localStates' | 'unknown'> {
  /** The states and transitions of the charts. Those that only the check has reached come first. */
  readonly parts: CoverageOverview['rows'];
}

function overviewJson({
  model,
  complete,
  rows,
  localStates,
  unknown,
}: CoverageOverview): CoverageJson {
  return {
    protocol: model.protocol.id,
    size: model.size ?? null,
    parameters: model.parameters,
    mutation: model.mutation ?? null,
    complete,
    parts: rows,
    localStates,
    unknown,
  };
}
