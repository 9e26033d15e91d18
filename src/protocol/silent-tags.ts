import { FaultlineError, requireKeys, requireKind } from '../errors.ts';
import type { FaultKind } from './faults.ts';
import { didYouMean } from './nearest.ts';
import { mostOf, type FaultModel } from './premises.ts';
import { tagsUnder } from './protocol.ts';
import type { Role, RoleRecord } from './role.ts';

/**
 * The tags of an awaited process by which an accurate timer knows that no answer will come. There are none if processes
 * only crash or are cut off for good, because no process then moves on while another can still wait for it.
 *
 * @param timer - Its key in `awaits`.
 */
export function silentTags(
  model: FaultModel,
  { givesUpOn = {} }: Pick<Role, 'givesUpOn'>,
  timer: string,
): readonly string[] {
  if (!Object.hasOwn(givesUpOn, timer)) return [];
  const { heal, shapes = [] } = model.faults.partition ?? {};
  const misleading: FaultKind[] = ['drop', 'amnesia', 'pause'];
  if (heal !== false || shapes.includes('oneWay') || shapes.includes('bridge'))
    misleading.push('partition');
  return misleading.some((kind) => mostOf(model, kind) > 0) ? givesUpOn[timer]! : [];
}

/**
 * Checks the option `givesUpOn` of each role. With a misspelled name, a timer would silently fire less often.
 *
 * @throws FaultlineError `FL106` for a tag that no chart has, `FL108` for a timer that isn't in `awaits`.
 */
export function validateSilentTags(roles: RoleRecord): void {
  for (const [name, { givesUpOn, awaits }] of Object.entries(roles)) {
    if (givesUpOn === undefined) continue;
    const owner = `The option "givesUpOn" of the role "${name}"`;
    const lists = Object.values(givesUpOn);
    requireKind(
      owner,
      givesUpOn,
      "tags for each timer, { timer: ['decided'] }",
      lists.every(Array.isArray),
    );
    requireKeys(owner, givesUpOn, awaits);
    const known = Object.values(roles).flatMap(({ chart }) => [...tagsUnder(chart.root)]);
    const unknown = lists.flat().find((tag) => !known.includes(tag));
    if (unknown === undefined) continue;
    const fix = didYouMean(unknown, known, `add tags: '${unknown}' to a state.`);
    throw new FaultlineError(
      'FL106',
      `${owner} has the tag "${unknown}", which no chart has.`,
      fix,
    );
  }
}
