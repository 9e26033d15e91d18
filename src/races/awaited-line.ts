import { createHook } from 'node:async_hooks';
import { callSiteText } from './diagram.ts';
import { currentTask, type Task } from './task.ts';

/**
 * Finds where tasks wait, by the promises that they create meanwhile. This makes promises slow, so it is used only to
 * explain an error.
 */
export class AwaitedLines {
  readonly #places = new Map<number, { readonly task: Task; readonly place: Error }>();
  readonly #hook = createHook({
    init: (id, type) => {
      const task = type === 'PROMISE' ? currentTask() : undefined;
      if (task !== undefined) this.#places.set(id, { task, place: new Error() });
    },
    promiseResolve: (id) => {
      this.#places.delete(id);
    },
  });

  start(): void {
    this.#hook.enable();
  }

  stop(): void {
    this.#hook.disable();
  }

  /** The line at which a task waits, as `src/buy.ts:12`. */
  of(name: string): string | undefined {
    const own = [...this.#places.values()].filter(({ task }) => task.name === name);
    return own
      .reverse()
      .map(({ place }) => callSiteText(place))
      .find((text) => text !== '');
  }
}
