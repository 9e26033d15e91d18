import { expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { coreOf, groupsOf } from './groups.ts';
import { boolean, choice, integer } from './parameters.ts';
import { defineProtocol } from './protocol.ts';
import { role } from './role.ts';

const lampsWith = (group: string | undefined) =>
  defineProtocol({
    id: 'lamps',
    parameters: {
      lamps: integer({ min: 1, max: 2 }),
      dims: boolean(group === undefined ? {} : { group }),
      color: choice(['white', 'red'], group === undefined ? {} : { group: 'Colors' }),
    },
    sizes: { two: { lamps: 2 }, bright: { dims: false }, dimmed: { lamps: 2, dims: true } },
    roles: ({ lamps }) => ({ lamp: role(createMachine({}), { count: lamps }) }),
    properties: ({ invariant, reachable }) => ({
      soft: invariant('it is soft', () => true, { asked: ({ dims }) => dims }),
      fine: invariant('it is fine', () => true, { asked: ({ lamps }) => lamps > 1 }),
      dim: reachable('it is dim', (view) => view.parameters.dims),
    }),
    expectations: ({ dims }) => (dims ? {} : { dim: 'violated' }),
    mutations: {
      harsh: { says: 'it is harsh', violates: 'soft', ...(group && { group }) },
      worse: { says: 'it is worse', violates: 'fine' },
    },
  });

it('finds the core of a protocol with options', () => {
  const protocol = lampsWith('Dimmers');
  expect(groupsOf(protocol)).toEqual(['Dimmers', 'Colors']);
  expect(coreOf(protocol)).toEqual({
    parameters: ['lamps'],
    mutations: ['worse'],
    sizes: ['two', 'bright'],
    properties: ['fine'],
  });
});

it('takes all of a protocol without groups for its core', () => {
  expect(coreOf(lampsWith(undefined))).toMatchObject({
    sizes: ['two', 'bright', 'dimmed'],
    properties: ['soft', 'fine', 'dim'],
  });
});

it.each(['', 1])('refuses the group %j', (group) => {
  expect(() => lampsWith(group as string)).toThrow(/FL108.*The group of the parameter "dims"/);
});
