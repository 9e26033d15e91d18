import {
  defineProtocol,
  propertiesFor,
  protocolOfMachine,
  role,
  weak,
  type Protocol,
} from '#faultline';
import * as fc from 'fast-check';
import {
  adapt,
  expectCaught,
  expectConforms,
  expectEveryInterleaving,
  expectHolds,
  expectNever,
  expectNoViolation,
  expectRunsConform,
  liveActor,
  processPaths,
} from 'faultline/testing';
import { expect, vi } from 'vitest';
import { assign, createMachine, emit } from 'xstate';
import { twoPhaseCommitAbstract } from '../../../specs/two-phase-commit-abstract/spec.ts';
import { fails, pathOf, type Ending, type Rows } from './row.ts';

/** Expects a test helper to pass, and to warn with these texts or not at all. */
async function passes(test: () => unknown, ...texts: readonly string[]): Promise<Ending> {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  try {
    await test();
    if (texts.length === 0) expect(warn).not.toHaveBeenCalled();
    for (const text of texts) expect(warn.mock.calls.join()).toContain(text);
  } finally {
    warn.mockRestore();
  }
  return 'passes';
}

const counter = createMachine({
  types: {} as { context: { count: number } },
  context: { count: 0 },
  on: { add: { actions: assign({ count: ({ context }) => context.count + 1 }) } },
});

const roles = () => ({ counter: role(counter, { stimuli: [{ type: 'add' }] }) });
const { invariant, eventually } = propertiesFor<typeof roles>();
const natural = invariant('it is natural', (view) => view.process('counter').context.count >= 0);
const low = invariant('it is low', (view) => view.process('counter').context.count < 2);
// Counting forever never returns to a state, and fairness forbids to stop.
const ends = eventually('it ends', () => false, { fairness: [weak('stimulus')] });

function counting(fields: Partial<Parameters<typeof defineProtocol>[0]>): Protocol {
  return defineProtocol({ id: 'counting', roles, ...fields } as Parameters<
    typeof defineProtocol
  >[0]);
}

const still = counting({ properties: { low }, roles: () => ({ counter: role(counter) }) });
const waiting = counting({
  roles: () => ({
    waiter: role(
      createMachine({ initial: 'on', states: { on: { after: { 5: 'off' } }, off: {} } }),
    ),
  }),
});
const timerless = () => ({ start() {}, receive() {}, fire() {}, crash() {}, look() {} });
const abstract = twoPhaseCommitAbstract;
const tiny = { size: 'tiny' };

/** A door that opens only with a code that no generated payload has. */
function door(initial: 'away' | 'locked') {
  return createMachine({
    types: {} as { events: { type: 'come' } | { type: 'enter'; code: string } },
    initial,
    states: {
      away: { on: { come: 'locked' } },
      locked: {
        on: { enter: { guard: ({ event }) => event.code.length * 3 === 51, target: 'open' } },
      },
      open: { tags: 'unsafe' },
    },
  });
}

/** The rows about the functions of `faultline/testing`. */
export const testingRows: Rows = {
  expectHolds: {
    'every property holds': () =>
      passes(() => expect(expectHolds(abstract, tiny).distinctStates).toBe(288)),
    'there are no properties, no step is possible, or a single machine reaches its limit':
      async () => {
        await passes(() => expectHolds(counting({}), { depthMax: 3 }), 'there are no properties');
        await passes(() => expectHolds(still), 'No step is possible');
        const machine = protocolOfMachine(counter);
        return passes(() => expectHolds(machine, { statesMax: 9 }), 'Only the first 9 states');
      },
    'the verdict is `unknown`': () =>
      fails(() => expectHolds(abstract, { ...tiny, statesMax: 5 }), 'It is not known'),
  },
  expectCaught: {
    'the mutation violates its property': () =>
      passes(() => expectCaught(abstract, 'hasty-commit')),
    'a limit is reached before that': () =>
      fails(() => expectCaught(abstract, 'hasty-commit', { statesMax: 2 }), 'does not violate'),
  },
  expectNoViolation: {
    'all runs are taken without a violation': () =>
      passes(() => expectNoViolation(counting({ properties: { natural } }), { runs: 5, seed: 1 })),
    'no run could judge a liveness property, or there are no properties': async () => {
      const few = { runs: 5, seed: 1 };
      await passes(() => expectNoViolation(counting({}), few), 'has no property');
      const both = counting({ properties: { natural, ends } });
      return passes(() => expectNoViolation(both, few), 'no run could judge ends');
    },
    'fast-check stops early, or `runs` or `stepsMax` is below 1': async () => {
      const protocol = counting({ properties: { natural } });
      await fails(
        () => expectNoViolation(protocol, { runs: 0 }),
        '"runs" of expectNoViolation is 0',
      );
      await fails(() => expectNoViolation(protocol, { stepsMax: -1 }), 'a whole number, 1 or more');
      const endless = () => expectNoViolation(protocol, { runs: 1e9 });
      const broken = () => ({ beforeAll: () => Promise.reject(new Error('no database')) });
      await withPlugin(broken, () => fails(endless, 'no database'));
      const skipAll = () => ({ decorateRun: () => () => new fc.PreconditionFailure() });
      await withPlugin(skipAll, () =>
        fails(() => expectNoViolation(protocol, { runs: 5 }), 'fast-check stopped after'),
      );
      return withPlugin(fc.interruptAfterTimeLimit(20), () =>
        fails(endless, 'fast-check stopped after'),
      );
    },
    'the runs take no step, or can judge no property': async () => {
      await fails(() => expectNoViolation(still, { runs: 5 }), 'no run took a step');
      const live = counting({ properties: { ends } });
      return fails(() => expectNoViolation(live, { runs: 5, seed: 1 }), 'no run could judge ends');
    },
    'a mutation violates another property than the one that it names': () => {
      const mutations = { idle: { says: 'nothing changes', violates: 'natural' } };
      const protocol = counting({ properties: { natural, low }, mutations });
      const options = { mutation: 'idle', runs: 5, seed: 1, save: pathOf('runs') };
      return fails(() => expectNoViolation(protocol, options), 'violates low in 2 steps');
    },
  },
  expectNever: {
    'every state was visited': () => {
      const events = [{ type: 'enter', code: 'x'.repeat(17) }];
      return passes(() => expectNever(door('away'), ({ done }) => done, { events }));
    },
    'payloads were generated, without the declared types': () => {
      const sorter = createMachine({
        types: {} as { context: { lane: string }; events: { type: 'choose'; lane: 'left' } },
        context: { lane: 'none' },
        on: { choose: { actions: assign({ lane: ({ event }) => event.lane }) } },
      });
      const isLeft = () => expectNever(sorter, ({ context }) => context.lane === 'left');
      return passes(isLeft, 'Values for choose were generated without reading your types.');
    },
    'a limit or generated payloads leave out other states than the test asks for': async () => {
      const isNegative = () =>
        expectNever(counter, ({ context }) => context.count < 0, { statesMax: 9 });
      await passes(isNegative, 'Only its first 9 states were visited');
      const isDone = () => expectNever(door('away'), ({ done }) => done);
      return passes(isDone, 'open was not reached with generated payloads');
    },
    'they leave out a state or a tag that it asks for': async () => {
      await fails(
        () => expectNever(door('away'), (state) => state.hasTag('unsafe')),
        'open was not',
      );
      return fails(
        () => expectNever(door('away'), ({ matches }) => matches('open')),
        'open was not reached with generated payloads.\nFix: pass {"events":[{"type":"enter"',
      );
    },
    "no event leaves the initial state, or a part can't be explored": async () => {
      const limited = () =>
        expectNever(counter, ({ context }) => context.count > 0, { statesMax: 1 });
      await fails(limited, 'raise the option "statesMax"');
      const timed = createMachine({ after: { 1: { guard: 'isFree' } } });
      await fails(() => expectNever(timed, () => false), 'was not explored');
      return fails(() => expectNever(door('locked'), ({ done }) => done), 'nothing was checked');
    },
  },
  expectConforms: {
    'every step of the model is repeated': () =>
      passes(async () => {
        const tested = await expectConforms(abstract, { ...tiny, role: 'resourceManager' });
        expect(tested[0]).toMatchObject({ process: 'resourceManager1', steps: 8 });
      }),
    'the model has more states than `statesMax`': () =>
      passes(async () => {
        const tested = await expectConforms(counting({}), { statesMax: 5 });
        expect(tested).toMatchObject([{ complete: false }]);
      }, 'the first 5 states'),
    'no process has the role, or none takes a step': async () => {
      await fails(() => expectConforms(still), 'There is nothing to test');
      return fails(() => expectConforms(abstract, { role: 'resourceManagers' }), 'did you mean');
    },
    "the implementation can't tell its timers": () =>
      passes(async () => {
        const tested = await expectConforms(waiting, { implementation: timerless });
        expect(tested).toMatchObject([{ timersCompared: false }]);
      }, "The timers of waiter weren't compared"),
  },
  expectRunsConform: {
    'no run differs or violates a property': () =>
      passes(async () => {
        const tested = await expectRunsConform(waiting, { runs: 5, seed: 1 });
        expect(tested).toMatchObject({ runs: 5, steps: 5, untaken: { waiter: [] } });
      }),
    "the implementation can't tell its timers": () =>
      passes(async () => {
        const tested = await expectRunsConform(waiting, {
          runs: 5,
          seed: 1,
          implementation: timerless,
        });
        expect(tested.timersCompared).toBe(false);
      }, "The timers of waiter weren't compared"),
    'fast-check stops early, or no implementation takes a step': async () => {
      await fails(() => expectRunsConform(still), 'There is nothing to test');
      return withPlugin(fc.interruptAfterTimeLimit(20), () =>
        fails(() => expectRunsConform(waiting, { runs: 1e9 }), 'fast-check stopped after'),
      );
    },
  },
  processPaths: {
    'the model has more states than `statesMax`': () =>
      passes(async () => {
        const paths = await processPaths(counting({}), { statesMax: 5 });
        expect(paths).toMatchObject([{ complete: false }]);
      }, 'the first 5 states'),
    'no process has the role, or none takes a step': async () => {
      await fails(() => processPaths(counting({}), { statesMax: 1 }), 'raise "statesMax"');
      return fails(() => processPaths(still, { role: 'clock' }), 'the roles are counter');
    },
  },
  adapt: {
    "the chart emits events that aren't messages, and the class has no `look`": () =>
      passes(async () => {
        const info = vi.spyOn(console, 'info').mockImplementation(() => undefined);
        const bell = createMachine({ on: { press: { actions: emit({ type: 'ring' }) } } });
        const roles = () => ({ bell: role(bell, { stimuli: ['press'] }) });
        const implementation = () => adapt(() => ({ receive: () => undefined }));
        await expectConforms(defineProtocol({ id: 'bell', roles }), { implementation });
        expect(info.mock.lastCall?.[0]).toContain("left out: emitted events that aren't messages");
        info.mockRestore();
      }),
  },
  liveActor: {
    'it is the implementation in `expectConforms`': async () => {
      const options = { statesMax: 5, implementation: () => liveActor(createMachine({})) };
      await passes(
        () => fails(() => expectConforms(counting({}), options), 'Its state is'),
        'first 5',
      );
      const same = { ...options, implementation: () => liveActor(counter) };
      return passes(() => expectConforms(counting({}), same), 'first 5');
    },
  },
  expectEveryInterleaving: {
    'no schedule fails': () =>
      passes(async () => {
        const report = vi.fn();
        await expectEveryInterleaving(
          ({ run, store }) => run('writer', () => store<number>('values').set('a', 1)),
          { report },
        );
        expect(report.mock.calls).toMatchObject([[{ isComplete: true }]]);
      }),
  },
};

/**
 * Runs a function with a global plugin of fast-check. Such a plugin can't be uninstalled, so it is
 * then switched off.
 */
async function withPlugin<Value>(
  plugin: fc.Plugin<unknown>,
  work: () => Promise<Value>,
): Promise<Value> {
  let isOn = true;
  fc.installGlobalPlugin((...given: Parameters<typeof plugin>) => (isOn ? plugin(...given) : {}));
  try {
    return await work();
  } finally {
    isOn = false;
  }
}
