/**
 * Turns the options of a check into its model, and offers the plain search as the public class
 * `CheckRun`.
 */
import { FaultlineError, requireKeys, requireKind, type Keys } from '../base/errors.ts';
import { choiceKeys, modelOf, type Model } from '../protocol/model.ts';
import { didYouMean } from '../protocol/nearest.ts';
import { withProperties, type Protocol } from '../protocol/protocol.ts';
import { auditOutcome } from './audit-outcome.ts';
import { conclude } from './conclude.ts';
import { ledgerOf } from './outcome-entries.ts';
import { climbForWaits, entriesOfClimb } from '../searches/climb/adapter.ts';
import { modesIn, requireCompatible } from '../searches/modes.ts';
import type { AsyncCheckOptions, CheckOptions, FindingOptions } from '../searches/options.ts';
import type { CheckResult } from './result.ts';
import { PlainRun, type PlainRunOptions } from '../searches/plain/plain-run.ts';
import { withAids } from './aids.ts';
import { withBudgets } from '../engine/system/sources.ts';

/**
 * The model that the options of a check choose.
 *
 * @throws FaultlineError `FL1xx` for an invalid option, `FL403` for options that exclude each
 *   other.
 */
export function modelToCheck(protocol: Protocol, options: AsyncCheckOptions): Model {
  requireKeys('What a check is given', options, checkOptionKeys);
  const model = modelOf(withOnly(protocol, options.only), options);
  requireCompatible(modesIn(options), protocol);
  return model;
}

/** The protocol with the properties that the option `only` names. */
function withOnly(protocol: Protocol, only: CheckOptions['only']): Protocol {
  if (only === undefined) return protocol;
  const known = Object.keys(protocol.properties);
  const example = `['${known[0] ?? 'mutex'}']`;
  requireKind(
    'The option "only"',
    only,
    `a list of names, such as ${example}`,
    Array.isArray(only),
  );
  if (only.length === 0) {
    throw new FaultlineError(
      'FL108',
      'The option "only" is an empty list, so no property would be checked.',
      `name a property, as in ${example}, or leave out "only" to check all properties.`,
    );
  }
  const unknown = only.find((name) => !known.includes(name));
  if (unknown === undefined) return withProperties(protocol, only);
  throw new FaultlineError(
    'FL108',
    `The option "only" names "${unknown}", which is no property of "${protocol.id}".`,
    didYouMean(String(unknown), known, `the properties are ${known.join(', ')}.`),
  );
}

/** A check by the plain search alone, which advances in slices. */
export class CheckRun extends PlainRun {
  readonly #options: FindingOptions;

  /**
   * @throws FaultlineError `FL303` or `FL305` for an invalid liveness property, `FL403` for a
   *   checkpoint of a search that can't save one, `FL404` for processes that are not
   *   interchangeable, `FL406` for a checkpoint of another model.
   */
  constructor(
    model: Model,
    options: Omit<CheckOptions, 'only' | 'timeMax'> & PlainRunOptions = {},
  ) {
    super(withBudgets(model, options.budgets), withAids(options));
    this.#options = options;
  }

  /** The result. If the check has not ended, the result so far. */
  result(): CheckResult {
    const found = this.outcome();
    const climb = found.bound && climbForWaits(found.model, found.bound.max, found.properties);
    climb?.addSuspects(found.properties);
    climb?.advance(Infinity);
    const ledger = [...ledgerOf(found), ...(climb ? entriesOfClimb(climb) : [])];
    const outcome = { ...found, ledger };
    return conclude(outcome, auditOutcome(outcome, this.#options), this.#options);
  }
}

/** The keys of {@link AsyncCheckOptions}. */
const checkOptionKeys: Keys<AsyncCheckOptions> = {
  ...choiceKeys,
  statesMax: true,
  depthMax: true,
  budgets: true,
  eventsMax: true,
  copiesMax: true,
  sampledAfterMs: true,
  bytesMax: true,
  timeMax: true,
  only: true,
  keepGoing: true,
  search: true,
  symmetry: true,
  symbolic: true,
  compareAll: true,
  stuck: true,
  ignored: true,
  restore: true,
  checkpoint: true,
  shape: true,
  workers: true,
  onProgress: true,
  onGrowth: true,
  onLargest: true,
  profile: true,
  signal: true,
  isShortOfMemory: true,
  isOutOfTime: true,
  isTimeUp: 'internal',
  reportsWholeSlices: 'internal',
  timeUsed: 'internal',
  isBrief: 'internal',
  mutant: 'internal',
  agesFirst: 'internal',
  endsAtProof: 'internal',
  isPauseDue: true,
  pause: true,
};
