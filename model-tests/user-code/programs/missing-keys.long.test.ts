// A property that reads a key which no program has would pass whatever the programs do.
import { defineProtocol, program } from 'faultline';
import { describe, expect, it } from 'vitest';
import type { View } from '../../../src/protocol/view.ts';
import { reportOn } from './outcomes.ts';

/** Without types, any key can be read. */
interface Loose {
  readonly [key: string]: Loose & readonly Loose[];
}
type Check = (state: Loose, view: View) => unknown;

class Shop {
  count = 0;
  leader = null;
  readonly queue: { term: number }[] = [];
  readonly stock = { book: { left: 1 } };

  add() {
    this.queue.push({ term: (this.count += 1) });
    if (this.count > 100) Object.assign(this, { error: 'full' });
  }
}

/** Runs a shop and a clerk. The check must never give a truthy value. */
function reportOnCheck(isBad: Check, role = 'shop') {
  return reportOnInvariant((view) => !isBad(stateOf(view, role), view));
}

const stateOf = (view: View, role = 'shop') => view.process(role).context as Loose;

function reportOnInvariant(holds: (view: View) => boolean) {
  const shop = program(({ send }) => {
    const own = new Shop();
    const add = () => (own.add(), send('clerk', { type: 'order', value: own.count }));
    return { stimuli: { add }, state: () => ({ ...own }) };
  });
  const clerk = program(() => {
    let orders = 0;
    return { receive: () => void (orders += 1), state: () => ({ orders }) };
  });
  return reportOn(
    defineProtocol({
      id: 'shop',
      roles: () => ({ shop, clerk }),
      properties: ({ invariant }) => ({
        safe: invariant('it is fine', holds as never),
      }),
    }),
  );
}

const orders = (view: View, type = 'order') => view.inFlight(type) as unknown as readonly Loose[];

describe('A property of programs', () => {
  it.each<[string, Check]>([
    ['"cuont", which no state of shop ever has. Fix: write "count".', ({ cuont }) => cuont],
    ['Fix: write "queue[].term".', ({ queue }) => queue!.some(({ trem }) => trem)],
    ['Fix: write "stock.book.left".', ({ stock }) => stock!.book!.lef],
    ['Fix: write "leader".', (state) => Number(state.count) === 1 && state.laeder],
    ['Fix: write "value".', (_, view) => orders(view).some(({ vlaue }) => vlaue)],
  ])('fails for a misspelled key: %s', async (text, isBad) => {
    const report = await reportOnCheck(isBad);
    expect(report).toContain('[FL310]');
    expect(report).toContain(text);
  });

  it('fails for an unknown member of a list', async () => {
    expect(await reportOnInvariant((view) => !stateOf(view).queue!.lenght)).toContain(
      '[FL310] The property safe reads "lenght" of a list',
    );
    expect(await reportOnInvariant((view) => !stateOf(view).queue!.size)).toContain(
      'Fix: write "queue.length".',
    );
  });

  it.each<[string, (view: View) => unknown]>([
    ['Fix: write "context.count".', (view) => (view.process('shop') as unknown as Loose).count],
    [
      'Fix: write "context.orders".',
      (view) => (view.processes as unknown as Loose[]).some(({ orders }) => orders),
    ],
  ])('fails for a key that is read from the process: %s', async (text, isBad) => {
    expect(await reportOnInvariant((view) => !isBad(view))).toContain(text);
  });

  /** Runs a node that gets the role `leaders` only in runs that are too long for a test. */
  function reportOnNode(holds: (view: View) => boolean) {
    const node = program(({ send }) => {
      let role = 'follower';
      let term = 0;
      const elect = () => {
        term += 1;
        role = term > 1000 ? 'leaders' : 'leader';
        send('node', { type: 'append' });
      };
      return { stimuli: { elect }, receive() {}, state: () => ({ role, term }) };
    });
    return reportOn(
      defineProtocol({
        id: 'election',
        roles: () => ({ node }),
        properties: ({ invariant }) => ({ safe: invariant('it is fine', holds as never) }),
      }),
    );
  }
  const nodeOf = (view: View) => view.process('node').context as Readonly<Record<string, unknown>>;

  it.each<[string, (view: View) => boolean]>([
    ['Fix: write "leader', (view) => nodeOf(view).role !== 'leadr'],
    ['Fix: write "append".', (view) => view.messages.every(({ type }) => type !== 'apend')],
    ['no violation found', (view) => nodeOf(view).role !== 'leaders'],
  ])('compares texts with those of the programs: %s', async (text, holds) => {
    expect(await reportOnNode(holds)).toContain(text);
  });

  it.each<[string, (view: View) => boolean]>([
    ['Fix: write "role".', (view) => Number(nodeOf(view).term) < 8 || !nodeOf(view).rloe],
    [
      '"lenght" of a text',
      (view) => Number(nodeOf(view).term) < 8 || !(nodeOf(view).role as Loose).lenght,
    ],
  ])('fails for a name that only a long run reads: %s', async (text, holds) => {
    expect(await reportOnNode(holds)).toContain(text);
  });

  it('fails for any key that a literal state leaves out', async () => {
    expect(await reportOnCheck(({ isClosed }) => isClosed, 'clerk')).toContain(
      '"isClosed", which no state of clerk ever has. Fix: let state() return that key',
    );
  });

  it.each<[string, Check]>([
    ['the key "error", which no context of shop had', ({ error }) => error],
    ['the message type "odrer", which was never sent', (_, view) => orders(view, 'odrer')[0]],
  ])('only gets a doubt for what a rarer run may have: %s', async (text, isBad) => {
    const report = await reportOnCheck(isBad);
    expect(report).toContain('no violation found');
    expect(report).toContain(text);
  });

  it('may ask a table for a missing entry, and all processes for the key of one role', async () => {
    expect(await reportOnCheck(({ stock }) => stock!.pen)).not.toMatch(/asks for|FL310/);
    const anyLeader: Check = (_, view) => view.processes.some(({ context }) => context.leader);
    expect(await reportOnCheck(anyLeader)).toContain('no violation found');
  });
});

describe('A right property of programs', () => {
  const phases = { first: 'read', rare: 'ready' };
  const node = program(() => {
    const state: Record<string, unknown> = { phase: phases.first, holder: 'nobody' };
    let count = 0;
    const go = () => {
      state.lease = { until: 3 };
      state.holder = { owner: 'a' };
      if ((count += 1) > 1000) state.phase = phases.rare;
    };
    return { stimuli: { go }, state: () => ({ ...state }) };
  });

  it.each<[string, (state: Loose) => boolean]>([
    ['an optional key of a copy', (state) => Number({ ...state }.lease?.until ?? 3) === 3],
    ['a member of a text or a record', ({ holder }) => ((holder!.owner as unknown) ?? 'a') === 'a'],
    ['a text from a constant', ({ phase }) => (phase as unknown) !== 'ready'],
    ['a computed text', ({ phase }) => JSON.stringify(phase).toUpperCase().slice(1, -1) === 'READ'],
  ])('may use %s', async (_, holds) => {
    const protocol = defineProtocol({
      id: 'phases',
      roles: () => ({ node }),
      properties: ({ invariant }) => ({
        safe: invariant('it is fine', (view) => holds(stateOf(view, 'node'))),
      }),
    });
    expect(await reportOn(protocol)).toContain('no violation found');
  });
});
