import { historyIn, nonceType } from '#faultline';
import type { History, NonceEvent, ProcessId, Received, ViewOf } from '#faultline';
import { assign, setup } from 'xstate';
import type { Answer, Call } from '../data.ts';
import type { roles } from '../spec.ts';

type View = ViewOf<typeof roles>;

/**
 * Whether the processes of a role can lose their logs. Only then does the model give them nonces,
 * as `runProcess` does.
 */
export function canForget(
  { amnesias, forgets }: { readonly amnesias: number; readonly forgets: string },
  role: 'server' | 'client',
): boolean {
  return amnesias > 0 && (forgets === 'any' || forgets === role);
}

/**
 * The nonces 1, 2 and so on. The constraint lets each process take them in this order, so none is
 * repeated.
 */
export function nonces(count: number): readonly NonceEvent[] {
  return Array.from({ length: count }, (_, at) => ({ type: nonceType, nonce: String(at + 1) }));
}

interface Taken {
  readonly counts: Readonly<Record<ProcessId, number>>;
  readonly isInOrder: boolean;
}

/**
 * Counts the nonces that each process has taken. It serves the constraint, so it has no tag, and
 * defines no property.
 */
export const takenNonces = setup({
  types: {
    context: {} as Taken,
    events: {} as Received<{ readonly type: 'drew'; readonly nonce: string }>,
  },
}).createMachine({
  context: { counts: {}, isInOrder: true },
  on: {
    drew: {
      actions: assign(({ context: { counts }, event: { from, nonce } }) => {
        if (Number(nonce) !== (counts[from] ?? 0) + 1) return { isInOrder: false };
        return { counts: { ...counts, [from]: Number(nonce) } };
      }),
    },
  },
});

function takenIn(view: View): Taken {
  // oxlint-disable-next-line faultline/no-cast -- A monitor's context has no type.
  return view.monitor('nonces').context as unknown as Taken;
}

/** The calls that a client has started, with all of its logs. */
export function operationsOf(view: View, client: ProcessId): History<Call, Answer>[string] {
  // oxlint-disable-next-line faultline/no-cast -- A monitor's context has no type.
  return (historyIn(view.monitor('linearizable')) as History<Call, Answer>)[client] ?? [];
}

/** The bounds of an exploration in which logs are lost. */
export function isWithinLossBounds(view: View): boolean {
  const { parameters } = view;
  if (!takenIn(view).isInOrder) return false;
  if (canForget(parameters, 'client') && hasTooManyCalls(view)) return false;
  if (!canForget(parameters, 'server')) return true;
  return isFoundedFirst(view) && (parameters.amnesias === 1 || hasOneLossAtMost(view));
}

function hasTooManyCalls(view: View): boolean {
  return view.all('client').some(({ id, context: { queue = [] } }) => {
    return operationsOf(view, id).length + queue.length > view.parameters.calls;
  });
}

/**
 * Whether the servers that are not `late` have welcomed each other before the first election, call
 * or crash. They ignore later welcomes, which would only multiply the states.
 */
function isFoundedFirst(view: View): boolean {
  const servers = view.all('server');
  const early = servers.slice(0, Math.max(0, servers.length - view.parameters.late));
  // A broken server may vote without joining. Waiting for its welcomes would cut off every run, and
  // hide the bug.
  const skipsJoining = early.some(
    ({ alive, context: { incarnation, isJoining, firstIncarnations = {} } }) =>
      alive &&
      incarnation !== undefined &&
      !isJoining &&
      Object.keys(firstIncarnations).length === 0,
  );
  if (skipsJoining) return true;
  const isEarly = (id: ProcessId) => early.some((server) => server.id === id);
  const welcomes = view.inFlight('welcome').filter(({ from, to }) => isEarly(from) && isEarly(to));
  const missing = early.length * (early.length - 1) - welcomes.length;
  if (missing < 0) return false;
  const hasBegun =
    servers.some(({ alive, context }) => !alive || context.currentTerm > 0) ||
    view.all('client').some(({ context }) => context.call !== null);
  if (!hasBegun) return true;
  return (
    missing === 0 && !early.some(({ context }) => context.isJoining && context.incarnation === '1')
  );
}

/** Whether at most one server has lost its log and not caught up. */
function hasOneLossAtMost(view: View): boolean {
  const { counts } = takenIn(view);
  const recovering = view.all('server').filter(({ id, context }) => {
    if (context.incarnation === undefined) return id in counts;
    return context.incarnation !== '1' && (context.isJoining === true || !!context.catchUpTo);
  });
  return recovering.length <= 1;
}
