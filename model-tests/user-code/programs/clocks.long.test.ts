import { defineProtocol, program } from 'faultline';
import { clockMonitors } from 'faultline/specs/lamport-clocks';
import { vectorClockMonitors } from 'faultline/specs/vector-clocks';
import { expectNoViolation } from 'faultline/testing';
import { describe, expect, it } from 'vitest';

/**
 * Three processes that stamp their messages. `next` gives the clock of an event, which may be a
 * receipt.
 */
function runs<Clock>(
  monitors: typeof clockMonitors,
  zero: Clock,
  next: (index: number, own: Clock, received?: Clock) => Clock,
  namesSends = true,
) {
  const node = program(
    ({ index, peers, send, observe }) => {
      let clock = zero;
      const stamp = (links: object, received?: Clock) =>
        observe({ type: 'stamped', clock: (clock = next(index, clock, received)), ...links });
      const tell = (n: number) => {
        stamp(namesSends ? { sends: n } : {});
        send(peers[n % 2]!, { n, clock });
      };
      return {
        stimuli: { tell },
        receive: (sent: { n: number; clock: Clock }) => stamp({ receives: sent.n }, sent.clock),
      };
    },
    { count: 3 },
  );
  const protocol = defineProtocol({ id: 'stamps', roles: () => ({ node }), monitors });
  return expectNoViolation(protocol, { seed: 1, runs: 30 });
}

describe('clockMonitors', () => {
  it('pass a Lamport clock', async () => {
    const tested = runs(clockMonitors, 0, (_, own, received = 0) => Math.max(own, received) + 1);
    await expect(tested).resolves.toBeUndefined();
  });

  it.each([
    ['ignores timestamps', (_: number, own: number) => own + 1],
    [
      'takes over a timestamp',
      (_: number, own: number, received = 0) => Math.max(own + 1, received),
    ],
  ])('catch a clock that %s', async (_title, next) => {
    await expect(runs(clockMonitors, 0, next)).rejects.toThrow('(clockCondition)');
  });

  it('refuse the receipt of a message that was never sent', async () => {
    const tested = runs(clockMonitors, 0, (_, own) => own + 1, false);
    await expect(tested).rejects.toThrow('no event has sent that message');
  });
});

describe('vectorClockMonitors', () => {
  const zero = [0, 0, 0];
  const merged = (index: number, own: number[], received = zero) =>
    own.map((count, at) => Math.max(count, received[at]!) + Number(at === index));

  it('pass a vector clock', async () => {
    await expect(runs(vectorClockMonitors, zero, merged)).resolves.toBeUndefined();
  });

  it("catch a clock that doesn't merge", async () => {
    const tested = runs(vectorClockMonitors, zero, (index, own) => merged(index, own));
    await expect(tested).rejects.toThrow('(clockCondition)');
  });

  it('catch a clock that orders concurrent events', async () => {
    const tested = runs(vectorClockMonitors, zero, (_, own, received) => merged(0, own, received));
    await expect(tested).rejects.toThrow('(strongClockCondition)');
  });
});
