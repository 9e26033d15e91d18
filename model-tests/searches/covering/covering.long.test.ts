import {
  checkSync,
  checkText,
  defineProtocol,
  monitor,
  replayTrace,
  reply,
  role,
  send,
  traceToJson,
  weak,
} from '#faultline';
import type { CheckOptions, CheckResult, Protocol } from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit, type AnyEventObject } from 'xstate';
import { aids } from '../../../src/check/aids.ts';
import { BoundedSearch } from '../../../src/searches/covering/bounded.ts';
import { CoveringRun } from '../../../src/searches/covering/covering-run.ts';
import { comparisonsPerSlice } from '../../../src/searches/covering/covering-search.ts';
import { newInference } from '../../../src/engine/system/live-messages.ts';
import { copiesAddedPerRound } from '../../../src/engine/verdict/trace.ts';
import { modelOf } from '../../../src/protocol/model.ts';
import { propertiesFor } from '../../../src/protocol/property.ts';
import { plainPalette } from '../../../src/report/text-layout.ts';
import { inShortTurns } from '../turns/turns-comparison.fixture.ts';
import {
  client,
  countingServer,
  hoarder,
  lamp,
  lateServer,
  protocolOf,
  sending,
  type Seen,
} from './protocols.ts';
import { acceptedBounds, verdictOrOffer } from '../../support/established.ts';

const {
  invariant,
  stepInvariant,
  reachable,
  eventually,
  eventuallyAlways,
  leadsTo,
  deadlockFree,
  alwaysReachable,
} = propertiesFor();
const holding = (test: (view: Seen) => boolean) => test as never;
const countOf = (view: Seen) => view.process('server').context.count!;
const isDone = holding((view) => view.process('client').matches('done'));
const once = invariant(
  'it counts once',
  holding((view) => countOf(view) <= 1),
);
const idempotent = { client, server: countingServer(1) };

function checked(protocol: Protocol, options: CheckOptions = {}): CheckResult {
  return checkSync(protocol, { search: 'auto', ...options });
}

function textOf(result: CheckResult): string {
  return checkText(result, { columns: 1000, unicode: true, palette: plainPalette, seconds: 0 });
}

function coveredBy(protocol: Protocol): CoveringRun {
  const run = new CoveringRun(modelOf(protocol));
  while (run.advance());
  return run;
}

function expectReplayed(
  protocol: Protocol,
  { properties: [property] }: Pick<CheckResult, 'properties'>,
): void {
  const { trace } = property!;
  const replayed = replayTrace(
    protocol,
    traceToJson(trace!, { spec: 'resending', property: property! }),
  );
  expect([replayed.steps.length, replayed.cycle?.start]).toEqual([
    trace!.steps.length,
    trace!.cycle?.start,
  ]);
}

describe('Safety with resends', () => {
  const protocol = protocolOf(idempotent, { properties: () => ({ once }) });

  it.each(['auto', undefined] as const)('holds with the search %s', (search) => {
    const result = checkSync(protocol, { search });
    expect(result).toMatchObject({ verdict: 'holds', ending: 'complete', distinctStates: 3 });
    expect(result.covering).toEqual({ controls: 3, keepsMessages: false });
    expect(textOf(result)).toContain('Holds for any number of repeated messages.');
  });

  it.each([
    { faults: { crash: { max: 2, restart: true, cutsBroadcast: true } } },
    { faults: { partition: { max: 'unbounded', messages: 'dropped' }, pause: { max: 1 } } },
    { network: { order: 'unordered', loss: { max: 2 }, duplication: { max: 2 } } },
    { network: { order: 'unordered', ignored: 'deferred' } },
    { time: { timeouts: 'timed', tick: 500 } },
  ])('holds with %j', (failures) => {
    const grows = stepInvariant('the count only grows or restarts', ((before: Seen, after: Seen) =>
      [0, countOf(before), countOf(before) + 1].includes(countOf(after))) as never);
    const result = checked(
      protocolOf(idempotent, { ...failures, properties: () => ({ once, grows }) }),
    );
    expect(result).toMatchObject({ verdict: 'holds', covering: { keepsMessages: false } });
  });

  it.each([2, 20, 300])(
    'finds a bug that needs %i copies in flight, with no step to spare',
    (copies) => {
      const few = invariant(
        'it counts few',
        holding((view) => countOf(view) < copies),
      );
      const charts = { client: hoarder, server: lateServer(copies) };
      const run = coveredBy(
        protocolOf(charts, {
          network: { order: 'unordered', ignored: 'deferred' },
          properties: () => ({ few }),
        }),
      );
      // One copy is sent at the start, and `begin` takes two steps.
      expect(run.traces.get('few')!.steps).toHaveLength(2 * copies + 1);
    },
  );

  it('repeats a loop inside a loop', () => {
    const relay = createMachine({
      initial: 'none',
      states: {
        none: { on: { request: 'one' } },
        one: { on: { request: 'two' } },
        two: { on: { request: { target: 'none', actions: sending('request', 'last') } } },
      },
    });
    const few = invariant(
      'it counts few',
      holding((view) => view.process('last').context.count! < 7),
    );
    const starter = createMachine({
      initial: 'a',
      states: { a: { on: { act: { target: 'b', actions: sending('begin', 'last') } } }, b: {} },
    });
    const run = coveredBy(
      protocolOf(
        { client, server: relay, last: lateServer(7), starter },
        { properties: () => ({ few }) },
      ),
    );
    expect(run.traces.get('few')!.steps.at(-1)!.state.processes[2]!.context).toEqual({ count: 7 });
  });

  it('reports an error that needs many copies, with its trace', () => {
    const server = lateServer(25, () => {
      throw new Error('full');
    });
    const run = () => coveredBy(protocolOf({ client: hoarder, server }, {}));
    expect(run).toThrow(
      expect.objectContaining({
        trace: expect.objectContaining({
          steps: expect.objectContaining({ length: 50 }) as unknown,
        }) as unknown,
      }),
    );
  });

  it('keeps the messages that a property reads exact', () => {
    const passing = (next: string, initial: string) =>
      createMachine({
        initial,
        states: {
          holding: { on: { act: { target: 'waiting', actions: sending('token', next) } } },
          waiting: { on: { token: 'holding' } },
        },
      });
    const tokens = (view: Seen) =>
      view.inFlight('token').length +
      ['a', 'b'].filter((id) => view.process(id).matches('holding')).length;
    const charts = { ...idempotent, a: passing('b', 'holding'), b: passing('a', 'waiting') };
    const one = invariant(
      'there is one token',
      holding((view) => tokens(view) === 1),
    );
    const ring = protocolOf(charts, { properties: () => ({ one }) });
    expect(checked(ring)).toMatchObject({ verdict: 'holds', distinctStates: 12 });
    expect(checked(ring, { network: { duplication: { max: 1 } } }).verdict).toBe('violated');
  });

  it('counts losses if a property reads them', () => {
    const lossy = reachable(
      'two are lost',
      holding((view) => view.faults.drops === 2),
    );
    const network = { order: 'unordered', loss: { max: 2 } };
    expect(
      coveredBy(protocolOf(idempotent, { network, properties: () => ({ lossy }) })).traces.has(
        'lossy',
      ),
    ).toBe(true);
  });

  it('proves the safety of a monitor', () => {
    const server = createMachine({
      initial: 'new',
      states: {
        new: {
          on: {
            request: {
              target: 'old',
              actions: [emit({ type: 'charged' }), sending('confirm', 'client')],
            },
          },
        },
        old: { on: { request: { actions: sending('confirm', 'client') } } },
      },
    });
    const states = {
      none: { on: { charged: 'one' } },
      one: { on: { charged: 'two' } },
      two: { tags: ['violation'] },
    };
    const monitors = {
      once: monitor('it charges once', createMachine({ initial: 'none', states })),
    };
    expect(checked(protocolOf({ client, server }, { monitors })).verdict).toBe('holds');
  });

  it('holds in bounds within a constraint', () => {
    const few = invariant(
      'it counts few',
      holding((view) => countOf(view) <= 4),
    );
    const rest = { constraint: (view: Seen) => countOf(view) <= 3, properties: () => ({ few }) };
    expect(checked(protocolOf({ client, server: countingServer(Infinity) }, rest)).verdict).toBe(
      'holds in bounds',
    );
  });
});

describe('Where covering is not sound', () => {
  const finite = {
    client: createMachine({ entry: sending('request', 'server') }),
    server: countingServer(1),
    a: lamp,
    b: lamp,
    c: lamp,
    d: lamp,
    e: lamp,
    f: lamp,
    g: lamp,
  };
  const silent = holding((view) => view.messages.length < 5);

  it.each([
    [{ network: { order: 'fifo' } }, 'in a "fifo" network'],
    [{ time: { timeouts: 'timed', delayMax: 1 } }, 'with "delayMax"'],
    [{ constraint: silent }, 'the constraint reads all messages in flight'],
    [
      { properties: () => ({ silent: invariant('few are in flight', silent) }) },
      'the property "silent" reads all messages',
    ],
  ])('it decides nothing, and the full text says why: %#', (rest, reason) => {
    const result = inShortTurns(protocolOf(finite, { properties: () => ({ once }), ...rest }), {}, [
      'covering',
    ]);
    expect(result.searches!.find(({ name }) => name === 'covering')!.decided).toEqual([]);
    expect(textOf(result)).toContain(`The covering search doesn't apply, because ${reason}`);
  });

  it('proves no step invariant that rejects a resend', () => {
    const moves = stepInvariant(
      'each step counts',
      ((before: Seen, after: Seen) =>
        countOf(after) === 1 || before.process('client').matches('done')) as never,
    );
    expect(
      coveredBy(protocolOf(idempotent, { properties: () => ({ moves }) })).decides('moves'),
    ).toBe(false);
  });
});

describe('The run that keeps delivered messages', () => {
  /** Each old request can be traded for its reply, which gives the exact run 2^n bags. */
  function withOldRequests(server: object, properties: object): Protocol {
    const types = Array.from({ length: 16 }, (_, at) => `request${at}`);
    const replies = types.map(
      (type) => [type, { actions: sending(`reply to ${type}`, 'client') }] as const,
    );
    const asking = createMachine({
      context: { last: 0 },
      entry: [...types.map((type) => sending(type, 'server')), sending('order', 'server')],
      on: { '*': { actions: assign({ last: ({ context }) => 1 - context.last }) } },
    });
    const answering = createMachine({ on: Object.fromEntries(replies), ...server } as never);
    return protocolOf({ client: asking, server: answering }, { properties: () => properties });
  }
  const orders = {
    initial: 'none',
    states: { none: { on: { order: 'one' } }, one: { on: { order: 'two' } }, two: {} },
  };
  const isIn = (state: string) => holding((view) => view.process('server').matches(state));

  it('proves, and takes neither its exercised parts nor its premises for real', () => {
    const never = invariant('it never fails', isIn('two'), { when: isIn('two') });
    const result = inShortTurns(withOldRequests(orders, { never }), {}, ['covering']);
    expect(result).toMatchObject({ verdict: 'holds', covering: { keepsMessages: true } });
    expect(result.coverage.complete).toBe(false);
    expect(result.coverage.items).toContainEqual({
      kind: 'state',
      role: 'server',
      name: 'two',
      exercised: false,
    });
    expect(textOf(result)).toContain(
      'premise of never was only found true with duplicated messages',
    );
  });

  it('has no counterexamples and no witnesses', () => {
    const protocol = withOldRequests(orders, {
      twice: reachable('it is ordered twice', isIn('two')),
    });
    const run = new CoveringRun(modelOf(protocol), { keepsMessages: true });
    while (run.advance());
    expect([run.isComplete, run.traces.size, run.result().properties]).toEqual([true, 0, []]);
  });
});

describe('If each message leads to new ones,', () => {
  type Ball = { readonly event: AnyEventObject };

  /**
   * Two processes return `fanOut` balls for each one, without changing their states, until a ball
   * has the number `last`. With `resends`, the first ball is served again and again. With `logs`, a
   * third process remembers the number of a returned ball.
   */
  function rally({ fanOut = 1, last = -1, resends = false, logs = false }) {
    const returned = Array.from({ length: fanOut }, (_, index) =>
      reply(({ event }: Ball) => ({ type: 'ball', n: fanOut * Number(event.n) + index + 1 })),
    );
    const noted = send('logger', ({ event }: Ball) => ({ type: 'note', n: Number(event.n) }));
    const ball = [
      { guard: ({ event }: Ball) => event.n === last, target: 'over' },
      { actions: logs ? [...returned, noted] : returned },
    ];
    const playerWith = (serving: object) =>
      role(
        createMachine({
          initial: 'playing',
          states: { playing: { on: { ball }, ...serving }, over: {} },
        } as never),
      );
    const first = playerWith({
      entry: send('second', { type: 'ball', n: 0 }),
      after: resends ? { 1000: { target: 'playing', reenter: true } } : {},
    });
    const logger = createMachine({
      context: { n: -1 },
      on: { note: { actions: assign({ n: ({ event }: Ball) => Number(event.n) }) } },
    });
    const protocol = defineProtocol({
      id: 'rally',
      roles: () => ({ first, second: playerWith({}), logger: role(logger) }),
      properties: {
        goesOn: invariant(
          'it goes on',
          holding((view) => !['first', 'second'].some((id) => view.process(id).matches('over'))),
        ),
      },
    });
    return new CoveringRun(modelOf(protocol), { keepsMessages: !resends });
  }

  it.each([
    { fanOut: 1, last: 450 },
    { fanOut: 2, last: 1500 },
  ])('a search still finds the last one: %j', (shape) => {
    const run = rally(shape);
    while (run.found.size === 0 && run.advance());
    expect([...run.found]).toEqual(['goesOn']);
  });

  it.each([
    { fanOut: 1, last: 150 },
    { fanOut: 2, last: 1500 },
  ])('a counterexample leads through a saturation that has ended early: %j', (shape) => {
    const run = rally({ ...shape, resends: true });
    while (run.traces.size === 0 && run.advance());
    expect([...run.traces.keys()]).toEqual(['goesOn']);
  });

  it.each([
    { fanOut: 1 },
    { fanOut: 2 },
    { fanOut: 20, resends: true },
    { fanOut: 1, resends: true, logs: true },
  ])('each slice of a search without an end is short: %j', (shape) => {
    const run = rally(shape);
    for (let slice = 0; slice < 3; slice += 1) {
      const before = run.effort;
      expect(run.advance()).toBe(true);
      expect(run.effort.localSteps - before.localSteps).toBeLessThan(4000);
      expect(run.effort.comparisons - before.comparisons).toBeLessThan(4 * comparisonsPerSlice);
    }
  });
});

describe('Liveness, deadlocks and traps with resends', () => {
  const done = eventually('the client finishes', isDone);

  it('get an offer of a bound on copies, and hold in bounds with it', () => {
    const properties = {
      once,
      done,
      free: deadlockFree('it goes on', { ends: isDone }),
      open: alwaysReachable('it can finish', isDone),
    };
    const protocol = protocolOf(idempotent, { properties: () => properties });
    const offered = checked(protocol);
    expect(offered.properties.map(verdictOrOffer)).toEqual([
      'holds',
      'offered',
      'offered',
      'offered',
    ]);
    const result = checked(protocol, acceptedBounds(offered));
    const bound = result.properties[1]!.copiesMax!;
    expect(bound).toBeGreaterThanOrEqual(8);
    expect(result.properties.map(({ verdict }) => verdict)).toEqual([
      'holds',
      ...Array<string>(3).fill('holds in bounds'),
    ]);
    expect(textOf(result)).toContain(
      `Holds with at most ${bound} copies of each message in flight.`,
    );
    expect(textOf(result)).not.toContain('never stops');
  });

  it.each([
    { crash: { max: 1, processes: ['server'] } },
    { crash: { max: 1, processes: ['server'], restart: true } },
    { partition: { max: 1, heal: false } },
  ])('fail if the requests pile up forever with %j', (faults) => {
    const fairness = [weak('deliver'), weak('timeout')];
    const protocol = protocolOf(idempotent, {
      faults,
      properties: () => ({ done: eventually('it finishes', isDone, { fairness }) }),
    });
    const result = checked(protocol);
    expect(result.verdict).toBe('violated');
    expect(copiesAddedPerRound(result.properties[0]!.trace!)).toEqual([
      { type: 'request', from: 'client', to: 'server' },
    ]);
    expect(textOf(result)).toContain(
      'Each round leaves more of these in flight: request to server.',
    );
    expectReplayed(protocol, result);
  });

  it('fail with a closed cycle if the server answers in vain', () => {
    const server = createMachine({ on: { request: { actions: sending('refuse', 'client') } } });
    const protocol = protocolOf({ client, server }, { properties: () => ({ done }) });
    const result = checked(protocol);
    expect([result.verdict, copiesAddedPerRound(result.properties[0]!.trace!)]).toEqual([
      'violated',
      [],
    ]);
    expectReplayed(protocol, result);
  });

  const deferred = { order: 'unordered', ignored: 'deferred' };
  const isFew = (countMax: number) => holding((view) => countOf(view) < countMax);

  it.each([
    ['a deadlock', { free: deadlockFree('it ends with few', { ends: isFew(12) }) }],
    ['a trap', { open: alwaysReachable('it can have few', isFew(12)) }],
  ])('find %s that needs twelve copies', (_, properties) => {
    const charts = { client: hoarder, server: lateServer(12) };
    const protocol = protocolOf(charts, { network: deferred, properties: () => properties });
    const bounded = new BoundedSearch(modelOf(protocol), { inference: newInference(2), aids });
    while (bounded.advance());
    const result = bounded.outcome()!;
    expect(result.properties[0]!.verdict).toBe('violated');
    expectReplayed(protocol, result);
  });

  it.each([
    ['liveness', eventually],
    ['a trap', alwaysReachable],
  ])('do not blame %s on the copies that the bound loses', (_, property) => {
    const burst = createMachine({ entry: [1, 2, 3].map(() => sending('vote', 'counter')) });
    const counter = createMachine({
      context: { votes: 0 },
      on: { vote: { actions: assign({ votes: ({ context }) => context.votes + 1 }) } },
    });
    const all = property(
      'all votes arrive',
      holding((view) => view.process('counter').context.votes === 3),
    );
    const result = checked(
      protocolOf({ ...idempotent, burst, counter }, { properties: () => ({ all }) }),
    );
    expect(verdictOrOffer(result)).toBe('offered');
    expect(result.properties[0]!.copiesMax).toBeGreaterThanOrEqual(3);
  });
});

describe('A bound on copies', () => {
  const deferred = { order: 'unordered', ignored: 'deferred' };

  it.each([
    [
      'at the start',
      'violated',
      { entry: [sending('vote', 'counter'), sending('vote', 'counter')] },
    ],
    [
      'in a later step',
      'unknown',
      {
        initial: 'a',
        states: {
          a: { after: { 1: 'b' } },
          b: { entry: [sending('vote', 'counter'), sending('vote', 'counter')] },
        },
      },
    ],
  ])('passes nothing if every fair behavior exceeds it %s', (_, verdict, config) => {
    const counter = createMachine({
      initial: 'none',
      states: { none: { on: { vote: 'one' } }, one: { on: { vote: 'two' } }, two: {} },
    });
    const settles = eventuallyAlways(
      'it has one vote',
      holding((view) => view.process('counter').matches('one')),
    );
    const protocol = protocolOf(
      { ...idempotent, burst: createMachine(config as never), counter },
      { properties: () => ({ settles }) },
    );
    // It has no work for a second bound.
    const bounded = new BoundedSearch(modelOf(protocol), { inference: newInference(4), aids }, 0);
    while (bounded.advance());
    expect(bounded.outcome()!.properties[0]!.verdict).toBe(verdict);
  });

  const isBelow = (countMax: number) => holding((view) => countOf(view) < countMax);

  it.each([
    ['a trap', 2000, { a: lamp, b: lamp }, alwaysReachable('it can have few', isBelow(2000))],
    ['liveness', 700, { a: lamp, b: lamp, c: lamp }, eventuallyAlways('it has few', isBelow(700))],
  ])('does not pass %s that only a long covering search shows', (_, countMax, others, property) => {
    const charts = { client: hoarder, server: lateServer(countMax), ...others };
    const capped = invariant('it stops counting', isBelow(countMax + 1));
    const protocol = protocolOf(charts, {
      network: deferred,
      properties: () => ({ capped, property }),
    });
    expect(checked(protocol).properties).toMatchObject([
      { verdict: 'holds' },
      { verdict: 'unknown', scope: { copies: expect.any(Number) as number } },
    ]);
  });

  it('passes a protocol that only the loss of a copy would break', () => {
    const pairs = createMachine({
      initial: 'on',
      states: {
        on: {
          entry: [sending('begin', 'server'), sending('end', 'server')],
          on: { act: 'off' },
          after: { 1: { target: 'on', reenter: true } },
        },
        off: {},
      },
    });
    const server = createMachine({
      initial: 'idle',
      states: { idle: { on: { begin: 'busy' } }, busy: { on: { end: 'idle' } } },
    });
    const free = deadlockFree('it ends idle', {
      ends: holding((view) => view.process('server').matches('idle')),
    });
    const protocol = protocolOf(
      { client: pairs, server },
      { network: deferred, properties: () => ({ free }) },
    );
    expect(checked(protocol, acceptedBounds(checked(protocol))).verdict).toBe('holds in bounds');
  });

  it('answers for unbounded copies of a single heartbeat', () => {
    const beater = createMachine({
      initial: 'up',
      states: {
        up: { after: { 1: { target: 'up', reenter: true, actions: sending('beat', 'watcher') } } },
      },
    });
    const watcher = createMachine({
      initial: 'unsure',
      states: { unsure: { on: { beat: 'sure' } }, sure: { after: { 3: 'unsure' } } },
    });
    const trusts = eventually(
      'it trusts',
      holding((view) => view.process('watcher').matches('sure')),
    );
    expect(
      checked(protocolOf({ beater, watcher }, { properties: () => ({ trusts }) })).properties,
    ).toMatchObject([{ verdict: 'unknown', scope: { copies: 64 }, copiesMax: 64 }]);
  });

  it('judges premises that read messages', () => {
    const leading = (whenever: (view: Seen) => boolean) =>
      leadsTo('it finishes', { whenever: holding(whenever), eventually: isDone });
    const properties = {
      // It throws an error in a control without its bag.
      sound: leading(
        (view) => countOf(view) === 1 || (view.inFlight('request')[0] as { to: string }).to !== '',
      ),
      vacuous: leading((view) => countOf(view) === 0 && view.inFlight('confirm').length > 0),
    };
    const text = textOf(checked(protocolOf(idempotent, { properties: () => properties })));
    expect(text.match(/\w+(?= is never true)/g)).toEqual(['vacuous']);
  });
});

describe('The default search of the library', () => {
  it('stops at a violation although the covering search meets an error beyond it', () => {
    const server = lateServer(13, () => {
      throw new Error('full');
    });
    const few = invariant(
      'it counts few',
      holding((view) => countOf(view) < 11),
    );
    const charts = { client: hoarder, server, a: lamp, b: lamp, c: lamp, d: lamp };
    expect(checkSync(protocolOf(charts, { properties: () => ({ few }) }))).toMatchObject({
      verdict: 'violated',
      traces: 'shortest',
    });
  });

  it('has the counts and the trace of the plain search if that finds a bug among infinitely many states', () => {
    const few = invariant(
      'it counts few',
      holding((view) => countOf(view) < 12),
    );
    const protocol = protocolOf(
      { client, server: countingServer(12), a: lamp, b: lamp, c: lamp },
      { properties: () => ({ few }) },
    );
    const findings = ({
      distinctStates,
      generatedStates,
      depth,
      traces,
      searches,
      properties,
    }: CheckResult) => {
      return {
        distinctStates,
        generatedStates,
        depth,
        traces,
        searches,
        steps: properties[0]!.trace!.steps,
      };
    };
    const plain = checkSync(protocol, { search: 'breadth-first' });
    expect(plain.distinctStates).toBeGreaterThan(6000);
    expect(findings(checkSync(protocol))).toEqual(findings(plain));
  });

  it('stays the plain search if many equal messages have an end', () => {
    const burst = createMachine({
      entry: Array.from({ length: 40 }, () => sending('request', 'server')),
    });
    const protocol = protocolOf(
      { client: burst, server: countingServer(1), a: lamp, b: lamp },
      { properties: () => ({ once }) },
    );
    // 41 · 42 / 2 combinations of requests and confirmations, with nine states of the lamps.
    expect(checkSync(protocol)).toMatchObject({ verdict: 'holds', distinctStates: 861 * 9 });
  });
});
