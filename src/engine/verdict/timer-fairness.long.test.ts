import { describe, expect, it } from 'vitest';
import { createMachine, emit, fromPromise, type AnyStateMachine } from 'xstate';
import { strong, weak, type Fairness } from '../../protocol/fairness.ts';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role } from '../../protocol/role.ts';
import { checkSync } from '../../check/check.ts';
import { walkSync } from '../../check/run-walks.ts';

/** Charts in which `rings` is reached only if the long timer, 5000, fires. */
const charts = {
  besideAnother: createMachine({
    type: 'parallel',
    states: {
      heart: {
        initial: 'beats',
        states: { beats: { after: { 100: { target: 'beats', reenter: true } } } },
      },
      alarm: {
        initial: 'set',
        states: { set: { after: { 5000: 'rings' } }, rings: { tags: 'rings' } },
      },
    },
  }),
  besideItsLike: createMachine({
    type: 'parallel',
    states: {
      heart: {
        initial: 'beats',
        states: { beats: { after: { 5000: { target: 'beats', reenter: true } } } },
      },
      alarm: {
        initial: 'set',
        states: { set: { after: { 5000: 'rings' } }, rings: { tags: 'rings' } },
      },
    },
  }),
  startedAnew: createMachine({
    initial: 'fed',
    states: {
      fed: { after: { 100: { target: 'fed', reenter: true }, 5000: 'rings' } },
      rings: { tags: 'rings' },
    },
  }),
  startedAnewInTurns: createMachine({
    initial: 'one',
    states: {
      one: { after: { 100: 'two', 5000: 'rings' } },
      two: { after: { 100: 'one' } },
      rings: { tags: 'rings' },
    },
  }),
  replacedByItsLike: createMachine({
    initial: 'one',
    states: {
      one: { after: { 100: 'two', 5000: 'rings' } },
      two: { after: { 100: 'one', 5000: 'rings' } },
      rings: { tags: 'rings' },
    },
  }),
  notStartedAnew: createMachine({
    initial: 'fed',
    states: {
      fed: {
        initial: 'one',
        states: { one: { after: { 100: 'two' } }, two: { after: { 100: 'one' } } },
        after: { 5000: 'rings' },
      },
      rings: { tags: 'rings' },
    },
  }),
} satisfies Readonly<Record<string, AnyStateMachine>>;

function ringing(clock: AnyStateMachine, fairness?: readonly Fairness[]) {
  return defineProtocol({
    id: 'ringing',
    title: 'An alarm',
    roles: () => ({ clock: role(clock) }),
    properties: ({ eventually }) => ({
      rings: eventually(
        'the alarm rings',
        (view) => view.process('clock').hasTag('rings'),
        fairness && { fairness },
      ),
    }),
  });
}

describe('Fairness of timers', () => {
  it.each([
    { name: 'besideAnother', verdict: 'holds' },
    { name: 'besideItsLike', verdict: 'holds' },
    { name: 'notStartedAnew', verdict: 'holds' },
    { name: 'startedAnew', verdict: 'violated' },
    { name: 'startedAnewInTurns', verdict: 'violated' },
    { name: 'replacedByItsLike', verdict: 'violated' },
  ] as const)('applies to each one from its start to its end: $name', ({ name, verdict }) => {
    const protocol = ringing(charts[name]);
    expect(checkSync(protocol).verdict).toBe(verdict);
    expect(walkSync(protocol).verdict).toBe(
      verdict === 'holds' ? 'no violation found' : 'violated',
    );
    expect(checkSync(ringing(charts[name], [strong('timeout')])).verdict).toBe('holds');
  });

  it('can be assumed of a delay, wherever the chart uses it', () => {
    const fairness = [weak({ kind: 'timeout', timer: '5000' })];
    expect(checkSync(ringing(charts.besideItsLike, fairness)).verdict).toBe('holds');
    expect(checkSync(ringing(charts.besideItsLike, [])).verdict).toBe('violated');
  });

  it('explains why a timer that is started anew may never fire', () => {
    const [rings] = checkSync(ringing(charts.startedAnew)).properties;
    expect(rings?.trace?.cycle?.fairBecause).toEqual([
      'taken in the cycle: timeouts at clock',
      'started anew in the cycle: the timeout 5000 at clock',
      'not enabled anywhere in the cycle: deliveries to clock',
    ]);
  });

  it('applies to a promise from its start to its end, too', () => {
    const load = fromPromise(() => Promise.resolve('page'));
    const client = (reenter: boolean) =>
      createMachine({
        initial: 'loading',
        states: {
          loading: {
            invoke: { src: load, onDone: 'ready' },
            after: { 100: { reenter, ...(reenter && { target: 'loading' }) } },
          },
          ready: { tags: 'rings' },
        },
      });
    expect(checkSync(ringing(client(false))).verdict).toBe('holds');
    const [loads] = checkSync(ringing(client(true))).properties;
    expect(loads?.verdict).toBe('violated');
    expect(loads?.trace?.cycle?.fairBecause).toContain(
      'started anew in the cycle: answers of actors at clock',
    );
  });

  it('lets a process hear heartbeats forever', () => {
    const leader = createMachine({
      initial: 'leads',
      states: {
        leads: {
          entry: emit({ type: 'beat', to: 'follower' }),
          after: { 50: { target: 'leads', reenter: true } },
        },
      },
    });
    const follower = (reenter: boolean) =>
      createMachine({
        initial: 'follows',
        states: {
          follows: { on: { beat: { target: 'follows', reenter } }, after: { 5000: 'stands' } },
          stands: {},
        },
      });
    const verdictOf = (reenter: boolean) =>
      checkSync(
        defineProtocol({
          id: 'heartbeats',
          title: 'Heartbeats',
          network: { order: 'set' },
          roles: () => ({ leader: role(leader), follower: role(follower(reenter)) }),
          properties: ({ eventually }) => ({
            stands: eventually('the follower stands', (view) =>
              view.process('follower').matches('stands'),
            ),
          }),
        }),
      ).verdict;
    expect([verdictOf(true), verdictOf(false)]).toEqual(['violated', 'holds']);
  });
});
