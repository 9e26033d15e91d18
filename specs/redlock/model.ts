import { defineProtocol, integer, processIds, role, type ValuesOf } from 'faultline';
import { client } from './chart.ts';
import { properties } from './properties.ts';
import { server } from './server.ts';

/** The numbers that you can set, as in `--pauses 1`. */
export const parameters = {
  nodes: integer({ min: 1, max: 5, default: 3, says: 'how many Redis servers' }),
  clients: integer({ min: 1, max: 3, default: 2, says: 'how many clients' }),
  attempts: integer({ min: 1, max: 2, says: 'how often each client tries to acquire the lock' }),
  delay: integer({ min: 0, max: 3, says: 'how many ticks a message may take' }),
  pauses: integer({ min: 0, max: 1, says: 'how many pauses of clients in total' }),
  crashes: integer({ min: 0, max: 1, says: 'how many crashes of servers in total' }),
  amnesias: integer({ min: 0, max: 1, says: 'how many restarts lose the key' }),
  drifts: integer({ min: 0, max: 1, says: 'how many times a server clock drifts by a tick' }),
};

/** Independent Redis servers, and clients that can ask for the lock and release it at any time. */
export const roles = ({ nodes, clients, attempts }: ValuesOf<typeof parameters>) => ({
  node: role(server, { count: nodes, input: {}, durable: ['key', 'fence'] }),
  client: role(client, {
    count: clients,
    input: ({ id }) => ({ id, nodes: processIds('node', nodes), attempts }),
    stimuli: ['acquire', 'release'],
    symmetric: true,
  }),
});

/** Redlock as in Redis 2024, "Distributed Locks with Redis". */
export const model = defineProtocol({
  id: 'redlock-model',
  title: 'Redlock',
  parameters,
  roles,
  network: { order: 'unordered' },
  faults: ({ pauses, crashes, amnesias, drifts }) => ({
    ...(pauses > 0 && { pause: { roles: ['client'], max: pauses } }),
    ...(crashes > 0 && {
      crash: { roles: ['node'], max: crashes, restart: true, amnesia: amnesias },
    }),
    ...(drifts > 0 && { drift: { roles: ['node'], ticks: 1, max: drifts } }),
  }),
  // A key lives for 3 ticks, the validity time is 2 ticks, and a client waits 1 tick for replies.
  time: ({ delay }) => ({ timeouts: 'timed', tick: 10, delayMax: delay }),
  properties,
  limits: {
    differs: [
      'a retry has no random delay',
      'late replies are ignored',
      'a restart gives a key its whole time to live again',
    ],
  },
});
