import type { LooksOf, RunSoFar, SentencesOf, SharedResource, ViewOf } from '#faultline';
import { clientSentences, etcdLook, leaseLink, serverSentences } from '../../servers/etcd/looks.ts';
import { fileContents, type FileWrite } from '../../redis-lock/lab/looks.ts';
import type { roles } from '../spec.ts';

type View = ViewOf<typeof roles>;

/**
 * etcd shows the keys that wait for the lock. Each client has its own hue, and a line for its
 * lease.
 */
export const looks: LooksOf<typeof roles> = {
  server: ({ context: { store } }, _, { last }) => ({
    ...etcdLook(store, { under: ['lock'], icon: 'padlock' }),
    refusal: last && writeIn(last)?.isAccepted === false ? 'key is gone' : undefined,
  }),
  client: (client, view) => {
    const { revision, lease } = client.context;
    return {
      color: client.id,
      badge: revision === 0 || client.matches('lost') ? undefined : `rev ${revision}`,
      links: leaseLink(view.process('server').context.store, lease),
      ...(client.matches('waiting') && { state: 'waiting' }),
      ...(client.hasTag('holding') && { state: 'holding', fill: 'padlock' }),
      ...(client.matches({ holding: 'writing' }) && { state: 'writing' }),
      ...(client.matches('lost') && { state: 'expired' }),
    };
  },
};

/** The key that the lock protects, drawn as a file. */
export function file(view: View, run: RunSoFar<View>): SharedResource {
  const holders = view.all('client').filter((client) => client.hasTag('holding'));
  const writes = run.steps
    .flatMap((step) => writeIn(step) ?? [])
    .filter(({ isAccepted }) => isAccepted);
  return { name: 'file', usedBy: holders.map(({ id }) => id), ...fileContents(writes) };
}

/**
 * The write of the protected key that etcd handles in a step. Its value is the revision of the
 * writer's lock.
 */
function writeIn(
  step: RunSoFar<View>['steps'][number],
): (FileWrite & { readonly isAccepted: boolean }) | undefined {
  const { event } = step;
  if (event?.type !== 'txn') return undefined;
  const txn = step.before
    .inFlight('txn')
    .find(({ from, call }) => from === event.from && call === event.call);
  const put = txn?.success.find((one) => one.kind === 'put' && one.key.join() === 'data');
  if (txn === undefined || put?.kind !== 'put') return undefined;
  const [before, after] = [step.before, step.after].map(
    (view) => view.process('server').context.store.revision,
  );
  return { by: txn.from, turn: put.value, isAccepted: before !== after };
}

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  server: serverSentences,
  client: {
    ...clientSentences,
    lock: ({ process }) => `${process} asks for the lock`,
    work: ({ process }) => `${process} writes to the file`,
    unlock: ({ process }) => `${process} releases the lock`,
  },
};
