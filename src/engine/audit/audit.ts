import { FaultlineError } from '../../base/errors.ts';
import { helpersOf } from '../functions/called-functions.ts';
import { declaredCode, runFunctionsIn } from '../functions/outer-variables.ts';
import { skippedActionsOf } from '../statechart/plain-actions.ts';
import type { StateSlots } from '../system/state-slots.ts';
import type {
  AbsentName,
  ConstantValue,
  PropertyResult,
  SearchResult,
} from '../verdict/verdict.ts';
import { findEqualPartReaders } from './equal-parts.ts';
import { requireSameFirstSteps } from './followed-steps.ts';
import { areChangesForbidden } from './forbidden-values.ts';
import { findAbsentReplyFields, type AbsentReplyField } from './reply-fields.ts';
import { requireNoSharedWrite } from './shared-writes.ts';
import { findUnofferedStimuli, type UnofferedStimuli } from './unoffered-stimuli.ts';
import { vacuityTest } from './vacuity.ts';

/**
 * The outcome of the search or the random runs whose steps are audited. A `SearchResult` has these
 * fields.
 */
export interface SeenSteps extends Partial<Pick<SearchResult, 'ending'>> {
  readonly properties: readonly PropertyResult[];
  /** Whether the search has found all reachable states. */
  readonly isExplored: boolean;
  /**
   * Whether the steps come from random runs. Absent names are then reported, although they aren't
   * for a search that was cut short.
   */
  readonly isRandom?: boolean;
}

/**
 * The steps in which a name was looked for: all of them, all within a bound, those before a
 * violation stopped the search, or those of random runs.
 */
export type AuditExtent = 'all' | 'bound' | 'until stopped' | 'runs';

/** A sign that a spec checks less than its author thinks, as plain JSON data. */
export type AuditDoubt =
  /**
   * The spec uses a name that can never exist. With this finding, no verdict counts as passing.
   * Without a `property`, the finding concerns all properties.
   */
  | { readonly kind: 'impossible name'; readonly property?: string; readonly text: string }
  | {
      readonly kind: 'absent name';
      readonly property: string;
      readonly absent: AbsentName;
      readonly extent: AuditExtent;
    }
  | {
      readonly kind: 'constant data';
      readonly property: string;
      readonly constants: readonly ConstantValue[];
      /**
       * The steps in which the data was constant. Present if the data may change in longer runs.
       */
      readonly extent?: AuditExtent;
    }
  | { readonly kind: 'equal objects'; readonly property: string }
  | ({ readonly kind: 'unoffered stimuli'; readonly extent: AuditExtent } & UnofferedStimuli)
  | ({
      readonly kind: 'absent reply field';
      /** The roles that read the field. Roles often share a chart. */
      readonly roles: readonly string[];
      readonly extent: AuditExtent;
    } & Omit<AbsentReplyField, 'role'>);

/** The findings of {@link auditSteps}. */
export interface Audited {
  /** The given property results, with their fields `missing` and `constants` filled in. */
  readonly properties: readonly PropertyResult[];
  readonly doubts: readonly AuditDoubt[];
}

/**
 * Calls the user's functions again on the steps that a search or a walk has seen, and finds why a
 * property could not have failed: a name that never occurs, data that never changes, stimuli that
 * are never offered. After a violation, it only looks for fields that charts read but that the
 * replies of servers lack, which may have caused the violation.
 *
 * @throws FaultlineError `FL214` for a step that depends on an outer variable.
 *
 * Cost: at most one more call for each distinct local step. There are far fewer of them than
 * states.
 */
export function auditSteps(stateSlots: StateSlots, seen: SeenSteps): Audited {
  const extent = extentOf(seen);
  if (extent === undefined || stateSlots.model.protocol.machine !== undefined)
    return { properties: seen.properties, doubts: [] };
  const inReplies = replyDoubts(findAbsentReplyFields(stateSlots, extent === 'all'), extent);
  if (extent === 'until stopped') return { properties: seen.properties, doubts: inReplies };
  requireSameFirstSteps(stateSlots);
  requireNoSkippedWrite(stateSlots);
  const impossible: AuditDoubt[] = [];
  const unlessImpossible = <Found>(find: () => Found, about: { readonly property?: string }) => {
    try {
      return find();
    } catch (error) {
      if (!(error instanceof FaultlineError) || error.code !== 'FL310') throw error;
      const text = `[${error.code}] ${error.problem} Fix: ${error.fix}`;
      impossible.push({ kind: 'impossible name', ...about, text });
      return undefined;
    }
  };
  const withVacuity = vacuityTest(stateSlots, extent);
  const properties = seen.properties.map(
    (one) => unlessImpossible(() => withVacuity(one), { property: one.name }) ?? one,
  );
  const absent = properties.flatMap(({ name: property, missing = [] }) =>
    missing.map((absent): AuditDoubt => ({ kind: 'absent name', property, absent, extent })),
  );
  const constant = properties.flatMap(({ name: property, constants }): AuditDoubt[] =>
    constants === undefined || areChangesForbidden(stateSlots, property, constants)
      ? []
      : [{ kind: 'constant data', property, constants }],
  );
  const readers = findEqualPartReaders(stateSlots);
  const equal = properties.flatMap(({ name: property, trace }): AuditDoubt[] =>
    trace === undefined && readers.has(property) ? [{ kind: 'equal objects', property }] : [],
  );
  const unoffered = (unlessImpossible(() => findUnofferedStimuli(stateSlots, true), {}) ?? [])
    .filter(({ missing }) => extent === 'all' || missing.length > 0)
    .map((one): AuditDoubt => ({ kind: 'unoffered stimuli', ...one, extent }));
  const doubts = [...impossible, ...inReplies, ...absent, ...constant, ...equal, ...unoffered];
  return { properties, doubts };
}

/**
 * Refuses a plain function in a chart's actions that writes a variable which other code reads. A
 * check doesn't call such functions, so the variable would keep its initial value.
 */
function requireNoSkippedWrite({ model }: StateSlots): void {
  const withHelpers = (functions: readonly object[]) => [...functions, ...helpersOf(functions)];
  const skipped = model.processes.flatMap(({ chart }) => [...skippedActionsOf(chart.config)]);
  requireNoSharedWrite(withHelpers(skipped), () =>
    withHelpers(runFunctionsIn(declaredCode(model))),
  );
}

function extentOf({
  isExplored,
  isRandom,
  ending,
}: SeenSteps): Exclude<AuditExtent, 'bound'> | undefined {
  if (isExplored) return 'all';
  if (isRandom === true) return 'runs';
  return ending === 'stopped' ? 'until stopped' : undefined;
}

function replyDoubts(
  fields: readonly AbsentReplyField[],
  extent: AuditExtent,
): readonly AuditDoubt[] {
  const alike = Map.groupBy(fields, ({ server, reply, name }) => `${server} ${reply} ${name}`);
  return [...alike.values()].map((some) => {
    const { server, reply, name, nearest, isOptional } = some[0]!;
    const roles = some.map(({ role }) => role);
    return { kind: 'absent reply field', roles, server, reply, name, nearest, isOptional, extent };
  });
}
