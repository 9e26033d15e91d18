import { propertiesFor, weak, withTag, type ProcessId, type ViewOf } from 'faultline';
import type { roles } from './model.ts';
import { isSame } from './server.ts';

type View = ViewOf<typeof roles>;
type Node = ReturnType<typeof nodesOf>[number];

const { invariant, stepInvariant, leadsTo } = propertiesFor<typeof roles>();

/** What Redlock guarantees. */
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
      source: 'Redis 2024, "The Redlock Algorithm", step 3; Sanfilippo 2016, "Is Redlock safe?"',
    },
  ),

  // Only for limited attempts: otherwise clients can take turns so quickly that a majority is never
  // free.
  deadlockFreedom: leadsTo(
    'the lock is eventually free again on a majority of the servers, whatever happens to its holder',
    { whenever: (view) => !isMajorityFree(view), eventually: isMajorityFree },
    {
      harm: 'no client can get the lock again',
      source: 'Redis 2024, "Safety and Liveness Guarantees", property 2',
      fairness: [weak('deliver'), weak('timeout'), weak('tick'), weak('restart'), weak('resume')],
    },
  ),

  givesBack: stepInvariant(
    'a client that fails to acquire the lock, or releases it, unlocks every server that has its key',
    (before, after: View & { reaches(from: ProcessId, to: ProcessId): boolean }) => {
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
    // A step changes at most one server, so counts tell what it did. They keep the symbolic search
    // fast.
    (before, after) => {
      const owners = before.all('client').filter((client) => client.matches('trying'));
      const isInUse = ({ alive, context: { key } }: Node) =>
        alive && owners.some(({ context }) => isSame(key, context.token));
      const isDue = (node: Node) => isInUse(node) && (node.ticksUntil('ttl') ?? 0) === 0;
      const fewer = (test: (node: Node) => boolean) =>
        after.count('node', test) < before.count('node', test);
      return !fewer(isInUse) || fewer(({ alive }) => alive) || fewer(isDue);
    },
    { source: 'Redis 2024, "Correct Implementation with a Single Instance"' },
  ),
};

/** Whether the release of a server's key is in flight to it. */
function isReleased(view: View, { id, context: { key } }: Node): boolean {
  return view.inFlight('compareAndDelete').some(({ to, token }) => to === id && isSame(key, token));
}

function isMajorityFree(view: View): boolean {
  return isTrueOfMost(view, ({ context }) => context.key === null);
}

function nodesOf(view: View) {
  return view.all('node');
}

function isTrueOfMost(view: View, holds: (node: Node) => boolean): boolean {
  const nodes = nodesOf(view);
  return nodes.filter(holds).length > nodes.length / 2;
}
