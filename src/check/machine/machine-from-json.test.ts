import { describe, expect, it } from 'vitest';
import { createActor, createMachine, type AnyStateMachine } from 'xstate';
import { checkSync } from '../check.ts';
import { chartOutline } from '../../engine/statechart/chart-outline.ts';
import { machineFromJson, missingInJson } from './machine-from-json.ts';
import { protocolOfMachine } from './protocol-of-machine.ts';

const order = createMachine({
  id: 'order',
  initial: 'open',
  context: { items: 1 },
  states: {
    open: {
      entry: 'greet',
      on: { pay: { target: 'paid', actions: ['receipt', () => undefined] }, '*': {} },
      after: { 1000: 'closed', soon: { target: 'closed' } },
    },
    paid: {
      initial: 'packing',
      states: { packing: { on: { packed: 'sent' } }, sent: { type: 'final' } },
      onDone: '#order.delivery',
      exit: 'wave',
    },
    delivery: {
      type: 'parallel',
      states: { parcel: { invoke: { src: 'carrier', id: 'carrier', onDone: '#end' } }, bill: {} },
    },
    closed: { id: 'end', type: 'final' },
  },
});

/** The states of the machine after each of two events. */
const eventsOf = (machine: AnyStateMachine) => {
  const actor = createActor(machine.provide({ delays: { soon: 5 } })).start();
  const values = [{ type: 'pay' }, { type: 'packed' }].map((event) => {
    actor.send(event);
    return actor.getSnapshot().value as unknown;
  });
  actor.stop();
  return values;
};

describe('a machine from JSON', () => {
  it.each([
    ['what the author gave to createMachine', order.config],
    ['what XState writes', order],
  ])('is the same machine if it is %s', (_, written) => {
    const machine = machineFromJson(JSON.parse(JSON.stringify(written)))!;
    expect(JSON.parse(JSON.stringify(machine))).toEqual(
      JSON.parse(JSON.stringify(order).replaceAll('null]', '"function"]')),
    );
    expect(eventsOf(machine)).toEqual([
      { paid: 'packing' },
      { delivery: { parcel: {}, bill: {} } },
    ]);
  });

  it('can be checked', () => {
    const config = { initial: 'a', states: { a: { after: { soon: 'b' } }, b: { type: 'final' } } };
    const { verdict, distinctStates } = checkSync(protocolOfMachine(machineFromJson(config)!));
    expect([verdict, distinctStates]).toEqual(['holds', 2]);
  });

  it('shows that an earlier alternative has lost its guard', () => {
    const isReady = () => true;
    const machine = createMachine({
      initial: 'a',
      states: { a: { on: { go: [{ guard: isReady, target: 'b' }, { target: 'a' }] } }, b: {} },
    });
    for (const written of [machine, machine.config]) {
      const json: unknown = JSON.parse(JSON.stringify(written));
      const { arrows } = chartOutline(machineFromJson(json)!);
      expect(arrows.map(({ guard }) => guard)).toEqual(['function', null]);
      expect(missingInJson(json)).toContain('guards');
    }
    expect(missingInJson({ initial: 'a', states: { a: { entry: 'greet' } } })).toBeUndefined();
  });

  it('is undefined for other JSON', () => {
    expect([3, null, [], { name: 'x' }].map(machineFromJson)).toEqual(Array(4).fill(undefined));
  });
});
