import type { AnyMachineSnapshot } from 'xstate';
import { nodesOf, vocabularyOf } from '../../engine/statechart/chart.ts';
import { scopeFor } from '../../engine/statechart/compute-step.ts';
import type { LocalState, RestingActor } from '../../engine/statechart/local-state.ts';
import { activeLeaves, stateName } from './structure.ts';
import { isCollection, isDate } from '../../protocol/values/object-kinds.ts';
import { selfOf } from '../../engine/statechart/sandbox.ts';
import { isNamed, placesIn } from '../../engine/xstate.ts';

/** A difference between a machine and the same machine after it was stored and restored. */
export interface RestoreLoss {
  /** What differs: `after 1000`, `history of form`, `context.openedAt`, or the name of an actor. */
  readonly what: string;
  /**
   * What happens to that part when the machine is restored, such as "JSON turns a Date into text".
   */
  readonly why: string;
}

/**
 * What a machine loses when a program stores its state and continues later, as after a page reload:
 * `createActor(machine, { snapshot: JSON.parse(JSON.stringify(actor.getPersistedSnapshot())) })`.
 *
 * Empty if the restored machine goes on as before. Its actors start again, though: see
 * {@link restartedActors}.
 */
export function lostByRestoring(state: LocalState): readonly RestoreLoss[] {
  const { snapshot, timers, actors } = state;
  if (snapshot.status !== 'active') return [];
  const vocabulary = vocabularyOf(snapshot.machine);
  return [
    ...timers.map((timer) => ({
      what: `after ${vocabulary.timerName(timer)}`,
      why: 'XState stores no timers, so it never fires',
    })),
    ...lostPlaces(snapshot),
    ...Object.entries(snapshot.context as object).flatMap(([part, value]) => {
      const why = changedByJson(value);
      return why === undefined ? [] : [{ what: `context.${part}`, why }];
    }),
    ...runningActors(actors?.actors ?? []).flatMap(({ id, src }) =>
      typeof src === 'string'
        ? []
        : [
            {
              what: id,
              why: "XState can't store an actor that is spawned from a value, not a name",
            },
          ],
    ),
  ];
}

/** The actors that do their work again after a restart, such as a request that was sent already. */
export function restartedActors({ snapshot, actors }: LocalState): readonly string[] {
  if (snapshot.status !== 'active') return [];
  return runningActors(actors?.actors ?? [])
    .filter(({ src, machineSnapshot }) => typeof src === 'string' && machineSnapshot === undefined)
    .map(({ id, src }) => (isNamed(src) ? src : id));
}

function runningActors([, ...others]: readonly RestingActor[]): readonly RestingActor[] {
  return others.filter(({ isRunning }) => isRunning);
}

/**
 * Persists and restores a snapshot with XState, and lists the active states and the history that
 * don't survive.
 */
function lostPlaces(snapshot: AnyMachineSnapshot): readonly RestoreLoss[] {
  const { machine } = snapshot;
  const stored = machine.getPersistedSnapshot({ ...snapshot, context: {} });
  const self = selfOf(machine, machine.id).in(undefined);
  const scope = scopeFor(() => undefined, self);
  const restored = machine.restoreSnapshot(JSON.parse(JSON.stringify(stored)), scope);
  const { history } = placesIn(snapshot);
  const leavesOf = (one: AnyMachineSnapshot) => activeLeaves(one).map(stateName).sort().join(', ');
  const isMoved = leavesOf(snapshot) !== leavesOf(restored);
  return [
    ...(isMoved ? [{ what: leavesOf(snapshot), why: `it becomes ${leavesOf(restored)}` }] : []),
    ...Object.entries(history).flatMap(([id, nodes]) => {
      const known = placesIn(restored).history[id] ?? [];
      if (nodes.every((node) => known.some(({ order }) => order === node.order))) return [];
      const parent = nodesOf(machine).find((node) => node.id === id)?.parent;
      return [
        {
          what: `history of ${parent === undefined ? id : stateName(parent)}`,
          why: "XState doesn't find the states again, because the id of the machine has a dot",
        },
      ];
    }),
  ];
}

/**
 * Describes how a round trip through JSON changes a bigint, a number that isn't finite, a Date, a
 * Set or a Map in a value. Undefined if the value has none. Other losses, as of functions or of
 * `undefined`, aren't reported.
 */
function changedByJson(value: unknown): string | undefined {
  if (typeof value === 'bigint') return "JSON can't store a bigint";
  if (typeof value === 'number' && !Number.isFinite(value)) return `JSON turns ${value} into null`;
  if (typeof value !== 'object' || value === null) return undefined;
  if (isDate(value)) return 'JSON turns a Date into text';
  if (isCollection(value)) return `JSON turns a ${value.constructor.name} into {}`;
  for (const part of Object.values(value)) {
    const why = changedByJson(part);
    if (why !== undefined) return why;
  }
  return undefined;
}
