import {
  defineProtocol,
  monitor,
  replayTrace,
  role,
  SpecError,
  traceFromJson,
  traceToJson,
  weak,
  type CheckResult,
  type Protocol,
} from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit } from 'xstate';
import { progressText } from '../../../src/cli/progress.ts';
import type { CheckProgress } from '../../../src/engine/verdict/verdict.ts';
import { agreedIn, withPlainSearch, harshTuning, withDiagrams } from './comparison.ts';
import { livenessAtRandom } from './random-liveness.ts';

/** `SYMBOLIC_SAMPLES=5000` compares more. */
const samples = Number(process.env.SYMBOLIC_SAMPLES ?? 60);

/** A worker may hesitate for as long as it likes, or finish. */
const worker = createMachine({
  initial: 'idle',
  states: {
    idle: { on: { begin: { target: 'busy', actions: emit({ type: 'began' }) } } },
    busy: {
      on: { hesitate: 'unsure', finish: { target: 'done', actions: emit({ type: 'ended' }) } },
    },
    unsure: { on: { resume: 'busy' } },
    done: {},
  },
});

const stimuli = ['begin', 'hesitate', 'resume', 'finish'] as const;
const fair = (...events: readonly string[]) =>
  events.map((event) => weak({ kind: 'stimulus', event }));

function workers(count: number, more: object = {}): Protocol {
  return defineProtocol({
    id: 'workers',
    roles: () => ({ worker: role(worker, { count, stimuli }) }),
    properties: ({ invariant, eventually, alwaysReachable }) => {
      type View = Parameters<Parameters<typeof eventually>[1]>[0];
      const areDone = (view: View) => view.count('worker', (one) => one.matches('done')) === count;
      const strongly = { kind: 'strong', of: { kind: 'stimulus', event: 'finish' } } as const;
      return {
        safe: invariant('all are up', (view) => view.count('worker', ({ alive }) => !alive) === 0),
        strongly: eventually('all finish', areDone, {
          fairness: [...fair('begin', 'resume'), strongly],
        }),
        weakly: eventually('all finish', areDone, { fairness: fair(...stimuli) }),
        possibly: alwaysReachable('all can finish', areDone),
      };
    },
    ...more,
  });
}

const verdictsIn = ({ properties }: CheckResult) => properties.map(({ verdict }) => verdict);

describe('Liveness in a symbolic search', () => {
  it('agrees with the plain search on random protocols', { timeout: 3000 * samples }, async () => {
    const verdicts: string[] = [];
    for await (const { index, plain, symbolic } of livenessAtRandom(20_261_227, samples)) {
      expect(agreedIn(symbolic), `protocol ${index}`).toEqual(agreedIn(plain));
      if (symbolic.symbolic !== undefined) verdicts.push(...verdictsIn(symbolic));
    }
    const violated = verdicts.filter((verdict) => verdict === 'violated');
    expect(verdicts.length).toBeGreaterThan(3 * samples);
    expect(violated.length).toBeGreaterThan(verdicts.length / 3);
  });

  it('tells weak from strong fairness in 4^16 states, with a lasso that replays', async () => {
    const protocol = workers(16);
    const result = await withDiagrams(protocol);
    expect(result.distinctStates).toBe(4 ** 16);
    expect(verdictsIn(result)).toEqual(['holds', 'holds', 'violated', 'holds']);
    const property = result.properties[2]!;
    const trace = property.trace!;
    // All begin. Then each hesitates and resumes.
    expect([trace.cycle?.start, trace.steps.length]).toEqual([16, 48]);
    const file = await traceFromJson(JSON.stringify(traceToJson(trace, { spec: 'w', property })));
    expect(replayTrace(protocol, file).cycle).toEqual(trace.cycle);
  });

  it('finds a monitor that stays hot', async () => {
    const chart = createMachine({
      initial: 'cold',
      states: { cold: { on: { began: 'hot' } }, hot: { tags: 'hot', on: { ended: 'cold' } } },
    });
    const watch = monitor('work ends', chart, { fairness: fair(...stimuli) });
    const protocol = workers(3, { monitors: { watch } });
    const result = await withDiagrams(protocol, { keepGoing: true }, harshTuning(1));
    expect(result.properties.find(({ kind }) => kind === 'alwaysEventually')?.verdict).toBe(
      'violated',
    );
    expect(agreedIn(result)).toEqual(agreedIn(withPlainSearch(protocol)));
  });

  it('reports the waiting behaviors that a constraint cuts off', async () => {
    const client = createMachine({
      context: { attempt: 0 },
      initial: 'asking',
      states: {
        asking: {
          on: {
            retry: { actions: assign({ attempt: ({ context }) => context.attempt + 1 }) },
            succeed: { guard: ({ context }) => context.attempt % 5 === 0, target: 'served' },
          },
        },
        served: {},
      },
    });
    const protocol = defineProtocol({
      id: 'retries',
      roles: () => ({ client: role(client, { stimuli: ['retry', 'succeed'] }) }),
      constraint: (view) => view.process('client').context.attempt <= 3,
      properties: ({ eventually, alwaysReachable }) => ({
        served: eventually('it is served', (view) => view.process('client').matches('served'), {
          fairness: fair('retry', 'succeed'),
        }),
        servable: alwaysReachable('it can be', (view) => view.process('client').matches('served')),
      }),
    });
    const result = await withDiagrams(protocol);
    const { trace, stepsToBounds } = result.properties[0]!.cutOff!;
    expect([trace?.steps.length, stepsToBounds]).toEqual([1, 3]);
    expect(verdictsIn(result)).toEqual(['holds in bounds', 'holds in bounds']);
    expect(agreedIn(result)).toEqual(agreedIn(withPlainSearch(protocol)));
  });

  it('reports an error of a predicate with a shortest trace', async () => {
    const protocol = defineProtocol({
      id: 'failing',
      roles: () => ({ worker: role(worker, { stimuli }) }),
      properties: ({ leadsTo }) => ({
        asked: leadsTo('it is so', {
          whenever: (view) => {
            if (view.process('worker').matches('unsure')) throw new Error('unsure');
            return false;
          },
          eventually: () => true,
        }),
      }),
    });
    const error: unknown = await withDiagrams(protocol).catch((thrown: unknown) => thrown);
    expect(error instanceof SpecError && [error.code, error.trace.steps.length]).toEqual([
      'FL302',
      2,
    ]);
  });

  it.each(['interrupted', 'bytesMax', 'statesMax'])(
    'names the property and the round, and keeps the safety verdicts if it ends as %s',
    async (ending) => {
      let line = '';
      const isOver = (wanted: string) => () => ending === wanted && line !== '';
      const options = {
        onProgress: (progress: CheckProgress) => {
          if (progress.symbolic?.round !== undefined) line ||= progressText(progress, 1);
        },
        signal: {
          get aborted() {
            return isOver('interrupted')();
          },
        },
        isShortOfMemory: isOver('bytesMax'),
        isOutOfTime: isOver('statesMax'),
      };
      const result = await withDiagrams(workers(4), options, { lookupsPerSlice: 10 });
      expect(line).toMatch(/^symbolic: deciding strongly, round 1 /);
      expect([result.ending, result.verdict]).toEqual([ending, 'violated']);
      // A last look at the first states finds the cycles, but proves nothing.
      const [, ...liveness] = verdictsIn(withPlainSearch(workers(4)));
      const found = liveness.map((verdict) => (verdict === 'violated' ? verdict : 'unknown'));
      expect(verdictsIn(result)).toEqual(['holds', ...found]);
    },
  );
});
