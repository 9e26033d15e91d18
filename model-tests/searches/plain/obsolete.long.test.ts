import {
  checkSync,
  defineProtocol,
  FaultlineError,
  modelOf,
  role,
  send,
  strong,
  weak,
  type SpecError,
} from '#faultline';
import type { CheckOptions, Protocol, Received, Sent } from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, setup } from 'xstate';
import { paxos } from '../../../specs/paxos/spec.ts';
import { raft } from '../../../specs/raft/spec.ts';
import { eagerWorkers } from '../../support/eager-workers.ts';
import { withObsolete } from '../../support/hindsight.ts';
import { expectSameFindings, searched } from '../../support/same-findings.ts';

type Write = { readonly type: 'write'; readonly version: number };
type Store = { readonly version: number };

const writer = setup({
  types: {
    context: {} as Store,
    events: {} as { type: 'next' | 'repeat' },
    emitted: {} as Sent<Write>,
  },
  actions: { write: send('store', ({ context }) => ({ type: 'write', ...context })) },
}).createMachine({
  context: { version: 0 },
  on: {
    next: {
      guard: ({ context }) => context.version < 3,
      actions: [assign({ version: ({ context }) => context.version + 1 }), 'write'],
    },
    repeat: { guard: ({ context }) => context.version === 3, actions: 'write' },
  },
});

const store = setup({
  types: {
    input: {} as { first: number; recovered?: Partial<Store> },
    context: {} as Store,
    events: {} as Received<Write>,
  },
}).createMachine({
  context: ({ input }) => ({ version: input.recovered?.version ?? input.first }),
  on: {
    write: {
      guard: ({ context, event }) => event.version > context.version,
      actions: assign({ version: ({ event }) => event.version }),
    },
  },
});

const roles = (stimuli: readonly ('next' | 'repeat')[] = ['next']) => ({
  writer: role(writer, { stimuli }),
  store: role(store, {
    input: { first: 0 },
    durable: ['version'],
    obsolete: (context, message) => message.version <= context.version,
  }),
});

type Declaration = Parameters<typeof defineProtocol<ReturnType<typeof roles>>>[0];

/** A writer sends three versions, and a store keeps the latest one. */
function versions(more: Partial<Declaration> = {}): Protocol {
  return defineProtocol({
    id: 'versions',
    roles: () => roles(),
    properties: ({ reachable }) => ({
      latest: reachable(
        'the store has version 3',
        (view) => view.process('store').context.version === 3,
      ),
    }),
    ...more,
  });
}

/** Checks a protocol with and without its declarations, and expects the same findings. */
function compared(protocol: Protocol, options: CheckOptions = {}) {
  const reduced = searched(protocol, options).result();
  const plain = searched(withObsolete(protocol, {}), options).result();
  expectSameFindings(reduced, plain);
  return { reduced, plain };
}

function errorOf(protocol: Protocol, options: CheckOptions = {}): FaultlineError {
  try {
    checkSync(protocol, options);
  } catch (error) {
    if (error instanceof FaultlineError) return error;
  }
  throw new Error('The check was not refused.');
}

const labelsOf = ({ trace }: { readonly trace?: SpecError['trace'] | undefined }) =>
  trace?.steps.map(({ label }) => label);

describe('A check that drops obsolete messages', () => {
  it('has one state for each pair of versions, and says so', () => {
    const { reduced, plain } = compared(versions());
    // Each message is in flight or delivered: 1 + 2 + 4 + 8. Without the old ones, 1 + 2 + 3 + 4
    // pairs remain.
    expect([plain.distinctStates, reduced.distinctStates]).toEqual([15, 10]);
    expect([plain.obsolete, reduced.obsolete]).toEqual([
      undefined,
      { kind: 'dropped', messages: 2 },
    ]);
  });

  it('has the same counts with several threads', () => {
    const options = { parameters: { acceptors: 5, proposers: 1, ballots: 1 } };
    const [one, several] = [undefined, eagerWorkers(2)].map((workers) => {
      const { distinctStates, generatedStates, obsolete } = checkSync(paxos, {
        ...options,
        workers,
      });
      return [distinctStates, generatedStates, obsolete];
    });
    expect(several).toEqual(one);
  });

  it('leaves them in flight in traces', () => {
    const [{ trace } = {}] = checkSync(versions()).properties;
    expect(trace?.steps.at(-1)?.state.messages).toHaveLength(2);
  });

  it('delivers them on the way to a deadlock', () => {
    const protocol = versions({
      properties: ({ deadlockFree }) => ({
        goesOn: deadlockFree('never stops', { ends: () => false }),
      }),
    });
    const [{ trace } = {}] = compared(protocol).reduced.properties;
    expect([trace?.steps.length, trace?.steps.at(-1)?.state.messages]).toEqual([6, []]);
  });

  it.each([
    { order: 'set' },
    { order: 'set', delivery: 'keeps' },
    { order: 'set', ignored: 'deferred' },
    { order: 'set', loss: { max: 'unbounded' } },
  ] as const)('finds a fair cycle that sends them again and again: %j', (network) => {
    const protocol = versions({
      roles: () => roles(['next', 'repeat']),
      network,
      properties: ({ eventually }) => ({
        never: eventually('never true', () => false, {
          fairness: [weak('stimulus'), strong('deliver')],
        }),
      }),
    });
    const { reduced } = compared(protocol);
    expect([reduced.verdict, reduced.obsolete?.kind]).toEqual(['violated', 'dropped']);
  });

  it('verifies them after a restart', () => {
    const faults = { crash: { max: 2, restart: true }, pause: { max: 1 }, partition: { max: 1 } };
    const { reduced, plain } = compared(versions({ faults }));
    expect(reduced.distinctStates).toBeLessThan(plain.distinctStates);
  });

  it.each([false, true])(
    'finds the same in Paxos with five acceptors, symmetry: %s',
    (symmetry) => {
      const parameters = { acceptors: 5, proposers: 1, ballots: 1 };
      const { reduced, plain } = compared(paxos, { parameters, symmetry });
      expect(reduced.distinctStates).toBeLessThan(plain.distinctStates);
    },
  );

  it('finds the same in Raft with three servers', () => {
    const { obsolete: server } = raft.rolesFor(modelOf(raft, { size: 'five' }).parameters).server!;
    // This property reads old replies, so the spec leaves it out wherever it drops them.
    const { matchesAcknowledged: _, ...properties } = raft.properties;
    const dropping = withObsolete({ ...raft, properties }, { server: server! });
    const { reduced, plain } = compared(dropping, {
      size: 'deposing',
    });
    expect(reduced.distinctStates).toBeLessThan(plain.distinctStates / 2);
  });
});

describe('A check keeps obsolete messages, and says why,', () => {
  it.each<[string, Partial<Declaration>, CheckOptions?]>([
    ['"fifo"', { network: { order: 'fifo' } }],
    ['"delayMax"', { time: { timeouts: 'timed', delayMax: 1 } }],
    ['ignored messages are errors', {}, { ignored: 'error' }],
    [
      'the total',
      {
        network: { order: 'unordered', loss: { max: 1 } },
        faults: { total: 2, crash: { max: 1, restart: true, amnesia: 1 } },
      },
    ],
    [
      '"next"',
      {
        properties: ({ ltl }) => ({
          soon: ltl('counts steps', {
            formula: 'X X p',
            where: { p: (view) => view.process('store').context.version > 0 },
          }),
        }),
      },
    ],
    [
      'the step invariant "moves"',
      {
        // Only the delivery of an obsolete message violates it.
        properties: ({ stepInvariant }) => ({
          moves: stepInvariant('each step changes a version', (before, after) =>
            (['writer', 'store'] as const).some(
              (id) => before.process(id).context.version !== after.process(id).context.version,
            ),
          ),
        }),
      },
    ],
    [
      '"view.faults"',
      {
        network: { order: 'unordered', loss: { max: 2 } },
        properties: ({ reachable }) => ({
          loses: reachable('two are lost', (view) => view.faults.drops === 2),
        }),
      },
    ],
  ])('because of %s', (because, more, options) => {
    const { reduced, plain } = compared(versions(more), options);
    expect(reduced.obsolete).toEqual({
      kind: 'kept',
      because: expect.stringContaining(because) as string,
    });
    expect(reduced.distinctStates).toBe(plain.distinctStates);
  });

  it('because they have an effect in a mutation', () => {
    const { obsolete: acceptor } = paxos.rolesFor(
      modelOf(paxos, { size: 'five' }).parameters,
    ).acceptor!;
    const options = { mutation: 'accept-below-promise', parameters: { acceptors: 1 } };
    expect(checkSync(withObsolete(paxos, { acceptor: acceptor! }), options).obsolete).toEqual({
      kind: 'kept',
      because: 'they have an effect in the mutation "accept-below-promise"',
    });
  });

  it('because a chart takes them forever, which is no deadlock', () => {
    const chart = setup({
      types: { context: {} as Store, events: {} as Received<Write> },
    }).createMachine({
      context: { version: 0 },
      on: {
        write: {
          actions: assign(({ context, event }) => ({
            version: Math.max(context.version, event.version),
          })),
        },
      },
    });
    const protocol = defineProtocol({
      id: 'taking',
      roles: () => ({
        ...roles(),
        store: role(chart, { obsolete: (context, message) => message.version <= context.version }),
      }),
      network: { order: 'set', delivery: 'keeps' },
      properties: ({ deadlockFree }) => ({
        goesOn: deadlockFree('never stops', { ends: () => false }),
      }),
    });
    const { reduced } = compared(protocol);
    expect(reduced.obsolete).toEqual({
      kind: 'kept',
      because: 'the property "goesOn" depends on them',
    });
  });
});

describe('A wrong declaration of obsolete messages', () => {
  it('is refused with the step in which one has an effect', () => {
    const error = errorOf(withObsolete(versions(), { store: () => true }));
    expect(error.code).toBe('FL409');
    expect(error.problem).toBe(
      'The role "store" declares write(version=1) from writer obsolete when store has the context {"version":0}. But in that state, delivering the message changes context.version.',
    );
    expect(labelsOf(error as SpecError)).toEqual([
      'stimulus next at writer',
      'deliver write(version=1) writer → store',
    ]);
  });

  it('is refused if a restart makes one matter again', () => {
    const error = errorOf(versions({ faults: { crash: { max: 1, restart: true, amnesia: 1 } } }));
    expect(error.problem).toContain('But after "crash store", "restart store');
    expect(labelsOf(error as SpecError)?.at(-1)).toBe('deliver write(version=1) writer → store');
  });

  it('is refused if a later state takes one', () => {
    // A message that is too new is ignored now, and taken after the one before it.
    const chart = setup({
      types: { context: {} as Store, events: {} as Received<Write> },
    }).createMachine({
      context: { version: 0 },
      on: {
        write: {
          guard: ({ context, event }) => event.version === context.version + 1,
          actions: assign({ version: ({ event }) => event.version }),
        },
      },
    });
    const inOrder = role(chart, {
      obsolete: (context, { version }) => version !== context.version + 1,
    });
    const protocol = defineProtocol({
      id: 'in-order',
      roles: () => ({ ...roles(), store: inOrder }),
    });
    expect(errorOf(protocol).problem).toContain(
      'But after "deliver write(version=1) writer → store", delivering the message changes context.version.',
    );
  });

  it('is refused if a property or the constraint reads them', () => {
    const reading = versions({
      properties: ({ invariant }) => ({
        few: invariant('few', (view) => view.inFlight('write').length <= 3),
      }),
    });
    expect(errorOf(reading).problem).toBe(
      'The property "few" reads "write" messages in flight, but the search drops some "write" messages, because the role "store" declares them obsolete.',
    );
    const constraint = versions({ constraint: (view) => view.messages.length <= 3 });
    expect(errorOf(constraint).problem).toContain('The constraint reads all messages');
  });

  it('is refused if its function fails', () => {
    const error = errorOf(withObsolete(versions(), { store: () => undefined as never }));
    expect(error.problem).toContain('"obsolete" of the role "store" returned undefined');
  });

  it('is refused with symmetry if it tells processes apart', () => {
    const learner = (context: object, message: object) =>
      'from' in message &&
      message.from === 'acceptor1' &&
      JSON.stringify(context).includes('"acceptor1":');
    const options = { parameters: { proposers: 1, ballots: 1 }, symmetry: true };
    expect(errorOf(withObsolete(paxos, { learner }), options).problem).toContain(
      '"obsolete" of the role "learner"',
    );
  });
});
