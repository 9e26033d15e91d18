import { checkSync, defineProtocol, processIds, role } from '#faultline';
import { expect, it } from 'vitest';
import { server } from '../chart.ts';
import { logMonitors } from '../../consensus/log-monitors.ts';
import { raft, roles, server as fullServer } from '../spec.ts';

/** Two servers with one chart of figure 2, and no option around it. */
const pairOf = (chart: typeof server) =>
  defineProtocol({
    id: 'core',
    roles: () => ({
      server: role(chart, {
        count: 2,
        input: ({ id }) => ({ id, servers: processIds('server', 2) }),
        stimuli: ({ id }) => [{ type: 'clientRequest' as const, command: id }],
      }),
    }),
    network: { order: 'set', delivery: 'keeps' },
    constraint: (view) =>
      view
        .all('server')
        .every(({ context }) => context.currentTerm <= 2 && context.log.length <= 1),
    monitors: logMonitors,
  });

it('has a core that is safe on its own, and unsafe without the rule of one vote per term', () => {
  expect(checkSync(pairOf(server)).verdict).toBe('holds in bounds');
  const careless = server.provide({ guards: { mayVote: 'isCurrent' } });
  const { properties } = checkSync(pairOf(careless));
  expect(properties.find(({ name }) => name === 'electionSafety')?.verdict).toBe('violated');
});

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
