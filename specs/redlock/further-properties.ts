import { propertiesFor, weak, withTag, type ProcessId, type ViewOf } from '#faultline';
import { isMajority } from '../helpers/majority.ts';
import type { Reaching } from '../redis-lock/properties.ts';
import { isSame } from './server.ts';
import type { roles } from './spec.ts';

type View = ViewOf<typeof roles>;
type Node = ReturnType<typeof nodesOf>[number];

const { invariant, stepInvariant, reachable, deadlockFree, leadsTo } =
  propertiesFor<typeof roles>();

/** With real durations, clients never stop. Only zones can check that model, and they can't follow `ticksUntil`. */
const isBounded = ({ real }: View['parameters']) => real !== true;

/** What Redlock guarantees, and situations that can occur. */
export const properties = {
  // Holds only if clock errors stay below the margin, no client pauses, and no server loses a key.
  mutualExclusion: invariant(
    'at most one client believes that it holds the lock',
    (view) => withTag(view, 'client', 'holding').length <= 1,
    {
      harm: 'two clients hold the lock',
      source: 'Redis 2024, "Safety and Liveness Guarantees", property 1',
    },
  ),

  // A pause before the last clock check does no harm. A pause after it violates `mutualExclusion`.
  exclusionInTime: invariant(
    'at most one client holds the lock and has validity time left on its clock',
    (view) =>
      withTag(view, 'client', 'holding').filter((client) => client.ticksUntil('validity') !== 0)
        .length <= 1,
    {
      asked: isBounded,
      source: 'Redis 2024, "The Redlock Algorithm", step 3; Sanfilippo 2016, "Is Redlock safe?"',
    },
  ),

  // Violated in size `fenced`, since each server has its own counter.
  fencesGrow: stepInvariant(
    'a client that acquires the lock gets a greater fencing token than all earlier holders',
    (before, after) =>
      after
        .all('client')
        .filter(
          (client, index) =>
            client.hasTag('holding') && !before.all('client')[index]?.hasTag('holding'),
        )
        .every(({ id, context }) =>
          after
            .all('client')
            .every((other) => other.id === id || other.context.fence < context.fence),
        ),
    {
      harm: 'a fencing token doesn’t grow',
      asked: ({ fenced }) => fenced,
      source: 'Kleppmann 2016, "Making the lock safe with fencing"',
    },
  ),

  fencingSafety: stepInvariant(
    'once a write of the lock holder has arrived, no write of another client is applied',
    (before, after) =>
      before
        .all('client')
        .filter((client) => client.matches({ trying: 'written' }) && hasWritten(before, client.id))
        .filter(({ context: { token } }) =>
          isTrueOfMost(before, (node) => isSame(node.context.key, token)),
        )
        .every(({ id }) => acksOfOthers(after, id) <= acksOfOthers(before, id)),
    {
      harm: 'a change is lost',
      asked: ({ writes }) => writes,
      source: 'Kleppmann 2016, "Making the lock safe with fencing"',
    },
  ),

  // Only for one attempt: the request of a second one can overtake the deletion of the client's own keys.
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

  // Only for limited attempts: otherwise clients can take turns so quickly that a majority is never free.
  deadlockFreedom: leadsTo(
    'the lock is eventually free again on a majority of the servers, whatever happens to its holder',
    { whenever: (view) => !isMajorityFree(view), eventually: isMajorityFree },
    {
      harm: 'no client can get the lock again',
      asked: isBounded,
      source: 'Redis 2024, "Safety and Liveness Guarantees", property 2',
      fairness: [weak('deliver'), weak('timeout'), weak('tick'), weak('restart'), weak('resume')],
    },
  ),

  givesBack: stepInvariant(
    'a client that fails to acquire the lock, or releases it, unlocks every server that has its key',
    (before, after: View & Reaching) => {
      const leaving = after
        .all('client')
        .filter(
          (client, index) =>
            client.matches('idle') && before.all('client')[index]?.matches('idle') === false,
        );
      return leaving.every(({ id, context: { token } }) => {
        // A partition can drop a release at once.
        const isLeftLocked = (node: Node) =>
          isSame(node.context.key, token) && !isReleased(after, node) && after.reaches(id, node.id);
        return after.count('node', isLeftLocked) === 0;
      });
    },
    {
      harm: 'a key is left behind',
      source: 'Redis 2024, "The Redlock Algorithm", step 5; "Retry on Failure"',
    },
  ),

  ownerOnlyRelease: stepInvariant(
    'a server deletes a key before it expires only if its owner has released it',
    // A step changes at most one server, so counts tell what it did. They keep the symbolic search fast.
    (before, after) => {
      const owners = before.all('client').filter((client) => client.matches('trying'));
      const isInUse = ({ alive, context: { key } }: Node) =>
        alive && owners.some(({ context }) => isSame(key, context.token));
      const isDue = (node: Node) => isInUse(node) && (node.ticksUntil('ttl') ?? 0) === 0;
      const fewer = (test: (node: Node) => boolean) =>
        after.count('node', test) < before.count('node', test);
      return !fewer(isInUse) || fewer(({ alive }) => alive) || fewer(isDue);
    },
    { asked: isBounded, source: 'Redis 2024, "Correct Implementation with a Single Instance"' },
  ),

  // One client is enough to show it. Without this property, servers that only let keys expire would be correct.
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

  canHoldOn: reachable(
    'a client holds the lock for longer because a majority extended its keys',
    (view) =>
      withTag(view, 'client', 'holding').some(
        ({ context }) => context.extensions < view.parameters.extensions,
      ),
    { source: 'Redis 2024, "Making the algorithm more reliable: Extending the lock"' },
  ),

  canFailToHoldOn: reachable(
    'a client has given up the lock because too few servers extended its key',
    (view) =>
      view
        .all('client')
        .some((client) => client.matches('idle') && client.context.request === 'compareAndExpire'),
    { source: 'Redis 2024, "Making the algorithm more reliable: Extending the lock"' },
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

/** Whether no write of the client is in flight. */
function hasWritten(view: View, client: ProcessId): boolean {
  return view.inFlight('write').every(({ from }) => from !== client);
}

/** Whether the release of a server's key is in flight to it. */
function isReleased(view: View, { id, context: { key } }: Node): boolean {
  return view.inFlight('compareAndDelete').some(({ to, token }) => to === id && isSame(key, token));
}

function acksOfOthers(view: View, client: ProcessId): number {
  return view.inFlight('ack').filter(({ to }) => to !== client).length;
}

function isMajorityFree(view: View): boolean {
  return isTrueOfMost(view, ({ context }) => context.key === null);
}

function nodesOf(view: View) {
  return view.all('node');
}

function isTrueOfMost(view: View, holds: (node: Node) => boolean): boolean {
  const nodes = nodesOf(view);
  return isMajority(nodes.filter(holds).length, nodes.length);
}
