import { defineProtocol, role, type Protocol } from '#faultline';
import { exploredSteps } from '#faultline/internal';
import { expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { lamportClocks } from '../../../specs/lamport-clocks/spec.ts';
import { paxos } from '../../../specs/paxos/spec.ts';
import { raft } from '../../../specs/raft/spec.ts';
import { redlock } from '../../../specs/redlock/spec.ts';
import { threePhaseCommit } from '../../../specs/three-phase-commit/spec.ts';
import { twoPhaseCommit } from '../../../specs/two-phase-commit/spec.ts';
import { vectorClocks } from '../../../specs/vector-clocks/spec.ts';
import { outlineWithCode } from '../../../src/engine/statechart/chart-outline.ts';
import { stateText } from '../../../src/engine/statechart/chart.ts';
import type { Model } from '../../../src/protocol/model.ts';
import { automatonOf } from '../../../src/report/pictures/chart/automaton.ts';
import { drawingOf } from '../../../src/report/pictures/network/process-look.ts';
import { Step } from '../../../src/traces/simulation/step.ts';
import { ModelStepper } from '../../../src/traces/simulation/stepper.ts';

const door = createMachine({
  id: 'door',
  initial: 'closed',
  states: {
    closed: {
      initial: 'unlocked',
      states: {
        unlocked: { on: { go: 'locked' } },
        locked: { description: 'needs a key', on: { go: '#door.open' } },
      },
    },
    open: {
      initial: 'swinging',
      states: { swinging: { always: 'still' }, still: { on: { go: '#door.broken' } } },
    },
    broken: { initial: 'jammed', states: { jammed: { on: { go: 'unlocked' } }, unlocked: {} } },
  },
});

/** A user's protocol, which has no looks. */
const own = defineProtocol({ id: 'own', roles: () => ({ door: role(door, { stimuli: ['go'] }) }) });

it.each<readonly [string, Protocol, string | undefined]>([
  ['two-phase commit', twoPhaseCommit, 'tiny'],
  ['three-phase commit', threePhaseCommit, 'small'],
  ['Raft', raft, 'tiny'],
  ['Redlock', redlock, 'tiny'],
  ['Paxos', paxos, 'tiny'],
  ['Lamport clocks', lamportClocks, 'tiny'],
  ['vector clocks', vectorClocks, 'tiny'],
  ['a protocol without looks', own, undefined],
])('labels the states of %s as its automata do', (_, protocol, size) => {
  const explored = exploredSteps(protocol, size === undefined ? {} : { size });
  const { model } = explored;
  const labels = labelsIn(model);
  for (const [name, chart] of new Map(model.processes.map((one) => [one.role, one.chart]))) {
    const states = automatonOf(explored, name, outlineWithCode(chart)).outline.states.slice(1);
    const drawn = labels.filter((one) => one.role === name);
    expect(drawn).not.toEqual([]);
    // A role with a single state needs no label.
    if (states.length === 1 && drawn.every(({ label }) => label === '')) continue;
    // The path of a box has the keys of its state, and then its index.
    const boxOf = (path: string) =>
      states.find((box) =>
        `${path.replaceAll('.', ' ')} `.startsWith(box.path.replace(/\d+$/, '')),
      );
    expect(drawn).toEqual(drawn.map((one) => ({ ...one, label: boxOf(one.path)?.key })));
    expect(new Set(drawn.map(({ label }) => label))).toEqual(new Set(states.map(({ key }) => key)));
  }
});

/**
 * The labels of running processes along fixed walks without restarts. Timeouts and faults are rare,
 * so that walks get far.
 */
function labelsIn(model: Model) {
  const stepper = new ModelStepper(model);
  const labels = new Map<string, { role: string; path: string; label: string }>();
  let seed = 7;
  const random = (count: number) => (seed = (seed * 48271) % 2147483647) % count;
  for (let walk = 0; walk < 60; walk += 1) {
    let step = new Step({ stepper, slots: stepper.starts[0]!, choice: 0 });
    while (step.depth < 24) {
      const { things } = drawingOf(step);
      for (const [at, { role, state, alive }] of step.state.processes.entries()) {
        const one = { role, path: stateText(state), label: things[at]!.state };
        if (alive) labels.set(JSON.stringify(one), one);
      }
      const all = step.enabled.filter(({ action }) => action.kind !== 'restart');
      const usual = all.filter(({ action }) => ['deliver', 'stimulus'].includes(action.kind));
      const moves = usual.length > 0 && random(8) > 0 ? usual : all;
      const taken = moves[random(moves.length)];
      if (taken === undefined) break;
      step = step.after(step.enabled.indexOf(taken), taken);
    }
  }
  return [...labels.values()];
}
