import type { Context } from '../../engine/reference/reference-state.ts';
import type { Model } from '../../protocol/model.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import type { Instrumenter } from './code/instrumenter.ts';
import type { Fields } from './counter-fields.ts';

/**
 * How many of the last items of a server's history, such as etcd's revisions, to keep. Whenever
 * code reads further back, the search starts again with the next number.
 */
const lengths = [0, 1, 2, 4, Infinity];

/**
 * Shortens the histories of ready-made servers, such as that of etcd. If code reads further back,
 * the search starts again.
 */
export class Histories {
  /**
   * How many of the last items of each server's history, such as etcd's revisions, the current
   * search keeps.
   */
  length = lengths[0]!;
  #isTooShort = false;
  readonly #instrumenter: Instrumenter;
  readonly #fields: Fields;

  constructor({ processes }: Model, instrumenter: Instrumenter, fields: Fields) {
    this.#instrumenter = instrumenter;
    this.#fields = fields;
    for (const { server } of processes)
      if (server?.history) instrumenter.replace(server.history.readForgotten, this.#readForgotten);
  }

  /**
   * Prepares a new search: keeps more of each server's history if code has tried to read an item
   * that was discarded.
   */
  restart(): void {
    if (this.#isTooShort) this.length = lengths.find((one) => one > this.length)!;
    this.#isTooShort = false;
  }

  readonly #readForgotten = (): never => {
    this.#isTooShort = this.length < Infinity;
    if (this.#isTooShort) this.#fields.version += 1;
    return this.#instrumenter.operators.terms.giveUp('reads far back in the history of a server');
  };

  /**
   * The context of a server as a property sees it. Zones keep only the end of the server's history.
   * So a property that reads the history is aborted, and the search starts again with a longer
   * history.
   */
  guarded({ server }: ProcessDeclaration, context: Context): Context {
    if (server?.history === undefined || this.length === Infinity) return context;
    const [key, list] = server.history.path;
    return {
      ...context,
      [key]: Object.defineProperty({ ...(context[key] as Context) }, list, {
        get: this.#readForgotten,
      }),
    };
  }
}

/**
 * A copy of a server's context or durable data, with only the last `length` items of its history.
 */
export function withShortHistory(
  { server }: Pick<ProcessDeclaration, 'server'>,
  context: Context,
  length: number,
): Context {
  const [key, list] = server?.history?.path ?? [];
  const owner =
    key === undefined
      ? undefined
      : (context[key] as Record<string, readonly unknown[]> | undefined);
  if (owner === undefined) return context;
  return {
    ...context,
    [key!]: { ...owner, [list!]: owner[list!]!.slice(Math.max(0, owner[list!]!.length - length)) },
  };
}
