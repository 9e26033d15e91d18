import { propertiesFor, weak, withTag, type ProcessId, type ViewOf } from '#faultline';
import { areFenced, comesLate } from './fencing.ts';
import type { roles, Token } from './spec.ts';

type View = ViewOf<typeof roles>;

/** A view that accepts the `id` of any process. */
export interface Reaching {
  reaches(from: ProcessId, to: ProcessId): boolean;
}

const { invariant, stepInvariant, reachable, deadlockFree, leadsTo } =
  propertiesFor<typeof roles>();

/**
 * Timers fire, time passes, and processes restart and resume. Clients don't have to release the
 * lock, and messages don't have to arrive.
 */
const timeGoesOn = [weak('timeout'), weak('tick'), weak('restart'), weak('resume')];

/** Messages arrive, and processes restart and resume. Time doesn't have to pass. */
const messagesArrive = [weak('deliver'), weak('restart'), weak('resume')];

/**
 * What a lock with a time to live guarantees, and situations that can occur.
 *
 * "A client holds the lock" means that the client believes so.
 */
export const properties = {
  // Holds only if all clocks run at the same rate and no client pauses.
  mutualExclusion: invariant(
    'at most one client believes that it holds the lock',
    (view) => withTag(view, 'client', 'holding').length <= 1,
    {
      harm: 'two clients hold the lock',
      source: 'Redis 2024, "Safety and Liveness Guarantees", property 1',
    },
  ),

  ownerOnlyRelease: stepInvariant(
    'a client deletes the key only if it set that key in its current attempt',
    (before, after) => {
      const { key } = before.process('server').context;
      if (key === null || after.process('server').context.key !== null) return true;
      return releases(after) === releases(before) || releases(after, key) < releases(before, key);
    },
    {
      harm: 'a client frees another’s lock',
      source: 'Redis 2024, "Correct Implementation with a Single Instance"',
    },
  ),

  fencingSafety: stepInvariant(
    'the fencing tokens of applied writes never decrease',
    (before, after) => areFenced(before.all('resource'), after.all('resource')),
    {
      harm: 'a former holder writes',
      source: 'Kleppmann 2016, "Making the lock safe with fencing"',
    },
  ),

  // Without this property, a resource that refuses everything would be correct.
  holderWrites: leadsTo(
    'every write with the newest fencing token is eventually applied',
    {
      whenever: (view) => view.inFlight('write').some((write) => isNewest(view, write)),
      // A write can be refused if the next holder has already written.
      eventually: (view) =>
        view.inFlight('ack').some((ack) => isNewest(view, ack)) ||
        view.inFlight('write').some((write) => !isNewest(view, write)),
    },
    {
      harm: 'the holder’s write is refused',
      source: 'Kleppmann 2016, "Making the lock safe with fencing"',
      fairness: messagesArrive,
    },
  ),

  deadlockFreedom: leadsTo(
    'a key that is set is eventually deleted, whatever happens to its holder',
    {
      whenever: (view) => view.process('server').context.key !== null,
      eventually: (view) => view.process('server').context.key === null,
    },
    {
      harm: 'the lock is never freed',
      source: 'Redis 2024, "Safety and Liveness Guarantees", property 2',
      fairness: timeGoesOn,
    },
  ),

  // Without these two, a lock that is only ever freed by its time to live would be correct.
  sendsRelease: stepInvariant(
    'a holder that stops using the lock before its validity time is over releases it',
    (before, after: View & Reaching) =>
      before.all('client').every((client, index) => {
        const next = after.all('client')[index];
        const stops = client.matches({ trying: { holding: 'resting' } }) && next?.matches('idle');
        if (stops !== true || client.ticksUntil('validity') === 0) return true;
        // A partition can drop the release at once.
        return releases(after, client.context.token) > 0 || !after.reaches(client.id, 'server');
      }),
  ),

  releaseFrees: leadsTo(
    "the owner's release deletes the key, even if no time passes",
    {
      whenever: (view) => {
        const { key } = view.process('server').context;
        return key !== null && releases(view, key) > 0;
      },
      eventually: (view) => view.process('server').context.key === null,
    },
    { fairness: messagesArrive },
  ),

  progress: leadsTo(
    'when a client asks for the lock, some client eventually holds it',
    {
      whenever: (view) => view.inFlight('set').length > 0,
      eventually: (view) => view.process('server').context.key !== null,
    },
    { harm: 'no client ever gets the lock', fairness: messagesArrive },
  ),

  // There is no queue. A refused client has to try again, and can be refused forever.
  neverStarves: leadsTo(
    'a client that was refused eventually gets the lock',
    {
      whenever: (view) => view.inFlight('nil').some(({ to }) => to === 'client1'),
      eventually: (view) => view.process('client1').hasTag('holding'),
    },
    { harm: 'a client never gets the lock', source: 'against the fairness of a queue' },
  ),

  endsFree: deadlockFree('the protocol stops only when the lock is free and no client waits', {
    ends: (view) =>
      view.process('server').context.key === null &&
      view.all('client').every((client) => !client.alive || client.matches('idle')),
  }),

  canHoldInTurn: reachable(
    'a client holds the lock after an earlier holder has lost or released it',
    (view) =>
      view.process('server').context.fence >= 2 && withTag(view, 'client', 'holding').length > 0,
  ),

  canHoldOn: reachable(
    'a client holds the lock for longer because its key was extended',
    (view) =>
      withTag(view, 'client', 'holding').some(
        ({ context }) => context.extensions < view.parameters.extensions,
      ),
    { source: 'Redis 2024, "Making the algorithm more reliable: Extending the lock"' },
  ),

  canBeRefused: reachable(
    'a client is refused because another one holds the lock',
    (view) => view.inFlight('nil').length > 0,
  ),

  canOutliveHolder: reachable(
    'the key is set although no client holds the lock or tries to acquire it',
    (view) =>
      view.process('server').context.key !== null &&
      view.messages.length === 0 &&
      view.all('client').every((client) => client.matches('idle')),
  ),

  canComeLate: reachable(...comesLate),
};

/** Whether this is the latest fencing token. */
function isNewest(view: View, { fence }: { readonly fence: number }): boolean {
  return fence === view.process('server').context.fence;
}

/** The number of releases in flight, or of those with this token. */
function releases(view: View, token?: Token): number {
  const all = view.inFlight('compareAndDelete');
  // A plain DEL, which only a mutation sends, has no token. Only its sender tells whose it is.
  const plain = view.messages.filter(({ type }: { readonly type: string }) => type === 'del');
  if (token === undefined) return all.length + plain.length;
  const { client, attempt } = token;
  const own = all.filter((one) => one.token.client === client && one.token.attempt === attempt);
  return own.length + plain.filter(({ from }) => from === client).length;
}
