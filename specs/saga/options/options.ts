import { alterChart, withEvent } from '#faultline';
import type { orchestrator, service } from '../spec.ts';

/**
 * A service that ignores other sagas while a step that it has executed may still be compensated.
 * Their orchestrators repeat the request, or give up.
 *
 * Source: Richardson 2018, §4.3, the countermeasure "semantic lock".
 */
export const lockingService = (chart: typeof service) =>
  alterChart(chart, {
    on: { confirm: { actions: { type: 'record', params: 'confirmed' } } },
    states: {
      available: {
        on: {
          exec: [
            { guard: withEvent('isLocked') },
            {
              guard: withEvent('isNew'),
              actions: [
                { type: 'record', params: 'executed' },
                { type: 'observe', params: 'executed' },
                'answerOk',
              ],
            },
          ],
        },
      },
    },
  });

/**
 * An orchestrator that tells the services when its saga is done. It repeats this, since it gets no
 * reply.
 */
export const confirmingOrchestrator = (chart: typeof orchestrator) =>
  alterChart(chart, {
    states: {
      done: {
        entry: [{ type: 'log', params: 'done' }, 'sendConfirm'],
        after: { retryTimeout: { target: 'done', reenter: true } },
      },
    },
  });

/**
 * An orchestrator with a point of no return. It can compensate the steps before the pivot, but
 * never gives up on the pivot or on a later step. The pivot itself can still fail, but later steps
 * can't.
 *
 * Source: Richardson 2018, §4.3: compensatable, pivot and retriable transactions; Garcia-Molina &
 * Salem 1987: forward recovery, with a save-point before each step from the pivot on.
 *
 * @param pivot - The number of the pivot step, starting with 1.
 */
export function withPivot(chart: typeof orchestrator, pivot: number): typeof orchestrator {
  const mayGiveUp = ({ context }: { readonly context: { readonly position: number } }) =>
    context.position < pivot - 1;
  return alterChart(chart, {
    states: {
      forward: {
        after: {
          retryTimeout: [
            { guard: mayGiveUp, actions: ['sendExec', 'restartRetry'] },
            { target: 'forward', reenter: true },
          ],
          stepTimeout: { guard: mayGiveUp, target: 'compensating' },
        },
      },
    },
  });
}
