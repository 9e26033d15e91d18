import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { SentMessage } from '../statechart/local-state.ts';
import { Merging } from './forms/merging.ts';
import { Channel, Inboxes, MessageTable } from './network.ts';

describe('Post', () => {
  const messageTable = new MessageTable(
    ['client', 'server1', 'server2'],
    undefined,
    Merging.ofData(),
  );
  const number = (from: number, sent: SentMessage & Readonly<Record<string, unknown>>) =>
    messageTable.number(from, sent);

  it('gives messages with the same sender, receiver and content the same number', () => {
    const first = number(0, { type: 'put', key: 'x', value: { b: 1, a: 2 }, to: 'server1' });
    const numbers = [
      number(0, { to: 'server1', value: { a: 2, b: 1 }, type: 'put', key: 'x' }),
      number(0, { type: 'put', key: 'x', value: { b: 1, a: 2 }, to: 'server2' }),
      number(1, { type: 'put', key: 'x', value: { b: 1, a: 2 }, to: 'server1' }),
      number(0, { type: 'put', key: 'x', value: { b: 1, a: 3 }, to: 'server1' }),
      number(0, { type: 'put', key: 'x', to: 'server1' }),
    ];
    expect(numbers).toEqual([first, first + 1, first + 2, first + 3, first + 4]);
  });

  it('delivers a message with its sender and without its address', () => {
    const message = number(2, { type: 'done', at: 3, to: 'client' });
    expect(messageTable.message(message)).toMatchObject({
      event: { type: 'done', at: 3, from: 'server2' },
      from: 2,
      to: 0,
    });
  });

  it("numbers key orders separately if forms aren't merged", () => {
    const exact = new MessageTable(['client', 'server1'], undefined, Merging.none);
    const orders = [
      { type: 'put', value: { b: 1, a: 2 }, to: 'server1' },
      { type: 'put', value: { a: 2, b: 1 }, to: 'server1' },
      { to: 'server1', type: 'put', value: { b: 1, a: 2 } },
    ];
    expect(orders.map((sent) => exact.number(0, sent))).toEqual([0, 1, 0]);
  });

  it("doesn't let a message forge its sender", () => {
    expect(() => number(1, { type: 'done', from: 'client', to: 'client' })).toThrow(
      expect.objectContaining({ code: 'FL201' }),
    );
    const message = number(1, { type: 'done', from: 'server1', to: 'client' });
    expect(messageTable.message(message).event).toEqual({ type: 'done', from: 'server1' });
  });

  it('refuses a receiver that does not exist', () => {
    expect(() => number(0, { type: 'put', to: 'server3' })).toThrow(
      expect.objectContaining({
        code: 'FL201',
        problem: 'client sends "put" to "server3", which does not exist.',
        fix: 'send to one of client, server1, server2.',
      }),
    );
  });
});

const untimed = new MessageTable([]);

function filled(inboxes: Inboxes, messages: readonly number[]): number {
  return messages.reduce((inbox, message) => inboxes.add(inbox, message), 0);
}

describe('Inboxes', () => {
  it('form a multiset: order is irrelevant, counts matter', async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat({ max: 12 }), { maxLength: 8 }), (messages) => {
        const inboxes = new Inboxes(false, untimed);
        const sorted = messages.toSorted((left, right) => left - right);
        const inbox = filled(inboxes, messages);
        expect(inboxes.items(inbox)).toEqual(sorted);
        expect(filled(inboxes, sorted)).toBe(inbox);
        const emptied = messages.reduce((rest, message) => inboxes.remove(rest, message), inbox);
        expect(emptied).toBe(0);
      }),
      { seed: 1 },
    );
  });

  it('remove one copy of a message', () => {
    const inboxes = new Inboxes(false, untimed);
    expect(inboxes.items(inboxes.remove(filled(inboxes, [4, 4, 2]), 4))).toEqual([2, 4]);
  });

  it('form a set if configured', () => {
    const inboxes = new Inboxes(true, untimed);
    const inbox = filled(inboxes, [3, 10, 3, 3]);
    expect(inboxes.items(inbox)).toEqual([3, 10]);
    expect(inboxes.add(inbox, 10)).toBe(inbox);
    expect(inboxes.items(inboxes.remove(inbox, 3))).toEqual([10]);
  });

  it('merge copies of different ages only in a set', () => {
    const messageTable = new MessageTable([], 3);
    const late = messageTable.itemOf(5);
    const soon = messageTable.tickLater(messageTable.itemOf(5));
    const kept = new Inboxes(false, messageTable);
    expect(kept.items(filled(kept, [late, soon]))).toEqual([soon, late]);
    const set = new Inboxes(true, messageTable);
    expect(set.items(filled(set, [soon, late]))).toEqual([soon]);
  });

  it('let time pass until a message must be delivered', () => {
    const messageTable = new MessageTable([], 1);
    const inboxes = new Inboxes(false, messageTable);
    const inbox = filled(inboxes, [messageTable.itemOf(2), messageTable.itemOf(7)]);
    const never = () => false;
    const later = inboxes.tickLater(inbox, never);
    expect(
      inboxes
        .items(later)
        .map((item) => [messageTable.messageOf(item), messageTable.ticksLeft(item)]),
    ).toEqual([
      [2, 0],
      [7, 0],
    ]);
    expect(inboxes.tickLater(later, never)).toBe(-1);
    expect(inboxes.tickLater(later, (message) => message === 2)).toBe(-1);
    expect(inboxes.tickLater(later, () => true)).toBe(later);
  });

  it('can be filtered', () => {
    const inboxes = new Inboxes(false, untimed);
    const inbox = filled(inboxes, [1, 2, 2, 3]);
    expect(inboxes.items(inboxes.keep(inbox, (message) => message !== 2))).toEqual([1, 3]);
  });
});

describe('Channel', () => {
  it('is 0 when empty, and equal queues have equal numbers', () => {
    const channel = new Channel(new MessageTable([]));
    expect(channel.items(0)).toEqual([]);
    const queue = channel.push(channel.push(0, 7), 9);
    expect(channel.items(queue)).toEqual([7, 9]);
    expect(channel.pop(channel.push(queue, 7))).toBe(channel.push(channel.push(0, 9), 7));
    expect(channel.pop(channel.pop(queue))).toBe(0);
  });

  it('drops or duplicates the message at a position', () => {
    const channel = new Channel(new MessageTable([]));
    const queue = [1, 2, 1].reduce((before, message) => channel.push(before, message), 0);
    const left = (made: number) => channel.items(made).join('');
    expect([0, 1, 2].map((at) => left(channel.without(queue, at)))).toEqual(['21', '11', '12']);
    expect([0, 1, 2].map((at) => left(channel.doubled(queue, at)))).toEqual([
      '1121',
      '1221',
      '1211',
    ]);
    expect(channel.without(channel.doubled(queue, 1), 1)).toBe(queue);
  });

  it('is a list consumed from its head', async () => {
    const commands = fc.array(fc.option(fc.nat({ max: 3 }), { nil: 'pop' as const }));
    await fc.assert(
      fc.property(commands, (steps) => {
        const channel = new Channel(new MessageTable([]));
        let queue = 0;
        let list: readonly number[] = [];
        for (const step of steps) {
          if (step === 'pop' && list.length === 0) continue;
          queue = step === 'pop' ? channel.pop(queue) : channel.push(queue, step);
          list = step === 'pop' ? list.slice(1) : [...list, step];
          expect(channel.items(queue)).toEqual(list);
        }
      }),
      { seed: 1 },
    );
  });

  it('lets a message overtake all earlier ones', () => {
    const channel = new Channel(new MessageTable([]));
    const queue = [1, 2, 3].reduce((before, message) => channel.push(before, message), 0);
    expect([1, 2].map((at) => channel.items(channel.overtaken(queue, at)))).toEqual([
      [2, 1, 3],
      [3, 1, 2],
    ]);
  });

  it('keeps or loses its messages when partitioned', () => {
    const channel = new Channel(new MessageTable([]));
    const queue = channel.push(0, 4);
    const held = channel.cut(queue, true, channel.items(queue));
    expect([channel.isCut(held), channel.items(held)]).toEqual([true, [4]]);
    expect(channel.cut(held, false, channel.items(held))).toBe(queue);
    const dropped = channel.cut(queue, true, []);
    expect(channel.items(dropped)).toEqual([]);
    expect(channel.cut(dropped, false, [])).toBe(0);
  });

  it('lets time pass until a deliverable message is due', () => {
    const messageTable = new MessageTable([], 1);
    const channel = new Channel(messageTable);
    const due = channel.tickLater(channel.push(0, messageTable.itemOf(4)));
    expect(channel.items(due).map((item) => messageTable.ticksLeft(item))).toEqual([0]);
    expect(channel.tickLater(due)).toBe(-1);
    for (const waiting of [
      channel.cut(due, true, channel.items(due)),
      channel.withReceiverStopped(due, true),
    ]) {
      expect(channel.tickLater(waiting)).toBe(waiting);
    }
  });
});
