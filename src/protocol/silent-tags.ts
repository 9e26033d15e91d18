import { FaultlineError, requireKeys, requireKind } from '../base/errors.ts';
import type { FaultKind } from './faults.ts';
import { didYouMean } from './nearest.ts';
import { mostOf, type FaultModel } from './premises.ts';
import { tagsUnder } from './monitor.ts';
import type { Role, RoleRecord } from './role.ts';

/**
 * The tags in `givesUpOn` for a timer. An awaited process with such a tag won't answer, so an
 * accurate timer may fire. The tags count only once one of the {@link misleadingFaults} has
 * occurred: before that, a missing answer is a bug.
 *
 * @param timer - Its key in `awaits`.
 */
export function silentTags(
  { givesUpOn = {} }: Pick<Role, 'givesUpOn'>,
  timer: string,
): readonly string[] {
  return Object.hasOwn(givesUpOn, timer) ? givesUpOn[timer]! : [];
}

/**
 * The faults of a model after which a process can move on while another still waits for it. A crash
 * or a permanent cut can't cause that.
 */
export function misleadingFaults(model: FaultModel): readonly FaultKind[] {
  const { heal, shapes = [] } = model.faults.partition ?? {};
  const kinds: FaultKind[] = ['drop', 'amnesia', 'pause'];
  if (heal !== false || shapes.includes('oneWay') || shapes.includes('bridge'))
    kinds.push('partition');
  return kinds.filter((kind) => mostOf(model, kind) > 0);
}

/**
 * Checks the option `givesUpOn` of each role. With a misspelled name, a timer would silently fire
 * less often.
 *
 * @throws FaultlineError `FL106` for a tag that no chart has, `FL108` for a timer that isn't in
 *   `awaits`.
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
