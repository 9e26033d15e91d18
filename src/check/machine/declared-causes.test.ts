/* oxlint-disable typescript/no-explicit-any -- Each case has its own event. */
import { expect, test } from 'vitest';
import { assign, createMachine } from 'xstate';
import type { ValueType } from '../../protocol/machine.ts';
import { checked } from '../checked-machine.fixture.ts';

type Fields = Record<string, ValueType>;
type Case = [name: string, fields: Fields, feeOf: (event: any) => unknown];

const union = (...members: ValueType[]): ValueType => ({ kind: 'union', members });
const oneOf = (...values: (string | boolean | null)[]) =>
  union(...values.map((value): ValueType => ({ kind: 'literal', value })));
const record = (fields: Fields): ValueType => ({ kind: 'record', fields });
const text = { kind: 'string' } as const;
const amount = { kind: 'number' } as const;
const method = oneOf('card', 'invoice');
const nullable = union(text, { kind: 'literal', value: null });
const optional = union(record({ off: amount }), { kind: 'undefined' });

const fees: any = { card: { fee: 1 } };
const rates: any = { card: 1, invoice: 2 };
const parsers: any = { card: String, invoice: JSON.parse };
const products = new Map([['p1', { fee: 1 }]]);

/**
 * The verdict on a machine that computes a fee from a payment, after an event with a generated text
 * if `isSecond`.
 */
function verdictOf(fields: Fields, feeOf: Case[2], isSecond = false): string {
  const machine = createMachine({
    context: (): { fee: unknown; name: string } => ({ fee: 0, name: '' }),
    initial: isSecond ? 'new' : 'open',
    states: {
      new: {
        on: { name: { target: 'open', actions: assign({ name: ({ event }) => event.name }) } },
      },
      open: {
        on: { pay: { target: 'paid', actions: assign({ fee: ({ event }) => feeOf(event) }) } },
      },
      paid: { type: 'final' },
    },
  });
  const events = { pay: record({ type: oneOf('pay'), ...fields }) };
  return checked(machine, { types: { events } }).verdict;
}

test.each<Case>([
  [
    'a nested literal',
    { by: record({ method, amount }) },
    ({ by }) => fees[by.method].fee * by.amount,
  ],
  [
    'a literal in a list',
    { methods: { kind: 'list', item: method } },
    ({ methods }) => methods.map((one: string) => fees[one].fee),
  ],
  ['all literals', { method: oneOf('a', 'b'), amount }, (event) => fees[event.method].fee],
  [
    'a literal that is read after a number',
    { method, amount },
    (event) => event.amount * fees[event.method].fee,
  ],
  [
    'a literal without a case',
    { method, amount },
    ({ method, amount }) => {
      if (method === 'card') return amount;
      throw new Error(`Unknown method ${method}`);
    },
  ],
  [
    'a literal that a Map lacks',
    { id: oneOf('p1', 'p2'), amount },
    ({ id, amount }) => products.get(id)!.fee * amount,
  ],
  ['null', { code: nullable }, (event) => event.code.length],
  ['null beside a number', { code: nullable, amount }, ({ code, amount }) => amount - code.length],
  ['a missing field', { coupon: optional }, (event) => event.coupon.off],
  [
    'a missing field beside a number',
    { coupon: optional, amount },
    ({ coupon, amount }) => amount - coupon.off,
  ],
])('an exception for %s is an error', (_, fields, feeOf) => {
  expect(verdictOf(fields, feeOf)).toBe('violated');
});

test('an exception for a literal is an error after an event with a generated text', () => {
  expect(verdictOf({ method }, (event) => fees[event.method].fee, true)).toBe('violated');
});

test.each<Case>([
  [
    'is parsed in one branch',
    { method, body: text },
    (event) => (event.method === 'card' ? event.body.length : JSON.parse(event.body)),
  ],
  [
    'is looked up behind a flag',
    { isExpress: oneOf(false, true), id: text },
    ({ isExpress, id }) => (isExpress ? products.get(id)!.fee : 0),
  ],
  [
    'is a URL if another field is null',
    { code: nullable, url: text },
    ({ code, url }) => code ?? new URL(url).host,
  ],
  [
    'goes to the function for a literal',
    { method, body: text },
    ({ method, body }) => parsers[method](body),
  ],
  [
    'is looked up beside a literal',
    { method, id: text },
    ({ method, id }) => rates[method] * products.get(id)!.fee,
  ],
  [
    'is in a list that is too short',
    { methods: { kind: 'list', item: method } },
    ({ methods }) => rates[methods.map(String).at(5).trim()],
  ],
])('an exception for a generated value that %s is no error', (_, fields, feeOf) => {
  expect(verdictOf(fields, feeOf)).not.toBe('violated');
});
