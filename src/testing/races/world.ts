import { earlyCall } from './notes.ts';
import type { Queue, Store, World } from './public-types.ts';
import type { Schedule } from './schedule.ts';
import { currentCallSite } from './call-sites.ts';
import { callingTask, ownTask, runIn } from './task.ts';
import type { ClientWrapper } from './wrap.ts';
import type { Access } from './access.ts';

/** The {@link World} of one schedule. */
export class ScheduledWorld implements World {
  /**
   * Whether the test defines steps itself, as with `wrap` or `call`. Traffic that can't be
   * scheduled is then a note instead of an error.
   */
  hasOwnSteps = false;
  readonly #schedule: Schedule;
  readonly #clients: ClientWrapper;
  readonly #started = new Map<string, () => Promise<unknown>>();

  constructor(schedule: Schedule, clients: ClientWrapper) {
    this.#schedule = schedule;
    this.#clients = clients;
  }

  // These are properties, not methods, so that a test can destructure them: `({ run, wrap }) => …`.
  readonly run: World['run'] = async (name, task, { restart = false } = {}) => {
    for (const call of this.#clients.earlyCalls) this.#schedule.note(earlyCall(call.name));
    return this.#schedule.run(name, task, { restarts: restart, place: currentCallSite() });
  };

  readonly wrap: World['wrap'] = (client) => {
    this.hasOwnSteps = true;
    return this.#clients.wrap(client);
  };

  readonly intercept: World['intercept'] = (client) => {
    this.hasOwnSteps = true;
    this.#clients.intercept(client);
  };

  readonly onKill: World['onKill'] = (effect) => {
    const owner = ownTask();
    if (owner === undefined) return () => undefined;
    return owner.atKill(() => {
      // The timers of a killed task never fire, so the effect needs a task of its own.
      const task = this.#schedule.addEndedTask(`onKill of ${owner.name}`);
      return runIn({ task, client: { kind: 'kill effect', timerCount: 0 } }, effect);
    });
  };

  readonly start: World['start'] = (name, task) => {
    if (this.#started.has(name)) throw new Error(`Two tasks have the name "${name}". Rename one.`);
    this.#started.set(name, task);
  };

  readonly call: World['call'] = (label, operation) => this.#step({ label, operation });

  readonly store: World['store'] = <Value>(name = 'store'): Store<Value> => {
    const entries = new Map<string, Value>();
    const step = <Result>(verb: string, key: string, operation: () => Result) => {
      const access = { target: `${name} ${key}`, isRead: verb === 'get' };
      return this.#step({ label: `${name}.${verb} ${key}`, operation, access });
    };
    return {
      entries,
      get: (key) => step('get', key, () => entries.get(key)),
      set: (key, value) => step('set', key, () => void entries.set(key, value)),
      delete: (key) => step('delete', key, () => entries.delete(key)),
    };
  };

  readonly queue: World['queue'] = <Message>(name = 'queue'): Queue<Message> => {
    const messages: Message[] = [];
    const queue: Queue<Message> = {
      send: (message) => {
        const operation = () => void messages.push(message);
        return this.#step({ label: `${name}.send`, operation });
      },
      receive: () => {
        const operation = () => messages.shift() as Message;
        const isEnabled = () => messages.length > 0;
        return this.#step({ label: `${name}.receive`, operation, isEnabled });
      },
    };
    return queue;
  };

  readonly sleep: World['sleep'] = (ms) =>
    this.#step({ label: `sleep ${ms}`, operation: () => undefined });

  readonly finish: World['finish'] = async () => {
    const started = [...this.#started];
    this.#started.clear();
    const how = { restarts: false, place: currentCallSite() };
    await Promise.all(started.map(([name, task]) => this.#schedule.run(name, task, how)));
  };

  /**
   * Runs an operation as a step of the calling task. Outside of tasks, the operation runs at once.
   */
  async #step<Value>({ operation, ...call }: OwnOperation<Value>): Promise<Value> {
    this.hasOwnSteps = true;
    const task = callingTask();
    if (task === undefined) return operation();
    const begin = () => runIn({ task, client: { timerCount: 0 } }, operation);
    const access = call.access ?? { target: '', isRead: false };
    return task.call({ ...call, access, place: currentCallSite(), begin }) as Promise<Value>;
  }
}

interface OwnOperation<Value> {
  readonly label: string;
  readonly operation: () => Value;
  readonly access?: Access;
  readonly isEnabled?: () => boolean;
}
