import * as xstate from 'xstate';
import type { AnyStateMachine } from 'xstate';
import { ownCodeFields } from '../../engine/xstate.ts';
import { memoize } from '../../maps.ts';
import type { Model, ProcessDeclaration } from '../../protocol/model.ts';
import { strictPolicy } from '../../protocol/policy.ts';
import { isObject } from '../../protocol/records.ts';
import { broadcast, reply, send } from '../../protocol/send.ts';
import { declaredEvent } from '../../protocol/stimulus-objects.ts';
import { isOpen, symbolsIn } from '../terms.ts';
import type { Code } from './built-ins.ts';
import type { Reporter } from './reporter.ts';

/** A copy of a model in which each function of a chart or a role reports its operations. */
export function reportingModel(model: Model, reporter: Reporter): Model {
  const copier = new ChartCopier(reporter);
  const chartOf = memoize((chart: AnyStateMachine) => copier.chart(chart));
  const { assign, raise, emit, cancel, log, enqueueActions, and, or, not, stateIn } = xstate;
  // These only keep their arguments until the result is enqueued.
  for (const make of [
    assign,
    raise,
    emit,
    cancel,
    log,
    enqueueActions,
    and,
    or,
    not,
    stateIn,
    send,
    reply,
    broadcast,
  ])
    reporter.replace(make);
  const processes = model.processes.map((process): ProcessDeclaration => {
    const { chart, inputs, stimuli, chooseStimuli, awaits, anyOrder } = process;
    reporter.markOutside([inputs, stimuli, stimuli.map(declaredEvent)]);
    return {
      ...process,
      chart: chartOf(chart),
      policy: strictPolicy(),
      chooseStimuli: copier.stimuli(chooseStimuli) as never,
      awaits: mapFields(awaits, (awaited) => copier.processes(awaited, model)),
      ...(anyOrder && { anyOrder: mapFields(anyOrder, copier.name) }),
    };
  });
  reporter.markOutside(model.monitors.map(({ input }) => input));
  const monitors = model.monitors.map((one) => ({ ...one, chart: chartOf(one.chart) }));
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

/** Copies the fields of a record for which there is a rule. */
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

/** Knows each place in a chart at which XState calls a function, and what XState does with the result. */
class ChartCopier {
  readonly #reporter: Reporter;

  constructor(reporter: Reporter) {
    this.#reporter = reporter;
  }

  chart(chart: AnyStateMachine): AnyStateMachine {
    const { config, implementations } = chart;
    this.#reporter.markOutside([config, implementations]);
    const rules = {
      actions: each(this.#action),
      guards: each(this.#guard),
      delays: each(this.#data),
    };
    const Machine = chart.constructor as new (...given: unknown[]) => AnyStateMachine;
    const copy = new Machine(this.#state(config), copyFields(implementations, rules));
    copy.options = chart.options;
    return copy;
  }

  readonly #state: Copy = (state) => {
    const [actions, transitions] = [oneOrMany(this.#action), oneOrMany(this.#transition)];
    return copyFields(state, {
      context: this.#data,
      output: this.#data,
      entry: actions,
      exit: actions,
      initial: transitions,
      always: transitions,
      onDone: transitions,
      route: transitions,
      on: each(transitions),
      after: each(transitions),
      states: each(this.#state),
    });
  };

  readonly #transition: Copy = (transition) =>
    copyFields(transition, { guard: this.#guard, actions: oneOrMany(this.#action) });

  /** A plain function stays as it is: a check reads its text, and never calls it. */
  readonly #action: Copy = (action) =>
    typeof action === 'function' && !('resolve' in action) ? action : this.#reference(action);

  readonly #guard: Copy = (guard) =>
    typeof guard === 'function' && !('check' in guard)
      ? this.#computed(guard, (result) =>
          result instanceof Promise ? result : this.#reporter.operators.isTruthy(result),
        )
      : this.#reference(guard);

  /** An action or a guard that is named, or that XState has made. */
  #reference(used: unknown): unknown {
    const rules: Readonly<Record<string, Copy>> = {
      params: this.#data,
      delay: this.#data,
      collect: this.#data,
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

  /** Something that XState only stores or passes on. */
  readonly #data: Copy = (given) => this.#computed(given, (result) => result);

  /** Something that is looked up, such as the id of a timer. */
  readonly name: Copy = (given) =>
    this.#computed(given, (result) =>
      symbolsIn(result).length > 0 ? this.#refuseName(result) : result,
    );

  /** A function that lists processes. */
  processes(given: unknown, { processes }: Model): unknown {
    return this.#computed(given, (listed) => {
      const ids = this.name([...(listed as Iterable<string>)]) as readonly string[];
      if (ids.every((id) => processes.some((one) => one.id === id))) return ids;
      throw new Error('A timer awaits an unknown process.');
    });
  }

  readonly stimuli: Copy = (given) => this.#computed(given, oneOrMany(this.#requireEvent));

  readonly #requireEvent: Copy = (event) => {
    const names = isObject(event) ? [event.type, event.stateId] : [event];
    return names.some(isOpen) ? this.#refuseName(names) : event;
  };

  #refuseName(name: unknown): never {
    return this.#reporter.operators.terms.refuse(
      'leads to the name of a timer or an event with',
      name,
    );
  }

  /** A value, or a function that computes it. */
  #computed(given: unknown, finish: Copy): unknown {
    if (typeof given !== 'function') return finish(given);
    return (...parts: unknown[]) => {
      if (isObject(parts[0])) this.#adoptHelpers(parts[0]);
      return finish(this.#reporter.call(given, undefined, parts));
    };
  }

  /** Lets a function call the functions in its argument. The actions and guards that it passes to them must report, too. */
  #adoptHelpers({
    enqueue,
    check,
    matches,
    hasTag,
    spawn,
  }: Readonly<Record<string, unknown>>): void {
    const reporter = this.#reporter;
    const adopt = (helper: unknown, copy: Copy) => {
      if (typeof helper === 'function')
        reporter.replace(helper, (part: unknown) => (helper as Code)(copy(part)));
    };
    adopt(check, this.#guard);
    adopt(matches, this.name);
    adopt(hasTag, this.name);
    adopt(spawn, () => reporter.operators.terms.giveUp('starts an actor'));
    adopt(enqueue, this.#action);
    for (const [name, method] of Object.entries<Code>((enqueue ?? {}) as never)) {
      const make = Reflect.get(xstate, name) as Code;
      reporter.replace(method, (...given: unknown[]) =>
        (enqueue as Code)(this.#action(make(...given))),
      );
    }
  }
}
