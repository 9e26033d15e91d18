import type { ActionKind } from '../../engine/system/action.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import type { Wait } from '../../engine/system/time/clock-reads.ts';
import { longestWaitIn } from '../../engine/verdict/time.ts';

/** The transitions and the waits that searches and random runs have reached. */
export class Reached {
  /** Each with its role: `on.write[0] of store`. */
  readonly transitions = new Set<string>();
  longestWait: Wait | undefined;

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
        if (kind === 'transition') this.transitions.add(`${name} of ${declaration.role}`);
      for (const wait of clockReads.waits.values()) this.#addWait(wait);
    }
    const longest = longestWaitIn(tables);
    if (longest !== undefined) this.#addWait(longest);
  }

  #addWait(wait: Wait): void {
    if (wait.ticks > (this.longestWait?.ticks ?? 0)) this.longestWait = wait;
  }
}
