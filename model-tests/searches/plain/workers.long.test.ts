import { Worker } from 'node:worker_threads';
import { CheckRun, checkSync, defineProtocol, modelOf, role } from '#faultline';
import { searchWorkers } from '#faultline/internal';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createMachine, emit } from 'xstate';
import { microservices } from '../../../specs/microservices/spec.ts';
import { paxos } from '../../../specs/paxos/spec.ts';
import { raft } from '../../../specs/raft/spec.ts';
import { redlock } from '../../../specs/redlock/spec.ts';
import { twoPhaseCommitAbstract } from '../../../specs/two-phase-commit-abstract/spec.ts';
import { twoPhaseCommit } from '../../../specs/two-phase-commit/spec.ts';
import { protocolFromSketch } from '../../compared-with/naive-checker/protocol-from-sketch.ts';
import { protocolSketch } from '../../compared-with/naive-checker/protocol-sketch.ts';
import { eagerWorkers } from '../../support/eager-workers.ts';
import { established } from '../../support/established.ts';

describe('A check with several threads', () => {
  it.each([
    { protocol: twoPhaseCommitAbstract, options: { parameters: { resourceManagers: 5 } } },
    { protocol: twoPhaseCommit, options: { size: 'tiny' } },
    { protocol: twoPhaseCommit, options: { mutation: 'majority-commit', keepGoing: true } },
    { protocol: twoPhaseCommit, options: { size: 'tiny', statesMax: 3_000 } },
    { protocol: paxos, options: { mutation: 'no-adopt' } },
    { protocol: raft, options: { size: 'small', depthMax: 9, keepGoing: true } },
    { protocol: redlock, options: { size: 'tiny' } },
    { protocol: microservices, options: { size: 'tiny', statesMax: 6_000 } },
  ])('finds the same: $protocol.id, $options', ({ protocol, options }) => {
    const alone = established(checkSync(protocol, options));
    for (const count of [2, 3]) {
      const workers = eagerWorkers(count);
      expect(established(checkSync(protocol, { ...options, workers }))).toEqual(alone);
      expect(workers.started()).toBe(count - 1);
    }
  });

  it.each([
    { protocol: raft, options: { size: 'small', depthMax: 9, keepGoing: true }, started: 0 },
    {
      protocol: twoPhaseCommitAbstract,
      options: { parameters: { resourceManagers: 6 } },
      started: 1,
    },
  ])(
    'starts threads only once the tables have most steps: $protocol.id',
    ({ protocol, options, started }) => {
      const eager = eagerWorkers(2);
      const shape = { ...eager.shape, statesMin: 512, workPerStateMax: 1 / 50 };
      checkSync(protocol, { ...options, workers: { ...eager, shape } });
      expect(eager.started()).toBe(started);
    },
  );

  it.each([undefined, 'auto'] as const)(
    'still lets other searches decide an endless model, with the search %s',
    (search) => {
      const resender = createMachine({
        on: { again: { actions: emit({ type: 'ping', to: 'sink' }) } },
      });
      const protocol = defineProtocol({
        id: 'resending',
        roles: () => ({
          resender: role(resender, { stimuli: ['again'] }),
          sink: role(createMachine({ on: { ping: {} } })),
        }),
        properties: ({ invariant }) => ({
          up: invariant('the sink is up', (view) => view.process('sink').alive),
        }),
      });
      const result = checkSync(protocol, { search, workers: eagerWorkers(2) });
      expect([result.verdict, result.distinctStates]).toEqual([
        'holds',
        checkSync(protocol, { search }).distinctStates,
      ]);
    },
  );

  it('runs the kernel in WebAssembly in each thread', () => {
    const instances = new Int32Array(new SharedArrayBuffer(4));
    const counting = `WebAssembly.Instance = new Proxy(WebAssembly.Instance, {
      construct(Instance, given) {
        const { workerData } = require('node:worker_threads');
        Atomics.add(workerData, 0, 1);
        Atomics.notify(workerData, 0);
        return new Instance(...given);
      },
    });`;
    class Watched extends Worker {
      constructor(program: string, options: object) {
        super(counting + program, { ...options, workerData: instances });
      }

      // The search doesn't wait for a thread that is still starting.
      override postMessage(message: unknown): void {
        super.postMessage(message);
        Atomics.wait(instances, 0, 0, 10_000);
      }
    }
    const workers = { ...searchWorkers(Watched, 2), shape: eagerWorkers(2).shape };
    checkSync(twoPhaseCommitAbstract, { parameters: { resourceManagers: 4 }, workers });
    expect(instances[0]).toBeGreaterThan(0);
  });

  it('continues alone if a thread never answers', () => {
    let ended = 0;
    const workers = {
      ...searchWorkers(Worker, 2),
      start: () => ({ postMessage: () => undefined, terminate: () => (ended += 1) }),
      shape: {
        chunkStates: 16,
        chunksMax: 8,
        statesMin: 32,
        workPerStateMax: Infinity,
        waitMaxMs: 1,
      },
    };
    const options = { size: 'tiny' };
    expect(established(checkSync(twoPhaseCommit, { ...options, workers }))).toEqual(
      established(checkSync(twoPhaseCommit, options)),
    );
    expect(ended).toBeGreaterThan(0);
  });

  it('saves the same checkpoint', () => {
    const [alone, helped] = [undefined, eagerWorkers(2)].map((workers) => {
      const checkpoint = {
        saved: undefined,
        isDue: () => false,
        save: () => undefined,
        remove: () => undefined,
      };
      const run = new CheckRun(modelOf(twoPhaseCommit, { size: 'tiny' }), { checkpoint, workers });
      run.advance(5_000);
      run.close();
      const { counters: all, lists } = run.snapshot()!.search;
      // This is how far threads have filled a batch.
      const { batchStart: _, ...counters } = all;
      return {
        counters,
        lists: Object.values(lists).map((list) => [...list.from(0)].map((part) => [...part])),
      };
    });
    expect(alone!.counters.next).toBeGreaterThan(5_000);
    expect(helped).toEqual(alone);
  });

  it('finds the same in random protocols', async () => {
    await fc.assert(
      fc.property(protocolSketch, (sketch) => {
        const protocol = protocolFromSketch(sketch);
        const options = { keepGoing: true, search: 'breadth-first', statesMax: 2_000 } as const;
        const workers = eagerWorkers(2);
        expect(established(checkSync(protocol, { ...options, workers }))).toEqual(
          established(checkSync(protocol, options)),
        );
      }),
      { numRuns: 5 },
    );
  });
});
