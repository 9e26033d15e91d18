import type { BreadthFirst } from '../../engine/explore/breadth-first.ts';
import type { Model } from '../../protocol/model.ts';
import type { System } from '../../engine/system/system.ts';
import {
  coverageSources,
  LocalStateHashes,
  type CoverageRecord,
  type CoverageSource,
} from '../../traces/logs/coverage-record.ts';
import { specCoverage } from '../../searches/exercised-parts.ts';
import { searchedRun } from '../../traces/simulation/state-graph.ts';

/**
 * A measure of coverage, such as whether a state was visited, once for each source: the check,
 * tests, `faultline run` and production logs.
 */
interface BySource<Value> extends Readonly<Record<CoverageSource, Value>> {
  /** The coverage by the check of the protocol. */
  readonly checked: Value;
  /** The coverage that tests have recorded. */
  readonly tests: Value;
  /** The coverage by the runs of `faultline run`. */
  readonly runs: Value;
  /** The coverage by the logs that `faultline validate` has read. */
  readonly production: Value;
}

/**
 * A state or transition of a protocol, and whether the check, tests, runs and production have
 * visited it.
 */
export interface CoverageRow extends BySource<boolean> {
  /** The role whose chart has this state or transition. */
  readonly role: string;
  /** Whether this row is about a state or a transition. */
  readonly kind: 'state' | 'transition';
  /** The path of the state, or the position of the transition, such as `prepared.on.commit`. */
  readonly name: string;
}

/** How many local states of a role were visited. Null if there are more than 10 000. */
export interface LocalStateCounts extends BySource<number | null> {
  /** The name of the role. */
  readonly role: string;
  /**
   * The number of local states that tests, runs or production visited, but the check didn't. Null
   * if this isn't known.
   */
  readonly unchecked: number | null;
}

/** Where the states and transitions of a protocol were visited. */
export interface CoverageOverview {
  readonly model: Model;
  /** Whether the check has explored every reachable state that the protocol's constraint allows. */
  readonly complete: boolean;
  /**
   * One row for each state and transition. The rows that only the check has reached come first,
   * transitions before states.
   */
  readonly rows: readonly CoverageRow[];
  /** For each role, how many of its local states were visited. */
  readonly localStates: readonly LocalStateCounts[];
  /**
   * The recorded states and transitions that the charts no longer have, because the charts have
   * changed since.
   */
  readonly unknown: readonly string[];
}

/**
 * Compares what a check of the protocol reaches with what tests, runs and production have visited.
 *
 * @param records - Records of the same protocol and parameters.
 * @param statesMax - The maximum number of states to explore.
 * @throws SpecError for an error in a chart.
 *
 * Cost: a check without properties, and another look at each state.
 */
export function compareCoverage(
  model: Model,
  records: readonly CoverageRecord[],
  statesMax: number,
): CoverageOverview {
  const { system, search } = searchedRun(model, statesMax);
  const complete = search.ending === 'complete';
  const { items } = specCoverage(system, search, {
    complete,
    results: [],
    onState: () => undefined,
  });
  const visits = coverageSources.map((source) => [source, visitedBy(source, records)] as const);
  const rows = items.flatMap(({ kind, role, name, exercised }): readonly CoverageRow[] => {
    if (role === null || (kind !== 'state' && kind !== 'transition')) return [];
    const by = visits.map(([source, parts]) => [source, parts.has(partKey(kind, role, name))]);
    const visited = Object.fromEntries(by) as Record<CoverageSource, boolean>;
    return [{ role, kind, name, checked: exercised, ...visited }];
  });
  const known = new Set(rows.map(({ kind, role, name }) => partKey(kind, role, name)));
  return {
    model,
    complete,
    rows: rows.toSorted((one, other) => rankOf(one) - rankOf(other)),
    localStates: localStateCounts(localStatesIn(system, search), records),
    unknown: [...new Set(visits.flatMap(([, parts]) => [...parts]))].filter(
      (part) => !known.has(part),
    ),
  };
}

function partKey(kind: 'state' | 'transition', role: string, name: string): string {
  return `${role}: ${kind} ${name}`;
}

function visitedBy(
  source: CoverageSource,
  records: readonly CoverageRecord[],
): ReadonlySet<string> {
  const ofSource = records.filter((record) => record.source === source);
  return new Set(
    ofSource.flatMap(({ roles }) =>
      Object.entries(roles).flatMap(([role, { states, transitions }]) => [
        ...states.map((name) => partKey('state', role, name)),
        ...transitions.map((name) => partKey('transition', role, name)),
      ]),
    ),
  );
}

/**
 * The sort key of a row. A state or transition comes earlier the fewer of tests, runs and
 * production have visited it, and transitions precede states.
 */
function rankOf({ kind, checked, ...visited }: CoverageRow): number {
  const count = coverageSources.filter((source) => visited[source]).length;
  // A state or transition that the check hasn't reached either is probably unreachable. The tests
  // aren't to blame for missing it, so its row comes last.
  const place = count === 0 && !checked ? coverageSources.length + 1 : count;
  return 2 * place + (kind === 'transition' ? 0 : 1);
}

/** The local states in all states that a search has stored, by role. */
function localStatesIn(
  { stateSlots }: System,
  { store }: BreadthFirst,
): ReadonlyMap<string, LocalStateHashes> {
  const found = stateSlots.processes.map(() => new Set<number>());
  const slots = new Int32Array(store.layout.slotCount);
  for (let state = 0; state < store.count; state += 1) {
    store.layout.unpack(store.segmentOf(state), store.offsetOf(state), slots);
    for (const [slot, values] of found.entries()) values.add(slots[slot] as number);
  }
  const hashes = new Map<string, LocalStateHashes>();
  for (const [slot, process] of stateSlots.processes.entries()) {
    const { role } = process.declaration;
    const ofRole = hashes.get(role) ?? new LocalStateHashes();
    hashes.set(role, ofRole);
    const locals = new Set(
      [...(found[slot] as Set<number>)].map((value) => stateSlots.pair(slot, value).local),
    );
    for (const local of locals) {
      const { alive, state } = process.local(local);
      if (alive) ofRole.add(state);
    }
  }
  return hashes;
}

function localStateCounts(
  checked: ReadonlyMap<string, LocalStateHashes>,
  records: readonly CoverageRecord[],
): readonly LocalStateCounts[] {
  return [...checked].map(([role, hashes]) => {
    const inCheck = hashes.sorted();
    const by = coverageSources.map((source) => {
      const lists = records.flatMap(({ source: from, roles }) =>
        from === source && roles[role] !== undefined ? [roles[role].localStates] : [],
      );
      return [source, lists.includes(null) ? null : new Set(lists.flatMap((list) => list ?? []))];
    }) as readonly (readonly [CoverageSource, ReadonlySet<string> | null])[];
    const isKnown = inCheck !== null && by.every(([, visited]) => visited !== null);
    const all = new Set(by.flatMap(([, visited]) => [...(visited ?? [])]));
    const counts = by.map(([source, visited]) => [source, visited?.size ?? null]);
    return {
      role,
      checked: inCheck?.length ?? null,
      ...(Object.fromEntries(counts) as Record<CoverageSource, number | null>),
      unchecked: isKnown ? [...all].filter((hash) => !inCheck.includes(hash)).length : null,
    };
  });
}
