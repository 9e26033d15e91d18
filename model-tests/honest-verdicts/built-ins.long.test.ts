// Built-ins with which a user's code could read the real clock, or keep values outside a state.
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { checkSync, defineProtocol, program, role } from '../../src/index.ts';
import { expectEveryInterleaving, expectNoViolation } from '../../src/testing/index.ts';

interface Context {
  readonly owners: Map<string, number>;
  readonly owner: unknown;
}

/** Checks a chart that stores the result of a function as its owner. */
function checkOwner(read: (context: Context) => unknown) {
  const chart = createMachine({
    types: { context: {} as Context },
    context: () => ({ owners: new Map([['known', 1]]), owner: 0 }),
    on: { claim: { actions: assign({ owner: ({ context }) => read(context) }) } },
  });
  const roles = () => ({ server: role(chart, { stimuli: ['claim'] }) });
  return checkSync(defineProtocol({ id: 'owner', roles }));
}

describe('A chart', () => {
  it.each<[string, (context: Context) => unknown]>([
    ['getOrInsert', ({ owners }) => owners.getOrInsert('new', 2)],
    ['getOrInsertComputed', ({ owners }) => owners.getOrInsertComputed('new', () => 2)],
  ])("can't add to a Map of its context with %s", (_, read) => {
    expect(() => checkOwner(read)).toThrow('[FL207]');
  });

  it('may read a known key with getOrInsert', () => {
    expect(checkOwner(({ owners }) => owners.getOrInsert('known', 2)).distinctStates).toBe(2);
  });

  it.each<[string, () => unknown]>([
    ['Temporal.Duration.from(text)', () => Temporal.Duration.from({ seconds: 1 })],
    ['[...iterator]', () => [1, 2].values().map((one) => one + 1)],
  ])('is told to use %s for an object without properties', (fix, read) => {
    expect(() => checkOwner(read)).toThrow(fix);
  });

  const saved = sessionStorage;
  it.each<[string, () => unknown]>([
    ['a method', () => sessionStorage.getItem('owner')],
    ['a property', () => void (sessionStorage.owner ??= 'ada')],
    ['Object.hasOwn', () => Object.hasOwn(sessionStorage, 'owner')],
    ['a variable of its module', () => saved.getItem('owner')],
  ])("can't use sessionStorage through %s", (_, read) => {
    expect(() => checkOwner(read)).toThrow(/FL214.*keeps values outside/s);
    expect(sessionStorage.getItem('owner')).toBe(null);
  });
});

describe.each<[string, () => number]>([
  ['instant', () => Temporal.Now.instant().epochMilliseconds],
  ['zonedDateTimeISO', () => Temporal.Now.zonedDateTimeISO('Asia/Tokyo').epochMilliseconds],
  [
    'plainDateTimeISO',
    () => Temporal.Now.plainDateTimeISO('UTC').toZonedDateTime('UTC').epochMilliseconds,
  ],
])('Temporal.Now.%s', (_, now) => {
  it('shows the time of a program', async () => {
    const holder = program(() => {
      const until = now() + 3_000_000;
      let hasExpired = false;
      setTimeout(() => (hasExpired = now() > until), 3_600_000);
      return { receive: () => undefined, state: () => ({ hasExpired }) };
    });
    const protocol = defineProtocol({
      id: 'lease',
      roles: () => ({ holder }),
      properties: ({ invariant }) => ({
        isValid: invariant(
          'the lease is valid',
          (view) => !view.all('holder')[0]!.context.hasExpired,
        ),
      }),
    });
    await expect(expectNoViolation(protocol, { runs: 5, seed: 1 })).rejects.toThrow('isValid');
  });

  it('shows the time of a race test, and the real time afterward', async () => {
    const waits = new Set<number>();
    await expectEveryInterleaving(
      ({ run }) =>
        run('sleeper', async () => {
          const before = now();
          await sleep(3_600_000);
          waits.add(Math.round((now() - before) / 60_000));
        }),
      { runs: 10 },
    );
    expect([...waits]).toEqual([60]);
    const before = Date.now();
    const time = now();
    expect([before <= time, time <= Date.now()]).toEqual([true, true]);
  });
});

it("A program's immediate can clear a later one", async () => {
  const node = program(() => {
    let hasRun = false;
    setImmediate(() => clearImmediate(later));
    const later = setImmediate(() => (hasRun = true));
    return { receive: () => undefined, state: () => ({ hasRun }), stimuli: { idle() {} } };
  });
  const protocol = defineProtocol({
    id: 'immediates',
    roles: () => ({ node }),
    properties: ({ invariant }) => ({
      isCleared: invariant('it never runs', (view) => !view.all('node')[0]!.context.hasRun),
    }),
  });
  await expect(expectNoViolation(protocol, { runs: 10, seed: 1 })).resolves.not.toThrow();
});
