import type { LooksOf, ProcessId, RunSoFar, SentencesOf, SharedResource, ViewOf } from '#faultline';
import { votesOf } from '../../consensus/lab/looks.ts';
import { missingMajority } from '../../consensus/lab/outage.ts';
import { isMajority } from '../../helpers/majority.ts';
import {
  fileLinks,
  fileLook,
  fileSentences,
  holderLook,
  listStart,
  lockSentences,
  redisLook,
  redisSentences,
  writerSentences,
} from '../../redis-lock/lab/looks.ts';
import type { roles } from '../spec.ts';

type View = ViewOf<typeof roles>;

/** Each client has its own hue, and collects keys. Each server shows whose key it has. */
export const looks: LooksOf<typeof roles> = {
  // A crashed server grants nothing, whether or not its disk has a key.
  node: ({ id, alive, context }) =>
    redisLook(id.replace('node', 'Redis '), alive ? context : { key: null }),
  client: (client, view, run) => {
    const { fence, granted, nodes } = client.context;
    if (!client.matches('trying')) {
      return { color: client.id, state: 'idle', reason: failureOf(client.id, run) };
    }
    const asking = { color: client.id, cells: votesOf(granted, nodes.length, 'keys') };
    if (!client.hasTag('holding')) return { ...asking, state: 'asking', bar: holderLook.bar };
    const links = fileLinks(client.id, run);
    if (fence === 0) return { ...asking, ...holderLook, links };
    const twin = view
      .all('client')
      .find(({ id, context }) => id !== client.id && context.fence === fence);
    const harm = twin && `${twin.id} got token ${fence}, too`;
    return { ...asking, ...holderLook, links, badge: `token ${fence}`, harm };
  },
  resource: (file, _, run) => fileLook(file, run),
};

/** Why a client has given up in the last step, if too few servers have granted its request. */
function failureOf(id: ProcessId, { last }: RunSoFar<View>): string | undefined {
  const before = last?.before.all('client').find((client) => client.id === id);
  if (last?.process !== id || before?.matches({ trying: 'asking' }) !== true) return undefined;
  const { granted, nodes } = before.context;
  const count = granted + Number(['ok', 'extended'].includes(last.event?.type ?? ''));
  if (isMajority(count, nodes.length)) return undefined;
  return `it got ${count} of ${nodes.length} keys, which is no majority`;
}

/** Without a majority of the servers, every further attempt fails. */
export function outage(view: View): string | undefined {
  const voters = view.all('node');
  const askers = view.all('client');
  return missingMajority(view, { purpose: 'attempt', voters, noun: 'servers', askers });
}

/**
 * What two holders do to the file: the one with the keys writes, and then the other one wakes up
 * and writes, too.
 */
export function sequel(view: View) {
  const keyCount = (id: ProcessId) =>
    view.count('node', ({ context }) => context.key?.client === id);
  const holders = view
    .all('client')
    .filter((client) => client.hasTag('holding'))
    .sort((one, other) => keyCount(other.id) - keyCount(one.id));
  if (holders.length < 2) return undefined;
  const expiries = view
    .all('node')
    .filter((node) => node.ticksUntil('ttl') === 0 && node.context.key?.client !== holders[0]?.id)
    .map(({ id }) => `timeout ttl at ${id}`);
  const writes = holders.flatMap(({ id, paused }) => [
    ...(paused ? [`resume ${id}`] : []),
    `stimulus work at ${id}`,
    `deliver write* ${id} → resource1`,
  ]);
  return { parameters: { writes: true }, steps: [...expiries, ...writes] };
}

/** The file that the lock protects. Each client that believes it holds the lock uses it. */
export function file(view: View): SharedResource {
  const holders = view.all('client').filter((client) => client.hasTag('holding'));
  return {
    name: view.all('resource')[0]?.id ?? 'file',
    usedBy: holders.map(({ id }) => id),
    value: listStart,
  };
}

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  node: redisSentences,
  client: {
    ...lockSentences,
    ...writerSentences,
    nodeTimeout: ({ process }) => `${process} gets no reply in time`,
    '50*': ({ process }) => `${process} may ask again`,
  },
  resource: fileSentences,
};
