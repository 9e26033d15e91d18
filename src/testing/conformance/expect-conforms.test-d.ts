import { expectTypeOf, test } from 'vitest';
import { setup } from 'xstate';
import type { Protocol } from '../../protocol/protocol.ts';
import { expectConforms, expectRunsConform, type Implementation } from '../index.ts';

const counter = setup({ types: { context: {} as { readonly count: number } } }).createMachine({
  context: { count: 0 },
});

test('look knows the context of the chart', () => {
  type Expected = Parameters<Implementation<typeof counter>['look']>[0];
  expectTypeOf<NonNullable<Expected['state']>['context']>().toEqualTypeOf<
    Readonly<{ readonly count: number }>
  >();
});

test('look knows nothing about the context without a chart', () => {
  type Expected = Parameters<Implementation['look']>[0];
  expectTypeOf<NonNullable<Expected['state']>['context']>().toEqualTypeOf<unknown>();
});

const voter = setup({
  types: {
    input: {} as { readonly id: string },
    events: {} as { type: 'ask'; term: number; from: string } | { type: 'leave' },
  },
}).createMachine({});
declare const protocol: Protocol;

test('start and receive know the input and the events of the chart', () => {
  void expectConforms<typeof voter>(protocol, {
    implementation: () => ({
      start: ({ id }) => void expectTypeOf(id).toEqualTypeOf<string>(),
      receive: (event) => {
        expectTypeOf(event.type).toEqualTypeOf<'ask' | 'leave'>();
        if (event.type === 'ask') expectTypeOf(event.term).toEqualTypeOf<number>();
      },
      fire: () => undefined,
      crash: () => undefined,
      look: () => undefined,
    }),
  });
});

declare const implementations: {
  readonly voter: Implementation<typeof voter>;
  readonly counter: Implementation<typeof counter>;
  readonly untyped: Implementation;
};

test('one test takes the implementations of several charts', () => {
  void expectRunsConform(protocol, {
    implementation: ({ role }) =>
      role === 'voter' ? implementations.voter : implementations.counter,
  });
  void expectConforms<typeof voter>(protocol, { implementation: () => implementations.untyped });
});
