import { defineProtocol, role, type ValuesOf } from '#faultline';
// The lab shows the source of the chart that is imported first.
import { extensible } from './extensions/base.ts';
import { differencesIn } from '../helpers/differences.ts';
import { extendRole } from '../helpers/extend-role.ts';
import { resource } from '../redis-lock/fencing.ts';
import { server } from '../redis-lock/spec.ts';
import { expectations } from './expectations.ts';
import * as delayedRestart from './extensions/delayed-restart.ts';
import * as durations from './extensions/durations.ts';
import * as fencing from './extensions/fencing.ts';
import * as inTurn from './extensions/in-turn.ts';
import * as lockExtension from './extensions/lock-extension.ts';
import { properties as further } from './further-properties.ts';
import { file, looks, outage, sentences, sequel } from './lab/looks.ts';
import { textbookRuns } from './lab/textbook-runs.ts';
import * as core from './model.ts';
import { mutations } from './mutations.ts';
import { properties } from './properties.ts';
import { survivors } from './survivors.ts';

// To learn Redlock, read `model.ts` and `chart.ts`. This file joins that model with its extensions,
// the lab and the pages.

export { lockMonitors } from './monitors.ts';

/**
 * A client that asks the servers in turn. Its input lets it extend the lock, and derive fencing
 * tokens.
 */
export const client = fencing.withFencing(
  lockExtension.extendingLock(inTurn.askingInTurn(extensible)),
);

const parameters = {
  ...core.parameters,
  ...inTurn.parameters,
  ...lockExtension.parameters,
  ...delayedRestart.parameters,
  ...fencing.parameters,
  ...durations.parameters,
};

/** Independent servers, clients, and the resource that the lock protects. */
export const roles = (
  given: Omit<ValuesOf<typeof parameters>, 'real'> & { readonly real?: boolean },
) => {
  const { asks, extensions, delayed, margin, fenced, writes, real = false } = given;
  const plain = core.roles(given);
  const asking =
    asks === 'all'
      ? client
      : fencing.withFencing(lockExtension.extendingLock(inTurn.extend(extensible, given)));
  const chart = margin === 2 ? durations.withWideMargin(asking) : asking;
  const node = delayed ? delayedRestart.forgetfulServer : server;
  return {
    node: {
      ...extendRole(plain.node, real ? durations.realServer(node) : node),
      ...(delayed && { durable: [] }),
    },
    client: extendRole(plain.client, real ? durations.realClient(asking) : chart, {
      input: () => ({ extensions, fenced }),
      stimuli: ['acquire', 'extend', 'release', ...(writes ? ['work' as const] : [])],
    }),
    resource: role(resource, { count: writes ? 1 : 0, input: {}, durable: ['last'] }),
  };
};

/**
 * A lock on several independent Redis servers. A client holds it when a majority has granted it in
 * time.
 */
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
    alone: { nodes: 3, delay: 0, clients: 1, crashes: 1 },
    large: { nodes: 3, delay: 1 },
    full: { nodes: 3, delay: 1, crashes: 1, drifts: 1, margin: 2 },
    ...inTurn.sizes,
    ...lockExtension.sizes,
    ...fencing.sizes,
    ...durations.sizes,
  },
  sizeDescriptions: {
    alone: 'a single client, and a server crashes',
    full: '3 servers, 2 clients, message delays, a crash, and clock drift within the margin',
    ...inTurn.sizeDescriptions,
    ...lockExtension.sizeDescriptions,
    ...fencing.sizeDescriptions,
    ...durations.sizeDescriptions,
  },
  roles,
  network: core.model.networkFor,
  faults: (given) => {
    const faults = core.model.faultsFor(given);
    const crash = given.delayed ? delayedRestart.crash : { diskless: false };
    return {
      ...faults,
      ...(faults.crash && { crash: { ...faults.crash, ...crash } }),
      ...(given.real && { drift: durations.realDrift }),
    };
  },
  time: (given) => (given.real ? durations.realTime : core.model.timeFor(given)),
  // Results list the properties in this order.
  properties: {
    mutualExclusion: properties.mutualExclusion,
    exclusionInTime: { ...properties.exclusionInTime, asked: durations.isBounded },
    ...fencing.properties,
    servesLone: further.servesLone,
    deadlockFreedom: { ...properties.deadlockFreedom, asked: durations.isBounded },
    givesBack: properties.givesBack,
    ownerOnlyRelease: { ...properties.ownerOnlyRelease, asked: durations.isBounded },
    releaseFrees: further.releaseFrees,
    endsFree: further.endsFree,
    canHoldInTurn: further.canHoldInTurn,
    canHoldWithoutOne: further.canHoldWithoutOne,
    ...lockExtension.properties,
    canSplit: further.canSplit,
    canBeRefused: further.canBeRefused,
    canComeToNothing: further.canComeToNothing,
  },
  expectations,
  limits: ({ nodes, clients, delay, real, asks, extensions, delayed, writes }) => ({
    differs: [
      ...inTurn.differencesFor({ asks }),
      ...differencesIn(core.model, {}, [
        delayed && 'time to live again',
        real && 'no random delay',
      ]),
      real && 'the delay before the next attempt is at least 50 ms, also after a release',
      writes && "a client ignores the resource's replies",
      extensions > 0 && "a client doesn't use the lock while it extends it",
      delayed && 'a delayed server refuses requests instead of being down',
    ].filter((rule) => rule !== false),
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
  mutations: {
    ...mutations,
    ...inTurn.mutations,
    ...lockExtension.mutations,
    ...fencing.mutations,
  },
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
