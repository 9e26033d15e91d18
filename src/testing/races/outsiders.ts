import { outsideTraffic, type SearchNote } from './notes.ts';

/** A request of code that no task has started. */
export interface OutsideRequest {
  readonly label: string;
  /**
   * The number of choices that the schedule had made before the request. Undefined if no task was
   * running.
   */
  readonly at: number | undefined;
}

/**
 * Decides whether the requests of background code, which no task started, can be scheduled. A
 * queue's worker only reacts to the tasks, so its requests can be steps. A poller's requests can't:
 * it also sends while no task runs, or at different points when a schedule is repeated.
 */
export class Outsiders {
  #verdict: 'scheduled' | SearchNote | undefined;
  /**
   * The background requests of the first schedule that had any, kept to compare them with a
   * repetition of that schedule.
   */
  #doubtful: readonly OutsideRequest[] | undefined;

  /**
   * Whether the last schedule must run again, to show whether its background requests come at the
   * same steps.
   */
  get needsRepetition(): boolean {
    return this.#verdict === undefined && this.#doubtful !== undefined;
  }

  get notes(): readonly SearchNote[] {
    return typeof this.#verdict === 'object' ? [this.#verdict] : [];
  }

  /**
   * Records the background requests of one run. Those of a free run count as unscheduled, because a
   * free run can't be repeated for comparison.
   */
  add(requests: readonly OutsideRequest[], isFreeRun: boolean): void {
    const idle = requests.find(({ at }) => at === undefined);
    if (idle !== undefined && this.notes.length === 0) this.#verdict = outsideTraffic(idle.label);
    const first = this.#doubtful?.[0] ?? requests[0];
    if (this.#verdict !== undefined || first === undefined) return;
    if (this.#doubtful === undefined && !isFreeRun) {
      this.#doubtful = requests;
      return;
    }
    const moments = (list: readonly OutsideRequest[] = []) => list.map(({ at }) => at).join();
    const isRepeated = moments(requests) === moments(this.#doubtful);
    this.#verdict = isRepeated ? 'scheduled' : outsideTraffic(first.label);
  }
}
