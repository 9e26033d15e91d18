import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { setup } from 'xstate';
import { BreadthFirst } from '../explore/breadth-first.ts';
import { StoredGraph, StepReader } from '../explore/liveness/stored-graph.ts';
import { strongComponents } from '../explore/liveness/strong-components.ts';
import type { Faults, Network } from '../../protocol/faults.ts';
import { modelOf } from '../../protocol/model.ts';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role, type Received, type Sent } from '../../protocol/role.ts';
import { send } from '../../protocol/send.ts';
import { finish } from '../explore/pausable.ts';
import { System } from './system.ts';

/** For each state from 0 to 3 and each event: the next state, and whether a message is sent. */
type Table = readonly (readonly { readonly to: number; readonly sends: boolean }[])[];

interface Sketch {
  readonly tables: readonly Table[];
  readonly network: Network;
  readonly faults: Faults;
}

const events = ['call', 'go', 'rest'] as const;

const sketches: fc.Arbitrary<Sketch> = fc.record({
  tables: fc.array(
    fc.array(
      fc.array(fc.record({ to: fc.nat({ max: 3 }), sends: fc.boolean() }), {
        minLength: 3,
        maxLength: 3,
      }),
      { minLength: 4, maxLength: 4 },
    ),
    { minLength: 2, maxLength: 2 },
  ),
  network: fc.constantFrom<Network>(
    { order: 'set' },
    { order: 'set', loss: { max: 2 } },
    { order: 'fifo', loss: { max: 1 } },
    { order: 'set', duplication: { max: 1 } },
  ),
  faults: fc.constantFrom<Faults>(
    {},
    { crash: { max: 1, restart: true } },
    { pause: { max: 2 } },
    { partition: { max: 1 } },
  ),
});

/** Two processes that change their state and send each other messages. */
function protocolOf({ tables, network, faults }: Sketch) {
  const roles = tables.map((table, at) => {
    const chart = setup({
      types: {
        events: {} as Received<{ type: 'call' }> | { type: 'go' } | { type: 'rest' },
        emitted: {} as Sent<{ type: 'call' }>,
      },
      actions: { call: send(`p${1 - at}`, { type: 'call' }) },
    }).createMachine({
      initial: 's0',
      states: Object.fromEntries(
        table.map((row, state) => {
          const on = row.map(({ to, sends }, event) => [
            events[event],
            { target: `s${to}`, ...(sends && { actions: 'call' }) },
          ]);
          return [`s${state}`, { on: Object.fromEntries(on) }];
        }),
      ),
    });
    return [`p${at}`, role(chart, { stimuli: [{ type: 'go' }, { type: 'rest' }] })] as const;
  });
  return defineProtocol({
    id: 'random',
    title: 'Random',
    roles: () => Object.fromEntries(roles),
    network,
    faults,
    properties: {},
  });
}

const statesMax = 3000;

/** Compares the test with the components of the whole graph. */
function compared(sketch: Sketch) {
  const system = new System(modelOf(protocolOf(sketch)));
  const limits = { statesMax, depthMax: Infinity, bytesMax: Infinity };
  const search = new BreadthFirst({ system, checks: [], limits });
  while (search.advance(statesMax));
  const { store } = search;
  const graph = new StoredGraph(search.explored);
  for (let state = 0; state < store.count; state += 1) graph.open(state);
  const offsets = Int32Array.from([...graph.offsets, graph.ends.at(-1)!]);
  const { targets } = graph;
  const components = finish(strongComponents({ offsets, targets }));
  const reader = new StepReader(search.explored, system.recurrence());
  const seen = { missed: 0, excluded: 0 };
  for (let from = 0; from < search.explored.expandedCount; from += 1) {
    reader.read(from, () => true, from + 1);
    for (let step = 0; step < reader.ends[0]!; step += 1) {
      const to = targets[offsets[from]! + step]!;
      const found = reader.targets[step]!;
      if (found >= 0) expect(found).toBe(to);
      if (to < 0 || found >= 0) continue;
      seen.excluded += 1;
      if (components[from] === components[to]) seen.missed += 1;
    }
  }
  return seen;
}

describe('recurrenceIn', () => {
  it('excludes no step that is on a cycle', async () => {
    let excluded = 0;
    await fc.assert(
      fc.property(sketches, (sketch) => {
        const seen = compared(sketch);
        expect(seen.missed).toBe(0);
        excluded += seen.excluded;
      }),
      { seed: 20_261_222, numRuns: 60 },
    );
    expect(excluded).toBeGreaterThan(1000);
  });
});
