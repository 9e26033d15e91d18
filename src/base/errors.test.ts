import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { errorCodes, FaultlineError, unreachable } from './errors.ts';
import { BreadthFirst } from '../engine/explore/breadth-first.ts';
import { KernelMemory } from '../engine/explore/kernel/memory.ts';
import { modelOf } from '../protocol/model.ts';
import { defineProtocol } from '../protocol/protocol.ts';
import { monitor } from '../protocol/monitor.ts';
import { role } from '../protocol/role.ts';
import { Layout } from '../engine/system/layout.ts';

describe('FaultlineError', () => {
  it('says the code, the problem and what to do', () => {
    const cause = new Error('lower down');
    const error = new FaultlineError('FL602', 'There is no spec "x".', 'use y.', { cause });
    expect(error.message).toBe('[FL602] There is no spec "x".\n  Fix: use y.');
    expect(error).toBeInstanceOf(Error);
    expect(error).toMatchObject({
      name: 'FaultlineError',
      code: 'FL602',
      problem: 'There is no spec "x".',
      fix: 'use y.',
      cause,
    });
  });
});

describe('unreachable', () => {
  it('is a bug of ours, and shows the value', () => {
    expect(() => unreachable({ kind: 'new' } as never)).toThrow(
      '[FL901] The value {"kind":"new"} was not expected here.\n' +
        '  Fix: please report this with the command that shows it.',
    );
  });
});

describe('the table of error codes', () => {
  it('is in order, with a sentence for each', () => {
    const codes = Object.keys(errorCodes);
    expect(codes).toEqual(codes.toSorted());
    for (const [code, sentence] of Object.entries(errorCodes)) {
      expect(code).toMatch(/^FL[1-79]\d\d$/);
      expect(sentence).toMatch(/^[A-Z].*[.]$/);
    }
  });
});

describe('a search', () => {
  it('has nothing to search in a system without an initial state', () => {
    const nothing = () => undefined;
    const system = {
      memory: new KernelMemory(),
      layout: new Layout([]),
      hashOf: () => 1,
      initial: nothing,
      expand: nothing,
    };
    const limits = { statesMax: 1, depthMax: 1, bytesMax: Infinity };
    const search = new BreadthFirst({ system, checks: [], limits });
    expect(() => search.advance(1)).toThrow(
      '[FL401] There is no initial state.\n  Fix: give each role an input.',
    );
  });
});

const lamp = createMachine({ id: 'lamp', initial: 'off', states: { off: {} } });

/** The model of a lamp, with parts of the declaration that the types would refuse. */
const lampWith = (changes: object) => () =>
  modelOf(
    defineProtocol({ id: 'lamp', title: 'Lamp', roles: () => ({ lamp: role(lamp) }), ...changes }),
  );

describe('A key that nobody reads', () => {
  const off = { kind: 'invariant', says: 'it is off', holds: () => true };
  const broken = { says: 'it breaks', violates: 'off' };
  const misspelt: readonly (readonly [string, () => unknown])[] = [
    ['The protocol "lamp"', lampWith({ fautls: { crash: { max: 1 } } })],
    ['The role of the chart "lamp"', () => role(lamp, { durabel: ['on'] } as object)],
    ['The monitor "it is off"', () => monitor('it is off', lamp, { fairnes: [] } as object)],
    ['The property "off"', lampWith({ properties: { off: { ...off, wen: () => true } } })],
    [
      'The mutation "dark"',
      lampWith({ properties: { off }, mutations: { dark: { ...broken, chart: {} } } }),
    ],
    ['The network', lampWith({ network: { order: 'fifo', lost: { max: 1 } } })],
    ['network.loss', lampWith({ network: { order: 'fifo', loss: { max: 1, role: 'lamp' } } })],
    ['The record of faults', lampWith({ faults: { crashes: { max: 1 } } })],
    ['faults.crash', lampWith({ faults: { crash: { max: 1, restarts: true } } })],
    ['faults.pause', lampWith({ faults: { pause: { max: 1, restart: true } } })],
    ['faults.partition', lampWith({ faults: { partition: { max: 1, shape: ['halves'] } } })],
    ['faults.drift', lampWith({ faults: { drift: { ticks: 0, tick: 1 } } })],
    ['The declaration of time', lampWith({ time: { timeouts: 'timed', ticks: 5 } })],
  ];

  it.each(misspelt)('is refused: %s', (where, declare) => {
    const problem = expect.stringMatching(`^${where} has the unknown key "\\w+"`);
    expect(declare).toThrow(expect.objectContaining({ code: 'FL108', problem }));
  });
});
