import { createMachine } from 'xstate';
import { expect, it } from 'vitest';
import { integer } from '../protocol/parameters.ts';
import { defineProtocol } from '../protocol/protocol.ts';
import { role } from '../protocol/role.ts';
import { documentation } from './document-protocol.ts';
import { introductionPage } from './introduction.ts';
import { inOrder, study } from './study.ts';

const lamp = createMachine({
  initial: 'off',
  states: { off: { on: { press: 'on' } }, on: { on: { press: 'off' } } },
});

/** Two lamps can be on at once; a single one can't. */
const protocol = defineProtocol({
  id: 'lamps',
  title: 'Lamps',
  parameters: { lamps: integer({ min: 1, max: 2, default: 1 }) },
  sizes: { one: {}, two: { lamps: 2 } },
  roles: ({ lamps }) => ({ lamp: role(lamp, { count: lamps, stimuli: [{ type: 'press' }] }) }),
  properties: ({ invariant }) => ({
    single: invariant('at most one lamp is on', (view) => {
      return view.all('lamp').filter((one) => one.matches('on')).length < 2;
    }),
    dark: invariant('every lamp is off', (view) => {
      return view.all('lamp').every((one) => one.matches('off'));
    }),
  }),
  expectations: ({ lamps }) => ({ dark: 'violated', ...(lamps > 1 && { single: 'violated' }) }),
});

it('explains first, names the sizes in which a promise is broken, and reports on another page', async () => {
  const limits = { spec: 'lamps', statesMax: 100, mutationStatesMax: 100 };
  const found = await study(protocol, limits);
  const prose = 'Lamps shine.\n\n## What is modeled\n\nThe switch.';
  const files = await documentation({ protocol, study: inOrder(protocol, found), prose });
  const [page = '', report = ''] = ['lamps.md', 'lamps/report.md'].map((path) => files.get(path));
  expect(page).toContain(
    'Lamps shine.\n\n## What it promises\n\n- at most one lamp is on (except in `two`)\n\nIt does not promise:\n\n- every lamp is off\n',
  );
  expect(page).toContain('(lamps/report.md)');
  expect(page).not.toContain('The switch.');
  expect(report).toContain('## What is modeled\n\nThe switch.\n\n## What was checked');
  expect(report).toContain('](chart-lamp.svg)');
});

it.each([
  [{ statesMax: 3 }, '- at most one lamp is on (except in `two`)'],
  [{ statesMax: 1 }, 'It does not promise:\n\n- at most one lamp is on (not decided in `one`)'],
  [
    { statesMax: 9, selection: { sizes: ['one'] } },
    'this page covers only `one`.\n\n- at most one',
  ],
])('promises nothing about a size that it has not decided: %j', async (limits, text) => {
  const found = await study(protocol, { spec: 'lamps', mutationStatesMax: 1, ...limits });
  const selection = 'selection' in limits ? limits.selection : undefined;
  const parts = { study: inOrder(protocol, found, selection), prose: '', report: '' };
  expect(introductionPage(protocol, parts)).toContain(text);
});
