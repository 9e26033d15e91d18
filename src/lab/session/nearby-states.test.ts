import { describe, expect, it } from 'vitest';
import { assign, setup } from 'xstate';
import { modelOf } from '../../protocol/model.ts';
import { defineProtocol } from '../../protocol/protocol.ts';
import { processIds, role, type Received, type Sent } from '../../protocol/role.ts';
import { send } from '../../protocol/send.ts';
import { settingsFor } from '../../traces/files/link.ts';
import { ModelStepper } from '../../traces/simulation/stepper.ts';
import { stateGraph } from '../../traces/simulation/state-graph.ts';
import { exploreModel } from '../explore.ts';
import { arrivalTo, jumpedTo, nearbyStates } from './nearby-states.ts';
import { begin, selectedNode, selectStep, tipsOf } from '../../traces/simulation/run.ts';

interface Vote {
  readonly type: 'vote';
}

const voter = setup({
  types: { events: {} as { readonly type: 'decide' }, emitted: {} as Sent<Vote> },
}).createMachine({
  id: 'voter',
  initial: 'open',
  states: {
    open: { on: { decide: { target: 'decided', actions: send('teller', { type: 'vote' }) } } },
    decided: {},
  },
});

const ids = processIds('voter', 3);

const teller = setup({
  types: {
    context: {} as { readonly heard: readonly string[] },
    events: {} as Received<Vote>,
  },
}).createMachine({
  id: 'teller',
  context: { heard: [] },
  on: {
    vote: {
      actions: assign({
        heard: ({ context, event }) =>
          ids.filter((id) => id === event.from || context.heard.includes(id)),
      }),
    },
  },
});

/** Three decide, each for itself, and tell a fourth. */
const poll = defineProtocol({
  id: 'poll',
  title: 'Poll',
  roles: () => ({
    teller: role(teller, {}),
    voter: role(voter, { count: 3, stimuli: [{ type: 'decide' }], symmetric: true }),
  }),
  network: { order: 'unordered' },
  sizes: { tiny: {} },
});

const size = 'tiny';
const graph = stateGraph(poll, { size });
const stepper = new ModelStepper(modelOf(poll, { size }));

describe('the state graph of the lab', () => {
  it('finds a shortest path to any state, and keeps the steps before it', () => {
    const last = graph.states.length - 1;
    const way = arrivalTo(graph, last, undefined) ?? [];
    // The states are numbered as a breadth-first search finds them: the last is as far as any.
    expect(way).toHaveLength(6);
    const beginning = { root: undefined, from: undefined };
    const session = jumpedTo(begin(stepper), graph, last, beginning);
    if (session === undefined) throw new Error('No way leads there.');
    expect(selectedNode(session).depth).toBe(6);
    expect(stepper.record(selectedNode(session).slots)).toEqual(graph.states[last]?.record);
    const back = selectStep(session, 0);
    const first = (arrivalTo(graph, last, undefined) ?? [])[0]?.to ?? 0;
    const other = graph.edges.find(({ from, to }) => from === 0 && to !== first && to !== 0);
    const branched = jumpedTo(back, graph, other?.to ?? 0, beginning);
    expect(branched && tipsOf(branched)).toHaveLength(2);
  });

  it('finds no path to an unreachable state', () => {
    const alone = { ...graph, edges: [] };
    expect(arrivalTo(alone, 5, undefined)).toBeUndefined();
    expect(jumpedTo(begin(stepper), alone, 5, { root: undefined, from: 0 })).toBe(undefined);
  });

  it('contains the next steps of a state, and the last ones before it', () => {
    const session = jumpedTo(begin(stepper), graph, 20, {
      root: undefined,
      from: undefined,
    });
    if (session === undefined) throw new Error('No way leads there.');
    const { graph: near, here, way, depthMin } = nearbyStates(session, 1);
    const labels = near.edges.filter(({ from }) => from === here).map(({ label }) => label);
    const enabled = stepper.enabled(selectedNode(session).slots);
    expect(labels).toEqual(enabled.map(({ label }) => label));
    expect(way.states.at(-1)).toBe(here);
    expect(depthMin + way.states.length - 1).toBe(selectedNode(session).depth);
    const further = nearbyStates(session, 3).graph;
    expect(further.states.length).toBeGreaterThan(near.states.length);
  });

  it('is a graph of all states or, if there are too many, statistics', () => {
    const settings = settingsFor('poll', size);
    const whole = exploreModel(poll, { settings, statesMax: 1000 }, () => undefined);
    expect(whole.kind === 'graph' && whole.graph.states.length).toBe(27);
    const part = exploreModel(poll, { settings, statesMax: 20 }, () => undefined);
    if (part.kind === 'graph') throw new Error('These are too many states.');
    const { distinct, layers, samples } = part.statistics;
    expect(distinct).toBe(20);
    expect(layers.reduce((sum, count) => sum + count, 0)).toBe(20);
    expect(samples[0]?.trace.steps).toHaveLength(layers.length - 1);
  });
});
