import { describe, expect, it, vi } from 'vitest';
import { assign, createMachine, enqueueActions, type AnyEventObject } from 'xstate';
import { checkSync } from '../../../src/check/check.ts';
import { walkSync } from '../../../src/check/run-walks.ts';
import { LiveWalk } from '../../../src/testing/programs/live-walk.ts';
import { linearizable } from '../../../src/protocol/linearizable.ts';
import { modelForRuns } from '../../../src/protocol/model.ts';
import { program } from '../../../src/protocol/program.ts';
import { defineProtocol, type Protocol } from '../../../src/protocol/protocol.ts';
import { role } from '../../../src/protocol/role.ts';
import { Random } from '../../../src/base/random.ts';
import { expectNoViolation } from '../../../src/testing/expect-no-violation.ts';
import { services, type Call, type Service } from './histories.fixture.ts';

const atomicFor = ({ object }: Service) =>
  linearizable('calls are atomic', object, {
    called: ({ from, call }: { from: string; call: Call }) => ({ client: from, call }),
    answered: ({ from, answer }: { from: string; answer: unknown }) => ({ client: from, answer }),
  });

/** A log with a large state, whose searches reach the limit after few results. */
const heavyLog: Service = {
  ...services.log,
  object: {
    initial: { items: [], padding: 'x'.repeat(100_000) } as never,
    invoke: ({ items, padding }, call) => {
      const { state, answer } = services.log.object.invoke(items, call);
      return { state: { items: state, padding } as never, answer };
    },
  },
};

const limitText =
  /a history of 13 calls, 12 of them without an answer, has too many possible orders for the limit of 5 million tries; make fewer calls/;

describe('Programs whose calls get no answer', () => {
  /** Takes 20 runs, and doesn't shrink. */
  function walkLive(protocol: Protocol, hasTime = () => true) {
    const random = new Random(1);
    const options = { hasTime, shorten: false, repeatText: String };
    return LiveWalk.with(modelForRuns(protocol, {}), options, async (walk) => {
      for (let seed = 0; seed < 20; seed += 1)
        await walk.runRandomly(seed, () => random.fraction());
      return walk.finish({ seed: 1, ending: 'complete' });
    });
  }

  /** The server ignores a third of the calls, and executes another third without an answer. */
  function flaky(service: Service, forgets: (count: number) => boolean) {
    const server = program(() => {
      let state = service.object.initial;
      let count = 0;
      const receive = (call: Call) => {
        const fate = Math.floor(3 * Math.random());
        if (fate === 0) return null;
        const result = service.object.invoke(state, call);
        if (!forgets((count += 1))) state = result.state;
        return fate === 1 ? null : { answer: result.answer };
      };
      return { receive };
    });
    const client = program(
      ({ request, observe }) => {
        let isBusy = false;
        async function use(n: number) {
          const choices = service.calls(n);
          const call = choices[Math.floor(Math.random() * choices.length)]!;
          isBusy = true;
          observe({ type: 'called', call });
          const reply = await request<{ answer: unknown } | null>('server', call);
          if (reply !== null) observe({ type: 'answered', answer: reply.answer });
          isBusy = false;
        }
        return { stimuli: { use }, accepts: () => !isBusy };
      },
      { count: 2, stimuliMax: 30 },
    );
    const monitors = { atomic: atomicFor(service) };
    return defineProtocol({ id: 'flaky', roles: () => ({ server, client }), monitors });
  }

  it.each(['register', 'counter', 'list', 'queue'] as const)(
    'pass with a correct %s',
    async (name) => {
      vi.spyOn(console, 'log').mockReturnValue();
      const correct = flaky(services[name], () => false);
      await expect(expectNoViolation(correct, { runs: 20, seed: 1 })).resolves.toBeUndefined();
    },
  );

  it('show a write that a register forgets late in a run', async () => {
    const forgetful = flaky(services.register, (count) => count > 15);
    expect((await walkLive(forgetful)).verdict).toBe('violated');
  });

  /** Each run has one wrong answer, after some unanswered calls. */
  function walkWrong(service: Service, counts: readonly number[], hasTime = () => true) {
    const client = program(
      ({ observe }) => ({
        stimuli: {
          use: () => {
            const count = counts[Math.floor(Math.random() * counts.length)]!;
            for (let n = 0; n < count; n += 1)
              observe({ type: 'called', call: { type: 'put', n } });
            observe({ type: 'called', call: { type: 'get' } });
            observe({ type: 'answered', answer: 'wrong' });
          },
        },
      }),
      { stimuliMax: 1 },
    );
    const monitors = { atomic: atomicFor(service) };
    return walkLive(defineProtocol({ id: 'wrong', roles: () => ({ client }), monitors }), hasTime);
  }

  it('are unknown at the limit', async () => {
    const { verdict, properties } = await walkWrong(heavyLog, [12]);
    expect([verdict, properties[0]!.verdict]).toEqual(['unknown', 'unknown']);
    expect(properties[0]!.why).toMatch(limitText);
  });

  it('are unknown when the time is over', async () => {
    const { verdict, properties } = await walkWrong(services.log, [12], () => false);
    expect(verdict).toBe('unknown');
    expect(properties[0]!.why).toContain('too many possible orders for the time that was left');
  });

  it('show a violation in an easier run', async () => {
    expect((await walkWrong(heavyLog, [12, 12, 12, 1])).verdict).toBe('violated');
  });
});

describe('A chart whose calls get no answer', () => {
  const observed = (event: AnyEventObject) => event;

  /**
   * The client puts 12 values without an answer, and then gets a list. With `isLate`, it may first
   * wait, and get a wrong list.
   */
  function protocolWith(service: Service, answer: unknown, isLate = false) {
    const get = (got: unknown) =>
      enqueueActions(({ enqueue }) => {
        enqueue.emit(observed({ type: 'called', call: { type: 'get' } }));
        enqueue.emit(observed({ type: 'answered', answer: got }));
      });
    const chart = createMachine({
      context: { n: 0 },
      initial: 'idle',
      states: {
        idle: { on: { go: 'putting', wait: isLate ? 'waiting' : undefined } },
        putting: {
          on: {
            go: [
              { guard: ({ context }) => context.n === 12, actions: get(answer), target: 'done' },
              {
                actions: enqueueActions(({ context: { n }, enqueue }) => {
                  enqueue.emit(observed({ type: 'called', call: { type: 'put', n } }));
                  enqueue.assign({ n: n + 1 });
                }),
              },
            ],
          },
        },
        waiting: {
          on: {
            go: [
              { guard: ({ context }) => context.n === 20, actions: get([1]), target: 'done' },
              { actions: assign({ n: ({ context }) => context.n + 1 }) },
            ],
          },
        },
        done: {},
      },
    });
    return defineProtocol({
      id: 'puts',
      roles: () => ({ client: role(chart, { stimuli: [{ type: 'go' }, { type: 'wait' }] }) }),
      properties: ({ invariant }) => ({
        small: invariant('n is small', (view) => view.process('client').context.n <= 20),
      }),
      monitors: { atomic: atomicFor(service) },
    });
  }

  it('holds if some of them explain the answer', () => {
    const { verdict, distinctStates } = checkSync(
      protocolWith(services.log, [7, 2, 11, 0, 5, 9, 3]),
    );
    expect([verdict, distinctStates]).toEqual(['holds', 15]);
  });

  it.each([checkSync, walkSync])(
    'is unknown at the limit, and decides the other properties: %#',
    (run) => {
      const { verdict, properties } = run(protocolWith(heavyLog, 'wrong'));
      expect([verdict, ...properties.map((one) => one.verdict === 'unknown')]).toEqual([
        'unknown',
        false,
        true,
      ]);
      expect(properties[1]!.why).toMatch(limitText);
    },
  );

  it('fails a test at the limit', async () => {
    await expect(
      expectNoViolation(protocolWith(heavyLog, 'wrong'), { runs: 20, seed: 1 }),
    ).rejects.toThrow(
      '[FL309] It is unknown whether "calls are atomic" holds: a history of 13 calls',
    );
  });

  it('shows a violation that lies deeper than the limit', () => {
    const { verdict, properties } = checkSync(protocolWith(heavyLog, 'wrong', true));
    expect([verdict, properties[1]!.trace?.steps.length]).toEqual(['violated', 22]);
  });
});
