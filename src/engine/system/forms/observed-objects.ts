import { FaultlineError } from '../../../base/errors.ts';
import type { MonitorDeclaration } from '../../../protocol/model.ts';
import { monitorRules } from '../../../protocol/observer.ts';
import { frozenCopy } from '../../../protocol/values/copies.ts';
import { objectsIn } from '../../../protocol/values/object-kinds.ts';
import { isObject } from '../../../protocol/records.ts';
import { isConstant, noteOf } from '../../../protocol/values/notes.ts';
import type { Stepper } from '../../statechart/chart-stepper.ts';
import type { LocalState } from '../../statechart/local-state.ts';
import type { LocalStep } from '../../statechart/local-step.ts';
import type { EventData } from '../action.ts';

/** The maximum number of equal objects that are tried in place of one field of an observation. */
const equalsMax = 4;

/**
 * Requires that a monitor doesn't depend on the identity of observed objects. A process may emit
 * the same object twice, but the monitor gets two copies. So this repeats the monitor's step with
 * the equal objects from its context in place of the event's fields.
 *
 * @throws FaultlineError `FL107` if that changes the result.
 */
export function requireNoIdentity(
  { id, chart }: MonitorDeclaration,
  { once, values }: Stepper,
  {
    from,
    event,
    step,
  }: { readonly from: LocalState; readonly event: EventData; readonly step: LocalStep },
): void {
  const fields = Object.entries(event).filter(([, field]) => isObject(field));
  if (fields.length === 0 || monitorRules.get(chart.config)?.kind === 'history') return;
  const objects = [...objectsIn(from.snapshot.context)].filter((one) => !isConstant(one));
  const stored = Map.groupBy(objects, (object) => noteOf(object)?.number);
  for (let turn = 0; turn < equalsMax; turn += 1) {
    let repeated: string | undefined;
    const changed = fields.map(([key, field]) => {
      const get = (object: object) => {
        if (isConstant(object)) return object;
        const same = stored.get(values.numberOfCopy(object, { where: () => 'an observation' }))?.[
          turn
        ];
        if (same !== undefined) repeated ??= key;
        return same;
      };
      return [key, frozenCopy(field, { get, set: () => {} })] as const;
    });
    if (repeated === undefined) return;
    const again = Object.freeze({ ...event, ...Object.fromEntries(changed) });
    if (once(from, { kind: 'event', event: again, isLive: true }).next.key === step.next.key)
      continue;
    throw new FaultlineError(
      'FL107',
      `The monitor "${id}" compares "${repeated}" of the observation "${event.type}" by identity, as ===, includes or a Set do. But a monitor gets a copy of each object that isn't a constant.`,
      'compare a field of the object, such as its id. For a Set of records, use valueSet.',
    );
  }
}
