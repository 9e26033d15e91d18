import type { BreadthFirst } from '../../engine/explore/breadth-first.ts';
import type { ActionKind } from '../../engine/system/action.ts';
import { compileStatePredicate } from '../../engine/system/predicate.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import type { System } from '../../engine/system/system.ts';
import type { Wait } from '../../engine/system/time/clock-reads.ts';
import { premisesOf } from '../../engine/verdict/property-kinds.ts';
import { longestWaitIn } from '../../engine/verdict/time.ts';
import type { Model } from '../../protocol/model.ts';
import { showsWitness } from '../../protocol/property-scopes.ts';
import { isLiveness, type Reachable } from '../../protocol/property.ts';

/** What searches and walks have reached. A bound that lacks some of it is known to be too short. */
export class Reached {
  /** Transitions, premises and goals, each in words: `the premise of wakes`. */
  readonly names = new Set<string>();
  /** The longest wait of each timer and deadline. */
  readonly waits = new Map<string, Wait>();
  longestWait: Wait | undefined;
  /** The premises and goals of the model, as properties that a run can watch. */
  readonly #conditions: readonly (readonly [name: string, property: Reachable])[];
  /** For each search, the number of states that were tested. */
  readonly #tested = new WeakMap<BreadthFirst, number>();

  constructor({ properties }: Model) {
    this.#conditions = Object.entries(properties).flatMap(([name, property]) => {
      const named = premisesOf(property).map(({ part, holds }): [string, Reachable['holds']] => [
        `the premise of ${name}${part}`,
        holds,
      ]);
      if ((isLiveness(property) || showsWitness(property.kind)) && 'holds' in property)
        named.push([`the goal of ${name}`, property.holds as Reachable['holds']]);
      return named.map(([says, holds]) => [says, { kind: 'reachable', says, holds }] as const);
    });
  }

  /** The premises and goals that are not reached yet. */
  get open(): readonly (readonly [name: string, property: Reachable])[] {
    return this.#conditions.filter(([name]) => !this.names.has(name));
  }

  /**
   * Adds the transitions and the waits of the known steps.
   *
   * @param isTaken - Selects the kinds of steps. By default, all.
   */
  addSteps(tables: StateSlots, isTaken?: (kind: ActionKind) => boolean): void {
    for (const { declaration, passed, clockReads } of tables.processes) {
      const lists = Object.entries(passed).flatMap(([kind, some]) =>
        isTaken?.(kind as ActionKind) === false ? [] : [...some],
      );
      for (const { kind, name } of lists.flat())
        if (kind === 'transition') this.names.add(`the transition ${name} of ${declaration.role}`);
      for (const wait of clockReads.waits.values()) this.#addWait(wait);
    }
    const longest = longestWaitIn(tables);
    if (longest !== undefined) this.#addWait(longest);
  }

  #addWait(wait: Wait): void {
    if (wait.ticks > (this.waits.get(wait.what)?.ticks ?? 0)) this.waits.set(wait.what, wait);
    if (wait.ticks > (this.longestWait?.ticks ?? 0)) this.longestWait = wait;
  }

  /** Adds the premises and goals that are true in a stored state. */
  addStates({ system, search }: { readonly system: System; readonly search: BreadthFirst }): void {
    const { store } = search;
    for (const [name, { holds }] of this.open) {
      const isTrue = compileStatePredicate(system, name, holds);
      let state = this.#tested.get(search) ?? 0;
      while (state < store.count && !isTrue(store.segmentOf(state), store.offsetOf(state)))
        state += 1;
      if (state < store.count) this.names.add(name);
    }
    this.#tested.set(search, store.count);
  }
}
