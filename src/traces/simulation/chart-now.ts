import { memoize } from '../../base/maps.ts';
import { chartOutline, type ChartOutline } from '../../engine/statechart/chart-outline.ts';
import type { Model } from '../../protocol/model.ts';
import type { StateRecord } from '../../engine/system/state-record.ts';
import type { PartTaken } from './stepper.ts';

type Chart = Model['processes'][number]['chart'];

/** The statechart of a process after a step. */
export interface ChartNow {
  /** The id of the process. */
  readonly id: string;
  readonly role: string;
  readonly outline: ChartOutline;
  readonly isUp: boolean;
  /** The paths of the active states and their ancestors; empty while the process is down. */
  readonly active: ReadonlySet<string>;
  /** The paths of the states that were active when the process crashed. Empty while it is up. */
  readonly lost: ReadonlySet<string>;
  /** The transitions and states that the step went through. */
  readonly taken: ReadonlySet<string>;
  /** The paths of the states entered so far. */
  readonly visited: ReadonlySet<string>;
  /** The indices of the enabled actions that take each transition, by the transition's name. */
  readonly ways: ReadonlyMap<string, readonly number[]>;
}

/** The data of a step from which the state of each process's chart is computed. */
interface Charted {
  readonly model: Model;
  readonly state: StateRecord;
  readonly path: readonly { readonly state: StateRecord }[];
  readonly parts: readonly PartTaken[];
  /** For each enabled action, the states and transitions of a chart that it would use. */
  readonly nextParts: readonly (readonly PartTaken[])[];
  readonly visited: readonly ReadonlySet<string>[];
}

/** The statecharts of all processes after a step. */
export function chartsAfter(step: Charted): readonly ChartNow[] {
  const { model, state, path, parts, nextParts, visited } = step;
  return state.processes.map(({ id, role, alive, state: value }, index) => {
    const last = alive ? undefined : path.findLast((one) => one.state.processes[index]?.alive);
    return {
      id,
      role,
      outline: outlineOf(model.processes[index]?.chart as Chart),
      isUp: alive,
      active: new Set(alive ? statePaths(value) : []),
      lost: new Set(last === undefined ? [] : statePaths(last.state.processes[index]?.state)),
      taken: new Set(parts.flatMap(({ process, name }) => (process === id ? name : []))),
      visited: visited[index] ?? new Set(),
      ways: waysOf(nextParts, id),
    };
  });
}

/** The paths in a state value of XState, starting with the chart itself. */
export function statePaths(value: unknown): readonly string[] {
  return ['', ...pathsBelow(value, '')];
}

function pathsBelow(value: unknown, above: string): readonly string[] {
  const path = (key: string) => (above === '' ? key : `${above}.${key}`);
  if (typeof value === 'string') return [path(value)];
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) => [
    path(key),
    ...pathsBelow(inner, path(key)),
  ]);
}

/** The distinct charts of a model. */
export function outlinesIn({ processes }: Model): readonly ChartOutline[] {
  const charts = new Set(processes.map(({ chart }) => chart));
  return [...charts].map(outlineOf);
}

const outlineOf = memoize(chartOutline);

function waysOf(
  parts: readonly (readonly PartTaken[])[],
  id: string,
): ReadonlyMap<string, readonly number[]> {
  const ways = new Map<string, number[]>();
  for (const [choice, own] of parts.entries()) {
    for (const { process, kind, name } of own) {
      if (kind !== 'transition' || process !== id) continue;
      ways.set(name, [...(ways.get(name) ?? []), choice]);
    }
  }
  return ways;
}
