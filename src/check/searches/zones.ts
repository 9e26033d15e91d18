import { zoneCoverage } from '../../coverage/zone-coverage.ts';
import { scriptsOfFunctions } from '../../engine/functions/function-internals.ts';
import { neverFailing } from '../../engine/statechart/environment.ts';
import { assumedIn } from '../../engine/statechart/plain-actions.ts';
import type { CheckProgress, ZonesResult } from '../../engine/verdict/verdict.ts';
import { membersOf } from '../../protocol/values/object-kinds.ts';
import { isObject } from '../../protocol/records.ts';
import { getOrMake } from '../../maps.ts';
import { Unsupported } from '../../zones/cases.ts';
import { hasBound, isZoneProperty, whyNoZones } from '../../zones/scope.ts';
import { Endless } from '../../zones/fields.ts';
import { ZoneRun } from '../../zones/zone-run.ts';
import type { Hindrance } from '../doubts.ts';
import { resultsFrom, type Ledger, type LedgerEntry } from '../ledger.ts';
import { portfolioOf, type Portfolio } from '../portfolio/portfolio.ts';
import type { SearchKind } from '../portfolio/search-kinds.ts';
import { hasOwnBound } from '../portfolio/zone-timing.ts';
import { once, unknownCoverage, type SearchOutcome } from '../search.ts';
import { noProgress, type EarlyTrace, type SlicedSearch, type Standing } from './sliced-search.ts';
import { workOf } from './work.ts';
import { needsFixedName } from '../../zones/code/reporting-model.ts';

/** The search of the timing `zones`. It is apart from the `searchKinds`, because it needs Node. */
export const zoneSearch: SearchKind = {
  name: 'zones',
  proves: 'all states',
  decides: isZoneProperty,
  ages: false,
  isDue: () => true,
  start: (portfolio) =>
    scriptsOfFunctions() === undefined
      ? 'it needs the inspector of Node'
      : new ZoneSearch(portfolio),
};

/** Zones are objects, and the heap of Node is smaller than the memory. */
const heapBytesMax = 2 ** 29;
/** Where zones can't decide, they get this much work to collect thresholds for aging. */
const thresholdWork = 200_000;
/** The climb notices any lower ceiling of a counter. */
const ceilingMin = 16;
/**
 * A violation in a widened zone may be a bug that no other search finds. It is worth more work, unless the shapes or the
 * constants are many. A counter has many constants if it is compared with a growing ordinary number, which no zone can follow.
 */
const suspicion = { constantsMax: 12, shapesMax: 5000, workMax: 6_000_000 };

/** The search over zones. At the caller's limit on states or memory, it withdraws, and the other searches decide. */
class ZoneSearch implements SlicedSearch {
  readonly localSteps = 0;
  readonly #portfolio: Portfolio;
  readonly #run: ZoneRun;
  readonly #unsuited: string | undefined;
  readonly #told = new Set<string>();

  constructor(portfolio: Portfolio) {
    const { model, check, notes } = portfolio;
    this.#portfolio = portfolio;
    const unsuited = whyNoZones(model);
    notes.isBounded = unsuited === undefined && hasOwnBound(check);
    this.#unsuited = notes.isBounded ? hasBound : unsuited;
    this.#run = new ZoneRun(model, undefined, this.#unsuited !== undefined);
    notes.thresholdsMs = this.#run.steps.terms.decider.thresholds.time;
  }

  get work(): number {
    return this.#run.work;
  }

  advance(): boolean {
    const [run, { statesMax = Infinity, bytesMax = Infinity }] = [
      this.#run,
      this.#portfolio.check.options,
    ];
    if (this.#unsuited !== undefined && !portfolioOf(this.#portfolio.check, 'aging')) return false;
    const [hasMore, { notes }] = [run.advance(workOf.slice), this.#portfolio];
    if (hasMore && run.store.count > statesMax) notes.limit = 'statesMax';
    else if (hasMore && run.bytes > bytesMax / 2) notes.limit = 'bytesMax';
    const fits = notes.limit === undefined && run.bytes <= heapBytesMax;
    return hasMore && fits && (this.#unsuited === undefined || run.work < thresholdWork);
  }

  progress(): CheckProgress {
    const { store, bytes } = this.#run;
    return {
      ...noProgress,
      distinct: store.count,
      generated: store.offered,
      frontier: store.frontier,
      bytes,
    };
  }

  standing(): Standing {
    const { store, steps, graph, work } = this.#run;
    const constants = steps.terms.decider.thresholds.counter;
    const hasCeiling = Math.max(...constants) >= ceilingMin;
    return {
      states: store.count,
      isPromising:
        store.isConverging ||
        (this.#suspects.length > 0 &&
          constants.size < suspicion.constantsMax &&
          graph.shapes.count < suspicion.shapesMax &&
          work < suspicion.workMax),
      isBlocked: (this.#unsuited ?? this.#run.obstacle) !== undefined,
      isEndless: this.#run.obstacle instanceof Endless,
      mayBeFinite: hasCeiling || steps.fields.counterNames.length === 0,
    };
  }

  newTraces(): readonly EarlyTrace[] {
    const fresh = [...this.#run.traces].filter(([name]) => !this.#told.has(name));
    for (const [name] of fresh) this.#told.add(name);
    return fresh.map(([name, trace]) => ({ name, trace, isShortest: trace.steps.length === 0 }));
  }

  outcome(): SearchOutcome {
    const [run, { model, notes, check }] = [this.#run, this.#portfolio];
    notes.hindrance = this.#unsuited === undefined ? hindranceOf(run) : undefined;
    const { proof } = run;
    const stop = run.open.size === 0 && proof ? undefined : check.stop;
    const ledger = [...this.#entries(), ...(stop ? [{ kind: 'stopped', by: stop } as const] : [])];
    const properties = resultsFrom(ledger, model);
    const { store } = proof ?? run;
    return {
      model,
      ledger,
      properties,
      zones: this.#report(),
      distinctStates: store.count,
      generatedStates: store.offered,
      frontier: store.frontier,
      bytes: run.bytes,
      localSteps: run.steps.count,
      ending: proof === undefined ? 'stopped' : 'complete',
      isExplored: proof !== undefined,
      endStates: run.goals.stuckShapes.size,
      traces: run.traces.size === 0 ? 'shortest' : 'as found',
      depth: 0,
      constrainedStates: 0,
      symmetry: 1,
      merging: { made: 0, needed: 0 },
      search: 'breadth-first',
      isBounded: false,
      growth: [],
      unfailing: [
        ...new Set(run.steps.model.processes.flatMap(({ chart }) => [...neverFailing(chart)])),
      ].sort(),
      ...(proof === undefined && run.traces.size === 0
        ? { assumed: [], knownSteps: [], measureCoverage: unknownCoverage }
        : this.#audit(properties)),
    };
  }

  /** Their runs and their proofs, and the runs that they could neither replay nor rule out. */
  #entries(): Ledger {
    const { proved, replays, steps } = this.#run;
    const behind = Math.max(0, ...steps.terms.decider.thresholds.counter);
    const suspicion = (property: string, why: string) =>
      ({ kind: 'suspicion', property, by: 'zones', within: {}, notes: { why } }) as const;
    return [
      ...this.#portfolio.entries,
      ...[...proved].map((property): LedgerEntry => ({
        kind: 'no run',
        property,
        by: 'zones',
        within: {},
      })),
      ...[...replays.skipped].map((name) =>
        suspicion(
          name,
          'a run that violates it has too much drift to replay; let fewer clocks drift, or by less',
        ),
      ),
      ...(behind < ceilingMin ? [] : this.#suspects).map((name) => ({
        ...suspicion(
          name,
          `it may be decided only once a counter gets to ${behind}, which no run has reached; check again with that threshold at 2 or 3`,
        ),
        behind,
      })),
    ];
  }

  #report(): ZonesResult {
    const { proof, store, proved, open, steps, unfollowed } = this.#run;
    const obstacle = this.#run.obstacle ?? [...unfollowed.values()][0];
    const reason = obstacle instanceof Unsupported ? obstacle.why : obstacle?.message;
    return {
      count: (proof?.store ?? store).count,
      proved: [...proved],
      counters: steps.fields.counterNames,
      ...((open.size > 0 || (proof === undefined && this.#portfolio.check.oddDelay)) && {
        why: this.#unsuited ?? reason ?? this.#whyUnfinished(),
      }),
    };
  }

  /** The open properties that a widened zone violates or witnesses. */
  get #suspects(): readonly string[] {
    const { hinted, open } = this.#run;
    return [...hinted].filter((name) => open.has(name));
  }

  #whyUnfinished(): string {
    const { check } = this.#portfolio;
    if (
      check.stop !== undefined ||
      check.portfolios.some(({ finalViolations }) => finalViolations.length > 0)
    )
      return 'the check has ended first';
    if (this.#suspects.length === 0) return 'a proof needs too many states';
    return `a run that decides ${this.#suspects.join(', ')} can be neither found nor ruled out`;
  }

  /** The audits need real data, so they get the random walks, and a run to each landmark. */
  #audit(
    properties: SearchOutcome['properties'],
  ): Pick<SearchOutcome, 'assumed' | 'knownSteps' | 'measureCoverage'> {
    const run = this.#run;
    const walks =
      run.proof === undefined
        ? []
        : [...run.walkEnds, ...run.landmarks].flatMap((end) => run.runs.find(end, end).slice(0, 1));
    const system = run.replays.systemAfter(walks);
    const charts = new Set(run.steps.known.map(({ step }) => step.next.snapshot.machine));
    return {
      assumed: [
        ...new Set([...system.assumed, ...[...charts].flatMap((one) => [...assumedIn(one)])]),
      ].sort(),
      knownSteps: [
        {
          tables: system.stateSlots,
          isExplored: false,
          isRandom: walks.length > 0,
          properties: [...run.proved],
        },
      ],
      measureCoverage: once(() => zoneCoverage(run, system, properties)),
    };
  }
}

/** The likeliest cause if a search has left properties open. */
function hindranceOf(run: ZoneRun): Hindrance | undefined {
  const { steps, proof, obstacle = [...run.unfollowed.values()][0] } = run;
  if (obstacle?.message.startsWith(needsFixedName) === true) return { kind: 'name' };
  if (obstacle !== undefined && !(obstacle instanceof Endless))
    return obstacle instanceof Unsupported && obstacle.why.startsWith('`')
      ? { kind: 'expression' }
      : undefined;
  if (proof !== undefined) return undefined;
  const { role, index } = steps.model.processes.reduce((most, one) =>
    one.index > most.index ? one : most,
  );
  return (
    growingCollection(steps) ??
    (index >= 2 && obstacle === undefined
      ? { kind: 'processes', role, count: index + 1 }
      : undefined)
  );
}

/** A field of a context that has had more sizes than a list of processes can have. */
function growingCollection({ known, model }: ZoneRun['steps']): Hindrance | undefined {
  const sizes = new Map<string, Set<number>>();
  for (const { owner, step } of known) {
    for (const [key, value] of Object.entries((step.next.snapshot.context ?? {}) as object)) {
      const name = `\`${key}\` of ${'role' in owner ? owner.role : owner.id}`;
      if (isObject(value))
        getOrMake(sizes, name, () => new Set<number>()).add(
          value instanceof Map ? value.size : [...membersOf(value)].length,
        );
    }
  }
  const [most] = [...sizes].sort(([, one], [, other]) => other.size - one.size);
  if (most === undefined || most[1].size <= Math.max(3, model.processes.length + 1))
    return undefined;
  return { kind: 'collection', name: most[0], size: Math.max(...most[1]) };
}
