import { checkSync, defineProtocol, role, type Faults, type Network, type Time } from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit, type AnyStateMachine } from 'xstate';

const to = (receiver: string, type: string) => emit({ type, to: receiver });
const machine = (config: object) => createMachine(config as never) as AnyStateMachine;
type Roles = Readonly<Record<string, readonly [chart: AnyStateMachine, options?: object]>>;
interface Seen {
  readonly process: (id: string) => {
    readonly matches: (state: string) => boolean;
    readonly context: Readonly<Record<string, unknown>>;
  };
  readonly faults: { readonly crashes: number; readonly pauses: number };
}
type Condition = (view: Seen) => boolean;

/** The verdict on an invariant, or on what happens eventually, of a small protocol. */
function verdictOf(
  roles: Roles,
  failing: { readonly network?: Network; readonly faults?: Faults; readonly time?: Time },
  claim: { readonly always: Condition } | { readonly eventually: Condition },
) {
  const protocol = defineProtocol({
    id: 'small',
    title: 'Small',
    ...failing,
    roles: () =>
      Object.fromEntries(
        Object.entries(roles).map(([name, [chart, options]]) => [name, role(chart, options)]),
      ),
    properties: ({ invariant, eventually }) => ({
      claim:
        'always' in claim
          ? invariant('it always holds', claim.always)
          : eventually('it holds eventually', claim.eventually),
    }),
  });
  return checkSync(protocol).properties[0]?.verdict;
}

const timed = { timeouts: 'timed' } as const;
const accurate = { timeouts: 'accurate' } as const;
const isIn = (process: string, state: string) => (view: Seen) =>
  view.process(process).matches(state);
const never =
  (process: string, state: string): Condition =>
  (view) =>
    !isIn(process, state)(view);
/** A process that rings after some ticks. */
const bell = (ticks: number) =>
  machine({ initial: 'quiet', states: { quiet: { after: { [ticks]: 'rang' } }, rang: {} } });

describe('Time', () => {
  it('goes on while a process pauses, crashes or drifts again and again', () => {
    const roles = { bell: [bell(2)], other: [bell(1)] } as const;
    const claim = { eventually: isIn('bell', 'rang') };
    const endless = { max: 'unbounded', roles: ['other'] } as const;
    expect(verdictOf(roles, { time: timed, faults: { pause: endless } }, claim)).toBe('holds');
    const crash = { ...endless, restart: true };
    expect(verdictOf(roles, { time: timed, faults: { crash } }, claim)).toBe('holds');
    expect(verdictOf(roles, { time: timed, faults: { drift: { ticks: 1 } } }, claim)).toBe('holds');
  });

  it('goes on while two processes pause in turn, so that a timer of one of them is always due', () => {
    const roles = { one: [bell(1)], two: [bell(1)], late: [bell(2)] } as const;
    const pause = { max: 'unbounded', roles: ['one', 'two'] } as const;
    const claim = { eventually: isIn('late', 'rang') };
    expect(verdictOf(roles, { time: timed, faults: { pause } }, claim)).toBe('holds');
  });

  it('can be stopped only by charts, and then the result says so', () => {
    const spin = machine({
      initial: 'one',
      states: { one: { after: { 0: 'two' } }, two: { after: { 0: 'one' } } },
    });
    const roles = { spin: [spin], bell: [bell(1)] } as const;
    expect(verdictOf(roles, { time: timed }, { always: never('bell', 'rang') })).toBe('unknown');
  });

  it('makes timers of the same delay fire in the order in which they were started', () => {
    const region = (name: string) => ({
      initial: 'waits',
      states: {
        waits: {
          after: {
            1: {
              target: 'done',
              actions: assign({
                first: ({ context }: { context: { first: string } }) => context.first || name,
              }),
            },
          },
        },
        done: {},
      },
    });
    const both = machine({
      type: 'parallel',
      context: { first: '' },
      states: { z: region('z'), a: region('a') },
    });
    const isZ: Condition = (view) =>
      ['', 'z'].includes(view.process('both').context.first as string);
    expect(verdictOf({ both: [both] }, { time: timed }, { always: isZ })).toBe('holds');
  });
});

describe('An accurate timer', () => {
  const asker = machine({
    initial: 'waits',
    entry: to('worker', 'ask'),
    states: {
      waits: { on: { answer: 'served' }, after: { 9: 'alone' } },
      served: {},
      alone: { on: { answer: 'late' } },
      late: {},
    },
  });
  const worker = machine({ on: { ask: { actions: to('asker', 'answer') } } });
  const roles = (chart = worker) =>
    ({ asker: [asker, { awaits: { 9: () => ['worker'] } }], worker: [chart] }) as const;

  it('waits for messages that a partition holds', () => {
    const faults = { partition: { max: 1 } };
    const claim = { always: never('asker', 'late') };
    expect(verdictOf(roles(), { time: accurate, faults }, claim)).toBe('holds');
  });

  it('notices a lost question, a lost answer, and a worker that has forgotten the question', () => {
    const claim = { eventually: never('asker', 'waits') };
    const network = { order: 'unordered', loss: { max: 1 } } as const;
    expect(verdictOf(roles(), { time: accurate, network }, claim)).toBe('holds');
    const slow = machine({
      initial: 'idle',
      states: {
        idle: { on: { ask: 'busy' } },
        busy: { after: { 5: { target: 'idle', actions: to('asker', 'answer') } } },
      },
    });
    const faults = { crash: { max: 1, roles: ['worker'], restart: true } };
    expect(verdictOf(roles(slow), { time: accurate, faults }, claim)).toBe('holds');
  });
});

describe('An accurate timer that waits for two processes', () => {
  const voter = machine({
    initial: 'votes',
    states: {
      votes: { on: { decide: { target: 'voted', actions: to('counter', 'vote') } } },
      voted: {},
    },
  });
  const withoutVoter = assign({
    missing: ({
      context,
      event,
    }: {
      context: { missing: string[] };
      event: { type: string; from?: string };
    }) => context.missing.filter((id) => id !== event.from),
  });
  const counter = machine({
    context: { missing: ['one', 'two'] },
    initial: 'open',
    states: {
      open: { on: { vote: { actions: withoutVoter } }, after: { 9: 'closed' } },
      closed: {},
    },
  });
  const awaits = {
    9: ({ context }: { context: { missing: readonly string[] } }) => context.missing,
  };
  const roles = {
    one: [voter, { stimuli: [{ type: 'decide' }] }],
    two: [voter, { stimuli: [{ type: 'decide' }] }],
    counter: [counter, { awaits }],
  } as const;
  const faults = { crash: { max: 1, roles: ['two'] } };

  it('fires only when the one that is up has voted', () => {
    const isLast: Condition = (view) =>
      !isIn('counter', 'closed')(view) || isIn('one', 'voted')(view);
    expect(verdictOf(roles, { time: accurate, faults }, { always: isLast })).toBe('holds');
    const neverCloses = { always: never('counter', 'closed') };
    expect(verdictOf(roles, { time: accurate, faults }, neverCloses)).toBe('violated');
    expect(verdictOf(roles, { time: accurate }, neverCloses)).toBe('holds');
  });

  it('does not wait for messages that the network keeps after they were received', () => {
    const network = { order: 'set', delivery: 'keeps' } as const;
    const closes = { always: never('counter', 'closed') };
    expect(verdictOf(roles, { time: accurate, faults, network }, closes)).toBe('violated');
  });
});

describe('The number of faults', () => {
  const roles = { bell: [bell(1)] } as const;
  const crash = { max: 'unbounded', restart: true } as const;
  const faults = { crash, pause: { max: 2 } };

  it('includes every fault with a limit', () => {
    const twice: Condition = (view) => view.faults.pauses < 2;
    expect(verdictOf(roles, { faults }, { always: twice })).toBe('violated');
    const crashes: Condition = (view) => view.faults.crashes + view.faults.pauses < 3;
    expect(verdictOf(roles, { faults: { ...faults, total: 3 } }, { always: crashes })).toBe(
      'violated',
    );
  });

  it('is refused if there is no limit', () => {
    const crashes: Condition = (view) => view.faults.crashes < 3;
    expect(() => verdictOf(roles, { faults }, { always: crashes })).toThrow(
      /FL301.*only if they have a limit, and faults\.crash has none/,
    );
  });
});

describe('A crash', () => {
  it('interrupts the first step too, but leaves no gap in a queue', () => {
    const sender = machine({ entry: [to('receiver', 'first'), to('receiver', 'second')] });
    const receiver = machine({
      initial: 'none',
      states: {
        none: { on: { first: 'one', second: 'gap' } },
        one: { on: { second: 'both' } },
        both: {},
        gap: {},
      },
    });
    const roles = { sender: [sender], receiver: [receiver] } as const;
    const faults = { crash: { max: 1, roles: ['sender'], cutsBroadcast: true } };
    const noGap = { always: never('receiver', 'gap') };
    expect(verdictOf(roles, { faults, network: { order: 'fifo' } }, noGap)).toBe('holds');
    const both = { eventually: isIn('receiver', 'both') };
    expect(verdictOf(roles, { network: { order: 'fifo' } }, both)).toBe('holds');
    expect(verdictOf(roles, { faults, network: { order: 'fifo' } }, both)).toBe('violated');
  });

  it('leaves each process its own input, whatever its type', () => {
    const node = machine({ context: ({ input }: { input: unknown }) => ({ input }) });
    const faults = { crash: { max: 1, restart: true } };
    const isOwn: Condition = (view) =>
      [1, 2].includes(view.process('node').context.input as number);
    expect(verdictOf({ node: [node, { inputs: [1, 2] }] }, { faults }, { always: isOwn })).toBe(
      'holds',
    );
  });

  it('before the first write leaves nothing to recover, also after the disk was lost', () => {
    const node = machine({
      context: ({ input }: { input: { recovered?: { term: number } } }) => ({
        term: input.recovered ? input.recovered.term : 1,
      }),
      entry: to('other', 'hello'),
    });
    const roles = { node: [node, { durable: ['term'] }], other: [machine({})] } as const;
    const crash = { max: 2, roles: ['node'], restart: true, amnesia: 1, cutsBroadcast: true };
    const hasTerm: Condition = (view) => view.process('node').context.term === 1;
    expect(verdictOf(roles, { faults: { crash } }, { always: hasTerm })).toBe('holds');
  });

  it.each(['set', 'unordered'] as const)(
    'interrupts the step that a duplicate starts: order %s',
    (order) => {
      const worker = machine({
        context: ({ input }: { input: { recovered?: { done?: boolean } } }) => ({
          done: input.recovered?.done ?? false,
        }),
        on: {
          order: {
            guard: ({ context }: { context: { done: boolean } }) => !context.done,
            actions: [to('bank', 'pay'), assign({ done: true })],
          },
        },
      });
      const bank = machine({
        initial: 'none',
        states: { none: { on: { pay: 'once' } }, once: { on: { pay: 'twice' } }, twice: {} },
      });
      const roles = {
        shop: [machine({ entry: to('worker', 'order') })],
        worker: [worker, { durable: ['done'] }],
        bank: [bank],
      } as const;
      const network = { order, duplication: { max: 1, roles: ['worker'] } };
      const crash = { max: 1, roles: ['worker'], restart: true, cutsBroadcast: true };
      const once = { always: never('bank', 'twice') };
      expect(verdictOf(roles, { network, faults: { crash } }, once)).toBe('violated');
      expect(verdictOf(roles, { network }, once)).toBe('holds');
    },
  );
});
