import { checkSync, modelOf, role, type Protocol } from '#faultline';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { CheckRun } from '../../../src/check/check.ts';
import { Successors } from '../../../src/engine/explore/transition-system.ts';
import { judges } from '../../../src/engine/refinement.ts';
import { stateRecord } from '../../../src/engine/system/state-record.ts';
import {
  initialStates,
  jsonKey,
  slotKey,
  slotsNow,
  successorsOf,
} from '../../../src/engine/system/steps.ts';
import { System } from '../../../src/engine/system/system.ts';
import { safetyOf, testPathEnd } from '../../../src/engine/verdict/property-kinds.ts';
import { storedSlots } from '../../../src/engine/verdict/trace.ts';
import type { Model } from '../../../src/protocol/model.ts';
import { protocolFromSketch } from '../../compared-with/naive-checker/protocol-from-sketch.ts';
import { protocolSketch } from '../../compared-with/naive-checker/protocol-sketch.ts';
import { randomProtocols } from '../covering/random-protocols.ts';

// FAULTLINE_COMPARE=all compares ten times as many protocols, which takes some minutes.
const count = process.env.FAULTLINE_COMPARE === 'all' ? 200 : 20;
const pairsMax = 1000;

/** Counts without a limit. The same count can be reached with few events and with many. */
const counter = createMachine({
  context: { count: 0 },
  on: {
    one: { actions: assign({ count: ({ context }) => context.count + 1 }) },
    three: { actions: assign({ count: ({ context }) => context.count + 3 }) },
  },
});

function withCounter(protocol: Protocol): Protocol {
  const counting = role(counter, { stimuli: ['one', 'three'] });
  return { ...protocol, rolesFor: (given) => ({ ...protocol.rolesFor(given), counting }) };
}

function withQueues(protocol: Protocol): Protocol {
  return { ...protocol, networkFor: (given) => ({ ...protocol.networkFor(given), order: 'fifo' }) };
}

const resending = await randomProtocols(20_261_231, count);
const families = {
  'any network, time and faults': (
    await fc.sample(protocolSketch, { seed: 31, numRuns: count })
  ).map((sketch) => protocolFromSketch(sketch)),
  'resent messages and a counter': resending.map(withCounter),
  'resent messages in queues': resending
    .filter((one) => {
      const { ignored, delivery } = modelOf(one).network;
      return ignored !== 'deferred' && delivery !== 'keeps';
    })
    .map(withQueues),
};

function textOf(system: System, slots: Int32Array): string {
  const { messages, ...rest } = stateRecord(system, slotsNow(system, slots));
  return jsonKey([rest, messages.map(jsonKey).sort()]);
}

/** A search that keeps the count in its state. Undefined if it gets too large. */
function searchNaively(model: Model, max: number) {
  const system = new System(model);
  const sink = new Successors();
  const counted = ['stimulus', model.time.timeouts === 'timed' ? 'tick' : 'timeout'];
  const holds = model.protocol.constraint ?? (() => true);
  const isInside = testPathEnd(
    system,
    'constraint',
    { kind: 'reachable', says: '', holds },
    judges,
  );
  const tests = safetyOf(model).map(
    ([name, one]) => [name, testPathEnd(system, name, one, judges)] as const,
  );
  const pairs = new Set<string>();
  const states = new Map<string, Int32Array>();
  const shown = new Set<string>();
  const queue = initialStates(system).map((slots) => ({ path: [slots], events: 0 }));
  for (const { path, events } of queue) {
    const slots = path.at(-1)!;
    for (const [name, shows] of tests) if (!shown.has(name) && shows(path)) shown.add(name);
    if (pairs.size === pairs.add(`${events} ${slotKey(slots)}`).size || !isInside(path)) continue;
    if (pairs.size > pairsMax || system.bytes > 2 ** 23) return undefined;
    states.set(slotKey(slots), slots);
    for (const step of successorsOf(system, slots, sink)) {
      const after = events + Number(counted.includes(step.action.kind));
      if (after <= max) queue.push({ path: [slots, step.slots], events: after });
    }
  }
  const texts = [...states.values()].map((slots) => textOf(system, slots));
  return states.size === 0 ? undefined : { states: new Set(texts), shown };
}

describe('The search of the cheapest states', { timeout: 900_000 }, () => {
  it.each(Object.entries(families))(
    'finds what a naive search finds at each bound, with %s',
    (_, protocols) => {
      let cutCount = 0;
      for (const [at, protocol] of protocols.entries()) {
        const model = modelOf(protocol);
        const safety = { ...model, properties: Object.fromEntries(safetyOf(model)) };
        let last;
        for (let eventsMax = 0; eventsMax <= 5; eventsMax += 1) {
          const naive = searchNaively(model, eventsMax);
          if (naive === undefined) break;
          const run = new CheckRun(safety, { eventsMax, keepGoing: true });
          while (run.advance(100));
          const { store } = run.search;
          const found = Array.from({ length: store.count }, (_, state) =>
            textOf(run.system, storedSlots(store, state)),
          );
          expect([...new Set(found)].sort(), `protocol ${at}, bound ${eventsMax}`).toEqual(
            [...naive.states].sort(),
          );
          last = { eventsMax, shown: [...naive.shown] };
          if (run.found().bound === undefined) break;
          cutCount += 1;
        }
        if (last === undefined) continue;
        // A whole check also drops obsolete messages, and decides the properties at each lower
        // bound.
        const { properties } = checkSync(
          { ...protocol, properties: safety.properties },
          { eventsMax: last.eventsMax, keepGoing: true },
        );
        const traced = properties.flatMap(({ name, trace }) => (trace ? name : []));
        expect(traced, `protocol ${at}`).toEqual(expect.arrayContaining(last.shown));
      }
      expect(cutCount).toBeGreaterThan(count / 2);
    },
  );

  it('has the verdicts of the plain search on finite models, and a stopped search has no others', async () => {
    let comparedCount = 0;
    let earlyCount = 0;
    for (const [at, protocol] of (await randomProtocols(7, 2 * count)).entries()) {
      const options = { keepGoing: true, search: 'breadth-first' } as const;
      const plain = checkSync(protocol, { ...options, statesMax: 500 });
      if (plain.ending !== 'complete') continue;
      const verdicts = plain.properties.map(({ verdict }) => verdict);
      const { properties, bound } = checkSync(protocol, { keepGoing: true, eventsMax: 1000 });
      expect([bound, properties.map(({ verdict }) => verdict)], `protocol ${at}`).toEqual([
        undefined,
        verdicts,
      ]);
      const stopped = checkSync(protocol, {
        ...options,
        statesMax: Math.ceil(plain.distinctStates / 2),
      });
      const cycles = stopped.properties.flatMap(({ trace }, index) =>
        trace?.cycle ? verdicts[index] : [],
      );
      expect(cycles, `protocol ${at}`).toEqual(cycles.map(() => 'violated'));
      comparedCount += 1;
      earlyCount += cycles.length;
    }
    expect(Math.min(comparedCount, earlyCount)).toBeGreaterThan(count / 10);
  });
});
