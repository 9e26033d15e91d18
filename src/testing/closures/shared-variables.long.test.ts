import { describe, expect, it, onTestFinished } from 'vitest';
import { assign, createMachine, emit, fromPromise, sendTo, spawnChild } from 'xstate';
import { noticeAllWrites } from '../../engine/statechart/chart.ts';
import { checkSync, defineProtocol, monitor, role, type Protocol } from '../../index.ts';
import { modelOf } from '#faultline';
import { CheckRun } from '../../check/check.ts';
import { runWalks } from '../../check/run-walks.ts';
import { SharedVariables } from './shared-variables.ts';

function requireNoModuleState(copy: () => Protocol): Promise<void> {
  const freshCopy = () => Promise.resolve(copy());
  return new SharedVariables({ path: 'nodes.ts', protocol: copy(), freshCopy }).requireNone();
}

type Decide = (me: string, choice: string) => string;

/**
 * A protocol whose nodes store the result of a function of their module. Each call creates a fresh
 * copy.
 */
function copyWith(moduleOf: () => Decide): () => Protocol {
  return () => {
    const decide = moduleOf();
    const node = createMachine({
      context: ({ input }: { input: unknown }) => ({ me: (input as { me: string }).me, noted: '' }),
      on: {
        choose: {
          actions: assign(({ context, event }) => ({
            noted: decide(context.me, event.choice as string),
          })),
        },
      },
    });
    const stimuli = ['a', 'b'].map((choice) => ({ type: 'choose', choice }));
    return defineProtocol({
      id: 'nodes',
      title: 'Nodes',
      roles: () => ({
        node: role(node, { count: 2, input: ({ id }) => ({ me: id }), stimuli: stimuli as never }),
      }),
    });
  };
}

function required(moduleOf: () => Decide): Promise<void> {
  return requireNoModuleState(copyWith(moduleOf));
}

describe('what only a helper does, late in a search', () => {
  /** A counter with a helper that gets each of its contexts. Each call creates a fresh copy. */
  const counterWith =
    (makeHelper: () => (context: { count: number; seen: number[] }) => boolean) => () =>
      defineProtocol({
        id: 'counter',
        roles: () => {
          const mayCount = makeHelper();
          const counter = createMachine({
            context: { count: 0, seen: [] as number[] },
            on: {
              up: {
                guard: ({ context }) => context.count < 1300 && mayCount(context),
                actions: assign({ count: ({ context }) => context.count + 1 }),
              },
            },
          });
          return { counter: role(counter, { stimuli: ['up'] }) };
        },
      });

  async function checkAsCommand(makeHelper: Parameters<typeof counterWith>[0]) {
    onTestFinished(() => noticeAllWrites(false));
    const copy = counterWith(makeHelper);
    const protocol = copy();
    const code = `const all = [${String(counterWith)}, ${String(makeHelper)}];`;
    const freshCopy = () => Promise.resolve(copy());
    const state = new SharedVariables({ path: 'counter.ts', protocol, freshCopy, code });
    await state.requireNone();
    const watch = state.begin(modelOf(protocol));
    return (await watch.end(checkSync(protocol))).assumed;
  }

  it('is refused if it changes a variable of its closure', async () => {
    const makeHelper = () => {
      let highest = 0;
      const note = (count: number) => (highest = Math.max(highest, count));
      return ({ count }: { count: number }) => count < 1000 || note(count) === count;
    };
    await expect(checkAsCommand(makeHelper)).rejects.toThrow(/FL214.*"highest"/);
  });

  it('is a condition of the verdict if the variable is a cache', async () => {
    const makeHelper = () => {
      const known: boolean[] = [];
      return ({ count }: { count: number }) => (known[count] ??= count < 300);
    };
    await expect(checkAsCommand(makeHelper)).resolves.toEqual([
      'the writes to the outer variable known',
    ]);
  });

  it('is refused if it swallows the error of a write to the context', async () => {
    const makeHelper = () => (context: { count: number; seen: number[] }) => {
      try {
        if (context.count === 1202) context.seen.push(1);
      } catch {
        // In production, the write succeeds.
      }
      return true;
    };
    await expect(checkAsCommand(makeHelper)).rejects.toThrow(/FL207/);
  });
});

describe('a chart that depends on a variable of its module', () => {
  it.each<[string, () => Decide]>([
    [
      'that all processes share',
      () => {
        let leader: string | undefined;
        return (me) => (leader ??= me);
      },
    ],
    [
      'that each process would have for itself',
      () => {
        const first = new Map<string, string>();
        return (me, choice) => {
          first.set(me, first.get(me) ?? choice);
          return first.get(me)!;
        };
      },
    ],
    [
      'that knows who has been there',
      () => {
        const seen = new Set<string>();
        return (me) => String(seen.add(me).size > 1);
      },
    ],
  ])('is refused: one %s', async (_, moduleOf) => {
    await expect(required(moduleOf)).rejects.toThrow(
      /^\[FL214\] The chart of node[12], in state "\{\}" on event "choose", depends on a variable of a module: in a fresh copy of "nodes.ts" it gives a different result\.\n {2}Fix: keep the value in the context\. If another process needs the value, send it in a message\.$/,
    );
  });

  it.each<[string, () => Decide]>([
    ['constants', () => (_, choice) => ({ a: 'first', b: 'second' })[choice]!],
    [
      'answers that it remembers',
      () => {
        const known = new Map<string, string>();
        return (me, choice) => {
          const key = `${me} ${choice}`;
          if (!known.has(key)) known.set(key, key.toUpperCase());
          return known.get(key)!;
        };
      },
    ],
  ])('may have %s', async (_, moduleOf) => {
    await expect(required(moduleOf)).resolves.toBeUndefined();
  });
});

describe('an actor that depends on a variable of its module', () => {
  /** Nodes that each have two actors. The function of the module computes what `where` says. */
  const copyOf = (where: 'child' | 'answer', moduleOf: () => Decide) => () => {
    const decide = moduleOf();
    const child = createMachine({
      context: ({ input }: { input: unknown }) => ({ me: input as string, noted: '' }),
      on: {
        choose: {
          actions: assign(({ context }) => ({
            noted: where === 'child' ? decide(String(context.me), '') : '',
          })),
        },
      },
    });
    const node = createMachine({
      context: ({ input }: { input: unknown }) => ({ me: input as string, noted: '' }),
      invoke: [
        { src: child, id: 'child', input: ({ context }) => String(context.me) },
        {
          src: fromPromise(() => Promise.resolve()),
          id: 'job',
          onDone: {
            actions: assign(({ context }) => ({
              noted: where === 'answer' ? decide(String(context.me), '') : '',
            })),
          },
        },
      ],
      on: { choose: { actions: sendTo('child', { type: 'choose' }) } },
    });
    return defineProtocol({
      id: 'nodes',
      title: 'Nodes',
      roles: () => ({
        node: role(node, {
          count: 2,
          input: ({ id }) => id,
          stimuli: [{ type: 'choose' }] as never,
        }),
      }),
    });
  };
  const load = requireNoModuleState;
  const shared = () => {
    let leader: string | undefined;
    return (me: string) => (leader ??= me);
  };

  it.each([
    ['child', 'choose'],
    ['answer', 'job is done'],
  ] as const)('is refused: %s', async (where, event) => {
    await expect(load(copyOf(where, shared))).rejects.toThrow(
      new RegExp(
        `^\\[FL214\\] The chart of node[12], in state "\\{\\}" on event "${event}", depends on`,
      ),
    );
  });

  it('may call functions without state', async () => {
    await expect(load(copyOf('child', () => (me) => `${me}!`))).resolves.toBeUndefined();
  });
});

describe('a variable that nodes share', () => {
  type Config = Parameters<typeof createMachine>[0];
  /** Nodes that may share `leader`, and a function beside it. */
  const nodes = (configOf: (lead: (me: unknown) => boolean) => Config) => {
    const copy = () => {
      let leader: unknown;
      const lead = (me: unknown) => (leader ??= me) === me;
      const node = createMachine(configOf(lead));
      const protocol = defineProtocol({
        id: 'nodes',
        title: 'Nodes',
        roles: () => ({
          node: role(node, {
            count: 2,
            input: ({ id }) => id,
            stimuli: [{ type: 'beat' }, { type: 'lead' }] as never,
          }),
        }),
      });
      return { protocol, scope: () => leader };
    };
    return { ...copy(), path: 'nodes.ts', freshCopy: () => Promise.resolve(copy().protocol) };
  };
  /** Nodes that write the variable after 20 beats, which is more than the first search covers. */
  const patient =
    (config: object) =>
    (lead: (me: unknown) => boolean): Config => ({
      context: ({ input }: { input: unknown }) => ({ me: input, leads: false, heard: 0 }),
      on: {
        beat: {
          guard: ({ context }) => Number(context.heard) < 20,
          actions: assign({ heard: ({ context }) => Number(context.heard) + 1 }),
        },
        lead: {
          guard: ({ context }) => context.heard === 20,
          actions: assign({ leads: ({ context }) => lead(context.me) }),
        },
      },
      ...config,
    });

  it('is named, if the first step depends on it', async () => {
    const spec = nodes((lead) => ({
      context: ({ input }: { input: unknown }) => ({ leads: lead(input) }),
      on: { '*': { actions: assign({}) } },
    }));
    await expect(new SharedVariables(spec).requireNone()).rejects.toThrow(
      '[FL214] The chart of node2, while starting, depends on the variable "leader" of a module',
    );
  });

  it.each([
    ['late', {}],
    ['late, beside an actor without a name', { entry: spawnChild(createMachine({})) }],
  ])('is found after the search, if it is first written %s', async (_, config) => {
    const spec = nodes(patient(config));
    const state = new SharedVariables(spec);
    await state.requireNone();
    const model = modelOf(spec.protocol);
    await state.begin(model).end({ model, ending: 'complete', distinctStates: 0 });
    const watch = state.begin(model);
    // The check of the whole model writes it.
    const whole = checkSync(spec.protocol);
    await expect(watch.end(whole)).rejects.toThrow(
      'in state "{}" on event "lead", depends on the variable "leader" of a module',
    );
  });

  it('may be a property of globalThis', async () => {
    const shared = globalThis as { leader?: unknown };
    const spec = nodes(() => ({
      context: ({ input }: { input: unknown }) => ({
        leads: (shared.leader ??= input) === input,
      }),
      on: { '*': { actions: assign({}) } },
    }));
    await expect(new SharedVariables(spec).requireNone()).rejects.toThrow(
      'the variable "globalThis.leader"',
    );
    delete shared.leader;
  });
});

describe('a lock that two processes share outside their charts', () => {
  /**
   * The first process calls `write` with each count up to `last`. The second one enters a state if
   * it `isHeld`.
   */
  const sharing =
    (last: number, lockOf: () => { write(count: number): void; isHeld(): boolean }) => () => {
      const lock = lockOf();
      const writer = createMachine({
        context: { count: 0 },
        on: {
          go: {
            guard: ({ context }) => context.count < last,
            actions: assign(
              ({ context: { count } }) => (lock.write(count + 1), { count: count + 1 }),
            ),
          },
        },
      });
      const reader = createMachine({
        initial: 'out',
        states: { out: { on: { go: { guard: () => lock.isHeld(), target: 'in' } } }, in: {} },
      });
      const stimuli = [{ type: 'go' }];
      return defineProtocol({
        id: 'lock',
        roles: () => ({ writer: role(writer, { stimuli }), reader: role(reader, { stimuli }) }),
      });
    };
  const heldAt = (when: number) => () => {
    let isHeld = false;
    return { write: (count: number) => void (isHeld = count === when), isHeld: () => isHeld };
  };

  it.each([
    ['stays held', 2],
    ['is released again', 3],
  ])('is found if it %s', async (_, last) => {
    await expect(requireNoModuleState(sharing(last, heldAt(2)))).rejects.toThrow(
      '[FL214] The chart of reader',
    );
  });

  it('is found if its reader is declared first', async () => {
    const copy = () => {
      const protocol = sharing(2, () => {
        let isHeld = false;
        return { write: () => void (isHeld = true), isHeld: () => isHeld };
      })();
      const { reader, writer } = protocol.rolesFor({});
      return { ...protocol, rolesFor: () => ({ reader: reader!, writer: writer! }) };
    };
    await expect(requireNoModuleState(copy)).rejects.toThrow('[FL214] The chart of reader');
  });

  it('is found after the check if it is first taken late', async () => {
    const copy = sharing(400, () => {
      let isHeld = false;
      return { write: (count) => void (isHeld ||= count === 400), isHeld: () => isHeld };
    });
    const protocol = copy();
    const state = new SharedVariables({
      path: 'lock.ts',
      protocol,
      freshCopy: () => Promise.resolve(copy()),
    });
    await state.requireNone();
    const watch = state.begin(modelOf(protocol));
    // A whole check would notice the lock by itself.
    const run = new CheckRun(modelOf(protocol), {});
    while (run.advance(1000));
    await expect(watch.end({ model: modelOf(protocol), distinctStates: 402 })).rejects.toThrow(
      '[FL214] The chart of reader',
    );
  });
});

it('refuses an input that is new each time that a file is loaded', async () => {
  let loads = 0;
  const copy = () => {
    const input = { seed: (loads += 1) };
    return defineProtocol({
      id: 'seed',
      roles: () => ({ node: role(createMachine({}), { input }) }),
    });
  };
  await expect(requireNoModuleState(copy)).rejects.toThrow('[FL206] The input of role "node"');
});

it('refuses a monitor that remembers something in its module', async () => {
  const copy = () => {
    const seen = new Set<unknown>();
    const watcher = createMachine({
      initial: 'fine',
      states: {
        fine: {
          on: { done: { guard: ({ event }) => seen.add(event.from).size > 1, target: 'bad' } },
        },
        bad: { tags: 'violation' },
      },
    });
    const node = createMachine({ on: { go: { actions: emit({ type: 'done' }) } } });
    return defineProtocol({
      id: 'seen',
      roles: () => ({ node: role(node, { count: 2, stimuli: [{ type: 'go' }] }) }),
      monitors: { once: monitor('only one is done', watcher) },
    });
  };
  await expect(requireNoModuleState(copy)).rejects.toThrow('[FL214] The chart of monitor once');
});

it.each([3, 4])('accepts %i regions that start their actors in any order', async (count) => {
  const copy = () => {
    const src = fromPromise(() => Promise.resolve());
    const turning = {
      initial: 'left',
      states: {
        left: { invoke: { src, onDone: 'right' } },
        right: { invoke: { src, onDone: 'left' } },
      },
    };
    const regions = Array.from(
      { length: count },
      (_, index) => [`wheel${index}`, turning] as const,
    );
    const cart = createMachine({ type: 'parallel', states: Object.fromEntries(regions) });
    return defineProtocol({ id: 'cart', roles: () => ({ cart: role(cart) }) });
  };
  await expect(requireNoModuleState(copy)).resolves.toBeUndefined();
});

it('repeats the steps of random runs, which go deeper than a search of as many states', async () => {
  const copy = () => {
    let highest = 0;
    const note = (count: number) => (highest = Math.max(highest, count));
    const counter = createMachine({
      context: { count: 0, isRecord: true },
      on: {
        up: {
          actions: assign(({ context: { count } }) => ({
            count: count + 1,
            isRecord: count < 300 || note(count) === count,
          })),
        },
      },
    });
    const roles = () => ({ counter: role(counter, { count: 3, stimuli: ['up'] }) });
    return defineProtocol({ id: 'counters', roles });
  };
  const protocol = copy();
  const freshCopy = () => Promise.resolve(copy());
  const variables = new SharedVariables({ path: 'a.ts', protocol, freshCopy, code: String(copy) });
  await variables.requireNone();
  const walking = runWalks(modelOf(protocol), { seed: 1, walks: 1, depth: 1200 }, { variables });
  await expect(walking).rejects.toThrow(/FL214.*"highest"/);
});
