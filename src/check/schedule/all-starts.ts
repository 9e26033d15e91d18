/**
 * Connects every search with the check that runs it, for callers on Node. It is a module of its
 * own, so that the lab doesn't load zones.
 */
import { scriptsOfFunctions } from '../../engine/functions/function-internals.ts';
import { timeAfter } from '../../engine/system/time/horizon.ts';
import type { SlicedSearch } from '../../searches/sliced-search.ts';
import { SymbolicSearch } from '../../searches/symbolic/adapter.ts';
import { ZoneSearch } from '../../searches/zones/adapter.ts';
import { withAids } from '../aids.ts';
import { hasManyTicks, ofKind, resultsFrom } from '../ledger.ts';
import { hasBudgetedLiveness, mayCutOffRuns } from './conditions.ts';
import { portableStarts } from './portable-starts.ts';
import { entriesOfSearches } from './scheduled-search.ts';
import type { NamedSearch, Starts } from './scheduler-settings.ts';
import { startPlain } from './start-plain.ts';
import type { Variant } from './variant.ts';

/** How to start each row of the table of searches. */
export const allStarts: Required<Starts> = { ...portableStarts, zones: startZones };

/** The symbolic search in place of the plain search, as the option `symbolic` asks. */
export const symbolicAlone: NamedSearch = {
  name: 'symbolic',
  start: (variant) =>
    hasBudgetedLiveness(variant.model)
      ? startPlain(variant)
      : new SymbolicSearch(variant.model, withAids(variant.options)),
};

function startZones({ model, check }: Variant): SlicedSearch | string {
  if (scriptsOfFunctions() === undefined) return 'it needs the inspector of Node';
  const { time } = check.model;
  // Zones still look for a trace that has many ticks, since they show these as one step.
  const otherRuns = () =>
    ofKind(entriesOfSearches(check.searches), 'run').filter(
      ({ by, trace }) => by !== 'zones' && trace !== undefined && !hasManyTicks(trace),
    );
  return new ZoneSearch(model, {
    statesMax: check.options.statesMax,
    bytesMax: check.options.bytesMax,
    isHeldBack: mayCutOffRuns(check),
    learns: check.readsClock,
    lastTime: time.horizon && timeAfter(time.horizon, time),
    isAlone: () => check.oddDelay !== undefined,
    decided: () => otherRuns().map(({ property }) => property),
    resultsFrom: (entries) => resultsFrom([check.declaration, ...entries, ...otherRuns()], model),
  });
}
