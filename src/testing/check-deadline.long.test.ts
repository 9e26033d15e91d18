import { afterEach, describe, expect, it, vi } from 'vitest';
import { assign, createMachine, emit } from 'xstate';
import { defineProtocol } from '../protocol/protocol.ts';
import { role } from '../protocol/role.ts';
import { expectHolds } from './expect-holds.ts';
import * as testTimeout from './test-timeout.ts';

afterEach(() => vi.restoreAllMocks());

/** Lets the check believe that its test has little time, while the real test has plenty. */
function giveTime(ms: number, isStrict: boolean): void {
  vi.spyOn(testTimeout, 'currentTimeout').mockReturnValue({
    ms,
    leftMs: ms,
    isCertain: true,
    isStrict,
    fix: 'give it more time',
  });
}

function counting(countMax: number, count = 1) {
  const counter = createMachine({
    context: { count: 0 },
    on: { add: { actions: assign({ count: ({ context }) => (context.count + 1) % countMax }) } },
  });
  return defineProtocol({
    id: 'counters',
    roles: () => ({ counter: role(counter, { count, stimuli: ['add'] }) }),
    properties: ({ invariant }) => ({
      positive: invariant(
        'it counts up',
        (view) => view.count('counter', ({ context }) => context.count < 0) === 0,
      ),
    }),
  });
}

describe('expectHolds in a test with a timeout', () => {
  it.each([true, false])('says what grows, if the runner is strict: %s', (isStrict) => {
    giveTime(3000, isStrict);
    expect(() => expectHolds(counting(Infinity, 2), { search: 'breadth-first' })).toThrow(
      /didn't finish within the timeout of this test, which is 3000 ms\. `count` of counter keeps growing/,
    );
  });

  it('gives no pass before the climb has ended, and names the timeout that it needs', () => {
    giveTime(600_000, true);
    const signal = { aborted: false };
    const onProgress = ({ search }: { search: string }) => (signal.aborted ||= search === 'climb');
    expect(() => expectHolds(counting(Infinity, 6), { signal, onProgress } as object)).toThrow(
      /^It is not known .* needs a timeout of up to a minute\.\n {2}Fix: give it more time\.$/,
    );
  });

  it('fails with the line that accepts the budgets which it has chosen', () => {
    giveTime(600_000, true);
    expect(() => expectHolds(counting(Infinity, 6))).toThrow(
      /took\s+.count.\s+of\s+counter\s+to.*\n +budgets: \{ counter: \{ add: \d+ \} \},\n/s,
    );
  });

  it('goes on with a finite model where a late test passes', () => {
    giveTime(1, false);
    expect(expectHolds(counting(5, 7)).distinctStates).toBe(5 ** 7);
  });

  it('ends a finite model where a late test fails', () => {
    giveTime(1, true);
    expect(() => expectHolds(counting(5, 7))).toThrow('give it more time');
  });

  it('takes the verdict of another search if the plain one is slow', () => {
    vi.spyOn(testTimeout, 'currentTimeout').mockReturnValue(undefined);
    expect(expectHolds(counting(2, 30)).symbolic?.states).toBe(String(2 ** 30));
  });

  it('passes a protocol that resends', () => {
    giveTime(60_000, true);
    const client = createMachine({
      on: { ask: { actions: emit({ type: 'request', to: 'server' }) } },
    });
    const server = createMachine({
      initial: 'off',
      states: { off: { on: { request: 'on' } }, on: { on: { request: 'off' } } },
    });
    const protocol = defineProtocol({
      id: 'switch',
      roles: () => ({ client: role(client, { stimuli: ['ask'] }), server: role(server) }),
      properties: ({ reachable }) => ({
        on: reachable('it is on', (view) => view.process('server').matches('on')),
      }),
    });
    expect(expectHolds(protocol)).toMatchObject({ verdict: 'holds', distinctStates: 2 });
  });
});
