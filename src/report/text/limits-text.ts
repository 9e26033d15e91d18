/**
 * What the model of a result leaves out: the untried faults, and what its protocol declares in
 * `limits`.
 */
import type { ExplainedCheck } from '../../check/explain.ts';
import {
  allFaultKinds,
  budgetOf,
  faultKinds,
  limitOf,
  type FaultKind,
} from '../../protocol/faults.ts';
import { modelForRuns, type Model } from '../../protocol/model.ts';
import { isTried, untriedIn } from '../../protocol/untried-faults.ts';
import { hang, onOneLine, type TextOptions } from '../text-layout.ts';

/** How the model differs from its source. After a pass, also what the check didn't cover. */
export function limitLines(
  { model, verdict }: Pick<ExplainedCheck, 'model' | 'verdict'>,
  { columns, palette }: Pick<TextOptions, 'columns' | 'palette'>,
): readonly string[] {
  const differences = changedRulesOf(model);
  const sentences = [
    differences.length > 0 && `Differs from the source: ${differences.join('; ')}.`,
    untriedText({ model, verdict }),
    ...(verdict === 'violated' || model.mutation !== undefined ? [] : gapsIn(model)),
  ];
  return sentences.flatMap((one) => listed(one, { columns, palette }));
}

/** The kinds of faults that a check without a violation didn't try. */
export function untriedLines(
  result: Pick<ExplainedCheck, 'model' | 'verdict'>,
  options: Pick<TextOptions, 'columns' | 'palette'>,
): readonly string[] {
  return listed(untriedText(result), options);
}

/** {@link untriedLines} as a sentence. False if there is nothing to say. */
export function untriedText({ model, verdict }: Pick<ExplainedCheck, 'model' | 'verdict'>) {
  const untried = verdict === 'violated' ? [] : untriedIn(model);
  return untried.length > 0 && `Not tried: ${untried.join(', ')}.`;
}

function listed(
  sentence: string | false,
  { columns, palette }: Pick<TextOptions, 'columns' | 'palette'>,
) {
  return sentence ? hang('  - ', onOneLine(sentence), columns).map(palette.warn) : [];
}

/** The rules of its source that a model changes or leaves out. */
export function changedRulesOf({ protocol, parameters }: Model): readonly string[] {
  return protocol.limitsFor?.(parameters)?.differs ?? [];
}

/** The fault that is known to break the protocol, and a stronger size. */
function gapsIn(model: Model): readonly (string | false)[] {
  const limits = model.protocol.limitsFor?.(model.parameters);
  if (limits === undefined) return [];
  const { brokenBy, stronger } = limits;
  return [
    brokenBy !== undefined &&
      !isTried(model, brokenBy.fault) &&
      `One ${faultKinds[brokenBy.fault].noun[0]} breaks ${brokenBy.property}: ${brokenBy.options}`,
    stronger !== undefined && isCoveredBy(stronger, model) && `Stronger model: --size ${stronger}`,
  ];
}

/**
 * Whether a size's model differs from this model, but has all its faults and options. Other numbers
 * aren't compared, because only the protocol knows which values are stronger.
 */
function isCoveredBy(size: string, model: Model): boolean {
  let other: Model;
  try {
    other = modelForRuns(model.protocol, { size });
  } catch {
    // An error in another size must not replace this verdict.
    return false;
  }
  const differing = Object.entries(model.protocol.parameters).filter(
    ([name]) => model.parameters[name] !== other.parameters[name],
  );
  const lacksOption = differing.some(([name, { group, default: usual }]) => {
    const value = model.parameters[name];
    return value !== usual && (group !== undefined || typeof value !== 'number');
  });
  const lacksFault = allFaultKinds.some((kind) => countOf(other, kind) < countOf(model, kind));
  return differing.length > 0 && !lacksOption && !lacksFault;
}

/** How often a fault can happen. */
function countOf(model: Model, kind: FaultKind): number {
  return isTried(model, kind) ? limitOf(budgetOf(model, kind)) || Infinity : 0;
}
