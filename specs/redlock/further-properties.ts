import { propertiesFor, weak, withTag, type ViewOf } from '#faultline';
import { isMajority } from '../helpers/majority.ts';
import { isBounded } from './extensions/durations.ts';
import { isSame } from './server.ts';
import type { roles } from './spec.ts';

type View = ViewOf<typeof roles>;
type Node = ReturnType<typeof nodesOf>[number];

const { reachable, deadlockFree, leadsTo } = propertiesFor<typeof roles>();

/** The guarantees that `model.ts` leaves out, and situations that can occur. */
export const properties = {
  // Only for one attempt: the request of a second one can overtake the deletion of the client's own
  // keys.
  servesLone: leadsTo(
    'a client without competition acquires the lock when it asks, even if a server is down',
    {
      whenever: isAsking,
      eventually: (view) =>
        view.process('client1').hasTag('holding') || !view.process('client1').alive,
    },
    {
      harm: 'a free lock is refused',
      asked: ({ clients, attempts }) => clients === 1 && attempts === 1,
      source: 'Redis 2024, "Safety and Liveness Guarantees", property 3',
      fairness: [weak('deliver'), weak('timeout'), weak('tick'), weak('resume')],
    },
  ),

  // One client is enough to show it. Without this property, servers that only let keys expire would
  // be correct.
  releaseFrees: leadsTo(
    "a server deletes a released key and doesn't wait for it to expire, unless the server is down or the network fails",
    {
      whenever: (view) => isReleased(view, view.process('node1')),
      eventually: (view) =>
        view.process('node1').context.key === null || !view.process('node1').alive,
    },
    {
      asked: ({ clients }) => clients === 1,
      unlessFault: ['drop', 'partition'],
      fairness: [weak('deliver'), weak('resume')],
    },
  ),

  endsFree: deadlockFree(
    'the protocol stops only when no running server has a key and no client is waiting',
    {
      asked: isBounded,
      ends: (view) =>
        view.all('node').every((node) => !node.alive || node.context.key === null) &&
        view.all('client').every((client) => !client.alive || client.matches('idle')),
    },
  ),

  canHoldInTurn: reachable(
    'a client holds the lock, which a majority has granted for the second time',
    (view) =>
      withTag(view, 'client', 'holding').length > 0 &&
      isTrueOfMost(view, ({ context }) => context.fence >= 2),
  ),

  canHoldWithoutOne: reachable(
    'a client holds the lock while a server is down',
    (view) =>
      withTag(view, 'client', 'holding').length > 0 && view.all('node').some((node) => !node.alive),
    { source: 'Redis 2024, "Safety and Liveness Guarantees", property 3', needs: ['crash'] },
  ),

  canSplit: reachable(
    'every server that is up has granted its key, but no client has a majority',
    (view) => {
      const up = view.all('node').filter(({ alive }) => alive);
      const owners = new Set(up.map(({ context }) => context.key?.client));
      const isSplit = [...owners].every(
        (owner) => !isTrueOfMost(view, ({ context }) => context.key?.client === owner),
      );
      return owners.size > 1 && !owners.has(undefined) && isSplit;
    },
    { source: 'Redis 2024, "Retry on Failure" (split brain)' },
  ),

  canBeRefused: reachable(
    'a server refuses a client because the key is set',
    (view) => view.inFlight('nil').length > 0,
  ),

  canComeToNothing: reachable(
    'keys are set although no client holds the lock or tries to acquire it',
    (view) =>
      view.all('node').some(({ context }) => context.key !== null) &&
      view.all('client').every((client) => client.matches('idle')),
  ),
};

function isAsking(view: View): boolean {
  const client = view.process('client1');
  return client.matches({ trying: 'asking' }) && client.context.request === 'set';
}

/** Whether the release of a server's key is in flight to it. */
function isReleased(view: View, { id, context: { key } }: Node): boolean {
  return view.inFlight('compareAndDelete').some(({ to, token }) => to === id && isSame(key, token));
}

function nodesOf(view: View) {
  return view.all('node');
}

function isTrueOfMost(view: View, holds: (node: Node) => boolean): boolean {
  const nodes = nodesOf(view);
  return isMajority(nodes.filter(holds).length, nodes.length);
}
