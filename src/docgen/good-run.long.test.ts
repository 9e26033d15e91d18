import { assign, createMachine, emit, type AnyStateMachine } from 'xstate';
import { expect, it } from 'vitest';
import { defineProtocol, type Protocol } from '../protocol/protocol.ts';
import { role } from '../protocol/role.ts';
import { replayTrace } from '../traces/files/replay.ts';
import { documentation } from './document-protocol.ts';
import { findGoodRun } from './good-run.ts';
import { inOrder, study } from './study.ts';

type Fields = Partial<Parameters<typeof defineProtocol>[0]>;

function shopWith(chart: AnyStateMachine, fields: Fields = {}): Protocol {
  const stimuli = chart.events.filter((type: string) => !type.startsWith('xstate.'));
  return defineProtocol({
    id: 'shop',
    roles: () => ({ shop: role(chart, { stimuli }) }),
    ...fields,
  });
}

async function runStudy(protocol: Protocol, statesMax = 100) {
  return inOrder(
    protocol,
    await study(protocol, { spec: 'shop', statesMax, mutationStatesMax: 1 }),
  );
}

async function describeGoodRun(protocol: Protocol, statesMax?: number) {
  const checks = await runStudy(protocol, statesMax);
  const found = findGoodRun(protocol, checks, (file) => replayTrace(protocol, file));
  return found && [found.caption, ...found.trace.steps.map(({ label }) => label)];
}

function makeOrder(open: object, mainPath?: readonly string[]): AnyStateMachine {
  return createMachine({
    meta: { faultline: { mainPath } },
    initial: 'open',
    states: {
      open,
      paid: { on: { ship: 'shipped' } },
      shipped: { type: 'final' },
      canceled: { type: 'final' },
    },
  });
}

const payOrCancel = { on: { cancel: 'canceled', pay: 'paid' } };
const payOrExpire = { after: { 10: 'canceled' }, on: { pay: 'paid' } };
const steps = ['stimulus pay at shop', 'stimulus ship at shop'];

it('leads to the only end, although a timeout or a crash ends sooner', async () => {
  const protocol = shopWith(makeOrder(payOrExpire), { faults: { crash: { max: 1 } } });
  expect(await describeGoodRun(protocol)).toEqual([
    'A run without faults, from start to end',
    ...steps,
  ]);
});

it('chooses between ends only by a declared main path', async () => {
  expect(await describeGoodRun(shopWith(makeOrder(payOrCancel)))).toBeUndefined();
  expect(await describeGoodRun(shopWith(makeOrder(payOrCancel, ['shipped'])))).toEqual([
    'A run that goes well, to the end of each main path',
    ...steps,
  ]);
});

it('takes no end for the only one if the search was cut off', async () => {
  expect(await describeGoodRun(shopWith(makeOrder(payOrCancel)), 2)).toBeUndefined();
});

it('ends where `deadlockFree` allows it, and nowhere else without a final state', async () => {
  const chart = createMachine({ initial: 'a', states: { a: { after: { 1: 'b' } }, b: {} } });
  expect(await describeGoodRun(shopWith(chart))).toBeUndefined();
  const protocol = shopWith(chart, {
    properties: ({ deadlockFree }) => ({ ends: deadlockFree('it ends', { ends: () => true }) }),
  });
  expect(await describeGoodRun(protocol)).toHaveLength(2);
});

it('passes no violation', async () => {
  const protocol = shopWith(makeOrder(payOrCancel, ['shipped']), {
    properties: ({ invariant }) => ({
      free: invariant('nothing is paid', (view) => !view.processes[0]!.matches('paid')),
    }),
  });
  expect(await describeGoodRun(protocol)).toBeUndefined();
});

it('reaches a goal without faults if its shortest witness has one', async () => {
  const protocol = shopWith(makeOrder(payOrCancel), {
    faults: { crash: { max: 1 } },
    properties: ({ reachable }) => ({
      over: reachable(
        'it is over',
        ({ processes: [shop] }) => !shop!.alive || shop!.matches('shipped'),
      ),
    }),
  });
  expect(await describeGoodRun(protocol)).toEqual([
    'A run without faults. At its end, it is over',
    ...steps,
  ]);
});

it('shows no run that would fill the page with pictures', async () => {
  const countTo = (last: number) =>
    createMachine({
      context: { count: 0 },
      initial: 'counting',
      states: {
        counting: {
          on: { add: { actions: assign({ count: ({ context }) => context.count + 1 }) } },
          always: { guard: ({ context }) => context.count === last, target: 'done' },
        },
        done: { type: 'final' },
      },
    });
  expect(await describeGoodRun(shopWith(countTo(100)), 200)).toHaveLength(101);
  expect(await describeGoodRun(shopWith(countTo(101)), 200)).toBeUndefined();
});

it('survives a constraint that throws in a state that the check has not reached', async () => {
  const chart = makeOrder({ on: { pay: 'paid' } });
  const protocol = shopWith(chart, {
    roles: () => ({
      shop: role(chart, { stimuli: ['pay', 'ship'] }),
      idle: role(createMachine({}), { count: 5 }),
    }),
    faults: { crash: { max: 1 } },
    constraint: ({ processes: [shop] }) => {
      if (shop!.matches('shipped')) throw new TypeError('no address');
      return true;
    },
  });
  expect(await describeGoodRun(protocol, 3)).toBeUndefined();
});

it('follows the automata on the page of a protocol without a README', async () => {
  const client = createMachine({
    initial: 'waiting',
    states: {
      waiting: { entry: emit({ type: 'ping', to: 'server' }), on: { pong: 'done' } },
      done: { type: 'final' },
    },
  });
  const server = createMachine({
    initial: 'idle',
    states: {
      idle: { on: { ping: { target: 'done', actions: emit({ type: 'pong', to: 'client' }) } } },
      done: { type: 'final' },
    },
  });
  const protocol = defineProtocol({
    id: 'echo',
    title: 'Echo',
    roles: () => ({ client: role(client), server: role(server) }),
    network: { order: 'unordered', loss: { max: 1 } },
  });
  const files = await documentation({ protocol, study: await runStudy(protocol) });
  expect(files.get('echo.md')).toContain(
    '(echo/automaton-server.svg)\n\nA run without faults, from start to end:\n\n![A trace](echo/good-run.svg)\n\n## What was checked',
  );
  expect(files.get('echo/good-run.svg')).toContain('pong');
});
