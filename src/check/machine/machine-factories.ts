import type { AnyStateMachine } from 'xstate';
import type { MachineNotes } from '../../protocol/machine.ts';
import { isCallOf, mayContain, parseFunction } from '../../engine/functions/function-source.ts';
import { eventTypesOf } from '../../engine/functions/event-types.ts';
import { implementMissing } from './missing-names.ts';
import { examplePayloads, type Probed } from './payload-probe.ts';
import { nodesOf } from '../../engine/statechart/chart.ts';
import { Payload, payloadOf } from './payload.ts';
import { MachinePolicy } from './machine-policy.ts';

/** For each machine that a factory has made, the generated arguments of that call. */
const made = new WeakMap<AnyStateMachine, readonly unknown[]>();

/**
 * For each machine that a factory has made, the outside sources that the factory has read, such as
 * `Date.now()`.
 */
const sourcesRead = new WeakMap<AnyStateMachine, ReadonlySet<string>>();

/**
 * The arguments that were generated for the function that made a machine. Undefined for any other
 * machine.
 */
export function madeUpArguments(machine: AnyStateMachine): readonly unknown[] | undefined {
  return made.get(machine);
}

/** The clocks and globals that {@link machineMadeBy} has read for a machine. */
export function readWhileMade(machine: AnyStateMachine): Iterable<string> {
  return sourcesRead.get(machine) ?? [];
}

/**
 * Calls a function that makes a machine, with arguments that fit how the machine uses them.
 *
 * @param factory - Returns the machine, or an object with it, or is a class with it in a field. May
 *   throw any error if an argument doesn't fit.
 */
export function machineMadeBy(
  factory: (...given: unknown[]) => AnyStateMachine,
  notes: MachineNotes,
): AnyStateMachine {
  const make = (...given: unknown[]) =>
    withStoppedClocks(() =>
      machineIn(isClass(factory) ? fieldsOf(factory, given) : factory(...given)),
    );
  if (factory.length === 0) return make();
  const names = parameterNames(factory);
  const guesses = [
    ...(notes.madeWith === undefined ? [] : [() => notes.madeWith!]),
    () => fittingArguments(make, names, notes, false),
    // Also try an empty object for each argument, because all options may have defaults, such as a
    // default logger.
    () => names.map(() => ({})),
    () => fittingArguments(make, names, notes, true),
  ];
  let first: AnyStateMachine | undefined;
  let failure: unknown;
  for (const guess of guesses) {
    try {
      const given = guess();
      const machine = make(...given);
      made.set(machine, given);
      first ??= machine;
      if (probed(machine, notes, 0).starts) return machine;
    } catch (error) {
      failure = error;
    }
  }
  if (first === undefined) throw failure;
  return first;
}

/**
 * The most steps that are spent on finding a factory's arguments. The remaining time goes to the
 * payloads of events.
 */
const stepsMax = 600;

function probed(machine: AnyStateMachine, notes: MachineNotes, steps: number): Probed {
  const whole = implementMissing(machine);
  let left = steps;
  const isOutOfTime = () => {
    left -= 1;
    return left < 0 || notes.isOutOfTime?.() === true;
  };
  const run = { chart: whole, policy: new MachinePolicy() };
  return examplePayloads(run, eventTypesOf(whole).all, { ...notes, isOutOfTime });
}

function fittingArguments(
  make: (...given: unknown[]) => AnyStateMachine,
  names: readonly string[],
  notes: MachineNotes,
  hasFunctions: boolean,
): readonly unknown[] {
  const payloads = names.map((name) => new Payload(name, hasFunctions));
  const makeTrial = () => make(...payloads.map((payload) => payload.asValue()));
  for (const { config, states } of nodesOf(makeTrial())) {
    payloadOf(config.initial)?.settle(Object.keys(states)[0]);
  }
  probed(makeTrial(), notes, stepsMax);
  return payloads.map((payload) => payload.examples()[0]);
}

function isClass(code: object): boolean {
  return parseFunction(code)?.root.type === 'ClassExpression';
}

/** Instantiates a class, and returns the fields of the instance together with the static ones. */
function fieldsOf(made: Method, given: readonly unknown[]): object {
  const own: unknown = Reflect.construct(made, given);
  return Object.assign({}, made, own);
}

/**
 * Makes a machine with the time, the random numbers and the browser that its steps get, so that it
 * is the same each time.
 */
function withStoppedClocks(make: () => AnyStateMachine): AnyStateMachine {
  const policy = new MachinePolicy();
  const { value, failure } = policy.run(make);
  if (failure !== undefined) throw failure.error;
  sourcesRead.set(value, policy.fixedSources);
  return value;
}

type Method = (...given: unknown[]) => unknown;

/**
 * Finds a method of a class that creates a machine, and returns it as a function whose first
 * argument stands for `this`. Undefined if the value is no class, or has no such method.
 */
export function machineMethodOf({
  prototype,
}: {
  readonly prototype?: object;
}): Method | undefined {
  const methods = Object.entries(Object.getOwnPropertyDescriptors(prototype ?? {}));
  const method = methods
    .filter(([name]) => name !== 'constructor')
    .map(([, { value }]: [string, PropertyDescriptor]) => value as unknown)
    .find((value): value is Method => typeof value === 'function' && makesMachine(value));
  if (method === undefined || prototype === undefined) return undefined;
  const make = (fields: object, ...given: unknown[]): unknown => {
    const self: unknown = new Proxy(fields, {
      get: (own, key) => Reflect.get(key in prototype ? prototype : own, key) as unknown,
    });
    return method.apply(self, given);
  };
  return Object.defineProperty(make as Method, 'length', { value: method.length + 1 });
}

/** Whether the code of a function may make a machine. */
export function makesMachine(code: object): boolean {
  return mayContain(code, ['createMachine'], (node) => isCallOf(node, 'createMachine'));
}

/** The machine in the result of a function, such as `{ machine, selectors }`. */
function machineIn(result: object): AnyStateMachine {
  // An async factory gives no machine. Its rejection is ignored, because the generated arguments
  // may have caused it.
  if (result instanceof Promise) result.catch(() => undefined);
  const parts: readonly unknown[] = Object.values(result);
  const isMachine = (part: unknown): part is AnyStateMachine =>
    typeof part === 'object' && part !== null && 'root' in part && 'transition' in part;
  return [result, ...parts].find(isMachine) ?? (result as AnyStateMachine);
}

/** The names of a function's required parameters. A destructured parameter is called `options`. */
function parameterNames(make: (...given: unknown[]) => unknown): readonly string[] {
  const { parameters = [] } = parseFunction(make) ?? {};
  const names = parameters.map((node) => (node.type === 'Identifier' ? node.name : undefined));
  return Array.from({ length: make.length }, (_, index) => names[index] ?? 'options');
}
