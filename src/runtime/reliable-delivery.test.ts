import { describe, expect, it } from 'vitest';
import type { Frame } from './index.ts';
import { ReliableDelivery } from './reliable-delivery.ts';

const say = (text: string) => ({ type: 'say', text });
const textsOf = (frames: readonly Frame[]) => frames.map(({ message }) => message?.text);

/** Sends messages from `a` to `b`, and stores them. */
function sent(sender: ReliableDelivery, ...texts: readonly string[]): readonly Frame[] {
  const frames = texts.map((text) => sender.send('a', 'b', say(text)));
  sender.markStored();
  return frames;
}

describe('ReliableDelivery', () => {
  it('takes each message once, also those of earlier lives of a sender that come late', () => {
    const receiver = new ReliableDelivery('b');
    const lives = ['first life', 'second life'].map((life) => {
      return sent(new ReliableDelivery(life), `${life} 1`, `${life} 2`);
    });
    const [[late1, late2], [new1, new2]] = lives as [Frame[], Frame[]];
    const arriving = [new1, late1, new2, new1, late2, late1, new2].map((frame) => frame!);
    const taken = arriving.filter((frame) => receiver.receive(frame));
    expect(taken).toEqual([new1, late1, new2, late2]);
    const restarted = new ReliableDelivery('b');
    restarted.restore(JSON.parse(JSON.stringify(receiver.whole)) as typeof receiver.whole);
    expect(arriving.filter((frame) => restarted.receive(frame))).toEqual([]);
    expect(restarted.takeAcknowledgments('b').map(({ delivery }) => delivery)).toEqual([
      { outbox: 'second life', acknowledged: 2 },
      { outbox: 'first life', acknowledged: 2 },
    ]);
  });

  it('goes on with a receiver that has lost its storage, whatever comes late', () => {
    const sender = new ReliableDelivery('a');
    const [, second] = sent(sender, '1', '2');
    sender.acknowledge({ from: 'b', to: 'a', delivery: { outbox: 'a', acknowledged: 2 } });
    const receiver = new ReliableDelivery('b');
    const late = { ...second!, delivery: { outbox: 'a', number: 1, first: 1 } };
    expect([late, ...sent(sender, '3')].map((frame) => receiver.receive(frame))).toEqual([
      true,
      true,
    ]);
  });

  it('lets others pass a message that no transport carries, once that is stored', () => {
    const sender = new ReliableDelivery('a');
    const [large] = sent(sender, 'large', 'small');
    const receiver = new ReliableDelivery('b');
    const resend = () => sender.unacknowledged('a').filter((frame) => receiver.receive(frame));
    expect(sender.postpone(large!)).toBe(true);
    expect(resend()).toEqual([]);
    const restarted = new ReliableDelivery('a');
    restarted.restore(sender.whole);
    sender.markStored();
    expect(textsOf(resend())).toEqual(['small', 'large']);
    expect(textsOf(restarted.unacknowledged('a'))).toEqual(['small', 'large']);
    // It was postponed already, and a message without others behind it stays.
    expect(sender.postpone(large!)).toBe(false);
  });

  it('resends at most 1 MiB at once, and says for whom too much waits', () => {
    const sender = new ReliableDelivery('a', { messages: 4, bytes: 2_000_000 });
    const texts = ['1', '2', '3'].map((text) => text.padEnd(600_000));
    sent(sender, ...texts);
    expect(sender.unacknowledged('a')).toHaveLength(1);
    expect(sender.fullReceivers).toEqual([]);
    sent(sender, '4');
    expect(sender.fullReceivers).toEqual(['b']);
    sender.acknowledge({ from: 'b', to: 'a', delivery: { outbox: 'a', acknowledged: 2 } });
    expect(sender.fullReceivers).toEqual([]);
    expect(sender.unacknowledged('a')).toHaveLength(2);
    sent(sender, '5'.padEnd(1_400_000));
    expect(sender.fullReceivers).toEqual(['b']);
  });
});
