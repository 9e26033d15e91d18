import type { LooksOf, SentencesOf, SharedResource, ViewOf } from '#faultline';
import { votesOf } from '../../consensus/lab/looks.ts';
import {
  fileLinks,
  fileLook,
  fileSentences,
  holderLook,
  lockSentences,
  redisLook,
  redisSentences,
  writerSentences,
} from '../../redis-lock/lab/looks.ts';
import type { roles } from '../spec.ts';

/** Each client has its own hue, and collects keys. Each server shows whose key it has. */
export const looks: LooksOf<typeof roles> = {
  node: ({ id, context }) => redisLook(id.replace('node', 'Redis '), context),
  client: (client, view, run) => {
    const { fence, granted, nodes } = client.context;
    if (!client.matches('trying')) return { color: client.id, state: 'idle' };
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

/** The file that the lock protects. Each client that believes it holds the lock uses it. */
export function file(view: ViewOf<typeof roles>): SharedResource {
  const holders = view.all('client').filter((client) => client.hasTag('holding'));
  return {
    name: view.all('resource')[0]?.id ?? 'file',
    usedBy: holders.map(({ id }) => id),
    value: 'milk',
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
