import { assign, createMachine, setup, type AnyActorLogic } from 'xstate';
import { expect, test } from 'vitest';
import { checkSync } from '../check.ts';
import { protocolOfMachine } from './protocol-of-machine.ts';
import { machineMadeBy, machineMethodOf, madeUpArguments } from './machine-factories.ts';

const createEditor = (lines: readonly string[], { max }: { readonly max: number }) =>
  createMachine({
    types: {} as { context: { lines: readonly string[] } },
    context: { lines },
    on: {
      add: {
        guard: ({ context }) => context.lines.length < max,
        actions: assign({ lines: ({ context }) => context.lines.map((line) => line.trim()) }),
      },
    },
  });

test('arguments fit how the machine uses them', () => {
  const machine = machineMadeBy(createEditor as never, {});
  expect(madeUpArguments(machine)).toEqual([['item'], { max: 1 }]);
  const { findings = [] } = checkSync(protocolOfMachine(machine)).machine ?? {};
  // One line is all that the generated maximum allows.
  expect(findings.map(({ kind, detail }) => [kind, detail])).toEqual([
    ['neverTaken', 'with generated payloads'],
  ]);
});

test('a function without parameters is called without arguments', () => {
  const machine = machineMadeBy(() => createMachine({}), {});
  expect(madeUpArguments(machine)).toBeUndefined();
});

test('a function may return the machine with other things', () => {
  const lamp = createMachine({ id: 'lamp' });
  const makeLamp = (() => ({ watts: 5, machine: lamp })) as never;
  expect(machineMadeBy(makeLamp, {})).toBe(lamp);
});

test('an object may make its machine from its fields', () => {
  class Upload {
    readonly options: { readonly wait: number };
    constructor(wait: number) {
      this.options = { wait };
    }
    makeMachine(size: number) {
      return createMachine({ id: `upload ${this.options.wait * size}` });
    }
  }
  const make = machineMethodOf(Upload);
  expect(machineMadeBy(make as never, {}).id).toBe('upload 1');
  expect(machineMethodOf(createEditor as object)).toBeUndefined();
});

test('an argument may be what the machine invokes', () => {
  const makeLoader = ({ load }: { readonly load: AnyActorLogic }) =>
    setup({ actors: { load } }).createMachine({
      initial: 'loading',
      states: { loading: { invoke: { src: 'load', onDone: 'done' } }, done: { type: 'final' } },
    });
  const machine = machineMadeBy(makeLoader as never, {});
  expect(checkSync(protocolOfMachine(machine)).distinctStates).toBe(2);
});

test('a class may keep its machine in a field', () => {
  class Lamp {
    readonly root = 'hall';
    readonly machine = createMachine({ id: 'lamp' });
  }
  class Upload {
    readonly machine;
    constructor(size: number) {
      this.machine = createMachine({ id: `upload ${size * 2}` });
    }
  }
  expect(machineMadeBy(Lamp as never, {}).id).toBe('lamp');
  expect(machineMadeBy(Upload as never, {}).id).toBe('upload 2');
});

test('options are left empty if their defaults have methods', () => {
  const make = ({ logger = { info: (text: string) => text } }) =>
    createMachine({ id: logger.info('lamp') });
  const machine = machineMadeBy(make as never, {});
  expect([machine.id, madeUpArguments(machine)]).toEqual(['lamp', [{}]]);
});

test('an argument may name the initial state', () => {
  const make = (first: string) => createMachine({ initial: first, states: { off: {}, on: {} } });
  expect(madeUpArguments(machineMadeBy(make as never, {}))).toEqual(['off']);
});

test('an argument may have methods', () => {
  const make = (store: { get: () => { size: number } }) =>
    createMachine({ context: { double: 2 * store.get().size } });
  expect(machineMadeBy(make as never, {}).config.context).toEqual({ double: 2 });
});

test('an argument is a function if the machine calls it when it starts', () => {
  const make = (read: () => string) => createMachine({ entry: assign({ text: () => read() }) });
  const machine = machineMadeBy(make as never, {});
  expect(checkSync(protocolOfMachine(machine)).distinctStates).toBe(1);
});
