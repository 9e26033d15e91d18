/**
 * Writes that commit after their connection has broken. The leader may have proposed such
 * a write already, so the client's next read can miss it.
 *
 * Source: Apache ZooKeeper 2022, "Programmer's Guide", "Consistency Guarantees".
 */
import { alterChart, type Received } from '#faultline';
import {
  assign,
  enqueueActions,
  type AnyEventObject,
  type AnyStateMachine,
  type EventObject,
} from 'xstate';
import type * as api from './messages.ts';
import { isOpen } from './service.ts';
import { afterMulti, type Session, type Tree } from './tree.ts';

/** The types of the requests that change nodes. */
export const writeTypes: readonly string[] = ['create', 'delete', 'setData', 'multi'];

type Proposal = NonNullable<Session['proposals']>[number];

/** What remains in flight of a write that its client library has given up on. */
type PendingWrite = Received<{ readonly type: 'pendingWrite'; readonly request: Proposal }>;

/**
 * A session lists this many equal proposals. After a further one, its proposals can commit in any
 * order and any number of times, so that a client which retries forever has finitely many states.
 * Writes that would then make the tree grow forever are all listed.
 */
const copiesMax = 2;

/** The leader commits a proposal of a session. Its older proposals are lost. */
interface Commit extends api.InSession {
  readonly type: 'commit';
  /** An index into the session's proposals. */
  readonly index: number;
}

interface Step<Event extends EventObject> {
  readonly context: Tree;
  readonly event: Event;
}

/**
 * A lagging service that keeps pending writes as proposals. The stimulus `commit` runs one, and
 * need never occur. The session's next write or `sync` settles them, since the leader keeps their
 * order.
 */
export function withProposals(chart: AnyStateMachine, deposedLeader: boolean): AnyStateMachine {
  const settlingTypes = deposedLeader ? writeTypes : [...writeTypes, 'sync'];
  const settles = ({ context, event }: Step<EventObject & api.InSession>) =>
    settlingTypes.includes(event.type) && proposalsOf(context, event.session).length > 0;
  const on = { pendingWrite: { guard: mayPropose, actions: propose }, commit: { actions: commit } };
  return alterChart(chart, {
    states: { serving: { on, always: { guard: settles, actions: settle } } },
  });
}

/** The proposals that can commit now. */
export function commitsIn({ sessions }: Tree): readonly Commit[] {
  return sessions.flatMap(({ id: session, proposals = [] }) =>
    proposals.map((_, index) => ({ type: 'commit', session, index }) as const),
  );
}

/** How the step `commit` reads in a trace. */
export function commitSentence({ event }: Step<Commit>): string {
  return `a pending write of session ${event.session} commits`;
}

function mayPropose({ context, event: { request, from } }: Step<PendingWrite>): boolean {
  return isOpen(context, { ...request, from });
}

const propose = assign(({ context, event: { request } }: Step<PendingWrite>) => {
  const { session } = request;
  const earlier = proposalsOf(context, session);
  const copies = earlier.filter((one) => JSON.stringify(one) === JSON.stringify(request));
  const hasMany = copies.length >= copiesMax && !earlier.some((one) => mayGrow(context, one));
  const proposals = hasMany ? earlier : [...earlier, request];
  return replacingProposals(context, session, proposals, hasMany || repeats(context, session));
});

const settle = assign(({ context, event }: Step<EventObject & api.InSession>) =>
  replacingProposals(context, event.session, []),
);

const commit = enqueueActions<
  Tree,
  Commit,
  undefined,
  AnyEventObject,
  never,
  { type: string; params: unknown }
>(({ context, event: { session, index }, enqueue }) => {
  const [write, ...later] = proposalsOf(context, session).slice(index);
  if (write === undefined) return;
  const operations = write.type === 'multi' ? write.operations : [write];
  const multi = { type: 'multi', session, operations } as const;
  if (!repeats(context, session)) enqueue.assign(replacingProposals(context, session, later));
  enqueue({ type: 'notifyWatchers', params: afterMulti(context, multi).changes });
  enqueue({ type: 'executeMulti', params: multi });
});

function proposalsOf({ sessions }: Tree, session: number): readonly Proposal[] {
  return sessions.find(({ id }) => id === session)?.proposals ?? [];
}

/** Whether repeating a write can make new nodes or versions without end. */
function mayGrow(tree: Tree, write: Proposal): boolean {
  return (write.type === 'multi' ? write.operations : [write]).some((one) =>
    one.type === 'create' ? one.sequential === true : one.type === 'setData' && tree.hasVersions,
  );
}

function repeats({ sessions }: Tree, session: number): boolean {
  return sessions.some(({ id, repeatsProposals }) => id === session && repeatsProposals);
}

function replacingProposals(
  tree: Tree,
  session: number,
  proposals: readonly Proposal[],
  isRepeating = false,
) {
  const replaced = ({ proposals: _earlier, repeatsProposals: _did, ...own }: Session): Session => ({
    ...own,
    ...(proposals.length > 0 && { proposals }),
    ...(isRepeating && { repeatsProposals: true }),
  });
  return { sessions: tree.sessions.map((one) => (one.id === session ? replaced(one) : one)) };
}
