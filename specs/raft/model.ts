import { defineProtocol, integer, processIds, role, type ValuesOf } from 'faultline';
import { server } from './chart.ts';
import { monitors, properties } from './properties.ts';

/** The numbers that you can set, as in `--terms 3`. */
export const parameters = {
  servers: integer({ min: 1, max: 5, default: 3, says: 'how many servers' }),
  candidates: integer({ min: 1, max: 5, default: 3, says: 'how many servers start elections' }),
  terms: integer({ min: 1, max: 6, default: 4, says: 'the highest term explored' }),
  entries: integer({ min: 0, max: 4, default: 1, says: 'the maximum length of a log' }),
  crashes: integer({ min: 0, max: 3, default: 1, says: 'how many crashes in total' }),
};

type Given = ValuesOf<typeof parameters>;

/** The servers. Each one has a client that can send it a command at any time. */
export const roles = ({ servers }: Given) => ({
  server: role(server, {
    count: servers,
    input: ({ id }) => ({ id, servers: processIds('server', servers) }),
    // "Persistent state on all servers": only this survives a crash.
    durable: ['currentTerm', 'votedFor', 'log'],
    stimuli: ({ index }) => [{ type: 'clientRequest', command: `v${index + 1}` }],
  }),
});

/**
 * Raft as in figure 2 of Ongaro & Ousterhout 2014, with the five guarantees of figure 3. Timers can
 * fire at any moment.
 */
export const model = defineProtocol({
  id: 'raft-model',
  title: 'Raft, figure 2',
  parameters,
  roles,
  // A message stays in the network, so it can arrive at any moment, repeatedly or never.
  network: { order: 'set', delivery: 'keeps' },
  faults: ({ crashes }) => ({ crash: { max: crashes, restart: true } }),
  // Terms and logs can grow forever, so the search only goes on within these bounds.
  constraint: (view) =>
    view
      .all('server')
      .every(
        ({ context: { id, servers, currentTerm, votedFor, log } }) =>
          currentTerm <= view.parameters.terms &&
          log.length <= view.parameters.entries &&
          (votedFor !== id || servers.indexOf(id) < view.parameters.candidates),
      ),
  properties,
  monitors,
  limits: ({ servers, candidates, terms, entries }) => ({
    bounds: `terms up to ${terms}, logs up to length ${entries}, ${Math.min(candidates, servers)} of ${servers} servers as candidates`,
    differs: [
      'the election timer restarts on any newer term, not on a granted vote',
      'a vote refused within its term gets no reply',
      'appendEntries has at most one entry',
      'clients get no response',
    ],
  }),
});
