import * as xstate from 'xstate';
import type { AnyStateMachine } from 'xstate';
import { knownKind } from '../../../engine/statechart/actor-logic.ts';
import { standInName } from '../../../engine/system/session-lives.ts';
import { ownCodeFields, routeType } from '../../../engine/xstate.ts';
import type { Model } from '../../../protocol/model.ts';
import type { ProcessDeclaration } from '../../../protocol/process-declarations.ts';
import type { ServerTraits } from '../../../protocol/server.ts';
import { strictPolicy } from '../../../protocol/policy.ts';
import { isObject } from '../../../protocol/records.ts';
import { broadcast, reply, send } from '../../../protocol/send.ts';
import { declaredEvent } from '../../../protocol/stimulus-objects.ts';
import { isSymbolic, symbolsIn } from '../terms.ts';
import type { Code } from './built-ins.ts';
import type { Instrumenter } from './instrumenter.ts';

/**
 * XState's creators of actions and guards. They only store their arguments, so they needn't be
 * rewritten to handle unknown times and counters.
 */
const creators = [
  'assign',
  'raise',
  'emit',
  'cancel',
  'log',
  'enqueueActions',
  'sendTo',
  'sendParent',
  'forwardTo',
  'spawnChild',
  'stopChild',
  'and',
  'or',
  'not',
  'stateIn',
] as const;

/**
 * The start of the message that reports code which puts a time or a counter into a name, such as
 * the id of a timer. It mentions leases and sessions because the ready-made servers name timers
 * after them.
 */
export const needsFixedName =
  'needs a fixed name for a timer, lease, session, actor or event, but gets';

/**
 * A copy of a model in which each function of a chart or a role is rewritten, so that it can take
 * placeholders for unknown times and counters.
 */
export function instrumentedModel(model: Model, instrumenter: Instrumenter): Model {
  const copier = new ChartCopier(instrumenter);
  for (const make of [...creators.map((name) => xstate[name]), send, reply, broadcast])
    instrumenter.replace(make);
  const processes = model.processes.map((process): ProcessDeclaration => {
    const { chart, inputs, stimuli, chooseStimuli, awaits, anyOrder, policy, server } = process;
    instrumenter.markOutside([inputs, process.actors, stimuli, stimuli.map(declaredEvent)]);
    return {
      ...process,
      chart: copier.chart(chart),
      policy: { ...strictPolicy(), ...(policy.asSent && { asSent: policy.asSent }) },
      ...(server?.connection && { server: copier.server(server) }),
      chooseStimuli: copier.stimuli(chooseStimuli) as never,
      awaits: mapFields(awaits, (awaited) => copier.processes(awaited, model)),
      ...(anyOrder && { anyOrder: mapFields(anyOrder, copier.name) }),
    };
  });
  instrumenter.markOutside(model.monitors.map(({ input }) => input));
  const monitors = model.monitors.map((one) => ({ ...one, chart: copier.chart(one.chart) }));
  return { ...model, processes, monitors };
}

type Copy = (part: unknown) => unknown;

function mapFields<Fields>(
  record: Fields,
  change: (part: unknown, key: string) => unknown,
): Fields {
  if (Object(record) !== record) return record;
  const entries = Object.entries(record as object);
  return Object.fromEntries(entries.map(([key, part]) => [key, change(part, key)])) as Fields;
}

/** Copies an object, and transforms each field for which `rules` has a function. */
function copyFields<Fields>(record: Fields, rules: Readonly<Record<string, Copy>>): Fields {
  return mapFields(record, (part, key) => (Object.hasOwn(rules, key) ? rules[key]!(part) : part));
}

const oneOrMany =
  (copy: Copy): Copy =>
  (part) =>
    Array.isArray(part) ? part.map(copy) : copy(part);
const each =
  (copy: Copy): Copy =>
  (record) =>
    mapFields(record, copy);

/**
 * Copies charts, and replaces the user's functions with rewritten ones that can handle unknown
 * times and counters. It knows each place in a chart at which XState calls a function, and what
 * XState does with the result.
 */
class ChartCopier {
  readonly #instrumenter: Instrumenter;
  readonly #copies = new Map<unknown, unknown>();

  constructor(instrumenter: Instrumenter) {
    this.#instrumenter = instrumenter;
  }

  chart(chart: AnyStateMachine): AnyStateMachine {
    if (this.#copies.has(chart)) return this.#copies.get(chart) as AnyStateMachine;
    const { config, implementations } = chart;
    this.#instrumenter.markOutside([config, implementations]);
    const rules = {
      actions: each(this.#action),
      guards: each(this.#guard),
      delays: each(this.#data),
    };
    const Machine = chart.constructor as new (...given: unknown[]) => AnyStateMachine;
    const copy = new Machine(this.#state(config), copyFields(implementations, rules));
    copy.options = chart.options;
    // Register the copy before its actors are copied, because a chart may be among its own actors.
    this.#copies.set(chart, copy).set(copy, copy);
    copy.implementations.actors = mapFields(implementations.actors, this.#logic);
    return copy;
  }

  /**
   * Copies the logic of an actor, or checks its name. Promises, callbacks and observables stay as
   * they are, because a check never runs their code.
   */
  readonly #logic: Copy = (logic) => {
    const kind = knownKind(logic);
    if (kind === 'machine') return this.chart(logic as AnyStateMachine);
    if (kind !== 'reducer') return this.#address(logic);
    const follow: Copy = (code) => this.#instrumenter.follow(code);
    return this.#copies.getOrInsertComputed(logic, () =>
      copyFields(logic, { transition: follow, getInitialSnapshot: follow }),
    );
  };

  /**
   * Copies an `invoke` or the options of `spawn`, with their functions rewritten to handle unknown
   * times and counters.
   */
  readonly #invoke: Copy = (invoke) => {
    const transitions = oneOrMany(this.#transition);
    return copyFields(invoke, {
      src: this.#logic,
      id: this.name,
      systemId: this.name,
      input: this.#data,
      onDone: transitions,
      onError: transitions,
      onSnapshot: transitions,
    });
  };

  readonly #state: Copy = (state) => {
    const actions = oneOrMany(this.#action);
    const transitions = oneOrMany(this.#transition);
    return copyFields(state, {
      context: this.#data,
      output: this.#data,
      entry: actions,
      exit: actions,
      initial: transitions,
      always: transitions,
      onDone: transitions,
      invoke: oneOrMany(this.#invoke),
      route: transitions,
      on: each(transitions),
      after: each(transitions),
      states: each(this.#state),
    });
  };

  readonly #transition: Copy = (transition) =>
    copyFields(transition, { guard: this.#guard, actions: oneOrMany(this.#action) });

  /**
   * Copies an action. A plain function stays as it is, because a check only reads its text and
   * never calls it.
   */
  readonly #action: Copy = (action) =>
    typeof action === 'function' && !('resolve' in action) ? action : this.#reference(action);

  readonly #guard: Copy = (guard) =>
    typeof guard === 'function' && !('check' in guard)
      ? this.#computed(guard, (result) =>
          result instanceof Promise ? result : this.#instrumenter.operators.isTruthy(result),
        )
      : this.#reference(guard);

  /**
   * Copies an action or a guard that is given by name, or that an XState creator such as `assign`
   * has made.
   */
  #reference(used: unknown): unknown {
    const rules: Readonly<Record<string, Copy>> = {
      params: this.#data,
      delay: this.#data,
      collect: this.#data,
      input: this.#data,
      src: this.#logic,
      to: this.#address,
      actorRef: this.#address,
      value: (logged) => this.#computed(logged, () => undefined),
      event: (event) => this.#computed(event, this.#requireEvent),
      assignment: (given) =>
        typeof given === 'function' ? this.#data(given) : each(this.#data)(given),
      guards: oneOrMany(this.#guard),
    };
    if (Object(used) !== used) return this.name(used);
    const fields = mapFields(used, (part, key) =>
      key === 'check' || ownCodeFields.includes(key) ? part : (rules[key] ?? this.name)(part),
    );
    return typeof used === 'function' ? Object.assign(() => undefined, fields) : fields;
  }

  /**
   * Copies a value, or rewrites the function that computes it, where XState only stores the value
   * or passes it on. So the value may contain placeholders for unknown times and counters.
   */
  readonly #data: Copy = (given) => this.#computed(given, (result) => result);

  /**
   * Copies a name, such as the id of a timer, or rewrites the function that computes it. A name
   * must not contain an unknown time or counter.
   */
  readonly name: Copy = (given) =>
    this.#computed(given, (result) =>
      symbolsIn(result).length > 0 ? this.#refuseName(result) : result,
    );

  /**
   * Copies a reference to an actor, such as the target of `sendTo`, or rewrites the function that
   * computes it. If the reference is a name, it must not contain an unknown time or counter.
   */
  readonly #address: Copy = (given) =>
    this.#computed(given, (result) => (isSymbolic(result) ? this.#refuseName(result) : result));

  /**
   * Copies the description of a ready-made server, with a rewritten version of the function that
   * says which requests a client sends again.
   */
  server({ connection, ...traits }: ServerTraits): ServerTraits {
    return { ...traits, connection: copyFields(connection, { resends: this.#data }) };
  }

  /**
   * Wraps a function that lists the processes which a timer awaits. The wrapper runs the function's
   * rewritten copy, and checks that these processes exist.
   */
  processes(given: unknown, { processes }: Model): unknown {
    return this.#computed(given, (listed) => {
      const ids = this.name([...(listed as Iterable<string>)]) as readonly string[];
      const exists = (id: string) => id === standInName || processes.some((one) => one.id === id);
      if (ids.every(exists)) return ids;
      throw new Error('A timer awaits an unknown process.');
    });
  }

  readonly stimuli: Copy = (given) => this.#computed(given, oneOrMany(this.#requireEvent));

  readonly #requireEvent: Copy = (event) => {
    const names = isObject(event)
      ? [event.type, event.type === routeType && event.stateId]
      : [event];
    return names.some(isSymbolic) ? this.#refuseName(names) : event;
  };

  #refuseName(name: unknown): never {
    return this.#instrumenter.operators.terms.refuse(needsFixedName, name);
  }

  /**
   * Applies `finish` to a value. For a function, it returns a wrapper that runs the function's
   * rewritten copy and applies `finish` to each result.
   */
  #computed(given: unknown, finish: Copy): unknown {
    if (typeof given !== 'function') return finish(given);
    const compute = (...parts: unknown[]) => {
      if (isObject(parts[0])) this.#adoptHelpers(parts[0]);
      return finish(this.#instrumenter.call(given, undefined, parts));
    };
    // Keep the original function: its source text is read to guess which events a callback actor
    // may send to a wildcard transition.
    return Object.assign(compute, { original: given });
  }

  /**
   * Lets rewritten code call the helpers that XState passes to it, such as `enqueue` and `check`.
   * The actions and guards that these helpers receive are rewritten, too.
   */
  #adoptHelpers({
    enqueue,
    check,
    matches,
    hasTag,
    spawn,
    system,
  }: Readonly<Record<string, unknown>>): void {
    const instrumenter = this.#instrumenter;
    const adopt = (helper: unknown, ...copies: readonly Copy[]) => {
      if (typeof helper === 'function')
        instrumenter.replace(helper, (...parts: unknown[]) =>
          (helper as Code)(...copies.map((copy, at) => copy(parts[at]))),
        );
    };
    adopt(check, this.#guard);
    adopt(matches, this.name);
    adopt(hasTag, this.name);
    adopt(spawn, this.#logic, this.#invoke);
    if (isObject(system)) adopt(system.get, this.name);
    adopt(enqueue, this.#action);
    for (const [name, method] of Object.entries<Code>((enqueue ?? {}) as never)) {
      const make = Reflect.get(xstate, name) as Code;
      instrumenter.replace(method, (...given: unknown[]) =>
        (enqueue as Code)(this.#action(make(...given))),
      );
    }
  }
}
