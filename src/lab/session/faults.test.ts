import { describe, expect, it } from 'vitest';
import { assign, setup } from 'xstate';
import type { Network } from '../../protocol/faults.ts';
import { modelOf } from '../../protocol/model.ts';
import { integer } from '../../protocol/parameters.ts';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role } from '../../protocol/role.ts';
import { alterChart } from '../../protocol/chart-change.ts';
import { linkedBudgets, linkIn, modelFor, settingsFor } from '../../traces/files/link.ts';
import {
  mutationChanges,
  faultBudgets,
  partitionsForDrag,
  modelChanges,
  sizeText,
  type PossiblePartition,
  type DragResult,
  type ProcessBox,
  type PartitionDrag,
} from './faults.ts';

const networks: readonly Network[] = [
  { order: 'unordered' },
  { order: 'fifo' },
  { order: 'set', delivery: 'keeps' },
];

describe('budgets', () => {
  it.each(networks)(
    'offers every failure that can be allowed with %o, and says why not',
    (network) => {
      const protocol = defineProtocol({
        id: 'sample',
        title: 'Sample',
        roles: () => ({}),
        network,
      });
      const settings = settingsFor('sample', undefined);
      const budgets = faultBudgets(modelFor(protocol, settings));
      expect(budgets.map(({ max }) => max)).toEqual([0, 0, 0, 0, 0, 0]);
      expect(budgets.map(({ name }) => name)).toEqual(linkedBudgets.map(({ name }) => name));
      for (const { name, whyNot } of budgets) {
        const allow = () => modelFor(protocol, { ...settings, budgets: { [name]: 1 } });
        if (whyNot === undefined) expect(allow().protocol).toBe(protocol);
        else expect(allow().included).toHaveLength(1);
      }
    },
  );
});

const lamp = setup({ actions: { shine: assign({}) } }).createMachine({
  initial: 'off',
  states: { off: { on: { press: 'on' } }, on: { entry: 'shine', on: { press: 'off' } } },
});

const violates = 'neverStuck';
const protocol = defineProtocol({
  id: 'lamp',
  title: 'Lamp',
  parameters: { lamps: integer({ min: 1, max: 3, default: 2 }) },
  sizes: { tiny: { lamps: 1 } },
  roles: ({ lamps }) => ({ lamp: role(lamp, { count: lamps }) }),
  properties: ({ deadlockFree }) => ({ neverStuck: deadlockFree('a lamp can be pressed') }),
  mutations: {
    dark: {
      says: 'no light',
      violates,
      charts: { lamp: (chart) => chart.provide({ actions: { shine: assign({}) } }) },
    },
    stuck: {
      says: 'it stays on',
      violates,
      parameters: { lamps: 1 },
      charts: {
        lamp: (chart) =>
          alterChart(chart, { states: { on: { entry: undefined, on: { press: undefined } } } }),
      },
    },
    frail: { says: 'it may break', violates, faults: { crash: { max: 1 } } },
  },
});

it('names the size of a model, or what differs from the first one', () => {
  const named = (lamps: number) => sizeText(modelOf(protocol, { parameters: { lamps } }));
  expect([1, 2].map(named)).toEqual(['tiny', 'tiny, lamps 2']);
});

it('adds walls of links to the partitions of a model, without those of unknown processes', () => {
  const settings = linkIn('#lamp?q=lamps:3&f=p1&w=lamp1.lamp3,lamp7')?.settings;
  if (settings === undefined) throw new Error('The link names a spec.');
  expect(modelFor(protocol, settings).faults.partition).toEqual({
    max: 1,
    shapes: ['isolated', 'halves', [['lamp1', 'lamp3'], ['lamp2']]],
  });
});

describe('broken', () => {
  it('lists the changes of a mutation, and none for the correct protocol', () => {
    const changes = (mutation?: string) => {
      const model = modelOf(protocol, { mutation });
      return [...mutationChanges(model), ...modelChanges(protocol, model)];
    };
    expect(changes()).toEqual(['lamps: 2, not 1']);
    expect(changes('dark')).toEqual(['lamp: shine has changed', 'lamps: 2, not 1']);
    expect(changes('stuck')).toEqual(['lamp: − on: press → off', 'lamp: − on: entry / shine']);
    expect(changes('frail')).toEqual(['lamps: 2, not 1', 'crashes: 1, not 0']);
  });
});

/** Four in a square: `a b` above `c d`. */
const square: readonly ProcessBox[] = ['a', 'b', 'c', 'd'].map((id, index) => {
  return { id, x: (index % 2) * 100, y: Math.floor(index / 2) * 100, width: 20, height: 20 };
});
const origin = { x: 0, y: 0 };
const pull = (...ids: string[]): PartitionDrag => ({ kind: 'pull', ids, from: origin, to: origin });
const across: PartitionDrag = { kind: 'line', from: { x: -5, y: 60 }, to: { x: 40, y: 62 } };

function cut(choice: number, groups: string[][], oneWay = false): PossiblePartition {
  return { partition: { groups, oneWay }, choice };
}

function choicesOf(drawn: DragResult): readonly number[] {
  return drawn.kind === 'cuts' ? drawn.cuts.map(({ choice }) => choice) : [];
}

const halves = cut(0, [
  ['a', 'b'],
  ['c', 'd'],
]);

describe('a partition drawn by dragging', () => {
  it('separates the two sides of a line, or the dragged processes from the others', () => {
    const cuts = [halves, cut(1, [['a'], ['b', 'c', 'd']])];
    expect(choicesOf(partitionsForDrag(square, across, cuts))).toEqual([0]);
    expect(choicesOf(partitionsForDrag(square, pull('d', 'c'), cuts))).toEqual([0]);
    expect(choicesOf(partitionsForDrag(square, pull('a'), cuts))).toEqual([1]);
  });

  it('can match several partitions; unnamed processes may be on either side', () => {
    const ways = [cut(2, [['a'], ['c', 'd']], true), cut(3, [['c', 'd'], ['a']], true)];
    expect(choicesOf(partitionsForDrag(square, across, ways))).toEqual([2, 3]);
    expect(choicesOf(partitionsForDrag(square, pull('a'), ways))).toEqual([2, 3]);
    expect(choicesOf(partitionsForDrag(square, pull('a', 'c'), ways))).toEqual([]);
  });

  it('is rejected with a reason', () => {
    const because = (stroke: PartitionDrag) => {
      const drawn = partitionsForDrag(square, stroke, [halves]);
      return drawn.kind === 'cuts' ? '' : drawn.because;
    };
    expect(because(pull('b'))).toBe('the model has no partition b | a c d, only a b | c d');
    expect(because(pull('a', 'b', 'c', 'd'))).toContain('all processes are on one side');
  });
});
