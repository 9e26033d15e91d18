/** Turns the options of a check into its model. */
import { FaultlineError, requireKeys, requireKind, type Keys } from '../base/errors.ts';
import { choiceKeys, modelOf, type Model } from '../protocol/model.ts';
import { didYouMean } from '../protocol/nearest.ts';
import { withProperties, type Protocol } from '../protocol/protocol.ts';
import { modesIn, requireCompatible } from '../searches/modes.ts';
import type { AsyncCheckOptions, CheckOptions } from '../searches/options.ts';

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

/** The keys of {@link AsyncCheckOptions}. */
const checkOptionKeys: Keys<AsyncCheckOptions> = {
  ...choiceKeys,
  statesMax: true,
  depthMax: true,
  budgets: true,
  eventsMax: true,
  copiesMax: true,
  roundsMax: true,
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
  mutant: 'internal',
  isPauseDue: true,
  pause: true,
};
