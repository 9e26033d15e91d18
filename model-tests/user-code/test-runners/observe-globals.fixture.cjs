// Describes how dates, timers and random numbers behave. The description must not depend on whether
// Faultline is loaded.
const crypto = require('node:crypto');
const timers = require('node:timers');
const { format, inspect, isDeepStrictEqual, promisify } = require('node:util');

const early = new Date(0);

exports.observeGlobals = () => {
  class Day extends Date {}
  const dates = [early, new Date(0), new Day(0), new Date(NaN), structuredClone(early)];
  const places = [
    [globalThis, 'Date'],
    [Date, 'now'],
    [Date.prototype, 'constructor'],
    [Math, 'random'],
    [globalThis, 'setTimeout'],
    [globalThis, 'setInterval'],
    [globalThis, 'setImmediate'],
    [performance, 'now'],
    [process, 'hrtime'],
    [process, 'uptime'],
    [crypto, 'randomUUID'],
    [crypto.webcrypto, 'getRandomValues'],
  ];
  return {
    dates: dates.map((date) => [
      format('%s %O %j', date, date, date, { date }),
      date.constructor === Date,
      date instanceof Date,
      // Recent versions of Node trust a fake date's own `constructor` only if it is the built-in
      // `Date`.
      Object.hasOwn(date, 'constructor') || isDeepStrictEqual(date, early),
    ]),
    functions: places.map(([holder, name]) => {
      const code = holder[name];
      const { value, ...flags } = Object.getOwnPropertyDescriptor(holder, name) ?? {};
      const keys = Reflect.ownKeys(code).map(String);
      return [inspect(code, { depth: 0 }), String(code), code.length, keys, typeof value, flags];
    }),
    subclass: [inspect(Day), String(Day)],
    timers: [
      setTimeout === timers.setTimeout,
      promisify(setTimeout) === timers.promises.setTimeout,
    ],
    isFaked: [Date.now(), Number(new Date())].map((ms) => ms < 1e6),
    isRandom: new Set([Math.random(), Math.random()]).size,
  };
};

/** Runs a check, a program and a race test. Each passes once and fails once. */
exports.runEachKind = async (testing, { defineProtocol, program, role }, { createMachine }) => {
  const assert = require('node:assert');
  const protocolOf = (node) => defineProtocol({ id: 'dates', roles: () => ({ node }) });
  for (const fails of [false, true]) {
    const work = () => {
      assert.equal(format('%s', early, [early]), `${early.toJSON()} [ ${early.toJSON()} ]`);
      if (fails) throw new Error('planted');
      return {};
    };
    const chart = createMachine({
      context: work,
      initial: 'done',
      states: { done: { type: 'final' } },
    });
    const runs = [
      async () => testing.expectHolds(protocolOf(role(chart))),
      () =>
        testing.expectNoViolation(protocolOf(program(() => ({ stimuli: { work } }))), {
          runs: 2,
          seed: 1,
        }),
      () =>
        testing.expectEveryInterleaving(({ run, call }) => run('ada', () => call('work', work)), {
          report() {},
        }),
    ];
    for (const run of runs) await (fails ? assert.rejects(run, /planted/) : run());
  }
};

/**
 * Observes the globals during and after each kind of fake. `mocks` is `vi` or `jest`, and `run` is
 * called under fake timers, too.
 */
exports.observeFakes = async (mocks, expect, run) => {
  const seen = [];
  const observe = () => seen.push(exports.observeGlobals());
  observe();
  mocks.useFakeTimers({ now: 0 });
  const fakeDate = new Date();
  expect(fakeDate).toStrictEqual(early);
  expect(new Date(1)).not.toStrictEqual(early);
  observe();
  await run?.();
  observe();
  mocks.useRealTimers();
  expect({ at: fakeDate }).toStrictEqual({ at: new Date(0) });
  observe();
  const spies = [mocks.spyOn(Date, 'now'), mocks.spyOn(Math, 'random')];
  for (const spy of spies) spy.mockReturnValue(0);
  seen.push(Date.now(), Math.random());
  for (const spy of [...spies, mocks.spyOn(globalThis, 'Date')]) spy.mockRestore();
  await run?.();
  observe();
  return seen;
};
