import { expect, it } from 'vitest';
import { behaviorOf } from './behavior.ts';

const imports = `
  import { alterChart, boolean, choice, defineProtocol, monitor, propertiesFor, role } from '#faultline';
  import { assign, createMachine, setup } from 'xstate';`;

const areEqual = (one: string, other: string) =>
  behaviorOf(imports + one) === behaviorOf(imports + other);

const ignoresText = (code: string) => areEqual(code, code.replace('TEXT', 'another text'));

it.each([
  `defineProtocol({ about: 'TEXT' })`,
  `defineProtocol({ sizeDescriptions: { tiny: 'TEXT' } })`,
  `const source = 'TEXT'; defineProtocol({ source })`,
  `const text = () => 'TEXT', looks = { lamp: text }; defineProtocol({ looks })`,
  `const some = { bug: { says: 'TEXT' } }; defineProtocol({ mutations: { ...some } }); role(some.bug.violates)`,
  `defineProtocol({ properties: ({ invariant }) => ({ safe: invariant('TEXT', test) }) })`,
  `defineProtocol({ properties: (tools) => ({ safe: tools.invariant('TEXT', test) }) })`,
  `const { leadsTo: leads } = propertiesFor(); use(leads('', {}, { source: 'TEXT' }))`,
  `const late = ['TEXT', test]; propertiesFor().reachable(...late)`,
  `monitor('', chart, { harm: 'TEXT' })`,
  `choice(['a'], { says: 'TEXT' })`,
  `createMachine({ states: { a: { states: { b: { description: 'TEXT' } } } } })`,
  `const base = setup({}).extend({}); base.createMachine({ on: { go: [{ description: 'TEXT' }] } })`,
  `alterChart(chart, { after: { 10: { description: 'TEXT' } } })`,
])('ignores the prose in %s', (code) => {
  expect(ignoresText(code)).toBe(true);
});

it.each([
  [`defineProtocol({ about: 'a b' })`, `defineProtocol({ about: 'a ' +\n 'b' })`],
  [`defineProtocol({ about: 'a b' })`, `defineProtocol({ about: ['a', 'b'].join(' ') })`],
  [`defineProtocol({ id: 'a' })`, `defineProtocol({ title: 'A', id: 'a' })`],
  [`createMachine({})`, `createMachine({ description: 'a' })`],
  [`monitor('', chart)`, `monitor('', chart, { source: 'a' })`],
  [`role((log) => ({ log }))`, `const log = 1; role((log2) => ({ log: log2 }))`],
])('finds the same behavior in %s and %s', (one, other) => {
  expect(areEqual(one, other)).toBe(true);
});

it.each([
  ...['about', 'title', 'source', 'description', 'says', 'looks'].flatMap((key) => [
    `createMachine({ context: { ${key}: 'TEXT' } })`,
    `createMachine({ on: { ${key}: 'TEXT' } })`,
    `createMachine({ states: { ${key}: { initial: 'TEXT' } } })`,
    `createMachine({ on: { go: { actions: { type: 'send', params: { ${key}: 'TEXT' } } } } })`,
    `createMachine({ entry: assign({ ${key}: 'TEXT' }) })`,
    `monitor('', chart, { input: { ${key}: 'TEXT' } })`,
    `defineProtocol({ sizes: { tiny: { ${key}: 'TEXT' } } })`,
    `defineProtocol({ mutations: { bug: { parameters: { ${key}: 'TEXT' } } } })`,
  ]),
  `createMachine({ on: { 'TEXT': { description: '' } } })`,
  `createMachine({ [description]: 'TEXT' })`,
  `choice(['TEXT'])`,
  `propertiesFor().ltl('', { formula: 'TEXT' })`,
  `role(() => /TEXT/)`,
  // Other functions with the same names.
  `const invariant = (text) => text; role(invariant('TEXT'))`,
  `role((monitor) => monitor('TEXT'))`,
  `role((view) => view.monitor('TEXT'))`,
  `role({ properties: ({ invariant }) => invariant('TEXT') })`,
  `let make = monitor; make = role; make('TEXT')`,
  // Prose that is data, too.
  `const title = 'TEXT'; defineProtocol({ title, constraint: (view) => view.name === title })`,
  `const look = () => 'TEXT'; defineProtocol({ looks: { look }, constraint: look })`,
  `const spec = defineProtocol({ title: 'TEXT' }); role(spec.title)`,
  `const { says } = boolean({ says: 'TEXT' }); role(says)`,
  `const a = { description: 'TEXT' }; createMachine({ context: a, states: { a } })`,
  `const a = { description: 'TEXT' }; createMachine({ states: { a }, on: a })`,
  `const a = { description: 'TEXT' }, states = { a }; createMachine({ states }); createMachine(a); role(states.a)`,
  `const always = [{ description: 'TEXT' }]; createMachine({ always }); role(always[0])`,
  `const always = [{ description: 'TEXT' }]; createMachine({ always }); always.map(role)`,
  // Effects at load time.
  `defineProtocol({ about: names.push('TEXT') })`,
  `const about = (names[0] = 'TEXT'); defineProtocol({ about })`,
])('counts the text as behavior in %s', (code) => {
  expect(ignoresText(code)).toBe(false);
});

it.each([
  [`role((a1, a2) => a1)`, `role((a1, a2) => a2)`],
  [`role(1n)`, `role(2n)`],
  [`role([1, , 2])`, `role([1, 2])`],
  [`role(assign)`, `role(setup)`],
])('tells %s from %s', (one, other) => {
  expect(areEqual(one, other)).toBe(false);
});
