import { readFileSync } from 'node:fs';
import { assign, createMachine, setup } from 'xstate';
import { describe, expect, it, vi } from 'vitest';
import { expectNever } from './expect-never.ts';

const upload = setup({
  types: {
    context: {} as { file: string | null },
    events: {} as { type: 'choose'; file: string } | { type: 'fail' | 'cancel' | 'retry' },
  },
}).createMachine({
  context: { file: null },
  initial: 'idle',
  states: {
    idle: {
      on: {
        choose: {
          target: 'uploading',
          actions: assign({ file: ({ event }) => event.file.trim() }),
        },
      },
    },
    uploading: { on: { fail: 'waiting' } },
    waiting: { on: { cancel: { actions: assign({ file: null }) }, retry: 'uploading' } },
  },
});

describe('expectNever', () => {
  it('names the events that it guessed for a wildcard', () => {
    const keys = createMachine({ initial: 'a', states: { a: { on: { 'key.*': 'b' } }, b: {} } });
    expect(() => expectNever(keys, (state) => state.matches('b'))).toThrow('guessed key.other');
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
    expectNever(keys, () => false);
    expectNever(keys, () => false, { events: [{ type: 'key.up' }] });
    expect(warn.mock.calls).toEqual([[expect.stringContaining('guessed key.other')]]);
    warn.mockRestore();
  });

  it('takes a context with an object that contains itself', () => {
    const child = createMachine({ initial: 'a', states: { a: { on: { go: 'b' } }, b: {} } });
    const host = createMachine({
      context: { child },
      initial: 'off',
      states: { off: { on: { start: 'on' } }, on: {} },
    });
    expect(() => expectNever(host, (state) => state.matches('on'))).toThrow('lead there:\n  start');
  });

  it('fails with the shortest path to such a state', () => {
    expect(() =>
      expectNever(upload, (state) => state.matches('uploading') && state.context.file === null),
    ).toThrow(
      'These events lead there:\n  choose(file=file) → fail → cancel → retry\nValues for choose were generated without reading your types.',
    );
  });

  it('tries every state otherwise', () => {
    const { distinctStates } = expectNever(
      upload,
      ({ matches, context }) => matches('idle') && context.file !== null,
      {
        events: [
          { type: 'choose', file: 'a' },
          { type: 'choose', file: 'b' },
        ],
      },
    );
    // Without a file: idle, uploading and waiting. With each of two files: uploading and waiting.
    expect(distinctStates).toBe(7);
  });

  it('fails if the answer is not known', () => {
    const door = createMachine({
      initial: 'closed',
      states: { closed: { after: { 10: { guard: 'isFree', target: 'open' } } }, open: {} },
    });
    expect(() => expectNever(door, (state) => state.matches('open'))).toThrow(
      /^The machine may get into such a state: .*\nFix: implement it/s,
    );
  });
});

it('The page of a failure names no command, because none would find the machine', async () => {
  const machine = createMachine({ initial: 'a', states: { a: { on: { go: 'b' } }, b: {} } });
  const message = await Promise.resolve()
    .then(() => expectNever(machine, (state) => state.matches('b')))
    .then(() => '', String);
  const page = readFileSync(/plays it: (.+\.html)/.exec(message)![1]!, 'utf8');
  expect(page).toContain('a → b');
  expect(page).not.toContain('npx');
});

describe('a child machine with a wildcard', () => {
  const child = createMachine({
    initial: 'open',
    states: {
      open: { on: { 'key.*': { guard: ({ event }) => event.type === 'key.b', target: 'closed' } } },
      closed: { type: 'final' },
    },
  });
  const parent = setup({ actors: { child } }).createMachine({
    initial: 'running',
    states: { running: { invoke: { src: 'child', onDone: 'ended' } }, ended: {} },
  });

  it('raises no doubt if it treats all events alike', () => {
    const endless = createMachine({ initial: 'a', states: { a: { on: { 'key.*': 'b' } }, b: {} } });
    const machine = parent.provide({ actors: { child: endless } });
    expect(() => expectNever(machine, (state) => state.matches('ended'))).not.toThrow();
  });

  it('keeps its other events if the test adds one', () => {
    const actors = { child: { receives: [{ type: 'key.a' }] } };
    expect(() => expectNever(parent, (state) => state.matches('ended'), { actors })).toThrow(
      'receives key.b',
    );
  });
});
