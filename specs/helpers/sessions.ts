import { alterChart, type Faults, type Network } from '#faultline';
import { enqueueActions, type AnyStateMachine, type ContextFrom, type EventObject } from 'xstate';
import { isAllowed } from './possible-faults.ts';

/** The faults that a check allows. */
interface Allowed {
  readonly network: Network;
  readonly faults: Faults;
}

/**
 * The same client, which has no session after a restart. A real program would open a new session on
 * a new connection, so to the service it is just another client.
 *
 * @param ending - Makes the event that tells the client that its session is over.
 */
export function losingSession<Chart extends AnyStateMachine>(
  chart: Chart,
  ending: (context: ContextFrom<Chart>) => EventObject,
): Chart {
  /* oxlint-disable faultline/no-cast -- XState's types leave out the first event, and know no context of a generic chart. */
  const endSessionIfRestarted = enqueueActions(({ context, event, enqueue }) => {
    if ('input' in event && hasRestarted(event.input as object))
      enqueue.raise(ending(context as ContextFrom<Chart>));
  });
  return alterChart<AnyStateMachine>(chart.provide({ actions: { endSessionIfRestarted } }), {
    entry: 'endSessionIfRestarted',
  }) as Chart;
  /* oxlint-enable faultline/no-cast */
}

/** Whether this input, or a context that copies it, belongs to a restarted process. */
export const hasRestarted = (input: object) => 'recovered' in input;

/** Whether a check allows any of these faults. */
export function allowsAny(
  { network, faults }: Allowed,
  ...kinds: readonly ('crash' | 'pause' | 'partition' | 'loss' | 'duplication' | 'reordering')[]
): boolean {
  const budgets = { ...network, ...faults };
  return faults.total !== 0 && kinds.some((kind) => isAllowed(budgets[kind]));
}

/** The `faultNote` of a spec whose messages travel over TCP connections. */
export function connectionNote(_: unknown, allowed: Allowed): string | undefined {
  const drops = allowsAny(allowed, 'partition') && allowed.faults.partition?.messages === 'dropped';
  return drops || allowsAny(allowed, 'loss', 'duplication', 'reordering')
    ? 'The spec assumes TCP connections, which never lose, repeat or reorder a message while they stay open.'
    : undefined;
}

/** The same for a spec whose clients stop after a restart. */
export function sessionNote(parameters: unknown, allowed: Allowed): string | undefined {
  const restartNote =
    allowsAny(allowed, 'crash') && allowed.faults.crash?.restart === true
      ? 'A restarted client stops here: a real one would connect as a new client, like the others.'
      : undefined;
  return connectionNote(parameters, allowed) ?? restartNote;
}
