import { describe, expect, it } from 'vitest';
import {
  assign,
  cancel,
  createMachine,
  emit,
  log,
  raise,
  setup,
  type AnyStateMachine,
} from 'xstate';
import { noticeAllWrites, noticesAllWrites } from './chart.ts';
import type { Sent } from '../../protocol/role.ts';
import { stepperOf } from './chart-stepper.ts';
import type { LocalStep } from './local-step.ts';
import { send } from '../../protocol/send.ts';

describe('a local step', () => {
  it('takes the transition, and returns messages and observations', () => {
    const chart = setup({
      types: {
        input: {} as { readonly peer: string },
        context: {} as { readonly peer: string; readonly count: number },
        events: {} as { type: 'ask' },
        emitted: {} as
          Sent<{ type: 'answer'; count: number } | { type: 'bye' }> | { type: 'up' | 'answered' },
      },
      actions: {
        answer: send(
          ({ context }) => context.peer,
          ({ context }) => ({ type: 'answer', count: context.count }),
        ),
        sayGoodbye: send(({ context }) => context.peer, { type: 'bye' }),
      },
    }).createMachine({
      id: 'server',
      context: ({ input }) => ({ ...input, count: 0 }),
      entry: emit({ type: 'up' }),
      on: {
        ask: {
          actions: [
            assign({ count: ({ context }) => context.count + 1 }),
            'answer',
            emit({ type: 'answered' }),
            'sayGoodbye',
          ],
        },
      },
    });
    const stepper = stepperOf(chart);
    const start = stepper.step(undefined, { kind: 'start', input: { peer: 'client' } });
    expect(emittedBy(start)).toEqual([{ type: 'up' }]);
    expect(start.taken).toBe(true);
    const step = stepper.step(start.next, { kind: 'event', event: { type: 'ask' } });
    expect(step.next.snapshot.context).toEqual({ peer: 'client', count: 1 });
    expect(emittedBy(step)).toEqual([
      { type: 'answer', count: 1, to: 'client' },
      { type: 'answered' },
      { type: 'bye', to: 'client' },
    ]);
    expect(step.taken).toBe(true);
  });

  it('leaves the previous state unchanged', () => {
    const chart = createMachine({
      id: 'counter',
      context: { count: 0 },
      on: { more: { actions: assign({ count: ({ context }) => context.count + 1 }) } },
    });
    const stepper = stepperOf(chart);
    const { next: start } = stepper.step(undefined, { kind: 'start' });
    const one = stepper.step(start, { kind: 'event', event: { type: 'more' } }).next;
    stepper.step(one, { kind: 'event', event: { type: 'more' } });
    expect(start.snapshot.context).toEqual({ count: 0 });
    expect(stepper.step(start, { kind: 'event', event: { type: 'more' } }).next.key).toBe(one.key);
  });

  const answers = createMachine({
    id: 'answers',
    context: { seen: 0 },
    initial: 'idle',
    on: {
      'ping.*': { actions: 'note' },
      above: { actions: 'note' },
      guarded: { guard: 'never', actions: 'note' },
    },
    states: {
      idle: { on: { inert: {}, above: undefined, 'ping.forbidden': undefined, again: 'idle' } },
      any: { on: { '*': { actions: 'note' } } },
    },
  }).provide({
    actions: { note: assign({ seen: ({ context }) => context.seen + 1 }) },
    guards: { never: () => false },
  });

  it.each([
    ['a wildcard', 'ping.now', true, 1],
    ['a wildcard without more words', 'ping', true, 1],
    ['a transition to itself', 'again', true, 0],
    ['no transition', 'unknown', false, 0],
    ['a transition that does nothing', 'inert', false, 0],
    ['a forbidden event', 'above', false, 0],
    ['a forbidden event that a wildcard further out would take', 'ping.forbidden', false, 0],
    ['a guard that says no', 'guarded', false, 0],
  ])('reports whether the event is taken: %s', (_name, type, taken, seen) => {
    const stepper = stepperOf(answers);
    const step = stepper.step(stepper.step(undefined, { kind: 'start' }).next, {
      kind: 'event',
      event: { type },
    });
    expect(step.taken).toBe(taken);
    expect(step.next.snapshot.context).toEqual({ seen });
  });

  it('is taken if only an eventless transition reacts to the event', () => {
    const chart = createMachine({
      id: 'always',
      initial: 'idle',
      states: {
        idle: { always: { guard: ({ event }) => event.type === 'wake', target: 'awake' } },
        awake: {},
      },
    });
    const stepper = stepperOf(chart);
    const { next: idle } = stepper.step(undefined, { kind: 'start' });
    expect(stepper.step(idle, { kind: 'event', event: { type: 'other' } }).taken).toBe(false);
    const woken = stepper.step(idle, { kind: 'event', event: { type: 'wake' } });
    expect(woken.next.snapshot.value).toBe('awake');
    expect(woken.taken).toBe(true);
  });

  it('runs to completion, including eventless transitions and raised events', () => {
    const chart = createMachine({
      id: 'chain',
      context: { n: 0 },
      initial: 'a',
      states: {
        a: { on: { go: { target: 'b', actions: raise({ type: 'on' }) } } },
        b: { on: { on: 'c' } },
        c: {
          always: [
            {
              guard: ({ context }) => context.n < 3,
              target: 'c',
              reenter: true,
              actions: assign({ n: ({ context }) => context.n + 1 }),
            },
            { target: 'd' },
          ],
        },
        d: {},
      },
    });
    const { next } = walk(chart, 'go');
    expect(next.snapshot.value).toBe('d');
    expect(next.snapshot.context).toEqual({ n: 3 });
  });
});

describe('a chart in a final state', () => {
  const chart = createMachine({
    id: 'ended',
    initial: 'open',
    entry: raise({ type: 'poke' }, { delay: 20, id: 'poke' }),
    on: { poke: { actions: emit({ type: 'poked' }) } },
    after: { 10: { actions: emit({ type: 'late' }) } },
    states: {
      open: { on: { close: 'closed' } },
      closed: { type: 'final', exit: emit({ type: 'left' }) },
    },
  });

  it('has no timers', () => {
    expect(walk(chart).next.timers).toHaveLength(2);
    expect(walk(chart, 'close').next.timers).toEqual([]);
  });

  it('has run its exit effects', () => {
    expect(emittedBy(walk(chart, 'close'))).toEqual([{ type: 'left' }]);
  });

  it('ignores every event, like a stopped actor', () => {
    const closed = walk(chart, 'close').next;
    const step = stepperOf(chart).step(closed, { kind: 'event', event: { type: 'poke' } });
    const nothing = { emissions: [], timersBefore: [] };
    const noStarts = { timersStarted: [], actorsStarted: [], visited: [] };
    expect(step).toEqual({ next: closed, ...nothing, ...noStarts, taken: false });
    expect(emittedBy(walk(chart, 'poke'))).toEqual([{ type: 'poked' }]);
  });
});

describe('the check that steps are deterministic', () => {
  const counting = (isCounting: () => boolean) => {
    let calls = 0;
    return createMachine({
      id: 'counting',
      context: { calls: 0 },
      on: { count: { actions: assign({ calls: () => (isCounting() ? (calls += 1) : 0) }) } },
    });
  };

  it('detects a counter outside the chart', () => {
    expect(() =>
      walk(
        counting(() => true),
        'count',
      ),
    ).toThrow(
      '[FL208] Chart "counting" is not deterministic: it answered event "count" in two ways when the same step was computed twice.\n' +
        '  Fix: make guards and actions depend only on the context and the event: no counters or caches outside the chart, and no regular expression with the flag g.',
    );
  });

  it('detects different messages, observations or transitions', () => {
    let calls = 0;
    const changing = () => (calls += 1) % 2 === 0;
    const charts: readonly AnyStateMachine[] = [
      createMachine({
        id: 'sent',
        on: { go: { actions: [emit(() => ({ type: 'm', to: `p${(calls += 1)}` }))] } },
      }),
      createMachine({
        id: 'seen',
        on: { go: { actions: emit(() => ({ type: `m${(calls += 1)}` })) } },
      }),
      createMachine({
        id: 'taken',
        initial: 'same',
        on: { go: { guard: changing, target: '.same' } },
        states: { same: {} },
      }),
    ];
    for (const chart of charts) {
      calls = 3;
      expect(() => walk(chart, 'go')).toThrow('[FL208]');
    }
  });

  it('checks the first steps, then a sample', ({ onTestFinished }) => {
    // Test files share modules, and loading a CommonJS file turns this on.
    const wasOn = noticesAllWrites();
    noticeAllWrites(false);
    onTestFinished(() => noticeAllWrites(wasOn));
    let isCounting = false;
    const stepper = stepperOf(
      counting(() => isCounting),
      { recheckFirst: 2, recheckEvery: 4 },
    );
    const { next } = stepper.step(undefined, { kind: 'start' });
    const count = () => stepper.step(next, { kind: 'event', event: { type: 'count' } });
    count();
    isCounting = true;
    // The third step is not rechecked, the fourth is.
    count();
    expect(count).toThrow('[FL208]');
  });
});

describe('the data passed to a chart', () => {
  it('is frozen, including the input and a static context', () => {
    const input = { peers: ['a'] };
    const context = { shared: [1] };
    stepperOf(createMachine({ id: 'frozen', context })).step(undefined, { kind: 'start', input });
    expect([input.peers, context.shared].every(Object.isFrozen)).toBe(true);
  });

  it('is a new, deeply frozen event for each delivery', () => {
    const event = { type: 'go', list: [{ n: 1 }] };
    const chart = setup({
      types: { context: {} as { readonly kept: readonly unknown[] }, events: {} as typeof event },
    }).createMachine({
      id: 'keeper',
      context: { kept: [] },
      on: {
        go: {
          actions: assign({ kept: ({ context, event: { list } }) => [...context.kept, list] }),
        },
      },
    });
    const stepper = stepperOf(chart);
    const once = stepper.step(stepper.step(undefined, { kind: 'start' }).next, {
      kind: 'event',
      event,
    }).next;
    const { kept } = stepper.step(once, { kind: 'event', event }).next.snapshot.context as {
      kept: object[][];
    };
    expect(kept).toEqual([[{ n: 1 }], [{ n: 1 }]]);
    expect(kept[0]).not.toBe(kept[1]);
    expect(kept[0]?.[0]).not.toBe(kept[1]?.[0]);
    expect(Object.isFrozen(kept[1]?.[0])).toBe(true);
    expect(Object.isFrozen(event)).toBe(false);
  });

  it('is the same for every start', () => {
    const chart = setup({
      types: {
        input: {} as { readonly n: number },
        context: {} as { readonly list: readonly number[] },
      },
    }).createMachine({ id: 'fresh', context: ({ input }) => ({ list: [input.n] }) });
    const stepper = stepperOf(chart);
    const one = stepper.step(undefined, { kind: 'start', input: { n: 1 } });
    expect(stepper.step(undefined, { kind: 'start', input: { n: 2 } }).next.key).not.toBe(
      one.next.key,
    );
    expect(stepper.step(undefined, { kind: 'start', input: { n: 1 } }).next.key).toBe(one.next.key);
  });
});

function walk(chart: AnyStateMachine, ...events: readonly string[]): LocalStep {
  const stepper = stepperOf(chart);
  return events.reduce<LocalStep>(
    ({ next }, type) => stepper.step(next, { kind: 'event', event: { type } }),
    stepper.step(undefined, { kind: 'start' }),
  );
}

describe('timers', () => {
  it('run while their state is active', () => {
    const chart = createMachine({
      id: 'wait',
      initial: 'waiting',
      states: { waiting: { after: { 20: 'late' }, on: { done: 'idle' } }, idle: {}, late: {} },
    });
    const [timer] = walk(chart).next.timers;
    expect(timer?.delay).toBe(20);
    expect(walk(chart, 'done').next.timers).toEqual([]);
    expect(fire(chart, walk(chart)).next.snapshot.value).toBe('late');
    expect(fire(chart, walk(chart)).next.timers).toEqual([]);
  });

  it('keep running while their state stays active, and stop after firing without effect', () => {
    const chart = createMachine({
      id: 'wait',
      initial: 'waiting',
      states: {
        waiting: {
          initial: 'a',
          after: { 20: { guard: () => false, target: 'late' } },
          states: { a: { on: { inner: 'b' } }, b: {} },
        },
        late: {},
      },
    });
    expect(walk(chart, 'inner').next.timers).toHaveLength(1);
    // The timer has fired, so it is no longer running.
    const fired = fire(chart, walk(chart));
    expect(fired.next.timers).toEqual([]);
    expect(fired.next.snapshot.value).toEqual({ waiting: 'a' });
  });

  it('restart when their state is reentered', () => {
    const chart = createMachine(
      {
        id: 'retry',
        context: { wait: 1 },
        initial: 'waiting',
        states: {
          waiting: {
            after: {
              backoff: {
                target: 'waiting',
                reenter: true,
                actions: assign({ wait: ({ context }) => context.wait * 2 }),
              },
            },
            on: { stay: { target: 'waiting', actions: assign({ wait: 100 }) } },
          },
        },
      },
      { delays: { backoff: ({ context }) => context.wait } },
    );
    const first = walk(chart);
    const second = fire(chart, first);
    const third = fire(chart, second);
    expect([first, second, third].map(({ next }) => next.timers[0]?.delay)).toEqual([1, 2, 4]);
    // A self-transition without `reenter` does not leave the state.
    expect(walk(chart, 'stay').next.timers[0]?.delay).toBe(1);
  });

  it('are named after their delay, or numbered', () => {
    const chart = createMachine(
      {
        id: 'delays',
        context: { n: 7 },
        after: { fixed: {}, dynamic: {}, 3: {} },
      },
      { delays: { fixed: 5, dynamic: ({ context }) => context.n } },
    );
    const delays = walk(chart).next.timers.map(({ id, delay }) => [id, delay]);
    expect(delays).toEqual([
      ['xstate.after.3.delays', 3],
      ['xstate.after.dynamic.delays', 7],
      ['xstate.after.fixed.delays', 5],
    ]);
  });

  it('are also started by raise() with a delay, and stopped by cancel()', () => {
    const poll = { type: 'poll', round: 1 };
    const chart = createMachine({
      id: 'raising',
      initial: 'idle',
      on: { stop: { actions: cancel('poll') } },
      states: {
        idle: {
          on: {
            start: {
              target: 'polling',
              actions: raise(poll, { delay: 30, id: 'poll' }),
            },
          },
        },
        polling: { on: { poll: 'polled', leave: 'idle' } },
        polled: {},
      },
    });
    expect(walk(chart, 'start').next.timers).toEqual([
      { id: 'poll', event: { type: 'poll', round: 1 }, delay: 30 },
    ]);
    expect(fire(chart, walk(chart, 'start')).next.snapshot.value).toBe('polled');
    expect(walk(chart, 'start', 'stop').next.timers).toEqual([]);
    // Unlike an `after`, the timer keeps running when the state is left.
    expect(walk(chart, 'start', 'leave').next.timers).toHaveLength(1);
  });

  it("can't be canceled without an id", () => {
    const chart = createMachine({
      id: 'nameless',
      on: {
        start: { actions: raise({ type: 'poll' }, { delay: 30 }) },
        stop: { actions: cancel('poll') },
      },
    });
    expect(walk(chart, 'start', 'stop').next.timers).toHaveLength(1);
  });

  it.each([['poll'], [undefined]])(
    "can't run twice, as XState would deliver both events (id %s)",
    (id) => {
      const poll = raise({ type: 'poll' }, { delay: 30, ...(id !== undefined && { id }) });
      const chart = createMachine({ id: 'twice', on: { start: { actions: poll } } });
      expect(() => walk(chart, 'start', 'start')).toThrow(
        '[FL212] Chart "twice", in state "{}" on event "start", raises "poll" with a delay while an earlier such event is still pending. XState would deliver both.\n' +
          `  Fix: give it an id, and cancel it first: [cancel('poll'), raise({ type: 'poll' }, { delay, id: 'poll' })].`,
      );
    },
  );

  it("aren't duplicated when an active state is entered again", () => {
    // The chart's history is empty, so it leads to `on`, the source of the transition.
    const chart = (reenter: boolean) =>
      createMachine({
        id: 'back',
        initial: 'on',
        states: {
          on: { after: { 5: {} }, on: { back: { target: 'past', reenter } } },
          past: { type: 'history' },
        },
      });
    expect(() => walk(chart(false), 'back')).toThrow(
      '[FL212] Chart "back", in state "on" on event "back", starts the timer "xstate.after.5.back.on" again without leaving its state, and XState would let both fire.\n' +
        '  Fix: add "reenter: true" to the transition, so that it leaves the state first.',
    );
    expect(walk(chart(true), 'back').next.timers).toHaveLength(1);
  });

  it('can be restarted after being canceled', () => {
    const again = [cancel('poll'), raise({ type: 'poll' }, { delay: 30, id: 'poll' })];
    const chart = createMachine({ id: 'again', on: { start: { actions: again } } });
    expect(walk(chart, 'start', 'start').next.timers).toHaveLength(1);
  });

  it.each([[-1], [NaN], [Infinity], [undefined]])("can't have the delay %s", (delay) => {
    const chart = createMachine(
      { id: 'odd', after: { pause: {} } },
      { delays: { pause: () => delay as number } },
    );
    expect(() => walk(chart)).toThrow(
      `[FL212] Chart "odd", while starting, starts a timer with the invalid delay ${String(delay)}.\n` +
        (delay === Infinity
          ? '  Fix: cap the delay where it grows, as in Math.min(2 * delay, 30_000).'
          : '  Fix: use a number of 0 or more as the delay.'),
    );
  });

  it('can have the delay 0, but raising without a delay starts none', () => {
    const chart = createMachine({ id: 'now', after: { 0: {} }, entry: raise({ type: 'x' }) });
    expect(walk(chart).next.timers.map(({ delay }) => delay)).toEqual([0]);
  });
});

describe('emitted events', () => {
  it('are listed in order, those with an address and others', () => {
    const chart = createMachine({
      id: 'emitter',
      entry: [emit({ type: 'a', to: 'p1' }), emit({ type: 'b' }), log('nobody listens')],
    });
    expect(emittedBy(walk(chart))).toEqual([{ type: 'a', to: 'p1' }, { type: 'b' }]);
  });

  it.each([
    [undefined, 'undefined'],
    [3, '3'],
    [{ id: 'p1' }, '{"id":"p1"}'],
  ])("can't be sent to %j", (to, shown) => {
    const chart = createMachine({ id: 'lost', entry: emit({ type: 'a', to }) });
    expect(() => walk(chart)).toThrow(
      `[FL201] Chart "lost", while starting, sends "a" to ${shown}, which is not a process.\n` +
        '  Fix: give the name of a process, such as "participant1".',
    );
  });

  it('are events', () => {
    const chart = createMachine({ id: 'mute', entry: emit(() => undefined as never) });
    expect(() => walk(chart)).toThrow(
      '[FL202] Chart "mute" emits undefined, which is not an event.\n' +
        '  Fix: give emit() or send() an object with a type: { type: "voteYes" }.',
    );
  });

  it('contain plain data and are frozen', () => {
    const list = [1];
    const chart = createMachine({ id: 'data', entry: emit({ type: 'a', list }) });
    walk(chart);
    expect(Object.isFrozen(list)).toBe(true);
    const odd = createMachine({ id: 'odd', entry: emit({ type: 'a', votes: new Set() }) });
    expect(() => walk(odd)).toThrow(
      '[FL202] The value at votes in the event "a" that chart "odd" emits is an instance of Set, which JSON does not keep.',
    );
  });
});

/** The step when the only running timer fires. */
function fire(chart: AnyStateMachine, { next }: LocalStep): LocalStep {
  const [timer] = next.timers;
  if (timer === undefined) throw new Error('No timer runs.');
  return stepperOf(chart).step(next, { kind: 'timer', id: timer.id });
}

function emittedBy({ emissions }: LocalStep) {
  return emissions.map(({ event }) => event);
}
