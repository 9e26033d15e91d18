import type { AnyStateMachine } from 'xstate';
import { clocksStandStill, refusal } from '../../protocol/without-clock.ts';

const standIns = new WeakSet<object>();

/**
 * The properties that XState and Faultline read from any function in a machine. A stub for a value
 * that could not be loaded must answer these reads normally.
 */
const askedOfFunctions: ReadonlySet<string | symbol> = new Set(['name', 'length']);

/**
 * The methods of a logger. A step may call them on the stub for a value that could not be loaded,
 * because the step's result doesn't depend on what it logs.
 */
const logMethods: ReadonlySet<string | symbol> = new Set(['debug', 'error', 'info', 'log', 'warn']);

/**
 * Makes a stub for a value that could not be loaded, such as the client of a database.
 *
 * While the user's file loads, the stub's fields and results are stubs too. But converting it to a
 * string or listing its keys throws, because the structure of a machine must not come from a stub.
 * Later the stub is a function that does nothing, and a step that uses it is not explored.
 *
 * @param name - The name of the variable that the stub replaces.
 */
export function standIn(name: string, isLoading: () => boolean): object {
  const refuse = refusal(name, 'missing');
  const unknown = (): never => {
    throw new Error(`The value of "${name}" is needed.`);
  };
  const use = <Value>(whileLoading: () => Value, later: Value): Value => {
    if (isLoading()) return whileLoading();
    return clocksStandStill() ? refuse() : later;
  };
  // The target of the stub's proxy is a bound function. It can be called with `new`, but has no
  // `prototype` property, which JavaScript would force the proxy to list among its keys.
  const idle = Object.defineProperty(function () {}.bind(undefined), 'name', { value: name });
  const self = (): object => value;
  const value: object = new Proxy(idle, {
    apply: () => use(self, idle),
    // `new stub()` must give an object, so it gives the stub itself.
    construct: self,
    set: () => use(() => true, true),
    ownKeys: () => use<string[]>(unknown, []),
    get: (_, key) => {
      const own = Reflect.get(idle, key) as unknown;
      if (askedOfFunctions.has(key) || key === 'then') return own;
      if (key === Symbol.hasInstance) return () => false;
      if (logMethods.has(key) && clocksStandStill()) return idle;
      if (key === Symbol.toPrimitive) return () => use(unknown, name);
      return use(key === Symbol.iterator ? unknown : self, own);
    },
  });
  standIns.add(value);
  return value;
}

/**
 * Whether a machine contains a stub for something that could not be loaded, such as an action whose
 * real version may change the context.
 */
export function hasStandIn({ config, implementations }: AnyStateMachine): boolean {
  const parts = new Set<unknown>([config, implementations.actions, implementations.guards]);
  // The loop also visits the nested values that it adds to `parts`.
  for (const part of parts) {
    if (standIns.has(part as object)) return true;
    if (typeof part === 'object' && part !== null) {
      for (const inside of Object.values(part)) parts.add(inside);
    }
  }
  return false;
}
