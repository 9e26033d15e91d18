import { describe, expect, it, vi } from 'vitest';
import { assign, createMachine, emit, enqueueActions, type AnyStateMachine } from 'xstate';
import { stepperOf } from './local-step.ts';
import type { PlainAction } from './plain-actions.ts';

describe('an action that is a plain function', () => {
  it('is listed by the stepper, not called', () => {
    const track = vi.fn();
    const inline = vi.fn();
    const chart = createMachine(
      {
        id: 'door',
        context: { times: 0 },
        initial: 'closed',
        states: {
          closed: { on: { open: { target: 'open', actions: ['track', 'count'] } } },
          open: {
            entry: [
              (given) => void inline(given),
              enqueueActions(({ enqueue }) => {
                enqueue(console.log);
                enqueue.emit({ type: 'opened' });
              }),
            ],
          },
        },
      },
      { actions: { track, count: assign({ times: 1 }) } },
    );
    const stepper = stepperOf(chart);
    const step = stepper.as('door1').step(stepper.step(undefined, { kind: 'start' }).next, {
      kind: 'event',
      event: { type: 'open' },
    });
    expect(step.next.snapshot.context).toEqual({ times: 1 });
    expect(step.emissions.map(({ event }) => event)).toEqual([{ type: 'opened' }]);
    expect([track, inline].every((action) => action.mock.calls.length === 0)).toBe(true);
    expect([...stepper.assumed]).toEqual(['track', 'a function in open', 'log']);
  });

  it.each<[string, PlainAction]>([
    ['self', ({ self }: Given) => self],
    ['self', ({ context, self: me }: Given) => [context, me]],
    ['system', (args: Given) => args.system],
    ['self', (args: Given) => args?.self],
    ['system', async ({ system }: Given) => Promise.resolve(system)],
    [
      'self',
      function save(args: Given) {
        const { self } = args;
        return self;
      },
    ],
    ['self', { save: ({ self }: Given) => self }.save],
    ['context.job', ({ context }: Sending) => context.job.send({ type: 'go' })],
    ['context.job', (args: Sending) => args.context.job.send({ type: 'go' })],
  ])('is refused when it takes %s: %s', (taken, action) => {
    expect(() => go(withAction(action))).toThrow(
      `[FL205] Chart "server", in state "idle" on event "go", runs the action "save", a function that takes "${taken}": the checker cannot see what it sends.\n` +
        `  Fix: let it be an action of XState: ${taken === 'self' ? 'raise(' : 'sendTo(({ '}`,
    );
  });

  it.each<[PlainAction]>([
    [({ context }: Given) => `{ self } ${String(context)}`],
    [(args: Given) => ({ self: args.context })],
    [() => 'system'],
    [(_: Given, params: Given) => params.self],
    [console.log.bind(console)],
  ])('is accepted if it only mentions them: %s', (action) => {
    expect(() => go(withAction(action))).not.toThrow();
  });

  it('can be replaced as the error suggests', () => {
    const chart = withAction(emit({ type: 'saved' }));
    expect(go(chart).emissions.map(({ event }) => event)).toEqual([{ type: 'saved' }]);
  });
});

interface Given {
  readonly context?: unknown;
  readonly self?: unknown;
  readonly system?: unknown;
}

interface Sending {
  readonly context: { readonly job: { readonly send: (event: object) => void } };
}

function withAction(save: PlainAction): AnyStateMachine {
  return createMachine(
    { id: 'server', initial: 'idle', states: { idle: { on: { go: { actions: 'save' } } } } },
    { actions: { save: save as never } },
  );
}

function go(chart: AnyStateMachine) {
  const stepper = stepperOf(chart);
  return stepper.step(stepper.step(undefined, { kind: 'start' }).next, {
    kind: 'event',
    event: { type: 'go' },
  });
}
