import { boolean, choice, defineProtocol, integer, processIds, role } from '#faultline';
import type { ValuesOf } from '#faultline';
import { resource } from '../redis-lock/fencing.ts';
import { server } from '../redis-lock/spec.ts';
import { expectations } from './expectations.ts';
import { file, looks, outage, sentences, sequel } from './lab/looks.ts';
import { textbookRuns } from './lab/textbook-runs.ts';
import { mutations } from './mutations.ts';
import { survivors } from './survivors.ts';
import { client } from './extensions/base.ts';
import { realClient, realDrift, realServer, realTime } from './extensions/durations.ts';
import { forgetfulServer, majorityClient, parallelClient } from './extensions/options.ts';
import { properties } from './further-properties.ts';

export { lockMonitors } from './monitors.ts';
export { client };

/** The size of the model, and its faults. */
const parameters = {
  nodes: integer({ min: 1, max: 5, default: 3, says: 'how many Redis servers' }),
  asks: choice(['all', 'majority', 'parallel'], {
    says: 'whether a client asks all servers in turn, stops at a majority, or asks all in parallel, as published',
    group: 'Other ways to ask the servers',
    legacy: 'majority',
  }),
  clients: integer({ min: 1, max: 3, default: 2, says: 'how many clients' }),
  attempts: integer({ min: 1, max: 2, says: 'how often each client tries to acquire the lock' }),
  extensions: integer({
    min: 0,
    max: 1,
    says: 'how often each client extends the lock',
    group: 'Extending the lock',
  }),
  delay: integer({ min: 0, max: 3, says: 'how many ticks a message may take' }),
  pauses: integer({ min: 0, max: 1, says: 'how many pauses of clients in total' }),
  crashes: integer({ min: 0, max: 1, says: 'how many crashes of servers in total' }),
  amnesias: integer({ min: 0, max: 1, says: 'how many restarts lose the key' }),
  delayed: boolean({
    says: 'whether servers have no persistence, and grant no key for a whole time to live after a restart',
    group: 'Delayed restarts',
  }),
  drifts: integer({ min: 0, max: 1, says: 'how many times a server clock drifts by a tick' }),
  margin: integer({
    min: 1,
    max: 2,
    says: 'how many ticks clients stop before their first key can expire',
  }),
  fenced: boolean({
    says: 'whether clients derive fencing tokens from the counters of the servers',
    group: 'Fencing tokens',
  }),
  writes: boolean({
    says: 'whether lock holders write to the protected resource',
    group: 'Fencing tokens',
  }),
  real: boolean({
    says: 'whether keys live for 10 s and attempts are unlimited; replaces attempts, delay, drifts and margin',
    group: 'Real durations',
  }),
};

/** Independent servers, clients, and the resource that the lock protects. */
export const roles = ({
  nodes,
  asks,
  clients,
  attempts,
  extensions,
  delayed,
  margin,
  fenced,
  writes,
  real = false,
}: Omit<ValuesOf<typeof parameters>, 'real'> & { readonly real?: boolean }) => {
  const asking = {
    all: client,
    majority: majorityClient(client),
    parallel: parallelClient(client),
  }[asks];
  const chart = margin === 2 ? asking.provide({ delays: { validity: 10 } }) : asking;
  const node = delayed ? forgetfulServer : server;
  return {
    node: role(real ? realServer(node) : node, {
      count: nodes,
      input: {},
      durable: delayed ? [] : ['key', 'fence'],
    }),
    client: role(real ? realClient(asking) : chart, {
      count: clients,
      input: ({ id }) => ({ id, nodes: processIds('node', nodes), attempts, extensions, fenced }),
      stimuli: ['acquire', 'extend', 'release', ...(writes ? ['work' as const] : [])],
      symmetric: true,
    }),
    resource: role(resource, { count: writes ? 1 : 0, input: {}, durable: ['last'] }),
  };
};

/** A lock on several independent Redis servers. A client holds it when a majority has granted it in time. */
export const redlock = defineProtocol({
  id: 'redlock',
  title: 'Redlock',
  about:
    "Redlock is a lock that several Redis servers grant together, so it stays available while a minority of them is down. The servers don't know of each other. A client asks all servers to set a key with its random value and a time to live. The client holds the lock if a majority of the servers set the key within the validity time, which is a little shorter than the time to live. To release the lock, or after a failed attempt, the client deletes its key on all servers. A holder that needs more time asks a majority to extend its keys.",
  source: 'Redis 2024; Kleppmann 2016',
  parameters,
  sizes: {
    tiny: { nodes: 3, delay: 0 },
    small: { nodes: 3, delay: 0, crashes: 1 },
    medium: { nodes: 3, delay: 0, pauses: 1, crashes: 1 },
    extended: { nodes: 3, delay: 0, extensions: 1, crashes: 1 },
    fenced: { nodes: 3, delay: 0, clients: 3, fenced: true },
    written: { nodes: 3, delay: 0, fenced: true, writes: true },
    alone: { nodes: 3, delay: 0, clients: 1, crashes: 1 },
    large: { nodes: 3, delay: 1 },
    parallel: { nodes: 3, delay: 0, asks: 'parallel' },
    'parallel-delay': { nodes: 3, delay: 1, asks: 'parallel' },
    majority: { nodes: 3, delay: 0, extensions: 1, asks: 'majority' },
    real: { nodes: 3, fenced: true, real: true },
    full: { nodes: 3, delay: 1, crashes: 1, drifts: 1, margin: 2 },
  },
  sizeDescriptions: {
    extended: 'clients extend the lock',
    fenced: 'three clients derive fencing tokens from counters',
    written: 'holders write to the file with fencing tokens',
    alone: 'a single client, and a server crashes',
    parallel: 'clients ask all servers at once',
    'parallel-delay': 'clients ask all servers at once, and messages take time',
    majority: 'clients stop asking at a majority',
    real: 'a 10 s lock with unlimited attempts, and server clocks that are off by up to 50 ms',
    full: '3 servers, 2 clients, message delays, a crash, and clock drift within the margin',
  },
  roles,
  network: { order: 'unordered' },
  faults: ({ pauses, crashes, amnesias, delayed, drifts, real }) => ({
    ...(pauses > 0 && { pause: { roles: ['client'], max: pauses } }),
    ...(crashes > 0 && {
      // A delayed server keeps nothing on disk, so it has nothing to lose.
      crash: {
        roles: ['node'],
        max: crashes,
        restart: true,
        amnesia: delayed ? 0 : amnesias,
        diskless: delayed,
      },
    }),
    ...(drifts > 0 && { drift: { roles: ['node'], ticks: 1, max: drifts } }),
    ...(real && { drift: realDrift }),
  }),
  time: ({ delay, real }) => (real ? realTime : { timeouts: 'timed', tick: 10, delayMax: delay }),
  properties,
  expectations,
  limits: ({ nodes, clients, delay, real }) => ({
    brokenBy:
      clients > 1
        ? { fault: 'pause', property: 'mutualExclusion', options: '--pauses 1' }
        : undefined,
    stronger: nodes <= 3 && clients <= 2 && delay <= 1 && !real ? 'full' : undefined,
  }),
  promises: [
    {
      asLongAs:
        'no client is paused, no clock gains as much as the margin while a key lives, and no server loses a key that is still valid',
      properties: ['mutualExclusion'],
    },
    {
      asLongAs:
        'no clock gains as much as the margin while a key lives, and no server loses a key that is still valid',
      properties: ['exclusionInTime'],
    },
    { properties: ['deadlockFreedom', 'ownerOnlyRelease'] },
    {
      asLongAs:
        'a majority is up and replies within the validity time, and the client is not paused',
      properties: ['servesLone'],
    },
  ],
  mutations,
  survivors,
  looks,
  outage,
  sentences,
  textbookRuns,
  freePlay: {
    bounds: ['attempts', 'extensions', 'delay', 'drifts', 'amnesias'],
    recovery: () => ({ crashes: 1 }),
    sequel,
  },
  resource: file,
  situations: {
    'client1 has two of three nodes': [
      'stimulus acquire at client1',
      'deliver set* client1 → node1',
      'deliver ok* node1 → client1',
      'deliver set* client1 → node2',
      'deliver ok* node2 → client1',
    ],
  },
});
