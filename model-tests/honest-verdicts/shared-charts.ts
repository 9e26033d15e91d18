import { assign, createMachine, emit, fromPromise, sendParent, type AnyStateMachine } from 'xstate';

/**
 * Two machines that share objects: a check may take either. Their event is `go`, and their context
 * has a number `n`.
 */
export interface SharedCharts {
  readonly chart: AnyStateMachine;
  /** A copy from `provide`, a parent that invokes `chart`, or `chart` itself. */
  readonly relative: AnyStateMachine;
}

type Counter = { readonly context: { readonly n: number } };

const isLow = ({ context }: Counter) => context.n < 3;
const countUp = { n: ({ context }: Counter) => context.n + 1 };

/** A machine that counts to 3, with further parts. */
function counter(on: object, others: object = {}, implementations: object = {}): AnyStateMachine {
  const config = { id: 'counter', context: { n: 0 }, on, ...others };
  return createMachine(config as never, implementations) as AnyStateMachine;
}

function provided(chart: AnyStateMachine, implementations: object = {}): SharedCharts {
  return { chart, relative: chart.provide(implementations) as AnyStateMachine };
}

/** Each function makes new objects, which no check has seen. */
export const sharedCharts: Readonly<Record<string, () => SharedCharts>> = {
  'draws a random number': () =>
    provided(counter({ go: { actions: assign({ n: () => Math.random() * 3 }) } })),

  'reads the clock in one copy only': () =>
    provided(
      counter({ go: { guard: 'may', actions: assign(countUp) } }, {}, { guards: { may: isLow } }),
      { guards: { may: (seen: Counter) => isLow(seen) && Date.now() > 0 } },
    ),

  'writes in place in one copy only': () =>
    provided(
      counter(
        { go: { guard: isLow, actions: 'count' } },
        {},
        { actions: { count: assign(countUp) } },
      ),
      { actions: { count: assign(({ context }) => ({ n: (context.n += 1) as number })) } },
    ),

  'reads and writes the globals of a browser': () => {
    const visit = () => {
      const { document } = globalThis as { document?: { title: string } };
      if (!('document' in globalThis)) return 0;
      const n = document?.title === '' ? 1 : 2;
      if (document !== undefined) document.title = 'seen';
      return n;
    };
    return provided(counter({ go: { actions: assign({ n: visit }) } }));
  },

  'has plain actions, and an actor whose answers are undeclared': () =>
    provided(
      counter(
        {},
        {
          initial: 'idle',
          states: {
            idle: { on: { go: { guard: isLow, target: 'busy', actions: 'track' } } },
            busy: {
              invoke: { src: 'load', onDone: { target: 'idle', actions: assign(countUp) } },
            },
          },
        },
        { actions: { track: () => undefined }, actors: { load: fromPromise(async () => 1) } },
      ),
      { actions: { track: assign({}) } },
    ),

  'is the child of another': () => {
    const chart = counter({
      go: { guard: isLow, actions: [assign(countUp), sendParent({ type: 'go' })] },
    });
    const relative = counter(
      { go: { guard: isLow, actions: assign(countUp) } },
      { invoke: { id: 'child', src: 'child' } },
      { actors: { child: chart } },
    );
    return { chart, relative };
  },

  'reads its own snapshot in one copy only': () => {
    const region = { initial: 'on', states: { on: { on: { go: 'off' } }, off: {} } };
    const late = { initial: 'on', states: { on: { after: { 5: 'off' } }, off: {} } };
    const watcher = { on: { go: { actions: 'look' } } };
    const chart = counter(
      {},
      { type: 'parallel', states: { region, late, watcher } },
      { actions: { look: assign({}) } },
    );
    const look = assign(({ self }) => ({ n: self.getSnapshot().status === 'active' ? 1 : 0 }));
    return provided(chart, { actions: { look } });
  },

  'emits a text like the id that a copy gives an actor': () => {
    const worker = createMachine({});
    const chart = counter(
      { go: { guard: isLow, actions: [assign(countUp), 'act'] } },
      {},
      { actions: { act: emit({ type: 'moved', cell: 'x:1' }) } },
    );
    const act = assign(({ spawn }) => ({ worker: spawn(worker) }));
    return provided(chart, { actions: { act } });
  },

  'keeps constants in its context': () => {
    const none: readonly number[] = [];
    const empty: readonly number[] = [];
    const keep = (list: unknown) => assign({ ...countUp, list: () => list });
    const chart = counter(
      { go: { guard: isLow, actions: 'keep' } },
      { after: { 5: { actions: assign({ list: () => [] }) } } },
      { actions: { keep: keep(none) } },
    );
    return provided(chart, { actions: { keep: keep(empty) } });
  },
};
