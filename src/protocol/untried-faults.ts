/** Lists the kinds of faults that a model doesn't allow, so that a passing result can name them. */
import { allFaultKinds, budgetOf, faultKinds, limitOf, type FaultKind } from './faults.ts';
import type { Model } from './model.ts';

/**
 * The kinds of faults and delays that a model leaves out, such as `crashes`. A single machine has
 * none to try.
 */
export function untriedIn(model: Model): readonly string[] {
  if (model.protocol.machine !== undefined) return [];
  const { time, faults } = model;
  return [
    ...(time.delayMax === 0 ? ['message delays'] : []),
    ...(time.timeouts === 'accurate' ? ['timeouts that fire too early'] : []),
    ...(model.processes.some(({ server }) => server?.isOrdered && !server.overtakes) &&
    isTried(model, 'reorder')
      ? ['reordering on the connections to servers']
      : []),
    ...allFaultKinds.flatMap((kind) => {
      if (!isTried(model, kind)) return faultKinds[kind].noun[1];
      return kind === 'crash' && faults.crash?.restart !== true ? 'restarts' : [];
    }),
  ];
}

/** Whether the model has a fault, or a network or timers that behave as if it had. */
export function isTried(model: Model, kind: FaultKind): boolean {
  const { network, time } = model;
  if (limitOf(budgetOf(model, kind)) > 0 && model.faults.total !== 0) return true;
  if (kind === 'drop' || kind === 'duplicate') return network.delivery === 'keeps';
  if (kind === 'reorder') return network.order === 'unordered' || network.order === 'set';
  return kind === 'drift' && time.timeouts !== 'timed';
}
