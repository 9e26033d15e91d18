import type { LocalState } from '../../engine/statechart/local-state.ts';
import { lostByRestoring, restartedActors, type RestoreLoss } from './restore.ts';

/**
 * Collects what a machine loses if it is persisted and restored. Each timer, history state, field
 * of the context and actor is listed once.
 */
export class RestoredStates {
  readonly #losses = new Map<string, RestoreLoss & { state: string; at: number }>();
  readonly #restarts = new Map<string, { readonly state: string; readonly actor: string }>();

  /**
   * Records what one state loses when it is restored.
   *
   * @param name - The active states, as the report shows them.
   * @param at - The number of the stored state. Call this in ascending order, so that the paths are
   *   the shortest.
   */
  add(local: LocalState, name: string, at: number): void {
    for (const loss of lostByRestoring(local)) {
      const key = `${loss.what} ${loss.why}`;
      if (!this.#losses.has(key)) this.#losses.set(key, { ...loss, state: name, at });
    }
    for (const actor of restartedActors(local)) {
      if (!this.#restarts.has(actor)) this.#restarts.set(actor, { state: name, actor });
    }
  }

  get losses(): readonly (RestoreLoss & { readonly state: string; readonly at: number })[] {
    return [...this.#losses.values()];
  }

  /**
   * The actors that start again when the machine is restored, each with the first state in which
   * that happens.
   */
  get restarts(): readonly { readonly state: string; readonly actor: string }[] {
    return [...this.#restarts.values()];
  }
}
