import type { Doubt } from '../../check/doubts.ts';
import type { LiveRun } from './live-run.ts';

/** Collects the signs that runs check less than their author thinks. */
export class Doubts {
  readonly #found = new Map<Doubt['kind'], Doubt>();

  /** Records a warning, which replaces any earlier warning of the same kind. */
  add(doubt: Doubt): void {
    this.#found.set(doubt.kind, doubt);
  }

  noteRun(run: LiveRun): void {
    const { programs, live } = run;
    if (
      live.model.network.order !== 'connections' &&
      programs.some((one) => one.awaitsConnections)
    ) {
      this.add({ kind: 'never connected' });
    }
    if (live.atomicWork.size > 0) {
      const work = [...live.atomicWork].map(([what, place]) => ({ what, place }));
      this.add({ kind: 'atomic work', work });
    }
  }

  list(): readonly Doubt[] {
    return [...this.#found.values()];
  }
}
