import { checkSync } from '#faultline';
import { expect, it } from 'vitest';
import { server } from '../chart.ts';
import { model } from '../model.ts';
import { logMonitors, raft, roles, server as fullServer } from '../spec.ts';

it("checks the core's own rules of replication in models without options", () => {
  const { guards, actions } = roles(checkSync(raft, { size: 'tiny' }).model.parameters as never)
    .server.chart.implementations;
  const core = server.implementations;
  const replaced = [
    ...Object.keys(core.guards).filter((name) => guards[name] !== core.guards[name]),
    ...Object.keys(core.actions).filter((name) => actions[name] !== core.actions[name]),
  ];
  expect(replaced).toEqual(['isStale', 'answerAppended']);
});

it.each([
  ['a crash', { candidates: 2, terms: 1, crashes: 1 }],
  ['replies to old terms', { servers: 2, stale: true }],
])('has the same states with the exported chart as with the core, with %s', (_, parameters) => {
  const [vote] = Object.values(raft.mutations);
  const swapped = {
    ...raft,
    mutations: { full: { ...vote!, parameters, charts: { server: () => fullServer } } },
  };
  const [core, full] = [{}, { mutation: 'full' }].map((choice) =>
    checkSync(swapped, { parameters, ...choice }),
  );
  expect([full!.distinctStates, full!.generatedStates]).toEqual([
    core!.distinctStates,
    core!.generatedStates,
  ]);
  expect(core!.distinctStates).toBeGreaterThan(100);
});

it.each([undefined, 'vote-twice', 'no-up-to-date-check', 'applied-at-once'])(
  'has the same results with the monitors for programs as with its own, with the mutation %s',
  (mutation) => {
    const [own, general] = [model.monitorsFor, () => logMonitors].map((monitorsFor) => {
      const { properties } = checkSync(
        { ...model, monitorsFor, mutations: raft.mutations },
        {
          mutation,
          parameters: { candidates: 2, terms: 2, crashes: 0 },
          search: 'breadth-first',
          statesMax: 20_000,
        },
      );
      return properties.map(({ verdict, trace }) => [verdict, trace?.steps.length]);
    });
    expect(own).toEqual(general);
  },
);
