import { AsyncLocalStorage } from 'node:async_hooks';
import { setImmediate } from 'node:timers/promises';
import type { EventData } from '../../engine/system/action.ts';

/** A message from another process, with its fields. */
export type ServiceAnswer = EventData & Readonly<Record<string, unknown>>;

/** A call of the implementation that has not returned yet. */
interface Handler {
  readonly name: string;
}

interface Question {
  readonly asked: string;
  readonly by: Handler | undefined;
  readonly resolve: (answer: ServiceAnswer) => void;
}

/**
 * Runs the functions of an implementation. Each may wait for an answer of another process, which is a later step of the
 * test.
 */
export class Handlers {
  readonly #current = new AsyncLocalStorage<Handler>();
  readonly #running = new Set<Handler>();
  #questions: Question[] = [];
  #failure: { readonly error: unknown } | undefined;
  #notify: () => void = () => undefined;

  /** Waits for the next message from a process. */
  readonly answerFrom = (asked: string): Promise<ServiceAnswer> =>
    new Promise((resolve) => {
      this.#questions.push({ asked, by: this.#current.getStore(), resolve });
      this.#notify();
    });

  /** What hasn't returned and doesn't wait for an answer either. */
  get busy(): readonly string[] {
    const waiting = new Set(this.#questions.map(({ by }) => by));
    return [...this.#running].filter((one) => !waiting.has(one)).map(({ name }) => name);
  }

  /**
   * Calls a function, until it returns or waits for an answer.
   *
   * @param name - Names the call in errors.
   * @throws The error of the function.
   */
  async run(name: string, call: () => void | Promise<void>): Promise<void> {
    const handler = { name };
    const returned = this.#current.run(handler, call);
    if (returned !== undefined) {
      this.#running.add(handler);
      void Promise.resolve(returned)
        .catch((error: unknown) => {
          // A call from before a crash is no part of the process that runs now.
          if (this.#running.has(handler)) this.#failure ??= { error };
        })
        .finally(() => {
          this.#running.delete(handler);
          this.#notify();
        });
    }
    await this.#settled();
  }

  /** Passes a message to the function that waits for it. Returns whether there is one. */
  async answer(message: EventData): Promise<boolean> {
    const answer = message as ServiceAnswer;
    const question = this.#questions.find(({ asked }) => asked === answer.from);
    if (question === undefined) return false;
    this.#questions = this.#questions.filter((one) => one !== question);
    question.resolve(answer);
    // The function that asked may have returned without awaiting the answer.
    await setImmediate();
    await this.#settled();
    return true;
  }

  /** Forgets everything that runs: the process has crashed. */
  forget(): void {
    this.#running.clear();
    this.#questions = [];
    this.#failure = undefined;
  }

  async #settled(): Promise<void> {
    while (this.#running.size > 0) {
      // Let every function continue until its next await.
      await setImmediate();
      if (this.busy.length === 0) break;
      await new Promise<void>((resolve) => (this.#notify = resolve));
    }
    const failure = this.#failure;
    this.#failure = undefined;
    if (failure !== undefined) throw failure.error;
  }
}
