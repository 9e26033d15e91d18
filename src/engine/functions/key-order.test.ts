import { describe, expect, it, vi } from 'vitest';
import { and, assign, enqueueActions, not, raise, stateIn } from 'xstate';
import { broadcast, reply, send } from '../../protocol/send.ts';
import { ignoresKeyOrder } from './key-order.ts';

/** Judges a function by this source code, whatever a compiler would make of it. */
function ignores(source: string): boolean {
  const text = vi.spyOn(Function.prototype, 'toString').mockReturnValue(source);
  try {
    return ignoresKeyOrder(() => undefined);
  } finally {
    text.mockRestore();
  }
}

describe('A function is proved to ignore the order of keys', () => {
  it.each([
    '({ context, event }) => ({ ...context.data, [event.key]: event.value })',
    '({ context: { data }, event }) => { const { [event.key]: gone, ...rest } = data; return rest; }',
    'function put({ context }, key) { const next = { ...context.data }; delete next[key]; return next; }',
    'guard({ context, event }) { return event.from in context.votes; }',
    '({ context }) => Object.keys(context.votes).length >= quorum',
    '({ context }) => Object.keys(context.votes).sort()',
    '({ context, event }) => context.log.map((entry, at) => at === event.at ? Math.max(entry, 1) : entry)',
    '({ context, self }) => context.owners[`${self.id}:${context.term}`] ?? null',
    '({ enqueue, event }) => { if (event.ok) enqueue.raise({ type: "for" }); }',
  ])('if it takes nothing from outside: %s', (source) => {
    expect(ignores(source)).toBe(true);
  });

  it.each([
    '({ context }) => Object.keys(context.data)[0]',
    '({ context }) => Object.values(context.data).join().length',
    '({ context }) => Object.keys(context.data).sort(() => 0)',
    '({ context }) => JSON.stringify(context.data)',
    '({ context }) => Reflect.ownKeys(context.data)',
    '({ context }) => { for (const key in { ...context.data }) return key; }',
    '({ context }) => first(context.data)',
    '({ context }) => 1 + first(context.data)',
    '({ context }) => 1 + lodash.map(context.data)',
    '({ context }) => [context.data].map(first)',
    '({ context }) => `${first(context.data)}`',
    '({ context }) => `${`${first(context.data)}`}`',
    '({ context }) => tag`${context.data}`',
    '({ context }) => new URLSearchParams(context.data)',
    '({ context }) => context.data.constructor.keys(context.data)',
    '({ context }) => context.data["constructor"].keys(context.data)',
    '({ context }) => { outside.last = context.data; }',
    '({ context }) => "" + { ...context.data, toString }',
    '({ context }, read = first) => read(context.data)',
    '({ context, [first(context)]: value }) => value',
    '({ context }) => [(first) => 1, first(context.data)]',
    '({ context }) => context.on ? (first) => 1 : first(context.data)',
    '({ context }) => { const f = (first) => 1\n first(context.data) }',
    '({ context }) => { { const first = 1; } return first(context.data); }',
    '({ context, self }) => self.getSnapshot()',
    '({ context, event }) => context.data[event.key].keys(context.data)',
    '({ context }) => { const seen = []; Object.assign({ set a(_) { seen.push(1); } }, context.data); return seen; }',
    '({ context }) => { switch (first(context.data)) { case 1: const first = 0; } }',
    '({ context }) => context.data instanceof Recorder',
    '({ context, self: me }) => me.getSnapshot()',
    '({ context }) => context.data |> first(%)',
    'function () { [native code] }',
  ])('but not if it may read it: %s', (source) => {
    expect(ignores(source)).toBe(false);
  });

  type Given = { readonly context: { readonly data: object } };
  const count = ({ context }: Given) => Object.keys(context.data).length;
  const first = ({ context }: Given) => Object.keys(context.data)[0];

  it.each<[string, (code: never) => unknown]>([
    ['assign', (code) => assign({ value: code })],
    ['raise', (code) => raise({ type: 'late' }, { delay: code })],
    ['enqueueActions', (code) => enqueueActions(code)],
    ['a combined guard', (code) => and([stateIn('idle'), not(code)])],
    ['parameters', (code) => ({ type: 'named', params: code })],
    ['the receiver of send', (code) => send(code, { type: 'hello' } as never)],
    ['reply', (code) => reply(code)],
    ['broadcast', (code) => broadcast(['one'], code)],
  ])('inside %s', (_, holding) => {
    expect(ignoresKeyOrder({ on: { go: [holding(count as never)] } })).toBe(true);
    expect(ignoresKeyOrder({ on: { go: [holding(first as never)] } })).toBe(false);
  });

  it('but an object of a class may have any methods', () => {
    expect(ignoresKeyOrder({ input: new URLSearchParams() })).toBe(false);
  });
});
