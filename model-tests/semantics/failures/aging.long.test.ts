import {
  check,
  checkJson,
  checkSync,
  checkText,
  defineProtocol,
  monitor,
  plainPalette,
  replayTrace,
  reply,
  role,
  send,
  shortenTrace,
  strong,
  traceFromJson,
  traceToJson,
  weak,
  type CheckOptions,
  type CheckResult,
  type Protocol,
} from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit } from 'xstate';
import { table } from '../../../specs/servers/table/role.ts';
import { startTime } from '../../../src/protocol/clock-time.ts';
import type { View } from '../../../src/protocol/view.ts';
import { expectHolds } from '../../../src/testing/index.ts';
import { linkToTrace, traceOfLink } from '../../../src/traces/files/trace-link.ts';
import { checkWithoutZones } from '../../support/without-zones.ts';
import { verdictOrOffer } from '../../support/established.ts';

type Given = { context: Record<string, number>; event: Record<string, number> };
type Fields = Partial<Parameters<typeof defineProtocol>[0]>;

const time = { timeouts: 'timed', tick: 1000 } as const;
const chart = (config: object) => createMachine(config as never);
const protocolWith = (fields: Fields): Protocol =>
  defineProtocol({ id: 'aging', time, ...fields } as never);
const isIn =
  (state: string, id = 'p') =>
  (view: View) =>
    view.process(id).matches(state);
const never = (isBad: (view: View) => boolean): Fields => ({
  properties: ({ invariant }) => ({ fine: invariant('fine', (view) => !isBad(view)) }),
});

/** The result as the command has it. */
const checked = (protocol: Protocol, options: CheckOptions = {}) =>
  checkWithoutZones(protocol, options);
const textOf = (result: CheckResult) =>
  checkText(result, { columns: 400, unicode: true, palette: plainPalette, seconds: 0 });
/** Without zones, a behavior that never ends may rest on samples, and is then only shown. */
const traceOf = ({ properties }: CheckResult) =>
  properties.flatMap(({ trace, unconfirmed }) => trace ?? unconfirmed?.trace ?? [])[0]!;
const ticksIn = (result: CheckResult) =>
  traceOf(result).steps.filter(({ action }) => action.kind === 'tick').length;

/** `go` stores `since`, and `look` leads to `z` if the guard holds. */
function looking(
  guard: (given: Given) => boolean,
  since: () => unknown = () => Date.now(),
  fields: Fields = {},
) {
  const states = {
    a: { on: { go: 'b' } },
    b: { entry: assign({ since }), on: { look: { guard, target: 'z' } } },
    z: {},
  };
  return protocolWith({
    roles: () => ({
      p: role(chart({ context: { since: 0 }, initial: 'a', states }), {
        stimuli: ['go', 'look'],
      } as never),
    }),
    properties: ({ invariant }) => ({
      early: invariant('p is never in z', (view) => !isIn('z')(view)),
    }),
    ...fields,
  });
}

const ageOf = ({ context }: Given) => Date.now() - context.since!;

/**
 * `go` stores three times in turn. Then `look` leads to `z` if the gaps between them and the
 * present are bad, in ticks.
 */
function stamping(isBad: (gaps: number[]) => boolean) {
  const stamp = (key: string, target: string) => ({
    on: { go: { target, actions: assign({ [key]: () => Date.now() }) } },
  });
  const guard = ({ context: { a, b, c } }: Given) =>
    isBad([b! - a!, c! - b!, Date.now() - c!].map((ms) => ms / 1000));
  const look = { on: { look: { guard, target: 'z' } } };
  const states = { a: stamp('a', 'b'), b: stamp('b', 'c'), c: stamp('c', 'd'), d: look, z: {} };
  const machine = chart({ context: { a: 0, b: 0, c: 0 }, initial: 'a', states });
  const roles = () => ({ p: role(machine, { stimuli: ['go', 'look'] } as never) });
  return looking(() => false, undefined, { roles });
}

describe('A bug that needs an old time', () => {
  it.each<[string, () => unknown, (since: never) => number]>([
    ['milliseconds', () => Date.now(), (since) => since],
    ['seconds', () => Math.floor(Date.now() / 1000), (since) => 1000 * since],
    ['digits', () => String(Date.now()), Number],
    ['a Date', () => new Date(), (since: Date) => since.getTime()],
    ['ISO text', () => new Date().toISOString(), Date.parse],
    [
      'a Map',
      () => new Map([['at', Date.now()]]),
      (since: Map<string, number>) => since.get('at')!,
    ],
  ])('is found in %s, and its trace has times after T', (_, write, read) => {
    const isOld = ({ context }: Given) => Date.now() - read(context.since as never) >= 150_000;
    const result = checked(looking(isOld, write));
    expect(result).toMatchObject({ verdict: 'violated', aging: { exactAgeMs: 149_000 } });
    expect(ticksIn(result)).toBe(150);
    expect(textOf(result)).toContain('T+0');
    expect(textOf(result)).not.toMatch(/1350000|2012-/);
  });

  it.each([
    [41, 41],
    [300, 340],
  ])('is found in the window from %i to %i ticks', (from, to) => {
    const isInside = (given: Given) => ageOf(given) >= 1000 * from && ageOf(given) <= 1000 * to;
    expect(ticksIn(checked(looking(isInside)))).toBe(from);
  });

  it('is found in a window that a flag opens later', () => {
    const isInside = (given: Given) =>
      given.context.isRevoked === 1 && ageOf(given) >= 30_000 && ageOf(given) < 60_000;
    const machine = chart({
      context: () => ({ since: Date.now(), isRevoked: 0 }),
      on: { revoke: { actions: assign({ isRevoked: 1 }) } },
      initial: 'a',
      states: { a: { on: { look: { guard: isInside, target: 'z' } } }, z: {} },
    });
    const roles = () => ({ p: role(machine, { stimuli: ['look', 'revoke'] } as never) });
    expect(ticksIn(checked(looking(() => false, undefined, { roles })))).toBe(30);
  });

  it.each<[string, (gaps: number[]) => boolean, number]>([
    ['two long gaps', ([first, second]) => first! >= 3 && second! >= 3, 6],
    ['three long gaps', (gaps) => gaps.every((gap) => gap >= 2), 6],
    ['two long gaps around a short one', ([a, b, c]) => a! >= 4 && b === 1 && c! >= 4, 9],
    ['a window beside a long gap', ([first, , last]) => first! >= 4 && last === 5, 9],
  ])('is found if it needs %s', (_, isBad, ticks) => {
    expect(ticksIn(checked(stamping(isBad)))).toBe(ticks);
  });

  it('is found between two ticks that agree, and between two stored times', () => {
    const isBetween = (ticks: number) => ticks > 2 && ticks < 3;
    for (const protocol of [
      looking((given) => isBetween(ageOf(given) / 1000)),
      stamping(([first]) => isBetween(first!)),
    ]) {
      const result = checked(protocol);
      expect([traceOf(result).model.time.tick, ticksIn(result)]).toEqual([500, 5]);
    }
  });

  it('is found in seconds with a shorter tick', () => {
    const seconds = () => Math.floor(Date.now() / 1000);
    const protocol = looking(({ context }) => seconds() - context.since! >= 6, seconds, {
      time: { ...time, tick: 500 },
    });
    // The first second may be almost over.
    expect(ticksIn(checked(protocol))).toBe(12);
  });

  it('is found by a property, and by a monitor', () => {
    const isFresh = (view: View) =>
      !isIn('b')(view) || view.now - (view.process('p').context.since as number) < 30_000;
    const byProperty = looking(() => false, undefined, {
      properties: ({ invariant }) => ({ fresh: invariant('fresh', isFresh) }),
    });
    expect(ticksIn(checked(byProperty))).toBe(30);

    const isLate = ({ context, event }: Given) =>
      context.last! > 0 && event.at! - context.last! >= 25_000;
    const watcher = chart({
      context: { last: 0 },
      initial: 'fine',
      states: {
        fine: {
          on: {
            beat: [
              { guard: isLate, target: 'late' },
              { actions: assign({ last: ({ event }: Given) => event.at! }) },
            ],
          },
        },
        late: { tags: 'violation' },
      },
    });
    const beating = chart({
      on: { go: { actions: emit(() => ({ type: 'beat', at: Date.now() })) } },
    });
    const byMonitor = protocolWith({
      roles: () => ({ p: role(beating, { stimuli: ['go'] } as never) }),
      monitors: { steady: monitor('the beats are steady', watcher) },
    });
    expect(ticksIn(checked(byMonitor))).toBe(25);
  });

  it.each([2, 120])('is found in a restart that reads a durable time of %i ticks', (ticks) => {
    const machine = chart({
      context: ({ input }: { input?: { recovered?: object } }) => ({
        since: Date.now(),
        ...input?.recovered,
      }),
      initial: 'a',
      states: {
        a: { always: { guard: (given: Given) => ageOf(given) >= 1000 * ticks, target: 'z' } },
        z: {},
      },
    });
    const protocol = looking(() => false, undefined, {
      roles: () => ({ p: role(machine, { durable: ['since'] } as never) }),
      faults: { crash: { max: 1, restart: true } },
    });
    expect(ticksIn(checked(protocol))).toBe(ticks);
  });
});

describe('A call that reads more with an older time', () => {
  const age = (view: View) => view.now - (view.process('p').context.since as number);
  const isOpen = isIn('open', 'gate');
  /** `p` has a time from the start, and another process can open a gate. */
  const gated = (fields: Fields) =>
    protocolWith({
      roles: () => ({
        p: role(chart({ context: () => ({ since: Date.now() }) })),
        gate: role(
          chart({
            initial: 'shut',
            states: { shut: { after: { 2000: 'open' } }, open: {}, broken: {} },
          }),
        ),
      }),
      ...fields,
    });

  it.each<[string, (view: View) => boolean, number]>([
    ['a threshold', (view) => age(view) >= 6000 && isOpen(view), 6],
    ['a window', (view) => age(view) === 41_000 && isOpen(view), 41],
    [
      'a count',
      (view) => age(view) >= 6000 && view.count('gate', (one) => one.matches('open')) > 0,
      6,
    ],
  ])('finds the bug behind %s', (_, isBad, ticks) => {
    expect(ticksIn(checked(gated(never(isBad))))).toBe(ticks);
  });

  it.each(['one', 'other'])('finds a window that is open only to the sender "%s"', (sender) => {
    const guard = (given: Given & { event: { from?: unknown } }) =>
      String(given.event.from) === sender && ageOf(given) >= 5000 && ageOf(given) < 10_000;
    const p = chart({
      context: () => ({ since: Date.now() }),
      initial: 'a',
      states: { a: { on: { take: { guard, target: 'z' } } }, z: {} },
    });
    const taking = chart({
      initial: 'idle',
      states: { idle: { on: { go: 'asked' } }, asked: { entry: send('p', { type: 'take' }) } },
    });
    const node = role(taking, { stimuli: ['go'] } as never);
    const protocol = protocolWith({
      roles: () => ({ p: role(p), one: node, other: node }),
      ...never(isIn('z')),
      time: { ...time, delayMax: 1 },
    });
    expect(ticksIn(checked(protocol))).toBe(5);
  });

  it('needs no exact ages if the rest is never true', () => {
    const protocol = gated(
      never((view) => age(view) >= 86_400_000 && isIn('broken', 'gate')(view)),
    );
    expect(checked(protocol)).toMatchObject({
      verdict: 'unknown',
      offer: { scope: { grid: { tickMs: 1000 } } },
      aging: { exactAgeMs: 0 },
    });
  });

  it('cuts off states if it is a constraint', () => {
    const constraint = (view: View) => !(age(view) >= 6000 && isOpen(view));
    const protocol = gated({ ...never(isIn('broken', 'gate')), constraint });
    expect(checked(protocol).properties[0]!.scope?.constraint).toBe(true);
  });

  it('is tested although another predicate of its property reads the same data', () => {
    const protocol = gated({
      properties: ({ leadsTo }) => ({
        late: leadsTo('it is answered', {
          whenever: (view) => age(view) >= 0,
          eventually: (view) => age(view) < 6000,
        }),
      }),
    });
    expect(checked(protocol).properties).toMatchObject([
      { verdict: 'unknown', unconfirmed: { trace: { cycle: expect.anything() } } },
    ]);
    expect(checkSync(protocol).verdict).toBe('violated');
  });
});

describe('A window of one tick between the thresholds of two times', () => {
  const isExpired = (view: View, id: string, ms = 90_000) =>
    view.process(id).now - (view.process(id).context.since as number) >= ms;
  /**
   * The server counts a lease from its start, and the holder from the time that `since` returns.
   */
  const granted = (since: (given: Given) => number, fields: Fields = {}, trustedMs = 90_000) =>
    protocolWith({
      roles: () => ({
        server: role(
          chart({
            context: () => ({ since: Date.now() }),
            entry: send('holder', (() => ({ type: 'grant', at: Date.now() })) as never),
          }),
        ),
        holder: role(
          chart({ context: { since: 0 }, on: { grant: { actions: assign({ since }) } } }),
        ),
      }),
      time: { ...time, delayMax: 3 },
      properties: ({ invariant }) => ({
        safe: invariant(
          'the holder gives up first',
          (view) => !isExpired(view, 'server') || isExpired(view, 'holder', trustedMs),
        ),
      }),
      ...fields,
    });
  const sent = ({ event }: Given) => event.at!;
  const crossing: Fields = {
    properties: ({ stepInvariant }) => ({
      lasts: stepInvariant(
        'the lease never expires',
        (before, after) => isExpired(before, 'server') || !isExpired(after, 'server'),
      ),
    }),
  };

  it.each([
    ['a late grant', granted(() => Date.now())],
    ['a margin that is too small', granted(() => Date.now(), {}, 88_000)],
    ['an older time with a longer limit', granted((given) => sent(given) - 1000, {}, 92_000)],
    ['drift', granted(sent, { faults: { drift: { ticks: 1, roles: ['holder'] } } })],
    ['the two states of a tick', granted(sent, crossing)],
  ])('is found for %s', (_, protocol) => {
    expect(ticksIn(checked(protocol))).toBe(90);
  });

  type Lease = { readonly context: { readonly sent: number; readonly since: number } };
  const overdueMs = ({ context }: Lease) => Date.now() - context.sent - 30_000;
  it.each([
    ['stores a duration', Infinity, { overdueMs }],
    ['has an upper limit, too', 30_000, {}],
  ])('is found in a step that %s', (_, overdueMaxMs, stored) => {
    const guard = (given: Lease) =>
      overdueMs(given) >= 0 &&
      overdueMs(given) < overdueMaxMs &&
      Date.now() - given.context.since < 30_000;
    const p = chart({
      initial: 'a',
      states: {
        a: { on: { grant: { target: 'b', actions: assign({ sent, since: () => Date.now() }) } } },
        b: { on: { use: { guard, target: 'z', actions: assign(stored as never) } } },
        z: {},
      },
    });
    const grant = send('p', (() => ({ type: 'grant', at: Date.now() })) as never);
    const protocol = protocolWith({
      roles: () => ({
        server: role(chart({ entry: grant })),
        p: role(p, { stimuli: ['use'] } as never),
      }),
      time: { ...time, delayMax: 2 },
      ...never(isIn('z')),
    });
    expect(ticksIn(checked(protocol))).toBe(30);
  });

  it('is closed by a margin', () => {
    expect(verdictOrOffer(checked(granted(() => Date.now(), {}, 87_000)))).toBe('offered');
  });
});

describe('A message with a time', () => {
  const isFirst = ({ context, event }: Given) => event.at === context.first;
  const ping = send('server', (() => ({ type: 'ping', at: Date.now() })) as never);
  /**
   * After its first ping, `p` has one more ping in flight at a time. Only the answer to the first
   * ping ends that.
   */
  function pinging(answered: string, fields: Fields = {}, fairness?: readonly object[]) {
    const p = chart({
      context: () => ({ first: Date.now() }),
      entry: ping,
      initial: 'resting',
      states: {
        resting: { after: { 1000: 'waiting' }, on: { pong: answered } },
        waiting: { entry: ping, on: { pong: [{ guard: isFirst, target: answered }, 'resting'] } },
        stuck: { after: { 1000: { target: 'stuck', reenter: true } } },
        done: {},
      },
    });
    const pong = reply((({ event }: Given) => ({ type: 'pong', at: event.at })) as never);
    return protocolWith({
      roles: () => ({ p: role(p), server: role(chart({ on: { ping: { actions: pong } } })) }),
      properties: ({ eventually }) => ({
        done: eventually('p is done', isIn('done'), (fairness && { fairness }) as never),
      }),
      ...fields,
    });
  }

  it('does not starve while later ones are delivered', () => {
    expect(verdictOrOffer(checked(pinging('done')))).toBe('offered');
  });

  it('starves at a process that keeps pausing, unless fairness is strong', () => {
    const fields = { faults: { pause: { max: 'unbounded', roles: ['server'] } } } as const;
    const verdicts = [weak, strong].map((fair) => {
      const fairness = [fair('deliver'), weak('timeout'), weak('resume'), strong('tick')];
      const result = checked(pinging('done', fields, fairness));
      return result.properties[0]!.unconfirmed?.trace?.cycle === undefined
        ? verdictOrOffer(result)
        : 'has a cycle';
    });
    expect(verdicts).toEqual(['has a cycle', 'offered']);
  });

  it.each([
    ['a loss', pinging('done', { network: { loss: { max: 1 } } })],
    ['a livelock behind its answer', pinging('stuck')],
  ])('is not left in flight by the counterexample for %s', (_, protocol) => {
    const { steps } = traceOf(checked(protocol));
    expect(JSON.stringify(steps.at(-1)!.state.messages)).not.toContain(String(startTime));
  });
});

/** A row gives a lease from the time in the request. Two nodes ask for it once. */
function leasing({ trustedMs = 10_000, isStrict = false, fields = {} as Fields }) {
  const isFree = ({ context, event }: Given) =>
    isStrict ? event.now! > context.until! : event.now! >= context.until!;
  const row = chart({
    context: { until: 0 },
    on: {
      take: {
        guard: isFree,
        actions: [
          assign({ until: ({ event }: Given) => event.now! + 10_000 }),
          reply({ type: 'taken' } as never),
        ],
      },
    },
  });
  const node = chart({
    context: { askedAt: 0 },
    initial: 'idle',
    states: {
      idle: { on: { go: 'asking' } },
      asking: {
        entry: [
          assign({ askedAt: () => Date.now() }),
          send('row', (() => ({ type: 'take', now: Date.now() })) as never),
        ],
        on: { taken: 'holding' },
      },
      holding: {},
    },
  });
  const trusts = (one: View['processes'][number]) =>
    one.matches('holding') && one.now < (one.context.askedAt as number) + trustedMs;
  return protocolWith({
    roles: () => ({ row: role(row), node: role(node, { count: 2, stimuli: ['go'] } as never) }),
    time: { ...time, tick: 2000, delayMax: 1 },
    properties: ({ invariant }) => ({
      alone: invariant(
        'one node trusts its lease',
        (view) => view.count('node', trusts as never) <= 1,
      ),
    }),
    ...fields,
  });
}

describe('A lease', () => {
  it.each<[string, Fields]>([
    ['with short delays', {}],
    ['with pauses', { faults: { pause: { max: 1 } } }],
    ['whose request can be arbitrarily late', { time: { ...time, tick: 5000 } }],
  ])('holds for all time %s, unless a node trusts it for too long', (_, fields) => {
    expect(verdictOrOffer(checked(leasing({ fields })))).toBe('offered');
    expect(checked(leasing({ fields, trustedMs: 20_000 })).verdict).toBe('violated');
  });

  it('needs a margin of twice the drift', () => {
    const fields = { faults: { drift: { ticks: 1, roles: ['node'] } } };
    expect(checked(leasing({ fields, trustedMs: 8000 })).verdict).toBe('violated');
    expect(verdictOrOffer(checked(leasing({ fields, trustedMs: 6000 })))).toBe('offered');
  });

  it('is checked with half the tick if it compares strictly', () => {
    expect(textOf(checked(leasing({ isStrict: true })))).toContain(
      'Unknown: a complete search found no violation at every 2 seconds of the first',
    );
    // With whole ticks, the row waits one tick longer than it says.
    const result = checked(leasing({ isStrict: true, trustedMs: 12_000 }));
    expect([result.verdict, traceOf(result).model.time.tick]).toEqual(['violated', 1000]);
    expect(textOf(result)).toContain('has ticks of 1000 ms instead of 2000 ms');
  });

  it('is checked at every millisecond if the tick has no other divisor', () => {
    const protocol = looking((given) => ageOf(given) > 0 && ageOf(given) < 5, undefined, {
      time: { ...time, tick: 5 },
    });
    expect(traceOf(checked(protocol)).model.time.tick).toBe(1);
  });

  it('has the counts up to the horizon with the plain search, which also finds the bug', async () => {
    const { distinctStates } = checkSync(leasing({}), { time: { horizon: 12 } });
    const result = await check(leasing({}), { search: 'breadth-first' });
    expect(checkJson(result, { spec: '', seconds: 0 })).toMatchObject({
      verdict: 'holds',
      distinctStates,
      aging: { verdict: 'holds' },
    });
    const late = looking((given) => ageOf(given) >= 150_000);
    expect(checkSync(late, { time: { horizon: 8 } }).verdict).toBe('holds in bounds');
    for (const options of [{}, { search: 'breadth-first' }, { symbolic: true }] as const)
      expect((await check(late, options)).verdict).toBe('violated');
    expect(() => expectHolds(late)).toThrow('does not hold');
  });
});

/** A worker polls for a job, and may crash while it has the job. */
function polling(reclaims: boolean) {
  const claim = () => ({
    type: 'update',
    row: 'job',
    set: { status: 'running', claimedAt: Date.now() },
    where: [
      { status: 'queued' },
      { status: reclaims ? 'running' : 'lost', claimedAt: { lte: Date.now() - 20_000 } },
    ],
  });
  const worker = chart({
    initial: 'idle',
    states: {
      idle: { after: { 1000: 'claiming' } },
      claiming: {
        entry: send('db', claim as never),
        on: {
          changed: [{ guard: ({ event }: Given) => event.count === 1, target: 'done' }, 'idle'],
        },
      },
      done: {},
    },
  });
  const fairness = [weak('deliver'), weak('timeout'), weak('restart'), strong('tick')];
  return protocolWith({
    roles: () => ({ db: table({ job: { status: 'queued', claimedAt: null } }), p: role(worker) }),
    faults: { crash: { max: 1, roles: ['p'], restart: true } },
    time: { ...time, delayMax: 0 },
    properties: ({ eventuallyAlways }) => ({
      works: eventuallyAlways('the worker has the job', isIn('done'), { fairness }),
    }),
  });
}

const stuck = (kind: 'eventually' | 'deadlockFree' | 'alwaysReachable') =>
  looking((given) => ageOf(given) >= 40_000 && ageOf(given) < 0, undefined, {
    properties: (make) => ({
      ends:
        kind === 'deadlockFree'
          ? make.deadlockFree('p ends', { ends: isIn('z') })
          : make[kind](
              'p ends',
              isIn('z'),
              ...(kind === 'eventually' ? [{ fairness: [weak('stimulus'), strong('tick')] }] : []),
            ),
    }),
  });

describe('A behavior that never ends', () => {
  it('is judged on real cycles', () => {
    expect(verdictOrOffer(checked(polling(true)))).toBe('offered');
    const result = checkSync(polling(false));
    // One tick comes before the claim, and one is in the cycle. Nothing waits for the 20 seconds.
    expect([result.verdict, ticksIn(result)]).toEqual(['violated', 2]);
    expect(textOf(result)).toContain('claimedAt=T+1000');
  });

  it.each([
    ['a cycle', polling(false)],
    ['a standstill', stuck('eventually')],
    ['a deadlock', stuck('deadlockFree')],
    ['a trap', stuck('alwaysReachable')],
  ])('in %s is confirmed from a file and from a link', async (_, protocol) => {
    const result = checked(protocol);
    const [property] = result.properties;
    const trace = traceOf(result);
    const file = await traceFromJson(
      JSON.stringify(traceToJson(trace, { spec: 'aging', property })),
    );
    expect(replayTrace(protocol, file).steps).toEqual(trace.steps);
    expect(traceOfLink(protocol, linkToTrace(trace, 'aging')!).violated?.name).toBe(property!.name);
    expect(shortenTrace(trace, property!.name).steps.length).toBeLessThanOrEqual(
      trace.steps.length,
    );
  });

  it('is no longer confirmed once a timeout ends it', async () => {
    const result = checked(stuck('deadlockFree'));
    expect(ticksIn(result)).toBe(0);
    const file = await traceFromJson(
      JSON.stringify(
        traceToJson(traceOf(result), { spec: 'aging', property: result.properties[0] }),
      ),
    );
    const fixed = looking((given) => ageOf(given) >= 40_000, undefined, {
      properties: ({ deadlockFree }) => ({ ends: deadlockFree('p ends', { ends: isIn('z') }) }),
    });
    expect(verdictOrOffer(checked(fixed))).toBe('offered');
    expect(() => replayTrace(fixed, file)).toThrow('is not violated');
  });

  it('need not let a clock drift', () => {
    const protocol = looking(() => false, undefined, {
      faults: { drift: { ticks: 1, max: 1 } },
      properties: ({ eventually }) => ({
        drifts: eventually('a clock drifts', (view) => view.faults.drifts > 0, {
          fairness: [weak('stimulus'), strong('tick')],
        }),
      }),
    });
    expect(checked(protocol).verdict).toBe('violated');
  });
});

describe('A step invariant', () => {
  const since = (view: View) => view.process('p').context.since as number;
  const withStep = (holds: (before: View, after: View) => boolean) =>
    checked(
      looking(() => false, undefined, {
        properties: ({ stepInvariant }) => ({ step: stepInvariant('step', holds) }),
      }),
    );

  it('sees the clock advance in a tick, and no stored time change', () => {
    expect(verdictOrOffer(withStep((before, after) => since(after) >= since(before)))).toBe(
      'offered',
    );
    expect(ticksIn(withStep((before, after) => after.now === before.now))).toBe(1);
    expect(
      ticksIn(
        withStep((before, after) => since(before) === 0 || after.now - since(before) < 20_000),
      ),
    ).toBe(20);
  });
});

describe('Where times cannot age, the verdict names the horizon and the reason', () => {
  const counting = (entry: object) =>
    looking(() => false, undefined, {
      roles: () => ({
        p: role(
          chart({
            context: { since: 0, count: 0 },
            entry: assign({ since: () => Date.now() }),
            initial: 'a',
            states: { a: { entry, after: { 1000: { target: 'a', reenter: true } } }, z: {} },
          }),
        ),
      }),
    });

  it.each([
    [
      'a time in an id',
      looking(
        () => false,
        () => `job-${Date.now()}`,
      ),
      'the step of p on "go" depends on the date itself',
    ],
    [
      'a minute',
      looking(
        () => false,
        () => Math.floor(Date.now() / 60_000),
      ),
      'the step of p on "go" depends on the date itself',
    ],
    [
      'a schedule',
      looking(() => false, undefined, {
        roles: () => ({
          p: role(
            chart({
              context: { isDue: false },
              on: { look: { actions: assign({ isDue: () => new Date().getUTCSeconds() === 37 }) } },
            }),
            { stimuli: ['look'] } as never,
          ),
        }),
        properties: ({ invariant }) => ({
          any: invariant('anything', (view) => view.process('p').context.isDue !== null),
        }),
      }),
      'the step of p on "look" depends on the date itself',
    ],
    [
      'a stored duration',
      counting(assign({ count: ageOf })),
      'the step of p on the timer "1000" tells very old times apart',
    ],
    [
      'a counter',
      counting(assign({ count: ({ context }: Given) => context.count! + 1 })),
      'the search for all time has no end',
    ],
  ])('for %s', (_, protocol, why) => {
    const result = checkWithoutZones(protocol, {}, ['budgets']);
    const horizon = result.aging!.horizon!;
    expect(horizon).toBeGreaterThanOrEqual(32);
    expect(result.properties[0]!.scope).toEqual({
      grid: { tickMs: 1000, untilMs: 1000 * horizon },
    });
    expect(textOf(result)).toContain(`There is no proof, because ${why}`);
    expect(result.offer?.acceptWith).toEqual(['--horizon', String(horizon)]);
  });

  it('and a longer horizon finds the bug', () => {
    const protocol = looking(
      ({ context }) =>
        Date.now() % 20_000 === 0 && Date.now() > Math.max(startTime, context.since!),
    );
    expect(checkSync(protocol, { time: { horizon: 8 } }).verdict).toBe('holds in bounds');
    expect(ticksIn(checkSync(protocol))).toBe(20);
  });

  it('and an error in a late step has its real trace', () => {
    const guard = (given: Given) =>
      ageOf(given) >= 110_000 && (given as unknown as { none: { field: boolean } }).none.field;
    expect(() => checkSync(looking(guard))).toThrow('[FL203]');
  });
});
