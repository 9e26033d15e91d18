import { describe, expect, it, vi } from 'vitest';
import { assign, createMachine, emit, enqueueActions, type AnyStateMachine } from 'xstate';
import { stepperOf } from './chart-stepper.ts';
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
        `  Fix: replace the function with an XState action: ${taken === 'self' ? 'raise(' : 'sendTo(({ '}`,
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

  it.each([
    ['self', '({ context: { tries = Number("1") }, self }) => self.send(tries)'],
    ['self', '({ context: { text = "})" }, ["self"]: me }) => me'],
    ['self', '({ context, ...rest }) => rest.self'],
    ['self', '(...given) => given[0].self'],
    ['self', 'function () { return arguments[0].self; }'],
    ['self', '(given) => { const all = given; return all["self"]; }'],
    ['self', '(given) => { let all; all = given; return all.self; }'],
    ['self', '(given) => `${/"/.test("") ? given.self.send(1) : /"/}`'],
    ['system', '(given) => [given].map(({ system }) => system)'],
    ['system', 'async *[name]({ system } = {}) {}'],
    ['system', '#save({ system }) { return this.#log(import.meta.url, system); }'],
    ['context.job', '({ context: { job } }) => job?.send(1)'],
    ['context.jobs[0]', '({ context }) => { const [first] = context.jobs; first.send(1); }'],
  ])('is refused when it reaches %s: %s', (taken, source) => {
    expect(() => goWithSource(source)).toThrow(`a function that takes "${taken}"`);
  });

  it("is refused when its code can't be parsed", () => {
    expect(() => goWithSource('(given) => given |> run(%)')).toThrow(/FL205.*can't be parsed/);
  });

  it('is refused when it gets an actor as a parameter', () => {
    const chart = createMachine(
      {
        context: ({ spawn }) => ({ job: spawn(child) }),
        on: { go: { actions: { type: 'save', params: ({ context }) => ({ ...context }) } } },
      },
      { actions: { save: (_, params) => void params } },
    );
    expect(() => go(chart)).toThrow(/FL205.*takes "params"/);
  });

  it('is refused when it sends to the actors in a list', () => {
    const chart = createMachine({
      context: ({ spawn }) => ({ jobs: [spawn(child)] }),
      on: {
        go: {
          actions: ({ context }) =>
            (context.jobs as Sending['context']['job'][]).forEach((job) => job.send({})),
        },
      },
    });
    expect(() => go(chart)).toThrow(/FL205.*takes "context.jobs"/);
  });

  it('can be replaced as the error suggests', () => {
    const chart = withAction(emit({ type: 'saved' }));
    expect(go(chart).emissions.map(({ event }) => event)).toEqual([{ type: 'saved' }]);
  });
});

const child = createMachine({});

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

/** Runs an action with this source code, whatever a compiler would make of it. */
function goWithSource(source: string) {
  const action = () => undefined;
  const { toString } = Function.prototype;
  const text = vi.spyOn(Function.prototype, 'toString').mockImplementation(function (this: object) {
    return this === action ? source : toString.call(this);
  });
  try {
    return go(withAction(action));
  } finally {
    text.mockRestore();
  }
}

function go(chart: AnyStateMachine) {
  const stepper = stepperOf(chart);
  return stepper.step(stepper.step(undefined, { kind: 'start' }).next, {
    kind: 'event',
    event: { type: 'go' },
  });
}
