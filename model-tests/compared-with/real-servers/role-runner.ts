import { defineProtocol, modelOf, type Protocol } from '#faultline';
import { tiesField, type EventData } from '#faultline/internal';
import { expect } from 'vitest';
import { initialTransition, transition, type AnyMachineSnapshot } from 'xstate';

type ServerRole = ReturnType<Protocol['rolesFor']>[string];

/** The parameters of XState's actions that emit an event, or start or cancel a timer. */
interface Params {
  readonly event: EventData;
  readonly id?: string;
  readonly delay?: number;
  readonly sendId?: string;
}

/**
 * Runs the chart of a ready-made role on its own. A request that the chart refuses with an error
 * changes nothing.
 */
export class RoleRunner {
  /** The running timers, by id. */
  readonly timers = new Map<string, { readonly event: EventData; readonly delay: number }>();
  readonly #process: ReturnType<typeof modelOf>['processes'][number];
  #snapshot!: AnyMachineSnapshot;

  constructor(server: ServerRole) {
    this.#process = modelOf(
      defineProtocol({ id: 'alone', roles: () => ({ server }) }),
    ).processes[0]!;
    this.#start({});
  }

  get context(): unknown {
    return this.#snapshot.context as unknown;
  }

  /** The messages that the role sends for a request, which must be one that it accepts. */
  request(from: string, { type, ...fields }: EventData): readonly EventData[] {
    expect(this.#process.server?.requests[type]?.mistakeIn(fields, '')).toBeUndefined();
    return this.take({ type, ...fields, from });
  }

  /** The messages that the role sends when a timer fires. */
  fire(id: string): readonly EventData[] {
    const { event } = this.timers.get(id)!;
    this.timers.delete(id);
    return this.take(event);
  }

  /** The messages that the role sends for an event. */
  take(event: EventData): readonly EventData[] {
    return this.#apply(transition(this.#process.chart, this.#snapshot, event));
  }

  /** Crashes, and starts again with the durable data. */
  restart(): void {
    const kept = Object.entries(this.context as object).filter(([key]) =>
      this.#process.durable.includes(key),
    );
    this.timers.clear();
    this.#start({ recovered: Object.fromEntries(kept) });
  }

  #start(more: object): void {
    const { chart, inputs } = this.#process;
    this.#apply(initialTransition(chart, { ...(inputs[0] as object), ...more }));
  }

  #apply([snapshot, actions]: readonly [unknown, readonly unknown[]]): readonly EventData[] {
    this.#snapshot = snapshot as AnyMachineSnapshot;
    return (actions as readonly { type: string; params: Params }[]).flatMap(({ type, params }) => {
      const { event, id = '', delay, sendId = '' } = params;
      if (type === 'xstate.cancel') this.timers.delete(sendId);
      if (type === 'xstate.raise' && delay !== undefined) this.timers.set(id, { event, delay });
      if (type !== 'xstate.emit' || !('to' in event)) return [];
      const { [tiesField]: _hidden, ...message } = event;
      return [message];
    });
  }
}

/** What a function returns or throws, with all errors alike. */
export async function outcomeOf<Value>(
  run: () => Value | Promise<Value>,
): Promise<Value | 'error'> {
  try {
    return await run();
  } catch (error) {
    if (error instanceof Error && error.name === 'AssertionError') throw error;
    return 'error';
  }
}
