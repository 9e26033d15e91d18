/** Declares monitors, and derives the properties that they define. */
import type { AnyStateMachine } from 'xstate';
import { FaultlineError, requireKeys, requireKind, type Keys } from '../base/errors.ts';
import { monitorRules } from './observer.ts';
import type { Fairness } from './fairness.ts';
import { fairnessIn, livenessNoteKeys, type LivenessNotes, type Property } from './property.ts';
import { excused, type Premises, type UnlessFault } from './premises.ts';
import type { View } from './view.ts';

/**
 * A chart that observes the events of processes and defines what must not happen. Made by
 * {@link monitor}.
 *
 * Source: Desai, Gupta, Jackson, Qadeer, Rajamani & Zufferey, "P: safe asynchronous event-driven
 * programming", PLDI 2013 (monitors).
 */
export interface Monitor extends Premises, UnlessFault {
  readonly kind: 'monitor';
  readonly says: string;
  readonly chart: AnyStateMachine;
  readonly input: unknown;
  readonly harm?: string;
  readonly source?: string;
  readonly asked?: Property['asked'];
  readonly fairness: readonly Fairness[];
}

/** Optional details of a monitor. */
export interface MonitorNotes extends LivenessNotes, UnlessFault {
  /** The input of the chart. */
  readonly input?: unknown;
}

const noteKeys: Keys<MonitorNotes> = { input: true, ...livenessNoteKeys };

/**
 * Declares a monitor: a chart that receives every event that a process emits without `to`. The
 * event has an additional field `from`, the process that emitted it.
 *
 * A state tagged `violation` must never be reached. The monitor must not stay in states tagged
 * `hot` forever.
 *
 * @param says - What the monitor requires, as a sentence.
 * @param chart - A machine made by XState's `setup(…).createMachine(…)`. It can't have timers or
 *   emit events.
 *
 * @example
 * const lock = createMachine({
 *   initial: 'free',
 *   states: {
 *     free: { on: { locked: 'held' } },
 *     held: { on: { unlocked: 'free', locked: 'shared' } },
 *     shared: { tags: 'violation' },
 *   },
 * });
 * const monitors = { mutex: monitor('at most one process holds the lock', lock) };
 */
export function monitor(says: string, chart: AnyStateMachine, notes: MonitorNotes = {}): Monitor {
  requireKeys(`The monitor "${says}"`, notes, noteKeys);
  return {
    kind: 'monitor',
    says,
    chart,
    input: undefined,
    ...notes,
    fairness: fairnessIn(says, notes),
  };
}

/**
 * The properties that monitors define. A chart with the tag `violation` defines a property with the
 * monitor's name, and a chart with the tag `hot` defines a property whose name ends in `-hot`.
 *
 * @throws FaultlineError `FL107` for a chart that has neither tag, `FL108` for a value that isn't a
 *   monitor.
 * @internal
 */
export function monitorProperties(
  monitors: Readonly<Record<string, Monitor>>,
): Readonly<Record<string, Property>> {
  return Object.fromEntries(
    Object.entries(monitors).flatMap(([name, declared]) => {
      requireWrapped(name, declared);
      const { kind, says, chart, harm, fairness } = declared;
      const isMonitor = (kind as unknown) === 'monitor' && 'root' in ((chart as object) ?? {});
      requireKind(`The monitor "${name}"`, declared, "monitor('…', chart)", isMonitor);
      const tags = tagsUnder(chart.root);
      const noted = Object.fromEntries(
        sharedNotes.flatMap((key) => (declared[key] === undefined ? [] : [[key, declared[key]]])),
      ) as Pick<LivenessNotes & UnlessFault, (typeof sharedNotes)[number]>;
      // If a monitor has both tags, only its invariant gets the `harm`.
      const harmed = harm === undefined ? {} : { harm };
      const found: [string, Property][] = [];
      if (tags.has('violation')) {
        found.push([
          name,
          {
            kind: 'invariant',
            says,
            holds: excused((view: View) => !view.monitor(name).hasTag('violation'), declared),
            ...noted,
            ...harmed,
          },
        ]);
      }
      if (tags.has('hot')) {
        found.push([
          `${name}-hot`,
          {
            kind: 'alwaysEventually',
            says: `${says} (the monitor does not stay in a hot state)`,
            holds: excused((view: View) => !view.monitor(name).hasTag('hot'), declared),
            phase: (view) => view.monitor(name).phase === 1,
            fairness,
            ...noted,
            ...(found.length === 0 && harmed),
          },
        ]);
      }
      if (found.length > 0) return found;
      throw new FaultlineError(
        'FL107',
        `The monitor "${name}" has no state with the tag "violation" or "hot", so it is never violated.`,
        'tag a state "violation" if it must never be reached, or "hot" if the monitor must not stay in it forever.',
      );
    }),
  );
}

/** The options of a monitor that apply both to its invariant and to its liveness property. */
const sharedNotes = ['source', 'asked', 'needs', 'assumes', 'unlessFault'] as const;

/** @throws FaultlineError `FL108` for a bare chart that wasn't wrapped in `monitor(…)`. */
function requireWrapped(name: string, declared: unknown): void {
  requireKind(`The monitor "${name}"`, declared, "monitor('…', chart)");
  const { root, config } = declared as Partial<AnyStateMachine>;
  if (root === undefined || config === undefined) return;
  const [what, code] = monitorRules.has(config)
    ? ['an observer', 'observer(…)']
    : ['a chart', 'chart'];
  throw new FaultlineError(
    'FL108',
    `The monitor "${name}" is ${what}, which must be wrapped in monitor().`,
    `write monitor('…', ${code}).`,
  );
}

/**
 * Returns the monitors for some parameters, after checking that the protocol has a property for
 * each of their tags.
 *
 * @param properties - The properties that the monitors define with the default parameters. The
 *   protocol has no others.
 * @throws FaultlineError `FL107` for a monitor whose violations would go unreported.
 */
export function watchedBy(
  properties: Readonly<Record<string, Premises & UnlessFault>>,
  monitors: Readonly<Record<string, Monitor>>,
) {
  for (const [name, declared] of Object.entries(monitors)) {
    const tags = tagsUnder(declared.chart.root);
    const needed = [
      ...(tags.has('violation') ? [name] : []),
      ...(tags.has('hot') ? [`${name}-hot`] : []),
    ];
    const missing = needed.find(
      (one) =>
        !Object.hasOwn(properties, one) || premisesOf(properties[one]!) !== premisesOf(declared),
    );
    if (missing === undefined) continue;
    throw new FaultlineError(
      'FL107',
      `The monitor "${name}" would not be checked: with the default parameters, "monitors" doesn't define the property "${missing}"${Object.hasOwn(properties, missing) ? ' with these premises' : ''}.`,
      'return the monitor for all parameters, with the same tags and premises, and say when to check it in its last argument: { asked: (parameters) => … }.',
    );
  }
  return monitors;
}

function premisesOf({ needs, assumes, unlessFault }: Premises & UnlessFault): string {
  return JSON.stringify([needs, assumes, unlessFault]);
}

interface TaggedNode {
  readonly tags: readonly string[];
  readonly states: object;
}

/** The tags of a state and of all states inside it. @internal */
export function tagsUnder({ tags, states }: TaggedNode): ReadonlySet<string> {
  const inside = Object.values(states as Readonly<Record<string, TaggedNode>>);
  return new Set([...tags, ...inside.flatMap((node) => [...tagsUnder(node)])]);
}
