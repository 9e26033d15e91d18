/**
 * Validates the looks that a spec computes for its pictures. A wrong field is left out and
 * reported, so that the rest can still be drawn.
 */
import { memoize } from '../base/maps.ts';
import { FaultlineError } from '../base/errors.ts';
import {
  lookFills,
  lookIcons,
  lookShapes,
  type ProcessLook,
  type SharedResource,
} from './looks.ts';
import { chartsEver } from './model-variants.ts';
import type { Model } from './model.ts';
import { isRecord } from './records.ts';
import type { ProcessId } from './role.ts';
import { shape, type Shape } from './shape.ts';

/**
 * Returns the valid fields of a look (a description of how to draw something), and `FL108` errors
 * for the others. Looks are computed from states, often in files without types, so they can only be
 * validated when a picture is drawn.
 *
 * @param where - Whose look it is, as the subject of a sentence.
 * @param ids - The processes that the look may name.
 */
export type Validator<Look> = (
  where: string,
  declared: unknown,
  ids: readonly ProcessId[],
) => { readonly look: Look; readonly errors: readonly FaultlineError[] };

/** Leaves out the wrong fields of the look of a process. */
export const validLook: Validator<ProcessLook> = (where, declared, ids) => {
  const { look } = shapesFor(ids);
  if (!isRecord(declared)) return { look: {}, errors: errorsOf(where, declared, look) };
  const fields = Object.entries(declared)
    .filter(([, value]) => value !== undefined && value !== null)
    .map(([key, value]) => ({ key, value, errors: errorsOf(where, { [key]: value }, look) }));
  const right = fields.filter(({ errors }) => errors.length === 0);
  return {
    look: Object.fromEntries(right.map(({ key, value }) => [key, value])),
    errors: fields.flatMap(({ errors }) => errors),
  };
};

/**
 * Validates the result of a protocol's `resource`. A resource with an invalid field is left out
 * entirely.
 */
export const validResource: Validator<SharedResource | undefined> = (where, declared, ids) => {
  const errors = declared === undefined ? [] : errorsOf(where, declared, shapesFor(ids).resource);
  return {
    look: errors.length === 0 ? (declared as SharedResource | undefined) : undefined,
    errors,
  };
};

/** Validates the result of a protocol's `outage`, and leaves it out unless it is a string. */
export const validOutage: Validator<string | undefined> = (where, declared) => {
  const errors = declared === undefined ? [] : errorsOf(where, declared, shape.text);
  return { look: errors.length === 0 ? (declared as string | undefined) : undefined, errors };
};

/** Translates the short forms `icon`, `dots` and `log` into `fill` and `cells`. */
export function withPrimitives({ dots, log, ...look }: ProcessLook): ProcessLook {
  const cells = [look.cells ?? []].flat();
  if (log !== undefined) {
    const items = log.map(({ text, color, isCommitted }) => ({
      text,
      color,
      isSettled: isCommitted,
    }));
    cells.push({ kind: 'log', items });
  }
  if (dots !== undefined) {
    const items = Array.from({ length: dots.of }, (_, at) => ({ isSettled: at < dots.filled }));
    cells.push({ kind: 'votes', label: dots.says, items });
  }
  return { ...look, cells, fill: fillOf(look) };
}

/** The icon that marks an important state of a process, such as a leader's crown, if it has one. */
export function fillOf({ fill, icon }: ProcessLook): ProcessLook['fill'] {
  return fill ?? lookFills.find((one) => one === icon);
}

/**
 * The `FL108` errors for the entries of `looks` and `sentences` that can never be used: entries for
 * unknown roles, and sentences that aren't functions.
 */
export const unusedDeclarations = memoize((model: Model): readonly FaultlineError[] => [
  ...unknownRoles(model),
  ...nonFunctions(model),
]);

function unknownRoles({ protocol, processes }: Model): readonly FaultlineError[] {
  const roles = new Set(processes.map(({ role }) => role));
  // A role may exist only for other parameters.
  const isUnknown = (key: string) => !roles.has(key) && chartsEver(protocol, key).next().done;
  return (['looks', 'sentences'] as const).flatMap((field) =>
    Object.keys(protocol[field])
      .filter(isUnknown)
      .map((key) => {
        const meant = processes.find(({ id }) => id === key)?.role ?? [...roles].join(', ');
        const problem = `"${field}" has the key "${key}", which is not a role.`;
        return new FaultlineError('FL108', problem, `use ${meant}.`);
      }),
  );
}

function nonFunctions({ protocol }: Model): readonly FaultlineError[] {
  const fix = "write a function, such as ({ process }) => process + ' asks'.";
  return Object.entries(protocol.sentences).flatMap(([role, sentences]) =>
    Object.entries<unknown>(isRecord(sentences) ? sentences : {})
      .filter(([, sentence]) => sentence !== undefined && typeof sentence !== 'function')
      .map(
        ([name]) =>
          new FaultlineError(
            'FL108',
            `The sentence for "${name}" of ${role} is not a function.`,
            fix,
          ),
      ),
  );
}

function errorsOf(where: string, value: unknown, expected: Shape): readonly FaultlineError[] {
  const mistake = expected.mistakeIn(value, '');
  if (mistake === undefined) return [];
  return [
    new FaultlineError('FL108', `${where} is declared with ${mistake.problem}.`, mistake.fix),
  ];
}

/**
 * The cached validators for each list of processes. The looks of every step of a run are validated,
 * and all steps have the same processes.
 */
const knownShapes = new Map<string, ReturnType<typeof makeShapes>>();

function shapesFor(ids: readonly ProcessId[]) {
  return knownShapes.getOrInsertComputed(ids.join(' '), () => makeShapes(ids));
}

function makeShapes(ids: readonly ProcessId[]) {
  const { text, flag, list, oneOf, either, where } = shape;
  const oneOrMore = (item: Shape) => chosen(Array.isArray, list(item), item);
  const amount = where('a number from 0', (value) => Number.isFinite(value) && Number(value) >= 0);
  const count = shape.whole(0);
  const id = oneOf(...ids);
  const color = either(count, { ...id, says: `the id of a process, such as "${ids[0]}"` });
  const icon = oneOf(...lookIcons);
  const cell = fieldsOf(
    {},
    { text, note: text, color, isSettled: flag, replaces: text, owner: id, watches: count },
  );
  const lines = oneOrMore(
    either(text, fieldsOf({ text }, { by: id, note: text, color, icon, isLost: flag })),
  );
  const resource = fieldsOf(
    { name: text, usedBy: list(id) },
    { shape: oneOf(...lookShapes), icon, value: lines, harm: text },
  );
  const look = fieldsOf({}, {
    name: text,
    state: text,
    color,
    shape: oneOf(...lookShapes),
    icon,
    fill: oneOf(...lookFills),
    badge: either(text, fieldsOf({ text, color })),
    bar: chosen(
      (value) => isRecord(value) && 'timer' in value,
      fieldsOf({ label: text, timer: text }, { color, isRing: flag }),
      fieldsOf({ label: text, left: amount, of: amount, unit: text }, { color, isRing: flag }),
    ),
    cells: oneOrMore(
      fieldsOf(
        { kind: oneOf('log', 'queue', 'votes'), items: list(cell) },
        { label: text, noteLabel: text },
      ),
    ),
    value: lines,
    group: fieldsOf({ leader: count }),
    links: list(fieldsOf({ to: id }, { label: text, color, isDotted: flag, isArrow: flag })),
    loops: list(fieldsOf({ around: list(id), label: text }, { color, isDotted: flag })),
    clock: list(count),
    refusal: text,
    reason: text,
    harm: text,
    client: fieldsOf({ requests: list(text) }, { reply: text }),
    words: shape.dictionary(text),
    dots: fieldsOf({ filled: count, of: count, says: text }),
    log: list(fieldsOf({ text, color: count }, { isCommitted: flag })),
  } satisfies Record<keyof ProcessLook, Shape>);
  return { look, resource };
}

function fieldsOf(required: Record<string, Shape>, optional: Record<string, Shape> = {}): Shape {
  const others = Object.entries(optional).map(([key, one]) => [key, shape.optional(one)] as const);
  return shape.record({ ...required, ...Object.fromEntries(others) });
}

/**
 * One of two shapes, chosen by a test of the value. So a mistake is reported against the shape that
 * the user meant.
 */
function chosen(isFirst: (value: unknown) => boolean, first: Shape, second: Shape): Shape {
  return {
    ...second,
    mistakeIn: (value, path) => (isFirst(value) ? first : second).mistakeIn(value, path),
  };
}
