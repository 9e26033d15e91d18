import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { modelOf } from '../../protocol/model.ts';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role } from '../../protocol/role.ts';
import { labelOf } from '../../engine/system/action.ts';
import { nearestViolation } from './nearest-violation.ts';

/** A number that grows by one or three, or stays the same. Seven is too large. */
function counter(tooMuch: number) {
  const chart = createMachine({
    initial: 's0',
    states: Object.fromEntries(
      [0, 1, 2, 3, 4, 5, 6, 7, 8].map((at) => [
        `s${at}`,
        { on: { one: `s${Math.min(8, at + 1)}`, three: `s${Math.min(8, at + 3)}`, rest: {} } },
      ]),
    ),
  });
  const stimuli = [{ type: 'one' }, { type: 'three' }, { type: 'rest' }];
  return defineProtocol({
    id: 'counter',
    title: 'A counter',
    roles: () => ({ counter: role(chart, { stimuli }) }),
    properties: ({ invariant, reachable }) => ({
      counts: reachable('it counts', (view) => view.process('counter').matches('s1')),
      low: invariant('it is low', (view) => !view.process('counter').matches(`s${tooMuch}`)),
    }),
  });
}

const from = (tooMuch: number, choices: readonly number[], statesMax = 100) =>
  nearestViolation(modelOf(counter(tooMuch)), { initial: 0, choices }, { statesMax });

const roomy = { statesMax: 100 };

describe('nearestViolation', () => {
  it('finds a shortest path from the current state, not the initial one', () => {
    const outcome = from(7, [1, 1]);
    expect(outcome.kind === 'found' && [outcome.property, outcome.actions.map(labelOf)]).toEqual([
      'low',
      ['stimulus one at counter'],
    ]);
    const whole = from(7, []);
    expect(whole.kind === 'found' && whole.actions).toHaveLength(3);
    // The stutter step comes last.
    const rested = from(7, [1, 2, 1]);
    expect(rested.kind === 'found' && rested.actions).toHaveLength(1);
    expect(from(7, [1, 1, 0])).toEqual({ kind: 'found', property: 'low', actions: [] });
  });

  it('finds a deadlock one step from a neighboring state', () => {
    const chart = createMachine({
      initial: 'fork',
      states: {
        fork: { on: { one: 'road', rest: 'end' } },
        road: { on: { one: 'fork' } },
        end: {},
      },
    });
    const protocol = defineProtocol({
      id: 'fork',
      title: 'A fork',
      roles: () => ({ walker: role(chart, { stimuli: [{ type: 'one' }, { type: 'rest' }] }) }),
      properties: ({ deadlockFree, stepInvariant }) => ({
        forth: stepInvariant('never back', (_, after) => !after.process('walker').matches('fork')),
        onward: deadlockFree('it goes on'),
      }),
    });
    const outcome = nearestViolation(modelOf(protocol), { initial: 0, choices: [] }, roomy);
    expect(outcome).toMatchObject({ property: 'onward', actions: [{ kind: 'stimulus' }] });
  });

  it('can search for one property, also a reachable one', () => {
    const before = { initial: 0, choices: [] };
    const only = (property: string) =>
      nearestViolation(modelOf(counter(3)), before, { ...roomy, property });
    expect(only('low')).toMatchObject({ property: 'low', actions: [{ event: { type: 'three' } }] });
    expect(only('counts')).toMatchObject({
      property: 'counts',
      actions: [{ event: { type: 'one' } }],
    });
  });

  it('says whether the search was complete when it finds nothing', () => {
    expect(from(2, [1])).toEqual({ kind: 'none', isAll: true, distinct: 6 });
    expect(from(7, [], 3)).toMatchObject({ kind: 'none', isAll: false });
  });
});
