import { assign, createMachine, fromPromise, setup, type AnyStateMachine } from 'xstate';
import { expect, test } from 'vitest';
import { checkSync } from '../../check/check.ts';
import { protocolOfMachine } from '../protocol-of-machine.ts';

function hintsFor(machine: AnyStateMachine): readonly (string | undefined)[] {
  const { findings = [] } = checkSync(protocolOfMachine(machine)).machine ?? {};
  return findings.filter(({ kind }) => kind === 'hint').map(({ detail }) => detail);
}

const upload = (onError: object) =>
  createMachine({
    context: { isUploading: false },
    initial: 'idle',
    states: {
      idle: { on: { UPLOAD: 'uploading' } },
      uploading: {
        entry: assign({ isUploading: true }),
        invoke: {
          src: fromPromise(() => Promise.resolve()),
          onDone: { target: 'idle', actions: assign({ isUploading: false }) },
          onError,
        },
      },
    },
  });

const search = (reenter: boolean) =>
  createMachine({
    initial: 'idle',
    states: {
      idle: { on: { TYPE: 'typing' } },
      typing: { after: { 450: 'idle' }, on: { TYPE: { target: 'typing', reenter } } },
    },
  });

const scroll = (clear: unknown) =>
  createMachine({
    context: { position: 0 },
    on: {
      MOVE: { actions: assign({ position: 1 }) },
      CLEAR: { actions: clear as () => void },
    },
  });

const wizard = (reset: object) =>
  createMachine({
    context: { name: '', email: '', step: 0 },
    initial: 'start',
    states: {
      start: { on: { BEGIN: 'form' } },
      form: {
        on: {
          FILL: { actions: assign({ name: 'Ada', email: 'a@b.c', step: 2 }) },
          BACK: { target: 'start', actions: assign(reset) },
        },
      },
    },
  });

const cart = (event: string) =>
  setup({
    types: { context: {} as { items: number } },
    actions: {
      add: assign({
        items: ({ context, event }) => (event.type === 'SAVED' ? context.items + 1 : 0),
      }),
    },
  }).createMachine({
    context: { items: 0 },
    initial: 'open',
    states: {
      open: { on: { ADD: 'saving' } },
      saving: { on: { [event]: { target: 'open', actions: 'add' } } },
    },
  });

const sounds = (first: string[], second: string[]) =>
  setup({
    types: { context: {} as { track: string } },
    actions: {
      fade: ({ context }) => console.log(context.track),
      take: assign({ track: 'next' }),
    },
  }).createMachine({
    context: { track: 'none' },
    initial: 'silent',
    states: {
      silent: { on: { PLAY: { target: 'playing', actions: first as ['fade'] } } },
      playing: { on: { PLAY: { actions: second as ['fade'] }, STOP: 'silent' } },
    },
  });

/** A machine in which three states handle the same event. The last one is given. */
const stages = (last: object) =>
  createMachine({
    context: { jobs: 0 },
    initial: 'first',
    states: {
      first: { on: { NEXT: 'second', FAIL: { target: 'failed', actions: assign({ jobs: 1 }) } } },
      second: { on: { NEXT: 'third', FAIL: { target: 'failed', actions: assign({ jobs: 2 }) } } },
      third: { on: { DONE: 'first', FAIL: last } },
      failed: { on: { RETRY: 'first' } },
    },
  });
const failing = { target: 'failed', actions: assign({ jobs: 3 }) };

const editor = (again: object) =>
  createMachine({
    context: { text: '' },
    initial: 'idle',
    states: {
      idle: { on: { ASK: { target: 'writing', actions: assign({ text: '' }) } } },
      writing: { on: { WORD: { target: 'review', actions: assign({ text: 'word' }) } } },
      review: { on: { ACCEPT: 'idle', AGAIN: { target: 'writing', ...again } } },
    },
  });

const player = (target: string) =>
  createMachine({
    initial: 'on',
    states: {
      on: {
        initial: 'radio',
        states: { radio: { on: { CD: 'cd' } }, cd: {}, last: { type: 'history' } },
        on: { OFF: 'off' },
      },
      off: { on: { ON: target } },
    },
  });

const download = (url: string | null) =>
  createMachine({
    context: { url: null as string | null, size: 0 },
    on: { GET: { actions: assign({ url, size: 1 }) }, DROP: { actions: assign({ url: null }) } },
  });

test.each<[machine: AnyStateMachine, correct: AnyStateMachine, hint: string]>([
  [
    upload({ target: 'idle' }),
    upload({ target: 'idle', actions: assign({ isUploading: false }) }),
    'isUploading stays true after onError in uploading, but not after onDone',
  ],
  [
    search(false),
    search(true),
    "TYPE in typing leads to typing itself, but doesn't enter it again, so its timer (450) isn't restarted: see reenter",
  ],
  [
    scroll(() => ({ position: 0 })),
    scroll(assign(() => ({ position: 0 }))),
    'the function in CLEAR returns position, which changes nothing without assign',
  ],
  [
    wizard({ name: '', email: '' }),
    wizard({ name: '', email: '', step: 0 }),
    'BACK in form restores name and email, but not step',
  ],
  [cart('DONE'), cart('SAVED'), 'add runs on DONE, but asks for SAVED, an unknown event'],
  [
    sounds(['fade', 'take'], ['take', 'fade']),
    sounds(['fade', 'take'], ['fade', 'take']),
    'fade reads track after PLAY in playing has changed it, but before PLAY in silent does',
  ],
  [
    stages({ target: 'failed' }),
    stages(failing),
    "FAIL in third doesn't set jobs, unlike FAIL in first and FAIL in second",
  ],
  [
    stages({ ...failing, target: 'second' }),
    stages(failing),
    'FAIL in third leads to second, but everywhere else it leads to failed',
  ],
  [
    stages({ actions: failing.actions }),
    stages(failing),
    'FAIL in third has no target, but everywhere else it leads to failed',
  ],
  [
    editor({}),
    editor({ actions: assign({ text: '' }) }),
    'AGAIN in review enters writing without resetting text, unlike ASK in idle',
  ],
  [player('on'), player('on.last'), 'nothing leads to the history state on.last'],
  [download(null), download('/file'), 'url stays empty in every visited state'],
])(
  'a typical mistake is worth a look, and the correct machine is not: %#',
  (machine, correct, hint) => {
    expect(hintsFor(machine)).toContain(hint);
    expect(hintsFor(correct)).toEqual([]);
  },
);

test('a state that waits for an answer already given is a trap', () => {
  const machine = createMachine({
    context: { count: 0 },
    initial: 'idle',
    states: {
      idle: { on: { GO: 'waiting' } },
      waiting: {
        invoke: {
          src: fromPromise(() => Promise.resolve()),
          onDone: 'idle',
          onError: { actions: assign({ count: 1 }) },
        },
      },
    },
    on: { FLIP: { actions: assign({ count: ({ context }) => 1 - context.count }) } },
  });
  expect(hintsFor(machine)).toContain('after onError, nothing leaves waiting any more');
});
