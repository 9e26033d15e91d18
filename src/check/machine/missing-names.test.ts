import { expect, test } from 'vitest';
import { and, createMachine, setup, type AnyStateMachine } from 'xstate';
import { checkSync } from '../check.ts';
import { protocolOfMachine } from './protocol-of-machine.ts';
import { implementMissing } from './missing-names.ts';

/**
 * A page as people write it whose component implements the names, with
 * `useMachine(page.provide(…))`.
 */
const page = createMachine({
  initial: 'form',
  states: {
    form: {
      on: {
        submit: [
          { guard: and(['isValid', 'isOnline']), target: 'saving' },
          { actions: 'showErrors' },
        ],
      },
    },
    saving: {
      entry: 'showSpinner',
      invoke: { src: 'save', onDone: 'saved', onError: 'form' },
      after: { patience: 'form' },
    },
    saved: { invoke: { src: 'analytics' }, on: { close: 'closed' } },
    closed: { type: 'final' },
  },
});

function checked(machine: AnyStateMachine) {
  const { verdict, distinctStates, machine: found } = checkSync(protocolOfMachine(machine));
  const ofKind = (kind: string) => found?.findings.filter((finding) => finding.kind === kind) ?? [];
  return { verdict, distinctStates, assumed: found?.assumed, ofKind };
}

test('a machine is explored with both results of each guard that it does not implement', () => {
  const { verdict, distinctStates, assumed } = checked(page);
  expect([verdict, distinctStates]).toEqual(['no violation found', 4]);
  expect(assumed?.events).toEqual([
    { type: 'submit', 'isValid()': true, 'isOnline()': true },
    { type: 'submit', 'isValid()': true, 'isOnline()': false },
    { type: 'submit', 'isValid()': false, 'isOnline()': true },
    { type: 'submit', 'isValid()': false, 'isOnline()': false },
  ]);
});

test('a timer cannot say what an unknown guard returns, so its step is left out', () => {
  const machine = createMachine({
    initial: 'a',
    states: { a: { after: { 10: { guard: 'isReady', target: 'b' } } }, b: {} },
  });
  const { verdict, distinctStates, ofKind } = checked(machine);
  expect([verdict, distinctStates]).toEqual(['unknown', 1]);
  expect(ofKind('notExplored')).toMatchObject([
    { detail: 'uses the guard "isReady", which is not implemented' },
  ]);
});

test('the names of child machines are implemented, too', () => {
  const child = createMachine({
    initial: 'a',
    states: { a: { after: { patience: 'b' } }, b: { entry: 'wave' } },
  });
  const parent = setup({ actors: { child } }).createMachine({ invoke: { src: 'child' } });
  expect(checked(parent)).toMatchObject({ verdict: 'holds', distinctStates: 2 });
});

test('a machine that lacks nothing stays the same', () => {
  const whole = createMachine({ on: { go: { guard: () => true } } });
  expect(implementMissing(whole)).toBe(whole);
});
