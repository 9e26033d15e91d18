/**
 * The engine and the reference interpreter share their rules for sessions. This judge doesn't: its
 * client sends heartbeats as ordinary messages, and its server has ordinary timers.
 */
import { checkSync, modelOf, type Protocol } from 'faultline';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { CheckRun } from '../../../src/check/check.ts';
import { stateRecord } from '../../../src/engine/system/state-record.ts';
import { storedSlots } from '../../../src/engine/verdict/trace.ts';
import { withServerVersion } from '../../../src/traces/files/earlier-servers.ts';
import { findingsOf } from '../naive-checker/comparison.ts';
import { naiveSearch } from '../naive-checker/naive-search.ts';
import {
  delayMax,
  sessionProtocol,
  sessionTicks,
  type Operation,
  type SessionSketch,
} from './session-models.ts';

/** `SESSION_SKETCHES=500` compares more. */
const numRuns = Number(process.env.SESSION_SKETCHES ?? 24);

/** After this wait, the last heartbeat has arrived, and the session has expired. */
const longWait = { kind: 'wait', ticks: sessionTicks + delayMax + 1 } as const;
const open = { kind: 'open' } as const;
const touchFirst = { kind: 'touch', life: 0 } as const;
const probeFirst = { kind: 'probe', life: 0 } as const;

const operation: fc.Arbitrary<Operation> = fc.oneof(
  fc.constantFrom(open, longWait, touchFirst),
  fc.record({ kind: fc.constantFrom('touch', 'probe'), life: fc.nat(1) }),
);
const operations = fc.array(operation, { maxLength: 2 });
const sketches: readonly SessionSketch[] = await fc.sample(
  fc.record({
    server: fc.constantFrom('own', 'etcd'),
    lives: fc.tuple(
      operations.map((some) => [open, ...some.slice(1)]),
      fc
        .tuple(operations, fc.nat(1))
        .map(([some, life]) => [...some, longWait, { kind: 'probe', life } as const]),
    ),
    mayServerCrash: fc.boolean(),
    cutsBroadcast: fc.boolean(),
  }),
  { seed: 20_270_105, numRuns },
);

/** All lists of replies that the client can get. */
function outcomesOf(protocol: Protocol): readonly string[] {
  const run = new CheckRun(modelOf(protocol), { keepGoing: true });
  while (run.advance(1000));
  expect(run.result().ending).toBe('complete');
  const { store } = run.search;
  const logs = Array.from({ length: store.count }, (_, state) => {
    const [, client] = stateRecord(run.system, storedSlots(store, state)).processes;
    return String((client!.context as { log: unknown }).log);
  });
  return [...new Set(logs)].sort();
}

const implicit = (sketch: SessionSketch) => sessionProtocol(sketch, 'implicit');
const judged = (sketch: SessionSketch) => outcomesOf(sessionProtocol(sketch, 'explicit'));

describe('Implicit heartbeats', () => {
  it('have the outcomes of explicit ones, for random clients and crashes', () => {
    for (const sketch of sketches)
      expect.soft(outcomesOf(implicit(sketch)), JSON.stringify(sketch)).toEqual(judged(sketch));
  });

  it('have the same states in the reference interpreter', () => {
    for (const sketch of sketches.slice(0, numRuns / 4)) {
      const protocol = implicit(sketch);
      const depthMax = 14;
      const result = checkSync(protocol, { search: 'breadth-first', depthMax, keepGoing: true });
      expect(findingsOf(result), JSON.stringify(sketch)).toEqual(naiveSearch(protocol, depthMax));
    }
  });

  describe.each(['own', 'etcd'] as const)('of the server "%s"', (server) => {
    const sketchOf = (second: readonly Operation[], mayServerCrash = false): SessionSketch => ({
      server,
      lives: [[open], second],
      mayServerCrash,
      cutsBroadcast: false,
    });

    it.each([
      ['a keep-alive', sketchOf([touchFirst, longWait, probeFirst])],
      ['a restart of the server', sketchOf([longWait, probeFirst, longWait, probeFirst], true)],
      ['a late request for the session', sketchOf([longWait, probeFirst])],
    ])('had other outcomes under the earlier rules, after %s', (_cause, sketch) => {
      const earlier = withServerVersion(implicit(sketch), 'beforeCrashes');
      expect(outcomesOf(implicit(sketch))).toEqual(judged(sketch));
      expect(outcomesOf(earlier)).not.toEqual(judged(sketch));
    });

    it('can be in flight at a crash, and delay the expiry by delayMax', () => {
      const beaten = sketchOf([{ kind: 'wait', ticks: sessionTicks + delayMax }, probeFirst]);
      const earlier = withServerVersion(implicit(beaten), 'beforeLateRequests');
      expect(outcomesOf(implicit(beaten))).toEqual(judged(beaten));
      expect(outcomesOf(earlier)).not.toEqual(judged(beaten));
    });
  });
});
