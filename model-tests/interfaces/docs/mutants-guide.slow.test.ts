import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { MutateJson } from '#faultline';
import { afterAll, describe, expect, it } from 'vitest';
import { faultline, linesTooLong, type RunOptions } from '../cli/support/faultline.ts';
import { repositoryRoot } from '../../support/read-tree.ts';
import { readPage } from '../../support/page-files.ts';
import { isShownBy, wordsOf } from '../../../.scripts/pages/shown-output.ts';
import { blockWith } from './spec-fragments.ts';
import { typeProblems } from './type-problems.ts';

const guide = readPage('docs/guide/mutants.md');
const lock = blockWith(readPage('docs/guide/first-protocol.md'), '// lock.ts');

/** A relay that can crash publishes orders to a warehouse. */
const first = `import { defineProtocol, integer, reply, role, send, weak } from 'faultline';
import type { Received, Sent } from 'faultline';
import { assign, setup } from 'xstate';

type Order = { type: 'order'; id: number };
type Ack = { type: 'ack'; id: number };

const relay = setup({
  types: {
    input: {} as { orders: number; recovered?: { cursor?: number } },
    context: {} as { orders: number; cursor: number },
    events: {} as Received<Ack>,
    emitted: {} as Sent<Order>,
  },
  guards: {
    hasMore: ({ context }) => context.cursor < context.orders,
    isNext: ({ context, event }) => event.id === context.cursor + 1,
  },
  actions: {
    publish: send('warehouse', ({ context }) => ({ type: 'order', id: context.cursor + 1 })),
    advance: assign({ cursor: ({ context }) => context.cursor + 1 }),
  },
}).createMachine({
  context: ({ input }) => ({ orders: input.orders, cursor: input.recovered?.cursor ?? 0 }),
  initial: 'polling',
  states: {
    polling: { always: { guard: 'hasMore', target: 'waiting', actions: 'publish' } },
    waiting: { on: { ack: { guard: 'isNext', target: 'polling', actions: 'advance' } } },
  },
});

const warehouse = setup({
  types: {
    context: {} as { last: number; shipped: number[] },
    events: {} as Received<Order>,
    emitted: {} as Sent<Ack>,
  },
  guards: { isNew: ({ context, event }) => event.id > context.last },
  actions: {
    ship: assign({ shipped: ({ context, event }) => [...context.shipped, event.id] }),
    remember: assign({ last: ({ event }) => event.id }),
    acknowledge: reply(({ event }) => ({ type: 'ack', id: event.id })),
  },
}).createMachine({
  context: { last: 0, shipped: [] },
  on: {
    order: [
      { guard: 'isNew', actions: ['ship', 'remember', 'acknowledge'] },
      { actions: 'acknowledge' },
    ],
  },
});

export const outbox = defineProtocol({
  id: 'outbox',
  title: 'An outbox',
  parameters: { orders: integer({ min: 1, max: 5, default: 3 }) },
  sizes: { one: { orders: 1 }, three: { orders: 3 } },
  roles: ({ orders }) => ({
    relay: role(relay, { input: { orders }, durable: ['cursor'] }),
    warehouse: role(warehouse),
  }),
  faults: { crash: { roles: ['relay'], max: 1, restart: true } },
  properties: ({ eventually }) => ({
    allShipped: eventually(
      'every order is shipped',
      (view) => new Set(view.process('warehouse').context.shipped).size === view.parameters.orders,
      { fairness: [weak('deliver'), weak('restart')] },
    ),
  }),
});
`;
const shippedOnce = `shippedOnce: invariant('no order is shipped twice', (view) => {
  const { shipped } = view.process('warehouse').context;
  return new Set(shipped).size === shipped.length;
}),
`;
const survivors = `survivors: [
  { because: 'The warehouse ignores old orders.', mutants: ['relay:durable.cursor:forgotten'] },
  {
    because: 'The first reply to an order is never lost.',
    mutants: ['warehouse:on.order.1:without', 'warehouse:on.order.1:without-acknowledge'],
  },
],
`;
const withField = (spec: string, field: string) =>
  spec.replace('  properties: (', (line) => field + line);
const better = first
  .replace('({ eventually }) => ({\n', `({ eventually, invariant }) => ({\n`)
  .replace('    allShipped:', (line) => shippedOnce + line);

const folder = mkdtempSync(join(tmpdir(), 'faultline-mutants-'));
afterAll(() => rmSync(folder, { recursive: true }));

function folderWith(name: string, spec: string): string {
  const cwd = mkdtempSync(join(folder, 'spec-'));
  writeFileSync(join(cwd, name), spec);
  return cwd;
}

function runOn(spec: string, line: string, options: RunOptions = {}) {
  const cwd = folderWith('outbox.ts', spec);
  const [command = '', ...words] = line.split(' ');
  return faultline([command, 'outbox.ts', ...words], { cwd, ...options });
}

const limits = '--states-max 500 --retry-seconds 600';

describe('The guide to mutants', () => {
  const command = wordsOf(blockWith(guide, 'faultline mutate').trim());
  const mutate = (spec: string, ...more: string[]) =>
    faultline([...command, ...more], { cwd: folderWith('lock.ts', spec) });
  const survivor = ['--mutant', 'server:lent.after.5000:never'];

  it('shows the survivor of the lock', async () => {
    const { code, stdout } = await mutate(lock);
    expect(isShownBy(blockWith(guide, '7 mutants'), stdout), stdout).toBe(true);
    expect(code).toBe(1);
  });

  it('catches the survivor with the new property', async () => {
    const spec = lock.replace(
      '({ invariant }) => ({\n',
      `({ invariant, leadsTo }) => ({\n${blockWith(guide, 'returned:')}`,
    );
    const { code, stdout } = await mutate(spec, ...survivor);
    expect([code, stdout]).toEqual([0, expect.stringContaining('caught by returned')]);
  });

  it('allows the survivor with a reason', async () => {
    const { code } = await mutate(withField(lock, blockWith(guide, 'survivors:')), ...survivor);
    expect(code).toBe(0);
  });
});

describe('faultline mutate', () => {
  it('catches a survivor with a further property', async () => {
    const line = 'mutate --mutant warehouse:on.order.0:true';
    const before = await runOn(first, line);
    const after = await runOn(better, line);
    expect([before.code, after.code]).toEqual([1, 0]);
    expect(after.stdout).toContain('caught by shippedOnce in 4 steps');
  });

  it('leaves no survivor without a reason', async () => {
    const { code, stdout } = await runOn(withField(better, survivors), `mutate ${limits}`);
    expect(stdout).toContain('14 mutants, 10 caught, 3 survive, 1 cut off');
    expect(linesTooLong(stdout)).toEqual([]);
    expect(code).toBe(3);
  });

  it('has entries that compile and run when they are pasted', async () => {
    const { stdout } = await runOn(better, `mutate ${limits} --json`);
    const entries = (JSON.parse(stdout) as MutateJson).mutants.map(({ entry }) => entry);
    const pasted = withField(better, `mutations: {\n${entries.join('\n')}\n},\n`);
    const path = join(repositoryRoot, 'docs/guide/mutants/outbox.ts');
    expect(typeProblems(new Map([[path, pasted]]))).toEqual([]);
    const check = await runOn(pasted, 'check --mutation warehouse-on-order-0-true');
    expect([check.code, check.stdout]).toEqual([1, expect.stringContaining('shippedOnce')]);
  });

  it('prints the results so far after Ctrl-C', async () => {
    // Only the mutant that publishes forever gets this far.
    const telling = first.replace(
      '(view) => new Set(',
      "(view) => view.process('relay').context.cursor >= 0 && new Set(",
    );
    const endless = withField(
      telling,
      "constraint: (view) => (view.process('relay').context.cursor === 300 && console.error('far'), true),\n",
    );
    let isPressed = false;
    const { code, stdout } = await runOn(endless, 'mutate --states-max 100000000', {
      onStderr: (stderr, child) => {
        if (!isPressed && stderr.includes('far')) isPressed = child.kill('SIGINT');
      },
    });
    expect([code, stdout]).toEqual([130, expect.stringMatching(/not checked;\sinterrupted/)]);
  });

  it('suggests the nearest name of a mutant', async () => {
    const { code, stderr } = await runOn(first, 'mutate --mutant warehouse:on.order.0:ture');
    expect([code, stderr]).toEqual([
      2,
      expect.stringMatching(/FL410[^]*warehouse:on.order.0:true/),
    ]);
  });
});
