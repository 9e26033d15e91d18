import * as fc from 'fast-check';

export type MessageType = 'a' | 'b';
export type TimerName = 'soon' | 'late' | 'whole';

/** What a step of a process does, in order. */
export type Action =
  | { readonly kind: 'send'; readonly type: MessageType; readonly to: number }
  /** Adds 1 to the counter, modulo 3. */
  | { readonly kind: 'count' };

/**
 * What a process does in one of its states. It stays there if `to` is undefined, and enters its own
 * state again.
 */
export interface Rule {
  readonly in: number;
  readonly on: MessageType | 'go' | 'soon' | 'late';
  readonly to: number | undefined;
  readonly actions: readonly Action[];
}

/** A process with three states and a counter. */
export interface ProcessSketch {
  readonly rules: readonly Rule[];
  /** What its first step does. */
  readonly opening: readonly Action[];
  /** A timer that starts with the process, whatever its state. */
  readonly whole: { readonly delay: number; readonly actions: readonly Action[] } | undefined;
  /** Whether the counter survives crashes. */
  readonly isDurable: boolean;
  /** Whether the last state is final. */
  readonly ends: boolean;
  /** The processes that the timer `soon` waits for. */
  readonly awaits: readonly number[];
}

export interface BudgetSketch {
  readonly max: number | 'unbounded';
  readonly maxEach?: number;
  readonly processes?: readonly number[];
}

export type Shape = 'isolated' | 'halves' | 'oneWay' | 'bridge' | readonly (readonly number[])[];

/** A random protocol as plain data. */
export interface Sketch {
  readonly processes: readonly ProcessSketch[];
  readonly order: 'unordered' | 'fifo' | 'set';
  readonly delivery?: 'keeps';
  readonly ignored?: 'deferred';
  readonly drop?: BudgetSketch;
  readonly duplicate?: BudgetSketch;
  readonly reorder?: BudgetSketch;
  readonly crash?: BudgetSketch & {
    readonly restart: boolean;
    readonly atOnce?: number;
    readonly amnesia?: number;
    readonly cutsBroadcast: boolean;
  };
  readonly pause?: BudgetSketch;
  readonly partition?: {
    readonly max: number | 'unbounded';
    readonly shapes: readonly Shape[];
    readonly processes?: readonly number[];
    readonly messages: 'held' | 'dropped';
    readonly heal: boolean;
  };
  readonly drift?: {
    readonly max: number | 'unbounded';
    readonly processes?: readonly number[];
    readonly ticks: number;
  };
  readonly total?: number;
  readonly timeouts: 'nondeterministic' | 'accurate' | 'timed';
  readonly delayMax?: number;
  /** States with more messages in flight are not explored further. */
  readonly messagesMax: number;
  /** A state that a process has to reach. */
  readonly goal: { readonly process: number; readonly at: number };
}

const index = fc.nat({ max: 2 });
const maximum = fc.constantFrom<number | 'unbounded'>(1, 1, 2, 'unbounded');
const scope = fc.constantFrom([0], [1], [0, 1]);

const budget: fc.Arbitrary<BudgetSketch> = fc.oneof(
  { weight: 3, arbitrary: fc.record({ max: maximum }) },
  fc.record({ max: maximum, maxEach: fc.constant(1), processes: scope }, { requiredKeys: ['max'] }),
);

const action: fc.Arbitrary<Action> = fc.oneof(
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constant('send' as const),
      type: fc.constantFrom<MessageType>('a', 'b'),
      to: index,
    }),
  },
  fc.constant({ kind: 'count' } as const),
);

const rule: fc.Arbitrary<Rule> = fc.record({
  in: index,
  on: fc.constantFrom('a', 'a', 'b', 'go', 'soon', 'soon', 'late'),
  to: fc.option(index, { nil: undefined }),
  actions: fc.array(action, { maxLength: 3 }),
});

const processSketch: fc.Arbitrary<ProcessSketch> = fc.record({
  rules: fc.array(rule, { minLength: 2, maxLength: 5 }),
  opening: fc.array(action, { maxLength: 2 }),
  whole: fc.option(
    fc.record({
      delay: fc.integer({ min: 1, max: 4 }),
      actions: fc.array(action, { minLength: 1, maxLength: 2 }),
    }),
    { nil: undefined, freq: 1 },
  ),
  isDurable: fc.boolean(),
  ends: fc.boolean(),
  awaits: fc.subarray([0, 1, 2]),
});

const crash = fc
  .tuple(
    budget,
    fc.record(
      {
        restart: fc.boolean(),
        cutsBroadcast: fc.boolean(),
        atOnce: fc.constant(1),
        amnesia: fc.constant(1),
      },
      { requiredKeys: ['restart', 'cutsBroadcast'] },
    ),
  )
  .map(([limits, { amnesia, ...rest }]) => ({
    ...limits,
    ...rest,
    ...(rest.restart && amnesia !== undefined && { amnesia }),
  }));

const partition = fc.record(
  {
    max: maximum,
    shapes: fc.uniqueArray(
      fc.constantFrom<Shape>('isolated', 'halves', 'oneWay', 'bridge', [[0], [1]]),
      { minLength: 1, maxLength: 2 },
    ),
    processes: scope,
    messages: fc.constantFrom('held', 'dropped'),
    heal: fc.boolean(),
  },
  { requiredKeys: ['max', 'shapes', 'messages', 'heal'] },
);

const network = fc.constantFrom<Pick<Sketch, 'order' | 'delivery' | 'ignored'>>(
  { order: 'unordered' },
  { order: 'unordered' },
  { order: 'fifo' },
  { order: 'fifo' },
  { order: 'set' },
  { order: 'set' },
  { order: 'set', delivery: 'keeps' },
  { order: 'unordered', ignored: 'deferred' },
);

/**
 * Small random protocols with random failures: one to three kinds at a time, as they meet in
 * practice.
 */
export const anySketch: fc.Arbitrary<Sketch> = fc
  .record(
    {
      processes: fc.oneof(
        { weight: 2, arbitrary: fc.array(processSketch, { minLength: 2, maxLength: 2 }) },
        fc.array(processSketch, { minLength: 3, maxLength: 3 }),
      ),
      network,
      timeouts: fc.constantFrom('nondeterministic', 'accurate', 'timed', 'timed'),
      kinds: fc.subarray(
        ['drop', 'duplicate', 'reorder', 'crash', 'pause', 'partition', 'drift'] as const,
        { minLength: 1, maxLength: 3 },
      ),
      faults: fc.record({
        drop: budget,
        duplicate: budget,
        reorder: budget,
        crash,
        pause: budget,
        partition,
        drift: fc.record(
          { ticks: fc.constant(1), max: maximum, processes: scope },
          { requiredKeys: ['ticks', 'max'] },
        ),
      }),
      total: fc.constantFrom(1, 2),
      delayMax: fc.nat({ max: 2 }),
      messagesMax: fc.constantFrom(0, 1),
      goal: fc.record({ process: fc.constantFrom(0, 1), at: fc.constantFrom(1, 1, 2) }),
    },
    {
      requiredKeys: ['processes', 'network', 'timeouts', 'kinds', 'faults', 'messagesMax', 'goal'],
    },
  )
  .map(({ processes, network: net, kinds, faults, delayMax, total, ...rest }): Sketch => {
    const { length } = processes;
    const chosen = new Set<string>(kinds);
    const hasSoon = processes.some(({ rules, ends }) =>
      rules.some((one) => one.on === 'soon' && !(ends && one.in === 2)),
    );
    if (net.order !== 'fifo') chosen.delete('reorder');
    if (rest.timeouts !== 'timed') chosen.delete('drift');
    if (net.delivery === 'keeps') for (const kind of ['drop', 'duplicate']) chosen.delete(kind);
    const waits = net.delivery !== undefined || net.ignored !== undefined;
    const allowed = Object.fromEntries(Object.entries(faults).filter(([kind]) => chosen.has(kind)));
    const inRange = (actions: readonly Action[]) =>
      actions.map((each) => (each.kind === 'send' ? { ...each, to: each.to % length } : each));
    const first = processes.flatMap(({ opening }) => opening.filter(({ kind }) => kind === 'send'));
    return {
      ...rest,
      messagesMax: Math.max(2, first.length + rest.messagesMax),
      ...net,
      ...allowed,
      ...(rest.timeouts === 'accurate' && !hasSoon && { timeouts: 'nondeterministic' }),
      ...(net.delivery === 'keeps' &&
        chosen.has('partition') && { partition: { ...faults.partition, messages: 'held' } }),
      ...(rest.timeouts === 'timed' && !waits && delayMax !== undefined && { delayMax }),
      ...(total !== undefined && chosen.size > 0 && { total }),
      processes: processes.map((each) => ({
        ...each,
        rules: each.rules
          .filter(
            (one, at) => each.rules.findIndex((o) => o.in === one.in && o.on === one.on) === at,
          )
          .filter((one) => !each.ends || one.in !== 2)
          // A transition without target and actions forbids its event.
          .map((one) => ({
            ...one,
            to: one.actions.length === 0 ? (one.to ?? one.in) : one.to,
            actions: inRange(one.actions),
          })),
        opening: inRange(each.opening),
        whole: each.whole && { ...each.whole, actions: inRange(each.whole.actions) },
        awaits: each.awaits.filter((awaited) => awaited < length),
      })),
    };
  });
