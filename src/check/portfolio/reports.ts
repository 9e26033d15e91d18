/** What each portfolio appends to the ledger of the check. A portfolio knows one grid, so its claims are limited to that grid here. */
import type { ProcessTable } from '../../engine/system/process-table.ts';
import type { Wait } from '../../engine/system/time/clock-reads.ts';
import { hasLeftConstraint } from '../../engine/system/time/horizon.ts';
import { endsSearch } from '../../engine/verdict/verdict.ts';
import { entriesOf, missesMoments, onGrid } from '../entries.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import { isLiveness } from '../../protocol/property.ts';
import { ofKind, type FoundRun, type Ledger, type LedgerEntry } from '../ledger.ts';
import type { SearchOutcome } from '../search.ts';
import { isExact, portfolioOf, type Portfolio } from './portfolio.ts';
import type { Scheduler } from './scheduler.ts';

/** The entries of a portfolio that has ended. Without an outcome, they are its runs. */
export function reportOn(portfolio: Portfolio): Ledger {
  const { outcome, model, first, timing, entries } = portfolio;
  if (outcome?.ledger !== undefined) return outcome.ledger;
  const own = outcome
    ? entriesOf(outcome, first.kind.name).map((one) => withTrueConstraint(portfolio, one))
    : ofKind(entries, 'run');
  // The user has asked for the ticks up to a horizon, so what they show is the answer.
  if (timing.name === 'declared' && model.time.horizon !== undefined) return own;
  const limited = own.map((one) => onGrid(one, model));
  if (outcome === undefined || model.time.horizon === undefined)
    return limited.filter((one) => isWorthTelling(portfolio, one));
  const processes = outcome.knownSteps.flatMap(({ tables, isExplored }) =>
    isExplored ? tables.processes : [],
  );
  // A bound of the user may end all runs earlier.
  const mayReach = processes.length === 0 || processes.some(reachesHorizon);
  return [
    ...limited
      .filter((one) => isWorthTelling(portfolio, one))
      .map((one) => (mayReach ? withChosenHorizon(one) : one)),
    ...(portfolio.isFiner ? [] : startedWaitsIn(outcome, processes)),
  ];
}

/** A constraint is no limit if only the horizon has cut off states. A saved search may have met the constraint earlier. */
function withTrueConstraint({ outcome, options }: Portfolio, entry: LedgerEntry): LedgerEntry {
  const { model } = outcome!;
  const isKnown = model.time.horizon !== undefined && options.checkpoint === undefined;
  if (!('within' in entry) || !isKnown || hasLeftConstraint(model)) return entry;
  const { constraint: _, ...within } = entry.within;
  return entry.within.grid === undefined ? entry : { ...entry, within };
}

/** A bound on steps or ticks allows less time on a finer grid, so such a grid only adds its violations and its clear passes. */
function isWorthTelling({ isFiner }: Portfolio, entry: LedgerEntry): boolean {
  if (!isFiner || entry.kind === 'run' || entry.kind === 'suspicion') return true;
  return entry.kind === 'no run' && (entry.within.events ?? entry.within.depth) === undefined;
}

function withChosenHorizon(entry: LedgerEntry): LedgerEntry {
  return entry.kind === 'no run' ? { ...entry, chosen: [...(entry.chosen ?? []), 'grid'] } : entry;
}

function reachesHorizon(table: ProcessTable): boolean {
  return Array.from({ length: table.localCount }).some((_, local) => table.isAtHorizon(local));
}

function startedWaitsIn({ model, waits }: SearchOutcome, tables: readonly ProcessTable[]): Ledger {
  const { tick = 1 } = model.time;
  const started = tables.flatMap(({ clockReads }) => [...clockReads.firstWaits.values()]);
  return [
    ...waitFromStart(waits?.longest, tick),
    ...started.map((wait): LedgerEntry => {
      const endMs = Math.floor(wait.from + wait.ticks) * tick;
      return { kind: 'fact', fact: { kind: 'wait', wait, endMs } };
    }),
  ];
}

/** A horizon has to leave one tick after such a wait. */
function waitFromStart(wait: Wait | undefined, tickMs: number): Ledger {
  if (wait === undefined) return [];
  const endMs = (Math.floor(wait.ticks) + 1) * tickMs;
  return [{ kind: 'fact', fact: { kind: 'wait', wait: { ...wait, from: 0 }, endMs } }];
}

/** The ledger of a check: the reports of the portfolios that have ended, their stops, and what they know about waits. */
export function ledgerSoFar(check: Scheduler): Ledger {
  const { portfolios, entries, model } = check;
  return [
    ...portfolios.flatMap((portfolio) => [
      ...portfolio.report,
      ...stopOf(portfolio),
      ...(portfolio.isFiner
        ? []
        : waitFromStart(portfolio.notes.longestWait, model.time.tick ?? 1)),
    ]),
    ...entries,
  ];
}

/** A limit that ends a portfolio is a stop, unless that portfolio only runs for its counts or is the whole check. */
function stopOf({ check, timing, cutBy, notes }: Portfolio): Ledger {
  const aging = portfolioOf(check, 'aging');
  if (aging && timing.name === 'horizon' && isExact(aging)) return [];
  if (timing.name === 'declared') return [];
  // Other searches take over from zones, unless a delay rules out ticks.
  const limit = timing.name === 'zones' ? check.oddDelay && notes.limit : cutBy;
  const by = limit ?? (notes.isHopeless === true ? 'work' : undefined);
  return by === undefined ? [] : [{ kind: 'stopped', by }];
}

/** The runs of some portfolios that no other search can dismiss. Those of an open portfolio may still lack real times. */
export function realRunsOf(portfolios: readonly Portfolio[]): readonly FoundRun[] {
  return portfolios.flatMap(({ isOpen, report, entries, model }) =>
    isOpen
      ? ofKind(entries, 'run').filter(({ property: name }) => {
          const property = model.properties[name]!;
          const isLasting = isLiveness(property) || hasTrait(property, 'readsDeadlocks');
          return !isLasting || !missesMoments(model, [property]);
        })
      : ofKind(report, 'run'),
  );
}

/** Whether the check ends at a counterexample of one of these portfolios. */
export function isRefutedBy({ options, model }: Scheduler, some: readonly Portfolio[]): boolean {
  return (
    options.keepGoing !== true &&
    realRunsOf(some).some(({ property }) => endsSearch(model, property))
  );
}
