import { defineProtocol, integer, reply, role, send, type Network } from 'faultline';
import { adapt, ConformanceError, expectConforms, expectRunsConform } from 'faultline/testing';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { assign, createMachine, emit } from 'xstate';

beforeEach(() => {
  const info = vi.spyOn(console, 'info').mockImplementation(() => undefined);
  return () => info.mockRestore();
});

const lastPass = () => String(vi.mocked(console.info).mock.lastCall?.[0]);
const failureOf = (test: Promise<unknown>) =>
  test.catch((error: unknown) => error) as Promise<ConformanceError>;

/** Announces the result when enough distinct voters have voted. */
const tellerFor = (builtIn?: number) =>
  createMachine({
    types: {
      input: {} as { needed: number; recovered?: { votes: string[] } },
      context: {} as { needed: number; votes: string[] },
      events: {} as { type: 'vote'; from: string },
    },
    context: ({ input }) => ({
      needed: builtIn ?? input.needed,
      votes: input.recovered?.votes ?? [],
    }),
    on: {
      vote: [
        { guard: ({ context, event }) => context.votes.includes(event.from) },
        {
          guard: ({ context }) => context.votes.length + 1 === context.needed,
          actions: ['count', reply({ type: 'done' })],
        },
        { actions: 'count' },
      ],
    },
  }).provide({
    actions: {
      count: assign({ votes: ({ context, event }) => [...context.votes, event.from].sort() }),
    },
  });

const voter = createMachine({ entry: send('teller', { type: 'vote' }) });

function voting({
  order = 'unordered',
  isInChart = false,
}: Partial<Network & { isInChart: boolean }> = {}) {
  return defineProtocol({
    id: 'voting',
    parameters: {
      voters: integer({ min: 1, max: 5, default: 2 }),
      vetoes: integer({ min: 0, max: 3 }),
      proxies: integer({ min: 1, max: 3, group: 'Proxies' }),
    },
    roles: ({ voters, vetoes, proxies }) => ({
      teller: role(tellerFor(isInChart ? voters : undefined), {
        input: { needed: isInChart ? 2 : voters, ...{ vetoes, proxies, voters } },
        durable: ['votes'],
      }),
      voter: role(voter, { count: voters }),
    }),
    network: { order },
  });
}

type Trait =
  | 'saves last'
  | 'derives its own quorum'
  | 'counts twice'
  | 'saves nothing'
  | 'needs two at most'
  | 'ignores its input';

function teller(trait?: Trait) {
  const implementation = () =>
    adapt<Record<'needed' | 'vetoes' | 'proxies' | 'voters', number>, string[]>((input, host) => {
      if (input.vetoes > 0 || input.proxies > 1) throw new Error('It has no such feature.');
      const read = () =>
        trait === 'derives its own quorum' ? Math.ceil(input.voters / 4) + 1 : input.needed;
      const given = trait === 'ignores its input' ? 2 : read();
      const needed = trait === 'needs two at most' ? Math.min(2, given) : given;
      const votes = host.disk ?? [];
      return {
        receive: ({ from }: { from: string }) => {
          if (votes.includes(from) && trait !== 'counts twice') return;
          votes.push(from);
          if (trait !== 'saves nothing' && trait !== 'saves last') host.save(votes);
          if (votes.length === needed) host.send({ type: 'done', to: from });
          if (trait === 'saves last') host.save(votes);
        },
      };
    });
  return { role: 'teller', implementation };
}

const runs = { runs: 10, seed: 1 };

describe('Local walks', () => {
  it('pass a correct class, and say what they left out', async () => {
    await expectRunsConform(voting(), { ...teller(), ...runs });
    expect(lastPass().split('\n').slice(1)).toEqual([
      '  Transitions never taken: none. Faults not tried: dropped messages, losses of durable data, pauses, partitions.',
    ]);
  });

  it.each([
    ['counts twice', 'a duplicated message', 2],
    ['saves nothing', 'a crash and a restart of teller', 4],
  ] as const)('find a class that %s, and name the fault', async (trait, fault, length) => {
    const options = { ...teller(trait), ...runs, parameters: {} };
    const { message, steps } = await failureOf(expectRunsConform(voting(), options));
    expect(message).toContain(`the model doesn't declare: ${fault}.`);
    expect(steps).toHaveLength(length);
    const [, path] = /path: '(.*)'/.exec(message)!;
    await expect(expectRunsConform(voting(), { ...options, path })).rejects.toHaveProperty(
      'steps',
      steps,
    );
    await expectRunsConform(voting(), { ...options, faultWeight: 0 });
    await expectRunsConform(voting(), { ...options, localWalks: false });
    expect(lastPass()).toContain(
      'on.vote[0] of teller. Faults not tried: dropped messages, duplicated messages, crashes, restarts,',
    );
  });

  it('say that they cannot crash a class between a message and a later write', async () => {
    await expectRunsConform(voting(), { ...teller('saves last'), ...runs });
    expect(lastPass()).toContain('sends before it saves');
  });

  it('say if a failure exceeds the total of faults', async () => {
    const faults = { crash: { roles: ['teller'], max: 3, restart: true }, total: 0 };
    await expect(
      expectRunsConform(voting(), { ...teller('saves nothing'), ...runs, faults }),
    ).rejects.toThrow('more crashes than it allows');
  });

  it.each(['x', ['x']].map((data) => ({ data })))(
    'end although only the constraint keeps $data from doubling',
    async (context) => {
      const grow = assign({
        data: ({ context: { data } }: { context: typeof context }) => data.concat(data as string),
      });
      const doubling = defineProtocol({
        id: 'doubling',
        roles: () => ({
          cell: role(createMachine({ context, on: { grow: { actions: grow as never } } }), {
            stimuli: ['grow'],
          }),
        }),
        constraint: (view) => view.process('cell').context.data.length < 8,
      });
      await expect(expectRunsConform(doubling, { runs: 2, seed: 1 })).resolves.toMatchObject({
        runs: 2,
      });
    },
  );

  it('repeat nothing on an ordered network, and restart nothing if crashes are final', async () => {
    await expectRunsConform(voting({ order: 'fifo' }), { ...teller('counts twice'), ...runs });
    expect(lastPass()).toContain('duplicated messages, reordered messages');
    await expectRunsConform(voting(), {
      ...teller('saves nothing'),
      ...runs,
      faults: { crash: { max: 1, restart: false } },
    });
    expect(lastPass()).toMatch(/not tried: .*restarts/);
  });
});

describe.each([true, false])('Larger sizes, with localWalks: %s,', (localWalks) => {
  it('find a bug that the default size hides, unless a size is named', async () => {
    const options = { ...teller('needs two at most'), ...runs, localWalks };
    const error = await failureOf(expectRunsConform(voting(), options));
    expect(error).toBeInstanceOf(ConformanceError);
    expect(error.message).toMatch(/the parameters \{ voters: [34] \}/);
    const [, path] = /path: '(.*)'/.exec(error.message)!;
    await expect(expectRunsConform(voting(), { ...options, path })).rejects.toHaveProperty(
      'steps',
      error.steps,
    );
    await expectRunsConform(voting(), { ...options, parameters: {} });
  });

  it.each([true, false])(
    'find a value that the code derives wrongly from its input (in the chart: %s)',
    async (isInChart) => {
      const options = { ...teller('derives its own quorum'), ...runs, localWalks };
      await expect(expectRunsConform(voting({ isInChart }), options)).rejects.toThrow(
        'has varied the size',
      );
    },
  );

  it.each([
    ['is part of the chart', voting({ isInChart: true }), teller()],
    ["the code doesn't read", voting(), teller('ignores its input')],
  ])('fall back for a value that %s', async (_, protocol, subject) => {
    await expectRunsConform(protocol, { ...subject, ...runs, localWalks });
    expect(lastPass()).toContain("your code doesn't take from its input");
  });
});

describe('Continuations', () => {
  it('restart a process with durable data, although the model has no crash', async () => {
    await expectConforms(voting(), teller());
    await expect(expectConforms(voting(), teller('saves nothing'))).rejects.toThrow(
      "doesn't declare: a crash and a restart",
    );
    await expectConforms(voting(), { ...teller('saves nothing'), localWalks: false });
  });

  it("don't blame a class for steps that no run has together", async () => {
    const sender = createMachine({
      context: ({ input }) => input as { id: number },
      entry: ['begin', 'end'].map((type) =>
        emit(({ context }) => ({ type, to: 'echo', ...context })),
      ),
    });
    const echo = createMachine({
      initial: 'idle',
      states: {
        idle: { on: { begin: 'open' } },
        open: {
          on: {
            end: {
              target: 'closed',
              actions: emit(({ event }) => ({
                type: 'done',
                to: 'sender',
                id: 'id' in event && event.id,
              })),
            },
          },
        },
        closed: {},
      },
    });
    const echoing = defineProtocol({
      id: 'echoing',
      roles: () => ({ sender: role(sender, { inputs: [{ id: 1 }, { id: 2 }] }), echo: role(echo) }),
      network: { order: 'fifo' },
    });
    const implementation = () =>
      adapt((_, host) => {
        let id: number;
        return {
          receive: (event: { type: string; id: number }) =>
            event.type === 'begin'
              ? (id = event.id)
              : host.send({ type: 'done', to: 'sender', id }),
        };
      });
    await expect(expectConforms(echoing, { role: 'echo', implementation })).resolves.toHaveLength(
      1,
    );
  });

  const targets: Readonly<Record<string, Readonly<Record<string, string>>>> = {
    draft: { submit: 'review', drop: 'dropped' },
    review: { accept: 'accepted', drop: 'dropped' },
    accepted: { publish: 'published', drop: 'dropped' },
  };
  const states = Object.fromEntries(Object.entries(targets).map(([name, on]) => [name, { on }]));
  const article = createMachine({
    initial: 'draft',
    states: { ...states, dropped: {}, published: { entry: emit({ type: 'printed' }) } },
  });
  const publishing = defineProtocol({
    id: 'publishing',
    roles: () => ({ article: role(article, { stimuli: ['publish', 'accept', 'submit', 'drop'] }) }),
  });
  const withTarget = (transition: string, target: string) => () =>
    adapt(() => {
      let state = 'draft';
      let printedCount = 0;
      return {
        receive: ({ type }: { type: string }) => {
          const next = `${state} ${type}` === transition ? target : targets[state]?.[type];
          printedCount = Number(next === 'published');
          state = next ?? state;
        },
        look: ({ emitted }) => expect(emitted).toHaveLength(printedCount),
      };
    });

  it.each([
    ['accepted drop', 'accepted'],
    ['review drop', 'review'],
    ['review drop', 'accepted'],
    ['accepted drop', 'draft'],
    ['review submit', 'dropped'],
  ])('show that "%s" silently leads to %s', async (transition, target) => {
    await expectConforms(publishing, { implementation: withTarget('none', target) });
    await expect(
      expectConforms(publishing, { implementation: withTarget(transition, target) }),
    ).rejects.toThrow('to have a length');
  });
});
